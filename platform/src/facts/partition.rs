//! The `partition` family: mounted file systems and their usage.

use std::time::Instant;

use ccm_core::text::mount_table::{Entry, Info};
use ccm_core::value::{Member, Value};

use super::{Roots, map, record, text, usage};

pub(super) const PARTITION: &[Member] = &[
    Member::new("Device", "device"),
    Member::new("Mountpoint", "mountpoint"),
    Member::new("Fstype", "fstype"),
    Member::new("Opts", "opts"),
];

pub(super) fn facts(roots: &Roots, wanted: bool, until: Instant) -> Value {
    if wanted && !roots.has_proc {
        return Value::Map(map(Vec::new()));
    }
    let mounts = if wanted { mounts(roots) } else { Vec::new() };
    let usage = usage::of(&mounts, &roots.root, until);
    Value::Map(map(vec![
        (
            "partitions",
            mounts.iter().map(partition).collect::<Vec<_>>().into(),
        ),
        ("usage", usage.into()),
    ]))
}

/// A mounted file system.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Mount {
    device: String,
    pub(super) point: String,
    pub(super) kind: String,
    options: Vec<String>,
    /// `MAJ:MIN`; empty if the table does not contain it.
    number: String,
}

fn partition(mount: &Mount) -> Value {
    record(
        PARTITION,
        vec![
            ("device", mount.device.as_str().into()),
            ("fstype", mount.kind.as_str().into()),
            ("mountpoint", mount.point.as_str().into()),
            (
                "opts",
                mount
                    .options
                    .iter()
                    .map(|option| Value::from(option.as_str()))
                    .collect::<Vec<_>>()
                    .into(),
            ),
        ],
    )
}

fn mounts(roots: &Roots) -> Vec<Mount> {
    let storage = Storage::read(roots);
    let mut found: Vec<Mount> = table(roots)
        .into_iter()
        .filter(|mount| storage.holds(mount))
        .collect();
    let mut first: Vec<(String, String)> = Vec::new();
    for mount in &mut found {
        mount.device = real_device(roots, mount);
        // If a device is mounted several times, use the device name from its first mount.
        match first
            .iter()
            .find(|(number, _)| !number.is_empty() && *number == mount.number)
        {
            Some((_, device)) => mount.device.clone_from(device),
            None => first.push((mount.number.clone(), mount.device.clone())),
        }
    }
    found
}

/// The mounts of the whole machine if they can be read, else those of this process.
fn table(roots: &Roots) -> Vec<Mount> {
    let mountinfo = match &roots.mountinfo {
        Some(path) => text(path),
        None => roots
            .proc("1/mountinfo")
            .or_else(|| roots.proc("self/mountinfo")),
    };
    match mountinfo {
        Some(text) => text.lines().filter_map(mountinfo_line).collect(),
        None => {
            let mounts = ["1/mounts", "self/mounts", "mounts"]
                .iter()
                .find_map(|name| roots.proc(name));
            mounts
                .unwrap_or_default()
                .lines()
                .filter_map(mounts_line)
                .collect()
        }
    }
}

/// Reads a line of `mountinfo`. Bind mounts of a directory or file are left out, since they do not
/// add any storage. The subvolumes of btrfs are included.
fn mountinfo_line(line: &str) -> Option<Mount> {
    let info = Info::parse(line).filter(|info| info.root == "/" || info.entry.fstype == "btrfs")?;
    let read_only = info.super_options.split(',').any(|option| option == "ro");
    let option = |option: &str| {
        if read_only && option == "rw" {
            "ro".to_owned()
        } else {
            option.to_owned()
        }
    };
    Some(Mount {
        device: info.entry.device,
        point: info.entry.point,
        kind: info.entry.fstype,
        options: info.entry.options.split(',').map(option).collect(),
        number: info.number.to_owned(),
    })
}

