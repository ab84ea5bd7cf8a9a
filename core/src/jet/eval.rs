//! Evaluates expressions.

use alloc::borrow::ToOwned;
use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;

use super::ast::{Expr, ExprKind, Id, Name, Operator};
use super::builtins::{self, Function};
use super::render::Runtime;
use super::value::Val;
use crate::error::{JetFault, Result};
use crate::names::{Notice, Usage};
use crate::span::Span;
use crate::text::nearest;
use crate::value::{Int, ReadCount, SecretReads, Text, Value, refused_lookup};

impl<'t> Runtime<'t> {
    /// Evaluates an expression.
    pub(super) fn eval(&mut self, expr: &'t Expr) -> Result<Val> {
        self.scope.fuel.step(1)?;
        let value = match &expr.kind {
            ExprKind::Nil => Val::Missing,
            ExprKind::Bool(value) => Val::bool(*value),
            ExprKind::Number(number) => Val::float(*number),
            ExprKind::Text(text) => Val::Plain(Value::Text(text.clone())),
            ExprKind::Identifier(name) => self.identifier(name, expr.span)?,
            ExprKind::Underscore => {
                let what = "_ is only allowed as an argument after a pipe".to_owned();
                return Err(self.fault(expr.span, JetFault::Other(what)));
            }
            ExprKind::Field(names) => {
                self.follow(self.dot().clone(), names, names.len(), expr.span)?
            }
            ExprKind::Chain(base, names) => {
                let base = self.eval(base)?;
                self.follow(base, names, names.len() - 1, expr.span)?
            }
            ExprKind::Call(base, arguments) => match self.callee(base)? {
                Val::Function(function) => {
                    let start = self.reads();
                    let result = self.call(function, arguments, None, expr.span)?;
                    self.note_with(SecretReads::note_step, start, Some(&result));
                    result
                }
                other => return Err(self.not_function(&other, base.span)),
            },
            ExprKind::Index(base, index) => {
                let (base, at) = (self.eval(base)?, self.eval(index)?);
                self.index(&base, &at, expr.span)?
            }
            ExprKind::Slice(base, from, to) => {
                let (start, base) = (self.reads(), self.eval(base)?);
                let part = self.slice(&base, from.as_deref(), to.as_deref(), expr.span)?;
                self.note_with(SecretReads::note_step, start, Some(&part));
                part
            }
            ExprKind::Not(of) => Val::bool(!self.holds(of)?),
            ExprKind::Sign { negative, of } => match self.eval(of)? {
                Val::Plain(Value::Float(number)) => {
                    Val::float(if *negative { -number } else { number })
                }
                Val::Plain(Value::Int(int)) if *negative => {
                    Val::Plain(Value::Int(Int::from(int.wrapping_i64().wrapping_neg())))
                }
                value @ Val::Plain(Value::Int(_)) => value,
                other => return Err(self.type_fault(expr.span, "a sign", &other)),
            },
            ExprKind::Binary(operator, left, right) => self.binary(*operator, left, right)?,
            ExprKind::Default(value, default) => self.or_default(value, default)?,
            ExprKind::In(item, all) => self.contains(item, all, expr.span)?,
            ExprKind::Ternary(parts) => {
                let [condition, then, otherwise] = &**parts;
                let chosen = if self.holds(condition)? {
                    then
                } else {
                    otherwise
                };
                self.notice_character(chosen)?;
                self.eval(chosen)?
            }
        };
        self.usable(value, expr)
    }

    /// Evaluates an expression whose value is only tested, or given a name.
    pub(super) fn eval_unread(&mut self, expr: &'t Expr) -> Result<Val> {
        let start = self.reads();
        let value = self.eval(expr)?;
        let Some(reads) = self.scope.functions.secret_reads() else {
            return Ok(value);
        };
        if let Val::Plain(data) | Val::Inside(data) = &value {
            reads.excuse(start, data);
        }
        Ok(self.marked(expr, start, value))
    }

