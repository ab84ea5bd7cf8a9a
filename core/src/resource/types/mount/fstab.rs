//! Parses and edits `/etc/fstab`. Line order matters, because systems without systemd mount from
//! top to bottom.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::resource::system::document::{Bytes, Document};
use crate::resource::system::fstab::{has_extra_field, with_fields};
use crate::text::lines;
use crate::text::mount_table::Entry;
use crate::text::pieces::Pieces;
use crate::value::NameMap;

/// The entries of the file.
pub(super) struct Fstab {
    lines: Pieces,
    /// The ids of the lines for each mount point.
    by_point: NameMap<Vec<usize>>,
    /// For each directory, the ids of the lines that mount something below it.
    below: NameMap<Vec<usize>>,
}

impl Document for Fstab {
    fn parse(file: &Bytes) -> Result<Self> {
        let mut fstab = Self {
            lines: Pieces::of_lines(file, 0),
            by_point: NameMap::default(),
            below: NameMap::default(),
        };
        for at in 0..fstab.lines.len() {
            fstab.add_to_index(at);
        }
        Ok(fstab)
    }

    fn size(&self) -> usize {
        self.lines.size()
    }

    fn to_bytes(&self) -> Vec<u8> {
        self.lines.to_bytes()
    }
}

impl Fstab {
    /// The entries whose mount point is any of `names`.
    pub(super) fn at(&self, names: &[String]) -> Vec<Entry> {
        let numbers = names
            .iter()
            .flat_map(|name| self.find(&self.by_point, name));
        numbers.filter_map(|at| self.entry(at)).collect()
    }

    /// The entry whose fields a new entry for `device` inherits: that of the device, or else the
    /// last one. The fields of a damaged line cannot be trusted.
    pub(super) fn predecessor(&self, names: &[String], device: Option<&str>) -> Option<Entry> {
        let mut numbers = self.lines_of(names);
        numbers.retain(|at| !has_shifted_fields(&lines::text(self.lines.get(*at))));
        let entries = numbers.into_iter().filter_map(|at| self.entry(at));
        entries.max_by_key(|entry| Some(&*entry.device) == device)
    }

    /// Whether `wanted` is the only entry for the mount point, and comes before any nested mounts.
    /// For `None`, whether the mount point has no entry.
    pub(super) fn is_right(&self, names: &[String], wanted: Option<&Entry>) -> bool {
        match (&self.lines_of(names)[..], wanted) {
            (&[at], Some(wanted)) => {
                // The line must not hide a file system that an earlier line has mounted.
                let children = self.find(&self.below, &wanted.point);
                self.entry(at).as_ref() == Some(wanted)
                    && !self.is_damaged(names)
                    && children.iter().all(|it| *it > at)
            }
            (listed, _) => listed.is_empty() && wanted.is_none(),
        }
    }

    /// Makes `wanted` the only entry for the mount point known by `names`. `None` removes all of
    /// its entries.
    pub(super) fn set(&mut self, names: &[String], wanted: Option<&Entry>) {
        let own = self.lines_of(names);
        self.lines.remove(&own);
        let Some(wanted) = wanted else { return };
        let old_place = own.first().copied().unwrap_or(self.lines.len());
        let mut children = self.find(&self.below, &wanted.point);
        let latest = children.first().map_or(old_place, |it| old_place.min(*it));
        let device = [&wanted.device, "/"].concat();
        let mut place = latest;
        for point in parents(&wanted.point).chain(parents(&device)) {
            for needed in self.find(&self.by_point, point) {
                if children.binary_search(&needed).is_err() {
                    place = place.max(needed + 1);
                }
            }
        }
        // If the entry must follow a later line that it depends on, move its nested mounts down
        // with it.
        children.retain(|at| *at < place);
        let mut new = Vec::new();
        lines::push(&mut new, &wanted.line());
        new.extend(children.iter().flat_map(|at| self.lines.get(*at)));
        self.lines.remove(&children);
        let place = place - children.len();
        self.lines.end_line_before(place, b"\n");
        for (at, line) in (place..).zip(lines::split(&new)) {
            self.lines.insert(at, line);
            self.add_to_index(at);
        }
    }

