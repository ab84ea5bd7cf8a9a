//! The proxy for an address, from the environment: `HTTPS_PROXY`, `HTTP_PROXY`, `ALL_PROXY` and
//! `NO_PROXY`, in upper or lower case.
//!
//! The rules are those of programs written in Go, and nearly those of curl. `ureq` has rules of its
//! own: it would use the proxy for `https` also for `http`, and reach the hosts below a domain of
//! `NO_PROXY` through the proxy.

use std::net::IpAddr;

use ccm_core::{Error, Result};
use ureq::http::Uri;
use ureq::{Proxy, ProxyProtocol};

use super::Url;
use crate::environment;

/// The proxy that the environment names for an address; `None` for a direct connection.
///
/// # Errors
/// If the address is not valid, or the proxy cannot be used.
pub(super) fn from_environment(address: &str) -> Result<Option<Proxy>> {
    let uri = address
        .parse()
        .map_err(|error| Error::invalid(format!("its address is not valid: {error}")))?;
    of(&uri, environment::value)
}

/// The proxy for an address; `None` for a direct connection.
///
/// # Errors
/// If the variable does not name a proxy, or one of a kind that is not supported.
fn of(uri: &Uri, variable: impl Fn(&str) -> Option<String>) -> Result<Option<Proxy>> {
    let is_secure = uri.scheme_str() == Some("https");
    let (first, port) = if is_secure {
        ("HTTPS_PROXY", 443)
    } else {
        ("HTTP_PROXY", 80)
    };
    let read = |name: &str| {
        let value = variable(name).or_else(|| variable(&name.to_ascii_lowercase()));
        value.filter(|value| !value.is_empty())
    };
    let named = [first, "ALL_PROXY"]
        .into_iter()
        .find_map(|name| Some((name, read(name)?)));
    let Some((name, address)) = named else {
        return Ok(None);
    };
    let host = Host::new(
        uri.host().unwrap_or_default(),
        uri.port_u16().unwrap_or(port),
    );
    if host.is_local() || read("NO_PROXY").is_some_and(|list| host.is_in(&list)) {
        return Ok(None);
    }
    parse(name, &address).map(Some)
}

/// Parses a proxy address. `name` is the setting that it comes from, for error messages.
pub(super) fn parse(name: &str, address: &str) -> Result<Proxy> {
    // The value is not shown, because it may contain a password.
    let wrong = || {
        Error::invalid(format!(
            "{name} must be the address of a proxy, such as http://proxy.example.net:3128"
        ))
    };
    // Without a scheme, `ureq` refuses an address that ends with a slash.
    let bare = address.strip_suffix('/').filter(|bare| !bare.contains('/'));
    let proxy = Proxy::new(bare.unwrap_or(address)).map_err(|_| wrong())?;
    match proxy.protocol() {
        ProxyProtocol::Http | ProxyProtocol::Https => Ok(proxy),
        _ => Err(wrong()),
    }
}

/// The header that makes a caching proxy revalidate its copy. A tunnel for `https` needs none.
pub(super) fn cache_header<'a>(proxy: Option<&Proxy>, url: &'a Url) -> Option<(&'a str, &'a str)> {
    (proxy.is_some() && !url.is_secure()).then_some(("Cache-Control", "max-age=0"))
}

/// The host of an address.
struct Host {
    /// The host name in lower case, without IPv6 brackets.
    name: String,
    /// The parsed address, if the name is an IP address.
    address: Option<IpAddr>,
    port: u16,
}

impl Host {
    fn new(name: &str, port: u16) -> Self {
        let name = name.trim_matches(['[', ']']).to_ascii_lowercase();
        let address = name.parse().ok();
        Self {
            name,
            address,
            port,
        }
    }

    fn is_local(&self) -> bool {
        self.name == "localhost" || self.address.is_some_and(|address| address.is_loopback())
    }

    /// Whether the host is in the list of `NO_PROXY`.
    fn is_in(&self, list: &str) -> bool {
        let entries = list.split([',', ' ']).filter(|entry| !entry.is_empty());
        entries.into_iter().any(|entry| self.matches(entry))
    }

