//! Operators: equality, order, arithmetic and membership.

use alloc::string::String;
use alloc::sync::Arc;
use core::cmp::Ordering;

use crate::error::expr::ExprFault;
use crate::error::{Error, Result};
use crate::names::Fuel;
use crate::text::pow::pow;
use crate::text::time::{Moment, Timestamp};
use crate::value::{Int, Shape, Text, Value};

use super::ast::Binary;
use super::val::{Items, Val};

#[cold]
fn refused<T>(operator: Binary, a: &Val, b: &Val) -> Result<T> {
    Err(ExprFault::OperandType(operator.text(), a.kind(), b.kind()).into())
}

// Equality

/// `==`. Compares numbers by value and lists item by item. Maps are compared strictly: an integer
/// in one does not equal a float in the other. Nil equals a variable that was not provided.
pub(super) fn equal(a: &Val, b: &Val, fuel: &Fuel) -> Result<bool> {
    Ok(match (a, b) {
        (Val::Plain(a), Val::Plain(b)) => {
            consume_fuel(a, b, fuel)?;
            equal_data(a, b)
        }
        (Val::Time(a), Val::Time(b)) => a.at == b.at,
        (Val::Duration(a), Val::Duration(b)) => a == b,
        _ => match (a.items(), b.items()) {
            (Some(a), Some(b)) => all_alike(a, b, fuel, equal)?,
            _ => (is_nil(a) && is_nil(b)) || same(a, b, fuel)?,
        },
    })
}

/// A function that compares two values.
type Alike = fn(&Val, &Val, &Fuel) -> Result<bool>;

