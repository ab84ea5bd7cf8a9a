//! The account files: `/etc/passwd`, `/etc/group`, their shadow files and the subordinate ids.
//!
//! [`Tables`] has the lines of all of them. `user` and `group` change a copy in memory, and compare
//! it with the files. A file is only copied when one of its lines changes.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::real_path;
use super::text_file::TextFile;
use crate::error::{Error, Result};
use crate::host::{Attributes, Content, Host};
use crate::resource::undo::Step;
use crate::resource::{Difference, RunCache, Writes};
use crate::text::passwd::{Entry, GID, ID, MEMBERS, NAME, PASSWORD};
use crate::value::{Map, NameSet, Text};

mod directory;
mod orphans;
mod rules;
mod table;
mod undo;

pub(crate) use orphans::{DeclaredUser, Leftovers, Orphans, other_gid_of_dotfiles};
pub(crate) use rules::Rules;
use table::Table;
pub(crate) use undo::Lines;

/// What is to be done with a user or a group.
#[derive(Debug)]
pub(crate) enum Action {
    /// Add the account.
    Create,
    /// Change the account, or what belongs to it.
    Change,
    /// Remove the account.
    Remove,
}

/// An account file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum File {
    Gshadow,
    Group,
    Subuid,
    Subgid,
    Shadow,
    Passwd,
}

impl File {
    /// All account files, in write order. `/etc/passwd` comes last, so a new user appears only once
    /// its group and password exist. A user is also removed from it last, so that an interrupted
    /// run can be repeated.
    pub(crate) const ALL: [Self; 6] = [
        Self::Gshadow,
        Self::Group,
        Self::Subuid,
        Self::Subgid,
        Self::Shadow,
        Self::Passwd,
    ];

    pub(crate) fn path(self) -> &'static str {
        match self {
            Self::Passwd => "/etc/passwd",
            Self::Shadow => "/etc/shadow",
            Self::Group => "/etc/group",
            Self::Gshadow => "/etc/gshadow",
            Self::Subuid => "/etc/subuid",
            Self::Subgid => "/etc/subgid",
        }
    }

    fn is_public(self) -> bool {
        !matches!(self, Self::Shadow | Self::Gshadow)
    }
}

/// The lines of the account files. `None` for a file that this machine does not use.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Tables([Option<Arc<Table>>; 6]);

impl Tables {
    pub(crate) fn read(cache: &RunCache, host: &dyn Host) -> Result<Self> {
        let mut tables = Self::default();
        for file in File::ALL {
            let text = TextFile::at(file.path(), host)?;
            if text.exists {
                let table = text.parsed(cache, host, &|bytes| Ok(Arc::new(Table::parse(bytes))))?;
                tables.0[file as usize] = Some(Arc::clone(&table));
            }
        }
        // If there is no passwd file yet, create a shadow file too, to keep password hashes
        // private.
        let shadow = (!tables.has(File::Passwd)).then_some(File::Shadow);
        for file in [File::Passwd, File::Group].into_iter().chain(shadow) {
            tables.0[file as usize].get_or_insert_default();
        }
        Ok(tables)
    }

    /// Writes each of `files` that differs from `old`, in the given order.
    pub(crate) fn write(&self, files: &[File], old: &Self, host: &mut dyn Host) -> Result<()> {
        for &file in files.iter().filter(|file| self.differs(**file, old)) {
            let TextFile { path, exists, .. } = TextFile::at(file.path(), host)?;
            let mode = if file.is_public() { 0o644 } else { 0o600 };
            let attributes = if exists {
                Attributes::default()
            } else {
                Attributes::of_mode(mode)
            };
            if let Some(journal) = host.journal().filter(|_| exists)
                && let (Some(old), Some(new)) = (old.table(file), self.table(file))
            {
                let step = Step::Accounts(Lines::between(file, old, new));
                let mut entry = Map::new();
                entry.insert("step", step.to_value());
                journal.add(&entry.into(), true)?;
                journal.pass_over(&path);
            }
            host.write(&path, Content::Bytes(&self.text(file)), &attributes)?;
        }
        Ok(())
    }

    /// Adds the paths of these account files to `to`.
    pub(crate) fn list(files: &[File], host: &dyn Host, to: &mut Writes) -> Result<()> {
        files
            .iter()
            .try_for_each(|file| to.followed(file.path(), host))
    }

