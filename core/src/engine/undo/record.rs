//! Writes journal entries during a run, and reports the changes that cannot be undone.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Policy;
use super::network::Snapshot;
use super::new_files::NewFiles;
use super::untried::Uses;
use crate::engine::{Plan, Run, Session, Stage, control, session};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::boot;
use crate::resource::undo::{Step, Undo, texts};
use crate::resource::{Common, Ready, RunCache, access, edits, rollback};
use crate::text::secret::{Secrets, hide_credentials};
use crate::value::Map;

/// The state that a session keeps for writing the journal.
#[derive(Debug, Default)]
pub(in crate::engine) struct Recorder {
    pub(in crate::engine) policy: Option<Policy>,
    /// The journal names of the `apply` resources that enclose the current resource.
    pub(in crate::engine) within: Vec<String>,
    pub(in crate::engine) names: Names,
    /// Whether the current resource has had a turn before.
    pub(in crate::engine) is_second_turn: bool,
    new_files: NewFiles,
    pub(super) uses: Uses,
    pub(super) has_commands: bool,
    pub(super) needs_ccm_at_boot: bool,
    /// How many changes this session has put into the journal.
    pub(in crate::engine) changes: u64,
    /// Whether the trial has already tried to take a network snapshot.
    has_snapshot: bool,
    /// Whether the running ssh servers have been recorded in the trial's journal.
    has_servers: bool,
    /// Why the network state could not be saved completely. Cleared once the reason has been
    /// reported.
    gap: Option<String>,
    /// The changes so far that cannot be undone, each with its reason.
    pub(in crate::engine) irreversible: Vec<String>,
}

/// The names and the subscriptions of the current resource, in the form that the journal stores.
#[derive(Debug, Default)]
pub(in crate::engine) struct Names {
    own: Vec<String>,
    follows: Vec<String>,
}

impl Names {
    pub(in crate::engine) fn of(resource: &Ready, session: &Session) -> Self {
        Self {
            own: session.journal_names(resource.kind.name, &resource.common),
            follows: follows(
                &resource.common,
                resource.reboots(),
                &session::Names::default(),
                session,
            ),
        }
    }
}

impl Recorder {
    pub(in crate::engine) fn is_trial(&self) -> bool {
        matches!(self.policy, Some(Policy::Trial | Policy::RiskyTrial))
    }

    pub(in crate::engine) fn is_reversible_only(&self) -> bool {
        self.policy == Some(Policy::Trial)
    }

    /// Makes `resource` the current resource before it is applied: notes its names, its files, and
    /// which of these files do not exist yet.
    pub(in crate::engine) fn look_at(
        &mut self,
        resource: &Ready,
        names: Names,
        cache: &RunCache,
        host: &dyn Host,
    ) {
        self.names = names;
        let writes = resource.writes(cache, host);
        self.uses.look_at(&writes);
        self.new_files
            .add(resource, &writes, (&self.names.own, &self.within), host);
    }

