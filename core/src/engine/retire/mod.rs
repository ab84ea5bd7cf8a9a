//! Removes what a site has created and no longer names, if its top manifest has `retire`. A mesh does
//! the same for its blocks without that key.
//!
//! ```text
//! begin    reads the record, and finds the entries that nothing is going to name    record, ahead
//! first    retires the dropped things, if all resources are known                   judge, phase
//! note     updates the entries of each resource after its turn                      steps, marks
//! last     retires logins and what had to wait, and warns of what stays             judge, phase
//! end      writes the record, if it has changed                                     save
//! ```
//!
//! A run in which every entry is named skips both phases. `survey` evaluates resources outside of
//! their turn, `reach` knows the run's sites, `mesh` identifies the mesh, `keep` finds what is
//! kept, `refreshes` makes services follow a retirement, and `facts` holds retirements while a
//! fact or variable is missing. What differs between the types is in `resource::retire`.

mod ahead;
mod facts;
mod judge;
mod keep;
mod marks;
mod mesh;
mod phase;
mod reach;
mod record;
mod refreshes;
mod save;
mod steps;
mod survey;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use self::ahead::Ahead;
pub use self::facts::{may_retire, recorded_facts, recorded_variables};
pub use self::mesh::has_mesh_blocks;
pub(super) use self::phase::{Phase, note_late_failure, require_allowed, retire};
pub(super) use self::reach::Reach;
use self::record::{DAMAGED, Fault, Record};
use self::refreshes::Refreshes;
pub(super) use self::refreshes::{causes, end_refresh, has_late_refresh, is_late, may_be_late};
use self::save::Saves;
pub use self::save::{record_path, undo_record};
pub(super) use self::steps::{before_change, before_step, enter_role, leave_role, note};
use super::{Note, Plan, Run, Stage};
use crate::error::Error;
use crate::manifest::Retire;
use crate::parts;
use crate::resource::Ready;
use crate::resource::retire::{Entry, MESH, Origin, Site, start_of_lines};
use crate::resource::things::{Detail, Mark, Things, path_key};
use crate::roster::is_of_mesh;
use crate::value::{Map, NameSet};

/// The state of a run that retires.
#[derive(Debug)]
pub(super) struct Retiring {
    reach: Reach,
    /// Whether the run may change the machine, and so the record.
    is_real: bool,
    /// Whether all resources are selected.
    is_whole: bool,
    record: Record,
    ahead: Ahead,
    /// The survey for the first phase, if any thing may be dropped.
    early: Option<View>,
    /// The resources that have had their turn, if any thing may be dropped.
    view: Option<View>,
    /// The first role whose resources the run has not learnt.
    gap: Option<String>,
    /// Whether a resource has failed, or was skipped for `require`.
    has_failure: bool,
    /// Whether the run has changed a block.
    has_changed_block: bool,
    /// Whether the latest `apply` has begun its manifest.
    has_role_run: bool,
    /// What the changes that are not yet reported do to their things, by identity.
    origins: BTreeMap<String, Origin>,
    /// Why a digest of the current resource could not be taken.
    unreadable: Option<Error>,
    /// The retirements of the current phase, by the address of their resource.
    running: BTreeMap<usize, phase::Running>,
    /// The facts that the last run had, and this one lacks.
    vanished: Vec<Entry>,
    /// The run's `Environ`, which knows the variables that were read.
    environ: Map,
    refreshes: Refreshes,
    saves: Saves,
}

/// What some resources name and cover, and what they have done to the logins.
#[derive(Default)]
struct View {
    site: Site,
    /// The lines that the record has already, so that their patterns replace no other line.
    settled: Things,
    /// What the resources name and cover that have not run, and so have taken nothing over.
    idle: Things,
    /// The first resource for a login that has failed, or was skipped for `require`.
    failed_login: Option<String>,
    /// The real paths of the files whose resources have failed, in a mesh without the key.
    failed_files: NameSet,
    /// Whether a dry run has left out a new key or password.
    gains_login: bool,
}

impl core::fmt::Debug for View {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("View")
    }
}

/// Reads the record before the first resource of a run, if the run retires anything.
pub(super) fn begin(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    if const { !parts::has("retire") } {
        return;
    }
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
            mesh: is_mesh.then(|| mesh::site(run, stage.session)),
        },
        is_real: run.mode.changes(),
        is_whole: !stage.session.selection.is_partial(),
        record,
        ahead: Ahead::default(),
        early: None,
        view: None,
        gap: None,
        has_failure: false,
        has_changed_block: false,
        has_role_run: false,
        origins: BTreeMap::new(),
        unreadable: None,
        running: BTreeMap::new(),
        vanished: Vec::new(),
        environ: run.environ.clone(),
        refreshes: Refreshes::new(),
        saves: Saves::default(),
    };
    if state.reach.key.is_some() || state.record.len() > 0 {
        state.keep_real_paths(&stage.session.cache, &*stage.host);
        state.look_ahead(plan, run, stage);
        state.begin_refreshes();
        state.find_vanished_facts(stage.session);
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
        state.record_missing_variables();
        if has_seen_all {
            state.forget_unread_facts(run);
            state.report_other_meshes(stage);
        }
        if let Err(error) = state.save(stage) {
            let text = match state.reach.key {
                Some(_) => "the record for `retire` is not saved",
                None if state.has_changed_block => {
                    "the blocks of the mesh are not recorded, so they may stay when it drops them"
                }
                // Without the key, a machine may never have had a writable state directory.
                None => return,
            };
            stage.observer.note(&Note::Fault(&error.doing(text)));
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
    let error = error.doing(match plan.retire.get() {
        Some(_) => "nothing is recorded or retired",
        None => "the blocks that the mesh has dropped stay",
    });
    stage.observer.note(&Note::Fault(&error));
    None
}

fn replace_damaged(path: &str, stage: &mut Stage<'_>) -> Record {
    let text = format!(
        "{path} is damaged, so nothing is retired, and a new record begins. The old one goes to \
         {path}{DAMAGED}"
    );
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
    keep::with_clean_paths(key)
}

impl Retiring {
    /// The site's entries of a kind that is not a type.
    fn entries_of(&self, kind: &str) -> Vec<Entry> {
        let start = start_of_lines(kind, None);
        let slots = self.record.starting_with(&start);
        let entries = slots.filter_map(|slot| self.record.entry(slot));
        entries.filter(|entry| self.reach.has(entry)).collect()
    }

    /// Gives the site an entry of such a kind.
    fn claim(&mut self, kind: &str, name: &str) {
        let new = Entry::new(kind, name, &[]);
        let slot = self.record.find(&new.identity());
        let mut entry = slot.and_then(|slot| self.record.entry(slot)).unwrap_or(new);
        // A roster that has moved has left its blocks to its new site.
        let is_in_use = |site: &String| !site.starts_with(MESH) || self.has_blocks_of(site);
        entry.sites.retain(is_in_use);
        entry.add_site(self.reach.site());
        self.record.put(&entry);
    }

    /// Takes the run's sites from an entry, which goes with its last site.
    fn release(&mut self, mut entry: Entry) {
        entry.sites.retain(|site| !self.reach.has_site(site));
        self.record.put(&entry);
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
        (self.site.things).mark(&path_key(path), &[Mark::Unknown, Mark::Needed]);
    }
}
