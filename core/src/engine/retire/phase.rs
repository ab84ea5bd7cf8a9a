//! The two phases in which a run retires: before the first resource of the site, and after its last.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use super::judge::{Judge, Judgement, require_no_old_link};
use super::view::View;
use super::{Retiring, keep, subscribers, with_state};
use crate::engine::{Note, Plan, Run, Session, Stage, Tally, apply};
use crate::error::Result;
use crate::resource::retire::{Dropped, Finder};
use crate::resource::{Planned, Ready};
use crate::value::{NameSet, Value};

/// When things are retired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::engine) enum Phase {
    /// Before the first resource, so that the new things find their ports and names free.
    First,
    /// After the last resource, when the new logins are there.
    Last,
}

/// Runs the retirements of a phase. After the last, also refreshes the dropped services that have
/// followed them. Breaks if a failure or a signal ends the run.
pub(in crate::engine) fn retire(
    phase: Phase,
    plan: &Plan,
    run: &Run,
    tally: &mut Tally,
    stage: &mut Stage<'_>,
) -> ControlFlow<()> {
    let resources = with_state(stage, |state, stage| state.prepare(phase, run, stage));
    take(resources, plan, run, tally, stage)?;
    if phase == Phase::First {
        return ControlFlow::Continue(());
    }
    let refreshes = with_state(stage, |state, stage| {
        state.subscribers.end_last_phase(stage)
    });
    take(refreshes, plan, run, tally, stage)
}

fn take(
    resources: Option<Vec<Planned>>,
    plan: &Plan,
    run: &Run,
    tally: &mut Tally,
    stage: &mut Stage<'_>,
) -> ControlFlow<()> {
    let Some(resources) = resources.filter(|resources| !resources.is_empty()) else {
        return ControlFlow::Continue(());
    };
    let flow = apply::take_beside(plan, &Plan::of_resources(resources), run, tally, stage);
    // The retirements may have changed what a command answers.
    plan.world.commands.forget();
    flow
}

/// Fails for a retirement that is refused, and for a resource that must wait for a retirement.
///
/// # Errors
/// The reason.
pub(in crate::engine) fn require_allowed(resource: &Ready, stage: &mut Stage<'_>) -> Result<()> {
    let Some(state) = stage.session.retiring.get_mut() else {
        return Ok(());
    };
    if resource.common.is_retirement {
        let refusal = state.retirements.refusal(resource);
        return refusal.map_or(Ok(()), |error| Err(error.copy()));
    }
    let (Some(view), None) = (&mut state.views.last, &state.progress.unread_role) else {
        return Ok(());
    };
    let finder = Finder::new(&stage.session.cache, &*stage.host);
    require_no_old_link(
        resource,
        &mut state.inventory,
        &state.prescan,
        view,
        &finder,
    )
}

/// Puts the things of a retirement back into the record, if it fails at the end of the run.
pub(in crate::engine) fn note_late_failure(resource: &Ready, session: &mut Session) {
    if let Some(state) = session.retiring.get_mut() {
        state.retirements.take_back(resource, &mut state.inventory);
    }
}

