//! Parses a time according to a Go layout.

use core::fmt;
use core::ops::RangeInclusive;

use super::super::{
    DAY, MONTHS, Moment, Timestamp, WEEKDAYS, Zone, days_before, days_in, is_leap, nanos_of,
};
use super::{Element, Offset, Pad, Quantity, elements, name};

/// The reasons why a text does not match a layout.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LayoutFault {
    /// The text differs from the layout at this byte of the text.
    Differs(usize),
    /// Text is left after the end of the layout, from this byte.
    Extra(usize),
    /// This element has a value that is impossible.
    OutOfRange(&'static str),
}

impl fmt::Display for LayoutFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            // Show neither the input nor the layout, since either could be a password passed by
            // mistake.
            Self::Differs(at) => write!(f, "the text does not match the layout at byte {at}"),
            Self::Extra(at) => write!(
                f,
                "the text continues past the end of the layout, at byte {at}"
            ),
            Self::OutOfRange(element) => write!(f, "{element} is out of range"),
        }
    }
}

/// Parses a time according to a layout, like Go's `time.ParseInLocation`, or `time.Parse` if `zone`
/// is UTC. The result is in `zone` if the text has no time zone, or uses the offset or abbreviation
/// that `zone` has at that time.
///
/// # Errors
/// `LayoutFault`.
pub fn parse(layout: &str, text: &str, zone: &Zone) -> Result<Moment, LayoutFault> {
    let mut input = Input { all: text, at: 0 };
    let mut found = Found::default();
    let mut elements = elements(layout).peekable();
    while let Some(element) = elements.next() {
        let start = input.at;
        found.store(input.token(element).ok_or(LayoutFault::Differs(start))?)?;
        // Seconds may have a fraction that the layout does not mention.
        if matches!(element, Element::Number(Quantity::Second, _))
            && !matches!(elements.peek(), Some(Element::Fraction { .. }))
        {
            found.store(input.optional_fraction())?;
        }
    }
    if !input.rest().is_empty() {
        return Err(LayoutFault::Extra(input.at));
    }
    let local = found.local_seconds()?;
    let (seconds, zone) = found.locate(local, zone);
    let nanos = found.nanos;
    Ok(Moment {
        at: Timestamp { seconds, nanos },
        zone,
    })
}

/// The meaning of the text of one element. Ranges are not checked yet.
enum Token<'a> {
    Ignored,
    Number(Quantity, i64),
    Nanos(u32),
    Afternoon(bool),
    /// The sign, with hours, minutes and seconds.
    Offset(i64, [i64; 3]),
    Abbreviation(&'a str),
}

/// The text, and how much of it has been read.
struct Input<'a> {
    all: &'a str,
    at: usize,
}

