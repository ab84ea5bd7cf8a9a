//! Warnings about keys that have no effect where they stand, so that the defaults win.

use alloc::format;

use super::hierarchy::Hierarchy;
use super::{DATA, Part, Resolved};
use crate::render::value_mistake;
use crate::text::nearest::{hint, is_one_edit};

impl Resolved {
    /// Warns of unknown and misplaced keys in and around the sections.
    pub(super) fn warn_of_layout(&mut self, root: Part<'_>) {
        // A manifest has its own test, and a document without any section has its own warning.
        if root.get("ccm").is_none() && SECTIONS.iter().any(|key| root.get(key).is_some()) {
            self.warn_of_unknown(root, &SECTIONS, "at the top level");
        }
        if let Some(section) = root.get("hierarchy") {
            self.warn_of_unknown(section, &["order", "merge"], "below hierarchy");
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
            self.warn(text.into(), root.key_site(DATA));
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
                self.warn(text, data.key_site(key));
            }
        }
    }

    fn warn_of_unknown(&mut self, map: Part<'_>, known: &[&str], place: &str) {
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
                self.warn(text, map.key_site(key));
            }
        }
    }

    /// Warns of a level with half a delimiter, or else of an override that no level can name on any
    /// machine.
    pub(super) fn warn_of_names(&mut self, root: Part<'_>, hierarchy: &Hierarchy<'_>) {
        for level in &hierarchy.order {
            if let Some(mistake) = value_mistake(level.text, root.source().is_private()) {
                return self.warn(mistake, level.site.clone());
            }
        }
        let Some(section) = root
            .get("overrides")
            .filter(|_| hierarchy.order.len() <= MOST)
        else {
            return;
        };
        let levels = || hierarchy.order.iter();
        let names = hierarchy.overrides.iter().map(|(name, _)| &**name);
        for name in names
            .filter(|name| !levels().any(|level| level.can_be(name)))
            .take(MOST)
        {
            if name.starts_with("x-")
                || matches!(section.get(name), Some(Part::Yaml(document, node)) if document.holds_anchor(node))
            {
                continue;
            }
            let text = format!(
                "{} of overrides matches no level of hierarchy.order: add its level, or start its name with x-",
                section.shown_key(name)
            );
            self.warn(text, section.key_site(name));
            // Without a similar level, the level may be commented out on purpose.
            if !levels().any(|level| is_one_edit(label(level.text), label(name))) {
                let warning = self.warnings.pop();
                self.warnings
                    .extend(warning.map(crate::Error::into_warning));
            }
        }
    }
}

/// The `stage` of `stage:prod`.
fn label(name: &str) -> &str {
    name.split([':', '/']).next().unwrap_or(name)
}

const SECTIONS: [&str; 3] = [DATA, "hierarchy", "overrides"];

/// The maximum number of keys or levels that are examined, since each needs a search.
const MOST: usize = 100;
