//! Slips in the levels of a hierarchy, and in the names of its overrides.
//!
//! A level whose fact is missing is skipped, as the specification says, so it never fails a run.
//! An override that was meant for this machine and is missed fails the resources that read its keys.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::hierarchy::{self, Hierarchy, Level, Merge};
use super::mistakes::use_of_data;
use super::{Document, Part, Resolved};
use crate::error::{Error, LackKind, Lint, Severity};
use crate::names::Fuel;
use crate::render::{Env, Known, Mark, Slip, World, value_mistake};
use crate::text::nearest::is_one_edit;
use crate::value::{Map, Value};

impl Resolved {
    /// Warns of a level that is skipped. If it `looks_misspelt`, `ccm check` fails.
    pub(super) fn warn_of_level(&mut self, level: &Level<'_>, slip: Error, looks_misspelt: bool) {
        let mut slip = level.site.iter().cloned().fold(slip, Error::at);
        slip = slip.named(Lint::LevelFact);
        if looks_misspelt {
            slip.set_severity(Severity::FailsCheck);
        }
        self.warnings.push(slip);
    }

    /// Warns of a level whose fact does not exist, and returns whether that is so.
    pub(super) fn warn_of_missing_fact(&mut self, level: &Level<'_>, world: &World) -> bool {
        let Some(path) = level.fact() else {
            return false;
        };
        let Known::Missing(near) = world.known_path(&path) else {
            return false;
        };
        let hint = near.as_ref().map(|near| format!("did you mean {near}? "));
        let text = format!(
            "level {}: fact {path} does not exist; {}\"ccm facts\" lists the facts; if only some \
             machines have it, write lookup('facts.{}', '')",
            level.text,
            hint.unwrap_or_default(),
            path.get("facts.".len()..).unwrap_or("")
        );
        self.warn_of_level(
            level,
            Error::invalid(text).lacking(LackKind::Other, &path),
            near.is_some(),
        );
        true
    }

    /// Explains why no override has the `name` that a level gives, if that may be a mistake.
    /// `collection` is the type of a list or map that the level has printed.
    pub(super) fn warn_of_unmatched(
        &mut self,
        level: &Level<'_>,
        name: &str,
        collection: Option<&str>,
        hierarchy: &Hierarchy<'_>,
    ) {
        let names = || hierarchy.overrides.iter().map(|(name, _)| &**name);
        let fixed = level.text.split(['{', '$']).next().unwrap_or("");
        // YAML keeps a final quote that was never opened.
        let meant = name.trim_end_matches(['"', '\'']);
        let (reason, looks_misspelt) = if let Some(kind) = collection {
            (hierarchy::not_one_name(kind), true)
        } else if let Some(other) = names().find(|other| other.eq_ignore_ascii_case(meant)) {
            let cause = if other == meant {
                "a quote is not opened"
            } else {
                "names are case-sensitive"
            };
            let text = format!("its value is {name}, so the override {other} is not used: {cause}");
            if let Some(values) = hierarchy.overrides.get(other) {
                let slip = level.blame(Error::invalid(text.clone()));
                self.add_missed_override(*values, &slip.named(Lint::LevelFact), &|_| false);
            }
            (text, true)
        } else if names().next().is_some()
            && fixed.len() < level.text.len()
            && !names().any(|other| other.starts_with(fixed))
        {
            let is_near = |other: &str| is_one_edit(label(other), label(name));
            (
                format!("no override begins with {fixed}"),
                names().any(is_near),
            )
        } else {
            return;
        };
        let slip = Error::invalid(format!("level {}: {reason}", level.text));
        self.warn_of_level(level, slip, looks_misspelt);
    }

