//! Facts about this machine, read from /proc, /sys and /etc.
//!
//! Gathering starts no program, resolves no host name and writes nothing. A missing or damaged
//! source affects only the facts that depend on it. The structure, names and units match the Go
//! reference. Its structs become maps whose members can be read by Go field name or by JSON key
//! ([`ccm_core::value::Shape::Record`]).

use std::fs::{File, OpenOptions};
use std::os::unix::fs::OpenOptionsExt;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use ccm_core::value::{Int, Map, Member, Shape, Value};
use nix::libc::{O_NOCTTY, O_NONBLOCK};

use crate::environment::{self, Variable};
use crate::{read_up_to, root};

mod board;
mod cpu;
mod described;
pub mod files;
mod fqdn;
mod host;
mod lazy;
mod memory;
mod netlink;
mod network;
mod packages;
mod partition;
mod platform;
pub mod transfer;
mod usage;
mod virtualization;

pub use described::FACTS;
pub use lazy::Lazy;
pub(crate) use lazy::complete;
pub(crate) use memory::spare as spare_memory;
pub(crate) use network::addresses_of;

/// A family of facts: a top-level key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Family {
    /// Processors.
    Cpu,
    /// Name, system, kernel, distribution, virtualization.
    Host,
    /// Memory and swap.
    Memory,
    /// Interfaces and addresses.
    Network,
    /// Mounted file systems and how full they are.
    Partition,
}

impl Family {
    const ALL: [Self; 5] = [
        Self::Cpu,
        Self::Host,
        Self::Memory,
        Self::Network,
        Self::Partition,
    ];

    /// The family with this top-level key.
    #[must_use]
    pub fn from_key(key: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|family| family.key() == key)
    }

    fn key(self) -> &'static str {
        match self {
            Self::Cpu => "cpu",
            Self::Host => "host",
            Self::Memory => "memory",
            Self::Network => "network",
            Self::Partition => "partition",
        }
    }

    /// Gathers the family's facts. If `wanted` is false, returns its keys with empty values.
    fn gather(self, roots: &Roots, wanted: bool, until: Instant) -> Value {
        match self {
            Self::Cpu => cpu::facts(roots, wanted),
            Self::Host => host::facts(roots, wanted),
            Self::Memory => memory::facts(roots, wanted),
            Self::Network => network::facts(wanted),
            Self::Partition => root::partitions()
                .filter(|_| wanted)
                .unwrap_or_else(|| partition::facts(roots, wanted, until)),
        }
    }
}

/// Options for [`gather`].
#[derive(Debug, Clone, Copy)]
pub struct Options<'a> {
    /// Families that are not gathered. Their keys exist nevertheless, so that templates find them.
    pub without: &'a [Family],
    /// Maximum time for all facts. Those that take longer are left out.
    pub deadline: Duration,
}

impl Default for Options<'_> {
    fn default() -> Self {
        Self {
            without: &[],
            deadline: Duration::from_secs(2),
        }
    }
}

/// Gathers the facts of the system, without the administrator's files ([`files::read`]).
#[must_use]
pub fn gather(options: &Options<'_>) -> Map {
    let roots = Roots::from_environment();
    let until = Instant::now() + options.deadline;
    let family = |family: Family| {
        let wanted = !options.without.contains(&family);
        (family.key().into(), family.gather(&roots, wanted, until))
    };
    let mut facts = Map::from_entries(Family::ALL.into_iter().map(family).collect());
    if root::is_offline() {
        facts.insert("offline", true);
    }
    facts
}

/// The facts about mounted file systems.
pub(crate) fn partitions() -> Value {
    let until = Instant::now() + Options::default().deadline;
    partition::facts(&Roots::from_environment(), true, until)
}

/// The CPU architecture of the installed programs.
pub(crate) fn processor() -> Option<&'static str> {
    packages::kernel_arch(&Roots::from_environment())
}

/// As [`processor`], if ccm itself was built for another one.
pub(crate) fn foreign_processor() -> Option<&'static str> {
    processor().filter(|processor| !processor.starts_with(std::env::consts::ARCH))
}

/// Returns a message about the missing facts if /proc is not mounted. The remaining facts come from
/// system calls and /etc.
#[must_use]
pub fn missing() -> Option<String> {
    let roots = Roots::from_environment();
    (!roots.has_proc).then(|| {
        format!(
            "{} is not mounted: there are no facts about processors, file systems, processes and virtualization, and few \
             about memory",
            roots.proc
        )
    })
}

