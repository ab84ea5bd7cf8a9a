//! Tells static addresses from those of DHCP, router advertisements and dial-up connections.
//!
//! An undo leaves such leases alone. If one has changed, so have the routes and rules that depend
//! on it, although these may look static.

use alloc::format;
use alloc::string::String;

use super::compare::{Pair, name};
use super::objects::{Address, Link, Route};
use super::routing::Routing;
use super::subnet::{Subnet, Subnets};
use crate::value::NameMap;

/// The leases of a machine before a trial and now. Links are named as they were before.
#[derive(Default)]
pub(super) struct Leases {
    /// The links whose DHCP client was restarted, and has not brought their addresses back.
    restarted: NameMap<()>,
    /// The subnets of the leases that only one of the two states has.
    changed: Subnets,
    /// By `LINK FAMILY`.
    links: NameMap<Usage>,
}

/// The global addresses of one family on one link.
#[derive(Default, Clone, Copy)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub(super) struct Usage {
    pub(super) had_static: bool,
    pub(super) had_lease: bool,
    pub(super) has_lost_lease: bool,
    pub(super) has_any: bool,
}

impl Leases {
    pub(super) fn of(pair: Pair<'_>) -> Self {
        let mut leases = Self::default();
        let (old, now) = (pair.old, pair.now);
        let mut present = NameMap::default();
        for (address, link) in pair.addresses(now) {
            present.insert(name(address, link).into(), ());
        }
        for (address, link) in pair.addresses(old) {
            let client = old.clients.get(&link.name);
            if address.subnet.is_ipv4()
                && client.is_some_and(|it| now.clients.get(&link.name) != Some(it))
                && present.get(&name(address, link)).is_none()
            {
                leases.restarted.insert(link.name.as_str().into(), ());
            }
        }
        let [before, after] = [old, now].map(|it| leases.keys(pair, it));
        for (routing, other, is_old) in [(old, &after, true), (now, &before, false)] {
            for (address, link) in pair.addresses(routing) {
                let is_lease = leases.is_lease(address, link);
                let has_changed = is_lease && other.get(&key(address, link)).is_none();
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
                usage.has_any |= !is_old;
            }
        }
        leases
    }

    fn keys(&self, pair: Pair<'_>, routing: &Routing) -> NameMap<()> {
        let mut keys = NameMap::default();
        for (address, link) in pair.addresses(routing) {
            if self.is_lease(address, link) {
                keys.insert(key(address, link).into(), ());
            }
        }
        keys
    }

    pub(super) fn is_lease(&self, address: &Address, link: &Link) -> bool {
        let is_restarted = address.subnet.is_ipv4() && self.restarted.get(&link.name).is_some();
        address.is_dynamic || link.is_dialled || is_restarted
    }

    /// The addresses of a link that are in the family of a subnet.
    pub(super) fn usage(&self, link: &Link, subnet: &Subnet) -> Usage {
        let usage = self.links.get(&place(link, subnet));
        usage.copied().unwrap_or_default()
    }

    /// Whether a link has a global address.
    pub(super) fn has_address(&self, link: &Link) -> bool {
        self.families(link).iter().any(|it| it.has_any)
    }

    /// Whether a link had a global address.
    pub(super) fn had_address(&self, link: &Link) -> bool {
        let families = self.families(link);
        families.iter().any(|it| it.had_static || it.had_lease)
    }

    fn families(&self, link: &Link) -> [Usage; 2] {
        [&[0; 4][..], &[0; 16]].map(|any| self.usage(link, &Subnet::new(any, 0)))
    }

    /// Whether a route or a rule depends on a lease that has changed. A new route on a link that
    /// has no address yet cannot be from a lease.
    pub(super) fn explain(&self, route: &Route, link: Option<&Link>, is_old: bool) -> bool {
        let usage = link.map(|it| self.usage(it, &route.destination));
        let mut subnets = route.subnets.iter().filter(|it| !it.is_wide());
        usage.is_some_and(|it| it.has_lost_lease && !it.had_static && (is_old || it.has_any))
            || subnets.any(|it| self.changed.overlap(it))
    }
}

/// What identifies a lease. The addresses of an IPv6 prefix change by themselves, for privacy.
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
