//! Text escaped for HTML, JavaScript and URLs as Go does it. The bytes need not be UTF-8.

use alloc::format;
use alloc::vec::Vec;

use super::quote;

/// Escapes text for HTML content or a quoted attribute. A NUL is replaced, since HTML does not
/// allow it.
#[must_use]
pub(crate) fn html(text: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(text.len());
    for &byte in text {
        match byte {
            0 => out.extend_from_slice("\u{fffd}".as_bytes()),
            b'"' => out.extend_from_slice(b"&#34;"),
            b'\'' => out.extend_from_slice(b"&#39;"),
            b'&' => out.extend_from_slice(b"&amp;"),
            b'<' => out.extend_from_slice(b"&lt;"),
            b'>' => out.extend_from_slice(b"&gt;"),
            other => out.push(other),
        }
    }
    out
}

/// Escapes text for a JavaScript string: quotes, HTML special characters and unprintable
/// characters. As in Go, that includes U+2028 and U+2029, which end a line in JavaScript.
#[must_use]
pub(crate) fn js(text: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some(&byte) = rest.first() {
        let mut width = 1;
        match byte {
            b'\\' | b'\'' | b'"' => out.extend_from_slice(&[b'\\', byte]),
            b'<' | b'>' | b'&' | b'=' | 0..=0x1f => {
                out.extend_from_slice(format!("\\u{byte:04X}").as_bytes())
            }
            0x20..=0x7f => out.push(byte),
            _ => {
                let (character, length) = quote::decode(rest);
                width = length;
                match character {
                    Some(character) if !crate::text::unicode::is_print(character) => {
                        out.extend_from_slice(
                            format!("\\u{:04X}", u32::from(character)).as_bytes(),
                        );
                    }
                    _ => out.extend_from_slice(&rest[..length]),
                }
            }
        }
        rest = &rest[width..];
    }
    out
}

/// Escapes text for a URL query. A space becomes `+`.
#[must_use]
pub(crate) fn url(text: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(text.len());
    for &byte in text {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' | b'.' | b'~' => out.push(byte),
            b' ' => out.push(b'+'),
            other => out.extend_from_slice(format!("%{other:02X}").as_bytes()),
        }
    }
    out
}
