//! Removes what a site has created and no longer names, if its top manifest has `retire`. A mesh does
//! the same for its blocks without that key.
//!
//! ```text
//! begin      reads the record, and looks ahead for the entries that nothing names    record, survey
//! first      retires the dropped things, if all resources are known                  judge, phase
//! note       lists the things of each resource after its turn                        marks
//! last       retires logins and what had to wait, and warns of what stays            judge, phase
//! end        saves the record
//! ```
//!
//! A run in which every entry is named does nothing else. `refreshes` makes services follow a
//! retirement, and `facts` holds all retirements while a fact is missing. What differs between the
//! types is in `resource::retire`.

mod facts;
mod judge;
mod marks;
mod phase;
mod reach;
mod record;
mod refreshes;
mod survey;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

pub use self::facts::{may_retire, recorded_facts};
pub(super) use self::marks::{before_change, before_step, enter_role, leave_role, note};
pub(super) use self::phase::{Phase, require_allowed, retire};
pub(super) use self::reach::Reach;
pub use self::reach::has_mesh_blocks;
use self::record::{Fault, Record};
use self::refreshes::Refreshes;
pub(super) use self::refreshes::{causes, end_refresh, has_late_refresh, is_late, may_be_late};
use self::survey::{Moment, Seen, Survey};
use super::{Note, Plan, Run, Stage, precheck};
use crate::error::{Error, Result};
use crate::manifest::Retire;
use crate::need;
use crate::resource::retire::{Entry, Lister, Origin, Site, Table, start_of_lines};
use crate::resource::things::{Detail, Mark, Things, path_key};
use crate::resource::{Ready, Type};
use crate::roster::is_of_mesh;
use crate::text::secret::Secrets;
use crate::value::Map;

/// The state of a run that retires.
#[derive(Debug)]
pub(super) struct Retiring {
    reach: Reach,
    /// Whether the run may change the machine, and so the record.
    is_real: bool,
    /// Whether all resources are selected.
    is_whole: bool,
    record: Record,
    /// The slots of the site's things that no resource was known to name before the run.
    unforeseen: Vec<usize>,
    /// Whether a role was unknown before the run.
    has_late_roles: bool,
    /// The survey for the first phase, if any thing may be dropped.
    early: Option<View>,
    /// The resources that have had their turn, if any thing may be dropped.
    view: Option<View>,
    /// The first role whose resources the run has not learnt.
    gap: Option<String>,
    /// Whether a resource has failed, or was skipped for `require`.
    has_failure: bool,
    /// Whether the latest `apply` has begun its manifest.
    has_role_run: bool,
    /// What the changes that are not yet reported do to their things, by identity.
    origins: BTreeMap<String, Origin>,
    /// The retirements of the current phase, by the address of their resource.
    running: BTreeMap<usize, phase::Running>,
    /// The facts that the last run had, and this one lacks.
    vanished: Vec<Entry>,
    refreshes: Refreshes,
    saves: Saves,
}

/// What some resources name and cover, and what they have done to the logins.
#[derive(Default)]
struct View {
    site: Site,
    /// The lines that the record has already, so that their patterns replace no other line.
    settled: Things,
    /// The first resource for a login that has failed, or was skipped for `require`.
    failed_login: Option<String>,
    /// Whether a dry run has left out a new key or password.
    gains_login: bool,
}

impl core::fmt::Debug for View {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("View")
    }
}

#[derive(Debug, Default)]
struct Saves {
    count: usize,
    /// The number of marks and digests that are not saved.
    waiting: usize,
    is_in_journal: bool,
}

/// Reads the record before the first resource of a run, if the run retires anything.
pub(super) fn begin(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    need!("retire", ());
    stage.session.retiring.take();
    let source = plan.world.slips.manifest.as_ref();
    let is_mesh = source.is_some_and(|(source, _)| is_of_mesh(source));
    if (plan.retire.get().is_none() && !is_mesh) || run.mode.health_only {
        return;
    }
    let Some(record) = load(plan, stage) else {
        return;
    };
    let mut state = Retiring {
        reach: Reach {
            key: plan.retire.get().map(|key| at_home(key, plan, stage)),
            is_mesh,
        },
        is_real: run.mode.changes(),
        is_whole: !stage.session.selection.is_partial(),
        record,
        unforeseen: Vec::new(),
        has_late_roles: false,
        early: None,
        view: None,
        gap: None,
        has_failure: false,
        has_role_run: false,
        origins: BTreeMap::new(),
        running: BTreeMap::new(),
        vanished: Vec::new(),
        refreshes: Refreshes::new(),
        saves: Saves::default(),
    };
    if state.reach.key.is_some() || state.record.len() > 0 {
        state.look_ahead(plan, run, stage);
    }
    stage.session.retiring.set(Box::new(state));
}

