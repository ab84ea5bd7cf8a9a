//! The functions of the language.

use alloc::borrow::Cow;
use alloc::format;
use alloc::vec::Vec;
use core::cmp::Ordering;

use super::printf;
use super::val::{Bytes, Dict, List, Val};
use crate::collect::CollectSmall;
use crate::error::{Error, GotmplFault as Fault, Kind, Result};
use crate::names::Fuel;
use crate::text::escape;
use crate::value::{Int, Shape, Value};

/// A function of the language. The renderer evaluates `and` and `or`, since they need not evaluate
/// all arguments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Builtin {
    And,
    Call,
    Eq,
    Ge,
    Gt,
    Html,
    Index,
    Js,
    Le,
    Len,
    Lt,
    Ne,
    Not,
    Or,
    Print,
    Printf,
    Println,
    Slice,
    Urlquery,
}

impl Builtin {
    pub(super) const ALL: [Self; 19] = [
        Self::And,
        Self::Call,
        Self::Eq,
        Self::Ge,
        Self::Gt,
        Self::Html,
        Self::Index,
        Self::Js,
        Self::Le,
        Self::Len,
        Self::Lt,
        Self::Ne,
        Self::Not,
        Self::Or,
        Self::Print,
        Self::Printf,
        Self::Println,
        Self::Slice,
        Self::Urlquery,
    ];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::And => "and",
            Self::Call => "call",
            Self::Eq => "eq",
            Self::Ge => "ge",
            Self::Gt => "gt",
            Self::Html => "html",
            Self::Index => "index",
            Self::Js => "js",
            Self::Le => "le",
            Self::Len => "len",
            Self::Lt => "lt",
            Self::Ne => "ne",
            Self::Not => "not",
            Self::Or => "or",
            Self::Print => "print",
            Self::Printf => "printf",
            Self::Println => "println",
            Self::Slice => "slice",
            Self::Urlquery => "urlquery",
        }
    }

    /// Minimum and maximum number of arguments.
    pub(super) fn arity(self) -> (u8, u8) {
        match self {
            Self::Html | Self::Js | Self::Print | Self::Println | Self::Urlquery => (0, u8::MAX),
            Self::And
            | Self::Call
            | Self::Eq
            | Self::Index
            | Self::Or
            | Self::Printf
            | Self::Slice => (1, u8::MAX),
            Self::Len | Self::Not => (1, 1),
            Self::Ge | Self::Gt | Self::Le | Self::Lt | Self::Ne => (2, 2),
        }
    }

    /// Calls the function. The number of arguments has been checked.
    pub(super) fn apply<'a>(self, arguments: &[Val<'a>], fuel: &Fuel) -> Result<Val<'a>> {
        let (first, rest) = arguments.split_first().unwrap_or((&Val::Absent, &[]));
        let second = rest.first().unwrap_or(&Val::Absent);
        let text = |bytes: Vec<u8>| {
            fuel.allocate(bytes.len())?;
            Ok(Val::bytes(bytes))
        };
        match self {
            Self::And | Self::Or => Ok(arguments.last().cloned().unwrap_or(Val::Absent)),
            Self::Call => Err(fault(Fault::NotFunction(first.kind().into()))),
            Self::Eq => equals_any(first, rest, fuel).map(Val::Bool),
            Self::Ne => equals_any(first, rest, fuel).map(|equal| Val::Bool(!equal)),
            Self::Lt => less(first, second, fuel).map(Val::Bool),
            Self::Ge => less(first, second, fuel).map(|less| Val::Bool(!less)),
            Self::Le => less_or_equal(first, second, rest, fuel).map(Val::Bool),
            Self::Gt => less_or_equal(first, second, rest, fuel).map(|less| Val::Bool(!less)),
            Self::Html => escaped(arguments, fuel, 5, escape::html),
            Self::Js => escaped(arguments, fuel, 6, escape::js),
            Self::Urlquery => escaped(arguments, fuel, 3, escape::url),
            Self::Index if first.is_nil() => unfit(first, "indexed"),
            Self::Index => rest.iter().try_fold(first.clone(), member),
            Self::Len => length(first),
            Self::Not => Ok(Val::Bool(!first.is_true())),
            Self::Print => text(printf::sprint(arguments, fuel)?),
            Self::Println => text(printf::sprintln(arguments, fuel)?),
            Self::Printf => match first {
                Val::Text(format) => text(printf::sprintf(format.as_slice(), rest, fuel)?),
                Val::Absent | Val::Nil => nil("printf needs text as its format, not nil"),
                other => wrong(&format!(
                    "printf needs text as its format, not {}",
                    other.kind()
                )),
            },
            Self::Slice => slice(first, rest, fuel),
        }
    }
}

