//! Runs the commands of `output()` and `succeeds()`.
//!
//! [`grant`] is the only way to let a template start a command. Its callers are the run itself,
//! and the search of `--select` before it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use crate::error::{Cause, Error, Kind, Result};
use crate::host::{Command, Host};
use crate::render::{Permission, Permit, World};
use crate::resource::system::command::{environment, judge, runtime_variable};
use crate::value::Text;

/// Lets the templates of a manifest and its roles run commands, until the result is dropped.
#[must_use]
pub(super) fn grant(world: &World) -> Permit<'_> {
    world.commands.permit(Permission::Granted(ask))
}

/// Returns the standard output of a command, without final line breaks. Errors show neither that
/// output nor the arguments, which may be meant for a secret property.
fn ask(words: &[String], host: &dyn Host) -> Result<Text> {
    crate::need!("commands");
    let mut environment = environment(host);
    environment.extend(runtime_variable(host.current().0, host));
    let command = Command {
        program: words.first().cloned().unwrap_or_default(),
        arguments: words.get(1..).unwrap_or_default().to_vec(),
        environment,
        timeout: Some(Duration::from_secs(60)),
        keep: MOST_BYTES,
        ..Command::default()
    };
    let mut output = host.ask(&command).map_err(without_exit_code)?;
    if output.truncated {
        return Err(Error::limit("the command printed more than 1 MiB"));
    }
    let text = String::from_utf8(core::mem::take(&mut output.stdout))
        .map_err(|_| Error::limit("the output of the command is not UTF-8 text"))?;
    // The host must not redact the result, so secrets are removed here, before the text is cut.
    let stderr = String::from_utf8_lossy(&output.stderr);
    output.stderr = Vec::from(&*host.private_values().hide(&stderr));
    judge(&command, Ok(output)).map_err(Error::failed_command)?;
    Ok(text.trim_end_matches(['\n', '\r']).into())
}

/// A program that is missing or not executable has failed, as in a shell. A timeout or a signal is
/// no answer, so neither a default nor jet's `try` replaces it.
fn without_exit_code(error: Error) -> Error {
    match error.kind() {
        Kind::System(system) if !matches!(system.cause, Cause::NotFound | Cause::Denied) => {
            // The host appends the command's last output after a semicolon.
            let reason = system.text.split(';').next().unwrap_or_default();
            Error::limit(format!("run {}: {reason}", system.object))
        }
        Kind::System(_) => error.failed_command(),
        _ => error,
    }
}

const MOST_BYTES: usize = 1 << 20;
