//! Maintains the list of a run's manifests, and reads child manifests ahead of time for resources
//! that need them. Such a resource is typically a *sweep*, which changes whatever no resource
//! names: `purge` must keep the children's files, and an upgrade must respect their packages.

use alloc::format;
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::cell::{OnceCell, RefCell};

use super::child::{file_kind, has_no_packages, is_mistyped, is_pipe, read_ahead};
use super::control::is_managed;
use super::session::Names;
use super::{Event, Loaded, Note, Plan, Run, Stage, limit};
use crate::error::{Error, Result};
use crate::host::FileKind;
use crate::render::Env;
use crate::resource::system::manifests::{Child, Content, Gap, Manifest, address, is_seed};
use crate::resource::system::sweep::{Sweep, Verdict};
use crate::resource::{Planned, Ready, RunCache};
use crate::text::address::{has_scheme, is_remote};
use crate::text::nearest::is_one_edit;
use crate::text::scan::is_word;
use crate::value::{NameMap, Text};

/// The state of reading child manifests ahead, for one run.
#[derive(Debug, Default)]
pub(super) struct ReadAhead {
    /// The remote manifests that were fetched early for a sweep such as `purge`, by address. Their
    /// `apply` resources later reuse the same bytes.
    pub(super) fetched: NameMap<Loaded>,
    for_sweeps: Rereads,
    /// For the guards against a lock-out, which must not use up the rereads of sweeps.
    for_logins: Rereads,
}

impl ReadAhead {
    /// Notes that a resource has changed the machine. It may have written a child manifest or a
    /// file that one reads, or set up the network.
    pub(super) fn note_change(&mut self) {
        self.for_sweeps.is_due = true;
        self.for_logins.is_due = true;
    }
}

/// Decides when the child manifests are read again.
#[derive(Debug, Default)]
struct Rereads {
    is_due: bool,
    count: usize,
}

impl Rereads {
    /// Marks the child manifests to be read again, if that is due.
    fn mark(&mut self, cache: &RunCache) {
        if core::mem::take(&mut self.is_due) {
            self.count += 1;
            let mut manifests = cache.run.manifests.borrow_mut();
            manifests.reread(self.count <= MOST_REREADS);
        }
    }
}

/// How a manifest takes part in the run.
#[derive(Clone, Copy)]
struct Share {
    /// See [`Manifest::is_skipped`].
    is_skipped: bool,
    /// See [`Manifest::is_whole`].
    is_whole: bool,
    /// Whether the run is going to apply the manifest.
    is_applied: bool,
    /// Whether a whole run is certain to apply the manifest, and not only to try it.
    is_sure: bool,
}

/// Which child manifests are fetched from their servers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fetch {
    None,
    /// Those that `control` does not skip.
    Running,
    All,
}

/// Pushes the manifest of `plan` onto the stack of running manifests.
pub(super) fn begin(plan: &Plan, run: &Run, stage: &Stage<'_>) {
    let state = &stage.session.cache.run;
    let share = Share {
        is_skipped: false,
        is_whole: !stage.session.selection.filters(run),
        is_applied: true,
        is_sure: true,
    };
    let manifest = listed(plan, run, current_place(stage), share, stage);
    state.managed.begin(
        &manifest,
        plan.world.unpacked(),
        plan.world.folder().archive(),
    );
    state.manifests.borrow_mut().begin(manifest);
}

/// Removes the innermost manifest from the stack of running manifests.
pub(super) fn end(stage: &Stage<'_>) {
    stage.session.cache.run.manifests.borrow_mut().end();
}

/// Notes that the current `apply` cannot read its manifest.
pub(super) fn unreadable(error: &Error, run: &Run, stage: &Stage<'_>) {
    // In a dry run, a manifest may be missing only because an earlier resource did not really write
    // it.
    let is_missing = run.mode.noop && error.missing().is_some();
    stage.session.unresolved.borrow_mut().has_waiting_child |= is_missing;
    let gap = if is_missing {
        Gap::Missing
    } else {
        Gap::Unreadable
    };
    let place = current_place(stage);
    let mut manifests = stage.session.cache.run.manifests.borrow_mut();
    manifests.set(&place, Content::Unknown(gap), true);
}

/// Resets the current `apply` to having no resources, discarding anything that was read ahead.
pub(super) fn forget_current(stage: &Stage<'_>) {
    let place = current_place(stage);
    let mut manifests = stage.session.cache.run.manifests.borrow_mut();
    manifests.set(&place, Content::None, true);
}

