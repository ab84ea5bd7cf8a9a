//! Makes `keep` hold however a path is spelt, and when the thing around a kept one is dropped.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Retiring, View};
use crate::host::Host;
use crate::manifest::Retire;
use crate::resource::retire::{Finder, Table, patterns_of_lines};
use crate::resource::things::path_key;
use crate::resource::{RunCache, Type};

/// Adds patterns to the key: the clean form of each path, and the lines of each kept file.
pub(super) fn with_clean_paths(mut key: Retire) -> Retire {
    for patterns in [&mut key.keep, &mut key.adopt] {
        patterns.extend(respelt(patterns, &path_key));
    }
    // Not for `adopt`: a line that the site has only found or replaced would go with it.
    let lines = Vec::from_iter(key.keep.iter().flat_map(|it| patterns_of_lines(it)));
    key.keep.extend(lines);
    key
}

/// The patterns for a path that `spell` changes, in their new form.
fn respelt(patterns: &[String], spell: &dyn Fn(&str) -> String) -> Vec<String> {
    let other = |pattern: &String| {
        let (kind, path) = split(pattern)?;
        Some([kind, "#", &spell(path)].concat()).filter(|other| other != pattern)
    };
    patterns.iter().filter_map(other).collect()
}

/// The type and the path of a pattern, if it has a path.
fn split(pattern: &str) -> Option<(&str, &str)> {
    let parts = pattern.split_once('#');
    parts.filter(|(_, name)| name.starts_with('/'))
}

impl Retiring {
    /// Adds patterns for the things that `keep` names through a symlinked directory, such as `/lib`.
    pub(super) fn keep_real_paths(&mut self, cache: &RunCache, host: &dyn Host) {
        let has_path = |key: &&mut Retire| key.keep.iter().any(|it| split(it).is_some());
        let Some(key) = self.reach.key.as_mut().filter(has_path) else {
            return;
        };
        let finder = Finder::new(cache, host);
        let real = |path: &str| match path.split_once('*') {
            Some((start, rest)) => finder.real(&[start, "*"].concat()) + rest,
            None => finder.real(path),
        };
        key.keep.extend(respelt(&key.keep, &real));
        let entries = (0..self.record.len()).filter_map(|slot| self.record.entry(slot));
        let mut kept = Vec::new();
        for entry in entries.filter(|entry| entry.name.starts_with('/')) {
            let real = finder.real(&entry.name);
            if real != entry.name && key.mark(&[&[&entry.kind, "#", &real].concat()]) == Some(false)
            {
                kept.push(entry.own_id());
            }
        }
        key.keep.extend(kept);
    }

    /// Names each kept part of a file or section, so that it does not go with that, or with the
    /// keys of an account.
    pub(super) fn spare_kept(&self, view: &mut View, finder: &Finder<'_>) {
        for entry in self.open_slots().filter_map(|slot| self.record.entry(slot)) {
            let table = Table::named(&entry.kind);
            // Finding a service would start a program.
            let is_service = Type::from_name(&entry.kind).is_some_and(|it| it.interaction.restarts);
            if self.reach.mark_of_entry(&entry) == Some(false)
                && !is_service
                && !table.joins
                && let Ok(Some(found)) = (table.find)(&entry, finder)
                && !found.is_whole_file
                && !found.needs.is_empty()
            {
                let keys = found.keys.iter().chain(&found.needs);
                keys.for_each(|key| view.site.things.needs(key));
            }
        }
    }
}
