//! Saves the firewall table by table, and restores the tables that have changed.
//!
//! The list of tables comes from the kernel, so external programs are only needed for tables that
//! exist. `nft` prints iptables extensions in a form that it cannot load, so tables that use them
//! are saved with `iptables-save`, as are legacy iptables tables. A table written by both programs
//! is saved as translated by `nft`, since no other listing is complete.
//!
//! Counters, elements that packets add or that expire, and tables that a program owns do not count
//! as differences.

mod containers;
mod kernel;
mod listing;
mod programs;
mod sets;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use self::kernel::{FAMILIES, remove};
use self::programs::{Listing, list_iptables, list_nft};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::command;
use crate::resource::undo::{Stored, texts};
use crate::value::{Map, NameMap, NameSet, Value};

/// A snapshot of the firewall. Tables are keyed by `FAMILY NAME`, with the prefix [`LEGACY`] for
/// legacy iptables.
#[derive(Debug, Default)]
pub(super) struct Firewall {
    tables: NameMap<Table>,
    /// The tables whose text `nft` has translated from extensions of iptables.
    translated: Vec<String>,
    /// The saved ipsets. `None` if they cannot be listed and no rule uses one.
    sets: Option<Table>,
}

#[derive(Debug, Clone)]
enum Table {
    Saved {
        /// The path of `nft`, or of a program such as `iptables-restore`.
        loader: String,
        text: String,
    },
    /// The table cannot be saved, for this reason.
    Unsaved(String),
}

impl Table {
    /// The table that an undo must load, given the current table.
    fn wanted(&self, present: Option<&Self>) -> Self {
        match (self, present) {
            (Self::Saved { loader, text }, Some(now @ Self::Saved { text: other, .. }))
                if !self.is_of_nft() && !now.is_of_nft() =>
            {
                let (loader, text) = (loader.clone(), containers::merged(text, other));
                Self::Saved { loader, text }
            }
            _ => self.clone(),
        }
    }

    fn is_same(&self, other: &Self) -> bool {
        let (Self::Saved { text, .. }, Self::Saved { text: other, .. }) = (self, other) else {
            return false;
        };
        if self.is_of_nft() {
            return listing::settings(text) == listing::settings(other);
        }
        let (chains, other) = (listing::chains(text), listing::chains(other));
        chains.iter().eq(other.iter())
    }

    fn is_of_nft(&self) -> bool {
        matches!(self, Self::Saved { text, .. } if text.starts_with("table "))
    }

    /// Whether this is an iptables table that has no rules and accepts everything. That is
    /// equivalent to a missing table, since listing a table creates it, and a legacy table cannot
    /// be removed.
    fn is_blank(&self) -> bool {
        matches!(self, Self::Saved { text, .. } if *text == listing::emptied(text))
    }
}

impl Firewall {
    /// Takes a snapshot of all firewall tables and ipsets.
    ///
    /// # Errors
    /// When the list of tables cannot be read from the kernel.
    pub(super) fn take(host: &dyn Host) -> Result<Self> {
        let mut firewall = Self::default();
        let all = kernel::tables(host)?;
        let extended = if all.is_empty() {
            NameSet::default()
        } else {
            kernel::with_extensions(host)?
        };
        let nft = command::locate("nft", host);
        let is_for_nft = |id: &str| nft.is_some() && !extended.contains(id);
        let ids = || all.iter().map(|id| &**id);
        let by_nft = || list_nft(nft.as_deref().unwrap_or_default(), host);
        firewall.add(ids().filter(|id| is_for_nft(id)).collect(), &by_nft);
        for family in &FAMILIES {
            let prefix = format!("{} ", family.name);
            let own = ids().filter(|id| id.starts_with(&prefix) && !is_for_nft(id));
            firewall.add(own.collect(), &|| list_iptables(family, false, host));
            // Ignore read errors: only root can read the list, but only root can change these
            // tables.
            let names = family.legacy.and_then(|it| host.read(it, 1 << 10).ok());
            let names = String::from_utf8_lossy(&names.unwrap_or_default()).into_owned();
            let ids = names.lines().map(|name| format!("{LEGACY}{prefix}{name}"));
            let ids: Vec<String> = ids.collect();
            let ids = ids.iter().map(String::as_str).collect();
            firewall.add(ids, &|| list_iptables(family, true, host));
        }
        let is_unsaved = |id: &&str| matches!(firewall.tables.get(id), Some(Table::Unsaved(_)));
        let mixed = ids().filter(|id| nft.is_some() && !is_for_nft(id));
        let mixed: Vec<&str> = mixed.filter(is_unsaved).collect();
        firewall.translated = mixed.iter().map(ToString::to_string).collect();
        firewall.add(mixed, &by_nft);
        firewall.sets = match programs::list_sets(host) {
            Ok((loader, text)) => Some(Table::Saved { loader, text }),
            Err(error) => firewall.unsaved_sets(&error.to_string()),
        };
        Ok(firewall)
    }