    /// Whether a line for the mount point has a field too few or too many, so that the fields
    /// cannot be told apart.
    pub(super) fn is_damaged(&self, names: &[String]) -> bool {
        let numbers = self.lines_of(names);
        numbers
            .iter()
            .any(|at| has_shifted_fields(&lines::text(self.lines.get(*at))))
    }

    /// Updates the entries for a mount point, changing only the fields in which `new` differs from
    /// `old`.
    pub(super) fn amend(&mut self, old: &Entry, new: &Entry) {
        let pass = new.pass.to_string();
        let values = [
            None,
            None,
            (old.fstype != new.fstype).then_some(&*new.fstype),
            (old.options != new.options).then_some(&*new.options),
            None,
            (old.pass != new.pass).then_some(&*pass),
        ];
        for at in self.find(&self.by_point, &old.point) {
            let line = with_fields(self.lines.get(at), values);
            self.lines.replace(at, &line);
        }
    }

    /// The sorted numbers of the lines whose mount point is any of `names`.
    fn lines_of(&self, names: &[String]) -> Vec<usize> {
        let ids = names.iter().filter_map(|name| self.by_point.get(name));
        let ids: Vec<usize> = ids.flatten().copied().collect();
        self.lines.positions(&ids)
    }

    /// Looks up `path` in `index`, and returns the line numbers in ascending order.
    fn find(&self, index: &NameMap<Vec<usize>>, path: &str) -> Vec<usize> {
        self.lines
            .positions(index.get(path).map_or(&[], Vec::as_slice))
    }

    fn entry(&self, at: usize) -> Option<Entry> {
        Entry::parse(&lines::text(self.lines.get(at)))
    }

    fn add_to_index(&mut self, at: usize) {
        if let Some((id, entry)) = self.lines.id(at).zip(self.entry(at)) {
            self.by_point.or_default(&entry.point).push(id);
            for parent in parents(&entry.point) {
                self.below.or_default(parent).push(id);
            }
        }
    }
}

/// Whether a line has options in place of its type, a number in place of its options, or an extra
/// field.
fn has_shifted_fields(line: &str) -> bool {
    let is_option = |word: &str| word.contains('=') || OPTIONS.split(' ').any(|it| it == word);
    let lacks_field = |entry: Entry| {
        entry.fstype.split(',').any(is_option) || entry.options.parse::<i32>().is_ok()
    };
    Entry::parse(line).is_some_and(lacks_field) || has_extra_field(line)
}

/// The ancestor directories of a path, as defined by [`is_below`].
fn parents(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(end, _)| &path[..end])
}

/// Whether `path` is below `directory`. Nothing counts as below `/`, which the kernel mounts.
pub(super) fn is_below(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory)
        .is_some_and(|rest| rest.starts_with('/'))
}

/// Common options, which reveal a missing type in a line without numbers.
const OPTIONS: &str = "ro rw user noauto nofail noatime nodev nosuid noexec _netdev";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_comes_after_its_source_and_before_what_it_would_hide() {
        let line = "/disk/a /a none bind 0 0\n";
        for (old, new) in [
            ("x /ab t", "x /ab t\n@"),
            ("x / t\nx /a/b t\n", "x / t\n@x /a/b t\n"),
            ("x /a/b t\nx /a t\n", "@x /a/b t\n"),
            ("x /a/b t\nx /disk t\n", "x /disk t\n@x /a/b t\n"),
        ] {
            let mut file = Fstab::parse(&old.as_bytes().to_vec().into()).unwrap();
            file.set(&["/a".into()], Entry::parse(line).as_ref());
            assert_eq!(file.to_bytes(), new.replace('@', line).as_bytes());
        }
    }
}
