//! Splits a jet template into tokens. [`Markup`] finds the text, the comments and the delimiters.
//! An action has these tokens, with optional white space between them:
//!
//! ```text
//! NAME    = word | "."          unless the word is in `WORDS`
//! FIELD   = "." word
//! NUMBER  = sign? number        see `scan::number`
//! QUOTED  = '"' … '"'      RAW = "`" … "`"      CHARACTER = "'" … "'"
//! symbol  = a row of `SYMBOLS`
//! ```
//!
//! Three rules concern tokens that touch:
//!
//! - A sign before a digit belongs to the number, unless it touches a name, a field, another sign,
//!   or a literal other than `nil` on its left. So `n-1` subtracts, but `n -1` and `(n)-1` do not.
//! - No word may follow a number, and no number a single `&`.
//! - Only a symbol, a `.` or the right delimiter may follow a name, a keyword or a field.

use alloc::format;
use alloc::vec::Vec;

use super::Delimiters;
use crate::error::{Error, Result};
use crate::span::{Source, Span};
use crate::text::cursor::Cursor;
use crate::text::literal::Numbers;
use crate::text::scan::markup::{Boundary, Dialect, Markup};
use crate::text::scan::{self, is_space};

/// A token and its position.
#[derive(Debug, Clone, Copy)]
pub(super) struct Token {
    pub(super) kind: TokenKind,
    pub(super) span: Span,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum TokenKind {
    Text,
    LeftDelimiter,
    RightDelimiter,
    Bool(bool),
    Character,
    Number,
    /// A string in double quotes. The span includes them.
    Quoted,
    /// A string in back quotes.
    Raw,
    /// `.name`
    Field,
    /// A name, or a lone `.`.
    Identifier,
    Underscore,
    Keyword(&'static str),
    Operator(&'static str),
    /// An ASCII character that the grammar does not use.
    Punctuation,
    End,
    /// Text that is not a token. It is reported if the parser finds no earlier error.
    Invalid(Flaw),
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Flaw {
    UnclosedAction,
    UnclosedComment,
    UnclosedQuote,
    BadNumber,
    BadCharacter,
}

#[rustfmt::skip]
const WORDS: &[(&str, TokenKind)] = &[
    ("_", TokenKind::Underscore),
    ("true", TokenKind::Bool(true)), ("false", TokenKind::Bool(false)),
    keyword("and"), keyword("block"), keyword("catch"), keyword("content"), keyword("else"),
    keyword("end"), keyword("extends"), keyword("if"), keyword("import"), keyword("include"),
    keyword("msg"), keyword("nil"), keyword("not"), keyword("or"), keyword("range"),
    keyword("return"), keyword("trans"), keyword("try"), keyword("yield"),
];

#[rustfmt::skip]
const SYMBOLS: &[(&str, TokenKind)] = &[
    symbol("("), symbol(")"), symbol("["), symbol("]"), symbol(","), symbol(";"), symbol("|"),
    symbol("="), symbol(":="), symbol("?"), symbol(":"), symbol("??"),
    symbol("+"), symbol("-"), symbol("*"), symbol("/"), symbol("%"),
    symbol("=="), symbol("!="), symbol("<"), symbol("<="), symbol(">"), symbol(">="),
    symbol("!"), symbol("&&"), symbol("||"),
];

const fn keyword(text: &'static str) -> (&'static str, TokenKind) {
    (text, TokenKind::Keyword(text))
}

const fn symbol(text: &'static str) -> (&'static str, TokenKind) {
    (text, TokenKind::Operator(text))
}

/// Maximum number of tokens and gaps between them: enough for about 16,000 actions.
const TOKENS: usize = 80_000;

/// All tokens of a template. The last one is `End` or `Invalid`.
pub(super) fn lex(source: &Source, delimiters: &Delimiters) -> Result<Vec<Token>> {
    let (left, right) = delimiters.pair();
    let mut markup = Markup::new(source.text(), left, right, Dialect::Jet);
    let mut cursor = Cursor::new(source.text());
    let (mut tokens, mut gaps) = (Vec::<Token>::new(), 0);
    while tokens.len() + gaps <= TOKENS {
        let (last, start) = (tokens.last().copied(), cursor.at());
        let mut push = |kind, span| tokens.push(Token { kind, span });
        match last.map(|token| token.kind) {
            Some(TokenKind::End | TokenKind::Invalid(_)) => return Ok(tokens),
            None | Some(TokenKind::Text | TokenKind::RightDelimiter) => {
                let (text, boundary) = markup.text(&mut cursor);
                if text.start < text.end {
                    push(TokenKind::Text, text);
                }
                match boundary {
                    Boundary::Comment => {}
                    Boundary::Action(span) => push(TokenKind::LeftDelimiter, span),
                    Boundary::End => push(TokenKind::End, Span::point(cursor.at())),
                    Boundary::UnclosedComment(span) | Boundary::CommentInAction(span) => {
                        push(TokenKind::Invalid(Flaw::UnclosedComment), span);
                    }
                }
            }
            Some(_) => match markup.close(&mut cursor) {
                Some(span) => push(TokenKind::RightDelimiter, span),
                None if markup.spaces(&mut cursor) => gaps += 1,
                None => {
                    let touching = last.filter(|token| token.span.end as usize == start);
                    let kind = classify(&mut cursor, touching);
                    let span = cursor.span(start);
                    tokens.push(separated(Token { kind, span }, cursor, right));
                }
            },
        }
    }
    let text = format!("the actions of the template have more than {TOKENS} words and operators");
    Err(Error::limit(text).at(source.at(Span::point(cursor.at()))))
}

/// Takes a token of an action. `touching` is the token before it, if there is no gap.
fn classify(cursor: &mut Cursor<'_>, touching: Option<Token>) -> TokenKind {
    let number = |cursor: &mut Cursor<'_>| {
        scan::number(cursor, &Numbers::JET);
        match scan::word(cursor) {
            "" => TokenKind::Number,
            _ => TokenKind::Invalid(Flaw::BadNumber),
        }
    };
    let quoted = |cursor: &mut Cursor<'_>, kind| {
        scan::quoted(cursor).map_or(TokenKind::Invalid(Flaw::UnclosedQuote), |_| kind)
    };
    match cursor.rest().as_bytes() {
        [] => TokenKind::Invalid(Flaw::UnclosedAction),
        [b'"', ..] => quoted(cursor, TokenKind::Quoted),
        [b'`', ..] => quoted(cursor, TokenKind::Raw),
        [b'\'', ..] => quoted(cursor, TokenKind::Character),
        [b'+' | b'-', b'0'..=b'9', ..] if !touching.is_some_and(detaches_sign) => number(cursor),
        [b'&', b'0'..=b'9', ..] if cursor.eat('&') => TokenKind::Invalid(Flaw::BadNumber),
        _ if scan::starts_number(cursor.rest()) => number(cursor),
        _ => match (cursor.eat('.'), scan::word(cursor)) {
            (true, "") => TokenKind::Identifier,
            (true, _) => TokenKind::Field,
            (false, "") => scan::symbol(cursor, SYMBOLS).unwrap_or_else(|| match cursor.bump() {
                Some('!'..='~') => TokenKind::Punctuation,
                _ => TokenKind::Invalid(Flaw::BadCharacter),
            }),
            (false, word) => scan::keyword(word, WORDS).unwrap_or(TokenKind::Identifier),
        },
    }
}

/// Whether a sign directly after `token` is an operator.
fn detaches_sign(token: Token) -> bool {
    use TokenKind::{Bool, Character, Field, Identifier, Number, Operator, Quoted, Raw};
    matches!(
        token.kind,
        Identifier | Field | Operator("+" | "-") | Bool(_) | Character | Number | Quoted | Raw
    )
}

/// Returns `token`, or the character at `after` as a flaw if it must not touch the token.
fn separated(token: Token, mut after: Cursor<'_>, right: &str) -> Token {
    use TokenKind::{Bool, Field, Identifier, Keyword};
    let may_follow = |next| {
        let mut symbols = SYMBOLS.iter().map(|(symbol, _)| *symbol).chain([right]);
        is_space(next) || next == '.' || symbols.any(|symbol| symbol.starts_with(next))
    };
    match token.kind {
        Identifier | Field | Keyword(_) | Bool(_) if !after.bump().is_none_or(may_follow) => {
            Token {
                kind: TokenKind::Invalid(Flaw::BadCharacter),
                span: after.span(token.span.end as usize),
            }
        }
        _ => token,
    }
}
