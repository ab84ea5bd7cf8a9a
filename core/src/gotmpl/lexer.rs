//! Splits a Go template into tokens. [`Markup`] finds the actions, which consist of:
//!
//! ```text
//! number = NUMBER NUMBER?           the second has a sign, as in 1+2i
//! name   = ("." | "$") WORD? | WORD
//! quoted = "…" | `…` | '…'
//! symbol = ":=" | "=" | "," | "|" | "(" | ")"
//! ```
//!
//! A word must not touch the number before it. A name must be followed by white space, the right
//! delimiter or one of `.,:|()`, so `$x=1` is an error.
//!
//! Errors are emitted as tokens instead of being returned, so that the parser can report an earlier
//! error of its own first.

use alloc::format;

use super::constant;
use crate::error::GotmplFault as Fault;
use crate::span::Span;
use crate::text::cursor::Cursor;
use crate::text::literal::Numbers;
use crate::text::scan;
use crate::text::scan::markup::{Boundary, Dialect, Markup};

/// The kinds of tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token {
    /// The text between actions, trimmed.
    Text,
    LeftDelimiter,
    RightDelimiter,
    Bool(bool),
    Character,
    Number,
    Quoted,
    Raw,
    Identifier,
    /// `.Name`, the dot included.
    Field,
    /// `$name`, the dollar included.
    Variable,
    Dot,
    Nil,
    Keyword(Keyword),
    Assign,
    Declare,
    Pipe,
    LeftParen,
    RightParen,
    Comma,
    /// A character without a meaning.
    Other,
    End,
    Error,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Keyword {
    Block,
    Break,
    Continue,
    Define,
    Else,
    End,
    If,
    Range,
    Template,
    With,
}

/// A token and its position.
#[derive(Clone, Copy, Debug)]
pub(super) struct Lexeme {
    pub(super) token: Token,
    pub(super) span: Span,
    /// Whether white space separates the token from the previous token of its action.
    pub(super) spaced: bool,
}

/// Reads the tokens of a template one by one.
pub(super) struct Lexer<'t> {
    cursor: Cursor<'t>,
    markup: Markup<'t>,
    mode: Mode,
    /// Where the last token of an action starts, including a trim mark.
    pub(super) start: usize,
    /// Whether `break` and `continue` are keywords. They are names if the caller provides functions
    /// with these names.
    loop_keywords: (bool, bool),
    fault: Option<Fault>,
    /// The number of tokens so far. White space between two tokens counts as one.
    count: usize,
    /// The position of the first token above the limit.
    exceeded: Option<Span>,
}

/// What the lexer reads next.
#[derive(Clone, Copy)]
enum Mode {
    Text,
    Boundary(Boundary),
    Action,
}

impl<'t> Lexer<'t> {
    pub(super) fn new(
        text: &'t str,
        delimiters: (&'t str, &'t str),
        loop_keywords: (bool, bool),
    ) -> Self {
        let or = |given: &'t str, default| if given.is_empty() { default } else { given };
        let (left, right) = (or(delimiters.0, "{{"), or(delimiters.1, "}}"));
        Self {
            cursor: Cursor::new(text),
            markup: Markup::new(text, left, right, Dialect::Go),
            mode: Mode::Text,
            start: 0,
            loop_keywords,
            fault: None,
            count: 0,
            exceeded: None,
        }
    }

    /// The error of the last [`Token::Error`].
    pub(super) fn take_fault(&mut self) -> Option<Fault> {
        self.fault.take()
    }

    /// The position where the template exceeds [`TOKENS`].
    pub(super) fn exceeded(&self) -> Option<Span> {
        self.exceeded
    }

    pub(super) fn next(&mut self) -> Lexeme {
        let mut lexeme = self.read();
        self.count += 1 + usize::from(lexeme.spaced);
        if self.count > TOKENS {
            self.exceeded.get_or_insert(lexeme.span);
            lexeme.token = Token::End;
        }
        lexeme
    }

    fn read(&mut self) -> Lexeme {
        let mut spaced = false;
        let (token, span) = loop {
            match self.mode {
                Mode::Action => {
                    self.start = self.cursor.at();
                    if let Some(span) = self.markup.close(&mut self.cursor) {
                        self.mode = Mode::Text;
                        break (Token::RightDelimiter, span);
                    }
                    if !self.markup.spaces(&mut self.cursor) {
                        break (self.token(), self.cursor.span(self.start));
                    }
                    spaced = true;
                }
                Mode::Text | Mode::Boundary(Boundary::Comment) => {
                    let (text, boundary) = self.markup.text(&mut self.cursor);
                    self.mode = Mode::Boundary(boundary);
                    if text.start < text.end {
                        break (Token::Text, text);
                    }
                }
                Mode::Boundary(Boundary::Action(span)) => {
                    self.mode = Mode::Action;
                    break (Token::LeftDelimiter, span);
                }
                Mode::Boundary(Boundary::UnclosedComment(span)) => {
                    break (self.fail(Fault::UnclosedComment("unclosed comment")), span);
                }
                Mode::Boundary(Boundary::CommentInAction(span)) => {
                    let why = "a comment must end at the closing delimiter";
                    break (self.fail(Fault::UnclosedComment(why)), span);
                }
                Mode::Boundary(Boundary::End) => break (Token::End, Span::point(self.cursor.at())),
            }
        };
        Lexeme {
            token,
            span,
            spaced,
        }
    }

