//! Floats as Go writes and reads them: `strconv.FormatFloat` and `strconv.ParseFloat`.
//!
//! The digits come from `core`. This module decides where the point is, when there is an exponent,
//! and how it looks.

use alloc::format;
use alloc::string::{String, ToString};
use core::ops::Range;

use super::literal::{Problem, underscores_separate};

/// Go's format verbs for floats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    /// `e`: `1.5e+06`, with at least two digits of exponent.
    Exponent,
    /// `f`: `1500000`.
    Fixed,
    /// `g`: as `e` for large and small exponents, otherwise as `f`.
    General,
}

/// The maximum precision, as in Go's `fmt`. A larger one in a template is clamped.
const MOST_DIGITS: usize = 1_000_000;

/// The maximum precision passed to `core`, whose own limit is near 65,000. All further digits of
/// any float are zeros.
const EXACT_DIGITS: usize = 1_100;

/// Formats a float with `precision` digits after the point (for `g`: significant digits), or with
/// the fewest digits that read back as the same float. As `strconv.FormatFloat(value, form,
/// precision, 64)`.
#[must_use]
pub(crate) fn format(value: f64, form: Form, precision: Option<usize>) -> String {
    if let Some(word) = not_finite(value) {
        return word.to_string();
    }
    let Some(precision) = precision else {
        let decimal = Decimal::shortest(value);
        return match form {
            Form::Exponent => decimal.scientific(2),
            Form::Fixed => decimal.fixed(),
            Form::General => decimal.general(6),
        };
    };
    let precision = precision.min(MOST_DIGITS);
    let exact = precision.min(EXACT_DIGITS);
    let zeros = "0".repeat(precision - exact);
    match form {
        Form::Exponent => {
            let mut decimal = Decimal::rounded(value, exact);
            decimal.digits += &zeros;
            decimal.scientific(2)
        }
        Form::Fixed => format!("{value:.exact$}{zeros}"),
        Form::General => {
            let mut decimal = Decimal::rounded(value, exact.saturating_sub(1));
            let used = decimal.digits.trim_end_matches('0').len().max(1);
            decimal.digits.truncate(used);
            decimal.general(precision.max(1))
        }
    }
}

/// Formats a float like Go's `%v`, which is `g` with the fewest digits: `123456`, `1e+06`,
/// `0.0001`, `1e-05`.
#[must_use]
pub(crate) fn shortest(value: f64) -> String {
    format(value, Form::General, None)
}

/// Formats a float as Go does in JSON, with an exponent for magnitudes of at least 1e21 or below
/// 1e-6. Returns `None` for infinities and NaN.
#[must_use]
pub(crate) fn json(value: f64) -> Option<String> {
    value.is_finite().then(|| between(value, 1e-6..1e21))
}

/// Formats a float for YAML 1.1, which requires a decimal point. Uses an exponent for magnitudes of
/// at least 1e21 or below 1e-5.
#[must_use]
pub(crate) fn yaml(value: f64) -> String {
    match not_finite(value) {
        None => {}
        Some("NaN") => return ".nan".to_string(),
        Some("-Inf") => return "-.inf".to_string(),
        Some(_) => return ".inf".to_string(),
    }
    let mut text = between(value, 1e-5..1e21);
    if !text.contains('.') {
        text.insert_str(text.find('e').unwrap_or(text.len()), ".0");
    }
    text
}

/// Formats a float with the fewest digits, using an exponent if its magnitude is outside `fixed`.
fn between(value: f64, fixed: Range<f64>) -> String {
    let decimal = Decimal::shortest(value);
    if value == 0.0 || fixed.contains(&value.abs()) {
        decimal.fixed()
    } else {
        decimal.scientific(1)
    }
}

fn not_finite(value: f64) -> Option<&'static str> {
    if value.is_nan() {
        Some("NaN")
    } else if value == f64::INFINITY {
        Some("+Inf")
    } else if value == f64::NEG_INFINITY {
        Some("-Inf")
    } else {
        None
    }
}

/// A finite float in decimal: `d.ddd × 10^exponent`.
struct Decimal {
    sign: &'static str,
    /// One or more digits, without a decimal point.
    digits: String,
    exponent: i32,
}

impl Decimal {
    /// Parses `-1.5e-7`, which is how `core` writes a float.
    fn read(text: &str) -> Self {
        let (mantissa, exponent) = text.split_once('e').unwrap_or((text, ""));
        Self {
            sign: if text.starts_with('-') { "-" } else { "" },
            digits: mantissa.chars().filter(char::is_ascii_digit).collect(),
            exponent: exponent.parse().unwrap_or(0),
        }
    }

