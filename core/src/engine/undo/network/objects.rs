//! Links, addresses, routes and routing rules, as the kernel describes them. See rtnetlink(7).
//!
//! Each `trim` reduces a netlink message body to its configuration, in a form that the kernel
//! accepts again. Journals store these bodies, and each `read` parses a body.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::subnet::Subnet;
use crate::text::netlink::{self, add, attribute, attributes, number, short};

/// A network interface.
#[derive(Debug, Default)]
pub(super) struct Link {
    pub(super) index: u32,
    pub(super) name: String,
    /// The link type, such as `bridge`. Empty for physical interfaces.
    pub(super) kind: String,
    pub(super) is_up: bool,
    pub(super) has_carrier: bool,
    /// Whether a daemon creates the link and assigns its addresses for each connection, as with
    /// PPP.
    pub(super) is_dialled: bool,
    pub(super) master: u32,
    pub(super) mtu: u32,
    pub(super) hardware: Vec<u8>,
    /// The name of the link's root queueing discipline, such as `fq_codel`.
    pub(super) queue: String,
}

impl Link {
    pub(super) const HEAD: usize = 16;
    pub(super) const HARDWARE: u16 = 1;
    pub(super) const NAME: u16 = 3;
    pub(super) const MTU: u16 = 4;
    pub(super) const MASTER: u16 = 10;
    const QUEUE: u16 = 6;
    const INFO: u16 = 18;
    const KIND: u16 = 1;
    const UP: u32 = 0x1;
    const RUNNING: u32 = 0x40;
    const ETHERNET: u16 = 1;
    /// `ARPHRD_PPP` and `ARPHRD_RAWIP`.
    const DIALLED: [u16; 2] = [512, 519];

    pub(super) fn trim(body: &[u8]) -> Option<Vec<u8>> {
        let kept = [
            Self::HARDWARE,
            Self::NAME,
            Self::MTU,
            Self::MASTER,
            Self::QUEUE,
        ];
        let mut trimmed = copy(body, Self::HEAD, &|kind| kept.contains(&kind))?;
        let info = attribute(body, Self::HEAD, Self::INFO).unwrap_or_default();
        let mut kind = Vec::new();
        let name = attribute(info, 0, Self::KIND).unwrap_or_default();
        add(&mut kind, Self::KIND, name);
        add(&mut trimmed, Self::INFO, &kind);
        Some(trimmed)
    }

    pub(super) fn read(body: &[u8]) -> Option<Self> {
        let value = |kind| attribute(body, Self::HEAD, kind).unwrap_or_default();
        let kind = netlink::text(attribute(value(Self::INFO), 0, Self::KIND)?);
        let (medium, flags) = (short(body, 2)?, number(body, 8)?);
        Some(Self {
            index: number(body, 4)?,
            name: netlink::text(value(Self::NAME)),
            is_up: flags & Self::UP != 0,
            has_carrier: flags & Self::RUNNING != 0,
            is_dialled: (kind == "tun" && medium != Self::ETHERNET)
                || Self::DIALLED.contains(&medium),
            kind,
            master: number(value(Self::MASTER), 0).unwrap_or(0),
            mtu: number(value(Self::MTU), 0).unwrap_or(0),
            queue: netlink::text(value(Self::QUEUE)),
            hardware: value(Self::HARDWARE).to_vec(),
        })
    }

    /// Builds the `ifinfomsg` header of a request for this link. `up` optionally sets the link up
    /// or down.
    pub(super) fn head(&self, up: Option<bool>) -> Vec<u8> {
        let flags = [up == Some(true), up.is_some()].map(u32::from);
        let numbers = [0, self.index, flags[0], flags[1]];
        numbers.map(u32::to_ne_bytes).concat()
    }

    /// Whether this type of link is created and removed along with a container, virtual machine or
    /// connection.
    pub(super) fn is_transient(&self) -> bool {
        self.is_dialled || matches!(&*self.kind, "veth" | "netkit" | "tun")
    }

    /// Whether the link has a queueing discipline that the kernel does not give a link by default.
    pub(super) fn has_own_queue(&self) -> bool {
        let usual = ["noop", "noqueue", "mq", "pfifo_fast", "fq_codel", "fq"];
        !usual.contains(&&*self.queue)
    }

    /// Whether the link combines other links.
    pub(super) fn is_aggregate(&self) -> bool {
        matches!(&*self.kind, "bridge" | "bond" | "team")
    }
}