    /// Marks the value of `expr`, which began at `start`, if it is made of a secret. The members of
    /// a new collection have got their own marks.
    pub(super) fn marked(&self, expr: &Expr, start: ReadCount, value: Val) -> Val {
        let reads = self.scope.functions.secret_reads();
        let Some(reads) = reads.filter(|reads| reads.has_secret(start) && reads.marks_variables())
        else {
            return value;
        };
        if let ExprKind::Call(base, _) = &expr.kind
            && let ExprKind::Identifier(name) = &base.kind
            && self.variables.get(name).is_none()
            && builtins::makes_collection(&name.text)
        {
            return value;
        }
        (value.data()).map_or(value, |data| Val::Plain(reads.marked(&data, start, false)))
    }

    /// Evaluates an argument of a call, which may print it as a member of a collection.
    pub(super) fn eval_argument(&mut self, expr: &'t Expr) -> Result<Val> {
        let start = self.reads();
        let value = self.eval(expr)?;
        self.note_argument(start, Some(&value));
        Ok(value)
    }

    /// Notes an argument that was evaluated since `start`.
    pub(super) fn note_argument(&self, start: ReadCount, value: Option<&Val>) {
        let note = |reads: &SecretReads, start, value: &Value| {
            if reads.marks_variables() {
                reads.note_output(start, value);
            }
        };
        self.note_with(note, start, value);
    }

    /// The number of reads of secrets so far.
    pub(super) fn reads(&self) -> ReadCount {
        let reads = self.scope.functions.secret_reads();
        reads.map(SecretReads::count).unwrap_or_default()
    }

    /// Notes that an action, which began at `start`, prints a value.
    pub(super) fn note_output(&self, start: ReadCount, value: Option<&Val>) {
        self.note_with(SecretReads::note_output, start, value);
    }

    fn note_with(
        &self,
        note: fn(&SecretReads, ReadCount, &Value),
        start: ReadCount,
        value: Option<&Val>,
    ) {
        let reads = self.scope.functions.secret_reads();
        let Some(reads) = reads.filter(|reads| reads.has_hidden(start)) else {
            return;
        };
        // A value that is shared with a clone does not count as new.
        match value {
            Some(Val::Plain(data) | Val::Inside(data)) => note(reads, start, data),
            Some(Val::Texts(items)) => {
                let copies = items.iter().filter_map(Value::as_text).map(Value::text);
                note(reads, start, &Value::list(copies.collect()));
            }
            _ => (value.and_then(Val::data).iter()).for_each(|data| note(reads, start, data)),
        }
    }

    /// Notes that a value is used with all its members.
    pub(super) fn note_all(&self, value: &Val) {
        if let Some(reads) = self.scope.functions.secret_reads()
            && let Some(data) = value.data()
        {
            reads.note_all(&data);
        }
    }

