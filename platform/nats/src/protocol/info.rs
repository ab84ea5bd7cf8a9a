//! The greeting of a server.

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
    /// Text to be signed by users with a key.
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

/// What the greetings of one connection say about the cluster of the server.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Cluster {
    /// Its name. A server that stands alone has none.
    #[serde(rename = "cluster")]
    pub(crate) name: String,
    /// Hosts and ports of its servers.
    pub(crate) connect_urls: Vec<String>,
}

/// The number of addresses that are kept.
const ADDRESSES: usize = 32;

impl Cluster {
    /// Reads a greeting. Earlier addresses stay, after the new ones: a server that is being stopped
    /// or cut off announces that the others are gone.
    pub(super) fn update(&mut self, text: &[u8]) {
        let Ok(mut new) = serde_json::from_slice::<Self>(text) else {
            return;
        };
        new.connect_urls.truncate(ADDRESSES);
        for url in self.connect_urls.drain(..) {
            if new.connect_urls.len() < ADDRESSES && !new.connect_urls.contains(&url) {
                new.connect_urls.push(url);
            }
        }
        *self = new;
    }
}
