//! The functions of the language, in one table.
//!
//! To add a function, write it in the file for its category and add a [`Builtin`] to the `TABLE` of
//! that file:
//!
//! - `check` determines the type of the result before the expression runs. `Check::Overloads` lists
//!   the types of the parameters and of the result for each form. An argument of an unknown type is
//!   always accepted, and `nil` only for `Type::ANY`. `Check::Rule` is a function that gets the
//!   types of all arguments, and also has to check their number.
//! - `call` gets a [`Call`] with the arguments. Their number has been checked, but their types only
//!   as far as they were known. A function that makes large data has to call `Call::charge`. The
//!   evaluator adds the position to its errors.
//!
//! The methods of times, durations and similar values are in `METHODS`.

use alloc::vec::Vec;

use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::names::Scope;
use crate::value::Value;

use super::eval::Budget;
use super::types::Type;
use super::val::Val;

pub mod dates;
pub mod kinds;
pub mod lists;
pub mod maps;
pub mod numbers;
pub mod strings;

/// A function of the language.
#[derive(Debug)]
pub struct Builtin {
    /// The name in an expression.
    pub name: &'static str,
    /// How the types of a call are checked.
    pub check: Check,
    /// The implementation.
    pub call: fn(&mut Call<'_>) -> Result<Val>,
}

impl Builtin {
    /// Calls the function from outside an expression, where no checker has counted the arguments.
    pub(crate) fn call_with(&self, values: &[Value], scope: &Scope<'_>) -> Result<Value> {
        let count = values.len();
        let fits = match self.check {
            Check::Overloads(overloads) => overloads.iter().any(|form| form.0.len() == count),
            Check::Rule(_) if self.name == "get" => count == 2,
            Check::Rule(rule) => rule(&alloc::vec![Type::UNKNOWN; count]).is_ok(),
        };
        if !fits {
            return Err(ExprFault::ArgumentCount(self.name.into(), count).into());
        }
        let arguments: Vec<Val> = values.iter().cloned().map(Val::Plain).collect();
        let mut call = Call {
            name: self.name,
            arguments: &arguments,
            scope,
            budget: &mut Budget::default(),
        };
        super::show::plain(&(self.call)(&mut call)?, scope.fuel)
    }
}

/// How the types of a call are checked.
#[derive(Debug)]
pub enum Check {
    /// A list of overloads with fixed parameters. The first one that matches is used.
    Overloads(&'static [Overload]),
    /// A function that returns the type of the result.
    Rule(fn(&[Type]) -> Result<Type, ExprFault>),
}

/// The types of the parameters, and of the result.
#[derive(Debug)]
pub struct Overload(pub &'static [Type], pub Type);

/// A method of a value that is not plain data.
#[derive(Debug)]
pub(crate) struct Method {
    /// The type that has the method.
    pub receiver: Type,
    /// The name in an expression.
    pub name: &'static str,
    /// The types of the parameters, without the receiver.
    pub parameters: &'static [Type],
    /// The type of the result.
    pub gives: Type,
    /// The number of values that the method returns in Go. Expressions cannot call a method that
    /// returns more than two.
    pub values: u8,
    /// The implementation. The first argument is the receiver.
    pub call: fn(&mut Call<'_>) -> Result<Val>,
}

/// A call of a function.
pub struct Call<'a> {
    /// The name of the function, for messages.
    pub name: &'static str,
    /// The values of the arguments.
    pub arguments: &'a [Val],
    /// The scope of the evaluation.
    pub scope: &'a Scope<'a>,
    pub(super) budget: &'a mut Budget,
}

impl<'a> Call<'a> {
    /// The argument at `index`, or nil if there is none.
    #[must_use]
    pub(crate) fn argument(&self, index: usize) -> &'a Val {
        const NIL: &Val = &Val::NIL;
        self.arguments.get(index).unwrap_or(NIL)
    }

    /// The argument at `index` as a string.
    ///
    /// # Errors
    /// [`ExprFault::WrongType`] if it is not text.
    pub(crate) fn text(&self, index: usize) -> Result<&'a str> {
        self.argument(index).expect_text()
    }

    /// The argument at `index` as an integer. A float is truncated.
    ///
    /// # Errors
    /// [`ExprFault::Conversion`] if it is not a number.
    pub(crate) fn int(&self, index: usize) -> Result<i64> {
        self.argument(index).to_int()
    }

    /// Builds the error for an argument of the wrong type.
    #[cold]
    #[must_use]
    pub(crate) fn wrong(&self, index: usize) -> crate::error::Error {
        ExprFault::ArgumentType(self.name.into(), self.argument(index).kind()).into()
    }

    /// Charges `units` to the Go-compatible memory budget, which counts list items and bytes of
    /// repeated text. Actual memory use is limited separately, by the fuel.
    ///
    /// # Errors
    /// [`ExprFault::Memory`] if the budget is exceeded.
    pub(crate) fn charge(&mut self, units: usize) -> Result<()> {
        self.budget.charge(units)
    }
}

/// The builtin function tables of all submodules.
const TABLES: &[&[Builtin]] = &[
    strings::TABLE,
    numbers::TABLE,
    lists::TABLE,
    maps::TABLE,
    dates::TABLE,
    kinds::TABLE,
];

/// All methods of values.
pub(crate) const METHODS: &[Method] = dates::METHODS;

/// The function with this name.
#[must_use]
pub(crate) fn find(name: &str) -> Option<&'static Builtin> {
    TABLES
        .iter()
        .flat_map(|table| table.iter())
        .find(|builtin| builtin.name == name)
}

/// The names of all functions.
pub fn names() -> impl Iterator<Item = &'static str> {
    TABLES
        .iter()
        .flat_map(|table| table.iter())
        .map(|builtin| builtin.name)
}

/// Checks the number of arguments, for [`Check::Rule`].
///
/// # Errors
/// [`ExprFault::ArgumentCount`].
pub(crate) fn counted(
    name: &'static str,
    arguments: &[Type],
    wanted: usize,
) -> Result<(), ExprFault> {
    if arguments.len() == wanted {
        Ok(())
    } else {
        Err(ExprFault::ArgumentCount(name.into(), arguments.len()))
    }
}

/// Builds the error for an unsupported argument type, for use in a [`Check::Rule`].
#[cold]
#[must_use]
pub(crate) fn refused(name: &'static str, ty: Type) -> ExprFault {
    ExprFault::ArgumentType(name.into(), ty.name())
}
