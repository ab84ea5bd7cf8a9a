//! The `host` family.

use ccm_core::value::{Map, Member, Value};
use nix::sys::sysinfo::sysinfo;
use nix::sys::utsname::uname;

use super::{Roots, board, fqdn, int, map, packages, platform, record, text, virtualization};
use crate::root;

pub(super) const INFO: &[Member] = &[
    Member::new("Hostname", "hostname"),
    Member::new("Uptime", "uptime"),
    Member::new("BootTime", "bootTime"),
    Member::new("Procs", "procs"),
    Member::new("OS", "os"),
    Member::new("Platform", "platform"),
    Member::new("PlatformFamily", "platformFamily"),
    Member::new("PlatformVersion", "platformVersion"),
    Member::new("KernelVersion", "kernelVersion"),
    Member::new("KernelArch", "kernelArch"),
    Member::new("VirtualizationSystem", "virtualizationSystem"),
    Member::new("VirtualizationRole", "virtualizationRole"),
    Member::new("HostID", "hostId"),
    Member::new("PlatformCodename", "platformCodename"),
    Member::new("PackageCodename", "packageCodename"),
    Member::new("PackageArch", "packageArch"),
    Member::new("ReleaseArch", "releaseArch"),
    Member::new("FQDN", "fqdn"),
];

pub(super) fn facts(roots: &Roots, wanted: bool) -> Value {
    let info = if wanted {
        info(roots)
    } else {
        Value::Map(Map::new())
    };
    let mut host = map(vec![("info", info)]);
    // An image may be for any board.
    if wanted
        && !root::is_offline()
        && let Some(board) = board::facts(roots)
    {
        host.insert("board", board);
    }
    host.into()
}

fn info(roots: &Roots) -> Value {
    let kernel = uname().ok();
    let said = |part: Option<&std::ffi::OsStr>| {
        Value::text(part.map(|part| part.to_string_lossy()).unwrap_or_default())
    };
    let guest = virtualization::detect(roots);
    let uptime = uptime(roots);
    let distribution = platform::detect(roots);
    let packages = packages::detect(roots, &distribution.family);
    let installed = root::is_offline()
        .then(|| packages::kernel_arch(roots))
        .flatten();
    let name = if root::is_assumed_not_booted() {
        root::name_at_boot().into()
    } else {
        said(kernel.as_ref().map(|kernel| kernel.nodename()))
    };
    let full_name = fqdn::detect(roots, name.as_text().unwrap_or_default());
    let mut members = vec![
        ("bootTime", int(boot_time(roots, guest.system, uptime))),
        ("fqdn", full_name.into()),
        ("hostId", host_id(roots).into()),
        ("hostname", name),
        (
            "kernelArch",
            installed.map_or_else(|| said(kernel.as_ref().map(|it| it.machine())), Value::from),
        ),
        (
            "kernelVersion",
            said(kernel.as_ref().map(|kernel| kernel.release())),
        ),
        ("os", "linux".into()),
        ("packageArch", packages.arch.into()),
        ("packageCodename", packages.base_codename.into()),
        ("platform", distribution.name.into()),
        ("platformCodename", packages.codename.into()),
        ("platformFamily", distribution.family.into()),
        ("platformVersion", distribution.version.into()),
        ("procs", int(processes(roots))),
        ("releaseArch", packages.release_arch.into()),
        ("uptime", int(uptime)),
        ("virtualizationRole", guest.role.into()),
        ("virtualizationSystem", guest.system.into()),
    ];
    if !roots.has_proc {
        let is_known = |(key, value): &(&str, Value)| {
            !UNKNOWN_WITHOUT_PROC.contains(key) && value.as_text() != Some("")
        };
        members.retain(is_known);
    }
    record(INFO, members)
}

const UNKNOWN_WITHOUT_PROC: [&str; 3] = ["procs", "virtualizationRole", "virtualizationSystem"];

/// Seconds since the kernel started. The wall clock is not used, since it jumps on boards without a
/// clock chip.
fn uptime(roots: &Roots) -> u64 {
    let counted = roots
        .proc("uptime")
        .and_then(|text| text.split(['.', ' ']).next()?.trim().parse().ok());
    counted
        .or_else(|| sysinfo().ok().map(|info| info.uptime().as_secs()))
        .unwrap_or(0)
}

/// The boot time of the kernel or, inside a container, the container's start time.
fn boot_time(roots: &Roots, guest_of: &str, uptime: u64) -> u64 {
    let now = u64::try_from(crate::os::clock::now().seconds).unwrap_or(0);
    let stat = if matches!(guest_of, "lxc" | "docker") {
        None
    } else {
        roots.proc("stat")
    };
    let told = stat.and_then(|stat| {
        stat.lines()
            .find_map(|line| line.strip_prefix("btime ")?.trim().parse().ok())
    });
    told.unwrap_or(now.saturating_sub(uptime))
}

fn processes(roots: &Roots) -> u64 {
    let Ok(names) = std::fs::read_dir(&roots.proc) else {
        return 0;
    };
    let is_number = |name: &[u8]| name.iter().all(u8::is_ascii_digit);
    names
        .flatten()
        .filter(|entry| is_number(entry.file_name().as_encoded_bytes()))
        .count() as u64
}

/// The id of the mainboard, else that of the installation, else that of this boot.
fn host_id(roots: &Roots) -> String {
    let plain =
        |text: String| Some(text.trim().to_ascii_lowercase()).filter(|text| !text.is_empty());
    let installation = || roots.etc("machine-id").and_then(|id| dashed(id.trim()));
    if root::is_offline() {
        return installation().unwrap_or_default();
    }
    roots
        .sys("class/dmi/id/product_uuid")
        .and_then(plain)
        .or_else(installation)
        .or_else(|| text(&format!("{}/sys/kernel/random/boot_id", roots.proc)).and_then(plain))
        .unwrap_or_default()
}

/// Formats a 32-character ID as a UUID (8-4-4-4-12).
fn dashed(id: &str) -> Option<String> {
    if id.len() != 32 || !id.is_ascii() {
        return None;
    }
    Some([&id[..8], &id[8..12], &id[12..16], &id[16..20], &id[20..]].join("-"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_id_is_dashed_like_a_uuid() {
        let id = dashed("0123456789abcdef0123456789abcdef");
        assert_eq!(id.as_deref(), Some("01234567-89ab-cdef-0123-456789abcdef"));
        assert_eq!(dashed("short"), None);
    }
}
