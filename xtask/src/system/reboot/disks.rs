//! The other disks of `cargo xtask reboot`: blank ones, and used ones that must stay as they are.
//!
//! RAID and LVM need block devices, so their programs fill the used disks in a virtual machine, once.
//! The commands are in `tests/system/reboot/used-disks.sh`.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use crate::Outcome;
use crate::support::{machine, shell};
use crate::system::disk::{self, Disk};
use crate::system::vm::Guest;

/// The disks in the order of their namespaces, which follow that of the root.
const BLANK: [&str; 2] = ["data", "swap"];
const USED: [&str; 7] = ["ext4", "luks", "lvm", "raid-1.2", "raid-1.0", "mbr", "gpt"];
const SIZE: u64 = 24 << 20;
const TOOLS: &[&str] = &[
    "--variant=extract",
    "--include=busybox-static,e2fsprogs,cryptsetup-bin,lvm2,mdadm,fdisk",
];

/// A directory with an image for each disk.
pub struct Disks(PathBuf);

impl Disks {
    /// The disks as each system gets them.
    pub fn originals(folder: &Path, guest: &Guest<'_>) -> Result<Self> {
        let done = folder.join("disks");
        if !done.exists() {
            let disks = Self::empty(folder.join("disks.partial"))?;
            disks.fill(folder, guest)?;
            fs::rename(&disks.0, &done)?;
        }
        Ok(Self(done))
    }

    fn empty(folder: PathBuf) -> Result<Self> {
        fs::create_dir_all(&folder)?;
        for name in BLANK.iter().chain(&USED) {
            File::create(folder.join(name))?.set_len(SIZE)?;
        }
        Ok(Self(folder))
    }

    fn fill(&self, folder: &Path, guest: &Guest<'_>) -> Outcome {
        let (tarball, root) = (folder.join("tools.tar"), folder.join("tools"));
        machine::system(&tarball, TOOLS)?;
        machine::unpack(&tarball, &root)?;
        let script = shell::root().join("tests/system/reboot/used-disks.sh");
        let mut prepare = Command::new("sh");
        prepare.arg("-eu").arg(script).arg(guest.kernel);
        shell::output(prepare.current_dir(&root))?;
        let disk = Disk::make(&root)?;
        let console = self.boot(guest, &disk, &format!("{} init=/fill", Disk::WORDS))?;
        ensure!(console.contains("== done"), "no used disks:\n{console}");
        Ok(())
    }

    /// Replaces the disks in a directory by copies of these.
    pub fn copy_to(&self, folder: PathBuf) -> Result<Self> {
        fs::create_dir_all(&folder)?;
        for name in BLANK.iter().chain(&USED) {
            fs::copy(self.0.join(name), folder.join(name))?;
        }
        Ok(Self(folder))
    }

    /// Boots a machine that has these disks after its root, and returns the console output.
    pub fn boot(&self, guest: &Guest<'_>, root: &Disk, words: &str) -> Result<String> {
        let mut options = root.options().to_vec();
        for (name, number) in BLANK.iter().chain(&USED).zip(2..) {
            let device = format!("nvme-ns,drive={name},nsid={number}");
            options.extend(disk::options(&self.0.join(name), name, device));
        }
        guest.boot(words, &Vec::from_iter(options.iter().map(String::as_str)))
    }

    /// Fails unless each used disk has all bytes of its original.
    pub fn check_used(&self, originals: &Self) -> Outcome {
        for name in USED {
            let original = fs::read(originals.0.join(name))?;
            ensure!(original.iter().any(|byte| *byte != 0), "{name} is blank");
            let is_same = fs::read(self.0.join(name))? == original;
            ensure!(is_same, "the disk with {name} was changed");
        }
        Ok(())
    }
}