    fn unsaved_sets(&self, reason: &str) -> Option<Table> {
        self.has_rule("match-set ")
            .then(|| Table::Unsaved(reason.into()))
    }

    fn has_rule(&self, part: &str) -> bool {
        let mut all = self.tables.iter();
        all.any(|(_, it)| matches!(it, Table::Saved { text, .. } if text.contains(part)))
    }

    /// The ipsets that have changed, each with the script that restores it.
    pub(super) fn changed_sets(&self, now: &Self) -> Vec<(String, String)> {
        let is_dynamic = |name: &str| self.has_rule(&format!("--add-set {name} "));
        match (&self.sets, &now.sets) {
            (Some(Table::Saved { text, .. }), Some(Table::Saved { text: now, .. })) => {
                sets::changed(text, now, &is_dynamic)
            }
            // The current sets cannot be listed, perhaps because they are too large. Compare with a
            // dummy listing, so that each old set is replaced.
            (Some(Table::Saved { text, .. }), _) => {
                sets::changed(text, &text.replace("create ", "add "), &is_dynamic)
            }
            _ => Vec::new(),
        }
    }

    fn restore_sets(
        &self,
        now: &Self,
        are_new: bool,
        errors: &mut Vec<Error>,
        host: &mut dyn Host,
    ) {
        for (_, script) in self.changed_sets(now) {
            if let Some(Table::Saved { loader, .. }) = &self.sets
                && script.starts_with("destroy") == are_new
            {
                errors.extend(programs::load(loader, &script, host).err());
            }
        }
    }

    /// Adds the tables `ids` from one listing. `list` is not called if `ids` is empty.
    fn add(&mut self, ids: Vec<&str>, list: &dyn Fn() -> Result<Listing>) {
        if ids.is_empty() {
            return;
        }
        let listed = list();
        for id in ids {
            let table = match &listed {
                Err(error) => Table::Unsaved(error.to_string()),
                Ok((loader, tables, prefix)) => match tables.get(&id[prefix.len()..]) {
                    // Reject incomplete listings: old versions of nft print untranslatable
                    // extensions as comments.
                    Some(text) if !text.contains("# xt_") => Table::Saved {
                        loader: loader.clone(),
                        text: text.clone(),
                    },
                    _ => Table::Unsaved(
                        "neither nft nor iptables-save lists the whole firewall".into(),
                    ),
                },
            };
            self.tables.insert(id.into(), table);
        }
    }

    /// Marks tables as unsaved if `nft --check` rejects them. Some versions of `nft` cannot parse
    /// all of their own output.
    pub(super) fn check(&mut self, host: &dyn Host) {
        let check = |(id, table): (&str, &Table)| match table {
            Table::Saved { loader, text } if table.is_of_nft() => {
                let error = programs::check(loader, &replacement(id, text), host).err()?;
                Some((id.into(), Table::Unsaved(error.to_string())))
            }
            _ => None,
        };
        let all = self.tables.iter().map(|(id, table)| (&**id, table));
        for (id, table) in all.filter_map(check).collect::<Vec<_>>() {
            self.tables.insert(id, table);
        }
    }

    /// Discards the saved tables and marks them as unsaved for `reason`.
    pub(super) fn drop_all(&mut self, reason: &str) {
        self.sets = self.unsaved_sets(reason);
        self.tables.values_mut().fill(Table::Unsaved(reason.into()));
    }

    /// Describes the first part of the firewall (the ipsets or a table) that could not be saved,
    /// and why.
    pub(super) fn gap(&self) -> Option<String> {
        if let Some(Table::Unsaved(reason)) = &self.sets {
            return Some(format!("the ipsets: {reason}"));
        }
        self.tables.iter().find_map(|(id, table)| match table {
            Table::Unsaved(reason) => Some(format!("the firewall table {id}: {reason}")),
            Table::Saved { .. } => None,
        })
    }

    pub(super) fn write(&self, to: &mut Map) {
        let stored = |id: &str, table: &Table| match table {
            Table::Saved { loader, text } => texts(&[id.to_string(), loader.clone(), text.clone()]),
            Table::Unsaved(reason) => texts(&[id.to_string(), reason.clone()]),
        };
        if let Some(sets) = &self.sets {
            to.insert(SETS, stored(SETS, sets));
        }
        let tables = self.tables.iter().map(|(id, table)| stored(id, table));
        to.insert("firewall", Value::list(tables.collect()));
        to.insert("translated", texts(&self.translated));
    }

