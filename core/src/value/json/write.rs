//! Writes whatever `serde` can describe as JSON: values, events, summaries.
//!
//! `serde_json` is not used, because floats and escapes must match Go's, and because an evaluator
//! must be able to limit the output before it is allocated.

use alloc::format;
use alloc::string::String;
use core::fmt::{self, Write};

use serde::ser::{Serialize, SerializeMap, SerializeSeq, SerializeStruct, Serializer};

use super::integral;
use crate::error::{Error, Result};
use crate::text::float;
use crate::value::serializer::{common_methods, unsupported};
use crate::value::show::{MayGrow, reserve};
use crate::value::{Int, Map, Value};

/// How JSON is laid out and escaped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct JsonStyle {
    /// One member on each line, indented by two spaces a level.
    pub indent: bool,
    /// Write `<`, `>` and `&` as `\u003c`, `\u003e` and `\u0026`.
    pub escape_html: bool,
}

impl JsonStyle {
    /// One line, with no more escapes than JSON needs.
    pub const COMPACT: Self = Self {
        indent: false,
        escape_html: false,
    };
    /// Indented, with no more escapes than JSON needs.
    pub const PRETTY: Self = Self {
        indent: true,
        escape_html: false,
    };
    /// Go's `json.Marshal`: one line, HTML escaped.
    pub const GO: Self = Self {
        indent: false,
        escape_html: true,
    };
    /// Go's `json.MarshalIndent` with two spaces: indented, HTML escaped.
    pub const GO_INDENTED: Self = Self {
        indent: true,
        escape_html: true,
    };
}

/// Data as JSON. Keys are sorted, except those of a record, which has an order of its own.
///
/// # Errors
/// An infinite float or NaN, a key that is not text, or a kind of data that no document of ccm has
/// (tuples, enums with content).
pub fn to_string(data: &(impl Serialize + ?Sized), style: JsonStyle) -> Result<String> {
    to_string_bounded(data, style, &|_, _| Ok(()))
}

/// Like [`to_string`], but calls `may_grow` before enlarging the output.
///
/// # Errors
/// As [`to_string`], and the error of `may_grow`.
pub(crate) fn to_string_bounded(
    data: &(impl Serialize + ?Sized),
    style: JsonStyle,
    may_grow: MayGrow<'_>,
) -> Result<String> {
    let mut writer = Writer {
        out: String::new(),
        style,
        level: 0,
        may_grow,
    };
    data.serialize(&mut writer)?;
    Ok(writer.out)
}

/// Appends text as a JSON string.
pub fn quote(out: &mut String, text: &str, escape_html: bool) {
    out.push('"');
    let mut plain = 0;
    for (at, &byte) in text.as_bytes().iter().enumerate() {
        // 0xE2 starts the two separators below.
        if byte > b'"' && !matches!(byte, b'\\' | b'<' | b'>' | b'&' | 0xE2) {
            continue;
        }
        let Some(found) = text.get(at..).and_then(|rest| rest.chars().next()) else {
            continue;
        };
        let escaped = match found {
            '"' => "\\\"",
            '\\' => "\\\\",
            '\n' => "\\n",
            '\r' => "\\r",
            '\t' => "\\t",
            '\u{8}' => "\\b",
            '\u{c}' => "\\f",
            '\u{2028}' => "\\u2028",
            '\u{2029}' => "\\u2029",
            '\0'..='\u{1f}' => "",
            '<' | '>' | '&' if escape_html => "",
            _ => continue,
        };
        out.push_str(text.get(plain..at).unwrap_or(""));
        if escaped.is_empty() {
            let _ = write!(out, "\\u{:04x}", u32::from(found));
        } else {
            out.push_str(escaped);
        }
        plain = at.saturating_add(found.len_utf8());
    }
    out.push_str(text.get(plain..).unwrap_or(""));
    out.push('"');
}

