//! Timestamps, the calendar, and RFC 3339. Nothing here reads a clock: the host or a text provides
//! the time.
//!
//! - [`duration`]: Go's durations, and those of manifests with days, weeks, months and years
//! - [`zone`]: time zones, read from TZif files
//! - [`layout`]: Go's layouts for dates and times, such as `2006-01-02`

pub mod duration;
pub mod layout;
pub mod zone;

use alloc::format;
use alloc::string::String;

use tz::UtcDateTime;

pub use zone::Zone;

/// A point in time, in seconds and nanoseconds since 1970 UTC.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Timestamp {
    /// Seconds; negative before 1970.
    pub seconds: i64,
    /// Nanoseconds, 0 to 999,999,999.
    pub nanos: u32,
}

/// Nanoseconds in a second.
const SECOND: i64 = 1_000_000_000;
/// Seconds in a day.
const DAY: i64 = 86_400;
/// Dates and weekdays repeat after this many years and days. `tz` has years of 32 bits, so it is
/// only asked about one such cycle.
const CYCLE_YEARS: i64 = 400;
const CYCLE_DAYS: i64 = 146_097;

impl Timestamp {
    /// The first second of the year 1, which is Go's zero time.
    pub(crate) const YEAR_ONE: Self = Self {
        seconds: -62_135_596_800,
        nanos: 0,
    };

    /// Reads RFC 3339 as strictly as Go: `T` and `Z` in upper case, and a zone. The fraction may
    /// have any length.
    #[must_use]
    pub fn parse_rfc3339(text: &str) -> Option<Self> {
        parse_rfc3339(text).map(|(at, _)| at)
    }

    /// RFC 3339 in UTC, with a fraction only if there is one: `2026-07-10T08:30:00.5Z`. The
    /// reference writes times into JSON in this form.
    #[must_use]
    pub fn rfc3339(self) -> String {
        let Civil {
            year,
            month,
            day,
            hour,
            minute,
            second,
            ..
        } = Civil::at(self.seconds);
        let mut text = format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}");
        if self.nanos != 0 {
            let fraction = format!(".{:09}", self.nanos);
            text.push_str(fraction.trim_end_matches('0'));
        }
        text.push('Z');
        text
    }

    /// This time plus a number of nanoseconds, which may be negative.
    #[must_use]
    pub(crate) fn plus(self, nanos: i64) -> Self {
        let below = i64::from(self.nanos) + nanos.rem_euclid(SECOND);
        Self {
            seconds: self
                .seconds
                .saturating_add(nanos.div_euclid(SECOND))
                .saturating_add(below / SECOND),
            nanos: (below % SECOND) as u32,
        }
    }

    /// Nanoseconds since an earlier time; negative if that one is later. Saturates where 64 bits
    /// are too few.
    #[must_use]
    pub fn since(self, earlier: Self) -> i64 {
        let nanos = self.nanos_since_epoch() - earlier.nanos_since_epoch();
        i64::try_from(nanos).unwrap_or(if nanos < 0 { i64::MIN } else { i64::MAX })
    }

    /// Nanoseconds since 1970.
    #[must_use]
    pub fn nanos_since_epoch(self) -> i128 {
        i128::from(self.seconds) * i128::from(SECOND) + i128::from(self.nanos)
    }
}

/// Reads RFC 3339. Returns the time, and the offset from UTC in seconds that the text contains.
#[must_use]
pub fn parse_rfc3339(text: &str) -> Option<(Timestamp, i32)> {
    let (clock, rest) = text.as_bytes().split_at_checked(19)?;
    let [century, year, month, day, hour, minute, second] = pairs(clock, b"####-##-##T##:##:##")?;
    let (fraction, offset) = match rest {
        [fraction @ .., b'Z'] => (fraction, 0),
        [fraction @ .., sign @ (b'+' | b'-'), _, _, _, _, _] => {
            let [hours @ ..24, minutes @ ..60] = pairs(rest.last_chunk::<5>()?, b"##:##")? else {
                return None;
            };
            let seconds = i32::from(hours) * 3600 + i32::from(minutes) * 60;
            (fraction, if *sign == b'-' { -seconds } else { seconds })
        }
        _ => return None,
    };
    let nanos = match fraction {
        [] => 0,
        [b'.'] => return None,
        [b'.', digits @ ..] if digits.iter().all(u8::is_ascii_digit) => nanos_of(digits),
        _ => return None,
    };
    let year = i32::from(century) * 100 + i32::from(year);
    let local = UtcDateTime::new(year, month, day, hour, minute, second, 0).ok()?;
    let seconds = local.unix_time() - i64::from(offset);
    // `tz` accepts a leap second, and Go does not.
    (second < 60).then_some((Timestamp { seconds, nanos }, offset))
}

