//! Finds the slips that stop a run before its first change, and keeps its work for the run.
//!
//! The check evaluates each resource and each role as the run would, but reads only the site's own
//! files. What needs the machine is left to its turn, where the resource raises the same errors. A
//! role that the check could not read is checked at its turn, before its own first change.
//!
//! The run takes a kept result only while it has changed nothing and started no command of the
//! manifest, since either may rewrite a template or a role.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::child::{self, Child};
use super::{Event, Plan, Run, Stage, control, expected, limit, slips};
use crate::error::{Error, Result, Severity};
use crate::hiera::Resolved;
use crate::host::{FileKind, Host};
use crate::render::{Env, Evaluated, Slip};
use crate::resource::{Common, Planned, Ready};
use crate::text::address::has_scheme;
use crate::text::folder::is_in;
use crate::text::path;
use crate::value::Text;

/// A resource that was evaluated without a slip.
#[derive(Debug)]
pub(super) struct Kept {
    pub(super) ready: Option<Ready>,
    /// The manifest of an `apply`.
    pub(super) child: Option<Box<(Plan, Run)>>,
}

/// The roles of a manifest that were checked, by the index of their `apply`.
#[derive(Debug, Default)]
pub(super) struct CheckedRoles(BTreeMap<usize, CheckedRoles>);

/// The counts of commands at the end of the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Unchanged {
    runs: u64,
    calls: usize,
}

impl Stage<'_> {
    /// Returns the errors that follow from the site's own files. If there are any, do not run the
    /// plan. Without this check, each of them fails only its resource.
    #[must_use]
    pub fn check(&self, plan: &Plan, run: &Run) -> Vec<Error> {
        let errors = Precheck::new(self, false).run(plan, run);
        self.session.unchanged.set(Some(Unchanged::now(plan, self)));
        errors
    }
}

/// Checks the manifest `role` of the current `apply`, unless the check before the run has done so.
/// A run without that check, as the agent's, relies on an earlier one for the roles of the site.
///
/// # Errors
/// The first slip that would have stopped the run.
pub(super) fn check_at_turn(
    apply: &Ready,
    parent: &Plan,
    role: &Plan,
    run: &Run,
    stage: &Stage<'_>,
) -> Result<()> {
    let is_checked = match &mut *parent.checked_roles.borrow_mut() {
        Some(roles) => {
            role.checked_roles
                .replace(roles.0.remove(&stage.session.index));
            role.checked_roles.borrow().is_some()
        }
        None => is_of_site(&apply.common.name, &parent.env(&*stage.host), &*stage.host),
    };
    if is_checked || run.mode.health_only || is_only_tried(apply) {
        return Ok(());
    }
    // In a dry run, the earlier resources have not created their files.
    let errors = Precheck::new(stage, run.mode.noop).run(role, run);
    errors.into_iter().next().map_or(Ok(()), Err)
}

impl Unchanged {
    fn now(plan: &Plan, stage: &Stage<'_>) -> Self {
        Self {
            runs: stage.host.runs(),
            calls: plan.world.commands.calls(),
        }
    }
}

/// Whether the results that the check has kept are still valid.
pub(super) fn is_valid(plan: &Plan, stage: &Stage<'_>) -> bool {
    stage.session.unchanged.get() == Some(Unchanged::now(plan, stage))
}

/// Lets a run without a check, as the agent's, read its roles ahead without reading them twice. The
/// errors are left to their resources.
pub(super) fn keep_results(plan: &Plan, run: &Run, stage: &Stage<'_>) {
    if !is_valid(plan, stage) && plan.applies().next().is_some() {
        let checked = plan.checked_roles.take();
        let _ = stage.check(plan, run);
        plan.checked_roles.replace(checked);
    }
}

