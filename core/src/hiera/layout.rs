//! Slips about keys that have no effect where they stand, so that the defaults win.

use alloc::format;
use alloc::string::String;

use super::{DATA, Part, Resolved};
use crate::error::{Error, Lint, Severity};
use crate::span::Location;
use crate::text::nearest::hint;
use crate::yaml::pitfalls::odd_space_hint;

impl Resolved {
    /// Warns of a document whose values are at the top level, where they have no effect. Manifests
    /// are exempt, since they need no data section.
    pub(super) fn warn_of_plain_data(&mut self, root: Part<'_>, data_key: &str) {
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

    /// Warns of unknown and misplaced keys in and around the sections.
    pub(super) fn warn_of_layout(&mut self, root: Part<'_>) {
        // A manifest has its own test, and a document without any section has its own warning.
        if root.get("ccm").is_none() && SECTIONS.iter().any(|key| root.get(key).is_some()) {
            let lacks_data = root.get(DATA).is_none_or(Part::is_null);
            self.warn_of_unknown(root, &SECTIONS, "at the top level", lacks_data);
        }
        if let Some(section) = root.get("hierarchy") {
            self.warn_of_unknown(section, &["order", "merge"], "below hierarchy", false);
            if let Part::Yaml(document, node) = section
                && let Some(merge) = node.entry("merge")
                && merge.value.text() == Some("")
            {
                self.warnings.push(merge.without_value(document.source()));
            }
        }
        let Some(data) = root.get(DATA).filter(|data| !data.is_null()) else {
            return;
        };
        if !data.is_map() {
            let text =
                "data is not a map, so it is ignored: write \"key: value\" below it, or data: {}";
            let is_empty =
                data.text() == Some("") || data.items().is_some_and(|all| all.is_empty());
            let hint = data.text().and_then(odd_space_hint).unwrap_or_default();
            self.warn_of_ignored([text, &hint].concat(), root.key_site(DATA), !is_empty);
        }
        for (key, partner, member, empty) in [
            ("overrides", "hierarchy", "default", "{}"),
            ("hierarchy", "overrides", "order", "{order: [default]}"),
        ] {
            if let (None, Some(inner)) = (root.get(key), data.get(key))
                && (inner.is_map() || inner.is_null())
                && root.get(partner).or(inner.get(member)).is_some()
            {
                let text = format!(
                    "{key} is indented below data, so it is only a value: if you mean that, add \
                     \"{key}: {empty}\" at the top level"
                );
                self.warn_of_ignored(text, data.key_site(key), root.get(partner).is_some());
            }
        }
    }

    /// Reports a part of a file that is ignored. If it `was_meant` to count, the structure of the
    /// file is wrong, which stops the manifest.
    pub(super) fn warn_of_ignored(
        &mut self,
        text: String,
        site: Option<Location>,
        was_meant: bool,
    ) {
        let mut slip = site.into_iter().fold(Error::invalid(text), Error::at);
        slip = slip.named(Lint::UnknownKey);
        if was_meant {
            slip.set_severity(Severity::FailsRun);
        }
        self.warnings.push(slip);
    }

    /// Reports the keys of `map` that are not `known`. If the file `lacks_data`, they are its values.
    fn warn_of_unknown(&mut self, map: Part<'_>, known: &[&str], place: &str, lacks_data: bool) {
        for (key, value) in map.members().unwrap_or_default().into_iter().take(MOST) {
            if known.contains(&&**key) || key.starts_with("x-") || &**key == "$schema" {
                continue;
            }
            let near = hint(
                key,
                known.iter().copied().filter(|key| map.get(key).is_none()),
            );
            if !near.is_empty()
                || !matches!(value, Part::Yaml(document, node) if document.holds_anchor(node))
            {
                let text = format!(
                    "{} has no effect {place}, where the keys are {}, and your own that start with x-{near}",
                    map.shown_key(key),
                    known.join(", ")
                );
                // A section has the wrong indentation.
                let is_misplaced = SECTIONS.contains(&&**key);
                let was_meant = lacks_data || is_misplaced || !near.is_empty();
                self.warn_of_ignored(text, map.key_site(key), was_meant);
            }
        }
    }
}

const SECTIONS: [&str; 3] = [DATA, "hierarchy", "overrides"];

/// The maximum number of keys that are examined, since each needs a search.
const MOST: usize = 100;
