//! The details of a package in events and in `ccm status package`.

use alloc::vec::Vec;

use super::{State, version};
use crate::resource::{Details, member};
use crate::value::{Map, Text, Value};

/// Builds a package's event `metadata`, with the same fields as the Go reference.
pub(super) fn of(name: &Text, seen: &State) -> Details {
    let State { manager, found, .. } = seen;
    let installed = seen.installed();
    let (epoch, shown, release) = match installed {
        Some(found) if manager.splits_version => version::parts(&found.version),
        Some(found) => (None, &*found.version, None),
        None => (None, seen.ensure(), None),
    };
    let version = release.map_or_else(
        || shown.into(),
        |release| alloc::format!("{shown}-{release}"),
    );
    let status = found
        .as_ref()
        .map_or("unknown", |found| found.status.word());
    let pending: Vec<&str> = seen.steps.iter().map(|it| &*it.name).collect();
    let pending = pending.join(", ");
    let more = [
        ("pending", (!pending.is_empty()).then_some(&*pending)),
        ("epoch", epoch),
        ("release", release),
        (
            "status",
            (!manager.splits_version && !seen.is_all).then_some(status),
        ),
    ];
    let extended: Map = more
        .into_iter()
        .filter_map(|(key, value)| Some((key.into(), value?.into())))
        .collect();
    let fields = [
        member("name", Some(&**name)),
        member("version", Some(version)),
        member("arch", installed.map(|found| &*found.arch)),
        member("provider", Some(manager.info.name)),
        member(
            "extended",
            (!extended.is_empty()).then_some(Value::Map(extended)),
        ),
    ];
    Details::of(&fields)
}
