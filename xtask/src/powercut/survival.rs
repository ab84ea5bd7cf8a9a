//! What may be on a disk after the power failed.
//!
//! A file system writes changes later than a program makes them, and not always in their order.
//! Only a flush makes them last. Two kinds of file systems are modelled:
//!
//! * with a journal (ext4, XFS): names and attributes reach the disk in their order, the data of
//!   files at any time. A commit first empties the device's cache, so data that was written out is
//!   on the disk before any later name or attribute;
//! * without one (vfat, ext2): nothing has an order but the changes of one and the same part.
//!
//! btrfs and f2fs are not of the first kind: they can recover a flushed file without earlier
//! changes to others.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::disk::{Disk, Edit, Number, Part};
use super::recording::Entry;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileSystem {
    Journal,
    Unordered,
}

/// For each entry of a log whether it is on the disk.
pub type Kept = Vec<bool>;

impl fmt::Display for FileSystem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Journal => "with a journal",
            Self::Unordered => "without a journal",
        })
    }
}

impl FileSystem {
    /// Every set of changes that may be on the disk when the power fails at the end of a log.
    pub fn survivors(self, log: &[Entry]) -> BTreeSet<Kept> {
        match self {
            Self::Journal => journal(log),
            Self::Unordered => unordered(log),
        }
    }
}

/// The disk that a run found, with the changes that survived.
pub fn replay(start: &Disk, log: &[Entry], kept: &Kept) -> Disk {
    let mut disk = start.clone();
    for (entry, _) in log.iter().zip(kept).filter(|(_, kept)| **kept) {
        if let Entry::Change { edits, .. } = entry {
            edits.iter().for_each(|edit| disk.edit(edit));
        }
    }
    disk
}

/// Whether an entry writes data into a file, which a journal does not order.
fn is_data(entry: &Entry) -> bool {
    matches!(entry, Entry::Change { edits, .. } if matches!(edits[..], [Edit::Write(..)]))
}

/// The changes that a flush has made last.
fn lasting(log: &[Entry], with_journal: bool) -> Kept {
    let mut lasting = vec![false; log.len()];
    let mut unflushed: BTreeMap<Number, Vec<usize>> = BTreeMap::new();
    for (now, entry) in log.iter().enumerate() {
        for part in entry.parts() {
            unflushed.entry(part.inode()).or_default().push(now);
        }
        if let Entry::Flush(number) = entry {
            for at in unflushed.remove(number).unwrap_or_default() {
                lasting[at] = true;
            }
        }
    }
    // The journal is written up to the last of them.
    let last = lasting.iter().rposition(|lasts| *lasts && with_journal);
    for at in (0..last.unwrap_or(0)).filter(|at| !is_data(&log[*at])) {
        lasting[at] = true;
    }
    lasting
}

/// For each entry that writes data, the first change of names or attributes after its write-out.
/// The journal cannot have that change without the data.
fn followers(log: &[Entry]) -> Vec<Option<usize>> {
    let mut followers = vec![None; log.len()];
    let (mut next_change, mut of_file) = (None, BTreeMap::new());
    for (at, entry) in log.iter().enumerate().rev() {
        match entry {
            Entry::WriteOut(number) => drop(of_file.insert(Part::Data(*number), next_change)),
            Entry::Change { .. } if is_data(entry) => {
                followers[at] = entry.parts().find_map(|part| *of_file.get(&part)?);
            }
            Entry::Change { .. } => next_change = Some(at),
            Entry::Flush(_) => {}
        }
    }
    followers
}

