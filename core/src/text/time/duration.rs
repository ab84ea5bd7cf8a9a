//! Parses and formats durations in nanoseconds. Supports Go's syntax, and the manifest syntax that
//! adds days, weeks, months and years.
//!
//! ```text
//! duration = ("+" | "-")? ("0" | term+)
//! term     = (digit+ ("." digit*)? | "." digit+) unit
//! ```

use alloc::format;
use alloc::string::{String, ToString};
use core::fmt;

use crate::text::cursor::Cursor;

/// The errors that a duration can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DurationFault {
    /// A number is missing, or something follows the last unit.
    Malformed,
    /// A number without a unit. Only `0` needs none.
    NoUnit,
    /// An unknown unit.
    UnknownUnit,
    /// Longer than 292 years.
    TooLong,
}

impl fmt::Display for DurationFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Malformed => "not a duration, write numbers with units such as 1h30m",
            Self::NoUnit => "unit is missing, write a duration such as 30s or 5m",
            Self::UnknownUnit => "unknown unit, write a duration such as 30s or 5m",
            Self::TooLong => "duration is longer than 292 years",
        })
    }
}

const MICROSECOND: u64 = 1_000;
const MILLISECOND: u64 = 1_000_000;
const SECOND: u64 = 1_000_000_000;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;

/// Reads a duration as Go's `time.ParseDuration`: a sign, then numbers with units.
///
/// # Errors
/// [`DurationFault`].
pub fn parse(text: &str) -> Result<i64, DurationFault> {
    sum(text, go_unit)
}

/// Reads a duration of a manifest or an agent's configuration. It also has the units `d`, `w`, `M`
/// (30 days) and `y` (365 days), of which `D`, `W` and `Y` are other spellings. Parts with these
/// units are cut to whole hours, as in the reference. Spaces around the duration are ignored.
/// Anything else between the parts is an error, although the reference ignores it.
///
/// # Errors
/// [`DurationFault`].
pub fn parse_extended(text: &str) -> Result<i64, DurationFault> {
    sum(text.trim(), |unit| {
        let days = match unit {
            "d" | "D" => 1,
            "w" | "W" => 7,
            "M" => 30,
            "y" | "Y" => 365,
            _ => return go_unit(unit),
        };
        Some(Unit {
            nanos: days * DAY,
            whole: HOUR,
        })
    })
}

/// A time unit of `nanos` nanoseconds. Values in this unit are rounded down to a multiple of
/// `whole`.
#[derive(Clone, Copy)]
struct Unit {
    nanos: u64,
    whole: u64,
}

fn go_unit(unit: &str) -> Option<Unit> {
    let nanos = match unit {
        "ns" => 1,
        "us" | "µs" | "μs" => MICROSECOND,
        "ms" => MILLISECOND,
        "s" => SECOND,
        "m" => MINUTE,
        "h" => HOUR,
        _ => return None,
    };
    Some(Unit { nanos, whole: 1 })
}

fn sum(text: &str, unit_of: fn(&str) -> Option<Unit>) -> Result<i64, DurationFault> {
    let terms = text.strip_prefix(['+', '-']).unwrap_or(text);
    if terms == "0" {
        return Ok(0);
    }
    let mut cursor = Cursor::new(terms);
    let mut total = term(&mut cursor, unit_of)?;
    while !cursor.is_done() {
        total = total.saturating_add(term(&mut cursor, unit_of)?);
    }
    let sign = if text.starts_with('-') { -1 } else { 1 };
    i64::try_from(sign * i128::from(total)).map_err(|_| DurationFault::TooLong)
}

/// Reads a number with its unit as nanoseconds. Saturates instead of overflowing.
fn term(cursor: &mut Cursor<'_>, unit_of: fn(&str) -> Option<Unit>) -> Result<u64, DurationFault> {
    let whole = cursor.take_while(|next| next.is_ascii_digit());
    cursor.eat('.');
    let fraction = cursor.take_while(|next| next.is_ascii_digit());
    let name = cursor.take_while(|next| !matches!(next, '0'..='9' | '.'));
    let count = match (whole, fraction, name) {
        ("", "", _) => return Err(DurationFault::Malformed),
        (.., "") => return Err(DurationFault::NoUnit),
        ("", ..) => 0,
        _ => whole.parse().unwrap_or(u64::MAX),
    };
    let unit = unit_of(name).ok_or(DurationFault::UnknownUnit)?;
    let nanos = count
        .saturating_mul(unit.nanos)
        .saturating_add(share(unit.nanos, fraction));
    Ok(nanos - nanos % unit.whole)
}

/// `0.digits` of `nanos`, as a product of floats: `0.3333333333333333h` is 20 minutes. The precision
/// is 19 significant digits, or 18 where those exceed 2^63.
fn share(nanos: u64, digits: &str) -> u64 {
    let significant = digits.trim_start_matches('0');
    let precision = 18 + usize::from(significant < "9223372036854775809");
    let kept = &digits[..digits.len() - significant.len().saturating_sub(precision)];
    let last_place = nanos as f64 / core::iter::repeat_n(10.0, kept.len()).product::<f64>();
    (kept.parse().unwrap_or(0.0) * last_place) as u64
}

