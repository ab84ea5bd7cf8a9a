//! Headers of a message: an optional status, and fields in the order in which they were sent.

use std::fmt;

use super::Invalid;

/// The first line of every header block starts with this.
const VERSION: &str = "NATS/1.0";

/// The headers of a message. Names are compared byte by byte, as the server does.
///
/// They are kept as the text that is sent, so headers of a hostile message need no more memory than
/// the message had bytes.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Headers {
    /// Empty, or all lines of the block without the empty line at its end.
    lines: String,
}

/// The status that a server sends instead of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Status<'a> {
    /// `100` heartbeat, `204` end of a batch, `404` none, `408` expired, `503` no responders.
    pub code: u16,
    /// Its description.
    pub text: &'a str,
}

impl Headers {
    /// No headers.
    pub const fn new() -> Self {
        Headers {
            lines: String::new(),
        }
    }

    /// Adds a field.
    ///
    /// # Errors
    /// When the name is empty or has invalid characters, or the value contains a line break.
    pub fn with(mut self, name: &str, value: &str) -> Result<Self, Invalid> {
        let in_name = |byte: u8| byte.is_ascii_graphic() && byte != b':';
        if name.is_empty() || !name.bytes().all(in_name) || value.contains(['\r', '\n']) {
            return Err(Invalid::Header(name.to_owned()));
        }
        if self.lines.is_empty() {
            self.lines.push_str(VERSION);
            self.lines.push_str("\r\n");
        }
        for part in [name, ": ", value, "\r\n"] {
            self.lines.push_str(part);
        }
        Ok(self)
    }

    /// Reads a header block. Other clients write these blocks and the server does not check them,
    /// so a malformed line is ignored instead of ending the connection.
    pub fn parse(block: &[u8]) -> Self {
        let text = String::from_utf8_lossy(block);
        let lines = text.strip_suffix("\r\n").unwrap_or(&text).to_owned();
        Headers { lines }
    }

    /// The first value of a field.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.values(name).next()
    }

    /// The last value of a field. The server adds its fields after those of the publisher.
    pub(crate) fn last(&self, name: &str) -> Option<&str> {
        self.values(name).last()
    }

    fn values<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> {
        let fields = self.lines.split("\r\n").skip(1);
        fields
            .filter_map(|line| line.split_once(':'))
            .filter(move |(field, _)| *field == name)
            .map(|(_, value)| value.trim())
    }

    /// Returns a copy of the headers in which `value` replaces all values of the field `name`.
    pub(crate) fn replaced(&self, name: &str, value: &str) -> Result<Self, Invalid> {
        let is_other = |line: &&str| line.split_once(':').is_none_or(|(field, _)| field != name);
        let mut lines = String::new();
        for line in self.lines.split_terminator("\r\n").filter(is_other) {
            lines.extend([line, "\r\n"]);
        }
        Headers { lines }.with(name, value)
    }

    /// The status, if the server sent one.
    pub(crate) fn status(&self) -> Option<Status<'_>> {
        let first = self.lines.split("\r\n").next()?;
        let rest = first.strip_prefix(VERSION)?.trim();
        let (code, text) = rest.split_once(' ').unwrap_or((rest, ""));
        Some(Status {
            code: code.parse().ok()?,
            text: text.trim(),
        })
    }

    /// The code of the status.
    pub(crate) fn code(&self) -> Option<u16> {
        self.status().map(|status| status.code)
    }

    /// Whether there is neither a field nor a status.
    pub(crate) fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    /// The size of the encoded header block in bytes.
    pub(crate) fn size(&self) -> usize {
        if self.is_empty() {
            0
        } else {
            self.lines.len() + 2
        }
    }

    /// Appends the block to a command.
    pub(super) fn write(&self, out: &mut Vec<u8>) {
        if !self.is_empty() {
            out.extend_from_slice(self.lines.as_bytes());
            out.extend_from_slice(b"\r\n");
        }
    }
}

impl fmt::Debug for Headers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.lines.lines()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_is_read_as_it_was_written() -> Result<(), Invalid> {
        let headers = Headers::new()
            .with("Nats-TTL", "5m")?
            .with("Nats-Rollup", "sub")?;
        let mut block = Vec::new();
        headers.write(&mut block);
        assert_eq!(block.len(), headers.size());
        assert_eq!(Headers::parse(&block), headers);
        assert_eq!(headers.get("Nats-Rollup"), Some("sub"));
        assert_eq!(headers.get("nats-rollup"), None);
        Ok(())
    }

    #[test]
    fn a_status_has_a_code_and_a_text() {
        let headers = Headers::parse(b"NATS/1.0 204 EOB\r\nNats-Num-Pending: 0\r\n\r\n");
        let expected = Status {
            code: 204,
            text: "EOB",
        };
        assert_eq!(headers.status(), Some(expected));
        assert_eq!(headers.get("Nats-Num-Pending"), Some("0"));
        assert_eq!(Headers::parse(b"NATS/1.0 503\r\n\r\n").code(), Some(503));
        assert_eq!(Headers::parse(b"NATS/1.0\r\nA: b\r\n\r\n").code(), None);
    }

    #[test]
    fn a_value_cannot_add_a_field() {
        assert!(Headers::new().with("A", "1\r\nNats-Rollup: all").is_err());
        assert!(Headers::new().with("A: 1\r\nB", "2").is_err());
    }
}