#[cold]
fn fault(fault: Fault) -> Error {
    Error::new(Kind::Gotmpl(fault))
}

#[cold]
fn wrong<T>(text: &str) -> Result<T> {
    Err(fault(Fault::WrongType(text.into())))
}

#[cold]
fn nil<T>(text: &str) -> Result<T> {
    Err(fault(Fault::NilValue(text.into())))
}

fn length<'a>(value: &Val<'a>) -> Result<Val<'a>> {
    let length = match value {
        Val::Text(text) => text.as_slice().len(),
        Val::List(list) => list.items().len(),
        Val::Map(map) if !map.is_record() => map.map().len(),
        Val::Absent | Val::Nil => return nil("nil has no length"),
        other => return wrong(&format!("{} has no length", other.kind())),
    };
    Ok(Val::Int(i64::try_from(length).unwrap_or(i64::MAX)))
}

/// The error for a value that has no parts.
#[cold]
fn unfit<T>(value: &Val<'_>, action: &str) -> Result<T> {
    let text = format!("{} cannot be {action}", value.kind());
    if value.is_nil() {
        nil(&text)
    } else {
        wrong(&text)
    }
}

/// One step of `index`: a byte of a text, an item of a list, or a member of a map.
fn member<'a>(whole: Val<'a>, key: &Val<'_>) -> Result<Val<'a>> {
    match (&whole, key) {
        (Val::Text(text), _) => {
            let bytes = text.as_slice();
            pick(key, bytes.len(), |at| bytes.get(at).copied().map(Val::Byte))
        }
        (Val::List(list), _) => pick(key, list.items().len(), |at| list.get(at)),
        (Val::Map(map), _) if map.is_record() => unfit(&whole, "indexed"),
        (Val::Map(map), Val::Text(name)) => Ok(key_of(map, name.as_slice())),
        // The keys of data are text, even where YAML has a number.
        (Val::Map(map), Val::Int(int)) => Ok(key_of(map, Int::from(*int).digits().as_bytes())),
        (Val::Map(map), Val::Uint(int)) => Ok(key_of(map, Int::from(*int).digits().as_bytes())),
        (Val::Map(_), _) => wrong(&format!("{} cannot be used as a map key", key.kind())),
        _ => unfit(&whole, "indexed"),
    }
}

fn key_of<'a>(map: &Dict<'a>, key: &[u8]) -> Val<'a> {
    core::str::from_utf8(key)
        .ok()
        .and_then(|key| map.field(key))
        .unwrap_or(Val::Nil)
}

/// What `get` finds at an index into a list or a text. `length` is for the message.
fn pick<T>(index: &Val<'_>, length: usize, get: impl Fn(usize) -> Option<T>) -> Result<T> {
    let Some(Basic::Whole(at)) = basic(index) else {
        let kind = index.kind();
        return wrong(&format!("{kind} cannot be used to index a list or text"));
    };
    usize::try_from(at).ok().and_then(get).ok_or_else(|| {
        let text = format!("index {at} is out of range for length {length}");
        fault(Fault::IndexRange(text))
    })
}

