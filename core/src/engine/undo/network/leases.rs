//! Separates static addresses from those of DHCP, router advertisements and dial-up connections.
//!
//! An undo does not touch these dynamic addresses (leases). When a lease has changed, the routes
//! and rules that depend on it are expected to change too, even if they look static.
//!
//! A link that had a lease must get an address again, and its default route is restored if no other
//! exists. On a static link, a new lease or default route is removed if it has displaced the static
//! one.

use alloc::format;
use alloc::string::String;

use super::objects::{Address, Link, Route};
use super::pair::{Pair, name};
use super::routing::Routing;
use super::subnet::{Subnet, Subnets};
use crate::value::{NameMap, NameSet};

/// The leases of a machine before a trial and now. Links are identified by their names before the
/// trial.
#[derive(Default)]
pub(super) struct Leases {
    /// The links whose addresses look static, but come from a DHCP client that sets no lifetime.
    of_clients: NameSet,
    /// The subnets of the leases that were gained or lost since the snapshot.
    changed: Subnets,
    /// The address usage of each link, keyed by `LINK FAMILY`.
    links: NameMap<Usage>,
}

/// Summarizes a link's old and current global addresses in one address family.
#[derive(Default, Clone, Copy)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub(super) struct Usage {
    pub(super) had_static: bool,
    pub(super) had_lease: bool,
    pub(super) has_lost_lease: bool,
    pub(super) has_new_lease: bool,
    pub(super) has_any: bool,
}

impl Leases {
    pub(super) fn of(pair: Pair<'_>) -> Self {
        let mut leases = Self {
            of_clients: links_of_clients(pair),
            ..Self::default()
        };
        let (old, now) = (pair.old, pair.now);
        let [before, after] = [old, now].map(|it| leases.keys(pair, it));
        for (routing, other, is_old) in [(old, &after, true), (now, &before, false)] {
            for (address, link) in pair.addresses(routing) {
                let is_lease = leases.is_lease(address, link);
                let has_changed = is_lease && !other.contains(&key(address, link));
                if has_changed {
                    leases.changed.add(&address.subnet);
                }
                if !address.is_global {
                    continue;
                }
                let usage = leases.links.or_default(&place(link, &address.subnet));
                usage.had_static |= is_old && !is_lease;
                usage.had_lease |= is_old && is_lease;
                usage.has_lost_lease |= is_old && has_changed;
                usage.has_new_lease |= !is_old && has_changed;
                usage.has_any |= !is_old;
            }
        }
        leases
    }

    fn keys(&self, pair: Pair<'_>, routing: &Routing) -> NameSet {
        let mut keys = NameSet::default();
        for (address, link) in pair.addresses(routing) {
            if self.is_lease(address, link) {
                keys.insert(key(address, link).into());
            }
        }
        keys
    }

    pub(super) fn is_lease(&self, address: &Address, link: &Link) -> bool {
        // A /32 address is usually an extra address that was added by hand, not a lease.
        let may_be = address.subnet.is_ipv4() && !address.subnet.is_single();
        address.is_dynamic || link.is_dialled || (may_be && self.of_clients.contains(&link.name))
    }

    /// The link's address usage for the address family of `subnet`.
    pub(super) fn usage(&self, link: &Link, subnet: &Subnet) -> Usage {
        let usage = self.links.get(&place(link, subnet));
        usage.copied().unwrap_or_default()
    }

    /// Whether `link` currently has a global address.
    pub(super) fn has_address(&self, link: &Link) -> bool {
        self.families(link).iter().any(|it| it.has_any)
    }

    /// Whether `link` had a global address before the trial.
    pub(super) fn had_address(&self, link: &Link) -> bool {
        let families = self.families(link);
        families.iter().any(|it| it.had_static || it.had_lease)
    }

    fn families(&self, link: &Link) -> [Usage; 2] {
        [&[0; 4][..], &[0; 16]].map(|any| self.usage(link, &Subnet::new(any, 0)))
    }

    /// Whether the route or rule `route` depends on a lease that has changed. `is_old` means that
    /// `route` comes from the snapshot.
    pub(super) fn explain(&self, route: &Route, link: Option<&Link>, is_old: bool) -> bool {
        let usage = link.map(|it| self.usage(it, &route.destination));
        let usage = usage.filter(|it| !it.had_static).unwrap_or_default();
        let has_changed = if is_old {
            usage.has_lost_lease
        } else {
            usage.has_new_lease
        };
        let mut subnets = route.subnets.iter().filter(|it| !it.is_wide());
        has_changed || subnets.any(|it| self.changed.overlap(it))
    }
}

/// Finds the links on which a DHCP client may have changed addresses that look static.
fn links_of_clients(pair: Pair<'_>) -> NameSet {
    let [
        mut present,
        mut with_any,
        mut with_lifetime,
        mut with_loss,
        mut found,
    ] = <[NameSet; 5]>::default();
    for (address, link) in pair.addresses(pair.now) {
        present.insert(name(address, link).into());
    }
    for (address, link) in pair.addresses(pair.old) {
        let is_lost = !present.contains(&name(address, link));
        for (links, is_member) in [
            (&mut with_any, true),
            (&mut with_lifetime, address.is_dynamic),
            (&mut with_loss, is_lost),
        ] {
            if is_member && address.subnet.is_ipv4() {
                links.insert(link.name.as_str().into());
            }
        }
    }
    for link in &pair.old.links {
        let [before, now] = [pair.old, pair.now].map(|it| it.clients.get(&link.name));
        let is_in = |links: &NameSet| links.contains(&link.name);
        // Also expect a DHCP client on a link without a carrier, since network managers start the
        // client only once there is one.
        let is_awaited = now.is_some() || pair.present(link).is_some_and(|it| !it.has_carrier);
        let is_restarted = before.is_some() && now != before && is_awaited;
        let has_first_lease = now.is_some() && !is_in(&with_any);
        if has_first_lease || (is_restarted && is_in(&with_loss) && !is_in(&with_lifetime)) {
            found.insert(link.name.as_str().into());
        }
    }
    found
}

/// The key that identifies a lease. IPv6 leases are identified by their prefix, since privacy
/// extensions rotate the addresses.
fn key(address: &Address, link: &Link) -> String {
    let lease = if address.subnet.is_ipv4() {
        &address.text
    } else {
        address.subnet.as_str()
    };
    format!("{} {lease}", link.name)
}

fn place(link: &Link, subnet: &Subnet) -> String {
    format!("{} {}", link.name, subnet.family())
}