    /// Notes the read of a secret, and rejects a value of the data that stands for a refused lookup.
    fn usable(&self, value: Val, expr: &Expr) -> Result<Val> {
        // A call and a choice have noted their result.
        if let Val::Plain(data) | Val::Inside(data) = &value
            && !matches!(expr.kind, ExprKind::Call(..) | ExprKind::Ternary(_))
            && let Some(reads) = self.scope.functions.secret_reads()
        {
            reads.note(data);
        }
        if let Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) = &value {
            refused_lookup::check_read(text.as_bytes())
                .map_err(|error| error.at(self.template.source.at(expr.span)))?;
        }
        Ok(value)
    }

    pub(super) fn not_function(&self, value: &Val, span: Span) -> crate::Error {
        let what = format!("{} is not a function", value.kind());
        self.fault(span, JetFault::NotFunction(what))
    }

    fn type_fault(&self, span: Span, operator: &str, value: &Val) -> crate::Error {
        self.fault(
            span,
            JetFault::Type(format!("{operator} does not take {}", value.kind())),
        )
    }

    pub(super) fn identifier(&self, name: &Name, span: Span) -> Result<Val> {
        if name.id == Id::DOT {
            return Ok(self.dot().clone());
        }
        if let Some(slot) = self.variables.get(name) {
            return Ok(slot.value());
        }
        let name = &*name.text;
        if let Some(function) = builtins::find(name, self.scope.functions.signatures()) {
            return Ok(Val::Function(function));
        }
        let mut known: Vec<&str> = self.variables.names().collect();
        known.extend(builtins::names());
        known.extend(
            self.scope
                .functions
                .signatures()
                .iter()
                .map(|signature| signature.name),
        );
        self.scope.functions.find_shared(&mut |shared| {
            known.extend((shared != name).then_some(shared));
            false
        });
        let data = self.scope.variable("Data").and_then(Value::as_map);
        let hint = match data.and_then(|data| data.field(name)) {
            Some(_) => format!(", did you mean Data.{name}?"),
            None => nearest::hint(name, known),
        };
        Err(self.fault(
            span,
            JetFault::UnknownIdentifier {
                name: name.into(),
                hint,
            },
        ))
    }

    /// Whether `name` is `.`, a visible variable or a function.
    pub(super) fn knows(&self, name: &Name) -> bool {
        name.id == Id::DOT
            || self.variables.get(name).is_some()
            || builtins::find(&name.text, self.scope.functions.signatures()).is_some()
    }

    /// Consumes fuel for reading all data of a value.
    fn look_at(&self, value: &Val) -> Result<()> {
        let weight = value.data().map_or(0, |data| data.extent().weight);
        self.scope
            .fuel
            .scan(usize::try_from(weight).unwrap_or(usize::MAX))
    }

    fn no_field(&self, name: &str, of: &Val, span: Span) -> crate::Error {
        let of = if matches!(of, Val::Missing) {
            "a missing member"
        } else {
            of.kind()
        };
        self.fault(
            span,
            JetFault::NoSuchField {
                field: name.into(),
                of,
            },
        )
    }

    /// Follows a path of fields. The first `required` of them must exist, and so must any field of
    /// a variable that the scope does not provide.
    fn follow(&self, start: Val, path: &[Text], required: usize, span: Span) -> Result<Val> {
        path.iter().enumerate().try_fold(start, |of, (at, name)| {
            let is_required = at < required || matches!(of, Val::NoMap);
            match self.member(&of, name, span, Usage::Optional)? {
                Val::Missing if is_required => Err(self.no_field(name, &of, span)),
                found => Ok(found),
            }
        })
    }

    /// Looks up the field or method `name` on the value `of`. Returns `Missing` if `of` is a map
    /// without that key.
    pub(super) fn member(&self, of: &Val, name: &str, span: Span, usage: Usage) -> Result<Val> {
        let mut methods = self.scope.functions.methods().iter();
        if let Some(method) = methods.find(|method| **method == name)
            && let Some(value @ Value::List(_)) = of.data()
        {
            return Ok(Val::Function(Function::Method(Box::new((method, value)))));
        }
        match of {
            Val::NoMap => Ok(Val::Missing),
            Val::Plain(Value::Map(map)) | Val::Inside(Value::Map(map)) => {
                let Some(value) = map.field(name) else {
                    self.notice(Notice::Absent(map, name, usage), span)?;
                    self.absent
                        .latest
                        .set(Some((map.clone(), name.into(), span)));
                    return Ok(Val::Missing);
                };
                Ok(value.clone().into())
            }
            Val::Plain(Value::List(_) | Value::Text(_))
            | Val::Inside(Value::List(_) | Value::Text(_))
            | Val::Texts(_)
            | Val::Bytes(_) => {
                let what = format!("{} is indexed by numbers, not by {name}", of.kind());
                Err(self.fault(span, JetFault::Index(what)))
            }
            _ => Err(self.no_field(name, of, span)),
        }
    }

    /// Evaluates `base[index]`.
    pub(super) fn index(&self, base: &Val, index: &Val, span: Span) -> Result<Val> {
        if let (Val::Plain(Value::Text(name)), true) = (index, is_map(base)) {
            return self.member(base, name, span, Usage::Deliberate);
        }
        // Convert a numeric index to text, since YAML's `7:` is stored as the key "7". Floats are
        // accepted because number literals in a template are floats.
        if is_map(base) && matches!(index, Val::Plain(Value::Int(_) | Value::Float(_))) {
            return self.member(base, &index.joined(), span, Usage::Deliberate);
        }
        let number = |length: usize| -> Result<usize> {
            let at = match index {
                Val::Plain(Value::Int(int)) => int.as_i64(),
                Val::Plain(Value::Float(float)) => Some(*float as i64),
                other => {
                    let what = format!("cannot index {} with {}", base.kind(), other.kind());
                    return Err(self.fault(span, JetFault::Index(what)));
                }
            };
            at.and_then(|at| usize::try_from(at).ok())
                .filter(|at| *at < length)
                .ok_or_else(|| {
                    let mut shown = alloc::string::String::new();
                    index.print(&mut shown);
                    self.fault(
                        span,
                        JetFault::Index(format!(
                            "index {shown} is out of range for length {length}"
                        )),
                    )
                })
        };
        match base {
            Val::Plain(Value::List(items))
            | Val::Inside(Value::List(items))
            | Val::Texts(items) => Ok(items
                .get(number(items.len())?)
                .cloned()
                .map_or(Val::Missing, Val::from)),
            Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) | Val::Bytes(text) => {
                let byte = text
                    .as_bytes()
                    .get(number(text.len())?)
                    .copied()
                    .unwrap_or(0);
                Ok(Val::Plain(Value::from(i64::from(byte))))
            }
            map if is_map(map) && matches!(index, Val::Missing) => {
                Err(self.fault(span, JetFault::InvalidValue("the key")))
            }
            map if is_map(map) => {
                let what = format!("a key of a map must be text, not {}", index.kind());
                Err(self.fault(span, JetFault::Index(what)))
            }
            other => {
                let fault = JetFault::NoSuchField {
                    field: index.joined().as_ref().into(),
                    of: other.kind(),
                };
                Err(self.fault(span, fault))
            }
        }
    }

    fn slice(
        &mut self,
        base: &Val,
        from: Option<&'t Expr>,
        to: Option<&'t Expr>,
        span: Span,
    ) -> Result<Val> {
        let length = match base {
            Val::Plain(Value::List(items))
            | Val::Inside(Value::List(items))
            | Val::Texts(items) => items.len(),
            Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) | Val::Bytes(text) => {
                text.len()
            }
            Val::Missing => {
                return Err(self.fault(span, JetFault::InvalidValue("the value to slice")));
            }
            other => {
                return Err(self.fault(
                    span,
                    JetFault::Index(format!("{} cannot be sliced", other.kind())),
                ));
            }
        };
        let mut bound = |expr: Option<&'t Expr>, default: usize| -> Result<i64> {
            let Some(expr) = expr else {
                return Ok(default as i64);
            };
            match self.eval(expr)? {
                Val::Plain(Value::Int(int)) => Ok(int.wrapping_i64()),
                Val::Plain(Value::Float(float)) => Ok(float as i64),
                other => {
                    let what = format!(
                        "the bounds of a slice must be numbers, not {}",
                        other.kind()
                    );
                    Err(self.fault(expr.span, JetFault::Index(what)))
                }
            }
        };
        let (from, to) = (bound(from, 0)?, bound(to, length)?);
        let range = usize::try_from(from).ok().zip(usize::try_from(to).ok());
        let Some((from, to)) = range.filter(|(from, to)| from <= to && *to <= length) else {
            let what = format!("slice [{from}:{to}] is out of range for length {length}");
            return Err(self.fault(span, JetFault::Index(what)));
        };
        let width = if matches!(
            base,
            Val::Bytes(_) | Val::Plain(Value::Text(_)) | Val::Inside(Value::Text(_))
        ) {
            1
        } else {
            size_of::<Value>()
        };
        self.scope.fuel.text((to - from).saturating_mul(width))?;
        let cut = |text: &str| {
            let what = "the slice starts or ends inside a multi-byte character".to_owned();
            text.get(from..to)
                .map(Text::from)
                .ok_or_else(|| self.fault(span, JetFault::Index(what)))
        };
        Ok(match base {
            Val::Plain(Value::List(items)) | Val::Inside(Value::List(items)) => {
                Val::Plain(Value::list(items.get(from..to).unwrap_or(&[]).to_vec()))
            }
            Val::Texts(items) => Val::Texts(items.get(from..to).unwrap_or(&[]).to_vec().into()),
            Val::Bytes(text) => Val::Bytes(cut(text)?),
            Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) => {
                Val::Plain(Value::Text(cut(text)?))
            }
            _ => Val::Missing,
        })
    }

    fn binary(&mut self, operator: Operator, left: &'t Expr, right: &'t Expr) -> Result<Val> {
        let (left_span, right_span) = (left.span, right.span);
        match operator {
            Operator::And => return Ok(Val::bool(self.holds(left)? && self.holds(right)?)),
            Operator::Or => return Ok(Val::bool(self.holds(left)? || self.holds(right)?)),
            _ => {}
        }
        let start = self.reads();
        let left = self.left_side(operator, left, right)?;
        if matches!(left, Val::Plain(Value::Text(_))) {
            self.notice_character(right)?;
        }
        let right = self.eval(right)?;
        let site = |error: crate::Error| error.at(self.template.source.at(right_span));
        match operator {
            Operator::Equal | Operator::NotEqual => {
                self.notice_comparison(&left, &right, left_span)?;
                self.look_at(&left)?;
                self.note_comparison(start, &left, &right);
                return Ok(Val::bool(
                    equal(&left, &right) == (operator == Operator::Equal),
                ));
            }
            Operator::Greater | Operator::GreaterEqual | Operator::Less | Operator::LessEqual => {
                let Val::Plain(number @ (Value::Int(_) | Value::Float(_))) = &left else {
                    return Err(self.type_fault(left_span, "an ordering", &left));
                };
                return compare(operator, number, &right)
                    .map(Val::bool)
                    .map_err(site);
            }
            Operator::Add if matches!(left, Val::Plain(Value::Text(_))) => {
                if matches!(right, Val::Missing) {
                    return Err(self.type_fault(right_span, "+", &right));
                }
                self.look_at(&left)?;
                self.look_at(&right)?;
                self.note_all(&right);
                self.notice_list(&right, right_span)?;
                let (left, right) = (left.joined(), right.joined());
                self.scope.fuel.text(left.len() + right.len())?;
                let joined = format!("{left}{right}");
                return Ok(Val::Plain(joined.into()));
            }
            Operator::Divide if matches!(right, Val::Missing) => {
                return Err(self.fault(right_span, JetFault::InvalidValue("the divisor")));
            }
            Operator::Divide if is_zero(&right) => {
                return Err(self.fault(right_span, JetFault::DivisionByZero));
            }
            _ => {}
        }
        let Val::Plain(number @ (Value::Int(_) | Value::Float(_))) = &left else {
            return Err(self.type_fault(left_span, "arithmetic", &left));
        };
        match arithmetic(operator, number, &right).map_err(site)? {
            Some(value) => Ok(Val::Plain(value)),
            None => Err(self.fault(right_span, JetFault::DivisionByZero)),
        }
    }

    #[inline(never)]
    fn note_comparison(&self, start: ReadCount, left: &Val, right: &Val) {
        if let Some(reads) = self.scope.functions.secret_reads() {
            let [left, right] = [left, right].map(|side| side.data().unwrap_or_default());
            reads.note_comparison(start, &left, &right);
        }
    }

    /// Evaluates the left side of an operator. `len(x) > 0` only tells whether `x` is empty.
    fn left_side(&mut self, operator: Operator, left: &'t Expr, right: &Expr) -> Result<Val> {
        if let (Operator::Equal | Operator::NotEqual | Operator::Greater, ExprKind::Number(0.0)) =
            (operator, &right.kind)
            && let ExprKind::Call(base, arguments) = &left.kind
            && let (ExprKind::Identifier(name), [argument]) = (&base.kind, &*arguments.list)
            && &*name.text == "len"
            && self.variables.get(name).is_none()
            && self.scope.functions.secret_reads().is_some()
        {
            let value = self.eval_unread(argument)?;
            let site = |error: crate::Error| error.at(self.template.source.at(left.span));
            return builtins::len(&[value]).map_err(site);
        }
        self.eval(left)
    }
}

