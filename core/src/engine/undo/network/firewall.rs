//! Saves the firewall table by table, and loads the tables that differ.
//!
//! The kernel says which tables it has, so a program is only needed for a table that exists.
//! `nft` lists the extensions of iptables in a form that it cannot load, so a table that has one is
//! left to `iptables-save`. So are the tables of legacy iptables.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::listing;
use crate::error::{Error, Result};
use crate::host::{Command, Host, NetlinkRequest};
use crate::resource::system::command;
use crate::resource::undo::{Stored, texts};
use crate::text::netlink::{self, attribute, attributes};
use crate::value::{Map, NameMap, Value};

/// All tables by `FAMILY NAME`; those of legacy iptables have [`LEGACY`] before that.
#[derive(Debug, Default)]
pub(super) struct Firewall(NameMap<Table>);

#[derive(Debug, Clone)]
enum Table {
    Saved {
        /// The path of `nft`, or of a program such as `iptables-restore`.
        loader: String,
        text: String,
    },
    /// It cannot be saved, for this reason.
    Unsaved(String),
}

impl Table {
    fn is_of_nft(&self) -> bool {
        matches!(self, Self::Saved { text, .. } if text.starts_with("table "))
    }

    /// Whether iptables has made it, and it lets everything pass. Such a table appears when it is
    /// listed, and a legacy one never goes away.
    fn is_blank(&self) -> bool {
        matches!(self, Self::Saved { text, .. } if *text == listing::emptied(text))
    }
}

/// A family of tables.
struct Family {
    /// Its number in the kernel, and its name for `nft`.
    number: u8,
    name: &'static str,
    /// The program of iptables for it, and the kernel's list of its legacy tables.
    iptables: Option<&'static str>,
    legacy: Option<&'static str>,
}

impl Firewall {
    /// Lists all tables.
    ///
    /// # Errors
    /// When the kernel does not say which tables it has.
    pub(super) fn take(host: &dyn Host) -> Result<Self> {
        let mut firewall = Self::default();
        let all = tables(host)?;
        let extended = if all.is_empty() {
            NameMap::default()
        } else {
            with_extensions(host)?
        };
        let nft = command::locate("nft", host);
        let is_for_nft = |id: &str| nft.is_some() && extended.get(id).is_none();
        let ids = || all.iter().map(|(id, ())| &**id);
        firewall.add(ids().filter(|id| is_for_nft(id)).collect(), &|| {
            let nft = nft.clone().unwrap_or_default();
            let listing = ask(&nft, &["--stateless", "list", "ruleset"], "", host)?;
            Ok((nft, listing::nft_tables(&listing), String::new()))
        });
        for family in &FAMILIES {
            let prefix = format!("{} ", family.name);
            let own = ids().filter(|id| id.starts_with(&prefix) && !is_for_nft(id));
            firewall.add(own.collect(), &|| list_iptables(family, false, host));
            // Only root can read the list, and only root can change these tables.
            let names = family.legacy.and_then(|it| host.read(it, 1 << 10).ok());
            let names = String::from_utf8_lossy(&names.unwrap_or_default()).into_owned();
            let ids = names.lines().map(|name| format!("{LEGACY}{prefix}{name}"));
            let ids: Vec<String> = ids.collect();
            let ids = ids.iter().map(String::as_str).collect();
            firewall.add(ids, &|| list_iptables(family, true, host));
        }
        Ok(firewall)
    }

    /// Adds tables from one listing, which is only made if there are any.
    fn add(&mut self, ids: Vec<&str>, list: &dyn Fn() -> Result<Listing>) {
        if ids.is_empty() {
            return;
        }
        let listed = list();
        for id in ids {
            let table = match &listed {
                Err(error) => Table::Unsaved(error.to_string()),
                Ok((loader, tables, prefix)) => match tables.get(&id[prefix.len()..]) {
                    Some(text) => Table::Saved {
                        loader: loader.clone(),
                        text: text.clone(),
                    },
                    None => Table::Unsaved("neither nft nor iptables-save lists all of it".into()),
                },
            };
            self.0.insert(id.into(), table);
        }
    }

    /// Has `nft` check that it could load its own listing. Some versions cannot read all they print.
    pub(super) fn check(&mut self, host: &dyn Host) {
        let (mut script, mut nft) = (String::new(), None);
        for (id, table) in self.0.iter().filter(|(_, it)| it.is_of_nft()) {
            if let Table::Saved { loader, text } = table {
                script += &replacement(id, text);
                nft = Some(loader);
            }
        }
        if let Some(Err(error)) = nft.map(|it| ask(it, &["--check", "-f", "-"], &script, host)) {
            self.drop_tables(&error.to_string(), &Table::is_of_nft);
        }
    }

    /// Forgets the text of all tables.
    pub(super) fn drop_all(&mut self, reason: &str) {
        self.drop_tables(reason, &|_| true);
    }

    fn drop_tables(&mut self, reason: &str, is_dropped: &dyn Fn(&Table) -> bool) {
        for table in self.0.values_mut().iter_mut().filter(|it| is_dropped(it)) {
            *table = Table::Unsaved(reason.into());
        }
    }

