//! Applies a manifest with a journal, undoes the run, and compares the machine in memory.

use std::collections::{BTreeMap, BTreeSet};

use ccm_core::Result;
use ccm_core::engine::undo::{Changes, Policy};
use ccm_core::engine::{Mode, Session, Tally};
use ccm_core::host::is_own_state;
use ccm_core::host::memory::Memory;

use crate::machine::Case;

/// A run with a journal that is not undone yet.
pub(crate) struct Applied {
    pub(crate) tally: Tally,
    /// The changes that the run has named as irreversible, each as `type#name: reason`.
    pub(crate) irreversible: Vec<String>,
    before: BTreeMap<String, String>,
    changes: Changes,
}

/// The result of an undo. The machine is as before if both lists are empty.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Undone {
    /// The steps that have failed, and the changes that cannot be undone.
    pub(crate) errors: Vec<String>,
    /// See [`Applied::differences`].
    pub(crate) differences: Vec<String>,
}

impl Applied {
    /// Runs `m.yaml` of a case with a journal.
    pub(crate) fn new(case: &Case, policy: Policy, host: &mut Memory) -> Result<Self> {
        host.keep_journal();
        let before = host.snapshot();
        let mut session = Session::memory(host);
        session.keep_journal(policy);
        let ran = case.run_in(&mut session, Mode::default(), host);
        let changes = Changes::read(host.end_journal());
        Ok(Self {
            tally: ran?.0,
            irreversible: session.irreversible().to_vec(),
            before,
            changes,
        })
    }

    /// Takes all steps of the undo. That can be repeated.
    pub(crate) fn undo(&self, host: &mut Memory) -> Undone {
        let errors = self.changes.undo(Default::default(), host).errors;
        Undone {
            errors: errors.iter().map(ToString::to_string).collect(),
            differences: self.differences(host),
        }
    }

    /// The paths that are not as before the run, each as `path: before -> now`. The state of ccm
    /// does not count, and neither do times.
    pub(crate) fn differences(&self, host: &Memory) -> Vec<String> {
        let now = host.snapshot();
        let paths: BTreeSet<&String> = self.before.keys().chain(now.keys()).collect();
        let difference = |path: &String| {
            let [old, new] = [&self.before, &now].map(|it| it.get(path).map(String::as_str));
            let is_own = is_own_state(path, &["/var/lib/ccm"], &|| old.is_some());
            let [old, new] = [old, new].map(|it| it.unwrap_or("missing"));
            (old != new && !is_own).then(|| format!("{path}: {old} -> {new}"))
        };
        paths.into_iter().filter_map(difference).collect()
    }
}