    /// The diff that [`Tables::write`] would apply. The content of files with password hashes is
    /// hidden.
    pub(crate) fn difference(&self, old: &Self, host: &dyn Host) -> Difference {
        let mut files = File::ALL.to_vec();
        files.retain(|file| self.differs(*file, old));
        Difference::in_directory(&[], &files, &|file| file.path().into(), |&file| {
            let mut entries = self.entries(file).chain(old.entries(file));
            let is_private = !file.is_public()
                || (file == File::Passwd && entries.any(|user| user.text(PASSWORD).len() > 2));
            let path = real_path::of(file.path(), host).unwrap_or_else(|_| file.path().into());
            Difference::of_content(&path, Some(self.text(file)), is_private, host)
        })
    }

    fn differs(&self, file: File, other: &Self) -> bool {
        self.table(file) != other.table(file)
    }

    fn text(&self, file: File) -> Vec<u8> {
        self.table(file).map(Table::to_bytes).unwrap_or_default()
    }

    fn table(&self, file: File) -> Option<&Table> {
        self.0[file as usize].as_deref()
    }

    fn table_mut(&mut self, file: File) -> Option<&mut Table> {
        self.0[file as usize].as_mut().map(Arc::make_mut)
    }

    fn find(&self, file: File, field: usize, item: &str) -> Vec<usize> {
        self.table(file)
            .map_or_else(Vec::new, |table| table.find(field, item))
    }

    fn edit(&mut self, file: File, at: usize, field: usize, change: &dyn Fn(&[u8]) -> Vec<u8>) {
        if let Some(table) = self.table_mut(file) {
            table.edit(at, field, change);
        }
    }

    /// Whether this machine uses the account file `file`.
    pub(crate) fn has(&self, file: File) -> bool {
        self.table(file).is_some()
    }