fn all_alike(a: Items<'_>, b: Items<'_>, fuel: &Fuel, alike: Alike) -> Result<bool> {
    if a.len() != b.len() {
        return Ok(false);
    }
    for (a, b) in a.iter().zip(b.iter()) {
        fuel.step(1)?;
        if !alike(&a, &b, fuel)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Consumes fuel for comparing two values, in proportion to the smaller one. Values of different
/// lengths are free.
fn consume_fuel(a: &Value, b: &Value, fuel: &Fuel) -> Result<()> {
    let (a, b) = match (a, b) {
        (Value::Text(a), Value::Text(b)) if a.len() == b.len() => return fuel.compare(a),
        (Value::List(a), Value::List(b)) if a.len() == b.len() => (a.extent(), b.extent()),
        (Value::Map(a), Value::Map(b)) if a.len() == b.len() => (a.extent(), b.extent()),
        _ => return Ok(()),
    };
    fuel.scan(usize::try_from(a.weight.min(b.weight)).unwrap_or(usize::MAX))
}

fn equal_data(a: &Value, b: &Value) -> bool {
    match (a, b) {
        (Value::Int(a), Value::Int(b)) => a == b,
        (Value::Int(int), Value::Float(float)) | (Value::Float(float), Value::Int(int)) => {
            int.as_f64() == *float
        }
        (Value::List(a), Value::List(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| equal_data(a, b))
        }
        (Value::Null, root @ Value::Map(_)) | (root @ Value::Map(_), Value::Null) => {
            is_absent(root)
        }
        _ => same_data(a, b),
    }
}

/// Go's deep equality, which also compares types at all depths. All integer types count as one.
fn same(a: &Val, b: &Val, fuel: &Fuel) -> Result<bool> {
    Ok(match (a, b) {
        (Val::Plain(a), Val::Plain(b)) => {
            consume_fuel(a, b, fuel)?;
            same_data(a, b)
        }
        (Val::Duration(a), Val::Duration(b)) => a == b,
        (Val::Time(a), Val::Time(b)) => a.at == b.at && a.zone.name() == b.zone.name(),
        (Val::Zone(a), Val::Zone(b)) => a.name() == b.name(),
        (Val::Month(a), Val::Month(b)) | (Val::Weekday(a), Val::Weekday(b)) => a == b,
        (Val::Env, Val::Env) => true,
        (Val::Map(a), Val::Map(b)) => {
            a.len() == b.len() && members_alike(a, |at| b.get(at).cloned(), fuel)?
        }
        // A map containing a range is not plain data, but can equal a plain map that contains the
        // equivalent list.
        (Val::Map(a), Val::Plain(Value::Map(b))) | (Val::Plain(Value::Map(b)), Val::Map(a)) => {
            let member = |at| {
                b.entries()
                    .get(at)
                    .map(|(key, value): &(Text, Value)| (key.clone(), value.clone().into()))
            };
            a.len() == b.len() && b.shape() != Shape::Texts && members_alike(a, member, fuel)?
        }
        (Val::Groups(a), Val::Groups(b)) => {
            let mut pairs = a.entries.iter().zip(&b.entries);
            a.of_lists == b.of_lists
                && a.entries.len() == b.entries.len()
                && pairs.try_fold(true, |all, (a, b)| {
                    fuel.step(1)?;
                    Ok::<bool, Error>(all && same(&a.0, &b.0, fuel)? && same(&a.1, &b.1, fuel)?)
                })?
        }
        _ => match (a.items(), b.items()) {
            (Some(a), Some(b)) => all_alike(a, b, fuel, same)?,
            _ => false,
        },
    })
}

fn members_alike(
    a: &[(Text, Val)],
    b: impl Fn(usize) -> Option<(Text, Val)>,
    fuel: &Fuel,
) -> Result<bool> {
    for (at, (key, value)) in a.iter().enumerate() {
        fuel.compare(key)?;
        fuel.step(1)?;
        let Some((other, its)) = b(at) else {
            return Ok(false);
        };
        if *key != other || !same(value, &its, fuel)? {
            return Ok(false);
        }
    }
    Ok(true)
}

fn same_data(a: &Value, b: &Value) -> bool {
    match (a, b) {
        (Value::Null, Value::Null) => true,
        (Value::Bool(a), Value::Bool(b)) => a == b,
        (Value::Int(a), Value::Int(b)) => a == b,
        (Value::Float(a), Value::Float(b)) => a == b,
        (Value::Text(a), Value::Text(b)) => a == b,
        (Value::List(a), Value::List(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| same_data(a, b))
        }
        (Value::Map(a), Value::Map(b)) => {
            let kinds = (a.shape() == Shape::Texts) == (b.shape() == Shape::Texts)
                && is_absent_map(a) == is_absent_map(b);
            kinds
                && a.len() == b.len()
                && a.iter()
                    .zip(b.iter())
                    .all(|(a, b)| a.0 == b.0 && same_data(a.1, b.1))
        }
        _ => false,
    }
}

fn is_absent(value: &Value) -> bool {
    matches!(value, Value::Map(map) if is_absent_map(map))
}

fn is_absent_map(map: &crate::value::Map) -> bool {
    map.is_empty() && matches!(map.shape(), Shape::Absent | Shape::Texts)
}

/// Whether a value is nil, a variable that was not provided, or the empty list that a `groupBy`
/// result returns for a missing key.
pub(super) fn is_nil(value: &Val) -> bool {
    match value {
        Val::Plain(Value::Null) => true,
        Val::List(items) => items.is_empty(),
        Val::Plain(value) => is_absent(value),
        _ => false,
    }
}

// Order

/// A numeric operand.
#[derive(Clone, Copy)]
enum Number {
    Int(Int),
    Float(f64),
}

fn number(value: &Val) -> Option<Number> {
    match value {
        Val::Plain(Value::Int(int)) => Some(Number::Int(*int)),
        Val::Plain(Value::Float(float)) => Some(Number::Float(*float)),
        _ => None,
    }
}

/// The kinds of values that have an order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Class {
    Numbers,
    Texts,
    Times,
    Durations,
}

/// The kind of a value, if it has an order.
pub(super) fn class(value: &Val) -> Option<Class> {
    match value {
        Val::Plain(Value::Int(_) | Value::Float(_)) => Some(Class::Numbers),
        Val::Plain(Value::Text(_)) => Some(Class::Texts),
        Val::Time(_) => Some(Class::Times),
        Val::Duration(_) => Some(Class::Durations),
        _ => None,
    }
}

/// The order of two values of the same class. This is a total order, in which NaN is the smallest
/// number.
pub(super) fn total_order(a: &Val, b: &Val) -> Ordering {
    match (a, b) {
        (Val::Plain(Value::Text(a)), Val::Plain(Value::Text(b))) => a.cmp(b),
        (Val::Time(a), Val::Time(b)) => a.at.cmp(&b.at),
        (Val::Duration(a), Val::Duration(b)) => a.cmp(b),
        _ => match (number(a), number(b)) {
            (Some(a), Some(b)) => order_numbers(a, b),
            _ => Ordering::Equal,
        },
    }
}

/// Compares two numbers exactly. Converting integers to floats would lose precision and make the
/// order non-transitive.
fn order_numbers(a: Number, b: Number) -> Ordering {
    match (a, b) {
        (Number::Int(a), Number::Int(b)) => a.cmp(&b),
        (Number::Int(a), Number::Float(b)) => order_mixed(a, b),
        (Number::Float(a), Number::Int(b)) => order_mixed(b, a).reverse(),
        (Number::Float(a), Number::Float(b)) => order_floats(a, b),
    }
}

/// The order in which Go sorts floats: NaN comes first.
pub(super) fn order_floats(a: f64, b: f64) -> Ordering {
    a.partial_cmp(&b)
        .unwrap_or_else(|| b.is_nan().cmp(&a.is_nan()))
}

fn order_mixed(int: Int, float: f64) -> Ordering {
    const BEYOND: f64 = 36_893_488_147_419_103_232.0;
    if float.is_nan() {
        return Ordering::Greater;
    }
    if float.abs() >= BEYOND {
        return if float > 0.0 {
            Ordering::Less
        } else {
            Ordering::Greater
        };
    }
    let whole = float as i128;
    int.as_i128().cmp(&whole).then_with(|| {
        (whole as f64)
            .partial_cmp(&float)
            .unwrap_or(Ordering::Equal)
    })
}

/// Evaluates `<`, `>`, `<=` or `>=`.
pub(super) fn compare(operator: Binary, a: &Val, b: &Val, fuel: &Fuel) -> Result<bool> {
    let kind = class(a);
    if kind.is_none() || kind != class(b) {
        return refused(operator, a, b);
    }
    let is_nan = |value| matches!(number(value), Some(Number::Float(it)) if it.is_nan());
    if is_nan(a) || is_nan(b) {
        return Ok(false);
    }
    if let (Some(a), Some(b)) = (a.as_text(), b.as_text()) {
        fuel.compare(if a.len() < b.len() { a } else { b })?;
    }
    let order = total_order(a, b);
    Ok(match operator {
        Binary::Less => order.is_lt(),
        Binary::More => order.is_gt(),
        Binary::LessEqual => order.is_le(),
        _ => order.is_ge(),
    })
}

// Arithmetic

/// Applies an operation to two integers. It wraps like `i64`, unless an operand exceeds `i64` and
/// the exact result fits in an [`Int`].
fn integer(
    a: Int,
    b: Int,
    wrapping: fn(i64, i64) -> i64,
    exact: fn(i128, i128) -> Option<i128>,
) -> Val {
    let narrow = || wrapping(a.wrapping_i64(), b.wrapping_i64()).into();
    let outcome = match (a.as_i64(), b.as_i64()) {
        (Some(_), Some(_)) => narrow(),
        _ => exact(a.as_i128(), b.as_i128())
            .and_then(|exact| Int::try_from(exact).ok())
            .unwrap_or_else(narrow),
    };
    Val::Plain(Value::Int(outcome))
}

fn floats(a: &Val, b: &Val) -> Option<(f64, f64)> {
    let float = |number| match number {
        Number::Int(int) => int.as_f64(),
        Number::Float(float) => float,
    };
    Some((float(number(a)?), float(number(b)?)))
}

fn integers(a: &Val, b: &Val) -> Option<(Int, Int)> {
    match (a, b) {
        (Val::Plain(Value::Int(a)), Val::Plain(Value::Int(b))) => Some((*a, *b)),
        _ => None,
    }
}

fn later(moment: &Moment, nanos: i64) -> Val {
    Val::Time(Arc::new(Moment {
        at: moment.at.plus(nanos),
        zone: moment.zone.clone(),
    }))
}

fn between(a: Timestamp, b: Timestamp) -> Val {
    Val::Duration(a.since(b))
}

/// Evaluates `a + b`.
pub(super) fn add(a: &Val, b: &Val) -> Result<Val> {
    if let Some((a, b)) = integers(a, b) {
        return Ok(integer(a, b, i64::wrapping_add, i128::checked_add));
    }
    match (a, b) {
        (Val::Plain(Value::Text(a)), Val::Plain(Value::Text(b))) => {
            let mut joined = String::with_capacity(a.len().saturating_add(b.len()));
            joined.push_str(a);
            joined.push_str(b);
            Ok(joined.into())
        }
        (Val::Time(moment), Val::Duration(nanos)) | (Val::Duration(nanos), Val::Time(moment)) => {
            Ok(later(moment, *nanos))
        }
        (Val::Duration(a), Val::Duration(b)) => Ok(Val::Duration(a.wrapping_add(*b))),
        _ => match floats(a, b) {
            Some((a, b)) => Ok((a + b).into()),
            None => refused(Binary::Add, a, b),
        },
    }
}

/// Evaluates `a - b`.
pub(super) fn subtract(a: &Val, b: &Val) -> Result<Val> {
    if let Some((a, b)) = integers(a, b) {
        return Ok(integer(a, b, i64::wrapping_sub, i128::checked_sub));
    }
    match (a, b) {
        (Val::Time(a), Val::Time(b)) => Ok(between(a.at, b.at)),
        (Val::Time(moment), Val::Duration(nanos)) => Ok(later(moment, nanos.wrapping_neg())),
        (Val::Duration(a), Val::Duration(b)) => Ok(Val::Duration(a.wrapping_sub(*b))),
        _ => match floats(a, b) {
            Some((a, b)) => Ok((a - b).into()),
            None => refused(Binary::Subtract, a, b),
        },
    }
}

/// Evaluates `a * b`. A duration times an integer is a duration; a duration times a float is a
/// float, in nanoseconds.
pub(super) fn multiply(a: &Val, b: &Val) -> Result<Val> {
    if let Some((a, b)) = integers(a, b) {
        return Ok(integer(a, b, i64::wrapping_mul, i128::checked_mul));
    }
    match (a, b) {
        (Val::Duration(a), Val::Duration(b)) => Ok(Val::Duration(a.wrapping_mul(*b))),
        (Val::Duration(nanos), Val::Plain(Value::Int(by)))
        | (Val::Plain(Value::Int(by)), Val::Duration(nanos)) => {
            Ok(Val::Duration(nanos.wrapping_mul(by.wrapping_i64())))
        }
        (Val::Duration(nanos), Val::Plain(Value::Float(by)))
        | (Val::Plain(Value::Float(by)), Val::Duration(nanos)) => Ok((*nanos as f64 * by).into()),
        _ => match floats(a, b) {
            Some((a, b)) => Ok((a * b).into()),
            None => refused(Binary::Multiply, a, b),
        },
    }
}

/// Evaluates `a / b`. The result is always a float.
pub(super) fn divide(a: &Val, b: &Val) -> Result<Val> {
    match floats(a, b) {
        Some((a, b)) => Ok((a / b).into()),
        None => refused(Binary::Divide, a, b),
    }
}

/// Evaluates `a % b`. Both operands must be integers.
pub(super) fn modulo(a: &Val, b: &Val) -> Result<Val> {
    match integers(a, b) {
        Some((_, b)) if b.as_i128() == 0 => Err(ExprFault::DivideByZero.into()),
        Some((a, b)) => Ok(integer(a, b, i64::wrapping_rem, i128::checked_rem)),
        None => refused(Binary::Modulo, a, b),
    }
}

/// Evaluates `a ** b`. The result is always a float.
pub(super) fn power(a: &Val, b: &Val) -> Result<Val> {
    Ok(pow(a.to_float()?, b.to_float()?).into())
}

/// Evaluates `-value`. An integer result wraps if it does not fit in an `i64`.
pub(super) fn negate(value: &Val) -> Result<Val> {
    match value {
        Val::Plain(Value::Int(int)) => {
            let exact = Int::try_from(-int.as_i128())
                .ok()
                .filter(|exact| exact.as_i64().is_some());
            Ok(Val::Plain(Value::Int(exact.unwrap_or_else(|| {
                int.wrapping_i64().wrapping_neg().into()
            }))))
        }
        Val::Plain(Value::Float(float)) => Ok((-float).into()),
        _ => Err(ExprFault::OperandType("-", value.kind(), "".into()).into()),
    }
}

// Text and membership

/// Evaluates `contains`, `startsWith` or `endsWith`. The result is false if an operand is nil.
pub(super) fn on_texts(operator: Binary, a: &Val, b: &Val, fuel: &Fuel) -> Result<Val> {
    if is_nil(a) || is_nil(b) {
        return Ok(false.into());
    }
    let (a, b) = (a.expect_text()?, b.expect_text()?);
    let holds = match operator {
        Binary::Contains => {
            fuel.scan(a.len())?;
            a.contains(b)
        }
        Binary::StartsWith => {
            fuel.compare(b)?;
            a.starts_with(b)
        }
        _ => {
            fuel.compare(b)?;
            a.ends_with(b)
        }
    };
    Ok(holds.into())
}

/// Evaluates `needle in container`.
pub(super) fn contains(needle: &Val, container: &Val, fuel: &Fuel) -> Result<bool> {
    match (container.items(), needle) {
        (Some(Items::Plain(items)), Val::Plain(needle)) => {
            fuel.scan(items.len().saturating_mul(3))?;
            for item in items {
                consume_fuel(item, needle, fuel)?;
                if equal_data(item, needle) {
                    return Ok(true);
                }
            }
            return Ok(false);
        }
        (Some(items), needle) => {
            for item in items.iter() {
                fuel.step(1)?;
                if equal(&item, needle, fuel)? {
                    return Ok(true);
                }
            }
            return Ok(false);
        }
        _ => {}
    }
    let digits = super::access::number_as_key(container, needle);
    let needle = digits.as_ref().unwrap_or(needle);
    if let Some(key) = needle.as_text() {
        fuel.compare(key)?;
    }
    match container {
        Val::Plain(Value::Null) => Ok(false),
        Val::Plain(Value::Map(map)) => match (needle, map.shape()) {
            (Val::Plain(Value::Text(key)), Shape::Record(_)) => Ok(map.field(key).is_some()),
            (Val::Plain(Value::Text(key)), _) => Ok(map.get(key).is_some()),
            (Val::Plain(Value::Null), Shape::Plain | Shape::Texts | Shape::Absent) => {
                Ok(map.get("").is_some())
            }
            _ => refused(Binary::In, needle, container),
        },
        Val::Map(entries) => match needle {
            Val::Plain(Value::Text(key)) => {
                Ok(entries.binary_search_by(|entry| entry.0.cmp(key)).is_ok())
            }
            Val::Plain(Value::Null) => Ok(entries.first().is_some_and(|entry| entry.0.is_empty())),
            _ => refused(Binary::In, needle, container),
        },
        Val::Groups(groups) => Ok(groups.get(needle)?.is_some()),
        // A time has no members, since in Go it is a struct without exported fields.
        Val::Time(_) if needle.as_text().is_some() => Ok(false),
        _ => refused(Binary::In, needle, container),
    }
}
