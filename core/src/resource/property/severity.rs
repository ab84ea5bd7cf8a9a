//! Decides whether a wrong value of a property stops the run, or fails only its resource.

use core::iter::successors;

use crate::error::Severity;
use crate::render::{Env, has_expression};
use crate::resource::Common;

impl Common {
    /// What a wrong value of `property` fails. A value that may be built from the facts, the
    /// environment or a file can be right on other machines, so it fails only its resource.
    #[cold]
    pub(crate) fn severity_of(&self, property: &str, env: &Env<'_>) -> Severity {
        let computes = |property: &str, words: &[&str]| {
            let mut is_found = false;
            let mut search = |text: &str| {
                is_found |= has_any(text, words) && !matches!(has_expression(text), Ok(false));
            };
            match self.node(property) {
                Some(node) => node.each_scalar(&mut |scalar| search(scalar.text().unwrap_or(""))),
                None => search(self.site.span.of(self.site.source.text())),
            }
            is_found
        };
        let reads = |words: &[&str]| {
            computes(property, words) || (computes(property, &ENTRY) && computes("each", words))
        };
        let data_may_vary = || {
            successors(Some(&env.world().slips), |slips| slips.caller.as_ref())
                .filter_map(|slips| Some(slips.manifest.as_ref()?.0.text()))
                .any(|text| has_any(text, &MACHINE) || text.contains("shared_data"))
        };
        let is_indirect = self.site.source.is_printed() || reads(&DATA);
        if reads(&MACHINE) || reads(&QUESTIONS) || (is_indirect && data_may_vary()) {
            Severity::FailsResource
        } else {
            Severity::FailsRun
        }
    }
}

fn has_any(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| text.contains(word))
}

/// How code names the values of the machine, the data, and the entry of `each`.
const MACHINE: [&str; 4] = ["Facts", "facts.", "Environ", "environ."];
const DATA: [&str; 4] = ["Data", "data.", "jet(", "template("];
const ENTRY: [&str; 2] = ["Item", "Key"];

/// The functions that ask the machine. Some properties call them before the check of a run.
const QUESTIONS: [&str; 6] = [
    "file(",
    "readFile(",
    "fileExists(",
    "glob(",
    "output(",
    "succeeds(",
];
