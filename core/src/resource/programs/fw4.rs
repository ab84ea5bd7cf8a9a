//! What a reload of OpenWrt's firewall does not remove. fw4 replaces the rules, but keeps the entries
//! of sets, and the sets and chains of included files. Only a restart drops them: nft cannot
//! delete an entry that it has merged with its neighbour. A restart also empties the sets that
//! other programs fill, so a reload stays where nothing was removed.
//!
//! The change and the refresh may be in different runs. So the items that the kernel may have are
//! kept in [`RECORD`], from before the first change until the files have all of them again.

use alloc::format;
use alloc::string::String;

use crate::error::Result;
use crate::host::Host;
use crate::resource::system::layout::Settings;
use crate::resource::system::{acting, boot, command, text_file, uci};
use crate::resource::types::service::Services;
use crate::resource::{Ready, RunCache, access};
use crate::value::NameSet;

/// The name of the service.
pub(crate) const SERVICE: &str = "firewall";

/// Follows the commands of a run or an undo, which may reload the firewall without its service.
#[derive(Debug)]
pub(crate) struct Loaded {
    has_reloaded: bool,
}

impl Loaded {
    /// Call this before a change. `None` unless this is a running OpenWrt with fw4.
    pub(crate) fn watch(cache: &RunCache, host: &mut dyn Host) -> Option<Self> {
        if cache.layout(host).ok()?.settings != Settings::Uci || host.is_in_chroot() {
            return None;
        }
        host.find("fw4")?;
        note_load(false, host);
        Some(Self {
            has_reloaded: false,
        })
    }

    pub(crate) fn note_command(&mut self, line: &str, host: &mut dyn Host) {
        for command in acting::commands(line) {
            let has = |wanted| acting::words(&command).any(|word| word == wanted);
            let is_named = has(SERVICE) || has("fw4");
            if is_named && ["restart", "stop", "reload-sets"].into_iter().any(has) {
                note_load(true, host);
            }
            self.has_reloaded |= reloads(&command);
        }
    }

    /// Restarts a running firewall if a command has only reloaded it, and so has kept what was removed.
    ///
    /// # Errors
    /// When the restart fails.
    pub(crate) fn finish(self, host: &mut dyn Host) -> Result<()> {
        if keeps_removed(host) && !boot::is_before_network(host) {
            if !self.has_reloaded {
                return Ok(());
            }
            if Services::runs(SERVICE, host) == Some(true) {
                command::run(&["/etc/init.d/firewall", "restart"], host)
                    .map_err(|error| error.doing("removing old entries from the firewall"))?;
            }
        }
        // A record that stays costs at most a needless restart.
        let _ = host.remove(RECORD);
        Ok(())
    }
}

/// Whether a resource is a command that reloads the firewall.
pub(crate) fn can_reload(resource: &Ready) -> bool {
    access::command_line(resource).is_some_and(reloads)
}

fn reloads(command: &str) -> bool {
    let has = |part| command.contains(part);
    has("reload_config")
        || ((has(SERVICE) || has("fw4")) && (has(" reload") || has("config.change")))
}

/// Whether a reload would keep something that the files no longer have.
pub(crate) fn keeps_removed(host: &dyn Host) -> bool {
    let loaded = recorded(host);
    !loaded.is_empty() && {
        let now = items(host);
        loaded.iter().any(|item| !now.contains(item))
    }
}

/// Notes that the firewall has read its files. Unless it has started `anew`, it keeps older items.
pub(crate) fn note_load(anew: bool, host: &mut dyn Host) {
    let (old, mut all) = (recorded(host), items(host));
    if !anew {
        old.iter().for_each(|item| all.add(item));
    }
    if host.find("fw4").is_some() && !all.iter().eq(old.iter()) {
        let text: String = all.iter().flat_map(|item| [&**item, "\n"]).collect();
        // A system that cannot write to RAM cannot reload its firewall either.
        let _ = host.write_state(RECORD, text.as_bytes());
    }
}

fn recorded(host: &dyn Host) -> NameSet {
    let record = text_file::read(RECORD, host).unwrap_or_default();
    String::from_utf8_lossy(&record)
        .lines()
        .map(Into::into)
        .collect()
}

/// The entries of all sets, and the digests of the files that fill sets or are included.
fn items(host: &dyn Host) -> NameSet {
    let mut items = NameSet::default();
    let file = |path: &str| format!("{path} {}", host.digest(path).unwrap_or_default());
    for folder in INCLUDES {
        for name in host.list(folder).unwrap_or_default() {
            if name.ends_with(".nft") {
                items.add(&file(&format!("{folder}/{name}")));
            }
        }
    }
    let text = text_file::read(&uci::path(SERVICE), host).unwrap_or_default();
    let config = uci::parse(&text).unwrap_or_default();
    let enabled = |kind: &'static str| {
        let own = config
            .sections
            .iter()
            .filter(move |section| section.kind == kind);
        own.filter(|section| config.flag(section, "enabled") != Some(false))
    };
    for include in enabled("include") {
        let option = |name| config.value(include, name).unwrap_or_default();
        if option("type").starts_with("nft") && !option("position").starts_with("chain") {
            items.add(&file(option("path")));
        }
    }
    for set in enabled("ipset") {
        let name = config.value(set, "name").unwrap_or_default();
        for entry in config
            .values(set, "entry")
            .iter()
            .flat_map(|entry| entry.lines())
        {
            items.add(&format!("{name} {entry}"));
        }
        if let Some(path) = config.value(set, "loadfile") {
            items.add(&format!("{name} {}", file(path)));
        }
    }
    items
}

/// The files that fw4 includes within a chain are left out: they have only rules.
const INCLUDES: [&str; 5] = [
    "/etc/nftables.d",
    "/usr/share/nftables.d/ruleset-pre",
    "/usr/share/nftables.d/table-pre",
    "/usr/share/nftables.d/table-post",
    "/usr/share/nftables.d/ruleset-post",
];
/// One item in each line.
const RECORD: &str = "/var/run/ccm-firewall";
