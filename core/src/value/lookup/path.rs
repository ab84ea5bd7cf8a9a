//! Parses the components of a path.
//!
//! ```text
//! path      = (producer | ".." item | key | item) [("." | "|") path]
//! producer  = modifier | literal | multipath
//! modifier  = "@" name [":" argument]
//! literal   = "!" json
//! multipath = "[" selector {"," selector} "]" | "{" selector {"," selector} "}"
//! selector  = [label ":"] path
//! key       = {character | "\" character | "*" | "?"}
//! item      = digits | "#" | "#(" query ")" ["#"] | "#[" query "]" ["#"]
//! ```
//!
//! The data decides between a key and an item: `#(a.b)` is one query in a list, but two keys in a
//! map. A component is therefore parsed when the lookup reaches it. There are no syntax errors.

use alloc::borrow::Cow;
use alloc::string::String;

use super::modifiers::Modifier;
use super::nesting::{Nesting, cut};
use super::query::Query;
use super::text::{self, Json};
use crate::value::json;

/// A component that computes a node, instead of selecting one.
pub(super) enum Producer<'p> {
    /// A modifier and its argument.
    Modifier(Modifier, &'p str),
    /// JSON text.
    Literal(&'p str),
    List(Selectors<'p>),
    Map(Selectors<'p>),
}

/// An iterator over the selectors of a multipath.
pub(super) struct Selectors<'p>(Option<&'p str>);

/// One path of a multipath.
pub(super) struct Selector<'p> {
    label: &'p str,
    pub(super) path: &'p str,
}

/// A component that is looked up in a map.
pub(super) struct Key<'p> {
    pub(super) name: Cow<'p, str>,
    /// Whether the name contains `*` or `?`.
    pub(super) wild: bool,
    pub(super) rest: Rest<'p>,
}

/// A component that is looked up in a list.
pub(super) struct Item<'p> {
    pub(super) which: Which<'p>,
    pub(super) rest: Rest<'p>,
}

