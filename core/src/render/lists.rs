//! The rule for a list or a map that is printed into text, in all three languages.
//!
//! Few programs read `[a b]`, but it can be meant in a comment. A list with at most one number is left
//! alone, and so is a list that the author has converted with a function.

use alloc::format;

use super::slips::Slip;
use super::{Env, Pass, scan};
use crate::error::{Error, Lint, Severity};
use crate::span::{Location, Source, Span};
use crate::value::Value;

impl Env<'_> {
    /// This environment, for a text that may have lists: a message, or a name that warns itself.
    pub(crate) fn allowing_lists(self) -> Self {
        Self {
            allows_lists: true,
            ..self
        }
    }

    /// Notes that the code at `site` prints a list. `placed` adds the outer position.
    pub(super) fn printed_list(
        &self,
        items: &[Value],
        site: Location,
        placed: &dyn Fn(Error) -> Error,
    ) {
        let (has_null, slips) = (has_null(items), &self.world.slips);
        if self.allows_lists || is_harmless(items) || !slips.may_examine_plain() {
            return;
        }
        let code = shown(&site);
        let (result, remedy) = if has_null {
            ("[a <nil>]", "remove its null, and ")
        } else {
            ("[a b]", "")
        };
        let error = Error::invalid(format!(
            "{code} is a list, and is printed like {result}: {remedy}convert it with join; to keep \
             the brackets, use string, or toString in a Go template"
        ));
        let error = placed(error.at(site));
        let mut slip = Slip::new(if has_null {
            error.with_severity(Severity::FailsRun)
        } else {
            error.named(Lint::PrintedList)
        });
        slip.is_open = has_null && slips.has_open();
        self.add_value_slip(slip);
    }

    /// As [`Env::printed_list`], for a map.
    pub(super) fn printed_map(&self, site: Location, placed: &dyn Fn(Error) -> Error) {
        if !self.allows_lists && self.world.slips.may_examine_plain() {
            let error = Error::invalid(format!(
                "{} is a map, and is printed like map[a:b]: name one of its keys, or convert it \
                 with toJSON; to keep that form, use string, or toString in a Go template",
                shown(&site)
            ));
            self.value_slip(placed(error.at(site)).named(Lint::PrintedMap));
        }
    }

    /// Notes a list or a map that an expression of `text` prints.
    #[inline(never)]
    pub(super) fn collection_in_text(
        &self,
        value: &Value,
        text: &str,
        expression: &scan::Found,
        pass: &Pass<'_>,
    ) {
        let code = text.get(expression.inner.clone()).unwrap_or("");
        let site = Source::anonymous(code).at(Span::new(0, code.len()));
        let placed = |error| pass.sited(error, expression);
        match value.as_list() {
            Some(items) => self.printed_list(items, site, &placed),
            None => self.printed_map(site, &placed),
        }
    }
}

/// The code at `site` if it is only a path. Other code may quote a secret.
fn shown(site: &Location) -> &str {
    let is_of_path = |letter: char| letter.is_alphanumeric() || "._$".contains(letter);
    Some(site.span.of(site.source.text()).trim())
        .filter(|code| code.len() > 1 && code.chars().all(is_of_path))
        .unwrap_or("the value")
}

/// The nesting limit of values bounds the recursion.
fn has_null(items: &[Value]) -> bool {
    let is_null = |item: &Value| *item == Value::Null || item.as_list().is_some_and(has_null);
    items.iter().any(is_null)
}

/// Whether a list is printed as in JSON.
fn is_harmless(items: &[Value]) -> bool {
    match items {
        [] | [Value::Bool(_) | Value::Int(_) | Value::Float(_)] => true,
        [Value::List(inner)] => is_harmless(inner),
        _ => false,
    }
}
