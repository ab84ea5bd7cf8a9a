//! Character sets for regular expressions: named classes and case folding.

use alloc::string::String;
use alloc::vec::Vec;

use super::program::Class;
use crate::text::unicode::{self, Fold};

/// First and last character of a range.
type Range = (char, char);

/// A set of characters under construction. Its ranges may overlap and are not sorted.
#[derive(Clone, Debug, Default)]
pub(super) struct Set {
    ranges: Vec<Range>,
    /// Ranges that match case-insensitively.
    folded: Vec<Range>,
}

impl Set {
    /// Creates a set of the given characters.
    pub(super) fn of(characters: &str) -> Self {
        Self {
            ranges: characters.chars().map(|c| (c, c)).collect(),
            folded: Vec::new(),
        }
    }

    /// Creates a set from ASCII ranges, each written as its first and last character: `azAZ` means
    /// `[a-zA-Z]`.
    fn ascii(pairs: &str) -> Self {
        let (pairs, _) = pairs.as_bytes().as_chunks();
        let ranges = pairs
            .iter()
            .map(|&[low, high]| (char::from(low), char::from(high)));
        Self {
            ranges: ranges.collect(),
            folded: Vec::new(),
        }
    }

    /// The number of ranges.
    pub(super) fn len(&self) -> usize {
        self.ranges.len() + self.folded.len()
    }

    /// Adds a range, which is case-insensitive if `fold` is set.
    pub(super) fn push(&mut self, low: char, high: char, fold: bool) {
        let ranges = if fold {
            &mut self.folded
        } else {
            &mut self.ranges
        };
        ranges.push((low, high));
    }

    /// Adds another set.
    pub(super) fn extend(&mut self, other: &Self) {
        self.ranges.extend_from_slice(&other.ranges);
        self.folded.extend_from_slice(&other.folded);
    }

    /// Makes the whole set case-insensitive.
    pub(super) fn fold(&mut self) {
        self.folded.append(&mut self.ranges);
    }

    /// Replaces the set by all characters that are not in it.
    pub(super) fn negate(&mut self) {
        let mut from = Some('\0');
        for (low, high) in core::mem::take(self).into_ranges() {
            if let Some((first, last)) = from.zip(before(low)).filter(|(first, last)| first <= last)
            {
                self.ranges.push((first, last));
            }
            from = after(high);
        }
        self.ranges.extend(from.map(|first| (first, char::MAX)));
    }

    /// The cost of case-folding this set, counted against the pattern's limit on ranges.
    pub(super) fn folding(&self) -> usize {
        if self.folded.is_empty() || self.folds_in_ascii() {
            0
        } else {
            1000
        }
    }

    fn folds_in_ascii(&self) -> bool {
        self.folded.iter().all(|(_, high)| high.is_ascii())
    }

    /// Returns the sorted ranges, with overlapping and adjacent ones merged.
    fn into_ranges(mut self) -> Vec<Range> {
        if !self.folded.is_empty() {
            let in_ascii = self.folds_in_ascii();
            let plain = joined(core::mem::take(&mut self.folded));
            self.ranges.extend_from_slice(&plain);
            self.ranges.extend(if in_ascii {
                other_ascii_cases(&plain)
            } else {
                other_cases(&plain)
            });
        }
        joined(self.ranges)
    }

    /// Converts the set to a `Class`, and also returns its number of ranges.
    pub(super) fn into_class(self) -> (Class, usize) {
        let ranges = self.into_ranges();
        let count = ranges.len();
        (Class::new(ranges), count)
    }
}

/// The ranges, sorted; overlapping and touching ones are merged.
fn joined(mut ranges: Vec<Range>) -> Vec<Range> {
    ranges.sort_unstable();
    let mut all: Vec<Range> = Vec::with_capacity(ranges.len());
    for (low, high) in ranges {
        match all.last_mut() {
            Some((_, last)) if after(*last).is_none_or(|next| low <= next) => {
                *last = high.max(*last)
            }
            _ => all.push((low, high)),
        }
    }
    all
}

