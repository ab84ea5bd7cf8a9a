//! Validates cron schedules and translates them into a daemon's dialect.
//!
//! Syntax that the daemon supports is kept as written. Anything else is expanded into numbers and
//! ascending ranges.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::daemon::Dialect;

/// Translates a schedule for a cron dialect; `None` if it is not valid.
pub(super) fn translate(schedule: &str, dialect: Dialect) -> Option<String> {
    if let Some(&(word, fields)) = WORDS.iter().find(|(word, _)| *word == schedule) {
        // Expand keywords such as `@daily` for BusyBox: some builds skip such lines, and others
        // crash.
        return Some(
            if dialect == Dialect::BusyBox {
                fields
            } else {
                word
            }
            .into(),
        );
    }
    let typed: Vec<&str> = schedule
        .split([' ', '\t'])
        .filter(|text| !text.is_empty())
        .collect();
    if typed.len() != FIELDS.len() {
        return None;
    }
    let mut written = Vec::new();
    for (field, text) in FIELDS.iter().zip(&typed) {
        let items = text.split(',').map(|item| field.translate(item, dialect));
        written.push(items.collect::<Option<Vec<_>>>()?.join(","));
    }
    Some(if written == typed {
        schedule.into()
    } else {
        written.join(" ")
    })
}

/// One spelling for a schedule, without words, names and leading zeros; `None` if it is not valid.
pub(super) fn normalized(schedule: &str) -> Option<String> {
    let (plain, mut result) = (translate(schedule, Dialect::BusyBox)?, String::new());
    for (field, text) in FIELDS.iter().zip(plain.split_ascii_whitespace()) {
        for part in text.split_inclusive([',', '-', '/']) {
            let word = part.trim_end_matches([',', '-', '/']);
            result += &field
                .value(word)
                .map_or_else(|| word.into(), |value| value.to_string());
            result += part.strip_prefix(word)?;
        }
        result.push(' ');
    }
    Some(result)
}

/// The message for a schedule that is not valid.
pub(super) fn expected() -> String {
    format!(
        "`schedule` must have five fields for minute, hour, day, month and weekday, such as \"30 \
         2 * * *\", or be one of {}",
        WORDS.map(|(word, _)| word).join(", ")
    )
}

/// One of the five fields of a cron schedule.
struct Field {
    first: usize,
    last: usize,
    /// The largest number that can be typed: Sunday is both 0 and 7.
    largest: usize,
    names: &'static str,
}

impl Field {
    /// Translates `*`, a value or a range, each with an optional step.
    fn translate(&self, item: &str, dialect: Dialect) -> Option<String> {
        let (range, step) = match item.split_once('/') {
            Some((range, step)) => (range, Some(number(step).filter(|step| *step > 0)?)),
            None => (item, None),
        };
        if range == "*" {
            return Some(item.into());
        }
        let (from, to) = range.split_once('-').unwrap_or((range, range));
        // `5/15` means from 5 to the end.
        let is_open = step.is_some() && from == range;
        let start = self.value(from)?;
        let end = if is_open { self.last } else { self.value(to)? };
        let is_understood = match dialect {
            Dialect::BusyBox => start.max(end) <= self.last,
            Dialect::Debian | Dialect::Cronie => start <= end,
        };
        if is_understood && !is_open && from.len().max(to.len()) <= SHORT_NAME {
            return Some(item.into());
        }
        Some(self.spell_out(start, end, step.unwrap_or(1)))
    }

    /// Parses a number, or a month or weekday name that may be shortened to three or more letters.
    fn value(&self, text: &str) -> Option<usize> {
        let start = text.to_ascii_lowercase();
        let is_meant = |name: &str| start.len() >= SHORT_NAME && name.starts_with(&start);
        match self.names.split(' ').position(is_meant) {
            Some(at) => Some(self.first + at),
            None => number(text).filter(|value| (self.first..=self.largest).contains(value)),
        }
    }

    /// Expands a range that may wrap around, such as `22-6`, into numbers and ascending ranges.
    fn spell_out(&self, start: usize, end: usize, step: usize) -> String {
        let period = self.last - self.first + 1;
        let end = if end < start { end + period } else { end };
        let values = (start..=end).take(period).step_by(step);
        let values: Vec<usize> = values
            .map(|value| self.first + (value - self.first) % period)
            .collect();
        let runs = values
            .chunk_by(|value, next| value + 1 == *next)
            .map(|run| match run {
                [first, .., last] => format!("{first}-{last}"),
                _ => run[0].to_string(),
            });
        runs.collect::<Vec<_>>().join(",")
    }
}

fn number(text: &str) -> Option<usize> {
    text.parse::<u8>()
        .ok()
        .filter(|_| !text.starts_with('+'))
        .map(usize::from)
}

/// The length of the abbreviated month and weekday names, the only form that daemons accept.
const SHORT_NAME: usize = 3;

const fn numbers(first: usize, last: usize) -> Field {
    Field {
        first,
        last,
        largest: last,
        names: "",
    }
}

const FIELDS: [Field; 5] = [
    numbers(0, 59),
    numbers(0, 23),
    numbers(1, 31),
    Field {
        names: "january february march april may june july august september october november december",
        ..numbers(1, 12)
    },
    Field {
        names: "sunday monday tuesday wednesday thursday friday saturday",
        largest: 7,
        ..numbers(0, 6)
    },
];

/// The only schedule that five fields cannot express.
pub(super) const AT_BOOT: &str = "@reboot";

const WORDS: [(&str, &str); 8] = [
    (AT_BOOT, AT_BOOT),
    ("@yearly", "0 0 1 1 *"),
    ("@annually", "0 0 1 1 *"),
    ("@monthly", "0 0 1 * *"),
    ("@weekly", "0 0 * * 0"),
    ("@daily", "0 0 * * *"),
    ("@midnight", "0 0 * * *"),
    ("@hourly", "0 * * * *"),
];
