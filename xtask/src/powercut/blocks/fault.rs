//! Ways to make ccm unsafe from outside. The replay must find each, or it would show nothing.
//!
//! ccm has no switch for most of them. So strace skips its system calls or changes their results,
//! and a mount changes what the kernel says about the disk.

use super::story::Story;
use crate::powercut::machine::Machine;

pub struct Fault {
    pub name: &'static str,
    /// The file systems and stories in which it is tried.
    pub formats: &'static [&'static str],
    pub stories: &'static [Story],
    /// The shell's words for `ccm apply`.
    pub apply: &'static str,
    pub injection: Option<Injection>,
    /// Whether ccm must stay safe all the same.
    pub is_harmless: bool,
}

/// A change that strace makes to system calls.
#[derive(Clone, Copy)]
pub struct Injection {
    calls: &'static str,
    effect: &'static str,
    /// The only file whose calls are changed.
    only: Option<&'static str>,
}

impl Injection {
    const fn new(calls: &'static str, effect: &'static str) -> Self {
        let only = None;
        Self {
            calls,
            effect,
            only,
        }
    }

    /// The flags of strace, which then writes only the changed calls.
    pub fn flags(self, machine: &Machine) -> Vec<String> {
        let Self {
            calls,
            effect,
            only,
        } = self;
        let mut flags =
            Vec::from(["--follow-forks", "--seccomp-bpf", "--signal=none"].map(String::from));
        flags.extend([
            format!("--trace={calls}"),
            format!("--inject={calls}:{effect}"),
        ]);
        flags.extend(only.map(|path| format!("--trace-path={}", machine.path(path).display())));
        flags
    }
}

/// A pause after each change of a name or an attribute.
pub const SLOW_MOTION: Injection = Injection::new(
    "/^(rename|link|unlink|mkdir|symlink|fchmod|fchown)",
    "delay_exit=2ms",
);

const FAULT: Fault = Fault {
    name: "",
    formats: &[],
    stories: &[Story::Run],
    apply: "ccm apply",
    injection: None,
    is_harmless: false,
};

/// The name of the rows without a fault.
pub const NONE: &str = "none";

/// Starts ccm with a table of mounts in which `/` has the device of its files. On btrfs they differ.
const WITH_OWN_DEVICE: &str = r#"
    sed "s| [0-9:]* / / | $(stat -c %Hd:%Ld /) / / |" /proc/self/mountinfo >/run/mounts
    mount -n --bind /run/mounts /proc/$$/mountinfo
    exec ccm apply"#;

const SKIP: &str = "retval=0";

pub const FAULTS: &[Fault] = &[
    Fault {
        name: NONE,
        is_harmless: true,
        ..FAULT
    },
    Fault {
        name: "no-sync",
        formats: &["ext4"],
        apply: "ccm apply --no-sync",
        ..FAULT
    },
    // The next three are found only if ccm takes the ordered way on these file systems.
    Fault {
        name: "no-write-out",
        formats: &["ext4", "xfs"],
        injection: Some(Injection::new("sync_file_range", SKIP)),
        ..FAULT
    },
    Fault {
        name: "late-journal",
        formats: &["ext4", "xfs"],
        stories: &[Story::Trial],
        injection: Some(Injection {
            only: Some("var/lib/ccm/journal/1.running"),
            ..Injection::new("sync_file_range", SKIP)
        }),
        ..FAULT
    },
    Fault {
        name: "no-barrier",
        stories: &[Story::Run, Story::Undo],
        formats: &["ext4", "xfs"],
        injection: Some(Injection::new("fsync", SKIP)),
        ..FAULT
    },
    // A spare is also written out at its turn. This shows that the site gets spares at all.
    Fault {
        name: "unflushed-spares",
        is_harmless: true,
        formats: &["ext4", "xfs"],
        injection: Some(Injection::new("syncfs", SKIP)),
        ..FAULT
    },
    // The bytes are the magic number of XFS, in little-endian order.
    Fault {
        name: "forced-order",
        formats: &["btrfs", "ext4-no-journal"],
        injection: Some(Injection::new("fstatfs", "poke_exit=@arg2=42534658")),
        apply: WITH_OWN_DEVICE,
        ..FAULT
    },
];