/// Notes that `control` skips the current `apply`. `has_looked` says whether it has inspected the
/// machine for that.
pub(super) fn skip_current(has_looked: bool, stage: &Stage<'_>) {
    forget_current(stage);
    if has_looked {
        let place = current_place(stage);
        stage.session.cache.run.manifests.borrow_mut().skip(&place);
    }
}

/// Reads the child manifests that a resource must know, and checks that a sweep, such as `purge`,
/// may run.
///
/// # Errors
/// When a sweep is refused, because a child manifest cannot be read.
pub(super) fn prepare(
    resource: &Ready,
    event: &Event,
    run: &Run,
    stage: &mut Stage<'_>,
) -> Result<()> {
    stage.session.cache.run.manifests.borrow_mut().turn = stage.session.index;
    let interaction = &resource.kind.interaction;
    let Some(sweep) = (interaction.sweep)(resource) else {
        let session = &mut *stage.session;
        if (interaction.reads_ahead)(resource, &session.cache, &*stage.host) {
            if interaction.has_home {
                session.read_ahead.for_logins.mark(&session.cache);
            }
            read_later(run, stage)?;
        }
        return Ok(());
    };
    let cache = stage.session.cache.clone();
    stage.session.read_ahead.for_sweeps.mark(&cache);
    read_children(Fetch::Running, run, stage)?;
    let mut verdict = gate(sweep, resource, stage)?;
    if !verdict.is_held && needs_skipped(sweep, resource, stage) {
        cache.run.manifests.borrow_mut().read_deferred();
        read_children(Fetch::All, run, stage)?;
        verdict = gate(sweep, resource, stage)?;
    }
    if let Some(text) = &verdict.warning {
        let title = &event.title();
        stage.observer.note(&Note::Warning { title, text });
    }
    Ok(())
}

/// Reads the later child manifests, as far as that needs no download.
///
/// # Errors
/// When they have too many resources.
pub(super) fn read_later(run: &Run, stage: &mut Stage<'_>) -> Result<()> {
    read_children(Fetch::None, run, stage)
}

/// Decides whether a sweep may run with the manifests that are known, and holds it if not.
fn gate(sweep: Sweep, resource: &Ready, stage: &Stage<'_>) -> Result<Verdict> {
    let (state, name) = (&stage.session.cache.run, &resource.common.name);
    let gap = state.manifests.borrow().worst_gap(sweep, name);
    let verdict = sweep.gate(gap, state.managed.failure().is_some())?;
    state.managed.is_held.set(verdict.is_held);
    Ok(verdict)
}

/// Whether a sweep is about to change something that a deferred manifest may protect.
fn needs_skipped(sweep: Sweep, resource: &Ready, stage: &Stage<'_>) -> bool {
    let (cache, host) = (&stage.session.cache, &*stage.host);
    if !cache.run.manifests.borrow().has_deferred() {
        return false;
    }
    match sweep {
        Sweep::Files | Sweep::Owners => {
            cache.run.managed.begin_step(resource, cache, host);
            !(resource.kind.interaction.sweeps_nothing)(resource, cache, host)
        }
        // In a whole run, a skipped manifest protects only its seeds, which are files.
        Sweep::Sections | Sweep::Packages => stage.session.selection.leaves_out(),
    }
}

/// Returns the position of the current `apply` in the tree of manifests. It is empty until the
/// outermost manifest starts.
pub(super) fn current_place(stage: &Stage<'_>) -> Text {
    let manifests = stage.session.cache.run.manifests.borrow();
    let parent = manifests.running.last();
    parent.map_or_else(Text::default, |it| it.place_of(stage.session.index))
}

