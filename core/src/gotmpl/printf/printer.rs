//! Formats one value for `print` and `printf`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::float;
use crate::error::{Error, Result};
use crate::gotmpl::val::{Bytes, Val};
use crate::names::Fuel;
use crate::text::quote::{self, Quoting};
use crate::value::{Map, Shape, Value};

/// The fixed fuel cost of formatting a value, expressed in bytes scanned.
const NODE: usize = 64;

/// The number of digits that can be printed without charging extra fuel.
const WIDE: usize = 64;

/// Maximum depth of nested lists and maps.
const DEPTH: u16 = 100;

const LOWER: &[u8; 16] = b"0123456789abcdef";
const UPPER: &[u8; 16] = b"0123456789ABCDEF";

#[derive(Default, Clone, Copy)]
pub(super) struct Flags {
    pub(super) width: Option<usize>,
    pub(super) precision: Option<usize>,
    pub(super) minus: bool,
    pub(super) plus: bool,
    pub(super) sharp: bool,
    pub(super) space: bool,
    pub(super) zero: bool,
    /// Whether to print struct field names (`%+v`).
    pub(super) field_names: bool,
    /// Whether to print values in Go syntax (`%#v`).
    pub(super) go_syntax: bool,
}

impl Flags {
    /// With `%v`, the flags `+` and `#` have other meanings.
    pub(super) fn for_verb(mut self, verb: char) -> Self {
        if matches!(verb, 'v' | 'w') {
            self.field_names = core::mem::take(&mut self.plus);
            self.go_syntax = core::mem::take(&mut self.sharp);
        }
        self
    }

    fn sign(&self, is_negative: bool) -> &'static str {
        match (is_negative, self.plus, self.space) {
            (true, ..) => "-",
            (_, true, _) => "+",
            (.., true) => " ",
            _ => "",
        }
    }
}

/// A formatted value before it is padded. Its parts are written in this order.
#[derive(Default)]
struct Field<'a> {
    sign: &'a str,
    prefix: &'a str,
    zeros: usize,
    body: &'a [u8],
    /// Whether the padding consists of spaces in spite of the flag `0`.
    ignores_zero_flag: bool,
}

impl<'a> Field<'a> {
    fn blank_padded(body: &'a [u8]) -> Self {
        Self {
            body,
            ignores_zero_flag: true,
            ..Self::default()
        }
    }
}

pub(super) struct Printer<'o> {
    out: &'o mut Vec<u8>,
    pub(super) flags: Flags,
    fuel: &'o Fuel,
    /// Maximum length of the output.
    most: usize,
    depth: u16,
    /// The first error. Nothing is written after it.
    stopped: Option<Error>,
    /// Whether an error mark such as `%!d(string=x)` was written.
    pub(super) has_mark: bool,
}

/// The peak memory use as a multiple of the output size: the buffer doubles as it grows, and is
/// copied once.
const ROOM: u64 = 3;

impl<'o> Printer<'o> {
    pub(super) fn new(out: &'o mut Vec<u8>, fuel: &'o Fuel) -> Self {
        let most = usize::try_from(fuel.mark() / ROOM).unwrap_or(usize::MAX);
        Self {
            out,
            flags: Flags::default(),
            fuel,
            most,
            depth: 0,
            stopped: None,
            has_mark: false,
        }
    }

    /// Charges fuel for writing `bytes` more bytes. Returns false, and stops the printer, if the
    /// fuel runs out.
    fn fits(&mut self, bytes: usize) -> bool {
        if self.stopped.is_none() {
            let fits = self.out.len().saturating_add(bytes) <= self.most;
            let paid = if fits {
                self.fuel.scan(bytes)
            } else {
                self.fuel.allocate(usize::MAX)
            };
            self.stopped = paid.err();
        }
        self.stopped.is_none()
    }

    pub(super) fn finish(self) -> Result<()> {
        self.stopped.map_or(Ok(()), Err)
    }

    pub(super) fn write(&mut self, text: impl AsRef<[u8]>) {
        self.out.extend_from_slice(text.as_ref());
    }

    /// Writes the start of an error mark.
    pub(super) fn mark(&mut self, text: &str) {
        self.has_mark = true;
        self.write("%!");
        self.write(text);
    }

