//! Reads `hierarchy` and `overrides`: the levels, their order, and how they are merged.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::part::Part;
use crate::error::{Error, HieraFault, Kind, Result};
use crate::render::World;
use crate::span::Location;
use crate::value::{Map, NameMap, merge};

/// How overrides are merged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Merge {
    /// Only the first level with an override is used. It replaces whole top-level keys.
    First,
    /// All levels are used. Maps are merged, and lists are joined.
    Deep,
}

impl Merge {
    /// Merges the data of a level over the data so far.
    pub(super) fn apply(self, base: Map, over: Map) -> Map {
        match self {
            Self::First => merge::shallow(base, over),
            Self::Deep => merge::deep_maps(base, over),
        }
    }
}

/// The levels of a document.
pub(super) struct Hierarchy<'a> {
    pub(super) order: Vec<Level<'a>>,
    pub(super) merge: Merge,
    /// Overrides by level.
    pub(super) overrides: NameMap<Part<'a>>,
}

/// A hierarchy level as written, before its expressions are evaluated.
pub(super) struct Level<'a> {
    pub(super) text: &'a str,
    pub(super) site: Option<Location>,
}

impl<'a> Hierarchy<'a> {
    /// Reads the `hierarchy` and `overrides` sections. Without `hierarchy`, the only level is
    /// `default`.
    pub(super) fn read(root: Part<'a>) -> Result<Self> {
        let overrides = overrides(root)?;
        let Some(section) = root.get("hierarchy") else {
            let order = alloc::vec![Level {
                text: "default",
                site: None
            }];
            return Ok(Self {
                order,
                merge: Merge::First,
                overrides,
            });
        };
        if !section.is_map() {
            return Err(fault(HieraFault::HierarchyNotMap, section));
        }
        Ok(Self {
            order: order(section)?,
            merge: mode(section)?,
            overrides,
        })
    }
}

impl Level<'_> {
    /// Whether the level can evaluate to `name` on some machine.
    pub(super) fn can_be(&self, name: &str) -> bool {
        match self.text.split_once(['{', '$']) {
            Some((fixed, _)) => name.starts_with(fixed.trim_start()),
            None => name == self.text,
        }
    }

    /// The path of the first fact that this level reads, with dots in place of literal brackets.
    pub(super) fn fact(&self) -> Option<String> {
        let is_of_name = |letter: char| letter.is_alphanumeric() || "_-".contains(letter);
        let start = ["facts.", "Facts.", "Facts["]
            .iter()
            .find_map(|root| self.text.find(root))?;
        let (mut path, mut rest) = (String::new(), self.text.get(start..)?);
        loop {
            let end = rest.find(|letter| !is_of_name(letter) && letter != '.');
            let (plain, after) = rest.split_at(end.unwrap_or(rest.len()));
            path.push_str(plain);
            let Some((key, after)) = after.strip_prefix('[').and_then(|key| key.split_once(']'))
            else {
                return Some(path);
            };
            let name = key.trim_matches(['\'', '"']);
            let is_literal = name != key || key.parse::<usize>().is_ok();
            if !is_literal || !name.chars().all(is_of_name) {
                return Some(path);
            }
            path.extend([".", name]);
            rest = after;
        }
    }

    /// The warning for a level that allows for a missing fact, if the fact is nested and looks
    /// misspelt. A name in brackets is never taken for a slip.
    pub(super) fn misspelt_fact(&self, world: &World) -> Option<Error> {
        let path = self.fact().filter(|path| self.text.contains(path))?;
        let near = world.similar_nested_fact(&path)?;
        Some(self.suggest(&path, &near))
    }

    /// Whether this level begins like `other`, and reads `fact` from `host.info`.
    pub(super) fn corrects(&self, other: &Level<'_>, fact: &str) -> bool {
        self.text.split('{').next() == other.text.split('{').next()
            && self.text.contains(&["host.info.", fact].concat())
    }

    /// The warning that the level reads the missing fact `path`, and probably means `near`.
    pub(super) fn suggest(&self, path: &str, near: &str) -> Error {
        let text = format!("level {}: fact {path} does not exist", self.text);
        let advice = format!("did you mean {near}? If not, write its name in brackets, with ??");
        let warning = Error::advising(text, &advice);
        match &self.site {
            Some(site) => warning.at(site.clone()),
            None => warning,
        }
    }

    /// Adds the level's text and source position to an error from one of its expressions.
    pub(super) fn blame(&self, fault: Error) -> Error {
        let fault = fault.doing(alloc::format!("resolving hierarchy level {}", self.text));
        match &self.site {
            Some(site) => fault.at(site.clone()),
            None => fault,
        }
    }
}

/// The warning for a level whose expression gives a list or a map instead of one name.
pub(super) fn not_one_name(kind: &str) -> String {
    format!(
        "it evaluates to a {kind} where one name is needed, so no override is used; write a level \
         for each override, such as \"{{{{ 'web' in Facts.groups ? 'group:web' : '' }}}}\""
    )
}

/// Maximum number of levels.
const LEVELS: usize = 10_000;

fn order(section: Part<'_>) -> Result<Vec<Level<'_>>> {
    let Some(order) = section.get("order") else {
        return Err(fault(HieraFault::OrderNotList, section));
    };
    let items = order
        .items()
        .ok_or_else(|| fault(HieraFault::OrderNotList, order))?;
    if items.len() > LEVELS {
        let error = Error::limit(alloc::format!(
            "hierarchy.order has more than {LEVELS} levels"
        ));
        return Err(match order.site() {
            Some(site) => error.at(site),
            None => error,
        });
    }
    items
        .into_iter()
        .map(|item| match item.text() {
            Some(text) => Ok(Level {
                text,
                site: item.site(),
            }),
            None => Err(fault(HieraFault::OrderNotTexts, item)),
        })
        .collect()
}

fn mode(section: Part<'_>) -> Result<Merge> {
    let Some(mode) = section.get("merge").filter(|mode| !mode.is_null()) else {
        return Ok(Merge::First);
    };
    match mode.text() {
        Some("") => Ok(Merge::First),
        Some(text) if text.eq_ignore_ascii_case("first") => Ok(Merge::First),
        Some(text) if text.eq_ignore_ascii_case("deep") => Ok(Merge::Deep),
        text => Err(fault(
            HieraFault::UnknownMerge(text.map_or_else(|| mode.shown(), ToString::to_string)),
            mode,
        )),
    }
}

fn overrides(root: Part<'_>) -> Result<NameMap<Part<'_>>> {
    let mut overrides = NameMap::default();
    let Some(section) = root.get("overrides").filter(|section| !section.is_null()) else {
        return Ok(overrides);
    };
    for (name, level) in section
        .members()
        .ok_or_else(|| fault(HieraFault::OverridesNotMap, section))?
    {
        if level.is_map() {
            overrides.insert(name.clone(), level);
        } else if !level.is_null() {
            return Err(fault(HieraFault::LevelNotMap(String::from(&**name)), level));
        }
    }
    Ok(overrides)
}

fn fault(fault: HieraFault, part: Part<'_>) -> Error {
    let error = Error::new(Kind::Hiera(fault));
    match part.site() {
        Some(site) => error.at(site),
        None => error,
    }
}
