//! Go's regular expressions (RE2 syntax), matched in time linear in the text.
//!
//! `parse` translates a pattern into a nondeterministic finite automaton (NFA), and `program`
//! simulates it. That only says whether a pattern matches. `groups` finds where.
//!
//! `regex-automata` is not used because, even with this parser, it makes the binary 54 KB larger.
//! Its own parser reads another dialect (`\d` beyond ASCII, `(?x)`, set operations in classes,
//! `\Q`) and needs 300 KB of tables, where ours need 9 KB. `tests/patterns` compares both
//! implementations.

mod classes;
mod groups;
mod parse;
mod program;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::ops::Range;

pub(crate) use groups::Groups;
use program::Program;

/// A compiled pattern. Cloning it is cheap.
#[derive(Clone)]
pub struct Pattern(Arc<Compiled>);

struct Compiled {
    source: String,
    program: Program,
}

/// A callback that takes a bit set of texts and a literal, and clears the bit of each text that
/// lacks the literal.
type Narrow<'a> = dyn Fn(&mut [u64], &str) + 'a;

/// An error in a pattern.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PatternFault {
    /// The kind of error.
    pub problem: PatternProblem,
    /// The byte range of the invalid part of the pattern.
    pub at: Range<usize>,
    /// The text of the invalid part of the pattern.
    pub text: String,
}

/// The errors that a pattern can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PatternProblem {
    /// `[` without `]`.
    MissingBracket,
    /// `(` without `)`.
    MissingParenthesis,
    /// `)` without `(`.
    UnexpectedParenthesis,
    /// `*` or another repeat with nothing before it.
    MissingArgument,
    /// Two repetition operators in a row, as in `a**` or `a++`.
    DoubledRepeat,
    /// `{n,m}` with m less than n, or with more than 1000 repetitions. Nested counts are
    /// multiplied.
    RepeatSize,
    /// `z-a`, or an unknown class such as `\p{Nope}` and `[:nope:]`.
    BadRange,
    /// An unknown escape. This includes back references.
    BadEscape,
    /// A backslash at the end.
    TrailingBackslash,
    /// `(?…` of an unknown kind. This includes lookahead and lookbehind.
    BadGroup,
    /// `(?P<name>` with other characters than letters, digits and `_` in the name.
    BadName,
    /// Nested deeper than `Pattern::DEPTH`.
    TooDeep,
    /// Longer than `Pattern::LENGTH`.
    TooLong,
    /// An automaton with more than `Pattern::STEPS`, or classes with too many ranges.
    TooLarge,
}

impl fmt::Display for PatternProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::MissingBracket => "missing ]",
            Self::MissingParenthesis => "missing )",
            Self::UnexpectedParenthesis => "unexpected )",
            Self::MissingArgument => "nothing to repeat",
            Self::DoubledRepeat => "repetition operator follows another",
            Self::RepeatSize => "bad repeat count, at most 1000 copies",
            Self::BadRange => "unknown class or range",
            Self::BadEscape => "unknown escape",
            Self::TrailingBackslash => "backslash at the end",
            Self::BadGroup => "unknown kind of group",
            Self::BadName => "invalid group name",
            Self::TooDeep => return write!(f, "nested deeper than {} levels", Pattern::DEPTH),
            Self::TooLong => return write!(f, "longer than {} KiB", Pattern::LENGTH / 1024),
            Self::TooLarge => {
                return write!(
                    f,
                    "too complex: more than {} steps or {} ranges",
                    Pattern::STEPS,
                    parse::RANGES
                );
            }
        })
    }
}

/// Formats the error like `missing ] in "[a" at byte 0`.
impl fmt::Display for PatternFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let end = self
            .text
            .char_indices()
            .nth(40)
            .map_or(self.text.len(), |(at, _)| at);
        let shown = self.text.get(..end).unwrap_or("");
        write!(f, "{} in {shown:?} at byte {}", self.problem, self.at.start)
    }
}

