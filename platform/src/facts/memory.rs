//! The `memory` family: `/proc/meminfo`, swap and its devices.

use ccm_core::value::{Map, Member, Value};
use nix::sys::sysinfo::sysinfo;

use super::{Roots, int, map, percent, record};

/// Field name, key, and the line of `meminfo`. Fields without a line are computed, or do not exist
/// on Linux.
const VIRTUAL: &[(&str, &str, &str)] = &[
    ("Total", "total", "MemTotal"),
    ("Available", "available", ""),
    ("Used", "used", ""),
    ("UsedPercent", "usedPercent", ""),
    ("Free", "free", "MemFree"),
    ("Active", "active", "Active"),
    ("Inactive", "inactive", "Inactive"),
    ("Wired", "wired", ""),
    ("Laundry", "laundry", ""),
    ("Buffers", "buffers", "Buffers"),
    ("Cached", "cached", ""),
    ("WriteBack", "writeBack", "Writeback"),
    ("Dirty", "dirty", "Dirty"),
    ("WriteBackTmp", "writeBackTmp", "WritebackTmp"),
    ("Shared", "shared", "Shmem"),
    ("Slab", "slab", "Slab"),
    ("Sreclaimable", "sreclaimable", "SReclaimable"),
    ("Sunreclaim", "sunreclaim", "SUnreclaim"),
    ("PageTables", "pageTables", "PageTables"),
    ("SwapCached", "swapCached", "SwapCached"),
    ("CommitLimit", "commitLimit", "CommitLimit"),
    ("CommittedAS", "committedAS", "Committed_AS"),
    ("HighTotal", "highTotal", "HighTotal"),
    ("HighFree", "highFree", "HighFree"),
    ("LowTotal", "lowTotal", "LowTotal"),
    ("LowFree", "lowFree", "LowFree"),
    ("SwapTotal", "swapTotal", "SwapTotal"),
    ("SwapFree", "swapFree", "SwapFree"),
    ("Mapped", "mapped", "Mapped"),
    ("VmallocTotal", "vmallocTotal", "VmallocTotal"),
    ("VmallocUsed", "vmallocUsed", "VmallocUsed"),
    ("VmallocChunk", "vmallocChunk", "VmallocChunk"),
    ("HugePagesTotal", "hugePagesTotal", "HugePages_Total"),
    ("HugePagesFree", "hugePagesFree", "HugePages_Free"),
    ("HugePagesRsvd", "hugePagesRsvd", "HugePages_Rsvd"),
    ("HugePagesSurp", "hugePagesSurp", "HugePages_Surp"),
    ("HugePageSize", "hugePageSize", "Hugepagesize"),
    ("AnonHugePages", "anonHugePages", "AnonHugePages"),
];

/// The field names and keys of [`VIRTUAL`].
pub(super) const VIRTUAL_FIELDS: &[Member] = &{
    let mut fields = [Member::new("", ""); VIRTUAL.len()];
    let mut at = 0;
    while at < VIRTUAL.len() {
        fields[at] = Member::new(VIRTUAL[at].0, VIRTUAL[at].1);
        at += 1;
    }
    fields
};

pub(super) const SWAP: &[Member] = &[
    Member::new("Total", "total"),
    Member::new("Used", "used"),
    Member::new("Free", "free"),
    Member::new("UsedPercent", "usedPercent"),
    Member::new("Sin", "sin"),
    Member::new("Sout", "sout"),
    Member::new("PgIn", "pgIn"),
    Member::new("PgOut", "pgOut"),
    Member::new("PgFault", "pgFault"),
    Member::new("PgMajFault", "pgMajFault"),
];

pub(super) const DEVICE: &[Member] = &[
    Member::new("Name", "name"),
    Member::new("UsedBytes", "usedBytes"),
    Member::new("FreeBytes", "freeBytes"),
];

pub(super) fn facts(roots: &Roots, wanted: bool) -> Value {
    let empty = || Value::Map(Map::new());
    let (memory, info, devices) = if wanted {
        (memory(roots), swap(roots), devices(roots))
    } else {
        (empty(), empty(), empty())
    };
    Value::Map(map(vec![
        (
            "swap",
            Value::Map(map(vec![("devices", devices), ("info", info)])),
        ),
        ("virtual", memory),
    ]))
}

fn memory(roots: &Roots) -> Value {
    if !roots.has_proc {
        let known = sysinfo().map_or_else(
            |_| Vec::new(),
            |info| {
                vec![
                    ("free", int(info.ram_unused())),
                    ("total", int(info.ram_total())),
                ]
            },
        );
        return record(VIRTUAL_FIELDS, known);
    }
    let lines = Lines::parse(&roots.proc("meminfo").unwrap_or_default());
    let total = lines.get("MemTotal");
    let available = available(&lines, roots);
    // In a virtual machine, more memory may be reported as available than there is.
    let used = total.saturating_sub(available);
    let computed = |key: &str| match key {
        "available" => int(available),
        "cached" => int(lines
            .get("Cached")
            .saturating_add(lines.get("SReclaimable"))),
        "used" => int(used),
        "usedPercent" => percent(used, total),
        _ => int(0),
    };
    let member = |&(_, key, line): &(&str, &'static str, &str)| {
        (
            key,
            if line.is_empty() {
                computed(key)
            } else {
                int(lines.get(line))
            },
        )
    };
    record(VIRTUAL_FIELDS, VIRTUAL.iter().map(member).collect())
}

/// The memory that files in RAM could take, in bytes.
pub(crate) struct Spare {
    pub(crate) available: u64,
    /// With the kernel's reserves, all caches and the swap. More would get a process killed.
    pub(crate) at_most: u64,
}

