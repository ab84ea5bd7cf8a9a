//! Queries the kernel's firewall tables over netlink.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::{Host, NetlinkRequest};
use crate::text::netlink::{self, attribute, attributes};
use crate::value::NameSet;

/// A netfilter address family.
pub(super) struct Family {
    /// The family's number in the kernel, and its name in `nft`.
    number: u8,
    pub(super) name: &'static str,
    /// The family's iptables program, and the `/proc` file that lists its legacy tables.
    pub(super) iptables: Option<&'static str>,
    pub(super) legacy: Option<&'static str>,
}

/// The tables of nf_tables, except those that belong to a running program.
pub(super) fn tables(host: &dyn Host) -> Result<NameSet> {
    ids(GET_TABLE, host, &|body| {
        // Netfilter integers are big-endian, so the flag is in the last byte.
        let flags = attribute(body, HEAD, TABLE_FLAGS).and_then(<[u8]>::last);
        flags.is_none_or(|flags| flags & HAS_OWNER == 0)
    })
}

/// The tables in which a rule uses an extension of iptables.
pub(super) fn with_extensions(host: &dyn Host) -> Result<NameSet> {
    ids(GET_RULE, host, &|body| {
        let expressions = attribute(body, HEAD, RULE_EXPRESSIONS).unwrap_or_default();
        let mut names = attributes(expressions, 0).filter_map(|(_, it)| attribute(it, 0, 1));
        names.any(|name| matches!(name, b"match\0" | b"target\0"))
    })
}

/// Dumps a netlink list, and returns the tables of the objects that `is_kept` accepts.
fn ids(list: u16, host: &dyn Host, is_kept: &dyn Fn(&[u8]) -> bool) -> Result<NameSet> {
    let id = |body: &[u8]| {
        let family = FAMILIES
            .iter()
            .find(|it| body.first() == Some(&it.number))?;
        let name = netlink::text(attribute(body, HEAD, TABLE_NAME)?);
        is_kept(body).then(|| format!("{} {name}", family.name).into_bytes())
    };
    let found = host.ask_kernel(&request(netlink::dump(list, HEAD)), &id)?;
    let mut ids = NameSet::default();
    for id in found.unwrap_or_default() {
        ids.insert(String::from_utf8_lossy(&id).as_ref().into());
    }
    Ok(ids)
}

/// Deletes an nf_tables table over netlink, without running an external program.
pub(super) fn remove(id: &str, host: &mut dyn Host) -> Result<()> {
    let (family, name) = id.split_once(' ').unwrap_or_default();
    let Some(family) = FAMILIES.iter().find(|it| it.name == family) else {
        return Ok(());
    };
    let mut body = alloc::vec![family.number, 0, 0, 0];
    netlink::add(&mut body, TABLE_NAME, &[name.as_bytes(), &[0]].concat());
    let batch = |kind| netlink::request(kind, 0, &[0, 0, 0, SUBSYSTEM as u8]);
    let removal = netlink::request(REMOVE_TABLE, netlink::ACKNOWLEDGE, &body);
    host.tell_kernel(&request([batch(BEGIN), removal, batch(END)].concat()))
}

fn request(packet: Vec<u8>) -> NetlinkRequest {
    NetlinkRequest {
        is_netfilter: true,
        packet,
    }
}

pub(super) const FAMILIES: [Family; 6] = {
    const fn family(number: u8, name: &'static str, iptables: Option<&'static str>) -> Family {
        Family {
            number,
            name,
            iptables,
            legacy: None,
        }
    }
    [
        Family {
            legacy: Some("/proc/net/ip_tables_names"),
            ..family(2, "ip", Some("iptables"))
        },
        Family {
            legacy: Some("/proc/net/ip6_tables_names"),
            ..family(10, "ip6", Some("ip6tables"))
        },
        family(3, "arp", Some("arptables")),
        family(7, "bridge", Some("ebtables")),
        family(1, "inet", None),
        family(5, "netdev", None),
    ]
};

// Constants from linux/netfilter/nfnetlink.h and nf_tables.h.
const HEAD: usize = 4;
const BEGIN: u16 = 16;
const END: u16 = 17;
const SUBSYSTEM: u16 = 10;
const GET_TABLE: u16 = SUBSYSTEM << 8 | 1;
const REMOVE_TABLE: u16 = SUBSYSTEM << 8 | 2;
const GET_RULE: u16 = SUBSYSTEM << 8 | 7;
const TABLE_NAME: u16 = 1;
const TABLE_FLAGS: u16 = 2;
const RULE_EXPRESSIONS: u16 = 4;
const HAS_OWNER: u8 = 0x2;
