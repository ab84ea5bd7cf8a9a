//! Keeps the details of a whole file out of the index until a second resource concerns its path.
//!
//! Most files have one resource, so this saves most of the index's time and memory.

use alloc::string::String;
use alloc::vec::Vec;

use super::wants::{Copied, Setting, Want, Wants};
use super::{Conflict, Conflicts};
use crate::collect::ExtendSmall;
use crate::host::Files;
use crate::resource::system::managed::with_parents;

/// A whole file whose details are not in the index yet.
#[derive(Debug)]
pub(super) struct Postponed {
    resource: usize,
    /// `None` if the file is all that the resource manages.
    copied: Option<Copied>,
}

impl Conflicts {
    /// Records that `own` needs a path. Returns the resolved path if no other resource concerns it.
    pub(super) fn claim(&mut self, written: &str, own: usize) -> Option<String> {
        let path = self.resolve(written, false);
        (self.present.add(&path, own) && !self.is_mentioned(&path)).then_some(path)
    }

    pub(super) fn postpone(&mut self, path: String, resource: usize, copied: Option<Copied>) {
        let file = Postponed { resource, copied };
        self.postponed.insert(path.into(), Some(file));
    }

    /// Records a copied file: in detail only if another resource concerns its path.
    pub(super) fn copy(&mut self, file: Copied, own: usize, files: &dyn Files) -> Vec<Conflict> {
        let mut wants = Wants::default();
        match self.claim(&file.path, own) {
            Some(path) => self.postpone(path, own, Some(file)),
            None => wants.copy(file),
        }
        self.record(wants, own, files)
    }

    /// Whether a resource edits or removes `path`, or sets an attribute of it.
    fn is_mentioned(&self, path: &str) -> bool {
        self.files.get(path).is_some()
            || self.values.starting_with(path).next().is_some()
            || (!self.absent.is_empty()
                && with_parents(path).any(|path| self.absent.get(path).is_some()))
    }

    /// Records the details of the postponed files that `want` may concern.
    pub(super) fn catch_up(&mut self, want: &Want, files: &dyn Files) {
        let mut due = Vec::new();
        match want {
            _ if self.postponed.is_empty() => {}
            Want::Value(Setting { path, .. }, _)
            | Want::Content(path, _)
            | Want::Copy(Copied { path, .. }) => {
                for follows in [false, true] {
                    let path = self.resolve(path, follows);
                    due.push(self.postponed.get_mut(&path).and_then(Option::take));
                }
            }
            Want::Link(..) | Want::Directory(..) => {
                let mut all = core::mem::take(&mut self.postponed);
                due.extend_small(all.values_mut().iter_mut().map(Option::take));
            }
            Want::Member(..)
            | Want::Only(..)
            | Want::Exists(..)
            | Want::Empties(_)
            | Want::OwnsTree(..) => {}
        }
        for Postponed { resource, copied } in due.into_iter().flatten() {
            let mut wants = Wants::default();
            match copied {
                Some(file) => wants.copy(file),
                None => self.resources[resource].0.wants(None, &mut wants),
            }
            wants.0.retain(|want| !matches!(want, Want::Exists(..)));
            self.record(wants, resource, files);
        }
    }
}
