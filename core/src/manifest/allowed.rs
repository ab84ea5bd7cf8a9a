//! Reads `allow_warnings`, a key of the section `ccm` and of each resource.
//!
//! The names are literal, so the list is known before anything is evaluated.

use alloc::format;
use alloc::vec::Vec;

use crate::error::{Allowed, Error, Lint, Result};
use crate::span::Source;
use crate::text::nearest::hint;
use crate::yaml::{self, Limits, Node};

/// The warnings that the section `ccm` of a manifest allows.
#[must_use]
pub fn allowed_by(manifest: &Source) -> Allowed {
    // Most manifests need not be parsed for this.
    if !manifest.text().contains(KEY) {
        return Allowed::default();
    }
    let document = yaml::read(manifest, &Limits::default());
    document.map_or(Allowed::default(), |document| of_manifest(&document))
}

pub(crate) fn of_manifest(manifest: &yaml::Document) -> Allowed {
    of_maps([manifest.root().get("ccm"), None])
}

/// The warnings that some maps allow, such as a resource and its `defaults`.
pub(crate) fn of_maps(maps: [Option<&Node>; 2]) -> Allowed {
    let mut allowed = Allowed::default();
    for list in maps.into_iter().filter_map(|map| map?.get(KEY)) {
        for item in list.items().unwrap_or_default() {
            allowed = allowed.join(item.text().and_then(Allowed::named).unwrap_or_default());
        }
    }
    allowed
}

/// Returns a warning for each unknown name in the list of `map`. A later release may have the name.
///
/// # Errors
/// If the value is not a list.
pub(crate) fn check(map: &Node, source: &Source) -> Result<Vec<Error>> {
    let mut warnings = Vec::new();
    let Some(list) = map.get(KEY).filter(|list| !list.is_null()) else {
        return Ok(warnings);
    };
    let Some(items) = list.items() else {
        let text = "allow_warnings must be a list of names, such as [final-nul]";
        return Err(Error::invalid(text).at(source.at(list.span)));
    };
    for item in items.iter().take(MOST_CHECKED) {
        let name = item.text().unwrap_or(item.kind());
        if Allowed::named(name).is_none() {
            let text = format!(
                "no warning has the name {name}{}",
                hint(name, Lint::names())
            );
            let warning = Error::invalid(text).at(source.at(item.span));
            warnings.push(warning.named(Lint::UnknownWarning));
        }
    }
    Ok(warnings)
}

pub(crate) const KEY: &str = "allow_warnings";

/// The search for a similar name takes long, so only this many items of a list are checked.
const MOST_CHECKED: usize = 100;
