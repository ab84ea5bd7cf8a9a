//! Hierarchical data: defaults, overrides for some machines, and rules that the result must
//! satisfy.
//!
//! A hiera document has defaults in `data`, a list of levels in `hierarchy.order`, and changes for
//! each level in `overrides`. It is used in three steps:
//!
//! - [`Document::read`] reads YAML or JSON. A manifest is a hiera document too.
//! - [`Document::resolve`] evaluates the expressions and merges the levels that match. The result
//!   is [`Resolved`].
//! - [`Resolved::merge`] and [`Resolved::overlay`] merge further sources over it, and
//!   [`Resolved::enforce`] checks the rules of all sources against the merged data.
//!
//! Nothing here reads a file. Expressions can only use facts, the environment and `lookup`, since
//! the caller provides an [`Env`] without anything else (`Env::timed` or `Env::confined` with
//! `World::sandbox`).
//!
//! ```
//! use ccm_core::hiera::{self, Options};
//! use ccm_core::render::{Env, World};
//! use ccm_core::span::Source;
//! use ccm_core::value::json;
//!
//! let text = "hierarchy:\n  order: ['env:{{ Facts.env }}']\ndata:\n  # @validate int(value) > 0\n  port: 80\noverrides:\n  env:prod: {port: 443}\n";
//! let world = World::sandbox(json::parse(r#"{"env": "prod"}"#)?);
//! let document = hiera::Document::read(&Source::new("h.yaml", text))?;
//! let resolved = document.resolve(&Env::confined(&world), &Options::default())?;
//! // Without this call, `@require` and `@validate` have no effect.
//! resolved.enforce()?;
//! assert_eq!(resolved.data.get("port"), Some(&443_i64.into()));
//! # Ok::<(), ccm_core::Error>(())
//! ```

mod checks;
mod draft;
mod hierarchy;
mod layout;
mod levels;
mod mistakes;
mod origins;
mod part;
mod privacy;
mod rules;
mod unknown;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, HieraFault, Kind, Result, Severity};
use crate::host::Host;
use crate::render::{Env, Flaws, Slip};
use crate::span::{Location, Source, Span};
use crate::value::{ChangedNumber, Map, NameSet, Text, Value, json, merge};
use crate::yaml::{self, Limits};

pub use checks::Check;
pub use origins::Origins;
pub use rules::{Failure, Reason, Rule};

use draft::Postpone;
use hierarchy::{Hierarchy, Merge};

pub(crate) use draft::{Draft, Written};
pub(crate) use mistakes::{add_evaluated, use_of_data};
pub(crate) use part::{Part, Trail};
pub(crate) use privacy::{Privacy, read, reads_in};

/// A hiera document that was read but not resolved.
#[derive(Debug, Clone)]
pub enum Document {
    /// YAML, with source positions and comments.
    Yaml(yaml::Document),
    /// JSON. It has no comments, and therefore no rules. The position is that of an object with a
    /// repeated key.
    Json(Source, Value, Option<Span>),
}

/// Options for [`Document::resolve`].
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The key of the defaults; `data` by default.
    pub data_key: Option<String>,
    /// Data to merge over the result.
    pub data_overrides: Map,
}

/// Resolved data with its rules.
#[derive(Debug, Default)]
pub struct Resolved {
    /// The data. All expressions were replaced by their results.
    pub data: Map,
    /// The rules in the order of their keys. For the same key, rules of the earlier source come
    /// first.
    pub rules: Vec<Rule>,
    /// The levels of the hierarchy that the data came from, besides the defaults.
    pub levels: Vec<UsedLevel>,
    /// Warnings about parts of the document that probably do not do what their author intended.
    pub warnings: Vec<Error>,
    /// The slips that count only where a resource reads their values.
    pub flaws: Flaws,
}

/// A level of a hierarchy that has data for this machine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsedLevel {
    /// The name, with all expressions evaluated.
    pub name: String,
    /// The top-level keys that this level sets.
    pub keys: Vec<Text>,
}

const DATA: &str = "data";

/// Maximum number of keys in the error about broken rules.
const SHOWN: usize = 100;

/// The memory needed to merge data, as a multiple of the data's estimated size.
const COPIES: usize = 6;

impl Document {
    /// Reads a document. It is JSON if the first character that is not blank is `{` or `[`, and
    /// YAML otherwise.
    ///
    /// # Errors
    /// If the text is not valid.
    pub fn read(source: &Source) -> Result<Self> {
        if is_json(source) {
            Self::json(source)
        } else {
            Self::yaml(source)
        }
    }

    /// As [`Document::read`], for a text that has been read as YAML.
    pub(crate) fn of_parsed(document: &yaml::Document) -> Result<Self> {
        if is_json(document.source()) {
            Self::json(document.source())
        } else {
            Ok(Self::Yaml(document.clone()))
        }
    }