    /// Writes the error mark for values that the format has not used.
    pub(super) fn extra(&mut self, values: &[Val<'_>]) {
        self.flags = Flags::default();
        self.mark("(EXTRA ");
        for (at, value) in values.iter().enumerate() {
            self.write(if at == 0 { "" } else { ", " });
            self.with_type(value);
        }
        self.write(")");
    }

    pub(super) fn fault(&mut self, verb: char, what: &str) {
        self.mark("");
        self.push_char(verb);
        self.out.extend_from_slice(what.as_bytes());
    }

    fn push_char(&mut self, character: char) {
        self.out
            .extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
    }

    /// Formats a top-level argument of `print` or `printf`, as opposed to a nested value.
    pub(super) fn argument(&mut self, value: &Val<'_>, verb: char) {
        match (value, verb) {
            (Val::Absent | Val::Nil, 'T' | 'v') => self.pad(b"<nil>"),
            (Val::Absent | Val::Nil, _) => self.fault(verb, "(<nil>)"),
            (_, 'T') => self.text(value.type_name().as_bytes()),
            (_, 'p') | (Val::List(_) | Val::Map(_), 'w') => self.bad_verb(value, verb),
            _ => self.value(value, verb),
        }
    }

    fn value(&mut self, value: &Val<'_>, verb: char) {
        if self.depth > DEPTH && self.stopped.is_none() {
            self.stopped = Some(Error::limit(format!(
                "a value nested deeper than {DEPTH} levels cannot be printed"
            )));
        }
        if !self.fits(NODE) {
            return;
        }
        match value {
            Val::Absent | Val::Nil => self.nil(),
            Val::Bool(flag) if matches!(verb, 't' | 'v') => {
                self.pad(if *flag { b"true" } else { b"false" })
            }
            Val::Int(int) => self.integer(value, (*int).into(), verb),
            Val::Uint(int) => self.integer(value, (*int).into(), verb),
            Val::Byte(byte) => self.integer(value, (*byte).into(), verb),
            Val::Float(float) if float::is_verb(verb) => self.float(*float, verb, self.flags),
            Val::Complex(real, imaginary) if float::is_verb(verb) => {
                self.write("(");
                self.float(*real, verb, self.flags);
                let plus = true;
                self.float(*imaginary, verb, Flags { plus, ..self.flags });
                self.write("i)");
            }
            Val::Text(text) => self.string(value, text.as_slice(), verb),
            Val::List(list) => self.list(value, list.items(), verb),
            Val::Map(map) => self.map(value, map.map(), verb),
            Val::Bool(_) | Val::Float(_) | Val::Complex(..) => self.bad_verb(value, verb),
        }
    }

    /// Formats a null inside of a list or map.
    fn nil(&mut self) {
        self.out.extend_from_slice(if self.flags.go_syntax {
            b"interface {}(nil)"
        } else {
            b"<nil>"
        });
    }

    fn bad_verb(&mut self, value: &Val<'_>, verb: char) {
        self.fault(verb, "(");
        self.with_type(value);
        self.write(")");
    }

    fn with_type(&mut self, value: &Val<'_>) {
        if matches!(value, Val::Absent | Val::Nil) {
            return self.pad(b"<nil>");
        }
        self.write(value.type_name().as_bytes());
        self.write("=");
        self.value(value, 'v');
    }

    fn list(&mut self, value: &Val<'_>, items: &[Value], verb: char) {
        let (open, close): (&[u8], u8) = if self.flags.go_syntax {
            (b"{", b'}')
        } else {
            (b"[", b']')
        };
        if self.flags.go_syntax {
            self.out.extend_from_slice(value.type_name().as_bytes());
        }
        self.out.extend_from_slice(open);
        self.depth += 1;
        for (at, item) in items.iter().enumerate() {
            self.separate(at);
            self.value(&item.into(), verb);
        }
        self.depth -= 1;
        self.out.push(close);
    }

    fn map(&mut self, value: &Val<'_>, map: &Map, verb: char) {
        if self.flags.go_syntax {
            self.out.extend_from_slice(value.type_name().as_bytes());
        }
        self.depth += 1;
        if let Shape::Struct(struct_type) = map.shape() {
            self.out.push(b'{');
            for (at, name) in struct_type.fields.iter().enumerate() {
                self.separate(at);
                if self.flags.field_names || self.flags.go_syntax {
                    self.out.extend_from_slice(name.as_bytes());
                    self.out.push(b':');
                }
                self.value(&map.get(name).map_or(Val::Nil, Val::from), verb);
            }
            self.out.push(b'}');
        } else {
            self.out
                .extend_from_slice(if self.flags.go_syntax { b"{" } else { b"map[" });
            for (at, (key, item)) in map.iter().enumerate() {
                self.separate(at);
                self.value(&Val::Text(Bytes::Lent(key.as_bytes())), verb);
                self.out.push(b':');
                self.value(&item.into(), verb);
            }
            self.out
                .push(if self.flags.go_syntax { b'}' } else { b']' });
        }
        self.depth -= 1;
    }

    fn separate(&mut self, at: usize) {
        if at > 0 {
            self.out
                .extend_from_slice(if self.flags.go_syntax { b", " } else { b" " });
        }
    }

    // Padding.

    fn pad(&mut self, body: &[u8]) {
        self.field(&Field {
            body,
            ..Field::default()
        });
    }

    /// Writes a field, padded to the width. No other function pads.
    fn field(&mut self, field: &Field<'_>) {
        let head = field.sign.len() + field.prefix.len() + field.zeros;
        let missing = |width: usize| width.saturating_sub(head + quote::count(field.body));
        let padding = self.flags.width.map_or(0, missing);
        if !self.fits(head + padding + field.body.len()) {
            return;
        }
        if head + padding == 0 {
            return self.write(field.body);
        }
        let (left, inside, right) = match self.flags {
            Flags { minus: true, .. } => (0, 0, padding),
            Flags { zero: true, .. } if !field.ignores_zero_flag => (0, padding, 0),
            _ => (padding, 0, 0),
        };
        self.repeat(b' ', left);
        self.write(field.sign);
        self.write(field.prefix);
        self.repeat(b'0', field.zeros + inside);
        self.write(field.body);
        self.repeat(b' ', right);
    }

    fn repeat(&mut self, byte: u8, count: usize) {
        if count > 0 {
            self.out.resize(self.out.len() + count, byte);
        }
    }

    // Text.

    fn string(&mut self, value: &Val<'_>, text: &[u8], verb: char) {
        match verb {
            'v' if self.flags.go_syntax => self.quoted(text),
            'v' | 's' => self.text(text),
            'q' => self.quoted(text),
            'x' | 'X' => self.hex(text, verb == 'X'),
            _ => self.bad_verb(value, verb),
        }
    }

    fn text(&mut self, text: &[u8]) {
        let text = self.truncated(text);
        self.pad(text);
    }

    /// Cuts a text to the precision, in characters.
    fn truncated<'t>(&self, text: &'t [u8]) -> &'t [u8] {
        let Some(most) = self.flags.precision else {
            return text;
        };
        let mut end = 0;
        for _ in 0..most {
            if end >= text.len() {
                break;
            }
            end += quote::decode(&text[end..]).1;
        }
        &text[..end]
    }

    fn quoted(&mut self, text: &[u8]) {
        let text = self.truncated(text);
        // Charge extra fuel, since quoting inspects each character and copies the text.
        if !self.fits(text.len().saturating_mul(12)) {
            return;
        }
        if self.flags.sharp && quote::can_backquote(text) {
            self.pad(&[b"`", text, b"`"].concat());
        } else {
            let quoted = quote::quote(
                text,
                Quoting {
                    quote: '"',
                    ascii: self.flags.plus,
                },
            );
            self.pad(quoted.as_bytes());
        }
    }

    /// Formats bytes as one hexadecimal word, or with the space flag as one word each.
    fn hex(&mut self, text: &[u8], upper: bool) {
        let text = &text[..text.len().min(self.flags.precision.unwrap_or(usize::MAX))];
        let (prefix, alphabet) = if upper {
            (b" 0X", UPPER)
        } else {
            (b" 0x", LOWER)
        };
        let prefix = if self.flags.sharp { &prefix[..] } else { b" " };
        let count = if self.flags.space { text.len() } else { 1 };
        let length = count * prefix.len() + 2 * text.len();
        // Fail before allocating. The first space is not printed.
        if length.saturating_sub(1) > self.most && !self.fits(length) {
            return;
        }
        let mut words = Vec::with_capacity(length);
        for byte in text {
            if self.flags.space || words.is_empty() {
                words.extend_from_slice(prefix);
            }
            words.push(alphabet[usize::from(byte / 16)]);
            words.push(alphabet[usize::from(byte % 16)]);
        }
        self.pad(words.trim_ascii_start());
    }

    // Numbers.

    fn integer(&mut self, value: &Val<'_>, int: i128, verb: char) {
        let character = || {
            let valid = u32::try_from(int).ok().and_then(char::from_u32);
            valid.unwrap_or(char::REPLACEMENT_CHARACTER)
        };
        // The prefixes are those without and with the flag `#`.
        let (radix, alphabet, prefixes) = match verb {
            'v' if self.flags.go_syntax && !matches!(value, Val::Int(_)) => (16, LOWER, ["0x"; 2]),
            'v' | 'd' => (10, LOWER, [""; 2]),
            'b' => (2, LOWER, ["", "0b"]),
            'o' => (8, LOWER, [""; 2]),
            'O' => (8, LOWER, ["0o"; 2]),
            'x' => (16, LOWER, ["", "0x"]),
            'X' => (16, UPPER, ["", "0X"]),
            'c' => return self.pad(character().encode_utf8(&mut [0; 4]).as_bytes()),
            'q' => return self.pad(quote::quote_char(character(), self.flags.plus).as_bytes()),
            'U' => return self.code_point(int as u64),
            _ => return self.bad_verb(value, verb),
        };
        let flags = self.flags;
        let (mut buffer, mut start) = ([0; 64], 64);
        let mut rest = int.unsigned_abs() as u64;
        while rest > 0 {
            start -= 1;
            (rest, buffer[start]) = (rest / radix, alphabet[(rest % radix) as usize]);
        }
        let digits = &buffer[start..];
        let sign = flags.sign(int < 0);
        // The flag `0` fills the width without counting the prefix.
        let filled = flags.width.filter(|_| flags.zero && !flags.minus);
        let least = filled.unwrap_or(0).saturating_sub(sign.len()).max(1);
        let zeros = flags
            .precision
            .unwrap_or(least)
            .saturating_sub(digits.len());
        let mut field = Field::blank_padded(digits);
        // Without any digit, as for 0 with `%.0d`, there is no sign or prefix either.
        if zeros + digits.len() > 0 {
            field.sign = sign;
            field.prefix = prefixes[usize::from(flags.sharp)];
            field.zeros = zeros.max(usize::from(radix == 8 && flags.sharp));
        }
        self.field(&field);
    }

    /// Formats a code point as `U+0041`. The `#` flag also appends the character.
    fn code_point(&mut self, code: u64) {
        let least = self.flags.precision.unwrap_or(0).max(4);
        if least > WIDE && !self.fits(least.saturating_mul(2)) {
            return;
        }
        let digits = format!("{code:X}");
        let mut text = String::from("U+");
        text.extend(core::iter::repeat_n(
            '0',
            least.saturating_sub(digits.len()),
        ));
        text.push_str(&digits);
        let character = u32::try_from(code)
            .ok()
            .and_then(char::from_u32)
            .filter(|&next| crate::text::unicode::is_print(next));
        if let (true, Some(character)) = (self.flags.sharp, character) {
            text.push_str(" '");
            text.push(character);
            text.push('\'');
        }
        self.field(&Field::blank_padded(text.as_bytes()));
    }

    fn float(&mut self, value: f64, verb: char, flags: Flags) {
        let default = matches!(verb, 'e' | 'E' | 'f' | 'F').then_some(6);
        let precision = flags.precision.or(default);
        if precision.is_some_and(|digits| digits > WIDE && !self.fits(digits * 4)) {
            return;
        }
        let mut text = float::text(value, verb, precision);
        let sign = match flags.sign(text.starts_with('-')) {
            "" if value.is_infinite() => "+",
            sign => sign,
        };
        if flags.sharp && value.is_finite() {
            text = float::alternate(text.trim_start_matches('-'), verb, precision);
        }
        self.field(&Field {
            sign,
            body: text.trim_start_matches(['+', '-']).as_bytes(),
            ignores_zero_flag: !value.is_finite(),
            ..Field::default()
        });
    }
}
