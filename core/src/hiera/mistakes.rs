//! Finds the values that are valid, but probably not what was meant.
//!
//! A slip that could fail a resource becomes a flaw of its value: see `render::flaws`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::part::Trail;
use super::{Part, Resolved};
use crate::error::{Error, Lint, Severity};
use crate::expr;
use crate::render::{
    Env, Flaws, Mark, Slip, TextKind, argument_warning, expressions, foreign_lookup, mistake_in,
    script_argument, unclosed, value_mistake,
};
use crate::span::{Source, Span};
use crate::text::bytes;
use crate::value::{ChangedNumber, Value};
use crate::yaml::pitfalls::{changed_number, odd_space};
use crate::yaml::{Entry, Node, Style};

/// The search in the text of one section.
pub(super) struct Search<'a> {
    /// The slips that reading the YAML has found.
    pub(super) of_yaml: &'a [Error],
    /// Whether the values can read `Data`.
    pub(super) has_data: bool,
    pub(super) flaws: Flaws,
    pub(super) warnings: &'a mut Vec<Error>,
}

impl Search<'_> {
    /// The nesting limit of documents bounds the recursion.
    pub(super) fn value(&mut self, part: Part<'_>, trail: &Trail<'_>) {
        if let Some(items) = part.items() {
            for (at, item) in items.into_iter().enumerate() {
                self.value(item, &trail.item(at));
            }
        } else if let Some(members) = part.members() {
            if let Part::Yaml(document, node) = part {
                self.keys(node.entries().unwrap_or_default(), document.source(), trail);
            }
            for (key, member) in members {
                if let Some((_, mistake)) = odd_space(key) {
                    self.warn(member.place(Error::invalid(mistake)));
                }
                self.value(member, &trail.key(key));
            }
        } else {
            self.scalar(part, trail);
        }
    }

    fn scalar(&mut self, part: Part<'_>, trail: &Trail<'_>) {
        // The result of a template is not known yet.
        let mark = || match part.text() {
            Some(text) if !expressions(text).is_ok_and(|found| found.is_empty()) => Mark::Path,
            _ => Mark::Value(part.value()),
        };
        if let Part::Yaml(document, node) = part {
            if let Some(number) = changed_number(node, document.source()) {
                let slip = number.slip("");
                self.flaws.add(trail.path(), Mark::Number(number), slip);
            }
            for slip in at(self.of_yaml, node.span) {
                self.add(slip.copy(), trail, mark());
            }
        }
        if let Some(mistake) = mistake(part, self.has_data) {
            self.add(part.place(mistake), trail, mark());
        }
        if let Some(outer) = part.template().and_then(script_argument) {
            // Do not quote a private file: the text in `${1…}` may be part of a password.
            let is_private = part.source().is_private();
            let outer = if is_private { "${1}" } else { outer };
            let slip = argument_warning(outer, TextKind::Other, part.site());
            self.add(slip, trail, Mark::Path);
        }
    }

    /// Searches the keys of a map. A wrong key also spoils the key that was meant.
    fn keys(&mut self, entries: &[Entry], source: &Source, trail: &Trail<'_>) {
        for (index, entry) in entries.iter().enumerate() {
            let (key, written) = (&*entry.key, entry.span.of(source.text()));
            if let Some(slip) = key_mistake(entry, source) {
                self.add(slip.copy(), &trail.key(key), Mark::Path);
                if slip.lint() == Some(Lint::ChangedKey) {
                    self.add(slip, &trail.key(written), Mark::Path);
                }
            }
            for slip in at(self.of_yaml, entry.span) {
                self.add(slip.copy(), &trail.key(key), Mark::Path);
                let has_colon = source.text()[entry.span.end as usize..].starts_with(':');
                // In braces, a space is lacking after a colon, or a comma has cut the value before.
                let meant = match key.split_once([':', ' ']) {
                    _ if has_colon => None,
                    Some((meant, _)) => Some(meant),
                    None => entries[..index].last().map(|before| &*before.key),
                };
                if let Some(meant) = meant {
                    self.add(slip.copy(), &trail.key(meant), Mark::Path);
                }
            }
            // A value that is only a tag has a slip of its own.
            if entry.value.is_blank() && at(self.of_yaml, entry.value.span).next().is_none() {
                let text = format!(
                    "{} has no value, so it replaces a whole map: remove the key, or write null",
                    entry.shown_key(source)
                );
                let error = Error::invalid(text).at(source.at(entry.span));
                let slip = Slip::new(error.named(Lint::EmptyValue));
                self.flaws.add(trail.key(key).path(), Mark::Blank, slip);
            }
        }
    }

    fn add(&mut self, slip: Error, trail: &Trail<'_>, mark: Mark) {
        if slip.is_fatal() {
            self.flaws.add(trail.path(), mark, Slip::new(slip));
        } else {
            self.warn(slip);
        }
    }

    fn warn(&mut self, slip: Error) {
        let is_same = |known: &Error| known.kind() == slip.kind() && span(known) == span(&slip);
        // Mere warnings must leave room for those that fail `ccm check`.
        let is_plain = slip.severity() <= Severity::Warning;
        let most = if is_plain { MOST / 2 } else { MOST };
        if self.warnings.len() < most && !self.warnings.last().is_some_and(is_same) {
            self.warnings.push(slip);
        }
    }

    /// Reports the flaws of an override that does not apply. They fail only `ccm check`.
    pub(super) fn report_unused(mut self) {
        for flaw in core::mem::take(&mut self.flaws.list) {
            let mut slip = flaw.slip.error;
            slip.limit_severity(match flaw.mark {
                Mark::Blank => continue,
                Mark::Number(_) => Severity::Warning,
                Mark::Value(_)
                | Mark::Path
                | Mark::Missed(_)
                | Mark::Rule
                | Mark::Suspect(_)
                | Mark::Misleading(_) => Severity::FailsCheck,
            });
            self.warn(slip);
        }
    }
}

