//! Functions on text. As in the reference, positions count bytes. Only `len` counts characters.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use base64ct::{Base64, Encoding};

use super::{Builtin, Call, Check, Overload, Type};
use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::expr::show;
use crate::expr::val::{Items, Val};
use crate::names::Fuel;
use crate::text::case;
use crate::value::{Value, json};

const TEXT: Type = Type::TEXT;
const INT: Type = Type::INT;

/// The functions in this file. Overloads are listed in the same order as in the Go implementation,
/// since the last overload's error is the one reported.
pub const TABLE: &[Builtin] = &[
    text_function(
        "trim",
        &[Overload(&[TEXT], TEXT), Overload(&[TEXT, TEXT], TEXT)],
        trim,
    ),
    text_function(
        "trimPrefix",
        &[Overload(&[TEXT, TEXT], TEXT), Overload(&[TEXT], TEXT)],
        trim_prefix,
    ),
    text_function(
        "trimSuffix",
        &[Overload(&[TEXT, TEXT], TEXT), Overload(&[TEXT], TEXT)],
        trim_suffix,
    ),
    text_function("upper", &[Overload(&[TEXT], TEXT)], |call| {
        cased(call, case::upper)
    }),
    text_function("lower", &[Overload(&[TEXT], TEXT)], |call| {
        cased(call, case::lower)
    }),
    text_function("split", SPLITS, |call| split(call, false)),
    text_function("splitAfter", SPLITS, |call| split(call, true)),
    text_function(
        "replace",
        &[
            Overload(&[TEXT, TEXT, TEXT, INT], TEXT),
            Overload(&[TEXT, TEXT, TEXT], TEXT),
        ],
        replace,
    ),
    text_function("repeat", &[Overload(&[TEXT, INT], TEXT)], repeat),
    text_function("join", JOINS, join),
    text_function("indexOf", &[Overload(&[TEXT, TEXT], INT)], |call| {
        search(call, |text, part| text.find(part))
    }),
    text_function("lastIndexOf", &[Overload(&[TEXT, TEXT], INT)], |call| {
        search(call, |text, part| text.rfind(part))
    }),
    text_function(
        "hasPrefix",
        &[Overload(&[TEXT, TEXT], Type::BOOL)],
        |call| ends(call, |text, part| text.starts_with(part)),
    ),
    text_function(
        "hasSuffix",
        &[Overload(&[TEXT, TEXT], Type::BOOL)],
        |call| ends(call, |text, part| text.ends_with(part)),
    ),
    text_function("toJSON", &[Overload(&[Type::ANY], TEXT)], |call| {
        show::json(call.argument(0), call.scope.fuel).map(Val::from)
    }),
    text_function("fromJSON", &[Overload(&[TEXT], Type::ANY)], from_json),
    text_function("toBase64", &[Overload(&[TEXT], TEXT)], |call| {
        let text = call.text(0)?;
        // The encoder is constant-time and therefore slow, so it consumes more fuel.
        call.scope.fuel.scan(text.len().saturating_mul(4))?;
        call.scope
            .fuel
            .text((text.len() / 3 + 1).saturating_mul(4))?;
        // The encoding would hide a marker that `toJSON` has printed.
        crate::value::refused_lookup::check_text(text)?;
        Ok(Base64::encode_string(text.as_bytes()).into())
    }),
    text_function("fromBase64", &[Overload(&[TEXT], TEXT)], from_base64),
    text_function("string", &[Overload(&[Type::ANY], TEXT)], |call| {
        Ok(Val::Plain(Value::Text(show::text(
            call.argument(0),
            call.scope.fuel,
        )?)))
    }),
];

const SPLITS: &[Overload] = &[
    Overload(&[TEXT, TEXT], Type::TEXTS),
    Overload(&[TEXT, TEXT, INT], Type::TEXTS),
];

const JOINS: &[Overload] = &[
    Overload(&[Type::TEXTS, TEXT], TEXT),
    Overload(&[Type::LIST, TEXT], TEXT),
    Overload(&[Type::LIST], TEXT),
    Overload(&[Type::TEXTS], TEXT),
];

