//! The account files: `/etc/passwd`, `/etc/shadow`, `/etc/group` and `/etc/gshadow`.
//!
//! [`Tables`] has the lines of all four. `user` and `group` change the lines in memory, and compare
//! the result with the files. Lines that they do not understand stay as they are.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Attributes, Content, Host};
use crate::resource::Difference;

/// What is to be done with a user or a group.
#[derive(Debug)]
pub enum Action {
    /// Add it.
    Create,
    /// Change it, or what belongs to it.
    Change,
    /// Remove it.
    Remove,
}

/// An account file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum File {
    Passwd,
    Shadow,
    Group,
    Gshadow,
}

impl File {
    /// All files, in the order in which a user is written. A user appears last, when its group and
    /// password exist. It is removed last too, so that a run that was interrupted can be repeated.
    pub(crate) const ALL: [Self; 4] = [Self::Gshadow, Self::Group, Self::Shadow, Self::Passwd];

    fn path(self) -> &'static str {
        match self {
            Self::Passwd => "/etc/passwd",
            Self::Shadow => "/etc/shadow",
            Self::Group => "/etc/group",
            Self::Gshadow => "/etc/gshadow",
        }
    }

    fn is_public(self) -> bool {
        matches!(self, Self::Passwd | Self::Group)
    }
}

/// The largest file that is read.
const LARGEST: u64 = 16 << 20;

/// A line without its end. Old systems have full names that are not UTF-8.
type Line = Vec<u8>;

/// The lines of the account files. `None` for a file that this machine does not use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tables([Option<Vec<Line>>; 4]);

impl Tables {
    pub(crate) fn read(host: &dyn Host) -> Result<Self> {
        // A system without any accounts also gets a shadow file, so that hashes are private.
        let is_new = host.stat(File::Passwd.path())?.is_none();
        let read = |file: File| -> Result<_> {
            if host.stat(file.path())?.is_none() {
                let is_needed = file.is_public() || is_new && file == File::Shadow;
                return Ok(is_needed.then(Vec::new));
            }
            let text = host.read_unfollowed(file.path(), LARGEST)?;
            let lines = text.split_inclusive(|byte| *byte == b'\n');
            Ok(Some(
                lines.map(|line| line.trim_ascii_end().to_vec()).collect(),
            ))
        };
        let [gshadow, group, shadow, passwd] = File::ALL.map(read);
        Ok(Self([gshadow?, group?, shadow?, passwd?]))
    }

    /// Writes those of the files that differ from the old ones, in this order.
    pub(crate) fn write(&self, files: &[File], old: &Self, host: &mut dyn Host) -> Result<()> {
        for &file in files
            .iter()
            .filter(|file| self.lines(**file) != old.lines(**file))
        {
            let attributes = match host.stat(file.path())? {
                Some(_) => Attributes::default(),
                None => Attributes::of_mode(if file.is_public() { 0o644 } else { 0o600 }),
            };
            host.write(file.path(), Content::Bytes(&self.text(file)), &attributes)?;
        }
        Ok(())
    }

    /// What [`Tables::write`] would change. Files with hashes of passwords are only named.
    pub(crate) fn difference(&self, old: &Self, host: &dyn Host) -> Difference {
        let mut files = File::ALL.to_vec();
        files.retain(|file| self.lines(*file) != old.lines(*file));
        Difference::in_directory(&[], &files, |&file| {
            let has_hashes = !file.is_public() || file == File::Passwd && !self.has(File::Shadow);
            Difference::of_content(file.path(), Some(self.text(file)), has_hashes, host)
        })
    }

    fn text(&self, file: File) -> Vec<u8> {
        let lines = self.lines(file).into_iter().flatten();
        lines
            .flat_map(|line| line.iter().chain(b"\n"))
            .copied()
            .collect()
    }

    fn lines(&self, file: File) -> Option<&Vec<Line>> {
        let at = File::ALL.iter().position(|other| *other == file)?;
        self.0.get(at)?.as_ref()
    }

    fn lines_mut(&mut self, file: File) -> Option<&mut Vec<Line>> {
        let at = File::ALL.iter().position(|other| *other == file)?;
        self.0.get_mut(at)?.as_mut()
    }

