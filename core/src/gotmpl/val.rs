//! The values of a template, with the types of Go.
//!
//! Data and literals are borrowed from the caller's value and from the template, so that they are
//! not copied.

use alloc::borrow::Cow;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::value::{List as Shared, Map, Shape, Value};

/// A value of a template.
#[derive(Clone, Debug)]
pub(super) enum Val<'a> {
    /// No value: an unknown key of a map, or the data of a template that was called without any.
    Absent,
    /// A null in the data. It is printed as `<nil>` in a list, and accessing a field of it is an
    /// error.
    Nil,
    Bool(bool),
    Int(i64),
    /// An integer above 2^63-1.
    Uint(u64),
    /// A byte of a text, as `index` returns it.
    Byte(u8),
    Float(f64),
    Complex(f64, f64),
    Text(Bytes<'a>),
    List(List<'a>),
    Map(Dict<'a>),
}

/// Text. It need not be UTF-8, since a slice can split a character.
#[derive(Clone, Debug)]
pub(super) enum Bytes<'a> {
    Lent(&'a [u8]),
    Own(Arc<[u8]>),
}

/// A list, or a part of one.
#[derive(Clone, Debug)]
pub(super) enum List<'a> {
    /// A borrowed list that models a Go slice: `reach` extends to its capacity, and `len` is its
    /// length.
    Lent {
        reach: &'a [Value],
        len: usize,
    },
    Own(Shared),
}

/// A map or a record.
#[derive(Clone, Debug)]
pub(super) enum Dict<'a> {
    Lent(&'a Map),
    Own(Map),
}

impl<'a> From<&'a Value> for Val<'a> {
    fn from(value: &'a Value) -> Self {
        match value {
            Value::Null => Self::Nil,
            Value::Bool(value) => Self::Bool(*value),
            Value::Int(int) => match int.as_i64() {
                Some(int) => Self::Int(int),
                None => Self::Uint(int.wrapping_i64() as u64),
            },
            Value::Float(float) => Self::Float(*float),
            Value::Text(text) => Self::Text(Bytes::Lent(text.as_bytes())),
            Value::List(items) => Self::List(List::Lent {
                reach: items,
                len: items.len(),
            }),
            Value::Map(map) => Self::Map(Dict::Lent(map)),
        }
    }
}

impl Val<'_> {
    /// Wraps an owned value, such as the result of a function.
    pub(super) fn own(value: Value) -> Self {
        match value {
            // Sharing the text keeps its address, by which a secret is known.
            Value::Text(text) => Self::Text(Bytes::Own(text.into())),
            Value::List(items) => Self::List(List::Own(items)),
            Value::Map(map) => Self::Map(Dict::Own(map)),
            Value::Null => Self::Nil,
            Value::Bool(value) => Self::Bool(value),
            Value::Int(int) => match int.as_i64() {
                Some(int) => Self::Int(int),
                None => Self::Uint(int.wrapping_i64() as u64),
            },
            Value::Float(float) => Self::Float(float),
        }
    }

    pub(super) fn bytes(bytes: Vec<u8>) -> Self {
        Self::Text(Bytes::Own(bytes.into()))
    }

    /// The value as data; `None` for a complex number and for text that is not UTF-8.
    pub(super) fn to_value(&self) -> Option<Value> {
        Some(match self {
            Self::Absent | Self::Nil => Value::Null,
            Self::Bool(value) => Value::Bool(*value),
            Self::Int(int) => Value::Int((*int).into()),
            Self::Uint(int) => Value::Int((*int).into()),
            Self::Byte(byte) => Value::Int(i64::from(*byte).into()),
            Self::Float(float) => Value::Float(*float),
            Self::Complex(..) => return None,
            Self::Text(text) => Value::text(core::str::from_utf8(text.as_slice()).ok()?),
            Self::List(List::Own(items)) => Value::List(items.clone()),
            Self::List(list) => Value::list(list.items().to_vec()),
            Self::Map(map) => Value::Map(map.map().clone()),
        })
    }

    /// Whether the value is true in a condition: neither zero, nor empty, nor nil.
    pub(super) fn is_true(&self) -> bool {
        match self {
            Self::Absent | Self::Nil => false,
            Self::Bool(value) => *value,
            Self::Int(int) => *int != 0,
            Self::Uint(int) => *int != 0,
            Self::Byte(byte) => *byte != 0,
            Self::Float(float) => *float != 0.0,
            Self::Complex(real, imaginary) => *real != 0.0 || *imaginary != 0.0,
            Self::Text(text) => !text.as_slice().is_empty(),
            Self::List(list) => !list.items().is_empty(),
            Self::Map(map) => map.is_record() || !map.map().is_empty(),
        }
    }

    pub(super) fn is_nil(&self) -> bool {
        matches!(self, Self::Absent | Self::Nil)
    }

    /// The name of the Go type.
    pub(super) fn type_name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Absent | Self::Nil => "<nil>",
            Self::Bool(_) => "bool",
            Self::Int(_) => "int",
            Self::Uint(_) => "uint64",
            Self::Byte(_) => "uint8",
            Self::Float(_) => "float64",
            Self::Complex(..) => "complex128",
            Self::Text(_) => "string",
            Self::List(list) => {
                match list.items().first().and_then(Value::as_map).map(Map::shape) {
                    Some(Shape::Struct(struct_type)) => {
                        return Cow::Owned(format!("[]{}", struct_type.name));
                    }
                    _ => "[]interface {}",
                }
            }
            Self::Map(map) => match map.map().shape() {
                Shape::Struct(struct_type) => struct_type.name,
                Shape::Texts => "map[string]string",
                Shape::Plain | Shape::Absent | Shape::Record(_) => "map[string]interface {}",
            },
        })
    }

    /// The name of the type in messages.
    pub(super) fn kind(&self) -> &'static str {
        match self {
            Self::Absent | Self::Nil => "nil",
            Self::Bool(_) => "a bool",
            Self::Int(_) | Self::Uint(_) | Self::Byte(_) => "an integer",
            Self::Float(_) => "a float",
            Self::Complex(..) => "a complex number",
            Self::Text(_) => "text",
            Self::List(_) => "a list",
            Self::Map(map) => match map.map().shape() {
                Shape::Struct(struct_type) => struct_type.name,
                _ => "a map",
            },
        }
    }
}

