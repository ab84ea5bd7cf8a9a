//! Lets a subscription to a path follow the changes that resources of other names make to it.
//!
//! A `line` that changes `/etc/a` has the further name `+file#/etc/a`, and a subscription to
//! `file#/etc/a` also means that name. So the history, the pending refreshes and the journal treat
//! an edit like any other change. `engine/session/edits.rs` has the exceptions.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use super::types::line::Line;
use super::undo::Stored;
use super::{Common, Deltas, Ready, Reference, TYPES, Type, contents};
use crate::error::Lint;
use crate::parts::WRITES_FILES;
use crate::text::path;

/// The `type#PATH` under which users expect a change with these differences, besides its own name.
pub(crate) fn keys(resource: &Ready, deltas: &Deltas) -> Vec<String> {
    let (kind, common) = (resource.kind, &resource.common);
    let file = resource.own::<Line>().and_then(|line| line.path.as_deref());
    let changed = &mut deltas.0.iter().map(|delta| &*delta.what);
    keys_of(kind, &common.name, &common.ensure, file, changed)
}

/// As [`keys`], for a saved event.
pub(crate) fn keys_in_event(kind: &Type, name: &str, event: Stored<'_>) -> Vec<String> {
    let properties = event.get("properties").map(Stored::new);
    let file = properties.and_then(|properties| properties.text("path"));
    let differences = event.list("differences").iter().map(Stored::new);
    let changed = &mut differences.filter_map(|delta| delta.text("what"));
    let ensure = event.text("requested_ensure").unwrap_or_default();
    keys_of(kind, name, ensure, file, changed)
}

fn keys_of(
    kind: &Type,
    name: &str,
    ensure: &str,
    file: Option<&str>,
    changed: &mut dyn Iterator<Item = &str>,
) -> Vec<String> {
    let key = |kind: &str, path: &str| [kind, "#", path].concat();
    if kind.interaction.is_file && ensure == "absent" {
        // A `file` also removes links.
        let is_whole = |kind: &&Type| kind.interaction.passes_for_file && !kind.interaction.is_part;
        let kinds = TYPES.iter().filter(is_whole);
        return kinds.map(|kind| key(kind.name, name)).collect();
    }
    match file.filter(|file| !file.is_empty() && *file != name) {
        _ if !kind.interaction.passes_for_file => Vec::new(),
        _ if kind.name == "scaffold" => changed
            .map(|file| key(contents::KIND, &path::resolve(name, file)))
            .collect(),
        Some(file) => [key(kind.name, file), key(contents::KIND, file)].into(),
        None => [key(contents::KIND, name)].into(),
    }
}

/// The further name for one of the [`keys`].
pub(crate) fn name(key: &str) -> String {
    [MARK, key].concat()
}

/// Whether a name or reference is that of an edit.
pub(crate) fn is_name(name: &str) -> bool {
    name.starts_with(MARK)
}

/// The reference that a user writes for a name.
pub(crate) fn as_written(name: &str) -> &str {
    name.strip_prefix(MARK).unwrap_or(name)
}

/// The references that a resource follows: its `subscribe`, and the edits of the paths in it.
pub(crate) fn subscriptions(common: &Common, reboots: bool) -> Cow<'_, [Reference]> {
    let mut all = Cow::from(&*common.subscribe);
    // A stamp below `/boot` is no reason for a reboot.
    if !WRITES_FILES || reboots || common.allowed.has(Lint::MissedEdit) {
        return all;
    }
    let has_edits = |kind: &Type| kind.interaction.is_file || kind.interaction.passes_for_file;
    for to in &common.subscribe {
        if to.name().starts_with('/') && Type::from_name(to.kind()).is_some_and(has_edits) {
            all.to_mut().extend(Reference::parse(name(to.as_str())));
        }
    }
    all
}

/// No type starts with this text.
const MARK: &str = "+";
