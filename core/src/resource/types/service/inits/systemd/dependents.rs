//! Finds the running units that stop together with a unit.
//!
//! systemd passes a stop or a restart on to them, but not a start. So after a short stop of the
//! unit, ccm must start them again.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{unit_names, value};
use crate::host::Host;
use crate::resource::types::service::unit::Unit;
use crate::value::NameSet;

/// The properties that name the units to which a stop is passed on.
pub(super) const ALL: &str = "BoundBy,PropagatesStopTo,RequiredBy,RequisiteOf,ConsistsOf";
/// Those of [`ALL`] that also hold with `--job-mode=ignore-requirements`.
pub(super) const BOUND: &str = "BoundBy,PropagatesStopTo";

/// The running units that `properties` of the units `names` list, and all that stop with those.
/// The nearest come first. `names` are full names with spaces between them.
pub(super) fn running(unit: &Unit, names: &str, properties: &str, host: &dyn Host) -> Vec<String> {
    let (mut found, mut seen) = (Vec::new(), NameSet::default());
    for name in names.split(' ') {
        seen.add(name);
    }
    let (mut next, mut properties, mut is_first) = (String::from(names), properties, true);
    while !next.is_empty() {
        let line = format!("systemctl show --system --property=Id,ActiveState,{ALL} -- {next}");
        next.clear();
        for shown in unit.printed(line.trim_end(), host).split("\n\n") {
            // A tunnel that waits for its next attempt is `activating`.
            let state = value(shown, "ActiveState");
            if !is_first && !matches!(state, "" | "inactive" | "failed" | "deactivating") {
                found.push(value(shown, "Id").into());
            }
            // A stop is also passed on through a unit that does not run.
            for name in properties.split(',').flat_map(|key| unit_names(shown, key)) {
                if seen.insert(name.as_str().into()) {
                    next.extend([&name, " "]);
                }
            }
        }
        (properties, is_first) = (ALL, false);
    }
    found
}
