//! Finds what differs between two states of links, addresses, routes and rules, and the requests
//! that restore the old state. It does no I/O.
//!
//! On a new link, the repair removes the default route, and any subnet that an old link or an open
//! connection uses. It also removes all static routes, unless the link is a bridge, veth, tun or
//! ppp. A new bridge or bond that contains an old link is removed, and so is a new root queueing
//! discipline.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::leases::Leases;
use super::objects::{Address, Link, Origin, Route};
use super::pair::{Pair, name};
use super::routing::{List, reset_queue};
use super::sequence;
use super::subnet::{Subnet, Subnets};
use crate::host::NetlinkRequest;
use crate::text::{hex, netlink};
use crate::value::{NameMap, NameSet};

/// A difference between the saved and the current network.
#[derive(Debug)]
pub(super) struct Difference {
    pub(super) stage: Stage,
    pub(super) text: String,
    pub(super) repair: Vec<NetlinkRequest>,
}

/// The stage in which a difference is repaired. Requests have side effects, such as adding or
/// removing the routes for an address, so each stage needs a new comparison.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Links,
    NewAddresses,
    OldAddresses,
    NewRoutes,
    /// Restores routing rules, and the direct routes that make gateways reachable.
    OldRoutes,
    OldGateways,
    /// A link is missing, and only a service can recreate it.
    MissingLink,
    /// A lease is missing, and only a DHCP server or a router can reissue it.
    MissingLease,
}

/// Lists the differences. `peers` are the hosts that the machine had connections with.
pub(super) fn differences(pair: Pair<'_>, peers: &[Subnet]) -> Vec<Difference> {
    let mut comparison = Comparison {
        pair,
        leases: Leases::of(pair),
        used: pair.used(peers),
        found: Vec::new(),
    };
    comparison.links();
    comparison.addresses();
    comparison.intruding_leases();
    comparison.automatic_addresses();
    comparison.addresses_of_new_links();
    comparison.routes(List::Routes, &pair.old.routes, &pair.now.routes);
    comparison.routes(List::Rules, &pair.old.rules, &pair.now.rules);
    comparison.intruding_routes();
    comparison.default_routes();
    comparison.found
}

struct Comparison<'a> {
    pair: Pair<'a>,
    leases: Leases,
    /// The subnets in use, whose traffic a new link must not take over.
    used: Subnets,
    found: Vec<Difference>,
}

impl<'a> Comparison<'a> {
    fn add(&mut self, stage: Stage, text: String, repair: &[NetlinkRequest]) {
        self.found.push(Difference {
            stage,
            text,
            repair: repair.to_vec(),
        });
    }

    fn links(&mut self) {
        let pair = self.pair;
        // For each bridge, whether all its ports belonged to containers and have disappeared.
        let mut deserted = NameMap::<bool>::default();
        for port in &pair.old.links {
            if let Some(master) = pair.old.link(port.master) {
                let has_gone = port.is_transient() && pair.present(port).is_none();
                let all = has_gone && deserted.get(&master.name) != Some(&false);
                deserted.insert(master.name.as_str().into(), all);
            }
        }
        for old in &pair.old.links {
            match pair.present(old) {
                Some(now) => self.link(old, now),
                None if old.is_transient() && !self.leases.had_address(old) => {}
                None if deserted.get(&old.name) == Some(&true) => {}
                None => {
                    let text = format!("the link {} is missing", old.name);
                    self.add(Stage::MissingLink, text, &[]);
                }
            }
        }
    }

    fn link(&mut self, old: &Link, now: &Link) {
        let set = |kind, value: &[u8]| {
            let mut body = now.head(None);
            netlink::add(&mut body, kind, value);
            List::Links.add(&body)
        };
        let turn = |up| List::Links.add(&now.head(Some(up)));
        let pair = self.pair;
        let mut add = |text: &str, repair: &[NetlinkRequest]| {
            let text = format!("the link {} {text}", old.name);
            self.add(Stage::Links, text, repair);
        };
        if now.name != old.name {
            let repair = [turn(false), set(Link::NAME, old.name.as_bytes())];
            add(&format!("was renamed to {}", now.name), &repair);
        }
        let wanted = pair.present_index(old.master).unwrap_or(0);
        if wanted != now.master {
            let join = set(Link::MASTER, &wanted.to_ne_bytes());
            match (pair.now.link(now.master), pair.now.link(wanted)) {
                (Some(new), _) if new.is_aggregate() && pair.former(new).is_none() => {
                    let repair = [List::Links.remove(&new.head(None))];
                    add(
                        &format!("is attached to the new link {}", new.name),
                        &repair,
                    );
                }
                // Take the link down first, since it cannot join a bond while it is up.
                (_, Some(to)) if to.kind != "bridge" => {
                    add(&format!("has left {}", to.name), &[turn(false), join]);
                }
                (_, Some(to)) => add(&format!("has left {}", to.name), &[join]),
                (_, None) => add("is attached to a different bridge or bond", &[join]),
            }
        }
        if now.mtu != old.mtu {
            let repair = [set(Link::MTU, &old.mtu.to_ne_bytes())];
            add(&format!("has the MTU {}", now.mtu), &repair);
        }
        // Restore the MAC address only for physical and veth links. Other links inherit their
        // address, or get a random one.
        let has_own = old.kind.is_empty() || old.kind == "veth";
        let is_same = now.index == old.index && now.master == 0 && old.master == 0;
        if has_own && is_same && now.hardware != old.hardware {
            let repair = [turn(false), set(Link::HARDWARE, &old.hardware)];
            add("has a different hardware address", &repair);
        }
        if old.is_up && now.has_own_queue() && now.queue != old.queue {
            add(
                &format!("has the queueing discipline {}", now.queue),
                &[reset_queue(now)],
            );
        }
        if now.is_up != old.is_up {
            let text = if now.is_up { "is up" } else { "is down" };
            add(text, &[turn(old.is_up)]);
        }
    }