/// Matches a text with a pattern of the same length, and returns the number for each `##`.
fn pairs<const N: usize>(text: &[u8], pattern: &[u8]) -> Option<[u8; N]> {
    let (mut numbers, mut digits) = ([0; N], 0);
    for (byte, wanted) in text.iter().zip(pattern) {
        if *wanted == b'#' {
            let number = numbers.get_mut(digits / 2)?;
            *number = *number * 10 + char::from(*byte).to_digit(10)? as u8;
            digits += 1;
        } else if byte != wanted {
            return None;
        }
    }
    Some(numbers)
}

/// The digits of a fraction as nanoseconds. Digits after the ninth are dropped.
fn nanos_of(digits: &[u8]) -> u32 {
    (0..9).fold(0, |sum, at| {
        sum * 10
            + digits
                .get(at)
                .map_or(0, |digit| u32::from(digit.wrapping_sub(b'0') % 10))
    })
}

/// A point in time together with a time zone, as the date functions of a language use it.
#[derive(Clone, Debug)]
pub struct Moment {
    /// The time.
    pub at: Timestamp,
    /// The time zone that the time is shown in.
    pub zone: Zone,
}

impl Moment {
    /// Creates a moment from a local date (year, month, day) and time of day in `zone`. Values out
    /// of range carry over: the 32nd of January is the 1st of February.
    #[must_use]
    pub fn from_clock(date: (i64, i64, i64), seconds_of_day: i64, nanos: u32, zone: Zone) -> Self {
        let local = days_before(date.0, date.1, date.2)
            .saturating_mul(DAY)
            .saturating_add(seconds_of_day);
        let seconds = zone.utc_of_local(local);
        Self {
            at: Timestamp { seconds, nanos },
            zone,
        }
    }

    /// The local date and time of day in the moment's time zone.
    #[must_use]
    pub fn civil(&self) -> Civil {
        Civil::at(
            self.at
                .seconds
                .saturating_add(i64::from(self.zone.at(self.at.seconds).offset)),
        )
    }

    /// Adds years, months and days, keeping the time of day.
    #[must_use]
    pub(crate) fn add_date(&self, years: i64, months: i64, days: i64) -> Self {
        let now = self.civil();
        let date = (
            now.year.saturating_add(years),
            i64::from(now.month).saturating_add(months),
            i64::from(now.day).saturating_add(days),
        );
        Self::from_clock(date, now.second_of_day(), self.at.nanos, self.zone.clone())
    }
}

/// A date and a time of day without a time zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Civil {
    /// The astronomical year: the year before 1 is 0.
    pub year: i64,
    /// 1 to 12.
    pub month: u8,
    /// 1 to 31.
    pub day: u8,
    /// 0 to 23.
    pub hour: u8,
    /// 0 to 59.
    pub minute: u8,
    /// 0 to 59.
    pub second: u8,
    /// 0 (Sunday) to 6.
    pub weekday: u8,
    /// 1 to 366.
    pub year_day: u16,
}

impl Civil {
    /// Date and time of a number of seconds since 1970-01-01 00:00:00.
    #[must_use]
    pub(crate) fn at(seconds: i64) -> Self {
        let (days, rest) = (seconds.div_euclid(DAY), seconds.rem_euclid(DAY));
        let (year, month, day) = date_of(days);
        Self {
            year,
            month: month as u8,
            day: day as u8,
            hour: (rest / 3600) as u8,
            minute: (rest / 60 % 60) as u8,
            second: (rest % 60) as u8,
            weekday: (days + 4).rem_euclid(7) as u8,
            year_day: (days - days_before(year, 1, 1) + 1) as u16,
        }
    }

    /// Seconds after midnight.
    #[must_use]
    pub(crate) fn second_of_day(self) -> i64 {
        i64::from(self.hour) * 3600 + i64::from(self.minute) * 60 + i64::from(self.second)
    }

    /// Year and number of the ISO 8601 week. A week belongs to the year that its Thursday is in.
    #[must_use]
    pub fn iso_week(self) -> (i64, u8) {
        let days = days_before(self.year, i64::from(self.month), i64::from(self.day));
        let thursday = days + 3 - (i64::from(self.weekday) + 6) % 7;
        let (year, ..) = date_of(thursday);
        (year, ((thursday - days_before(year, 1, 1)) / 7 + 1) as u8)
    }
}