    /// All entries of a file.
    pub(crate) fn entries(&self, file: File) -> impl Iterator<Item = Entry<'_>> {
        let entries = self.table(file).into_iter().flat_map(Table::entries);
        entries.map(|(_, entry)| entry)
    }

    /// The first entry whose `field` equals or lists `item`.
    fn first(&self, file: File, field: usize, item: &str) -> Option<Entry<'_>> {
        self.table(file)?
            .entry(*self.find(file, field, item).first()?)
    }

    /// The entry with this name.
    pub(crate) fn entry(&self, file: File, name: &str) -> Option<Entry<'_>> {
        self.first(file, NAME, name)
    }

    /// The user or group with this id.
    pub(crate) fn by_id(&self, file: File, id: u32) -> Option<Entry<'_>> {
        self.first(file, ID, &id.to_string())
    }

    /// Adds an entry to `file` unless one named `name` exists. `fields` is the rest of the line
    /// after `name:`.
    pub(crate) fn add(&mut self, file: File, name: &str, fields: &str) {
        if self.entry(file, name).is_none()
            && let Some(table) = self.table_mut(file)
        {
            table.add(format!("{name}:{fields}").into());
        }
    }

    /// Adds a group without members.
    pub(crate) fn add_group(&mut self, name: &str, gid: u32) {
        // Remove any stale gshadow entry, so that members of an earlier group with this name do not
        // gain access to the new one.
        self.remove(File::Gshadow, name);
        self.add(File::Gshadow, name, "!::");
        self.add(File::Group, name, &format!("x:{gid}:"));
    }

    /// Sets a field of an entry, if the entry exists.
    pub(crate) fn set(&mut self, file: File, name: &str, field: usize, text: &str) {
        let old = self
            .entry(file, name)
            .and_then(|entry| entry.fields().nth(field));
        if old != Some(text.as_bytes())
            && let Some(&at) = self.find(file, NAME, name).first()
        {
            self.edit(file, at, field, &|_| text.into());
        }
    }

    /// Removes all entries named `name` from `file`.
    pub(crate) fn remove(&mut self, file: File, name: &str) {
        if self.entry(file, name).is_some()
            && let Some(table) = self.table_mut(file)
        {
            table.remove(name);
        }
    }

    /// Checks that a uid or gid is valid and not already in use.
    pub(crate) fn require_free(&self, file: File, id: i32) -> Result<u32> {
        let (key, kind) = if file == File::Group {
            ("gid", "group")
        } else {
            ("uid", "user")
        };
        let fault = |text| Error::invalid(text).about(key);
        let id = u32::try_from(id).map_err(|_| fault(format!("{key} cannot be negative")))?;
        match self.by_id(file, id).map(|other| other.text(NAME)) {
            Some(other) => Err(fault(format!(
                "{key} {id} belongs to {kind} {other} already"
            ))),
            None => Ok(id),
        }
    }

    /// The name of the first user whose primary group id is `gid`.
    pub(crate) fn user_of_group(&self, gid: &str) -> Option<&str> {
        Some(self.first(File::Passwd, GID, gid)?.text(NAME))
    }

    /// Changes the primary group id of all users from `old_gid` to `new_gid`.
    pub(crate) fn move_users(&mut self, old_gid: &str, new_gid: &str) {
        for at in self.find(File::Passwd, GID, old_gid) {
            self.edit(File::Passwd, at, GID, &|_| new_gid.into());
        }
    }

    /// The entries of `/etc/group` that list `user` as a member.
    pub(crate) fn groups_of(&self, user: &str) -> Vec<Entry<'_>> {
        let lines = self.find(File::Group, MEMBERS, user).into_iter();
        lines
            .filter_map(|at| self.table(File::Group)?.entry(at))
            .collect()
    }

    /// The group with this name or number, if it lists `user` as a member.
    pub(crate) fn membership(&self, user: &str, group: &str) -> Option<Entry<'_>> {
        let by_number = || self.by_id(File::Group, group.parse().ok()?);
        let name = self
            .entry(File::Group, group)
            .or_else(by_number)?
            .text(NAME);
        let mut groups = self.groups_of(user).into_iter();
        groups.find(|group| group.text(NAME) == name)
    }

    /// Adds users to a group.
    pub(crate) fn join(&mut self, group: &str, users: &[&str]) {
        for file in [File::Group, File::Gshadow] {
            let Some(&at) = self.find(file, NAME, group).first() else {
                continue;
            };
            let mut seen = NameSet::default();
            let mut new = users.to_vec();
            new.retain(|&user| {
                let is_member = self.find(file, MEMBERS, user).binary_search(&at).is_ok();
                !is_member && seen.insert(user.into())
            });
            if !new.is_empty() {
                self.edit(file, at, MEMBERS, &|old| edited_list(old, "", &new));
            }
        }
    }

    /// Removes a user from all groups other than those in `except`.
    pub(crate) fn leave_all(&mut self, user: &str, except: &[Text]) {
        for file in [File::Group, File::Gshadow] {
            for at in self.find(file, MEMBERS, user) {
                let group = self.table(file).and_then(|table| table.entry(at));
                let name = group.unwrap_or_default().text(NAME);
                if !except.iter().any(|kept| **kept == *name) {
                    self.edit(file, at, MEMBERS, &|old| edited_list(old, user, &[]));
                }
            }
        }
    }

    /// Removes `user` from the administrator list of every group in `/etc/gshadow`.
    pub(crate) fn dismiss(&mut self, user: &str) {
        const ADMINISTRATORS: usize = 2;
        for at in self.find(File::Gshadow, ADMINISTRATORS, user) {
            self.edit(File::Gshadow, at, ADMINISTRATORS, &|old| {
                edited_list(old, user, &[])
            });
        }
    }
}

/// Removes one name from a comma-separated list and appends the `added` names.
fn edited_list(old: &[u8], removed: &str, added: &[&str]) -> Vec<u8> {
    let names = old.split(|byte| *byte == b',').map(<[u8]>::trim_ascii);
    let kept = names.filter(|name| !name.is_empty() && *name != removed.as_bytes());
    let all: Vec<&[u8]> = kept
        .chain(added.iter().map(|name| name.as_bytes()))
        .collect();
    all.join(&b',')
}

/// Checks the name of a user or group.
pub(crate) fn check_name(name: &str) -> Result<(), String> {
    let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"_-.".contains(&letter);
    let begins = name.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_');
    let plain = name.strip_suffix('$').unwrap_or(name);
    if begins && plain.bytes().all(is_plain) && name.len() <= 32 {
        return Ok(());
    }
    Err(format!(
        "{name:?} is not a valid name: it must start with a letter, have only letters, digits and _-., and be at most 32 characters long"
    ))
}

/// Rejects `text` if a colon, a line break or NUL makes it unfit for a field of an account file.
/// `key` names the property in the error.
pub(crate) fn check_field(key: &str, text: &str) -> Result<(), String> {
    if text.contains([':', '\n', '\r', '\0']) {
        return Err(format!("{key} cannot contain a colon or a line break"));
    }
    Ok(())
}
