//! Queries: `#(age>40)`, `#(name%"a*")#`, `#(nets.#(=="b"))`, `#(boss=~true)`.
//!
//! ```text
//! query   = [path] [operator operand]
//! operand = string | text | "~true" | "~false" | "~null" | "~*"
//! ```

use alloc::borrow::Cow;

use super::budget::Budget;
use super::nesting::Nesting;
use super::node::{Kind, Node};
use super::text;
use crate::error::Result;
use crate::text::case;

/// A condition for the items of a list.
pub(super) struct Query<'p> {
    /// The path to the value that is compared; empty for the item itself.
    path: &'p str,
    operator: Operator,
    operand: Cow<'p, str>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Operator {
    Exists,
    Equal,
    Unequal,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Like,
    Unlike,
    /// An invalid operator. No item matches.
    Unknown,
}

impl<'p> Query<'p> {
    /// Parses the text between the brackets of a query.
    pub(super) fn parse(condition: &'p str) -> Self {
        let starts_operator = |byte| matches!(byte, b'!' | b'%' | b'<' | b'=' | b'>');
        let (path, comparison) = Nesting::Query.split(condition, starts_operator);
        let (operator, operand) = match trim(comparison) {
            "!" => (Operator::Unknown, ""),
            text => OPERATORS
                .iter()
                .find_map(|&(sign, operator)| Some((operator, trim(text.strip_prefix(sign)?))))
                .unwrap_or((Operator::Exists, "")),
        };
        let operand = match operand
            .strip_prefix('"')
            .and_then(|rest| rest.strip_suffix('"'))
        {
            Some(content) if content.contains('\\') => Cow::Owned(text::unescape(content)),
            content => Cow::Borrowed(content.unwrap_or(operand)),
        };
        Self {
            path: trim(path),
            operator,
            operand,
        }
    }

    /// Whether an item meets the condition. A scalar can only meet a condition without a path.
    pub(super) fn selects(&self, budget: &Budget, item: &Node<'_>) -> Result<bool> {
        if item.is_container() {
            self.holds(budget, budget.get(Some(item), self.path)?.as_ref())
        } else {
            Ok(self.path.is_empty() && self.holds(budget, Some(item))?)
        }
    }

    fn holds(&self, budget: &Budget, found: Option<&Node<'_>>) -> Result<bool> {
        // Without an operand, a query only tests whether a value is set or empty.
        if let Some(node @ Node::Value(value)) = found
            && !(node.is_container() || self.operand.is_empty())
        {
            budget.note(value);
        }
        Ok(match (self.operand.strip_prefix('~'), found) {
            _ if self.operator == Operator::Exists => found.is_some(),
            (Some(class), _) => {
                is_of_class(found, class).is_some_and(|is_of| self.bool_holds(is_of, "true"))
            }
            (None, None) => false,
            (None, Some(node)) => match node.kind() {
                Kind::Text => self.text_holds(budget, &node.text())?,
                Kind::Number => self.number_holds(node.number()),
                kind @ (Kind::True | Kind::False) => {
                    self.bool_holds(kind == Kind::True, &self.operand)
                }
                Kind::Null | Kind::List | Kind::Map => false,
            },
        })
    }

    fn text_holds(&self, budget: &Budget, text: &str) -> Result<bool> {
        budget.spend(text.len().min(self.operand.len()) / 16)?;
        let operand = &*self.operand;
        Ok(match self.operator {
            Operator::Equal => text == operand,
            Operator::Unequal => text != operand,
            Operator::Less => text < operand,
            Operator::LessOrEqual => text <= operand,
            Operator::Greater => text > operand,
            Operator::GreaterOrEqual => text >= operand,
            Operator::Like => return matches(budget, text, operand),
            Operator::Unlike => return Ok(!matches(budget, text, operand)?),
            Operator::Exists | Operator::Unknown => false,
        })
    }

    fn number_holds(&self, number: f64) -> bool {
        let operand = self.operand.parse().unwrap_or(0.0);
        match self.operator {
            Operator::Equal => number == operand,
            Operator::Unequal => number != operand,
            Operator::Less => number < operand,
            Operator::LessOrEqual => number <= operand,
            Operator::Greater => number > operand,
            Operator::GreaterOrEqual => number >= operand,
            Operator::Like | Operator::Unlike | Operator::Exists | Operator::Unknown => false,
        }
    }

    /// Compares a bool. True is greater than false. Operands other than `true` and `false` are
    /// equal to neither.
    fn bool_holds(&self, value: bool, operand: &str) -> bool {
        let (same, other) = if value {
            ("true", "false")
        } else {
            ("false", "true")
        };
        match self.operator {
            Operator::Equal => operand == same,
            Operator::Unequal => operand != same,
            Operator::Greater => value && operand == other,
            Operator::GreaterOrEqual => value,
            Operator::Less => !value && operand == other,
            Operator::LessOrEqual => !value,
            Operator::Like | Operator::Unlike | Operator::Exists | Operator::Unknown => false,
        }
    }
}

