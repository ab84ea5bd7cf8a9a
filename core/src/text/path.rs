//! Paths as text. Nothing here looks at a file system or follows a symlink.

use alloc::string::String;
use alloc::vec::Vec;

/// The shortest path with the same meaning: without `.`, repeated `/`, a `/` at the end, and `..`
/// after a name. An empty path becomes `.`. As Go's `path.Clean`.
#[must_use]
pub fn clean(path: &str) -> String {
    if is_plain(path) {
        return path.into();
    }
    let rooted = path.starts_with('/');
    let mut kept: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." if kept.last().is_some_and(|last| *last != "..") => {
                kept.pop();
            }
            ".." if rooted => {}
            part => kept.push(part),
        }
    }
    let mut clean = String::with_capacity(path.len().max(1));
    if rooted {
        clean.push('/');
    }
    for (at, part) in kept.iter().enumerate() {
        if at > 0 {
            clean.push('/');
        }
        clean.push_str(part);
    }
    if clean.is_empty() {
        clean.push('.');
    }
    clean
}

/// Whether no part of a path is empty or starts with a dot. Most paths are so, and are clean.
fn is_plain(path: &str) -> bool {
    let mut previous = b'/';
    for &byte in path.strip_prefix('/').unwrap_or(path).as_bytes() {
        if previous == b'/' && matches!(byte, b'/' | b'.') {
            return false;
        }
        previous = byte;
    }
    previous != b'/'
}

/// Whether [`clean`] would return the same path.
#[must_use]
pub fn is_clean(path: &str) -> bool {
    let (below, mut leading) = match path.as_bytes() {
        [] => return false,
        [b'/' | b'.'] => return true,
        [b'/', below @ ..] => (below, false),
        below => (below, true),
    };
    below.split(|byte| *byte == b'/').all(|part| match part {
        [] | [b'.'] => false,
        [b'.', b'.'] => leading,
        _ => {
            leading = false;
            true
        }
    })
}

/// Parts joined by `/`, then cleaned. Empty parts are skipped; if all are empty, so is the result.
/// A part that begins with `/` does not start at the root again. As Go's `path.Join`.
#[must_use]
pub fn join(parts: &[&str]) -> String {
    let mut joined = String::with_capacity(parts.iter().map(|part| part.len() + 1).sum());
    for part in parts.iter().filter(|part| !part.is_empty()) {
        if !joined.is_empty() && !joined.ends_with('/') {
            joined.push('/');
        }
        joined.push_str(part);
    }
    if joined.is_empty() || is_plain(&joined) {
        joined
    } else {
        clean(&joined)
    }
}

/// Resolves `path` against `directory`, unless it is absolute, and cleans the result.
#[must_use]
pub fn resolve(directory: &str, path: &str) -> String {
    if is_absolute(path) {
        clean(path)
    } else {
        join(&[directory, path])
    }
}

/// The directory of a path, cleaned: `/` for `/a`, `.` for `a`. As Go's `path.Dir`.
#[must_use]
pub fn parent(path: &str) -> String {
    let end = path.rfind('/').map_or(0, |slash| slash + 1);
    clean(path.get(..end).unwrap_or(""))
}

/// The last component of a path; `.` for an empty path and `/` for the root. As Go's `path.Base`.
#[must_use]
pub fn name(path: &str) -> &str {
    if path.is_empty() {
        return ".";
    }
    let trimmed = path.trim_end_matches('/');
    match trimmed.rsplit('/').next() {
        None | Some("") => "/",
        Some(name) => name,
    }
}

/// Whether a path begins at the root.
#[must_use]
pub fn is_absolute(path: &str) -> bool {
    path.starts_with('/')
}

/// Whether a path stays below the directory it is used in: it is relative, not empty, and no `..`
/// leads out, not even temporarily.
#[must_use]
pub fn is_local(path: &str) -> bool {
    if path.is_empty() || is_absolute(path) {
        return false;
    }
    let mut depth = 0_usize;
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => match depth.checked_sub(1) {
                Some(above) => depth = above,
                None => return false,
            },
            _ => depth += 1,
        }
    }
    true
}

/// The relative path that leads from a directory to a file. Both are absolute and clean.
#[must_use]
pub fn relative(directory: &str, file: &str) -> String {
    let (mut shared, mut up) = (directory.trim_end_matches('/'), String::from("./"));
    while let Some((above, _)) = shared
        .rsplit_once('/')
        .filter(|_| !super::folder::is_in(file, shared))
    {
        shared = above;
        up += "../";
    }
    clean(&(up + file.strip_prefix(shared).unwrap_or(file)))
}

/// The highest folder that a relative path passes on its way from `directory`, with a final slash.
/// `None` if the path stays below `directory`.
#[must_use]
pub fn highest(directory: &str, path: &str) -> Option<String> {
    let levels = clean(path).split('/').filter(|name| *name == "..").count();
    (levels > 0).then(|| join(&[directory, &"../".repeat(levels)]) + "/")
}

/// Whether `name` occurs as a word in `text`. A name longer than three bytes may also be the start
/// of a word, as `chrony` is in `chronyd`.
pub(crate) fn has_word(text: &str, name: &str) -> bool {
    text.match_indices(name).any(|(at, _)| {
        let (before, after) = (&text[..at], &text[at + name.len()..]);
        let is_whole = name.len() > 3 || !after.starts_with(char::is_alphabetic);
        is_whole && !before.ends_with(char::is_alphanumeric)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_clean_if_cleaning_does_not_change_it() {
        for path in [
            "", "/", ".", "..", "a", "/a/b", "../..", "../a", "/..", "a/..", "a//b", "a/", "/./a",
            "./a", "//", "/a/../b",
        ] {
            assert_eq!(is_clean(path), clean(path) == path, "{path:?}");
        }
    }

    #[test]
    fn cleaning_keeps_the_meaning() {
        for (path, wanted) in [
            ("", "."),
            ("/", "/"),
            ("//", "/"),
            ("a/b/", "a/b"),
            ("a//b/./c", "a/b/c"),
            ("a/../..", ".."),
            ("../../a/..", "../.."),
            ("/../a", "/a"),
            ("/a/b/../../..", "/"),
            ("./.", "."),
        ] {
            assert_eq!(clean(path), wanted, "{path}");
        }
    }

    #[test]
    fn joining_skips_empty_parts() {
        assert_eq!(join(&[]), "");
        assert_eq!(join(&["", ""]), "");
        assert_eq!(join(&["a", "", "../b"]), "b");
        assert_eq!(join(&["/a", "/b"]), "/a/b");
        assert_eq!(resolve("/etc", "/b"), "/b");
        assert_eq!(resolve("/etc", "../b"), "/b");
    }

    #[test]
    fn a_path_is_its_parent_and_its_name() {
        for (path, above, last) in [
            ("/a/b", "/a", "b"),
            ("/a", "/", "a"),
            ("a", ".", "a"),
            ("a/b/", "a/b", "b"),
            ("/", "/", "/"),
            ("", ".", "."),
        ] {
            assert_eq!((parent(path).as_str(), name(path)), (above, last), "{path}");
        }
    }

    #[test]
    fn a_local_path_never_leaves_its_directory() {
        assert!(is_local("a/../b") && is_local("."));
        assert!(!is_local("a/../../b/c") && !is_local("/a") && !is_local("") && !is_local(".."));
    }
}
