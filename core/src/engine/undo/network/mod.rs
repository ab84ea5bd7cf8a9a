//! Saves the kernel's network state before a trial's first change, and restores it after all other
//! undo steps.
//!
//! Restoring files does not restore the network, since services leave rules, addresses, routes and
//! bridges in the kernel. `routing` and `objects` read these over netlink, `compare` finds what
//! differs with the help of `pair`, `leases` and `sequence`, and `parameters` has the settings in
//! `/proc/sys`. `firewall` uses the firewall's own programs.

mod compare;
mod firewall;
mod leases;
pub(super) mod neighbours;
mod objects;
mod pair;
mod parameters;
mod peers;
mod routing;
mod sequence;
mod subnet;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use self::compare::{Difference, Stage};
use self::firewall::Firewall;
use self::leases::Leases;
use self::pair::Pair;
use self::parameters::Parameters;
use self::routing::{Dump, List, Routing};
use self::subnet::Subnet;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::undo::{Stored, texts};
use crate::value::{Map, Value};

/// A snapshot of the kernel's network state.
#[derive(Debug, Default)]
pub(super) struct Snapshot {
    /// The network namespace; empty without `/proc`.
    namespace: String,
    dump: Dump,
    parameters: Parameters,
    peers: Vec<Subnet>,
    firewall: Firewall,
    /// Why nothing could be saved.
    failure: Option<String>,
}

/// The result of [`Snapshot::restore`].
#[derive(Default)]
pub(super) struct Restored {
    /// Whether the network still differed from the snapshot after the other undo steps.
    pub(super) was_needed: bool,
    /// The remaining differences, and the errors that prevented their repair.
    pub(super) errors: Vec<Error>,
}

/// The differences between a snapshot and the current network.
#[derive(Default)]
struct Differences {
    texts: Vec<String>,
    /// How long to keep retrying before the differences are reported.
    patience: Duration,
}

impl Snapshot {
    /// Takes a snapshot of the network. `None` if the host has no network of its own.
    pub(super) fn take(host: &dyn Host) -> Option<Self> {
        Self::try_take(host).unwrap_or_else(|error| Some(Self::failed(&error)))
    }

    /// An empty snapshot that records why nothing was saved.
    pub(super) fn failed(reason: &Error) -> Self {
        Self {
            failure: Some(reason.to_string()),
            ..Self::default()
        }
    }

    fn try_take(host: &dyn Host) -> Result<Option<Self>> {
        let Some(dump) = Dump::take(host)? else {
            return Ok(None);
        };
        let mut firewall = Firewall::take(host)?;
        firewall.check(host);
        Ok(Some(Self {
            namespace: namespace(host),
            parameters: Parameters::take(&Routing::of(&dump), host),
            dump,
            peers: peers::peers(host),
            firewall,
            failure: None,
        }))
    }

    /// Describes the part of the network state that could not be saved, and why.
    pub(super) fn gap(&self) -> Option<String> {
        let gap = self.failure.clone().or_else(|| self.firewall.gap())?;
        Some(format!("the network state cannot be saved: {gap}"))
    }

    /// Drops the firewall, so that the snapshot fits into a journal with little room.
    pub(super) fn drop_firewall(&mut self, reason: &Error) {
        self.firewall.drop_all(&reason.to_string());
    }

    /// The snapshot's entry in a journal.
    pub(super) fn to_entry(&self) -> Value {
        let mut map = Map::new();
        map.insert("namespace", &*self.namespace);
        if let Some(failure) = &self.failure {
            map.insert("failure", &**failure);
        }
        self.dump.write(&mut map);
        self.parameters.write(&mut map);
        let peers: Vec<_> = self.peers.iter().map(|it| it.as_str().into()).collect();
        map.insert("peers", texts(&peers));
        self.firewall.write(&mut map);
        let mut entry = Map::new();
        entry.insert("network", map);
        entry.into()
    }