impl Retiring {
    /// Judges the orphans, and returns the resources of the phase.
    fn prepare(&mut self, phase: Phase, run: &Run, stage: &mut Stage<'_>) -> Vec<Planned> {
        let view = match phase {
            Phase::First => self.views.first.take(),
            Phase::Last => self.views.last.take(),
        };
        // After a signal, a role may have left resources out.
        let is_needed = |_: &View| self.has_open_orphan() && stage.host.stop_requested().is_none();
        let Some(mut view) = view.filter(is_needed) else {
            return Vec::new();
        };
        if self.progress.unread_role.is_some() {
            self.warn_of_unread_role(&mut view, stage);
            return Vec::new();
        }
        let cache = stage.session.cache.clone();
        let finder = Finder::new(&cache, &*stage.host);
        keep::spare_parts(&self.prescan.orphans, &self.inventory, &mut view, &finder);
        subscribers::resolve_wildcards(&self.prescan.orphans, &mut self.inventory.record);
        let mut judgement = self.judge(&mut view, &finder);
        if phase == Phase::Last {
            self.subscribers.dropped = core::mem::take(&mut judgement.subscribers);
        }
        let missing_fact = self.inputs.missing_fact(run);
        if let (Some(fact), None) = (&missing_fact, &self.inventory.scope.key) {
            // Without the key, no run may fail for a block that only seems dropped.
            let reason = format!("the fact {fact} is missing. Give it any value");
            let all = judgement.retired.drain(..);
            let staying = Vec::from_iter(all.map(|thing| (thing.entry.id(), reason.clone())));
            warn_of_staying(&staying, stage);
            return Vec::new();
        }
        let waits = |thing: &mut Dropped| {
            (phase == Phase::First || view.failed_login.is_some()) && thing.is_login(&finder)
        };
        let waiting: Vec<Dropped> = judgement.retired.extract_if(.., waits).collect();
        for Dropped { entry, found } in &judgement.retired {
            for text in found.texts.iter().filter(|_| entry.is_secret) {
                finder.host.add_private(&Value::from(&**text));
                stage.session.private.add(text);
            }
            if found.is_whole_file {
                view.site.retired_files.add(&entry.name);
            }
        }
        let (fact, inventory) = (missing_fact.as_deref(), &mut self.inventory);
        let resources =
            (self.retirements).begin(phase, &mut judgement, fact, inventory, &view, &finder);
        // While a fact is missing, nothing is known to be dropped.
        if phase == Phase::Last && missing_fact.is_none() {
            let failed = view.failed_login.unwrap_or_default();
            for thing in &waiting {
                let reason = format!("it is retired by the next run in which {failed} succeeds");
                judgement.stays(&thing.entry, reason);
            }
            self.conclude(judgement, stage);
        }
        // A large site's view takes much memory, and only serves entries that still wait.
        if !self.has_open_orphan() && self.prescan.links.is_empty() {
            self.views.last = None;
        }
        if self.inventory.is_real {
            (self.subscribers).expect(phase, self.retirements.expected(), stage);
        }
        self.save_early(stage);
        resources
    }

    fn judge(&self, view: &mut View, finder: &Finder<'_>) -> Judgement {
        let judge = Judge {
            inventory: &self.inventory,
            prescan: &self.prescan,
            has_failure: self.progress.has_failure,
            missing_variables: self.inputs.missing_variables(&self.inventory),
            view,
            finder,
        };
        judge.judge()
    }

    fn has_open_orphan(&self) -> bool {
        let mut slots = self.prescan.orphans.iter();
        slots.any(|slot| self.inventory.record.is_open(*slot))
    }

    /// Warns of what stays after the last phase, and forgets what needs no further judgement.
    fn conclude(&mut self, judgement: Judgement, stage: &mut Stage<'_>) {
        warn_of_staying(&judgement.staying, stage);
        for title in judgement.empty_copies.iter() {
            let text = &format!(
                "the source of {title} has no file, so no copied file below it is retired. To \
                 retire them, remove that resource"
            );
            stage.observer.note(&Note::Warning { title, text });
        }
        for entry in judgement.released {
            self.inventory.release(entry);
        }
    }

    /// Warns that a role cannot be read, if that keeps an own thing from being judged.
    fn warn_of_unread_role(&self, view: &mut View, stage: &mut Stage<'_>) {
        let mut orphans = self.inventory.record.open(&self.prescan.orphans);
        if let Some(title) = &self.progress.unread_role
            && orphans.any(|entry| entry.is_own)
        {
            let finder = Finder::new(&stage.session.cache, &*stage.host);
            let logins = self.judge(view, &finder).open_logins(&finder);
            let logins = stage.private().hide(&logins).into_owned();
            let text = &format!("nothing is retired, since {title} cannot be read{logins}");
            stage.observer.note(&Note::Warning { title, text });
        }
    }
}

/// Warns once for each resource and reason.
fn warn_of_staying(staying: &[(String, String)], stage: &mut Stage<'_>) {
    let (private, mut given) = (stage.private(), NameSet::default());
    for (id, reason) in staying.iter().rev() {
        let (title, text) = (
            &*private.hide(id),
            format!("{id} is no longer managed, and stays: {reason}"),
        );
        if given.insert(text.as_str().into()) {
            let text = &private.hide(&text);
            stage.observer.note(&Note::Warning { title, text });
        }
    }
}