/// The result that the check has kept for the current resource, if it is still valid.
pub(super) fn take(resource: &Planned, plan: &Plan, stage: &Stage<'_>) -> Option<Ready> {
    let mut all = plan.kept.borrow_mut();
    if !is_valid(plan, stage) {
        if !all.is_empty() {
            expected::announce(plan, core::mem::take(&mut *all), stage);
        }
        return None;
    }
    let kept = all.get_mut(stage.session.index)?.as_mut()?;
    // The later members of a batch have the index of the first.
    (kept.ready).take_if(|ready| Arc::ptr_eq(&ready.common, &resource.common))
}

/// As [`take`], for the manifest of the current `apply`.
pub(super) fn take_child(plan: &Plan, stage: &Stage<'_>) -> Option<(Plan, Run)> {
    let kept = plan
        .kept
        .borrow_mut()
        .get_mut(stage.session.index)?
        .take()?;
    kept.child
        .filter(|_| is_valid(plan, stage))
        .map(|child| *child)
}

/// Drops all kept results, unless the resource has certainly left the machine alone.
pub(super) fn end_step(resource: &Planned, event: &Event, stage: &Stage<'_>) {
    let outcome = event.outcome;
    let may_run_command =
        resource.kind.interaction.is_command || !resource.common.health_checks.is_empty();
    if outcome.changed
        || outcome.refreshed
        || outcome.failed
        || (may_run_command && !outcome.skipped)
    {
        stage.session.unchanged.set(None);
    }
}

struct Precheck<'a, 's> {
    stage: &'a Stage<'s>,
    errors: Vec<Error>,
    /// Whether an earlier resource may create any file.
    follows_command: bool,
    /// The earlier resources whose names are paths.
    paths: Vec<Arc<Common>>,
    /// The name that an earlier resource may give the machine.
    new_name: Option<Text>,
    /// The number of resources and roles so far.
    size: usize,
    /// The bytes that may still be kept.
    room: usize,
}

impl<'a, 's> Precheck<'a, 's> {
    fn new(stage: &'a Stage<'s>, follows_command: bool) -> Self {
        Self {
            stage,
            errors: Vec::new(),
            follows_command,
            paths: Vec::new(),
            new_name: None,
            size: 0,
            room: ROOM,
        }
    }

    fn run(mut self, plan: &Plan, run: &Run) -> Vec<Error> {
        let roles = plan.world.early.during(|| self.manifest(plan, run));
        plan.checked_roles.replace(Some(roles));
        self.errors
    }

    /// The nesting limit of `apply` bounds the recursion.
    fn manifest(&mut self, plan: &Plan, run: &Run) -> CheckedRoles {
        let stops = |slip: &&Error| slip.severity() == Severity::FailsRun;
        for slip in plan.warnings.iter().filter(stops) {
            self.add(slip.copy());
        }
        self.size += 1 + plan.resources.len();
        let mut kept = Vec::with_capacity(plan.resources.len());
        let mut roles = CheckedRoles::default();
        for (index, resource) in plan.resources.iter().enumerate() {
            let mut checked = None;
            kept.push(self.resource(resource, plan, run, &mut checked));
            roles.0.extend(checked.map(|checked| (index, checked)));
            if resource.kind.is_path {
                self.paths.push(resource.common.clone());
            }
        }
        plan.kept.replace(kept);
        roles
    }