/// Saves the record after the last resource. `is_complete` says that the run has reached its end.
pub(super) fn end(is_complete: bool, run: &Run, stage: &mut Stage<'_>) {
    with_state(stage, |state, stage| {
        let has_seen_all = is_complete
            && state.is_whole
            && !state.has_failure
            && state.gap.is_none()
            && stage.host.stop_requested().is_none();
        state.end_refreshes(has_seen_all);
        if has_seen_all {
            state.forget_unread_facts(run);
        }
        if let Err(error) = state.save(stage) {
            let error = error.doing("the record for `retire` is not saved");
            stage.observer.note(&Note::Fault(&error));
        }
    });
    stage.session.retiring.take();
}

/// Lends out the state, if the run has one.
fn with_state<T>(
    stage: &mut Stage<'_>,
    work: impl FnOnce(&mut Retiring, &mut Stage<'_>) -> T,
) -> Option<T> {
    let mut state = stage.session.retiring.take()?;
    let result = work(&mut state, stage);
    stage.session.retiring.set(state);
    Some(result)
}

/// Reads the record, or warns that it cannot be used.
fn load(plan: &Plan, stage: &mut Stage<'_>) -> Option<Record> {
    let error = match record::path(&*stage.host) {
        Some(path) => match Record::read(&path, &*stage.host) {
            Ok(record) => return Some(record),
            Err(Fault::Damaged) => return Some(replace_damaged(&path, stage)),
            Err(Fault::Unusable(error)) => error,
        },
        None if plan.retire.get().is_none() => return None,
        None => Error::invalid("this user has no state directory"),
    };
    let error = error.doing("nothing is recorded or retired");
    stage.observer.note(&Note::Fault(&error));
    None
}

fn replace_damaged(path: &str, stage: &mut Stage<'_>) -> Record {
    let text = format!("{path} is damaged, so nothing is retired, and a new record begins");
    stage.observer.note(&Note::Fault(&Error::invalid(text)));
    Record::replacing(path)
}

/// The key with `~` expanded in its patterns, as in the names of resources.
fn at_home(key: &Retire, plan: &Plan, stage: &Stage<'_>) -> Retire {
    let (env, mut key) = (plan.env(&*stage.host), key.clone());
    for pattern in key.keep.iter_mut().chain(&mut key.adopt) {
        if let Some((kind, name)) = pattern.split_once('#')
            && let Some(path) = env.at_home(name)
        {
            *pattern = [kind, "#", &path].concat();
        }
    }
    key
}

impl Retiring {
    /// Finds the entries that no resource is known to name, and the services that are new.
    fn look_ahead(&mut self, plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
        precheck::keep_results(plan, run, stage);
        let (private, mut new, mut has_subscribers) = (stage.private(), Vec::new(), false);
        let record = &mut self.record;
        let receive = &mut |seen: Seen<'_>| {
            let Seen::Resource {
                ready,
                detail,
                will_run,
            } = seen
            else {
                return;
            };
            has_subscribers |=
                ready.kind.interaction.restarts && !ready.common.subscribe.is_empty();
            let is_recorded = foresee(ready, detail, record, &private);
            if will_run && !is_recorded && Table::named(ready.kind.name).is_observed_first {
                new.push(ready.clone());
            }
        };
        let mut survey = Survey::new(Moment::Glance, stage, receive);
        survey.manifest(plan, run, true);
        self.has_late_roles = survey.gap.is_some();

        if self.find_unforeseen().is_none() {
            self.record = replace_damaged(&self.record.path, stage);
            self.unforeseen.clear();
        }
        if self.is_whole && !self.unforeseen.is_empty() {
            self.view.insert(View::default()).site.is_after_run = true;
            if !self.has_late_roles {
                self.early = self.survey_early(plan, run, stage);
            }
        }
        self.refreshes.has_subscribers = has_subscribers || self.has_late_roles;
        self.begin_refreshes();
        self.record_facts(stage.session);
        for resource in &new {
            self.observe_first(resource, stage);
        }
    }

    /// Lists the site's things that no resource is known to name, and gives them the marks of `keep`
    /// and `adopt`. `None` if the record turns out to be damaged.
    fn find_unforeseen(&mut self) -> Option<()> {
        for slot in 0..self.record.len() {
            if self.record.slot(slot).is_foreseen {
                continue;
            }
            let mut entry = self.record.entry(slot)?;
            if self.reach.has(&entry) && is_thing(&entry) {
                self.unforeseen.push(slot);
                if let Some(mark) = self.reach.mark_of_entry(&entry) {
                    entry.is_own = mark;
                    self.record.put(&entry);
                }
            }
        }
        Some(())
    }

    /// All that the resources name and cover, if that is known before the run.
    fn survey_early(&mut self, plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> Option<View> {
        let (private, mut view, record) = (stage.private(), View::default(), &mut self.record);
        let receive = &mut |seen: Seen<'_>| match seen {
            Seen::Resource { ready, detail, .. } => {
                let is_recorded = foresee(ready, detail, record, &private);
                view.add(ready, detail, is_recorded, stage);
            }
            Seen::Path(path) => view.add_unknown(path),
        };
        let mut survey = Survey::new(Moment::Early, stage, receive);
        survey.manifest(plan, run, true);
        survey.gap.is_none().then_some(view)
    }

    /// The site's entries of a kind that is not a type.
    pub(super) fn entries_of(&self, kind: &str) -> Vec<Entry> {
        let start = start_of_lines(kind, None);
        let slots = self.record.starting_with(&start);
        let entries = slots.filter_map(|slot| self.record.entry(slot));
        entries.filter(|entry| self.reach.has(entry)).collect()
    }

    /// Gives the site an entry of such a kind.
    pub(super) fn claim(&mut self, kind: &str, name: &str) {
        let new = Entry::new(kind, name, &[]);
        let slot = self.record.find(&new.identity());
        let mut entry = slot.and_then(|slot| self.record.entry(slot)).unwrap_or(new);
        entry.add_site(self.reach.site());
        self.record.put(&entry);
    }

    /// Takes the run's sites from an entry, which goes with its last site.
    fn release(&mut self, mut entry: Entry) {
        entry.sites.retain(|site| !self.reach.has_site(site));
        self.record.put(&entry);
    }

    /// Saves the record if that is due before a step that may take long, or end the run.
    fn save_early(&mut self, stage: &mut Stage<'_>) {
        let Saves { count, waiting, .. } = self.saves;
        // Each save writes all lines, so a long run must not save after each resource.
        let is_due = waiting > 0 && (count < FREE_SAVES || waiting * 8 >= self.record.len());
        // A journal that has no change yet could not take the new record back.
        let recorder = &stage.session.recorder;
        if is_due && (recorder.policy.is_none() || recorder.changes > 0) {
            // An error is reported at the end, if the record cannot be saved then either.
            let _ = self.save(stage);
        }
    }

    fn save(&mut self, stage: &mut Stage<'_>) -> Result<()> {
        if !self.is_real {
            return Ok(());
        }
        (self.saves.count, self.saves.waiting) = (self.saves.count + 1, 0);
        let host = &mut *stage.host;
        if let Some(text) = self.record.changed_text(host)? {
            host.make_writable()?;
            let is_first = stage.session.recorder.changes > 0 && !self.saves.is_in_journal;
            let journal = host.journal().filter(|_| is_first);
            if let Some(journal) = &journal {
                let mut entry = Map::new();
                entry.insert("resource", ["file#", &self.record.path].concat());
                journal.add(&entry.into(), false)?;
            }
            let written = host.write_state(&self.record.path, text.as_bytes());
            if let Some(journal) = journal {
                journal.end_turn();
                self.saves.is_in_journal = written.is_ok();
            }
            written?;
        }
        self.record.set_saved();
        Ok(())
    }
}

