//! Makes the running interface `mesh0` follow the WireGuard file of a mesh, without a restart.
//!
//! This is part of the step of that file, and not a composed `exec`: a command would need a shell,
//! and would make some trials irreversible. `plan` decides what changes, and `config` parses.
//!
//! Before the file is replaced, its content is added to [`BACKLOG`]. The backlog is removed once
//! the interface has been seen to follow, so the next run finishes what this one could not.

mod config;
pub(crate) mod drop_in;
mod plan;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use self::config::{Config, Prefixes};
use self::plan::{Live, Plan, SET_PORT};
use crate::error::{Error, Result};
use crate::host::{Attributes, Command, Content, Host};
use crate::parts;
use crate::resource::Common;
use crate::resource::system::command;
use crate::resource::system::optional::{exists, read_optional};
use crate::roster::wireguard::{self, ALIAS, PATH};
use crate::value::Text;

/// The versions of the file that the interface may still have.
pub(crate) struct Tunnel {
    /// The versions, each followed by a NUL.
    backlog: String,
    /// What the user must be told.
    pub(crate) warnings: Vec<String>,
}

impl Tunnel {
    /// The reference to the resource that writes the file.
    pub(crate) const REFERENCE: &str = wireguard::REFERENCE;

    /// The interface that follows `resource`, if that writes the file.
    pub(crate) fn of(resource: &Common, host: &dyn Host) -> Option<Self> {
        let is_own = resource.alias.as_deref() == Some(ALIAS) && &*resource.name == PATH;
        is_own.then(|| Self::open(host))?
    }

    /// Reads the backlog. `None` if the network belongs to another system.
    pub(crate) fn open(host: &dyn Host) -> Option<Self> {
        (!host.is_in_chroot()).then(|| Self {
            // An unreadable backlog belongs to root, and another user cannot change the interface.
            backlog: read(BACKLOG, host).unwrap_or_default(),
            warnings: Vec::new(),
        })
    }

    /// Adds the file to the backlog in memory. A missing file adds nothing: the interface was not
    /// made from it.
    pub(crate) fn remember(&mut self, host: &dyn Host) {
        let text = read(PATH, host).unwrap_or_default();
        if !text.is_empty() && !self.backlog.split('\0').any(|version| version == text) {
            self.backlog.extend([&*text, "\0"]);
        }
    }

    /// Stores the backlog with the present file. Call it before the file changes.
    pub(crate) fn save(&mut self, host: &mut dyn Host) {
        self.remember(host);
        if !self.backlog.is_empty() {
            // Ignore errors: this run has the backlog in memory, and a later one warns of the peers
            // that it does not know.
            let content = Content::Bytes(self.backlog.as_bytes());
            let _ = host.write(BACKLOG, content, &Attributes::of_mode(0o600));
        }
    }

    /// For a dry run: whether the interface would change if the file had the content `text`.
    pub(crate) fn check_preconditions(&mut self, text: &str, host: &dyn Host) -> Result<bool> {
        let Some(live) = self.look(host)?.filter(|_| CAN_FOLLOW) else {
            return Ok(false);
        };
        let (new, mut changes) = (Config::parse(text), false);
        for old in self.backlog.clone().split_terminator('\0') {
            changes |= self.plan(&Config::parse(old), &new, &live, host) != Plan::default();
        }
        if !changes && self.warnings.is_empty() {
            self.compare_peers(&new, &live.config);
        }
        self.compare_address(&new, host);
        Ok(changes)
    }

