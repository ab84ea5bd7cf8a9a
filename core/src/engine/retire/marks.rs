//! Follows the steps of a run: adds their things to the record, and marks those that they create.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::survey::{Moment, Seen, Survey};
use super::{Retiring, foresee, with_state};
use crate::engine::event::Properties;
use crate::engine::{Event, Note, Outcome, Plan, Run, Session, Stage, control};
use crate::host::Host;
use crate::resource::retire::{
    Claim, Entry, Finder, Listed, Lister, Origin, Table, is_for_login, opens_login,
};
use crate::resource::things::Detail;
use crate::resource::{Planned, Ready};

/// Prepares for the step of a resource, or for the transaction that it begins.
pub(in crate::engine) fn before_step(resource: &Planned, stage: &mut Stage<'_>) {
    let (kind, interaction) = (resource.kind, &resource.kind.interaction);
    with_state(stage, |state, stage| {
        if kind.name == "apply" {
            state.refreshes.enter_role();
        } else if interaction.is_command || interaction.restarts || kind.installs {
            state.save_early(stage);
        }
    });
}

/// Notes what the coming change of a resource does to its things.
pub(in crate::engine) fn before_change(resource: &Ready, session: &mut Session, host: &dyn Host) {
    let Some(state) = session.retiring.get_mut() else {
        return;
    };
    if Table::named(resource.kind.name).is_observed_first {
        return;
    }
    let finder = Finder::new(&session.cache, host);
    Lister::list(
        resource,
        Detail::All,
        Some(&finder),
        &session.private,
        &mut |thing| {
            if thing.origin != Origin::Found {
                // In a batch, several changes come before the first event.
                state
                    .origins
                    .entry(thing.identity())
                    .or_insert(thing.origin);
            }
        },
    );
}

/// Looks for the new services of a role that was unknown before the run.
pub(in crate::engine) fn enter_role(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    with_state(stage, |state, stage| {
        if !state.has_late_roles || !run.mode.changes() {
            return;
        }
        let private = stage.private();
        for resource in &plan.resources {
            if Table::named(resource.kind.name).is_observed_first
                && let env = plan.env(&*stage.host)
                && let Some(ready) = plan
                    .world
                    .early
                    .during(|| control::resolve_if_managed(resource, &env))
                && !foresee(&ready, Detail::All, &mut state.record, &private)
            {
                state.observe_first(&ready, stage);
            }
        }
    });
}

/// Ends a role, which has not reached the resources in `rest`.
pub(in crate::engine) fn leave_role(
    rest: &[Planned],
    plan: &Plan,
    run: &Run,
    stage: &mut Stage<'_>,
) {
    with_state(stage, |state, stage| {
        // Nothing is retired after a signal or before a reboot.
        let goes_on =
            || stage.host.stop_requested().is_none() && !stage.session.reboots.has_stopped;
        let rest = Some(rest).filter(|rest| !rest.is_empty() && goes_on());
        for resource in rest.unwrap_or_default() {
            state.add_unevaluated(resource, true, plan, run, stage);
        }
        state.has_role_run = true;
    });
}

/// Adds the things of a resource after its turn.
pub(in crate::engine) fn note(
    resource: &Planned,
    event: &Event,
    plan: &Plan,
    run: &Run,
    stage: &mut Stage<'_>,
) {
    with_state(stage, |state, stage| {
        let has_failed = event.outcome.failed || !event.unmet.is_empty();
        state.has_failure |= has_failed;
        let is_role = resource.kind.name == "apply";
        let mut slots = Vec::new();
        match &event.properties {
            _ if is_role && core::mem::take(&mut state.has_role_run) => {}
            _ if is_role && !event.outcome.skipped => {
                let id = resource.without(&stage.private()).id();
                state.gap.get_or_insert(id);
            }
            Some(Properties::Resolved(ready)) => {
                let outcome = run.mode.changes().then_some(event.outcome);
                slots = state.add(ready, Detail::All, outcome, has_failed, stage);
                if let Some(view) = state.view.as_mut().filter(|_| !state.is_real) {
                    view.gains_login |= event.outcome.changed
                        && !stage.session.is_in_dry_child()
                        && opens_login(ready, &stage.session.cache, &*stage.host);
                }
            }
            Some(Properties::Written(_)) | None => {
                state.add_unevaluated(resource, has_failed, plan, run, stage);
            }
        }
        if resource.common.is_retirement {
            state.end_retirement(resource, event);
        } else {
            state.note_subscriptions(resource, &slots, stage.session);
        }
    });
}

