//! The home directory of a user, and the public keys in it.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::User;
use crate::error::{Error, Result};
use crate::host::{Attributes, Content, FileKind, Host};
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::paths::make_parents;
use crate::value::Text;

impl User {
    /// The content that the file of public keys must get; `None` if it has all keys.
    pub(super) fn missing_keys(&self, home: &str, host: &dyn Host) -> Result<Option<String>> {
        if self.authorized_keys.is_empty() && !self.only_keys {
            return Ok(None);
        }
        let path = format!("{home}/{KEYS}");
        let found = host.stat(&path)?;
        // SSH ignores a file that other users can change.
        let is_ignored =
            found.as_ref().is_some_and(|it| it.mode & 0o022 != 0) && host.modeless(&path).is_none();
        let old = match found {
            Some(_) => host.read_unfollowed(&path, 1 << 20)?,
            None => Vec::new(),
        };
        let old = String::from_utf8_lossy(&old);
        let mut lines: Vec<&str> = old.lines().collect();
        // SSH uses any line that has the key, so an old line would undo new restrictions.
        lines.retain(|line| {
            let mut wanted = self.authorized_keys.iter();
            let is_same_key =
                |other: &Text| key_in(line).is_some_and(|key| key_in(other) == Some(key));
            let is_replaced = self.only_keys || wanted.clone().any(is_same_key);
            !is_replaced || wanted.any(|key| &**key == *line)
        });
        for key in &self.authorized_keys {
            if !lines.contains(&&**key) {
                lines.push(key);
            }
        }
        let new: String = lines.into_iter().flat_map(|line| [line, "\n"]).collect();
        Ok((new != old || is_ignored).then_some(new))
    }
}

/// The key in a line of `authorized_keys`, without its options and comment.
fn key_in(line: &str) -> Option<&str> {
    let mut words = line.split_ascii_whitespace();
    words
        .find(|word| word.starts_with("AAAA"))
        .filter(|_| !line.starts_with('#'))
}

pub(super) fn home_of(name: &str, tables: &Tables) -> String {
    let entry = tables.entry(File::Passwd, name).unwrap_or_default();
    let home = entry.get(5).filter(|home| home.starts_with('/'));
    home.cloned().unwrap_or_else(|| "/".to_string())
}

pub(super) fn owner_of(name: &str, tables: &Tables) -> Attributes {
    let entry = tables.entry(File::Passwd, name).unwrap_or_default();
    let number = |at: usize| entry.get(at)?.parse().ok();
    Attributes {
        uid: number(2),
        gid: number(3),
        mode: None,
    }
}

/// The home directory that is removed with a user; `None` if it does not exist.
///
/// # Errors
/// When the directory belongs to somebody else: the home of `daemon` may be `/usr/sbin`.
pub(super) fn own_home(name: &str, tables: &Tables, host: &dyn Host) -> Result<Option<String>> {
    let home = home_of(name, tables);
    let is_inside = |other: &String| {
        format!("{other}/").starts_with(&format!("{}/", home.trim_end_matches('/')))
    };
    let users = tables.entries(File::Passwd);
    let is_shared = users
        .filter(|user| user.get(5).is_some_and(is_inside))
        .count()
        > 1;
    match host.stat(&home)? {
        None => Ok(None),
        Some(found) if Some(found.uid) == owner_of(name, tables).uid && found.uid != 0 => {
            if is_shared {
                let text = format!("another user has a home in {home}, so it is not removed");
                return Err(Error::invalid(text));
            }
            Ok(Some(home))
        }
        Some(_) => {
            let text = format!("{home} does not belong to {name}, so it is not removed");
            Err(Error::invalid(text))
        }
    }
}

/// Makes the home directory with the files that each user starts with.
pub(super) fn make_home(home: &str, owner: &Attributes, host: &mut dyn Host) -> Result<()> {
    let with_mode = |mode| Attributes {
        mode: Some(mode),
        ..*owner
    };
    let roots = Attributes::of_mode(0o755);
    make_parents(home, &roots, host)?;
    host.make_filled_directory(home, &with_mode(0o700), &|host, new_home| match host
        .stat_target(SKELETON)?
    {
        Some(_) => copy_skeleton(new_home, owner, host),
        None => Ok(()),
    })
}

fn copy_skeleton(home: &str, owner: &Attributes, host: &mut dyn Host) -> Result<()> {
    let mut directories = Vec::from([String::new()]);
    while let Some(directory) = directories.pop() {
        for name in host.list(&format!("{SKELETON}{directory}"))? {
            let below = format!("{directory}/{name}");
            let (source, path) = (format!("{SKELETON}{below}"), format!("{home}{below}"));
            let Some(found) = host.stat(&source)? else {
                continue;
            };
            let attributes = Attributes {
                mode: Some(found.mode),
                ..*owner
            };
            match found.kind {
                FileKind::Regular => {
                    host.write(&path, Content::CopyOf(&source), &attributes)?;
                }
                FileKind::Directory => {
                    host.make_directory(&path, &attributes)?;
                    directories.push(below);
                }
                FileKind::Symlink => host.make_link(&path, &host.read_link(&source)?)?,
                FileKind::Special(_) => {}
            }
        }
    }
    Ok(())
}

/// Writes the public keys. SSH ignores a file that other users can change.
pub(super) fn write_keys(
    home: &str,
    keys: &str,
    owner: &Attributes,
    host: &mut dyn Host,
) -> Result<()> {
    let with_mode = |mode| Attributes {
        mode: Some(mode),
        ..*owner
    };
    let folder = format!("{home}/.ssh");
    if host.stat(&folder)?.is_none() {
        host.make_directory(&folder, &with_mode(0o700))?;
    }
    let path = format!("{home}/{KEYS}");
    host.write(&path, Content::Bytes(keys.as_bytes()), &with_mode(0o600))?;
    Ok(())
}

/// The file of public keys, below the home directory.
const KEYS: &str = ".ssh/authorized_keys";

/// The directory with the first files of each home directory.
const SKELETON: &str = "/etc/skel";
