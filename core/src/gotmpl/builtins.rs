//! The functions of the language.

use alloc::format;
use alloc::vec::Vec;
use core::cmp::Ordering;

use super::printf;
use super::val::{Bytes, Dict, List, Val};
use crate::error::{Error, GotmplFault as Fault, Kind, Result};
use crate::names::Fuel;
use crate::text::escape;
use crate::value::{Int, Map, Shape, Value};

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

    /// Calls the function. The number of arguments has been checked. `has_mark` is set if `printf`
    /// writes an error into its result.
    pub(super) fn apply<'a>(
        self,
        arguments: &[Val<'a>],
        has_mark: &mut bool,
        fuel: &Fuel,
    ) -> Result<Val<'a>> {
        let (first, rest) = arguments.split_first().unwrap_or((&Val::Absent, &[]));
        let second = rest.first().unwrap_or(&Val::Absent);
        let text = |bytes: Vec<u8>| {
            fuel.allocate(bytes.len())?;
            Ok(Val::bytes(bytes))
        };
        let ordered = |holds: fn(Ordering) -> bool| match relate(first, second, fuel)? {
            Relation::Order(order) => Ok(Val::Bool(holds(order))),
            Relation::Same | Relation::Different | Relation::Undefined => {
                Err(no_order(first, second))
            }
        };
        match self {
            Self::And | Self::Or => Ok(arguments.last().cloned().unwrap_or(Val::Absent)),
            Self::Call => Err(fault(Fault::NotFunction(first.kind().into()))),
            Self::Eq if rest.is_empty() => Err(fault(Fault::MissingArgument("eq"))),
            Self::Eq | Self::Ne => {
                is_among(first, rest, fuel).map(|found| Val::Bool(found == (self == Self::Eq)))
            }
            Self::Lt => ordered(Ordering::is_lt),
            Self::Le => ordered(Ordering::is_le),
            Self::Gt => ordered(Ordering::is_gt),
            Self::Ge => ordered(Ordering::is_ge),
            Self::Html => text(escape::html(to_escape(arguments, 5, fuel)?.as_slice())),
            Self::Js => text(escape::js(to_escape(arguments, 6, fuel)?.as_slice())),
            Self::Urlquery => text(escape::url(to_escape(arguments, 3, fuel)?.as_slice())),
            Self::Index if first.is_nil() => unfit(first, "indexed"),
            Self::Index => rest.iter().try_fold(first.clone(), member),
            Self::Len => length(first),
            Self::Not => Ok(Val::Bool(!first.is_true())),
            Self::Print => text(printf::sprint(arguments, fuel)?),
            Self::Println => text(printf::sprintln(arguments, fuel)?),
            Self::Printf => match first {
                Val::Text(format) => {
                    let bytes;
                    (bytes, *has_mark) = printf::sprintf(format.as_slice(), rest, fuel)?;
                    text(bytes)
                }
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
    let Some(at) = integer(index) else {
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

fn integer(value: &Val<'_>) -> Option<i128> {
    match *value {
        Val::Int(int) => Some(int.into()),
        Val::Uint(int) => Some(int.into()),
        Val::Byte(byte) => Some(byte.into()),
        _ => None,
    }
}

/// How one value relates to another. All six comparisons take their answer from this.
#[derive(Clone, Copy)]
enum Relation {
    Order(Ordering),
    /// Equal values that have no order.
    Same,
    /// Unequal values that have no order.
    Different,
    /// The values cannot be compared.
    Undefined,
}

impl Relation {
    fn is_equal(self) -> bool {
        matches!(self, Self::Same | Self::Order(Ordering::Equal))
    }
}

/// The table of the pairs that can be compared.
fn relate(left: &Val<'_>, right: &Val<'_>, fuel: &Fuel) -> Result<Relation> {
    use Relation::{Different, Order, Same, Undefined};
    let same_if = |equal| if equal { Same } else { Different };
    Ok(match (left, right) {
        (Val::Text(a), Val::Text(b)) => {
            fuel.scan(a.as_slice().len().min(b.as_slice().len()))?;
            Order(a.as_slice().cmp(b.as_slice()))
        }
        // With NaN on either side, `ne`, `gt` and `ge` hold.
        (Val::Float(a), Val::Float(b)) => Order(a.partial_cmp(b).unwrap_or(Ordering::Greater)),
        (Val::Bool(a), Val::Bool(b)) => same_if(a == b),
        (Val::Complex(a, i), Val::Complex(b, j)) => same_if((a, i) == (b, j)),
        (Val::Map(a), Val::Map(b)) if a.is_record() && b.is_record() && is_comparable(b.map()) => {
            same_if(left.kind() == right.kind() && same_fields(a.map(), b.map(), fuel)?)
        }
        (Val::Absent | Val::Nil, other) | (other, Val::Absent | Val::Nil) => {
            same_if(other.is_nil())
        }
        _ => match (integer(left), integer(right)) {
            (Some(a), Some(b)) => Order(a.cmp(&b)),
            _ => Undefined,
        },
    })
}

/// Compares two records of one type. [`is_comparable`] limits the depth.
fn same_fields(left: &Map, right: &Map, fuel: &Fuel) -> Result<bool> {
    let mut pairs = left.iter().zip(right.iter());
    pairs.try_fold(true, |same, ((_, a), (_, b))| {
        fuel.step(2)?;
        Ok(same && relate(&a.into(), &b.into(), fuel)?.is_equal())
    })
}

/// Whether `value` equals one of `choices`. Choices after the first match may be of any type.
fn is_among(value: &Val<'_>, choices: &[Val<'_>], fuel: &Fuel) -> Result<bool> {
    for choice in choices {
        match relate(value, choice, fuel)? {
            Relation::Undefined => return Err(no_equality(value, choice)),
            relation if relation.is_equal() => return Ok(true),
            _ => {}
        }
    }
    Ok(false)
}

#[cold]
fn no_equality(left: &Val<'_>, right: &Val<'_>) -> Error {
    let (one, other) = (left.kind(), right.kind());
    fault(match (left, right) {
        (Val::Map(a), Val::Map(b)) if a.is_record() && b.is_record() => {
            Fault::NotComparable("records that hold lists or maps cannot be compared".into())
        }
        (Val::List(_) | Val::Map(_), Val::List(_) | Val::Map(_)) => {
            Fault::NotComparable(format!("{one} and {other} cannot be compared"))
        }
        _ => Fault::IncompatibleTypes(one.into(), other.into()),
    })
}

#[cold]
fn no_order(left: &Val<'_>, right: &Val<'_>) -> Error {
    let kind = match (left, right) {
        (Val::Absent | Val::Nil | Val::List(_) | Val::Map(_), _) => left.kind(),
        (_, Val::Absent | Val::Nil | Val::List(_) | Val::Map(_)) => right.kind(),
        _ if left.kind() == right.kind() => left.kind(),
        _ => return no_equality(left, right),
    };
    let text = format!("{kind} cannot be compared with lt, le, gt or ge");
    fault(Fault::NotComparable(text))
}

fn is_comparable(record: &Map) -> bool {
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

/// The arguments of an escape function as one text. The fuel must cover the worst case: each byte
/// becomes `growth` bytes, and the result is copied once.
fn to_escape<'a>(arguments: &[Val<'a>], growth: usize, fuel: &Fuel) -> Result<Bytes<'a>> {
    let [Val::Text(text)] = arguments else {
        let shown: Vec<_> = arguments.iter().map(or_placeholder).collect();
        return to_escape(&[Val::bytes(printf::sprint(&shown, fuel)?)], growth, fuel);
    };
    let room = text.as_slice().len().saturating_mul(2 * growth);
    fuel.scan(room)?;
    fuel.check_memory(room)?;
    Ok(text.clone())
}

/// Replaces nil by the text that an action prints for it.
fn or_placeholder<'a>(value: &Val<'a>) -> Val<'a> {
    match value {
        Val::Absent | Val::Nil => Val::Text(Bytes::Lent(b"<no value>")),
        other => other.clone(),
    }
}
