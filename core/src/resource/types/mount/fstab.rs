//! `/etc/fstab`. Without systemd its lines are mounted from the top, so their order matters.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::resource::system::fstab::with_fields;
use crate::text::lines;
use crate::text::mount_table::Entry;
use crate::value::NameMap;

/// The entries of the file.
#[derive(Default)]
pub(super) struct Fstab {
    /// The entries for each mount point, with the numbers of their lines.
    by_point: NameMap<Vec<(usize, Entry)>>,
    /// For each directory, the first line that mounts something below it.
    first_below: NameMap<usize>,
}

impl Fstab {
    pub(super) fn parse(file: &[u8]) -> Result<Self> {
        let mut fstab = Self::default();
        for (at, line) in lines::split(file).enumerate() {
            let Some(entry) = Entry::parse(&lines::text(line)) else {
                continue;
            };
            for (end, _) in entry.point.match_indices('/') {
                let (above, _) = entry.point.split_at(end);
                if fstab.first_below.get(above).is_none() {
                    fstab.first_below.insert(above.into(), at);
                }
            }
            fstab.by_point.or_default(&entry.point).push((at, entry));
        }
        Ok(fstab)
    }

    /// The entries for the names of a mount point.
    pub(super) fn at(&self, names: &[String]) -> Vec<&(usize, Entry)> {
        names
            .iter()
            .filter_map(|name| self.by_point.get(name))
            .flatten()
            .collect()
    }

    /// Whether the file has only this entry for the names of a mount point, in a right place.
    pub(super) fn is_right(&self, names: &[String], wanted: Option<&Entry>) -> bool {
        match (&self.at(names)[..], wanted) {
            ([(at, old)], Some(wanted)) => old == wanted && !self.hides_another(*at, &wanted.point),
            (listed, _) => listed.is_empty() && wanted.is_none(),
        }
    }

    /// Whether a line would hide a file system that an earlier line has mounted.
    fn hides_another(&self, at: usize, point: &str) -> bool {
        self.first_below.get(point).is_some_and(|first| *first < at)
    }
}

/// A file with this entry for a mount point, or with none.
pub(super) fn set(old: &[u8], names: &[String], wanted: Option<&Entry>) -> Vec<u8> {
    let point_of = |line: &[u8]| Entry::parse(&lines::text(line)).map(|entry| entry.point);
    let is_ours = |line: &[u8]| point_of(line).is_some_and(|point| names.contains(&point));
    let others: Vec<&[u8]> = lines::split(old).filter(|line| !is_ours(line)).collect();
    let Some(wanted) = wanted else {
        return others.concat();
    };
    let is_child =
        |line: &&[u8]| point_of(line).is_some_and(|point| is_below(&point, &wanted.point));
    let is_needed = |line: &&[u8]| {
        let holds = |point: String| {
            is_below(&wanted.point, &point) || is_below(&[&wanted.device, "/"].concat(), &point)
        };
        !is_child(line) && point_of(line).is_some_and(holds)
    };
    let old_place = lines::split(old).position(is_ours).unwrap_or(others.len());
    let latest = others
        .iter()
        .position(is_child)
        .map_or(old_place, |child| child.min(old_place));
    let earliest = others
        .iter()
        .rposition(is_needed)
        .map_or(0, |needed| needed + 1);
    let (before, after) = others.split_at(latest.max(earliest));
    // If the entry needs a later line, the mounts below it move down with it.
    let (moved, before): (Vec<&[u8]>, Vec<&[u8]>) = before.iter().copied().partition(is_child);
    let mut new = before.concat();
    lines::push(&mut new, &wanted.line());
    new.extend(moved.concat());
    new.extend(after.concat());
    new
}

/// A file in which the entries for a mount point have the fields of `new` that differ from `old`.
pub(super) fn amend(file: &[u8], old: &Entry, new: &Entry) -> Vec<u8> {
    let pass = new.pass.to_string();
    let values = [
        None,
        None,
        (old.fstype != new.fstype).then_some(&*new.fstype),
        (old.options != new.options).then_some(&*new.options),
        None,
        (old.pass != new.pass).then_some(&*pass),
    ];
    let edit = |line: &[u8]| match Entry::parse(&lines::text(line)) {
        Some(entry) if entry.point == old.point => with_fields(line, values),
        _ => line.into(),
    };
    lines::split(file).flat_map(edit).collect()
}

/// Whether a path is below a directory. Nothing counts as below `/`, which the kernel mounts.
pub(super) fn is_below(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory)
        .is_some_and(|rest| rest.starts_with('/'))
}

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
            let changed = set(old.as_bytes(), &["/a".into()], Entry::parse(line).as_ref());
            assert_eq!(String::from_utf8(changed).unwrap(), new.replace('@', line));
        }
    }
}
