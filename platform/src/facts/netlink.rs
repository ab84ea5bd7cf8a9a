//! Reads network interfaces and addresses from the kernel over a netlink socket.
//!
//! /sys is not used, since it may not be mounted, and shows the interfaces of the namespace that
//! mounted it.

use std::net::IpAddr;

use ccm_core::text::netlink::{self, attribute, attributes, number};

use crate::os::netlink::exchange;

/// A network interface.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(super) struct Interface {
    pub(super) index: u32,
    pub(super) name: String,
    pub(super) mtu: u32,
    /// Bits as in `SIOCGIFFLAGS`.
    pub(super) flags: u32,
    pub(super) hardware: Vec<u8>,
    pub(super) addresses: Vec<(IpAddr, u8)>,
}

/// All interfaces in the order of the kernel; empty if the kernel does not answer.
pub(super) fn interfaces() -> Vec<Interface> {
    let mut found: Vec<Interface> = dump(GET_LINK).iter().filter_map(|it| link(it)).collect();
    for (index, address) in dump(GET_ADDRESS).iter().filter_map(|it| address(it)) {
        if let Some(interface) = found.iter_mut().find(|interface| interface.index == index) {
            interface.addresses.push(address);
        }
    }
    found
}

// Constants from `linux/rtnetlink.h`.
const GET_LINK: u16 = 18;
const GET_ADDRESS: u16 = 22;
const LINK: usize = 16;
const ADDRESS: usize = 8;

/// Sends a netlink dump request and returns the body of each reply.
fn dump(request: u16) -> Vec<Vec<u8>> {
    let packet = netlink::dump(request, LINK);
    exchange(false, &packet, &|body| Some(body.to_vec())).unwrap_or_default()
}

fn link(body: &[u8]) -> Option<Interface> {
    let mut interface = Interface {
        index: number(body, 4)?,
        flags: number(body, 8)?,
        ..Interface::default()
    };
    for (kind, value) in attributes(body, LINK) {
        match kind {
            1 => interface.hardware = value.to_vec(),
            3 => interface.name = netlink::text(value),
            4 => interface.mtu = number(value, 0)?,
            _ => {}
        }
    }
    Some(interface)
}

/// Parses an address message into the interface index, address and prefix length. For a
/// point-to-point link, returns the local address.
fn address(body: &[u8]) -> Option<(u32, (IpAddr, u8))> {
    let bytes = attribute(body, ADDRESS, 2).or_else(|| attribute(body, ADDRESS, 1))?;
    Some((number(body, 4)?, (netlink::address(bytes)?, *body.get(1)?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_machine_has_a_loopback_or_nothing_answers() {
        let found = interfaces();
        assert!(
            found.is_empty() || found.iter().any(|interface| interface.name == "lo"),
            "{found:?}"
        );
    }
}
