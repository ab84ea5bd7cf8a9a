//! Keeps the details of a whole file out of the index until a second resource concerns its path.
//!
//! Most files have one resource, so this saves most of the index's time and memory.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::desired_state::{Copied, DesiredState, Setting, Want};
use super::{Conflict, Conflicts};
use crate::host::Files;
use crate::resource::system::managed::with_parents;
use crate::value::PathMap;

/// A whole file whose details are not in the index yet.
#[derive(Debug)]
pub(super) struct Postponed {
    resource: usize,
    /// `None` if the file is all that the resource manages.
    copied: Option<Arc<Copied>>,
}

impl Conflicts {
    /// Records that `own` needs a path. Returns the resolved path if no other resource concerns it.
    pub(super) fn claim(&mut self, written: &str, own: usize) -> Option<String> {
        let path = self.resolve(written, false);
        (self.present.add(&path, own) && !self.is_mentioned(&path)).then_some(path)
    }

    pub(super) fn postpone(&mut self, path: &str, resource: usize, copied: Option<Arc<Copied>>) {
        *self.postponed.or_default(path) = Some(Postponed { resource, copied });
    }

    /// Records a copied file: in detail only if another resource concerns its path.
    pub(super) fn copy(
        &mut self,
        file: &Arc<Copied>,
        name: &str,
        own: usize,
        files: &dyn Files,
    ) -> Vec<Conflict> {
        let mut desired_state = DesiredState::default();
        match self.claim(&file.path(name), own) {
            Some(path) => self.postpone(&path, own, Some(file.clone())),
            None => desired_state.describe(file, name),
        }
        self.record(desired_state, own, files)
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
        match want {
            _ if self.postponed.is_empty() => {}
            Want::Value(Setting { path, .. }, _) | Want::Content(path, _) => {
                self.catch_up_at(path, files);
            }
            Want::Copy(file, names) => {
                for name in names.split('/') {
                    self.catch_up_at(&file.path(name), files);
                }
            }
            // A link where no resource needs anything redirects no postponed path.
            Want::Link(path, _) if self.present.user_of(&self.resolve(path, false)).is_none() => {}
            Want::Link(..) | Want::Directory(..) => {
                for index in 0..self.postponed.len() {
                    self.record_postponed(index, files);
                }
                self.postponed = PathMap::default();
            }
            Want::Member(..)
            | Want::Only(..)
            | Want::Exists(..)
            | Want::Empties(_)
            | Want::OwnsTree(..) => {}
        }
    }

    fn catch_up_at(&mut self, written: &str, files: &dyn Files) {
        for follows in [false, true] {
            if let Some(index) = self.postponed.index_of(&self.resolve(written, follows)) {
                self.record_postponed(index, files);
            }
        }
    }

    fn record_postponed(&mut self, index: usize, files: &dyn Files) {
        if let Some(Postponed { resource, copied }) = self.postponed.at_mut(index).take() {
            let mut desired_state = DesiredState::default();
            match copied {
                Some(file) => desired_state.describe(&file, self.postponed.name(index)),
                None => self.resources[resource]
                    .0
                    .desired_state(None, &mut desired_state),
            }
            desired_state
                .wants
                .retain(|want| !matches!(want, Want::Exists(..)));
            self.record(desired_state, resource, files);
        }
    }
}
