//! Writes the entries of a journal while a run goes on, and says what cannot be undone.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Policy;
use super::new_files::NewFiles;
use crate::engine::{Plan, Run, Stage, control};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::undo::{Step, Undo, texts};
use crate::resource::{Common, Known, Ready, rollback};
use crate::text::secret::{Secrets, hide_credentials};
use crate::value::Map;

/// What a session knows for the journal.
#[derive(Debug, Default)]
pub(in crate::engine) struct Recorder {
    pub(in crate::engine) policy: Option<Policy>,
    /// The `apply` resources around the current resource.
    pub(in crate::engine) within: Vec<String>,
    new_files: NewFiles,
    /// The changes so far that cannot be undone, each with its reason.
    pub(in crate::engine) irreversible: Vec<String>,
}

impl Recorder {
    /// Notes which files of a resource are still missing, before its turn.
    pub(in crate::engine) fn look_at(&mut self, resource: &Ready, known: &Known, host: &dyn Host) {
        let names = names(resource.kind.name, &resource.common);
        let writes = resource.writes(known, host);
        self.new_files
            .add(resource, &writes, (&names, &self.within), host);
    }

    /// Stores how a change is undone; in a dry run, only notes if it cannot be. Returns a warning.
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
        if matches!(undo.step, Some(Step::Refresh(_)))
            && self.new_files.are_all(&resource.common.subscribe)
        {
            undo.doubt = Some("all files that the command follows are new, and it has no `undo`");
        }
        let is_trial = matches!(self.policy, Some(Policy::Trial | Policy::RiskyTrial));
        let irreversible = undo.irreversible.or(undo.doubt.filter(|_| is_trial));
        let id = private.hide(&hide_credentials(&resource.id())).into_owned();
        if let Some(reason) = irreversible {
            self.irreversible.push(format!("{id}: {reason}"));
            if self.policy == Some(Policy::Trial) && !is_dry {
                let text = format!("this change cannot be undone: {reason}");
                return Err(Error::invalid(text).with_hint("--allow-irreversible accepts that"));
            }
        }
        if let Some(journal) = host.journal().filter(|_| !is_dry) {
            let mut entry = Map::new();
            entry.insert("resource", id);
            let mut all = names(resource.kind.name, &resource.common);
            all.extend_from_slice(&self.within);
            entry.insert("names", texts(&all));
            if let Some(reason) = irreversible {
                entry.insert("irreversible", reason);
            }
            if let Some(Step::Revert(command) | Step::Refresh(command)) = &mut undo.step {
                command.note_private(private);
            }
            if let Some(step) = &undo.step {
                entry.insert("step", step.to_value());
            }
            // Otherwise the first saved file flushes the entry too.
            journal.add(&entry.into(), undo.step.is_some() || irreversible.is_some())?;
        }
        Ok(match (irreversible, undo.doubt) {
            (Some(reason), _) => Some(format!("this change cannot be undone: {reason}")),
            (None, doubt) => doubt.map(|reason| format!("an undo may fail here: {reason}")),
        })
    }
}

/// Notes that the latest change has had no effect, so that it needs no step.
pub(in crate::engine) fn cancel(host: &dyn Host) {
    let mut entry = Map::new();
    entry.insert("unchanged", true);
    if let Some(journal) = host.journal() {
        let _the_step_is_safe_to_take = journal.add(&entry.into(), false);
    }
}

/// Announces the services of a manifest that run and subscribe to something. An undo restarts them
/// even if the run never reaches them, since a reboot may have given them the new files.
pub(in crate::engine) fn announce_subscribers(plan: &Plan, run: &Run, stage: &Stage<'_>) {
    let host = &*stage.host;
    let Some(journal) = host.journal().filter(|_| run.mode.changes()) else {
        return;
    };
    let env = plan.env(host);
    for resource in &plan.resources {
        let common = &*resource.common;
        if !common.subscribe.is_empty()
            && rollback::restarts(resource.kind)
            && let Some(ready) = control::resolve_if_managed(resource, &env)
            && let Some(step) = rollback::restart(&ready, &stage.session.known, host)
        {
            let follows = common.subscribe.iter();
            let follows = follows.map(|it| hide_credentials(it.as_str()).into_owned());
            let mut entry = Map::new();
            entry.insert("subscriber", resource.id());
            entry.insert("follows", texts(&follows.collect::<Vec<_>>()));
            entry.insert("step", step.to_value());
            journal.announce(entry.into());
        }
    }
}

/// The names that references can have for a resource.
pub(in crate::engine) fn names(kind: &str, common: &Common) -> Vec<String> {
    let names = [&common.name].into_iter().chain(&common.alias);
    names
        .map(|name| [kind, "#", &hide_credentials(name)].concat())
        .collect()
}
