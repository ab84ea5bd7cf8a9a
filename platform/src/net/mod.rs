//! The network: HTTP, NATS, TLS, name servers, and the probes of health checks.

#[cfg(feature = "http")]
pub(crate) mod dns;
#[cfg(feature = "tls")]
pub(crate) mod download;
#[cfg(feature = "http")]
pub(crate) mod http;
#[cfg(feature = "nats")]
pub(crate) mod nats;
pub(crate) mod probes;
#[cfg(feature = "tls")]
pub(crate) mod time;
#[cfg(feature = "tls")]
pub mod tls;
#[cfg(feature = "tls")]
mod verifier;
