//! Resolves the symlinks in a path, as `realpath` does. The path need not exist.
//!
//! Paths cannot be compared as text: `/bin/sh` may be `/usr/bin/sh`, and `a/..` depends on where
//! `a` leads.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use crate::error::{Error, Result};
use crate::host::{FileKind, Files, Host};
use crate::text::path;
use crate::text::walk::Walk;

/// Resolves all symlinks in `path`, without checking who owns them. Use this to compare paths.
///
/// # Errors
/// If a link cannot be read, or the links form a loop.
pub fn of(path: &str, host: &dyn Files) -> Result<String> {
    resolve(path, &|_, _| Ok(()), host)
}

/// Makes a path absolute. A source is relative if the path of its manifest is.
pub(crate) fn absolute(path: &str, host: &dyn Host) -> String {
    if path::is_absolute(path) {
        return path.into();
    }
    // Ignore the error: a directory whose name is not UTF-8 is not managed.
    path::join(&["/", &host.working_directory().unwrap_or_default(), path])
}

/// Like [`of`], for a path that may be relative. Such a path also works below a directory that the
/// user cannot enter, and then stays unresolved.
pub(crate) fn of_source(path: &str, host: &dyn Host) -> Result<String> {
    let whole = absolute(path, host);
    match of(&whole, host) {
        Err(_) if !path::is_absolute(path) => Ok(whole),
        result => result,
    }
}

/// Resolves a path, and lists the symlinks on the way.
pub(crate) fn with_links(path: &str, host: &dyn Host) -> Result<(String, Vec<String>)> {
    let links = RefCell::new(Vec::new());
    let note = |link: &str, _| {
        links.borrow_mut().push(link.into());
        Ok(())
    };
    Ok((resolve(path, &note, host)?, links.take()))
}

/// Resolves a path that is about to be changed.
///
/// # Errors
/// If another user can change one of the symlinks, and so choose what is changed.
pub(crate) fn trusted(path: &str, host: &dyn Host) -> Result<String> {
    resolve(path, &|link, owner| require_trust(link, owner, host), host)
}

/// Whether `path` resolves to `directory` or to something inside it.
pub(crate) fn is_within(path: &str, directory: &str, host: &dyn Host) -> Result<bool> {
    let with_slash =
        |path| of_source(path, host).map(|real| format!("{}/", real.trim_end_matches('/')));
    Ok(with_slash(path)?.starts_with(&with_slash(directory)?))
}

/// Resolves an absolute path one component at a time, calling `check` with each symlink and its
/// owner.
fn resolve(
    path: &str,
    check: &dyn Fn(&str, u32) -> Result<()>,
    host: &dyn Files,
) -> Result<String> {
    walk(path, &|next| {
        let Some(link) = host
            .stat(next)?
            .filter(|stat| stat.kind == FileKind::Symlink)
        else {
            return Ok(None);
        };
        check(next, link.uid)?;
        host.read_link(next).map(Some)
    })
}

/// Like [`of`], but as if the symlinks existed for which `target_of` gives a target. What cannot be
/// read is not taken for a symlink.
pub(crate) fn assuming(
    path: &str,
    target_of: &dyn Fn(&str) -> Option<String>,
    host: &dyn Files,
) -> Result<String> {
    walk(path, &|next| {
        Ok(target_of(next).or_else(|| host.read_link(next).ok()))
    })
}

/// Resolves an absolute path. `target_of` gives the target of each path that is a symlink.
fn walk(path: &str, target_of: &dyn Fn(&str) -> Result<Option<String>>) -> Result<String> {
    let mut walk = Walk::new(path.as_bytes());
    let mut links = 0;
    while walk.advance() {
        let Some(target) = target_of(&String::from_utf8_lossy(walk.here()))? else {
            continue;
        };
        links += 1;
        if links > MAX_LINKS {
            let text = format!("{path} leads through more than {MAX_LINKS} symlinks");
            return Err(Error::invalid(text));
        }
        walk.follow(target.as_bytes());
    }
    Ok(String::from_utf8_lossy(walk.here()).into_owned())
}

/// Refuses a symlink that another user can change.
pub(crate) fn require_trust(link: &str, owner: u32, host: &dyn Host) -> Result<()> {
    let is_trusted = |uid| uid == 0 || uid == host.current().0;
    let is_safe = host
        .stat(&path::parent(link))?
        .is_some_and(|folder| is_trusted(folder.uid) && folder.mode & 0o022 == 0);
    if is_trusted(owner) && is_safe {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "the symlink {link} is not followed, since other users can change it: manage the file it leads to"
    )))
}

/// Maximum number of symlinks on a path, as in the kernel.
const MAX_LINKS: usize = 40;
