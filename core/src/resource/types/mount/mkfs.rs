//! `mkfs: true`: makes the file system on a blank device. `system::disk` decides what is blank.
//!
//! A device is blank if its first and last 5 MiB are erased, or if `wipefs -a` has cleared a common
//! format and the blkid of util-linux finds nothing. With `--root` and in a chroot no device is
//! formatted, since its name belongs to another machine.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Ensure, Mount};
use crate::error::{Error, LackKind, Result};
use crate::host::{Command, FileKind, Host};
use crate::resource::property::read::Block;
use crate::resource::system::{command, disk, real_path};
use crate::text::mount_table::Entry;

/// Refuses the properties that `mkfs` cannot work with.
pub(super) fn check(mount: &Mount, block: &Block<'_>) -> Result<()> {
    if !mount.wants_format() {
        return Ok(());
    }
    let device = mount.device.as_deref().unwrap_or_default();
    let is_word = mount.fstype.bytes().all(|it| it.is_ascii_alphanumeric());
    let mut options = mount.options.split([',', '=']);
    let text = if !device.starts_with(['/', '~']) && disk::tag(device).is_none() {
        "`mkfs` needs a `device` such as /dev/sdb1"
    } else if &*mount.fstype == "swap" {
        "`mkfs` cannot create swap: use the type `swap`"
    } else if !is_word || ["auto", "none"].contains(&&*mount.fstype) {
        "`mkfs` needs one `fstype`, such as ext4"
    } else if options.any(|it| ["bind", "rbind", "offset", "sizelimit"].contains(&it)) {
        "`mkfs` formats a whole device: it cannot be used with bind, offset or sizelimit"
    } else {
        return Ok(());
    };
    Err(block
        .fault("mkfs", text)
        .needing(&["device", "fstype"])
        .clashing_with(&["device", "fstype"]))
}

impl Mount {
    fn wants_format(&self) -> bool {
        self.mkfs && self.ensure != Ensure::Absent
    }

    /// Whether the device is blank and must be formatted. `mounted` is the current mount at the
    /// path, if any.
    ///
    /// # Errors
    /// If the device holds something other than the wanted file system, or cannot be formatted.
    pub(super) fn needs_format(&self, mounted: Option<&Entry>, host: &dyn Host) -> Result<bool> {
        let blank = self.blank_device(mounted, host);
        Ok(blank.map_err(|error| error.about("device"))?.is_some())
    }

    /// The real path of the device, if it is to be formatted.
    fn blank_device(&self, mounted: Option<&Entry>, host: &dyn Host) -> Result<Option<String>> {
        let name = self.device.as_deref().unwrap_or_default();
        if !self.wants_format() || disk::is_out_of_reach(name, host)? {
            return Ok(None);
        }
        let is_formatted = matches!(disk::tag(name), Some(("UUID" | "LABEL", _)));
        let path = match disk::locate(name, host)? {
            Some(_) if is_formatted => return Ok(None),
            None if is_formatted && mounted.is_some() => return Ok(None),
            None => return Err(disk::not_found(name)),
            Some(path) => path,
        };
        if mounted.is_some_and(|live| host.is_same_inode(&live.device, &path)) {
            return Ok(None);
        }
        let real = real_path::trusted(&path, host)?;
        let kind = host.stat(&real)?.map(|it| it.kind);
        if kind != Some(disk::DEVICE) && kind != Some(FileKind::Regular) {
            let text = format!("{name} is neither a block device nor a file");
            return Err(Error::invalid(text));
        }
        if !disk::needs_format(&real, self.kind(), host)? {
            return Ok(None);
        }
        self.program(host)?;
        if !disk::is_known(self.kind()) && command::locate("blkid", host).is_none() {
            let text = format!("blkid is needed to recognize {}", self.fstype);
            return Err(Error::invalid(text).lacking(LackKind::Program, "blkid"));
        }
        Ok(Some(real))
    }

    /// Makes the file system.
    pub(super) fn format(&self, host: &mut dyn Host) -> Result<()> {
        // Time has passed since the decision, so the device is examined again.
        let Some(real) = self.blank_device(None, host)? else {
            return Ok(());
        };
        // Without these flags, mkfs prompts or refuses if the device is not a partition.
        let flags: &[&str] = match self.kind() {
            "ext2" | "ext3" | "ext4" => &["-F"],
            "vfat" => &["-I"],
            "ntfs" => &["-F", "-Q"],
            _ => &[],
        };
        let mut arguments: Vec<String> = flags.iter().map(|flag| String::from(*flag)).collect();
        arguments.push(real.clone());
        let command = Command {
            program: self.program(host)?,
            arguments,
            environment: command::environment(host),
            uninterruptible: true,
            ..Command::default()
        };
        let made = command::judge(&command, host.run(&command));
        if made.is_err() {
            // Wipe the partial file system, which would stop the next run from retrying. The mkfs
            // error is reported even if this cleanup fails.
            let _ = disk::clear(&real, self.kind(), host);
        }
        made.map(drop)
    }

    /// Warns that the device was not formatted because the target system is not running.
    pub(super) fn left_unformatted(&self, host: &dyn Host) -> Option<String> {
        let name = self.device.as_deref().filter(|_| self.wants_format())?;
        disk::is_out_of_reach(name, host).ok()?.then(|| {
            format!(
                "{name} is not formatted, since this system is not running: add the option \
                 nofail, so that the system can boot before ccm formats the device"
            )
        })
    }

    /// The type of the file system as blkid and the mkfs programs name it.
    fn kind(&self) -> &str {
        match &*self.fstype {
            "msdos" => "vfat",
            "ntfs3" => "ntfs",
            kind => kind,
        }
    }

    fn program(&self, host: &dyn Host) -> Result<String> {
        let name = format!("mkfs.{}", self.kind());
        command::locate(&name, host).ok_or_else(|| {
            Error::invalid(format!("{name} was not found: install its package"))
                .lacking(LackKind::Program, &name)
        })
    }
}
