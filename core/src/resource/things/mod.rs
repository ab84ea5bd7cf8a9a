//! The things that one revision of a manifest manages, for `ccm check --since` and `retire`.
//!
//! A *thing* is what stays on a machine when its resource is deleted: a path, an account, a line.
//! Its *key* is a path or a word, followed by details, such as `user`, `ann`, `keys` and one key.
//! A thing is *below* each start of its key, and below the directories above its path.
//!
//! `list` asks each type for its things, `outline` helps where a resource cannot be evaluated, and
//! `compare` finds what stays. `TYPES` does not point here, so the linker drops this module from a
//! build without these two.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::property::Ensure;
use crate::span::Location;
use crate::text::path;
use crate::text::pattern::Pattern;
use crate::value::{NameMap, NameSet};

mod compare;
mod list;
mod outline;

pub(crate) use compare::Fate;
pub(crate) use list::{Detail, ThingsTable, has_things};
pub(crate) use outline::outline;

/// What the resources of one revision name, remove and cover on one machine.
#[derive(Default)]
pub(crate) struct Things {
    /// The `type#name` and the position of each resource.
    resources: Vec<(String, Location)>,
    /// The things, in the order of their resources.
    list: Vec<Thing>,
    marks: NameMap<Marks>,
    /// For each purged directory with `keep`, whether a relative path is kept.
    keeps: NameMap<Box<IsKept>>,
    /// The keys that are removed with another key, such as a home directory with its account.
    owners: NameMap<String>,
    /// For each file, the patterns of its `line` resources, and whether they take all matches.
    patterns: NameMap<Vec<(Pattern, bool)>>,
    /// The file and the template of each line whose text only the target knows.
    templates: Vec<(String, String)>,
    /// The `type#name` of each resource of which nothing else is known.
    unread: NameSet,
}

type IsKept = dyn Fn(&str) -> bool;

struct Thing {
    /// The index in [`Things::resources`].
    resource: usize,
    noun: Noun,
    key: String,
    /// A second key, or an empty text. A job, for example, is also below its file.
    second_key: String,
    ending: Ending,
}

/// What a run does about a thing that its site has dropped.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    Stays,
    /// The thing is retired where it is the site's own.
    Retired,
    /// The thing is retired, as `retire.adopt` asks.
    Adopted,
    /// The thing stays, as `retire.keep` asks.
    Kept,
}

/// How a warning calls a thing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Noun {
    /// The resource's only thing of this kind: `the account`.
    The(&'static str),
    /// One of several: `a key`, `2 keys`.
    A(&'static str),
    /// A path that the resource's name does not show.
    Path,
    /// Things that cannot be listed.
    Unknown,
}

/// What a revision says about a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mark {
    /// A resource manages, needs or removes the thing.
    Named,
    /// Nothing stays below the key, except for what resources name.
    Covers,
    /// Resources may name unknown things below the key.
    Unknown,
    /// A directory that `purge` of a directory above does not look into.
    Closed,
    /// A directory with `purge`.
    Purged,
    /// A directory whose `purge` neither enters nor removes a subdirectory.
    Flat,
    /// A directory that an archive is unpacked into. `purge` only works there with `keep`.
    Unpacked,
    /// The directories above the path are named.
    HasParents,
    /// The path is a symlink.
    Link,
    /// A symlink replaces any file or directory at the path.
    Replaces,
    /// The path is removed if it is a symlink.
    Unlinks,
    /// The path is a regular file that a resource manages as a whole.
    File,
    /// The path is a directory in a copied or rendered tree.
    Directory,
    /// A job or a setting is written into the file, which its resource creates.
    Filled,
    /// Something relies on whatever is at the path, as a command does on its `creates`.
    Needed,
}

#[derive(Clone, Copy, Default)]
struct Marks {
    /// A bit for each [`Mark`].
    bits: u16,
    /// The number of things that were listed before the key was last removed.
    removed_after: usize,
}

impl Marks {
    fn has(self, mark: Mark) -> bool {
        self.bits & (1 << mark as u16) != 0
    }
}

impl Things {
    /// Adds a resource of which only the `type#name` is known.
    pub(crate) fn add_unread(&mut self, id: String, site: Location) {
        self.unread.insert(id.as_str().into());
        self.resources.push((id, site));
        self.push(Noun::Unknown, "?".into(), String::new());
    }

    /// Records a thing of the current resource.
    pub(crate) fn has(&mut self, noun: Noun, key: &str) {
        self.has_in(noun, key, "");
    }