    pub(super) fn read(stored: Stored<'_>) -> Self {
        let mut firewall = Self {
            translated: stored.texts("translated"),
            ..Self::default()
        };
        let all = stored.list("firewall").iter().chain(stored.get(SETS));
        for parts in all.filter_map(Value::as_list) {
            let part = |at: usize| parts.get(at).and_then(Value::as_text).map(String::from);
            let table = match (part(1).unwrap_or_default(), part(2)) {
                (loader, Some(text)) => Table::Saved { loader, text },
                (reason, None) => Table::Unsaved(reason),
            };
            match part(0).unwrap_or_default() {
                id if id == SETS => firewall.sets = Some(table),
                id => drop(firewall.tables.insert(id.into(), table)),
            }
        }
        firewall
    }

    /// The tables that differ from the saved state, each with a short description of the
    /// difference.
    pub(super) fn changed<'a>(&'a self, now: &'a Self) -> Vec<(&'a str, &'static str)> {
        let mut found = Vec::new();
        for (id, old) in self.tables.iter() {
            match (old, now.tables.get(id)) {
                (Table::Unsaved(_), _) => {}
                (_, None) if old.is_blank() => {}
                (_, None) => found.push((&**id, "is missing")),
                (_, Some(_)) if containers::is_own_table(id) => {}
                (_, Some(present)) if old.wanted(Some(present)).is_same(present) => {}
                (_, Some(_)) => found.push((&**id, "has changed")),
            }
        }
        for (id, table) in now.tables.iter() {
            if self.tables.get(id).is_none() && !table.is_blank() {
                found.push((&**id, "is new"));
            }
        }
        found
    }

    /// The tables that no longer use their iptables extensions, typically because they were
    /// restored from an `nft` translation.
    pub(super) fn lost_extensions<'a>(&'a self, now: &'a Self) -> impl Iterator<Item = &'a String> {
        let is_saved = |id: &&String| self.tables.get(id).is_some_and(Table::is_of_nft);
        let saved = self.translated.iter().filter(is_saved);
        saved.filter(|id| !now.translated.contains(id))
    }

    /// Restores the ipsets and tables that differ from `now`, and then removes the new ones. A step
    /// that fails does not stop the others.
    pub(super) fn restore(&self, now: &Self, host: &mut dyn Host) -> Vec<Error> {
        let (mut scripts, mut new) = (NameMap::<Vec<String>>::default(), Vec::new());
        let mut errors = Vec::new();
        // Restore the old sets first: a set must exist for as long as a rule names it.
        self.restore_sets(now, false, &mut errors, host);
        for (id, _) in self.changed(now) {
            let present = now.tables.get(id);
            match (&self.tables.get(id).map(|it| it.wanted(present)), present) {
                (Some(old @ Table::Saved { loader, text }), _) if old.is_of_nft() => {
                    scripts.or_default(loader).push(replacement(id, text));
                }
                (Some(Table::Saved { loader, text }), _) => {
                    // Remove the table first: iptables refuses a table that nft has written.
                    let is_foreign = |it: &Table| it.is_of_nft() || matches!(it, Table::Unsaved(_));
                    if present.is_some_and(is_foreign) && !id.starts_with(LEGACY) {
                        errors.extend(remove(id, host).err());
                    }
                    scripts.or_default(loader).push(text.clone());
                }
                (_, Some(Table::Saved { loader, text })) if id.starts_with(LEGACY) => {
                    scripts.or_default(loader).push(listing::emptied(text));
                }
                _ => new.push(id),
            }
        }
        for (loader, tables) in scripts.iter() {
            // If loading all tables at once fails, load them one by one: a table may name a link
            // that is gone.
            if programs::load(loader, &tables.concat(), host).is_err() {
                let loaded = tables.iter().map(|it| programs::load(loader, it, host));
                errors.extend(loaded.filter_map(Result::err));
            }
        }
        errors.extend(new.into_iter().filter_map(|id| remove(id, host).err()));
        self.restore_sets(now, true, &mut errors, host);
        errors
    }
}

/// Builds an `nft` script that replaces a table. The first line creates the table if it is missing,
/// so that deleting it cannot fail.
fn replacement(id: &str, text: &str) -> String {
    format!("table {id}\ndelete table {id}\n{text}")
}

const SETS: &str = "ipset";
const LEGACY: &str = "legacy ";
