//! The address of a download. Its credentials are kept apart, so that they appear in no message.

use std::fmt;

use base64ct::{Base64, Encoding};
use ccm_core::text::address::percent_decoded;
use ccm_core::{Error, Result};
use percent_encoding::{AsciiSet, CONTROLS, percent_encode};

/// An `http` or `https` address.
#[derive(Clone)]
pub(crate) struct Url {
    /// The address without credentials. It is not encoded, so that a secret in it is recognized
    /// and hidden in messages.
    address: String,
    /// The value of the header `Authorization`.
    pub(super) authorization: Option<String>,
    /// More headers: names and values.
    pub(super) headers: Vec<(String, String)>,
}

impl Url {
    /// Splits an address; `None` if it is neither `http` nor `https`.
    ///
    /// # Errors
    /// If the address names no host, or a wrong port.
    pub(crate) fn parse(text: &str) -> Result<Option<Self>> {
        let Some((scheme, rest)) = text.split_once("://") else {
            return Ok(None);
        };
        if !["http", "https"].contains(&&*scheme.to_ascii_lowercase()) {
            return Ok(None);
        }
        let end = rest.find(['/', '?', '#']).unwrap_or(rest.len());
        let (authority, path) = rest.split_at(end);
        let (user, host) = authority
            .rsplit_once('@')
            .map_or((None, authority), |(user, host)| (Some(user), host));
        if host.is_empty() {
            return Err(Error::invalid(format!(
                "{scheme}:// must be followed by a host name"
            )));
        }
        // The address is not shown: what looks like its host can be the start of a password.
        let port = host.rsplit_once(':').map_or("", |(_, port)| port);
        let is_port = port.ends_with(']') || port.bytes().all(|digit| digit.is_ascii_digit());
        if !is_port || (path.starts_with('#') && path.contains('@')) {
            return Err(Error::invalid(format!(
                "{scheme}:// must be followed by a host name and may have a port; in a password, \
                 write # as %23, / as %2F and ? as %3F"
            )));
        }
        let authorization = user.map(|user| {
            let (name, password) = user.split_once(':').unwrap_or((user, ""));
            let mut pair = percent_decoded(name);
            pair.push(b':');
            pair.extend(percent_decoded(password));
            format!("Basic {}", Base64::encode_string(&pair))
        });
        // The fragment is not sent.
        let path = path.split('#').next().unwrap_or(path);
        Ok(Some(Self {
            address: format!("{scheme}://{host}{path}"),
            authorization,
            headers: Vec::new(),
        }))
    }

    /// The address as it is sent.
    pub(super) fn uri(&self) -> String {
        encoded(self.address.as_bytes())
    }

    /// The same address with more headers. An `Authorization` among them replaces the credentials.
    #[must_use]
    pub(crate) fn with_headers(mut self, headers: &[(String, String)]) -> Self {
        for (name, value) in headers {
            if name.eq_ignore_ascii_case("authorization") {
                self.authorization = Some(value.clone());
            } else {
                self.headers.push((name.clone(), value.clone()));
            }
        }
        self
    }

    /// The names and values of all headers, credentials included.
    pub(super) fn all_headers(&self) -> impl Iterator<Item = (&str, &str)> {
        let credentials = self.authorization.as_deref();
        let credentials = credentials.map(|value| ("Authorization", value));
        let more = self.headers.iter();
        credentials
            .into_iter()
            .chain(more.map(|(name, value)| (&**name, &**value)))
    }

    /// The address that a server redirects to; `None` if it is neither `http` nor `https`.
    /// Credentials and headers are kept only for the same host, and never on a downgrade from
    /// `https` to `http`.
    ///
    /// # Errors
    /// If the address names no host.
    pub(super) fn redirected(&self, location: &str) -> Result<Option<Self>> {
        let (scheme, host, path) = self.parts();
        let has_scheme = location.split_once("://").is_some_and(|(scheme, _)| {
            scheme
                .bytes()
                .all(|letter| letter.is_ascii_alphanumeric() || b"+-.".contains(&letter))
        });
        let path = path.split('?').next().unwrap_or(path);
        let (folder, _) = path.rsplit_once('/').unwrap_or(("", path));
        let address = match location {
            _ if has_scheme => location.to_owned(),
            _ if location.starts_with("//") => format!("{scheme}:{location}"),
            _ if location.starts_with('/') => format!("{scheme}://{host}{location}"),
            _ if location.starts_with('?') => format!("{scheme}://{host}{path}{location}"),
            _ => format!("{scheme}://{host}{folder}/{location}"),
        };
        let Some(mut next) = Self::parse(&address)? else {
            return Ok(None);
        };
        let (next_scheme, next_host, next_path) = next.parts();
        next.address = format!("{next_scheme}://{next_host}{}", without_dots(next_path));
        let (next_scheme, next_host, _) = next.parts();
        if next_host.eq_ignore_ascii_case(host) && (next.is_secure() || next_scheme == scheme) {
            next.authorization = next.authorization.or_else(|| self.authorization.clone());
            next.headers.clone_from(&self.headers);
        }
        Ok(Some(next))
    }