    /// Records a thing that is also below `holder`, such as its file, unless that is empty.
    pub(crate) fn has_in(&mut self, noun: Noun, key: &str, holder: &str) {
        self.names(key);
        let second_key = match holder {
            "" => String::new(),
            holder => self::key(&[holder, ""]),
        };
        self.push(noun, key.into(), second_key);
    }

    /// Records an entry in a system file, or its removal.
    pub(crate) fn entry(&mut self, noun: Noun, key: &str, file: &str, is_present: bool) {
        if !is_present {
            return self.removes(key);
        }
        self.has_in(noun, key, file);
        if !file.is_empty() {
            self.names(file);
        }
    }

    /// Records that `user` is a member of `group`. Both types can say so.
    pub(crate) fn membership(&mut self, user: &str, group: &str) {
        let own = key(&["user", user, "groups", group]);
        self.has_in(Noun::A("membership"), &own, &key(&["group", group]));
    }

    /// As [`Things::entry`], for a thing whose key is its noun and its name, and which creates its
    /// `file`.
    pub(crate) fn system_entry(
        &mut self,
        noun: &'static str,
        name: &str,
        file: &str,
        ensure: Ensure,
    ) {
        let is_present = ensure == Ensure::Present;
        self.entry(Noun::The(noun), &key(&[noun, name]), file, is_present);
        if is_present && !file.is_empty() {
            self.mark(file, &[Mark::Filled]);
        }
    }

    /// Names the files and the options of OpenWrt that hold a setting which every machine has.
    pub(crate) fn system_setting(&mut self, files: &[&str], options: &[&str]) {
        files.iter().for_each(|file| self.names(file));
        for option in options {
            self.names(&key(&["uci", "system", "@system[0]", option]));
        }
    }

    /// Records a pattern that takes one or all of the matching lines of a file.
    pub(crate) fn matches_lines(&mut self, file: &str, pattern: &Pattern, takes_all: bool) {
        let patterns = self.patterns.or_default(file);
        patterns.push((pattern.clone(), takes_all));
    }

    /// Records a line whose text only the target knows.
    pub(crate) fn has_line_template(&mut self, file: &str, template: &str) {
        self.templates.push((file.into(), template.into()));
    }

    /// Records that the current resource needs a thing, which it is not reported for.
    pub(crate) fn names(&mut self, key: &str) {
        self.mark(key, &[Mark::Named]);
    }

    /// As [`Things::names`], for a thing that no other kind of thing may take the place of.
    pub(crate) fn needs(&mut self, key: &str) {
        self.mark(key, &[Mark::Named, Mark::Needed]);
    }

    /// Records that the current resource removes a thing and everything below it.
    pub(crate) fn removes(&mut self, key: &str) {
        let count = self.list.len();
        self.marks_mut(key, &[Mark::Named, Mark::Covers])
            .removed_after = count;
    }

    /// Records that the current resource has things below `key` that cannot be listed.
    pub(crate) fn has_unknown(&mut self, key: &str) {
        self.mark(key, &[Mark::Unknown]);
        let end = if is_path(key) { "/?" } else { "\0?" };
        self.push(Noun::Unknown, [key, end].concat(), String::new());
    }

    /// Records that the current resource creates the directories above `path`.
    pub(crate) fn names_parents(&mut self, path: &str) {
        for parent in above(path) {
            if self.marks(parent).has(Mark::HasParents) {
                break;
            }
            self.mark(parent, &[Mark::Named, Mark::HasParents]);
        }
    }

    /// Records `purge` for a directory. `is_kept` is `None` without `keep`.
    pub(crate) fn purges(&mut self, directory: &str, is_kept: Option<Box<IsKept>>) {
        self.mark(directory, &[Mark::Purged]);
        if let Some(is_kept) = is_kept {
            self.keeps.insert(directory.into(), is_kept);
        }
    }

    /// Records that `key` is removed by a revision that covers `owner` and does not name `key`.
    pub(crate) fn goes_with(&mut self, key: &str, owner: String) {
        self.owners.insert(key.into(), owner);
    }

    pub(crate) fn mark(&mut self, key: &str, marks: &[Mark]) {
        self.marks_mut(key, marks);
    }