impl View {
    /// Adds a resource. `is_recorded` says that the record has all its things.
    fn add(&mut self, resource: &Ready, detail: Detail, is_recorded: bool, stage: &Stage<'_>) {
        self.site
            .add(resource, detail, &stage.session.cache, &*stage.host);
        if is_recorded && resource.kind.interaction.is_part {
            self.settled.add_marks(resource, detail, &*stage.host);
        }
    }

    fn add_unknown(&mut self, path: &str) {
        self.site.things.mark(&path_key(path), &[Mark::Unknown]);
    }
}

/// Notes that a later resource names its things. Returns whether the record has them all.
fn foresee(resource: &Ready, detail: Detail, record: &mut Record, private: &Secrets) -> bool {
    let mut is_recorded = true;
    Lister::list(
        resource,
        detail,
        None,
        private,
        &mut |thing| match record.find(&thing.identity()) {
            Some(slot) => record.slot(slot).is_foreseen = true,
            None => is_recorded = false,
        },
    );
    is_recorded
}

/// Whether an entry is a thing, and not a fact or a refresh.
fn is_thing(entry: &Entry) -> bool {
    Type::from_name(&entry.kind).is_some()
}

/// The number of saves in a run before each must be worth its cost.
const FREE_SAVES: usize = 32;