/// The locations of /proc, /sys and /etc. Variables such as `HOST_PROC` change them, for containers
/// and tests.
#[derive(Debug)]
struct Roots {
    proc: String,
    /// Whether `proc` is mounted. Otherwise the facts that need it are left out, since a zero would
    /// be wrong.
    has_proc: bool,
    sys: String,
    etc: String,
    root: String,
    dev: String,
    /// The mount table, if `HOST_PROC_MOUNTINFO` names one.
    mountinfo: Option<String>,
    /// The cached `cpuinfo`. Two families need it, and it is slow to read on machines with many
    /// processors.
    cpuinfo: OnceLock<String>,
}

impl Roots {
    fn from_environment() -> Self {
        let tree = |variable: Variable, usual: &str| {
            variable
                .value()
                // Ignore the variables with `--root`: they name paths of the running machine.
                .filter(|_| !root::is_entered())
                .unwrap_or_else(|| usual.to_owned())
                .trim_end_matches('/')
                .to_owned()
        };
        let proc = tree(environment::HOST_PROC, "/proc");
        let has_entry = |mut folder: std::fs::ReadDir| folder.next().is_some();
        Self {
            has_proc: std::fs::read_dir(&proc).is_ok_and(has_entry),
            proc,
            sys: tree(environment::HOST_SYS, "/sys"),
            etc: tree(environment::HOST_ETC, "/etc"),
            root: tree(environment::HOST_ROOT, ""),
            dev: tree(environment::HOST_DEV, "/dev"),
            mountinfo: environment::HOST_PROC_MOUNTINFO.value(),
            cpuinfo: OnceLock::new(),
        }
    }

    fn proc(&self, name: &str) -> Option<String> {
        text(&format!("{}/{name}", self.proc))
    }

    fn cpuinfo(&self) -> &str {
        self.cpuinfo
            .get_or_init(|| self.proc("cpuinfo").unwrap_or_default())
    }

    fn sys(&self, name: &str) -> Option<String> {
        text(&format!("{}/{name}", self.sys))
    }

    fn etc(&self, name: &str) -> Option<String> {
        text(&self.followed(format!("{}/{name}", self.etc)))
    }

    /// Opens a file of the system, such as `/bin/sh`.
    fn open(&self, path: &str) -> Option<File> {
        open(&self.followed(format!("{}{path}", self.root)))
    }

    /// Follows symlinks in the last component of a path. Absolute targets are resolved relative to
    /// `self.root`.
    fn followed(&self, mut path: String) -> String {
        if self.root.is_empty() {
            return path;
        }
        for _ in 0..MOST_LINKS {
            let Ok(target) = std::fs::read_link(&path) else {
                break;
            };
            let target = target.to_string_lossy();
            path = match path.rsplit_once('/') {
                Some((folder, _)) if !target.starts_with('/') => format!("{folder}/{target}"),
                _ => format!("{}{target}", self.root),
            };
        }
        path
    }
}

/// The maximum length of a symlink chain. The kernel has the same limit.
const MOST_LINKS: usize = 40;

/// Maximum size of a system file in bytes. A mount table of ten thousand lines has two megabytes.
const LARGEST: u64 = 8 << 20;

/// The text of a system file; `None` if it cannot be read. Invalid UTF-8 is replaced. This never
/// blocks.
fn text(path: &str) -> Option<String> {
    let mut file = open(path)?;
    let mut bytes = Vec::with_capacity(4096);
    read_up_to(LARGEST, &mut file, &mut bytes).ok()?;
    Some(
        String::from_utf8(bytes)
            .unwrap_or_else(|odd| String::from_utf8_lossy(odd.as_bytes()).into_owned()),
    )
}

fn open(path: &str) -> Option<File> {
    let flags = O_NONBLOCK | O_NOCTTY;
    OpenOptions::new()
        .read(true)
        .custom_flags(flags)
        .open(path)
        .ok()
}

/// Builds the map that represents a struct of the Go reference.
fn record(fields: &'static [Member], members: Vec<(&'static str, Value)>) -> Value {
    debug_assert!(transfer::RECORDS.contains(&fields));
    Value::Map(map(members).shaped(Shape::Record(fields)))
}

fn map(members: Vec<(&'static str, Value)>) -> Map {
    Map::from_entries(
        members
            .into_iter()
            .map(|(key, value)| (key.into(), value))
            .collect(),
    )
}

fn int(number: u64) -> Value {
    Value::Int(Int::from(number))
}

fn percent(part: u64, whole: u64) -> Value {
    Value::Float(if whole == 0 {
        0.0
    } else {
        part as f64 / whole as f64 * 100.0
    })
}

#[cfg(test)]
mod tests;
