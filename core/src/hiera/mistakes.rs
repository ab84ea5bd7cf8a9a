//! Warnings about values that are valid, but probably not what was meant.

use alloc::format;
use alloc::string::String;

use super::{Level, Part, Resolved};
use crate::error::{Error, Lint, Severity};
use crate::expr;
use crate::render::{
    Env, TextKind, argument_warning, expressions, mistake_in, script_argument, value_mistake,
};
use crate::span::{Source, Span};
use crate::text::bytes;
use crate::yaml::pitfalls::{CHANGED_NUMBER, is_changed_number, odd_space};
use crate::yaml::{Entry, Node, Style};

impl Resolved {
    /// Warns of probable mistakes in the values of a section, including levels that this machine
    /// does not use. `has_data` says that the values can read `Data`.
    pub(super) fn warn_of_values(&mut self, part: Part<'_>, has_data: bool) {
        if self.warnings.len() >= MOST {
            return;
        }
        if let Some(mistake) = mistake(part, has_data) {
            self.warn(mistake, part.site());
        }
        if let Some(outer) = part.text().and_then(script_argument) {
            // Do not quote a private file: the text in `${1…}` may be part of a password.
            let outer = if part.source().is_private() {
                "${1}"
            } else {
                outer
            };
            let warning = argument_warning(outer, TextKind::Other, part.site());
            self.warnings
                .push(warning.with_severity(Severity::FailsCheck));
        }
        for item in part.items().unwrap_or_default() {
            self.warn_of_values(item, has_data);
        }
        for (key, member) in part.members().unwrap_or_default() {
            if let Some((_, mistake)) = odd_space(key) {
                self.warn(mistake, member.site());
            }
            self.warn_of_values(member, has_data);
        }
    }

    /// Warns of the keys in and below `node` that are not what they seem: a number with other digits,
    /// or an expression. The nesting limit of documents bounds the recursion.
    pub(super) fn warn_of_keys(&mut self, node: &Node, source: &Source) {
        for item in node.items().unwrap_or_default() {
            self.warn_of_keys(item, source);
        }
        for entry in node.entries().unwrap_or_default() {
            // These warnings are plain, and must leave room for the mistakes that `strict` refuses.
            if self.warnings.len() < MOST / 4
                && let Some((mistake, lint)) = key_mistake(entry, source)
            {
                let warning = Error::invalid(mistake).at(source.at(entry.span));
                self.warnings.push(warning.named(lint));
            }
            self.warn_of_keys(&entry.value, source);
        }
    }

    /// Adds a warning about one value, unless the document has many already.
    pub(crate) fn warn_of_value(&mut self, slip: Error, part: Part<'_>) {
        if self.warnings.len() < MOST {
            self.warnings
                .push(part.site().into_iter().fold(slip, Error::at));
        }
    }

    /// Warns of the expressions in `part` that have printed `<nil>`.
    pub(crate) fn warn_of_nils(&mut self, env: &Env<'_>, part: Part<'_>) {
        for expression in env.world().take_nils() {
            self.warn_of_value(
                Error::invalid(printed_nil(&expression, part.source())),
                part,
            );
        }
    }

    /// Reports the expressions that have printed `<nil>` so far.
    pub(crate) fn note_nils(&mut self, env: &Env<'_>, source: &Source) {
        for expression in env.world().take_nils() {
            if !reads("Data", &expression) {
                self.warn(printed_nil(&expression, source), None);
            } else if env.world().has_data() {
                // Without any data, the read has a warning of its own.
                env.slip(
                    not_in_earlier_files(&expression, source)
                        .with_severity(Severity::FailsResource),
                );
            }
        }
    }

    /// Warns of a level that reads `Data` where it has none.
    pub(super) fn warn_of_data_in_level(&mut self, level: &Level<'_>, env: &Env<'_>) {
        if !env.world().has_data() && use_of_data(level.text).is_some() {
            let text = "a level sees facts, but no data: choose in the value, as in \
                        Data.sizes[Data.stage]";
            let warning = level.blame(Error::invalid(text));
            self.warnings.push(warning.named(Lint::DataInLevel));
        }
    }

    /// Warns that a level reads `facts.NAME` with a default, and so misses the override that
    /// `facts.host.info.NAME` would select.
    pub(super) fn warn_of_misplaced_fact(&mut self, level: &Level<'_>, name: &str, env: &Env<'_>) {
        let warning = level.suggest(&format!("facts.{name}"), &format!("facts.host.info.{name}"));
        match env.world().slips.manifest {
            Some(_) => env.slip(warning.named(Lint::LevelFact)),
            None => self.warnings.push(warning.named(Lint::LevelFact)),
        }
    }

