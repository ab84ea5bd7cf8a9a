//! Computes the WireGuard configuration of a machine. It is not a module, since it depends on the
//! topology, and the network must be up before anything can be sent through it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write;
use core::net::IpAddr;

use super::record::{Address, Machine, Record, Wireguard};
use crate::span::Source;
use crate::yaml::{self, Limits, Node};

/// The path of the configuration.
pub(crate) const PATH: &str = "/etc/wireguard/mesh0.conf";
/// The path of the private key, which stays on its machine.
pub(crate) const KEY: &str = "/etc/wireguard/mesh0.key";
/// The alias of the resource. Aliases of facts are `MODULE/FACT`.
pub(crate) const ALIAS: &str = "mesh/wireguard";
/// The reference to that resource.
pub(crate) const REFERENCE: &str = "file#mesh/wireguard";
/// The path of the drop-in for systemd.
pub(crate) const DROP_IN: &str = "/etc/systemd/system/wg-quick@mesh0.service.d/ccm-key.conf";
/// The alias of the drop-in.
pub(crate) const DROP_IN_ALIAS: &str = "mesh/wireguard-reload";

/// Maximum number of warnings about pairs of machines that cannot reach each other.
const LISTED: usize = 200;
/// Maximum number of peers in one `PostUp`. wg-quick needs seconds to parse a line with a hundred.
const PEERS_PER_LINE: usize = 4;

/// The topology of the private network, computed once for the whole mesh.
#[derive(Debug)]
pub struct Network<'r> {
    /// Machines with an address and a `wireguard` entry, in the order of their names.
    members: Vec<Member<'r>>,
    /// The hub that forwards packets between machines that are not peers. Such machines have no
    /// endpoint, so all of them reach the same hubs: those with an endpoint. The first of these is
    /// used for every pair.
    relay: Option<usize>,
}

#[derive(Debug, Clone, Copy)]
struct Member<'r> {
    machine: &'r Machine,
    address: &'r Address,
    wireguard: &'r Wireguard,
}

