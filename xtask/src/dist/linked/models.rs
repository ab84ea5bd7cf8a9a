//! The programs whose behaviour ccm reproduces. No binary links them, but parts of ccm may follow
//! their source, so the notices have their licences.

use anyhow::{Context, Result};
use regex::Regex;

use super::toolchain::Rust;
use super::{Component, Text};

const BSD: &str = "BSD-3-Clause";

/// The name, the part of ccm that it concerns, the licence, and the copyright.
#[rustfmt::skip]
const MODELS: [[&str; 4]; 6] = [
    ["Go", "templates, regular expressions, printf and times", BSD, "2009 The Go Authors"],
    ["expr", "expressions", "MIT", "2018 Anton Medvedev"],
    ["gjson and pretty", "lookups", "MIT", "2016, 2017 Josh Baker"],
    ["gopsutil", "facts", BSD, "2014 WAKAYAMA shirou"],
    ["jet", "templates", "Apache-2.0", "2016 José Santos"],
    ["saphyr", "YAML", "MIT", "2015 Chen Yuheng, 2023-2024 Ethiraric"],
];

/// The components have no package URL, and so stay out of the bill of materials.
pub fn components(rust: &Rust) -> Result<Vec<Component>> {
    let placeholder = Regex::new("(?m)^Copyright .*<year>.*\n+")?;
    let component = |[name, part, licence, owner]: [&str; 4]| {
        let terms = terms(rust, licence)?;
        let content = format!(
            "Copyright (c) {owner}\n\n{}",
            placeholder.replace(&terms, "")
        );
        let file = "LICENSE".to_owned();
        Ok(Component {
            name: name.to_owned(),
            version: format!("(the model for {part})"),
            licence: licence.to_owned(),
            texts: vec![Text { file, content }],
            ..Component::default()
        })
    };
    MODELS.into_iter().map(component).collect()
}

/// The standard text of a licence. Rust has the BSD licence only without its third clause.
fn terms(rust: &Rust, licence: &str) -> Result<String> {
    if licence != BSD {
        return Ok(rust.licence(licence)?.content);
    }
    let mut text = rust.licence("BSD-2-Clause")?.content;
    let disclaimer = text.find("THIS SOFTWARE");
    text.insert_str(
        disclaimer.context("the BSD licence has no disclaimer")?,
        THIRD_CLAUSE,
    );
    Ok(text)
}

const THIRD_CLAUSE: &str = "3. Neither the name of the copyright holder nor the names of its \
    contributors may be used to endorse or promote products derived from this software without \
    specific prior written permission.\n\n";
