//! Lists the differences between the current and desired state of a file or directory.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::shared::SharedFile;
use super::values::Setting;
use super::{Action, Bytes, Change, Ensure, File, State, place, settings, tree};
use crate::host::Host;
use crate::resource::{Context, Deltas};

/// Lists the differences. Changed content is mentioned but not shown; `--diff` shows it.
pub(super) fn list(
    wanted: &File,
    cx: &Context<'_, File>,
    seen: &State,
    action: &Action,
    host: &dyn Host,
    deltas: &mut Deltas,
) {
    summarise(wanted, cx, seen, action, host, deltas);
    tree::list_paths(&seen.tree, &cx.common.name, deltas);
}

/// Lists the differences of the path itself, and counts those inside a directory.
fn summarise(
    wanted: &File,
    cx: &Context<'_, File>,
    seen: &State,
    action: &Action,
    host: &dyn Host,
    deltas: &mut Deltas,
) {
    let (path, has_group) = (&*cx.common.name, wanted.group.is_some());
    match action {
        Action::MakeDirectory(_) => return deltas.act("create", ""),
        Action::ReportCopy => return deltas.name("content"),
        Action::ReplaceLink(_) => return deltas.value("type", "link", "directory"),
        Action::RemoveFile | Action::RemoveDirectory | Action::RemoveTree => {
            return deltas.act("remove", "");
        }
        Action::Write { change, .. } => match change {
            Change::Create | Change::CreateEmpty => {
                deltas.act("create", "");
                let mode = wanted.privacy.new_mode(path, has_group, cx.cache, host);
                return mode.explain("", deltas);
            }
            Change::RemoveBlock if wanted.values.is_some() => {}
            Change::RemoveBlock => return deltas.act("remove", "block"),
            Change::ReplaceLink => deltas.value("type", "link", "file"),
            Change::Rewrite => {}
        },
        Action::SetAttributes(_) | Action::Copy(_) => {}
    }
    if seen.content == Bytes::Other {
        match (&wanted.values, wanted.is_block()) {
            (Some(values), _) => keys(wanted, &values.0, cx, host, deltas),
            (None, true) => deltas.name("block"),
            (None, false) => deltas.name("content"),
        }
    }
    if let (Action::Write { .. }, None) = (action, wanted.mode)
        && let Some(mode) = wanted.privacy.closing_mode(path, has_group, cx.cache, host)
    {
        mode.explain("", deltas);
    }
    if let Some(found) = seen.met().filter(|_| seen.modeless.is_none()) {
        let names = (wanted.owner.as_deref(), wanted.group.as_deref());
        deltas.attributes(found, names, seen.ids, wanted.wanted_mode(), host);
    }
    let update = if wanted.owns_tree() {
        "change"
    } else {
        "update"
    };
    let of = match (wanted.owns_tree(), &wanted.owner) {
        (false, _) => "",
        (true, Some(_)) => "owner of ",
        (true, None) => "group of ",
    };
    for (action, count) in [(update, seen.tree.written), ("remove", seen.tree.removed)] {
        match count {
            0 => {}
            1 => deltas.act(action, &format!("{of}1 path")),
            _ => deltas.act(action, &format!("{of}{count} paths")),
        }
    }
}

/// Lists the keys that differ, testing one key at a time. Values are omitted, since they may be
/// secrets.
fn keys(
    wanted: &File,
    values: &Setting,
    cx: &Context<'_, File>,
    host: &dyn Host,
    deltas: &mut Deltas,
) {
    let found = place::of(wanted, cx.common, cx.cache, host)
        .and_then(|it| Ok((SharedFile::at(&it.name, cx.cache, host)?, it)));
    let (Some(keys), Ok((file, common))) = (single_keys(values), found) else {
        return deltas.name("values");
    };
    for key in keys {
        if settings::differs(wanted, &key.alone, &common.name, &file).unwrap_or(false) {
            let removes = key.is_null || wanted.ensure == Ensure::Absent;
            deltas.act(if removes { "remove" } else { "set" }, &key.name);
        }
    }
}

struct SingleKey {
    /// The path of the key, with dots.
    name: String,
    /// A copy of `values` that contains only this key.
    alone: Setting,
    is_null: bool,
}

/// Lists the leaf keys of `values`; `None` if `values` is not a map or has more than [`MAX_KEYS`]
/// of them.
fn single_keys(values: &Setting) -> Option<Vec<SingleKey>> {
    let mut keys = Vec::new();
    for (name, value) in values.members().ok()? {
        let within = |value| Setting::Map([(name.clone(), value)].into());
        match value {
            Setting::Map(members) if !members.is_empty() => {
                for key in single_keys(value)? {
                    keys.push(SingleKey {
                        name: format!("{name}.{}", key.name),
                        alone: within(key.alone),
                        is_null: key.is_null,
                    });
                }
            }
            _ => keys.push(SingleKey {
                name: String::from(&**name),
                alone: within(value.clone()),
                is_null: matches!(value, Setting::Null),
            }),
        }
        if keys.len() > MAX_KEYS {
            return None;
        }
    }
    Some(keys)
}

/// The maximum number of keys to list individually, since testing each one requires a trial edit.
const MAX_KEYS: usize = 32;