/// Whether a value belongs to the class that follows `~`; `None` if there is no such class.
fn is_of_class(found: Option<&Node<'_>>, class: &str) -> Option<bool> {
    let is_null = found.is_none_or(|node| node.kind() == Kind::Null);
    match class {
        "true" => Some(truth(found) == Some(true)),
        "false" => Some(is_null || truth(found) == Some(false)),
        "null" => Some(is_null),
        "*" => Some(found.is_some()),
        _ => None,
    }
}

/// Interprets a value as a bool, if possible. Strings may use any spelling that Go accepts, in any
/// case.
fn truth(found: Option<&Node<'_>>) -> Option<bool> {
    let node = found?;
    match node.kind() {
        Kind::True => Some(true),
        Kind::False => Some(false),
        Kind::Number => Some(node.number() != 0.0),
        Kind::Text => match case::lower(&node.text()).as_str() {
            "1" | "t" | "true" => Some(true),
            "0" | "f" | "false" => Some(false),
            _ => None,
        },
        Kind::Null | Kind::List | Kind::Map => None,
    }
}

/// Removes spaces and control characters from both ends.
fn trim(text: &str) -> &str {
    text.trim_matches(|c: char| c <= ' ')
}

/// Whether a text matches a pattern with `*` (any characters), `?` (one character) and `\` (an
/// escape).
///
/// After a mismatch only the last star is tried again, so the work is at most the product of both
/// lengths.
pub(super) fn matches(budget: &Budget, text: &str, pattern: &str) -> Result<bool> {
    // The first 64 bytes are free: the cost of visiting the item covers them.
    budget.spend_bytes(text.len().saturating_add(pattern.len()).saturating_sub(64))?;
    let (text, pattern): (Chars, Chars) = (text.chars().collect(), pattern.chars().collect());
    let (mut at, mut pattern_at) = (0_usize, 0_usize);
    let mut star: Option<(usize, usize)> = None;
    for count in 1_usize.. {
        if count.is_multiple_of(STEPS) {
            budget.spend(STEPS / 4)?;
        }
        let here = text.get(at);
        let step = match (pattern.get(pattern_at), here) {
            (None, None) => return Ok(true),
            (Some('*'), _) => {
                star = Some((at, pattern_at));
                pattern_at = pattern_at.saturating_add(1);
                continue;
            }
            (Some('?'), Some(_)) => Some(1),
            (Some('\\'), Some(c)) if pattern.get(pattern_at.saturating_add(1)) == Some(c) => {
                Some(2)
            }
            (Some(wanted), Some(c)) if *wanted != '\\' && wanted == c => Some(1),
            _ => None,
        };
        match (step, star) {
            (Some(step), _) => {
                at = at.saturating_add(1);
                pattern_at = pattern_at.saturating_add(step);
            }
            (None, Some((from, star_at))) if from < text.len() => {
                let from = from.saturating_add(1);
                star = Some((from, star_at));
                (at, pattern_at) = (from, star_at.saturating_add(1));
            }
            (None, _) => break,
        }
    }
    Ok(false)
}

/// The operators. Each comes before the shorter one that it starts with.
const OPERATORS: [(&str, Operator); 9] = [
    ("==", Operator::Equal),
    ("=", Operator::Equal),
    ("!=", Operator::Unequal),
    ("<=", Operator::LessOrEqual),
    ("<", Operator::Less),
    (">=", Operator::GreaterOrEqual),
    (">", Operator::Greater),
    ("%", Operator::Like),
    ("!%", Operator::Unlike),
];

/// Matching is charged to the budget once in this many steps.
const STEPS: usize = 64;

type Chars = alloc::vec::Vec<char>;

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::String;

    #[test]
    fn patterns_match_whole_texts() {
        for (text, pattern, wanted) in [
            ("abc", "a*", true),
            ("abc", "*c", true),
            ("abc", "a?c", true),
            ("abc", "a?", false),
            ("a*c", "a\\*c", true),
            ("abc", "a\\*c", false),
            ("", "*", true),
            ("", "?", false),
            ("abcbd", "*b*d", true),
        ] {
            assert_eq!(
                matches(&Budget::new(), text, pattern).unwrap(),
                wanted,
                "{text} {pattern}"
            );
        }
    }

    #[test]
    fn a_pattern_of_stars_is_quick() {
        let text: String = "a".repeat(2_000);
        assert!(
            !matches(
                &Budget::new(),
                &text,
                &alloc::format!("{}b", "a*".repeat(500))
            )
            .unwrap()
        );
        assert!(
            matches(
                &Budget::new(),
                &text,
                &alloc::format!("*{}b", "a".repeat(1_000))
            )
            .is_err()
        );
    }
}