const fn text_function(
    name: &'static str,
    forms: &'static [Overload],
    call: fn(&mut Call<'_>) -> Result<Val>,
) -> Builtin {
    Builtin {
        name,
        check: Check::Overloads(forms),
        call,
    }
}

/// Converts a substring of the first argument to a value, reusing the argument if the substring
/// covers all of it.
fn part(call: &Call<'_>, part: &str) -> Result<Val> {
    if call
        .argument(0)
        .as_text()
        .is_some_and(|text| text.len() == part.len())
    {
        return Ok(call.argument(0).clone());
    }
    call.scope.fuel.copy(part.len())?;
    Ok(part.into())
}

fn cased(call: &mut Call<'_>, convert: fn(&str) -> String) -> Result<Val> {
    let text = call.text(0)?;
    // Charge extra fuel for non-ASCII characters, which need a table lookup and can grow when their
    // case changes.
    let wide = text.bytes().filter(|byte| !byte.is_ascii()).count();
    call.scope.fuel.step(wide as u64 * 4)?;
    call.scope
        .fuel
        .text(text.len().saturating_add(wide.saturating_mul(2)))?;
    Ok(convert(text).into())
}

fn search(call: &mut Call<'_>, find: fn(&str, &str) -> Option<usize>) -> Result<Val> {
    let (text, part) = (call.text(0)?, call.text(1)?);
    call.scope.fuel.scan(text.len())?;
    Ok(position(find(text, part)))
}

fn ends(call: &mut Call<'_>, has: fn(&str, &str) -> bool) -> Result<Val> {
    let (text, part) = (call.text(0)?, call.text(1)?);
    call.scope.fuel.compare(part)?;
    Ok(has(text, part).into())
}

fn trim(call: &mut Call<'_>) -> Result<Val> {
    let (text, fuel) = (call.text(0)?, call.scope.fuel);
    if call.arguments.len() == 1 {
        let rest = text.trim();
        fuel.scan(text.len() - rest.len())?;
        return part(call, rest);
    }
    let set = call.text(1)?;
    // Charge fuel for each character tested, since each test scans the whole set.
    let mut paid = Ok(());
    let rest = text.trim_matches(|character| {
        paid = fuel.scan(set.len());
        paid.is_ok() && set.contains(character)
    });
    paid?;
    part(call, rest)
}

fn trim_prefix(call: &mut Call<'_>) -> Result<Val> {
    let (text, prefix) = (call.text(0)?, trimmed(call)?);
    call.scope.fuel.compare(prefix)?;
    part(call, text.strip_prefix(prefix).unwrap_or(text))
}

fn trim_suffix(call: &mut Call<'_>) -> Result<Val> {
    let (text, suffix) = (call.text(0)?, trimmed(call)?);
    call.scope.fuel.compare(suffix)?;
    part(call, text.strip_suffix(suffix).unwrap_or(text))
}

/// The prefix or suffix to remove: the second argument, or a space by default.
fn trimmed<'a>(call: &Call<'a>) -> Result<&'a str> {
    if call.arguments.len() == 2 {
        call.text(1)
    } else {
        Ok(" ")
    }
}

/// Reads the maximum number of parts or replacements from the argument at `index`. `None` (no
/// limit) if that argument is missing or negative.
fn limit(call: &Call<'_>, index: usize) -> Result<Option<usize>> {
    if call.arguments.len() <= index {
        return Ok(None);
    }
    Ok(usize::try_from(call.int(index)?).ok())
}

