//! Suggests a path if the given one does not exist: `Data.port` for `Data.prot`.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;

use super::{Env, World};
use crate::hints;
use crate::names::Fuel;
use crate::text::nearest::nearest;
use crate::value::{Map, Value};

/// The maximum number of keys that are visited when searching all nesting levels for a suggestion.
const MOST: usize = 10_000;

/// Whether a path such as `Data.port` or `facts.site` exists.
pub(crate) enum Known {
    /// The path exists, or it is not a plain path.
    Fine,
    /// The path does not exist. The most similar existing path, if there is one.
    Missing(Option<String>),
}

/// What a path is read for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Use {
    Value,
    /// A level of a hierarchy, where right manifests name facts that the machine lacks.
    Level,
}

impl World {
    /// Checks whether `path`, such as `Data.port`, exists in this world's variables.
    #[must_use]
    pub(crate) fn known_path(&self, path: &str) -> Known {
        let is_fact = path.starts_with("facts.") || path.starts_with("Facts.");
        let purpose = if is_fact { Use::Level } else { Use::Value };
        known_in(self.variables(), path, purpose)
    }

    /// Whether the top-level fact `name` is missing, but `host.info` has that key.
    fn is_only_in_host_info(&self, name: &str) -> bool {
        let has = |path: &[&str]| {
            let mut keys = path.iter();
            (keys.try_fold(self.facts(), |map, key| map.as_map()?.field(key))).is_some()
        };
        !has(&[name]) && has(&["host", "info", name])
    }

    /// As [`meant_fact`], for a run that goes on: it gathers only `host`, and the family in `path`.
    pub(super) fn misplaced_fact(&self, path: &str) -> Option<String> {
        let rest = path
            .strip_prefix("Facts.")
            .or(path.strip_prefix("facts."))?;
        let facts = self.facts().as_map()?;
        let mut searched = facts.outline().clone();
        for family in ["host", rest.split('.').next()?] {
            if let Some(members) = facts.get(family) {
                searched.insert(family, members.clone());
            }
        }
        // The caller has judged the names beside the missing one.
        let parent = path.rsplit_once('.')?.0;
        let is_elsewhere = |meant: &String| {
            meant
                .rsplit_once('.')
                .is_some_and(|(other, _)| other != parent)
        };
        meant_fact(&Value::Map(searched), path).filter(is_elsewhere)
    }

    /// If a nested fact such as `Facts.site.nmae` is missing, returns a similar path inside of the
    /// same top-level fact. This gathers no other family of facts.
    pub(crate) fn similar_nested_fact(&self, path: &str) -> Option<String> {
        let (root, rest) = path.split_once('.')?;
        let (name, _) = rest.split_once('.')?;
        let fact = self.facts().as_map()?.get(name)?;
        match known_in(&[(name, fact.clone())], rest, Use::Level) {
            Known::Missing(near) => Some(format!("{root}.{}", near?)),
            Known::Fine => None,
        }
    }
}

impl Env<'_> {
    /// Like [`World::known_path`], but also checks paths that start with `Item`.
    pub(crate) fn known_path(&self, path: &str) -> Known {
        known_in(self.variables(), path, Use::Value)
    }

    /// Evaluates a level as if its missing facts, such as `facts.hostname`, were those of
    /// `host.info`. Returns the first such fact, and the value of the level.
    pub(crate) fn level_with_host_info<'t>(
        &self,
        level: &'t str,
        fuel: &Fuel,
    ) -> Option<(&'t str, String)> {
        let ends_name = |letter: char| !letter.is_alphanumeric() && !"_-".contains(letter);
        let (mut corrected, mut first) = (String::new(), None);
        for part in level.split_inclusive('.') {
            let name = part.split(ends_name).next().unwrap_or(part);
            if (corrected.ends_with("facts.") || corrected.ends_with("Facts."))
                && self.world.is_only_in_host_info(name)
            {
                corrected.push_str("host.info.");
                first = first.or(Some(name));
            }
            corrected.push_str(part);
        }
        let first = first?;
        // The author has not written this text, so its slips are discarded.
        let world = self.world.with_data(self.world.data().clone());
        let world = &world.with_slips(Rc::default());
        let filled = Env { world, ..*self }.level(&corrected, fuel).ok()?;
        filled.matched.then_some((first, filled.text))
    }

    /// Returns the most similar existing path if `path` does not exist. In `ccm check`, also
    /// records whether the missing path may exist on the target.
    pub(crate) fn nearest_to(&self, path: &str) -> Option<String> {
        match known_in(self.variables(), path, Use::Value) {
            Known::Missing(nearest) => {
                if let Some(target) = &self.world.target {
                    let is_unrelated =
                        || matches!(self.world.known_path(path), Known::Missing(None));
                    target.add_missing(path, nearest.is_some() && !is_unrelated());
                }
                match path.split_once('.') {
                    Some(("Facts" | "facts", _)) => meant_fact(self.world.facts(), path),
                    _ => nearest,
                }
            }
            Known::Fine => None,
        }
    }
}

/// The fact that was probably meant by a missing `path`, such as `Facts.hostname`. `None` for a
/// path that does not start with `Facts` or `facts`.
#[must_use]
pub fn meant_fact(facts: &Value, path: &str) -> Option<String> {
    let Known::Missing(near) = known_in(&[("facts", facts.clone())], path, Use::Value) else {
        return None;
    };
    let (root, name) = path.split_once('.')?;
    if let Some(ours) = hints::fact(name) {
        return Some(format!("{root}.{ours}"));
    }
    near
}

