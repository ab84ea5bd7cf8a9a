//! Detects misleading YAML: numbers that change when printed, and Unicode spaces.

use alloc::format;
use alloc::string::String;

use alloc::vec::Vec;

use super::{Content, Document, Node, Style, Tag};
use crate::error::Severity;
use crate::span::Source;
use crate::value::{ChangedNumber, ITEM, Value, json, show};

/// The number of a node, if it is printed differently from how it is written. Its path is empty.
pub(crate) fn changed_number(node: &Node, source: &Source) -> Option<ChangedNumber> {
    let Content::Scalar {
        text,
        style: Style::Plain,
        tag: Tag::None,
    } = &node.content
    else {
        return None;
    };
    let value = match node.to_value() {
        Value::Int(int) if *int.digits() != **text => Value::Int(int),
        Value::Float(float) if float.is_finite() => {
            Some(json::number(float)).filter(|number| show::text(number) != *text)?
        }
        _ => return None,
    };
    Some(ChangedNumber {
        path: Vec::new(),
        typed: text.clone(),
        value,
        site: source.at(node.span),
        is_fact: false,
        ceiling: Severity::FailsRun,
    })
}

impl Document {
    /// The numbers in a file of facts that are printed differently from how they are written.
    #[must_use]
    pub fn changed_facts(&self) -> Vec<ChangedNumber> {
        let mut found = Vec::new();
        self.root
            .each_scalar_at(&mut Vec::new(), &mut |node, path| {
                if let Some(mut number) = changed_number(node, &self.source) {
                    number.path = path.iter().map(|key| (*key).into()).collect();
                    (number.is_fact, number.ceiling) = (true, Severity::FailsResource);
                    found.extend((found.len() < MOST).then_some(number));
                }
            });
        found
    }
}

impl Node {
    /// Visits the scalars with their paths, which begin with `path`. The nesting limit of documents
    /// bounds the recursion.
    pub(crate) fn each_scalar_at<'a>(
        &'a self,
        path: &mut Vec<&'a str>,
        visit: &mut dyn FnMut(&Self, &[&str]),
    ) {
        if self.text().is_some() {
            return visit(self, path);
        }
        let items = self.items().into_iter().flatten().map(|item| (ITEM, item));
        let entries = self.entries().into_iter().flatten();
        for (step, node) in items.chain(entries.map(|entry| (&*entry.key, &entry.value))) {
            path.push(step);
            node.each_scalar_at(path, visit);
            path.pop();
        }
    }
}

/// The maximum number of changed numbers that are noted for a file of facts.
const MOST: usize = 100;

/// Finds a character that looks like a space where YAML needs a real one: in the indentation, or
/// after the first colon. Returns its offset in the line, and a message.
pub(crate) fn odd_space(line: &str) -> Option<(usize, String)> {
    if line.is_ascii() {
        return None;
    }
    let indentation = line.len() - line.trim_start_matches([' ', '-']).len();
    let after_colon = line.find(':').map(|colon| colon + 1);
    // Also check for a Unicode space alone after `key: `, which would become an invisible value.
    let is_alone = |at: &usize| line.get(*at..).is_some_and(|rest| rest.trim().is_empty());
    let after_blank = line.find(": ").map(|colon| colon + 2).filter(is_alone);
    [Some(indentation), after_colon, after_blank]
        .into_iter()
        .flatten()
        .find_map(|at| {
            let letter = line.get(at..)?.chars().next()?;
            let name = match letter {
                '\u{a0}' | '\u{2007}' | '\u{202f}' => "no-break",
                '\u{200b}' => "zero-width",
                _ if letter.is_whitespace() && !letter.is_ascii() => "typographic",
                _ => return None,
            };
            let code = u32::from(letter);
            Some((
                at,
                format!(
                    "a {name} space (U+{code:04X}) is not white space in YAML: write a plain space"
                ),
            ))
        })
}

/// The message of [`odd_space`] for `text`, prefixed with `; ` so that it can be appended to an
/// error message.
pub(crate) fn odd_space_hint(text: &str) -> Option<String> {
    odd_space(text).map(|(_, message)| format!("; {message}"))
}
