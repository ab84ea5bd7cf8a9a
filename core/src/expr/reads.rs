//! Finds the paths of a variable that an expression names, without compiling it.
//!
//! The search uses the tokens of the lexer, so strings, comments and white space count as they do in
//! an evaluation.

use alloc::string::String;
use alloc::vec::Vec;

use super::ast::Binary;
use super::lexer::{self, Operator, Tok, Token};
use crate::text::cursor::Cursor;
use crate::text::scan::is_word;

/// A read of the value at a path. The empty path is the whole variable.
pub(crate) struct Read {
    pub(crate) path: Vec<String>,
    pub(crate) certainty: Certainty,
}

/// Whether the variable is read at all.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Certainty {
    Certain,
    /// `$env` and a computed `lookup` may read another variable.
    Possible,
    /// A `lookup` with a written text beside its computed path. Right manifests read facts in this
    /// way, so it gets no warning.
    Unlikely,
}

/// Whether code compares a `variable` with single values, as in `value in ["a", "b"]`.
pub(crate) fn is_compared_with_scalar(code: &str, variable: &str) -> bool {
    tokens(code).windows(3).any(|three| {
        let [left, operator, right] = [0, 1, 2].map(|at| three[at].span.of(code));
        let is_scalar = |text| !["[", "]", "{", "}", "nil"].contains(&text);
        match operator {
            "in" | "not" => left == variable,
            "==" | "!=" => {
                (left == variable && is_scalar(right)) || (right == variable && is_scalar(left))
            }
            _ => false,
        }
    })
}

/// The tokens before the first invalid one.
fn tokens(code: &str) -> Vec<Token> {
    let (mut cursor, mut tokens) = (Cursor::new(code), Vec::new());
    while let Ok(token) = lexer::token(&mut cursor)
        && token.tok != Tok::End
    {
        tokens.push(token);
    }
    tokens
}

/// The reads of a `variable` such as `Data`, also through `lookup`. The search ends at an invalid
/// token.
pub(crate) fn reads(code: &str, variable: &str) -> Vec<Read> {
    let (tokens, mut found) = (tokens(code), Vec::new());
    for (at, token) in tokens.iter().enumerate() {
        let (before, after) = (&tokens[..at], &tokens[at + 1..]);
        if token.tok != Tok::Name || !is_variable(before, after) {
            continue;
        }
        match token.span.of(code) {
            "$env" => found.push(Read::of_all(Certainty::Possible)),
            "lookup" => lookup(before, after, variable, &mut found),
            name if name == variable => found.push(Read {
                path: members(code, after),
                certainty: Certainty::Certain,
            }),
            _ => {}
        }
    }
    found
}

