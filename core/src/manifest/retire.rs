//! The key `ccm.retire`, with which a run removes what its site has created and no longer names.
//!
//! `engine::retire` does that work.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::document::{Document, Unknown, known, map};
use crate::error::{Error, Result};
use crate::span::{Location, Source};
use crate::text::wildcard;
use crate::value::{Map, Text, Value};
use crate::yaml::Node;
use crate::{need, parts};

/// The value of `ccm.retire`.
#[derive(Debug, Clone)]
pub(crate) struct Retire {
    /// The name under which the machine records the site's things.
    pub(crate) site: Text,
    /// The patterns of the things that are never retired.
    pub(crate) keep: Vec<String>,
    /// The patterns of the things that count as created by the site.
    pub(crate) adopt: Vec<String>,
    pub(super) place: Location,
}

/// When a thing is its site's own, and so is retired once it is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ownership {
    Always,
    /// If the site has created the thing.
    IfCreated,
    Never,
    /// The resource only relies on the thing. An entry stays as it is, and none is added.
    Unchanged,
}

impl Ownership {
    /// Whether a thing is own. `is_created` says that the site has created it.
    pub(crate) fn is_own(self, is_created: bool) -> bool {
        match self {
            Self::Always => true,
            Self::IfCreated | Self::Unchanged => is_created,
            Self::Never => false,
        }
    }
}

pub(super) const KEY: &str = "retire";

impl Retire {
    /// Reads the key from the section `ccm`.
    pub(super) fn read(ccm: &Node, source: &Source) -> Result<Option<Self>> {
        let Some(entry) = ccm.entry(KEY) else {
            return Ok(None);
        };
        need!("retire");
        let (node, place) = (&entry.value, source.at(entry.span));
        // A run prepares for the key before it parses the manifest: see `may_retire`.
        if !source.text().contains(KEY) {
            return Err(Error::invalid("write the key `retire` without escapes").at(place));
        }
        let entries = map(node, &"`retire`, as in `retire: {site: NAME}`,", source)?;
        // A misspelt `keep` would remove things, so no setting makes that a warning.
        let (keys, whose) = (["site", "keep", "adopt"], "section retire");
        known(
            entries.iter(),
            &keys,
            whose,
            Unknown::Refuse,
            source,
            &mut Vec::new(),
        )?;
        let site = node.get("site").filter(|site| !site.is_null());
        let Some(name) = site
            .and_then(Node::shared_text)
            .filter(|name| is_name(name))
        else {
            let text = "`retire` needs a `site`: a name of letters, digits, - and _";
            return Err(Error::invalid(text).at(site.map_or(place, |site| source.at(site.span))));
        };
        Ok(Some(Self {
            site: name.clone(),
            keep: patterns(node, "keep", source)?,
            adopt: patterns(node, "adopt", source)?,
            place,
        }))
    }

    /// The key as a manifest has it.
    pub(crate) fn to_value(&self) -> Value {
        let mut map = Map::new();
        map.insert("site", &*self.site);
        for (key, patterns) in [("keep", &self.keep), ("adopt", &self.adopt)] {
            if !patterns.is_empty() {
                map.insert(
                    key,
                    Value::list(patterns.iter().map(|it| (&**it).into()).collect()),
                );
            }
        }
        map.into()
    }

    /// The ownership that the patterns give a thing with these names. `keep` wins over `adopt`.
    pub(crate) fn ownership(&self, ids: &[&str]) -> Ownership {
        let has_match = |patterns: &[String]| {
            let mut patterns = patterns.iter();
            patterns.any(|pattern| ids.iter().any(|id| wildcard::matches(pattern, id)))
        };
        if has_match(&self.keep) {
            Ownership::Never
        } else if has_match(&self.adopt) {
            Ownership::Always
        } else {
            Ownership::IfCreated
        }
    }
}

impl Document {
    /// Refuses the keys that only the top manifest of a run can have.
    pub(crate) fn require_role(&self) -> Result<()> {
        self.refuse_secrets()?;
        let text = "only the top manifest of a run can have `retire`; it covers the roles too";
        let refuse = |key: &Retire| Err(Error::invalid(text).at(key.place.clone()));
        self.retire.get().map_or(Ok(()), refuse)
    }
}

fn is_name(name: &str) -> bool {
    let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"-_".contains(&letter);
    !name.is_empty() && name.bytes().all(is_plain)
}

fn patterns(retire: &Node, key: &str, source: &Source) -> Result<Vec<String>> {
    let Some(list) = retire.get(key).filter(|list| !list.is_null()) else {
        return Ok(Vec::new());
    };
    let fault = |problem: &str, node: &Node| {
        Error::invalid(format!("`retire.{key}` {problem}")).at(source.at(node.span))
    };
    let form = "must be a list of type#name, such as [\"file#/etc/motd\"]";
    let read = |item: &Node| {
        let text = item.text().unwrap_or_default();
        let mut types = parts::TYPES.split(' ').chain(parts::ALWAYS.split(' '));
        match text.split_once('#') {
            _ if text == "*" => Ok(text.into()),
            _ if text.contains("{{") || text.contains("${") => {
                Err(fault("cannot have expressions: use * instead", item))
            }
            None | Some((_, "")) => Err(fault(form, item)),
            Some(("apply", _)) => Err(fault("cannot name a role: list its resources", item)),
            Some((kind, _)) if !types.any(|name| wildcard::matches(kind, name)) => {
                Err(fault(&format!("has the unknown type {kind}"), item))
            }
            Some(_) => Ok(text.into()),
        }
    };
    let items = list.items().ok_or_else(|| fault(form, list))?;
    items.iter().map(read).collect()
}