    /// Compares static addresses. Order matters within an IPv4 subnet, since the first address is
    /// the source address for outgoing connections.
    fn addresses(&mut self) {
        let pair = self.pair;
        let [old, now] = [pair.old, pair.now].map(|routing| {
            let all = pair.addresses(routing).filter(|(address, link)| {
                let is_automatic = address.is_generated || self.leases.is_lease(address, link);
                !is_automatic && pair.present(link).is_some()
            });
            let entry = |(address, link): (&'a Address, &'a Link)| {
                let (name, subnet) = (name(address, link), &address.subnet);
                let group = if subnet.is_ipv4() {
                    format!("{} {}", link.name, subnet.as_str())
                } else {
                    name.clone()
                };
                sequence::Entry::new(group, name, (address, link))
            };
            all.map(entry).collect()
        });
        let [missing, new] = sequence::unmatched(old, now);
        for (address, link) in new {
            let repair = [List::Addresses.remove(&address.on(address.link))];
            self.add(
                Stage::NewAddresses,
                name(address, link) + " is new",
                &repair,
            );
        }
        for (address, link) in missing {
            self.missing_address(address, link);
        }
    }

    fn missing_address(&mut self, address: &Address, link: &Link) {
        let index = self.pair.present_index(link.index).unwrap_or(0);
        let repair = [List::Addresses.add(&address.on(index))];
        self.add(
            Stage::OldAddresses,
            name(address, link) + " is missing",
            &repair,
        );
    }

    /// Finds a new lease that has become the primary address of a static subnet. When the lease
    /// expires, the kernel would remove the other addresses of that subnet too.
    fn intruding_leases(&mut self) {
        let pair = self.pair;
        let mut first = NameMap::<Option<&Address>>::default();
        for (address, link) in pair.addresses(pair.now) {
            let usage = self.leases.usage(link, &address.subnet);
            if !address.subnet.is_ipv4() || usage.had_lease || !usage.had_static {
                continue;
            }
            let subnet = format!("{} {}", link.name, address.subnet.as_str());
            if first.get(&subnet).is_none() {
                first.insert(subnet.into(), address.is_dynamic.then_some(address));
            } else if !address.is_dynamic
                && let Some(lease) = first.or_default(&subnet).take()
            {
                let repair = [List::Addresses.remove(&lease.on(lease.link))];
                self.add(Stage::NewAddresses, name(lease, link) + " is new", &repair);
            }
        }
    }

    /// Finds links that have lost an automatic address, and have no other in its place.
    fn automatic_addresses(&mut self) {
        let pair = self.pair;
        let mut with_generated = NameSet::default();
        for (_, link) in pair.addresses(pair.now).filter(|(it, _)| it.is_generated) {
            with_generated.insert(link.name.as_str().into());
        }
        for (address, link) in pair.addresses(pair.old) {
            let Some(now) = pair.present(link) else {
                continue;
            };
            // Accept any global address in place of a lost IPv6 address, since a router may take
            // minutes to advertise its prefix again.
            let has_other = self.leases.usage(link, &address.subnet).has_any
                || (!address.subnet.is_ipv4() && self.leases.has_address(link));
            if address.is_generated && now.has_carrier && !with_generated.contains(&link.name) {
                self.missing_address(address, link);
            } else if address.is_global && self.leases.is_lease(address, link) && !has_other {
                let text = name(address, link) + " is missing, and no new address was assigned";
                self.add(Stage::MissingLease, text, &[]);
            }
        }
    }

