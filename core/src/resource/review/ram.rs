//! Changes to a system that looks permanent, but lives in RAM: under an overlay, as with Raspberry
//! Pi's "Overlay File System", or on a diskless Alpine. An initramfs is meant to be temporary.
//!
//! What a command writes is not known, and it may well write below the overlay. So it does not count.
//!
//! Only a run by hand on an overlay fails. A boot script or an agent applies the site again, and on
//! Alpine `lbu commit` may follow by hand.

use alloc::format;

use super::{Caused, finding};
use crate::error::Lint;
use crate::host::{FileKind, Host, Storage};
use crate::resource::access::command_line;
use crate::resource::system::optional::exists;
use crate::resource::system::volatile::VOLATILE;
use crate::resource::system::{acting, boot};
use crate::resource::{Extent, Known, Ready};
use crate::text::path;

/// Whether the run has changed something in RAM.
#[derive(Debug)]
pub(super) struct Changes {
    /// How `/etc` is stored.
    storage: Storage,
    /// The number of the first resource whose change is unsaved.
    unsaved: Option<usize>,
}

impl Changes {
    /// `None` if a boot keeps `/etc`.
    pub(super) fn watch(host: &dyn Host) -> Option<Self> {
        let storage = host.storage("/etc");
        let is_lost = match storage {
            Storage::OverlayOnRam => true,
            Storage::Ram => matches!(exists("/etc/lbu", host), Ok(true)),
            Storage::Disk => false,
        };
        (is_lost && !host.is_offline()).then_some(Self {
            storage,
            unsaved: None,
        })
    }

    /// Returns whether this is the first unsaved change.
    pub(super) fn note_change(
        &mut self,
        resource: &Ready,
        number: usize,
        known: &Known,
        host: &dyn Host,
    ) -> bool {
        if let Some(line) = command_line(resource) {
            self.unsaved.take_if(|_| {
                acting::commands(line)
                    .iter()
                    .any(|command| is_commit(command))
            });
        } else if self.unsaved.is_none() && !resource.common.allowed.has(Lint::ChangesInRam) {
            let writes = resource.writes(known, host);
            // An edit through a symlink names both paths, and changes only the target.
            let is_passed = |path: &str| {
                let is_link =
                    matches!(host.stat(path), Ok(Some(it)) if it.kind == FileKind::Symlink);
                is_link && writes.iter().count() > 1
            };
            let mut paths = writes.iter().filter(|(path, _)| !is_passed(path));
            let is_lost = resource.kind.installs
                || paths.any(|(path, extent)| self.is_lost(path, extent, host));
            self.unsaved = is_lost.then_some(number);
        }
        self.unsaved == Some(number)
    }

    fn is_lost(&self, path: &str, extent: Extent, host: &dyn Host) -> bool {
        // A directory may be the mount point of a disk.
        let directory = match extent {
            Extent::File | Extent::Foreign => path::parent(path),
            _ => path.into(),
        };
        let mut temporary = VOLATILE.iter().chain(&["/tmp/"]);
        !temporary.any(|top| path.starts_with(top)) && host.storage(&directory) == self.storage
    }

    pub(super) fn finding(&self, host: &dyn Host) -> Option<Caused> {
        let remedy = match self.storage {
            Storage::Ram => "save them with `lbu commit`",
            Storage::OverlayOnRam | Storage::Disk => {
                "switch the overlay off, boot, and run ccm again"
            }
        };
        // At its first boot, OpenWrt copies an overlay from RAM to the flash.
        let number = self.unsaved.filter(|_| !boot::is_before_network(host))?;
        let text =
            format!("this system keeps its changes in RAM, so the next boot loses them: {remedy}");
        let is_lost = self.storage == Storage::OverlayOnRam && host.is_from_login();
        Some((number, finding(Lint::ChangesInRam, text, is_lost)))
    }
}

/// Whether a command saves the changes of a diskless Alpine.
fn is_commit(command: &str) -> bool {
    let has = |wanted| acting::words(command).any(|word| word == wanted);
    has("lbu_commit") || (has("lbu") && (has("commit") || has("ci")))
}