    /// Records how to undo a change. A dry run only notes whether the change is irreversible.
    /// Returns a warning for the user, if there is one.
    ///
    /// # Errors
    /// When the change must not be made.
    pub(in crate::engine) fn before_change(
        &mut self,
        resource: &Ready,
        mut undo: Undo,
        is_dry: bool,
        private: &Secrets,
        host: &dyn Host,
    ) -> Result<Option<String>> {
        let is_trial = matches!(self.policy, Some(Policy::Trial | Policy::RiskyTrial));
        let id = private.hide(&hide_credentials(&resource.id())).into_owned();
        let mut warning = None;
        if is_trial && (undo.acts() || !is_dry) {
            self.save_network(is_dry, host)?;
            if self.policy == Some(Policy::RiskyTrial) {
                warning = self.gap.take();
            } else if let Some(gap) = self.gap.take_if(|_| undo.acts()) {
                warning = Some(self.accept(&id, &gap, is_dry)?);
            }
        }
        let irreversible = undo.irreversible.or(undo.doubt.filter(|_| is_trial));
        let is_repeated = matches!(undo.step, Some(Step::Refresh(_))) || undo.repeat.is_some();
        let has_new_files = is_repeated && self.new_files.are_all(&self.names.follows);
        if has_new_files && !is_trial && undo.repeat.is_none() {
            undo.doubt = Some(
                "the command has no `undo`, and would be rerun after all files that it \
                     subscribes to are removed",
            );
        }
        let own = match irreversible {
            Some(reason) => Some(self.accept(&id, reason, is_dry)?),
            None => undo.doubt.map(|it| format!("an undo may fail here: {it}")),
        };
        let mut all = self.names.own.clone();
        all.extend_from_slice(&self.within);
        if is_trial {
            self.uses
                .add((resource, &undo), (&id, &all), &self.names.follows, host);
        }
        let saves_etc = is_trial && access::command_line(resource).is_some();
        self.has_commands |= saves_etc;
        self.needs_ccm_at_boot |= super::boot::needs_ccm(&undo);
        if let Some(journal) = host.journal().filter(|_| !is_dry) {
            let mut entry = Map::new();
            entry.insert("resource", id);
            entry.insert("names", texts(&all));
            if let Some(reason) = irreversible {
                entry.insert("irreversible", reason);
            }
            if !undo.activations.is_empty() {
                entry.insert("activations", texts(&undo.activations));
            }
            let (acts, has_step) = (undo.acts(), undo.step.is_some());
            if is_trial && acts && !core::mem::replace(&mut self.has_servers, true) {
                entry.insert("servers", texts(&access::running_servers(host)));
            }
            for (key, is_set) in [
                ("acts", acts),
                ("new_files", has_new_files),
                ("second_turn", self.is_second_turn),
                ("has_secrets", !private.is_empty()),
            ] {
                if is_set {
                    entry.insert(key, true);
                }
            }
            for (key, step) in [("step", undo.step), ("repeat", undo.repeat)] {
                let Some(mut step) = step else { continue };
                if let Step::Revert(command) | Step::Refresh(command) = &mut step {
                    command.note_private(private);
                }
                entry.insert(key, step.to_value());
            }
            let is_watched = saves_etc && journal.watch_commands(irreversible.is_some());
            // Flush only if necessary: a watched command, or the first saved file, flushes the
            // entry too.
            let flush = (has_step || irreversible.is_some()) && !is_watched;
            journal.add(&entry.into(), flush)?;
            self.changes += 1;
        }
        Ok([warning, own]
            .into_iter()
            .flatten()
            .reduce(|a, b| a + "; " + &b))
    }

    /// Notes a change that cannot be undone, and returns the warning about it.
    ///
    /// # Errors
    /// When a trial does not accept the change.
    fn accept(&mut self, id: &str, reason: &str, is_dry: bool) -> Result<String> {
        self.irreversible.push(format!("{id}: {reason}"));
        let text = format!("this change cannot be undone: {reason}");
        if self.is_reversible_only() && !is_dry {
            return Err(Error::invalid(text).with_hint("--allow-irreversible accepts that"));
        }
        Ok(text)
    }

    /// Saves a network snapshot in the journal, once per run. A dry run only checks that a snapshot
    /// can be taken.
    fn save_network(&mut self, is_dry: bool, host: &dyn Host) -> Result<()> {
        // Take no snapshot before the boot has set up the network: an undo would take the whole
        // network down.
        if core::mem::replace(&mut self.has_snapshot, true) || boot::is_before_network(host) {
            return Ok(());
        }
        let Some(mut snapshot) = Snapshot::take(host) else {
            return Ok(());
        };
        // The snapshot needs no flush, since it is of no use after a power cut.
        if let Some(journal) = host.journal().filter(|_| !is_dry)
            && let Err(error) = journal.add(&snapshot.to_entry(), false)
        {
            snapshot.drop_firewall(&error);
            if journal.add(&snapshot.to_entry(), false).is_err() {
                snapshot = Snapshot::failed(&error);
                journal.add(&snapshot.to_entry(), false)?;
            }
        }
        self.gap = snapshot.gap();
        Ok(())
    }
}

/// Gives the current resource a further name in the journal. `removes` says whether its change
/// removes files that were there before.
pub(in crate::engine) fn add_name(name: &str, removes: bool, session: &mut Session) {
    for depth in 0..=session.depth() {
        let name = session.journal_name(name, depth);
        let recorder = &mut session.recorder;
        // The resource has no names if the run keeps no journal.
        if let Some(own) = recorder.names.own.first() {
            recorder.new_files.add_name(&name, own, removes);
            recorder.names.own.push(name);
        }
    }
}

