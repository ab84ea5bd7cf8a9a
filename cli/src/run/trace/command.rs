//! Logs the commands of a run, without their secrets.

use std::time::Instant;

use ccm_core::Result;
use ccm_core::host::{Command, Output};
use ccm_core::text::secret::Secrets;
use ccm_core::text::shell;

use super::precise;
use crate::console::logger::{Console, Level};

/// Runs a command and logs it, without its secrets. Its environment is not logged.
pub(super) fn run_and_log(
    console: &Console,
    level: Level,
    command: &Command,
    printed: &Secrets,
    run: impl FnOnce(&Command) -> Result<Output>,
) -> Result<Output> {
    let private = console.private.secrets();
    let pairs = [("command", command_line(command, &private))];
    console.diagnose(level, "command starts", &pairs);
    let began = Instant::now();
    let result = run(command);
    let end = match &result {
        Ok(output) => ("exit", output.code.to_string()),
        Err(error) => ("error", hide(&error.to_string(), command, &private)),
    };
    let runtime = ("runtime", precise(began.elapsed()));
    console.diagnose(level, "command ended", &[end, runtime]);
    if let Ok(output) = &result
        && command.uninterruptible
        && output.code != 0
    {
        show_output(console, command, printed, output);
    }
    result
}

/// Logs the full output of a failed package manager. The error message quotes only the part that
/// gives the reason.
fn show_output(console: &Console, command: &Command, printed: &Secrets, output: &Output) {
    for (name, stream) in [("stdout", &output.stdout), ("stderr", &output.stderr)] {
        let text = String::from_utf8_lossy(stream);
        let text = printed.hide(text.trim_end());
        let text = hide(&text, command, &console.private.secrets());
        console.diagnose(Level::Debug, "command output", &[(name, text)]);
    }
}

/// Formats a command as it would be typed in a shell. If it contains secrets, it is redacted and
/// left unquoted, since quoting could prevent a secret from being matched.
fn command_line(command: &Command, private: &Secrets) -> String {
    let words = || std::iter::once(&command.program).chain(&command.arguments);
    let plain: Vec<&str> = words().map(String::as_str).collect();
    let plain = plain.join(" ");
    let shown = hide(&plain, command, private);
    if shown != plain {
        return shown;
    }
    let words: Vec<String> = words().map(|word| shell::word(word)).collect();
    words.join(" ")
}

/// Redacts the command's secrets and all private values in `text`.
fn hide(text: &str, command: &Command, private: &Secrets) -> String {
    private.hide(&command.secrets.hide(text)).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_logged_without_its_secrets() {
        let mut command = Command {
            program: "echo".into(),
            arguments: vec!["it's".into(), "here".into()],
            ..Command::default()
        };
        let mut private = Secrets::default();
        assert_eq!(command_line(&command, &private), r"echo 'it'\''s' here");
        private.add("it's");
        assert_eq!(command_line(&command, &private), "echo REDACTED here");
        command.secrets.add("it's here");
        assert_eq!(command_line(&command, &private), "echo REDACTED");
    }
}