fn after(c: char) -> Option<char> {
    (c..=char::MAX).nth(1)
}

fn before(c: char) -> Option<char> {
    ('\0'..=c).nth_back(1)
}

/// The Perl class `\d`, `\s` or `\w`.
pub(super) fn perl(letter: char) -> Option<Set> {
    match letter {
        'd' => Some(Set::ascii("09")),
        's' => Some(Set::of("\t\n\x0c\r ")),
        'w' => Some(Set::ascii("09AZaz__")),
        _ => None,
    }
}

/// POSIX classes such as `[:alpha:]`.
pub(super) fn posix(name: &str) -> Option<Set> {
    Some(Set::ascii(match name {
        "alnum" => "09AZaz",
        "alpha" => "AZaz",
        "ascii" => "\0\x7f",
        "blank" => "\t\t  ",
        "cntrl" => "\0\x1f\x7f\x7f",
        "digit" => "09",
        "graph" => "!~",
        "lower" => "az",
        "print" => " ~",
        "punct" => "!/:@[`{~",
        "space" => "\t\r  ",
        "upper" => "AZ",
        "word" => "09AZaz__",
        "xdigit" => "09AFaf",
        _ => return None,
    }))
}

/// A Unicode class: a general category (`L`, `Lu`, `Letter`), a script (`Greek`), `Any`, `ASCII` or
/// `Assigned`. As in Go, upper and lower case, spaces, `-` and `_` in the name do not matter.
pub(super) fn unicode(name: &str) -> Option<Set> {
    let name: String = name
        .chars()
        .filter(|c| !matches!(c, '_' | '-' | ' '))
        .map(|c| c.to_ascii_lowercase())
        .collect();
    let of_category = |wanted: &dyn Fn(&str) -> bool| {
        Some(of_runs(unicode::categories().map(|(category, length)| {
            (wanted(category.short()), length)
        })))
    };
    match name.as_str() {
        "any" => return of_category(&|_| true),
        "ascii" => return posix("ascii"),
        "assigned" => return of_category(&|short| short != "Cn"),
        "lc" | "casedletter" => return of_category(&|short| matches!(short, "Ll" | "Lt" | "Lu")),
        "cntrl" => return of_category(&|short| short == "Cc"),
        "digit" => return of_category(&|short| short == "Nd"),
        _ => {}
    }
    if let Some(group) = unicode::group(&name) {
        return of_category(&|short| short.starts_with(group));
    }
    if let Some(wanted) = unicode::named_category(&name) {
        return of_category(&|short| short == wanted.short());
    }
    let script = unicode::named_script(&name)?;
    Some(of_runs(
        unicode::scripts().map(|(found, length)| (found == Some(script), length)),
    ))
}

/// Builds a set from consecutive runs of code points, each given as `(included, length)`.
fn of_runs(runs: impl Iterator<Item = (bool, u32)>) -> Set {
    let mut set = Set::default();
    let mut at = 0_u32;
    for (wanted, length) in runs {
        let end = at.saturating_add(length);
        if wanted {
            // Skip the run of surrogates, the only one whose bounds are not valid `char`s.
            if let (Some(low), Some(high)) =
                (char::from_u32(at), char::from_u32(end.saturating_sub(1)))
            {
                set.push(low, high, false);
            }
        }
        at = end;
    }
    set
}

/// [`other_cases`] for ASCII ranges. Includes the Kelvin sign and the long s, the non-ASCII case
/// variants of `K` and `S`.
fn other_ascii_cases(ranges: &[Range]) -> Vec<Range> {
    let mut others = Vec::new();
    for (start, end) in ranges {
        for (first, last, shift) in [(b'A', b'Z', 32_u8), (b'a', b'z', 224)] {
            let low = u8::try_from(*start).unwrap_or(u8::MAX).max(first);
            let high = u8::try_from(*end).unwrap_or(0).min(last);
            if low <= high {
                let moved = |letter: u8| char::from(letter.wrapping_add(shift));
                others.push((moved(low), moved(high)));
            }
            for (letter, other) in [(b'K', '\u{212a}'), (b'S', '\u{17f}')] {
                if (low..=high).contains(&(letter | (first & 32))) {
                    others.push((other, other));
                }
            }
        }
    }
    others
}