impl<'a> Input<'a> {
    fn rest(&self) -> &'a [u8] {
        self.all.as_bytes().get(self.at..).unwrap_or(&[])
    }

    fn eat(&mut self, byte: u8) -> bool {
        let found = self.rest().first() == Some(&byte);
        self.at += usize::from(found);
        found
    }

    fn eat_str(&mut self, text: &str) -> bool {
        let found = self.rest().starts_with(text.as_bytes());
        self.at += if found { text.len() } else { 0 };
        found
    }

    /// Skips up to `most` spaces, and returns their number.
    fn spaces(&mut self, most: usize) -> usize {
        (0..most).take_while(|_| self.eat(b' ')).count()
    }

    /// Reads one element; `None` if the text does not fit it.
    fn token(&mut self, element: Element) -> Option<Token<'a>> {
        let skipped = |matches: bool| matches.then_some(Token::Ignored);
        match element {
            Element::Literal(wanted) => skipped(self.eat_str(wanted.encode_utf8(&mut [0; 4]))),
            Element::Spaces(_) => skipped(self.spaces(usize::MAX) > 0 || self.rest().is_empty()),
            Element::WeekdayName { long } => skipped(self.name(&WEEKDAYS, long).is_some()),
            Element::MonthName { long } => Some(Token::Number(
                Quantity::Month,
                self.name(&MONTHS, long)? + 1,
            )),
            Element::Number(quantity, pad) => {
                Some(Token::Number(quantity, self.number(quantity, pad)?))
            }
            Element::Noon(marks) => {
                let half = marks.iter().position(|mark| self.eat_str(mark))?;
                Some(Token::Afternoon(half == 1))
            }
            Element::Fraction { fixed: false, .. } => Some(self.optional_fraction()),
            Element::Fraction { digits, .. } => self.fraction(digits, digits),
            Element::Offset(form) if form.zulu && self.eat(b'Z') => {
                Some(Token::Abbreviation("UTC"))
            }
            Element::Offset(form) => self.offset(form),
            Element::Abbreviation => {
                let name = abbreviation(self.all.get(self.at..)?)?;
                self.at += name.len();
                Some(Token::Abbreviation(name))
            }
        }
    }

    fn number(&mut self, quantity: Quantity, pad: Pad) -> Option<i64> {
        let most = quantity.digits();
        if pad == Pad::Blank {
            self.spaces(most - 1);
        }
        // `15` has no unpadded spelling, so it stands for both.
        let is_full = pad == Pad::Zero && !matches!(quantity, Quantity::Hour);
        self.digits(if is_full { most } else { 1 }, most)
    }

    fn optional_fraction(&mut self) -> Token<'a> {
        self.fraction(1, usize::MAX).unwrap_or(Token::Ignored)
    }

    /// Reads a separator and `least` to `most` digits.
    fn fraction(&mut self, least: usize, most: usize) -> Option<Token<'a>> {
        let [b'.' | b',', digits @ ..] = self.rest() else {
            return None;
        };
        let count = count_digits(digits, most);
        (count >= least).then(|| {
            self.at += 1 + count;
            Token::Nanos(nanos_of(&digits[..count]))
        })
    }

    fn offset(&mut self, form: Offset) -> Option<Token<'a>> {
        let sign = if self.eat(b'+') {
            1
        } else {
            self.eat(b'-').then_some(-1)?
        };
        let mut parts = [0; 3];
        for (at, part) in parts.iter_mut().take(form.parts.into()).enumerate() {
            if at > 0 && form.colons && !self.eat(b':') {
                return None;
            }
            *part = self.digits(2, 2)?;
        }
        Some(Token::Offset(sign, parts))
    }

    /// Reads a decimal number of `least` to `most` digits.
    fn digits(&mut self, least: usize, most: usize) -> Option<i64> {
        let rest = self.rest();
        let count = count_digits(rest, most);
        if count < least {
            return None;
        }
        self.at += count;
        Some(
            rest.iter()
                .take(count)
                .fold(0, |sum, digit| sum * 10 + i64::from(digit - b'0')),
        )
    }

    /// Reads one of `names`, ignoring case, and returns its index. Unless `long` is set, names are
    /// abbreviated to three letters.
    fn name(&mut self, names: &[&str], long: bool) -> Option<i64> {
        let rest = self.rest();
        let found = names.iter().enumerate().find_map(|(index, full)| {
            let wanted = name(&[full], 0, long);
            rest.get(..wanted.len())
                .filter(|text| text.eq_ignore_ascii_case(wanted.as_bytes()))?;
            Some((index, wanted.len()))
        });
        let (index, length) = found?;
        self.at += length;
        i64::try_from(index).ok()
    }
}

/// The elements that have been read.
#[derive(Default)]
struct Found<'a> {
    year: i64,
    month: Option<i64>,
    day: Option<i64>,
    year_day: Option<i64>,
    hour: i64,
    minute: i64,
    second: i64,
    nanos: u32,
    /// `true` for `PM`, `false` for `AM`.
    noon: Option<bool>,
    zulu: bool,
    offset: Option<i32>,
    abbreviation: Option<&'a str>,
}

