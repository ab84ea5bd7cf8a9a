//! Sends the names of headers in their usual case: `If-None-Match`, not `if-none-match`. The case
//! has no meaning in HTTP, but some servers and the scripts behind them compare names with it.

use ureq::Error;
use ureq::unversioned::transport::{Buffers, ConnectionDetails, Connector, NextTimeout, Transport};

/// Wraps the connections of other connectors.
#[derive(Debug)]
pub(super) struct NamesConnector;

/// A connection over which only requests without a body are sent.
#[derive(Debug)]
pub(super) struct Names<T>(T);

impl<In: Transport> Connector<In> for NamesConnector {
    type Out = Names<In>;

    fn connect(
        &self,
        _: &ConnectionDetails<'_>,
        chained: Option<In>,
    ) -> Result<Option<Names<In>>, Error> {
        Ok(chained.map(Names))
    }
}

impl<T: Transport> Transport for Names<T> {
    fn buffers(&mut self) -> &mut dyn Buffers {
        self.0.buffers()
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), Error> {
        if let Some(head) = self.0.buffers().output().get_mut(..amount) {
            capitalize(head);
        }
        self.0.transmit_output(amount, timeout)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        self.0.await_input(timeout)
    }

    fn is_open(&mut self) -> bool {
        self.0.is_open()
    }

    fn is_tls(&self) -> bool {
        self.0.is_tls()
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
