//! Makes `keep` hold however a path is spelt, and when the thing around a kept one is dropped.

use alloc::string::String;
use alloc::vec::Vec;

use super::inventory::Inventory;
use super::judge::is_service;
use super::view::View;
use crate::host::Host;
use crate::manifest::Retire;
use crate::render::Env;
use crate::resource::RunCache;
use crate::resource::retire::{Entry, Finder, Ownership, Table, patterns_of_lines};
use crate::resource::things::path_key;

/// The key with `~` expanded in its patterns, as in the names of resources.
pub(super) fn at_home(key: &Retire, env: &Env<'_>) -> Retire {
    let mut key = key.clone();
    for pattern in key.keep.iter_mut().chain(&mut key.adopt) {
        if let Some((kind, name)) = pattern.split_once('#')
            && let Some(path) = env.at_home(name)
        {
            *pattern = [kind, "#", &path].concat();
        }
    }
    key
}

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

/// Adds patterns for the things that `keep` names through a symlinked directory, such as `/lib`.
pub(super) fn add_real_paths(inventory: &mut Inventory, cache: &RunCache, host: &dyn Host) {
    let Inventory { scope, record, .. } = inventory;
    let has_path = |key: &&mut Retire| key.keep.iter().any(|pattern| split(pattern).is_some());
    let Some(key) = scope.key.as_mut().filter(has_path) else {
        return;
    };
    let finder = Finder::new(cache, host);
    let real = |path: &str| match path.split_once('*') {
        Some((start, rest)) => finder.real(&[start, "*"].concat()) + rest,
        None => finder.real(path),
    };
    key.keep.extend(respelt(&key.keep, &real));
    let mut kept = Vec::new();
    for slot in 0..record.len() {
        // Parsing each line of a large copy would take longer than comparing its files.
        let is_direct = |path: &str| !path.contains('\\') && finder.real(path) == path;
        if Entry::path_in(record.line(slot)).is_none_or(is_direct) {
            continue;
        }
        if let Some(entry) = record.entry(slot) {
            let real = [&entry.kind, "#", &finder.real(&entry.name)].concat();
            if key.ownership(&[&real]) == Ownership::Never {
                kept.push(entry.own_id());
            }
        }
    }
    key.keep.extend(kept);
}

/// Names each of the `orphans` that is a kept part of a file or section, so that it does not go with
/// that, or with the keys of an account.
pub(super) fn spare_parts(
    orphans: &[usize],
    inventory: &Inventory,
    view: &mut View,
    finder: &Finder<'_>,
) {
    for entry in inventory.record.open(orphans) {
        let table = Table::named(&entry.kind);
        // Finding a service would start a program.
        if inventory.scope.keeps(&entry)
            && !is_service(&entry)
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
