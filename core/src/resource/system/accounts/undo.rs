//! Reverts single entries of the account files, so that changes by other programs stay.
//!
//! Restoring the whole of `/etc/passwd` would drop any account that a package has added since.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{File, Table, Tables};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::undo::{self, Stored};
use crate::text::passwd::{Entry, ID, MEMBERS, NAME};
use crate::text::sha256;
use crate::value::{Map, NameSet, Text, Value};

/// The lines of an account file that one write has changed. Each character stands for one byte,
/// since the files have no encoding.
#[derive(Debug)]
pub(crate) struct Lines {
    file: File,
    removed: Vec<String>,
    /// The line number of each removed line.
    places: Vec<Value>,
    added: Vec<String>,
    /// The names that shared their id with a removed entry, as `root` does with `toor`.
    sharing: Vec<String>,
}

/// A field of an entry, with its values before and after a run.
struct SetField<'a> {
    file: File,
    name: &'a str,
    number: usize,
    old: &'a str,
    new: &'a str,
}

impl Lines {
    pub(super) fn between(file: File, old: &Table, new: &Table) -> Self {
        let (table, old, new) = (old, old.lines(), new.lines());
        let only_in = |one: &[Vec<u8>], other: &[Vec<u8>]| {
            let other = other.iter().map(|line| Text::from(to_text(line)));
            let other: NameSet = other.collect();
            let lines = (0_u64..).zip(one.iter().map(|line| to_text(line)));
            let lines = lines.filter(|(_, line)| !other.contains(line));
            lines.map(|(at, line)| (Value::from(at), line)).unzip()
        };
        let ((places, removed), (_, added)): ((Vec<_>, Vec<String>), (Vec<_>, _)) =
            (only_in(old, new), only_in(new, old));
        let has_numbers = matches!(file, File::Passwd | File::Group);
        let numbers = removed.iter().filter(|_| has_numbers);
        let lines = numbers.flat_map(|line| table.find(ID, field(line, ID)));
        let sharing = lines.filter_map(|at| Some(table.entry(at)?.text(NAME).into()));
        Self {
            sharing: sharing.collect(),
            file,
            removed,
            places,
            added,
        }
    }

    /// Computes the lines that a command changed in the account file at `path`, and returns them
    /// with the file's index in [`File::ALL`]. `None` if `path` is not an account file, or if
    /// reverting the lines would not restore `old` exactly, as when a name has two entries.
    pub(crate) fn of_command(path: &str, old: &[u8], new: &[u8]) -> Option<(usize, Self)> {
        let file = File::ALL.into_iter().find(|file| file.path() == path)?;
        let mut table = Table::parse(new);
        let lines = Self::between(file, &Table::parse(old), &table);
        // Check twice, since an undo may be repeated.
        let is_exact = (0..2).all(|_| {
            lines.roll_back(table.lines_mut());
            table.to_bytes() == old
        });
        is_exact.then_some((file as usize, lines))
    }

