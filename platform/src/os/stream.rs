//! Standard output and standard error, written without waiting for ever.
//!
//! A reader that does not read fills the pipe, and an ordinary write would then block whatever
//! signals arrive. So each write first waits in `Signals::wait_for_reader` until the stream can
//! take some bytes. A write calls no function of its caller.

use std::cell::RefCell;
use std::io::{Error, ErrorKind, Result};
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, IntoRawFd};
use std::rc::Rc;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::poll::{PollFd, PollFlags};

use super::signals::{Signals, Woken};
use super::wide::open;

/// A standard stream of this process.
pub struct Stream {
    descriptor: Descriptor,
    signals: RefCell<Rc<Signals>>,
}

enum Descriptor {
    Output(std::io::Stdout),
    Error(std::io::Stderr),
}

/// The number of bytes that a writable pipe accepts without blocking.
const PIECE: usize = 4096;
/// How long a write waits for a slow reader after this process was asked to stop.
const LAST_WORDS: Duration = Duration::from_millis(100);

/// Opens the standard streams that are closed, as a program of an initramfs may find them.
///
/// The standard library opens /dev/null for this and aborts if it is missing, so call this before
/// the Rust runtime starts. The fallback is the root directory, which always exists and cannot be
/// read or written as a file.
pub fn open_missing() {
    while let Ok(stream) = open("/dev/null", OFlag::O_RDWR)
        .or_else(|_| open("/", OFlag::O_RDONLY | OFlag::O_DIRECTORY))
    {
        // `open` returns the lowest free descriptor, so one above 2 means that all three are open.
        if stream.as_raw_fd() > 2 {
            return;
        }
        // The descriptor stays open for the life of the process.
        let _ = stream.into_raw_fd();
    }
}

impl Stream {
    /// Standard output.
    #[must_use]
    pub fn output() -> Self {
        Self::new(Descriptor::Output(std::io::stdout()))
    }

    /// Standard error.
    #[must_use]
    pub fn error() -> Self {
        Self::new(Descriptor::Error(std::io::stderr()))
    }

    fn new(descriptor: Descriptor) -> Self {
        Self {
            descriptor,
            signals: RefCell::default(),
        }
    }

    /// Lets these signals interrupt a blocked write. Until signals are watched, they terminate the
    /// process.
    pub fn heed(&self, signals: &Rc<Signals>) {
        self.signals.replace(Rc::clone(signals));
    }

    /// Writes the buffer. What was written is removed from it, also when the rest could not be
    /// written.
    ///
    /// # Errors
    /// [`ErrorKind::TimedOut`] when nobody reads until the deadline, [`ErrorKind::BrokenPipe`] when
    /// nobody reads and this process was asked to stop; otherwise what the system reports. Writes
    /// to a stream that was closed at startup are silently discarded.
    pub fn write(&self, buffer: &mut Vec<u8>, deadline: Option<Instant>) -> Result<()> {
        let mut written = 0;
        let result = loop {
            let left = &buffer[written..];
            if left.is_empty() {
                break Ok(());
            }
            if let Err(error) = self.wait(deadline) {
                break Err(error);
            }
            match nix::unistd::write(self.descriptor(), &left[..left.len().min(PIECE)]) {
                Ok(count) => written += count,
                Err(Errno::EINTR | Errno::EAGAIN) => {}
                Err(Errno::EBADF) => written = buffer.len(),
                Err(errno) => break Err(errno.into()),
            }
        };
        buffer.drain(..written);
        result
    }

    /// The width of the terminal; `None` for another stream, and for a serial line that has no size.
    #[must_use]
    pub fn columns(&self) -> Option<usize> {
        let size = rustix::termios::tcgetwinsize(self.descriptor()).ok()?;
        (size.ws_col > 0).then_some(size.ws_col.into())
    }

    fn descriptor(&self) -> BorrowedFd<'_> {
        match &self.descriptor {
            Descriptor::Output(stream) => stream.as_fd(),
            Descriptor::Error(stream) => stream.as_fd(),
        }
    }

    /// Waits until the stream can take some bytes.
    fn wait(&self, deadline: Option<Instant>) -> Result<()> {
        let writable = [PollFd::new(self.descriptor(), PollFlags::POLLOUT)];
        let signals = self.signals.borrow();
        match signals.wait_for_reader(&writable, deadline, 0)? {
            Woken::Ready => return Ok(()),
            Woken::TimedOut => return Err(Error::from(ErrorKind::TimedOut)),
            Woken::Stopped => {}
        }
        let last = Instant::now() + LAST_WORDS;
        match signals.wait_for_reader(&writable, Some(last), u32::MAX)? {
            Woken::Ready => Ok(()),
            Woken::TimedOut | Woken::Stopped => Err(Error::from(ErrorKind::BrokenPipe)),
        }
    }
}
