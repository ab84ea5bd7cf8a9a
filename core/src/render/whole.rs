//! Evaluates properties that consist of a single expression (a *whole expression*), whose result
//! keeps its type.

use alloc::format;
use alloc::vec;
use alloc::vec::Vec;

use super::{Env, Pass, Printed, cached, expressions};
use crate::error::{Error, Result};
use crate::expr::Program;
use crate::names::Fuel;
use crate::span::Source;
use crate::value::{Text, Value, show};

/// If `text` is a single expression, apart from white space, returns it without its braces.
pub(crate) fn whole_expression(text: &str) -> Option<&str> {
    let text = Some(text.trim()).filter(|text| text.starts_with(['{', '$']))?;
    match expressions(text).ok()?.as_slice() {
        [only] if only.outer.len() == text.len() => text.get(only.inner.clone()),
        _ => None,
    }
}

impl Env<'_> {
    /// The result of a text that is one whole expression; `None` for any other text. Null is an
    /// error, so that a misspelt name does not empty a list.
    pub(crate) fn whole(&self, text: &str) -> Result<Option<Value>> {
        let Some(expression) = whole_expression(text) else {
            return Ok(None);
        };
        match self.strict_typed(text)? {
            Value::Null => {
                let nearest = self.nearest_to(expression);
                let hint = nearest.map(|path| format!("did you mean {path}? If not, "));
                let advice =
                    hint.unwrap_or_default() + "give a default with ?? or lookup(key, default)";
                let error = Error::advising(format!("{expression:?} is null"), &advice);
                Err(self.for_role(error, expression))
            }
            Value::List(items) if items.iter().any(|item| matches!(item, Value::Null)) => Err(
                Error::invalid(format!("{expression:?} has an item that is null")),
            ),
            value => value.check_extent().map(|()| Some(value)),
        }
    }

    /// The number of items, if a text is one whole expression that is a range, such as `1..9`.
    pub(crate) fn range_length(&self, text: &str) -> Option<usize> {
        let expression = whole_expression(text).filter(|it| it.contains(".."))?;
        let fuel = Fuel::new();
        let scope = self.scope(&fuel);
        let compile = |source: &Source| Program::compile(source, &scope);
        let program = cached(&self.compiled().programs, expression, &compile).ok()?;
        program.range_length(&scope)
    }

    /// Like [`Env::strict_text`], but fails if the text is a single expression that evaluates to a
    /// list or a map.
    pub(crate) fn scalar_text(&self, text: &str) -> Result<Text> {
        let Some(expression) = whole_expression(text) else {
            return self.strict_text(text).map(Text::from);
        };
        self.scalar(self.strict_typed(text)?, expression, text)
    }

    /// The text for the `result` of a whole expression.
    fn scalar(&self, result: Value, expression: &str, text: &str) -> Result<Text> {
        match result {
            Value::Null => Err(self.printed_nil(expression)),
            value => Ok(padded(as_text(&value)?, text)),
        }
    }

    /// Like [`Env::scalar_text`], but also rejects a list or a map that is embedded in other text.
    pub(crate) fn name_text(&self, text: &str) -> Result<Text> {
        if let Some(expression) = whole_expression(text) {
            return match self.strict_typed(text)? {
                Value::List(_) if self.entry.is_none() => Err(Error::invalid(format!(
                    "the expression gives a list where text is needed; for one resource per item, \
                     write \"{{{{ Item }}}}\" as the name, with `each: {:?}`",
                    text.trim()
                ))),
                result => self.scalar(result, expression, text),
            };
        }
        let filled = self.filled(text, &Pass::new(&Fuel::new(), Printed::OnlyScalars))?;
        Ok(filled.text.into())
    }

    /// Evaluates a list item. A resulting list is expanded into its items; any other result becomes
    /// one map or one string.
    pub(crate) fn spliced(&self, text: &str) -> Result<Vec<Value>> {
        Ok(match self.whole(text)? {
            Some(Value::List(items)) => items.to_vec(),
            Some(map @ Value::Map(_)) => vec![map],
            Some(scalar) => vec![Value::Text(padded(show::text(&scalar), text))],
            None => vec![self.strict_text(text)?.into()],
        })
    }
}

/// Converts a scalar to text. Fails for a list or a map.
pub(super) fn as_text(value: &Value) -> Result<Text> {
    match value {
        Value::List(_) | Value::Map(_) => Err(Error::invalid(format!(
            "the expression gives a {} where text is needed; convert it with join() or toJSON()",
            value.kind()
        ))),
        scalar => Ok(show::text(scalar)),
    }
}

/// Gives the result of a `template` that is one expression its final line break, unless it has one.
pub(crate) fn with_line_break(result: Text, template: &str) -> Text {
    let is_lost = template.ends_with('\n') && !result.is_empty() && !result.ends_with('\n');
    match template.strip_suffix("\r\n") {
        _ if !is_lost => result,
        Some(_) => [&result, "\r\n"].concat().into(),
        None => [&result, "\n"].concat().into(),
    }
}

/// Surrounds `result` with the leading and trailing white space of `template`.
fn padded(result: Text, template: &str) -> Text {
    match template.split_once(template.trim()) {
        Some(("", "")) | None => result,
        Some((before, after)) => [before, &result, after].concat().into(),
    }
}