/// Notes that the latest change has had no effect, so that it needs no undo step.
pub(in crate::engine) fn cancel(host: &dyn Host) {
    let mut entry = Map::new();
    entry.insert("unchanged", true);
    if let Some(journal) = host.journal() {
        // Ignore errors: without this entry, an undo merely runs an unnecessary step.
        let _ = journal.add(&entry.into(), false);
    }
}

/// Records that the files written next belong to the latest `changes` changes, and flushes the
/// journal.
///
/// # Errors
/// When the journal cannot be written. The files must not be written then.
pub(in crate::engine) fn before_common_write(changes: u64, host: &dyn Host) -> Result<()> {
    let mut entry = Map::new();
    entry.insert("common_write", changes);
    host.journal()
        .map_or(Ok(()), |journal| journal.add(&entry.into(), true))
}

/// Records that the batched write has failed, so that changes with no other effect need no undo
/// step.
pub(in crate::engine) fn cancel_common_write(host: &dyn Host) {
    let mut entry = Map::new();
    entry.insert("unwritten", true);
    if let Some(journal) = host.journal() {
        // Ignore errors: without this entry, an undo merely runs unnecessary steps.
        let _ = journal.add(&entry.into(), false);
    }
}

/// Records the running services of a manifest that subscribe to something. An undo restarts them
/// even if the run never reaches them, since they may have loaded the new files after a reboot.
pub(in crate::engine) fn announce_subscribers(plan: &Plan, run: &Run, stage: &Stage<'_>) {
    let host = &*stage.host;
    let Some(journal) = host.journal().filter(|_| run.mode.changes()) else {
        return;
    };
    let (env, mut earlier) = (plan.env(host), session::Names::default());
    for (index, resource) in plan.resources.iter().enumerate() {
        let common = &*resource.common;
        if !common.subscribe.is_empty()
            && resource.kind.interaction.restarts
            && let Some(ready) = control::resolve_if_managed(resource, &env)
            && let Some(step) = rollback::restart(&ready, &stage.session.cache, host)
        {
            let mut entry = Map::new();
            entry.insert("subscriber", resource.id());
            entry.insert(
                "follows",
                texts(&follows(common, false, &earlier, stage.session)),
            );
            entry.insert("place", place(index, stage.session));
            entry.insert("step", step.to_value());
            // A queued entry is written with the next change, and an unselected role makes none.
            if stage.session.selection.is_partial() && stage.session.recorder.changes > 0 {
                // Ignore errors: without this entry, the undo still restores the files.
                let _ = journal.add(&entry.into(), true);
                journal.end_turn();
            } else {
                journal.announce(entry.into());
            }
        }
        earlier.add(resource.kind.name, &common.name, common.alias.as_deref());
    }
}

/// Narrows the recorded subscriptions of a service when the run reaches it, since the child
/// manifests of its role are known by then. Until then, the subscriptions also match the same names
/// in other roles.
pub(in crate::engine) fn narrow_subscriber(resource: &Ready, session: &Session, host: &dyn Host) {
    let Recorder { names, changes, .. } = &session.recorder;
    if resource.kind.interaction.restarts
        && session.has_grandchildren()
        && let Some(journal) = host.journal()
    {
        let mut entry = Map::new();
        entry.insert("narrows", place(session.index, session));
        entry.insert("follows", texts(&names.follows));
        match changes {
            0 => journal.announce(entry.into()),
            // Ignore errors: without this entry, an undo merely restarts the service unnecessarily.
            _ => _ = journal.add(&entry.into(), false),
        }
    }
}

/// The journal key for the resource at `index` in the current manifest.
fn place(index: usize, session: &Session) -> String {
    session.journal_name(&format!("{index}"), session.depth())
}

/// A resource's subscriptions, in the form that the journal stores. `earlier` names the preceding
/// resources that have not run yet.
fn follows(
    common: &Common,
    reboots: bool,
    earlier: &session::Names,
    session: &Session,
) -> Vec<String> {
    let spell = |to: &str| session.journal_name(to, session.depth_after(earlier, to));
    edits::subscriptions(common, reboots)
        .iter()
        .map(|to| spell(to.as_str()))
        .collect()
}