/// The items that a component selects.
pub(super) enum Which<'p> {
    /// The item at an index.
    At(usize),
    /// `#`: the number of items.
    Count,
    /// `#.`: applies the rest of the path to each item.
    Each,
    /// `#(…)`: the first item that a query selects.
    First(Query<'p>),
    /// `#(…)#`: all items that a query selects.
    All(Query<'p>),
    /// No items, since the component has no meaning in a list.
    None,
}

/// The remainder of a path after a component.
#[derive(Clone, Copy)]
pub(super) enum Rest<'p> {
    /// Nothing.
    End,
    /// More components, after a dot.
    More(&'p str),
    /// A path that is applied to the result: after `|`, or after a dot before a modifier or a
    /// multipath.
    Pipe(&'p str),
}

impl<'p> Rest<'p> {
    /// Parses a text that is empty or starts with a separator.
    fn parse(text: &'p str) -> Self {
        match text.as_bytes().first() {
            Some(b'.') => Self::More(tail(text)),
            Some(_) => Self::Pipe(tail(text)),
            None => Self::End,
        }
    }

    /// Like [`Self::parse`], after a key or an index.
    fn after_name(text: &'p str) -> Self {
        match text.as_bytes() {
            [b'.', b'[' | b'{', ..] => Self::Pipe(tail(text)),
            [b'.', b'@', ..] if modifier(tail(text)).is_some() => Self::Pipe(tail(text)),
            _ => Self::parse(text),
        }
    }
}

/// Splits off the producer at the start of a path, if there is one. A multipath that is followed by
/// anything but a separator is dropped.
pub(super) fn producer(path: &str) -> (Option<Producer<'_>>, &str) {
    let parsed = match path.as_bytes() {
        [_] => None,
        [b'@', ..] => modifier(path).map(|(modifier, rest)| {
            let (argument, rest) = rest.strip_prefix(':').map_or(("", rest), argument);
            (Producer::Modifier(modifier, argument), rest)
        }),
        [b'!', ..] => literal(tail(path)).map(|(json, rest)| (Producer::Literal(json), rest)),
        [bracket @ (b'[' | b'{'), ..] => match Nesting::Multipath.enclosed(path) {
            None => return (None, ""),
            Some((_, rest)) if !word(rest).0.is_empty() => return (None, rest),
            Some((list, rest)) if *bracket == b'[' => {
                Some((Producer::List(Selectors(Some(list))), rest))
            }
            Some((list, rest)) => Some((Producer::Map(Selectors(Some(list))), rest)),
        },
        _ => None,
    };
    parsed.map_or((None, path), |(producer, rest)| (Some(producer), rest))
}

/// Splits off `@` and the name of a modifier.
fn modifier(path: &str) -> Option<(Modifier, &str)> {
    let text = tail(path);
    let (name, rest) = cut(
        text,
        text.bytes()
            .position(|byte| matches!(byte, b'.' | b'|' | b':')),
    );
    Some((Modifier::from_name(name)?, rest))
}

/// Splits off the argument of a modifier: a JSON string, list or map, or else the text up to `|`.
fn argument(text: &str) -> (&str, &str) {
    if text.starts_with(['"', '[', '{']) {
        cut(text, text::closed_end(text.as_bytes(), 0))
    } else {
        Nesting::Json.split(text, |byte| byte == b'|')
    }
}

/// Splits off the JSON text of a literal. The first character of a string or number counts as an
/// opening bracket, so these usually take the whole rest of the path.
fn literal(text: &str) -> Option<(&str, &str)> {
    let is_constant = |name: &str| {
        CONSTANTS
            .iter()
            .any(|known| known.eq_ignore_ascii_case(name))
    };
    match text.bytes().next()? {
        b'[' | b'{' | b'"' | b'+' | b'-' | b'0'..=b'9' => {
            Some(cut(text, Nesting::Json.end(text.as_bytes(), 0)))
        }
        _ => Some(word(text)).filter(|(name, _)| is_constant(name)),
    }
}

impl<'p> Iterator for Selectors<'p> {
    type Item = Selector<'p>;

    fn next(&mut self) -> Option<Selector<'p>> {
        let text = self.0?;
        let up_to_comma = |text| Nesting::Multipath.split(text, |byte| byte == b',');
        let (first, rest) = Nesting::Multipath.split(text, |byte| matches!(byte, b',' | b':'));
        let (label, (path, rest)) = match rest.strip_prefix(':') {
            None => ("", (first, rest)),
            Some(_) if has_later_modifier(first) => ("", up_to_comma(text)),
            Some(path) => (first, up_to_comma(path)),
        };
        self.0 = rest.strip_prefix(',');
        Some(Selector { label, path })
    }
}

/// Whether `@` follows a separator outside of strings. A colon after that starts an argument, and
/// does not end a label.
fn has_later_modifier(mut text: &str) -> bool {
    loop {
        let (before, rest) = Nesting::Flat.split(text, |byte| byte == b'@');
        match rest.strip_prefix('@') {
            Some(_) if before.ends_with(SEPARATORS) => return true,
            Some(after) => text = after,
            None => return false,
        }
    }
}

impl Selector<'_> {
    /// The key in a new map: the label, or else the last component if it is a name, or else `_`.
    pub(super) fn key(&self) -> String {
        if self.label.starts_with('"') && json::is_valid(self.label) {
            return Json::parse(self.label).map_or_else(String::new, |label| label.string().into());
        }
        if !self.label.is_empty() {
            return self.label.into();
        }
        let mut cuts = self
            .path
            .rmatch_indices(SEPARATORS)
            .map(|(at, _)| cut(self.path, Some(at)));
        let last = cuts.find(|(before, _)| !before.ends_with('\\'));
        let name = last.map_or(self.path, |(_, rest)| tail(rest));
        let is_name = name
            .bytes()
            .all(|byte| byte >= b' ' && !b"!#|()[]{}".contains(&byte));
        if is_name { name } else { "_" }.into()
    }
}

