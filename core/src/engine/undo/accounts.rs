//! Finds the account files in which an undo would overwrite what somebody has set since the run.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Changes, texts};
use crate::host::Host;
use crate::resource::system::accounts::Lines;
use crate::resource::undo::Step;
use crate::value::{Map, Value};

/// The journal key for the fields that the run's own commands and packages have edited.
pub(super) const OWN_EDITS: &str = "own_edits";

impl Changes {
    /// The account files with a field that the run has set, and that has been changed since.
    #[must_use]
    pub fn edited_accounts(&self, host: &dyn Host) -> Vec<&'static str> {
        let mut paths = Vec::new();
        for (path, digest) in self.edited_fields(host) {
            if !self.own_edits.contains(&digest) && !paths.contains(&path) {
                paths.push(path);
            }
        }
        paths
    }

    /// The journal entry for the fields that differ already at the end of the run, if any.
    #[must_use]
    pub fn own_edits_entry(&self, host: &dyn Host) -> Option<Value> {
        let (mut digests, mut entry) = (Vec::new(), Map::new());
        for (_, digest) in self.edited_fields(host) {
            digests.push(digest);
        }
        entry.insert(OWN_EDITS, texts(&digests));
        (!digests.is_empty()).then(|| entry.into())
    }

    fn edited_fields(&self, host: &dyn Host) -> Vec<(&'static str, String)> {
        let mut writes = Vec::new();
        for step in self.all.iter().flat_map(|change| &change.steps) {
            if let Step::Accounts(lines) = step {
                writes.push(lines);
            }
        }
        Lines::edited(&writes, host)
    }
}
