//! The values of jet expressions.
//!
//! Jet treats a value differently if it comes from a list or map and has no name. Such a value can
//! be printed, but it cannot be an operand: `[[ range Data.l ]][[ . + 1 ]][[ end ]]` is an error,
//! and `[[ range _, v := Data.l ]][[ v + 1 ]][[ end ]]` is not.

use alloc::format;
use alloc::string::String;

use super::builtins::Function;
use crate::error::{JetFault, Kind, Result};
use crate::text::float;
use crate::value::{Int, List, Map, Text, Value, show};

/// A value of the language.
#[derive(Clone, Debug)]
pub(super) enum Val {
    /// No value: a missing member or `nil`. It prints nothing.
    Missing,
    /// Data that can be an operand. It is never null.
    Plain(Value),
    /// An element of a list or map that is not bound to a variable. It can be null.
    Inside(Value),
    /// A list of texts whose items can be operands, as `split` returns it.
    Texts(List),
    /// JSON. It is printed as text, but `range` iterates over its bytes.
    Bytes(Text),
    /// `ints(from, to)`
    Ints(i64, i64),
    /// A function that has not been called.
    Function(Function),
    /// Text that is printed as it is, as `writeJson` returns it.
    Print(Text),
    /// A variable of the scope that was not provided. It behaves like an empty map, but counts as
    /// false.
    NoMap,
    /// The result of `includeIfExists`. It prints nothing and counts as false.
    Hidden,
}

impl From<Value> for Val {
    /// Converts data that is accessed by name. Null becomes [`Val::Inside`], and anything else can
    /// be an operand.
    fn from(value: Value) -> Self {
        match value {
            Value::Null => Self::Inside(Value::Null),
            other => Self::Plain(other),
        }
    }
}

/// Appends `data` to `out` as an action prints it. A float is printed without an exponent.
pub(super) fn print_data(out: &mut String, data: &Value) {
    match data {
        Value::Float(number) => out.push_str(&float::format(*number, float::Form::Fixed, None)),
        other => show::append(out, other),
    }
}

impl Val {
    pub(super) fn float(number: f64) -> Self {
        Self::Plain(Value::Float(number))
    }

    pub(super) fn bool(value: bool) -> Self {
        Self::Plain(Value::Bool(value))
    }

    /// Converts a value that is assigned to a variable, so that a list or map element can be an
    /// operand.
    pub(super) fn named(self) -> Self {
        match self {
            Self::Inside(value) => value.into(),
            other => other,
        }
    }

    /// Converts this value to plain data. `None` for a missing value, an integer range or a
    /// function.
    pub(super) fn data(&self) -> Option<Value> {
        match self {
            Self::Plain(value) | Self::Inside(value) => Some(value.clone()),
            Self::Texts(list) => Some(Value::List(list.clone())),
            Self::Bytes(text) | Self::Print(text) => Some(Value::Text(text.clone())),
            Self::NoMap => Some(Value::Map(Map::new())),
            Self::Hidden => Some(Value::Bool(false)),
            Self::Missing | Self::Ints(..) | Self::Function(_) => None,
        }
    }

    /// Whether a condition is true. Missing values, null, false, zero and empty text are false.
    /// Empty lists and maps are true, and so is any non-null element that is not bound to a
    /// variable.
    pub(super) fn is_true(&self) -> bool {
        match self {
            Self::Missing | Self::NoMap | Self::Hidden => false,
            Self::Plain(value) => match value {
                Value::Null => false,
                Value::Bool(value) => *value,
                Value::Int(int) => int.as_i128() != 0,
                Value::Float(float) => *float != 0.0,
                Value::Text(text) => !text.is_empty(),
                Value::List(_) | Value::Map(_) => true,
            },
            Self::Inside(value) => !matches!(value, Value::Null),
            _ => true,
        }
    }

    /// The name of the type in messages.
    pub(super) fn kind(&self) -> &'static str {
        match self {
            Self::Missing => "nothing",
            Self::Plain(value) => value.kind(),
            Self::Inside(Value::Null) => "null",
            Self::Inside(_) => "an unnamed loop value; name it in the range with `_, v := …`",
            Self::Texts(_) => "list",
            Self::NoMap => "map",
            Self::Bytes(_) => "bytes",
            Self::Ints(..) => "a range of integers",
            Self::Function(_) => "a function",
            Self::Print(_) | Self::Hidden => "output",
        }
    }

    /// Appends the value as an action prints it.
    pub(super) fn print(&self, out: &mut String) {
        match self {
            Self::Missing | Self::Hidden | Self::Function(_) | Self::Ints(..) => {}
            Self::Plain(value) | Self::Inside(value) => print_data(out, value),
            Self::Texts(list) => show::append(out, &Value::List(list.clone())),
            Self::NoMap => out.push_str("map[]"),
            Self::Bytes(text) | Self::Print(text) => out.push_str(text),
        }
    }

    /// The text that `+` appends to another text. Unlike in an action, a float that is not a
    /// whole number can have an exponent.
    pub(super) fn joined(&self) -> Text {
        match self {
            Self::Plain(value) | Self::Inside(value) => show::text(value),
            other => {
                let mut out = String::new();
                other.print(&mut out);
                out.into()
            }
        }
    }

    /// The value as an operand of integer arithmetic.
    pub(super) fn to_integer(&self) -> Result<i64> {
        self.to_number(
            Int::wrapping_i64,
            |float| float as i64,
            |text| text.parse().ok(),
        )
    }

    /// The value as an operand of float arithmetic.
    pub(super) fn to_float(&self) -> Result<f64> {
        self.to_number(Int::as_f64, |float| float, |text| float::parse(text).ok())
    }

    /// Applies the conversion for the value's type. In jet `true` counts as 0 and `false` as 1.
    fn to_number<Number: From<bool>>(
        &self,
        of_int: fn(Int) -> Number,
        of_float: fn(f64) -> Number,
        of_text: fn(&str) -> Option<Number>,
    ) -> Result<Number> {
        let number = match self {
            Self::Plain(Value::Bool(value)) => Some(Number::from(!value)),
            Self::Plain(Value::Int(int)) => Some(of_int(*int)),
            Self::Plain(Value::Float(float)) => Some(of_float(*float)),
            Self::Plain(Value::Text(text)) => of_text(text),
            _ => None,
        };
        number.ok_or_else(|| self.no_number())
    }

    fn no_number(&self) -> crate::Error {
        let what = match self {
            // Do not quote the text, which may be a password.
            Self::Plain(Value::Text(_)) => "this text is not a number".into(),
            other => format!("{} is not a number", other.kind()),
        };
        Kind::Jet(JetFault::Type(what)).into()
    }
}
