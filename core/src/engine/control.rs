//! Evaluates `control`, which says whether a resource is managed on this machine.

use crate::error::Result;
use crate::render::Env;
use crate::resource::property::common::{Common, Condition};
use crate::resource::{Planned, Ready};

/// Whether `control` allows the resource to run: `if` is true and `unless` is false.
pub(super) fn is_managed(common: &Common, env: &Env<'_>) -> Result<bool> {
    let Some(control) = &common.control else {
        return Ok(true);
    };
    let env = common.env(env);
    let holds = |condition: Option<&Condition>, name: &'static str, default: bool| match condition {
        Some(Condition { expression, site }) => {
            env.condition(expression).map_err(|error| match site {
                Some(site) => error.at(site.clone()).doing(name),
                None => error.doing(name),
            })
        }
        None => Ok(default),
    };
    let earlier = env.world().slips.len();
    let is_managed = holds(control.when.as_ref(), "control.if", true)?
        && !holds(control.unless.as_ref(), "control.unless", false)?;
    // A condition writes nothing, and may ask whether a file is still locked.
    env.world().slips.excuse_stand_ins(earlier, &|| true);
    Ok(is_managed)
}

/// Whether `control` skips the resource on the machine as it is now. The errors and slips of
/// `control` itself are left to the resource's turn.
pub(super) fn is_skipped_now(common: &Common, env: &Env<'_>) -> bool {
    let count = env.world().slips.len();
    let is_skipped = env.on_this_machine(&|| matches!(is_managed(common, env), Ok(false)));
    env.forget_error();
    env.world().slips.truncate(count);
    is_skipped
}

/// Evaluates a resource ahead of time. `None` if it is not managed, or if that fails: the error is
/// reported when the resource runs.
pub(super) fn resolve_if_managed(resource: &Planned, env: &Env<'_>) -> Option<Ready> {
    let is_managed = is_managed(&resource.common, env).ok()?;
    is_managed.then(|| resource.resolve(env).ok())?
}