    /// Sets the ending of each thing of the current resource. `ending` gets its noun and its key.
    pub(crate) fn set_endings(&mut self, ending: &dyn Fn(Noun, &str) -> Ending) {
        let current = self.resources.len().saturating_sub(1);
        let own = self.list.iter_mut().rev();
        for thing in own.take_while(|thing| thing.resource == current) {
            let is_directory = |marks: &Marks| marks.has(Mark::Directory);
            thing.ending = match ending(thing.noun, &thing.key) {
                // The directories of a copy stay without a word when its files go.
                Ending::Retired | Ending::Adopted
                    if self.marks.get(&thing.key).is_some_and(is_directory) =>
                {
                    Ending::Kept
                }
                ending => ending,
            };
        }
    }

    /// The paths that resources name.
    pub(crate) fn named_paths(&self) -> impl Iterator<Item = &str> {
        let named = self
            .marks
            .iter()
            .filter(|(_, marks)| marks.has(Mark::Named));
        named.map(|(key, _)| &**key).filter(|key| is_path(key))
    }

    /// The keys of the things, in their order.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &str> {
        self.list.iter().map(|thing| &*thing.key)
    }

    pub(crate) fn is_named(&self, key: &str) -> bool {
        self.marks(key).has(Mark::Named)
    }

    /// Whether a resource names the thing, or decides about all that is in a holder of it.
    pub(crate) fn handles(&self, key: &str) -> bool {
        self.is_named(key) || above(key).any(|holder| self.marks(holder).has(Mark::Covers))
    }

    /// Whether the path with these spellings has one of the `other` marks, and no resource may want
    /// the thing with the `own` mark there.
    pub(crate) fn has_instead(&self, paths: &[String], own: Mark, other: &[Mark]) -> bool {
        let has = |mark: Mark| paths.iter().any(|path| self.marks(path).has(mark));
        let mut holders = paths.iter().flat_map(|path| above(path));
        other.iter().copied().any(has)
            && !has(own)
            && !has(Mark::Needed)
            && !holders.any(|holder| self.marks(holder).has(Mark::Unknown))
    }

    /// Repeats in the `real` spelling what is at each path and in each file, apart from `purge`.
    pub(crate) fn mark_real_paths(&mut self, real: &dyn Fn(&str) -> String) {
        let paths = self.marks.iter().filter(|(key, _)| key.starts_with('/'));
        let others = paths.filter_map(|(key, marks)| {
            Some((real(key), *marks)).filter(|(real, _)| **real != **key)
        });
        for (key, marks) in others.collect::<Vec<_>>() {
            for mark in OF_ANY_SPELLING {
                if marks.has(mark) {
                    self.mark(&key, &[mark]);
                }
            }
        }
    }

    fn marks_mut(&mut self, key: &str, added: &[Mark]) -> &mut Marks {
        let marks = self.marks.entry(key.into());
        for mark in added {
            marks.bits |= 1 << *mark as u16;
        }
        marks
    }

    fn marks(&self, key: &str) -> Marks {
        self.marks.get(key).copied().unwrap_or_default()
    }

    /// Records a thing of the current resource, and names neither of its keys.
    pub(crate) fn push(&mut self, noun: Noun, key: String, second_key: String) {
        self.list.push(Thing {
            resource: self.resources.len().saturating_sub(1),
            noun,
            key,
            second_key,
            ending: Ending::Stays,
        });
    }
}

/// Joins the parts of a key.
pub(crate) fn key(parts: &[&str]) -> String {
    parts.join("\0")
}

/// The key of a path. That of `/` is empty, so that it is a start of all others.
pub(crate) fn path_key(path: &str) -> String {
    if path::is_clean(path) {
        path.trim_end_matches('/').into()
    } else {
        path::clean(path).trim_end_matches('/').into()
    }
}

fn is_path(key: &str) -> bool {
    (key.is_empty() || key.starts_with('/')) && !key.contains('\0')
}

/// The keys that `key` is below, the nearest first.
fn above(key: &str) -> impl Iterator<Item = &str> {
    fn parent(key: &str) -> Option<&str> {
        Some(key.rsplit_once('\0').or_else(|| key.rsplit_once('/'))?.0)
    }
    core::iter::successors(parent(key), |key| parent(key))
}

/// The marks that hold however their path is spelt.
const OF_ANY_SPELLING: [Mark; 10] = [
    Mark::Named,
    Mark::Covers,
    Mark::Unknown,
    Mark::Closed,
    Mark::HasParents,
    Mark::Link,
    Mark::File,
    Mark::Directory,
    Mark::Filled,
    Mark::Needed,
];

/// The details in the key of a line: the word, and what comes before its text or its pattern.
pub(crate) const LINE: &str = "line";
pub(crate) const TEXT: &str = "text";
pub(crate) const PATTERN: &str = "pattern";
