//! Ways to make ccm unsafe from outside. The replay must find each, or it would show nothing.
//!
//! ccm has no switch for most of them. So strace skips its system calls or changes their results,
//! and mounts hide what the kernel says about the disk.

use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};

use nix::sys::stat::{major, minor};

use super::story::Story;
use crate::Outcome;
use crate::powercut::machine::{Machine, memory};

pub struct Fault {
    pub name: &'static str,
    /// The file systems and stories in which it must be found.
    pub formats: &'static [&'static str],
    pub stories: &'static [Story],
    /// What is added to the call of ccm.
    pub flags: &'static str,
    /// A system call, and what strace does to it.
    injection: Option<(&'static str, &'static str)>,
    /// The only file whose calls strace changes.
    only: Option<&'static str>,
    /// Whether the disk seems to have the journal of ext4.
    feigns_journal: bool,
}

impl Fault {
    /// The flags of strace, if the fault needs it.
    pub fn strace(&self, machine: &Machine) -> Option<Vec<String>> {
        let (call, how) = self.injection?;
        let mut flags = vec![
            "--follow-forks".to_owned(),
            "--seccomp-bpf".to_owned(),
            format!("--trace={call}"),
            format!("--inject={call}:{how}"),
        ];
        let only = self.only.map(|path| machine.path(path));
        flags.extend(only.map(|path| format!("--trace-path={}", path.display())));
        Some(flags)
    }

    /// Makes the mounts that the fault needs.
    pub fn prepare(&self, machine: &Machine) -> Outcome {
        if !self.feigns_journal {
            return Ok(());
        }
        let (devices, journals) = (machine.path("sys/dev/block"), machine.path("proc/fs/jbd2"));
        memory(&devices)?;
        memory(&journals)?;
        let device = fs::metadata(machine.path(""))?.dev();
        let number = format!("{}:{}", major(device), minor(device));
        symlink("../../block/disk", devices.join(number))?;
        Ok(fs::create_dir(journals.join("disk-8"))?)
    }
}

pub const NONE: Fault = Fault {
    name: "none",
    formats: &[],
    stories: &[Story::Run],
    flags: "",
    injection: None,
    only: None,
    feigns_journal: false,
};

const SKIP: &str = "retval=0";

pub const FAULTS: &[Fault] = &[
    NONE,
    Fault {
        name: "no-sync",
        formats: &["ext4"],
        flags: " --no-sync",
        ..NONE
    },
    // The next four are found only if ccm takes the ordered way on these file systems.
    Fault {
        name: "no-write-out",
        formats: &["ext4", "xfs"],
        injection: Some(("sync_file_range", SKIP)),
        ..NONE
    },
    Fault {
        name: "late-journal",
        formats: &["ext4", "xfs"],
        stories: &[Story::Trial],
        injection: Some(("sync_file_range", SKIP)),
        only: Some("var/lib/ccm/journal/1.running"),
        ..NONE
    },
    Fault {
        name: "no-barrier",
        stories: &[Story::Run, Story::Undo],
        formats: &["ext4", "xfs"],
        injection: Some(("fsync", SKIP)),
        ..NONE
    },
    Fault {
        name: "unflushed-spares",
        formats: &["ext4", "xfs"],
        injection: Some(("syncfs", SKIP)),
        ..NONE
    },
    // The bytes are the magic number of ext4, in little-endian order.
    Fault {
        name: "forced-order",
        formats: &["btrfs", "ext4-no-journal"],
        injection: Some(("fstatfs", "poke_exit=@arg2=53ef0000")),
        feigns_journal: true,
        ..NONE
    },
];
