//! The swap that the kernel uses now, and the commands that change it.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Result};
use crate::host::Host;
use crate::resource::system::optional::{leads_somewhere, read_optional};
use crate::resource::system::{command, disk};
use crate::text::mount_table::unescaped;

const SWAPS: &str = "/proc/swaps";

/// A file or device that the kernel swaps to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Active {
    pub(super) path: String,
    /// The priority; `None` if the kernel has chosen it.
    pub(super) priority: Option<i32>,
}

/// A line of `/proc/swaps`. Sizes are in KiB.
struct Row {
    active: Active,
    size: u64,
    used: u64,
}

fn rows(host: &dyn Host) -> Result<Vec<Row>> {
    let row = |line: &str| {
        let mut fields = line.split_ascii_whitespace();
        let path = unescaped(fields.next()?);
        let (size, used) = (fields.nth(1)?.parse().ok()?, fields.next()?.parse().ok()?);
        let priority = fields.next()?.parse().ok().filter(|it| *it >= 0);
        let active = Active { path, priority };
        Some(Row { active, size, used })
    };
    Ok(text(SWAPS, host)?.lines().filter_map(row).collect())
}

fn text(path: &str, host: &dyn Host) -> Result<String> {
    let bytes = read_optional(path, 1 << 20, host)?.unwrap_or_default();
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// The active swap area at `path`, or all active swap areas if `path` is `None`.
pub(super) fn active(path: Option<&str>, host: &dyn Host) -> Result<Vec<Active>> {
    let all = rows(host)?.into_iter().map(|row| row.active);
    let is_it = |it: &Active| path.is_none_or(|path| host.is_same_inode(path, &it.path));
    Ok(all.filter(is_it).collect())
}

/// Fails if the kernel does not support swap or `swapon` is missing.
pub(super) fn require_support(host: &dyn Host) -> Result<()> {
    if !leads_somewhere(SWAPS, host)? {
        return Err(Error::invalid("this kernel has no support for swap"));
    }
    program("swapon", host).map(drop)
}

/// Whether swapon can set a priority. BusyBox is often built without that.
pub(super) fn takes_priority(host: &dyn Host) -> Result<bool> {
    let program = program("swapon", host)?;
    if !host.is_same_inode(&program, "/bin/busybox") {
        return Ok(true);
    }
    let help = disk::ask(&["swapon", "--help"], host).map(|it| [it.stdout, it.stderr].concat());
    Ok(help.is_none_or(|it| String::from_utf8_lossy(&it).contains("-p ")))
}

/// Fails if the pages in `leaving` do not fit into available memory and the remaining swap.
/// Deactivating that swap would make the kernel kill processes.
pub(super) fn require_room(leaving: &[Active], host: &dyn Host) -> Result<()> {
    let memory = text("/proc/meminfo", host)?;
    let line = memory
        .lines()
        .find_map(|it| it.strip_prefix("MemAvailable:"));
    let number = line.and_then(|it| it.split_ascii_whitespace().next()?.parse().ok());
    let (mut needed, mut room) = (0_u64, number.unwrap_or(u64::MAX));
    for row in rows(host)? {
        if leaving.contains(&row.active) {
            needed = needed.saturating_add(row.used);
        } else {
            room = room.saturating_add(row.size.saturating_sub(row.used));
        }
    }
    if needed <= room {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "the swap cannot be switched off: it holds {} MiB, and only {} MiB are available in RAM \
         and other swap",
        needed.div_ceil(1024),
        room / 1024
    )))
}

/// The arguments of swapon.
pub(super) fn arguments(path: &str, priority: Option<i32>) -> Vec<String> {
    let flag = priority.map(|it| ["-p".into(), it.to_string()]);
    flag.into_iter().flatten().chain([path.into()]).collect()
}

pub(super) fn switch_on(
    path: &str,
    priority: Option<i32>,
    discard: Option<&str>,
    host: &mut dyn Host,
) -> Result<()> {
    let (program, arguments) = (program("swapon", host)?, arguments(path, priority));
    let words = [&program].into_iter().chain(&arguments);
    let words: Vec<_> = words.map(String::as_str).collect();
    if let Some(policy) = discard {
        let flag = format!("-d{}", policy.trim_start_matches('='));
        // If this fails, retry without `-d`, which some BusyBox builds lack.
        if command::run(&[&[&*program, &flag], &words[1..]].concat(), host).is_ok() {
            return Ok(());
        }
    }
    command::run(&words, host)
}

pub(super) fn switch_off(path: &str, host: &mut dyn Host) -> Result<()> {
    command::run(&[&program("swapoff", host)?, path], host)
}

fn program(name: &str, host: &dyn Host) -> Result<String> {
    command::locate(name, host).ok_or_else(|| {
        Error::invalid(format!("{name} was not found")).lacking(LackKind::Program, name)
    })
}
