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
    /// Servers to try in this order. After a lost connection, those that its cluster has announced
    /// come next. Their certificate is checked against the configured name.
    pub servers: Vec<ServerAddress>,
    /// The name shown in the list of connections of the server.
    pub name: String,
    /// Who the client is, for servers whose URL does not say so.
    pub credentials: Credentials,
    /// When and how TLS is used.
    #[cfg(feature = "tls")]
    pub tls: Tls,
    /// The first tokens of subjects for replies.
    pub inbox_prefix: String,
    /// The first tokens of the subjects of JetStream's API. See [`Options::set_domain`].
    pub api_prefix: String,
    /// A connection that is silent for this long while the client waits is checked by PING, and
    /// replaced after the same time again.
    pub ping_interval: Duration,
    /// The largest things that a server may send.
    pub limits: Limits,
    /// The largest queue of unread messages of a subscription.
    pub queue: QueueLimits,
    /// Asked several times a second while an operation waits. When it returns true, the operation
    /// ends with [`Error::Cancelled`].
    pub is_cancelled: Option<CancelCheck>,
}

/// A function that says whether the application has lost interest.
#[derive(Clone)]
pub struct CancelCheck(Arc<dyn Fn() -> bool + Send + Sync>);

/// The time between two calls of a [`CancelCheck`].
const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// The prefix of JetStream's API in the domain of the server itself.
const API: &str = "$JS.API";

impl Options {
    /// Options for one or several URLs separated by commas, see [`ServerAddress::parse`].
    ///
    /// # Errors
    /// When one of them is not valid, or there is none.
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

    /// Uses JetStream of another domain: that of a hub, from a server at its edge.
    pub fn set_domain(&mut self, domain: &str) {
        self.api_prefix = format!("$JS.{domain}.API");
    }

    /// Whether the streams are those of the server itself.
    pub(crate) fn is_local_domain(&self) -> bool {
        self.api_prefix == API
    }

    /// The end of the next wait: the deadline, or earlier if the application can cancel.
    pub(crate) fn next_wait(&self, deadline: Deadline) -> Result<Deadline> {
        match &self.is_cancelled {
            None => Ok(deadline),
            Some(check) if (check.0)() => Err(Error::Cancelled),
            Some(_) => Ok(deadline.min(Deadline::after(CHECK_INTERVAL))),
        }
    }
}

impl CancelCheck {
    /// A check by this function.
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
    /// If the server requires it, or its URL starts with `tls://`. Somebody between client and
    /// server can prevent it for other URLs.
    #[default]
    IfRequired,
    /// Always.
    Always,
    /// Always, and before the greeting: the server is configured with `handshake_first`.
    First,
}

#[cfg(feature = "tls")]
impl Tls {
    /// TLS with the configuration that this function returns: roots, client certificate and
    /// provider. It is called for every connection that needs TLS, so it can read certificates
    /// that were renewed, and is not called at all for plain connections.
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
