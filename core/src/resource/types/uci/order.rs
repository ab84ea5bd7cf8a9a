//! Decides where a section belongs in its file. Order matters for firewall rules, where the first
//! match wins.

use alloc::format;
use alloc::string::String;

use super::declared::Declared;
use super::naming::Naming;
use super::path::Path;
use crate::error::{Error, Lint};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::review::finding;
use crate::resource::system::uci::{Change, Config, Section, UciFile, Wanted};
use crate::value::Text;

/// The types of section whose order matters.
pub(super) const RULES: [&str; 3] = ["rule", "redirect", "nat"];

/// The section to insert a new section before: the first of the same type that a later resource
/// declares. `None` means the end of the file, which is also used if inserting would shift a
/// section that a resource selects by position.
pub(super) fn successor(
    file: &str,
    change: &Change<'_>,
    config: &Config,
    declared: &Declared,
) -> Option<Text> {
    let Wanted::Present {
        kind: Some(kind), ..
    } = change.wanted
    else {
        return None;
    };
    if config.find(change.section).is_some() {
        return None;
    }
    let mut kept = declared.naming.borrow_mut();
    let naming = kept.take().filter(|it| it.is_of(config, declared));
    let naming = kept.insert(naming.unwrap_or_else(|| Naming::of(file, config, declared)));
    let next = naming.first_later(file, kind, config, declared)?;
    let shifted = naming.shifted(kind, next.index, config);
    shifted.is_none().then(|| next.name())
}

/// Notes whether this resource's firewall rule precedes, in the file, a rule that the manifests
/// declare earlier. Call it once in the step of each resource that is to be present.
pub(super) fn note(name: &Text, cache: &RunCache, host: &dyn Host) -> bool {
    let declared = &cache.run.sections;
    let is_first = name.starts_with("firewall.") && !declared.has_run(name);
    let Some(Ok(file)) = is_first.then(|| UciFile::read("firewall", cache, host)) else {
        return false;
    };
    let config = &*file.config;
    let Some(own) = rule_of(name, config) else {
        return false;
    };
    let mut lowest = declared.lowest.borrow_mut();
    let below = |group: &str| {
        let earlier = lowest.get(group)?;
        let rule = rule_of(earlier, config).filter(|rule| rule.index > own.index)?;
        Some((earlier.clone(), rule))
    };
    // Only the lowest rule of a group is compared, so that the time stays linear. Each rule is in
    // the group of all ports, and in that of its one port or of the rules without one.
    let group = |ports: &str| format!("{}{ports}\n", traffic(own, config));
    let (own_ports, rival_ports) = match port(own, config) {
        Some(port) => (port, &[port, "several"][..]),
        None => ("several", &["all"][..]),
    };
    let rival = rival_ports.iter().find_map(|ports| {
        let start = group(ports);
        let mut rules = lowest
            .starting_with(&start)
            .filter_map(|group| below(group));
        rules.find(|(_, rule)| contradict(own, rule, config))
    });
    let of_kind = below(&own.kind);
    let verdict = target(own, config) + protocol(own, config).unwrap_or("");
    let groups = [
        own.kind.clone(),
        group(own_ports) + &verdict,
        group("all") + &verdict,
    ];
    let groups = groups.map(|group| below(&group).is_none().then_some(group));
    for group in groups.into_iter().flatten() {
        lowest.insert(group.into(), name.clone());
    }
    let Some((earlier, _)) = rival.or(of_kind) else {
        return false;
    };
    declared
        .misplaced
        .borrow_mut()
        .insert(name.clone(), earlier);
    true
}

/// The finding for a rule that [`note`] has found, if it is still too high in the file.
pub(super) fn examine(name: &str, cache: &RunCache, host: &dyn Host) -> Option<Error> {
    let earlier = cache.run.sections.misplaced.borrow().get(name)?.clone();
    let config = &*UciFile::read("firewall", cache, host).ok()?.config;
    let own = rule_of(name, config)?;
    let other = rule_of(&earlier, config).filter(|other| other.index > own.index)?;
    let text = format!(
        "this {} is above {earlier} in /etc/config/firewall, but below it in the manifest, and \
         the first match decides. To correct the order, apply one of them once with \
         `ensure: absent`",
        own.kind
    );
    Some(finding(
        Lint::RuleOrder,
        text,
        contradict(own, other, config),
    ))
}

fn rule_of<'c>(name: &str, config: &'c Config) -> Option<&'c Section> {
    let path = Path::parse(name).filter(|path| path.option.is_none())?;
    (config.find(path.section)).filter(|section| RULES.contains(&&*section.kind))
}

/// Whether two rules decide differently about the traffic between the same zones.
fn contradict(one: &Section, other: &Section, config: &Config) -> bool {
    let is_enabled = |rule| config.flag(rule, "enabled") != Some(false);
    let may_overlap =
        |one: Option<&str>, other: Option<&str>| one.is_none() || other.is_none() || one == other;
    traffic(one, config) == traffic(other, config)
        && target(one, config) != target(other, config)
        && is_enabled(one)
        && is_enabled(other)
        && may_overlap(protocol(one, config), protocol(other, config))
        && may_overlap(port(one, config), port(other, config))
}

/// The destination port that a rule matches, if it has exactly one. A redirect rewrites that port.
fn port<'c>(rule: &Section, config: &'c Config) -> Option<&'c str> {
    match config.values(rule, "dest_port")[..] {
        [port] if rule.kind == "rule" && port.parse::<u16>().is_ok() => {
            Some(port.trim_start_matches('0'))
        }
        _ => None,
    }
}

/// The protocol of a rule, if it has exactly one.
fn protocol<'c>(rule: &Section, config: &'c Config) -> Option<&'c str> {
    match config.values(rule, "proto")[..] {
        [name @ ("tcp" | "udp" | "icmp" | "esp" | "igmp")] => Some(name),
        _ => None,
    }
}

/// The type and the zones of a rule, each in a line.
fn traffic(rule: &Section, config: &Config) -> String {
    let [source, destination] = ["src", "dest"].map(|zone| config.value(rule, zone).unwrap_or(""));
    format!("{}\n{source}\n{destination}\n", rule.kind)
}

fn target(rule: &Section, config: &Config) -> String {
    let default = if rule.kind == "redirect" { "DNAT" } else { "" };
    config
        .value(rule, "target")
        .unwrap_or(default)
        .to_ascii_uppercase()
}