impl Read {
    fn of_all(certainty: Certainty) -> Self {
        let path = Vec::new();
        Self { path, certainty }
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

/// Adds the reads of the call of `lookup` between these tokens.
fn lookup(before: &[Token], after: &[Token], variable: &str, found: &mut Vec<Read>) {
    let arguments = after.get(1..).unwrap_or_default();
    let first = &arguments[..operand_length(&mut arguments.iter(), b"([{")];
    let first_text = first.first().and_then(text);
    // The tokens that give the path, and the written text among them.
    let (path, literal, is_piped) = match before {
        [earlier @ .., pipe] if pipe.is(Operator::Pipe) => {
            let length = operand_length(&mut earlier.iter().rev(), b")]}");
            let path = &earlier[earlier.len() - length..];
            (path, path.last().and_then(text), true)
        }
        _ => (first, first_text, false),
    };
    let is_joined = path
        .iter()
        .any(|token| token.is(Operator::Binary(Binary::Add)));
    if let Some(literal) = literal {
        let next = path.get(1).filter(|_| !is_piped);
        found.extend(written(literal, next, variable));
    }
    found.extend(match literal {
        Some(_) if is_joined => is_piped.then(|| computed(path, variable, Certainty::Unlikely)),
        Some(_) => (path.len() > 1).then(|| Read::of_all(Certainty::Unlikely)),
        // After a pipe, the first argument is the default.
        None if first_text.is_some() => Some(computed(path, variable, Certainty::Unlikely)),
        // A single name may come from a `let`.
        None if path.len() == 1 => {
            let end = before
                .iter()
                .rposition(|token| token.is(Operator::Semicolon));
            Some(computed(
                &before[..end.unwrap_or(0)],
                variable,
                Certainty::Possible,
            ))
        }
        None => Some(computed(path, variable, Certainty::Possible)),
    });
}

/// The read of a computed path. It is certain if a text among the tokens is a path in the variable.
fn computed(tokens: &[Token], variable: &str, otherwise: Certainty) -> Read {
    let mut roots = tokens
        .iter()
        .filter_map(|token| text(token)?.split_once('.'));
    let has_path = roots.any(|(root, _)| root.eq_ignore_ascii_case(variable));
    Read::of_all(if has_path {
        Certainty::Certain
    } else {
        otherwise
    })
}

/// The number of tokens up to a separator, or to a bracket that they have not opened. `opening` has
/// the brackets that open in the direction of `tokens`.
fn operand_length(tokens: &mut dyn Iterator<Item = &Token>, opening: &[u8]) -> usize {
    let mut depth = 0_usize;
    let is_inside = |token: &&Token| match token.tok {
        Tok::Bracket(bracket) if opening.contains(&bracket) => {
            depth += 1;
            true
        }
        Tok::Bracket(_) => depth.checked_sub(1).map(|outer| depth = outer).is_some(),
        _ => depth > 0 || !(token.is(Operator::Comma) || token.is(Operator::Semicolon)),
    };
    tokens.take_while(is_inside).count()
}

/// The read of a written path, up to its first part that is not a plain name. `next` is the token
/// after the path.
fn written(path: &str, next: Option<&Token>, variable: &str) -> Option<Read> {
    let mut names: Vec<&str> = path.split(['.', '|']).collect();
    if next.is_some_and(|next| next.is(Operator::Binary(Binary::Add))) {
        names.pop();
    }
    let is_plain = |name: &&str| {
        !name.is_empty() && name.chars().all(|letter| is_word(letter) || letter == '-')
    };
    let is_variable = |root: &str| {
        let root = if root == "env" { "environ" } else { root };
        root.eq_ignore_ascii_case(variable)
    };
    let mut names = names.into_iter().take_while(is_plain);
    match names.next() {
        Some(root) => is_variable(root).then(|| Read {
            path: names.map(String::from).collect(),
            certainty: Certainty::Certain,
        }),
        None => Some(Read::of_all(Certainty::Possible)),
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

    /// The paths, with `*` for the whole variable, `?` for a possible read and `~` for an unlikely one.
    fn found(code: &str) -> String {
        let shown = |read: Read| match (read.path.is_empty(), read.certainty) {
            (true, Certainty::Certain) => "*".into(),
            (true, Certainty::Possible) => "?".into(),
            (true, Certainty::Unlikely) => "~".into(),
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
        assert_eq!(found("let k = 'data.' + x; lookup(k)"), "*");
    }

    #[test]
    fn a_text_outside_of_the_path_is_no_evidence() {
        assert_eq!(found("lookup(f(x, y), 'data.example.org')"), "?");
        assert_eq!(found("'Data.txt' + lookup(x) + 'data.img'"), "?");
        assert_eq!(found("'data.org/' + ('facts.' + 'os' | lookup())"), "~");
        assert_eq!(found("let n = 'data.org'; lookup(x ? y : z, n)"), "?");
    }

    #[test]
    fn a_piped_path_that_is_computed_may_read_anything() {
        assert_eq!(found("x | lookup()"), "?");
        assert_eq!(found("x | lookup('none')"), "~");
        assert_eq!(found("x ?? 'data.a' | lookup()"), "a ~");
        assert_eq!(found("x + '.a' | lookup('none')"), "? ~");
        assert_eq!(found("lookup('data.KEY' | replace('KEY', x))"), "KEY ~");
    }
}
