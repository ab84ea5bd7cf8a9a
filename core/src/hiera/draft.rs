//! A document that is resolved, apart from the values that its caller has postponed.
//!
//! The draft keeps the defaults and each level apart, so that a postponed value can still be merged
//! in its place. `manifest::built` decides which values wait, and evaluates them.

use alloc::string::String;
use alloc::vec::Vec;

use super::hierarchy::Merge;
use super::mistakes::{Search, add_evaluated};
use super::part::Trail;
use super::{Part, Privacy, Resolved};
use crate::error::{Error, Result};
use crate::names::Fuel;
use crate::render::{Env, Flaws, Mark, Slip};
use crate::span::Source;
use crate::value::{ITEM, Map, NameSet, Text, Value, merge};

/// The data of a document, with the sections that it was merged from.
pub(crate) struct Draft {
    pub(crate) source: Source,
    pub(crate) resolved: Resolved,
    /// All expressions and levels of the document share this budget.
    pub(crate) fuel: Fuel,
    /// The templates whose results must not be shown, since they read a secret.
    pub(crate) private_templates: NameSet,
    pub(super) privacy: Privacy,
    pub(super) merge: Merge,
    /// The slips that reading the YAML has found.
    pub(super) of_yaml: Vec<Error>,
    /// Whether the values can read `Data`.
    pub(super) has_data: bool,
    /// The defaults, and then each level that is used.
    pub(super) sections: Vec<Section>,
}

pub(super) struct Section {
    pub(super) name: String,
    pub(super) data: Map,
}

/// A top-level value of a section, as it is written.
#[derive(Clone, Copy)]
pub(crate) struct Written<'a> {
    pub(crate) key: &'a Text,
    pub(crate) part: Part<'a>,
    section: usize,
}

/// Returns a placeholder for a value that is not to be evaluated yet.
pub(crate) type Postpone<'a, 'p> = dyn FnMut(Written<'a>) -> Option<Value> + 'p;

impl Draft {
    /// A draft without any data.
    pub(crate) fn new(source: Source) -> Self {
        Self {
            source,
            resolved: Resolved::default(),
            fuel: Fuel::new(),
            private_templates: NameSet::default(),
            privacy: Privacy::default(),
            merge: Merge::First,
            of_yaml: Vec::new(),
            has_data: false,
            sections: Vec::new(),
        }
    }

    /// Evaluates the values of a section, but not its keys, and returns the section's data.
    pub(super) fn add_section<'a>(
        &mut self,
        name: &str,
        section: Part<'a>,
        env: &Env<'_>,
        postpone: &mut Postpone<'a, '_>,
    ) -> Result<Map> {
        let members = section.members().unwrap_or_default();
        let mut flaws = self.search(name, section).flaws;
        let mut entries = Vec::with_capacity(members.len());
        for (key, part) in members {
            let section = self.sections.len();
            let value = match postpone(Written { key, part, section }) {
                Some(placeholder) => placeholder,
                None => part.expand(name, key, &mut |part, text, trail| {
                    let earlier = env.world().slips.len();
                    let value = self.evaluate(text, env)?;
                    add_evaluated(&mut flaws, env, earlier, part, trail, &value);
                    Ok(value)
                })?,
            };
            entries.push((key.clone(), value));
        }
        let data = Map::from_entries(entries);
        let (own, none) = (&mut self.resolved, Map::new());
        if self.merge == Merge::First {
            own.flaws.list.retain(|flaw| data.get(flaw.key()).is_none());
        }
        let base = if self.merge == Merge::Deep {
            &own.data
        } else {
            &none
        };
        own.flaws.merge(base, &data, &flaws);
        self.sections.push(Section {
            name: name.into(),
            data: data.clone(),
        });
        Ok(data)
    }

    /// Searches the text of a section.
    pub(super) fn search(&mut self, name: &str, section: Part<'_>) -> Search<'_> {
        let mut search = Search {
            of_yaml: &self.of_yaml,
            has_data: self.has_data,
            flaws: Flaws::default(),
            warnings: &mut self.resolved.warnings,
        };
        search.value(section, &Trail::of(name));
        search
    }

    /// Gives a slip to each value that an override would have set, had its level not missed it.
    pub(super) fn add_missed(&mut self, section: Part<'_>, slip: &Slip) {
        let Part::Yaml(_, node) = section else { return };
        node.each_scalar_at(&mut Vec::new(), &mut |_, path| {
            let keys = path.iter().take_while(|step| **step != ITEM);
            let path = keys.map(|key| String::from(*key)).collect();
            self.resolved.flaws.add(path, Mark::Path, slip.copy());
        });
    }

    fn evaluate(&mut self, template: &str, env: &Env<'_>) -> Result<Value> {
        let evaluate = || env.data_value(template, &self.fuel);
        let (reader, world) = (self.source.name(), env.world());
        let (result, is_secret) = self.privacy.observe(reader, template, world, evaluate);
        if !is_secret {
            return result;
        }
        self.private_templates.add(template);
        self.privacy.guard(template, result)
    }

    /// The name of the section that has a value.
    pub(crate) fn section_of(&self, written: Written<'_>) -> &str {
        &self.sections[written.section].name
    }

    /// Whether a later level replaces all of a value.
    pub(crate) fn is_replaced(&self, written: Written<'_>) -> bool {
        let mut later = self.sections[written.section + 1..].iter();
        let next = later.find_map(|section| section.data.get(written.key));
        next.is_some_and(|value| self.merge == Merge::First || merge::replaces_all(value))
    }

    /// Replaces the placeholder of a value. [`Draft::merge_again`] must follow.
    pub(crate) fn set(&mut self, written: Written<'_>, value: Value) {
        let section = &mut self.sections[written.section];
        section.data.insert(written.key.clone(), value);
    }

    /// Merges the sections for one key.
    pub(crate) fn merge_again(&mut self, key: &Text) -> Result<()> {
        self.fuel.scan(self.sections.len())?;
        let sections = self.sections.iter();
        let mut values = sections.filter_map(|section| section.data.get(key).cloned());
        let value = match self.merge {
            Merge::First => values.next_back(),
            Merge::Deep => values.reduce(merge::deep),
        };
        let value = value.unwrap_or_default();
        self.resolved.data.insert(key.clone(), value);
        self.resolved.check_extent()
    }
}
