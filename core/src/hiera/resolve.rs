//! Resolves a document: evaluates its defaults, and merges the overrides whose levels match.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::draft::Postpone;
use super::hierarchy::{Hierarchy, Merge};
use super::{DATA, Document, Draft, Part, Privacy, Resolved, UsedLevel, levels, mistakes, rules};
use crate::error::{Error, Result, Severity};
use crate::host::Host;
use crate::render::{Env, Slip};
use crate::value::{ChangedNumber, Map, NameSet, Value};

/// Options for [`Document::resolve`].
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The key of the defaults; `data` by default.
    pub data_key: Option<String>,
    /// Data to merge over the result.
    pub data_overrides: Map,
}

impl Document {
    /// Merges the defaults, the levels that match, and `data_overrides`.
    ///
    /// # Errors
    /// A [`HieraFault`](crate::error::HieraFault), or the error of an expression.
    pub fn resolve(&self, env: &Env<'_>, options: &Options) -> Result<Resolved> {
        let mut resolved = self.draft(env, options, None, None)?.resolved;
        resolved.warn_of_flaws();
        Ok(resolved)
    }

    /// As [`Document::resolve`]. Only a caller that can `postpone` values lets them read `Data`.
    /// The `host` learns the values that are built from its secrets.
    pub(crate) fn draft<'a>(
        &'a self,
        env: &Env<'_>,
        options: &Options,
        host: Option<&dyn Host>,
        postpone: Option<&mut Postpone<'a, '_>>,
    ) -> Result<Draft> {
        let has_data = postpone.is_some() || env.world().has_data();
        let postpone: &mut Postpone<'a, '_> = match postpone {
            Some(postpone) => postpone,
            None => &mut |_| None,
        };
        let root = self.root()?;
        let is_manifest = root.get("ccm").is_some();
        let mut slips = match self {
            Self::Yaml(document) => document.slips()?,
            Self::Json(..) => Vec::new(),
        };
        if let Self::Yaml(document) = self
            && document.source().is_private()
            && !is_manifest
        {
            slips.extend(document.cut_values());
        }
        let hierarchy = Hierarchy::read(root)?;
        // An empty key falls back to `data`, but disables rules (test vector
        // hiera/annotations-285).
        let asked = options.data_key.as_deref().unwrap_or(DATA);
        let data_key = if asked.is_empty() { DATA } else { asked };
        let base = root.get(data_key).filter(|base| base.is_map());
        let mut draft = Draft::new(self.source().clone());
        (draft.merge, draft.of_yaml, draft.has_data) = (hierarchy.merge, slips, has_data);
        if let Some(host) = host {
            draft.privacy = Privacy::new(host, None);
        }
        draft.resolved.warn_of_plain_data(root, data_key);
        if let Some(base) = base {
            draft.resolved.data = draft.add_section(data_key, base, env, postpone)?;
        } else if let Some(ignored) = root.get(data_key) {
            draft.search(data_key, ignored).report_unused();
        }
        let base_key = base.map(|_| data_key);
        let names = self.merge_levels(&mut draft, env, &hierarchy, base_key, postpone)?;
        let mut used = NameSet::default();
        for section in &draft.sections {
            used.add(&section.name);
        }
        for (name, section) in root
            .get("overrides")
            .and_then(Part::members)
            .unwrap_or_default()
        {
            if !used.contains(name) {
                draft.search(name, section).report_unused();
                for (key, _) in section.members().unwrap_or_default() {
                    draft.resolved.flaws.of_machine.add_if_unset(key);
                }
            }
        }
        if let Some(host) = host {
            draft.privacy.publish(host);
        }
        let resolved = &mut draft.resolved;
        resolved.note_nils(env, self.source());
        resolved.warn_of_names(root, &hierarchy, &names);
        if data_key == DATA {
            resolved.warn_of_layout(root);
        }
        resolved.overlay(options.data_overrides.clone());
        resolved.check_extent()?;
        if let Self::Json(source, _, Some(object)) = self {
            let text =
                "this object has a key twice, and only the last one counts: remove the other";
            resolved.warn(text.into(), Some(source.at(*object)));
        }
        if let Self::Yaml(document) = self {
            let overrides = document.root().get("overrides");
            for entry in overrides.and_then(|it| it.entries()).unwrap_or_default() {
                let slip = mistakes::key_mistake(entry, document.source());
                let slip = slip.map(|slip| slip.with_severity(Severity::FailsCheck));
                resolved.warnings.extend(slip);
            }
            rules::collect(document, asked, resolved);
            // The parser of manifests gives these warnings itself.
            if !is_manifest {
                resolved.warnings.extend(document.second_document());
                let slips = core::mem::take(&mut draft.of_yaml);
                resolved
                    .warnings
                    .extend(document.outside_of(&[data_key, "overrides"], slips));
            }
        }
        Ok(draft)
    }

    /// Merges the overrides that apply, and returns the names that the levels have given.
    fn merge_levels<'a>(
        &self,
        draft: &mut Draft,
        env: &Env<'_>,
        hierarchy: &Hierarchy<'a>,
        data_key: Option<&str>,
        postpone: &mut Postpone<'a, '_>,
    ) -> Result<Vec<String>> {
        let mut names = Vec::new();
        for level in &hierarchy.order {
            let (resolved, fuel) = (&mut draft.resolved, &draft.fuel);
            resolved.warn_of_data_in_level(level, env);
            if level.text.contains("%{") {
                let text = format!(
                    "level {} is skipped: %{{…}} is not supported, write {{{{ lookup('facts.name') }}}}",
                    level.text
                );
                resolved.warn_of_level(level, Error::invalid(text), false);
                continue;
            }
            resolved.note_nils(env, self.source());
            let slips = env.world().slips.len();
            let lacks_default = &env.world().slips.lacks_default;
            lacks_default.set(false);
            let filled = env.level(level.text, fuel);
            let mut filled = filled.map_err(|fault| level.blame(fault))?;
            let has_override = |name: &str| hierarchy.overrides.get(name).is_some();
            if !has_override(&filled.text)
                && let Some(of_node) = env.level_of_node(level.text, fuel)
                && has_override(&of_node.text)
            {
                filled = of_node;
            }
            let (name, counts, numbers) = (filled.text, filled.matched, filled.numbers);
            if !counts && lacks_default.get() && resolved.warn_of_missing_fact(level, env.world()) {
                // Discard the other warnings about the missing fact, which was just reported.
                env.world().clear_nils();
                env.world().slips.truncate(slips);
            } else if !counts && !lacks_default.get() {
                resolved.warn_of_optional_fact(level, env, slips);
            }
            levels::excuse_missing_names(env, slips);
            if !lacks_default.get()
                && let Some((fact, meant)) = env.level_with_host_info(level.text, fuel)
                && meant != name
                && hierarchy.overrides.get(&meant).is_some()
                && !hierarchy
                    .order
                    .iter()
                    .any(|other| other.corrects(level, fact))
            {
                resolved.warn_of_misplaced_fact(level, fact, env);
            }
            if !counts || data_key == Some(name.as_str()) {
                continue;
            }
            self.note_missed_override(draft, &numbers, level.text, &name, hierarchy);
            let resolved = &mut draft.resolved;
            names.push(name.clone());
            let Some(over) = hierarchy.overrides.get(name.as_str()) else {
                resolved.warn_of_unmatched(level, &name, filled.collection, hierarchy);
                continue;
            };
            let over = draft.add_section(&name, *over, env, postpone)?;
            let (resolved, fuel) = (&mut draft.resolved, &draft.fuel);
            let keys = over.iter().map(|(key, _)| key.clone()).collect();
            resolved.levels.push(UsedLevel { name, keys });
            // Charge fuel for each merge: a level may be listed many times, and each merge copies
            // its data and moves the existing data.
            let weight = usize::try_from(over.extent().weight).unwrap_or(usize::MAX);
            let work =
                weight.saturating_add(resolved.data.len().saturating_mul(size_of::<Value>()));
            let within_limits = fuel
                .scan(work.saturating_mul(2))
                .and_then(|()| fuel.allocate(weight.saturating_mul(COPIES)));
            within_limits.map_err(|_| {
                level.blame(Error::limit(
                    "the levels of the hierarchy merge too much data",
                ))
            })?;
            let base = core::mem::take(&mut resolved.data);
            resolved.data = hierarchy.merge.apply(base, over);
            resolved
                .check_extent()
                .map_err(|fault| level.blame(fault))?;
            if hierarchy.merge == Merge::First {
                break;
            }
        }
        Ok(names)
    }

    /// Adds the flaws for an override that a `level` misses, because YAML has changed a number in
    /// the level's `name` or in the name of the override.
    fn note_missed_override(
        &self,
        draft: &mut Draft,
        numbers: &[ChangedNumber],
        level: &str,
        name: &str,
        hierarchy: &Hierarchy<'_>,
    ) {
        for (typed, slip) in (numbers.iter()).filter_map(|number| number.name_as_typed(level, name))
        {
            if let Some(over) = hierarchy.overrides.get(typed.as_str()) {
                draft.add_missed(*over, &slip);
            }
        }
        let Self::Yaml(document) = self else { return };
        // Only a number can have a key that differs from what was typed.
        let is_number = name.starts_with(|first| matches!(first, '0'..='9' | '+' | '-' | '.'));
        let overrides = document.root().get("overrides").filter(|_| is_number);
        for entry in overrides.and_then(|it| it.entries()).unwrap_or_default() {
            if document.raw(entry.span) == name
                && let Some(slip) = mistakes::key_mistake(entry, document.source())
            {
                draft.add_missed(Part::Yaml(document, &entry.value), &Slip::new(slip));
            }
        }
    }
}

/// The memory needed to merge data, as a multiple of the data's estimated size.
const COPIES: usize = 6;
