//! Mistakes in the use of template functions, and values that cannot become text.

use alloc::format;
use alloc::string::String;
use core::fmt;

/// A template function that failed, or a value that cannot become text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RenderFault {
    /// A `lookup` without a default found nothing.
    LookupMissing {
        /// The path.
        path: String,
        /// The path that was probably meant.
        nearest: Option<String>,
    },
    /// A function has the wrong number of arguments.
    ArgumentCount {
        /// The function.
        function: &'static str,
        /// The allowed number: `1 or 2 arguments`.
        takes: &'static str,
        /// The number of arguments found.
        given: usize,
    },
    /// A function expected a string argument, but got another type.
    ArgumentKind {
        /// The function.
        function: &'static str,
        /// The number of the argument, from 1.
        position: usize,
        /// The type found.
        given: &'static str,
    },
    /// A function that cannot be used here.
    Unavailable {
        /// The function.
        function: &'static str,
    },
    /// An expression inside text is null.
    NilInText {
        /// The expression.
        expression: String,
        /// The path that was probably meant.
        nearest: Option<String>,
    },
}

impl RenderFault {
    /// The start of the message about a missing value, before the advice.
    pub(super) fn missing_value(&self) -> Option<String> {
        match self {
            Self::LookupMissing { path, .. } => Some(format!("lookup found nothing at {path:?}")),
            Self::NilInText { expression, .. } => {
                Some(format!("{expression:?} is null and would print as <nil>"))
            }
            Self::ArgumentCount { .. } | Self::ArgumentKind { .. } | Self::Unavailable { .. } => {
                None
            }
        }
    }
}

impl fmt::Display for RenderFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(text) = self.missing_value() {
            write!(f, "{text}; ")?;
        }
        match self {
            Self::LookupMissing { path, nearest } => {
                meant(nearest, f)?;
                write!(f, "give a default: lookup({path:?}, \"...\")")
            }
            Self::ArgumentCount {
                function,
                takes,
                given,
            } => write!(f, "{function} requires {takes}, not {given}"),
            Self::ArgumentKind {
                function,
                position,
                given,
            } => {
                write!(
                    f,
                    "argument {position} of {function} must be a string, not {given}"
                )
            }
            Self::Unavailable { function } => write!(f, "{function} is not available here"),
            Self::NilInText {
                expression,
                nearest,
            } => {
                meant(nearest, f)?;
                write!(
                    f,
                    "give a default: {expression} ?? \"...\", or lookup(key, default)"
                )
            }
        }
    }
}

fn meant(nearest: &Option<String>, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match nearest {
        Some(path) => write!(f, "did you mean {path}? If not, "),
        None => Ok(()),
    }
}