    /// Finds addresses on new links that would divert traffic from an old link, as a misconfigured
    /// VLAN does. The link itself is kept.
    fn addresses_of_new_links(&mut self) {
        let pair = self.pair;
        for address in &pair.now.addresses {
            if let Some(link) = pair.now.link(address.link)
                && pair.former(link).is_none()
                && !address.subnet.is_single()
                && self.used.overlap(&address.subnet)
            {
                let text = name(address, link) + " is new, and in a subnet that was in use";
                let repair = [List::Addresses.remove(&address.on(link.index))];
                self.add(Stage::NewAddresses, text, &repair);
            }
        }
    }

    /// Compares routes or rules.
    fn routes(&mut self, list: List, old: &[Route], now: &[Route]) {
        let pair = self.pair;
        let entry = |route: &Route, link: Option<&Link>, body: Vec<u8>, repair| {
            let text = route.describe(link.map(|it| &*it.name));
            sequence::Entry::new(route.group(), hex(&body), (text, route.has_gateway, repair))
        };
        let old = old.iter().filter_map(|route| {
            let link = pair.old.link(route.link);
            let body = route.on(&|index| pair.present_index(index))?;
            let is_left = route.origin == Origin::Lease || self.leases.explain(route, link, true);
            (!is_left).then(|| entry(route, link, body.clone(), body))
        });
        let now = now.iter().filter_map(|route| {
            let link = pair.now.link(route.link);
            let body = route.on(&Some).filter(|_| !self.may_stay(route, link))?;
            Some(entry(route, link, body, route.for_removal()))
        });
        let [missing, new] = sequence::unmatched(old.collect(), now.collect());
        for (text, _, body) in new {
            self.add(Stage::NewRoutes, text + " is new", &[list.remove(&body)]);
        }
        for (text, has_gateway, body) in missing {
            let stage = if has_gateway {
                Stage::OldGateways
            } else {
                Stage::OldRoutes
            };
            self.add(stage, text + " is missing", &[list.add(&body)]);
        }
    }

    /// Whether the current route or rule `route` is left alone, because it belongs to a lease or a
    /// container, or the kernel has added it for a new link.
    fn may_stay(&self, route: &Route, link: Option<&Link>) -> bool {
        let former = link.and_then(|it| self.pair.former(it));
        match link {
            _ if route.origin == Origin::Lease => true,
            Some(new) if former.is_none() => {
                let subnet = &route.destination;
                // Allow a route to a single address: some containers get an address of the local
                // network.
                let takes_over =
                    subnet.is_wide() || (!subnet.is_single() && self.used.overlap(subnet));
                let is_of_a_container = new.is_transient() || new.kind == "bridge";
                route.origin == Origin::Kernel || (is_of_a_container && !takes_over)
            }
            _ => self.leases.explain(route, former, false),
        }
    }

    /// Finds a default route that DHCP has given to a static link, and that hides the old default
    /// route.
    fn intruding_routes(&mut self) {
        let pair = self.pair;
        let is_default = |route: &&Route| route.is_default && route.destination.is_ipv4();
        let old = || pair.old.routes.iter().filter(is_default);
        let best = old().map(|it| it.priority).min();
        let had_lease = old().any(|it| it.origin == Origin::Lease);
        for route in pair.now.routes.iter().filter(is_default) {
            if let Some(link) = pair.now.link(route.link).and_then(|it| pair.former(it))
                && let usage = self.leases.usage(link, &route.destination)
                && usage.had_static
                && !usage.had_lease
                && route.origin == Origin::Lease
                && !had_lease
                && Some(route.priority) <= best
            {
                let text = route.describe(Some(&link.name)) + " is new";
                let repair = [List::Routes.remove(&route.for_removal())];
                self.add(Stage::NewRoutes, text, &repair);
            }
        }
    }

    /// Finds a missing default route whose lease is still valid, unless another route has replaced
    /// it.
    fn default_routes(&mut self) {
        let pair = self.pair;
        for is_ipv4 in [true, false] {
            let is_default =
                |route: &&Route| route.is_default && route.destination.is_ipv4() == is_ipv4;
            if pair.now.routes.iter().any(|it| is_default(&it)) {
                continue;
            }
            for route in pair.old.routes.iter().filter(is_default) {
                if route.origin == Origin::Lease
                    && let Some(link) = pair.old.link(route.link)
                    && let Some(body) = route.on(&|index| pair.present_index(index))
                    && self.leases.usage(link, &route.destination).had_lease
                    && !self.leases.explain(route, Some(link), true)
                {
                    let text = route.describe(Some(&link.name)) + " is missing";
                    // Only restore IPv4 routes: a copy of a route from a router advertisement would
                    // never expire.
                    if is_ipv4 {
                        self.add(Stage::OldGateways, text, &[List::Routes.add(&body)]);
                    } else {
                        self.add(Stage::MissingLease, text, &[]);
                    }
                }
            }
        }
    }
}
