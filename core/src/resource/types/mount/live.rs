//! Inspects and changes the mounts of the running system.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::options::is_bind;
use crate::error::{Error, Result};
use crate::host::{Command, FileKind, Host, Special};
use crate::resource::RunCache;
use crate::resource::system::fstab::MOUNTS;
use crate::resource::system::optional::{leads_somewhere, target_optional};
use crate::resource::system::volatile::VOLATILE;
use crate::resource::system::{command, real_path};
use crate::text::lines;
use crate::text::mount_table::Entry;
use crate::value::NameMap;

/// Options that the kernel lists for every file system, with their opposites.
pub(super) const FLAGS: [(&str, &str); 4] = [
    ("ro", "rw"),
    ("noexec", "exec"),
    ("nosuid", "suid"),
    ("nodev", "dev"),
];

/// Whether the system is offline and `path` is under a directory, such as `/run`, whose contents
/// are replaced at boot.
pub(super) fn is_volatile(path: &str, host: &dyn Host) -> bool {
    host.is_offline() && VOLATILE.iter().any(|top| path.starts_with(top))
}

/// The last mount at `path`, which hides any earlier ones.
pub(super) fn mounted_at(path: &str, cache: &RunCache, host: &dyn Host) -> Result<Option<Entry>> {
    if host.is_offline() {
        return Ok(None);
    }
    let parse = |table: &[u8]| {
        let mut mounts = NameMap::default();
        for mount in lines::split(table).filter_map(|line| Entry::parse(&lines::text(line))) {
            mounts.insert(mount.point.as_str().into(), mount);
        }
        Ok(mounts)
    };
    Ok(cache.parsed(MOUNTS, host, &parse)?.get(path).cloned())
}

/// Resolves a path to the form used in the kernel's mount table.
pub(super) fn mount_point(path: &str, cache: &RunCache, host: &dyn Host) -> Result<String> {
    // A path in the mount table is already resolved. Avoid accessing it, which fails if its file
    // server is down.
    if mounted_at(path, cache, host)?.is_some() {
        return Ok(path.into());
    }
    real_path::trusted(path, host)
}

/// The command that mounts a file system.
pub(super) fn command_line<'a>(wanted: &'a Entry, options: &'a str, path: &'a str) -> Vec<&'a str> {
    [
        "mount",
        "-t",
        &wanted.fstype,
        "-o",
        options,
        &wanted.device,
        path,
    ]
    .into()
}

pub(super) fn mount(
    wanted: &Entry,
    path: &str,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<()> {
    command::run(&command_line(wanted, &wanted.options, path), host)?;
    // Verify the result: with `nofail`, `mount` succeeds even if the device is missing, and BusyBox
    // ignores the flags of a new bind mount.
    match mounted_at(path, cache, host)? {
        None => Err(Error::invalid("the device was not found").about("device")),
        Some(live) if flags_differ(wanted, &live) => remount(wanted, path, host),
        Some(_) => Ok(()),
    }
}

pub(super) fn remount(wanted: &Entry, path: &str, host: &mut dyn Host) -> Result<()> {
    let options = format!("remount,{}", wanted.options);
    command::run(&command_line(wanted, &options, path), host)
}

/// Whether the mounted file system is certainly not the wanted one.
pub(super) fn is_other(wanted: &Entry, live: &Entry, path: &str, host: &dyn Host) -> Result<bool> {
    let device = &*wanted.device;
    if is_bind(wanted) {
        return Ok(!host.is_same_inode(device, path));
    }
    let is_gone =
        device.starts_with("/dev/") && device != live.device && !leads_somewhere(device, host)?;
    if is_gone
        || !wanted
            .fstype
            .split(',')
            .any(|kind| may_be(kind, &live.fstype))
    {
        return Ok(true);
    }
    let is_remote = |device: &str| device.contains(":/") || device.starts_with("//");
    if is_remote(device) && is_remote(&live.device) {
        return Ok(device.trim_end_matches('/') != live.device.trim_end_matches('/'));
    }
    let device = device_path(device);
    let is_disk = |path: &str| -> Result<bool> {
        let found = target_optional(path, host)?;
        Ok(found.is_some_and(|it| it.kind == FileKind::Special(Special::BlockDevice)))
    };
    // Do not compare devices for btrfs, which can span several disks and reports any one of them.
    Ok(live.fstype != "btrfs"
        && is_disk(&device)?
        && is_disk(&live.device)?
        && !host.is_same_inode(&device, &live.device))
}

/// The path of a device, which for a tag such as `LABEL=data` is a link of udev.
fn device_path(device: &str) -> String {
    match device.split_once('=') {
        Some((tag, name)) if !tag.contains('/') => {
            let (tag, name) = (tag.to_ascii_lowercase(), name.trim_matches('"'));
            format!("/dev/disk/by-{tag}/{name}")
        }
        _ => device.into(),
    }
}

/// Whether two spellings of a device differ only in their form.
pub(super) fn is_same_name(one: &str, other: &str) -> bool {
    device_path(one).trim_end_matches('/') == device_path(other).trim_end_matches('/')
}

/// Whether two names, such as a path and a label, are known to mean the same device.
pub(super) fn is_same_device(one: &str, other: &str, host: &dyn Host) -> bool {
    let node = |device: &str| {
        let path = device_path(device);
        // Other paths may be on a file server that is down.
        if !path.starts_with("/dev/") {
            return None;
        }
        if path == device || leads_somewhere(&path, host).ok()? {
            return Some(path);
        }
        // A system without udev has no links.
        let query = Command {
            program: command::locate("findfs", host)?,
            arguments: [device.replace('"', "")].into(),
            environment: command::environment(host),
            ..Command::default()
        };
        let output = host.ask(&query).ok().filter(|output| output.code == 0)?;
        Some(String::from_utf8_lossy(&output.stdout).trim().into())
    };
    // The devices of an image's builder say nothing about its entries.
    is_same_name(one, other)
        || (!host.is_offline()
            && node(one).is_some_and(|one| {
                node(other).is_some_and(|other: String| host.is_same_inode(&one, &other))
            }))
}

/// Whether the mount contradicts a flag in the options. Other options cannot be compared,
/// because each file system lists them in its own way.
pub(super) fn flags_differ(wanted: &Entry, live: &Entry) -> bool {
    FLAGS.iter().any(|(on, off)| {
        // These options reset the flags before them.
        let resets = |option: &&str| matches!(*option, "user" | "users" | "owner" | "group");
        let wanted = wanted
            .options
            .rsplit(',')
            .take_while(|it| !resets(it))
            .find(|it| it == on || it == off);
        let is_on = live.has(on);
        wanted.is_some_and(|wanted| (wanted == *on) != is_on)
    })
}

/// Whether the kernel may report the file system type `wanted` as `listed`, such as `nfs` as
/// `nfs4`.
pub(super) fn may_be(wanted: &str, listed: &str) -> bool {
    matches!(wanted, "auto" | "none")
        || listed == "autofs"
        || listed.starts_with("fuse")
        || wanted.bytes().take(3).eq(listed.bytes().take(3))
}
