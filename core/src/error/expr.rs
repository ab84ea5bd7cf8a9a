//! Mistakes in expressions.

use alloc::borrow::Cow;
use alloc::string::String;
use core::fmt;

/// Text in a message, usually the name of a type.
pub(crate) type Words = Cow<'static, str>;

/// A mistake in an expression.
///
/// Messages name the types of values, never a value, because that can be a password.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ExprFault {
    /// A token that is not allowed here, as written.
    UnexpectedToken(String),
    /// The expression is incomplete.
    UnexpectedEnd,
    /// A character that is not part of the language.
    BadCharacter(char),
    /// A number with letters or wrong digits in it.
    BadNumber(String),
    /// A number that is too large or has no digits.
    BadLiteral(String),
    /// An unknown escape sequence.
    BadEscape,
    /// Quoted text without a closing quote.
    Unterminated,
    /// `/*` without `*/`.
    UnclosedComment,
    /// A key that is not allowed in a map literal.
    MapKey(String),
    /// A dot without a name after it.
    ExpectedName,
    /// A function with a predicate has too few arguments.
    MissingArgument(String),
    /// A predicate with `;` but without braces.
    PredicateBraces,
    /// `??` mixed with another operator without parentheses.
    MixedCoalesce(&'static str),

    /// An unknown name, and the most similar known name.
    UnknownName(String, Option<String>),
    /// An unknown member of a type, and the most similar known member.
    NoField(Words, String, Option<String>),
    /// A `let` with a name that is already declared.
    Redeclared(String),
    /// `#` outside of a predicate, or an unknown `#name`.
    BadPointer(String),
    /// An operator with operands of types that it does not support.
    TypeMismatch(&'static str, Words, Words),
    /// A key or index of the wrong type, and the type that is indexed.
    IndexType(Words, Words),
    /// A value that cannot be sliced, or a bound that is not an integer.
    SliceType(Words),
    /// A predicate that is not boolean, and its type.
    PredicateType(Words),
    /// A condition that is not boolean, and its type.
    ConditionType(Words),
    /// A function with an argument of the wrong type.
    ArgumentType(Words, Words),
    /// A function with the wrong number of arguments.
    ArgumentCount(Words, usize),
    /// A call of a value that is not a function.
    NotCallable(Words),
    /// A call to a method that returns more than one value.
    Signature(Words),
    /// An expression that must be boolean but is not, and its actual type.
    ExpectedBool(Words),

    /// An operator with values of types that it does not support, found during evaluation.
    OperandType(&'static str, Words, Words),
    /// A value of the wrong type, found during evaluation: the expected type and the type found.
    WrongType(&'static str, Words),
    /// A value that cannot be converted: the target type and the type found.
    Conversion(&'static str, Words),
    /// A member access on a value that has no members.
    Fetch(String, Words),
    /// An index that is out of range, and the length of the list.
    IndexRange(i64, usize),
    /// Integer division by zero.
    DivideByZero,
    /// A shift by a negative number.
    NegativeShift(i64),
    /// `reduce` of an empty list without an initial value.
    EmptyReduce,
    /// A value that cannot be a key of a map.
    Unhashable(Words),
    /// A sort order other than `asc` and `desc`.
    BadSortOrder,
    /// A slice or index in the middle of a character.
    SplitCharacter,

    /// The expression has too many syntax tree nodes.
    Nodes(usize),
    /// The expression is nested too deeply.
    Depth(usize),
    /// The evaluation needs too much memory.
    Memory(u64),

    /// A mistake in a regular expression.
    BadPattern(String),
    /// Text that is not JSON, or a value that JSON cannot represent.
    BadJson(String),
    /// Text that is not base64, or does not encode text.
    BadBase64(String),
    /// Text that is not a date, and why.
    BadDate(String),
    /// Text that is not a duration.
    BadDuration,
    /// A time zone that this machine does not know.
    BadZone,
}

impl ExprFault {
    /// The name of the mistake in the test vectors.
    #[must_use]
    pub fn code(&self) -> &'static str {
        match self {
            Self::UnexpectedToken(_) => "syntax_unexpected_token",
            Self::UnexpectedEnd => "syntax_unexpected_end",
            Self::BadCharacter(_) => "syntax_bad_char",
            Self::BadNumber(_) => "syntax_bad_number",
            Self::BadLiteral(_) => "syntax_bad_literal",
            Self::BadEscape => "syntax_bad_escape",
            Self::Unterminated => "syntax_unterminated",
            Self::UnclosedComment => "syntax_unclosed_comment",
            Self::MapKey(_) => "syntax_map_key",
            Self::ExpectedName => "syntax_expected_name",
            Self::MissingArgument(_) => "syntax_arg_count",
            Self::PredicateBraces => "syntax_predicate_brackets",
            Self::MixedCoalesce(_) => "syntax_mixed_coalesce",
            Self::UnknownName(..) => "unknown_name",
            Self::NoField(..) => "no_field",
            Self::Redeclared(_) => "redeclare",
            Self::BadPointer(_) => "bad_pointer",
            Self::TypeMismatch(..) => "type_mismatch",
            Self::IndexType(..) => "index_type",
            Self::SliceType(_) => "slice_type",
            Self::PredicateType(_) => "predicate_type",
            Self::ConditionType(_) => "cond_type",
            Self::ArgumentType(..) => "arg_type",
            Self::ArgumentCount(..) => "arg_count",
            Self::NotCallable(_) => "not_callable",
            Self::Signature(_) => "func_signature",
            Self::ExpectedBool(_) => "expected_bool",
            Self::OperandType(..) => "operand_type",
            Self::WrongType(..) => "wrong_dynamic_type",
            Self::Conversion(..) => "conversion",
            Self::Fetch(..) => "fetch",
            Self::IndexRange(..) => "index_range",
            Self::DivideByZero => "div_by_zero",
            Self::NegativeShift(_) => "negative_shift",
            Self::EmptyReduce => "reduce_empty",
            Self::Unhashable(_) => "unhashable",
            Self::BadSortOrder => "bad_sort_order",
            Self::SplitCharacter => "split_character",
            Self::Nodes(_) | Self::Depth(_) => "limit_nodes",
            Self::Memory(_) => "limit_memory",
            Self::BadPattern(_) => "bad_regex",
            Self::BadJson(_) => "bad_json",
            Self::BadBase64(_) => "bad_base64",
            Self::BadDate(_) => "bad_date",
            Self::BadDuration => "bad_duration",
            Self::BadZone => "bad_timezone",
        }
    }
}

impl fmt::Display for ExprFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnexpectedToken(found) => write!(f, "unexpected {found}"),
            Self::UnexpectedEnd => f.write_str("unexpected end of the expression (EOF)"),
            Self::BadCharacter(found) if "“”„‘’«»".contains(*found) => {
                write!(
                    f,
                    "typographic quotes such as {found} do not quote text: write ' or \""
                )
            }
            Self::BadCharacter(found) => write!(f, "character {found:?} has no meaning here"),
            Self::BadNumber(text) => write!(f, "{text} is not a number"),
            Self::BadLiteral(text) => write!(f, "number {text} is out of range or has no digits"),
            Self::BadEscape => f.write_str("unknown escape after a backslash"),
            Self::Unterminated => f.write_str("quoted text has no closing quote"),
            Self::UnclosedComment => f.write_str("comment is not closed by */"),
            Self::MapKey(found) => {
                write!(
                    f,
                    "a map key must be a name, a number, a string or a parenthesized expression, not {found}"
                )
            }
            Self::ExpectedName => f.write_str("expected a name after the dot"),
            Self::MissingArgument(name) => write!(f, "{name} needs more arguments"),
            Self::PredicateBraces => {
                f.write_str("a predicate with several statements needs braces { }")
            }
            Self::MixedCoalesce(operator) => {
                write!(f, "?? and {operator} cannot be mixed without parentheses")
            }
            Self::UnknownName(name, near) => {
                write!(f, "unknown name {name}")?;
                suggest(f, near.as_deref())
            }
            Self::NoField(kind, name, near) => {
                write!(f, "{kind} has no member {name}")?;
                suggest(f, near.as_deref())
            }
            Self::Redeclared(name) => write!(f, "{name} is already declared"),
            Self::BadPointer(name) => write!(f, "#{name} has no meaning here"),
            Self::TypeMismatch("", operand, _) | Self::OperandType("", operand, _) => {
                write!(f, "the operator does not take {operand}")
            }
            Self::TypeMismatch(operator, operand, other)
            | Self::OperandType(operator, operand, other)
                if other.is_empty() =>
            {
                write!(f, "operator {operator} does not take {operand}")
            }
            Self::TypeMismatch(operator, left, right)
            | Self::OperandType(operator, left, right) => {
                write!(f, "operator {operator} does not take {left} and {right}")
            }
            Self::IndexType(key, container) => write!(f, "{container} cannot be indexed by {key}"),
            Self::SliceType(kind) => write!(f, "cannot slice with {kind}"),
            Self::PredicateType(kind) => {
                write!(f, "the predicate must be a boolean, but it is {kind}")
            }
            Self::ConditionType(kind) => {
                write!(f, "the condition must be a boolean, but it is {kind}")
            }
            Self::ArgumentType(name, kind) => write!(f, "{name} does not take {kind}"),
            Self::ArgumentCount(name, given) => write!(f, "{name} does not take {given} arguments"),
            Self::NotCallable(kind) => write!(f, "{kind} is not a function"),
            Self::Signature(name) => write!(f, "{name} returns more than one value"),
            Self::ExpectedBool(kind) => write!(f, "expected bool, got {kind}"),
            Self::WrongType(wanted, found) => write!(f, "expected {wanted}, got {found}"),
            Self::Conversion(wanted, found) => write!(f, "{found} cannot be converted to {wanted}"),
            Self::Fetch(member, from) => write!(f, "cannot get {member} from {from}"),
            Self::IndexRange(index, length) => {
                write!(f, "index {index} is out of range for length {length}")
            }
            Self::DivideByZero => f.write_str("integer division by zero"),
            Self::NegativeShift(by) => write!(f, "cannot shift by {by}"),
            Self::EmptyReduce => f.write_str("reduce of an empty list needs an initial value"),
            Self::Unhashable(kind) => write!(f, "{kind} cannot be the key of a map"),
            Self::BadSortOrder => f.write_str("the sort order must be asc or desc"),
            Self::SplitCharacter => f.write_str("the slice ends in the middle of a character"),
            Self::Nodes(most) => write!(f, "the expression has more than {most} parts"),
            Self::Depth(most) => write!(f, "the expression nests deeper than {most} levels"),
            Self::Memory(most) => write!(
                f,
                "memory budget exceeded: the expression creates more than {most} items"
            ),
            Self::BadPattern(why) => write!(f, "bad regular expression: {why}"),
            Self::BadJson(why) => write!(f, "bad JSON: {why}"),
            Self::BadBase64(why) => write!(f, "bad base64: {why}"),
            Self::BadDate(why) => write!(f, "this text is not a date{why}"),
            Self::BadDuration => {
                f.write_str("this text is not a duration; expected a value such as 1h30m")
            }
            Self::BadZone => f.write_str("unknown time zone"),
        }
    }
}

fn suggest(f: &mut fmt::Formatter<'_>, near: Option<&str>) -> fmt::Result {
    match near {
        Some(near) => write!(f, ", did you mean {near}?"),
        None => Ok(()),
    }
}

impl From<ExprFault> for super::Error {
    #[cold]
    fn from(fault: ExprFault) -> Self {
        Self::new(super::Kind::Expr(fault))
    }
}
