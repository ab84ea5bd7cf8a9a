//! `printf` of expressions and jet.
//!
//! Go writes a mismatch into the text, as in `%!d(string=x)`. Here each value is converted for its
//! verb first, and a mismatch is an error. No error shows a value, which may be a secret.

use alloc::format;
use alloc::vec::Vec;

use super::functions::text;
use super::shared::{as_integer, as_text};
use crate::error::{Error, Result};
use crate::gotmpl;
use crate::names::Fuel;
use crate::value::Value;

/// Implements `printf(format, values…)`.
pub(super) fn call(arguments: &[Value], fuel: &Fuel) -> Result<Value> {
    let format = text("printf", arguments, 0)?;
    let miscounted =
        || Error::invalid("printf needs one value for each verb; write %% for a percent sign");
    let (mut rest, mut values) = (format, Vec::new());
    while let Some((_, directive)) = rest.split_once('%') {
        let mut letters = skip_options(directive).chars();
        let verb = letters.next().unwrap_or(' ');
        rest = letters.as_str();
        if verb != '%' {
            let value = arguments.get(values.len() + 1).ok_or_else(miscounted)?;
            values.push(converted(verb, value)?);
        }
    }
    if values.len() + 1 != arguments.len() {
        return Err(miscounted());
    }
    gotmpl::sprintf(format, &values, fuel)
}

/// Skips the flags, the width and the precision of a directive.
fn skip_options(directive: &str) -> &str {
    fn skip_number(text: &str) -> &str {
        &text[text
            .bytes()
            .take(MOST_DIGITS)
            .take_while(u8::is_ascii_digit)
            .count()..]
    }
    let rest = skip_number(directive.trim_start_matches(['+', '-', '#', ' ', '0']));
    rest.strip_prefix('.').map_or(rest, skip_number)
}

fn converted(verb: char, value: &Value) -> Result<Value> {
    Ok(match (verb, as_integer(value)) {
        ('s' | 'q', Value::Text(_) | Value::Int(_) | Value::Float(_) | Value::Bool(_)) => {
            as_text(value)
        }
        ('e' | 'E' | 'f' | 'g' | 'G', Value::Int(int)) => Value::Float(int.as_f64()),
        ('e' | 'E' | 'f' | 'g' | 'G', fitting @ Value::Float(_))
        | ('d' | 'x' | 'X' | 'o' | 'b' | 'c', fitting @ Value::Int(_))
        | ('v', fitting @ (Value::Text(_) | Value::Int(_) | Value::Float(_) | Value::Bool(_)))
        | ('t', fitting @ Value::Bool(_)) => fitting,
        _ => {
            return Err(Error::invalid(format!(
                "printf: a verb does not fit its value ({}): %s takes text or a number, %d a whole \
                 number, and %f a number",
                value.kind()
            )));
        }
    })
}

/// The maximum number of digits of a width or a precision.
const MOST_DIGITS: usize = 5;