    /// Warns of a level with half a delimiter, or else of the overrides that no level can name on any
    /// machine. `given` has the names that the levels give on this machine.
    pub(super) fn warn_of_names(
        &mut self,
        root: Part<'_>,
        hierarchy: &Hierarchy<'_>,
        given: &[String],
    ) {
        let levels = || hierarchy.order.iter();
        // An earlier warning about a level already explains why its override is not used.
        let is_explained = self
            .warnings
            .iter()
            .any(|warning| warning.lint() == Some(Lint::LevelFact) && warning.missing().is_none());
        for level in levels().take(MOST) {
            let Some(mistake) = value_mistake(level.text, root.source().is_private()) else {
                continue;
            };
            // No machine gets the overrides of this level.
            let slip = level.blame(Error::invalid(mistake.clone()));
            let slip = slip.named(Lint::UnevaluatedText);
            for (name, values) in hierarchy.overrides.iter().take(MOST) {
                if label(name) == label(level.text) {
                    self.add_missed_override(*values, &slip, &|_| false);
                }
            }
            if !is_explained {
                return self.warn_of_level(level, Error::invalid(mistake), true);
            }
        }
        let Some(section) = root.get("overrides").filter(|_| levels().len() <= MOST) else {
            return;
        };
        let overrides = hierarchy.overrides.iter();
        let unnamed = overrides.filter(|(name, _)| !levels().any(|level| level.can_be(name)));
        for (name, values) in unnamed.take(MOST) {
            if name.starts_with("x-")
                || matches!(values, Part::Yaml(document, node) if document.holds_anchor(node))
            {
                continue;
            }
            let text = format!(
                "{} of overrides matches no level of hierarchy.order: add its level, or start its \
                 name with x-",
                section.shown_key(name)
            );
            let sites = section.key_site(name).into_iter();
            let mut slip = sites
                .fold(Error::invalid(text), Error::at)
                .named(Lint::UnusedKey);
            let missed = given.iter().position(|given| is_one_edit(given, name));
            // Without a similar level, the level may be commented out on purpose.
            if missed.is_some() || levels().any(|level| is_one_edit(label(level.text), label(name)))
            {
                slip.set_severity(Severity::FailsCheck);
            }
            if let Some(at) = missed {
                let later =
                    (given[at + 1..].iter()).filter_map(|name| hierarchy.overrides.get(name));
                let later = later.filter(|_| hierarchy.merge == Merge::Deep);
                let is_replaced = |key: &str| later.clone().any(|later| later.get(key).is_some());
                self.add_missed_override(*values, &slip, &is_replaced);
            }
            if !is_explained {
                self.warnings.push(slip);
            }
        }
    }

    /// Warns of a level that reads `Data` where it has none.
    pub(super) fn warn_of_data_in_level(&mut self, level: &Level<'_>, env: &Env<'_>) {
        if !env.world().has_data() && use_of_data(level.text).is_some() {
            self.warnings.push(data_in_level(level));
        }
    }

    /// Adds flaws for each override that a level of `document` would select if it could read the
    /// data. The `later` sources win over the document.
    pub(crate) fn add_missed_by_data(
        &mut self,
        document: &Document,
        facts: &Value,
        later: &[Option<&Map>],
    ) {
        let reads_data = |warning: &Error| warning.lint() == Some(Lint::DataInLevel);
        if !self.warnings.iter().any(reads_data) {
            return;
        }
        let Ok(hierarchy) = document.root().and_then(Hierarchy::read) else {
            return;
        };
        let world = World::sandbox(facts.clone()).with_earlier_data(self.data.clone());
        let (env, fuel) = (Env::confined(&world), Fuel::new());
        let is_replaced = |key: &str| later.iter().flatten().any(|data| data.get(key).is_some());
        for level in &hierarchy.order {
            let Ok(filled) = env.level(level.text, &fuel) else {
                continue;
            };
            let Some(values) = hierarchy.overrides.get(&filled.text) else {
                continue;
            };
            let is_used = self.levels.iter().any(|used| used.name == filled.text);
            if !is_used && use_of_data(level.text).is_some() {
                self.add_missed_override(*values, &data_in_level(level), &is_replaced);
            }
            if hierarchy.merge == Merge::First {
                break;
            }
        }
    }

