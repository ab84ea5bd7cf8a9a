//! The rules of a machine for new accounts: `/etc/login.defs`, as `useradd` reads it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::{File, Leftovers, Tables};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::text_file;
use crate::text::literal;
use crate::text::passwd::ID;

/// The settings for new accounts.
pub(crate) struct Rules(String);

impl Rules {
    pub(crate) fn read(host: &dyn Host) -> Result<Self> {
        let bytes = text_file::read(PATH, host)?;
        let text = String::from_utf8_lossy(&bytes);
        let lines = text.trim_start_matches('\u{feff}').split_inclusive('\n');
        Ok(Self(lines.filter(|line| !line.starts_with('#')).collect()))
    }

    /// The last value of a setting, which may be decimal, octal or hexadecimal.
    pub(crate) fn number(&self, key: &str) -> Option<i64> {
        let value = self.0.lines().rev().find_map(|line| {
            let mut words = line.split_ascii_whitespace();
            words.next().filter(|first| *first == key).and(words.next())
        })?;
        literal::signed_integer(value.trim_matches('"'), 0).ok()
    }

    /// The value of the setting `key`, or `default` if it is missing or does not fit in a `u32`.
    pub(crate) fn unsigned(&self, key: &str, default: u32) -> u32 {
        let number = self.number(key).and_then(|number| number.try_into().ok());
        number.unwrap_or(default)
    }

    /// The range of ids for new users or groups.
    pub(crate) fn ids(&self, file: File, is_system: bool) -> RangeInclusive<u32> {
        let id = id_key(file);
        let first = self.unsigned(&format!("{id}_MIN"), 1000);
        if !is_system {
            return first..=self.unsigned(&format!("{id}_MAX"), 59_999);
        }
        let last = self.unsigned(&format!("SYS_{id}_MAX"), first.saturating_sub(1));
        self.unsigned(&format!("SYS_{id}_MIN"), 100)..=last
    }

    /// Finds an id that no user or group uses. A system account gets the highest free id in its
    /// range. Other accounts get the id after the highest one in use. They fill a gap only as a
    /// last resort, because a removed user may have left files. The ids of `leftovers` are skipped.
    pub(crate) fn free_id(
        &self,
        file: File,
        is_system: bool,
        tables: &Tables,
        leftovers: &Leftovers,
        host: &dyn Host,
    ) -> Result<u32> {
        let ids = self.ids(file, is_system);
        let all = tables
            .entries(File::Passwd)
            .chain(tables.entries(File::Group));
        let mut used: Vec<u32> = all.filter_map(|entry| entry.number(ID)).collect();
        used.sort_unstable();
        let is_free = |id: &u32| {
            let is_taken = |file| tables.is_taken(file, *id, host);
            used.binary_search(id).is_err()
                && !leftovers.contains(*id)
                && ![File::Passwd, File::Group].into_iter().any(is_taken)
        };
        let found = if is_system {
            ids.rev().find(is_free)
        } else {
            let highest = used.iter().rfind(|id| ids.contains(id));
            (*highest.unwrap_or(ids.start())..=*ids.end())
                .chain(ids)
                .find(is_free)
        };
        found.ok_or_else(|| {
            Error::invalid(format!(
                "no free id is left for a new account: see the ranges in {PATH}"
            ))
        })
    }

    /// The id that owns a returning account's home, if it is free and in the account's range.
    pub(crate) fn former_id(
        &self,
        file: File,
        is_system: bool,
        tables: &Tables,
        leftovers: &Leftovers,
        host: &dyn Host,
    ) -> Option<u32> {
        let [uid, gid] = leftovers.own?;
        let id = if file == File::Group { gid } else { uid };
        (self.ids(file, is_system).contains(&id) && !tables.is_taken(file, id, host)).then_some(id)
    }

    /// Allocates a new user's subordinate ids for rootless containers, after all ranges in use.
    /// Does nothing if `/etc/subuid` and `/etc/subgid` do not exist.
    pub(crate) fn add_subordinate_ids(&self, user: &str, tables: &mut Tables) {
        for file in [File::Subuid, File::Subgid] {
            let setting =
                |key, default| self.unsigned(&format!("SUB_{}_{key}", id_key(file)), default);
            let first = tables
                .entries(file)
                .filter_map(|range| Some(range.number(1)?.saturating_add(range.number(2)?)))
                .fold(setting("MIN", 100_000), u32::max);
            let count = setting("COUNT", 65_536);
            if count > 0 && first.saturating_add(count - 1) <= setting("MAX", 600_100_000) {
                tables.add(file, user, &format!("{first}:{count}"));
            }
        }
    }
}

/// The word, `UID` or `GID`, that `login.defs` settings use for the ids in this file.
fn id_key(file: File) -> &'static str {
    match file {
        File::Passwd | File::Shadow | File::Subuid => "UID",
        File::Group | File::Gshadow | File::Subgid => "GID",
    }
}

const PATH: &str = "/etc/login.defs";
