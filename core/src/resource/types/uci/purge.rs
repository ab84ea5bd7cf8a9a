//! `purge`: removes the sections of a type that no resource of the run names.
//!
//! A resource that manages a single option protects its section from the purge, even if the
//! resource is `absent`.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::naming::Naming;
use super::path::is_name;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::property::read::Block;
use crate::resource::system::text_file::Edits;
use crate::resource::system::uci::{Config, Section, UciFile, shown};
use crate::resource::{Common, Deltas, RunCache};

/// The parts of a name such as `firewall.@redirect`.
#[derive(Clone, Copy)]
pub(super) struct Purge<'a> {
    pub(super) file: &'a str,
    pub(super) kind: &'a str,
}

impl<'a> Purge<'a> {
    pub(super) fn parse(name: &'a str) -> Option<Self> {
        let (file, kind) = name.split_once(".@")?;
        (is_name(file) && is_name(kind)).then_some(Self { file, kind })
    }

    /// Validates a purge resource. It must set `purge`, must not have properties of a single
    /// section, and must not target sections that other resource types write.
    pub(super) fn check(self, is_absent: bool, common: &Common, block: &Block<'_>) -> Result<()> {
        let keys = ["value", "values", "kind", "options"];
        if is_absent || !common.gives("purge") || keys.iter().any(|key| common.gives(key)) {
            return Err(common.name_fault(
                "this name means all sections of a type, and takes only `purge`; \
                 to select one section, use @type[0] or @type[option=value]",
            ));
        }
        if let ("fstab", "mount" | "swap") | ("system", "system") = (self.file, self.kind) {
            let text = "these sections cannot be purged, since other resource types write them";
            return Err(block.fault("purge", text));
        }
        Ok(())
    }

    pub(super) fn edits(self, cache: &'a RunCache, host: &dyn Host) -> Result<Edits<'a>> {
        let mut edits = Edits::default();
        let choose = move |config: &Config| self.choose(config, cache);
        UciFile::read(self.file, cache, host)?.plan_removal(Box::new(choose), &mut edits)?;
        Ok(edits)
    }

    /// The indexes of the sections to remove.
    fn choose(self, config: &Config, cache: &RunCache) -> Result<Vec<usize>> {
        let naming = Naming::of(self.file, config, &cache.run.sections);
        let all = config.sections.iter();
        let unnamed = all.filter(|it| it.kind == self.kind && !naming.is_named(it));
        let unnamed: Vec<usize> = unnamed.map(|it| it.index).collect();
        let Some(&first) = unnamed.first().filter(|_| !cache.run.managed.is_held.get()) else {
            return Ok(Vec::new());
        };
        match naming.shifted(self.kind, first, config) {
            None => Ok(unnamed),
            Some(other) => Err(Error::invalid(format!(
                "purge removes nothing, since {other} would then refer to a different section: \
                 select that section by an option, as in @rule[name=Allow-Ping]"
            ))),
        }
    }

    /// Adds a `remove` entry to `deltas` for each section that would be purged.
    pub(super) fn list(self, cache: &RunCache, host: &dyn Host, deltas: &mut Deltas) {
        let Ok(UciFile { config, .. }) = UciFile::read(self.file, cache, host) else {
            return;
        };
        let chosen = self.choose(&config, cache).unwrap_or_default();
        let of_kind = config.sections.iter().filter(|it| it.kind == self.kind);
        for (number, section) in of_kind.enumerate() {
            if chosen.binary_search(&section.index).is_ok() {
                deltas.act("remove", &label(section, number, &config));
            }
        }
    }
}

/// The selector that a resource would use for a section. `number` is the section's index among
/// those of its type.
fn label(section: &Section, number: usize, config: &Config) -> String {
    let name = config.value(section, "name");
    match name.filter(|name| shown("name", name) == *name) {
        _ if !section.is_unnamed() => (*section.name()).into(),
        Some(name) => format!("@{}[name={name}]", section.kind),
        None => format!("@{}[{number}]", section.kind),
    }
}