    /// The first table that is not saved, with the reason.
    pub(super) fn gap(&self) -> Option<String> {
        self.0.iter().find_map(|(id, table)| match table {
            Table::Unsaved(reason) => Some(format!("the firewall table {id}: {reason}")),
            Table::Saved { .. } => None,
        })
    }

    pub(super) fn write(&self, to: &mut Map) {
        let tables = self.0.iter().map(|(id, table)| match table {
            Table::Saved { loader, text } => texts(&[id.to_string(), loader.clone(), text.clone()]),
            Table::Unsaved(reason) => texts(&[id.to_string(), reason.clone()]),
        });
        to.insert("firewall", Value::list(tables.collect()));
    }

    pub(super) fn read(stored: Stored<'_>) -> Self {
        let mut firewall = Self::default();
        for parts in stored.list("firewall").iter().filter_map(Value::as_list) {
            let part = |at: usize| parts.get(at).and_then(Value::as_text).map(String::from);
            let table = match (part(1).unwrap_or_default(), part(2)) {
                (loader, Some(text)) => Table::Saved { loader, text },
                (reason, None) => Table::Unsaved(reason),
            };
            firewall.0.insert(part(0).unwrap_or_default().into(), table);
        }
        firewall
    }

    /// The tables that are not as they were, each with a few words about it.
    pub(super) fn changed<'a>(&'a self, now: &'a Self) -> Vec<(&'a str, &'static str)> {
        let mut found = Vec::new();
        for (id, old) in self.0.iter() {
            match (old, now.0.get(id)) {
                (Table::Unsaved(_), _) => {}
                (_, None) if old.is_blank() => {}
                (_, None) => found.push((&**id, "is missing")),
                (Table::Saved { text: old, .. }, Some(Table::Saved { text, .. }))
                    if listing::settings(old).eq(listing::settings(text)) => {}
                (_, Some(_)) => found.push((&**id, "has changed")),
            }
        }
        for (id, table) in now.0.iter() {
            if self.0.get(id).is_none() && !table.is_blank() {
                found.push((&**id, "is new"));
            }
        }
        found
    }

    /// Loads the old tables that differ, with one call of each program, and then removes new ones.
    /// A step that fails does not stop the others.
    pub(super) fn restore(&self, now: &Self, host: &mut dyn Host) -> Vec<Error> {
        let (mut scripts, mut new) = (NameMap::<String>::default(), Vec::new());
        let mut errors = Vec::new();
        for (id, _) in self.changed(now) {
            match (self.0.get(id), now.0.get(id)) {
                (Some(old @ Table::Saved { loader, text }), _) if old.is_of_nft() => {
                    *scripts.or_default(loader) += &replacement(id, text);
                }
                (Some(Table::Saved { loader, text }), present) => {
                    // iptables refuses a table that nft has written.
                    let is_foreign = |it: &Table| it.is_of_nft() || matches!(it, Table::Unsaved(_));
                    if present.is_some_and(is_foreign) && !id.starts_with(LEGACY) {
                        errors.extend(remove(id, host).err());
                    }
                    *scripts.or_default(loader) += text;
                }
                (_, Some(Table::Saved { loader, text })) if id.starts_with(LEGACY) => {
                    *scripts.or_default(loader) += &listing::emptied(text);
                }
                _ => new.push(id),
            }
        }
        for (loader, script) in scripts.iter() {
            let arguments: &[&str] = if script.starts_with('*') {
                &[]
            } else {
                &["-f", "-"]
            };
            let command = program(loader, arguments, script, host);
            errors.extend(command::judge(&command, host.run(&command)).err());
        }
        errors.extend(new.into_iter().filter_map(|id| remove(id, host).err()));
        errors
    }
}

/// A program that loads tables, their texts, and the part of a table's name that the listing lacks.
type Listing = (String, NameMap<String>, String);

fn list_iptables(family: &Family, is_legacy: bool, host: &dyn Host) -> Result<Listing> {
    let missing = |program: &str| Error::invalid(format!("{program} is missing"));
    let name = family.iptables.ok_or_else(|| missing("nft"))?;
    let find = |suffix: &str| command::locate(&format!("{name}{suffix}"), host);
    let pair = |kind: &str| {
        Some((
            find(&[kind, "-save"].concat())?,
            find(&[kind, "-restore"].concat())?,
        ))
    };
    // A machine with only one kind of iptables may lack the names that say which it is.
    let is_plain = || {
        let version = find("").and_then(|it| ask(&it, &["--version"], "", host).ok());
        version.is_some_and(|it| it.contains("nf_tables")) != is_legacy
    };
    let (kind, prefix) = if is_legacy {
        ("-legacy", LEGACY)
    } else {
        ("-nft", "")
    };
    let found = pair(kind).or_else(|| pair("").filter(|_| is_plain()));
    let (save, restore) = found.ok_or_else(|| {
        let other = if is_legacy { "" } else { " or nft" };
        missing(&format!("{name}{kind}-save{other}"))
    })?;
    let tables = listing::iptables_tables(&ask(&save, &[], "", host)?);
    Ok((restore, tables, format!("{prefix}{} ", family.name)))
}