/// The characters that differ only in case from those in `ranges`, which must be sorted.
fn other_cases(ranges: &[Range]) -> Vec<Range> {
    let pairs: Vec<(u32, u32)> = unicode::folds().flat_map(Fold::pairs).collect();
    let most = pairs.iter().map(|(_, upper)| *upper).max().unwrap_or(0);
    let holds = |code: u32| {
        let at = ranges.partition_point(|(_, high)| u32::from(*high) < code);
        ranges
            .get(at)
            .is_some_and(|(low, _)| u32::from(*low) <= code)
    };
    // `added[code]` is true once that code point is in `others`.
    let mut added = alloc::vec![false; most as usize + 1];
    let mut others = Vec::new();
    // A character can have up to four cases, linked in a chain: follow all links upwards, then
    // downwards.
    for upward in [true, false] {
        let mut follow = |&(from, to): &(u32, u32)| {
            let (known, other) = if upward { (from, to) } else { (to, from) };
            let reached = holds(known) || added.get(known as usize).is_some_and(|added| *added);
            if let (true, false, Some(added)) =
                (reached, holds(other), added.get_mut(other as usize))
                && !core::mem::replace(added, true)
            {
                others.extend(char::from_u32(other).map(|other| (other, other)));
            }
        };
        if upward {
            pairs.iter().for_each(&mut follow)
        } else {
            pairs.iter().rev().for_each(&mut follow)
        }
    }
    others
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_class_is_found_by_its_names() {
        let holds = |name: &str, c: char| {
            unicode(name)
                .unwrap()
                .into_ranges()
                .iter()
                .any(|(low, high)| *low <= c && c <= *high)
        };
        for (name, inside, outside) in [
            ("L", 'é', '1'),
            ("Lu", 'É', 'é'),
            ("Uppercase_Letter", 'É', 'é'),
            ("Nd", '٣', 'a'),
            ("greek", 'λ', 'l'),
            ("Old_Italic", '\u{10300}', 'l'),
            ("Han", '漢', 'k'),
            ("ASCII", '~', 'é'),
            ("Sc", '€', '+'),
            ("Assigned", 'a', '\u{378}'),
        ] {
            assert!(holds(name, inside) && !holds(name, outside), "{name}");
        }
        assert!(unicode("Nope").is_none() && unicode("").is_none());
    }

    #[test]
    fn a_folded_set_contains_all_cases() {
        let mut set = Set::default();
        set.push('θ', 'θ', true);
        assert_eq!(set.into_ranges().len(), 4);
        for pairs in ["az", "KK", "09__", "\0\x7f", "St", "[z"] {
            let plain = Set::ascii(pairs).into_ranges();
            let both = |others: Vec<Range>| joined(plain.iter().copied().chain(others).collect());
            assert_eq!(
                both(other_ascii_cases(&plain)),
                both(other_cases(&plain)),
                "{pairs}"
            );
        }
    }

    #[test]
    fn a_negated_set_contains_all_other_characters() {
        for ranges in [
            &[][..],
            &[('\0', char::MAX)],
            &[('\0', 'a'), ('c', 'c')],
            &[('b', '\u{d7ff}'), ('\u{e000}', char::MAX)],
        ] {
            let mut set = Set {
                ranges: ranges.to_vec(),
                folded: Vec::new(),
            };
            let whole = set.clone().into_ranges();
            set.negate();
            let others = set.clone().into_ranges();
            let count = |ranges: &[Range]| {
                ranges
                    .iter()
                    .map(|(low, high)| (*low..=*high).count())
                    .sum::<usize>()
            };
            assert_eq!(count(&whole) + count(&others), ('\0'..=char::MAX).count());
            assert_eq!(
                joined(whole.iter().chain(&others).copied().collect()),
                [('\0', char::MAX)]
            );
            set.negate();
            assert_eq!(set.into_ranges(), whole);
        }
    }
}