    /// Brings the interface up to date with the file. Returns whether it has changed.
    ///
    /// # Errors
    /// If the peers are not as wanted afterwards.
    pub(crate) fn follow(&mut self, host: &mut dyn Host) -> Result<bool> {
        let (text, mut has_changed) = (read(PATH, host)?, false);
        let (new, backlog) = (Config::parse(&text), self.backlog.clone());
        let mut live = if text.is_empty() {
            None
        } else {
            self.look(host)?.filter(|_| CAN_FOLLOW)
        };
        for old in backlog.split_terminator('\0').map(Config::parse) {
            let Some(before) = live else { break };
            let plan = self.plan(&old, &new, &before, host);
            self.carry_out(&plan, &before.config.port, host)?;
            enable_forwarding(&old, &new, host).unwrap_or_else(|error| self.postpone(&error));
            live = self.look(host)?;
            let Some(after) = &live else { break };
            let left = self.plan(&old, &new, after, host);
            if let Some(line) = left.access.first() {
                return Err(Error::invalid(format!("`{line}` has had no effect")));
            }
            // An endpoint with a name stays in the plan, since wg shows only its address.
            has_changed |= plan.len() > left.len() || before.config.has_moved(&after.config);
        }
        let is_done = self.warnings.is_empty();
        if is_done && !backlog.is_empty() && exists(BACKLOG, host)? {
            host.remove(BACKLOG)?;
        }
        let Some(live) = live else {
            return Ok(false);
        };
        if is_done {
            self.compare_peers(&new, &live.config);
        }
        self.compare_address(&new, host);
        Ok(has_changed)
    }

    /// The running interface. `None` if it does not exist, or is unreadable and needs no update.
    fn look(&mut self, host: &dyn Host) -> Result<Option<Live>> {
        let has_wg = CAN_FOLLOW && command::locate("wg", host).is_some();
        let asked = has_wg.then(|| ask("wg showconf mesh0", host));
        let Some(Ok(shown)) = asked else {
            if !self.backlog.is_empty() && exists("/proc/sys/net/ipv4/conf/mesh0", host)? {
                asked.transpose()?;
                self.warn(String::from(if CAN_FOLLOW {
                    "the running interface mesh0 keeps its old peers, since wg is not installed"
                } else {
                    "this reduced ccm cannot update the running interface mesh0: restart it"
                }));
            }
            return Ok(None);
        };
        let (config, mut routes) = (Config::parse(&shown), Prefixes::default());
        if !self.backlog.is_empty() {
            let ipv4 = ask("ip -4 route show dev mesh0", host);
            let mut table = ipv4
                .inspect_err(|error| self.postpone(error))
                .unwrap_or_default();
            // Ignore errors: the kernel may lack IPv6.
            table.extend(ask("ip -6 route show dev mesh0", host));
            for line in table.lines() {
                config::add(&mut routes, line.split(' ').next().unwrap_or_default());
            }
        }
        Ok(Some(Live { config, routes }))
    }

    /// Plans the change from `old`, but for what would cut the connection that carries the run.
    fn plan(&mut self, old: &Config, new: &Config, live: &Live, host: &dyn Host) -> Plan {
        let client = host.login_address();
        let plan = Plan::of(old, new, live, client);
        if let Some(client) = client
            && plan != Plan::of(old, new, live, None)
        {
            self.warn(format!(
                "mesh0 keeps its old peer and route for {client}, since this run is connected from \
                 there: repeat the run from elsewhere, or {RESTART}"
            ));
        }
        plan
    }

    fn carry_out(&mut self, plan: &Plan, port: &str, host: &mut dyn Host) -> Result<()> {
        for line in &plan.access {
            run(line, host)?;
        }
        for line in &plan.paths {
            if let Err(error) = run(line, host) {
                self.postpone(&error);
                // wireguard-go closes the old port before it finds that the new one is in use.
                if line.starts_with(SET_PORT) && !port.is_empty() {
                    run(&[SET_PORT, port].concat(), host)?;
                }
            }
        }
        Ok(())
    }

    /// Warns of peers that differ from the file, as ccm 0.5.0 has left them. They are not changed,
    /// since somebody may have added or removed them on purpose.
    fn compare_peers(&mut self, file: &Config, live: &Config) {
        for (key, peer) in live.peers.iter() {
            if file.peers.get(key).is_none()
                && !peer.has_preshared_key
                && let Some(address) = peer.allowed.iter().next()
                && peer.allowed.iter().all(|prefix| config::is_host(prefix))
            {
                self.warnings.push(format!(
                    "mesh0 accepts {address} from a peer that the record lacks: if that machine \
                     has left, run `wg set mesh0 peer {key} remove`"
                ));
            }
        }
        for (key, peer) in file.peers.iter() {
            let allowed = live.peers.get(key).map(|peer| &peer.allowed);
            let is_missing = |prefix: &&Text| allowed.is_none_or(|all| !all.contains(prefix));
            if let Some(address) = peer.allowed.iter().find(is_missing) {
                let text = format!("mesh0 lacks {address} of the peer {key}: {RESTART}");
                return self.warnings.push(text);
            }
        }
    }

