//! Decides whether a source is a path, a `file:` URL or a remote URL.
//!
//! The rest of a remote URL is parsed by the client for its protocol.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};

/// The placeholder directory for a manifest that was downloaded as a single file. It keeps relative
/// paths from resolving to unrelated files in the working directory.
pub const NO_DIRECTORY: &str = "/nonexistent/beside-a-downloaded-manifest";

/// The directory that mirrors the sender's root directory on a `--host` target. In a bundle,
/// it holds the files of a site that is more than one folder.
pub const SENT: &str = "/.ccm-sent";

/// The mode that marks a directory of a site as only partly sent, unless it has [`SENT_WHOLE`].
pub const PARTLY_SENT: u32 = 0o1700;

/// The empty file in a whole directory that has the mode [`PARTLY_SENT`] on the sender. No listing
/// shows it.
pub const SENT_WHOLE: &str = ".ccm-whole";

/// Whether a directory's mode is [`PARTLY_SENT`] on a target. Its owner gets all permissions there,
/// and it may inherit setgid.
#[must_use]
pub fn looks_partly_sent(mode: u32) -> bool {
    mode & 0o1777 | 0o700 == PARTLY_SENT
}

/// The file in a partly sent directory that lists the patterns of `glob()` whose matches are there.
/// A slash follows each pattern.
pub const SENT_PATTERNS: &str = ".ccm-patterns";

/// Marks where the root of an archive ends in the directory of a manifest, as in `/tmp/top/./web`.
pub const END_OF_TOP: &str = "/./";

/// Like [`END_OF_TOP`], for a manifest whose commands start where those of a local one do.
pub const END_OF_REPOSITORY: &str = "/././";

/// The scheme of a URL, as written; `None` for a path.
#[must_use]
pub fn scheme(source: &str) -> Option<&str> {
    let (scheme, rest) = source.split_once(':')?;
    let is_address = scheme.eq_ignore_ascii_case("file") || rest.starts_with("//");
    (is_address && !scheme.contains('/')).then_some(scheme)
}

/// Whether a source is a URL, and so is not resolved against the manifest's directory.
#[must_use]
pub fn has_scheme(source: &str) -> bool {
    scheme(source).is_some()
}

/// Whether a source is on another machine.
#[must_use]
pub fn is_remote(source: &str) -> bool {
    scheme(source).is_some_and(|scheme| !scheme.eq_ignore_ascii_case("file"))
}

/// The path of a source on this machine; `None` for a remote one.
///
/// # Errors
/// If a `file:` address names another machine or no file, or is not UTF-8.
pub fn local_path(source: &str) -> Result<Option<String>> {
    match source.split_once(':') {
        _ if is_remote(source) => Ok(None),
        Some((_, rest)) if has_scheme(source) => file_path(rest).map(Some),
        _ => Ok(Some(source.into())),
    }
}

/// The file name at the end of a path or URL; empty if there is none.
#[must_use]
pub fn file_name(source: &str) -> &str {
    let path = match source.split_once(':') {
        Some((_, rest)) if is_remote(source) => {
            let place = rest.split(['?', '#']).next().unwrap_or_default();
            // Two slashes and the host come before the path.
            place.splitn(4, '/').nth(3).unwrap_or_default()
        }
        Some((_, rest)) if has_scheme(source) => rest,
        _ => source,
    };
    path.rsplit('/').next().unwrap_or_default()
}

/// Extracts and percent-decodes the path of `file:///etc/x`, `file://localhost/etc/x`,
/// `file:/etc/x` or `file:x`.
fn file_path(rest: &str) -> Result<String> {
    let path = match rest.strip_prefix("//") {
        None => rest,
        Some(rest) => rest.strip_prefix("localhost").unwrap_or(rest),
    };
    if path.is_empty() || (rest.starts_with("//") && !path.starts_with('/')) {
        return Err(Error::invalid(format!(
            "file:{rest} must name a file on this machine, such as file:///etc/site.yaml"
        )));
    }
    let bytes = percent_decoded(path);
    String::from_utf8(bytes).map_err(|_| Error::invalid(format!("file:{rest} is not UTF-8")))
}

/// Decodes percent escapes, such as `%41` for `A`.
#[must_use]
pub fn percent_decoded(text: &str) -> Vec<u8> {
    percent_encoding::percent_decode_str(text).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_two_hex_digits_make_an_escape() {
        assert_eq!(percent_decoded("%41%+5%4%zz%"), b"A%+5%4%zz%");
    }

    #[test]
    fn paths_and_file_addresses_are_local() {
        for (source, path) in [
            ("a:b%20", Some("a:b%20")),
            ("/mirror/https://host/a", Some("/mirror/https://host/a")),
            ("file:/a%20b", Some("/a b")),
            ("FILE://localhost/a", Some("/a")),
            ("obj://bucket/a", None),
        ] {
            assert_eq!(local_path(source).unwrap().as_deref(), path);
        }
        assert!(local_path("file://host/a").is_err());
    }

    #[test]
    fn the_name_of_a_file_is_found_in_any_address() {
        for (address, name) in [
            ("https://host/a/b.tgz?v=1#x", "b.tgz"),
            ("https://host", ""),
            ("https://host.zip", ""),
            ("https://host/", ""),
            ("file:///srv/b.zip", "b.zip"),
            ("file:b.zip", "b.zip"),
            ("/srv/a?b.tar", "a?b.tar"),
        ] {
            assert_eq!(file_name(address), name, "{address}");
        }
    }
}
