//! Sends the names of headers in their usual case: `If-None-Match`, not `if-none-match`. HTTP
//! header names are case-insensitive, but some servers and their scripts compare them
//! case-sensitively.
//!
//! Only the head of the first request is changed, so a connection must not be used again.
//!
//! As the outermost transport, this one also keeps `ureq` from taking a reset for the end of a body.

use std::io::{self, ErrorKind};

use ureq::Error;
use ureq::unversioned::transport::{Buffers, ConnectionDetails, Connector, NextTimeout, Transport};

/// Wraps the connections of other connectors.
#[derive(Debug)]
pub(super) struct NamesConnector(pub(super) Reset);

/// What a TCP reset does to a body without a length.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reset {
    /// A download may be incomplete.
    Fails,
    /// A small server may close without reading a health check's request, which sends a reset.
    Ends,
}

/// A connection for one request.
#[derive(Debug)]
pub(super) struct Names<T> {
    inner: T,
    /// Whether the request head has been sent, so that further output is the body.
    has_head: bool,
    reset: Reset,
}

impl<In: Transport> Connector<In> for NamesConnector {
    type Out = Names<In>;

    fn connect(
        &self,
        _: &ConnectionDetails<'_>,
        chained: Option<In>,
    ) -> Result<Option<Names<In>>, Error> {
        Ok(chained.map(|inner| Names {
            inner,
            has_head: false,
            reset: self.0,
        }))
    }
}

impl<T: Transport> Transport for Names<T> {
    fn buffers(&mut self) -> &mut dyn Buffers {
        self.inner.buffers()
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), Error> {
        let output = self.inner.buffers().output();
        if let Some(sent) = output.get_mut(..amount).filter(|_| !self.has_head) {
            let end = sent.windows(4).position(|bytes| bytes == b"\r\n\r\n");
            self.has_head = end.is_some();
            capitalize(&mut sent[..end.unwrap_or(amount)]);
        }
        self.inner.transmit_output(amount, timeout)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        use ErrorKind::{ConnectionAborted, ConnectionReset};
        match self.inner.await_input(timeout) {
            // `ureq` ends a body without a length at these two kinds, as at an orderly close.
            Err(Error::Io(error))
                if self.reset == Reset::Fails
                    && matches!(error.kind(), ConnectionReset | ConnectionAborted) =>
            {
                Err(Error::Io(io::Error::other(error)))
            }
            result => result,
        }
    }

    fn is_open(&mut self) -> bool {
        self.inner.is_open()
    }

    fn is_tls(&self) -> bool {
        self.inner.is_tls()
    }
}

/// Capitalizes each word of the names in lines such as `if-none-match: "1"`.
pub(super) fn capitalize(head: &mut [u8]) {
    let is_name = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'-';
    for line in head.split_mut(|byte| *byte == b'\n') {
        let end = line.iter().position(|byte| !is_name(byte));
        let Some(end) = end.filter(|end| line.get(*end) == Some(&b':')) else {
            continue;
        };
        for word in line[..end].split_mut(|byte| *byte == b'-') {
            if let Some(first) = word.first_mut() {
                first.make_ascii_uppercase();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_the_names_of_headers_are_capitalized() {
        let mut head = *b"GET /a:b HTTP/1.1\r\nhost: h:80\r\nif-none-match: \"a-b\"\r\n\r\n";
        super::capitalize(&mut head);
        let expected = b"GET /a:b HTTP/1.1\r\nHost: h:80\r\nIf-None-Match: \"a-b\"\r\n\r\n";
        assert_eq!(&head, expected);
    }
}