    /// Whether the scheme is `https`.
    pub(super) fn is_secure(&self) -> bool {
        self.parts().0.eq_ignore_ascii_case("https")
    }

    /// The scheme, the host with its port, and the path with its query.
    fn parts(&self) -> (&str, &str, &str) {
        let (scheme, rest) = self
            .address
            .split_once("://")
            .unwrap_or(("", &self.address));
        let end = rest.find(['/', '?']).unwrap_or(rest.len());
        let (host, path) = rest.split_at(end);
        (scheme, host, path)
    }

    /// The last part of the path, which has the extension of an archive.
    #[must_use]
    pub(crate) fn file_name(&self) -> &str {
        let path = self.address.split('?').next().unwrap_or(&self.address);
        path.rsplit('/').next().unwrap_or(path)
    }
}

/// Percent-encodes the bytes that are not allowed in a URL, as browsers do.
pub(super) fn encoded(bytes: &[u8]) -> String {
    const NOT_ALLOWED: &AsciiSet = &CONTROLS.add(b' ').add(b'"').add(b'<').add(b'>').add(b'`');
    percent_encode(bytes, NOT_ALLOWED).collect()
}

/// Resolves `.` and `..` in a path according to RFC 3986. The query is left unchanged.
fn without_dots(path: &str) -> String {
    let (path, query) = path.split_at(path.find('?').unwrap_or(path.len()));
    let mut kept = String::new();
    for segment in path.split('/').skip(1) {
        match segment {
            "." => {}
            ".." => kept.truncate(kept.rfind('/').unwrap_or(0)),
            _ => kept.extend(["/", segment]),
        }
    }
    if path.ends_with("/.") || path.ends_with("/..") {
        kept.push('/');
    }
    kept + query
}

/// Formats the address with `REDACTED` in place of its credentials.
impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.authorization, self.address.split_once("://")) {
            (Some(_), Some((scheme, rest))) => write!(f, "{scheme}://REDACTED@{rest}"),
            _ => f.write_str(&self.address),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_are_decoded_and_never_shown() {
        let url = Url::parse("https://me:p%40ss@host:1/a?b=c@d#e")
            .unwrap()
            .unwrap();
        assert_eq!(url.address, "https://host:1/a?b=c@d");
        assert_eq!(url.authorization.as_deref(), Some("Basic bWU6cEBzcw=="));
        assert_eq!(url.to_string(), "https://REDACTED@host:1/a?b=c@d");
        assert_eq!(url.file_name(), "a");
    }

    #[test]
    fn every_character_can_be_sent_in_a_path_and_in_a_query() {
        for character in ('\0'..='ÿ').filter(|character| *character != '#') {
            let url = Url::parse(&format!("http://host/{character}?q={character}"));
            let address = url.unwrap().unwrap().uri();
            assert!(address.parse::<ureq::http::Uri>().is_ok(), "{address}");
        }
    }

    #[test]
    fn a_redirect_keeps_secrets_for_the_same_host_only() {
        let url = Url::parse("https://me:pw@host/a/b?c=/d").unwrap().unwrap();
        let url = url.with_headers(&[("X-Token".to_owned(), "secret".to_owned())]);
        for (location, address, is_kept) in [
            ("/x", "https://host/x", true),
            ("x?u=http://y", "https://host/a/x?u=http://y", true),
            ("https://HOST/x", "https://HOST/x", true),
            ("?d", "https://host/a/b?d", true),
            ("../x/./y/..?z=/..", "https://host/x/?z=/..", true),
            ("/../a b//ä%20", "https://host/a%20b//%C3%A4%20", true),
            ("//other/x", "https://other/x", false),
            ("https://[::1]:444/x", "https://[::1]:444/x", false),
            ("https://host.evil/x", "https://host.evil/x", false),
            ("https://host:444/x", "https://host:444/x", false),
            ("http://host/x", "http://host/x", false),
        ] {
            let next = url.redirected(location).unwrap().unwrap();
            assert_eq!(next.uri(), address);
            let has_all = next.authorization.is_some() && !next.headers.is_empty();
            let has_none = next.authorization.is_none() && next.headers.is_empty();
            assert!(if is_kept { has_all } else { has_none }, "{location}");
        }
        assert!(url.redirected("ftp://host/x").unwrap().is_none());
    }

    #[test]
    fn a_password_that_is_not_encoded_is_refused_and_not_shown() {
        for password in ["can#ary", "1234#ary", "can/ary", "can?ary", "x@can#ary"] {
            let error = Url::parse(&format!("http://me:{password}@host/a")).err();
            let text = error.unwrap().to_string();
            assert!(text.contains("%23") && !text.contains("me:"), "{text}");
        }
    }

    #[test]
    fn other_addresses_are_left_to_others() {
        assert!(
            Url::parse("/etc/x").unwrap().is_none() && Url::parse("obj://a/b").unwrap().is_none()
        );
        assert!(Url::parse("http:///x").is_err());
    }
}
