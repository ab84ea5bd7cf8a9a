//! Finds the lines that a trial has added to fstab, and that would stop the next boot.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Changes, SavedContent};
use crate::host::Host;
use crate::resource::diff::LARGEST;
use crate::resource::system::fstab::FSTAB;
use crate::resource::system::{command, disk, real_path};
use crate::text::lines;
use crate::text::mount_table::Entry;
use crate::value::{NameSet, Text};

impl Changes {
    /// Why the trial must fail, if the next boot would wait for a device that does not exist.
    #[must_use]
    pub fn missing_device(&self, saved: &SavedContent<'_>, host: &dyn Host) -> Option<String> {
        let real = real_path::of(FSTAB, host).ok()?;
        let mut paths = self.all.iter().flat_map(|change| &change.paths);
        let is_fstab = |(path, _): &&(Text, _)| **path == real || &**path == FSTAB;
        let first = paths.find(is_fstab)?.1?;
        let later = paths.find(is_fstab).and_then(|(_, at)| *at);
        // The first entry has no content if the run changed only the mode at first.
        let old = saved(first, LARGEST).or_else(|| saved(later?, LARGEST));
        if old.is_none() && !self.all.iter().any(|change| change.writes_fstab) {
            return None;
        }
        let mut accepted = NameSet::default();
        for device in awaited(&old.unwrap_or_default()) {
            accepted.add(&device);
        }
        for line in lines::split(&host.read("/etc/crypttab", LARGEST).unwrap_or_default()) {
            if let Some(name) = lines::text(line).split_whitespace().next() {
                accepted.add(&format!("/dev/mapper/{name}"));
            }
        }
        let mut devices = awaited(&host.read(&real, LARGEST).ok()?).into_iter();
        let device = devices.find(|name| !accepted.contains(name) && is_missing(name, host))?;
        Some(format!(
            "a new line of {FSTAB} needs the device {device}, which does not exist, so the next \
             boot may stop. Correct the line, or give it the option `nofail`"
        ))
    }
}

/// The local devices that a boot with this fstab waits for.
fn awaited(fstab: &[u8]) -> Vec<String> {
    const OPTIONAL: [&str; 4] = ["nofail", "noauto", "_netdev", "x-systemd.automount"];
    let mut devices = Vec::new();
    for line in lines::split(fstab) {
        if let Some(entry) = Entry::parse(&lines::text(line))
            && disk::is_device_name(&entry.device)
            && entry.point != "/"
            && !OPTIONAL.iter().any(|option| entry.has(option))
        {
            devices.push(entry.device);
        }
    }
    devices
}

/// Whether a device is known to be missing. Only udev or `findfs` can tell that of a label.
fn is_missing(device: &str, host: &dyn Host) -> bool {
    let can_tell = disk::tag(device).is_none()
        || matches!(host.stat("/dev/disk"), Ok(Some(_)))
        || command::locate("findfs", host).is_some();
    can_tell && matches!(disk::locate(device, host), Ok(None))
}
