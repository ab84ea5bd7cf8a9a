//! What jet shares with expressions: `??`, `in`, and the functions that the scope runs for it.

use alloc::format;
use alloc::vec::Vec;

use super::ast::{Expr, ExprKind};
use super::builtins::Function;
use super::render::Runtime;
use super::value::Val;
use crate::error::{JetFault, Result};
use crate::names::{Notice, Usage};
use crate::span::Span;
use crate::value::Value;

impl<'t> Runtime<'t> {
    /// Evaluates `value ?? default`.
    #[inline(never)]
    pub(super) fn or_default(&mut self, value: &'t Expr, default: &'t Expr) -> Result<Val> {
        self.notice_character(default)?;
        match self.optional(value)? {
            Val::Function(_) => {
                let what = "?? does not take a function: data is written as Data.name".into();
                Err(self.fault(value.span, JetFault::Type(what)))
            }
            found if is_unset(&found) => self.eval(default),
            found => Ok(found.named()),
        }
    }

    /// Evaluates a path of which any member may be missing. Other errors are not hidden.
    fn optional(&mut self, expr: &'t Expr) -> Result<Val> {
        self.scope.fuel.step(1)?;
        let (mut value, names) = match &expr.kind {
            ExprKind::Field(names) => (self.dot().clone(), names),
            ExprKind::Chain(base, names) => (self.optional(base)?, names),
            ExprKind::Index(base, index) => {
                let (base, index) = (self.optional(base)?, self.eval(index)?);
                return if is_unset(&base) {
                    Ok(base)
                } else {
                    self.index(&base, &index, expr.span)
                };
            }
            _ => return self.eval(expr),
        };
        for name in names {
            if is_unset(&value) {
                break;
            }
            value = self.member(&value, name, expr.span, Usage::Optional)?;
        }
        Ok(value)
    }

    /// Evaluates `item in all`. As in expressions, a missing side is null and gets a warning.
    #[inline(never)]
    pub(super) fn contains(&mut self, item: &'t Expr, all: &'t Expr, span: Span) -> Result<Val> {
        let sides = [self.side(item)?, self.side(all)?];
        if matches!(sides[1], Value::Text(_)) {
            let what = "in takes a list or a map; for text write indexOf(text, part) >= 0".into();
            return Err(self.fault(span, JetFault::Type(what)));
        }
        if let [Value::Text(text), Value::List(_)] = &sides {
            self.notice(Notice::Unequal(text), item.span)?;
        }
        if let [Value::Null, Value::List(items)] = &sides {
            self.notice_missing(items, item.span)?;
        }
        self.run_shared("in", &sides, span)
    }

    fn side(&mut self, expr: &'t Expr) -> Result<Value> {
        self.notice_character(expr)?;
        let value = self.eval(expr)?;
        if !matches!(value, Val::Missing) {
            return self.plain("in", &value, expr.span);
        }
        if let Some((map, name, span)) = self
            .absent
            .field_of(expr, self.absent.latest.take().as_ref())
        {
            self.notice(Notice::Absent(&map, &name, Usage::Read), span)?;
        }
        Ok(Value::Null)
    }

    /// Evaluates what is called. A name that neither jet nor the template has may be a function of
    /// expressions. Only a call finds those, so `isset(keys)` is false and `[[ max ]]` is an error.
    #[inline(never)]
    pub(super) fn callee(&mut self, expr: &'t Expr) -> Result<Val> {
        let functions = self.scope.functions;
        if let ExprKind::Identifier(name) = &expr.kind
            && !self.knows(name)
            && let Some(name) = functions.find_shared(&mut |shared| shared == &*name.text)
        {
            return Ok(Val::Function(Function::Shared(name)));
        }
        self.eval(expr)
    }

    /// Calls a function of expressions. `given` has the values of `written`, after any piped value.
    #[inline(never)]
    pub(super) fn call_shared(
        &self,
        name: &str,
        given: &[Val],
        written: &[Expr],
        span: Span,
    ) -> Result<Val> {
        let mut arguments = Vec::with_capacity(given.len());
        for (at, value) in given.iter().enumerate() {
            let expr = written.get((at + written.len()).wrapping_sub(given.len()));
            expr.map_or(Ok(()), |expr| self.notice_character(expr))?;
            let place = expr.map_or(self.piped, |expr| expr.span);
            let is_missing = matches!(value, Val::Missing);
            if is_missing || (is_unset(value) && !matches!(name, "toJSON" | "type")) {
                self.notice(Notice::Needed, place)?;
            }
            arguments.push(self.plain(name, value, place)?);
        }
        self.run_shared(name, &arguments, span)
    }

    fn run_shared(&self, name: &str, arguments: &[Value], span: Span) -> Result<Val> {
        self.scope.fuel.step(CALL)?;
        if let ("in", [Value::Text(key), Value::Map(map)])
        | ("get", [Value::Map(map), Value::Text(key)]) = (name, arguments)
            && map.field(key).is_none()
        {
            self.notice(Notice::Absent(map, key, Usage::Deliberate), span)?;
        }
        let result = self.scope.functions.call(name, arguments, self.scope.fuel);
        result
            .map(Val::from)
            .map_err(|error| error.at(self.template.source.at(span)))
    }

    fn plain(&self, name: &str, value: &Val, span: Span) -> Result<Value> {
        value.data().ok_or_else(|| {
            self.fault(
                span,
                JetFault::Type(format!("{name} does not take {}", value.kind())),
            )
        })
    }
}

fn is_unset(value: &Val) -> bool {
    matches!(value, Val::Missing | Val::NoMap | Val::Inside(Value::Null))
}

/// Fuel for finding a function and converting its arguments.
const CALL: u64 = 16;
