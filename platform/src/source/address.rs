//! What a user names as a source: a path, `-` for standard input, a `file:`, web or NATS address.

use ccm_core::{Error, Result};

#[cfg(feature = "http")]
use crate::net::http::Url;
#[cfg(feature = "nats")]
use crate::net::nats::Item;

/// Where a source is.
pub(super) enum Address {
    /// A file; `-` is standard input.
    Path(String),
    /// A file on a web server.
    #[cfg(feature = "http")]
    Http(Url),
    /// A value or an object on a NATS server.
    #[cfg(feature = "nats")]
    Nats(Item),
}

impl Address {
    /// Reads what the user named.
    ///
    /// # Errors
    /// If it is empty, or of a kind that is not supported.
    pub(super) fn parse(source: &str) -> Result<Self> {
        if source.is_empty() {
            return Err(Error::invalid("source is required"));
        }
        if let Some(rest) = source.strip_prefix("file:") {
            return file_path(rest).map(Self::Path);
        }
        #[cfg(feature = "http")]
        if let Some(url) = Url::parse(source)? {
            return Ok(Self::Http(url));
        }
        #[cfg(feature = "nats")]
        if let Some(item) = Item::parse(source)? {
            return Ok(Self::Nats(item));
        }
        match source.split_once("://") {
            Some((scheme, _)) => Err(Error::invalid(format!(
                "unsupported source {scheme}://…: {SUPPORTED} are supported"
            ))),
            None => Ok(Self::Path(source.to_owned())),
        }
    }
}

/// Checks the form of a source without reading it.
///
/// # Errors
/// If it is not complete, or of a kind that is not supported.
pub fn check_address(source: &str) -> Result<()> {
    Address::parse(source).map(drop)
}

const SUPPORTED: &str = match (cfg!(feature = "http"), cfg!(feature = "nats")) {
    (true, true) => "a path, `-`, `file:`, `http:`, `https:`, `obj:` and `kv:`",
    (true, false) => "a path, `-`, `file:`, `http:` and `https:`",
    (false, true) => "a path, `-`, `file:`, `obj:` and `kv:`",
    (false, false) => "a path, `-` and `file:` (this edition of ccm has no network)",
};

/// The path in `file:///etc/x`, `file://localhost/etc/x`, `file:/etc/x` and `file:x`. `%41` means
/// `A`.
fn file_path(rest: &str) -> Result<String> {
    let path = match rest.strip_prefix("//") {
        None => rest,
        Some(rest) => rest.strip_prefix("localhost").unwrap_or(rest),
    };
    if path.is_empty() || (rest.starts_with("//") && !path.starts_with('/')) {
        return Err(Error::invalid(format!(
            "file:{rest} must name a file of this machine, as file:///etc/site.yaml does"
        )));
    }
    let bytes = percent_decoded(path);
    String::from_utf8(bytes).map_err(|_| Error::invalid(format!("file:{rest} is not UTF-8")))
}

/// Decodes `%41` as `A`.
pub(crate) fn percent_decoded(text: &str) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut left = text.as_bytes();
    while let Some((&byte, rest)) = left.split_first() {
        let code = rest
            .get(..2)
            .filter(|_| byte == b'%')
            .and_then(|hex| str::from_utf8(hex).ok());
        let decoded = code.and_then(|hex| u8::from_str_radix(hex, 16).ok());
        bytes.push(decoded.unwrap_or(byte));
        left = if decoded.is_some() { &rest[2..] } else { rest };
    }
    bytes
}
