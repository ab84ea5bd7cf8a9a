//! The order of versions for dpkg and opkg, rpm, and apk.
//!
//! Any two texts can be compared. Numbers can have any number of digits.

mod alpine;
mod debian;

use core::cmp::Ordering;

/// Compares versions like dpkg and opkg: by epoch, version and revision. `~` sorts before the end
/// of the string, and letters sort before other characters.
#[must_use]
pub fn dpkg(a: &str, b: &str) -> Ordering {
    debian::Key::of(a).cmp(&debian::Key::of(b))
}

/// Compares versions like rpm: by epoch, version and release. A part that is missing on either side
/// is ignored, so `5.8` matches any release of 5.8.
#[must_use]
pub fn rpm(a: &str, b: &str) -> Ordering {
    let (a, b) = (parts(a), parts(b));
    let part = |a: Option<&str>, b: Option<&str>| match (a, b) {
        (Some(a), Some(b)) => rpm_part(a.as_bytes(), b.as_bytes()),
        _ => Ordering::Equal,
    };
    part(a.0, b.0)
        .then_with(|| part(Some(a.1), Some(b.1)))
        .then_with(|| part(a.2, b.2))
}

/// Compares groups of digits and groups of letters. Other characters only separate them, except
/// `~`, which comes before the end of the text, and `^`, which comes after the end but before all
/// others.
fn rpm_part(mut a: &[u8], mut b: &[u8]) -> Ordering {
    let separator = |letter: &u8| !letter.is_ascii_alphanumeric() && !matches!(letter, b'~' | b'^');
    loop {
        take(&mut a, separator);
        take(&mut b, separator);
        let rank = |rest: &[u8]| match rest.first() {
            Some(b'~') => 0,
            None => 1,
            Some(b'^') => 2,
            Some(letter) if letter.is_ascii_alphabetic() => 3,
            Some(_) => 4,
        };
        let order = match (rank(a), rank(b)) {
            (1, 1) => return Ordering::Equal,
            (0, 0) | (2, 2) => {
                (a, b) = (a.get(1..).unwrap_or(&[]), b.get(1..).unwrap_or(&[]));
                continue;
            }
            (3, 3) => {
                take(&mut a, u8::is_ascii_alphabetic).cmp(take(&mut b, u8::is_ascii_alphabetic))
            }
            (4, 4) => Number::take(&mut a).cmp(&Number::take(&mut b)),
            (left, right) => left.cmp(&right),
        };
        if order.is_ne() {
            return order;
        }
    }
}

/// Compares versions like apk, such as `1.2.3b_rc4_p5~abcdef-r6`.
#[must_use]
pub fn apk(a: &str, b: &str) -> Ordering {
    alpine::Key::of(a).cmp(&alpine::Key::of(b))
}

/// Splits `epoch:version-revision` into its parts.
#[must_use]
pub(crate) fn parts(text: &str) -> (Option<&str>, &str, Option<&str>) {
    let (epoch, rest) = match text.split_once(':') {
        Some((epoch, rest)) => (Some(epoch), rest),
        None => (None, text),
    };
    match rest.rsplit_once('-') {
        Some((version, revision)) => (epoch, version, Some(revision)),
        None => (epoch, rest, None),
    }
}

/// The sort key of a number of any length. The default is zero.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Number<'a> {
    length: usize,
    /// Without leading zeros.
    digits: &'a [u8],
}

impl<'a> Number<'a> {
    fn of(mut digits: &'a [u8]) -> Self {
        take(&mut digits, |digit| *digit == b'0');
        let length = digits.len();
        Self { length, digits }
    }

    /// Removes the leading digits from `rest`. Without digits, the number is zero.
    fn take(rest: &mut &'a [u8]) -> Self {
        Self::of(take(rest, u8::is_ascii_digit))
    }
}

/// Removes from `rest` the longest prefix whose bytes satisfy `fits`, and returns that prefix.
fn take<'a>(rest: &mut &'a [u8], fits: impl Fn(&u8) -> bool) -> &'a [u8] {
    let end = rest
        .iter()
        .position(|letter| !fits(letter))
        .unwrap_or(rest.len());
    let (taken, after) = rest.split_at(end);
    *rest = after;
    taken
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each version is lower than the next; versions on one line, parted by blanks, are equal.
    fn ordered(order: fn(&str, &str) -> Ordering, ranks: &[&str]) {
        let all = || {
            ranks
                .iter()
                .enumerate()
                .flat_map(|(rank, line)| line.split(' ').map(move |word| (rank, word)))
        };
        for (rank, a) in all() {
            for (other, b) in all() {
                assert_eq!(order(a, b), rank.cmp(&other), "{a} {b}");
            }
        }
    }

    #[test]
    fn dpkg_puts_tildes_first_then_the_end_then_letters_then_signs() {
        let ranks = [
            "1.0~~",
            "1.0~~a",
            "1.0~",
            "1.0~rc1",
            "1.0 1.00 0:1.0 1.0-0",
            "1.0-1~bpo12+1",
            "1.0-1 1.0-01",
            "1.0-1ubuntu2",
            "1.0-1ubuntu10",
            "1.0-1+deb12u1",
            "1.0a",
            "1.0+",
            "1.0.1",
            "1.0.a",
            "1.1 1.01",
            "20240101000000000000000001",
            "20240101000000000000000002",
            "1:0.1",
        ];
        ordered(dpkg, &ranks);
    }

    #[test]
    fn rpm_compares_runs_and_leaves_out_what_one_side_does_not_say() {
        let ranks = [
            "0~",
            "0",
            "1.0~rc1",
            "1.0 1_0 1.0.",
            "1.0^git1",
            "1.0^git2",
            "1.0a",
            "1.0.1 1.0.01",
            "1.0.1a",
            "1.0.10",
            "2.5",
            "2.50",
            "10",
        ];
        ordered(rpm, &ranks);
        ordered(
            rpm,
            &[
                "0:9-1.el9",
                "1:5.8-1.el9",
                "1:5.8-1.el9_4",
                "1:5.8-9.el9",
                "1:5.8-10.el9",
                "2:1-1",
            ],
        );
        for partly in ["5.8", "1:5.8", "5.8-9.el9"] {
            assert!(rpm("1:5.8-9.el9", partly).is_eq(), "{partly}");
        }
    }

    #[test]
    fn apk_knows_its_suffixes_and_fractions() {
        let ranks = [
            "0.9",
            "1.0_alpha",
            "1.0_alpha2",
            "1.0_beta",
            "1.0_pre1",
            "1.0_rc1",
            "1.0_rc1-r1",
            "1.0",
            "1.0-r0",
            "1.0-r1",
            "1.0-r10",
            "1.0_git20240101",
            "1.0_p1",
            "1.0_p2",
            "1.0a",
            "1.0b",
            "1.0.1",
            "1.05",
            "1.1",
            "1.10",
            "2",
        ];
        ordered(apk, &ranks);
        assert!(apk("1.0_foo", "1.0_bar").is_ne() && apk("x", "y").is_ne());
    }
}
