//! Sprig functions for floats and for ranges of integers.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::Arguments;
use crate::error::{Error, Result};
use crate::value::Value;

/// Converts `value` to a float. Returns 0 if it cannot be converted.
fn float(value: &Value) -> f64 {
    match value {
        Value::Int(int) => int.as_f64(),
        Value::Float(float) => *float,
        Value::Bool(flag) => f64::from(u8::from(*flag)),
        Value::Text(text) => text.trim().parse().unwrap_or(0.0),
        Value::Null | Value::List(_) | Value::Map(_) => 0.0,
    }
}

pub(super) fn to_float(given: &Arguments<'_>) -> Result<Value> {
    Ok(float(given.at(0)).into())
}

/// Converts the arguments to floats and reduces them with `step`, from left to right.
pub(super) fn fold(given: &Arguments<'_>, step: fn(f64, f64) -> f64) -> Result<Value> {
    let folded = given.all.iter().map(float).reduce(step);
    Ok(folded.unwrap_or(0.0).into())
}

/// Like [`fold`], but rounds the result to imitate decimal arithmetic, so that 0.1 + 0.2 is 0.3.
pub(super) fn decimal(given: &Arguments<'_>, step: fn(f64, f64) -> f64) -> Result<Value> {
    let folded = given.all.iter().map(float).reduce(step).unwrap_or(0.0);
    // Round to the 15 significant digits that an `f64` guarantees.
    let rounded = format!("{folded:.14e}").parse();
    Ok(rounded.unwrap_or(folded).into())
}

pub(super) fn map(given: &Arguments<'_>, change: fn(f64) -> f64) -> Result<Value> {
    Ok(change(float(given.at(0))).into())
}

/// `round X DIGITS`. An optional third argument is the threshold for rounding up, 0.5 by default.
pub(super) fn round(given: &Arguments<'_>) -> Result<Value> {
    let power = libm::pow(10.0, float(given.at(1)));
    let limit = given.all.get(2).map_or(0.5, float);
    let digits = float(given.at(0)) * power;
    let rounded = if digits - libm::trunc(digits) >= limit {
        libm::ceil(digits)
    } else {
        libm::floor(digits)
    };
    Ok((rounded / power).into())
}

/// The numbers from `start` up to but excluding `end`, in increments of `step`.
fn steps(given: &Arguments<'_>, start: i64, end: i64, step: i64) -> Result<Vec<i64>> {
    let distance = i128::from(end) - i128::from(start);
    if step == 0 || distance.signum() != i128::from(step.signum()) {
        return Ok(Vec::new());
    }
    let count = distance.unsigned_abs().div_ceil(step.unsigned_abs().into());
    let count = usize::try_from(count).unwrap_or(usize::MAX);
    given.fuel.list(count)?;
    given.fuel.step(count as u64)?;
    let next = |last: &i64| last.checked_add(step);
    Ok(core::iter::successors(Some(start), next)
        .take(count)
        .collect())
}

pub(super) fn until_step(given: &Arguments<'_>) -> Result<Value> {
    let numbers = steps(given, given.number(0), given.number(1), given.number(2))?;
    Ok(Value::list(numbers.into_iter().map(Value::from).collect()))
}

/// `seq END`, `seq START END` or `seq START STEP END`, like the shell command. Returns the numbers
/// as a space-separated string.
pub(super) fn sequence(given: &Arguments<'_>) -> Result<Value> {
    let (start, step, end) = match given.all.len() {
        0 => return Ok("".into()),
        1 => (1, None, given.number(0)),
        2 => (given.number(0), None, given.number(1)),
        _ => (given.number(0), Some(given.number(1)), given.number(2)),
    };
    let direction = if end < start { -1 } else { 1 };
    let beyond = end
        .checked_add(direction)
        .ok_or_else(|| Error::invalid("seq: the end is too large"))?;
    let numbers = steps(given, start, beyond, step.unwrap_or(direction))?;
    let texts: Vec<_> = numbers.iter().map(i64::to_string).collect();
    given.make_text(texts.len() * 8, || texts.join(" "))
}
