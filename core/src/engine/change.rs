//! Changes one resource, and updates the journal and the pending refreshes accordingly.

use alloc::format;
use alloc::vec::Vec;

use super::reboot::{Ending, Turn};
use super::session::{Refresh, find_later_subscribers};
use super::{
    Event, Note, Observer, Plan, Run, Session, Stage, announce, ineffective, mesh, pending, retire,
    undo,
};
use crate::error::{Lint, Result};
use crate::host::Host;
use crate::resource::programs::Tunnel;
use crate::resource::system::volatile;
use crate::resource::{
    Deltas, Listener, Ready, StepContext, StepOptions, StepResult, Undo, contents,
};
use crate::value::Text;

/// Brings a resource to the wanted state. In a dry run, finds the change that this needs.
pub(super) fn make(
    resource: &Ready,
    plan: &Plan,
    run: &Run,
    stage: &mut Stage<'_>,
    event: &Event,
    deltas: &mut Deltas,
) -> Result<StepResult> {
    retire::require_allowed(resource, stage)?;
    volatile::require_mounted(resource, &stage.session.cache, &*stage.host)?;
    announce::prepare(resource, event, run, stage)?;
    let mut refresh = before(resource, run, stage)?;
    let reboot = Turn::begin(resource, &mut refresh, plan, run, stage.session);
    let details = stage.session.keeps_events() || stage.observer.wants_status();
    let cache = stage.session.cache.clone();
    let mut change = Change {
        resource,
        plan,
        event,
        session: stage.session,
        observer: stage.observer,
        is_recorded: false,
        tunnel: Tunnel::of(&resource.common, &*stage.host),
        changes_contents: false,
        edits: Vec::new(),
    };
    if let Refresh::Later(Some(unwritten)) = &refresh {
        let title = event.title();
        change.warn(&format!(
            "the refresh of {title} is postponed until {unwritten} can be written"
        ));
    }
    let step = StepContext {
        options: StepOptions {
            refresh: matches!(refresh, Refresh::Yes { .. }),
            noop: run.mode.noop,
            noop_guards: run.mode.noop_guards,
            diff: run.mode.diff,
            has_later: change.session.has_later,
            is_in_dry_child: change.session.is_in_dry_child(),
        },
        causes: match &refresh {
            Refresh::Yes {
                causes,
                has_others: false,
            } => Some(causes),
            _ => None,
        },
        details,
        shows_private: change.session.shows_private,
        cache: &cache,
        deltas,
        listener: &mut change,
    };
    let result = resource.run_step(step, &mut *stage.host);
    // The guard of a command can change the machine too.
    if resource.kind.interaction.is_command
        || !result.as_ref().is_ok_and(|result| result.would.is_none())
    {
        plan.world.commands.forget();
    }
    let mut result = result?;
    let (tunnel, host) = (change.tunnel.take(), &mut *stage.host);
    for text in mesh::finish(resource, tunnel, run.mode.noop, &mut result, deltas, host)? {
        change.warn(&text);
    }
    if result.would.is_none() {
        if let Some(text) = change.session.missed_change(resource, run.mode.noop)
            && let Some(text) = resource.common.allowed.warning(Lint::OutsideChange, &text)
        {
            change.warn(&text);
        }
        change.cancel(&*stage.host);
    }
    if let Some(reboot) = reboot {
        match reboot.end(&result, stage)? {
            Ending::NotDue | Ending::Ordered => {}
            Ending::Unrecorded => refresh = Refresh::Later(None),
            Ending::UnderWay => (result.would, result.refreshed) = (None, false),
        }
    }
    if !matches!(refresh, Refresh::Later(_)) {
        after(resource, run, stage);
    }
    if let (true, Refresh::Yes { causes, .. }) = (result.refreshed, refresh) {
        deltas.explain(causes);
    }
    ineffective::note_turn(resource, &result, event, run, stage)?;
    Ok(result)
}

