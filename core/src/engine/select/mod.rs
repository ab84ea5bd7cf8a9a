//! `--select`: runs only some resources of a manifest.
//!
//! The run still walks through all manifests, so that sweeps, references and pending refreshes see
//! the same site as in a whole run. A resource that is *left out* gets a place in the history, but
//! no event. `pattern` says what a reference selects, and `survey` finds the child manifests that
//! have a selected resource.

mod pattern;
mod survey;

use alloc::format;
use alloc::vec::Vec;

use self::survey::{Child, Surveyed};
use super::{Event, Note, Plan, Run, Stage};
use super::{announce, control, limit, nested, pending, references, step};
use crate::need;
use crate::render::World;
use crate::resource::{Planned, Reference};
use crate::text::secret::hide_credentials;
use crate::value::{NameMap, Text};

/// The resources that a run is limited to. The default selects everything.
#[derive(Debug, Default)]
pub(super) struct Selection {
    references: Vec<Text>,
    /// Whether the outermost manifest has a resource that is not selected.
    leaves_out: bool,
    /// The child manifests that were read ahead, by the index path of their `apply`.
    children: NameMap<Surveyed>,
    /// Whether the latest `apply` is selected, and with it everything below.
    is_all_below: bool,
    subscribers: Vec<Subscriber>,
}

/// A subscriber that was left out.
#[derive(Debug)]
struct Subscriber {
    resource: Planned,
    /// Whether an earlier resource of this run has triggered it.
    is_triggered: bool,
    is_dry: bool,
}

impl Selection {
    /// Whether the run may leave out resources.
    pub(super) fn is_partial(&self) -> bool {
        need!("select", false);
        !self.references.is_empty()
    }

    /// As [`Selection::is_partial`], but false if the references select the whole site.
    pub(super) fn leaves_out(&self) -> bool {
        self.is_partial() && self.leaves_out
    }

    /// The same selection, for another session.
    pub(super) fn unread_copy(&self) -> Self {
        Self {
            references: self.references.clone(),
            leaves_out: self.leaves_out,
            ..Self::default()
        }
    }

    /// Whether a manifest that begins now must ask [`advance`] which resources run.
    pub(super) fn filters(&self, run: &Run) -> bool {
        self.is_partial() && (run.within.is_none() || !self.is_all_below)
    }

    /// Whether a reference matches the resource itself.
    pub(super) fn has(&self, resource: &Planned, world: &World) -> bool {
        need!("select", true);
        let mut references = self.references.iter();
        references.any(|reference| pattern::matches(reference, resource, world))
    }
}