    /// Warns once if a level was skipped by its default, and its fact looks misspelt. `earlier` is
    /// the number of slips before the level.
    pub(super) fn warn_of_optional_fact(
        &mut self,
        level: &Level<'_>,
        env: &Env<'_>,
        earlier: usize,
    ) {
        let slips = &env.world().slips;
        if let Some(warning) = level.misspelt_fact(env.world()) {
            if slips.len() == earlier {
                env.slip(warning.named(Lint::LevelFact));
            }
            slips.amend(earlier, &|slip| {
                if slip.error.severity() == Severity::Silent {
                    slip.error = slip.error.copy().named(Lint::LevelFact);
                }
            });
        }
        // `ccm hiera parse` has no manifest that would report the slips, so report them here.
        if slips.manifest.is_none() {
            for slip in slips.split_off(earlier) {
                if slip.error.severity() != Severity::Silent {
                    let lint = slip.error.lint().unwrap_or(Lint::LevelFact);
                    let warning = match slip.error.place() {
                        Some(_) => slip.error,
                        None => level.blame(slip.error),
                    };
                    self.warnings.push(warning.named(lint));
                }
            }
        }
    }
}

fn printed_nil(expression: &str, source: &Source) -> String {
    let shown = if source.is_private() {
        "…"
    } else {
        expression.trim()
    };
    format!(
        "{{{{ {shown} }}}} printed <nil> into data; give a default with ?? or lookup(key, default)"
    )
}

/// The error for an expression of `shared_data` that has printed `<nil>`.
fn not_in_earlier_files(expression: &str, source: &Source) -> Error {
    let text = format!(
        "{{{{ {expression} }}}} finds nothing: a shared value sees the values of the files before it, \
         and for other keys those of its own file, the manifest and the secrets; declare the key in \
         the first file that reads it. A level or a file with an absolute path can use only the \
         values of the files before it"
    );
    let at = source.text().find(expression).unwrap_or(0);
    Error::invalid(text).at(source.at(Span::point(at)))
}

fn mistake(part: Part<'_>, has_data: bool) -> Option<String> {
    let is_private = part.source().is_private();
    if !has_data && let Some(expression) = part.text().and_then(use_of_data) {
        let expression = if is_private { "…" } else { expression };
        return Some(format!(
            "{{{{ {expression} }}}} finds nothing: external data can use facts, but no other data; \
             combine the values in the manifest, or list this file in its shared_data"
        ));
    }
    match part {
        Part::Yaml(_, node) => in_yaml(node, part.source()),
        Part::Json(..) => value_mistake(part.text()?, is_private),
    }
}

fn in_yaml(node: &Node, source: &Source) -> Option<String> {
    if is_changed_number(node) {
        return Some(CHANGED_NUMBER.into());
    }
    if node.style() == Some(Style::Plain)
        && let Some((_, mistake)) = odd_space(node.text()?)
    {
        return Some(mistake);
    }
    mistake_in(node, source)
}

fn key_mistake(entry: &Entry, source: &Source) -> Option<(&'static str, Lint)> {
    let (key, written) = (&*entry.key, entry.span.of(source.text()));
    let is_number =
        |text: &str| text.starts_with(|first| matches!(first, '0'..='9' | '+' | '-' | '.'));
    if is_number(key) && is_number(written) && key != written {
        return Some((CHANGED_NUMBER, Lint::ChangedKey));
    }
    (bytes::has(key, b'{') && use_of("Data", key).or(use_of("Facts", key)).is_some()).then_some((
        "a key in data is not evaluated, and keeps its braces: use a list of maps, and put the \
         expression into a value",
        Lint::ExpressionInKey,
    ))
}

/// Finds the first expression in `text` that refers to `Data`.
pub(crate) fn use_of_data(text: &str) -> Option<&str> {
    use_of("Data", text)
}

fn use_of<'t>(variable: &str, text: &'t str) -> Option<&'t str> {
    let found = expressions(text).ok()?.into_iter();
    found
        .filter_map(|found| text.get(found.inner))
        .find(|expression| reads(variable, expression))
}

/// Whether an expression certainly reads a variable such as `Data`.
fn reads(variable: &str, expression: &str) -> bool {
    let all = expr::reads(expression, variable);
    all.iter()
        .any(|read| read.certainty == expr::Certainty::Certain)
}

/// Values are no longer checked once a document has this many warnings.
const MOST: usize = 100;