    pub(crate) fn path(&self) -> &'static str {
        self.file.path()
    }

    pub(crate) fn to_map(&self) -> Map {
        let mut map = Map::new();
        map.insert("file", self.path());
        map.insert("removed", undo::texts(&self.removed));
        map.insert("sharing", undo::texts(&self.sharing));
        map.insert("places", self.places.clone());
        map.insert("added", undo::texts(&self.added));
        map
    }

    pub(crate) fn read(step: Stored<'_>) -> Option<Self> {
        let path = step.text("file")?;
        Some(Self {
            file: File::ALL.into_iter().find(|file| file.path() == path)?,
            removed: step.texts("removed"),
            places: step.list("places").to_vec(),
            added: step.texts("added"),
            sharing: step.texts("sharing"),
        })
    }

    /// Reverts the changed lines while holding the lock on the account files.
    ///
    /// # Errors
    /// When other accounts have come to depend on the change. The other files must then not be
    /// reverted either.
    pub(crate) fn restore(&self, host: &mut dyn Host) -> Result<()> {
        let _lock = host.lock_accounts()?;
        let found = Tables::read(&RunCache::default(), host)?;
        let mut wanted = found.clone();
        if let Some(table) = wanted.table_mut(self.file) {
            self.roll_back(table.lines_mut());
        }
        if matches!(self.file, File::Passwd | File::Group) {
            self.check_numbers(&wanted)?;
        }
        for name in self.added.iter().map(|line| field(line, NAME)) {
            // Remove the user from all groups, or a later user of this name would inherit them.
            if self.file == File::Passwd && wanted.entry(File::Passwd, name).is_none() {
                wanted.leave_all(name, &[]);
                wanted.dismiss(name);
            }
        }
        wanted.write(&File::ALL, &found, host)
    }

    /// Refuses to give one id to two names, or to remove the primary group of a user.
    fn check_numbers(&self, wanted: &Tables) -> Result<()> {
        for old in &self.removed {
            let (name, number) = (field(old, NAME), field(old, ID));
            let is_new_owner = |entry: &Entry<'_>| {
                let other = entry.text(NAME);
                entry.text(ID) == number
                    && other != name
                    && !self.sharing.iter().any(|it| it == other)
            };
            let has_kept_it = self.added.iter().any(|new| field(new, ID) == number);
            if let Some(other) = wanted
                .entries(self.file)
                .find(is_new_owner)
                .filter(|_| !has_kept_it)
            {
                let other = other.text(NAME);
                let text =
                    format!("{name} is not restored: its id {number} now belongs to {other}");
                return Err(Error::invalid(text));
            }
        }
        for new in self.added.iter().filter(|_| self.file == File::Group) {
            let name = field(new, NAME);
            let is_renamed = self
                .removed
                .iter()
                .any(|old| field(old, ID) == field(new, ID));
            if wanted.entry(File::Group, name).is_none()
                && !is_renamed
                && let Some(user) = wanted.user_of_group(field(new, ID))
            {
                let text =
                    format!("the group {name} is not removed: it is the primary group of {user}");
                return Err(Error::invalid(text));
            }
        }
        Ok(())
    }

    fn roll_back(&self, lines: &mut Vec<Vec<u8>>) {
        // Match subordinate id entries by the whole line, since a user can have several ranges.
        let has_ranges = matches!(self.file, File::Subuid | File::Subgid);
        let is_same = |one: &str, other: &str| {
            one == other || (!has_ranges && one.split(':').next() == other.split(':').next())
        };
        let find = |lines: &[Vec<u8>], entry: &str| {
            lines.iter().position(|line| is_same(&to_text(line), entry))
        };
        for new in &self.added {
            let Some(at) = find(lines, new) else { continue };
            match self.removed.iter().find(|old| is_same(old, new)) {
                Some(old) => lines[at] = to_bytes(&self.merge(old, new, &to_text(&lines[at]))),
                None => drop(lines.remove(at)),
            }
        }
        for (old, place) in self.removed.iter().zip(&self.places) {
            let was_changed = self.added.iter().any(|new| is_same(old, new));
            if !was_changed && find(lines, old).is_none() {
                let place = undo::number(place).and_then(|at| usize::try_from(at).ok());
                lines.insert(place.unwrap_or(0).min(lines.len()), to_bytes(old));
            }
        }
    }

    fn is_list(&self, field: usize) -> bool {
        matches!(
            (self.file, field),
            (File::Group, MEMBERS) | (File::Gshadow, 2 | MEMBERS)
        )
    }

    /// Whether an undo could lose a later edit of this field. Members and ranges are reverted
    /// singly, and the day of a password's last change follows the password.
    fn is_replaced(&self, field: usize) -> bool {
        !self.is_list(field)
            && !matches!(
                (self.file, field),
                (File::Subuid | File::Subgid, _) | (File::Shadow, 2)
            )
    }

    /// Finds the fields that the `writes` of a run have set, and that now have neither that value
    /// nor their old one. Returns the file of each field, and a digest of its place and value.
    pub(crate) fn edited(writes: &[&Self], host: &dyn Host) -> Vec<(&'static str, String)> {
        let (mut fields, mut positions) = (Vec::<SetField<'_>>::new(), NameSet::default());
        for lines in writes {
            for new in &lines.added {
                let (file, name) = (lines.file, field(new, NAME));
                let old = lines.removed.iter().find(|old| field(old, NAME) == name);
                for (number, new) in new.split(':').enumerate() {
                    // A new account has such a mark if the run has set no password.
                    let is_unset = old.is_none() && new.trim_matches(['!', '*']).is_empty();
                    let old = old.map_or("", |old| field(old, number));
                    if old == new || is_unset || !lines.is_replaced(number) {
                        continue;
                    }
                    let key = format!("{}:{name}:{number}", file.path());
                    positions.insert(key.as_str().into());
                    match positions.index_of(&key).and_then(|at| fields.get_mut(at)) {
                        Some(earlier) => earlier.new = new,
                        None => fields.push(SetField {
                            file,
                            name,
                            number,
                            old,
                            new,
                        }),
                    }
                }
            }
        }
        let mut edited = Vec::new();
        if !fields.is_empty()
            && let Ok(tables) = Tables::read(&RunCache::default(), host)
        {
            for (set, key) in fields.iter().zip(positions.iter()) {
                let entry = tables.entry(set.file, set.name);
                let now = entry.and_then(|entry| entry.fields().nth(set.number));
                if let Some(now) = now.map(to_text)
                    && now != set.old
                    && now != set.new
                {
                    edited.push((set.file.path(), sha256(format!("{key}:{now}").as_bytes())));
                }
            }
        }
        edited
    }

    /// A three-way merge of an entry: keeps its current fields, but reverts those that the run
    /// changed.
    fn merge(&self, old: &str, new: &str, now: &str) -> String {
        if now == new {
            return old.into();
        }
        let (mut old, mut new) = (old.split(':'), new.split(':'));
        let fields = now.split(':').enumerate().map(|(field, now)| {
            let (old, new) = (old.next().unwrap_or(""), new.next().unwrap_or(""));
            match old == new {
                false if self.is_list(field) => merge_members(old, new, now),
                false => old.into(),
                true => now.into(),
            }
        });
        fields.collect::<Vec<String>>().join(":")
    }
}