/// A part of a text or a list. Only a part of a computed value is a copy, which consumes fuel.
fn slice<'a>(whole: &Val<'a>, indexes: &[Val<'a>], fuel: &Fuel) -> Result<Val<'a>> {
    match (whole, indexes.len()) {
        (Val::Text(text), 0..=2) => {
            let length = text.as_slice().len();
            let [start, end, _] = bounds(indexes, length, length)?;
            Ok(Val::Text(match text {
                Bytes::Lent(bytes) => Bytes::Lent(&bytes[start..end]),
                Bytes::Own(bytes) => {
                    fuel.text(end - start)?;
                    Bytes::Own(bytes[start..end].into())
                }
            }))
        }
        (Val::List(list), 0..=3) => {
            let [start, end, limit] = bounds(indexes, list.items().len(), list.capacity())?;
            if let List::Own(items) = list {
                fuel.text(size_of_val(&items[start..end]))?;
            }
            Ok(Val::List(list.slice(start, end, limit)))
        }
        (Val::Text(_), 3) => wrong("slice takes at most two indices for text"),
        (_, 0..=3) => unfit(whole, "sliced"),
        (_, count) => Err(fault(Fault::ArgumentCount {
            name: "slice".into(),
            wanted: Fault::wanted(1, 4),
            given: count + 1,
        })),
    }
}

/// The three bounds of a slice, for which `start <= end <= limit <= capacity` holds.
fn bounds(indexes: &[Val<'_>], length: usize, capacity: usize) -> Result<[usize; 3]> {
    let bound = |nth: usize, default| match indexes.get(nth) {
        Some(index) => pick(index, length, |at| (at <= capacity).then_some(at)),
        None => Ok(default),
    };
    let bounds = [bound(0, 0)?, bound(1, length)?, bound(2, capacity)?];
    match bounds {
        [from, to, _] | [_, from, to] if from > to => {
            let text = format!("invalid slice from {from} to {to}");
            Err(fault(Fault::IndexRange(text)))
        }
        _ => Ok(bounds),
    }
}

// Comparison. Values of different types cannot be compared, unless both are integers.

enum Basic<'v> {
    Bool(bool),
    Whole(i128),
    Float(f64),
    Complex(f64, f64),
    Text(&'v [u8]),
}

fn basic<'v>(value: &'v Val<'_>) -> Option<Basic<'v>> {
    Some(match value {
        Val::Bool(value) => Basic::Bool(*value),
        Val::Int(int) => Basic::Whole(i128::from(*int)),
        Val::Uint(int) => Basic::Whole(i128::from(*int)),
        Val::Byte(byte) => Basic::Whole(i128::from(*byte)),
        Val::Float(float) => Basic::Float(*float),
        Val::Complex(real, imaginary) => Basic::Complex(*real, *imaginary),
        Val::Text(text) => Basic::Text(text.as_slice()),
        Val::Absent | Val::Nil | Val::List(_) | Val::Map(_) => return None,
    })
}

fn equals_any(left: &Val<'_>, rights: &[Val<'_>], fuel: &Fuel) -> Result<bool> {
    if rights.is_empty() {
        return Err(fault(Fault::MissingArgument("eq")));
    }
    for right in rights {
        if equal(left, right, fuel)? {
            return Ok(true);
        }
    }
    Ok(false)
}

fn equal(left: &Val<'_>, right: &Val<'_>, fuel: &Fuel) -> Result<bool> {
    let incompatible = || {
        Err(fault(Fault::IncompatibleTypes(
            left.kind().into(),
            right.kind().into(),
        )))
    };
    match (basic(left), basic(right)) {
        (Some(a), Some(b)) => match (a, b) {
            (Basic::Bool(a), Basic::Bool(b)) => Ok(a == b),
            (Basic::Whole(a), Basic::Whole(b)) => Ok(a == b),
            (Basic::Float(a), Basic::Float(b)) => Ok(a == b),
            (Basic::Complex(a, b), Basic::Complex(c, d)) => Ok(a == c && b == d),
            (Basic::Text(a), Basic::Text(b)) => {
                fuel.scan(a.len().min(b.len()))?;
                Ok(a == b)
            }
            _ => incompatible(),
        },
        (None, None) => equal_composite(left, right, fuel),
        _ if left.is_nil() || right.is_nil() => Ok(false),
        _ => incompatible(),
    }
}

fn equal_composite(left: &Val<'_>, right: &Val<'_>, fuel: &Fuel) -> Result<bool> {
    if left.is_nil() || right.is_nil() {
        return Ok(left.is_nil() && right.is_nil());
    }
    match (left, right) {
        (Val::Map(left), Val::Map(right)) if left.is_record() && right.is_record() => {
            fuel.step((left.map().len() + right.map().len()) as u64)?;
            if !is_comparable(right.map()) {
                return Err(fault(Fault::NotComparable(
                    "records that hold lists or maps cannot be compared".into(),
                )));
            }
            let (left, right) = (left.map(), right.map());
            if left.shape() != right.shape() || left.len() != right.len() {
                return Ok(false);
            }
            for ((_, left), (_, right)) in left.iter().zip(right.iter()) {
                fuel.step(1)?;
                let same_kind = left.kind() == right.kind();
                if !same_kind || !equal(&left.into(), &right.into(), fuel)? {
                    return Ok(false);
                }
            }
            Ok(true)
        }
        _ => Err(fault(Fault::NotComparable(format!(
            "{} and {} cannot be compared",
            left.kind(),
            right.kind()
        )))),
    }
}

fn is_comparable(record: &crate::value::Map) -> bool {
    record.iter().all(|(_, value)| match value {
        Value::List(_) => false,
        Value::Map(inner) => {
            matches!(inner.shape(), Shape::Struct(_)) && inner.iter().all(|(_, value)| plain(value))
        }
        _ => true,
    })
}

fn plain(value: &Value) -> bool {
    !matches!(value, Value::List(_) | Value::Map(_))
}

fn less(left: &Val<'_>, right: &Val<'_>, fuel: &Fuel) -> Result<bool> {
    let unordered = |value: &Val<'_>| {
        Err(fault(Fault::NotComparable(format!(
            "{} cannot be compared with lt, le, gt or ge",
            value.kind()
        ))))
    };
    let (Some(a), Some(b)) = (basic(left), basic(right)) else {
        return unordered(if basic(left).is_none() { left } else { right });
    };
    match (a, b) {
        (Basic::Whole(a), Basic::Whole(b)) => Ok(a < b),
        (Basic::Float(a), Basic::Float(b)) => Ok(a < b),
        (Basic::Text(a), Basic::Text(b)) => {
            fuel.scan(a.len().min(b.len()))?;
            Ok(a.cmp(b) == Ordering::Less)
        }
        (Basic::Bool(_), Basic::Bool(_)) | (Basic::Complex(..), Basic::Complex(..)) => {
            unordered(left)
        }
        _ => Err(fault(Fault::IncompatibleTypes(
            left.kind().into(),
            right.kind().into(),
        ))),
    }
}

