//! Finds what differs between two states of links, addresses, routes and rules, and the requests
//! that bring the old one back. It does no I/O.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::leases::Leases;
use super::objects::{Address, Link, Origin, Route};
use super::routing::{List, Routing};
use super::subnet::Subnets;
use crate::host::NetlinkRequest;
use crate::text::{hex, netlink};
use crate::value::NameMap;

/// Something that is not as before.
#[derive(Debug)]
pub(super) struct Difference {
    pub(super) stage: Stage,
    pub(super) text: String,
    pub(super) repair: Vec<NetlinkRequest>,
}

/// When a difference is repaired. The kernel removes and adds more than it is asked for, such as
/// the routes of an address, so each stage needs a new comparison.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Links,
    NewAddresses,
    OldAddresses,
    NewRoutes,
    /// The routes that make gateways reachable, and rules.
    OldRoutes,
    OldGateways,
    /// Only a service can make the link again.
    MissingLink,
    /// Only a server or a router can give the lease again.
    MissingLease,
}

/// The state before a trial, and the present one.
#[derive(Clone, Copy)]
pub(super) struct Pair<'a> {
    pub(super) old: &'a Routing,
    pub(super) now: &'a Routing,
}

impl<'a> Pair<'a> {
    /// What has become of an old link. One that was renamed has its index, and one that was made
    /// again has its name.
    fn present(self, old: &Link) -> Option<&'a Link> {
        let same = self.now.link(old.index);
        same.or_else(|| self.now.link_named(&old.name))
    }

    /// What a present link was; `None` if it is new.
    fn former(self, now: &Link) -> Option<&'a Link> {
        let old = self.old.link(now.index);
        let old = old.or_else(|| self.old.link_named(&now.name))?;
        (self.present(old)?.index == now.index).then_some(old)
    }

    fn present_index(self, old: u32) -> Option<u32> {
        Some(self.present(self.old.link(old)?)?.index)
    }

    /// The addresses of one of the two states that are on old links, each with the old link.
    pub(super) fn addresses<'b>(
        self,
        of: &'b Routing,
    ) -> impl Iterator<Item = (&'b Address, &'a Link)> {
        let is_old = core::ptr::eq(of, self.old);
        of.addresses.iter().filter_map(move |address| {
            let link = if is_old {
                self.old.link(address.link)
            } else {
                self.former(self.now.link(address.link)?)
            };
            Some((address, link?))
        })
    }

    pub(super) fn differences(self) -> Vec<Difference> {
        let mut comparison = Comparison {
            pair: self,
            leases: Leases::of(self),
            found: Vec::new(),
        };
        comparison.links();
        comparison.addresses();
        comparison.addresses_of_new_links();
        comparison.routes(List::Routes, &self.old.routes, &self.now.routes);
        comparison.routes(List::Rules, &self.old.rules, &self.now.rules);
        comparison.default_routes();
        comparison.found
    }
}

/// Names an address. No other address has the same name.
pub(super) fn name(address: &Address, link: &Link) -> String {
    format!("the address {} on {}", address.text, link.name)
}

struct Comparison<'a> {
    pair: Pair<'a>,
    leases: Leases,
    found: Vec<Difference>,
}

