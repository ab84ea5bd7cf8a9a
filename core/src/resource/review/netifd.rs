//! What a reload of OpenWrt's network does not reach. netifd reads its protocols only at its start,
//! and the peers of a WireGuard interface only when the interface comes up.
//!
//! The files are compared, so it does not matter which type of resource has changed them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Allowed, Lint};
use crate::host::Host;
use crate::resource::access::command_line;
use crate::resource::system::layout::Settings;
use crate::resource::system::{acting, boot, text_file, uci};
use crate::resource::{Known, Ready};
use crate::value::NameMap;

/// What netifd is assumed to have read.
#[derive(Debug)]
pub(super) struct Loaded {
    /// The files in [`PROTOCOLS`].
    protocols: Vec<String>,
    /// The settings of all peers, for each WireGuard interface.
    peers: NameMap<String>,
}

impl Loaded {
    /// `None` unless this is a running OpenWrt.
    pub(super) fn watch(known: &Known, host: &dyn Host) -> Option<Self> {
        let is_openwrt = known.layout(host).ok()?.settings == Settings::Uci;
        (is_openwrt && !host.is_in_chroot()).then(|| Self::read(host))
    }

    /// Errors are ignored, since the result only decides about a warning.
    fn read(host: &dyn Host) -> Self {
        Self {
            protocols: host.list(PROTOCOLS).unwrap_or_default(),
            peers: peers(host).unwrap_or_default(),
        }
    }

    /// Notes a restart of the network, or of an interface.
    pub(super) fn note_change(&mut self, resource: &Ready, host: &dyn Host) {
        let restarts = |verb: &str| matches!(verb, "restart" | "start" | "stop");
        if resource.kind.behaviour.restarts
            && &*resource.common.name == "network"
            && resource.deltas.0.iter().any(|delta| restarts(delta.action))
        {
            *self = Self::read(host);
        }
        for command in acting::commands(command_line(resource).unwrap_or_default()) {
            let has = |wanted: &str| acting::words(&command).any(|word| word == wanted);
            if has("network") && acting::words(&command).any(restarts) {
                *self = Self::read(host);
            } else if command.contains("network.interface.") || RESTARTS.into_iter().any(has) {
                for (name, now) in peers(host).unwrap_or_default().iter() {
                    let is_named = has(name) || has("-a") || command.contains('$');
                    let is_called = has(&format!("network.interface.{name}")) && has("down");
                    if is_called || (is_named && RESTARTS.into_iter().any(has)) {
                        self.peers.insert(name.clone(), now.clone());
                    }
                }
            }
        }
    }

    pub(super) fn warnings(&self, allowed: Allowed, host: &dyn Host) -> Vec<String> {
        let (now, mut warnings) = (Self::read(host), Vec::new());
        if let Some(new) = (now.protocols.iter()).find(|file| !self.protocols.contains(file)) {
            let text = format!(
                "{PROTOCOLS}/{new} is new, and only a restart of the network loads it: let the \
                 command `/etc/init.d/network restart` subscribe to its package, and run it once now"
            );
            warnings.extend(allowed.warning(Lint::NewProtocol, &text));
        }
        // A new interface reads its peers when the reload brings it up.
        for (name, peers) in now.peers.iter() {
            if self.peers.get(name).is_some_and(|loaded| loaded != peers) {
                warnings.push(format!(
                    "the peers of {name} have changed, but a reload does not reach WireGuard, so \
                     the old list may still decide who gets in: let the command `ifup {name}` \
                     subscribe to the peers, and run it once now"
                ));
            }
        }
        if !warnings.is_empty() && boot::is_before_network(host) {
            warnings.clear();
        }
        warnings
    }
}

fn peers(host: &dyn Host) -> Option<NameMap<String>> {
    let config = uci::parse(&text_file::read(&uci::path("network"), host).ok()?).ok()?;
    let mut peers = NameMap::<String>::default();
    for section in &config.sections {
        if section.kind == "interface" && config.value(section, "proto") == Some("wireguard") {
            peers.or_default(&section.name());
        }
    }
    for section in &config.sections {
        let interface = section.kind.strip_prefix("wireguard_");
        if let Some(settings) = interface.and_then(|name| peers.get_mut(name)) {
            for option in config.options(section) {
                // WireGuard never sees the description.
                if &**option != "description" {
                    settings.extend([option, " ", &config.values(section, option).join(" "), "\n"]);
                }
            }
        }
    }
    Some(peers)
}

/// The words of a command that makes an interface read its peers.
const RESTARTS: [&str; 4] = ["ifup", "ifdown", "syncconf", "setconf"];
const PROTOCOLS: &str = "/lib/netifd/proto";