/// Counts the consecutive resources that run, starting at `index`. If the resource at `index` is
/// not selected, leaves it out and returns 0.
pub(super) fn advance(index: usize, plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> usize {
    let rest = plan.resources.get(index..).unwrap_or_default();
    need!("select", rest.len());
    let Some(first) = rest.first() else {
        return 0;
    };
    let selection = &mut stage.session.selection;
    if first.kind.name != "apply" {
        let is_selected =
            |next: &&Planned| next.kind.name != "apply" && selection.has(next, &plan.world);
        let count = rest.iter().take_while(is_selected).count();
        if count == 0 {
            leave_out(first, index, plan, run, stage);
        }
        return count;
    }
    selection.is_all_below = selection.has(first, &plan.world);
    if selection.is_all_below {
        return 1;
    }
    stage.session.index = index;
    match survey::take(first, plan, run, stage) {
        Child::Skipped { has_looked } => {
            announce::skip_current(has_looked, stage);
            let event = record(first, index, run, stage);
            references::warn_of_wildcards(first, &event, stage);
        }
        Child::Unselected(child) if limit::admit(&child.0, run, stage).is_ok() => {
            let mut silent = Stage {
                host: stage.host,
                session: stage.session,
                observer: &mut Vec::<Event>::new(),
                ..*stage
            };
            nested::run_in_scope(first.kind, &first.common, &child.0, &child.1, &mut silent);
            record(first, index, run, stage);
            stage.session.mark_unselected(first.kind, &first.common);
        }
        // The step reports what is wrong with a manifest.
        Child::Unselected(_) | Child::Entered => return 1,
    }
    0
}

/// Leaves out a resource that is not an `apply`.
fn leave_out(resource: &Planned, index: usize, plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    let (common, host, cache) = (&resource.common, &*stage.host, &stage.session.cache);
    let env = plan.env(host);
    // What `control` skips meets a `require` and needs no refresh, selected or not.
    let control = control::is_managed(common, &env);
    let is_managed = !control.is_false();
    if is_managed {
        let interaction = &resource.kind.interaction;
        let resolve = |resource: &Planned| control::resolve_if_managed(resource, &env);
        // Sweeps do not know the resource yet if its `control` has become true during this run.
        if control.has_looked
            && let Ok(ready) = resource.preview(&plan.world.for_paths(), host)
        {
            cache.run.managed.begin_step(&ready, cache, host);
            (interaction.on_read)(resource, &resolve, cache);
        }
        (interaction.on_left_out)(resource, &resolve, cache);
        stage
            .session
            .pending
            .leave_out(resource, &|| resolve(resource));
        if !common.subscribe.is_empty() {
            let subscriber = Subscriber {
                resource: resource.clone(),
                is_triggered: stage.session.is_triggered(resource),
                is_dry: run.mode.noop,
            };
            stage.session.selection.subscribers.push(subscriber);
            stage.session.watch_wildcards(resource, run.mode.noop);
        }
        if run.mode.changes()
            && (interaction.has_changed_early)(resource, &stage.session.cache, host)
            && let Some(ready) = resolve(resource)
        {
            let saved = stage
                .session
                .pending
                .change_left_out(&ready, plan, &mut *stage.host);
            pending::warn(saved, stage.observer);
        }
    }
    record(resource, index, run, stage);
    if is_managed {
        stage.session.mark_unselected(resource.kind, common);
    }
}

/// Records a resource that is left out, as if `control` had skipped it.
fn record(resource: &Planned, index: usize, run: &Run, stage: &mut Stage<'_>) -> Event {
    let mut event = step::new_event(resource, run, stage);
    event.outcome.skipped = true;
    stage.session.begin_step(resource, index);
    stage.session.end_step(resource, index, &event);
    stage.session.cache.end_resource(resource, true);
    stage.session.record_uncounted(&event, &resource.common);
    stage.observer.left_out();
    event
}

/// Whether the `require` entry `written` names a resource that was left out. If so, adds that
/// resource to the event's unmet requirements.
pub(super) fn refuses(written: &Reference, event: &mut Event, stage: &mut Stage<'_>) -> bool {
    let Some(missing) = stage.session.unselected(written) else {
        return false;
    };
    let shown = missing.without(&stage.private());
    let text = &format!(
        "{} is required, but is not selected",
        hide_credentials(shown.as_str())
    );
    let title = &event.title();
    stage.observer.note(&Note::Warning { title, text });
    event.unmet.push(missing);
    true
}

/// Whether a resource was skipped because it requires one that was left out.
pub(super) fn has_refused(event: &Event, stage: &Stage<'_>) -> bool {
    let mut unmet = event.unmet.iter();
    unmet.any(|missing| stage.session.unselected(missing).is_some())
}

/// Names the subscribers that were left out and need a refresh. Called at the end of the run, since
/// a later resource of the same name can still trigger a subscriber.
pub(super) fn warn_of_refreshes(run: &Run, stage: &mut Stage<'_>) {
    if !stage.session.selection.is_partial() {
        return;
    }
    for subscriber in core::mem::take(&mut stage.session.selection.subscribers) {
        let Subscriber { resource, .. } = &subscriber;
        let is_due = subscriber.is_triggered || stage.session.pending.waits(&resource.common);
        // A child manifest with `noop` never refreshes anything.
        if is_due && subscriber.is_dry == run.mode.noop {
            let title = &resource.without(&stage.private()).title();
            let text = &format!(
                "{} is not selected, so its refresh waits ({})",
                hide_credentials(title),
                resource.common.site
            );
            stage.observer.note(&Note::Warning { title, text });
        }
    }
}