/// Splits a text at each separator. With `keep`, a part includes the separator that ends it.
fn split(call: &mut Call<'_>, keep: bool) -> Result<Val> {
    let (text, separator, fuel) = (call.text(0)?, call.text(1)?, call.scope.fuel);
    let Some(most_cuts) = limit(call, 2)?.unwrap_or(usize::MAX).checked_sub(1) else {
        return Ok(Val::list(Vec::new()));
    };
    let kept = if keep { separator.len() } else { 0 };
    // An empty separator also matches at both ends of the text, where it makes no part.
    let parts = text
        .match_indices(separator)
        .skip(usize::from(separator.is_empty()))
        .take(most_cuts)
        .map(|(at, _)| (at + kept, at + separator.len()))
        .chain([(text.len(), text.len())])
        .scan(0, |start, (end, next)| {
            text.get(core::mem::replace(start, next)..end)
        })
        .filter(|part| !part.is_empty() || !separator.is_empty());
    // Count first, so that the fuel limit applies before the parts are allocated.
    fuel.scan(text.len())?;
    let count = parts.clone().count();
    fuel.step(count as u64)?;
    fuel.list(count)?;
    fuel.allocate(count.saturating_mul(Fuel::TEXT).saturating_add(text.len()))?;
    let mut values = Vec::with_capacity(count);
    values.extend(parts.map(Value::from));
    Ok(Val::Plain(Value::list(values)))
}

fn replace(call: &mut Call<'_>) -> Result<Val> {
    let (text, old, new) = (call.text(0)?, call.text(1)?, call.text(2)?);
    let most = limit(call, 3)?.unwrap_or(usize::MAX);
    // Compute the size first, so that the fuel limit applies before the result is allocated.
    call.scope.fuel.scan(text.len().saturating_mul(3))?;
    let count = text.matches(old).take(most).count();
    call.scope.fuel.step(count as u64)?;
    let size = (text.len() - count * old.len()).saturating_add(count.saturating_mul(new.len()));
    call.scope.fuel.copy(size)?;
    let mut replaced = String::with_capacity(size);
    let mut done = 0;
    for (at, found) in text.match_indices(old).take(most) {
        replaced.push_str(text.get(done..at).unwrap_or(""));
        replaced.push_str(new);
        done = at + found.len();
    }
    replaced.push_str(text.get(done..).unwrap_or(""));
    Ok(replaced.into())
}

fn repeat(call: &mut Call<'_>) -> Result<Val> {
    let (text, count) = (call.text(0)?, call.int(1)?);
    if count < 0 {
        return Err(ExprFault::ArgumentType(call.name.into(), "a negative count".into()).into());
    }
    let Some(count) = usize::try_from(count)
        .ok()
        .filter(|count| *count <= 1_000_000)
    else {
        return Err(ExprFault::Memory(1_000_000).into());
    };
    let size = text.len().saturating_mul(count);
    call.charge(size)?;
    call.scope.fuel.copy(size)?;
    Ok(text.repeat(count).into())
}

fn join(call: &mut Call<'_>) -> Result<Val> {
    let glue = if call.arguments.len() == 2 {
        call.text(1)?
    } else {
        ""
    };
    let items = match call.argument(0).items() {
        Some(Items::Bytes(_)) | None => return Err(call.wrong(0)),
        Some(Items::Range(..)) => {
            return Err(ExprFault::WrongType("text", "an integer".into()).into());
        }
        Some(Items::Plain(items)) => items,
        Some(Items::Mixed(items)) => match items.iter().find(|item| item.as_text().is_none()) {
            Some(other) => return Err(ExprFault::WrongType("text", other.kind()).into()),
            None => &[],
        },
    };
    let mut size = glue.len().saturating_mul(items.len().saturating_sub(1));
    call.scope.fuel.step(items.len() as u64)?;
    for item in items {
        let text = item.as_text();
        let text =
            text.ok_or_else(|| ExprFault::WrongType("text", Val::Plain(item.clone()).kind()))?;
        size = size.saturating_add(text.len());
    }
    call.scope.fuel.copy(size)?;
    let mut joined = String::with_capacity(size);
    for (at, item) in items.iter().enumerate() {
        joined.push_str(if at > 0 { glue } else { "" });
        joined.push_str(item.as_text().unwrap_or(""));
    }
    Ok(joined.into())
}

/// Converts a search result to a byte offset, or to -1 if nothing was found.
fn position(at: Option<usize>) -> Val {
    Val::int(at.map_or(-1, |at| i64::try_from(at).unwrap_or(i64::MAX)))
}

