//! Real file systems in image files, mounted through loop devices.
//!
//! A loop device is released when its file system is unmounted, at the latest with the mount
//! namespace. To add a file system, add a row to [`FORMATS`].

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use nix::errno::Errno;
use nix::mount::{MntFlags, umount2};

use crate::Outcome;
use crate::support::shell;

/// A file system with its options.
pub struct Format {
    pub name: &'static str,
    /// The command that makes it, without the image.
    mkfs: &'static str,
    mebibytes: u64,
    /// The options of `mount`.
    options: &'static str,
    /// Whether the file system has no journal, and so needs `e2fsck` after a power cut.
    pub needs_repair: bool,
}

/// A mounted file system, which is unmounted when this is dropped.
pub struct Mounted(pub PathBuf);

impl Format {
    /// Makes an image with an empty file system.
    pub fn create(&self, image: &Path) -> Outcome {
        File::create(image)?.set_len(self.mebibytes << 20)?;
        shell::output(program(self.mkfs)?.arg(image)).map(drop)
    }

    /// Mounts an image.
    pub fn mount(&self, image: &Path, at: &Path) -> Result<Mounted> {
        mount(image, at, &format!("loop,{}", self.options))
    }

    /// Mounts an image through a device that writes whole blocks, and several at a time.
    pub fn mount_direct(&self, image: &Path, at: &Path) -> Result<Mounted> {
        let attach = "losetup --find --show --direct-io=on --sector-size 4096";
        let device = shell::output(program(attach)?.arg(image))?;
        let device = Path::new(device.trim_end());
        let mounted = mount(device, at, self.options);
        // A device that is in use stays until it is unmounted.
        shell::output(program("losetup --detach")?.arg(device))?;
        mounted
    }

    /// Mounts an image as a boot after a power cut does.
    pub fn recover(&self, image: &Path, at: &Path) -> Result<Mounted> {
        if self.needs_repair {
            let output = program("e2fsck -f -y")?.arg(image).output()?;
            let is_repaired = matches!(output.status.code(), Some(0 | 1));
            ensure!(is_repaired, "e2fsck: {}", output.status);
        }
        self.mount(image, at)
    }
}

impl Mounted {
    /// Unmounts, and waits for that: XFS and btrfs cannot mount two copies of one image.
    pub fn unmount(self) -> Outcome {
        for _ in 0..1000 {
            match umount2(&self.0, MntFlags::empty()) {
                // A process that another thread is starting can still have our descriptors.
                Err(Errno::EBUSY) => thread::sleep(Duration::from_millis(10)),
                unmounted => return Ok(unmounted?),
            }
        }
        bail!("{} stays busy", self.0.display())
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        // This also takes the mounts below. It fails if the file system is unmounted already.
        let _ = umount2(&self.0, MntFlags::MNT_DETACH);
    }
}

fn mount(source: &Path, at: &Path, options: &str) -> Result<Mounted> {
    fs::create_dir_all(at)?;
    shell::output(program("mount -n -o")?.arg(options).arg(source).arg(at))?;
    Ok(Mounted(at.to_owned()))
}

/// A command line whose program may be in a folder that only root's `PATH` has.
fn program(line: &str) -> Result<Command> {
    let mut words = line.split_whitespace();
    let name = words.next().unwrap_or_default();
    let mut command = Command::new(shell::find(name).with_context(|| format!("needs {name}"))?);
    command.args(words);
    Ok(command)
}

pub const EXT4: Format = Format {
    name: "ext4",
    mkfs: "mkfs.ext4 -q -b 4096 -N 2048 -E lazy_itable_init=0,lazy_journal_init=0",
    mebibytes: 64,
    options: "noatime",
    needs_repair: false,
};

pub const NO_JOURNAL: Format = Format {
    name: "ext4-no-journal",
    mkfs: "mkfs.ext4 -q -b 4096 -N 2048 -E lazy_itable_init=0 -O ^has_journal",
    needs_repair: true,
    ..EXT4
};

pub const FORMATS: &[Format] = &[
    EXT4,
    Format {
        name: "ext4-writeback",
        options: "noatime,data=writeback",
        ..EXT4
    },
    Format {
        name: "ext4-fast-commit",
        mkfs: "mkfs.ext4 -q -b 4096 -N 2048 -E lazy_itable_init=0,lazy_journal_init=0 -O fast_commit",
        ..EXT4
    },
    // Without this option, ext4 itself writes out a file that replaces another.
    Format {
        name: "ext4-noauto-da-alloc",
        options: "noatime,noauto_da_alloc",
        ..EXT4
    },
    NO_JOURNAL,
    Format {
        name: "xfs",
        mkfs: "mkfs.xfs -q -s size=4096",
        mebibytes: 300,
        options: "noatime",
        needs_repair: false,
    },
    Format {
        name: "btrfs",
        mkfs: "mkfs.btrfs -q --metadata single",
        mebibytes: 256,
        options: "noatime",
        needs_repair: false,
    },
];
