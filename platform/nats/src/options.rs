//! The configuration of a client.

use std::fmt;
#[cfg(feature = "tls")]
use std::io;
use std::sync::Arc;
use std::time::Duration;

use crate::address::ServerAddress;
use crate::credentials::Credentials;
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::protocol::Limits;
use crate::queue::QueueLimits;

/// The configuration of a client.
#[derive(Clone, Debug)]
pub struct Options {
    /// The servers to try, in order. After a lost connection, the servers announced by the previous
    /// server's cluster are tried next. Their certificates are checked against the configured host
    /// name.
    pub servers: Vec<ServerAddress>,
    /// The client name shown in the server's connection list.
    pub name: String,
    /// The credentials for servers whose URL contains none.
    pub credentials: Credentials,
    /// When and how TLS is used.
    #[cfg(feature = "tls")]
    pub tls: Tls,
    /// The prefix of reply subjects.
    pub inbox_prefix: String,
    /// The prefix of JetStream API subjects. See [`Options::set_domain`].
    pub api_prefix: String,
    /// How long a waiting client tolerates silence before it sends a PING. It reconnects if a
    /// second interval passes without a reply.
    pub ping_interval: Duration,
    /// Size limits for data received from a server.
    pub limits: Limits,
    /// Limits on each subscription's queue of unread messages.
    pub queue: QueueLimits,
    /// Called several times a second while an operation waits. When it returns true, the operation
    /// ends with [`Error::Cancelled`].
    pub is_cancelled: Option<CancelCheck>,
}

/// A callback that returns true to cancel the current operation.
#[derive(Clone)]
pub struct CancelCheck(Arc<dyn Fn() -> bool + Send + Sync>);

/// The time between two calls of a [`CancelCheck`].
const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// The JetStream API prefix for the server's local domain.
const API: &str = "$JS.API";

impl Options {
    /// Options for one or several URLs separated by commas, see `ServerAddress::parse`.
    ///
    /// # Errors
    /// When a URL is invalid, or the list is empty.
    pub fn new(urls: &str) -> Result<Self> {
        let urls = urls.split(',').map(str::trim).filter(|url| !url.is_empty());
        let servers: Vec<_> = urls.map(ServerAddress::parse).collect::<Result<_>>()?;
        if servers.is_empty() {
            return Err(Error::Url(String::new(), "it is empty"));
        }
        Ok(Options {
            servers,
            name: String::new(),
            credentials: Credentials::default(),
            #[cfg(feature = "tls")]
            tls: Tls::default(),
            inbox_prefix: "_INBOX".to_owned(),
            api_prefix: API.to_owned(),
            ping_interval: Duration::from_secs(20),
            limits: Limits::default(),
            queue: QueueLimits::default(),
            is_cancelled: None,
        })
    }

    /// Selects another JetStream domain, for example to reach a hub from a leaf node.
    pub fn set_domain(&mut self, domain: &str) {
        self.api_prefix = format!("$JS.{domain}.API");
    }

    /// Whether the server's local JetStream domain is used.
    pub(crate) fn is_local_domain(&self) -> bool {
        self.api_prefix == API
    }

    /// The deadline for the next blocking wait: `deadline`, or the next cancellation check if that
    /// is sooner. Fails if the operation was cancelled.
    pub(crate) fn next_wait(&self, deadline: Deadline) -> Result<Deadline> {
        match &self.is_cancelled {
            None => Ok(deadline),
            Some(check) if (check.0)() => Err(Error::Cancelled),
            Some(_) => Ok(deadline.min(Deadline::after(CHECK_INTERVAL))),
        }
    }
}

impl CancelCheck {
    /// Wraps a cancellation callback.
    pub fn new(check: impl Fn() -> bool + Send + Sync + 'static) -> Self {
        CancelCheck(Arc::new(check))
    }
}

impl fmt::Debug for CancelCheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CancelCheck")
    }
}

/// When and how TLS is used.
#[cfg(feature = "tls")]
#[derive(Clone, Default)]
pub struct Tls {
    /// When TLS is used.
    pub mode: TlsMode,
    config: Option<Arc<MakeConfig>>,
}

#[cfg(feature = "tls")]
type MakeConfig = dyn Fn() -> io::Result<Arc<rustls::ClientConfig>> + Send + Sync;

/// When TLS is used.
#[cfg(feature = "tls")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TlsMode {
    /// Use TLS if the server requires it, or its URL starts with `tls://`. With other URLs, a man
    /// in the middle can force plaintext.
    #[default]
    IfRequired,
    /// Always.
    Always,
    /// Always, and before the greeting: the server is configured with `handshake_first`.
    First,
}

#[cfg(feature = "tls")]
impl Tls {
    /// Creates TLS settings. `config` returns the root certificates, client certificate and crypto
    /// provider. It is called for every connection that needs TLS, so it can read renewed
    /// certificates, and is never called for plain connections.
    pub fn new(
        mode: TlsMode,
        config: impl Fn() -> io::Result<Arc<rustls::ClientConfig>> + Send + Sync + 'static,
    ) -> Self {
        Tls {
            mode,
            config: Some(Arc::new(config)),
        }
    }

    /// The configuration for a new connection; `None` without TLS.
    pub(crate) fn config(&self) -> Option<io::Result<Arc<rustls::ClientConfig>>> {
        self.config.as_ref().map(|make| make())
    }
}

#[cfg(feature = "tls")]
impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Tls").field(&self.mode).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_of_urls_needs_at_least_one() -> Result<()> {
        assert_eq!(Options::new("a, b:1,")?.servers.len(), 2);
        assert!(Options::new(" , ").is_err());
        Ok(())
    }

    #[test]
    fn each_url_has_credentials_of_its_own() -> Result<()> {
        let options = Options::new("nats://me:x@a,nats://b")?;
        let known: Vec<_> = options
            .servers
            .iter()
            .map(|server| server.credentials.is_some())
            .collect();
        assert_eq!(known, [true, false]);
        Ok(())
    }
}