fn is_map(value: &Val) -> bool {
    matches!(
        value,
        Val::NoMap | Val::Plain(Value::Map(_)) | Val::Inside(Value::Map(_))
    )
}

/// Whether a divisor is treated as zero.
fn is_zero(value: &Val) -> bool {
    match value {
        Val::Plain(Value::List(_) | Value::Map(_)) => false,
        other => !other.is_true(),
    }
}

/// Applies an arithmetic operator. `%` always yields an integer; the other operators do if `left`
/// is an integer and `right` is not a float. Returns `None` for an integer division by zero.
fn arithmetic(operator: Operator, left: &Value, right: &Val) -> Result<Option<Value>> {
    let promoted = matches!(right, Val::Plain(Value::Float(_)));
    if let (Value::Int(int), false) = (left, promoted && operator != Operator::Remainder) {
        let (a, b) = (int.wrapping_i64(), right.to_integer()?);
        let whole = match operator {
            Operator::Add => a.wrapping_add(b),
            Operator::Subtract => a.wrapping_sub(b),
            Operator::Multiply => a.wrapping_mul(b),
            Operator::Divide | Operator::Remainder if b == 0 => return Ok(None),
            Operator::Divide => a.wrapping_div(b),
            _ => a.wrapping_rem(b),
        };
        return Ok(Some(Value::from(whole)));
    }
    let a = match left {
        Value::Int(int) => int.as_f64(),
        Value::Float(float) => *float,
        _ => 0.0,
    };
    if operator == Operator::Remainder {
        let b = right.to_integer()?;
        return Ok(if b == 0 {
            None
        } else {
            Some(Value::from((a as i64).wrapping_rem(b)))
        });
    }
    let b = right.to_float()?;
    Ok(Some(Value::Float(match operator {
        Operator::Add => a + b,
        Operator::Subtract => a - b,
        Operator::Multiply => a * b,
        _ => a / b,
    })))
}

