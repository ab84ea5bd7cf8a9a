//! The messages between the sender and the ccm of a target.
//!
//! A message consists of a letter for its kind, an 8-byte number, a 4-byte length, and a payload of
//! that length. Numbers are big-endian.

use alloc::vec::Vec;

use crate::error::{Error, Result};

/// The maximum size of a message's payload in bytes.
pub const PIECE: usize = 32 * 1024;

/// A protocol message. [`Message::Output`] and the variants after it are numbered: the target
/// counts them as it sends them, so that a new connection can resume where a broken one stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Message<'a> {
    /// The first message that each side sends, with its protocol [`super::VERSION`].
    Hello(u64),

    /// To the target: a call with this id follows.
    Begin(u64),
    /// To the target: how many seconds it keeps the result if the connection breaks.
    Patience(u64),
    /// To the target: a part of the [`super::Request`].
    Request(&'a [u8]),
    /// To the target: a site of this many bytes follows.
    Site(u64),
    /// To the target: a folder of the site, with its mode and path.
    Folder(u64, &'a [u8]),
    /// To the target: a file of the site, with its mode and path.
    File(u64, &'a [u8]),
    /// To the target: a symlink of the site. The text is its path, NUL, and its target.
    Link(&'a [u8]),
    /// To the target: a part of the latest file.
    Content(&'a [u8]),
    /// To the target: everything was sent. Nothing is run without this message.
    Run,
    /// To the target, in place of [`Message::Begin`]: resume the call with this id.
    Resume(u64),
    /// To the target, after [`Message::Resume`]: this many numbered messages have arrived.
    Seen(u64),
    /// To the target: the total number of signals that the sender has received. The first was
    /// SIGINT.
    Interrupt(u64),
    /// Like [`Message::Interrupt`], but the first signal was SIGTERM.
    Terminate(u64),
    /// To the target: [`Message::End`] has arrived.
    Done,

    /// From the target: a keepalive.
    Alive,
    /// From the target: a keepalive, with the bytes of the site's files that it has received.
    Arrived(u64),
    /// To the target: answer with the same message, which shows that all before it has arrived.
    Receipt,
    /// From the target: it does not know the call that is to be resumed.
    Unknown,
    /// From the target: this many numbered messages are lost.
    Skipped(u64),
    /// From the target: text for standard output.
    Output(&'a [u8]),
    /// From the target: text for standard error.
    Errors(&'a [u8]),
    /// From the target: the status line.
    Status(&'a [u8]),
    /// From the target: the trial with this number makes its first change.
    Trial(u64),
    /// From the target: the trial with this number waits for its confirmation.
    Open(u64),
    /// From the target: the trial is kept.
    Kept,
    /// From the target: the trial was undone, for this reason.
    Undone(&'a [u8]),
    /// From the target: the run has stopped for a reboot. The text is the boot id, a space, and
    /// the id of the resource.
    Reboot(&'a [u8]),
    /// From the target: the counts of the run, or the reason of its failure, for a table of machines.
    Summary(&'a [u8]),
    /// From the target: the call has ended with this exit code.
    End(u64),
}

const HEAD: usize = 13;

impl<'a> Message<'a> {
    /// Appends the message. More than [`PIECE`] bytes become several messages of the same kind.
    pub fn write(self, out: &mut Vec<u8>) {
        let (letter, number, mut rest) = self.parts();
        loop {
            let (piece, after) = rest.split_at(rest.len().min(PIECE));
            out.push(letter);
            out.extend(number.to_be_bytes());
            out.extend((piece.len() as u32).to_be_bytes());
            out.extend_from_slice(piece);
            rest = after;
            if rest.is_empty() {
                return;
            }
        }
    }

    fn parts(self) -> (u8, u64, &'a [u8]) {
        match self {
            Self::Hello(version) => (b'#', version, &[]),
            Self::Begin(id) => (b'b', id, &[]),
            Self::Patience(seconds) => (b'p', seconds, &[]),
            Self::Request(bytes) => (b'q', 0, bytes),
            Self::Site(size) => (b's', size, &[]),
            Self::Folder(mode, path) => (b'd', mode, path),
            Self::File(mode, path) => (b'f', mode, path),
            Self::Link(text) => (b'l', 0, text),
            Self::Content(bytes) => (b'c', 0, bytes),
            Self::Run => (b'r', 0, &[]),
            Self::Resume(id) => (b'm', id, &[]),
            Self::Seen(count) => (b'n', count, &[]),
            Self::Interrupt(count) => (b'i', count, &[]),
            Self::Terminate(count) => (b't', count, &[]),
            Self::Done => (b'z', 0, &[]),
            Self::Alive => (b'A', 0, &[]),
            Self::Arrived(count) => (b'P', count, &[]),
            Self::Receipt => (b'?', 0, &[]),
            Self::Unknown => (b'N', 0, &[]),
            Self::Skipped(count) => (b'L', count, &[]),
            Self::Output(text) => (b'O', 0, text),
            Self::Errors(text) => (b'E', 0, text),
            Self::Status(text) => (b'S', 0, text),
            Self::Trial(number) => (b'T', number, &[]),
            Self::Open(number) => (b'W', number, &[]),
            Self::Kept => (b'K', 0, &[]),
            Self::Undone(reason) => (b'U', 0, reason),
            Self::Reboot(text) => (b'R', 0, text),
            Self::Summary(text) => (b'M', 0, text),
            Self::End(code) => (b'Z', code, &[]),
        }
    }

    fn of(letter: u8, number: u64, bytes: &'a [u8]) -> Option<Self> {
        Some(match letter {
            b'#' => Self::Hello(number),
            b'b' => Self::Begin(number),
            b'p' => Self::Patience(number),
            b'q' => Self::Request(bytes),
            b's' => Self::Site(number),
            b'd' => Self::Folder(number, bytes),
            b'f' => Self::File(number, bytes),
            b'l' => Self::Link(bytes),
            b'c' => Self::Content(bytes),
            b'r' => Self::Run,
            b'm' => Self::Resume(number),
            b'n' => Self::Seen(number),
            b'i' => Self::Interrupt(number),
            b't' => Self::Terminate(number),
            b'z' => Self::Done,
            b'A' => Self::Alive,
            b'P' => Self::Arrived(number),
            b'?' => Self::Receipt,
            b'N' => Self::Unknown,
            b'L' => Self::Skipped(number),
            b'O' => Self::Output(bytes),
            b'E' => Self::Errors(bytes),
            b'S' => Self::Status(bytes),
            b'T' => Self::Trial(number),
            b'W' => Self::Open(number),
            b'K' => Self::Kept,
            b'U' => Self::Undone(bytes),
            b'R' => Self::Reboot(bytes),
            b'M' => Self::Summary(bytes),
            b'Z' => Self::End(number),
            _ => return None,
        })
    }
}

/// Bytes that have arrived and were not read yet.
#[derive(Debug, Default)]
pub struct Input {
    bytes: Vec<u8>,
    /// Where the unread bytes start.
    at: usize,
}

impl Input {
    /// Whether the buffer has room for more bytes. A full buffer always holds enough to read a line
    /// or a message.
    #[must_use]
    pub fn has_room(&self) -> bool {
        self.bytes.len() - self.at < HEAD + PIECE
    }

    /// Adds bytes.
    pub fn add(&mut self, bytes: &[u8]) {
        self.bytes.drain(..core::mem::take(&mut self.at));
        self.bytes.extend_from_slice(bytes);
    }

    /// Reads all bytes.
    pub fn rest(&mut self) -> &[u8] {
        &self.bytes[core::mem::replace(&mut self.at, self.bytes.len())..]
    }

    /// Reads a line, including its newline. A very long line is returned in pieces.
    pub(crate) fn line(&mut self) -> Option<&[u8]> {
        let rest = &self.bytes[self.at..];
        let end = rest.iter().position(|byte| *byte == b'\n').map(|at| at + 1);
        let length = end.or((rest.len() >= PIECE).then_some(rest.len()))?;
        self.at += length;
        Some(&rest[..length])
    }

    /// Reads a message; `None` if more bytes are needed.
    ///
    /// # Errors
    /// If the bytes are not a message.
    pub fn message(&mut self) -> Result<Option<Message<'_>>> {
        let Some((head, rest)) = self.bytes[self.at..].split_first_chunk::<HEAD>() else {
            return Ok(None);
        };
        let number = |bytes: &[u8]| bytes.iter().fold(0, |sum, it| sum << 8 | u64::from(*it));
        let (letter, length) = (head[0], number(&head[9..]));
        if length > PIECE as u64 || Message::of(letter, 0, &[]).is_none() {
            return Err(Error::invalid("the received data is not a ccm message"));
        }
        let Some(bytes) = rest.get(..length as usize) else {
            return Ok(None);
        };
        self.at += HEAD + bytes.len();
        Ok(Message::of(letter, number(&head[1..9]), bytes))
    }
}