    /// Whether this machine uses a file.
    pub(crate) fn has(&self, file: File) -> bool {
        self.lines(file).is_some()
    }

    /// The fields of all entries.
    pub(crate) fn entries(&self, file: File) -> impl Iterator<Item = Vec<String>> {
        self.lines(file)
            .into_iter()
            .flatten()
            .map(|line| fields(line))
    }

    /// The fields of the entries that have a text in a certain field.
    pub(crate) fn select(
        &self,
        file: File,
        at: usize,
        text: &str,
    ) -> impl Iterator<Item = Vec<String>> {
        let lines = self.lines(file).into_iter().flatten();
        lines
            .filter(move |line| has_field(line, at, text))
            .map(|line| fields(line))
    }

    /// The fields of an entry.
    pub(crate) fn entry(&self, file: File, name: &str) -> Option<Vec<String>> {
        self.select(file, 0, name).next()
    }

    /// Sets the fields of an entry. A new one comes last, but before the `+` of network accounts.
    pub(crate) fn set(&mut self, file: File, entry: &[String]) {
        let Some(lines) = self.lines_mut(file) else {
            return;
        };
        let name = entry.first().map_or("", |name| name);
        match lines.iter_mut().find(|line| has_field(line, 0, name)) {
            Some(line) => *line = updated(line, entry),
            None => {
                let end = lines.iter().position(|line| line.starts_with(b"+"));
                lines.insert(end.unwrap_or(lines.len()), entry.join(":").into());
            }
        }
    }

    /// Removes an entry.
    pub(crate) fn remove(&mut self, file: File, name: &str) {
        if let Some(lines) = self.lines_mut(file) {
            lines.retain(|line| !has_field(line, 0, name));
        }
    }

    /// The entry with this number as its third field.
    pub(crate) fn by_id(&self, file: File, id: u32) -> Option<Vec<String>> {
        self.select(file, 2, &id.to_string()).next()
    }

    /// Checks that a number can be given to a user or group that does not have it yet.
    pub(crate) fn require_free(&self, file: File, id: i32) -> Result<u32> {
        let (key, kind) = if file == File::Group {
            ("gid", "group")
        } else {
            ("uid", "user")
        };
        let fault = |text| Error::invalid(text).about(key);
        let id = u32::try_from(id).map_err(|_| fault(format!("{key} cannot be negative")))?;
        match self.by_id(file, id).as_deref() {
            Some([other, ..]) => Err(fault(format!(
                "{key} {id} belongs to {kind} {other} already"
            ))),
            _ => Ok(id),
        }
    }

    /// A user whose primary group has this number.
    pub(crate) fn user_of_group(&self, gid: u32) -> Option<String> {
        self.select(File::Passwd, 3, &gid.to_string())
            .flatten()
            .next()
    }

    /// A number that no user and no group has. Numbers are not used again as long as higher ones
    /// exist, because a removed user may have left files.
    pub(crate) fn free_id(&self, is_system: bool) -> Result<u32> {
        let all = [File::Passwd, File::Group].into_iter();
        let entries = all.flat_map(|file| self.entries(file));
        let used: Vec<u32> = entries
            .filter_map(|entry| entry.get(2)?.parse().ok())
            .collect();
        let is_free = |id: &u32| !used.contains(id);
        let found = if is_system {
            (100..1000).rev().find(is_free)
        } else {
            let people = used.iter().filter(|id| (1000..60_000).contains(*id));
            let next = people.max().map_or(1000, |highest| highest + 1);
            (next..60_000).chain(1000..next).find(is_free)
        };
        found.ok_or_else(|| Error::invalid("no number is left for a new account"))
    }

    /// Adds a user to a group, or removes it.
    pub(crate) fn join(&mut self, group: &str, user: &str, is_member: bool) {
        for file in [File::Group, File::Gshadow] {
            let Some(mut entry) = self.entry(file, group) else {
                continue;
            };
            entry.resize(4, String::new());
            let members = members(entry.get(3).map_or("", |members| members));
            let others = members.into_iter().filter(|member| member != user);
            let old = entry.get(3).cloned().unwrap_or_default();
            let is_in = old.split(',').any(|member| member == user);
            if is_in == is_member {
                continue;
            }
            let mut members: Vec<String> = others.collect();
            members.extend(is_member.then(|| user.to_string()));
            if let Some(field) = entry.get_mut(3) {
                *field = members.join(",");
            }
            self.set(file, &entry);
        }
    }

