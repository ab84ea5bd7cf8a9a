//! Escapes a command so that the cron daemon passes it to the shell unchanged.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::daemon::Dialect;
use crate::error::{Error, Result};

/// Escapes a command for a cron dialect.
pub(super) fn translate(command: &str, dialect: Dialect) -> Result<String> {
    let command = command.trim();
    if command.is_empty() || command.contains(['\n', '\r', '\0']) {
        let text = "`command` must be a single line that is not empty";
        return Err(Error::invalid(text).about("command"));
    }
    // A trailing backslash must be encoded, or it would join the command to the `# ccm` marker or
    // the next line.
    let is_open = command.ends_with('\\');
    if dialect == Dialect::BusyBox {
        // Encode a command that contains `#`: BusyBox cuts the line there, even inside quotes.
        let is_cut = is_open || command.contains('#');
        return Ok(if is_cut {
            encode(command)
        } else {
            command.into()
        });
    }
    // Other cron daemons end the command at an unescaped `%`. The user may already have written
    // `\%`, so unescape that first to avoid escaping it twice.
    let parts = command
        .split(TWO_BACKSLASHES)
        .map(|part| part.replace("\\%", "%"));
    let command = parts.collect::<Vec<_>>().join(TWO_BACKSLASHES);
    // Encode double backslashes, because Debian's cron collapses them and cronie does not.
    let is_changed = is_open || command.contains(TWO_BACKSLASHES);
    Ok(if is_changed {
        encode(&command)
    } else {
        command.replace('%', "\\%")
    })
}

/// Wraps a command so that all of its special characters are written as octal escapes.
fn encode(command: &str) -> String {
    let mut escaped = String::new();
    for letter in command.chars() {
        match letter {
            '#' => escaped.push_str("\\043"),
            '%' => escaped.push_str("\\045"),
            '\'' => escaped.push_str("\\047"),
            '\\' => escaped.push_str("\\134"),
            _ => escaped.push(letter),
        }
    }
    format!("eval \"$(printf '{escaped}')\"")
}

const TWO_BACKSLASHES: &str = "\\\\";
