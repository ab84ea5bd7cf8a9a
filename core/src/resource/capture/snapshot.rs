//! The captured things, parsed from an answer and sorted.
//!
//! The answer may come from a hostile machine. It can describe only what was named, and the
//! directories above that. No error quotes it, since it has secrets.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use base64ct::{Base64, Encoding};

use super::names::{Names, parents};
use crate::error::{Error, Result};
use crate::text::path;
use crate::value::{NameMap, NameSet, Text, Value, json};

#[derive(Default)]
pub(super) struct Snapshot {
    pub(super) directories: NameMap<Permissions>,
    pub(super) files: NameMap<File>,
    /// The target of each symlink.
    pub(super) links: NameMap<String>,
    /// Those of `directories` that are really symlinks above a name.
    pub(super) linked_parents: NameSet,
    pub(super) packages: NameSet,
    pub(super) services: NameMap<Service>,
    pub(super) users: NameMap<User>,
    /// The reason for each thing that is left out.
    pub(super) left_out: NameMap<String>,
    pub(super) is_openwrt: bool,
    /// The services of `answer::RELOADED` that the machine has.
    pub(super) reloaded: NameSet,
}

pub(super) struct Permissions {
    pub(super) mode: u32,
    pub(super) owner: Account,
    pub(super) group: Account,
}

/// A user or group.
pub(super) struct Account {
    /// The name, or else the number.
    pub(super) name: Text,
    pub(super) id: u32,
}

pub(super) struct File {
    pub(super) permissions: Permissions,
    /// Whether some users cannot read it.
    pub(super) is_private: bool,
    pub(super) content: Vec<u8>,
}

pub(super) struct Service {
    pub(super) ensure: String,
    pub(super) enable: Option<bool>,
    pub(super) mask: Option<bool>,
}

pub(super) struct User {
    pub(super) uid: u32,
    pub(super) group: Account,
    pub(super) groups: NameMap<Account>,
    pub(super) comment: String,
    pub(super) home: String,
    pub(super) has_home: bool,
    pub(super) shell: String,
    /// The field of `/etc/shadow`.
    pub(super) password: String,
    pub(super) keys: NameSet,
}

impl Snapshot {
    pub(super) fn parse(answer: &[u8], names: &Names) -> Result<Self> {
        let incomplete = || Error::invalid("the answer of the machine is incomplete: try again");
        let lines = without_end(answer).ok_or_else(incomplete)?;
        let (mut snapshot, mut latest_file) = (Self::default(), String::new());
        let add = |line| snapshot.add(line, &mut latest_file);
        if lines.lines().try_for_each(add).is_none() || !snapshot.is_within(names) {
            let text = "the answer of the machine is not valid, or has things that were not named";
            return Err(Error::invalid(text));
        }
        Ok(snapshot)
    }

    /// The paths of all directories, files and links.
    pub(super) fn paths(&self) -> impl Iterator<Item = &Text> {
        let others = self.files.keys().chain(self.links.keys());
        self.directories.keys().chain(others)
    }

    fn add(&mut self, line: &str, latest_file: &mut String) -> Option<()> {
        let line = json::parse(line).ok()?;
        let fields: Option<Vec<&str>> = line.as_list()?.iter().map(Value::as_text).collect();
        match fields?[..] {
            ["directory", path, ref rest @ ..] => {
                self.directories
                    .insert(path.into(), Permissions::parse(rest)?);
            }
            [kind @ ("file" | "private file"), path, ref rest @ ..] => {
                *latest_file = path.into();
                self.files.insert(path.into(), File::parse(kind, rest)?);
            }
            ["data", piece] => {
                let file = self.files.get_mut(latest_file)?;
                file.content.extend(Base64::decode_vec(piece).ok()?);
            }
            ["link", path, target] => _ = self.links.insert(path.into(), target.into()),
            ["behind link", path] => _ = self.linked_parents.insert(path.into()),
            ["package", name] => _ = self.packages.insert(name.into()),
            ["service", name, ref rest @ ..] => {
                self.services.insert(name.into(), Service::parse(rest)?);
            }
            ["user", name, ref rest @ ..] => _ = self.users.insert(name.into(), User::parse(rest)?),
            ["member", user, gid, group] => {
                let (user, group) = (self.users.get_mut(user)?, Account::parse(gid, group)?);
                user.groups.insert(group.name.clone(), group);
            }
            ["key", user, key] => _ = self.users.get_mut(user)?.keys.insert(key.into()),
            ["left out", what, reason] => _ = self.left_out.insert(what.into(), reason.into()),
            ["openwrt", ref services @ ..] => {
                self.is_openwrt = true;
                services.iter().for_each(|name| self.reloaded.add(name));
            }
            _ => return None,
        }
        Some(())
    }