    /// Whether the document has the section `ccm`.
    pub(crate) fn is_manifest(&self) -> bool {
        self.root().is_ok_and(|root| root.get("ccm").is_some())
    }

    /// Reads YAML.
    ///
    /// # Errors
    /// As [`yaml::read`], and if the document is not a mapping.
    pub fn yaml(source: &Source) -> Result<Self> {
        let document = Self::Yaml(yaml::read(source, &Limits::default())?);
        document.root().map(|_| document.clone())
    }

    /// Reads JSON.
    ///
    /// # Errors
    /// As [`json::read`], and if the document is not an object.
    pub fn json(source: &Source) -> Result<Self> {
        let bare = source
            .text()
            .strip_prefix('\u{feff}')
            .map(|text| source.with_text(text));
        let source = bare.as_ref().unwrap_or(source);
        let (value, repeats) = json::read_data(source)?;
        let document = Self::Json(source.clone(), value, repeats);
        document.root().map(|_| document.clone())
    }

    /// The source of the document.
    #[must_use]
    pub fn source(&self) -> &Source {
        match self {
            Self::Yaml(document) => document.source(),
            Self::Json(source, ..) => source,
        }
    }

    pub(crate) fn root(&self) -> Result<Part<'_>> {
        let (root, source) = match self {
            Self::Yaml(document) => (Part::Yaml(document, document.root()), document.source()),
            Self::Json(source, value, _) => (Part::Json(source, value), source),
        };
        let fault = match root {
            root if root.is_map() => return Ok(root),
            root if root.is_null() => HieraFault::Empty,
            _ => HieraFault::DocumentNotMap,
        };
        let site = root.site().unwrap_or_else(|| source.at(Span::point(0)));
        Err(Error::new(Kind::Hiera(fault)).at(site))
    }

    /// Merges the defaults, the levels that match, and `data_overrides`.
    ///
    /// # Errors
    /// A [`HieraFault`], or the error of an expression.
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

fn is_json(source: &Source) -> bool {
    let text = source.text().trim_start_matches('\u{feff}');
    text.trim_start().starts_with(['{', '['])
}

impl Resolved {
    /// Merges another source over this one. Maps are merged and lists are joined, whatever the
    /// merge modes of the two sources are. The rules of both apply. The warnings of `over` are not
    /// copied.
    pub fn merge(&mut self, over: &Self) {
        self.flaws.merge(&self.data, &over.data, &over.flaws);
        self.overlay(over.data.clone());
        self.add_rules(over);
    }

    /// Adds the rules of another source.
    pub(crate) fn add_rules(&mut self, over: &Self) {
        self.rules.extend(over.rules.iter().cloned());
        self.rules.sort_by(|a, b| a.key.cmp(&b.key));
    }

    /// As [`Resolved::merge`], for data without rules.
    pub fn overlay(&mut self, over: Map) {
        self.data = merge::deep_maps(core::mem::take(&mut self.data), over);
    }

    /// The rules that the data breaks: one failure for each key, in the order of the keys.
    #[must_use]
    pub fn failures(&self) -> Vec<Failure> {
        rules::failures(&self.rules, &self.data)
    }

    /// Removes the keys that are unset: null, or required and empty.
    pub(crate) fn remove_unset(&mut self) {
        let required = self.rules.iter().filter(|rule| rule.required);
        let mut required: Vec<&[Text]> = required.map(|rule| &*rule.path).collect();
        required.sort_unstable();
        self.data = rules::without_unset(&self.data, &[], &required);
    }

    /// The path components of the key that failed validation.
    pub(crate) fn path_of(&self, failure: &Failure) -> &[Text] {
        let first = self.rules.partition_point(|rule| rule.key < failure.key);
        self.rules.get(first).map_or(&[], |rule| &rule.path)
    }

    /// Names the overrides that have the top-level key of a failure, as the end of a sentence.
    pub(crate) fn levels_of(&self, failure: &Failure) -> String {
        let key = self.path_of(failure).first();
        let has_key = |level: &&UsedLevel| key.is_some_and(|key| level.keys.contains(key));
        let levels = self.levels.iter().filter(has_key).take(3);
        levels
            .map(|level| format!("; the override {} has that key", level.name))
            .collect()
    }

    /// Checks that the data satisfies all rules.
    ///
    /// # Errors
    /// [`HieraFault::Broken`] with the failures.
    pub fn enforce(&self) -> Result<()> {
        let failures = self.failures();
        if failures.is_empty() {
            return Ok(());
        }
        let mut sentences: Vec<String> = failures
            .iter()
            .take(SHOWN)
            .flat_map(|failure| {
                let levels = self.levels_of(failure);
                failure.sentences().map(move |sentence| sentence + &levels)
            })
            .collect();
        if failures.len() > SHOWN {
            sentences.push(format!("and {} more keys", failures.len() - SHOWN));
        }
        Err(Kind::Hiera(HieraFault::Broken(sentences)).into())
    }

