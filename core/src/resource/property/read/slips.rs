//! Warnings about properties that are valid, but have lost a value or a brace.

use super::{Block, find};
use crate::error::{Error, Lint, Severity};
use crate::render::{mistake_in, unclosed, undelimited, value_mistake};
use crate::resource::property::Schema;
use crate::span::Span;
use crate::text::bytes;
use crate::yaml::pitfalls::changed_number;
use crate::yaml::{Entry, Node};

/// A fast test whether a text can have an expression, or what is left of one.
#[inline(always)]
pub(super) fn may_have_code(text: &str) -> bool {
    // Typographic quotes, and `Data.port`, `Facts.os` or `Item.name` without braces.
    matches!(text.as_bytes(), [0x80..|b'D'| b'F' | b'I', ..]) || bytes::has_bracket(text)
}

impl Block<'_> {
    /// Notes a property that is written, but counts as omitted.
    #[cold]
    pub(super) fn warn_of_omitted(&self, entry: &Entry, schema: Option<Schema>) {
        let source = self.reading.source;
        // Scripts pass empty values to `ccm ensure` on purpose.
        if self.reading.is_repeated || entry.value.is_result() || !source.is_public() {
            return;
        }
        // Items may be commented out, and a template may print an optional value.
        let may_be_meant = matches!(
            schema,
            Some(Schema::List(_) | Schema::Map | Schema::Block(_))
        ) || &*entry.key == "each"
            || source.is_printed();
        let is_replaced =
            find(self.own, &entry.key).is_some_and(|own| own.span != entry.value.span);
        let mut slip = entry.without_value(source).named(Lint::EmptyValue);
        if may_be_meant || is_replaced {
            slip.set_severity(Severity::Warning);
        }
        self.reading.warn(slip);
    }

    /// Warns if a property is a literal `""`, unless that cancels a value of `defaults`.
    #[cold]
    pub(crate) fn warn_of_empty(&self, key: &str) {
        // An empty `value` clears a list of the kernel, and `--render` writes an empty `ensure`.
        if matches!(key, "value" | "ensure") {
            return;
        }
        let cancels = find(self.own, key).and(find(self.beneath, key)).is_some();
        let entry = self
            .own
            .iter()
            .chain(self.beneath)
            .find(|entry| &*entry.key == key);
        if let Some(entry) = entry.filter(|entry| !cancels && entry.value.text() == Some("")) {
            self.warn_of_omitted(entry, None);
        }
    }

    /// Reports code that would be taken as text, and typographic quotes.
    pub(super) fn warn_of_mistake(&self, key: &str, node: &Node) {
        if !self.reading.is_repeated
            && let Some(slip) = self.mistake(key, node)
            && !(matches!(key, "content" | "values")
                && matches!(self.flag("template"), Ok(Some(false))))
        {
            self.reading.warn(slip.at(self.reading.site(node.span)));
        }
    }

    fn mistake(&self, key: &str, node: &Node) -> Option<Error> {
        let (text, source) = (node.text()?, self.reading.source);
        if let Some(message) = mistake_in(node, source) {
            let slip = Error::invalid(message);
            // Typographic quotes may be meant.
            let is_code = value_mistake(text, true).is_some();
            return Some(if is_code {
                slip.named(Lint::UnevaluatedText)
            } else {
                slip
            });
        }
        let Some(message) = undelimited(text, &self.reading.env) else {
            return Some(unclosed(text, source.is_private())?.1);
        };
        let mut slip = Error::invalid(message).named(Lint::UnevaluatedText);
        // A role or an entry may pass the text to `jet()`.
        if matches!(key, "data" | "each") && text.contains("[[") {
            slip.limit_severity(Severity::Warning);
        }
        Some(slip)
    }

    /// Lets a run go on after the slips in a property whose value it does not use.
    pub(crate) fn excuse(&self, key: &str) {
        let Some(Span { start, end }) = self.node(key).map(|node| node.span) else {
            return;
        };
        for slip in self.reading.warnings.borrow_mut().iter_mut() {
            if slip
                .place()
                .is_some_and(|site| (start..end).contains(&site.span.start))
            {
                slip.limit_severity(Severity::FailsCheck);
            }
        }
    }

    /// As [`Block::warn_of_mistake`] for all values in free-form data. Also warns of numbers that
    /// lose digits when they are parsed.
    pub(super) fn warn_of_data(&self, key: &str, node: &Node) {
        let (source, env) = (self.reading.source, &self.reading.env);
        node.each_scalar(&mut |scalar| {
            if let Some(number) = changed_number(scalar, source) {
                let warning = number.slip("").error.with_severity(Severity::Warning);
                self.reading.warn(warning);
                env.expect_number();
            } else if scalar.text().is_some_and(may_have_code) && !scalar.is_result() {
                self.warn_of_mistake(key, scalar);
            }
        });
    }
}