pub(crate) fn spare() -> Spare {
    let roots = Roots::from_environment();
    let Some(text) = roots.proc("meminfo") else {
        // The system call does not report the caches.
        let (available, at_most) = sysinfo().map_or((u64::MAX, u64::MAX), |info| {
            let all = info.ram_total().saturating_add(info.swap_free());
            (info.ram_unused(), all)
        });
        return Spare { available, at_most };
    };
    let lines = Lines::parse(&text);
    let available = available(&lines, &roots);
    let parts = [
        "MemFree",
        "Active(file)",
        "Inactive(file)",
        "SReclaimable",
        "SwapFree",
    ];
    let sum = |sum: u64, name: &&str| sum.saturating_add(lines.get(name));
    Spare {
        available,
        at_most: parts.iter().fold(0, sum).max(available),
    }
}

fn available(lines: &Lines, roots: &Roots) -> u64 {
    lines
        .find("MemAvailable")
        .unwrap_or_else(|| estimate(lines, roots))
}

/// Available memory on kernels before 3.14, computed as later kernels do: free memory above the low
/// watermarks, and most of the caches.
fn estimate(lines: &Lines, roots: &Roots) -> u64 {
    let free = lines.get("MemFree");
    let Some(zones) = roots.proc("zoneinfo") else {
        return free.saturating_add(lines.get("Cached"));
    };
    let low = zones
        .lines()
        .filter_map(|line| line.trim().strip_prefix("low ")?.trim().parse::<u64>().ok());
    let low = low.fold(0_u64, u64::saturating_add).saturating_mul(PAGE);
    let usable = |cache: u64| cache.saturating_sub(low.min(cache / 2));
    let pages = lines
        .get("Active(file)")
        .saturating_add(lines.get("Inactive(file)"));
    free.saturating_sub(low)
        .saturating_add(usable(pages))
        .saturating_add(usable(lines.get("SReclaimable")))
}

/// The unit of counters in `vmstat` and `zoneinfo`, as in the reference.
const PAGE: u64 = 4096;

fn swap(roots: &Roots) -> Value {
    let (total, free) = sysinfo().map_or((0, 0), |info| (info.swap_total(), info.swap_free()));
    let used = total.saturating_sub(free);
    if !roots.has_proc {
        let known = [("free", free), ("total", total), ("used", used)];
        return record(SWAP, known.map(|(key, bytes)| (key, int(bytes))).to_vec());
    }
    let text = roots.proc("vmstat").unwrap_or_default();
    let counter = |name: &str| {
        let found = text.lines().find_map(|line| {
            line.strip_prefix(name)?
                .strip_prefix(' ')?
                .trim()
                .parse::<u64>()
                .ok()
        });
        // Multiply even event counts by the page size, as the Go reference does. Manifests may rely
        // on these values.
        int(found.unwrap_or(0).saturating_mul(PAGE))
    };
    record(
        SWAP,
        vec![
            ("free", int(free)),
            ("pgFault", counter("pgfault")),
            ("pgIn", counter("pgpgin")),
            ("pgMajFault", counter("pgmajfault")),
            ("pgOut", counter("pgpgout")),
            ("sin", counter("pswpin")),
            ("sout", counter("pswpout")),
            ("total", int(total)),
            ("used", int(used)),
            ("usedPercent", percent(used, total)),
        ],
    )
}

/// Lists the swap devices in `/proc/swaps`, whose columns are `Filename Type Size Used Priority`.
/// Returns null if there are none, as the Go reference does.
fn devices(roots: &Roots) -> Value {
    let text = roots.proc("swaps").unwrap_or_default();
    let device = |line: &str| {
        let mut words = line.split_whitespace();
        let name = words.next()?;
        let mut kilobytes = || words.next()?.parse::<u64>().ok();
        // The type is not a number and is skipped.
        let _type = kilobytes();
        let (size, used) = (kilobytes()?, kilobytes()?);
        let bytes = |kilobytes: u64| int(kilobytes.saturating_mul(1024));
        let free = size.saturating_sub(used);
        Some(record(
            DEVICE,
            vec![
                ("freeBytes", bytes(free)),
                ("name", ccm_core::text::mount_table::unescaped(name).into()),
                ("usedBytes", bytes(used)),
            ],
        ))
    };
    let devices: Vec<Value> = text.lines().skip(1).filter_map(device).collect();
    if devices.is_empty() {
        Value::Null
    } else {
        devices.into()
    }
}

/// The values of `/proc/meminfo` by name. Sizes such as `123 kB` are converted to bytes, and values
/// without a unit are counts.
struct Lines(Vec<(String, u64)>);

impl Lines {
    fn parse(text: &str) -> Self {
        let line = |line: &str| {
            let (name, rest) = line.split_once(':')?;
            let mut words = rest.split_whitespace();
            let number: u64 = words.next()?.parse().ok()?;
            let unit = if words.next() == Some("kB") { 1024 } else { 1 };
            Some((name.trim().to_owned(), number.saturating_mul(unit)))
        };
        Self(text.lines().filter_map(line).collect())
    }

    fn find(&self, name: &str) -> Option<u64> {
        self.0
            .iter()
            .find(|(known, _)| known == name)
            .map(|(_, bytes)| *bytes)
    }

    fn get(&self, name: &str) -> u64 {
        self.find(name).unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kilobytes_become_bytes_and_counts_stay() {
        let lines = Lines::parse(
            "MemTotal:  2 kB\r\nHugePages_Total: 16\nodd\nBig: 18446744073709551616 kB\nNeg: -1 kB\n",
        );
        assert_eq!(
            (lines.get("MemTotal"), lines.get("HugePages_Total")),
            (2048, 16)
        );
        assert_eq!((lines.find("Big"), lines.find("Neg")), (None, None));
    }
}
