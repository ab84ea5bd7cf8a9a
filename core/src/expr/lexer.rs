//! Splits an expression into tokens. White space and comments separate them.
//!
//! ```text
//! comment = "//" … end of line | "/*" … "*/"
//! word    = (letter | digit | "_" | "$")+     a `keyword`, or else a name
//! number  = "."? digit …                      see `scan::number`; no word may follow directly
//! quoted  = '"' … '"' | "'" … "'"             on one line, with escapes; CR stands for LF
//! text    = quoted | ("`" … "`")+             two backquotes in a row stand for one
//! bytes   = ("b" | "B") quoted                `\xff` is one byte, and there is no `\u`
//! mark    = bracket | the longest `symbol`
//! ```
//!
//! A word directly after `#` is always a name, as in `#in` or `#1`.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::error::expr::ExprFault;
use crate::span::Span;
use crate::text::cursor::Cursor;
use crate::text::literal::{self, Escapes, Numbers};
use crate::text::scan;
use crate::value::Text;

use super::ast::Binary;

/// The kinds of tokens.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Tok {
    /// The end of the text. Its span is the last character, so that a message can show it.
    End,
    /// A name. Its text is that of the span.
    Name,
    /// A number. Its text is that of the span.
    Number,
    /// A string, with its escapes decoded.
    Text(Text),
    /// A string of bytes, with its escapes decoded.
    Bytes(Arc<[u8]>),
    /// `(`, `)`, `[`, `]`, `{`, `}`
    Bracket(u8),
    /// An operator or a keyword.
    Operator(Operator),
}

/// Operators and keywords.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    Binary(Binary),
    Not,
    Let,
    If,
    Else,
    Pipe,
    Colon,
    Scope,
    Comma,
    Semicolon,
    Bang,
    Equal,
    Question,
    QuestionDot,
    Dot,
    Pointer,
    /// A symbol that the grammar allows nowhere.
    Odd,
}

/// A token and its position.
#[derive(Clone, Debug)]
pub(super) struct Token {
    pub(super) tok: Tok,
    pub(super) span: Span,
}

impl Token {
    pub(super) fn is(&self, operator: Operator) -> bool {
        matches!(self.tok, Tok::Operator(found) if found == operator)
    }

    pub(super) fn opens(&self, bracket: u8) -> bool {
        matches!(self.tok, Tok::Bracket(found) if found == bracket)
    }
}

/// An error and its position. It is boxed because it is returned through all levels of the parser.
pub(super) type Fault = Box<(ExprFault, Span)>;

#[cold]
pub(super) fn fault_at(fault: ExprFault, span: Span) -> Fault {
    Box::new((fault, span))
}

/// Takes the next token.
pub(super) fn token(cursor: &mut Cursor<'_>) -> Result<Token, Fault> {
    skip_blank(cursor)?;
    let start = cursor.at();
    let (before, rest) = cursor.text().as_bytes().split_at(start);
    let is_pointer = matches!(before, [.., b'#']);
    let tok = match rest {
        [] => {
            let (tok, span) = (Tok::End, last_character(cursor));
            return Ok(Token { tok, span });
        }
        [bracket @ (b'(' | b')' | b'[' | b']' | b'{' | b'}'), ..] => {
            cursor.seek(start + 1);
            Tok::Bracket(*bracket)
        }
        [b'"' | b'\'', ..] => Tok::Text(text(cursor)?),
        [b'`', ..] => Tok::Text(raw_text(cursor)?),
        _ if is_pointer && eat_word(cursor) => Tok::Name,
        [b'b' | b'B', b'"' | b'\'', ..] => {
            cursor.bump();
            let body = quoted(cursor)?;
            Tok::Bytes(unescape(cursor, body, BYTE_ESCAPES)?.into())
        }
        [b'0'..=b'9', ..] | [b'.', b'0'..=b'9', ..] => number(cursor)?,
        _ if eat_word(cursor) => keyword(cursor.since(start)).map_or(Tok::Name, Tok::Operator),
        _ => Tok::Operator(longest_symbol(cursor, rest)?),
    };
    let span = cursor.span(start);
    Ok(Token { tok, span })
}

fn keyword(word: &str) -> Option<Operator> {
    Some(match word.as_bytes() {
        b"and" => Operator::Binary(Binary::And),
        b"contains" => Operator::Binary(Binary::Contains),
        b"else" => Operator::Else,
        b"endsWith" => Operator::Binary(Binary::EndsWith),
        b"if" => Operator::If,
        b"in" => Operator::Binary(Binary::In),
        b"let" => Operator::Let,
        b"matches" => Operator::Binary(Binary::Matches),
        b"not" => Operator::Not,
        b"or" => Operator::Binary(Binary::Or),
        b"startsWith" => Operator::Binary(Binary::StartsWith),
        _ => return None,
    })
}