/// An upper bound on the size of `text` in bytes once it is quoted as a JSON string.
fn quoted_size(text: &str) -> usize {
    // Assume the worst case for short strings, where counting is not worth the time.
    const SHORT: usize = 256;
    if text.len() <= SHORT {
        return text.len() * 6 + 2;
    }
    let sizes = text.bytes().map(|byte| match byte {
        0..=0x1f | b'<' | b'>' | b'&' => 6,
        b'"' | b'\\' => 2,
        // This may be the first byte of U+2028 or U+2029, whose three bytes become a six-byte
        // escape.
        0xe2 => 4,
        _ => 1,
    });
    sizes.sum::<usize>() + 2
}

struct Writer<'a> {
    out: String,
    style: JsonStyle,
    level: usize,
    may_grow: MayGrow<'a>,
}

impl<'a> Writer<'a> {
    fn push(&mut self, text: &str) -> Result<()> {
        reserve(&mut self.out, text.len(), self.may_grow)?;
        self.out.push_str(text);
        Ok(())
    }

    fn integer(&mut self, number: fmt::Arguments<'_>) -> Result<()> {
        // Reserve 20 bytes: a 64-bit integer has at most 20 digits, or 19 and a sign.
        reserve(&mut self.out, 20, self.may_grow)?;
        let _ = self.out.write_fmt(number);
        Ok(())
    }

    fn quoted(&mut self, text: &str) -> Result<()> {
        reserve(&mut self.out, quoted_size(text), self.may_grow)?;
        quote(&mut self.out, text, self.style.escape_html);
        Ok(())
    }

    /// Starts a new, indented line, unless the style is compact.
    fn line(&mut self) -> Result<()> {
        if self.style.indent {
            reserve(&mut self.out, 2 * self.level + 1, self.may_grow)?;
            self.out.push('\n');
            self.out.extend(core::iter::repeat_n("  ", self.level));
        }
        Ok(())
    }

    fn open(&mut self, open: &str, close: &'static str) -> Result<Members<'_, 'a>> {
        self.push(open)?;
        self.level += 1;
        Ok(Members {
            writer: self,
            close,
            is_empty: true,
        })
    }
}

/// An open list or map.
struct Members<'w, 'a> {
    writer: &'w mut Writer<'a>,
    close: &'static str,
    is_empty: bool,
}

impl Members<'_, '_> {
    fn next(&mut self) -> Result<()> {
        if !self.is_empty {
            self.writer.push(",")?;
        }
        self.is_empty = false;
        self.writer.line()
    }

    fn close(self) -> Result<()> {
        self.writer.level -= 1;
        if !self.is_empty {
            self.writer.line()?;
        }
        self.writer.push(self.close)
    }
}

macro_rules! integers {
    ($($method:ident: $type:ty),*) => {
        $(fn $method(self, number: $type) -> Result<()> {
            self.integer(format_args!("{number}"))
        })*
    };
}

impl<'w, 'a> Serializer for &'w mut Writer<'a> {
    type SerializeSeq = Members<'w, 'a>;
    type SerializeMap = Members<'w, 'a>;
    type SerializeStruct = Members<'w, 'a>;

    common_methods!();

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        _: &'static str,
        _: &T,
    ) -> Result<(), Error> {
        crate::value::serializer::unsupported()
    }
    integers!(serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64);
    integers!(serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64);

    fn serialize_bool(self, value: bool) -> Result<()> {
        self.push(if value { "true" } else { "false" })
    }

    fn serialize_f64(self, number: f64) -> Result<()> {
        match float::json(number) {
            Some(text) => self.push(&text),
            None => Err(Error::invalid(format!(
                "JSON cannot represent {}",
                float::shortest(number)
            ))),
        }
    }

    fn serialize_str(self, text: &str) -> Result<()> {
        self.quoted(text)
    }

    fn serialize_unit(self) -> Result<()> {
        self.push("null")
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Members<'w, 'a>> {
        self.open("[", "]")
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Members<'w, 'a>> {
        self.open("{", "}")
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Members<'w, 'a>> {
        self.open("{", "}")
    }
}

impl SerializeSeq for Members<'_, '_> {
    type Ok = ();
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        self.next()?;
        value.serialize(&mut *self.writer)
    }

    fn end(self) -> Result<()> {
        self.close()
    }
}

impl SerializeMap for Members<'_, '_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        self.next()?;
        let start = self.writer.out.len();
        key.serialize(&mut *self.writer)?;
        if self.writer.out.as_bytes().get(start) != Some(&b'"') {
            return unsupported();
        }
        let indent = self.writer.style.indent;
        self.writer.push(if indent { ": " } else { ":" })
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        value.serialize(&mut *self.writer)
    }

    fn end(self) -> Result<()> {
        self.close()
    }
}

