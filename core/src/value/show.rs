//! Data as text, as Go's `%v` prints it. A value in the middle of a template string is written like
//! this.
//!
//! Null is `<nil>`, a list `[1 2]`, a map `map[a:1 b:2]` in key order. Text has no quotes, at any
//! depth. A float has its shortest form, with an exponent from 1e6 (in JSON from 1e21). Unlike in
//! Go, a whole number below 2^53 has all its digits.

use alloc::string::{String, ToString};
use core::fmt::{self, Display, Write};

use super::{Text, Value};
use crate::error::Result;
use crate::text::float;

impl Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("<nil>"),
            Self::Bool(value) => value.fmt(f),
            Self::Int(int) => int.fmt(f),
            Self::Float(number) => f.write_str(&float_text(*number)),
            Self::Text(text) => f.write_str(text),
            Self::List(items) => {
                f.write_char('[')?;
                for (at, item) in items.iter().enumerate() {
                    separate(f, at)?;
                    item.fmt(f)?;
                }
                f.write_char(']')
            }
            Self::Map(map) => {
                f.write_str("map[")?;
                for (at, (key, value)) in map.iter().enumerate() {
                    separate(f, at)?;
                    write!(f, "{key}:")?;
                    value.fmt(f)?;
                }
                f.write_char(']')
            }
        }
    }
}

/// Formats a float, writing whole numbers without an exponent. Sizes computed by division are
/// floats, and few programs accept `4.194304e+06` as a number.
pub(crate) fn float_text(number: f64) -> String {
    /// The bound above which a float cannot represent every integer.
    const EXACT: f64 = (1_u64 << 53) as f64;
    if number.abs() < EXACT && number == number as i64 as f64 {
        float::format(number, float::Form::Fixed, None)
    } else {
        float::shortest(number)
    }
}

fn separate(f: &mut fmt::Formatter<'_>, at: usize) -> fmt::Result {
    if at == 0 { Ok(()) } else { f.write_char(' ') }
}

/// The text of a value. This is free if the value is text.
#[must_use]
pub fn text(value: &Value) -> Text {
    match value {
        Value::Text(text) => text.clone(),
        other => other.to_string().into(),
    }
}

/// Appends the text of a value.
pub(crate) fn append(out: &mut String, value: &Value) {
    match value {
        Value::Text(text) => out.push_str(text),
        other => {
            let _ = write!(out, "{other}");
        }
    }
}

/// Called before a text grows, with its old and its new capacity in bytes. An error stops the
/// writing.
pub(crate) type MayGrow<'a> = &'a dyn Fn(usize, usize) -> Result<()>;

/// Makes room for more bytes at the end of a text. Its capacity is at least doubled if it has to
/// grow.
///
/// # Errors
/// The error of `may_grow`.
pub(crate) fn reserve(out: &mut String, more: usize, may_grow: MayGrow<'_>) -> Result<()> {
    let (capacity, needed) = (out.capacity(), out.len().saturating_add(more));
    if needed > capacity {
        let wider = needed.max(capacity.saturating_mul(2)).max(64);
        may_grow(capacity, wider)?;
        out.reserve_exact(wider - out.len());
    }
    Ok(())
}

/// Appends a value's `Display` output. Calls `may_grow` before the text grows.
///
/// # Errors
/// The error of `may_grow`; the text is then incomplete.
pub(crate) fn append_bounded(
    out: &mut String,
    shown: &dyn Display,
    may_grow: MayGrow<'_>,
) -> Result<()> {
    let mut bounded = Bounded {
        out,
        may_grow,
        outcome: Ok(()),
    };
    // `fmt::Error` carries no information. The reason is in `outcome`.
    let _ = write!(bounded, "{shown}");
    bounded.outcome
}

struct Bounded<'a> {
    out: &'a mut String,
    may_grow: MayGrow<'a>,
    outcome: Result<()>,
}

impl Write for Bounded<'_> {
    fn write_str(&mut self, more: &str) -> fmt::Result {
        self.outcome = reserve(self.out, more.len(), self.may_grow);
        if self.outcome.is_err() {
            return Err(fmt::Error);
        }
        self.out.push_str(more);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::{Int, json};

    #[test]
    fn values_print_as_go_prints_them() {
        let value = json::parse(r#"{"b":[1,"two",null,2.5,true],"a":{},"c":[]}"#).unwrap();
        assert_eq!(
            value.to_string(),
            "map[a:map[] b:[1 two <nil> 2.5 true] c:[]]"
        );
    }

    #[test]
    fn integers_print_in_full_at_both_ends() {
        for (int, text) in [
            (Int::from(i64::MIN), "-9223372036854775808"),
            (Int::from(u64::MAX), "18446744073709551615"),
            (Int::from(0_i64), "0"),
        ] {
            let mut out = String::new();
            append(&mut out, &Value::Int(int));
            assert_eq!(out, text);
        }
    }

    #[test]
    fn whole_floats_print_with_all_their_digits_while_these_are_exact() {
        let cases = [
            (2.0, "2"),
            (123_456.0, "123456"),
            (1e6, "1000000"),
            (-12_345_678.0, "-12345678"),
            (9_007_199_254_740_991.0, "9007199254740991"),
            (9_007_199_254_740_992.0, "9.007199254740992e+15"),
            (1_234_567.5, "1.2345675e+06"),
            (1e-4, "0.0001"),
        ];
        for (number, text) in
            cases
                .into_iter()
                .chain([(1e-5, "1e-05"), (f64::INFINITY, "+Inf"), (-0.0, "-0")])
        {
            assert_eq!(Value::Float(number).to_string(), text);
        }
    }
}