/// Prepares for a change: inspects the resource's files for the journal, and returns whether its
/// subscriptions require a refresh.
fn before(resource: &Ready, run: &Run, stage: &mut Stage<'_>) -> Result<Refresh> {
    stage.session.find_copied(resource, &*stage.host);
    find_later_subscribers(resource, run, stage)?;
    let refresh = stage.session.refresh(resource, run.mode.noop)?;
    if stage.session.recorder.policy.is_some() {
        let names = undo::record::Names::of(resource, stage.session);
        let Session {
            recorder, cache, ..
        } = stage.session;
        recorder.look_at(resource, names, cache, &*stage.host);
        undo::record::narrow_subscriber(resource, stage.session, &*stage.host);
    }
    Ok(refresh)
}

/// Clears the pending refresh of `resource`, unless its change was deferred to the end of the run.
fn after(resource: &Ready, run: &Run, stage: &mut Stage<'_>) {
    if run.mode.noop {
        // A dry run saves nothing, and must still show such a refresh only once.
        if !stage.session.is_in_dry_child() {
            stage.session.pending.settle(resource);
        }
    } else if !stage.session.cache.owes_command() {
        let saved = stage.session.pending.done(resource, &mut *stage.host);
        pending::warn(saved, stage.observer);
    }
}

/// Receives the callbacks of a resource while it makes its change.
struct Change<'a> {
    resource: &'a Ready,
    plan: &'a Plan,
    event: &'a Event,
    session: &'a mut Session,
    observer: &'a mut dyn Observer,
    /// Whether the journal has an entry for the change.
    is_recorded: bool,
    /// The interface of a mesh that follows the resource.
    tunnel: Option<Tunnel>,
    /// See [`contents::differ`].
    changes_contents: bool,
    /// See [`Session::edit_names`].
    edits: Vec<Text>,
}

impl Change<'_> {
    /// Records in the journal that the change has had no effect.
    fn cancel(&self, host: &dyn Host) {
        if self.is_recorded {
            undo::record::cancel(host);
        }
    }
}

impl Listener for Change<'_> {
    fn warn(&mut self, text: &str) {
        let title = &self.event.title();
        self.observer.note(&Note::Warning { title, text });
    }

    fn differs(&mut self, deltas: &Deltas, host: &dyn Host) {
        let name = contents::name(self.resource.kind, &self.resource.common);
        let name = name.filter(|_| contents::differ(deltas));
        self.changes_contents = name.is_some();
        if !self.event.noop {
            retire::note_differences(self.resource, deltas, self.session);
        }
        let keys = self.session.edit_keys(self.resource, deltas, host);
        self.edits = self.session.edit_names(self.resource, &keys);
        let removes = deltas.0.iter().any(|delta| delta.action == "remove");
        for name in name.iter().chain(&self.edits) {
            undo::record::add_name(name, removes, self.session);
        }
    }

    fn keeps_journal(&self) -> bool {
        // An undo neither reverts nor repeats a reboot.
        self.session.recorder.policy.is_some() && !self.resource.reboots()
    }

    fn record(&mut self, undo: Undo, host: &dyn Host) -> Result<()> {
        let (recorder, is_dry) = (&mut self.session.recorder, self.event.noop);
        let private = &self.session.private;
        let warning = recorder.before_change(self.resource, undo, is_dry, private, host)?;
        self.is_recorded = !is_dry;
        if let Some(text) = warning {
            self.warn(&text);
        }
        Ok(())
    }

    fn before_change(&mut self, host: &mut dyn Host) {
        if let Some(tunnel) = &mut self.tunnel {
            tunnel.save(host);
        }
        retire::before_change(self.resource, self.session, host);
        let saved = self.session.before_change(
            self.resource,
            self.changes_contents,
            &self.edits,
            self.plan,
            host,
        );
        pending::warn(saved, self.observer);
    }

    fn failed_without_effect(&mut self, host: &dyn Host) {
        self.cancel(host);
        self.session.pending.undo_change();
    }
}
