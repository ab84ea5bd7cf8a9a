//! Evaluates `control`, which says whether a resource is managed on this machine.

use crate::error::{Error, Result};
use crate::render::{Env, Evaluated, Slip, slip_in_condition};
use crate::resource::property::common::{Common, Condition, Control};
use crate::resource::{Planned, Ready};

/// Whether `control` allows the resource to run: `if` is true and `unless` is false.
pub(super) fn is_managed(common: &Common, env: &Env<'_>) -> Evaluated<bool> {
    match &common.control {
        Some(control) => env.observe(|| allows(control, &common.env(env))),
        None => Evaluated::plain(true),
    }
}

fn allows(control: &Control, env: &Env<'_>) -> Result<bool> {
    let holds = |condition: Option<&Condition>, name: &'static str, default: bool| match condition {
        Some(Condition { expression, site }) => {
            if let Some(slip) = slip_in_condition(expression, env.entry().is_some()) {
                env.slip(site.iter().cloned().fold(slip, Error::at));
            }
            env.condition(expression).map_err(|error| match site {
                Some(site) => error.at(site.clone()).doing(name),
                None => error.doing(name),
            })
        }
        None => Ok(default),
    };
    let is_managed = holds(control.when.as_ref(), "control.if", true)?
        && !holds(control.unless.as_ref(), "control.unless", false)?;
    // A condition writes nothing, and may ask whether a file is still locked.
    env.world().slips.excuse_stand_ins(0, &|| true);
    if !is_managed {
        env.world().slips.amend(0, &Slip::excuse_input);
    }
    Ok(is_managed)
}

/// Evaluates a resource ahead of time. `None` if it is not managed, or if that fails: the error is
/// reported when the resource runs.
pub(super) fn resolve_if_managed(resource: &Planned, env: &Env<'_>) -> Option<Ready> {
    let is_managed = is_managed(&resource.common, env).result.ok()?;
    is_managed.then(|| resource.resolve(env).ok())?
}