    /// Whether all things were asked for, and the paths form a tree.
    fn is_within(&self, names: &Names) -> bool {
        let mut above = NameSet::default();
        for name in names.paths.iter() {
            parents(name).for_each(|parent| above.add(parent));
        }
        let is_leaf = |path: &str| self.files.contains_key(path) || self.links.contains_key(path);
        let mut seen = NameSet::default();
        let is_tree = self.paths().all(|path| {
            path.len() < PATH_MAX
                && path::is_clean(path)
                && (names.has_path(path) || (above.contains(path) && !is_leaf(path)))
                && !parents(path).any(is_leaf)
                && seen.insert(path.clone())
        });
        is_tree
            && self
                .packages
                .iter()
                .all(|name| names.packages.contains(name))
            && self
                .services
                .keys()
                .all(|name| names.services.contains(name))
            && self.users.keys().all(|name| names.users.contains(name))
    }
}

/// The lines before the last one. `None` unless that line confirms their size.
fn without_end(answer: &[u8]) -> Option<&str> {
    let (lines, end) = str::from_utf8(answer).ok()?.rsplit_once("[\"end\",\"")?;
    (end.strip_suffix("\"]\n")? == lines.len().to_string()).then_some(lines)
}

impl Permissions {
    fn parse(fields: &[&str]) -> Option<Self> {
        let [mode, uid, owner, gid, group] = fields else {
            return None;
        };
        Some(Self {
            mode: mode.parse().ok().filter(|mode| *mode <= 0o7777)?,
            owner: Account::parse(uid, owner)?,
            group: Account::parse(gid, group)?,
        })
    }

    pub(super) fn is_of_root(&self) -> bool {
        self.owner.id == 0 && self.group.id == 0
    }
}

impl Account {
    fn parse(id: &str, name: &str) -> Option<Self> {
        Some(Self {
            name: if name.is_empty() { id } else { name }.into(),
            id: id.parse().ok()?,
        })
    }

    /// Whether an administrator has created the account, and not the system or a package.
    pub(super) fn is_regular(&self) -> bool {
        const NOBODY: u32 = 65534;
        self.id >= 1000 && self.id != NOBODY
    }
}

impl File {
    fn parse(kind: &str, fields: &[&str]) -> Option<Self> {
        Some(Self {
            permissions: Permissions::parse(fields)?,
            is_private: kind == "private file",
            content: Vec::new(),
        })
    }
}

impl Service {
    fn parse(fields: &[&str]) -> Option<Self> {
        let [ensure, enable, mask] = *fields else {
            return None;
        };
        Some(Self {
            ensure: ensure.into(),
            enable: enable.parse().ok(),
            mask: mask.parse().ok(),
        })
    }
}

impl User {
    fn parse(fields: &[&str]) -> Option<Self> {
        let [uid, gid, group, comment, home, has_home, shell, password] = *fields else {
            return None;
        };
        Some(Self {
            uid: uid.parse().ok()?,
            group: Account::parse(gid, group)?,
            groups: NameMap::default(),
            comment: comment.into(),
            home: home.into(),
            has_home: has_home.parse().ok()?,
            shell: shell.into(),
            password: password.into(),
            keys: NameSet::default(),
        })
    }
}

const PATH_MAX: usize = 4096;
