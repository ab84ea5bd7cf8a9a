//! Scans the tokens of a path with a parsing expression grammar (PEG).

use core::iter::successors;

use super::nesting::Nesting;
use super::text::string_end;

pub(super) enum Rule {
    /// One of these bytes.
    In(&'static [u8]),
    /// One byte at which the rule does not match.
    Not(&'static Rule),
    /// The text before any of these bytes, if the function accepts it.
    Word(&'static [u8], fn(&str) -> bool),
    /// A string in double quotes. Like `Close`, this takes all the rest if there is no end.
    Quoted,
    /// The text through a closing bracket. The previous byte, whatever it is, is the opening one.
    Close(Nesting),
    Seq(&'static [Rule]),
    /// The first rule that matches.
    Any(&'static [Rule]),
    /// `Any`, zero or more times. Each of the rules must consume text.
    Many(&'static [Rule]),
}

impl Rule {
    /// Splits a text into the token at its start and the rest.
    pub(super) fn split<'t>(&self, text: &'t str) -> Option<(&'t str, &'t str)> {
        text.split_at_checked(self.end(text.as_bytes(), 0)?)
    }

    fn end(&self, text: &[u8], at: usize) -> Option<usize> {
        match *self {
            Self::In(set) => set.contains(text.get(at)?).then_some(at + 1),
            Self::Not(rule) => (at < text.len() && rule.end(text, at).is_none()).then_some(at + 1),
            Self::Word(ends, accepts) => {
                let word = text.get(at..)?.split(|byte| ends.contains(byte)).next()?;
                accepts(str::from_utf8(word).ok()?).then_some(at + word.len())
            }
            Self::Quoted if text.get(at) != Some(&b'"') => None,
            Self::Quoted => string_end(text, at).or(Some(text.len())),
            Self::Close(nesting) => nesting.end(text, at.checked_sub(1)?).or(Some(text.len())),
            Self::Seq(rules) => rules.iter().try_fold(at, |at, rule| rule.end(text, at)),
            Self::Any(rules) => rules.iter().find_map(|rule| rule.end(text, at)),
            Self::Many(rules) => successors(Some(at), |&at| Self::Any(rules).end(text, at)).last(),
        }
    }
}
