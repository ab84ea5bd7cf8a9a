//! The `INFO` message with which a server greets its clients.

use serde::Deserialize;

use super::Violation;

/// What a server says about itself. Members that the client does not need are skipped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct ServerInfo {
    /// Its version.
    pub version: String,
    /// The largest message that it accepts: bytes of headers and payload.
    pub max_payload: usize,
    /// Whether it understands headers.
    pub headers: bool,
    /// Whether the connection must be upgraded to TLS.
    pub tls_required: bool,
    /// Whether the connection can be upgraded to TLS.
    pub tls_available: bool,
    /// The challenge that a client signs to authenticate with a key.
    pub nonce: Option<String>,
    /// Whether the server is about to stop and asks its clients to leave.
    #[serde(rename = "ldm")]
    pub lame_duck: bool,
}

impl ServerInfo {
    pub(super) fn parse(text: &str) -> Result<Self, Violation> {
        serde_json::from_slice(text.as_bytes()).map_err(|_| Violation::InvalidInfo)
    }
}

/// The server's cluster, as described by the `INFO` messages of one connection.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Cluster {
    /// Its name. A server that stands alone has none.
    #[serde(rename = "cluster")]
    pub(crate) name: String,
    /// Hosts and ports of its servers.
    pub(crate) connect_urls: Vec<String>,
    /// How many of `connect_urls` the latest message has listed: those of the server itself, and of
    /// the servers that it has a route to. A server with `no_advertise` lists none.
    #[serde(skip)]
    pub(crate) linked: usize,
    /// The address on which the server listens, or the one that it advertises.
    pub(crate) host: String,
    /// Identifies the server, which may have several addresses.
    pub(crate) server_id: String,
}

/// The maximum number of server addresses that are remembered.
const ADDRESSES: usize = 32;

impl Cluster {
    /// Whether several of `connect_urls` may belong to one server.
    pub(crate) fn lists_all_addresses(&self) -> bool {
        matches!(&*self.host, "0.0.0.0" | "::") && self.linked > 1
    }

    /// Updates the cluster from an `INFO` message. Known addresses are kept after the new ones,
    /// because a server that is stopping or partitioned wrongly reports its peers as gone.
    pub(super) fn update(&mut self, text: &[u8]) {
        let Ok(mut new) = serde_json::from_slice::<Self>(text) else {
            return;
        };
        new.connect_urls.truncate(ADDRESSES);
        new.linked = new.connect_urls.len();
        for url in self.connect_urls.drain(..) {
            if new.connect_urls.len() < ADDRESSES && !new.connect_urls.contains(&url) {
                new.connect_urls.push(url);
            }
        }
        *self = new;
    }
}
