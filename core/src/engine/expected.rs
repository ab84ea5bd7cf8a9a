//! Lists the files that the rest of a run will probably write. The host can write those together.
//!
//! The list comes from the resources that the check has evaluated before the run. A change can
//! outdate them, so the host compares each file's content again at its turn.

use alloc::vec::Vec;

use super::precheck::Kept;
use super::{Plan, Stage};
use crate::host::ExpectedWrite;

/// Announces the writes of the resources that the check has `kept`, from the current one on.
#[cold]
pub(super) fn announce(plan: &Plan, kept: Vec<Option<Kept>>, stage: &Stage<'_>) {
    let mut writes = Vec::new();
    if !stage.session.selection.is_partial() {
        list(plan, kept, stage.session.index, &mut writes);
    }
    if stage.session.stops_at_failure() {
        mark_uncertain(&mut writes);
    }
    stage.host.expect_writes(writes);
}

/// The nesting limit of `apply` bounds the recursion.
fn list(plan: &Plan, kept: Vec<Option<Kept>>, first: usize, to: &mut Vec<Option<ExpectedWrite>>) {
    let start = to.len();
    for (resource, kept) in plan.resources.iter().zip(kept).skip(first) {
        match kept.map_or((None, None), |kept| (kept.ready, kept.child)) {
            (_, Some(child)) if resource.common.require.is_empty() => {
                list(&child.0, child.0.kept.take(), 0, to);
            }
            (Some(ready), _) => (resource.kind.interaction.expect)(&ready, to),
            (None, _) => to.push(None),
        }
    }
    if plan.fail_on_error {
        mark_uncertain(&mut to[start..]);
    }
}

fn mark_uncertain(writes: &mut [Option<ExpectedWrite>]) {
    for write in writes.iter_mut().flatten() {
        write.may_be_left_out = true;
    }
}
