//! The resources that put changed files to use: services, and OpenWrt's events.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::list::{List, Properties};
use crate::resource::capture::answer::RELOADED;
use crate::resource::capture::snapshot::Snapshot;
use crate::resource::system::uci;
use crate::text::wildcard;

/// The services and commands that follow the `earlier` resources.
pub(super) fn lists(snapshot: &Snapshot, earlier: &[List]) -> [List; 2] {
    let mut services = List::new("service");
    // Unlike an event, a service waits for its reload, and fails if its daemon dies.
    for (name, files) in RELOADED {
        let settings = files
            .iter()
            .flat_map(|file| references(&uci::path(file), earlier));
        let settings: Vec<String> = settings.collect();
        let is_named = snapshot.services.contains_key(name);
        if snapshot.reloaded.contains(name) && !settings.is_empty() && !is_named {
            let properties = Properties::default()
                .text("ensure", "unmanaged")
                .text("on_change", "reload");
            services.add(name, properties.texts("subscribe", &settings));
        }
    }
    let all_paths = references("*", earlier);
    for (name, service) in snapshot.services.iter() {
        let reloads = &**name == "firewall" && snapshot.reloaded.contains(name);
        let properties = Properties::default()
            .text("ensure", &service.ensure)
            .value("enable", service.enable)
            .value("mask", service.mask)
            .value("on_change", reloads.then_some("reload"));
        services.add(name, properties.texts("subscribe", &all_paths));
    }
    [services, events(snapshot, earlier)]
}

/// An event for each file of OpenWrt's settings. It reaches all other services that read the file,
/// such as odhcpd, and a daemon that a wrong file has killed.
fn events(snapshot: &Snapshot, earlier: &[List]) -> List {
    let defaults = Properties::default()
        .value("refreshonly", Some(true))
        .unless("lookup('facts.offline', false)");
    let mut events = List::with_defaults("exec", defaults);
    for list in earlier.iter().filter(|_| snapshot.is_openwrt) {
        for path in list
            .names()
            .filter(|path| !snapshot.directories.contains_key(path))
        {
            let file = path.strip_prefix("/etc/config/");
            if let Some(file) = file.filter(|file| uci::is_name(file)) {
                let properties = Properties::default()
                    .text("command", &uci::change_event(file))
                    .texts("subscribe", [format!("{}#{path}", list.kind)]);
                events.add(&format!("reload {file}"), properties);
            }
        }
    }
    events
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
    kinds.map(|kind| format!("{kind}#{pattern}")).collect()
}
