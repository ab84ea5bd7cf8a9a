//! The resources that put changed files to use: services, and OpenWrt's `reload_config`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::list::{List, Properties};
use crate::collect::CollectSmall;
use crate::resource::capture::snapshot::Snapshot;
use crate::text::wildcard;

/// The services and commands that follow the `earlier` resources.
pub(super) fn lists(snapshot: &Snapshot, earlier: &[List]) -> [List; 2] {
    let mut services = List::new("service");
    // Unlike `reload_config`, the firewall's service fails if nft refuses the rules.
    let rules = references("/etc/config/firewall", earlier);
    if snapshot.has_firewall && !rules.is_empty() && !snapshot.services.contains_key(FIREWALL) {
        let properties = Properties::default()
            .text("ensure", "unmanaged")
            .text("on_change", "reload");
        services.add(FIREWALL, properties.texts("subscribe", &rules));
    }
    let all_paths = references("*", earlier);
    for (name, service) in snapshot.services.iter() {
        let reloads = snapshot.has_firewall && &**name == FIREWALL;
        let properties = Properties::default()
            .text("ensure", &service.ensure)
            .value("enable", service.enable)
            .value("mask", service.mask)
            .value("on_change", reloads.then_some("reload"));
        services.add(name, properties.texts("subscribe", &all_paths));
    }
    [services, commands(snapshot, earlier)]
}

fn commands(snapshot: &Snapshot, earlier: &[List]) -> List {
    let mut commands = List::new("exec");
    let settings = references("/etc/config/*", earlier);
    if snapshot.is_openwrt && !settings.is_empty() {
        let properties = Properties::default()
            .value("refreshonly", Some(true))
            .texts("subscribe", &settings)
            .unless("lookup('facts.offline', false)");
        commands.add("reload_config", properties);
    }
    commands
}

/// `file#PATTERN` and `link#PATTERN`, each only if it matches a resource.
fn references(pattern: &str, lists: &[List]) -> Vec<String> {
    let matches = |kind: &&str| {
        let mut names = lists
            .iter()
            .filter(|list| list.kind == *kind)
            .flat_map(List::names);
        names.any(|name| wildcard::matches(pattern, name))
    };
    let kinds = ["file", "link"].into_iter().filter(matches);
    kinds
        .map(|kind| format!("{kind}#{pattern}"))
        .collect_small()
}

const FIREWALL: &str = "firewall";
