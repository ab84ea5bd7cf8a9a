//! The static types of expressions.
//!
//! The reference checks expressions with the types of Go, and some results depend on them:
//! `1 == "1"` is an error when it is compiled, and `Data.i == "1"` is false. A [`Type`] models only
//! the aspects of a Go type that affect results.

use crate::error::expr::Words;

/// The static type of a part of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Type {
    base: Base,
    /// The list nesting depth around the base type, such as 2 for `[[1]]`.
    lists: u8,
}

/// The innermost type of nested lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Base {
    /// Unknown: the result of an operator on values that are only known at run time.
    Unknown,
    /// Go's `any`, such as the type of a member of `Data` or the result of a function. All other
    /// types can be assigned to it.
    Any,
    Nil,
    Bool,
    Int,
    Int64,
    Byte,
    Float,
    Text,
    Bytes,
    Texts,
    Time,
    Duration,
    Zone,
    Month,
    Weekday,
    Map,
    TextMap,
    Pairs,
    Groups,
    Function,
    Method(u8),
}

/// The subset of Go's `reflect.Kind` that the type checker distinguishes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Invalid,
    Interface,
    Bool,
    Int,
    Int64,
    Uint8,
    Float,
    String,
    Slice,
    Map,
    Struct,
    Pointer,
    Function,
}

/// The kinds that have nil as a value.
const NULLABLE: [Kind; 4] = [Kind::Slice, Kind::Map, Kind::Pointer, Kind::Function];

/// The maximum list nesting depth that a type tracks.
const NESTED: u8 = 200;

impl Type {
    /// An unknown type.
    pub(crate) const UNKNOWN: Self = Self::of(Base::Unknown);
    /// Go's `any`.
    pub(crate) const ANY: Self = Self::of(Base::Any);
    /// The literal `nil`.
    pub(crate) const NIL: Self = Self::of(Base::Nil);
    /// A bool.
    pub(crate) const BOOL: Self = Self::of(Base::Bool);
    /// Go's `int`.
    pub(crate) const INT: Self = Self::of(Base::Int);
    /// Go's `int64`, which for example `Unix()` returns.
    pub(crate) const INT64: Self = Self::of(Base::Int64);
    /// An item of a string of bytes.
    pub(crate) const BYTE: Self = Self::of(Base::Byte);
    /// A float.
    pub(crate) const FLOAT: Self = Self::of(Base::Float);
    /// Text.
    pub(crate) const TEXT: Self = Self::of(Base::Text);
    /// A string of bytes.
    pub(crate) const BYTES: Self = Self::of(Base::Bytes);
    /// Go's `[]string`, which for example `split` returns.
    pub(crate) const TEXTS: Self = Self::of(Base::Texts);
    /// A time.
    pub(crate) const TIME: Self = Self::of(Base::Time);
    /// A duration.
    pub(crate) const DURATION: Self = Self::of(Base::Duration);
    /// A time zone.
    pub(crate) const ZONE: Self = Self::of(Base::Zone);
    /// A month.
    pub(crate) const MONTH: Self = Self::of(Base::Month);
    /// A day of the week.
    pub(crate) const WEEKDAY: Self = Self::of(Base::Weekday);
    /// A map from text to anything.
    pub(crate) const MAP: Self = Self::of(Base::Map);
    /// A map from text to text.
    pub(crate) const TEXT_MAP: Self = Self::of(Base::TextMap);
    /// A map from anything to anything.
    pub(crate) const PAIRS: Self = Self::of(Base::Pairs);
    /// The result of `groupBy`: a map from anything to lists.
    pub(crate) const GROUPS: Self = Self::of(Base::Groups);
    /// A list of anything.
    pub(crate) const LIST: Self = Self {
        base: Base::Any,
        lists: 1,
    };
    /// A function.
    pub(crate) const FUNCTION: Self = Self::of(Base::Function);

    const fn of(base: Base) -> Self {
        Self { base, lists: 0 }
    }

    /// The type of the method at `index` in [`super::builtins::METHODS`].
    pub(super) const fn method(index: u8) -> Self {
        Self::of(Base::Method(index))
    }

    /// The method's index, if this is a method type.
    pub(super) fn as_method(self) -> Option<u8> {
        match self.base {
            Base::Method(index) if self.lists == 0 => Some(index),
            _ => None,
        }
    }

    /// The type of a list of this type.
    #[must_use]
    pub(crate) fn list_of(self) -> Self {
        if self.lists >= NESTED {
            Self::LIST
        } else {
            Self {
                base: self.base,
                lists: self.lists + 1,
            }
        }
    }

    /// The type of the members of a list or map. Unknown for all other types.
    #[must_use]
    pub(crate) fn element(self) -> Self {
        match self {
            Self { lists: 1.., .. } => Self {
                base: self.base,
                lists: self.lists - 1,
            },
            Self::TEXTS | Self::TEXT_MAP => Self::TEXT,
            Self::BYTES => Self::BYTE,
            Self::MAP | Self::PAIRS => Self::ANY,
            Self::GROUPS => Self::LIST,
            _ => Self::UNKNOWN,
        }
    }

    /// The type of the keys of a map. Unknown for all other types.
    #[must_use]
    pub(crate) fn key(self) -> Self {
        match self {
            Self::MAP | Self::TEXT_MAP => Self::TEXT,
            Self::PAIRS | Self::GROUPS => Self::ANY,
            _ => Self::UNKNOWN,
        }
    }

