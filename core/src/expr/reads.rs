//! Finds the paths of a variable that an expression names, without compiling it.
//!
//! The search uses the tokens of the lexer, so strings, comments and white space count as they do in
//! an evaluation.

use alloc::string::String;
use alloc::vec::Vec;

use super::ast::Binary;
use super::lexer::{self, Operator, Tok, Token};
use crate::collect::CollectSmall;
use crate::text::cursor::Cursor;
use crate::text::scan::is_word;

/// A read of the value at a path. The empty path is the whole variable.
pub(crate) struct Read {
    pub(crate) path: Vec<String>,
    /// False for `$env` and a computed `lookup`, which may read another variable.
    pub(crate) is_certain: bool,
}

/// The reads of a `variable` such as `Data`, also through `lookup`. The search ends at an invalid
/// token.
pub(crate) fn reads(code: &str, variable: &str) -> Vec<Read> {
    let (mut cursor, mut tokens, mut found) = (Cursor::new(code), Vec::new(), Vec::new());
    while let Ok(token) = lexer::token(&mut cursor)
        && token.tok != Tok::End
    {
        tokens.push(token);
    }
    let has_path = tokens.iter().filter_map(text).any(|text| {
        let root = text.split_once('.');
        root.is_some_and(|(root, _)| root.eq_ignore_ascii_case(variable))
    });
    for (at, token) in tokens.iter().enumerate() {
        let (before, after) = (&tokens[..at], &tokens[at + 1..]);
        if token.tok != Tok::Name || !is_variable(before, after) {
            continue;
        }
        found.extend(match token.span.of(code) {
            "$env" => Some(Read::of_all(false)),
            "lookup" => lookup(before, after, variable, has_path),
            name => (name == variable).then(|| Read {
                path: members(code, after),
                is_certain: true,
            }),
        });
    }
    found
}

impl Read {
    fn of_all(is_certain: bool) -> Self {
        let path = Vec::new();
        Self { path, is_certain }
    }
}

/// Whether the name between these tokens is neither a member nor a key in a map.
fn is_variable(before: &[Token], after: &[Token]) -> bool {
    let Some(last) = before.last() else {
        return true;
    };
    let is_key = (last.opens(b'{') || last.is(Operator::Comma))
        && after.first().is_some_and(|next| next.is(Operator::Colon));
    !(is_key || is_dot(last))
}

/// The path in a chain of members such as `.a?.b["c"]`, up to a method or a computed name.
fn members(code: &str, mut rest: &[Token]) -> Vec<String> {
    let mut path = Vec::new();
    loop {
        let name;
        (name, rest) = match rest {
            [dot, open, ..] if is_dot(dot) && open.opens(b'[') => (None, &rest[1..]),
            [dot, word, after @ ..] if is_dot(dot) => (Some(word.span.of(code)), after),
            [open, key, close, after @ ..]
                if open.opens(b'[') && text(key).is_some() && close.opens(b']') =>
            {
                (text(key), after)
            }
            _ => return path,
        };
        if rest.first().is_some_and(|next| next.opens(b'(')) {
            return path;
        }
        path.extend(name.map(String::from));
    }
}

/// The read of a call of `lookup`, up to the first part of its path that is not a plain name.
/// `has_path` says that some string of the expression is a path in the variable.
fn lookup(before: &[Token], after: &[Token], variable: &str, has_path: bool) -> Option<Read> {
    let is_operator = |token: &Token| matches!(token.tok, Tok::Operator(Operator::Binary(_)));
    let (argument, next) = match before {
        [earlier @ .., key, pipe] if pipe.is(Operator::Pipe) => {
            if text(key).is_none() || earlier.last().is_some_and(is_operator) {
                return has_path.then(|| Read::of_all(true));
            }
            (Some(key), None)
        }
        _ => (after.get(1), after.get(2)),
    };
    let Some(path) = argument.and_then(text) else {
        return Some(Read::of_all(has_path));
    };
    let mut names: Vec<&str> = path.split(['.', '|']).collect_small();
    if next.is_some_and(|next| next.is(Operator::Binary(Binary::Add))) {
        names.pop();
    }
    let is_plain = |name: &&str| {
        !name.is_empty() && name.chars().all(|letter| is_word(letter) || letter == '-')
    };
    let mut names = names.into_iter().take_while(is_plain);
    match names.next() {
        Some(root) => root.eq_ignore_ascii_case(variable).then(|| Read {
            path: names.map(String::from).collect_small(),
            is_certain: true,
        }),
        None => Some(Read::of_all(false)),
    }
}

fn is_dot(token: &Token) -> bool {
    token.is(Operator::Dot) || token.is(Operator::QuestionDot)
}

fn text(token: &Token) -> Option<&str> {
    match &token.tok {
        Tok::Text(text) => Some(text),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The paths, with `*` for the whole variable and `?` for an uncertain read.
    fn found(code: &str) -> String {
        let shown = |read: Read| match (read.path.is_empty(), read.is_certain) {
            (true, true) => "*".into(),
            (true, false) => "?".into(),
            (false, _) => read.path.join("."),
        };
        let all: Vec<String> = reads(code, "Data").into_iter().map(shown).collect();
        all.join(" ")
    }

    #[test]
    fn a_path_ends_at_a_method_or_a_computed_name() {
        assert_eq!(found("Data.a?.['b'].in + Data.c.Hours()"), "a.b.in c");
        assert_eq!(found("Data.a[Data.b].c + Data['x' + y]"), "a b *");
        assert_eq!(found("lookup('data.a.b' + x) + lookup('data.c.#')"), "a c");
    }

    #[test]
    fn members_keys_strings_and_comments_are_not_reads() {
        assert_eq!(found("{Data: x.Data, b: 'Data.a'} /* Data.b */"), "");
        assert_eq!(found("lookup('facts.a', 'data.b') // Data.c"), "");
    }

    #[test]
    fn a_computed_lookup_is_certain_beside_a_path_of_the_variable() {
        assert_eq!(found("lookup(x) + $env"), "? ?");
        assert_eq!(found("lookup(x ? 'data.a' : 'data.b')"), "*");
        assert_eq!(found("'data.' + 'a' | lookup()"), "*");
    }
}
