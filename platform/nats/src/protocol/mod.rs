//! The NATS protocol without I/O: bytes in, events out.
//!
//! `Protocol::receive` takes bytes as they arrive, in pieces of any size, and
//! `Protocol::next_event` returns one event at a time. No input makes it panic, and as long as
//! events are taken before more bytes are given, it keeps no more than [`Limits`] allow.
//! [`command`] writes the other direction.

pub mod command;
mod headers;
mod info;
pub(crate) mod subject;
#[cfg(test)]
mod tests;

use std::fmt;

pub use headers::Headers;
pub(crate) use info::Cluster;
pub use info::ServerInfo;

/// Size limits for data received from a server.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The maximum length of a line in bytes. `INFO` is the longest: it lists a cluster's servers.
    pub line: usize,
    /// The maximum size of a message in bytes, headers included. Servers accept 1 MiB by default.
    pub message: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            line: 64 << 10,
            message: 8 << 20,
        }
    }
}

/// A message of a subscription.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Message {
    /// The subject to which it was published.
    pub subject: String,
    /// The subject for an answer.
    pub reply: Option<String>,
    /// Its headers.
    pub headers: Headers,
    /// Its body.
    pub payload: Vec<u8>,
}

impl Message {
    /// The total size of the subject, reply subject, headers and payload in bytes.
    pub(crate) fn size(&self) -> usize {
        let reply = self.reply.as_ref().map_or(0, String::len);
        self.subject.len() + reply + self.headers.size() + self.payload.len()
    }
}

/// An event from the server.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Event {
    /// The server's initial `INFO` message, or a later update.
    Info(Box<ServerInfo>),
    /// A message for the subscription with this number.
    Message(u64, Message),
    /// A keep-alive request, which must be answered with `PONG`.
    Ping,
    /// The answer to PING.
    Pong,
    /// A command was accepted; sent only in verbose mode.
    Ok,
    /// A command was refused, or the connection is about to end.
    Error(String),
}

/// A protocol violation by the server. The connection cannot be used any more.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Violation {
    /// A line longer than the limit.
    LongLine,
    /// A message longer than the limit.
    LongMessage,
    /// A line that is not a valid command. Holds its first characters.
    UnknownCommand(String),
    /// The first command was not INFO.
    NoInfo,
    /// An INFO that is not a JSON object.
    InvalidInfo,
    /// A message whose length does not match its first line.
    WrongLength,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Violation::LongLine => write!(f, "it sent a line that is too long"),
            Violation::LongMessage => write!(f, "it sent a message that is too long"),
            Violation::UnknownCommand(start) => write!(f, "it sent {start:?}"),
            Violation::NoInfo => write!(f, "it did not send a greeting"),
            Violation::InvalidInfo => write!(f, "it sent a greeting that is not valid JSON"),
            Violation::WrongLength => write!(f, "it sent a message of the wrong length"),
        }
    }
}

/// Text that cannot be part of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Invalid {
    /// Not a subject.
    Subject(String),
    /// Not the name of a stream, consumer, bucket or key.
    Name(String),
    /// An invalid header. Holds the header's name.
    Header(String),
}

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Invalid::Subject(text) => write!(f, "{text:?} is not a valid subject"),
            Invalid::Name(text) => write!(f, "{text:?} is not a valid name"),
            Invalid::Header(name) => write!(f, "the header {name:?} is not valid"),
        }
    }
}

impl std::error::Error for Violation {}

impl std::error::Error for Invalid {}

/// A parser of what a server sends.
#[derive(Debug, Default)]
pub(crate) struct Protocol {
    limits: Limits,
    buffer: Vec<u8>,
    /// Bytes of the buffer that belong to events already returned.
    used: usize,
    /// The number of bytes after `used` that were already searched for a line ending.
    searched: usize,
    /// The message whose body is still arriving.
    head: Option<Head>,
    pub(crate) cluster: Cluster,
}

/// The first line of a message.
#[derive(Debug)]
struct Head {
    subscription: u64,
    subject: String,
    reply: Option<String>,
    /// Bytes of the headers.
    headers: usize,
    /// Bytes of headers and payload.
    total: usize,
}

impl Protocol {
    /// A parser with these limits.
    pub(crate) fn new(limits: Limits) -> Self {
        Protocol {
            limits,
            ..Protocol::default()
        }
    }

    /// Adds bytes from the server.
    pub(crate) fn receive(&mut self, bytes: &[u8]) {
        self.buffer.drain(..self.used);
        self.used = 0;
        if self.buffer.is_empty() {
            // Release the memory that an unusually long message has allocated.
            self.buffer.shrink_to(1 << 20);
        }
        self.buffer.extend_from_slice(bytes);
    }

