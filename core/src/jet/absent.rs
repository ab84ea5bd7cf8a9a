//! Reports what may be a slip, and tracks a missing map field from its lookup to where it is printed.

use core::cell::Cell;

use super::ast::{Expr, ExprKind, Name};
use super::render::Runtime;
use super::value::Val;
use crate::error::Result;
use crate::names::{Notice, Usage};
use crate::span::Span;
use crate::value::{Map, NameMap, NameSet, Text, Value};

/// A failed lookup: the map, the name of the missing field, and the span of the expression.
type Field = (Map, Text, Span);

/// Tracks the missing map fields that a template accesses while it is rendered.
#[derive(Default)]
pub(super) struct Absent {
    pub(super) latest: Cell<Option<Field>>,
    /// For each variable without a value, the missing field that it was assigned from.
    variables: NameMap<Option<Field>>,
    /// The offsets of the expressions already checked, so that one inside a loop is checked only
    /// once.
    checked: NameSet,
}

impl Absent {
    /// If the assigned value is missing, records which missing field the variable came from.
    pub(super) fn assign(&mut self, name: &Name, from: &Expr, value: &Val) {
        if matches!(value, Val::Missing) {
            let field = self.field_of(from, self.latest.take().as_ref());
            self.variables.insert(name.text.clone(), field);
        }
    }

    /// Finds the missing field that caused `expr` to have no value. Computed keys are skipped,
    /// since they cannot be misspelt.
    pub(super) fn field_of(&self, expr: &Expr, latest: Option<&Field>) -> Option<Field> {
        match &expr.kind {
            ExprKind::Identifier(name) => self.variables.get(&name.text)?.clone(),
            ExprKind::Index(_, key) if !matches!(key.kind, ExprKind::Text(_)) => None,
            ExprKind::Default(_, default) => self.field_of(default, latest),
            ExprKind::Ternary(parts) => latest
                .filter(|it| parts[1..].iter().any(|part| part.span == it.2))
                .cloned(),
            _ => latest.filter(|it| it.2 == expr.span).cloned(),
        }
    }
}

impl Runtime<'_> {
    /// Reports that an expression without a value is printed.
    #[cold]
    pub(super) fn print_missing(&mut self, expr: &Expr) -> Result<()> {
        let source = &self.template.source;
        let checked = self
            .scope
            .functions
            .check_printed(expr.span.of(source.text()));
        checked.map_err(|error| error.at(source.at(expr.span)))?;
        self.check_field(
            self.absent
                .field_of(expr, self.absent.latest.take().as_ref()),
        )
    }

    /// Reports that a variable without a value is printed.
    #[cold]
    pub(super) fn print_missing_variable(&mut self, name: &Name) -> Result<()> {
        self.check_field(self.absent.variables.get(&name.text).cloned().flatten())
    }

    fn check_field(&mut self, field: Option<Field>) -> Result<()> {
        let Some((map, name, span)) = field else {
            return Ok(());
        };
        let place = alloc::format!("{}", span.end);
        if !self.absent.checked.insert(place.into()) {
            return Ok(());
        }
        self.notice(Notice::Absent(&map, &name, Usage::Printed), span)
    }

    #[inline(never)]
    pub(super) fn notice(&self, notice: Notice<'_>, span: Span) -> Result<()> {
        self.scope
            .functions
            .notice(notice, self.template.source.at(span))
    }

    /// Reports that null, a list, a map or an empty text is printed.
    pub(super) fn notice_printed(&self, value: &Val, span: Span) -> Result<()> {
        match value {
            Val::Inside(Value::Null) => self.notice(Notice::Placeholder("<nil>"), span),
            other => self.notice_list(other, span),
        }
    }

    pub(super) fn notice_list(&self, value: &Val, span: Span) -> Result<()> {
        match value {
            Val::Plain(Value::List(items))
            | Val::Inside(Value::List(items))
            | Val::Texts(items) => self.notice(Notice::List(items), span),
            Val::Plain(Value::Map(_)) | Val::Inside(Value::Map(_)) => {
                self.notice(Notice::Map, span)
            }
            Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) if text.is_empty() => {
                self.notice(Notice::Empty, span)
            }
            Val::Plain(number @ (Value::Int(_) | Value::Float(_)))
            | Val::Inside(number @ (Value::Int(_) | Value::Float(_))) => {
                self.notice(Notice::Number(number), span)
            }
            _ => Ok(()),
        }
    }

    /// Reports that a missing value is compared with these `others`.
    pub(super) fn notice_missing(&self, others: &[Value], span: Span) -> Result<()> {
        let changes = |meant: &Value| others.iter().any(|other| meant == other);
        self.notice(Notice::MissingOperand(&changes), span)
    }

    #[inline(never)]
    pub(super) fn notice_comparison(&self, left: &Val, right: &Val, span: Span) -> Result<()> {
        if let (Val::Missing, other) | (other, Val::Missing) = (left, right) {
            return self.notice_missing(other.data().as_slice(), span);
        }
        if let (Val::Plain(left) | Val::Inside(left), Val::Plain(right) | Val::Inside(right)) =
            (left, right)
            && let Some(notice) = Notice::of_comparison(left, right)
        {
            return self.notice(notice, span);
        }
        Ok(())
    }
}
