//! Adds TLS to the connections of `ureq`, with our own settings: `ureq` cannot be given a clock.

use std::fmt;
use std::io::{Read, Write};
use std::sync::Arc;

use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ClientConnection, Stream};
use ureq::Error;
use ureq::unversioned::transport::{
    Buffers, ConnectionDetails, Connector, Either, LazyBuffers, NextTimeout, Transport,
    TransportAdapter,
};

/// Wraps `https` connections in TLS. Holds the TLS settings, or the error from loading them, which
/// is reported only when a connection needs TLS.
pub(super) struct TlsConnector(pub(super) Result<Arc<ClientConfig>, String>);

impl<In: Transport> Connector<In> for TlsConnector {
    type Out = Either<In, TlsTransport>;

    fn connect(
        &self,
        details: &ConnectionDetails<'_>,
        chained: Option<In>,
    ) -> Result<Option<Self::Out>, Error> {
        Ok(match chained {
            Some(socket) if details.needs_tls() && !socket.is_tls() => {
                let host = details.uri.host().unwrap_or_default();
                let session = self.session(host).map_err(Error::Other)?;
                Some(Either::B(TlsTransport::open(
                    session,
                    socket.boxed(),
                    details,
                )?))
            }
            unchanged => unchanged.map(Either::A),
        })
    }
}

impl TlsConnector {
    /// A session that accepts only a certificate for `host`, as it is written in a URL.
    fn session(
        &self,
        host: &str,
    ) -> Result<ClientConnection, Box<dyn std::error::Error + Send + Sync>> {
        let name = ServerName::try_from(host.trim_matches(['[', ']']))?;
        crate::net::tls::await_entropy();
        Ok(ClientConnection::new(self.0.clone()?, name.to_owned())?)
    }
}

/// A TLS session on another transport.
pub(super) struct TlsTransport {
    session: ClientConnection,
    socket: TransportAdapter,
    plaintext: LazyBuffers,
}

impl TlsTransport {
    /// Completes the handshake, which counts towards the time limit of connecting.
    fn open(
        mut session: ClientConnection,
        socket: Box<dyn Transport>,
        details: &ConnectionDetails<'_>,
    ) -> Result<Self, Error> {
        let mut socket = TransportAdapter::new(socket, details.current_time.clone());
        socket.set_timeout(details.timeout);
        session.complete_io(&mut socket)?;
        let config = details.config;
        let plaintext = LazyBuffers::new(config.input_buffer_size(), config.output_buffer_size());
        Ok(Self {
            session,
            socket,
            plaintext,
        })
    }

    /// The decrypted stream with a time limit, and the buffers to use with it.
    fn within(&mut self, timeout: NextTimeout) -> (impl Read + Write, &mut LazyBuffers) {
        self.socket.set_timeout(timeout);
        (
            Stream::new(&mut self.session, &mut self.socket),
            &mut self.plaintext,
        )
    }
}

impl Transport for TlsTransport {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.plaintext
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), Error> {
        let (mut stream, buffers) = self.within(timeout);
        Ok(stream.write_all(&buffers.output()[..amount])?)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        let (mut stream, buffers) = self.within(timeout);
        let length = stream.read(buffers.input_append_buf())?;
        buffers.input_appended(length);
        Ok(length != 0)
    }

    fn is_open(&mut self) -> bool {
        self.socket.get_mut().is_open()
    }

    fn is_tls(&self) -> bool {
        true
    }
}

impl fmt::Debug for TlsConnector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TlsConnector")
    }
}

impl fmt::Debug for TlsTransport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TlsTransport")
    }
}