    /// Sets `checked` if the resource is an `apply` whose manifest can be read.
    fn resource(
        &mut self,
        resource: &Planned,
        plan: &Plan,
        run: &Run,
        checked: &mut Option<CheckedRoles>,
    ) -> Option<Kept> {
        let (env, early) = (plan.env(&*self.stage.host), &plan.world.early);
        let (kind, is_role) = (resource.kind, resource.kind.name == "apply");
        if kind.interaction.renames {
            self.new_name = Some(resource.common.name.clone());
        }
        let control = control::is_managed(&resource.common, &env);
        let has_looked = control.has_looked;
        let is_managed = self.judge(control, resource, &env).0;
        if has_looked || is_managed != Some(true) {
            let may_run = has_looked || is_managed.is_none();
            self.follows_command |= may_run && (kind.interaction.is_command || is_role);
            return None;
        }
        let questions = early.questions();
        // Reading the old name would cause a warning. Which name is right shows at the turn.
        let (names, mut reads_name) = (
            self.new_name.clone().map(|name| [name.clone(), name]),
            false,
        );
        let ready = env.observe(|| {
            let ready;
            (ready, reads_name) = slips::resolve_renamed(resource, names, &env);
            ready
        });
        let (ready, has_no_slips) = self.judge(ready, resource, &env);
        let is_clean =
            plan.world.take_warnings().is_empty() && has_no_slips && early.questions() == questions;
        let size = early.take_bytes().saturating_add(RESOURCE);
        let unpacks = |ready| (kind.interaction.unpacked_file)(ready).is_some();
        self.follows_command |=
            kind.interaction.is_command || ready.as_ref().map_or(is_role, unpacks);
        let ready = ready?;
        let child = is_role.then(|| self.role(resource, &ready, plan, run, checked));
        (is_clean && !reads_name && self.reserve(size)).then(|| Kept {
            ready: Some(ready),
            child: child.flatten(),
        })
    }

    /// Checks the manifest of an `apply`, and returns it if the run can use it.
    fn role(
        &mut self,
        apply: &Planned,
        ready: &Ready,
        parent: &Plan,
        run: &Run,
        checked: &mut Option<CheckedRoles>,
    ) -> Option<Box<(Plan, Run)>> {
        if is_only_tried(ready) {
            return None;
        }
        let (world, env) = (&parent.world, parent.env(&*self.stage.host));
        let is_readable =
            self.size <= limit::MANY && is_of_site(&ready.common.name, &env, &*self.stage.host);
        let questions = (world.early.questions(), world.commands.calls());
        let read = is_readable.then(|| self.read_role(apply, ready, parent, run));
        let (plan, run, is_clean) = match read {
            Some(Ok(role)) if !self.writes_data_of(&role.0) => role,
            Some(Err(error)) => {
                self.add_of(apply, error);
                self.follows_command = true;
                return None;
            }
            Some(Ok(_)) | None => {
                self.follows_command = true;
                return None;
            }
        };
        let is_clean = is_clean && questions == (world.early.questions(), world.commands.calls());
        // The role's data does not count, since the run keeps it until its end anyway.
        let size = ROLE + plan.resources.len() * READ_RESOURCE;
        let is_kept = is_clean && self.reserve(size.saturating_add(world.early.take_bytes()));
        let room = self.room;
        *checked = Some(self.manifest(&plan, &run));
        if !is_kept {
            self.room = room;
        }
        is_kept.then(|| Box::new((plan, run)))
    }

    /// Reads the manifest of an `apply`. Also returns whether its turn would add nothing to that.
    fn read_role(
        &mut self,
        apply: &Planned,
        ready: &Ready,
        parent: &Plan,
        run: &Run,
    ) -> Result<(Plan, Run, bool)> {
        let child = Child::read(ready, &parent.world, run, self.stage)?;
        let mut unknown = child.unknown_keys(&*self.stage.host);
        unknown.retain(|slip| !apply.common.allowed.hides(slip));
        let is_clean = unknown.is_empty() && !child.document.is_strict();
        for slip in unknown {
            self.add_of(apply, slip);
        }
        let fail_on_error = child.document.fail_on_error_or(parent.fail_on_error);
        let (mut plan, run) = child.plan(&mut Resolved::enforce, self.stage)?;
        plan.fail_on_error = fail_on_error;
        Ok((plan, run, is_clean))
    }

    /// Whether an earlier resource writes a file of a role's `shared_data`.
    fn writes_data_of(&self, role: &Plan) -> bool {
        let layers = role.world.shared.iter().flat_map(|shared| &shared.layers);
        let mut files = layers.filter_map(|layer| layer.path.as_deref());
        files.any(|file| self.paths.iter().any(|earlier| *earlier.name == *file))
    }

