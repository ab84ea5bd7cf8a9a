//! Keeps captured text from being evaluated, taken for a slip, or obeyed by a terminal.

use alloc::format;
use alloc::string::String;

use crate::render::{unclosed, value_mistake};
use crate::text::quote::{Quoting, can_backquote, quote};
use crate::text::stand_in::{SOPS_VALUE, StandIn};

/// A property or a value of the data that evaluates to `text`.
pub(super) fn value(text: &str) -> String {
    if has_opener(text) || looks_wrong(text) {
        as_expression(text)
    } else {
        text.into()
    }
}

/// A part of a template file that evaluates to `text`. Only the openers change, so it stays readable.
pub(super) fn in_template(text: &str) -> String {
    let (mut escaped, mut rest) = (String::new(), text);
    while let Some(start) = rest.find(['{', '$']) {
        // Take a whole run, since a `{` before the new `{{` would open the expression too early.
        let after = rest[start..].trim_start_matches(['{', '$']);
        let run = &rest[start..rest.len() - after.len()];
        escaped += &rest[..start];
        escaped += &value(run);
        rest = after;
    }
    escaped + rest
}

/// Whether ccm would warn of this template, or refuse it.
pub(super) fn looks_wrong(template: &str) -> bool {
    let names = ["Data.", "Facts.", "data.", "facts."];
    let has_variable = names.iter().any(|name| template.contains(name));
    value_mistake(template, true).is_some()
        || unclosed(template, true).is_some()
        || (template.contains("[[") && has_variable)
        || template.contains(CONFLICT)
        || template.contains(SOPS_VALUE)
        || template.starts_with(['“', '”', '„', '‘', '’', '«', '»'])
        || StandIn::of(template.as_bytes()).is_some()
}

pub(super) fn as_expression(text: &str) -> String {
    // A raw string keeps the lines of a whole file readable.
    if text.split('\n').all(|line| can_backquote(line.as_bytes())) && !text.contains(CONFLICT) {
        return format!("{{{{ `{text}` }}}}");
    }
    format!("{{{{ {} }}}}", string(text))
}

/// A string literal for an expression.
pub(super) fn string(text: &str) -> String {
    let quoting = Quoting {
        quote: '\'',
        ascii: false,
    };
    let quoted = quote(text.as_bytes(), quoting);
    // The search for slips takes any quote for the end of a literal.
    format!("'{}'", quoted[1..quoted.len() - 1].replace(r"\'", r"\x27"))
}

/// A text on one line, for a terminal or a comment.
pub(super) fn shown(text: &str) -> String {
    let mut shown = String::new();
    for letter in text.chars() {
        if letter.is_ascii_graphic() {
            shown.push(letter);
        } else {
            shown.extend(letter.escape_debug());
        }
    }
    shown
}

fn has_opener(text: &str) -> bool {
    text.contains("{{") || text.contains("${")
}

/// The marker of a merge conflict.
const CONFLICT: &str = "<<<<<<< ";
