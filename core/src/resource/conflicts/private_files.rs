//! The files that would be private by now, if a dry run had made its changes.
//!
//! A diff hides the content of a file that is not world-readable. A dry run does not apply the
//! modes and symlinks of earlier resources, so they are tracked here.

use alloc::string::String;
use alloc::vec::Vec;

use super::Conflicts;
use super::desired_state::{DesiredState, Detail, MODE, Want};
use crate::host::Host;
use crate::resource::Ready;
use crate::resource::system::managed::with_parents;
use crate::resource::system::{diff, real_path};
use crate::value::PathMap;

/// The modes and symlinks that the resources of a dry run have wanted so far.
#[derive(Debug, Default)]
pub(crate) struct PrivateFiles {
    /// The permission bits that a resource has denied, by path.
    denied: PathMap<u32>,
    /// A [`Conflicts`] that only tracks symlinks.
    links: Conflicts,
}

impl PrivateFiles {
    /// Records a resource's modes and symlinks. Call this before the resource runs, since it may
    /// fail in a dry run for lack of an earlier change.
    pub(crate) fn add(&mut self, resource: &Ready, host: &dyn Host) {
        for want in &wants_of(resource, host) {
            if let Want::Link(path, target) = want {
                self.links.link(path, target);
            } else if let Want::Copy(file, names) = want {
                for name in names.split('/') {
                    self.add_mode(&file.path(name), file.mode, host);
                }
            } else if let Want::Value(setting, mode) = want
                && setting.name == MODE
                && let Ok(bits) = mode.parse::<u32>()
            {
                self.add_mode(&setting.path, bits, host);
            }
        }
    }

    fn add_mode(&mut self, path: &str, bits: u32, host: &dyn Host) {
        let path = self.real(path, host);
        // A later, wider mode does not take a denial back: hiding too much is the safe side.
        *self.denied.or_default(&path) |= !bits;
    }

    /// Whether other users cannot read the file now, or could not after the changes so far.
    pub(crate) fn contains(&self, path: &str, host: &dyn Host) -> bool {
        let real = self.real(path, host);
        let mut directories = with_parents(&real).skip(1);
        self.denies(&real, OTHERS_READ)
            || directories.any(|directory| self.denies(directory, OTHERS_ENTER))
            || diff::is_private_file(&real, host)
    }

    fn denies(&self, path: &str, bit: u32) -> bool {
        self.denied.get(path).is_some_and(|bits| bits & bit != 0)
    }

    /// Follows the symlinks that resources want, then those of the machine. These may lead to a
    /// wanted symlink again.
    fn real(&self, path: &str, host: &dyn Host) -> String {
        let path = self.links.resolve(path, true);
        let path = real_path::of(&path, host).unwrap_or(path);
        self.links.resolve(&path, true)
    }
}

/// What a resource wants. The files of a copied directory come as [`Want::Copy`], since they may be
/// very many.
fn wants_of(resource: &Ready, host: &dyn Host) -> Vec<Want> {
    let mut state = DesiredState {
        wants: Vec::new(),
        detail: Detail::MayPostpone,
    };
    resource.desired_state(Some(host), &mut state);
    if let Detail::Postponed(_) = state.detail {
        // A single file has given only its path, so ask again for its mode.
        state.detail = Detail::All;
        resource.desired_state(Some(host), &mut state);
    }
    state.wants
}

const OTHERS_READ: u32 = 0o004;
const OTHERS_ENTER: u32 = 0o001;
