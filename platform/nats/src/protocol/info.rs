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