impl<'r> Network<'r> {
    /// The network of a record.
    #[must_use]
    pub fn of(record: &'r Record) -> Self {
        let member = |machine: &'r Machine| {
            Some(Member {
                machine,
                address: machine.address.as_ref()?,
                wireguard: machine.wireguard.as_ref()?,
            })
        };
        let members: Vec<Member<'r>> = record.machines.iter().filter_map(member).collect();
        let relay = members
            .iter()
            .position(|member| member.wireguard.hub && member.wireguard.endpoint.is_some());
        Self { members, relay }
    }

    /// Two machines are peers if at least one of them can be reached directly.
    fn are_peers(&self, a: usize, b: usize) -> bool {
        a != b && (self.is_open(a) || self.is_open(b))
    }

    fn is_open(&self, at: usize) -> bool {
        self.members
            .get(at)
            .is_some_and(|member| member.wireguard.endpoint.is_some())
    }

    /// Warnings about pairs of machines without a path between them, up to a limit.
    #[must_use]
    pub fn unreachable(&self) -> Vec<String> {
        if self.relay.is_some() {
            return Vec::new();
        }
        let closed: Vec<&str> = self
            .members
            .iter()
            .filter(|m| m.wireguard.endpoint.is_none())
            .map(|m| &*m.machine.name)
            .collect();
        let pairs = closed
            .iter()
            .enumerate()
            .flat_map(|(at, a)| closed.iter().skip(at + 1).map(move |b| (a, b)));
        let mut warnings: Vec<String> = pairs
            .take(LISTED)
            .map(|(a, b)| {
                format!("{a} and {b} cannot reach each other: neither has an endpoint, and no hub with an endpoint connects them")
            })
            .collect();
        let all = closed.len() * closed.len().saturating_sub(1) / 2;
        if all > LISTED {
            warnings.push(format!(
                "{} more pairs of machines cannot reach each other",
                all - LISTED
            ));
        }
        warnings
    }

    /// Whether the machine `name` is in the WireGuard network.
    #[must_use]
    pub(crate) fn has(&self, name: &str) -> bool {
        self.members
            .binary_search_by(|member| (*member.machine.name).cmp(name))
            .is_ok()
    }

    /// The WireGuard configuration file for the machine `name`; `None` if that machine is not in
    /// the network.
    #[must_use]
    pub fn file(&self, name: &str) -> Option<String> {
        let own = self
            .members
            .binary_search_by(|member| (*member.machine.name).cmp(name))
            .ok()?;
        let member = self.members.get(own)?;
        let mut text = String::new();
        // Writing to a String cannot fail.
        let _ = self.write(own, *member, &mut text);
        Some(text)
    }

    fn write(&self, own: usize, member: Member<'_>, out: &mut String) -> core::fmt::Result {
        writeln!(out, "[Interface]\nAddress = {}", prefix(member.address))?;
        if let Some(port) = member.wireguard.listen_port {
            writeln!(out, "ListenPort = {port}")?;
        }
        self.write_key(own, member, out)?;
        if member.wireguard.hub {
            // Ubuntu's AppArmor profile forbids this, and a failure would remove the interface.
            for command in self.forwarding() {
                writeln!(out, "PostUp = {command} || true")?;
            }
        }
        let relayed = self.relayed(own);
        for (at, peer) in self.members.iter().enumerate() {
            if !self.are_peers(own, at) {
                continue;
            }
            let mut allowed = prefix(peer.address);
            if self.relay == Some(at) {
                for address in &relayed {
                    write!(allowed, ", {}", prefix(address))?;
                }
            }
            let Wireguard {
                public_key,
                endpoint,
                ..
            } = peer.wireguard;
            writeln!(
                out,
                "\n# {}\n[Peer]\nPublicKey = {public_key}\nAllowedIPs = {allowed}",
                peer.machine.name
            )?;
            if let Some(endpoint) = endpoint {
                writeln!(out, "Endpoint = {endpoint}")?;
                if member.wireguard.nat {
                    writeln!(out, "PersistentKeepalive = 25")?;
                }
            }
        }
        Ok(())
    }

    /// Sets the private key, and then names each peer that has a keepalive. A kernel from before
    /// July 2023 sends the first keepalive only if a peer is set after the key.
    fn write_key(&self, own: usize, member: Member<'_>, out: &mut String) -> core::fmt::Result {
        write!(out, "PostUp = wg set %i private-key {KEY}")?;
        let members = self.members.iter().enumerate();
        let peers =
            members.filter(|(at, _)| member.wireguard.nat && *at != own && self.is_open(*at));
        for (count, (_, peer)) in peers.enumerate() {
            if count > 0 && count.is_multiple_of(PEERS_PER_LINE) {
                write!(out, "\nPostUp = wg set %i")?;
            }
            write!(out, " peer {}", peer.wireguard.public_key)?;
        }
        writeln!(out)
    }

    /// The commands that enable forwarding on a hub, for the address families in use.
    pub(super) fn forwarding(&self) -> Vec<&'static str> {
        let has = |wanted: fn(&IpAddr) -> bool| {
            self.members.iter().any(|member| wanted(&member.address.ip))
        };
        let commands = [
            has(IpAddr::is_ipv4).then_some("sysctl -q -w net.ipv4.ip_forward=1"),
            has(IpAddr::is_ipv6).then_some("sysctl -q -w net.ipv6.conf.all.forwarding=1"),
        ];
        commands.into_iter().flatten().collect()
    }

    /// The sorted addresses of the machines that the member at index `own` reaches through the hub.
    fn relayed(&self, own: usize) -> Vec<&'r Address> {
        let others = self
            .members
            .iter()
            .enumerate()
            .filter(|(at, _)| *at != own && !self.are_peers(own, *at));
        let mut addresses: Vec<&'r Address> = others.map(|(_, member)| member.address).collect();
        addresses.sort_by_key(|address| address.ip);
        addresses
    }
}

/// The resource that sets the private key again after a reload of `wg-quick@mesh0`. The reload
/// erases the key, since it skips `PostUp`. systemd also runs `commands` after each start, outside
/// the AppArmor profile of wg-quick.
pub(super) fn drop_in(commands: &[&str]) -> Option<Node> {
    let mut after_start = String::new();
    for command in commands {
        after_start.extend(["\n    ExecStartPost=-/usr/bin/env ", command]);
    }
    let text = format!(
        r#"file:
  name: {DROP_IN}
  alias: {DROP_IN_ALIAS}
  ensure: present
  owner: root
  group: root
  mode: "0644"
  parents: true
  content: |
    [Service]
    ExecReload=/usr/bin/env wg set %i private-key {KEY}{after_start}
  control:
    if: fileExists("/lib/systemd/systemd") || fileExists("/usr/lib/systemd/systemd")
"#
    );
    let document = yaml::read(&Source::anonymous(text), &Limits::default()).ok()?;
    Some(document.root().clone())
}

/// The address in CIDR notation as a single host: `/32` or `/128`.
fn prefix(address: &Address) -> String {
    let bits = if address.ip.is_ipv4() { 32 } else { 128 };
    format!("{}/{bits}", address.text)
}
