//! Decides where a section belongs in its file. Order matters for firewall rules, where the first
//! match wins.
//!
//! [`successor`] places a new section. An existing rule is never moved: [`note`] finds one that is
//! too high in the file, and [`examine`] reports it if that still holds at the end of the run.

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
use crate::value::{NameMap, Text};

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
    let mut cache = declared.naming.borrow_mut();
    cache.take_if(|naming| !naming.is_of(config, declared));
    let naming = cache.get_or_insert_with(|| Naming::of(file, config, declared));
    let next = naming.first_later(file, kind, config, declared)?;
    let shifted = naming.shifted(kind, next.index, config);
    shifted.is_none().then(|| next.name())
}

/// Notes whether this resource's firewall rule precedes, in the file, a rule that the manifests
/// declare earlier. Call it once in the step of each resource that is to be present.
pub(super) fn note(name: &Text, cache: &RunCache, host: &dyn Host) -> bool {
    let declared = &cache.run.sections;
    if !name.starts_with("firewall.") || declared.has_run(name) {
        return false;
    }
    let Ok(file) = UciFile::read("firewall", cache, host) else {
        return false;
    };
    let Some(own) = rule_of(name, &file.config) else {
        return false;
    };
    let mut groups = Groups {
        lowest: &mut declared.lowest.borrow_mut(),
        config: &file.config,
        own,
    };
    // Prefer a rule that decides differently, since that makes the finding an error.
    let earlier = (groups.contradicting()).or_else(|| Some(groups.below(&own.kind)?.name));
    groups.join(name);
    let Some(earlier) = earlier else {
        return false;
    };
    (declared.misplaced.borrow_mut()).insert(name.clone(), earlier);
    true
}

/// Compares one rule with the rules that the manifests declare earlier.
///
/// To keep the time linear, similar rules form a group, and only a group's lowest rule in the file
/// is compared. Each rule is in three groups: that of its type, that of its zones and verdict, and
/// that of its zones, port and verdict.
struct Groups<'a> {
    /// The resource of the lowest rule, by the key of its group.
    lowest: &'a mut NameMap<Text>,
    config: &'a Config,
    own: &'a Section,
}

/// A rule that is declared earlier than the current one, but is below it in the file.
struct Below<'a> {
    name: Text,
    rule: &'a Section,
}

impl<'a> Groups<'a> {
    /// In a key, stands for any port.
    const ALL_PORTS: &'static str = "all";
    /// In a key, stands for the ports of a rule that does not have exactly one.
    const SEVERAL_PORTS: &'static str = "several";

    /// The lowest rule of a group, if it is below this rule.
    fn below(&self, key: &str) -> Option<Below<'a>> {
        let name = self.lowest.get(key)?.clone();
        let rule = rule_of(&name, self.config)?;
        (rule.index > self.own.index).then_some(Below { name, rule })
    }

    /// The resource of a rule below this one that decides differently about the same traffic.
    fn contradicting(&self) -> Option<Text> {
        let overlapping = match port(self.own, self.config) {
            Some(port) => &[port, Self::SEVERAL_PORTS][..],
            None => &[Self::ALL_PORTS][..],
        };
        overlapping.iter().find_map(|ports| {
            let prefix = self.prefix(ports);
            let mut rules = (self.lowest.starting_with(&prefix)).filter_map(|key| self.below(key));
            let found = rules.find(|below| contradict(self.own, below.rule, self.config))?;
            Some(found.name)
        })
    }

    /// Makes this rule, of the resource `name`, the lowest of its groups, unless they have a lower.
    fn join(&mut self, name: &Text) {
        let (own, config) = (self.own, self.config);
        let verdict = target(own, config) + protocol(own, config).unwrap_or("");
        let ports = port(own, config).unwrap_or(Self::SEVERAL_PORTS);
        for key in [
            own.kind.clone(),
            self.prefix(ports) + &verdict,
            self.prefix(Self::ALL_PORTS) + &verdict,
        ] {
            if self.below(&key).is_none() {
                self.lowest.insert(key.into(), name.clone());
            }
        }
    }

    /// The start of the keys of the groups that have the zones of this rule, and these `ports`.
    fn prefix(&self, ports: &str) -> String {
        format!("{}{ports}\n", traffic(self.own, self.config))
    }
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
    let is_harmful = contradict(own, other, config);
    Some(finding(Lint::RuleOrder, text, is_harmful))
}

/// The firewall rule that the resource `name` manages as a whole section.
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

/// What a rule does with its traffic, such as `ACCEPT`.
fn target(rule: &Section, config: &Config) -> String {
    let default = if rule.kind == "redirect" { "DNAT" } else { "" };
    config
        .value(rule, "target")
        .unwrap_or(default)
        .to_ascii_uppercase()
}
