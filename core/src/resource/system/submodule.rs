//! Recognises a git submodule that is not checked out.
//!
//! `git archive`, and a clone without `--recursive`, leave such a submodule as an empty directory.
//! A source can also be empty on purpose, so ccm looks for a `.gitmodules` that lists it.

use alloc::format;
use alloc::string::String;

use super::managed::with_parents;
use super::real_path;
use crate::error::{Error, LackKind, Result};
use crate::host::Host;
use crate::resource::{Extent, Writes};
use crate::text::path;

/// The file that lists the missing submodules of a site which travels without its `.gitmodules`.
/// Both have the same format.
pub const SENT_LIST: &str = ".ccm-submodules";

/// The path of the file that lists `directory` as a submodule, if that directory is empty.
#[must_use]
pub fn listing_of_missing(directory: &str, host: &dyn Host) -> Option<String> {
    if !host.list(directory).ok()?.is_empty() {
        return None;
    }
    let real = real_path::of_source(directory, host).ok()?;
    for above in with_parents(&real).skip(1) {
        let below = real.strip_prefix(above)?.trim_start_matches('/');
        for name in [".gitmodules", SENT_LIST] {
            let file = format!("{above}/{name}");
            let text = host.read(&file, LARGEST).unwrap_or_default();
            let is_listed = |line| path_in(line).is_some_and(|listed| listed == below);
            if String::from_utf8_lossy(&text).lines().any(is_listed) {
                return Some(file);
            }
        }
    }
    None
}

/// Fails if `source` is a missing submodule. Call this if `purge` would remove something from the
/// directory `target`.
pub(crate) fn require_checked_out(source: &str, target: &str, host: &dyn Host) -> Result<()> {
    if listing_of_missing(source, host).is_none() {
        return Ok(());
    }
    let text = format!(
        "`purge` would empty {target}, since {source} is a git submodule that is not checked out: \
         run `git submodule update --init --recursive`, and do not pack it with `git archive`"
    );
    Err(Error::invalid(text)
        .lacking(LackKind::Path, source)
        .about("source"))
}

/// If `source` is a missing submodule, marks the files of its copy `target` as unknown, so that the
/// `purge` of another resource spares them.
pub(crate) fn protect(source: &str, target: &str, host: &dyn Host, to: &mut Writes) {
    if listing_of_missing(source, host).is_some() {
        to.add(target, Extent::Unknown);
    }
}

/// The value of a line `path = VALUE`, without its quotes, escapes and comment.
fn path_in(line: &str) -> Option<String> {
    let (mut plain, mut is_quoted) = (String::new(), false);
    let mut letters = line.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '"' => is_quoted = !is_quoted,
            '#' | ';' if !is_quoted => break,
            '\\' => plain.extend(letters.next()),
            _ => plain.push(letter),
        }
    }
    let (key, value) = plain.split_once('=')?;
    // A key may follow the header of its section on the same line.
    let is_path = key.rsplit(']').next()?.trim().eq_ignore_ascii_case("path");
    is_path.then(|| path::clean(value.trim()))
}

/// The maximum size of a `.gitmodules`, in bytes.
const LARGEST: u64 = 1 << 20;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_read_as_git_reads_it() {
        for (line, wanted) in [
            ("\tpath = a/b", "a/b"),
            ("Path=a b/ ; comment", "a b"),
            (r#"path = "a#\"b""#, "a#\"b"),
            (r#"[submodule "x"] path = a=b"#, "a=b"),
        ] {
            assert_eq!(path_in(line).as_deref(), Some(wanted), "{line}");
        }
        for line in ["# path = a", "url = a", "subpath = a", "[submodule \"a\"]"] {
            assert_eq!(path_in(line), None, "{line}");
        }
    }
}
