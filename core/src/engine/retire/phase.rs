//! Turns dropped things into ordinary resources, and runs these before the first resource of the
//! site, or after its last.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use super::judge::Judgement;
use super::{Retiring, View, with_state};
use crate::engine::{Event, Note, Plan, Run, Session, Stage, Tally, apply};
use crate::error::{Error, Result};
use crate::render::{Env, World};
use crate::resource::retire::{Dropped, Entry, Finder, Logins, Table};
use crate::resource::system::manifests::address;
use crate::resource::{Planned, Ready, Reference};
use crate::value::{Map, NameMap, NameSet, Value};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::engine) enum Phase {
    /// Before the first resource, so that the new things find their ports and names free.
    First,
    /// After the last resource, when the new logins are there.
    Last,
}

/// A retirement that is about to run.
#[derive(Debug)]
pub(super) struct Running {
    phase: Phase,
    entries: Vec<Entry>,
    /// What the record remembers of the things that outlast it.
    retired: Vec<Entry>,
    /// The lines that the record had for the entries, once the retirement has succeeded.
    old_lines: Vec<String>,
    /// Why its step must fail.
    refusal: Option<Error>,
}

/// Runs the retirements of a phase. After the last, also refreshes the dropped ssh servers.
/// Breaks if a failure or a signal ends the run.
pub(in crate::engine) fn retire(
    phase: Phase,
    plan: &Plan,
    run: &Run,
    tally: &mut Tally,
    stage: &mut Stage<'_>,
) -> ControlFlow<()> {
    let resources = with_state(stage, |state, stage| state.prepare(phase, run, stage));
    take(resources, plan, run, tally, stage)?;
    let refreshes = with_state(stage, |state, stage| state.refresh_dropped(&*stage.host));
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
    if !resource.common.is_retirement {
        let finder = Finder::new(&stage.session.cache, &*stage.host);
        return state.require_no_old_link(resource, &finder);
    }
    let running = state.running.get(&Arc::as_ptr(&resource.common).addr());
    let refusal = running.and_then(|running| running.refusal.as_ref());
    refusal.map_or(Ok(()), |error| Err(error.copy()))
}

/// Puts the things of a retirement back into the record, if it fails at the end of the run.
pub(in crate::engine) fn note_late_failure(resource: &Ready, session: &mut Session) {
    if let Some(state) = session.retiring.get_mut()
        && let Some(running) = state.running.get(&Arc::as_ptr(&resource.common).addr())
    {
        let lines = running.old_lines.iter();
        for entry in lines.filter_map(|line| Entry::parse(line)) {
            state.record.put(&entry);
        }
    }
}

