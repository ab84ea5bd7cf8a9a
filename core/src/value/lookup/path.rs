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
use super::rule::Rule::{self, Any, Close, In, Many, Not, Quoted, Seq, Word};
use super::text::unescape;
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
            [b'.', b'@', ..] if modifier(&text[2..]).is_some() => Self::Pipe(tail(text)),
            _ => Self::parse(text),
        }
    }
}

/// Splits off a leading producer. A multipath that is not a whole component is skipped.
pub(super) fn producer(path: &str) -> (Option<Producer<'_>>, &str) {
    // A single character is always a key, even a bracket.
    if path.len() < 2 || path.starts_with(|first: char| first.is_ascii_alphanumeric()) {
        return (None, path);
    }
    let (token, rest) = PRODUCER.split(path).unwrap_or(("", path));
    let (sigil, body) = cut(token, Some(1));
    let selectors = || Some(Selectors(Some(Nesting::Multipath.enclosed(token)?.0)));
    let argument = || body.split_once(':').unwrap_or_default().1;
    let meaning = match sigil {
        "[" if word(rest).0.is_empty() => selectors().map(Producer::List),
        "{" if word(rest).0.is_empty() => selectors().map(Producer::Map),
        "!" => Some(Producer::Literal(body)),
        "@" => modifier(body).map(|name| Producer::Modifier(name, argument())),
        _ => None,
    };
    (meaning, rest)
}

/// The modifier whose name starts a text.
fn modifier(text: &str) -> Option<Modifier> {
    Modifier::from_name(text.split(['.', '|', ':']).next()?)
}

impl<'p> Iterator for Selectors<'p> {
    type Item = Selector<'p>;

    fn next(&mut self) -> Option<Selector<'p>> {
        let text = self.0?;
        let up_to_comma = |text| Nesting::Multipath.split(text, |byte| byte == b',');
        let (first, rest) = Nesting::Multipath.split(text, |byte| matches!(byte, b',' | b':'));
        let (label, (path, rest)) = match rest.strip_prefix(':') {
            None => ("", (first, rest)),
            Some(_) if LATER_MODIFIER.split(first).is_some() => ("", up_to_comma(text)),
            Some(path) => (first, up_to_comma(path)),
        };
        self.0 = rest.strip_prefix(',');
        Some(Selector { label, path })
    }
}

impl Selector<'_> {
    /// The key in the new map: the label, or else the last name of the path, or else `_`.
    pub(super) fn key(&self) -> String {
        let (_, last) = PARENTS.split(self.path).unwrap_or_default();
        let is_syntax = |next| next < ' ' || "!#()[]{|}".contains(next);
        match Quoted.split(self.label) {
            Some((text, _)) if json::is_valid(self.label) => unescape(&text[1..text.len() - 1]),
            _ if !self.label.is_empty() => self.label.into(),
            _ => if last.contains(is_syntax) { "_" } else { last }.into(),
        }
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
    match name.as_bytes() {
        [b'0'..=b'9', ..] => name.parse().ok(),
        _ => None,
    }
}

/// Splits the path after `#.` or a query at `|`: into the path for each item, and the path for the
/// whole result.
pub(super) fn split_pipe(path: &str) -> (&str, Option<&str>) {
    let (each, rest) = Nesting::Multipath.split(path, |byte| byte == b'|');
    (each, rest.strip_prefix('|'))
}

/// The text after a leading ASCII character.
fn tail(text: &str) -> &str {
    text.get(1..).unwrap_or("")
}

/// Splits a text before its first separator.
fn word(text: &str) -> (&str, &str) {
    let is_separator = |byte| matches!(byte, b'.' | b'|');
    cut(text, text.bytes().position(is_separator))
}

/// Whether a word is a literal. After `!`, any other word is part of a key.
fn is_constant(word: &str) -> bool {
    ["false", "inf", "nan", "null", "true"].contains(&word.to_ascii_lowercase().as_str())
}

pub(super) const SEPARATORS: [char; 2] = ['.', '|'];
const SEPARATOR: Rule = In(b".|");
const CLOSE: Rule = Close(Nesting::Json);
/// Only a bracket ends a literal string or number, so these usually take the rest of the path.
const PRODUCER: Rule = Any(&[
    Seq(&[In(b"[{"), Close(Nesting::Multipath)]),
    Seq(&[In(b"!"), In(b"\"[{+-0123456789"), CLOSE]),
    Seq(&[In(b"!"), Word(b".|", is_constant)]),
    Seq(&[MODIFIER, In(b":"), ARGUMENT]),
    MODIFIER,
]);
const MODIFIER: Rule = Seq(&[In(b"@"), Word(b".|:", |name| modifier(name).is_some())]);
const ARGUMENT: Rule = Any(&[Quoted, Seq(&[In(b"[{"), CLOSE]), BARE_ARGUMENT]);
const BARE_ARGUMENT: Rule = Many(&[Quoted, Seq(&[In(b"([{"), CLOSE]), Not(&In(b"|"))]);
/// All names but the last. A separator after any `\` is part of a name.
const PARENTS: Rule = Many(&[Seq(&[NAME, SEPARATOR])]);
const NAME: Rule = Many(&[Seq(&[In(b"\\"), SEPARATOR]), Not(&SEPARATOR)]);
/// Text up to `@` after a separator. A colon after that starts an argument, and ends no label.
const LATER_MODIFIER: Rule = Seq(&[LABEL, CHAINED]);
const LABEL: Rule = Many(&[Quoted, Seq(&[In(b"\\"), Not(&SEPARATOR)]), Not(&CHAINED)]);
const CHAINED: Rule = Seq(&[SEPARATOR, In(b"@")]);
