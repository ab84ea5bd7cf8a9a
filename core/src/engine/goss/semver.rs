//! Ranges of semantic versions: `>=1.2.0 <2.0.0 || 3.x`.

use alloc::format;
use core::cmp::Ordering;

use crate::error::{Error, Result};

/// A semantic version: three numbers, and the pre-release label after `-`.
struct Version<'a> {
    numbers: [u64; 3],
    /// How many of the three numbers are specified: 2 for `1.2.x`. In a range, the others match any
    /// value.
    given: usize,
    before: &'a str,
}

impl<'a> Version<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let text = text.trim().trim_start_matches(['v', 'V']);
        let text = text.split('+').next().unwrap_or(text);
        let (numbers, before) = text.split_once('-').unwrap_or((text, ""));
        let mut version = Self {
            numbers: [0; 3],
            given: 0,
            before,
        };
        for part in numbers.split('.') {
            if matches!(part, "x" | "X" | "*") {
                break;
            }
            *version.numbers.get_mut(version.given)? = part.parse().ok()?;
            version.given += 1;
        }
        Some(version)
    }

    fn compare(&self, other: &Self) -> Ordering {
        let numbers = self.numbers.cmp(&other.numbers);
        numbers.then_with(|| match (self.before, other.before) {
            ("", "") => Ordering::Equal,
            // A version comes after its own pre-releases.
            ("", _) => Ordering::Greater,
            (_, "") => Ordering::Less,
            (one, other) => compare_parts(one, other),
        })
    }

    /// Whether this version matches all the numbers that `other` specifies, as `1.2.3` matches
    /// `1.2.x`.
    fn is_among(&self, other: &Self) -> bool {
        self.numbers
            .iter()
            .take(other.given)
            .eq(other.numbers.iter().take(other.given))
    }
}

/// Compares pre-releases part by part. Numbers come before words.
fn compare_parts(one: &str, other: &str) -> Ordering {
    let (mut ones, mut others) = (one.split('.'), other.split('.'));
    loop {
        let order = match (ones.next(), others.next()) {
            (None, None) => return Ordering::Equal,
            (None, _) => Ordering::Less,
            (_, None) => Ordering::Greater,
            (Some(one), Some(other)) => match (one.parse::<u64>(), other.parse::<u64>()) {
                (Ok(one), Ok(other)) => one.cmp(&other),
                (Ok(_), Err(_)) => Ordering::Less,
                (Err(_), Ok(_)) => Ordering::Greater,
                (Err(_), Err(_)) => one.cmp(other),
            },
        };
        if order != Ordering::Equal {
            return order;
        }
    }
}

/// Whether a version is in a range. Parts separated by spaces must all hold, those separated by
/// `||` are alternatives.
///
/// # Errors
/// If the range is not valid.
pub(super) fn satisfies(version: &str, range: &str) -> Result<bool> {
    let Some(version) = Version::parse(version).filter(|version| version.given > 0) else {
        return Ok(false);
    };
    for alternative in range.split("||") {
        let mut holds = true;
        for part in alternative.split_whitespace() {
            holds &= compare(&version, part)
                .ok_or_else(|| Error::invalid(format!("{part} is not a valid version range")))?;
        }
        if holds {
            return Ok(true);
        }
    }
    Ok(false)
}

fn compare(version: &Version<'_>, part: &str) -> Option<bool> {
    let number = part.find(|letter: char| !matches!(letter, '<' | '>' | '=' | '!'))?;
    let (operator, wanted) = part.split_at(number);
    let wanted = Version::parse(wanted)?;
    let order = version.compare(&wanted);
    Some(match operator {
        "" | "=" | "==" if wanted.given < 3 => version.is_among(&wanted),
        "" | "=" | "==" => order == Ordering::Equal,
        "!" | "!=" if wanted.given < 3 => !version.is_among(&wanted),
        "!" | "!=" => order != Ordering::Equal,
        ">" => order == Ordering::Greater && !(wanted.given < 3 && version.is_among(&wanted)),
        ">=" => order != Ordering::Less,
        "<" => order == Ordering::Less,
        "<=" => order != Ordering::Greater || (wanted.given < 3 && version.is_among(&wanted)),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_of_versions() {
        for (version, range, wanted) in [
            ("1.2.3", ">=1.2.0 <2.0.0", true),
            ("2.0.0", ">=1.2.0 <2.0.0", false),
            ("3.1.0", "<1.0.0 || 3.x", true),
            ("1.2.9", "1.2.x", true),
            ("1.3.0", "1.2.x", false),
            ("1.0.0-rc.1", "<1.0.0", true),
            ("1.0.0-rc.2", ">1.0.0-rc.1", true),
            ("1.0.0", "!=1.0.0", false),
            ("words", ">0.0.0", false),
        ] {
            assert_eq!(
                satisfies(version, range).unwrap(),
                wanted,
                "{version} {range}"
            );
        }
        assert!(satisfies("1.0.0", "~1").is_err());
    }
}