/// An address of a link.
#[derive(Debug)]
pub(super) struct Address {
    body: Vec<u8>,
    pub(super) link: u32,
    /// The address in CIDR notation, such as `192.0.2.2/24`.
    pub(super) text: String,
    pub(super) subnet: Subnet,
    /// Whether the address has a limited lifetime, or is marked as managed by a daemon.
    pub(super) is_dynamic: bool,
    /// Whether the address is valid beyond its link.
    pub(super) is_global: bool,
    /// Whether this is the link-local address that the kernel generates, which may differ each
    /// time.
    pub(super) is_generated: bool,
}

impl Address {
    pub(super) const HEAD: usize = 8;
    const PEER: u16 = 1;
    const LOCAL: u16 = 2;
    const LIFETIMES: u16 = 6;
    const FLAGS: u16 = 8;
    const PROTOCOL: u16 = 11;
    /// The attributes to save: peer, local address, label, broadcast address, metric and protocol.
    const KEPT: [u16; 6] = [Self::PEER, Self::LOCAL, 3, 4, 9, Self::PROTOCOL];
    const DEPRECATED: u32 = 0x20;
    const PERMANENT: u32 = 0x80;
    /// The flags that users set, such as `nodad` and `noprefixroute`.
    const SETTINGS: u32 = 0x712;
    /// The highest protocol number that marks an address as the kernel's.
    const OF_THE_KERNEL: u8 = 3;

    pub(super) fn trim(body: &[u8]) -> Option<Vec<u8>> {
        let value = |kind| attribute(body, Self::HEAD, kind).unwrap_or_default();
        let mut flags = number(value(Self::FLAGS), 0).unwrap_or(u32::from(*body.get(2)?));
        if value(Self::PROTOCOL).first() > Some(&Self::OF_THE_KERNEL) {
            flags &= !Self::PERMANENT;
        }
        let mut trimmed = copy(body, Self::HEAD, &|kind| Self::KEPT.contains(&kind))?;
        if flags & Self::PERMANENT != 0 && flags & Self::DEPRECATED != 0 {
            // Keep the address deprecated: its preferred lifetime is 0, and its valid lifetime
            // infinite.
            let lifetimes = [0, u32::MAX, 0, 0].map(u32::to_ne_bytes);
            add(&mut trimmed, Self::LIFETIMES, &lifetimes.concat());
        }
        flags &= Self::SETTINGS | Self::PERMANENT;
        trimmed[2] = flags as u8;
        add(&mut trimmed, Self::FLAGS, &flags.to_ne_bytes());
        Some(trimmed)
    }

    pub(super) fn read(body: &[u8]) -> Option<Self> {
        let &[_, length, flags, scope] = body.first_chunk()?;
        let peer = attribute(body, Self::HEAD, Self::PEER)?;
        let local = attribute(body, Self::HEAD, Self::LOCAL).unwrap_or(peer);
        let mut text = netlink::address(local)?.to_string();
        if local != peer {
            text += &format!(" peer {}", netlink::address(peer)?);
        }
        Some(Self {
            body: body.to_vec(),
            link: number(body, 4)?,
            text: format!("{text}/{length}"),
            subnet: Subnet::new(peer, length),
            is_dynamic: u32::from(flags) & Self::PERMANENT == 0,
            is_global: scope < SCOPE_OF_A_LINK,
            // Exclude short addresses such as `fe80::1`, which are configured manually.
            is_generated: matches!(local, [0xfe, 0x80, ..])
                && local.get(8..12) != Some(&[0; 4])
                && local.len() == 16,
        })
    }

    /// The netlink body of this address, with its link index replaced by `link`.
    pub(super) fn on(&self, link: u32) -> Vec<u8> {
        let mut body = self.body.clone();
        put(&mut body, 4, link);
        body
    }
}

/// The creator of a route or routing rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    /// The kernel, such as for the subnet of an address.
    Kernel,
    /// A user or a network manager.
    Static,
    /// DHCP or a router advertisement. Only default routes of this kind are kept.
    Lease,
}

/// A route or a routing rule. Their netlink headers have the same layout.
#[derive(Debug)]
pub(super) struct Route {
    body: Vec<u8>,
    is_rule: bool,
    pub(super) origin: Origin,
    pub(super) destination: Subnet,
    /// The route's destination, its source and its preferred source address.
    pub(super) subnets: Vec<Subnet>,
    /// The index of the route's link, or 0.
    pub(super) link: u32,
    pub(super) has_gateway: bool,
    /// Whether this is a default route in the main table.
    pub(super) is_default: bool,
    /// The route's metric, or the priority of a rule.
    pub(super) priority: u32,
}

