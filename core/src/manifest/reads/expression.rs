//! Finds the paths of `Data` that one expression names.
//!
//! The order of built values must be exact, so their search skips strings and plain text.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Reads, first_argument, is_of_name, quoted, split_name};
use crate::collect::CollectSmall;
use crate::hiera::Part;
use crate::manifest::unused_keys::layers;
use crate::render::expressions;
use crate::yaml;

impl Reads {
    /// The paths that the templates in a part of some data read.
    pub(in crate::manifest) fn of_part(part: Part<'_>) -> Self {
        let mut reads = Self::default();
        part.visit_templates(&mut |text| {
            for found in expressions(text).unwrap_or_default() {
                reads.add_expression(text.get(found.inner).unwrap_or(""));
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

    fn add_expression(&mut self, mut rest: &str) {
        while let Some(start) = rest.find(|letter| is_of_name(letter) || "'\"`".contains(letter)) {
            let (before, from) = rest.split_at(start);
            let is_member = before.ends_with('.') && !before.ends_with("..");
            rest = match split_name(from) {
                ("", _) => self.string(from),
                (_, after) if is_member => after,
                ("Data", after) => self.members(after),
                ("lookup", after) => self.lookup(after),
                ("env", after) if before.ends_with('$') => {
                    self.add_all();
                    after
                }
                (_, after) => after,
            };
        }
    }

    /// Skips the string that `code` starts with, but records it if it is piped into `lookup`.
    fn string<'t>(&mut self, code: &'t str) -> &'t str {
        let after = after_string(code);
        let piped = after.trim_start().strip_prefix('|').map(str::trim_start);
        let arguments = piped.and_then(|call| call.strip_prefix("lookup("));
        arguments
            .inspect(|_| _ = self.lookup(code))
            .unwrap_or(after)
    }

    /// Records the data path in a member chain such as `.a?.b["c"]`, and returns the remaining
    /// text.
    pub(super) fn members<'t>(&mut self, mut rest: &'t str) -> &'t str {
        let mut path = Vec::new();
        while let Some((name, after)) = member(rest) {
            // Stop at a method call, or at a name that is partly computed by a template.
            if after.starts_with('(') || after.starts_with("[[") {
                break;
            }
            path.push(name.into());
            rest = after;
        }
        self.0.insert(path);
        rest
    }

    /// Records the data path passed to `lookup`, up to the first component that is not a plain
    /// name.
    pub(super) fn lookup<'t>(&mut self, arguments: &'t str) -> &'t str {
        let Some((path, rest)) = first_argument(arguments) else {
            self.add_all();
            return arguments;
        };
        let mut names: Vec<&str> = path.split(['.', '|']).collect_small();
        if rest.trim_start().starts_with('+') {
            names.pop();
        }
        let is_plain =
            |name: &&str| !name.is_empty() && name.chars().all(|it| is_of_name(it) || it == '-');
        let mut names = names.into_iter().take_while(is_plain);
        if matches!(names.next(), Some("data" | "Data") | None) {
            self.0.insert(names.map(String::from).collect_small());
        }
        rest
    }
}

/// Parses a leading `.a`, `?.a` or `["a"]` into the member name and the remaining text.
fn member(text: &str) -> Option<(&str, &str)> {
    let text = text.strip_prefix('?').unwrap_or(text);
    if let Some(index) = text.strip_prefix('[').or(text.strip_prefix(".[")) {
        let (name, rest) = quoted(index)?;
        return Some((name, rest.strip_prefix(']')?));
    }
    Some(split_name(text.strip_prefix('.')?)).filter(|(name, _)| !name.is_empty())
}

/// The code after the string that `code` starts with.
fn after_string(code: &str) -> &str {
    let mut letters = code.chars();
    let quote = letters.next();
    while let Some(letter) = letters.next().filter(|letter| Some(*letter) != quote) {
        if letter == '\\' && quote != Some('`') {
            letters.next();
        }
    }
    letters.as_str()
}
