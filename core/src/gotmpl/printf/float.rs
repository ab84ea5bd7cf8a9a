//! Formats floats for `printf`. [`crate::text::float`] implements `%e`, `%f` and `%g`.

use alloc::format;
use alloc::string::String;

use crate::text::float::{self, Form};
use crate::value::show;

pub(super) fn is_verb(verb: char) -> bool {
    matches!(
        verb,
        'v' | 'b' | 'g' | 'G' | 'x' | 'X' | 'f' | 'F' | 'e' | 'E'
    )
}

pub(super) fn text(value: f64, verb: char, precision: Option<usize>) -> String {
    let form = match verb {
        'e' | 'E' => Form::Exponent,
        'f' | 'F' => Form::Fixed,
        'v' if precision.is_none() => return show::float_text(value),
        'b' if value.is_finite() => return binary(value),
        'x' | 'X' if value.is_finite() => return hexadecimal(value, precision, verb == 'X'),
        _ => Form::General,
    };
    let text = float::format(value, form, precision);
    if value.is_finite() && matches!(verb, 'E' | 'G') {
        text.to_ascii_uppercase()
    } else {
        text
    }
}

/// Mantissa and exponent of a finite number, `mantissa × 2^exponent`.
fn parts(value: f64) -> (u64, i64) {
    let bits = value.to_bits();
    let exponent = ((bits >> 52) & 0x7ff) as i64;
    let fraction = bits & ((1 << 52) - 1);
    if exponent == 0 {
        (fraction, -1074)
    } else {
        (fraction | 1 << 52, exponent - 1075)
    }
}

/// Formats a float for `%b`, as in `6755399441055744p-52`.
fn binary(value: f64) -> String {
    let (mantissa, exponent) = parts(value);
    format!(
        "{}{mantissa}p{exponent:+}",
        if value.is_sign_negative() { "-" } else { "" }
    )
}

/// Formats a float for `%x`, as in `0x1.8p+00`.
fn hexadecimal(value: f64, precision: Option<usize>, upper: bool) -> String {
    let places = precision.unwrap_or(HEX_PLACES).min(HEX_PLACES);
    let bits = 4 * places as i32;
    let exponent = if value == 0.0 { 0 } else { libm::ilogb(value) };
    // Scale until the wanted digits are the whole part. The first is 1, or 2 after rounding up.
    let digits = libm::rint(libm::scalbn(value.abs(), bits - exponent)) as u64;
    let exponent = exponent + i32::from(digits >> bits == 2);
    let sign = if value.is_sign_negative() { "-" } else { "" };
    let fraction = format!("{:0places$x}", digits % (1 << bits));
    let fraction = fraction.trim_end_matches('0');
    let zeros = "0".repeat(precision.unwrap_or(0).saturating_sub(fraction.len()));
    let point = if fraction.len() + zeros.len() > 0 {
        "."
    } else {
        ""
    };
    let first = digits.min(1);
    let mut text = format!("{sign}0x{first}{point}{fraction}{zeros}p{exponent:+03}");
    if upper {
        text.make_ascii_uppercase();
    }
    text
}

/// Applies the flag `#` to the text of a finite number without a sign: there is always a point,
/// and some verbs keep trailing zeros.
pub(super) fn alternate(text: &str, verb: char, precision: Option<usize>) -> String {
    // The only sign is that of the exponent, and follows its letter.
    let end = text.find(['+', '-']).map_or(text.len(), |sign| sign - 1);
    let (number, exponent) = text.split_at(end);
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let (wanted, present) = match verb {
        'b' => return text.into(),
        'x' => (precision.unwrap_or(4), fraction.len()),
        'g' | 'G' | 'v' => {
            let significant = number.trim_start_matches(['0', '.']).replace('.', "");
            (precision.unwrap_or(6), significant.len().max(1))
        }
        _ => (0, 0),
    };
    let zeros = "0".repeat(wanted.saturating_sub(present));
    [whole, ".", fraction, &zeros, exponent].concat()
}

/// The hexadecimal digits in the 52 bits of a fraction.
const HEX_PLACES: usize = 13;
