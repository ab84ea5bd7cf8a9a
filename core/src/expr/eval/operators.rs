//! Evaluates operators.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::expr::ExprFault;
use crate::error::{Error, Result};
use crate::names::{Fuel, Notice};
use crate::text::pattern::Pattern;
use crate::value::{ReadCount, Value};

use super::Evaluator;
use crate::expr::ast::{Binary, Children, Id, Node, Unary};
use crate::expr::ops;
use crate::expr::val::Val;

impl Evaluator<'_> {
    pub(super) fn unary(&mut self, id: Id, operator: Unary, operand: Id) -> Result<Val> {
        let value = self.eval(operand)?;
        match operator {
            Unary::Not | Unary::NotWord => value
                .expect_bool()
                .map(|truth| (!truth).into())
                .map_err(|error| self.site(id, error)),
            Unary::Minus => ops::negate(&value).map_err(|error| self.site(id, error)),
            Unary::Plus => Ok(value),
        }
    }

    /// Evaluates a chain of binary operators. Uses a loop instead of recursion, since a chain can
    /// have thousands of operators.
    pub(super) fn operators(&mut self, top: Id) -> Result<Val> {
        let first = self.spine.len();
        let mut at = top;
        while let Node::Binary(_, left, _) = self.ast.node(at) {
            self.spine.push(at);
            at = *left;
        }
        // `eval` has already charged fuel for the first operator.
        self.scope
            .fuel
            .step((self.spine.len() - first).saturating_sub(1) as u64)?;
        let start = self.reads();
        let mut value = self.eval(at)?;
        while self.spine.len() > first {
            let Some(id) = self.spine.pop() else { break };
            let Node::Binary(operator, _, right) = *self.ast.node(id) else {
                continue;
            };
            value = self.apply(id, operator, value, right, start)?;
        }
        Ok(value)
    }

    /// `start` is the number of reads of secrets before `left` was evaluated.
    fn apply(
        &mut self,
        id: Id,
        operator: Binary,
        left: Val,
        right: Id,
        start: ReadCount,
    ) -> Result<Val> {
        let decided = match operator {
            // Only the left operand of `and` and `or` must be a boolean. As in the Go
            // implementation, the right operand can be of any type.
            Binary::And | Binary::AndAnd => {
                !left.expect_bool().map_err(|error| self.site(id, error))?
            }
            Binary::Or | Binary::OrOr => {
                left.expect_bool().map_err(|error| self.site(id, error))?
            }
            Binary::Coalesce => !ops::is_nil(&left),
            _ => false,
        };
        if decided {
            return Ok(left);
        }
        let right = self.eval(right)?;
        self.examine(id, operator, &left, &right)?;
        self.note_operator(id, start, &left, &right);
        if operator == Binary::In {
            self.asked(id, &right, &left)?;
        }
        match operator {
            Binary::And | Binary::AndAnd | Binary::Or | Binary::OrOr | Binary::Coalesce => {
                Ok(right)
            }
            Binary::Range => self.range(id, &left, &right),
            Binary::Matches => self
                .matches_made(&left, &right)
                .map(Into::into)
                .map_err(|error| self.site(id, error)),
            Binary::In if matches!(right, Val::Env) => {
                let name = left.expect_text().map_err(|error| self.site(id, error))?;
                Ok(self.scope.variable(name).is_some().into())
            }
            Binary::Add => self.add(id, &left, &right),
            _ => operate(operator, &left, &right, self.scope.fuel)
                .map_err(|error| self.site(id, error)),
        }
    }

    /// Reports a comparison whose result the author has probably not meant.
    fn examine(&self, id: Id, operator: Binary, left: &Val, right: &Val) -> Result<()> {
        if ops::is_nil(left) != ops::is_nil(right) {
            self.examine_nil(id, operator, left, right)?;
        }
        let (Val::Plain(left), Val::Plain(right)) = (left, right) else {
            return Ok(());
        };
        let is_literal = || {
            matches!(self.ast.node(id), Node::Binary(_, _, right)
                if matches!(self.ast.node(*right), Node::Text(_)))
        };
        let notice = match (operator, left, right) {
            (Binary::Equal | Binary::NotEqual, Value::Null, Value::Text(text)) => {
                (text.is_empty() && is_literal()).then_some(Notice::Comparison(text, left))
            }
            (Binary::Equal | Binary::NotEqual | Binary::EqualTexts | Binary::NotEqualTexts, ..) => {
                Notice::of_comparison(left, right)
            }
            (Binary::In, Value::Text(text), Value::List(_)) => Some(Notice::Unequal(text)),
            (Binary::EndsWith, Value::Text(text), Value::Text(end)) => Notice::of_ending(text, end),
            (_, Value::Text(left), Value::Text(right)) if operator.is_comparison() => {
                Notice::of_order(left, right)
            }
            _ => None,
        };
        notice.map_or(Ok(()), |notice| self.notice(id, notice))
    }

    /// Reports a comparison of nil with a value. One with empty text only tests for a value.
    #[cold]
    fn examine_nil(&self, id: Id, operator: Binary, left: &Val, right: &Val) -> Result<()> {
        let is_logic = matches!(
            operator,
            Binary::And | Binary::AndAnd | Binary::Or | Binary::OrOr | Binary::Coalesce
        );
        if is_logic || left.as_text() == Some("") || right.as_text() == Some("") {
            return Ok(());
        }
        let answer = |left: &Val, right: &Val| {
            let result = operate(operator, left, right, self.scope.fuel);
            result.ok().and_then(|result| result.as_bool())
        };
        let changes = |meant: &Value| {
            let meant = &Val::Plain(meant.clone());
            let [one, other] = [left, right].map(|it| if ops::is_nil(it) { meant } else { it });
            answer(one, other).is_some_and(|new| answer(left, right) == Some(!new))
        };
        match *self.ast.node(id) {
            Node::Binary(_, one, other) => {
                let operand = if ops::is_nil(left) { one } else { other };
                self.missing_operand(id, operand, &changes)
            }
            _ => self.notice(id, Notice::MissingOperand(&changes)),
        }
    }

    pub(super) fn add(&mut self, id: Id, left: &Val, right: &Val) -> Result<Val> {
        if let (Some(left), Some(right)) = (left.as_text(), right.as_text()) {
            self.scope
                .fuel
                .copy(left.len().saturating_add(right.len()))?;
        }
        ops::add(left, right).map_err(|error| self.site(id, error))
    }

    pub(super) fn range(&mut self, id: Id, left: &Val, right: &Val) -> Result<Val> {
        let bounds = left.to_int().and_then(|from| Ok((from, right.to_int()?)));
        let (from, to) = bounds.map_err(|error| self.site(id, error))?;
        let size = to.wrapping_sub(from).wrapping_add(1).max(0);
        self.charge(id, usize::try_from(size).unwrap_or(usize::MAX))?;
        Ok(if size == 0 {
            Val::list(Vec::new())
        } else {
            Val::Range(from, to)
        })
    }

    /// Evaluates a chain of comparisons. The right side of each pair is the left side of the next
    /// one.
    pub(super) fn comparison(&mut self, pairs: Children) -> Result<Val> {
        let mut shared: Option<Val> = None;
        for &pair in self.ast.list(pairs) {
            let Node::Binary(operator, left, right) = *self.ast.node(pair) else {
                continue;
            };
            let left = match shared.take() {
                Some(left) => left,
                None => self.eval(left)?,
            };
            let right = self.eval(right)?;
            self.examine(pair, operator, &left, &right)?;
            if !ops::compare(operator, &left, &right, self.scope.fuel)
                .map_err(|error| self.site(pair, error))?
            {
                return Ok(false.into());
            }
            shared = Some(right);
        }
        Ok(true.into())
    }

    /// Evaluates `in` for a list of string literals (if `texts`) or integer literals. A nil left
    /// operand counts as `""` or 0, and an operand of any other mismatched type is an error.
    pub(super) fn in_set(&mut self, id: Id, texts: bool, left: Id, items: Children) -> Result<Val> {
        let needle = self.eval(left)?;
        if let Some(text) = needle.as_text() {
            self.notice(id, Notice::Unequal(text))?;
        }
        let items = self.ast.list(items);
        self.scope.fuel.step(items.len() as u64)?;
        if ops::is_nil(&needle) {
            let is_item = |meant: &Value, item: Id| match (self.ast.node(item), meant) {
                (Node::Text(text), Value::Text(meant)) => text == meant,
                (Node::Int(int), Value::Int(meant)) => meant.as_i64() == Some(*int),
                _ => false,
            };
            let changes = |meant: &Value| items.iter().any(|item| is_item(meant, *item));
            self.missing_operand(id, left, &changes)?;
        }
        let found = match (&needle, texts) {
            (Val::Plain(Value::Text(_) | Value::Null), true) => {
                let needle = needle.as_text().unwrap_or("");
                self.scope
                    .fuel
                    .scan((needle.len() / 8).saturating_mul(items.len()))?;
                items.iter().any(
                    |&item| matches!(self.ast.node(item), Node::Text(text) if **text == *needle),
                )
            }
            (Val::Plain(Value::Int(_) | Value::Null), false) => {
                let needle = needle.to_int().unwrap_or(0);
                items.iter().any(
                    |&item| matches!(self.ast.node(item), Node::Int(value) if *value == needle),
                )
            }
            _ => {
                return self.fault(
                    id,
                    ExprFault::OperandType("in", needle.kind(), "a set".into()),
                );
            }
        };
        Ok(found.into())
    }

    pub(super) fn in_range(&mut self, id: Id, left: Id, from: Id, to: Id) -> Result<Val> {
        let needle = self.eval(left)?;
        let (from, to) = (self.eval(from)?, self.eval(to)?);
        let fuel = self.scope.fuel;
        let inside = ops::compare(Binary::MoreEqual, &needle, &from, fuel)
            .and_then(|above| Ok(above && ops::compare(Binary::LessEqual, &needle, &to, fuel)?));
        inside.map(Into::into).map_err(|error| self.site(id, error))
    }

    pub(super) fn matches_known(&mut self, id: Id, left: Id, pattern: &Pattern) -> Result<Val> {
        let subject = self.eval(left)?;
        if ops::is_nil(&subject) {
            let changes = |meant: &Value| {
                matches(&Val::Plain(meant.clone()), pattern, self.scope.fuel).unwrap_or(false)
            };
            self.missing_operand(id, left, &changes)?;
        }
        matches(&subject, pattern, self.scope.fuel)
            .map(Into::into)
            .map_err(|error| self.site(id, error))
    }

    /// Evaluates `matches` with a pattern that is only known at run time, and caches the compiled
    /// pattern.
    pub(super) fn matches_made(&mut self, subject: &Val, pattern: &Val) -> Result<bool> {
        if ops::is_nil(subject) || ops::is_nil(pattern) {
            return Ok(false);
        }
        let text = pattern.expect_text()?;
        if !matches!(subject, Val::Plain(Value::Text(_)) | Val::Bytes(_)) {
            return Err(ExprFault::WrongType("text", subject.kind()).into());
        }
        if let Some((known, pattern)) = &self.pattern
            && **known == *text
        {
            return matches(subject, pattern, self.scope.fuel);
        }
        let pattern = Pattern::new(text)
            .map_err(|fault| Error::from(ExprFault::BadPattern(fault.to_string())))?;
        // Charge fuel for compiling, which takes about as long as matching the pattern against its
        // own source.
        self.scope.fuel.step(pattern.steps(text.len()))?;
        let outcome = matches(subject, &pattern, self.scope.fuel);
        self.pattern = Some((text.into(), pattern));
        outcome
    }

    /// Sums the items from right to left, as in `a + (b + (c + d))`.
    pub(super) fn total(&mut self, id: Id, items: Children) -> Result<Val> {
        let mut values = self.values(self.ast.list(items))?.into_iter().rev();
        let mut total = values.next().unwrap_or(Val::NIL);
        for value in values {
            total = self.add(id, &value, &total)?;
        }
        Ok(total)
    }
}

