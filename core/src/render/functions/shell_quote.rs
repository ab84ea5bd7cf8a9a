//! `shellQuote(text)`: quotes the text as one POSIX shell word. Plain words are quoted too, since
//! unquoted `if` and `a=b` are special to the shell.

use alloc::string::String;

use super::{between, text};
use crate::error::{Error, Result};
use crate::names::Fuel;
use crate::text::shell;
use crate::value::{Value, show};

pub(super) fn call(arguments: &[Value], fuel: &Fuel) -> Result<Value> {
    const NAME: &str = "shellQuote";
    between(NAME, "1 argument", arguments, &[1, 1])?;
    let word = match arguments {
        [scalar @ (Value::Int(_) | Value::Float(_) | Value::Bool(_))] => show::text(scalar),
        _ => text(NAME, arguments, 0)?.into(),
    };
    fuel.scan(word.len())?;
    fuel.allocate(word.len().saturating_mul(shell::QUOTE.len()))?;
    // Reject NUL, which a shell drops silently, and quoting nested so deeply that redaction would
    // no longer recognize a secret.
    let deepest = (0..shell::DEPTH).fold("'".into(), |it: String, _| shell::escaped(&it));
    if word.contains('\0') || word.contains(&*deepest) {
        return Err(Error::invalid(
            "shellQuote cannot quote a NUL character, or quote the same ' more than three times",
        ));
    }
    Ok(shell::quoted(&word).into())
}