/// The journal may end after any change that is not yet flushed. Up to there data may be missing,
/// unless it was written out: of no file, of one, of all.
fn journal(log: &[Entry]) -> BTreeSet<Kept> {
    let (lasting, followers) = (lasting(log, true), followers(log));
    let first_end = (0..log.len())
        .rfind(|at| lasting[*at] && !is_data(&log[*at]))
        .map_or(0, |at| at + 1);
    let mut survivors = BTreeSet::new();
    for end in first_end..=log.len() {
        let is_safe = |at: usize| lasting[at] || followers[at].is_some_and(|change| change < end);
        let unsafe_files: BTreeSet<Part> = (0..log.len())
            .filter(|at| is_data(&log[*at]) && !is_safe(*at))
            .flat_map(|at| log[at].parts())
            .collect();
        let all = Vec::from_iter(unsafe_files);
        for missing in all.iter().map(std::slice::from_ref).chain([&[][..], &all]) {
            let kept = |at: usize| {
                let written = match is_data(&log[at]) {
                    true => log[at].parts().all(|part| !missing.contains(&part)),
                    false => at < end,
                };
                is_safe(at) || written
            };
            survivors.insert((0..log.len()).map(kept).collect());
        }
    }
    survivors
}

/// Each part of the disk may lack any number of its last changes. Two such parts at a time are
/// enough to find faults.
fn unordered(log: &[Entry]) -> BTreeSet<Kept> {
    let lasting = lasting(log, false);
    let mut pending: BTreeMap<Part, Vec<usize>> = BTreeMap::new();
    for at in (0..log.len()).filter(|at| !lasting[*at]) {
        for part in log[at].parts() {
            pending.entry(part).or_default().push(at);
        }
    }
    let without = |lost: &[&[usize]]| -> Kept {
        let mut kept = vec![true; log.len()];
        for at in lost.iter().copied().flatten() {
            kept[*at] = false;
        }
        kept
    };
    let mut survivors = BTreeSet::from([without(&[])]);
    let parts: Vec<&Vec<usize>> = pending.values().collect();
    for (index, first) in parts.iter().enumerate() {
        for second in &parts[index..] {
            for (a, b) in (0..=first.len()).flat_map(|a| (0..=second.len()).map(move |b| (a, b))) {
                survivors.insert(without(&[&first[a..], &second[b..]]));
            }
        }
    }
    survivors
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::powercut::disk::{Content, Inode, TOP};

    /// What may be under the name `a` when a new file is renamed into the place of an old one.
    fn outcomes(system: FileSystem, before_rename: Option<Entry>) -> BTreeSet<Option<Content>> {
        let name = |name: &str, inode| Edit::Name(TOP, name.to_owned(), inode);
        let change = |edits: Vec<Edit>| Entry::Change {
            text: String::new(),
            edits,
        };
        let mut start = Disk::default();
        start.edit(&Edit::Create(TOP, Inode::directory(0o755)));
        start.edit(&Edit::Create(1, Inode::new(file("old"), 0o644)));
        start.edit(&name("a", Some(1)));
        let empty = Inode::new(file(""), 0o644);
        let mut log = vec![
            change(vec![Edit::Create(2, empty), name("b", Some(2))]),
            change(vec![Edit::Write(2, 0, b"new".to_vec())]),
        ];
        log.extend(before_rename);
        log.push(change(vec![name("b", None), name("a", Some(2))]));
        let survivors = system.survivors(&log);
        let found = survivors
            .iter()
            .map(|kept| replay(&start, &log, kept).listing());
        found
            .map(|found| found.get("/a").map(|inode| inode.content.clone()))
            .collect()
    }

    fn file(text: &str) -> Content {
        Content::File(text.into())
    }

    #[test]
    fn a_file_that_is_flushed_before_its_rename_is_old_or_new() {
        for system in [FileSystem::Journal, FileSystem::Unordered] {
            let old_or_new = [Some(file("old")), Some(file("new"))];
            assert_eq!(outcomes(system, Some(Entry::Flush(2))), old_or_new.into());
        }
    }

    #[test]
    fn a_write_out_replaces_the_flush_only_with_a_journal() {
        let may_be_empty = |system, number| {
            outcomes(system, Some(Entry::WriteOut(number))).contains(&Some(file("")))
        };
        assert!(!may_be_empty(FileSystem::Journal, 2));
        assert!(may_be_empty(FileSystem::Journal, 1));
        assert!(may_be_empty(FileSystem::Unordered, 2));
    }

    #[test]
    fn a_file_that_is_not_flushed_before_its_rename_may_be_empty() {
        for system in [FileSystem::Journal, FileSystem::Unordered] {
            assert!(outcomes(system, None).contains(&Some(file(""))));
        }
    }
}