/// Applies an operator that only needs the values of its operands.
fn operate(operator: Binary, left: &Val, right: &Val, fuel: &Fuel) -> Result<Val> {
    match operator {
        Binary::Equal => ops::equal(left, right, fuel).map(Into::into),
        Binary::NotEqual => ops::equal(left, right, fuel).map(|equal| (!equal).into()),
        Binary::EqualInts | Binary::NotEqualInts => {
            let equal = known_int(left)? == known_int(right)?;
            Ok((equal == (operator == Binary::EqualInts)).into())
        }
        Binary::EqualTexts | Binary::NotEqualTexts => {
            let (left, right) = (left.expect_text()?, right.expect_text()?);
            let equal = left.len() == right.len() && {
                fuel.compare(left)?;
                left == right
            };
            Ok((equal == (operator == Binary::EqualTexts)).into())
        }
        Binary::Less | Binary::More | Binary::LessEqual | Binary::MoreEqual => {
            ops::compare(operator, left, right, fuel).map(Into::into)
        }
        Binary::Subtract => ops::subtract(left, right),
        Binary::Multiply => ops::multiply(left, right),
        Binary::Divide => ops::divide(left, right),
        Binary::Modulo => ops::modulo(left, right),
        Binary::Power | Binary::Caret => ops::power(left, right),
        Binary::In => ops::contains(left, right, fuel).map(Into::into),
        Binary::Contains | Binary::StartsWith | Binary::EndsWith => {
            ops::on_texts(operator, left, right, fuel)
        }
        Binary::Add | Binary::Range => ops::add(left, right),
        // Not reached: `apply` evaluates these operators itself.
        Binary::Matches
        | Binary::And
        | Binary::AndAnd
        | Binary::Or
        | Binary::OrOr
        | Binary::Coalesce => Ok(right.clone()),
    }
}

/// Extracts a value that the type checker considers an integer. This can still fail at run time, as
/// in `(u ? 1 : nil) == 1`.
fn known_int(value: &Val) -> Result<i64> {
    match value {
        Val::Plain(Value::Int(int)) => Ok(int.wrapping_i64()),
        _ => Err(ExprFault::WrongType("an integer", value.kind()).into()),
    }
}

/// Matches `subject` against a regular expression. The fuel cost depends on the sizes of both, but
/// not on the result.
fn matches(subject: &Val, pattern: &Pattern, fuel: &Fuel) -> Result<bool> {
    match subject {
        Val::Plain(Value::Text(text)) => {
            fuel.step(pattern.steps(text.len()))?;
            Ok(pattern.is_match(text))
        }
        Val::Bytes(bytes) => {
            fuel.step(pattern.steps(bytes.len()))?;
            // Charge for the worst case, in which each byte is invalid and becomes a three-byte
            // U+FFFD.
            fuel.text(bytes.len().saturating_mul(3))?;
            Ok(pattern.is_match(&String::from_utf8_lossy(bytes)))
        }
        _ if ops::is_nil(subject) => Ok(false),
        _ => Err(ExprFault::WrongType("text", subject.kind()).into()),
    }
}