    /// Makes `slip` fail the resources that read a value which an override was meant to set, unless
    /// its top-level key `is_replaced` anyway.
    fn add_missed_override(
        &mut self,
        values: Part<'_>,
        slip: &Error,
        is_replaced: &dyn Fn(&str) -> bool,
    ) {
        let mut waiting = alloc::vec![(Vec::new(), values)];
        while let Some((path, part)) = waiting.pop() {
            let Some(members) = part.members() else {
                self.add_missed(
                    path,
                    part.value(),
                    slip.copy().with_severity(Severity::FailsRun),
                );
                continue;
            };
            for (key, member) in members {
                if !(path.is_empty() && is_replaced(key)) {
                    waiting.push(([&path[..], &[String::from(&**key)]].concat(), member));
                }
            }
        }
    }

    /// Adds a flaw for the value at `path`, as long as that is not the `meant` one.
    pub(crate) fn add_missed(&mut self, path: Vec<String>, meant: Value, slip: Error) {
        self.flaws.add(path, Mark::Missed(meant), Slip::new(slip));
    }

    /// Warns that a level reads `facts.NAME` with a default, and so misses the override that
    /// `facts.host.info.NAME` would select.
    pub(super) fn warn_of_misplaced_fact(&mut self, level: &Level<'_>, name: &str, env: &Env<'_>) {
        let warning = level.suggest(&format!("facts.{name}"), &format!("facts.host.info.{name}"));
        match env.world().slips.manifest {
            Some(_) => env.slip(warning.named(Lint::LevelFact)),
            None => self.warnings.push(warning.named(Lint::LevelFact)),
        }
    }

    /// Warns once if a level was skipped by its default, and its fact looks misspelt. `earlier` is
    /// the number of slips before the level.
    pub(super) fn warn_of_optional_fact(
        &mut self,
        level: &Level<'_>,
        env: &Env<'_>,
        earlier: usize,
    ) {
        let slips = &env.world().slips;
        if let Some(warning) = level.misspelt_fact(env.world()) {
            if slips.len() == earlier {
                env.slip(warning.named(Lint::LevelFact));
            }
            slips.amend(earlier, &|slip| {
                if slip.error.severity() == Severity::Silent {
                    slip.error = slip.error.copy().named(Lint::LevelFact);
                }
            });
        }
        // `ccm hiera parse` has no manifest that would report the slips, so report them here.
        if slips.manifest.is_none() {
            for slip in slips.split_off(earlier) {
                if slip.error.severity() != Severity::Silent {
                    let lint = slip.error.lint().unwrap_or(Lint::LevelFact);
                    let warning = match slip.error.place() {
                        Some(_) => slip.error,
                        None => level.blame(slip.error),
                    };
                    self.warnings.push(warning.named(lint));
                }
            }
        }
    }
}

/// Turns the missing names of a level into warnings about that level. `earlier` is the number of
/// slips before the level.
pub(super) fn excuse_missing_names(env: &Env<'_>, earlier: usize) {
    env.world().slips.amend(earlier, &|slip| {
        let is_of_name = matches!(
            slip.error.lint(),
            None | Some(Lint::MissingName | Lint::EmptyLookup | Lint::LevelFact)
        );
        if is_of_name && !slip.spoils_result() {
            let severity = slip.error.severity();
            slip.error = (slip.error.copy().named(Lint::LevelFact)).with_severity(severity);
            slip.ceiling = Severity::FailsCheck;
        }
    });
}

fn data_in_level(level: &Level<'_>) -> Error {
    let text = "a level sees facts, but no data: choose in the value, as in Data.sizes[Data.stage]";
    level.blame(Error::invalid(text)).named(Lint::DataInLevel)
}

/// The `stage` of `stage:prod`.
fn label(name: &str) -> &str {
    name.split([':', '/']).next().unwrap_or(name)
}

/// The maximum number of levels and overrides that are compared, since each needs a search.
const MOST: usize = 100;