impl SerializeStruct for Members<'_, '_> {
    type Ok = ();
    type Error = Error;

    fn serialize_field<T: Serialize + ?Sized>(
        &mut self,
        key: &'static str,
        value: &T,
    ) -> Result<()> {
        SerializeMap::serialize_entry(self, key, value)
    }

    fn end(self) -> Result<()> {
        self.close()
    }
}

/// An integral float is written as an integer, since Go prints `3.0` as `3`.
impl Serialize for Value {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Null => serializer.serialize_unit(),
            Self::Bool(value) => serializer.serialize_bool(*value),
            Self::Int(int) => match int.as_u64() {
                Some(unsigned) => serializer.serialize_u64(unsigned),
                None => serializer.serialize_i64(int.wrapping_i64()),
            },
            Self::Float(number) => match integral(*number).and_then(Int::as_i64) {
                Some(whole) if whole != 0 || number.is_sign_positive() => {
                    serializer.serialize_i64(whole)
                }
                _ => serializer.serialize_f64(*number),
            },
            Self::Text(text) => serializer.serialize_str(text),
            Self::List(items) => serializer.collect_seq(items.iter()),
            Self::Map(map) => map.serialize(serializer),
        }
    }
}

impl Serialize for Map {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut members = serializer.serialize_map(None)?;
        for (key, value) in self.document() {
            members.serialize_entry(&**key, value)?;
        }
        members.end()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::json::parse;

    fn written(text: &str, style: JsonStyle) -> String {
        to_string(&parse(text).unwrap(), style).unwrap()
    }

    #[test]
    fn keys_are_sorted_and_html_is_escaped_on_request() {
        let text = r#"{"b":"<a&b>\u2028\u0001","a":[1,0.5,null,true]}"#;
        assert_eq!(
            written(text, JsonStyle::GO),
            r#"{"a":[1,0.5,null,true],"b":"\u003ca\u0026b\u003e\u2028\u0001"}"#
        );
        assert_eq!(
            written(text, JsonStyle::COMPACT),
            r#"{"a":[1,0.5,null,true],"b":"<a&b>\u2028\u0001"}"#
        );
    }

    #[test]
    fn an_indented_document_is_written_as_serde_json_writes_it() {
        for text in [
            "null",
            "[]",
            "{}",
            r#"{"a":[],"b":{"c":[1,-2,true,null,"x\n\t\"\u0001/é"]},"d":[[1],{"e":{}}]}"#,
        ] {
            assert_eq!(
                written(text, JsonStyle::PRETTY),
                serde_json::to_string_pretty(&parse(text).unwrap()).unwrap(),
                "{text}"
            );
        }
    }

    #[test]
    fn floats_are_written_as_go_writes_them() {
        for (number, text) in [
            (3.0, "3"),
            (-0.0, "-0"),
            (1e20, "100000000000000000000"),
            (1e21, "1e+21"),
            (1e-7, "1e-7"),
            (1e-6, "0.000001"),
        ] {
            let written = to_string(&Value::Float(number), JsonStyle::GO);
            assert_eq!(written.unwrap(), text);
        }
        assert!(to_string(&Value::Float(f64::NAN), JsonStyle::GO).is_err());
    }

    #[test]
    fn data_that_no_document_has_is_refused() {
        assert!(to_string(&("a", 1), JsonStyle::PRETTY).is_err());
        let numbered = alloc::collections::BTreeMap::from([(1, 2)]);
        assert!(to_string(&numbered, JsonStyle::PRETTY).is_err());
    }
}