fn known_in(variables: &[(&str, Value)], path: &str, purpose: Use) -> Known {
    let plain = |letter: char| letter.is_alphanumeric() || "._-".contains(letter);
    let Some((root, rest)) = path.split_once('.').filter(|_| path.chars().all(plain)) else {
        return Known::Fine;
    };
    let mut roots = variables.iter();
    let Some((_, top)) = roots.find(|(name, _)| name.eq_ignore_ascii_case(root)) else {
        return Known::Fine;
    };
    let misplaced = || {
        let found = match root {
            "Facts" | "facts" => fact_elsewhere(top, rest)?,
            _ => elsewhere(top, rest)?,
        };
        (purpose == Use::Value || is_related(top, rest, &found)).then(|| format!("{root}.{found}"))
    };
    let mut value = top;
    let mut parent = String::from(root);
    for name in rest.split('.') {
        let member = match (value, name.parse::<usize>()) {
            (Value::Map(map), _) => map.field(name),
            (Value::List(items), Ok(index)) if purpose == Use::Level => items.get(index),
            (Value::Null, _) => None,
            // Leave member access on other types to the evaluator, which reports its own error.
            _ => return Known::Fine,
        };
        if let Some(member) = member {
            value = member;
            parent = format!("{parent}.{name}");
            continue;
        }
        let map = value.as_map();
        let near = map.and_then(|map| nearest(name, map.iter().map(|(key, _)| &**key)));
        return Known::Missing(match near {
            Some(near) => Some(format!("{parent}.{near}")),
            None if value.as_list().is_some() => None,
            None => misplaced(),
        });
    }
    Known::Fine
}

/// Whether more than the end of a name links the missing fact `path` to the fact `found`. So
/// `site.name` does not stand for `hostname`, but `os.family` stands for `platformFamily`.
fn is_related(facts: &Value, path: &str, found: &str) -> bool {
    let Some((first, rest)) = path.split_once('.').filter(|_| hints::fact(path).is_none()) else {
        return true;
    };
    found.contains(first)
        || found.strip_prefix("host.info.") == Some(rest)
        || fact_elsewhere(facts, first).is_some_and(|other| other.contains('.'))
}

/// As [`elsewhere`], but leaves out what is more likely a site's own fact. `role` does not mean
/// `virtualizationRole`, and `model` not that of `host.board`, which only some machines have.
fn fact_elsewhere(facts: &Value, path: &str) -> Option<String> {
    let found = elsewhere(facts, path)?;
    let is_own = match found.rsplit_once('.') {
        _ if found.starts_with("host.board") => !path.starts_with("host."),
        Some((_, last)) if !path.contains('.') => !last.eq_ignore_ascii_case(path),
        _ => false,
    };
    (!is_own || hints::fact(path).is_some()).then_some(found)
}

/// Searches all levels for the first key that ends with the last component of `path`. For example,
/// finds `host.info.platformFamily` for `os.family`.
fn elsewhere(top: &Value, path: &str) -> Option<String> {
    let name = path.rsplit('.').next()?.to_ascii_lowercase();
    let mut left = MOST;
    search(top.as_map()?, &name, &mut left)
}

fn search(map: &Map, name: &str, left: &mut usize) -> Option<String> {
    for (key, value) in map.iter() {
        *left = left.checked_sub(1)?;
        let key_name = key.to_ascii_lowercase();
        if key_name == name || (name.len() >= 4 && key_name.ends_with(name)) {
            return Some(String::from(&**key));
        }
        // The nesting limit of documents bounds this recursion.
        if let Some(found) = value.as_map().and_then(|inner| search(inner, name, left)) {
            return Some(format!("{key}.{found}"));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::json;

    fn suggestion(path: &str) -> Option<String> {
        let facts =
            r#"{"host": {"info": {"os": "linux", "platformFamily": "debian"}}, "site": ""}"#;
        let facts = json::parse(facts);
        let data = json::parse(r#"{"web": null, "port": 80}"#);
        match World::new(facts.unwrap(), data.unwrap(), Value::Null).known_path(path) {
            Known::Fine => None,
            Known::Missing(near) => Some(near.unwrap_or_default()),
        }
    }

    #[test]
    fn a_misspelt_or_misplaced_name_is_found() {
        assert_eq!(suggestion("Data.prot").unwrap(), "Data.port");
        assert_eq!(
            suggestion("facts.os.family").unwrap(),
            "facts.host.info.platformFamily"
        );
        assert_eq!(suggestion("facts.host.inof.x").unwrap(), "facts.host.info");
        assert_eq!(suggestion("Data.web.port").unwrap(), "Data.port");
        assert_eq!(suggestion("facts.font.family").unwrap(), "");
        assert_eq!(suggestion("facts.rack").unwrap(), "");
    }

    #[test]
    fn existing_paths_and_other_expressions_need_no_suggestion() {
        for path in [
            "facts.site",
            "Data.port",
            "Data.port.x",
            "other.x",
            "Data.a + 1",
        ] {
            assert_eq!(suggestion(path), None, "{path}");
        }
    }
}
