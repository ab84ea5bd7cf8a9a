//! Changes to a system that looks permanent, but lives in RAM: under an overlay, as with Raspberry
//! Pi's "Overlay File System", or on a diskless Alpine. An initramfs is meant to be temporary.
//!
//! What a command writes is not known, and it may well write below the overlay. So it does not count.

use alloc::format;
use alloc::string::String;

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
    are_unsaved: bool,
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
            are_unsaved: false,
        })
    }

    pub(super) fn note_change(&mut self, resource: &Ready, known: &Known, host: &dyn Host) {
        if let Some(line) = command_line(resource) {
            self.are_unsaved &= !acting::commands(line)
                .iter()
                .any(|command| is_commit(command));
        } else if !self.are_unsaved {
            let writes = resource.writes(known, host);
            // An edit through a symlink names both paths, and changes only the target.
            let is_passed = |path: &str| {
                let is_link =
                    matches!(host.stat(path), Ok(Some(it)) if it.kind == FileKind::Symlink);
                is_link && writes.iter().count() > 1
            };
            let mut paths = writes.iter().filter(|(path, _)| !is_passed(path));
            self.are_unsaved = resource.kind.installs
                || paths.any(|(path, extent)| self.is_lost(path, extent, host));
        }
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

    pub(super) fn warning(&self, host: &dyn Host) -> Option<String> {
        let remedy = match self.storage {
            Storage::Ram => "save them with `lbu commit`",
            Storage::OverlayOnRam | Storage::Disk => {
                "switch the overlay off, boot, and run ccm again"
            }
        };
        // At its first boot, OpenWrt copies an overlay from RAM to the flash.
        (self.are_unsaved && !boot::is_before_network(host)).then(|| {
            format!("this system keeps its changes in RAM, so the next boot loses them: {remedy}")
        })
    }
}

/// Whether a command saves the changes of a diskless Alpine.
fn is_commit(command: &str) -> bool {
    let has = |wanted| acting::words(command).any(|word| word == wanted);
    has("lbu_commit") || (has("lbu") && (has("commit") || has("ci")))
}