    /// Reads a snapshot from a journal entry; `None` for any other entry.
    pub(super) fn read(entry: Stored<'_>) -> Option<Self> {
        let stored = Stored::new(entry.get("network")?);
        Some(Self {
            namespace: stored.text("namespace")?.into(),
            dump: Dump::read(stored),
            parameters: Parameters::read(stored),
            peers: stored
                .texts("peers")
                .iter()
                .filter_map(|it| Subnet::parse(it))
                .collect::<Vec<_>>(),
            firewall: Firewall::read(stored),
            failure: stored.text("failure").map(String::from),
        })
    }

    /// Lists the differences from the current network, without changing anything.
    pub(super) fn compare(&self, host: &dyn Host) -> Vec<String> {
        let found = (self.failure.is_none() && self.obstacle(host).is_none())
            .then(|| self.differences(host));
        shortened(found.unwrap_or_default().texts)
    }

    /// Waits for the services to settle, repairs the differences, and compares again.
    pub(super) fn restore(&self, host: &mut dyn Host) -> Restored {
        let mut restored = Restored::default();
        if self.failure.is_some() {
            return restored;
        }
        let mut texts = Vec::from_iter(self.obstacle(host));
        let mut causes = Vec::new();
        if texts.is_empty() && !self.differences(host).texts.is_empty() {
            restored.was_needed = true;
            self.await_calm(host);
            let began = host.monotonic();
            texts = loop {
                causes = self.repair(host);
                // Wait before checking: a network manager that still has the new settings reapplies
                // them at once.
                host.sleep(ROUND);
                let left = self.differences(host);
                if host.monotonic().saturating_sub(began) >= left.patience {
                    break left.texts;
                }
            };
        }
        if texts.is_empty() {
            causes.clear();
        }
        if restored.was_needed
            && let Ok(now) = Firewall::take(host)
        {
            let lost = self.firewall.lost_extensions(&now);
            texts.extend(lost.map(|id| {
                format!(
                    "the firewall table {id} was restored, but iptables may no longer be able to \
                     read it"
                )
            }));
        }
        let texts = shortened(texts).into_iter();
        let texts = texts.map(|text| format!("the network is not as before: {text}"));
        let causes = causes.into_iter().take(NAMED);
        restored.errors = texts.map(Error::invalid).collect();
        restored.errors.extend(causes);
        restored
    }

    /// Removes the static addresses from the links that existed before the trial, since a stopped
    /// network manager may have left addresses behind. [`Snapshot::restore`] must be called
    /// afterwards.
    pub(super) fn remove_addresses(&self, host: &mut dyn Host) {
        let now = Routing::of(&Dump::take(host).ok().flatten().unwrap_or_default());
        let (old, now) = (&Routing::of(&self.dump), &now);
        let pair = Pair { old, now };
        let leases = Leases::of(pair);
        for (address, link) in pair.addresses(now) {
            if address.is_global && link.name != "lo" && !leases.is_lease(address, link) {
                // Ignore errors: the address may be gone already, since removing the first address
                // of a subnet also removes the others.
                let _ = host.tell_kernel(&List::Addresses.remove(&address.on(address.link)));
            }
        }
    }

    /// Why the present network cannot be compared with the snapshot.
    fn obstacle(&self, host: &dyn Host) -> Option<String> {
        let is_other = self.namespace != namespace(host);
        is_other.then(|| "the trial ran in another network namespace".into())
    }

    /// Waits until links, addresses and routes have stopped changing. Network managers keep working
    /// after their command has returned.
    fn await_calm(&self, host: &dyn Host) {
        let began = host.monotonic();
        let (mut seen, mut since) = (None, began);
        while host.monotonic() < (since + CALM).min(began + SETTLE_LIMIT) {
            let now = Dump::take(host).ok();
            if now != seen {
                (seen, since) = (now, host.monotonic());
            }
            host.sleep(POLL_INTERVAL);
        }
    }