    /// Converts a float, keeping `digits` digits after the first and rounding half to even.
    fn rounded(value: f64, digits: usize) -> Self {
        Self::read(&format!("{value:.digits$e}"))
    }

    /// Converts a float using the fewest digits that parse back to the same value.
    fn shortest(value: f64) -> Self {
        let text = format!("{value:e}");
        let decimal = Self::read(&text);
        // Break ties as Go does, towards an even last digit. `core` rounds them up.
        let is_odd = decimal.digits.ends_with(['1', '3', '5', '7', '9']);
        if is_odd {
            let even = format!("{value:.*e}", decimal.digits.len() - 1);
            if even != text && even.parse() == Ok(value) {
                return Self::read(&even);
            }
        }
        decimal
    }

    /// Formats like Go's `g`: in scientific notation if the exponent is below -4 or at least
    /// `limit`.
    fn general(self, limit: usize) -> String {
        if self.exponent < -4 || self.exponent >= limit as i32 {
            self.scientific(2)
        } else {
            self.fixed()
        }
    }

    fn fixed(&self) -> String {
        let Self { sign, digits, .. } = self;
        let Ok(exponent) = usize::try_from(self.exponent) else {
            let zeros = "0".repeat(self.exponent.unsigned_abs() as usize - 1);
            return format!("{sign}0.{zeros}{digits}");
        };
        match digits.split_at_checked(exponent + 1) {
            Some((whole, "")) => format!("{sign}{whole}"),
            Some((whole, fraction)) => format!("{sign}{whole}.{fraction}"),
            None => format!("{sign}{digits:0<width$}", width = exponent + 1),
        }
    }

    /// Formats in scientific notation, padding the exponent to `exponent_digits` digits.
    fn scientific(&self, exponent_digits: usize) -> String {
        let (first, rest) = self.digits.split_at(1);
        let point = if rest.is_empty() { "" } else { "." };
        let direction = if self.exponent < 0 { '-' } else { '+' };
        let exponent = self.exponent.unsigned_abs();
        format!(
            "{}{first}{point}{rest}e{direction}{exponent:0exponent_digits$}",
            self.sign
        )
    }
}

/// The float nearest to a text, as `strconv.ParseFloat(text, 64)`: decimal or hexadecimal with a
/// `p` exponent, `_` between digits, `inf`, `infinity` and `nan` in any case.
///
/// # Errors
/// [`Problem::BadNumber`], or [`Problem::TooLarge`] if the nearest float is an infinity.
pub(crate) fn parse(text: &str) -> Result<f64, Problem> {
    let plain: String;
    let text = if text.contains('_') {
        if !underscores_separate(text) {
            return Err(Problem::BadNumber);
        }
        plain = text.replace('_', "");
        &plain
    } else {
        text
    };
    let digits = text.strip_prefix(['+', '-']).unwrap_or(text);
    let hexadecimal = digits
        .strip_prefix("0x")
        .or_else(|| digits.strip_prefix("0X"));
    let value = match hexadecimal {
        Some(body) if text.starts_with('-') => parse_hexadecimal(body).map(|value| -value),
        Some(body) => parse_hexadecimal(body),
        None => text.parse().ok(),
    };
    let value = value.ok_or(Problem::BadNumber)?;
    if value.is_nan() && digits.len() < text.len() {
        return Err(Problem::BadNumber);
    }
    let is_word = digits.starts_with(['i', 'I']);
    if value.is_infinite() && !is_word {
        return Err(Problem::TooLarge);
    }
    Ok(value)
}

/// Parses a hexadecimal float without its `0x`, such as `1.8p-3`. Only 64 bits of the mantissa are
/// kept. If any bit after them is set, so is the last one, which makes the rounding correct.
fn parse_hexadecimal(body: &str) -> Option<f64> {
    // Clamp the exponent to this bound. No input has enough digits to offset a larger one.
    const FAR: i64 = 1 << 40;
    let (mantissa, power) = body.split_once(['p', 'P'])?;
    let digits = power.strip_prefix(['+', '-']).unwrap_or(power);
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let size = digits.parse().unwrap_or(FAR).min(FAR);
    let mut scale = if power.starts_with('-') { -size } else { size };
    let mut bits = 0_u64;
    let (mut any, mut point) = (false, false);
    for next in mantissa.chars() {
        if next == '.' && !point {
            point = true;
            continue;
        }
        let digit = u64::from(next.to_digit(16)?);
        any = true;
        if bits >> 60 == 0 {
            bits = bits << 4 | digit;
            scale -= if point { 4 } else { 0 };
        } else {
            bits |= u64::from(digit != 0);
            scale += if point { 0 } else { 4 };
        }
    }
    any.then(|| scaled(bits, scale))
}

