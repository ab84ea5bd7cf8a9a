//! The sort key of an Alpine version. apk-package(5) gives its form:
//!
//! ```text
//! version = number {"." number} [letter] {"_" suffix [number]} ["~" hash] ["-r" number]
//! ```

use alloc::vec::Vec;

use super::{Number, take};

/// The fields of a version, the most significant first.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key<'a> {
    major: Option<Number<'a>>,
    minors: Vec<Minor<'a>>,
    letter: Option<&'a u8>,
    suffixes: Vec<Suffix<'a>>,
    hash: Option<&'a [u8]>,
    build: Option<Number<'a>>,
    /// A malformed version comes just before its well-formed beginning, and sorts by `rest`.
    is_well_formed: bool,
    rest: &'a [u8],
}

/// A number after a dot. With a leading zero it sorts as text: `1.010` is below `1.09`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Minor<'a> {
    Fraction(&'a [u8]),
    Whole(Number<'a>),
}

/// An item of the list of suffixes, the lowest kind first. A name is a position in its table.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Suffix<'a> {
    BeforeRelease(usize),
    End,
    Number(Number<'a>),
    AfterRelease(usize),
}

impl<'a> Key<'a> {
    pub(super) fn of(version: &'a str) -> Self {
        let mut key = Self {
            rest: version.as_bytes(),
            ..Self::default()
        };
        key.is_well_formed = key.fill().is_some() && key.rest.is_empty();
        key.suffixes.push(Suffix::End);
        key
    }

    /// Moves text from `rest` into the fields. Returns `None` where a number is missing.
    fn fill(&mut self) -> Option<()> {
        self.major = Some(Number::of(self.digits()?));
        while self.skip(".") {
            let minor = match self.digits()? {
                digits @ [b'0', ..] => Minor::Fraction(digits),
                digits => Minor::Whole(Number::of(digits)),
            };
            self.minors.push(minor);
        }
        if self.rest.first().is_some_and(u8::is_ascii_lowercase) {
            self.letter = self.rest.split_off_first();
        }
        while let Some(name) = self.suffix() {
            let number = self.digits().map(Number::of);
            self.suffixes.push(name);
            self.suffixes.extend(number.map(Suffix::Number));
        }
        if self.skip("~") {
            self.hash = Some(take(&mut self.rest, u8::is_ascii_hexdigit));
        }
        if self.skip("-r") {
            self.build = Some(Number::of(self.digits()?));
        }
        Some(())
    }

    fn suffix(&mut self) -> Option<Suffix<'a>> {
        let mut rest = self.rest.strip_prefix(b"_")?;
        let name = take(&mut rest, u8::is_ascii_lowercase);
        let find = |table: &[&str]| table.iter().position(|known| known.as_bytes() == name);
        let before = find(BEFORE_RELEASE).map(Suffix::BeforeRelease);
        let suffix = before.or(find(AFTER_RELEASE).map(Suffix::AfterRelease))?;
        self.rest = rest;
        Some(suffix)
    }

    fn digits(&mut self) -> Option<&'a [u8]> {
        Some(take(&mut self.rest, u8::is_ascii_digit)).filter(|digits| !digits.is_empty())
    }

    fn skip(&mut self, mark: &str) -> bool {
        let rest = self.rest.strip_prefix(mark.as_bytes());
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }
}

const BEFORE_RELEASE: &[&str] = &["alpha", "beta", "pre", "rc"];
const AFTER_RELEASE: &[&str] = &["cvs", "svn", "git", "hg", "p"];