/// The commands of `nft` that replace a table. The first line makes it if it is missing.
fn replacement(id: &str, text: &str) -> String {
    format!("table {id}\ndelete table {id}\n{text}")
}

/// The tables of nf_tables, except those that belong to a running program.
fn tables(host: &dyn Host) -> Result<NameMap<()>> {
    ids(GET_TABLE, host, &|body| {
        // The numbers of netfilter are big-endian.
        let flags = attribute(body, HEAD, TABLE_FLAGS).and_then(<[u8]>::last);
        flags.is_none_or(|flags| flags & HAS_OWNER == 0)
    })
}

/// The tables in which a rule uses an extension of iptables.
fn with_extensions(host: &dyn Host) -> Result<NameMap<()>> {
    ids(GET_RULE, host, &|body| {
        let expressions = attribute(body, HEAD, RULE_EXPRESSIONS).unwrap_or_default();
        let mut names = attributes(expressions, 0).filter_map(|(_, it)| attribute(it, 0, 1));
        names.any(|name| matches!(name, b"match\0" | b"target\0"))
    })
}

/// The tables of some objects of a list.
fn ids(list: u16, host: &dyn Host, is_kept: &dyn Fn(&[u8]) -> bool) -> Result<NameMap<()>> {
    let id = |body: &[u8]| {
        let family = FAMILIES
            .iter()
            .find(|it| body.first() == Some(&it.number))?;
        let name = netlink::text(attribute(body, HEAD, TABLE_NAME)?);
        is_kept(body).then(|| format!("{} {name}", family.name).into_bytes())
    };
    let found = host.ask_kernel(&request(netlink::dump(list, HEAD)), &id)?;
    let mut ids = NameMap::default();
    for id in found.unwrap_or_default() {
        ids.insert(String::from_utf8_lossy(&id).as_ref().into(), ());
    }
    Ok(ids)
}

/// Removes a table of nf_tables. That needs no program.
fn remove(id: &str, host: &mut dyn Host) -> Result<()> {
    let (family, name) = id.split_once(' ').unwrap_or_default();
    let Some(family) = FAMILIES.iter().find(|it| it.name == family) else {
        return Ok(());
    };
    let mut body = alloc::vec![family.number, 0, 0, 0];
    netlink::add(&mut body, TABLE_NAME, &[name.as_bytes(), &[0]].concat());
    let batch = |kind| netlink::request(kind, 0, &[0, 0, 0, SUBSYSTEM as u8]);
    let removal = netlink::request(REMOVE_TABLE, netlink::ACKNOWLEDGE, &body);
    host.tell_kernel(&request([batch(BEGIN), removal, batch(END)].concat()))
}

fn request(packet: Vec<u8>) -> NetlinkRequest {
    NetlinkRequest {
        is_netfilter: true,
        packet,
    }
}

/// The output of a program that changes nothing.
fn ask(path: &str, arguments: &[&str], input: &str, host: &dyn Host) -> Result<String> {
    let command = program(path, arguments, input, host);
    let output = command::judge(&command, host.ask(&command))?;
    if output.truncated {
        let text = format!("{path} prints more than {} MiB", LARGEST >> 20);
        return Err(Error::limit(text));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn program(path: &str, arguments: &[&str], input: &str, host: &dyn Host) -> Command {
    Command {
        program: path.into(),
        arguments: arguments.iter().map(ToString::to_string).collect(),
        environment: command::environment(host),
        input: input.into(),
        timeout: Some(Duration::from_secs(60)),
        keep: LARGEST,
        ..Command::default()
    }
}

/// The most bytes of one listing.
const LARGEST: usize = 2 << 20;
const LEGACY: &str = "legacy ";

const FAMILIES: [Family; 6] = {
    const fn family(number: u8, name: &'static str, iptables: Option<&'static str>) -> Family {
        Family {
            number,
            name,
            iptables,
            legacy: None,
        }
    }
    [
        Family {
            legacy: Some("/proc/net/ip_tables_names"),
            ..family(2, "ip", Some("iptables"))
        },
        Family {
            legacy: Some("/proc/net/ip6_tables_names"),
            ..family(10, "ip6", Some("ip6tables"))
        },
        family(3, "arp", Some("arptables")),
        family(7, "bridge", Some("ebtables")),
        family(1, "inet", None),
        family(5, "netdev", None),
    ]
};

// Numbers of linux/netfilter/nfnetlink.h and nf_tables.h.
const HEAD: usize = 4;
const BEGIN: u16 = 16;
const END: u16 = 17;
const SUBSYSTEM: u16 = 10;
const GET_TABLE: u16 = SUBSYSTEM << 8 | 1;
const REMOVE_TABLE: u16 = SUBSYSTEM << 8 | 2;
const GET_RULE: u16 = SUBSYSTEM << 8 | 7;
const TABLE_NAME: u16 = 1;
const TABLE_FLAGS: u16 = 2;
const RULE_EXPRESSIONS: u16 = 4;
const HAS_OWNER: u8 = 0x2;