/// `bits × 2^scale`, rounded once, half to even.
fn scaled(bits: u64, scale: i64) -> f64 {
    // A float has 53 bits, and none below 2^-1074. The bits are rounded to fit here, so that both
    // conversions below are exact.
    let width = 64 - i64::from(bits.leading_zeros());
    let excess = (width - 53).max(-1074 - scale).max(0);
    let Some(unit) = u32::try_from(excess)
        .ok()
        .and_then(|excess| 1_u128.checked_shl(excess))
    else {
        return 0.0;
    };
    let (kept, rest) = (u128::from(bits) / unit, u128::from(bits) % unit);
    let up = 2 * rest > unit || (2 * rest == unit && kept % 2 == 1);
    let power = (scale + excess).clamp(-10_000, 10_000) as i32;
    libm::scalbn((kept + u128::from(up)) as f64, power)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shortest_text_has_an_exponent_from_a_million_and_below_a_ten_thousandth() {
        for (value, wanted) in [
            (0.0, "0"),
            (-0.0, "-0"),
            (1.0, "1"),
            (999_999.5, "999999.5"),
            (1e6, "1e+06"),
            (12_345_678.0, "1.2345678e+07"),
            (0.0001, "0.0001"),
            (0.000_012_345, "1.2345e-05"),
            (1e100, "1e+100"),
            (5e-324, "5e-324"),
            (f64::NAN, "NaN"),
            (f64::INFINITY, "+Inf"),
        ] {
            assert_eq!(shortest(value), wanted);
        }
    }

    #[test]
    fn of_two_equally_near_texts_the_even_one_is_written() {
        // `core` writes …313 for this number.
        assert_eq!(shortest(1.0 + 1.0 / 131_072.0), "1.0000076293945312");
    }

    #[test]
    fn json_has_an_exponent_from_1e21_and_below_1e_6() {
        for (value, wanted) in [
            (1e6, "1000000"),
            (1e20, "100000000000000000000"),
            (1.5e21, "1.5e+21"),
            (0.000_001, "0.000001"),
            (1.5e-9, "1.5e-9"),
            (-0.0, "-0"),
        ] {
            assert_eq!(json(value).as_deref(), Some(wanted));
        }
        assert_eq!(json(f64::NAN), None);
    }

    #[test]
    fn yaml_always_has_a_point() {
        for (value, wanted) in [
            (3.0, "3.0"),
            (0.5, "0.5"),
            (1e21, "1.0e+21"),
            (1e-7, "1.0e-7"),
            (f64::NEG_INFINITY, "-.inf"),
        ] {
            assert_eq!(yaml(value), wanted);
        }
    }

    #[test]
    fn a_given_precision_rounds_half_to_even_on_the_exact_value() {
        assert_eq!(format(2.5, Form::Fixed, Some(0)), "2");
        assert_eq!(format(0.125, Form::Fixed, Some(2)), "0.12");
        assert_eq!(format(1234.5678, Form::Exponent, Some(3)), "1.235e+03");
        assert_eq!(format(100_000.0, Form::General, Some(3)), "1e+05");
        assert_eq!(format(100.0, Form::General, Some(3)), "100");
        for digits in [1_200, 100_000] {
            assert_eq!(
                format(0.1, Form::Fixed, Some(digits)).len(),
                digits + "0.".len()
            );
        }
    }

    #[test]
    fn floats_are_read_as_go_reads_them() {
        for (text, wanted) in [
            ("1", 1.0),
            (".5", 0.5),
            ("5.", 5.0),
            ("+1e3", 1000.0),
            ("0x1p-2", 0.25),
            ("-0x1.8P1", -3.0),
            ("0x_1_0p0", 16.0),
            ("1_0.0_1", 10.01),
            ("-inf", f64::NEG_INFINITY),
            ("Infinity", f64::INFINITY),
            ("1e-400", 0.0),
            ("0x1p-1074", 5e-324),
            ("0x1p-1075", 0.0),
            ("0x1.0000000000000001p-1075", 5e-324),
            ("0x1.fffffffffffff7p1023", f64::MAX),
            ("0x1p-99999999999999999999", 0.0),
        ] {
            assert_eq!(parse(text), Ok(wanted), "{text}");
        }
        for bad in [
            "", ".", "+", "1e", "0x1", "0xp1", "1__0", "1_", "1 ", "+nan", "--1", "e5", "0x1p",
            "1p3", "in",
        ] {
            assert_eq!(parse(bad), Err(Problem::BadNumber), "{bad}");
        }
        for large in [
            "1e400",
            "0x1.fffffffffffff8p1023",
            "0x1p99999999999999999999",
        ] {
            assert_eq!(parse(large), Err(Problem::TooLarge), "{large}");
        }
        assert!(parse("nan").is_ok_and(f64::is_nan));
    }
}