/// Reads `device point type options …`.
fn mounts_line(line: &str) -> Option<Mount> {
    let entry = Entry::parse(line)?;
    Some(Mount {
        device: entry.device,
        point: entry.point,
        kind: entry.fstype,
        options: entry.options.split(',').map(str::to_owned).collect(),
        number: String::new(),
    })
}

/// Resolves `/dev/root` and `/dev/mapper/*` aliases to the real device name.
fn real_device(roots: &Roots, mount: &Mount) -> String {
    let link = match mount.device.strip_prefix("/dev/mapper/") {
        Some(name) => format!("{}/mapper/{name}", roots.dev),
        None if mount.device == "/dev/root" => format!("{}/dev/block/{}", roots.sys, mount.number),
        None => return mount.device.clone(),
    };
    let target = std::fs::read_link(link).ok();
    let name = target
        .as_deref()
        .and_then(|target| target.file_name())
        .map(|name| name.to_string_lossy());
    name.map_or_else(|| mount.device.clone(), |name| format!("/dev/{name}"))
}

/// The types of file systems that store files: those that need a device, according to the kernel,
/// and a few others.
struct Storage {
    on_devices: Option<Vec<String>>,
}

impl Storage {
    fn read(roots: &Roots) -> Self {
        let kinds = |text: String| {
            text.lines()
                .filter(|line| line.starts_with('\t'))
                .map(|line| line.trim().to_owned())
                .collect()
        };
        Self {
            on_devices: roots.proc("filesystems").map(kinds),
        }
    }

    fn holds(&self, mount: &Mount) -> bool {
        let known = match &self.on_devices {
            Some(kinds) => kinds.contains(&mount.kind),
            None => mount.device.starts_with('/'),
        };
        known
            || WITHOUT_DEVICE.contains(&mount.kind.as_str())
            || self.holds_in_memory(mount)
            || is_fuse(&mount.kind)
    }

    /// Whether a mount is a RAM file system used for storage, as in an initramfs or on a router.
    /// Mounts for runtime data, such as `/run`, are excluded.
    fn holds_in_memory(&self, mount: &Mount) -> bool {
        let own = ["/dev", "/proc", "/sys", "/run"].iter().any(|tree| {
            mount
                .point
                .strip_prefix(tree)
                .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        });
        matches!(mount.kind.as_str(), "tmpfs" | "ramfs" | "rootfs") && !own
    }
}

/// Whether `kind` is the type of a FUSE file system that stores files.
fn is_fuse(kind: &str) -> bool {
    let own = ["fuse.lxcfs", "fuse.portal", "fuse.gvfsd-fuse"];
    (kind == "fuse" || kind.starts_with("fuse.")) && !own.contains(&kind)
}

const WITHOUT_DEVICE: [&str; 21] = [
    "zfs",
    "overlay",
    "overlayfs",
    "aufs",
    "ubifs",
    "jffs2",
    "yaffs",
    "yaffs2",
    "nfs",
    "nfs4",
    "cifs",
    "smb3",
    "smbfs",
    "9p",
    "virtiofs",
    "ceph",
    "afs",
    "lustre",
    "vboxsf",
    "vmhgfs",
    "bcachefs",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stricter_of_mount_and_file_system_counts() {
        let mount =
            mountinfo_line("41 27 254:16 / /srv rw,nosuid shared:31 - xfs /dev/sda1 ro,attr2")
                .unwrap();
        assert_eq!(mount.options, ["ro", "nosuid"]);
    }

    #[test]
    fn odd_lines_and_parts_of_file_systems_are_left_out() {
        assert_eq!(
            mountinfo_line("41 27 254:16 /etc/hosts /etc/hosts rw - ext4 /dev/sda1 rw"),
            None
        );
        assert!(mountinfo_line("41 27 0:5 /@home /home rw - btrfs /dev/sda1 rw").is_some());
        assert_eq!(
            (
                mountinfo_line(""),
                mountinfo_line("1 2 - "),
                mounts_line("x y")
            ),
            (None, None, None)
        );
    }
}
