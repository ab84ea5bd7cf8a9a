//! Reads a WireGuard configuration, as wg-quick takes it and as `wg showconf` prints it.

use alloc::format;
use alloc::string::String;
use core::net::IpAddr;

use crate::text::ip::{bits, width};
use crate::value::{NameMap, NameSet};

/// A set of networks, each in the canonical form `ADDRESS/LENGTH`.
pub(super) type Prefixes = NameSet;

/// The settings that a mesh writes. No value contains white space, and a missing value is empty.
#[derive(Default)]
pub(super) struct Config {
    pub(super) addresses: Prefixes,
    pub(super) port: String,
    /// The commands of `PostUp`, joined.
    pub(super) hooks: String,
    /// The peers by their public keys.
    pub(super) peers: NameMap<Peer>,
    /// The allowed IPs of all peers.
    pub(super) routes: Prefixes,
}

#[derive(Default)]
pub(super) struct Peer {
    pub(super) allowed: Prefixes,
    pub(super) endpoint: String,
    pub(super) keepalive: String,
    pub(super) has_preshared_key: bool,
}

impl Config {
    /// Parses a configuration. Like wg, it ignores white space and the case of names.
    pub(super) fn parse(text: &str) -> Self {
        let mut config = Self::default();
        for section in text.split("\n[") {
            let (mut key, mut peer) = (None, Peer::default());
            for line in section.lines() {
                let line = line.split('#').next().unwrap_or_default();
                let line = String::from_iter(line.split_whitespace());
                let (name, value) = line.split_once('=').unwrap_or_default();
                match &*name.to_ascii_lowercase() {
                    "address" => add(&mut config.addresses, value),
                    "listenport" => config.port = value.into(),
                    "postup" => config.hooks.push_str(value),
                    "publickey" => key = Some(value.into()),
                    "presharedkey" => peer.has_preshared_key = true,
                    "endpoint" => peer.endpoint = value.into(),
                    "persistentkeepalive" if !matches!(value, "0" | "off") => {
                        peer.keepalive = value.into();
                    }
                    "allowedips" => {
                        add(&mut peer.allowed, value);
                        add(&mut config.routes, value);
                    }
                    _ => {}
                }
            }
            if let Some(key) = key {
                config.peers.insert(key, peer);
            }
        }
        config
    }

    /// Whether a peer has another endpoint in `later`.
    pub(super) fn has_moved(&self, later: &Self) -> bool {
        self.peers.iter().any(|(key, peer)| {
            let later = later.peers.get(key);
            later.is_some_and(|later| later.endpoint != peer.endpoint)
        })
    }
}

/// Adds the networks of a list with commas, and skips anything else.
pub(super) fn add(prefixes: &mut Prefixes, list: &str) {
    for (address, length) in list.split(',').filter_map(split) {
        prefixes.add(&format!("{address}/{length}"));
    }
}

/// Whether a network consists of one address.
pub(super) fn is_host(prefix: &str) -> bool {
    split(prefix).is_some_and(|(address, length)| length == width(address))
}

/// Whether a network includes an address.
pub(super) fn includes(prefix: &str, address: IpAddr) -> bool {
    split(prefix).is_some_and(|(network, length)| {
        width(network) == width(address)
            && (bits(network) ^ bits(address)).leading_zeros() >= length
    })
}

fn split(prefix: &str) -> Option<(IpAddr, u32)> {
    let (address, length) = prefix.split_once('/').unwrap_or((prefix, ""));
    let address = address.parse().ok()?;
    Some((address, length.parse().unwrap_or(width(address))))
}
