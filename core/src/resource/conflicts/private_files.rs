//! The files that would be private by now, if a dry run had made its changes.
//!
//! A diff hides the content of a file that is not world-readable. A dry run does not apply the
//! modes and symlinks of earlier resources, so they are tracked here.

use alloc::string::String;

use super::Conflicts;
use super::wants::{MODE, Want, Wants};
use crate::host::Host;
use crate::resource::Ready;
use crate::resource::system::managed::with_parents;
use crate::resource::system::{diff, real_path};
use crate::value::NameMap;

/// The modes and symlinks that the resources of a dry run have wanted so far.
#[derive(Debug, Default)]
pub(crate) struct PrivateFiles {
    /// The permission bits that a resource has denied, by path.
    denied: NameMap<u32>,
    /// A [`Conflicts`] that only tracks symlinks.
    links: Conflicts,
}

impl PrivateFiles {
    /// Records a resource's modes and symlinks. Call this before the resource runs, since it may
    /// fail in a dry run for lack of an earlier change.
    pub(crate) fn add(&mut self, resource: &Ready, host: &dyn Host) {
        let mut wants = Wants::default();
        resource.wants(Some(host), &mut wants);
        for want in &wants.0 {
            if let Want::Link(path, target) = want {
                self.links.link(path, target);
            } else if let Want::Value(setting, mode) = want
                && setting.name == MODE
                && let Ok(bits) = mode.parse::<u32>()
            {
                let path = self.real(&setting.path, host);
                *self.denied.or_default(&path) |= !bits;
            }
        }
    }

    pub(crate) fn contains(&self, path: &str, host: &dyn Host) -> bool {
        let real = self.real(path, host);
        let denies =
            |path: &str, bit: u32| self.denied.get(path).is_some_and(|bits| bits & bit != 0);
        denies(&real, 0o004)
            || with_parents(&real)
                .skip(1)
                .any(|directory| denies(directory, 0o001))
            || diff::is_private_file(&real, host)
    }

    fn real(&self, path: &str, host: &dyn Host) -> String {
        let path = self.links.resolve(path, true);
        let path = real_path::of(&path, host).unwrap_or(path);
        self.links.resolve(&path, true)
    }
}
