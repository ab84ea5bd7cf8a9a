//! Computes the commands that take the difference between two versions of the mesh's WireGuard
//! file to the running interface. A setting that both versions share is left as it is.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

use super::config::{self, Config, Peer, Prefixes};

/// The state of the running interface.
pub(super) struct Live {
    pub(super) config: Config,
    /// The destinations of its routes.
    pub(super) routes: Prefixes,
}

/// The commands that are still needed. Their words are separated by spaces.
#[derive(Default, PartialEq)]
pub(super) struct Plan {
    /// The commands that decide who has access. Removals come first, so nothing can block them.
    pub(super) access: Vec<String>,
    /// The commands that can fail for reasons outside the mesh, such as a name that does not
    /// resolve yet.
    pub(super) paths: Vec<String>,
}

impl Plan {
    /// Plans the change from `old` to `new`. The address `client` keeps its peer and its route.
    pub(super) fn of(old: &Config, new: &Config, live: &Live, client: Option<IpAddr>) -> Self {
        let is_held = |prefix: &str| client.is_some_and(|client| config::includes(prefix, client));
        let (mut plan, none) = (Self::default(), Peer::default());
        // The networks of the peers that others have added.
        let mut foreign = Prefixes::default();
        for (key, peer) in live.config.peers.iter() {
            if old.peers.get(key).is_none() {
                for prefix in peer.allowed.iter() {
                    foreign.add(prefix);
                }
            } else if new.peers.get(key).is_none() && !peer.allowed.iter().any(|it| is_held(it)) {
                plan.access.push(format!("{SET} peer {key} remove"));
            }
        }
        for (key, peer) in new.peers.iter() {
            let before = old.peers.get(key).unwrap_or(&none);
            let now = live.config.peers.get(key);
            plan.change_peer(key, before, peer, now, &is_held);
        }
        let port = &live.config.port;
        if old.port != new.port && *port != new.port && (!new.port.is_empty() || *port == old.port)
        {
            plan.paths.push([SET_PORT, or_zero(&new.port)].concat());
        }
        for (verb, from, to) in [("add", new, old), ("del", old, new)] {
            for prefix in from.routes.iter() {
                let exists = live.routes.contains(prefix);
                let is_due = match verb {
                    "add" => !exists,
                    _ => exists && !foreign.contains(prefix),
                };
                // wg-quick gives a default route a table of its own. No mesh has such a route.
                if is_due
                    && !to.routes.contains(prefix)
                    && !is_held(prefix)
                    && !prefix.ends_with("/0")
                {
                    let command = format!("ip route {verb} {prefix} dev mesh0");
                    plan.paths.push(command);
                }
            }
        }
        plan
    }

    /// The number of commands.
    pub(super) fn len(&self) -> usize {
        self.access.len().saturating_add(self.paths.len())
    }

    fn change_peer(
        &mut self,
        key: &str,
        old: &Peer,
        new: &Peer,
        live: Option<&Peer>,
        is_held: &dyn Fn(&str) -> bool,
    ) {
        let moves = old.endpoint != new.endpoint;
        if is_same(&old.allowed, &new.allowed) && old.keepalive == new.keepalive && !moves {
            return;
        }
        let none = Peer::default();
        let (old, now) = live.map_or((&none, &none), |live| (old, live));
        let mut allowed = Prefixes::default();
        for prefix in now.allowed.iter().chain(new.allowed.iter()) {
            let is_wanted = new.allowed.contains(prefix);
            let is_kept = is_held(prefix) || is_wanted == old.allowed.contains(prefix);
            if (is_kept && now.allowed.contains(prefix)) || (!is_kept && is_wanted) {
                allowed.add(prefix);
            }
        }
        let set = format!("{SET} peer {key}");
        if !is_same(&allowed, &now.allowed) {
            let list = allowed
                .iter()
                .map(|prefix| &**prefix)
                .collect::<Vec<_>>()
                .join(",");
            self.access.push(format!("{set} allowed-ips {list}"));
        }
        // WireGuard cannot forget an endpoint, and replaces it when the peer sends from elsewhere.
        if old.endpoint != new.endpoint && now.endpoint != new.endpoint && !new.endpoint.is_empty()
        {
            self.paths.push(format!("{set} endpoint {}", new.endpoint));
        }
        if old.keepalive != new.keepalive && now.keepalive != new.keepalive {
            let seconds = or_zero(&new.keepalive);
            self.paths
                .push(format!("{set} persistent-keepalive {seconds}"));
        }
    }
}

fn is_same(a: &Prefixes, b: &Prefixes) -> bool {
    a.len() == b.len() && a.iter().all(|prefix| b.contains(prefix))
}

/// wg takes 0 for no keepalive, and for a random port.
fn or_zero(number: &str) -> &str {
    if number.is_empty() { "0" } else { number }
}

const SET: &str = "wg set mesh0";
/// The start of the command that changes the port.
pub(super) const SET_PORT: &str = "wg set mesh0 listen-port ";
