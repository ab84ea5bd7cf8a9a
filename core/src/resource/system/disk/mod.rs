//! Locates block devices and disk image files, and decides whether they may be formatted.
//!
//! `signatures` identifies the content of a disk, and `blank` decides whether a disk is empty.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::command;
use super::optional::{leads_somewhere, list_optional, read_optional, target_optional};
use crate::error::{Error, LackKind, Result};
use crate::host::{Command, Disks, FileKind, Host, Output, Special};
use crate::text::{lines, path};

mod blank;
mod signatures;

pub(crate) use blank::{clear, needs_format};
pub(crate) use signatures::{HIBERNATION, PAGE_SIZES, SWAP, identify, is_known};

pub(crate) const DEVICE: FileKind = FileKind::Special(Special::BlockDevice);

pub(crate) fn disks(host: &dyn Host) -> Result<&dyn Disks> {
    host.disks().ok_or_else(no_disks)
}

pub(crate) fn disks_mut(host: &mut dyn Host) -> Result<&mut dyn Disks> {
    host.disks_mut().ok_or_else(no_disks)
}

#[cold]
fn no_disks() -> Error {
    Error::invalid("this host does not support disk access")
}

/// Splits a name such as `UUID=1234` into its tag and value.
pub(crate) fn tag(name: &str) -> Option<(&str, &str)> {
    let (tag, value) = name.split_once('=')?;
    let is_tag = ["UUID", "LABEL", "PARTUUID", "PARTLABEL"].contains(&tag);
    is_tag.then(|| (tag, value.trim_matches('"')))
}

/// Whether a name can only refer to a device, not to a regular file.
pub(crate) fn is_device_name(name: &str) -> bool {
    tag(name).is_some() || (name.starts_with("/dev/") && !name.starts_with("/dev/shm/"))
}

/// Whether `name` refers to a device while ccm works in a chroot or on an offline system. The name
/// could then resolve to an unrelated disk of the running machine.
pub(crate) fn is_out_of_reach(name: &str, host: &dyn Host) -> Result<bool> {
    Ok(host.is_in_chroot()
        && (is_device_name(name)
            || target_optional(name, host)?.is_some_and(|it| it.kind == DEVICE)))
}

/// The path of a device or file, which may be named by a tag. `None` if it does not exist.
pub(crate) fn locate(name: &str, host: &dyn Host) -> Result<Option<String>> {
    let Some((tag, value)) = tag(name) else {
        return Ok(leads_somewhere(name, host)?.then(|| name.into()));
    };
    let value = value.replace('/', r"\x2f").replace(' ', r"\x20");
    let link = format!("/dev/disk/by-{}/{value}", tag.to_ascii_lowercase());
    if leads_somewhere(&link, host)? {
        return Ok(Some(link));
    }
    // Without udev there are no links in `/dev/disk`, so ask `findfs`.
    let found = ask(&["findfs", name], host).filter(|output| output.code == 0);
    let found = found.map(|output| lines::text(&output.stdout).into_owned());
    Ok(found.filter(|path| path.starts_with("/dev/")))
}

/// The error about a device that [`locate`] does not find.
#[cold]
pub(crate) fn not_found(name: &str) -> Error {
    let hint = match tag(name) {
        Some(("UUID" | "LABEL", _)) => {
            ": a blank device has no label or UUID, so name it by a path such as /dev/disk/by-id/…"
        }
        _ => "",
    };
    Error::invalid(format!("{name} was not found{hint}")).lacking(LackKind::Program, name)
}

/// Fails if the disk is in use. `real` is the disk's path with symlinks resolved.
fn require_unused(real: &str, host: &dyn Host) -> Result<()> {
    let refuse = |why: &str| Err(Error::invalid(format!("refusing to format {real}: {why}")));
    let list = |path: &str| Ok::<_, Error>(list_optional(path, host)?.unwrap_or_default());
    for name in list("/sys/block")? {
        let file = format!("/sys/block/{name}/loop/backing_file");
        if let Some(backing) = read_optional(&file, 1 << 16, host)?
            && host.is_same_inode(&lines::text(&backing), real)
        {
            return refuse(&format!("/dev/{name} uses it"));
        }
    }
    if host.stat(real)?.is_none_or(|it| it.kind != DEVICE) {
        return Ok(());
    }
    // Check sysfs for partitions, which the kernel keeps even after the partition table is erased.
    let name = path::name(real);
    let parts = list(&format!("/sys/class/block/{name}"))?;
    if let Some(part) = parts.iter().find(|it| it.starts_with(name)) {
        return refuse(&format!("it has the partition {part}"));
    }
    if disks(host)?.is_claimed(real)? {
        return refuse("it is in use, by a mount, swap, RAID, the device mapper or a program");
    }
    Ok(())
}

/// Runs a read-only program. `None` if the program is missing or cannot run.
pub(crate) fn ask(words: &[&str], host: &dyn Host) -> Option<Output> {
    let (program, arguments) = words.split_first()?;
    let command = Command {
        program: command::locate(program, host)?,
        arguments: arguments
            .iter()
            .map(|word| String::from(*word))
            .collect::<Vec<_>>(),
        environment: command::environment(host),
        ..Command::default()
    };
    host.ask(&command).ok()
}
