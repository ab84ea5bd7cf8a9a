//! Mistakes in Go templates.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

/// A mistake in a Go template. The first group is found when the template is parsed, the second
/// when it is rendered.
#[derive(Debug, Clone, PartialEq)]
pub enum GotmplFault {
    /// An action without a closing delimiter.
    UnclosedAction,
    /// A comment without an end, or with other text in the same action.
    UnclosedComment(&'static str),
    /// A literal without a closing quote.
    UnterminatedLiteral(&'static str),
    /// A number, character or text that is not valid in Go.
    BadLiteral(String),
    /// An unknown function.
    UnknownFunction {
        /// The name.
        name: String,
        /// The most similar known function.
        nearest: Option<String>,
    },
    /// An unknown variable.
    UndefinedVariable(String),
    /// A token that is not allowed here.
    UnexpectedToken {
        /// The token, quoted or in angle brackets.
        found: String,
        /// The construct that was being parsed.
        context: &'static str,
    },
    /// An `end`, `else`, `break` or `continue` without a matching opening action.
    UnexpectedControl(&'static str),
    /// An `if`, `range`, `with`, `define` or `block` without an `end`.
    UnexpectedEnd {
        /// The keyword.
        open: &'static str,
    },
    /// An action without the value that it needs.
    MissingValue(&'static str),
    /// A stage of a pipeline that is not a function.
    NotACommand {
        /// The number of the stage, from 1.
        stage: usize,
    },
    /// Two templates with the same name.
    Redefinition(String),

    /// A field that does not exist.
    UnknownField {
        /// The field.
        field: String,
        /// The type of the value.
        of: String,
        /// The known fields; empty for a value without fields.
        known: Vec<String>,
        /// The most similar known field.
        nearest: Option<String>,
    },
    /// A nil value where one is not allowed.
    NilValue(String),
    /// A value of the wrong type.
    WrongType(String),
    /// Arguments for a value that is not a function.
    NotFunction(String),
    /// A function with the wrong number of arguments.
    ArgumentCount {
        /// The function.
        name: String,
        /// The allowed number: `2` or `at least 1`.
        wanted: String,
        /// The number of arguments found.
        given: usize,
    },
    /// A comparison with only one argument.
    MissingArgument(&'static str),
    /// An index that is out of range.
    IndexRange(String),
    /// A `range` over a value that cannot be iterated.
    CannotIterate(String),
    /// A comparison of two different types.
    IncompatibleTypes(String, String),
    /// Values that cannot be compared or sorted.
    NotComparable(String),
    /// An unknown template.
    NoTemplate {
        /// The name.
        name: String,
        /// The names of all templates, sorted.
        known: Vec<String>,
    },
    /// An integer that is too large.
    Overflow(String),
    /// An assignment to an unknown variable.
    UndeclaredVariable(String),
    /// A result that is not UTF-8, because `slice` or `index` cut a character.
    NotText,
}

impl GotmplFault {
    /// Describes the allowed number of arguments: `2`, `1 to 4`, or `at least 1` if `most` is
    /// `u8::MAX`.
    #[must_use]
    pub(crate) fn wanted(least: u8, most: u8) -> String {
        match most {
            u8::MAX => format!("at least {least}"),
            most if most == least => format!("{least}"),
            most => format!("{least} to {most}"),
        }
    }

    /// Whether this error occurs during rendering, rather than during parsing.
    #[must_use]
    pub fn is_rendering(&self) -> bool {
        matches!(
            self,
            Self::UnknownField { .. }
                | Self::NilValue(_)
                | Self::WrongType(_)
                | Self::NotFunction(_)
                | Self::ArgumentCount { .. }
                | Self::MissingArgument(_)
                | Self::IndexRange(_)
                | Self::CannotIterate(_)
                | Self::IncompatibleTypes(..)
                | Self::NotComparable(_)
                | Self::NoTemplate { .. }
                | Self::Overflow(_)
                | Self::UndeclaredVariable(_)
                | Self::NotText
        )
    }
}

impl fmt::Display for GotmplFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnclosedAction => f.write_str("unclosed action"),
            Self::UnclosedComment(why) => f.write_str(why),
            Self::UnterminatedLiteral(what) => write!(f, "unterminated {what}"),
            Self::BadLiteral(why) | Self::NilValue(why) | Self::WrongType(why) => f.write_str(why),
            Self::IndexRange(why) | Self::CannotIterate(why) | Self::NotComparable(why) => {
                f.write_str(why)
            }
            Self::UnknownFunction {
                name,
                nearest: None,
            } => write!(f, "unknown function {name}"),
            Self::UnknownFunction {
                name,
                nearest: Some(nearest),
            } => {
                write!(f, "unknown function {name}, did you mean {nearest}?")
            }
            Self::UndefinedVariable(name) => write!(f, "undefined variable {name}"),
            Self::UnexpectedToken { found, context } => {
                write!(f, "unexpected {found} in {context}")
            }
            Self::UnexpectedControl(what) => f.write_str(what),
            Self::UnexpectedEnd { open } => write!(f, "{{{{{open}}}}} has no {{{{end}}}}"),
            Self::MissingValue(context) => write!(f, "missing value for {context}"),
            Self::NotACommand { stage } => {
                write!(f, "stage {stage} of the pipeline cannot take a piped value")
            }
            Self::Redefinition(name) => write!(f, "template {name:?} is defined twice"),
            Self::UnknownField {
                field,
                of,
                known,
                nearest,
            } => {
                write!(f, "unknown field {field} of {of}")?;
                if let Some(nearest) = nearest {
                    write!(f, ", did you mean {nearest}?")?;
                }
                list(
                    f,
                    if nearest.is_some() {
                        " It has "
                    } else {
                        "; it has "
                    },
                    known,
                )
            }
            Self::NotFunction(what) => write!(f, "{what} is not a function and takes no arguments"),
            Self::ArgumentCount {
                name,
                wanted,
                given,
            } => {
                write!(f, "function {name} takes {wanted} argument(s), got {given}")
            }
            Self::MissingArgument(name) => write!(f, "{name} needs at least two arguments"),
            Self::IncompatibleTypes(left, right) => write!(f, "cannot compare {left} with {right}"),
            Self::NoTemplate { name, known } => {
                write!(f, "template {name:?} is not defined")?;
                list(f, "; defined templates: ", known)
            }
            Self::Overflow(number) => write!(f, "{number} overflows a 64-bit integer"),
            Self::UndeclaredVariable(name) => {
                write!(
                    f,
                    "assignment to {name}, which was not declared; declare it with {name} := …"
                )
            }
            Self::NotText => f.write_str(
                "the result is not UTF-8: `slice` or `index` split a multi-byte character",
            ),
        }
    }
}

fn list(f: &mut fmt::Formatter<'_>, lead: &str, names: &[String]) -> fmt::Result {
    for (at, name) in names.iter().enumerate() {
        f.write_str(if at == 0 { lead } else { ", " })?;
        f.write_str(name)?;
    }
    Ok(())
}
