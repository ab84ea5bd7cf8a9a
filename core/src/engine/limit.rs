//! Limits the total number of resources in a run, including its child manifests.
//!
//! Each child manifest is counted when it is read. If a run looks likely to exceed the limit, all
//! its local children are counted up front, so that it fails before using much time or memory.

use alloc::format;
use core::cell::Cell;

use super::control::is_managed;
use super::{Plan, Run, Stage, child};
use crate::error::{Error, Result};
use crate::render::Env;
use crate::resource::Planned;
use crate::text::address::is_remote;

/// The maximum number of resources in a run.
pub(super) const MOST: usize = 100_000;

/// Above this many resources, the whole run is counted before more child manifests are kept in
/// memory.
pub(super) const MANY: usize = MOST / 3;

/// The state of the resource limit check for one run.
#[derive(Debug, Default)]
pub(super) struct Limit {
    has_counted: Cell<bool>,
    is_exceeded: Cell<bool>,
}

impl Limit {
    /// Whether the run has exceeded the resource limit, and so must end.
    pub(super) fn is_exceeded(&self) -> bool {
        self.is_exceeded.get()
    }
}

/// Fails if adding a child manifest would exceed the run's resource limit.
pub(super) fn admit(child: &Plan, run: &Run, stage: &Stage<'_>) -> Result<()> {
    let limit = &stage.session.limit;
    let manifests = stage.session.cache.run.manifests.borrow();
    let mut size = manifests.size + child.resources.len();
    // Estimate the size of the run, assuming that every child manifest is as large as `child`.
    let siblings = manifests.running.iter().map(|it| it.applies.len().max(1));
    let estimate = siblings.fold(child.resources.len(), usize::saturating_mul);
    if let Some(top) = manifests.running.first()
        && (estimate > MOST || size > MANY)
        && !limit.has_counted.replace(true)
    {
        let run = Run {
            chain: top.chain.clone(),
            ..run.clone()
        };
        let (mut total, env) = (top.size, Env::new(&top.world, &*stage.host));
        for (_, apply) in &top.applies {
            count(apply, &env, &run, stage, &mut total);
        }
        size = size.max(total);
    }
    if size > MOST {
        limit.is_exceeded.set(true);
        return Err(exceeded());
    }
    Ok(())
}

/// Adds the number of resources in a local child manifest and its descendants to `total`, without
/// keeping them in memory.
fn count(apply: &Planned, env: &Env<'_>, run: &Run, stage: &Stage<'_>, total: &mut usize) {
    let (name, host) = (&*apply.common.name, &*stage.host);
    if *total <= MOST
        && !is_remote(name)
        && !child::is_pipe(name, env, host)
        && is_managed(&apply.common, env).result.unwrap_or(false)
        && let Ok((plan, run)) = child::read_ahead(apply, false, env, run, stage)
    {
        *total += plan.resources.len();
        for (_, apply) in plan.applies() {
            count(apply, &plan.env(host), &run, stage, total);
        }
    }
}

pub(super) fn exceeded() -> Error {
    Error::limit(format!(
        "a run can have at most {MOST} resources, including those in child manifests"
    ))
}