/// Parses the first component of a path as a map key.
pub(super) fn key(path: &str) -> Key<'_> {
    let (mut end, mut wild, mut has_escapes) = (0, false, false);
    loop {
        match path.as_bytes().get(end) {
            None | Some(b'.' | b'|') => break,
            Some(b'\\') => (end, has_escapes) = (end + 1, true),
            Some(byte) => wild |= matches!(byte, b'*' | b'?'),
        }
        end += 1;
    }
    let (text, after) = cut(path, Some(end));
    let name = if has_escapes {
        unescaped(text).into()
    } else {
        text.into()
    };
    let rest = Rest::after_name(after);
    Key { name, wild, rest }
}

fn unescaped(text: &str) -> String {
    let (mut name, mut is_escape) = (String::from(text), false);
    name.retain(|next| {
        is_escape = next == '\\' && !is_escape;
        !is_escape
    });
    name
}

/// Parses the first component of a path as a choice of list items.
pub(super) fn item(path: &str) -> Item<'_> {
    if let [b'#', b'(' | b'[', ..] = path.as_bytes() {
        let (condition, after) = Nesting::Query.enclosed(tail(path)).unwrap_or_default();
        let choose = if after.starts_with('#') {
            Which::All
        } else {
            Which::First
        };
        return Item {
            which: choose(Query::parse(condition)),
            rest: Rest::parse(word(after).1),
        };
    }
    let (name, after) = word(path);
    let (which, rest) = match (name, Rest::parse(after)) {
        ("#", rest @ Rest::More(_)) => (Which::Each, rest),
        ("#", rest) => (Which::Count, rest),
        (_, rest) if name.contains('#') => (Which::None, rest),
        _ => (
            index(name).map_or(Which::None, Which::At),
            Rest::after_name(after),
        ),
    };
    Item { which, rest }
}

/// Parses a list index, which has no sign.
pub(super) fn index(name: &str) -> Option<usize> {
    name.parse().ok().filter(|_| !name.starts_with('+'))
}

/// Splits the path after `#.` or a query at `|`: into the path for each item, and the path for the
/// whole result.
pub(super) fn split_pipe(path: &str) -> (&str, Option<&str>) {
    let (each, rest) = cut(path, end_for_items(path.as_bytes()));
    rest.strip_prefix('|')
        .map_or((path, None), |pipe| (each, Some(pipe)))
}

/// The only offset at which a `|` can end the path for each item. The rules are irregular, but the
/// results of existing paths depend on them; the tests have an example of each.
fn end_for_items(path: &[u8]) -> Option<usize> {
    let mut at = 0;
    loop {
        at = match path.get(at..)? {
            [] | [b'|', ..] => return Some(at),
            [b'{', ..] if at == 0 => return text::closed_end(path, 1),
            [b'.', b'#', b'(', ..] => Nesting::Round.end(path, at + 2)?,
            [b'.', b'#', b'[', ..] => Nesting::Square.end(path, at + 2)?,
            [b'.', b'#', ..] => at + 3,
            [b'\\', ..] => at + 2,
            _ => at + 1,
        };
    }
}

/// The text after a leading ASCII character.
fn tail(text: &str) -> &str {
    text.get(1..).unwrap_or("")
}

/// Splits a text before its first separator.
fn word(text: &str) -> (&str, &str) {
    cut(
        text,
        text.bytes().position(|byte| matches!(byte, b'.' | b'|')),
    )
}

pub(super) const SEPARATORS: [char; 2] = ['.', '|'];
/// The words that are literals. After `!`, any other word is part of a key.
const CONSTANTS: [&str; 5] = ["false", "inf", "nan", "null", "true"];
