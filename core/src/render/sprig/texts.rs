//! Sprig's string functions.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64ct::{Base64, Encoding};
use sha2::{Digest, Sha512};

use super::{Arguments, shown};
use crate::error::{Error, Result};
use crate::text::pattern::Pattern;
use crate::text::{self, hex, path};
use crate::value::Value;

/// Applies a predicate such as `contains` to the two string arguments.
pub(super) fn compare(given: &Arguments<'_>, test: fn(&str, &str) -> bool) -> Result<Value> {
    Ok(test(&given.text(0), &given.text(1)).into())
}

/// Strips the first argument from the second, as a prefix or a suffix.
pub(super) fn strip(
    given: &Arguments<'_>,
    strip: for<'t> fn(&str, &'t str) -> Option<&'t str>,
) -> Result<Value> {
    let text = given.text(1);
    let left = strip(&given.text(0), &text).unwrap_or(&text);
    given.make_text(left.len(), || left.into())
}

pub(super) fn trim_all(given: &Arguments<'_>) -> Result<Value> {
    let (letters, text) = (given.text(0), given.text(1));
    let left = text.trim_matches(|letter| letters.contains(letter));
    given.make_text(left.len(), || left.into())
}

pub(super) fn without_space(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| text.split_whitespace().collect())
}

/// `indent WIDTH TEXT`: indents each line by `WIDTH` spaces. `before` is prepended to the result;
/// `nindent` passes a newline.
pub(super) fn indent(given: &Arguments<'_>, before: &str) -> Result<Value> {
    let text = given.text(1);
    let width = given.count(0);
    let lines = text.matches('\n').count() + 1;
    let size = width.saturating_mul(lines).saturating_add(text.len());
    given.make_text(size, || {
        let space = " ".repeat(width);
        let lines: Vec<String> = text
            .split('\n')
            .map(|line| [&*space, line].concat())
            .collect();
        [before, &lines.join("\n")].concat()
    })
}

/// Encloses each non-null argument in `quote` characters, and joins the results with spaces.
pub(super) fn quoted(given: &Arguments<'_>, quote: char) -> Result<Value> {
    let texts = given
        .all
        .iter()
        .filter(|value| !matches!(value, Value::Null));
    let quoted = texts.map(|value| match quote {
        '"' => format!("{:?}", shown(value)),
        _ => format!("{quote}{}{quote}", shown(value)),
    });
    let quoted: Vec<String> = quoted.collect();
    given.make_text(quoted.iter().map(String::len).sum(), || quoted.join(" "))
}

pub(super) fn cat(given: &Arguments<'_>) -> Result<Value> {
    let texts = given
        .all
        .iter()
        .filter(|value| !matches!(value, Value::Null));
    let texts: Vec<String> = texts.map(shown).collect();
    given.make_text(texts.iter().map(String::len).sum(), || texts.join(" "))
}

pub(super) fn join(given: &Arguments<'_>) -> Result<Value> {
    let between = given.text(0);
    let texts: Vec<String> = match given.at(1) {
        Value::List(items) => items.iter().map(shown).collect(),
        other => Vec::from([shown(other)]),
    };
    let size = texts.iter().map(|text| text.len() + between.len()).sum();
    given.make_text(size, || texts.join(&between))
}

pub(super) fn split(given: &Arguments<'_>) -> Result<Value> {
    let (between, text) = (given.text(0), given.text(1));
    let parts = text.split(&*between).count();
    given.fuel.text(text.len() + parts * 32)?;
    given.make_list(text.split(&*between).map(Value::from).collect())
}

pub(super) fn repeat(given: &Arguments<'_>) -> Result<Value> {
    let text = given.text(1);
    let count = given.count(0);
    given.make_text(text.len().saturating_mul(count), || text.repeat(count))
}

pub(super) fn replace(given: &Arguments<'_>) -> Result<Value> {
    let (old, new, text) = (given.text(0), given.text(1), given.text(2));
    let count = text.matches(&*old).count();
    let size = count.saturating_mul(new.len()).saturating_add(text.len());
    given.make_text(size, || text.replace(&*old, &new))
}

/// `substr START END TEXT`: the characters from `START` up to but excluding `END`. A negative `END`
/// means the end of the text.
pub(super) fn substring(given: &Arguments<'_>) -> Result<Value> {
    let text = given.text(2);
    let start = given.count(0);
    let end = usize::try_from(given.number(1)).unwrap_or(usize::MAX);
    let part = text.chars().take(end).skip(start);
    given.make_text(text.len(), || part.collect())
}

/// `trunc COUNT TEXT`: keeps the first `COUNT` characters, or the last ones if `COUNT` is negative.
pub(super) fn truncate(given: &Arguments<'_>) -> Result<Value> {
    let (count, text) = (given.number(0), given.text(1));
    let kept = usize::try_from(count.unsigned_abs()).unwrap_or(usize::MAX);
    let dropped = if count < 0 {
        text.chars().count().saturating_sub(kept)
    } else {
        0
    };
    given.make_text(text.len(), || {
        text.chars().skip(dropped).take(kept).collect()
    })
}

/// Converts `FirstName` to `first_name` or `first-name`.
pub(super) fn delimited(given: &Arguments<'_>, between: char) -> Result<Value> {
    given.map(|text| {
        let mut words = String::new();
        let mut before = ' ';
        for letter in text.chars() {
            let is_space = matches!(letter, ' ' | '_' | '-');
            let is_start = letter.is_uppercase() && !before.is_uppercase() && before != ' ';
            if (is_space || is_start) && !words.is_empty() && !words.ends_with(between) {
                words.push(between);
            }
            if !is_space {
                words.extend(letter.to_lowercase());
            }
            before = if is_space { ' ' } else { letter };
        }
        words
    })
}

pub(super) fn regex_match(given: &Arguments<'_>) -> Result<Value> {
    let text = given.text(1);
    let pattern = Pattern::new(&given.text(0))
        .map_err(|fault| Error::invalid(format!("regexMatch: {fault}")))?;
    given.fuel.step(pattern.steps(text.len()))?;
    Ok(pattern.is_match(&text).into())
}

pub(super) fn to_base64(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| Base64::encode_string(text.as_bytes()))
}

pub(super) fn from_base64(given: &Arguments<'_>) -> Result<Value> {
    let bytes = Base64::decode_vec(&given.text(0)).ok();
    let text = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    text.map(Value::from)
        .ok_or_else(|| Error::invalid("b64dec needs base64-encoded UTF-8 text"))
}

pub(super) fn sha256(given: &Arguments<'_>) -> Result<Value> {
    given.map(|it| text::sha256(it.as_bytes()))
}

pub(super) fn sha512(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| hex(&Sha512::digest(text.as_bytes())))
}

pub(super) fn base(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| path::name(text).into())
}

pub(super) fn dir(given: &Arguments<'_>) -> Result<Value> {
    given.map(path::parent)
}

pub(super) fn clean(given: &Arguments<'_>) -> Result<Value> {
    given.map(path::clean)
}

pub(super) fn ext(given: &Arguments<'_>) -> Result<Value> {
    given.map(|text| {
        let name = text.rsplit('/').next().unwrap_or(text);
        name.rfind('.')
            .and_then(|dot| name.get(dot..))
            .unwrap_or("")
            .into()
    })
}