impl Pattern {
    /// Maximum depth of nested groups, as in Go.
    pub(crate) const DEPTH: usize = 1000;
    /// Maximum number of steps in an automaton. This bounds memory, at eight bytes per step, and
    /// the time needed to reject a pattern.
    pub(crate) const STEPS: usize = 64 << 10;
    /// Maximum length of a pattern in bytes.
    pub(crate) const LENGTH: usize = 32 << 10;

    /// Compiles a pattern.
    ///
    /// # Errors
    /// An invalid pattern, with the position of the error.
    pub fn new(source: &str) -> Result<Self, PatternFault> {
        if source.len() > Self::LENGTH {
            return Err(PatternFault {
                problem: PatternProblem::TooLong,
                at: 0..source.len(),
                text: source.into(),
            });
        }
        let program = parse::parse(source, 0)?;
        Ok(Self(Arc::new(Compiled {
            source: source.into(),
            program,
        })))
    }

    /// The pattern as written.
    #[must_use]
    pub(crate) fn source(&self) -> &str {
        &self.0.source
    }

    /// An upper bound for the time of a search in a text of this many bytes, in steps of
    /// [`crate::names::Fuel`].
    #[must_use]
    pub(crate) fn steps(&self, bytes: usize) -> u64 {
        let steps = self.0.program.len() as u64;
        steps.saturating_mul(bytes as u64) / 3 + 1
    }

    /// Texts that every match contains. Some may be empty.
    pub(crate) fn literals(&self) -> Vec<String> {
        self.0.program.literals()
    }

    /// Filters a bit set of texts down to those that contain all literals of at least one
    /// alternative. Only these texts can match.
    pub(crate) fn candidates(&self, set: Vec<u64>, narrow: &Narrow<'_>) -> Vec<u64> {
        self.0.program.candidates(set, narrow)
    }

    /// Whether the pattern occurs in a text.
    #[must_use]
    pub fn is_match(&self, text: &str) -> bool {
        self.0.program.is_match(text)
    }
}