fn less_or_equal(left: &Val<'_>, right: &Val<'_>, rest: &[Val<'_>], fuel: &Fuel) -> Result<bool> {
    Ok(less(left, right, fuel)? || equals_any(left, rest, fuel)?)
}

// Escapes.

/// Joins the arguments and applies `escape`, which can expand each byte to at most `most` bytes.
/// Charges memory for that worst case, and refunds the unused part.
fn escaped<'a>(
    arguments: &[Val<'_>],
    fuel: &Fuel,
    most: usize,
    escape: fn(&[u8]) -> Vec<u8>,
) -> Result<Val<'a>> {
    let text: Cow<'_, [u8]> = match arguments {
        [Val::Text(text)] => text.as_slice().into(),
        _ => {
            let shown: Vec<_> = arguments.iter().map(or_placeholder).collect_small();
            printf::sprint(&shown, fuel)?.into()
        }
    };
    // Charge twice the size, since the text briefly exists twice while it is copied out of its
    // buffer.
    let size = text.len().saturating_mul(most).saturating_mul(2);
    fuel.scan(size)?;
    let mark = fuel.mark();
    fuel.allocate(size)?;
    let escaped = escape(&text);
    fuel.forget(mark, escaped.len() as u64);
    Ok(Val::bytes(escaped))
}

/// Replaces nil by the text that an action prints for it.
fn or_placeholder<'a>(value: &Val<'a>) -> Val<'a> {
    match value {
        Val::Absent | Val::Nil => Val::Text(Bytes::Lent(b"<no value>")),
        other => other.clone(),
    }
}