impl Comparison<'_> {
    fn add(&mut self, stage: Stage, text: String, repair: &[NetlinkRequest]) {
        self.found.push(Difference {
            stage,
            text,
            repair: repair.to_vec(),
        });
    }

    fn links(&mut self) {
        for old in &self.pair.old.links {
            match self.pair.present(old) {
                Some(now) => self.link(old, now),
                None if old.is_transient() && !self.leases.had_address(old) => {}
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
            add(&format!("has the name {}", now.name), &repair);
        }
        let wanted = pair.present_index(old.master).unwrap_or(0);
        if wanted != now.master {
            let join = set(Link::MASTER, &wanted.to_ne_bytes());
            match (pair.now.link(now.master), pair.now.link(wanted)) {
                (Some(new), _) if new.is_aggregate() && pair.former(new).is_none() => {
                    let repair = [List::Links.remove(&new.head(None))];
                    add(&format!("is a part of the new link {}", new.name), &repair);
                }
                // A bond only takes a link that is down.
                (_, Some(to)) if to.kind != "bridge" => {
                    add(&format!("has left {}", to.name), &[turn(false), join]);
                }
                (_, Some(to)) => add(&format!("has left {}", to.name), &[join]),
                (_, None) => add("is a part of another link", &[join]),
            }
        }
        if now.mtu != old.mtu {
            let repair = [set(Link::MTU, &old.mtu.to_ne_bytes())];
            add(&format!("has the MTU {}", now.mtu), &repair);
        }
        // Other links take their hardware address from each other, or get a random one.
        let has_own = old.kind.is_empty() || old.kind == "veth";
        let is_same = now.index == old.index && now.master == 0 && old.master == 0;
        if has_own && is_same && now.hardware != old.hardware {
            let repair = [turn(false), set(Link::HARDWARE, &old.hardware)];
            add("has another hardware address", &repair);
        }
        if now.is_up != old.is_up {
            let text = if now.is_up { "is up" } else { "is down" };
            add(text, &[turn(old.is_up)]);
        }
    }

    fn addresses(&mut self) {
        let pair = self.pair;
        let [mut before, mut present, mut with_own] = <[NameMap<()>; 3]>::default();
        for (address, link) in pair.addresses(pair.old) {
            before.insert(name(address, link).into(), ());
        }
        for (address, link) in pair.addresses(pair.now) {
            let name = name(address, link);
            if is_link_local(address) {
                with_own.insert(link.name.as_str().into(), ());
            } else if before.get(&name).is_none() && !self.leases.is_lease(address, link) {
                let repair = [List::Addresses.remove(&address.on(address.link))];
                self.add(Stage::NewAddresses, format!("{name} is new"), &repair);
            }
            present.insert(name.into(), ());
        }
        for (address, link) in pair.addresses(pair.old) {
            let name = name(address, link);
            let Some(now) = pair.present(link).filter(|_| present.get(&name).is_none()) else {
                continue;
            };
            if self.leases.is_lease(address, link) {
                // A router may take minutes to advertise its prefix again.
                let has_other = self.leases.usage(link, &address.subnet).has_any
                    || !address.subnet.is_ipv4() && self.leases.has_address(link);
                if address.is_global && !has_other {
                    let text = format!("{name} is missing, and no new one was given");
                    self.add(Stage::MissingLease, text, &[]);
                }
            } else if !is_link_local(address)
                || now.has_carrier && with_own.get(&link.name).is_none()
            {
                let repair = [List::Addresses.add(&address.on(now.index))];
                self.add(Stage::OldAddresses, format!("{name} is missing"), &repair);
            }
        }
    }

    /// A new link stays, but must not take the traffic of an old one, as a wrong VLAN does.
    fn addresses_of_new_links(&mut self) {
        let pair = self.pair;
        let mut used = Subnets::default();
        for (address, link) in pair.addresses(pair.old) {
            if address.is_global && pair.present(link).is_some() {
                used.add(&address.subnet);
            }
        }
        for address in &pair.now.addresses {
            if let Some(link) = pair.now.link(address.link)
                && pair.former(link).is_none()
                && !address.subnet.is_single()
                && used.overlap(&address.subnet)
            {
                let text = format!("{} is new, and in an old subnet", name(address, link));
                let repair = [List::Addresses.remove(&address.on(link.index))];
                self.add(Stage::NewAddresses, text, &repair);
            }
        }
    }

    /// Compares routes or rules. The kernel can have the same rule several times.
    fn routes(&mut self, list: List, old: &[Route], now: &[Route]) {
        let pair = self.pair;
        let is_compared = |route: &&Route| route.origin != Origin::Lease;
        let moved = |route: &Route| route.on(&|index| pair.present_index(index));
        let mut unmatched = NameMap::<usize>::default();
        for body in old.iter().filter(is_compared).filter_map(moved) {
            *unmatched.or_default(&hex(&body)) += 1;
        }
        let mut take = |body: &[u8]| {
            let count = unmatched.get_mut(&hex(body)).filter(|count| **count > 0);
            count.map(|count| *count -= 1).is_some()
        };
        for route in now.iter().filter(is_compared) {
            let link = pair.now.link(route.link);
            if let Some(body) = route.on(&Some)
                && !take(&body)
                && !self.may_stay(route, link)
            {
                let text = route.describe(link.map(|it| &*it.name)) + " is new";
                self.add(Stage::NewRoutes, text, &[list.remove(&body)]);
            }
        }
        for route in old.iter().filter(is_compared) {
            let link = pair.old.link(route.link);
            if let Some(body) = moved(route)
                && take(&body)
                && !self.leases.explain(route, link, true)
            {
                let stage = if route.has_gateway {
                    Stage::OldGateways
                } else {
                    Stage::OldRoutes
                };
                let text = route.describe(link.map(|it| &*it.name)) + " is missing";
                self.add(stage, text, &[list.add(&body)]);
            }
        }
    }

    /// Whether a new route or rule is that of a lease, or of a container.
    fn may_stay(&self, route: &Route, link: Option<&Link>) -> bool {
        let former = link.and_then(|it| self.pair.former(it));
        match link {
            Some(new) if former.is_none() => {
                let is_of_a_container = new.is_transient() || new.kind == "bridge";
                route.origin == Origin::Kernel || is_of_a_container && !route.destination.is_wide()
            }
            _ => self.leases.explain(route, former, false),
        }
    }

    /// Finds the default route of a lease that still holds, if no other has taken its place.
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
                    // A copy of an advertised route would never expire.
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

/// Whether the kernel gives each link such an address. It may choose another one each time.
fn is_link_local(address: &Address) -> bool {
    address.text.starts_with("fe80:")
}
