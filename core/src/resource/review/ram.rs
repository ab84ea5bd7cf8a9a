//! Changes to a system that looks permanent, but lives in RAM: under an overlay, as with Raspberry
//! Pi's "Overlay File System", or on a diskless Alpine. An initramfs is meant to be temporary.
//!
//! What a command writes is not known, and it may well write below the overlay. So it does not count.
//!
//! Only a run by hand on an overlay fails. A boot script or an agent applies the site again, and on
//! Alpine `lbu commit` may follow by hand.

use alloc::format;
use alloc::vec::Vec;

use super::{Caused, finding};
use crate::error::{Error, Lint};
use crate::host::{FileKind, Host, Storage};
use crate::resource::access::command_line;
use crate::resource::programs::lbu;
use crate::resource::system::layout::{Layout, Settings};
use crate::resource::system::optional::exists;
use crate::resource::system::volatile::VOLATILE;
use crate::resource::system::{acting, boot, real_path};
use crate::resource::{Deltas, Extent, Ready, RunCache};
use crate::text::path;

/// Whether the run has changed something in RAM.
#[derive(Debug)]
pub(super) struct Changes {
    /// How `/etc` is stored.
    storage: Storage,
    /// The number of the first resource whose change is unsaved.
    unsaved: Option<usize>,
    /// The changes that no commit of lbu saves.
    left_out: Vec<Caused>,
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
            left_out: Vec::new(),
        })
    }

    /// Returns whether a finding may name the resource.
    pub(super) fn note_change(
        &mut self,
        resource: &Ready,
        deltas: &Deltas,
        number: usize,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> bool {
        let is_command = command_line(resource).is_some();
        let left_out = (self.storage == Storage::Ram && !is_command)
            .then(|| self.tell_lbu(resource, deltas, cache, host))
            .flatten();
        let left_out = left_out.filter(|finding| !resource.common.allowed.hides(finding));
        let is_left_out = left_out.is_some();
        self.left_out
            .extend(left_out.map(|finding| (number, finding)));
        if let Some(line) = command_line(resource) {
            self.unsaved.take_if(|_| {
                acting::commands(line)
                    .iter()
                    .any(|command| is_commit(command))
            });
        } else if self.unsaved.is_none() && !resource.common.allowed.has(Lint::ChangesInRam) {
            let writes = resource.writes(cache, host);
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
        is_left_out || self.unsaved == Some(number)
    }

    /// Lists the paths of a changed resource for lbu. Returns the finding if a commit loses some.
    fn tell_lbu(
        &self,
        resource: &Ready,
        deltas: &Deltas,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Option<Error> {
        let (mut lists, mut unpacked) = (lbu::Lists::read(host), None);
        let is_new_home = |path: &str| cache.run.review.created_homes.borrow().contains(path);
        let is_archive = resource.common.gives("url");
        let writes = resource.writes(cache, host);
        for (path, extent) in writes.iter() {
            let parent = real_path::of(&path::parent(path), host).unwrap_or_default();
            let real = path::join(&[&parent, path::name(path)]);
            let Ok(Some(found)) = host.stat(&real) else {
                continue;
            };
            if !self.is_lost(&real, extent, host) || !lists.loses(&real, found.kind) {
                continue;
            }
            match extent {
                Extent::Unpacked => unpacked = Some(real),
                Extent::File if !is_archive && found.kind != FileKind::Directory => {
                    lists.add(&real)
                }
                Extent::Directory if is_new_home(path) => lists.add(&real),
                _ => {}
            }
        }
        if deltas.0.iter().any(|delta| delta.action == "remove") {
            lists.prune(host);
        }
        if let Err(error) = lists.write(host) {
            let text = format!("`lbu commit` will not save this change: {error}");
            return Some(finding(Lint::ChangesInRam, text, true));
        }
        let path = unpacked?;
        let text = format!(
            "`lbu commit` does not save {path}, so the next boot loses the unpacked files: run \
             `lbu include {path}`, or apply the site at each boot"
        );
        Some(finding(Lint::ChangesInRam, text, false))
    }

    fn is_lost(&self, path: &str, extent: Extent, host: &dyn Host) -> bool {
        // A directory may be the mount point of a disk.
        let directory = match extent {
            Extent::File | Extent::Foreign => path::parent(path),
            _ => path.into(),
        };
        let mut temporary = VOLATILE.iter().chain(&["/tmp/", "/var/tmp/"]);
        !temporary.any(|top| path.starts_with(top)) && host.storage(&directory) == self.storage
    }

    pub(super) fn findings(mut self, host: &dyn Host) -> Vec<Caused> {
        self.left_out.extend(self.finding(host));
        self.left_out
    }

    fn finding(&self, host: &dyn Host) -> Option<Caused> {
        let is_openwrt = || Layout::of(host).is_ok_and(|layout| layout.settings == Settings::Uci);
        let remedy = match self.storage {
            Storage::Ram => "save them with `lbu commit -d`",
            _ if is_openwrt() => "the flash is full or damaged, or this is the failsafe mode",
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