    /// The next complete event; `None` if more bytes are needed.
    ///
    /// # Errors
    /// When the bytes are not those of a NATS server.
    pub(crate) fn next_event(&mut self) -> Result<Option<Event>, Violation> {
        let head = match self.head.take() {
            Some(head) => head,
            None => match self.line()? {
                None => return Ok(None),
                Some(line) => match parse_line(&line, &self.limits)? {
                    Line::Event(event) => {
                        if let Some(greeting) = line.strip_prefix(b"INFO") {
                            self.cluster.update(greeting);
                        }
                        return Ok(Some(event));
                    }
                    Line::Message(head) => head,
                },
            },
        };
        self.message(head)
    }

    /// Whether every byte received so far belongs to an event already returned.
    pub(crate) fn is_idle(&self) -> bool {
        self.head.is_none() && self.used == self.buffer.len()
    }

    /// The buffered bytes that have not been parsed yet.
    fn rest(&self) -> &[u8] {
        self.buffer.get(self.used..).unwrap_or_default()
    }

    /// Reads the next line, without its line ending.
    fn line(&mut self) -> Result<Option<Vec<u8>>, Violation> {
        let rest = self.rest();
        let new = rest.get(self.searched..).unwrap_or_default();
        let end = new.iter().position(|byte| *byte == b'\n');
        let length = self.searched + end.unwrap_or(new.len());
        if length > self.limits.line {
            return Err(Violation::LongLine);
        }
        if end.is_none() {
            self.searched = length;
            return Ok(None);
        }
        let line = rest.get(..length).unwrap_or_default();
        let line = line.strip_suffix(b"\r").unwrap_or(line).to_vec();
        self.used += length + 1;
        self.searched = 0;
        Ok(Some(line))
    }

    /// The message with this first line, once all of it has arrived.
    fn message(&mut self, head: Head) -> Result<Option<Event>, Violation> {
        let rest = self.rest();
        let after = rest.get(head.total..).unwrap_or_default();
        let Some(end) = after.get(..2) else {
            self.head = Some(head);
            return Ok(None);
        };
        let body = rest.get(..head.total).unwrap_or_default();
        let (headers, payload) = match body.split_at_checked(head.headers) {
            Some(parts) if end == b"\r\n" => parts,
            _ => return Err(Violation::WrongLength),
        };
        let message = Message {
            subject: head.subject,
            reply: head.reply,
            headers: Headers::parse(headers),
            payload: payload.to_vec(),
        };
        self.used += head.total + 2;
        Ok(Some(Event::Message(head.subscription, message)))
    }
}

/// A line is an event, or the start of a message.
enum Line {
    Event(Event),
    Message(Head),
}

fn parse_line(line: &[u8], limits: &Limits) -> Result<Line, Violation> {
    // Subjects are chosen by other clients and need not be UTF-8.
    let line = String::from_utf8_lossy(line);
    let (verb, rest) = line.split_once([' ', '\t']).unwrap_or((&line, ""));
    let event = match verb {
        "MSG" => return parse_head(rest, false, limits).map(Line::Message),
        "HMSG" => return parse_head(rest, true, limits).map(Line::Message),
        "INFO" => Event::Info(Box::new(ServerInfo::parse(rest)?)),
        "PING" => Event::Ping,
        "PONG" => Event::Pong,
        "+OK" => Event::Ok,
        "-ERR" => Event::Error(rest.trim().trim_matches('\'').to_owned()),
        _ => return Err(unknown(&line)),
    };
    Ok(Line::Event(event))
}

/// Reads `<subject> <subscription> [reply] [length of headers] <total length>`.
fn parse_head(rest: &str, has_headers: bool, limits: &Limits) -> Result<Head, Violation> {
    let mut words = rest.split_ascii_whitespace();
    let mut length = || words.next_back()?.parse::<usize>().ok();
    let total = length();
    let headers = if has_headers { length() } else { Some(0) };
    let (Some(total), Some(headers)) = (total, headers) else {
        return Err(unknown(rest));
    };
    let subject = words.next();
    let subscription = words.next().and_then(|word| word.parse().ok());
    let reply = words.next();
    let (Some(subject), Some(subscription), None) = (subject, subscription, words.next()) else {
        return Err(unknown(rest));
    };
    if total > limits.message {
        return Err(Violation::LongMessage);
    }
    if headers > total {
        return Err(Violation::WrongLength);
    }
    Ok(Head {
        subscription,
        subject: subject.to_owned(),
        reply: reply.map(str::to_owned),
        headers,
        total,
    })
}

fn unknown(line: &str) -> Violation {
    Violation::UnknownCommand(line.chars().take(40).collect())
}