    /// Reads a token of an action, by the rule that its start selects.
    fn token(&mut self) -> Token {
        let Some(first) = self.cursor.peek() else {
            return self.fail(Fault::UnclosedAction);
        };
        if matches!(first, '+' | '-') || scan::starts_number(self.cursor.rest()) {
            self.number()
        } else if matches!(first, '.' | '$') || scan::is_word(first) {
            self.name()
        } else if let Some(&(_, token, what)) = QUOTES.iter().find(|(quote, ..)| *quote == first) {
            match scan::quoted(&mut self.cursor) {
                Some(_) => token,
                None => self.fail(Fault::UnterminatedLiteral(what)),
            }
        } else if let Some(token) = scan::symbol(&mut self.cursor, SYMBOLS) {
            token
        } else if self.cursor.bump() == Some(':') {
            self.fail(unexpected(": without ="))
        } else {
            Token::Other
        }
    }

    fn number(&mut self) -> Token {
        let start = self.cursor.at();
        let first = scan::number(&mut self.cursor, &Numbers::GO);
        let second = match self.cursor.peek_byte() {
            Some(b'+' | b'-') => scan::number(&mut self.cursor, &Numbers::GO),
            _ => "",
        };
        if first.len().max(second.len()) > NUMBER {
            let why = format!("a number can have at most {NUMBER} characters");
            return self.fail(Fault::BadLiteral(why));
        }
        match scan::word(&mut self.cursor) {
            "" => Token::Number,
            _ => self.fail(constant::bad(self.cursor.since(start))),
        }
    }

    fn name(&mut self) -> Token {
        let sigil = self.cursor.eat_if(|next| matches!(next, '.' | '$'));
        let token = match (sigil, scan::word(&mut self.cursor)) {
            (Some('$'), _) => Token::Variable,
            (Some(_), "") => Token::Dot,
            (Some(_), _) => Token::Field,
            (None, "break") if self.loop_keywords.0 => Token::Keyword(Keyword::Break),
            (None, "continue") if self.loop_keywords.1 => Token::Keyword(Keyword::Continue),
            (None, word) => scan::keyword(word, WORDS).unwrap_or(Token::Identifier),
        };
        match self.cursor.peek() {
            None | Some('.' | ',' | ':' | '|' | '(' | ')') => token,
            Some(next) if scan::is_space(next) => token,
            Some(_) if self.markup.is_right(self.cursor.rest().as_bytes()) => token,
            Some(next) => self.fail(unexpected(&format!("character {next:?}"))),
        }
    }

    /// Ends the template with an error.
    #[cold]
    fn fail(&mut self, fault: Fault) -> Token {
        self.fault = Some(fault);
        self.mode = Mode::Boundary(Boundary::End);
        Token::Error
    }
}

fn unexpected(found: &str) -> Fault {
    Fault::UnexpectedToken {
        found: found.into(),
        context: "an action",
    }
}

/// Maximum number of tokens in a template: enough for about 25,000 actions.
pub(super) const TOKENS: usize = 80_000;

/// The maximum length of a number literal. It is generous because up to 767 digits can affect how a
/// float is rounded.
const NUMBER: usize = 4096;

/// The words that are always reserved.
const WORDS: &[(&str, Token)] = &[
    ("end", Token::Keyword(Keyword::End)),
    ("if", Token::Keyword(Keyword::If)),
    ("else", Token::Keyword(Keyword::Else)),
    ("range", Token::Keyword(Keyword::Range)),
    ("with", Token::Keyword(Keyword::With)),
    ("template", Token::Keyword(Keyword::Template)),
    ("define", Token::Keyword(Keyword::Define)),
    ("block", Token::Keyword(Keyword::Block)),
    ("true", Token::Bool(true)),
    ("false", Token::Bool(false)),
    ("nil", Token::Nil),
];

const SYMBOLS: &[(&str, Token)] = &[
    (":=", Token::Declare),
    ("=", Token::Assign),
    (",", Token::Comma),
    ("|", Token::Pipe),
    ("(", Token::LeftParen),
    (")", Token::RightParen),
];

/// Each quote, with its token and its name in messages.
const QUOTES: &[(char, Token, &str)] = &[
    ('"', Token::Quoted, "quoted text"),
    ('`', Token::Raw, "raw text"),
    ('\'', Token::Character, "character"),
];

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec::Vec;

    fn tokens(text: &str) -> Vec<(Token, &str)> {
        let mut lexer = Lexer::new(text, ("", ""), (true, true));
        let mut found = Vec::new();
        loop {
            let lexeme = lexer.next();
            found.push((lexeme.token, lexeme.span.of(text)));
            if matches!(lexeme.token, Token::End | Token::Error) {
                return found;
            }
        }
    }

    #[test]
    fn trimming_takes_the_space_around_an_action() {
        let found = tokens("a \n{{- .b -}}\n c");
        assert_eq!(found[0], (Token::Text, "a"));
        assert_eq!(found[2], (Token::Field, ".b"));
        assert_eq!(found[4], (Token::Text, "c"));
    }

    #[test]
    fn a_minus_without_space_is_a_sign() {
        assert_eq!(tokens("{{-3}}")[1], (Token::Number, "-3"));
        assert_eq!(tokens("{{1+2i}}")[1], (Token::Number, "1+2i"));
    }

    #[test]
    fn a_comment_fills_its_action() {
        assert_eq!(tokens("a{{/* }} */}}b").len(), 3);
        assert_eq!(tokens("{{/* c */ .x}}")[0].0, Token::Error);
    }
}
