//! Functions that change the words or the length of a text.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Arguments;
use crate::error::Result;
use crate::text::case;
use crate::value::{Map, Text, Value};

/// `abbrev WIDTH TEXT`: shortens a longer text to `WIDTH` characters, ending in `...`. A width
/// below 4 is ignored.
pub(super) fn abbreviate(given: &Arguments<'_>) -> Result<Value> {
    let (width, text) = (given.count(0), given.text(1));
    given.make_text(text.len(), || match width {
        4.. if text.chars().count() > width => {
            text.chars().take(width - 3).chain("...".chars()).collect()
        }
        _ => text.clone(),
    })
}

pub(super) fn initials(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| {
        text.split_whitespace()
            .filter_map(|word| word.chars().next())
            .collect()
    })
}

pub(super) fn swap_case(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| {
        let letters = text.chars().map(|letter| {
            let own = letter.to_string();
            if letter.is_uppercase() {
                case::lower(&own)
            } else {
                case::upper(&own)
            }
        });
        letters.collect()
    })
}

/// Converts the first letter of each word to uppercase.
pub(super) fn title(given: &Arguments<'_>) -> Result<Value> {
    change_first_letters(given, case::upper)
}

/// Converts the first letter of each word to lowercase.
pub(super) fn untitle(given: &Arguments<'_>) -> Result<Value> {
    change_first_letters(given, case::lower)
}

fn change_first_letters(given: &Arguments<'_>, change: fn(&str) -> String) -> Result<Value> {
    given.map(|text| {
        let mut is_start = true;
        let letters = text.chars().map(|letter| {
            let was_start = is_start;
            is_start = letter.is_whitespace();
            if was_start {
                change(letter.encode_utf8(&mut [0; 4]))
            } else {
                letter.to_string()
            }
        });
        letters.collect()
    })
}

/// Converts `first_name` to `FirstName`.
pub(super) fn camel_case(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| {
        let mut words = String::new();
        for word in text.split([' ', '_', '-']) {
            let mut letters = word.chars();
            if let Some(first) = letters.next() {
                words.push_str(&case::upper(first.encode_utf8(&mut [0; 4])));
                words.push_str(letters.as_str());
            }
        }
        words
    })
}

/// `plural ONE MANY COUNT`: returns `ONE` if `COUNT` is 1, and otherwise `MANY`.
pub(super) fn plural(given: &Arguments<'_>) -> Result<Value> {
    let index = usize::from(given.number(2) != 1);
    Ok(given.at(index).clone())
}

/// `wrap WIDTH TEXT`: wraps the text at `WIDTH` columns. Longer words are not broken.
pub(super) fn wrap(given: &Arguments<'_>) -> Result<Value> {
    let width = given.count(0).max(1);
    let text = given.text(1);
    given.make_text(text.len(), || {
        let (mut wrapped, mut column) = (String::new(), 0);
        for word in text.split(' ') {
            let length = word.chars().count();
            if column > 0 && column + 1 + length > width {
                wrapped.push('\n');
                column = 0;
            } else if column > 0 {
                wrapped.push(' ');
                column += 1;
            }
            wrapped.push_str(word);
            column += length;
        }
        wrapped
    })
}

/// Implements `split` and `splitn`: splits `text` into at most `most` parts, using the first
/// argument as the separator. Returns a dict with the keys `_0`, `_1` and so on.
pub(super) fn split(given: &Arguments<'_>, text: &str, most: usize) -> Result<Value> {
    let between = given.text(0);
    let parts: Vec<&str> = text.splitn(most, &*between).collect();
    given.fuel.text(text.len() + parts.len() * 32)?;
    given.fuel.map(parts.len())?;
    let entry = |(index, part): (usize, &&str)| {
        let key = Text::from(["_", &index.to_string()].concat());
        (key, Value::from(*part))
    };
    Ok(Value::Map(
        parts.iter().enumerate().map(entry).collect::<Map>(),
    ))
}
