//! Lets jet templates call the functions of expressions.

use alloc::format;
use alloc::vec::Vec;

use super::{Env, printf};
use crate::error::{Error, Result};
use crate::expr::{self, builtins};
use crate::names::Fuel;
use crate::value::{Value, json, show};

/// The first name of a shared function that `accepts` takes.
pub(super) fn find(accepts: &mut dyn FnMut(&'static str) -> bool) -> Option<&'static str> {
    builtins::names()
        .find(|name| accepts(name))
        .or_else(|| accepts("printf").then_some("printf"))
}

impl Env<'_> {
    /// Calls a function of expressions, or the operator `in`, with the values of a jet template.
    #[inline(never)]
    pub(super) fn call_shared(&self, name: &str, given: &[Value], fuel: &Fuel) -> Result<Value> {
        crate::need!("jet");
        let mut arguments: Vec<Value> = given.iter().map(as_integer).collect();
        match (name, &mut *arguments) {
            ("printf", _) => return printf::call(given, fuel),
            ("in", [item, all]) => return expr::contains(item, all, fuel).map(Value::from),
            // jet has no `map` with which a template could convert a list of ports.
            ("join", [Value::List(items), ..]) => {
                fuel.step(items.len() as u64)?;
                *items = items.iter().map(as_text).collect::<Vec<_>>().into();
            }
            _ => {}
        }
        let builtin = builtins::find(name)
            .ok_or_else(|| Error::invalid(format!("function {name} is not available here")))?;
        let value = builtin.call_with(&arguments, &self.scope(fuel))?;
        value.check_extent()?;
        self.world.slips.ciphertext.refuse_in_value(&value)?;
        Ok(value)
    }
}

/// Converts a whole float to an integer. In jet, each number literal is a float.
pub(super) fn as_integer(value: &Value) -> Value {
    match value {
        Value::Float(number) => json::integral(*number).map_or(value.clone(), Value::Int),
        other => other.clone(),
    }
}

/// Converts a number or a boolean to text.
pub(super) fn as_text(value: &Value) -> Value {
    match value {
        Value::Int(_) | Value::Float(_) | Value::Bool(_) => Value::Text(show::text(value)),
        other => other.clone(),
    }
}