impl Bytes<'_> {
    pub(super) fn as_slice(&self) -> &[u8] {
        match self {
            Self::Lent(bytes) => bytes,
            Self::Own(bytes) => bytes,
        }
    }
}

impl<'a> List<'a> {
    pub(super) fn items(&self) -> &[Value] {
        match self {
            Self::Lent { reach, len } => reach.get(..*len).unwrap_or(reach),
            Self::Own(items) => items,
        }
    }

    pub(super) fn get(&self, at: usize) -> Option<Val<'a>> {
        match self {
            Self::Lent { reach, len } if at < *len => reach.get(at).map(Val::from),
            Self::Lent { .. } => None,
            Self::Own(items) => items.get(at).map(|item| Val::own(item.clone())),
        }
    }

    /// The capacity of the slice.
    pub(super) fn capacity(&self) -> usize {
        match self {
            Self::Lent { reach, .. } => reach.len(),
            Self::Own(items) => items.len(),
        }
    }

    /// The slice `list[start:end:limit]`. The caller has checked the bounds.
    pub(super) fn slice(&self, start: usize, end: usize, limit: usize) -> Self {
        match self {
            Self::Lent { reach, .. } => Self::Lent {
                reach: reach.get(start..limit).unwrap_or(&[]),
                len: end.saturating_sub(start),
            },
            Self::Own(items) => Self::Own(items.get(start..end).unwrap_or(&[]).to_vec().into()),
        }
    }
}

impl<'a> Dict<'a> {
    pub(super) fn map(&self) -> &Map {
        match self {
            Self::Lent(map) => map,
            Self::Own(map) => map,
        }
    }

    pub(super) fn is_record(&self) -> bool {
        matches!(self.map().shape(), Shape::Struct(_))
    }

    /// Looks up the member called `name`.
    pub(super) fn field(&self, name: &str) -> Option<Val<'a>> {
        match self {
            Self::Lent(map) => map.field(name).map(Val::from),
            Self::Own(map) => map.field(name).map(|value| Val::own(value.clone())),
        }
    }

    /// The key and value of the entry at index `at`, in key order.
    pub(super) fn entry(&self, at: usize) -> Option<(Val<'a>, Val<'a>)> {
        match self {
            Self::Lent(map) => {
                let (key, value) = map.entries().get(at)?;
                Some((Val::Text(Bytes::Lent(key.as_bytes())), value.into()))
            }
            Self::Own(map) => {
                let (key, value) = map.entries().get(at)?;
                Some((Val::own(Value::Text(key.clone())), Val::own(value.clone())))
            }
        }
    }
}
