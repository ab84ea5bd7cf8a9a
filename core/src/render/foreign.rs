//! Detects syntax from other languages that looks like a ccm expression, such as shell variables.
//!
//! Most such text fails to evaluate, and a hint is added to the error. Positional shell parameters
//! such as `${1}` are valid expressions, so they are slips instead.

use alloc::format;
use alloc::string::String;

use super::Env;
use super::scan::{Found, expressions, instead_of_statement, literal};
use crate::error::{Error, Lint};
use crate::span::{Location, Source, Span};
use crate::text::bytes;

/// The kind of text that an expression is in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TextKind {
    /// A resource property. In a `file` resource, `template: false` turns evaluation off.
    Property,
    /// Data, or a template file.
    Other,
}

/// Adds a hint to the error of an expression in `text`, if it looks like another language.
#[cold]
pub(super) fn explain(fault: Error, text: &str, expression: &Found, kind: TextKind) -> Error {
    match hint(text.get(expression.outer.clone()).unwrap_or(""), kind) {
        Some(hint) => fault.doing(hint),
        None => explain_jinja(
            fault,
            text.get(expression.inner.clone()).unwrap_or(""),
            text,
        ),
    }
}

/// As [`explain`], for a warning before the run. It quotes nothing, since `text` may be secret.
#[cold]
pub(super) fn explain_early(fault: Error, text: &str, expression: &Found) -> Error {
    match text.get(expression.outer.clone()).and_then(syntax) {
        Some(syntax) => fault.with_hint(&format!(
            "for {syntax} write {{{{ `TEXT` }}}}, or set `template: false` on a file resource"
        )),
        None => explain(fault, text, expression, TextKind::Property),
    }
}

/// As [`explain`], for an expression without its braces.
#[cold]
fn explain_jinja(fault: Error, expression: &str, text: &str) -> Error {
    match instead_of_statement(expression, text) {
        Some(hint) => fault.with_hint(hint),
        None => fault,
    }
}

/// Suggests how to escape an expression, given with its braces, that looks like another language's
/// syntax.
pub(super) fn hint(outer: &str, kind: TextKind) -> Option<String> {
    let (syntax, quoted) = (syntax(outer)?, literal(outer));
    let switch = match kind {
        TextKind::Property => ", or set `template: false` on a file resource",
        TextKind::Other => "",
    };
    Some(format!(
        "{outer} is evaluated as a ccm expression; for {syntax} write {quoted}{switch}"
    ))
}

/// Recognizes foreign syntax and names it for a hint: `${HOME}`, `${1:-x}` and `${#list[@]}` from a
/// shell, `{{.Names}}` from Go, `{{print $1}}` from awk.
fn syntax(outer: &str) -> Option<&'static str> {
    if let Some(inner) = outer.strip_prefix("{{") {
        let inner = super::without_texts(inner.trim_start());
        let is_foreign = inner.starts_with('.') || (inner.contains('$') && !inner.contains("$env"));
        return is_foreign.then_some("plain text");
    }
    let inner = outer.strip_prefix("${")?.strip_suffix('}')?;
    let name = inner.trim_start_matches(['#', '!']);
    let rest = name.trim_start_matches(|letter: char| letter.is_alphanumeric() || letter == '_');
    // Allow spaces in a default value or an error message, as in `${1:?no name given}`.
    let has_default = [":-", ":=", ":?", ":+"]
        .iter()
        .any(|it| rest.starts_with(it));
    let is_parameter = rest.is_empty() || inner == "$" || rest.starts_with(OPERATORS);
    (has_default || (is_parameter && !inner.contains(' '))).then_some("a shell variable")
}

/// Whether an expression, given with its braces, is probably a positional shell parameter: `${1}`,
/// `${10}`, `${1-5}`, `${2//a/b}`. Arithmetic such as `${60*60}`, `${8000+80}` and `${1+Data.port}`
/// does not match.
fn is_script_argument(outer: &str) -> bool {
    let Some(inner) = outer.strip_prefix("${") else {
        return false;
    };
    let rest = inner.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let is_sum = || {
        let names = ["Data", "Facts", "Environ", "Item", "Key", "lookup("];
        rest.starts_with('*') || names.iter().any(|name| rest.contains(name))
    };
    match inner.len() - rest.len() {
        0 => false,
        1 | 2 => syntax(outer).is_some() && !is_sum(),
        _ => rest == "}",
    }
}

/// Finds the first positional shell parameter in `text`, such as `${1}`, including its braces.
pub(crate) fn script_argument(text: &str) -> Option<&str> {
    if !bytes::has(text, b'$') || !text.contains("${") {
        return None;
    }
    let outer = |found: Found| text.get(found.outer);
    let mut all = expressions(text).ok()?.into_iter().filter_map(outer);
    all.find(|outer| is_script_argument(outer))
}

/// Builds the slip about `outer`, a shell parameter found by [`script_argument`]. `site` is the
/// position of the text that contains the parameter.
#[cold]
pub(crate) fn argument_warning(outer: &str, kind: TextKind, site: Option<Location>) -> Error {
    let warning = Error::invalid(hint(outer, kind).unwrap_or_default()).named(Lint::EvaluatedText);
    let own = Source::anonymous(outer).at(Span::new(0, outer.len()));
    match site {
        Some(site) => warning.at(site.narrowed(&own)),
        None => warning,
    }
}

impl Env<'_> {
    /// Warns about a positional shell parameter such as `${1}` in a template file.
    pub(super) fn warn_of_argument(&self, file: &Source) {
        let valid = |outer: &&str| self.compile_text(outer).is_ok();
        let Some(outer) = script_argument(file.text()).filter(valid) else {
            return;
        };
        let at = file.text().find(outer).unwrap_or(0);
        let site = file.at(Span::new(at, at + outer.len()));
        let warning = argument_warning(outer, TextKind::Other, Some(site));
        self.slip(warning);
    }
}

/// The characters that can follow the variable name in a shell's `${…}` expansion.
const OPERATORS: [char; 13] = [
    ':', '-', '+', '=', '?', '%', '#', '/', '[', '^', ',', '@', '*',
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_languages_are_recognised() {
        let variables = ["${HOME}", "${#list[@]}", "${name%.*}", "${1:?no name}"];
        for text in variables
            .into_iter()
            .chain(["${#}", "${@}", "${$}", "${?}"])
        {
            assert_eq!(syntax(text), Some("a shell variable"), "{text}");
        }
        for text in ["{{.Names}}", "{{ print $1 }}"] {
            assert_eq!(syntax(text), Some("plain text"), "{text}");
        }
        for text in ["${ Facts.x }", "${Facts.x}", "{{HOME}}", "${a + b}"] {
            assert_eq!(syntax(text), None, "{text}");
        }
    }

    #[test]
    fn arguments_of_scripts_are_told_from_sums() {
        for text in ["${0}", "${10}", "${100}", "${1-5}", "${1%2}", "${2//a/b}"] {
            assert_eq!(script_argument(&format!("${{ 1 }} {text}")), Some(text));
        }
        let sums = ["${60*60}", "${8000+80}", "${1+Data.port}", "${1 - 5}"];
        for text in sums.into_iter().chain(["${1.5}", "{{1}}", "{{ '${1}' }}"]) {
            assert_eq!(script_argument(text), None, "{text}");
        }
    }
}