    /// Warns of a new address. Replacing the old one would end the machine's connections.
    fn compare_address(&mut self, file: &Config, host: &dyn Host) {
        let Ok(shown) = ask("ip address show dev mesh0", host) else {
            return;
        };
        let mut addresses = Prefixes::default();
        for word in shown.split_whitespace() {
            config::add(&mut addresses, word.split('/').next().unwrap_or_default());
        }
        for address in file.addresses.iter() {
            if config::is_host(address) && !addresses.contains(address) {
                self.warnings
                    .push(format!("mesh0 lacks its new address {address}: {RESTART}"));
            }
        }
    }

    fn postpone(&mut self, error: &Error) {
        self.warn(format!("the next run tries again to update mesh0: {error}"));
    }

    /// Adds a warning, unless it was given already.
    fn warn(&mut self, text: String) {
        if !self
            .warnings
            .iter()
            .take(REPEATS)
            .any(|known| *known == text)
        {
            self.warnings.push(text);
        }
    }
}

/// Does what the `PostUp` of a new hub would. A former hub keeps forwarding, as after a restart.
fn enable_forwarding(old: &Config, new: &Config, host: &mut dyn Host) -> Result<()> {
    for name in ["net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding"] {
        let path = format!("/proc/sys/{}", name.replace('.', "/"));
        // The hook of ccm 0.6.0 lacks `|| true`, and has had no effect under AppArmor.
        let hooks = [format!("{name}=1"), format!("{name}=1||true")];
        let is_new = |hook: &String| new.hooks.contains(&**hook) && !old.hooks.contains(&**hook);
        if hooks.iter().any(is_new) && read(&path, host)? == "0\n" {
            host.write(&path, Content::Bytes(b"1\n"), &Attributes::default())?;
        }
    }
    Ok(())
}

/// The text of a file; empty if it does not exist.
fn read(path: &str, host: &dyn Host) -> Result<String> {
    let bytes = read_optional(path, LARGEST as u64, host)?.unwrap_or_default();
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

fn ask(line: &str, host: &dyn Host) -> Result<String> {
    let command = command_of(line, host);
    let output = host.ask(&command).map(|mut output| {
        // The output has the private key, which an error must not quote.
        if output.code != 0 {
            output.stdout.clear();
        }
        output
    });
    Ok(String::from_utf8_lossy(&command::judge(&command, output)?.stdout).into_owned())
}

fn run(line: &str, host: &mut dyn Host) -> Result<()> {
    let command = command_of(line, host);
    let output = command::judge(&command, host.run(&command));
    output
        .map(drop)
        .map_err(|error| error.doing(format!("running `{line}`")))
}

fn command_of(line: &str, host: &dyn Host) -> Command {
    let mut words = line.split(' ').map(String::from);
    let program = words.next().unwrap_or_default();
    let mut environment = command::environment(host);
    // By default, wg waits about a minute for each name while DNS is down.
    environment.push("WG_ENDPOINT_RESOLUTION_RETRIES=0".into());
    Command {
        program: command::locate(&program, host).unwrap_or(program),
        arguments: words.collect(),
        environment,
        timeout: Some(Duration::from_secs(120)),
        keep: LARGEST,
        ..Command::default()
    }
}

/// The backlog is in RAM, since a boot makes the interface from the present file.
const BACKLOG: &str = "/var/run/ccm-wireguard";
/// How many warnings are searched for a repetition, which keeps the time linear.
const REPEATS: usize = 16;
const LARGEST: usize = 64 << 20;
const RESTART: &str = "restart wg-quick@mesh0";
/// A build that cannot get the manifest of a mesh in any of the usual ways only warns.
const CAN_FOLLOW: bool = parts::has("mesh") || parts::has("agent") || parts::has("bundle");