impl<'a> Found<'a> {
    fn store(&mut self, token: Token<'a>) -> Result<(), LayoutFault> {
        match token {
            Token::Ignored => {}
            Token::Number(quantity, value) => match quantity {
                Quantity::Year => self.year = value,
                Quantity::ShortYear => self.year = 1969 + (value - 69).rem_euclid(100),
                Quantity::Month => self.month = Some(within(value, 1..=12, "month")?),
                Quantity::Day => self.day = Some(value),
                Quantity::YearDay => self.year_day = Some(value),
                Quantity::Hour => self.hour = within(value, 0..=23, "hour")?,
                Quantity::Hour12 => self.hour = within(value, 0..=12, "hour")?,
                Quantity::Minute => self.minute = within(value, 0..=59, "minute")?,
                Quantity::Second => self.second = within(value, 0..=59, "second")?,
            },
            Token::Nanos(nanos) => self.nanos = nanos,
            Token::Afternoon(is_afternoon) => self.noon = Some(is_afternoon),
            Token::Offset(sign, [hours, minutes, seconds]) => {
                let total = within(hours, 0..=24, "time zone offset hour")? * 3600
                    + within(minutes, 0..=60, "time zone offset minute")? * 60
                    + within(seconds, 0..=60, "time zone offset second")?;
                self.offset = Some((sign * total) as i32);
            }
            Token::Abbreviation("UTC") => self.zulu = true,
            Token::Abbreviation(name) => self.abbreviation = Some(name),
        }
        Ok(())
    }

    /// The date and time of day as seconds since 1970, without regard to a zone.
    fn local_seconds(&self) -> Result<i64, LayoutFault> {
        let (month, day) = self.date()?;
        let hour = match self.noon {
            Some(is_afternoon) if self.hour <= 12 => self.hour % 12 + 12 * i64::from(is_afternoon),
            _ => self.hour,
        };
        Ok(days_before(self.year, month, day) * DAY + hour * 3600 + self.minute * 60 + self.second)
    }

    /// The Unix time and its zone. Of the readings of `local` that the text permits in `home`, one
    /// with the right abbreviation is best. Without any reading, the text defines a fixed zone.
    fn locate(&self, local: i64, home: &Zone) -> (i64, Zone) {
        let (stated, name) = (self.offset, self.abbreviation.unwrap_or(""));
        let instant = |offset| local - i64::from(offset);
        let shown = |offset| home.at(instant(offset));
        let misnamed = |&offset: &i32| !name.is_empty() && shown(offset).abbreviation != name;
        let by_name = home.offsets_named(name).filter(|_| stated.is_none());
        let by_offset = stated.filter(|east| shown(*east).offset == *east && !misnamed(east));
        // The hours of `GMT+2` change how the time is shown, but not the instant.
        let hours = name.strip_prefix("GMT").and_then(signed_hours);
        let fixed = stated.unwrap_or(hours.unwrap_or_default().0 * 3600);
        match by_name.chain(by_offset).min_by_key(misnamed) {
            _ if self.zulu => (local, Zone::utc()),
            _ if stated.is_none() && name.is_empty() => (home.utc_of_local(local), home.clone()),
            Some(offset) => (instant(offset), home.clone()),
            None => (stated.map_or(local, instant), Zone::fixed(name, fixed)),
        }
    }

    /// Month and day, from the day of the year if the text has it.
    fn date(&self) -> Result<(i64, i64), LayoutFault> {
        if let Some(year_day) = self.year_day {
            let length = if is_leap(self.year) { 366 } else { 365 };
            if !(1..=length).contains(&year_day) {
                return Err(LayoutFault::OutOfRange("day of the year"));
            }
            let (_, month, day) =
                super::super::date_of(days_before(self.year, 1, 1) + year_day - 1);
            if self.month.is_some_and(|seen| seen != month)
                || self.day.is_some_and(|seen| seen != day)
            {
                return Err(LayoutFault::OutOfRange(
                    "day of the year for the given month and day",
                ));
            }
            return Ok((month, day));
        }
        let (month, day) = (self.month.unwrap_or(1), self.day.unwrap_or(1));
        let length = u8::try_from(month).map_or(31, |month| days_in(self.year, month));
        if (1..=i64::from(length)).contains(&day) {
            Ok((month, day))
        } else {
            Err(LayoutFault::OutOfRange("day"))
        }
    }
}

