//! The two documents that say what a binary contains.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;

use super::linked::{Component, Sources};
use super::{EDITIONS, notices, sbom, targets, write};
use crate::Outcome;

/// The components of each edition, by its name.
pub type Contents = BTreeMap<&'static str, Vec<Component>>;

/// Finds the components of the editions. All targets count, so that the documents do not depend on
/// the targets that one call builds.
pub fn of_editions() -> Result<Contents> {
    let targets = targets(&[])?;
    let sources = Sources::open(&targets)?;
    let editions = EDITIONS.iter();
    editions
        .map(|edition| Ok((edition.name, sources.linked(edition, &|_| {})?)))
        .collect()
}

/// A program and its components.
pub struct Materials<'a> {
    pub program: &'a str,
    pub version: &'a str,
    pub components: &'a [Component],
}

impl Materials<'_> {
    pub fn notices(&self) -> String {
        let program = format!("{} {}", self.program, self.version);
        notices::text(&program, self.components)
    }

    /// Writes `STEM.THIRD-PARTY-LICENSES` and `STEM.cdx.json`.
    pub fn write(&self, out: &Path, stem: &str) -> Outcome {
        let bill = sbom::cyclonedx(self.program, self.version, self.components)?;
        for (ending, text) in [(notices::FILE, self.notices()), ("cdx.json", bill)] {
            write(
                &out.join(format!("{stem}.{ending}")),
                text.as_bytes(),
                0o644,
            )?;
        }
        Ok(())
    }
}
