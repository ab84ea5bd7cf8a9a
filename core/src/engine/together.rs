//! Finds consecutive resources that can be changed in one step, as several packages.

use alloc::vec::Vec;

use super::{Plan, Run, Session, Stage};
use crate::resource::{Common, Planned, Ready};

/// Looks at the first of these resources and those after it that can be changed with it. Changes
/// them if their type can do that in one step. Returns how many were looked at.
pub(super) fn prepare(rest: &[Planned], plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> usize {
    // Most types have no such step, and must not pay for the search.
    let Some((first, ahead)) = rest
        .first()
        .and_then(|first| Some((first, first.kind.ahead?)))
    else {
        return 1;
    };
    let group = group(rest, stage.session);
    if group.len() < 2 || !run.mode.changes() {
        return group.len();
    }
    let env = plan.env(&*stage.host);
    let ready: Vec<Ready> = group
        .iter()
        .filter_map(|resource| resource.resolve(&env).ok())
        .collect();
    debug_assert!(
        ready
            .iter()
            .all(|resource| resource.kind.name == first.kind.name)
    );
    let known = stage.session.known.clone();
    let mut saved = Ok(());
    let session = &mut *stage.session;
    let mut before = |common: &Common, host: &mut dyn crate::host::Host| {
        let resource = ready
            .iter()
            .find(|ready| core::ptr::eq(&*ready.common, common));
        if let Some(resource) = resource {
            let written = session.pending.before_change(resource, plan, host);
            saved = core::mem::replace(&mut saved, Ok(())).and(written);
        }
    };
    ahead(&ready, &known, &mut before, &mut *stage.host);
    super::warn(saved, stage);
    group.len()
}

/// The resources from the first one that certainly have their turn one after the other: nothing
/// that is only known later decides whether they are managed.
fn group<'a>(rest: &'a [Planned], session: &Session) -> &'a [Planned] {
    let Some(first) = rest.first() else {
        return rest;
    };
    let is_certain = |resource: &&Planned| {
        let Common {
            control, require, ..
        } = &*resource.common;
        let is_met = |reference| session.is_met(reference).unwrap_or(false);
        resource.kind.name == first.kind.name && control.is_none() && require.iter().all(is_met)
    };
    let certain = rest.iter().take_while(is_certain).count();
    // A health check can end the run.
    let checked = rest
        .iter()
        .position(|resource| !resource.common.health_checks.is_empty());
    let end = checked.map_or(certain, |checked| certain.min(checked + 1));
    rest.get(..end.max(1)).unwrap_or(rest)
}
