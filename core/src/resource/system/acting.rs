//! Finds the commands of an `exec` that can act on the machine, so that a comment or a printed
//! reminder is not taken for a reload.
//!
//! In doubt, a command counts: a trial must not be refused because its reload is in a wrapper.

use alloc::string::String;
use alloc::vec::Vec;

use crate::text::words::{self, SimpleCommand};

/// The simple commands of a line and of the scripts in its quotes, without those that only print.
pub(crate) fn commands(line: &str) -> Vec<String> {
    let mut found = Vec::new();
    add_commands(line, false, &mut found);
    found
}

/// With `passes_output`, a shell may run what the line prints. Each level of quotes at least doubles
/// the quotes or backslashes of the next, which bounds the recursion.
fn add_commands(line: &str, passes_output: bool, found: &mut Vec<String>) {
    let commands = words::commands(line);
    let passes_output = passes_output || commands.iter().any(passes_output_of_group);
    for command in commands {
        let passes_output = passes_output || command.passes_output();
        let Ok(words) = words::split(command.text) else {
            add_commands(&words::without_quotes(command.text), passes_output, found);
            continue;
        };
        let prints = program(command.text).is_some_and(|program| MESSAGES.contains(&program));
        match script_in(&words).filter(|script| script.len() < command.text.len()) {
            _ if prints && !passes_output && !command.substitutes() && is_plain(&command) => {}
            Some(script) => add_commands(&script, passes_output, found),
            None => found.push(command.text.into()),
        }
    }
}

/// Whether the program of a command is outside of quotes, unlike in `sh -c 'echo a; b'`.
fn is_plain(command: &SimpleCommand<'_>) -> bool {
    program(&command.bare) == program(command.text)
}

/// Whether a command ends a group whose output goes elsewhere, as in `done | sh`.
fn passes_output_of_group(command: &SimpleCommand<'_>) -> bool {
    let first = command.bare.split([' ', '>']).next();
    command.passes_output()
        && (matches!(first, Some("}" | "done" | "fi" | "esac")) || command.bare.contains(')'))
}

/// A command without one level of quotes, if these may hold a script, as in `sh -c 'a && b'`.
fn script_in(words: &[String]) -> Option<String> {
    let (mut script, mut has_script) = (String::new(), false);
    for (at, word) in words.iter().enumerate() {
        if words::follows_script_flag(words, at) || words::commands(word).len() > 1 {
            has_script = true;
            script += word;
        } else {
            // In another argument, the sign starts no comment.
            script += &word.replace('#', "_");
        }
        script.push(' ');
    }
    script.pop();
    has_script.then_some(script)
}

/// The name of the program that a simple command runs, also through a shell or sudo.
pub(crate) fn program(command: &str) -> Option<&str> {
    let is_prefix = |word: &str| BEFORE_PROGRAM.split(' ').any(|known| known == word);
    words(command).find(|word| !word.starts_with('-') && !is_prefix(word))
}

/// The words of a command, with paths reduced to their last part.
pub(crate) fn words(command: &str) -> impl Iterator<Item = &str> {
    let words = command.split([' ', '\t', '"', '\'', '(', ')']);
    let names = words.map(|word| word.rsplit_once('/').map_or(word, |(_, name)| name));
    names.filter(|name| !name.is_empty())
}

const BEFORE_PROGRAM: &str = "sh bash sudo then else do {";
/// The programs that do nothing with their arguments but show them.
const MESSAGES: [&str; 5] = [":", "echo", "logger", "printf", "wall"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_and_comments_do_not_act() {
        for line in [
            "echo \"please restart ssh later\"",
            "/usr/bin/logger -t site 'saved; reload sshd' # and restart ssh",
            "printf '%s\\n' 'run `service ssh reload`' >&2",
            "sh -c 'echo \"restart ssh; thanks\"'",
            "sudo -n echo reload ssh",
            "bash -ec 'wall reload ssh >/dev/null'",
        ] {
            assert_eq!(commands(line), [""; 0], "{line}");
        }
        assert_eq!(commands("sh -c 'true # reload sshd'"), ["sh -c true"]);
    }

    #[test]
    fn a_wrapped_command_acts() {
        for line in [
            "sudo service ssh reload",
            "sh -c 'echo a; service ssh reload'",
            "su root -c \"sshd -t && service ssh reload\"",
            "echo 'sshd -t; service ssh reload' | at now",
            "echo service ssh reload >/srv/do; sh /srv/do",
            "echo \"$(service ssh reload)\"",
            "echo \"now #1\" && service ssh reload",
            "{ echo service ssh reload; echo true; } | sh",
            "cat <<END\nit's\nEND\nsshd -t\necho \"#2\" && service ssh reload\necho 'done'",
            "systemd-run --description 'ticket #12' sh -c 'service ssh reload'",
            "sh <<END\n# it's time\nsshd -t\nservice ssh reload\nEND",
            "cat <<END\nit's\nEND\nsshd -t\nservice ssh reload\necho that\\'s all",
        ] {
            let is_reload = |command: &String| {
                command.contains("service ssh reload") && !command.contains("-t")
            };
            assert!(commands(line).iter().any(is_reload), "{line}");
        }
    }
}
