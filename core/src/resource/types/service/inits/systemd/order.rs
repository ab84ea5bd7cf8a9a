//! Whether a unit is ordered after the one that runs ccm.
//!
//! While the unit that runs ccm is activating, as cloud-init is for its whole run, systemd delays
//! all units ordered after it. Waiting for one of them would deadlock.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{unit_names, value};
use crate::error::Result;
use crate::host::Host;
use crate::resource::types::service::own::CONTROL_GROUPS;
use crate::resource::types::service::unit::{Unit, text_of};
use crate::value::Text;

/// The service that this process belongs to.
pub(super) fn own_unit(host: &dyn Host) -> Result<Option<String>> {
    Ok(service_in(&text_of(CONTROL_GROUPS, host)?))
}

/// The service in the text of `/proc/PID/cgroup`.
pub(super) fn service_in(groups: &str) -> Option<String> {
    let lines = groups.lines();
    let lines = lines.filter(|line| line.starts_with("0::") || line.contains(":name=systemd:"));
    let mut parts = lines.flat_map(|line| line.rsplit('/'));
    parts
        .find(|part| part.ends_with(".service"))
        .map(String::from)
}

/// Whether a start of `unit` would wait for the unit that runs ccm. Follows `After`, breadth first.
pub(super) fn waits_for_run(unit: &Unit, host: &dyn Host) -> Result<bool> {
    let show = |names: &str| {
        let line = format!("systemctl show --system --property=ActiveState,Job,After -- {names}");
        unit.printed(&line, host)
    };
    let Some(own) = own_unit(host)?.filter(|own| has_job(&show(own))) else {
        return Ok(false);
    };
    let mut seen: BTreeSet<Text> = BTreeSet::new();
    let mut next = earlier(&show(&unit.name));
    while !next.is_empty() && !next.contains(&own) {
        let shown = show(&next.join(" "));
        // Skip active units without a pending job, since they cannot delay anything.
        let may_wait = |shown: &&str| has_job(shown) || value(shown, "ActiveState") != "active";
        next = shown
            .split("\n\n")
            .filter(may_wait)
            .flat_map(earlier)
            .collect();
        next.retain(|name| seen.insert(name.as_str().into()));
    }
    Ok(!next.is_empty())
}

fn has_job(shown: &str) -> bool {
    !matches!(value(shown, "Job"), "" | "0")
}

fn earlier(shown: &str) -> Vec<String> {
    unit_names(shown, "After")
}