    /// Adds the errors of an evaluation. Returns its value, and whether it had no slips.
    fn judge<T>(
        &mut self,
        evaluated: Evaluated<T>,
        resource: &Planned,
        env: &Env<'_>,
    ) -> (Option<T>, bool) {
        let has_no_slips = evaluated.slips.is_empty();
        let known = self.errors.len();
        if !has_no_slips {
            let (common, host) = (&resource.common, &*self.stage.host);
            for Slip {
                error, is_stand_in, ..
            } in slips::judge(evaluated.slips, common, env.world(), host)
            {
                // A command may unlock the file.
                if !(is_stand_in && self.follows_command) {
                    self.add_of(resource, error);
                }
            }
        }
        match evaluated.result {
            Ok(value) => return (Some(value), has_no_slips),
            Err(error) if self.errors.len() == known => self.add_of(resource, error),
            Err(_) => {}
        }
        (None, false)
    }

    /// Adds an error of a resource, if it stops the run.
    fn add_of(&mut self, resource: &Planned, error: Error) {
        let may_be_built = || {
            let others = error.alternatives().iter().map(|other| &*other.text);
            let mut paths = error.missing().into_iter().chain(others);
            paths.any(|path| self.may_be_built(path))
        };
        if error.severity() == Severity::FailsRun && !may_be_built() {
            self.add(slips::blame(resource, error));
        }
    }

    /// Adds an error, unless another entry of `each` or another call of a role has the same one.
    fn add(&mut self, error: Error) {
        let place = |error: &Error| error.place().map(|site| site.span);
        let is_same = |known: &Error| known.kind() == error.kind() && place(known) == place(&error);
        if self.errors.len() < MOST_ERRORS && !self.errors.iter().any(is_same) {
            self.errors.push(error);
        }
    }

    /// Whether an earlier resource may create or fill a file or folder of the site.
    fn may_be_built(&self, missing: &str) -> bool {
        if self.follows_command {
            return true;
        }
        let directory = self.stage.host.working_directory().unwrap_or_default();
        let missing = path::resolve(&directory, missing);
        let is_related = |earlier: &Arc<Common>| {
            let earlier = path::clean(&earlier.name);
            is_in(&missing, &earlier) || is_in(&earlier, &missing)
        };
        self.paths.iter().any(is_related)
    }

    fn reserve(&mut self, bytes: usize) -> bool {
        let left = self.room.checked_sub(bytes);
        self.room = left.unwrap_or(self.room);
        left.is_some()
    }
}

/// Whether an `apply` runs its manifest without any change.
fn is_only_tried(apply: &Ready) -> bool {
    (apply.child()).is_some_and(|wanted| wanted.noop || wanted.health_check_only)
}

/// Whether a child manifest is a plain file of the site. A pipe can be read only once, and an
/// archive would be unpacked twice.
pub(super) fn is_of_site(name: &str, env: &Env<'_>, host: &dyn Host) -> bool {
    let is_folder = || {
        let found = host.stat_target(&env.locate(name));
        matches!(found, Ok(Some(found)) if found.kind == FileKind::Directory)
    };
    let extension = path::name(name).rsplit_once('.').map(|(_, last)| last);
    !has_scheme(name)
        && !name.starts_with(['/', '~'])
        && (matches!(extension, None | Some("yaml" | "yml" | "json")) || is_folder())
        && !child::is_pipe(name, env, host)
}

/// The maximum number of errors that are listed.
const MOST_ERRORS: usize = 20;

/// The bytes that kept results may take. The others are evaluated again at their turns.
const ROOM: usize = 4 << 20;

/// The estimated bytes of an evaluated resource without its text, of a resource that was read, and
/// of a role.
const RESOURCE: usize = 400;
const READ_RESOURCE: usize = 2000;
const ROLE: usize = 4000;
