//! Reports the slips of the author during a run: as warnings, or as the error of their resource.
//!
//! A resource keeps the slips from reading it, and raises them with those of its templates. So the
//! checks and the run itself find the same ones.
//!
//! A missing name is only a warning, unless it lets a command or a removal run, or shapes one.

use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Note, Plan, Stage, control};
use crate::error::{Allowed, Error, Result, Severity};
use crate::host::Host;
use crate::manifest::slips;
use crate::names::Usage;
use crate::render::{Env, Evaluated, Slip, World};
use crate::resource::{Common, Planned, Ready};
use crate::value::Text;

impl Stage<'_> {
    /// Reports the slips of an evaluation for a resource.
    ///
    /// # Errors
    /// If the resource must not act.
    pub(super) fn report_slips(
        &mut self,
        slips: Vec<Slip>,
        resource: &Common,
        plan: &Plan,
    ) -> Result<()> {
        if slips.is_empty() {
            return Ok(());
        }
        let slips = judge(slips, resource, &plan.world, &*self.host).into_iter();
        let slips: Vec<Error> = slips.map(|slip| slip.error).collect();
        self.report_warnings(&slips, resource.allowed, plan.is_strict())
    }

    /// Shows the warnings about a manifest that this run has not shown yet.
    ///
    /// # Errors
    /// The first slip that is not a warning.
    pub(super) fn report_warnings(
        &mut self,
        slips: &[Error],
        allowed: Allowed,
        is_strict: bool,
    ) -> Result<()> {
        let shown = || slips.iter().filter(|slip| !allowed.hides(slip));
        shown().try_for_each(|slip| slip.tolerate(is_strict))?;
        for warning in shown() {
            if self.session.warned.insert(warning.to_string().into()) {
                self.observer.note(&Note::Fault(warning));
            }
        }
        Ok(())
    }
}

/// The slips of an evaluation for a resource that are to be reported, with their final severities.
pub(super) fn judge(
    slips: Vec<Slip>,
    resource: &Common,
    world: &World,
    host: &dyn Host,
) -> Vec<Slip> {
    slips::judge(slips, resource.allowed, world, &resource.site, host)
}

/// Gives a resource some slips from reading it.
pub(super) fn attach(slips: impl IntoIterator<Item = Slip>, resource: &mut Planned) {
    let mut slips = slips.into_iter().peekable();
    if slips.peek().is_some() {
        let common = Arc::make_mut(&mut resource.common);
        let earlier = common.slips.iter().flat_map(|earlier| earlier.iter());
        common.slips = Some(Arc::new(earlier.map(Slip::copy).chain(slips).collect()));
    }
}

/// Adds the slips from reading a resource to the current evaluation.
pub(super) fn raise(resource: &Common, env: &Env<'_>) {
    for slip in resource.slips.iter().flat_map(|slips| slips.iter()) {
        env.world().slips.add(slip.copy());
    }
}

/// Evaluates the templates of a resource, and adds all its slips to the current evaluation.
pub(super) fn resolve(resource: &Planned, env: &Env<'_>) -> Result<Ready> {
    let ready = resource.resolve(env);
    raise(&resource.common, env);
    let slips = &env.world().slips;
    if slips.len() > 0 && ready.as_ref().is_ok_and(is_destructive) {
        // What a template prints does not decide which files a `scaffold` removes.
        let is_content = |slip: &Slip| {
            resource.kind.interaction.renders_files && slip.usage == Some(Usage::Printed)
        };
        slips.amend(0, &|slip| {
            if !is_content(slip) {
                refuse_missing_value(slip);
            }
        });
    }
    ready
}

/// As [`resolve`], on a machine that has got the new `names`, if there are any. Also returns whether
/// the resource has read them.
pub(super) fn resolve_renamed(
    resource: &Planned,
    names: Option<[Text; 2]>,
    env: &Env<'_>,
) -> (Result<Ready>, bool) {
    let env = resource.common.env(env);
    env.renamed(names, &mut |env| resolve(resource, env))
}

/// As [`control::is_managed`], for a resource whose slips will be reported. The missing names that
/// have let its roles run, and the slips that have shaped a printed list of resources, are slips of
/// a command or a removal too.
pub(super) fn is_managed(resource: &Planned, env: &Env<'_>, host: &dyn Host) -> Evaluated<bool> {
    let (world, mut control) = (env.world(), control::is_managed(&resource.common, env));
    let runs = matches!(control.result, Ok(true));
    let own = || {
        control
            .slips
            .iter()
            .filter(|slip| runs && slip.lacks_value())
    };
    if resource.kind.name == "apply" {
        let own = own().map(Slip::copy).collect();
        let own = judge(own, &resource.common, world, host);
        world.slips.of_role.replace(own);
        return control;
    }
    let mut inherited = Vec::new();
    for caller in core::iter::successors(world.slips.caller.as_ref(), |it| it.caller.as_ref()) {
        inherited.extend(caller.of_role.borrow().iter().map(Slip::copy));
    }
    let of_list = world.slips.of_list.borrow();
    inherited.extend(of_list.iter().map(|(slip, _)| slip.copy()));
    if !runs || (inherited.is_empty() && own().next().is_none()) {
        return control;
    }
    let preview = || env.observe(|| resource.preview(&world.for_paths(), host));
    if resource.kind.interaction.is_command || preview().result.as_ref().is_ok_and(is_destructive) {
        control.slips.append(&mut inherited);
        control.slips.iter_mut().for_each(refuse_missing_value);
    }
    control
}

fn is_destructive(resource: &Ready) -> bool {
    let interaction = &resource.kind.interaction;
    interaction.is_command || (interaction.is_destructive)(resource)
}

fn refuse_missing_value(slip: &mut Slip) {
    if slip.lacks_value() {
        slip.error.set_severity(Severity::FailsResource);
    }
}

/// Evaluates a resource that another one changes for it. `None` if it will fail at its turn.
pub(super) fn resolve_unless_failing(
    resource: &Planned,
    plan: &Plan,
    host: &dyn Host,
) -> Option<Ready> {
    let env = plan.env(host);
    let mut ready = env.observe(|| resolve(resource, &env));
    ready.slips.extend(is_managed(resource, &env, host).slips);
    let slips = judge(ready.slips, &resource.common, &plan.world, host);
    let is_tolerated = |slip: &Slip| slip.error.tolerate(plan.is_strict()).is_ok();
    ready.result.ok().filter(|_| slips.iter().all(is_tolerated))
}

/// Names the resource in one of its errors that no event reports, and hides its secrets.
pub(super) fn blame(resource: &Planned, mut error: Error) -> Error {
    let sites = error.sites();
    if sites.iter().all(|site| site.source.name().is_empty()) {
        let property = error.property().unwrap_or("name");
        error = error.at(resource.common.place(property));
    }
    let (error, secrets) = (resource.common.with_origin(error), resource.secrets());
    let error = error.reworded(|text| String::from(secrets.hide(text)));
    error.doing(["in ", &resource.id()].concat())
}
