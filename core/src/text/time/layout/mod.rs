//! Go's layouts for dates and times. A layout is an example of the wanted text: how Monday 2
//! January 2006, 15:04:05 -0700 MST would be written.

mod element;
mod read;

use alloc::format;
use alloc::string::String;
use core::fmt::Write as _;

use self::element::{Element, Offset, Pad, Quantity, elements};
use super::{Civil, MONTHS, Moment, WEEKDAYS};

pub use read::parse;

/// RFC 3339, `2006-01-02T15:04:05Z07:00`.
pub(crate) const RFC3339: &str = "2006-01-02T15:04:05Z07:00";
/// RFC 822, `02 Jan 06 15:04 MST`.
pub(crate) const RFC822: &str = "02 Jan 06 15:04 MST";
/// RFC 850, `Monday, 02-Jan-06 15:04:05 MST`.
pub(crate) const RFC850: &str = "Monday, 02-Jan-06 15:04:05 MST";
/// RFC 1123, `Mon, 02 Jan 2006 15:04:05 MST`.
pub(crate) const RFC1123: &str = "Mon, 02 Jan 2006 15:04:05 MST";
/// The layout in which Go prints a time.
pub(crate) const STRING: &str = "2006-01-02 15:04:05.999999999 -0700 MST";

/// Formats a time according to a layout, like Go's `Time.Format`.
#[must_use]
pub fn format(moment: &Moment, layout: &str) -> String {
    let civil = moment.civil();
    let local = moment.zone.at(moment.at.seconds);
    let mut text = String::with_capacity(layout.len() + 10);
    for element in elements(layout) {
        match element {
            Element::Literal(character) => text.push(character),
            Element::Spaces(count) => text.extend(core::iter::repeat_n(' ', count)),
            Element::Number(quantity, pad) => {
                let value = value_of(quantity, &civil);
                number(
                    &mut text,
                    value,
                    quantity.digits() + usize::from(value < 0),
                    pad,
                );
            }
            Element::MonthName { long } => {
                text.push_str(name(&MONTHS, usize::from(civil.month) - 1, long))
            }
            Element::WeekdayName { long } => {
                text.push_str(name(&WEEKDAYS, usize::from(civil.weekday), long))
            }
            Element::Noon(marks) => text.push_str(marks[usize::from(civil.hour >= 12)]),
            Element::Offset(form) => offset(&mut text, local.offset, form),
            Element::Abbreviation if local.abbreviation.is_empty() => {
                offset(&mut text, local.offset, Offset::of("-0700"));
            }
            Element::Abbreviation => text.push_str(local.abbreviation),
            Element::Fraction {
                digits,
                fixed,
                comma,
            } => fraction(&mut text, moment.at.nanos, digits, fixed, comma),
        }
    }
    text
}

fn value_of(quantity: Quantity, civil: &Civil) -> i64 {
    match quantity {
        Quantity::Year => civil.year,
        Quantity::ShortYear => (civil.year % 100).abs(),
        Quantity::Month => civil.month.into(),
        Quantity::Day => civil.day.into(),
        Quantity::YearDay => civil.year_day.into(),
        Quantity::Hour => civil.hour.into(),
        Quantity::Hour12 => ((civil.hour + 11) % 12 + 1).into(),
        Quantity::Minute => civil.minute.into(),
        Quantity::Second => civil.second.into(),
    }
}

fn name<'a>(names: &[&'a str], at: usize, long: bool) -> &'a str {
    let name = names.get(at).copied().unwrap_or("");
    if long {
        name
    } else {
        name.get(..3).unwrap_or(name)
    }
}

fn number(text: &mut String, value: i64, width: usize, pad: Pad) {
    let _ = match pad {
        Pad::None => write!(text, "{value}"),
        Pad::Zero => write!(text, "{value:0width$}"),
        Pad::Blank => write!(text, "{value:width$}"),
    };
}

fn offset(text: &mut String, seconds: i32, form: Offset) {
    if form.zulu && seconds == 0 {
        text.push('Z');
        return;
    }
    text.push(if seconds < 0 { '-' } else { '+' });
    let seconds = seconds.unsigned_abs();
    let parts = [seconds / 3600, seconds / 60 % 60, seconds % 60];
    for (at, part) in parts.iter().take(usize::from(form.parts)).enumerate() {
        if at > 0 && form.colons {
            text.push(':');
        }
        number(text, i64::from(*part), 2, Pad::Zero);
    }
}

fn fraction(text: &mut String, nanos: u32, digits: usize, fixed: bool, comma: bool) {
    let all = format!("{nanos:09}");
    let mut shown = all.get(..digits.min(9)).unwrap_or(&all);
    if !fixed {
        shown = shown.trim_end_matches('0');
        if shown.is_empty() {
            return;
        }
    }
    text.push(if comma { ',' } else { '.' });
    text.push_str(shown);
    text.extend(core::iter::repeat_n(
        '0',
        if fixed { digits.saturating_sub(9) } else { 0 },
    ));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::time::Zone;

    #[test]
    fn a_time_is_written_element_by_element() {
        let moment = parse(RFC3339, "2024-02-09T13:04:05.045+05:30", &Zone::utc()).unwrap();
        for (layout, wanted) in [
            (
                "Monday Mon January Jan 1 01 2 02 _2 2006 06 002 __2",
                "Friday Fri February Feb 2 02 9 09  9 2024 24 040  40",
            ),
            ("15 3 03 4 04 5 05 PM pm", "13 1 01 4 04 5 05 PM pm"),
            (".000 .999999 ,00 .9x .01", ".045 .045 ,04 x .02"),
            (
                "-0700 -07:00 -07 Z0700 Z07:00 -070000 MST",
                "+0530 +05:30 +05 +0530 +05:30 +053000 +0530",
            ),
            ("_2006 Month Januarys plain", "_2024 Month Februarys plain"),
            ("é 2006", "é 2024"),
        ] {
            assert_eq!(format(&moment, layout), wanted, "{layout}");
        }
    }
}