/// Builds a plan's entry in the run's list of manifests.
fn listed(plan: &Plan, run: &Run, place: Text, share: Share, stage: &Stage<'_>) -> Rc<Manifest> {
    let (env, session) = (plan.env(&*stage.host), &*stage.session);
    let (mut resources, mut idle, mut met) = (Vec::new(), Vec::new(), Names::default());
    let leaves_out = session.selection.leaves_out();
    let (mut indices, mut unsure, mut subscriptions) = (Vec::new(), Vec::new(), Vec::new());
    for (index, resource) in plan.resources.iter().enumerate() {
        let (common, outlook) = (&resource.common, outlook(resource, &env));
        let is_listed = match outlook {
            Outlook::Runs | Outlook::MayRun if !share.is_skipped => true,
            // A resource that is left out might have made the `control` true.
            Outlook::Runs | Outlook::MayRun | Outlook::NotNow => {
                is_seed(resource) || (leaves_out && &*common.ensure != "absent")
            }
            Outlook::Never => false,
        };
        if is_listed {
            resources.push(resource.clone());
            indices.push(index);
        }
        if !share.is_sure || outlook != Outlook::Runs {
            unsure.push(address(resource));
        }
        if !common.subscribe.is_empty() {
            subscriptions.extend_from_slice(&common.subscribe);
        }
        let is_apply = resource.kind.name == "apply";
        // The `control` of an `apply` is evaluated again when its manifest is read.
        let mut will_run = share.is_applied && (is_apply || !outlook.is_skipped());
        if leaves_out {
            let is_selected = share.is_whole || session.selection.has(resource, &plan.world);
            will_run &= (is_selected || is_apply) && session.will_meet(common, &met);
            if (is_selected && will_run) || outlook == Outlook::Never {
                met.add(resource.kind.name, &common.name, common.alias.as_deref());
            }
        }
        if !will_run {
            idle.push(address(resource));
        }
    }
    idle.sort_unstable();
    unsure.sort_unstable();
    let manifest = Manifest {
        place,
        chain: run.chain.clone(),
        world: plan.world.for_paths(),
        resources,
        indices,
        idle,
        unsure,
        subscriptions,
        is_whole: share.is_whole,
        is_skipped: share.is_skipped,
        applies: plan.applies().map(|(at, it)| (at, it.clone())).collect(),
        size: plan.resources.len(),
        is_discarded: false.into(),
        is_outdated: false.into(),
        changes: run.mode.changes(),
        is_over: false.into(),
        results: RefCell::default(),
        modes: OnceCell::new(),
    };
    for resource in &manifest.resources {
        (resource.kind.interaction.on_read)(
            resource,
            &|it| it.preview(&manifest.world, &*stage.host).ok(),
            &stage.session.cache,
        );
    }
    Rc::new(manifest)
}

/// What `control` says about a resource ahead of its step.
#[derive(PartialEq, Eq)]
pub(super) enum Outlook {
    /// `control` is true, whatever the machine has.
    Runs,
    /// `control` is true for now, or cannot be evaluated yet.
    MayRun,
    /// `control` is false, but has inspected the machine, which may change.
    NotNow,
    Never,
}

impl Outlook {
    pub(super) fn is_skipped(&self) -> bool {
        matches!(self, Self::NotNow | Self::Never)
    }
}

pub(super) fn outlook(resource: &Planned, env: &Env<'_>) -> Outlook {
    if resource.common.control.is_none() {
        return Outlook::Runs;
    }
    let control = is_managed(&resource.common, env);
    match control.result {
        Ok(false) if control.has_looked => Outlook::NotNow,
        Ok(false) => Outlook::Never,
        Ok(true) if !control.has_looked => Outlook::Runs,
        Ok(true) | Err(_) => Outlook::MayRun,
    }
}

fn read_children(fetch: Fetch, run: &Run, stage: &mut Stage<'_>) -> Result<()> {
    let cache = stage.session.cache.clone();
    let manifests = &cache.run.manifests;
    let next = || manifests.borrow_mut().next_unread();
    while let Some((place, child)) = next() {
        let content = read_child(&place, &child, fetch, run, stage);
        manifests.borrow_mut().set(&place, content, false);
        if stage.session.limit.is_exceeded() {
            return Err(limit::exceeded());
        }
    }
    Ok(())
}

/// Reads a child manifest, unless `control` rules that out.
fn read_child(
    place: &Text,
    child: &Child,
    fetch: Fetch,
    run: &Run,
    stage: &mut Stage<'_>,
) -> Content {
    let outlook = outlook(&child.apply, &Env::new(&child.parent.world, &*stage.host));
    let is_skipped = outlook == Outlook::NotNow || child.is_skipped || child.parent.is_skipped;
    if outlook == Outlook::Never {
        return Content::None;
    }
    match read_manifest(place, child, fetch, is_skipped, run, stage) {
        Content::Unknown(_) if is_skipped && !may_have_seeds(child, stage) => Content::None,
        Content::Unknown(_) if is_skipped && fetch != Fetch::All => Content::Deferred,
        // Only warn: a role that does not run need not be readable, and its server may be gone.
        Content::Unknown(gap) if is_skipped && gap != Gap::Mistyped => {
            let title = &child.apply.without(&stage.private()).title();
            let text = &format!(
                "{title} is skipped and cannot be read, so its files are not protected from \
                 `purge` and `recurse`"
            );
            stage.observer.note(&Note::Warning { title, text });
            Content::None
        }
        content => content,
    }
}

