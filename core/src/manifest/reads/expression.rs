//! Finds the paths of `Data` that the values of a document name.
//!
//! The order of built values must be exact, so this search uses the tokens of each expression.

use super::Reads;
use crate::hiera::{Part, reads_in};
use crate::manifest::unused_keys::layers;
use crate::yaml;

impl Reads {
    /// The paths that the templates in a part of some data read.
    pub(in crate::manifest) fn of_part(part: Part<'_>) -> Self {
        let mut reads = Self::default();
        part.visit_templates(&mut |text| {
            for read in reads_in(text, "Data") {
                reads.0.insert(read.path);
            }
        });
        reads
    }

    /// Adds the keys that the values of a document name, on any machine.
    pub(in crate::manifest) fn add_values(&mut self, document: &yaml::Document) {
        for layer in layers(document.root()) {
            let paths = Self::of_part(Part::Yaml(document, layer)).0;
            self.0
                .extend(paths.into_iter().filter(|path| !path.is_empty()));
        }
    }
}