/// The English names of the months.
pub(crate) const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// The English names of the days of the week, from Sunday.
pub(crate) const WEEKDAYS: [&str; 7] = [
    "Sunday",
    "Monday",
    "Tuesday",
    "Wednesday",
    "Thursday",
    "Friday",
    "Saturday",
];

/// The number of days in a month.
#[must_use]
pub(crate) fn days_in(year: i64, month: u8) -> u8 {
    match month {
        2 if is_leap(year) => 29,
        2 => 28,
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

fn is_leap(year: i64) -> bool {
    year % 4 == 0 && (year % 100 != 0 || year % 400 == 0)
}

/// Days from 1970-01-01 to a date. Months and days out of range carry over.
fn days_before(year: i64, month: i64, day: i64) -> i64 {
    let months = month.saturating_sub(1);
    let year = year.saturating_add(months.div_euclid(12));
    let month = months.rem_euclid(12) as u8 + 1;
    let first = UtcDateTime::new((year % CYCLE_YEARS) as i32, month, 1, 0, 0, 0, 0);
    (year / CYCLE_YEARS)
        .saturating_mul(CYCLE_DAYS)
        .saturating_add(first.map_or(0, |first| first.unix_time() / DAY) - 1)
        .saturating_add(day)
}

/// The year, month and day of a number of days since 1970-01-01.
fn date_of(days: i64) -> (i64, i64, i64) {
    UtcDateTime::from_timespec(days % CYCLE_DAYS * DAY, 0).map_or((1970, 1, 1), |date| {
        let year = i64::from(date.year()) + days / CYCLE_DAYS * CYCLE_YEARS;
        (year, date.month().into(), date.month_day().into())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_survives_the_conversion_there_and_back() {
        for days in (-1_000_000..1_000_000).step_by(997) {
            let (year, month, day) = date_of(days);
            assert_eq!(days_before(year, month, day), days);
        }
        let leap = Civil::at(1_709_164_800);
        assert_eq!(
            (leap.year, leap.month, leap.day, leap.weekday, leap.year_day),
            (2024, 2, 29, 4, 60)
        );
        assert_eq!(Civil::at(Timestamp::YEAR_ONE.seconds).year, 1);
    }

    #[test]
    fn rfc_3339_is_read_strictly() {
        let at = Timestamp::parse_rfc3339("2024-02-29T10:11:12.045+05:30").unwrap();
        assert_eq!(at.rfc3339(), "2024-02-29T04:41:12.045Z");
        for bad in [
            "2023-02-29T00:00:00Z",
            "2024-02-29 10:11:12Z",
            "2024-02-29T10:11:12",
            "2024-02-29T10:11Z",
            "2024-02-29T24:00:00Z",
            "2024-02-29T10:11:12z",
            "2024-02-29T10:11:12.Z",
            "2024-02-29T10:11:12+0530",
            "",
            "é",
        ] {
            assert_eq!(Timestamp::parse_rfc3339(bad), None, "{bad}");
        }
    }

    #[test]
    fn nanoseconds_carry_over_and_durations_saturate() {
        let at = Timestamp {
            seconds: 10,
            nanos: 900_000_000,
        };
        assert_eq!(
            at.plus(200_000_000),
            Timestamp {
                seconds: 11,
                nanos: 100_000_000
            }
        );
        assert_eq!(
            at.plus(-1_000_000_000),
            Timestamp {
                seconds: 9,
                nanos: 900_000_000
            }
        );
        assert_eq!(at.since(at.plus(5)), -5);
        assert_eq!(
            Timestamp {
                seconds: i64::MAX,
                nanos: 0
            }
            .since(at),
            i64::MAX
        );
    }

    #[test]
    fn the_first_and_the_last_time_do_not_panic() {
        for seconds in [i64::MIN, i64::MAX] {
            let _ = Civil::at(seconds).iso_week();
            let _ = Moment {
                at: Timestamp { seconds, nanos: 0 },
                zone: Zone::utc(),
            }
            .add_date(seconds, seconds, seconds);
        }
    }

    #[test]
    fn iso_weeks_belong_to_the_year_of_their_thursday() {
        let week = |text| Civil::at(Timestamp::parse_rfc3339(text).unwrap().seconds).iso_week();
        assert_eq!(week("2021-01-03T00:00:00Z"), (2020, 53));
        assert_eq!(week("2024-12-30T00:00:00Z"), (2025, 1));
        assert_eq!(week("2024-02-29T00:00:00Z"), (2024, 9));
    }
}