fn within(value: i64, range: RangeInclusive<i64>, name: &'static str) -> Result<i64, LayoutFault> {
    range
        .contains(&value)
        .then_some(value)
        .ok_or(LayoutFault::OutOfRange(name))
}

fn count_digits(text: &[u8], most: usize) -> usize {
    let start = text.iter().take(most);
    start.take_while(|byte| byte.is_ascii_digit()).count()
}

/// The zone abbreviation that starts a text of three bytes or more. The first shape that fits wins:
/// `?` is a capital, `$` the end of the capitals, and `±` signed hours.
fn abbreviation(text: &str) -> Option<&str> {
    const SHAPES: &str = "UTC GMT± GMT ???$ ???T$ ????T$ WITA$ ChST MeST ±";
    let is_capital = |next: char| next.is_ascii_uppercase();
    let step = |at: usize, symbol| match (symbol, text.get(at..)?) {
        ('?', rest) => rest.starts_with(is_capital).then_some(at + 1),
        ('$', rest) => (!rest.starts_with(is_capital)).then_some(at),
        ('±', rest) => Some(at + signed_hours(rest)?.1),
        (letter, rest) => rest.starts_with(letter).then_some(at + 1),
    };
    let mut shapes = SHAPES.split(' ').filter(|_| text.len() >= 3);
    text.get(..shapes.find_map(|shape| shape.chars().try_fold(0, step))?)
}

/// The value and length of the hours from `-23` to `+23` at the start of a text.
fn signed_hours(text: &str) -> Option<(i32, usize)> {
    let length = 1 + count_digits(text.strip_prefix(['+', '-'])?.as_bytes(), usize::MAX);
    let hours = text[..length].parse().ok()?;
    (-23..=23).contains(&hours).then_some((hours, length))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::time::layout::{RFC1123, STRING};
    use alloc::format;
    use alloc::string::String;

    fn read(layout: &str, text: &str) -> String {
        match parse(layout, text, &Zone::utc()) {
            Ok(moment) => super::super::format(&moment, STRING),
            Err(fault) => format!("{fault}"),
        }
    }

    #[test]
    fn a_text_is_read_element_by_element() {
        for (layout, text, wanted) in [
            ("2006-01-02", "2024-02-29", "2024-02-29 00:00:00 +0000 UTC"),
            (
                "2006-1-2 3:04PM",
                "2024-2-9 12:05AM",
                "2024-02-09 00:05:00 +0000 UTC",
            ),
            ("15:04:05", "10:11:12.5", "0000-01-01 10:11:12.5 +0000 UTC"),
            (
                RFC1123,
                "thu, 29 FEB 2024 10:11:12 GMT+2",
                "2024-02-29 12:11:12 +0200 GMT+2",
            ),
            (
                "2006-01-02 -0700",
                "2024-02-29 +0000",
                "2024-02-29 00:00:00 +0000 UTC",
            ),
            ("2006-002", "2024-060", "2024-02-29 00:00:00 +0000 UTC"),
            (
                "Jan _2  2006",
                "Feb  9 2024",
                "2024-02-09 00:00:00 +0000 UTC",
            ),
            ("02-01-06", "29-02-24", "2024-02-29 00:00:00 +0000 UTC"),
            (
                "2006",
                "2024x",
                "the text continues past the end of the layout, at byte 4",
            ),
            ("2006-01-02", "2024-13-01", "month is out of range"),
            ("2006-01-02", "2023-02-29", "day is out of range"),
            (
                "2006-01-02",
                "2024-2-9",
                "the text does not match the layout at byte 5",
            ),
            (
                "MST",
                "CESTX",
                "the text does not match the layout at byte 0",
            ),
            ("2006-002", "2023-366", "day of the year is out of range"),
            ("3PM", "13PM", "hour is out of range"),
        ] {
            assert_eq!(read(layout, text), wanted, "{layout} {text}");
        }
    }
}
