//! Lists the files that the rest of a run will probably write. The host can write those together.
//!
//! The list comes from the resources that the check has evaluated before the run. A change can
//! outdate them, so the host compares each file's content again at its turn.

use alloc::string::String;
use alloc::vec::Vec;

use super::precheck::Kept;
use super::{Plan, Stage};
use crate::host::{ExpectedWrite, Host};
use crate::resource::system::diff::is_in_private_directory;
use crate::text::path;

/// Announces the writes of the resources that the check has `kept`, from the current one on.
#[cold]
pub(super) fn announce(plan: &Plan, kept: Vec<Option<Kept>>, stage: &Stage<'_>) {
    let mut writes = Vec::new();
    if !stage.session.selection.is_partial() {
        list(plan, kept, stage.session.index, stage.host, &mut writes);
    }
    drop_below_private(&mut writes, stage.host);
    stage.host.expect_writes(writes);
}

/// The nesting limit of `apply` bounds the recursion.
fn list(
    plan: &Plan,
    kept: Vec<Option<Kept>>,
    first: usize,
    host: &dyn Host,
    to: &mut Vec<Option<ExpectedWrite>>,
) {
    for (resource, kept) in plan.resources.iter().zip(kept).skip(first) {
        match kept.map_or((None, None), |kept| (kept.ready, kept.child)) {
            (_, Some(child)) if resource.common.require.is_empty() => {
                list(&child.0, child.0.kept.take(), 0, host, to);
            }
            (Some(ready), _) => (resource.kind.interaction.expect)(&ready, host, to),
            (None, _) => to.push(None),
        }
    }
}

/// Replaces each write below a private directory by `None`.
fn drop_below_private(writes: &mut [Option<ExpectedWrite>], host: &dyn Host) {
    // Neighbours usually share their directory.
    let (mut latest, mut is_private) = (String::new(), false);
    for slot in writes {
        slot.take_if(|write| {
            let directory = path::parent(&write.path);
            if directory != latest {
                (latest, is_private) = (directory, is_in_private_directory(&write.path, host));
            }
            is_private
        });
    }
}