/// A `match` is several times faster than the search of [`scan::symbol`].
fn symbol(spelling: &[u8]) -> Option<Operator> {
    Some(match spelling {
        b"!" => Operator::Bang,
        b"!=" => Operator::Binary(Binary::NotEqual),
        b"#" => Operator::Pointer,
        b"%" => Operator::Binary(Binary::Modulo),
        b"##" | b"&" => Operator::Odd,
        b"&&" => Operator::Binary(Binary::AndAnd),
        b"*" => Operator::Binary(Binary::Multiply),
        b"**" => Operator::Binary(Binary::Power),
        b"+" => Operator::Binary(Binary::Add),
        b"," => Operator::Comma,
        b"-" => Operator::Binary(Binary::Subtract),
        b"." => Operator::Dot,
        b".." => Operator::Binary(Binary::Range),
        b"/" => Operator::Binary(Binary::Divide),
        b":" => Operator::Colon,
        b"::" => Operator::Scope,
        b";" => Operator::Semicolon,
        b"<" => Operator::Binary(Binary::Less),
        b"<=" => Operator::Binary(Binary::LessEqual),
        b"=" => Operator::Equal,
        b"==" => Operator::Binary(Binary::Equal),
        b">" => Operator::Binary(Binary::More),
        b">=" => Operator::Binary(Binary::MoreEqual),
        b"?" => Operator::Question,
        b"?." => Operator::QuestionDot,
        b"??" => Operator::Binary(Binary::Coalesce),
        b"^" => Operator::Binary(Binary::Caret),
        b"|" => Operator::Pipe,
        b"||" => Operator::Binary(Binary::OrOr),
        _ => return None,
    })
}

/// Whether a character can be a part of a name.
pub(super) fn is_word(next: char) -> bool {
    scan::is_word(next) || next == '$'
}

/// Takes a word if one is next.
fn eat_word(cursor: &mut Cursor<'_>) -> bool {
    let (start, bytes) = (cursor.at(), cursor.text().as_bytes());
    // Most words are ASCII, which needs no decoding.
    let mut end = start;
    while let Some(b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'_' | b'$') = bytes.get(end) {
        end += 1;
    }
    cursor.seek(end);
    if let Some(0x80..) = cursor.peek_byte() {
        cursor.take_while(is_word);
    }
    cursor.at() > start
}

fn longest_symbol(cursor: &mut Cursor<'_>, rest: &[u8]) -> Result<Operator, Fault> {
    for length in [2, 1] {
        if let Some(operator) = rest.get(..length).and_then(symbol) {
            cursor.seek(cursor.at() + length);
            return Ok(operator);
        }
    }
    let fault = ExprFault::BadCharacter(cursor.bump().unwrap_or_default());
    Err(fault_at(fault, last_character(cursor)))
}

fn skip_blank(cursor: &mut Cursor<'_>) -> Result<(), Fault> {
    loop {
        match cursor.peek_byte() {
            Some(b' ' | b'\t'..=b'\r') => cursor.seek(cursor.at() + 1),
            Some(0x80..) if cursor.eat_if(char::is_whitespace).is_some() => {}
            Some(b'/') if cursor.eat_str("//") => _ = cursor.take_while(|next| next != '\n'),
            Some(b'/') if cursor.eat_str("/*") => {
                cursor.take_until("*/");
                if !cursor.eat_str("*/") {
                    let end = Span::point(cursor.text().len());
                    return Err(fault_at(ExprFault::UnclosedComment, end));
                }
            }
            _ => return Ok(()),
        }
    }
}

/// The span of the character before the cursor.
fn last_character(cursor: &Cursor<'_>) -> Span {
    let last = cursor.since(0).char_indices().next_back();
    cursor.span(last.map_or(0, |(at, _)| at))
}

/// Takes a number without converting it, since the key of a map keeps its spelling.
fn number(cursor: &mut Cursor<'_>) -> Result<Tok, Fault> {
    let start = cursor.at();
    cursor.eat('.');
    scan::number(cursor, &Numbers::EXPR);
    if cursor.eat_if(is_word).is_none() {
        return Ok(Tok::Number);
    }
    let fault = ExprFault::BadNumber(cursor.since(start).into());
    Err(fault_at(fault, last_character(cursor)))
}

fn quoted<'a>(cursor: &mut Cursor<'a>) -> Result<&'a str, Fault> {
    scan::quoted(cursor).ok_or_else(|| fault_at(ExprFault::Unterminated, Span::point(cursor.at())))
}

fn text(cursor: &mut Cursor<'_>) -> Result<Text, Fault> {
    let body = quoted(cursor)?;
    if !body.bytes().any(|byte| matches!(byte, b'\\' | b'\r')) {
        return Ok(body.into());
    }
    let bytes = unescape(cursor, body, TEXT_ESCAPES)?;
    Ok(String::from_utf8_lossy(&bytes).as_ref().into())
}

fn raw_text(cursor: &mut Cursor<'_>) -> Result<Text, Fault> {
    let mut text = String::from(quoted(cursor)?);
    while cursor.peek() == Some('`') {
        text.push('`');
        text.push_str(quoted(cursor)?);
    }
    Ok(text.into())
}

/// Decodes the `body` of the quoted text that ends at `cursor`. Only its own quote can be escaped.
fn unescape(cursor: &Cursor<'_>, body: &str, mut escapes: Escapes) -> Result<Vec<u8>, Fault> {
    if cursor.since(0).ends_with('\'') {
        escapes.literal = "'";
    }
    literal::unescape(&body.replace('\r', "\n"), &escapes).map_err(|fault| {
        let after_backslash = cursor.at() - body.len() + fault.at;
        fault_at(ExprFault::BadEscape, Span::point(after_backslash))
    })
}

const TEXT_ESCAPES: Escapes = Escapes {
    numbers_are_characters: true,
    braces: true,
    surrogates: true,
    ..Escapes::GO
};

const BYTE_ESCAPES: Escapes = Escapes {
    unicode: false,
    ..Escapes::GO
};
