//! URLs of servers.

use std::fmt;
use std::net::SocketAddr;

use crate::credentials::Credentials;
use crate::error::{Error, Result};

/// The address of a server, and how to log in there.
#[derive(Clone, Debug)]
pub struct ServerAddress {
    /// A host name or an IP address, without brackets.
    pub host: String,
    /// The server's TCP port.
    pub port: u16,
    /// Whether only a connection with TLS is accepted.
    pub tls: bool,
    /// Credentials for this server only. If set, they replace the client's credentials.
    pub credentials: Option<Credentials>,
}

impl ServerAddress {
    /// This server, with one of its addresses instead of its name.
    pub(crate) fn at(&self, address: SocketAddr) -> Self {
        Self {
            host: address.ip().to_string(),
            port: address.port(),
            ..self.clone()
        }
    }

    /// Reads `[nats://|tls://][user:password@|token@]host[:port]`.
    ///
    /// # Errors
    /// When the URL does not have this form. The error omits the user and password.
    pub(crate) fn parse(url: &str) -> Result<Self> {
        let invalid = |reason| {
            let address = url.rsplit('@').next().unwrap_or_default();
            Error::Url(address.to_owned(), reason)
        };
        let (scheme, rest) = url.split_once("://").unwrap_or(("nats", url));
        let tls = match scheme {
            "nats" => false,
            "tls" => true,
            "ws" | "wss" => return Err(invalid("WebSocket connections are not supported")),
            _ => return Err(invalid("it must start with nats:// or tls://")),
        };
        let rest = rest.strip_suffix('/').unwrap_or(rest);
        let (user, address) = match rest.rsplit_once('@') {
            Some((user, address)) => (Some(user), address),
            None => (None, rest),
        };
        let in_host = |c: char| c.is_ascii_alphanumeric() || ".-_:%".contains(c);
        let (host, port) = split_port(address)
            .filter(|(host, _)| !host.is_empty() && host.chars().all(in_host))
            .ok_or_else(|| invalid("it must contain a host and may contain a port"))?;
        let credentials = user.map(|user| {
            credentials(user).ok_or_else(|| invalid("its user or password is not UTF-8"))
        });
        Ok(ServerAddress {
            host: host.to_owned(),
            port,
            tls,
            credentials: credentials.transpose()?,
        })
    }
}

/// Host and port, as in a URL.
impl fmt::Display for ServerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.host.contains(':') {
            write!(f, "[{}]:{}", self.host, self.port)
        } else {
            write!(f, "{}:{}", self.host, self.port)
        }
    }
}

/// Splits `host`, `host:port`, `[::1]` and `[::1]:port`.
fn split_port(address: &str) -> Option<(&str, u16)> {
    let (host, port) = match address.strip_prefix('[') {
        Some(rest) => rest.split_once(']')?,
        None => address.split_at(address.find(':').unwrap_or(address.len())),
    };
    match port.strip_prefix(':') {
        Some(port) => Some((host, port.parse().ok()?)),
        None => port.is_empty().then_some((host, 4222)),
    }
}

/// Reads `user:password`, or a token.
fn credentials(text: &str) -> Option<Credentials> {
    Some(match text.split_once(':') {
        Some((user, password)) => Credentials::password(&decode(user)?, &decode(password)?),
        None => Credentials::token(&decode(text)?),
    })
}

/// Decodes percent escapes such as `%41`. A `%` without two hex digits after it is kept. Returns
/// `None` if the result is not UTF-8.
fn decode(text: &str) -> Option<String> {
    let mut parts = text.split('%');
    let mut bytes = parts.next()?.as_bytes().to_vec();
    for part in parts {
        match part.split_at_checked(2) {
            Some((code, rest)) if code.bytes().all(|byte| byte.is_ascii_hexdigit()) => {
                bytes.push(u8::from_str_radix(code, 16).ok()?);
                bytes.extend_from_slice(rest.as_bytes());
            }
            _ => {
                bytes.push(b'%');
                bytes.extend_from_slice(part.as_bytes());
            }
        }
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn server(url: &str) -> Option<(String, u16, bool)> {
        let address = ServerAddress::parse(url).ok()?;
        Some((address.host, address.port, address.tls))
    }

    #[test]
    fn urls_may_leave_out_scheme_and_port() {
        let plain = Some(("example.net".into(), 4222, false));
        assert_eq!(server("example.net"), plain);
        let complete = Some(("::1".into(), 4443, true));
        assert_eq!(server("tls://u:p%40@[::1]:4443/"), complete);
        let shown = ServerAddress::parse("nats://u:p@[::1]").map(|address| address.to_string());
        assert_eq!(shown.ok().as_deref(), Some("[::1]:4222"));
        for url in ["http://a", "nats://a:b:c", "nats://", "a:99999", "[::1", ""] {
            assert_eq!(server(url), None, "{url}");
        }
    }

    #[test]
    fn an_invalid_url_is_reported_without_its_password() {
        let error = ServerAddress::parse("nats://u:secret@host:port").err();
        assert_eq!(
            error.map(|error| error.to_string()).as_deref(),
            Some(
                "\"host:port\" is not the URL of a server: it must contain a host and may contain a port"
            )
        );
    }

    #[test]
    fn a_percent_sign_that_encodes_nothing_stays() {
        assert_eq!(decode("100%").as_deref(), Some("100%"));
        assert_eq!(decode("%41%zz%").as_deref(), Some("A%zz%"));
        assert_eq!(decode("%ff"), None);
    }
}
