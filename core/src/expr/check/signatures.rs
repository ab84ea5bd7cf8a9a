//! The types that the binary operators and the loops take and return.

use crate::expr::ast::{Binary, Loop};
use crate::expr::types::Type;

/// A set of types, with a bit for each class that the operators tell apart.
type Classes = u16;

/// The left operand, the right operand and the result.
type Signature = (Classes, Classes, Type);

/// The type of the result, or `None` if `operator` does not take these operands.
pub(super) fn result(operator: Binary, left: Type, right: Type) -> Option<Type> {
    let test = |fits: bool| fits.then_some(Type::BOOL);
    let signatures = match operator {
        Binary::Add => ADD,
        Binary::Subtract => SUBTRACT,
        Binary::Multiply => MULTIPLY,
        Binary::Divide | Binary::Power | Binary::Caret => &[both(NUMBER, Type::FLOAT)],
        Binary::Modulo => &[both(INTEGER, Type::INT)],
        Binary::Range => &[both(INTEGER, Type::INT.list_of())],
        Binary::And | Binary::AndAnd | Binary::Or | Binary::OrOr => &[both(BOOL, Type::BOOL)],
        Binary::Less | Binary::LessEqual | Binary::More | Binary::MoreEqual => ORDER,
        Binary::Contains | Binary::StartsWith | Binary::EndsWith => &[both(TEXT, Type::BOOL)],
        Binary::Matches => &[both(TEXT, Type::BOOL), (BYTES, TEXT, Type::BOOL)],
        Binary::In if right.is_list() => return test(left.comparable_to(right.element())),
        Binary::In if right.is_map() => return test(right.key().accepts(left)),
        Binary::In => IN_OTHER,
        Binary::Equal
        | Binary::EqualInts
        | Binary::EqualTexts
        | Binary::NotEqual
        | Binary::NotEqualInts
        | Binary::NotEqualTexts => return test(left.comparable_to(right)),
        Binary::Coalesce => return Some(with_default(left, right)),
    };
    let (left, right) = (class(left), class(right));
    signatures
        .iter()
        .find(|(lefts, rights, _)| lefts & left != 0 && rights & right != 0)
        .map(|(.., result)| *result)
}

/// The type that a loop needs from its predicate, and the type of its result. `body` is the type
/// that the predicate has.
pub(super) fn of_loop(kind: Loop, list: Type, body: Option<Type>) -> (Type, Type) {
    let item = list.element();
    match kind {
        Loop::All | Loop::Any | Loop::None | Loop::One => (Type::BOOL, Type::BOOL),
        Loop::Count | Loop::FindIndex | Loop::FindLastIndex => (Type::BOOL, Type::INT),
        Loop::Find | Loop::FindLast | Loop::MustFind | Loop::MustFindLast => (Type::BOOL, item),
        Loop::Filter if list.is_unknown() => (Type::BOOL, Type::LIST),
        Loop::Filter => (Type::BOOL, item.list_of()),
        Loop::GroupBy => (Type::ANY, Type::GROUPS),
        Loop::Map => (Type::ANY, body.unwrap_or(item).list_of()),
        Loop::Reduce => (Type::ANY, body.unwrap_or(item)),
        Loop::SortBy => (Type::ANY, list),
        Loop::Sum => (Type::ANY, body.map_or(item, Type::forgetful)),
    }
}

fn with_default(value: Type, default: Type) -> Type {
    match (value, default) {
        (Type::NIL, ty) | (ty, Type::NIL) => ty,
        _ if default.assignable_to(value) => value,
        _ => Type::UNKNOWN,
    }
}

fn class(ty: Type) -> Classes {
    match ty {
        Type::UNKNOWN | Type::ANY => UNKNOWN,
        Type::BOOL => BOOL,
        Type::INT | Type::INT64 | Type::BYTE => INTEGER,
        Type::FLOAT => FLOAT,
        Type::TEXT => TEXT,
        Type::BYTES => BYTES,
        Type::TIME => TIME,
        Type::DURATION => DURATION,
        _ => OTHER,
    }
}

/// The signature for two operands that are each of `classes` or unknown.
const fn both(classes: Classes, result: Type) -> Signature {
    (classes | UNKNOWN, classes | UNKNOWN, result)
}

const UNKNOWN: Classes = 1;
const BOOL: Classes = 1 << 1;
const INTEGER: Classes = 1 << 2;
const FLOAT: Classes = 1 << 3;
const TEXT: Classes = 1 << 4;
const BYTES: Classes = 1 << 5;
const TIME: Classes = 1 << 6;
const DURATION: Classes = 1 << 7;
const OTHER: Classes = 1 << 8;
const NUMBER: Classes = INTEGER | FLOAT;

// In each table, the first signature that fits is used.

const ADD: &[Signature] = &[
    (INTEGER, INTEGER, Type::INT),
    (NUMBER, NUMBER, Type::FLOAT),
    (TEXT, TEXT, Type::TEXT),
    (DURATION, DURATION, Type::DURATION),
    (DURATION, TIME, Type::TIME),
    (TIME, DURATION, Type::TIME),
    (
        UNKNOWN,
        NUMBER | TEXT | TIME | DURATION | UNKNOWN,
        Type::UNKNOWN,
    ),
    (NUMBER | TEXT | TIME | DURATION, UNKNOWN, Type::UNKNOWN),
];

const SUBTRACT: &[Signature] = &[
    (INTEGER, INTEGER, Type::INT),
    (NUMBER, NUMBER, Type::FLOAT),
    (DURATION, DURATION, Type::DURATION),
    (TIME, DURATION, Type::TIME),
    (TIME, TIME, Type::DURATION),
    (UNKNOWN, NUMBER | TIME | DURATION | UNKNOWN, Type::UNKNOWN),
    (NUMBER | TIME | DURATION, UNKNOWN, Type::UNKNOWN),
];

const MULTIPLY: &[Signature] = &[
    (INTEGER, INTEGER, Type::INT),
    (NUMBER, NUMBER, Type::FLOAT),
    (NUMBER | DURATION, NUMBER | DURATION, Type::DURATION),
    both(NUMBER | DURATION, Type::UNKNOWN),
];

const ORDER: &[Signature] = &[
    both(NUMBER, Type::BOOL),
    both(TEXT, Type::BOOL),
    both(TIME, Type::BOOL),
    both(DURATION, Type::BOOL),
];

/// `in` with a right side that is not known to be a list or a map.
const IN_OTHER: &[Signature] = &[
    (Classes::MAX, UNKNOWN, Type::BOOL),
    (UNKNOWN, TEXT | TIME, Type::BOOL),
    (TEXT, TIME, Type::BOOL),
];