/// A duration as Go prints it: `1h30m0s`, `1.5s`, `15µs`, `0s`.
#[must_use]
pub fn format(nanos: i64) -> String {
    let magnitude = nanos.unsigned_abs();
    let sign = if nanos < 0 { "-" } else { "" };
    match magnitude {
        0 => return "0s".to_string(),
        1..MICROSECOND => return format!("{sign}{magnitude}ns"),
        MICROSECOND..MILLISECOND => return format!("{sign}{}µs", decimal(magnitude, MICROSECOND)),
        MILLISECOND..SECOND => return format!("{sign}{}ms", decimal(magnitude, MILLISECOND)),
        _ => {}
    }
    let seconds = decimal(magnitude % MINUTE, SECOND);
    let minutes = magnitude / MINUTE;
    match (minutes / 60, minutes % 60) {
        (0, 0) => format!("{sign}{seconds}s"),
        (0, minutes) => format!("{sign}{minutes}m{seconds}s"),
        (hours, minutes) => format!("{sign}{hours}h{minutes}m{seconds}s"),
    }
}

/// `value / unit` in decimal, without zeros at the end. The unit must be a power of ten.
fn decimal(value: u64, unit: u64) -> String {
    let whole = value / unit;
    match value % unit {
        0 => whole.to_string(),
        rest => {
            let digits = unit.ilog10() as usize;
            let text = format!("{whole}.{rest:0digits$}");
            text.trim_end_matches('0').to_string()
        }
    }
}

/// Rounds `nanos` toward zero to a multiple of `unit`, like Go's `Truncate`. A `unit` of zero or
/// less changes nothing.
#[must_use]
pub fn truncate(nanos: i64, unit: i64) -> i64 {
    if unit <= 0 {
        nanos
    } else {
        nanos - nanos % unit
    }
}

/// Rounds `nanos` to the nearest multiple of `unit`, halfway away from zero, as Go's `Round`.
/// Saturates instead of overflowing.
#[must_use]
pub(crate) fn round(nanos: i64, unit: i64) -> i64 {
    if unit <= 0 {
        return nanos;
    }
    let rest = nanos % unit;
    let below = nanos - rest;
    let half = i128::from(rest.unsigned_abs()) * 2;
    if half < i128::from(unit) {
        return below;
    }
    if nanos < 0 {
        below.saturating_sub(unit)
    } else {
        below.saturating_add(unit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn go_durations_are_read_and_written() {
        for (text, nanos, shown) in [
            ("0", 0, "0s"),
            ("1h30m", 5_400_000_000_000, "1h30m0s"),
            ("-1.5h", -5_400_000_000_000, "-1h30m0s"),
            (".5s", 500_000_000, "500ms"),
            ("1.s", 1_000_000_000, "1s"),
            ("1µs", 1_000, "1µs"),
            ("1500us", 1_500_000, "1.5ms"),
            ("1m0.045s", 60_045_000_000, "1m0.045s"),
            (
                "-9223372036854775808ns",
                i64::MIN,
                "-2562047h47m16.854775808s",
            ),
            ("0.3333333333333333333h", 1_200_000_000_000, "20m0s"),
        ] {
            assert_eq!(parse(text), Ok(nanos), "{text}");
            assert_eq!(format(nanos), shown);
        }
        assert_eq!(parse("1"), Err(DurationFault::NoUnit));
        assert_eq!(parse("1d"), Err(DurationFault::UnknownUnit));
        assert_eq!(parse("9223372037s"), Err(DurationFault::TooLong));
        for bad in ["", "-", "h", ".s", "1h ", "+-1h"] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn durations_of_manifests_have_days_and_refuse_anything_else() {
        for (text, hours) in [
            ("2d", 48),
            ("1w", 168),
            ("1M", 720),
            ("1y", 8760),
            ("1d12h", 36),
            ("1.5d", 36),
            ("-1D", -24),
            (" 1h ", 1),
        ] {
            assert_eq!(parse_extended(text), Ok(hours * HOUR as i64), "{text}");
        }
        assert_eq!(parse_extended("0.01d"), Ok(0));
        for junk in ["5m!!", "x5m", "1h 1m", "1.5", "", "1h-5m", "1Mo"] {
            assert!(parse_extended(junk).is_err(), "{junk}");
        }
    }

    #[test]
    fn rounding_goes_to_the_nearest_multiple_and_saturates() {
        assert_eq!(
            (
                truncate(75, 60),
                round(75, 60),
                round(90, 60),
                round(-90, 60)
            ),
            (60, 60, 120, -120)
        );
        assert_eq!((round(i64::MAX, 2), round(5, 0)), (i64::MAX, 5));
    }
}