/// Whether a child manifest that cannot be read may list a seed, or further manifests. Only its
/// text can rule that out, since it may not even be YAML. The mistake may be in the key itself.
fn may_have_seeds(Child { parent, apply, .. }: &Child, stage: &Stage<'_>) -> bool {
    let (name, host) = (&apply.common.name, &*stage.host);
    if is_remote(name) {
        return true;
    }
    if let Ok(None | Some(FileKind::Special(_))) =
        file_kind(name, &Env::new(&parent.world, host), host)
    {
        return false;
    }
    let Ok(loaded) = (stage.load)(parent.world.directory(), name) else {
        return true;
    };
    let text = loaded.source.text();
    let keys = text
        .split(':')
        .filter_map(|part| part.rsplit(|letter| !is_word(letter)).next());
    ["replace", "apply", "resources_jet_file"]
        .iter()
        .any(|key| text.contains(key) || keys.clone().any(|word| is_one_edit(word, key)))
}

/// Reads a child manifest. Errors are reported later, when its `apply` runs.
fn read_manifest(
    place: &Text,
    Child { parent, apply, .. }: &Child,
    fetch: Fetch,
    is_skipped: bool,
    run: &Run,
    stage: &mut Stage<'_>,
) -> Content {
    let env = Env::new(&parent.world, &*stage.host);
    let (name, ahead) = (&apply.common.name, &mut stage.session.read_ahead);
    if is_remote(name) && ahead.fetched.get(name).is_none() {
        if is_skipped && fetch != Fetch::All {
            return Content::Deferred;
        }
        let may_fetch = fetch != Fetch::None;
        ahead.for_sweeps.is_due |= !may_fetch;
        match may_fetch.then(|| (stage.load)(parent.world.directory(), name)) {
            Some(Ok(loaded)) => ahead.fetched.insert(name.clone(), loaded),
            // The server has answered with something that is not a manifest.
            Some(Err(error)) if error.is_bad_content() => {
                return Content::Unknown(Gap::Unreadable);
            }
            Some(Err(_)) | None => return Content::Unknown(Gap::Unfetched),
        };
    }
    if is_pipe(name, &env, &*stage.host) {
        return Content::Unknown(Gap::Unfetched);
    }
    if !has_scheme(name) && !is_skipped {
        let managed = &stage.session.cache.run.managed;
        managed.keep(&env.locate(name), &*stage.host);
    }
    let run = Run {
        chain: parent.chain.clone(),
        ..run.clone()
    };
    let read = read_ahead(apply, is_skipped, &env, &run, stage);
    match read.and_then(|(plan, run)| limit::admit(&plan, &run, stage).map(|()| (plan, run))) {
        Ok((plan, child)) => {
            let share = Share {
                is_skipped,
                is_whole: parent.is_whole || stage.session.selection.has(apply, &parent.world),
                is_applied: !is_skipped
                    && parent.will_run(apply)
                    && child.mode.changes() == run.mode.changes(),
                is_sure: !is_skipped
                    && parent.is_sure(apply)
                    && !(apply.common.gives("noop") || apply.common.gives("health_check_only")),
            };
            Content::Read(listed(&plan, &child, place.clone(), share, stage))
        }
        // A board is upgraded first, and formats the disk that such a role mounts much later.
        Err(error) if error.is_failed_command() && has_no_packages(apply, &env, &run, stage) => {
            Content::Unknown(Gap::WithoutPackages)
        }
        Err(error) if error.missing().is_some() => Content::Unknown(Gap::Missing),
        Err(error)
            if crate::parts::WRITES_FILES
                && is_skipped
                && !is_remote(name)
                && is_mistyped(name, &error, &env, &run, stage) =>
        {
            Content::Unknown(Gap::Mistyped)
        }
        Err(_) if !is_remote(name) && matches!(file_kind(name, &env, &*stage.host), Ok(None)) => {
            Content::Unknown(Gap::Missing)
        }
        Err(_) => Content::Unknown(Gap::Unreadable),
    }
}

/// The maximum number of times that all child manifests are reread after a change. After that, only
/// those that could not be read are retried. Otherwise a site with a sweep such as `purge` in every
/// role would take quadratic time.
const MOST_REREADS: usize = 4;
