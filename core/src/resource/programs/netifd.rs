//! What a reload of OpenWrt's network does not reach. netifd reads its protocols only at its start,
//! and the peers of a WireGuard interface only when the interface comes up.
//!
//! The files are compared, so it does not matter which type of resource has changed them. A new
//! protocol is only reported, since a restart takes all interfaces down. Changed peers get an `ifup`
//! after a reload: `wg set` would leave a new peer without netifd's routes.
//!
//! The change, the reload and the `ifup` may be in different runs. So digests of the peers that are
//! in use are kept in [`RECORD`] from before the first change until the files agree with them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Lint, Result};
use crate::host::Host;
use crate::resource::access::{self, command_line};
use crate::resource::review::{Caused, finding};
use crate::resource::system::layout::Settings;
use crate::resource::system::optional::exists;
use crate::resource::system::uci::{self, Config, Section};
use crate::resource::system::{acting, boot, command, text_file};
use crate::resource::undo::Step;
use crate::resource::{Deltas, Ready, RunCache, short_digest};
use crate::value::{NameMap, Value};

/// What netifd is assumed to have read.
#[derive(Debug)]
pub(crate) struct Loaded {
    /// The files in [`PROTOCOLS`] that need no finding.
    protocols: Vec<String>,
    /// The other files there, each with the number of the resource that has brought it.
    new_protocols: NameMap<usize>,
    /// The digest of the peers of each WireGuard interface. It is empty if they are unknown.
    peers: NameMap<String>,
    has_reloaded: bool,
}

/// Whether a resource reloads the network when it is refreshed.
pub(crate) fn can_reload(resource: &Ready) -> bool {
    is_service(resource) || command_line(resource).is_some_and(reloads)
}

impl Loaded {
    /// Call this before a change. `None` unless this is a running OpenWrt.
    pub(crate) fn watch(cache: &RunCache, host: &mut dyn Host) -> Option<Self> {
        if cache.layout(host).ok()?.settings != Settings::Uci || host.is_in_chroot() {
            return None;
        }
        let mut loaded = Self::read(host);
        let record = text_file::read(RECORD, host).unwrap_or_default();
        for line in String::from_utf8_lossy(&record).lines() {
            match line.split_once(' ') {
                // Somebody may have run `ifup` since then, so neither list is certain.
                Some((name, old)) if loaded.peers.get(name).is_none_or(|now| now != old) => {
                    loaded.peers.insert(name.into(), String::new());
                }
                _ => loaded.has_reloaded |= line == RELOADED,
            }
        }
        loaded.save(host);
        Some(loaded)
    }

    /// As [`Loaded::watch`], but only if an earlier run has left its `ifup` undone.
    pub(crate) fn resume(cache: &RunCache, host: &mut dyn Host) -> Option<Self> {
        let record = text_file::read(RECORD, host).ok()?;
        (record.starts_with(RELOADED.as_bytes())).then(|| Self::watch(cache, host))?
    }

    fn read(host: &dyn Host) -> Self {
        Self {
            protocols: host.list(PROTOCOLS).unwrap_or_default(),
            new_protocols: NameMap::default(),
            peers: current_peers(host),
            has_reloaded: false,
        }
    }

    /// Errors are ignored, since only a later run needs the record.
    fn save(&self, host: &mut dyn Host) {
        let mut text = String::from(if self.has_reloaded { RELOADED } else { "" });
        for (name, digest) in self.peers.iter() {
            text.extend(["\n", name, " ", digest]);
        }
        if !self.peers.is_empty() {
            let _ = host.write_state(RECORD, text.as_bytes());
        }
    }

    /// Returns whether the resource has brought a new protocol.
    pub(crate) fn note_change(
        &mut self,
        resource: &Ready,
        deltas: &Deltas,
        number: usize,
        host: &mut dyn Host,
    ) -> bool {
        if let Some(line) = command_line(resource) {
            self.note_command(line, host);
        } else if is_service(resource) {
            for delta in &deltas.0 {
                self.note_command(&format!("network {}", delta.action), host);
            }
        }
        let count = self.new_protocols.len();
        for file in host.list(PROTOCOLS).unwrap_or_default() {
            if self.protocols.contains(&file) || self.new_protocols.contains_key(&file) {
                continue;
            }
            if resource.common.allowed.has(Lint::NewProtocol) {
                self.protocols.push(file);
            } else {
                self.new_protocols.insert(file.into(), number);
            }
        }
        self.new_protocols.len() > count
    }

    /// Notes a step that an undo has taken after it restored the files.
    pub(crate) fn note_step(&mut self, step: &Step, host: &mut dyn Host) {
        match step {
            Step::Refresh(command) => self.note_command(&command.line(), host),
            Step::Service(before) if before.name == "network" && before.acts() => {
                let verb = if before.reloads { "reload" } else { "restart" };
                self.note_command(&format!("network {verb}"), host);
            }
            _ => {}
        }
    }

    /// Notes a reload or restart of the network, or of an interface.
    fn note_command(&mut self, line: &str, host: &mut dyn Host) {
        for command in acting::commands(line) {
            let has = |wanted: &str| acting::words(&command).any(|word| word == wanted);
            if has("network") && ["restart", "start", "stop"].into_iter().any(has) {
                *self = Self::read(host);
            } else if command.contains("network.interface.") || RESTARTS.into_iter().any(has) {
                for (name, now) in current_peers(host).iter() {
                    let is_named = has(name) || has("-a") || command.contains('$');
                    let is_called = has(&format!("network.interface.{name}")) && has("down");
                    if is_called || (is_named && RESTARTS.into_iter().any(has)) {
                        self.peers.insert(name.clone(), now.clone());
                    }
                }
            }
            if reloads(&command) {
                self.note_reload(host);
            }
        }
    }

