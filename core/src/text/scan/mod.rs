//! The scanning that expressions, jet and Go templates share.
//!
//! Each function moves a [`Cursor`] past one token. What the token means, and what may follow it,
//! is left to the language. [`markup`] finds the actions of a template.

use super::cursor::Cursor;
use super::literal;

pub(crate) mod markup;
mod number;

pub(crate) use number::{number, starts_number};

/// Whether `next` is white space in a template.
pub(crate) fn is_space(next: char) -> bool {
    matches!(next, ' ' | '\t' | '\r' | '\n')
}

/// Whether `next` can be a part of a name.
pub(crate) fn is_word(next: char) -> bool {
    next == '_' || next.is_alphanumeric()
}

/// Takes letters, digits and underscores. The result may be empty.
pub(crate) fn word<'a>(cursor: &mut Cursor<'a>) -> &'a str {
    cursor.take_while(is_word)
}

/// Takes quoted text from its opening quote, and returns the text between the quotes, or `None` if
/// it is not closed. Only text in backquotes may span lines, and it has no escapes.
pub(crate) fn quoted<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    if !cursor.eat('`') {
        return literal::quoted(cursor).ok();
    }
    let body = cursor.take_while(|next| next != '`');
    cursor.eat('`').then_some(body)
}

/// Takes the longest symbol of `table` that comes next, and returns its meaning.
pub(crate) fn symbol<T: Clone>(cursor: &mut Cursor<'_>, table: &[(&str, T)]) -> Option<T> {
    let first = cursor.peek_byte();
    let (symbol, meaning) = table
        .iter()
        .filter(|(symbol, _)| symbol.bytes().next() == first && cursor.looking_at(symbol))
        .max_by_key(|(symbol, _)| symbol.len())?;
    cursor.seek(cursor.at() + symbol.len());
    Some(meaning.clone())
}

/// The meaning of `word` in a table of keywords.
pub(crate) fn keyword<T: Clone>(word: &str, table: &[(&str, T)]) -> Option<T> {
    let (_, meaning) = table.iter().find(|(keyword, _)| *keyword == word)?;
    Some(meaning.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_symbol_wins() {
        let table = [("<", 1), ("<=>", 3), ("<=", 2)];
        let mut cursor = Cursor::new("<=><<=!");
        let found = [(); 4].map(|()| symbol(&mut cursor, &table));
        assert_eq!(found, [Some(3), Some(1), Some(2), None]);
    }
}