fn compare(operator: Operator, left: &Value, right: &Val) -> Result<bool> {
    let order = match (left, right) {
        (Value::Int(int), Val::Plain(Value::Float(float))) => int.as_f64().partial_cmp(float),
        (Value::Int(int), _) => int.wrapping_i64().partial_cmp(&right.to_integer()?),
        (Value::Float(float), _) => float.partial_cmp(&right.to_float()?),
        _ => None,
    };
    Ok(order.is_some_and(|order| match operator {
        Operator::Greater => order.is_gt(),
        Operator::GreaterEqual => order.is_ge(),
        Operator::Less => order.is_lt(),
        _ => order.is_le(),
    }))
}

/// The operator `==`. If the left side is an integer, a float on the right side is truncated.
fn equal(left: &Val, right: &Val) -> bool {
    let (left, right) = (
        left.data().unwrap_or_default(),
        right.data().unwrap_or_default(),
    );
    equal_data(&left, &right)
}

fn equal_data(left: &Value, right: &Value) -> bool {
    match (left, right) {
        (Value::Int(int), Value::Float(float)) => int.as_i64() == Some(*float as i64),
        (Value::List(left), Value::List(right)) => {
            left.len() == right.len()
                && left
                    .iter()
                    .zip(right.iter())
                    .all(|(left, right)| equal_data(left, right))
        }
        (Value::Map(left), Value::Map(right)) => {
            left.len() == right.len()
                && left.iter().all(|(key, value)| {
                    right.get(key).is_some_and(|other| equal_data(value, other))
                })
        }
        _ => left == right,
    }
}
