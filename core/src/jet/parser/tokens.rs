//! The parser's position in the tokens, its table of names, and its errors.

use alloc::format;

use crate::error::{Error, JetFault, Kind, Result};
use crate::jet::ast::{Id, Name};
use crate::jet::lexer::{Flaw, Token, TokenKind};
use crate::jet::slips::Braces;
use crate::span::{Source, Span};
use crate::text::brief;
use crate::value::NameMap;

/// Maximum depth of nested actions and expressions.
const DEPTH: usize = 50;

pub(super) struct Parser<'a> {
    pub(super) source: &'a Source,
    tokens: &'a [Token],
    /// The index of the next token.
    pub(super) at: usize,
    pub(super) names: NameMap<Id>,
    pub(super) depth: usize,
    pub(super) braces: Braces,
}

impl<'a> Parser<'a> {
    pub(super) fn new(source: &'a Source, tokens: &'a [Token]) -> Self {
        let mut names = NameMap::default();
        names.insert(".".into(), Id::DOT);
        Self {
            source,
            tokens,
            at: 0,
            names,
            depth: 0,
            braces: Braces::default(),
        }
    }

    pub(super) fn fault(&self, span: Span, fault: JetFault) -> Error {
        Error::new(Kind::Jet(fault)).at(self.source.at(span))
    }

    /// The token with this index. The last token, `End` or `Invalid`, repeats for ever.
    pub(super) fn token(&self, at: usize) -> Token {
        self.tokens[at.min(self.tokens.len() - 1)]
    }

    pub(super) fn peek(&self) -> Token {
        self.token(self.at)
    }

    pub(super) fn previous(&self) -> Token {
        self.token(self.at.saturating_sub(1))
    }

    pub(super) fn since(&self, start: usize) -> &[Token] {
        self.tokens.get(start..self.at).unwrap_or_default()
    }

    pub(super) fn next(&mut self) -> Token {
        self.at += 1;
        self.previous()
    }

    pub(super) fn eat(&mut self, kind: TokenKind) -> bool {
        let found = self.peek().kind == kind;
        self.at += usize::from(found);
        found
    }

    pub(super) fn expect(&mut self, kind: TokenKind, wanted: &'static str) -> Result<Span> {
        match self.next() {
            token if token.kind == kind => Ok(token.span),
            token => Err(self.unexpected(token, wanted)),
        }
    }

    pub(super) fn text(&self, span: Span) -> &'a str {
        span.of(self.source.text())
    }

    pub(super) fn name(&mut self, span: Span) -> Name {
        let text = self.text(span);
        if let Some((text, id)) = self.names.get_full(text) {
            return Name {
                id: *id,
                text: text.clone(),
            };
        }
        // The cast cannot overflow, since a template is far smaller than 2^32 bytes.
        let name = Name {
            id: Id(self.names.len() as u32),
            text: text.into(),
        };
        self.names.insert(name.text.clone(), name.id);
        name
    }

    pub(super) fn unexpected(&self, token: Token, wanted: &'static str) -> Error {
        let text = brief(self.text(token.span));
        let found = format!("`{text}`");
        let fault = match token.kind {
            TokenKind::Invalid(Flaw::UnclosedAction) => JetFault::UnclosedAction,
            TokenKind::Invalid(Flaw::UnclosedComment) => JetFault::UnclosedComment,
            TokenKind::Invalid(Flaw::UnclosedQuote) => {
                JetFault::BadString(match text.chars().next() {
                    Some('`') => "closing ` is missing",
                    Some('\'') => "closing ' is missing",
                    _ => "closing quote is missing",
                })
            }
            TokenKind::Invalid(Flaw::BadNumber) => JetFault::BadNumber(text),
            TokenKind::Invalid(Flaw::BadCharacter) => {
                let character = self.text(token.span).chars().next().unwrap_or_default();
                JetFault::UnexpectedToken(
                    format!("{character:?}"),
                    "an operator or the end of the action",
                )
            }
            TokenKind::Keyword(word @ ("import" | "extends")) => JetFault::NotAtStart(word),
            TokenKind::Keyword(_) | TokenKind::Operator("&&" | "||" | "!") => {
                JetFault::UnexpectedKeyword(found, wanted)
            }
            _ => JetFault::UnexpectedToken(found, wanted),
        };
        self.fault(token.span, fault)
    }

    /// Enters a nested construct. After an error [`Parser::leave`] need not be called.
    pub(super) fn enter(&mut self) -> Result<()> {
        self.depth += 1;
        if self.depth > DEPTH {
            let span = self.peek().span;
            return Err(
                Error::limit(format!("the template is nested deeper than {DEPTH} levels"))
                    .at(self.source.at(span)),
            );
        }
        Ok(())
    }

    pub(super) fn leave(&mut self) {
        self.depth -= 1;
    }
}