    /// The groups that list a user as a member.
    pub(crate) fn groups_of(&self, user: &str) -> Vec<String> {
        let has_user = |list: &String| list.split(',').any(|member| member == user);
        let groups = self
            .entries(File::Group)
            .filter(|entry| entry.get(3).is_some_and(has_user));
        groups
            .filter_map(|entry| entry.into_iter().next())
            .collect()
    }

    /// Removes a user from the administrators of all groups.
    pub(crate) fn dismiss(&mut self, user: &str) {
        for mut entry in self.entries(File::Gshadow).collect::<Vec<_>>() {
            let has_user = |list: &&mut String| list.split(',').any(|name| name == user);
            if let Some(list) = entry.get_mut(2).filter(has_user) {
                let others: Vec<&str> = list.split(',').filter(|name| *name != user).collect();
                *list = others.join(",");
                self.set(File::Gshadow, &entry);
            }
        }
    }
}

fn split(line: &[u8]) -> impl Iterator<Item = &[u8]> {
    line.split(|byte| *byte == b':')
}

fn has_field(line: &[u8], at: usize, text: &str) -> bool {
    split(line).nth(at) == Some(text.as_bytes())
}

fn fields(line: &[u8]) -> Vec<String> {
    split(line)
        .map(|field| String::from_utf8_lossy(field).into())
        .collect()
}

/// A line with new fields. A field that has not changed keeps its bytes.
fn updated(line: &[u8], entry: &[String]) -> Line {
    let mut old = split(line);
    let fields = entry.iter().map(|new| {
        let same = old
            .next()
            .filter(|old| String::from_utf8_lossy(old) == **new);
        same.unwrap_or(new.as_bytes())
    });
    fields.collect::<Vec<_>>().join(&b':')
}

/// The names in a list with commas.
pub(crate) fn members(list: &str) -> Vec<String> {
    let names = list.split(',').map(str::trim);
    names
        .filter(|name| !name.is_empty())
        .map(ToString::to_string)
        .collect()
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
        "{name:?} is not a valid name: it must start with a letter, have only letters, digits and _-., and at most 32 of them"
    ))
}

/// Checks a text that becomes a field of an account file.
pub(crate) fn check_field(key: &str, text: &str) -> Result<(), String> {
    if text.contains([':', '\n', '\r', '\0']) {
        return Err(format!("{key} cannot have a colon or a line end"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::memory::Memory;

    fn tables() -> Tables {
        let host = Memory::new()
            .with_file(
                "/etc/passwd",
                "root:x:0:0::/root:/bin/sh\nann:x:1000:1000::/:/bin/sh\n+::::::\n",
            )
            .with_file("/etc/group", "root:x:0:\nwheel:x:10:root\n");
        Tables::read(&host).unwrap()
    }

    #[test]
    fn a_new_entry_comes_before_network_accounts() {
        let mut tables = tables();
        tables.set(File::Passwd, &["bob".to_string(), "x".to_string()]);
        let lines = tables.lines(File::Passwd).unwrap();
        assert_eq!(lines[2], b"bob:x");
        assert_eq!(lines[3], b"+::::::");
    }

    #[test]
    fn numbers_are_free_in_both_files() {
        let tables = tables();
        assert_eq!(tables.free_id(false).unwrap(), 1001);
        assert_eq!(tables.free_id(true).unwrap(), 999);
    }

    #[test]
    fn a_member_joins_once_and_leaves() {
        let mut tables = tables();
        tables.join("wheel", "ann", true);
        tables.join("wheel", "ann", true);
        assert_eq!(tables.entry(File::Group, "wheel").unwrap()[3], "root,ann");
        assert_eq!(tables.groups_of("ann"), ["wheel"]);
        tables.join("wheel", "root", false);
        assert_eq!(tables.entry(File::Group, "wheel").unwrap()[3], "ann");
    }
}
