//! Tells the host which files the rest of a run will probably write.
//!
//! After the first change, the results that the check has kept are no longer certain. They are
//! still good guesses, from which the host can write many small files at once.

use alloc::vec::Vec;

use super::precheck::Kept;
use super::{Plan, Stage};
use crate::host::ExpectedWrite;

/// Announces the writes of the resources that the check has `kept`, from the current one on.
#[cold]
pub(super) fn announce(plan: &Plan, kept: Vec<Option<Kept>>, stage: &Stage<'_>) {
    let mut writes = Vec::new();
    list(plan, kept, stage.session.index, &mut writes);
    stage.host.expect_writes(writes);
}

/// The nesting limit of `apply` bounds the recursion.
fn list(plan: &Plan, kept: Vec<Option<Kept>>, first: usize, to: &mut Vec<Option<ExpectedWrite>>) {
    for (resource, kept) in plan.resources.iter().zip(kept).skip(first) {
        let (ready, child) = kept.map_or((None, None), |kept| (kept.ready, kept.child));
        let interaction = &resource.kind.interaction;
        if let Some(child) = child {
            list(&child.0, child.0.kept.take(), 0, to);
        } else if !interaction.is_file {
            to.push(None);
        } else if let Some(ready) = ready
            && let Some(content) = (interaction.expected_content)(&ready)
        {
            let path = ready.common.name.clone();
            to.push(Some(ExpectedWrite { path, content }));
        }
    }
}