    pub(crate) fn note_reload(&mut self, host: &mut dyn Host) {
        // A new interface reads its peers when the reload brings it up.
        for (name, now) in current_peers(host).iter() {
            if !self.peers.contains_key(name) {
                self.peers.insert(name.clone(), now.clone());
            }
        }
        self.has_reloaded = true;
        self.save(host);
    }

    pub(crate) fn findings(&self, host: &dyn Host) -> Vec<Caused> {
        if self.new_protocols.is_empty() || boot::is_before_network(host) {
            return Vec::new();
        }
        let config = config(host).unwrap_or_default();
        let examine = |(file, number): (&_, &usize)| {
            let path = format!("{PROTOCOLS}/{file}");
            let script = host.read(&path, LARGEST_SCRIPT).ok()?;
            let text = format!(
                "{path} is new, and only a restart of the network loads it: let the command \
                 `/etc/init.d/network restart` subscribe to its package, and run it once now"
            );
            let is_used = is_used(file, &String::from_utf8_lossy(&script), &config);
            Some((*number, finding(Lint::NewProtocol, text, is_used)))
        };
        let all = self
            .new_protocols
            .iter()
            .map(|(file, number)| (&**file, number));
        all.filter_map(examine).collect()
    }

    /// After a reload, runs `ifup` for each interface whose peers have changed.
    ///
    /// # Errors
    /// When `ifup` fails. The next run tries again.
    pub(crate) fn renew_peers(mut self, host: &mut dyn Host) -> Result<()> {
        let Some(config) = config(host).filter(|_| !self.peers.is_empty()) else {
            return Ok(());
        };
        let (now, mut result, mut is_left) = (peers(&config), Ok(()), false);
        for (name, loaded) in self.peers.clone().iter() {
            if now.get(name) == Some(loaded) || boot::is_before_network(host) {
                continue;
            }
            let Some(now) = now.get(name).filter(|_| self.has_reloaded) else {
                is_left |= !self.has_reloaded;
                continue;
            };
            if !stays_down(name, &config, host)
                && let Err(error) = command::run(&["ifup", name], host)
            {
                (result, is_left) = (
                    Err(error.doing(format!("putting the peers of {name} to use"))),
                    true,
                );
            } else {
                self.peers.insert(name.clone(), now.clone());
            }
        }
        if is_left {
            self.save(host);
        } else {
            // A record that stays costs at most a needless `ifup`.
            let _ = host.remove(RECORD);
        }
        result
    }
}

fn is_service(resource: &Ready) -> bool {
    resource.kind.interaction.restarts && &*resource.common.name == "network"
}

fn reloads(command: &str) -> bool {
    let has = |part| command.contains(part);
    has("reload_config")
        || (has("config.change") && has("network"))
        || ((has("network") || has("ifup"))
            && access::read_by(command) & access::of_file(&uci::path("network")) != 0)
}

fn config(host: &dyn Host) -> Option<Config> {
    uci::parse(&text_file::read(&uci::path("network"), host).ok()?).ok()
}

fn interfaces(config: &Config) -> impl Iterator<Item = &Section> {
    (config.sections.iter()).filter(|section| section.kind == "interface")
}

fn is_disabled(interface: &Section, config: &Config) -> bool {
    config.flag(interface, "disabled") == Some(true)
}

/// An interface with `auto 0` is renewed only if somebody has brought it up.
fn stays_down(name: &str, config: &Config, host: &dyn Host) -> bool {
    let is_up = || matches!(exists(&format!("/sys/class/net/{name}"), host), Ok(true));
    config
        .find(uci::Selector::Named(name))
        .is_none_or(|interface| {
            is_disabled(interface, config)
                || (config.flag(interface, "auto") == Some(false) && !is_up())
        })
}

/// Whether an interface has a protocol of this script. One script can add several, as `ppp.sh` does.
fn is_used(file: &str, script: &str, config: &Config) -> bool {
    let after_calls = script.split("add_protocol ").skip(1);
    let added = after_calls.filter_map(|rest| rest.split([' ', '\n', ';']).next());
    let mut names = added
        .map(|name| name.trim_matches(['"', '\'']))
        .chain(file.strip_suffix(".sh"));
    names.any(|name| {
        interfaces(config).any(|interface| {
            config.value(interface, "proto") == Some(name) && !is_disabled(interface, config)
        })
    })
}

fn current_peers(host: &dyn Host) -> NameMap<String> {
    config(host).as_ref().map(peers).unwrap_or_default()
}

/// The digest of the settings of all peers, for each WireGuard interface.
fn peers(config: &Config) -> NameMap<String> {
    let mut peers = NameMap::<String>::default();
    for interface in interfaces(config) {
        if config.value(interface, "proto") == Some("wireguard") {
            peers.or_default(&interface.name());
        }
    }
    for section in &config.sections {
        let interface = section.kind.strip_prefix("wireguard_");
        if let Some(settings) = interface.and_then(|name| peers.get_mut(name)) {
            for option in config.options(section) {
                // WireGuard never sees the description.
                if option != "description" {
                    settings.extend([option, " ", &config.values(section, option).join(" "), "\n"]);
                }
            }
        }
    }
    for settings in peers.values_mut() {
        *settings = short_digest(&[Value::from(&**settings)]);
    }
    peers
}

/// The words of a command that makes an interface read its peers.
const RESTARTS: [&str; 4] = ["ifup", "ifdown", "syncconf", "setconf"];
const PROTOCOLS: &str = "/lib/netifd/proto";
const LARGEST_SCRIPT: u64 = 1 << 20;
/// A first line that is [`RELOADED`] or empty, and then a name and a digest in each line.
const RECORD: &str = "/var/run/ccm-peers";
const RELOADED: &str = "reloaded";