impl Resolved {
    /// Turns the flaws into warnings, for data that no resource is going to read.
    pub(crate) fn warn_of_flaws(&mut self) {
        let flaws = core::mem::take(&mut self.flaws);
        let slips = flaws.warnings(&|_| true).into_iter();
        let shown = slips.filter(|slip| slip.error.severity() != Severity::Silent);
        self.warnings.extend(shown.map(|slip| slip.error));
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
}

/// Makes flaws of the slips that evaluating a template of the value at `trail` has left in
/// `env`, apart from the `earlier` ones.
pub(crate) fn add_evaluated(
    flaws: &mut Flaws,
    env: &Env<'_>,
    earlier: usize,
    part: Part<'_>,
    trail: &Trail<'_>,
    value: &Value,
) {
    let (world, source) = (env.world(), part.source());
    let (template, mut slips) = (part.text().unwrap_or(""), world.slips.split_off(earlier));
    for expression in world.take_nils() {
        let error = if !part.is_in_manifest() && world.has_data() && reads("Data", &expression) {
            not_in_earlier_files(&expression, source)
        } else {
            part.place(Error::invalid(printed_nil(&expression, source)))
        };
        let mut slip = Slip::new(error.with_severity(Severity::FailsRun));
        slip.is_open = env.nearest_to(&expression).is_none() && !reads("Data", &expression);
        slips.push(slip);
    }
    let is_of_machine = env.is_of_machine(template);
    if is_of_machine {
        flaws
            .of_machine
            .add_path(&trail.path(), env.machine_mark(template));
    }
    if matches!(value, Value::Int(_) | Value::Float(_) | Value::List(_)) {
        env.inherit_numbers(value, template, &trail.path(), flaws);
    }
    for mut slip in slips {
        let lint = slip.error.lint();
        if slip.error.place().is_none() {
            // The warning of an empty address names only a fact.
            if source.is_private() && lint != Some(Lint::EmptyAddress) {
                slip.error = slip.error.reworded(|_| Slip::PRIVATE.into());
            }
            slip.error = part.place(slip.error);
        }
        // The code that reads a null has its own rules, and may have a default.
        if *value == Value::Null && slip.lacks_value() && slip.near.is_none() {
            slip.ceiling = Severity::Warning;
        }
        if is_of_machine {
            slip.ceiling = slip.ceiling.min(Severity::FailsResource);
            slip.is_open |= matches!(lint, Some(Lint::EmptyAddress | Lint::EmptyLookup));
        }
        flaws.add_value(trail.path(), value, &slip);
    }
}

fn span(slip: &Error) -> Option<Span> {
    slip.sites().first().map(|site| site.span)
}

fn at(slips: &[Error], place: Span) -> impl Iterator<Item = &Error> {
    slips.iter().filter(move |slip| span(slip) == Some(place))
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

fn mistake(part: Part<'_>, has_data: bool) -> Option<Error> {
    let is_private = part.source().is_private();
    if !has_data && let Some(expression) = part.template().and_then(use_of_data) {
        let expression = if is_private { "…" } else { expression };
        return Some(Error::invalid(format!(
            "{{{{ {expression} }}}} finds nothing: external data can use facts, but no other data; \
             combine the values in the manifest, or list this file in its shared_data"
        )));
    }
    let text = part.template()?;
    let message = match part {
        Part::Yaml(_, node) => in_yaml(node, part.source()),
        Part::Json(..) => value_mistake(text, is_private),
    };
    let mut slip = match message.map(Error::invalid) {
        Some(slip) if value_mistake(text, true).is_some() => slip.named(Lint::UnevaluatedText),
        Some(slip) => slip,
        None if is_private || !bytes::has(text, b'{') => return None,
        None => (unclosed(text, false).map(|(_, slip)| slip)).or_else(|| foreign_lookup(text))?,
    };
    // A random password can have braces.
    if is_private {
        slip.limit_severity(Severity::FailsCheck);
    }
    Some(slip)
}

fn in_yaml(node: &Node, source: &Source) -> Option<String> {
    if node.style() == Some(Style::Plain)
        && let Some((_, mistake)) = odd_space(node.text()?)
    {
        return Some(mistake);
    }
    mistake_in(node, source)
}

/// The slip of a key that is not what it seems: a number with other digits, or an expression.
pub(super) fn key_mistake(entry: &Entry, source: &Source) -> Option<Error> {
    let (key, written) = (&*entry.key, entry.span.of(source.text()));
    let is_number =
        |text: &str| text.starts_with(|first| matches!(first, '0'..='9' | '+' | '-' | '.'));
    let (text, lint) = if is_number(key) && is_number(written) && key != written {
        (ChangedNumber::MESSAGE, Lint::ChangedKey)
    } else if bytes::has(key, b'{') && use_of("Data", key).or(use_of("Facts", key)).is_some() {
        let text = "a key in data is not evaluated, and keeps its braces: use a list of maps, and \
                    put the expression into a value";
        (text, Lint::ExpressionInKey)
    } else {
        return None;
    };
    Some(Error::invalid(text).at(source.at(entry.span)).named(lint))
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

/// The maximum number of warnings about the values of a document.
const MOST: usize = 100;