impl fmt::Debug for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Pattern({:?})", self.0.source)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problem(source: &str) -> PatternProblem {
        Pattern::new(source).unwrap_err().problem
    }

    #[test]
    fn a_pattern_is_found_anywhere() {
        for (source, text, found) in [
            ("", "", true),
            ("^", "", true),
            ("a|ab", "xab", true),
            ("^a", "xa", false),
            ("(?m)^a", "x\na", true),
            ("a$", "ab", false),
            ("a(?:b|c|)d", "xad", true),
            ("a(?:b|c|)d", "xabcd", false),
            ("(a*)*b", "aab", true),
            ("(?:a?){3}$", "aaaa", true),
            ("^(?:a?){3}$", "aaaa", false),
            ("^(?:ab){2,3}$", "ababab", true),
            ("^(?:ab){2,3}$", "abababab", false),
            ("^(?:ab){2,}$", "ab", false),
            ("^a{0}b", "ab", false),
            (r"\bfoo\b", "a foo.", true),
            (r"\bfoo\b", "afoo", false),
            (r"\Boo", "foo", true),
            (r"(?i)straße", "STRAẞE", true),
            (r"[^a-z]", "abc", false),
            (r"[^a-z]", "abé", true),
            (r"é+$", "xéé", true),
            (r"(?s)a.b", "a\nb", true),
            (r"a.b", "a\nb", false),
        ] {
            assert_eq!(
                Pattern::new(source).unwrap().is_match(text),
                found,
                "{source:?} in {text:?}"
            );
        }
    }

    fn is_candidate(pattern: &Pattern, text: &str) -> bool {
        let narrow = |set: &mut [u64], literal: &str| set[0] &= u64::from(text.contains(literal));
        pattern.candidates([1].into(), &narrow) == [1]
    }

    #[test]
    fn a_text_without_the_literals_of_any_alternative_is_ruled_out() {
        for source in [
            "^#key=|^key=",
            "^(#key|key)=",
            "(^#(key|name)=|^(x|key)+=).*",
        ] {
            let pattern = Pattern::new(source).unwrap();
            assert!(is_candidate(&pattern, "key=1"), "{source}");
            assert!(!is_candidate(&pattern, "#other=1"), "{source}");
        }
    }

    #[test]
    fn anchors_and_candidates_lose_no_match() {
        use regex_automata::nfa::thompson::pikevm::PikeVM;
        const PARTS: [&str; 12] = [
            "^",
            "|",
            "ab",
            "$",
            "c?",
            "(^a|^b)",
            "(^|c)",
            "(^a)*",
            "(a|bc)+",
            "(^)+",
            "(a(b|c|)|^c){1,2}",
            "(?m:^)b*?",
        ];
        for choice in 0..12 * 12 * 12 {
            let source = [1, 12, 144]
                .map(|place| PARTS[choice / place % 12])
                .concat();
            let (pattern, oracle) = (
                Pattern::new(&source).unwrap(),
                PikeVM::new(&source).unwrap(),
            );
            let mut cache = oracle.create_cache();
            for text in ["", "a", "c", "ab", "xab", "cab", "abcab", "bcaac", "x\nbab"] {
                let wanted = oracle.is_match(&mut cache, text);
                assert_eq!(pattern.is_match(text), wanted, "{source} in {text}");
                assert!(
                    !wanted || is_candidate(&pattern, text),
                    "{source} in {text}"
                );
            }
        }
    }

    #[test]
    fn an_invalid_pattern_is_reported_with_its_position() {
        let fault = Pattern::new("ab(c").unwrap_err();
        assert_eq!(alloc::format!("{fault}"), "missing ) in \"(c\" at byte 2");
        for (source, wanted) in [
            ("a)", PatternProblem::UnexpectedParenthesis),
            ("[a", PatternProblem::MissingBracket),
            ("*a", PatternProblem::MissingArgument),
            ("(|*)", PatternProblem::MissingArgument),
            ("a**", PatternProblem::DoubledRepeat),
            ("a{2}{3}", PatternProblem::DoubledRepeat),
            ("a{2,1}", PatternProblem::RepeatSize),
            ("a{1001}", PatternProblem::RepeatSize),
            ("((a{100}){100}){100}", PatternProblem::RepeatSize),
            ("[z-a]", PatternProblem::BadRange),
            ("[[:nope:]]", PatternProblem::BadRange),
            (r"\p{Nope}", PatternProblem::BadRange),
            (r"\8", PatternProblem::BadEscape),
            (r"\1", PatternProblem::BadEscape),
            (r"\Z", PatternProblem::BadEscape),
            ("a\\", PatternProblem::TrailingBackslash),
            ("(?=a)", PatternProblem::BadGroup),
            ("(?<=a)", PatternProblem::BadName),
            ("(?P<a-b>a)", PatternProblem::BadName),
            ("(?i", PatternProblem::MissingParenthesis),
        ] {
            assert_eq!(problem(source), wanted, "{source}");
        }
    }

    #[test]
    fn depth_and_size_are_bounded() {
        let deep = |levels: usize| "(".repeat(levels) + "a" + &")*".repeat(levels);
        assert_eq!(problem(&deep(10_000)), PatternProblem::TooDeep);
        assert_eq!(problem(&"(".repeat(30_000)), PatternProblem::TooDeep);
        for long in [r"\pL", "(?i)[é-\u{1e900}]", r"\pL{100}", "a{1000}"] {
            assert_eq!(
                problem(&long.repeat(32_000 / long.len())),
                PatternProblem::TooLarge,
                "{long}"
            );
        }
        assert_eq!(problem(&"a".repeat(100_000)), PatternProblem::TooLong);
        assert!(Pattern::new(r"\pL{1000}").is_ok());
        extern crate std;
        let small = std::thread::Builder::new().stack_size(64 << 10);
        let run = move || {
            Pattern::new(&deep(Pattern::DEPTH))
                .unwrap()
                .is_match("aaaa")
        };
        assert!(small.spawn(run).unwrap().join().unwrap());
    }

    #[test]
    fn a_pattern_that_others_backtrack_over_is_linear() {
        let pattern = Pattern::new("(a*)*(a|aa)+b").unwrap();
        assert!(!pattern.is_match(&"a".repeat(20_000)));
        assert!(pattern.steps(2_000) <= 2 * pattern.steps(1_000));
    }
}