fn from_json(call: &mut Call<'_>) -> Result<Val> {
    let (text, fuel) = (call.text(0)?, call.scope.fuel);
    // Estimate the memory before parsing, by counting the commas, colons and brackets that delimit
    // values.
    fuel.scan(text.len().saturating_mul(4))?;
    let (mut lists, mut items, mut texts) = (1_usize, 1_usize, 0_usize);
    for byte in text.bytes() {
        match byte {
            b'[' | b'{' => lists += 1,
            b',' | b':' => items += 1,
            b'"' => texts += 1,
            _ => {}
        }
    }
    fuel.step((lists + items + texts) as u64)?;
    let mark = fuel.mark();
    // Charge three times the item size: a growing list doubles its capacity while its old buffer
    // still exists.
    fuel.allocate(lists.saturating_mul(Fuel::CONTAINER))?;
    fuel.allocate(
        items
            .saturating_add(lists)
            .saturating_mul(3 * size_of::<Value>()),
    )?;
    fuel.text(
        text.len()
            .saturating_add((texts / 2).saturating_mul(Fuel::TEXT)),
    )?;
    let value = json::parse_floats(text).map_err(|fault| ExprFault::BadJson(fault.to_string()))?;
    fuel.forget(mark, value.most_bytes());
    Ok(value.into())
}

fn from_base64(call: &mut Call<'_>) -> Result<Val> {
    let text = call.text(0)?;
    call.scope.fuel.scan(text.len().saturating_mul(3))?;
    call.scope.fuel.text(text.len())?;
    let bytes = decoded(text).ok_or_else(|| {
        ExprFault::BadBase64("expected groups of four characters from A-Z a-z 0-9 + / and =".into())
    })?;
    let text = String::from_utf8(bytes)
        .map_err(|_| ExprFault::BadBase64("the decoded bytes are not UTF-8".into()))?;
    Ok(text.into())
}

/// Decodes base64 as Go does: line breaks are ignored, the padding must be complete, and unused
/// bits may have any value.
fn decoded(text: &str) -> Option<Vec<u8>> {
    let digits: Vec<u8> = text
        .bytes()
        .filter(|byte| !matches!(byte, b'\r' | b'\n'))
        .collect();
    if !digits.len().is_multiple_of(4) {
        return None;
    }
    let mut bytes = Vec::with_capacity(digits.len() / 4 * 3);
    let groups = digits.len() / 4;
    for (at, group) in digits.as_chunks::<4>().0.iter().enumerate() {
        let padding = group.iter().rev().take_while(|byte| **byte == b'=').count();
        if padding > 2 || (padding > 0 && at + 1 < groups) {
            return None;
        }
        let filled = group.iter().take(4 - padding);
        let bits = filled
            .clone()
            .try_fold(0_u32, |bits, byte| Some(bits << 6 | sextet(*byte)?))?
            << (6 * padding as u32);
        let [_, first, second, third] = bits.to_be_bytes();
        bytes.extend_from_slice([first, second, third].get(..3 - padding)?);
    }
    Some(bytes)
}

fn sextet(byte: u8) -> Option<u32> {
    let value = match byte {
        b'A'..=b'Z' => byte - b'A',
        b'a'..=b'z' => byte - b'a' + 26,
        b'0'..=b'9' => byte - b'0' + 52,
        b'+' => 62,
        b'/' => 63,
        _ => return None,
    };
    Some(u32::from(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base64_is_decoded_as_in_go() {
        assert_eq!(decoded("aGVs\nbG8="), Some(b"hello".to_vec()));
        assert_eq!(decoded("YR=="), Some(b"a".to_vec()));
        assert_eq!(decoded(""), Some(Vec::new()));
        for bad in [
            "aGVsbG8",
            "aGVs bG8=",
            "!!!!",
            "_-8=",
            "YQ==YQ==",
            "Y===",
            "====",
        ] {
            assert_eq!(decoded(bad), None, "{bad}");
        }
    }
}