impl Route {
    pub(super) const HEAD: usize = 12;
    const DESTINATION: u16 = 1;
    const SOURCE: u16 = 2;
    const LINK: u16 = 4;
    const GATEWAY: u16 = 5;
    const PRIORITY: u16 = 6;
    const PREFERRED_SOURCE: u16 = 7;
    const MULTIPATH: u16 = 9;
    const CACHE: u16 = 12;
    const TABLE: u16 = 15;
    const VIA: u16 = 18;
    const RULE_PROTOCOL: u16 = 21;
    const NEXT_HOP: u16 = 30;
    const HOPS: [u16; 4] = [Self::LINK, Self::GATEWAY, Self::MULTIPATH, Self::VIA];
    const MAIN: u8 = 254;
    const UNICAST: u8 = 1;
    const ON_LINK: u8 = 0x4;
    const INVERTED: u32 = 0x2;
    const CLONED: u32 = 0x200;
    // Route protocol numbers (`RTPROT_*`). `boot` is the default for `ip route add`.
    const KERNEL: u8 = 2;
    const BOOT: u8 = 3;
    const STATIC: u8 = 4;
    const ADVERTISED: u8 = 9;
    const DHCP: u8 = 16;

    pub(super) fn trim(body: &[u8]) -> Option<Vec<u8>> {
        let &[family, length, _, _, table, protocol, _, kind] = body.first_chunk()?;
        let value = |kind| attribute(body, Self::HEAD, kind).unwrap_or_default();
        let (flags, expiry) = (number(body, 8)?, number(value(Self::CACHE), 8));
        // Skip the IPv6 link-local and multicast routes, which the kernel adds for each link.
        let is_of_a_link = family == IPV6
            && matches!(
                (value(Self::DESTINATION), length),
                ([0xfe, 0x80, ..], 64) | ([0xff, ..], 8)
            );
        let is_kept = match protocol {
            Self::ADVERTISED | Self::DHCP => length == 0 && table == Self::MAIN,
            _ if is_of_a_link || expiry.unwrap_or(0) != 0 => false,
            // Skip IPv6 local routes, which appear only some time after their addresses.
            Self::KERNEL => kind == Self::UNICAST || family == IPV4,
            _ => matches!(protocol, Self::BOOT | Self::STATIC),
        };
        if !is_kept || !matches!(family, IPV4 | IPV6) || flags & Self::CLONED != 0 {
            return None;
        }
        let mut trimmed = copy(body, Self::HEAD, &|kind| kind != Self::CACHE)?;
        put(&mut trimmed, 8, flags & u32::from(Self::ON_LINK));
        Some(trimmed)
    }

    pub(super) fn trim_rule(body: &[u8]) -> Option<Vec<u8>> {
        let value = |kind| attribute(body, Self::HEAD, kind).unwrap_or_default();
        let is_of_a_daemon = value(Self::RULE_PROTOCOL).first() > Some(&Self::STATIC);
        if is_of_a_daemon || !matches!(*body.first()?, IPV4 | IPV6) {
            return None;
        }
        let mut trimmed = copy(body, Self::HEAD, &|_| true)?;
        put(&mut trimmed, 8, number(body, 8)? & Self::INVERTED);
        // Make priority 0 explicit: the kernel omits it in dumps, but picks another priority for a
        // new rule that has none.
        if value(Self::PRIORITY).is_empty() {
            add(&mut trimmed, Self::PRIORITY, &[0; 4]);
        }
        Some(trimmed)
    }

    pub(super) fn read(body: &[u8], is_rule: bool) -> Option<Self> {
        let &[family, length, source_length, _, table, protocol, _, _] = body.first_chunk()?;
        let value = |kind| attribute(body, Self::HEAD, kind);
        let of_route = |kind| value(kind).filter(|_| !is_rule);
        let any: &[u8] = if family == IPV4 { &[0; 4] } else { &[0; 16] };
        let destination = Subnet::new(value(Self::DESTINATION).unwrap_or(any), length);
        let mut subnets = alloc::vec![destination.clone()];
        subnets.extend(value(Self::SOURCE).map(|it| Subnet::new(it, source_length)));
        subnets.extend(of_route(Self::PREFERRED_SOURCE).map(|it| Subnet::new(it, 128)));
        let gateways = [Self::GATEWAY, Self::MULTIPATH, Self::VIA];
        Some(Self {
            body: body.to_vec(),
            is_rule,
            origin: match protocol {
                Self::KERNEL => Origin::Kernel,
                Self::ADVERTISED | Self::DHCP => Origin::Lease,
                _ => Origin::Static,
            },
            destination,
            subnets,
            link: number(of_route(Self::LINK).unwrap_or_default(), 0).unwrap_or(0),
            has_gateway: gateways.iter().any(|kind| of_route(*kind).is_some()),
            priority: number(value(Self::PRIORITY).unwrap_or_default(), 0).unwrap_or(0),
            is_default: !is_rule && length == 0 && table == Self::MAIN,
        })
    }

