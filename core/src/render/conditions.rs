//! Says what to write when a condition fails that was translated from another tool.

use alloc::format;

use super::scan::instead_of_statement;
use super::{Env, meant_fact};
use crate::error::expr::ExprFault::{
    BadEscape, Conversion, ExpectedBool, OperandType, TypeMismatch, UnexpectedToken,
};
use crate::error::{Error, Kind};
use crate::parts::HAS_HINTS;
use crate::text::scan::is_word;

/// Adds a hint to the error of a condition that cannot be compiled.
#[cold]
pub(super) fn explain_invalid(error: Error, condition: &str) -> Error {
    match instead_of_statement(condition, condition).or_else(|| hint(&error, condition)) {
        // A condition has no braces.
        Some(hint) => error.with_hint(&hint.replace("{{ ", "").replace(" }}", "")),
        None => error,
    }
}

impl Env<'_> {
    /// Adds a hint to the error of a condition that cannot be evaluated.
    #[cold]
    pub(super) fn explain_failed(&self, error: Error, condition: &str) -> Error {
        if matches!(error.kind(), Kind::Expr(OperandType(_, left, _)) if left == "nil") {
            let paths = condition.split(|letter| !is_word(letter) && letter != '.');
            let mut facts = paths.filter(|path| path.starts_with("Facts.")).take(MOST);
            if let Some(meant) = facts.find_map(|path| meant_fact(self.world.facts(), path)) {
                return error.with_hint(&format!("did you mean {meant}?"));
            }
        }
        match hint(&error, condition) {
            Some(hint) => error.with_hint(hint),
            None => self.suggest_path(error),
        }
    }
}

fn hint(error: &Error, condition: &str) -> Option<&'static str> {
    let (true, Kind::Expr(fault)) = (HAS_HINTS, error.kind()) else {
        return None;
    };
    Some(match fault {
        OperandType(operator, left, right) | TypeMismatch(operator, left, right) => {
            match (*operator, &**left, &**right) {
                ("in", _, "text") => "to search a text, write TEXT contains PART",
                ("in", "a boolean", _) => "write VALUE not in LIST",
                ("contains" | "matches", "a boolean", _) => {
                    "put parentheses around what follows `not`"
                }
                ("+", "text", "an integer") => "convert the number with string()",
                ("<" | "<=" | ">" | ">=", "text", "an integer") => "convert the text with int()",
                ("or" | "||", "a boolean", "text") => "write VALUE in ['a', 'b']",
                (_, "a function", _) => "data is written as Data.NAME",
                _ => return None,
            }
        }
        Conversion("a boolean", kind) | ExpectedBool(kind) if kind == "text" => {
            "write true or false in the data, or compare the text, as with == 'yes' or != ''"
        }
        Conversion("an integer", _)
            if condition.contains(").stdout") || condition.contains(").rc") =>
        {
            "output() gives the text itself, and succeeds() tests the exit code"
        }
        Conversion("an integer", _) if condition.contains("Version)") => {
            "for the major version write int(split(VERSION, '.')[0])"
        }
        BadEscape => "put text with a backslash in backquotes",
        UnexpectedToken(token) if token == "=" => "to compare, write ==",
        UnexpectedToken(_) if is_command(condition) => {
            "to ask a command, write succeeds('COMMAND')"
        }
        _ => return None,
    })
}

/// Whether a condition starts with a word that may be a program, and has no call or variable.
fn is_command(condition: &str) -> bool {
    condition.starts_with(|first: char| first.is_ascii_lowercase() || first == '/')
        && !["(", "Data.", "Facts.", "Item"]
            .iter()
            .any(|code| condition.contains(code))
}

/// The maximum number of facts for which a similar name is searched.
const MOST: usize = 8;