    fn check_extent(&self) -> Result<()> {
        Value::Map(self.data.clone()).check_extent()
    }

    fn warn(&mut self, text: String, site: Option<Location>) {
        let warning = Error::invalid(text);
        self.warnings.push(match site {
            Some(site) => warning.at(site),
            None => warning,
        });
    }

    /// Warns of a document whose values are at the top level, where they have no effect. Manifests
    /// are exempt, since they need no data section.
    fn warn_of_plain_data(&mut self, root: Part<'_>, data_key: &str) {
        let sections = [data_key, "hierarchy", "overrides", "ccm"];
        if sections.iter().any(|section| root.get(section).is_some()) {
            return;
        }
        if let Some((first, _)) = root.members().unwrap_or_default().first() {
            let text = format!(
                "no {data_key}, hierarchy or overrides: this document is ignored; put \
                 \"{data_key}:\" above {first}"
            );
            self.warn_of_ignored(text, root.site(), true);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render::World;
    use alloc::string::ToString;

    fn resolve(text: &str, facts: &str) -> Result<Resolved> {
        let world = World::sandbox(json::parse(facts)?);
        Document::read(&Source::new("h.yaml", text))?
            .resolve(&Env::confined(&world), &Options::default())
    }

    fn data(text: &str, facts: &str) -> String {
        let resolved = resolve(text, facts).unwrap();
        crate::value::json::to_string(
            &Value::Map(resolved.data),
            crate::value::json::JsonStyle::COMPACT,
        )
        .unwrap()
    }

    #[test]
    fn deep_merges_all_keys_of_all_levels() {
        let text = "hierarchy: {order: [a, b], merge: deep}\ndata: {n: {x: 1, l: [1]}}\n\
                    overrides:\n  a: {n: {y: {p: 1}, l: [2]}}\n  b: {n: {x: 3, y: {q: 2}, l: [3]}}\n";
        assert_eq!(
            data(text, "{}"),
            r#"{"n":{"l":[1,2,3],"x":3,"y":{"p":1,"q":2}}}"#
        );
    }

    #[test]
    fn a_missing_path_is_empty_or_its_default() {
        let text = "data:\n  a: \"${ lookup('data.nothing') }\"\n  b: \"${ lookup('data.nothing', 7) }\"\n";
        assert_eq!(data(text, "{}"), r#"{"a":"","b":7}"#);
    }

    #[test]
    fn a_level_with_puppet_syntax_is_skipped_with_a_warning() {
        let text = "hierarchy: {order: ['env:%{env}']}\ndata: {v: \"%{alias('x')}\"}\noverrides: {'env:%{env}': {v: 1}}\n";
        assert_eq!(data(text, r#"{"env": "prod"}"#), r#"{"v":"%{alias('x')}"}"#);
        let warnings = resolve(text, "{}").unwrap().warnings;
        assert_eq!(
            warnings[0].to_string(),
            "level env:%{env} is skipped: %{…} is not supported, write {{ lookup('facts.name') }} (h.yaml:1:21) [level-fact]"
        );
    }

    #[test]
    fn lists_are_joined_without_flattening() {
        let text = "hierarchy: {order: [x], merge: deep}\ndata: {l: [a, [b, c]]}\noverrides: {x: {l: [c, d]}}\n";
        assert_eq!(data(text, "{}"), r#"{"l":["a",["b","c"],"c","d"]}"#);
    }

    #[test]
    fn a_fault_names_key_expression_and_line() {
        let fault = resolve("data:\n  web:\n    - 1\n    - \"x ${ 1 + }\"\n", "{}").unwrap_err();
        assert!(
            fault.to_string().starts_with("resolving data.web[1]: "),
            "{fault}"
        );
        assert_eq!(fault.sites().last().unwrap().to_string(), "h.yaml:4:7");
        let fault = resolve("data: {}\nhierarchy: {order: [x], merge: zip}\n", "{}").unwrap_err();
        assert_eq!(
            fault.to_string(),
            "unsupported merge mode zip in hierarchy.merge, it must be first or deep (h.yaml:2:32)"
        );
    }

    #[test]
    fn a_null_printed_into_data_gives_a_warning() {
        let resolved = resolve("data: {a: \"x {{ Facts.nope }}\"}\n", "{}").unwrap();
        assert_eq!(resolved.data.get("a"), Some(&Value::from("x <nil>")));
        assert!(resolved.warnings[0].to_string().contains("Facts.nope"));
    }

    #[test]
    fn values_at_the_top_level_give_a_warning() {
        let warnings = |text: &str| resolve(text, "{}").unwrap().warnings;
        assert_eq!(
            warnings("servers: [a]\nport: 1\n")[0].to_string(),
            "no data, hierarchy or overrides: this document is ignored; put \"data:\" above servers (h.yaml:1:1) [unknown-key]"
        );
        assert_eq!(warnings("{\"servers\": []}").len(), 1);
        for fine in ["{}", "data: {}\nx-a: 1\n", "ccm: {resources: []}\n"] {
            assert!(warnings(fine).is_empty(), "{fine}");
        }
    }

    #[test]
    fn a_level_with_an_unknown_fact_gives_one_warning() {
        let text = "data: {a: \"x {{ Facts.nope }}\"}\nhierarchy: {order: [\"{{ Facts.site }}\", \"x{{ Facts.rack }}\"]}\n";
        let resolved = resolve(text, "{}").unwrap();
        let warnings: Vec<_> = resolved.warnings.iter().map(ToString::to_string).collect();
        let about = |fact: &str| warnings.iter().filter(|text| text.contains(fact)).count();
        assert_eq!(
            (
                about("Facts.nope"),
                about("Facts.site"),
                about("Facts.rack")
            ),
            (1, 1, 1),
            "{warnings:?}"
        );
    }

    #[test]
    fn a_level_that_cannot_match_gives_a_warning() {
        let warnings = |order: &str, overrides: &str| {
            let text = format!(
                "hierarchy: {{order: [\"{order}\"]}}\noverrides: {{{overrides}: {{a: 1}}}}\n"
            );
            let resolved = resolve(&text, r#"{"os": {"family": "debian"}, "site": ""}"#).unwrap();
            let texts = resolved.warnings.iter().map(ToString::to_string);
            texts.collect::<Vec<_>>().join("\n")
        };
        let family = "os:{{ lookup('facts.os.family') }}";
        assert!(
            warnings("os:{{ lookup('facts.family') }}", "os:debian")
                .contains("fact facts.family does not exist; did you mean facts.os.family?")
        );
        assert!(
            warnings(family, "os:Debian")
                .contains("its value is os:debian, so the override os:Debian is not used")
        );
        assert!(warnings(family, "site:x").contains("no override begins with os:"));
        for fine in ["os:debian", "os:alpine"] {
            assert_eq!(warnings(family, fine), "");
        }
        assert_eq!(warnings("site:{{ lookup('facts.site') }}", "site:x"), "");
        for optional in [
            "lookup('facts.rack', 'none')",
            "lookup('facts.rack.room', '')",
            "Facts.rack ?? ''",
            "Facts.rack?.room ?? Facts.room ?? ''",
            "Facts.rack != nil ? Facts.rack : ''",
        ] {
            let level = format!("site:{{{{ {optional} }}}}");
            assert_eq!(warnings(&level, "site:x"), "", "{optional}");
        }
        assert!(
            warnings("site:{{ Facts.rack?.room }}", "site:x")
                .contains("write lookup('facts.rack', '')")
        );
    }

    #[test]
    fn an_expression_without_its_last_brace_gives_a_warning() {
        let resolved = resolve("data: {a: \"{{ Facts.x }\"}\n", "{}").unwrap();
        assert_eq!(
            resolved.warnings[0].to_string(),
            "{{ Facts.x } is treated as plain text: an expression must be between {{ and }}; to keep it, write {{ `TEXT` }} (h.yaml:1:11) [unevaluated-text]"
        );
    }

    #[test]
    fn levels_that_are_listed_many_times_reach_a_limit() {
        let list = "x".repeat(1 << 20);
        let order = "a,".repeat(100);
        let text = format!(
            "hierarchy: {{order: [{order}], merge: deep}}\noverrides: {{a: {{l: [{list}]}}}}\n"
        );
        assert!(matches!(
            resolve(&text, "{}").unwrap_err().kind(),
            Kind::Limit(_)
        ));
    }

    #[test]
    fn all_broken_rules_are_reported_in_the_order_of_keys() {
        let text = "data:\n  # @require\n  z: ''\n  # @validate isInt(value)\n  b: q\n";
        assert_eq!(
            resolve(text, "{}")
                .unwrap()
                .enforce()
                .unwrap_err()
                .to_string(),
            "key \"b\" failed validation \"isInt(value)\" (h.yaml:4:3)\nkey \"z\" is required but has no value (h.yaml:2:3)"
        );
    }

    #[test]
    fn the_rules_of_all_sources_apply_to_the_merged_data() {
        let mut own = resolve("data:\n  # @require\n  user: ''\n", "{}").unwrap();
        assert!(own.enforce().is_err());
        own.merge(&resolve("data:\n  user: web\n  # @require\n  key: ''\n", "{}").unwrap());
        assert_eq!(own.failures().len(), 1);
        own.overlay([("key".into(), Value::from("k"))].into_iter().collect());
        assert!(own.enforce().is_ok());
    }
}