    /// The netlink body of the route, with its link indices mapped by `index`; `None` if a link has
    /// no mapping. Nexthop objects are not saved, so the route's own link and gateway are used
    /// instead.
    pub(super) fn on(&self, index: &dyn Fn(u32) -> Option<u32>) -> Option<Vec<u8>> {
        let mut body = self.body.get(..Self::HEAD)?.to_vec();
        for (kind, value) in attributes(&self.body, Self::HEAD) {
            if !self.is_rule && kind == Self::NEXT_HOP && (self.link != 0 || self.has_gateway) {
                continue;
            }
            let mut value = value.to_vec();
            if !self.is_rule && kind == Self::LINK {
                put(&mut value, 0, index(self.link)?);
            }
            // Map the link index of each hop in a multipath route, and clear all its flags but
            // `onlink`. A hop begins with its length, flags, weight and link index.
            let mut at = 0;
            while !self.is_rule
                && kind == Self::MULTIPATH
                && let (Some(length @ 8..), Some(link)) =
                    (short(&value, at), number(&value, at + 4))
            {
                value[at + 2] &= Self::ON_LINK;
                put(&mut value, at + 4, index(link)?);
                at += usize::from(length).next_multiple_of(4);
            }
            add(&mut body, kind, &value);
        }
        Some(body)
    }

    /// A key for the group of routes or rules whose precedence depends only on their order.
    pub(super) fn group(&self) -> String {
        if self.is_rule {
            return format!("{} {}", self.destination.family(), self.priority);
        }
        let table = attribute(&self.body, Self::HEAD, Self::TABLE).and_then(|it| number(it, 0));
        let (table, destination) = (table.unwrap_or(0), self.destination.as_str());
        let (priority, has_gateway) = (self.priority, self.has_gateway);
        format!("{table} {destination} {priority} {has_gateway}")
    }

    /// The netlink body that removes the route. If the route uses a nexthop object, its link and
    /// gateway are omitted, since the kernel refuses that combination.
    pub(super) fn for_removal(&self) -> Vec<u8> {
        let has_object = attribute(&self.body, Self::HEAD, Self::NEXT_HOP).is_some();
        let is_kept = |kind| self.is_rule || !has_object || !Self::HOPS.contains(&kind);
        copy(&self.body, Self::HEAD, &is_kept).unwrap_or_default()
    }

    /// Describes the route as `ip` does. `link` is the name of its link.
    pub(super) fn describe(&self, link: Option<&str>) -> String {
        let value = |kind| attribute(&self.body, Self::HEAD, kind).unwrap_or_default();
        let (family, priority) = (self.destination.family(), self.priority);
        if self.is_rule {
            return format!("the {family} routing rule {priority}");
        }
        let mut text = match netlink::address(value(Self::DESTINATION)) {
            Some(address) => format!("the route {address}/{}", self.destination.length()),
            None => format!("the {family} default route"),
        };
        let table = number(value(Self::TABLE), 0).filter(|it| *it != u32::from(Self::MAIN));
        let gateway = netlink::address(value(Self::GATEWAY));
        text.extend(gateway.map(|it| format!(" via {it}")));
        text.extend(link.map(|it| format!(" dev {it}")));
        text.extend(table.map(|it| format!(" table {it}")));
        text.extend((priority > 0).then(|| format!(" metric {priority}")));
        text
    }
}

/// Copies the header of a message body, and the attributes that `is_kept` accepts.
fn copy(body: &[u8], head: usize, is_kept: &dyn Fn(u16) -> bool) -> Option<Vec<u8>> {
    let mut copy = body.get(..head)?.to_vec();
    for (kind, value) in attributes(body, head).filter(|(kind, _)| is_kept(*kind)) {
        add(&mut copy, kind, value);
    }
    Some(copy)
}

fn put(bytes: &mut [u8], at: usize, number: u32) {
    if let Some(place) = bytes.get_mut(at..at + 4) {
        place.copy_from_slice(&number.to_ne_bytes());
    }
}

const IPV4: u8 = 2;
const IPV6: u8 = 10;
const SCOPE_OF_A_LINK: u8 = 253;