impl Retiring {
    /// Judges the entries, and returns the resources of the phase.
    fn prepare(&mut self, phase: Phase, run: &Run, stage: &mut Stage<'_>) -> Vec<Planned> {
        let view = match phase {
            Phase::First => self.early.take(),
            Phase::Last => self.view.take(),
        };
        // After a signal, a role may have left resources out.
        let is_needed =
            |_: &View| self.open_slots().next().is_some() && stage.host.stop_requested().is_none();
        let Some(mut view) = view.filter(is_needed) else {
            return Vec::new();
        };
        let cache = stage.session.cache.clone();
        let finder = Finder::new(&cache, &*stage.host);
        if let Some(title) = &self.gap {
            let mut entries = self.open_slots().filter_map(|slot| self.record.entry(slot));
            if entries.any(|entry| entry.is_own) {
                let logins = self.judge(&mut view, &finder).open_logins(&finder);
                let logins = stage.private().hide(&logins).into_owned();
                let text = &format!("nothing is retired, since {title} cannot be read{logins}");
                stage.observer.note(&Note::Warning { title, text });
            }
            return Vec::new();
        }
        self.spare_kept(&mut view, &finder);
        self.resolve_wildcards();
        let mut judgement = self.judge(&mut view, &finder);
        if phase == Phase::Last {
            self.refreshes.dropped = core::mem::take(&mut judgement.subscribers);
        }
        let missing_fact = self.missing_fact(run);
        if let (Some(fact), None) = (&missing_fact, &self.reach.key) {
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
        for thing in judgement.retired.iter().filter(|it| it.entry.is_secret) {
            for text in &thing.found.texts {
                finder.host.add_private(&Value::from(&**text));
                stage.session.private.add(text);
            }
        }
        let files = judgement
            .retired
            .iter()
            .filter(|thing| thing.found.is_whole_file);
        view.site.retired_files = files.map(|thing| (*thing.entry.name).into()).collect();
        let resources = self.build(
            phase,
            &mut judgement,
            missing_fact.as_deref(),
            &view,
            &finder,
        );
        // While a fact is missing, nothing is known to be dropped.
        if phase == Phase::Last && missing_fact.is_none() {
            let failed = view.failed_login.unwrap_or_default();
            for thing in &waiting {
                let reason = format!("it is retired by the next run in which {failed} succeeds");
                judgement.staying.push((thing.entry.id(), reason));
            }
            warn_of_staying(&judgement.staying, stage);
            judgement
                .released
                .into_iter()
                .for_each(|entry| self.release(entry));
        }
        // A large site's view takes much memory, and only serves entries that still wait.
        if self.open_slots().next().is_none() && self.ahead.links.is_empty() {
            self.view = None;
        }
        self.save_early(stage);
        resources
    }

    /// Builds the resources for the things to retire.
    fn build(
        &mut self,
        phase: Phase,
        judgement: &mut Judgement,
        missing_fact: Option<&str>,
        view: &View,
        finder: &Finder<'_>,
    ) -> Vec<Planned> {
        self.running.clear();
        let (mut resources, mut logins) = (Vec::new(), None);
        let mut services = NameMap::<Vec<Reference>>::default();
        for things in groups(core::mem::take(&mut judgement.retired)) {
            let [thing, others @ ..] = &*things else {
                continue;
            };
            let built =
                (Table::named(&thing.entry.kind).retirement)(thing, others, &view.site, finder);
            let mut resource = match built {
                Ok(resource) => resource,
                Err(error) => {
                    let reason = format!("it cannot be retired: {error}");
                    judgement.staying.push((thing.entry.id(), reason));
                    continue;
                }
            };
            let refusal = match missing_fact {
                Some(fact) => Some(Error::invalid(format!(
                    "the fact {fact} is missing, and the last run had it"
                ))),
                None => {
                    let logins =
                        logins.get_or_insert_with(|| Logins::read(finder, view.gains_login));
                    match guard(logins, &resource, thing, finder) {
                        // A resource of the run may open another way in.
                        Err(_) if phase == Phase::First => continue,
                        Err(error) if self.reach.key.is_some() => {
                            Some(error.with_hint("`retire.keep` lets it stay"))
                        }
                        result => result.err(),
                    }
                }
            };
            // A service that still runs could not be stopped without its unit or script.
            if resource.kind.interaction.restarts {
                for path in &thing.found.needs {
                    services
                        .or_default(path)
                        .extend(Reference::parse(resource.id()));
                }
            } else if let Some(services) = services
                .get(&thing.entry.name)
                .filter(|_| refusal.is_none())
            {
                Arc::make_mut(&mut resource.common)
                    .require
                    .clone_from(services);
            }
            let lasting = things.iter().filter(|it| it.found.outlasts_retirement);
            let retired = lasting.map(|thing| thing.entry.to_retired()).collect();
            let entries: Vec<Entry> = things.into_iter().map(|thing| thing.entry).collect();
            self.begin_retirement(
                &resource,
                Running {
                    phase,
                    entries,
                    retired,
                    old_lines: Vec::new(),
                    refusal,
                },
            );
            resources.push(resource);
        }
        resources
    }

    fn begin_retirement(&mut self, resource: &Planned, running: Running) {
        for entry in &running.entries {
            if let Some(slot) = self.record.find(&entry.identity()) {
                self.record.slot(slot).is_tried = true;
            }
            if running.refusal.is_none() {
                self.expect_refreshes(&entry.subscribers);
            }
        }
        self.running.insert(address(resource), running);
    }

    /// Takes the things of a retirement out of the record, if it has succeeded.
    pub(super) fn end_retirement(&mut self, resource: &Planned, event: &Event) {
        let running = self.running.get_mut(&address(resource));
        let Some(running) = running.filter(|_| !event.outcome.failed && !event.outcome.skipped)
        else {
            return;
        };
        let (phase, retired) = (running.phase, core::mem::take(&mut running.retired));
        running.old_lines = running.entries.iter().map(Entry::to_line).collect();
        for entry in core::mem::take(&mut running.entries) {
            if event.outcome.changed {
                (self.refreshes).add(&entry.subscribers, &resource.id(), phase);
            }
            self.release(entry);
        }
        for entry in &retired {
            self.record.put(entry);
        }
    }
}

/// The things that one resource retires, for each resource.
fn groups(things: Vec<Dropped>) -> Vec<Vec<Dropped>> {
    let mut groups: Vec<Vec<Dropped>> = Vec::new();
    for thing in things {
        let Entry { kind, name, .. } = &thing.entry;
        let is_same = |first: &Dropped| first.entry.kind == *kind && first.entry.name == *name;
        match groups.last_mut() {
            Some(group) if Table::named(kind).joins && group.first().is_some_and(is_same) => {
                group.push(thing);
            }
            _ => groups.push([thing].into()),
        }
    }
    groups
}

/// Fails if a retirement would lock somebody out, or if that cannot be told.
fn guard(
    logins: &mut Result<Logins<'_>>,
    resource: &Planned,
    thing: &Dropped,
    finder: &Finder<'_>,
) -> Result<()> {
    let logins = match logins {
        Ok(logins) => logins,
        Err(error) if thing.is_login(finder) => return Err(error.copy()),
        Err(_) => return Ok(()),
    };
    let world = World::new(Value::Null, Value::Null, Map::new());
    let ready = resource.resolve(&Env::new(&world, finder.host))?;
    logins.retire(&ready, &thing.entry.name, thing.found.is_whole_file)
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