    /// Compares the host with an entry: `*`, a domain, an address or a network. All but networks
    /// may have a port.
    fn matches(&self, entry: &str) -> bool {
        if entry == "*" {
            return true;
        }
        if let Some((network, bits)) = entry.split_once('/') {
            let network = network.parse().ok().zip(bits.parse().ok());
            return network.zip(self.address).is_some_and(
                |((network, bits), address): ((IpAddr, u32), _)| is_within(address, network, bits),
            );
        }
        // The colons of a bare IPv6 address do not separate a port.
        let parts = entry
            .rsplit_once(':')
            .filter(|_| entry.parse::<IpAddr>().is_err());
        let (name, port) = match parts.map(|(name, port)| (name, port.parse::<u16>())) {
            Some((name, Ok(port))) => (name, port),
            _ => (entry, self.port),
        };
        let name = name.trim_matches(['[', ']']).to_ascii_lowercase();
        if let Ok(address) = name.parse::<IpAddr>() {
            return port == self.port && self.address == Some(address);
        }
        // `.example.net` and `*.example.net` do not include example.net itself.
        let domain = name.trim_start_matches('*');
        let before = self.name.strip_suffix(domain.trim_start_matches('.'));
        let is_below = before.is_some_and(|before| before.ends_with('.'));
        port == self.port && (is_below || self.name == domain)
    }
}

/// Whether `address` is in `network`, which has a prefix length of `bits`.
fn is_within(address: IpAddr, network: IpAddr, bits: u32) -> bool {
    let (difference, width) = match (address, network) {
        (IpAddr::V4(one), IpAddr::V4(other)) => {
            (u128::from(one.to_bits() ^ other.to_bits()), u32::BITS)
        }
        (IpAddr::V6(one), IpAddr::V6(other)) => (one.to_bits() ^ other.to_bits(), u128::BITS),
        _ => return false,
    };
    let ignored = width.checked_sub(bits);
    ignored.is_some_and(|ignored| difference.checked_shr(ignored).unwrap_or(0) == 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The host of the proxy that is used for an address.
    fn proxy(address: &str, variables: &[(&str, &str)]) -> Result<Option<String>> {
        let variable = |name: &str| {
            let found = variables.iter().find(|(known, _)| *known == name);
            found.map(|(_, value)| (*value).to_owned())
        };
        let proxy = of(&address.parse().unwrap(), variable)?;
        Ok(proxy.map(|proxy| proxy.host().to_owned()))
    }

    #[test]
    fn each_scheme_has_a_proxy_of_its_own() {
        let all = [
            ("https_proxy", "http://secure:1"),
            ("HTTP_PROXY", "plain:1"),
            ("ALL_PROXY", "rest"),
        ];
        for (address, variables, expected) in [
            ("https://a.net/", &all[..], Some("secure")),
            ("http://a.net/", &all[..], Some("plain")),
            ("http://a.net/", &all[..1], None),
            ("http://a.net/", &[("http_proxy", "p:3128/")], Some("p")),
            ("http://a.net/", &[("http_proxy", "me:pw@p/")], Some("p")),
            ("http://a.net/", &all[2..], Some("rest")),
            ("http://a.net/", &[("HTTP_PROXY", "")], None),
        ] {
            let found = proxy(address, variables).unwrap();
            assert_eq!(found.as_deref(), expected, "{address} {variables:?}");
        }
    }

    #[test]
    fn hosts_of_no_proxy_are_reached_directly() {
        for (host, list, is_direct) in [
            ("localhost:80", "", true),
            ("127.0.0.9", "", true),
            ("[::1]", "", true),
            ("a.net", "", false),
            ("a.net", "*", true),
            ("a.net", "b.net, a.net", true),
            ("www.a.net", "A.net", true),
            ("nota.net", "a.net", false),
            ("www.a.net", ".a.net", true),
            ("www.a.net", "*.a.net", true),
            ("a.net", ".a.net", false),
            ("a.net:81", "a.net:81", true),
            ("a.net:81", "a.net:80", false),
            ("10.1.2.3", "10.0.0.0/8", true),
            ("11.1.2.3", "10.0.0.0/8", false),
            ("10.1.2.3", "10.1.2.3", true),
            ("10.1.2.3", "0.0.0.0/0", true),
            ("[fd00::7]:81", "fd00::/8", true),
            ("[fd00::7]", "fd00::7", true),
            ("[fd00::7]:81", "[fd00::7]:81", true),
            ("[fd00::7]", "fd00::8,10.0.0.0/33,::/129,/,:", false),
        ] {
            let variables = [("ALL_PROXY", "proxy"), ("NO_PROXY", list)];
            let found = proxy(&format!("http://{host}/x"), &variables).unwrap();
            assert_eq!(found.is_none(), is_direct, "{host} {list:?}");
        }
    }

    #[test]
    fn a_proxy_that_cannot_be_used_is_an_error_without_its_password() {
        for value in ["socks5://me:secret@a", "ftp://me:secret@a", "http://"] {
            let error = proxy("https://a.net/", &[("HTTPS_PROXY", value)]).unwrap_err();
            let text = error.to_string();
            assert!(text.starts_with("HTTPS_PROXY must be"), "{text}");
            assert!(!text.contains("secret"), "{text}");
        }
    }
}