/// Reverts the change from `old` to `new` in the comma-separated member list `now`: drops the
/// members that were added, and restores those that were removed.
fn merge_members(old: &str, new: &str, now: &str) -> String {
    let has = |list: &str, name: &str| list.split(',').any(|member| member == name);
    let kept = now.split(',').filter(|it| has(old, it) || !has(new, it));
    let removed = old.split(',').filter(|it| !has(new, it) && !has(now, it));
    let members: Vec<&str> = kept.chain(removed).filter(|it| !it.is_empty()).collect();
    members.join(",")
}

fn field(line: &str, number: usize) -> &str {
    line.split(':').nth(number).unwrap_or("")
}

fn to_text(line: &[u8]) -> String {
    line.iter().copied().map(char::from).collect()
}

fn to_bytes(line: &str) -> Vec<u8> {
    line.chars().filter_map(|it| it.try_into().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn undone(file: File, [old, new, now]: [&[u8]; 3]) -> Vec<u8> {
        let lines = Lines::between(file, &Table::parse(old), &Table::parse(new));
        let mut table = Table::parse(now);
        // An undo may be repeated.
        for _ in 0..2 {
            lines.roll_back(table.lines_mut());
        }
        table.to_bytes()
    }

    #[test]
    fn only_the_members_of_the_run_are_taken_back() {
        let versions: [&[u8]; 3] = [b"g:x:1:a,b\n", b"g:x:1:b,c\n", b"g:x:7:b,c,d\nh:x:2:\n"];
        assert_eq!(undone(File::Group, versions), b"g:x:7:b,d,a\nh:x:2:\n");
    }

    #[test]
    fn a_removed_entry_comes_back_at_its_place_with_its_bytes() {
        let old = b"a:x:1\nb:x:2:J\xf6rg\nc:x:3\n";
        let new = b"a:x:1\nc:x:3\nd:x:4\n";
        assert_eq!(undone(File::Passwd, [old, new, new]), old);
    }

    #[test]
    fn another_range_of_the_same_user_stays() {
        let versions: [&[u8]; 3] = [b"", b"a:100:9\n", b"a:500:9\na:100:9\n"];
        assert_eq!(undone(File::Subuid, versions), b"a:500:9\n");
    }
}