    /// Erases the information that the Go implementation loses when it converts to a Go type, such
    /// as a list's item type.
    #[must_use]
    pub(crate) fn forgetful(self) -> Self {
        match self {
            Self { lists: 1.., .. } => Self::LIST,
            Self::UNKNOWN => Self::ANY,
            _ => self,
        }
    }

    /// Whether the type is only known at run time.
    #[must_use]
    pub(crate) fn is_unknown(self) -> bool {
        matches!(self, Self::UNKNOWN | Self::ANY)
    }

    /// Whether this is any type of integer.
    #[must_use]
    pub(crate) fn is_integer(self) -> bool {
        matches!(self, Self::INT | Self::INT64 | Self::BYTE)
    }

    /// Whether this is any type of number.
    #[must_use]
    pub(crate) fn is_number(self) -> bool {
        self.is_integer() || self == Self::FLOAT
    }

    /// Whether this is any type of list, including bytes.
    #[must_use]
    pub(crate) fn is_list(self) -> bool {
        self.kind() == Kind::Slice
    }

    /// Whether this is any type of map.
    #[must_use]
    pub(crate) fn is_map(self) -> bool {
        self.kind() == Kind::Map
    }

    /// Whether a value of this type can be used where the other type is declared.
    #[must_use]
    pub(crate) fn assignable_to(self, other: Self) -> bool {
        match (self, other) {
            (Self::UNKNOWN, _) => false,
            (_, Self::ANY) | (Self { lists: 1.., .. }, Self { lists: 1.., .. }) => true,
            (Self::NIL, _) => NULLABLE.contains(&other.kind()),
            _ => self == other,
        }
    }

    /// Whether `==` accepts operands of these types.
    #[must_use]
    pub(crate) fn comparable_to(self, other: Self) -> bool {
        let families = self.family().zip(other.family());
        families.is_none_or(|(own, other)| own == other)
    }

    /// One type that stands for all those that compare with this one, or `None` if all types do.
    fn family(self) -> Option<Self> {
        match self {
            Self::UNKNOWN | Self::ANY | Self::NIL => None,
            Self::INT64 | Self::BYTE | Self::FLOAT => Some(Self::INT),
            Self::BYTES | Self::TEXTS | Self { lists: 1.., .. } => Some(Self::LIST),
            _ => Some(self),
        }
    }

    /// Whether a parameter of this type accepts an argument.
    pub(super) fn accepts(self, argument: Self) -> bool {
        match (self, argument) {
            (Self::ANY, _) | (_, Self::UNKNOWN | Self::ANY) => true,
            (_, Self::NIL) => self == Self::ZONE,
            (Self::INT, _) => argument.is_integer(),
            _ => argument.assignable_to(self),
        }
    }

    /// The type of a conditional whose branches have this type and the other one.
    pub(super) fn either(self, other: Self) -> Self {
        let alike = |a: Self, b: Self| a.assignable_to(b) && b.assignable_to(a);
        match (self, other) {
            (Self::NIL, ty) | (ty, Self::NIL) => ty,
            _ if !self.assignable_to(other) => Self::UNKNOWN,
            _ if other.lists > 0 && !alike(self.element(), other.element()) => Self::LIST,
            _ => self,
        }
    }

    /// Whether both types have the same Go kind, so that a list containing both keeps a specific
    /// item type.
    #[must_use]
    pub(crate) fn same_kind(self, other: Self) -> bool {
        self.kind() == other.kind()
    }

    /// The name of the type in messages.
    #[must_use]
    pub(crate) fn name(self) -> Words {
        if self.lists > 0 {
            return "a list".into();
        }
        match self.base {
            Base::Unknown | Base::Any => "anything",
            Base::Nil => "nil",
            Base::Bool => "a boolean",
            Base::Int | Base::Int64 | Base::Byte => "an integer",
            Base::Float => "a float",
            Base::Text => "text",
            Base::Bytes => "bytes",
            Base::Texts => "a list of text",
            Base::Time => "a time",
            Base::Duration => "a duration",
            Base::Zone => "a time zone",
            Base::Month => "a month",
            Base::Weekday => "a weekday",
            Base::Map | Base::TextMap | Base::Pairs | Base::Groups => "a map",
            Base::Function | Base::Method(_) => "a function",
        }
        .into()
    }

    fn kind(self) -> Kind {
        if self.lists > 0 {
            return Kind::Slice;
        }
        match self.base {
            Base::Unknown | Base::Nil => Kind::Invalid,
            Base::Any => Kind::Interface,
            Base::Bool => Kind::Bool,
            Base::Int | Base::Month | Base::Weekday => Kind::Int,
            Base::Int64 | Base::Duration => Kind::Int64,
            Base::Byte => Kind::Uint8,
            Base::Float => Kind::Float,
            Base::Text => Kind::String,
            Base::Bytes | Base::Texts => Kind::Slice,
            Base::Time => Kind::Struct,
            Base::Zone => Kind::Pointer,
            Base::Map | Base::TextMap | Base::Pairs | Base::Groups => Kind::Map,
            Base::Function | Base::Method(_) => Kind::Function,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_lists_can_be_assigned_to_each_other() {
        assert!(Type::INT.list_of().assignable_to(Type::TEXT.list_of()));
        assert!(!Type::TEXTS.assignable_to(Type::LIST));
        assert_eq!(Type::INT.list_of().list_of().element().element(), Type::INT);
    }

    #[test]
    fn any_type_can_be_assigned_to_anything_but_not_to_an_unknown_type() {
        assert!(Type::INT.assignable_to(Type::ANY) && !Type::INT.assignable_to(Type::UNKNOWN));
    }
}