    fn routing_differences(&self, host: &dyn Host) -> Result<Vec<Difference>> {
        let now = Routing::of(&Dump::take(host)?.unwrap_or_default());
        let old = Routing::of(&self.dump);
        let (old, now) = (&old, &now);
        Ok(compare::differences(Pair { old, now }, &self.peers))
    }

    fn differences(&self, host: &dyn Host) -> Differences {
        let (mut texts, mut patience) = (Vec::new(), Duration::ZERO);
        match Firewall::take(host) {
            Ok(now) => {
                let changed = self.firewall.changed(&now).into_iter();
                texts.extend(changed.map(|(id, how)| format!("the firewall table {id} {how}")));
                let sets = self.firewall.changed_sets(&now).into_iter();
                texts.extend(sets.map(|(name, _)| format!("the ipset {name} differs")));
            }
            Err(error) => texts.push(error.to_string()),
        }
        match self.routing_differences(host) {
            Ok(all) => {
                let waits = all.iter().map(|it| match it.stage {
                    Stage::MissingLease => LEASE_LIMIT,
                    Stage::MissingLink => LINK_LIMIT,
                    _ => REPAIR_LIMIT,
                });
                patience = waits.max().unwrap_or_default();
                texts.extend(all.into_iter().map(|it| it.text));
            }
            Err(error) => texts.push(error.to_string()),
        }
        texts.extend(self.parameters.differences(host));
        if !texts.is_empty() {
            patience = patience.max(REPAIR_LIMIT);
        }
        Differences { texts, patience }
    }

    /// Repairs the differences, and returns the errors.
    fn repair(&self, host: &mut dyn Host) -> Vec<Error> {
        let mut errors = match Firewall::take(host) {
            Ok(now) => self.firewall.restore(&now, host),
            Err(error) => alloc::vec![error],
        };
        // Repair links twice: a link is down after it has left a bond or was renamed.
        self.repair_routing(&[Stage::Links, Stage::Links], &mut errors, host);
        errors.extend(self.parameters.restore(host).err());
        let stages = [
            Stage::NewAddresses,
            Stage::OldAddresses,
            Stage::NewRoutes,
            Stage::OldRoutes,
            Stage::OldGateways,
        ];
        self.repair_routing(&stages, &mut errors, host);
        errors
    }

    fn repair_routing(&self, stages: &[Stage], errors: &mut Vec<Error>, host: &mut dyn Host) {
        for stage in stages {
            let all = self.routing_differences(host).unwrap_or_default();
            for difference in all.iter().filter(|it| it.stage == *stage) {
                let mut requests = difference.repair.iter();
                if let Err(error) = requests.try_for_each(|it| host.tell_kernel(it)) {
                    errors
                        .push(error.doing(format!("repairing a difference ({})", difference.text)));
                }
            }
        }
    }
}

/// Truncates a list of differences, and appends how many were omitted.
fn shortened(mut texts: Vec<String>) -> Vec<String> {
    if texts.len() > NAMED {
        let more = texts.len() - NAMED;
        texts.truncate(NAMED);
        texts.push(format!("there are {more} more differences"));
    }
    texts
}

fn namespace(host: &dyn Host) -> String {
    host.read_link("/proc/self/ns/net").unwrap_or_default()
}

/// The maximum number of differences to report individually.
const NAMED: usize = 10;
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long the network must stay unchanged before services are considered settled.
const CALM: Duration = Duration::from_secs(3);
const SETTLE_LIMIT: Duration = Duration::from_secs(10);
/// The time between a repair and its check.
const ROUND: Duration = Duration::from_secs(1);
/// How long failed repairs are retried. This allows for a new IPv6 address being unusable for a
/// second or two.
const REPAIR_LIMIT: Duration = Duration::from_secs(4);
/// How long to wait for a service to recreate a link.
const LINK_LIMIT: Duration = Duration::from_secs(15);
/// How long to wait for a lease. A switch port can block traffic for 30 seconds after the link
/// comes up.
const LEASE_LIMIT: Duration = Duration::from_secs(40);
