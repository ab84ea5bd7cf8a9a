//! `rebootRequired()`: whether the running system needs a reboot to use what was installed.
//!
//! Every indicator checked here is cleared by a reboot, so a manifest cannot cause a reboot loop.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::Env;
use super::functions::between;
use crate::error::{RenderFault, Result};
use crate::host::{Command, Host};
use crate::names::Fuel;
use crate::value::Value;

impl Env<'_> {
    pub(super) fn reboot_required(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let function = "rebootRequired";
        between(function, "no arguments", arguments, &[0, 0])?;
        let host = self.machine.ok_or(RenderFault::Unavailable { function })?;
        self.require_machine("rebootRequired()")?;
        // Charge extra fuel, since the check may start a process.
        fuel.step(10_000)?;
        is_required(host).map(Value::from)
    }
}

fn is_required(host: &dyn Host) -> Result<bool> {
    if host.is_offline() {
        return Ok(false);
    }
    // Package scripts create these flag files to request a reboot.
    for flag in ["/run/reboot-required", "/run/reboot-needed"] {
        if host.stat(flag)?.is_some() {
            return Ok(true);
        }
    }
    let Some(uptime) = uptime(host)?.filter(|_| !host.is_in_chroot()) else {
        return Ok(false);
    };
    Ok(has_other_kernel(&uptime, host)? || has_new_core_package(&uptime, host)?)
}

/// The release of the running kernel; `None` without /proc.
pub(crate) fn running_kernel(host: &dyn Host) -> Result<Option<String>> {
    let release = text("/proc/sys/kernel/osrelease", host)?;
    Ok(Some(release.trim().into()).filter(|it: &String| !it.is_empty()))
}

/// The range of Unix times from the start of PID 1 until now. The kernel's boot time would be too
/// early in a container.
fn uptime(host: &dyn Host) -> Result<Option<RangeInclusive<i64>>> {
    let (kernel, first) = (text("/proc/stat", host)?, text("/proc/1/stat", host)?);
    let number = |word: Option<&str>| word?.parse::<i64>().ok();
    let boot = number(kernel.lines().find_map(|line| line.strip_prefix("btime ")));
    // Field 22 is the start time in hundredths of a second. Count from the end of field 2, the
    // command name, which may contain spaces.
    let ticks = number(
        first
            .rsplit(") ")
            .next()
            .and_then(|it| it.split(' ').nth(19)),
    );
    let start = boot
        .zip(ticks)
        .map(|(boot, ticks)| boot.saturating_add(ticks / 100));
    Ok(start.map(|start| start..=host.now().seconds))
}

/// Whether a kernel was installed since the boot, or the modules of the running one were removed.
fn has_other_kernel(uptime: &RangeInclusive<i64>, host: &dyn Host) -> Result<bool> {
    const MODULES: &str = "/lib/modules";
    let changed = |path: &str| -> Result<Option<bool>> {
        let found = host.stat_target(path)?;
        Ok(found.map(|it| uptime.contains(&it.modified.seconds)))
    };
    let (Some(has_changed), Some(running)) = (changed(MODULES)?, running_kernel(host)?) else {
        return Ok(false);
    };
    let releases = host.list(MODULES)?;
    if has_changed && !releases.is_empty() && !releases.contains(&running) {
        return Ok(true);
    }
    for release in releases
        .iter()
        .filter(|it| it.starts_with(char::is_numeric))
    {
        // Check the `kernel` subdirectory, because its parent also changes when a single module is
        // added.
        if changed(&format!("{MODULES}/{release}/kernel"))? == Some(true) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether a core RPM package was installed since boot. This reimplements
/// `dnf needs-restarting -r`, a plugin that minimal systems lack.
fn has_new_core_package(uptime: &RangeInclusive<i64>, host: &dyn Host) -> Result<bool> {
    if host.find("rpm").is_none() || host.find("apt-get").is_some() {
        return Ok(false);
    }
    let words = "-q --queryformat %{INSTALLTIME}\\n kernel kernel-core kernel-rt glibc \
                 linux-firmware systemd dbus dbus-broker dbus-daemon microcode_ctl";
    let output = host.ask(&Command {
        program: "rpm".into(),
        arguments: words.split(' ').map(Into::into).collect(),
        environment: Vec::from(["LC_ALL=C".into(), "HOME=/root".into()]),
        ..Command::default()
    })?;
    let times = String::from_utf8_lossy(&output.stdout);
    let mut times = times.lines().filter_map(|line| line.parse().ok());
    Ok(times.any(|time: i64| uptime.contains(&time)))
}

/// Reads a file in `/proc` as text. Returns an empty string if the file does not exist.
fn text(path: &str, host: &dyn Host) -> Result<String> {
    if host.stat_target(path)?.is_none() {
        return Ok(String::new());
    }
    Ok(String::from_utf8_lossy(&host.read(path, 1 << 20)?).into())
}