impl Retiring {
    /// Marks the things of a resource that are missing before the run.
    pub(super) fn observe_first(&mut self, resource: &Ready, stage: &mut Stage<'_>) {
        let (private, cache) = (stage.private(), stage.session.cache.clone());
        let finder = Finder::new(&cache, &*stage.host);
        let Some(site) = self
            .reach
            .key
            .as_ref()
            .filter(|_| self.is_real)
            .map(|key| key.site.clone())
        else {
            return;
        };
        Lister::list(
            resource,
            Detail::All,
            Some(&finder),
            &private,
            &mut |thing| {
                if thing.origin == Origin::Created && thing.reveals_secret {
                    // The resource warns at its turn.
                    self.origins.insert(thing.identity(), Origin::Created);
                } else if thing.origin == Origin::Created {
                    let mut entry = Entry::new(thing.kind, thing.name, thing.part);
                    entry.describe(&thing, &site);
                    entry.is_own = self.reach.mark(&thing).unwrap_or(true);
                    let slot = self.record.put(&entry);
                    self.record.slot(slot).is_foreseen = true;
                    self.saves.waiting += 1;
                }
            },
        );
    }

    /// Adds a resource that was not evaluated at its turn. The site names its things all the same,
    /// unless `control` rules that out for good.
    fn add_unevaluated(
        &mut self,
        resource: &Planned,
        has_failed: bool,
        plan: &Plan,
        run: &Run,
        stage: &mut Stage<'_>,
    ) {
        if self.view.is_none() {
            return;
        }
        let (mut found, mut paths) = (Vec::new(), Vec::<String>::new());
        let receive = &mut |seen: Seen<'_>| match seen {
            Seen::Resource { ready, detail, .. } => found.push((ready.clone(), detail)),
            Seen::Path(path) => paths.push(path.into()),
        };
        let mut survey = Survey::new(Moment::Turn, stage, receive);
        survey.resource(resource, None, plan, run, false);
        self.gap = self.gap.take().or(survey.gap);
        for (ready, detail) in &found {
            self.add(ready, *detail, None, has_failed, stage);
        }
        if let Some(view) = &mut self.view {
            paths.iter().for_each(|path| view.add_unknown(path));
            if has_failed && !paths.is_empty() {
                // An unknown path may be that of a login.
                view.failed_login.get_or_insert_with(|| resource.id());
            }
        }
    }

    /// Notes that a resource names its things, and returns their slots. With the `outcome` of a real
    /// step, also brings their entries up to date.
    fn add(
        &mut self,
        resource: &Ready,
        detail: Detail,
        outcome: Option<Outcome>,
        has_failed: bool,
        stage: &mut Stage<'_>,
    ) -> Vec<usize> {
        let (private, cache) = (stage.private(), stage.session.cache.clone());
        let finder = Finder::new(&cache, &*stage.host);
        let (mut slots, mut is_recorded, mut has_secret_name) = (Vec::new(), true, false);
        Lister::list(resource, detail, None, &private, &mut |thing| {
            let identity = thing.identity();
            let mut slot = self.record.find(&identity);
            if let Some(outcome) = outcome {
                let origin = self.origins.remove(&identity);
                if thing.reveals_secret {
                    has_secret_name |= origin == Some(Origin::Created)
                        || (thing.claim == Claim::Always && outcome.changed);
                } else if let Some(site) = self.reach.site_of(&thing, resource)
                    && (outcome.changed
                        || origin.is_some()
                        || !self.is_current(&thing, slot, &identity, site))
                {
                    let site = String::from(site);
                    slot = self
                        .update(&thing, slot, origin, outcome, &site, &finder)
                        .or(slot);
                }
            }
            is_recorded &= slot.is_some();
            slots.extend(slot);
        });
        if has_secret_name && self.reach.key.is_some() {
            let title = &*private.hide(&resource.id()).into_owned();
            let text = &format!("{title} has a secret in its name, so it is never retired");
            stage.observer.note(&Note::Warning { title, text });
        }
        if resource.common.is_retirement {
            return Vec::new();
        }
        for slot in &slots {
            self.record.slot(*slot).is_named = true;
        }
        if let Some(view) = &mut self.view {
            view.add(resource, detail, is_recorded, stage);
            if has_failed && is_for_login(resource, &cache, &*stage.host) {
                view.failed_login.get_or_insert_with(|| resource.id());
            }
        }
        slots
    }

    /// Whether the record needs no change for a thing that has not changed.
    fn is_current(
        &self,
        thing: &Listed<'_>,
        slot: Option<usize>,
        identity: &str,
        site: &str,
    ) -> bool {
        let rest = slot.and_then(|slot| self.record.line(slot).get(identity.len()..));
        thing.claim == Claim::Unchanged
            || rest.is_some_and(|rest| thing.is_described_by(rest, site, self.reach.mark(thing)))
    }

    /// Writes the entry of a thing after a real step. Returns its slot, unless nothing is written.
    fn update(
        &mut self,
        thing: &Listed<'_>,
        slot: Option<usize>,
        origin: Option<Origin>,
        outcome: Outcome,
        site: &str,
        finder: &Finder<'_>,
    ) -> Option<usize> {
        let old = slot.and_then(|slot| self.record.entry(slot));
        let (is_new, table) = (old.is_none(), Table::named(thing.kind));
        let mut entry = old.unwrap_or_else(|| Entry::new(thing.kind, thing.name, thing.part));
        if thing.claim != Claim::Unchanged {
            entry.describe(thing, site);
        } else if is_new {
            return None;
        }
        // A health check can fail after the change.
        let has_succeeded = outcome.changed || !outcome.failed;
        let is_there = || matches!((table.find)(&entry, finder), Ok(Some(_)));
        let is_created = self.creates(origin.as_ref(), &entry) && (has_succeeded || is_there());
        let was_edited = matches!(&origin, Some(Origin::Edits(before)) if *before != entry.digest)
            && slot.is_some_and(|slot| !self.record.slot(slot).has_new_digest);
        let is_written = is_new || is_created || (outcome.changed && !was_edited);
        if is_written {
            entry.digest = (table.digest)(&entry, finder).unwrap_or(Some(String::new()));
            // What a failed step has found is not the content of the site.
            if !has_succeeded && !is_created && entry.digest.is_some() {
                return None;
            }
        } else if was_edited {
            // The further changes of a batch must not hide the edit either.
            self.origins.extend(origin.map(|it| (entry.identity(), it)));
        }
        entry.is_own = self.reach.mark(thing).unwrap_or(entry.is_own || is_created);
        self.saves.waiting += usize::from(is_created || (is_new && entry.is_own));
        let slot = self.record.put(&entry);
        self.record.slot(slot).has_new_digest |= is_written;
        Some(slot)
    }

    /// Whether a change with this origin makes a thing the site's own.
    fn creates(&self, origin: Option<&Origin>, entry: &Entry) -> bool {
        match origin {
            Some(Origin::Created) => true,
            Some(Origin::Replaces(part)) => {
                let mut old = Entry::new(&entry.kind, &entry.name, &[]);
                old.part.clone_from(part);
                let slot = self.record.find(&old.identity());
                slot.and_then(|slot| self.record.entry(slot))
                    .is_some_and(|old| old.is_own)
            }
            Some(Origin::Found | Origin::Edits(_)) | None => false,
        }
    }
}
