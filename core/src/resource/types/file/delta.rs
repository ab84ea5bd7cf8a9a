//! What differs about a file or directory.

use alloc::format;

use super::{Action, Bytes, Change, File, State};
use crate::host::Host;
use crate::resource::Deltas;

/// Lists the differences. The content is only named: `--diff` shows it.
pub(super) fn list(
    wanted: &File,
    seen: &State,
    action: &Action,
    host: &dyn Host,
    deltas: &mut Deltas,
) {
    match action {
        Action::MakeDirectory => return deltas.act("create", ""),
        Action::ReplaceLink => return deltas.value("type", "link", "directory"),
        Action::RemoveFile | Action::RemoveDirectory | Action::RemoveTree => {
            return deltas.act("remove", "");
        }
        Action::Write { change, .. } => match change {
            Change::Create | Change::CreateEmpty => return deltas.act("create", ""),
            Change::RemoveBlock => return deltas.act("remove", "block"),
            Change::ReplaceLink => deltas.value("type", "link", "file"),
            Change::Change => {}
        },
        Action::SetAttributes(_) | Action::Copy(_) => {}
    }
    if seen.content == Bytes::Other {
        deltas.name(if wanted.into.is_some() {
            "block"
        } else {
            "content"
        });
    }
    if let Some(found) = seen.met().filter(|_| seen.modeless.is_none()) {
        let names = (wanted.owner.as_deref(), wanted.group.as_deref());
        deltas.attributes(found, names, seen.ids, wanted.wanted_mode(), host);
    }
    for (action, count) in [("update", seen.tree.written), ("remove", seen.tree.removed)] {
        match count {
            0 => {}
            1 => deltas.act(action, "1 path"),
            _ => deltas.act(action, &format!("{count} paths")),
        }
    }
}
