//! `output()` and `succeeds()`: who may call them, their arguments, and the cache of their answers.
//!
//! This module cannot start a command. The engine lends it a [`Runner`] for the time of a run, so
//! anything else that evaluates a manifest runs nothing. Even then, text that may be data is refused.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::Env;
use super::functions::between;
use super::shared::{as_integer, as_text};
use crate::error::{Error, Lint, Result, Severity};
use crate::host::Host;
use crate::names::Fuel;
use crate::text::shell;
use crate::text::words::commands;
use crate::value::{Text, Value, refused_lookup};

/// The state of the two functions, which a top manifest shares with all its roles.
#[derive(Debug, Default)]
pub(crate) struct Commands {
    permission: Cell<Permission>,
    answers: RefCell<Vec<(Vec<String>, Result<Text>)>>,
    /// The host's count of changing commands at the time of the answers.
    runs: Cell<u64>,
    calls: Cell<usize>,
}

/// What a call does.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum Permission {
    /// The call is a mistake, since the run has not begun.
    #[default]
    Refused,
    /// A check leaves the call to the target.
    Unchecked,
    Granted(Runner),
}

/// Runs a program with its arguments, and returns its output. See [`Error::failed_command`].
type Runner = fn(&[String], &dyn Host) -> Result<Text>;

/// Restores the earlier permission when it is dropped.
pub(crate) struct Permit<'a> {
    commands: &'a Commands,
    earlier: Permission,
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        self.commands.permission.set(self.earlier);
    }
}

impl Commands {
    #[must_use]
    pub(crate) fn permit(&self, permission: Permission) -> Permit<'_> {
        Permit {
            commands: self,
            earlier: self.permission.replace(permission),
        }
    }

    /// Empties the cache, because the machine may have changed.
    pub(crate) fn forget(&self) {
        self.answers.borrow_mut().clear();
    }

    /// The number of calls so far, including cached and refused ones.
    pub(crate) fn calls(&self) -> usize {
        self.calls.get()
    }

    fn answer(&self, words: Vec<String>, runner: Runner, host: &dyn Host) -> Result<Text> {
        // This covers the commands outside of a step, such as a transaction of packages.
        if self.runs.replace(host.runs()) != host.runs() {
            self.forget();
        }
        let copy = |answer: &Result<Text>| answer.as_ref().cloned().map_err(Error::copy);
        let mut answers = self.answers.borrow_mut();
        if let Some((_, answer)) = answers.iter().find(|(known, _)| *known == words) {
            return copy(answer);
        }
        let texts = answers.iter().flat_map(|(_, answer)| answer);
        let bytes: usize = texts.map(|text| text.len()).sum();
        if answers.len() == KEPT_ANSWERS || bytes > KEPT_BYTES {
            answers.clear();
        }
        let answer = runner(&words, host);
        answers.push((words, copy(&answer)));
        answer
    }
}

impl Env<'_> {
    /// `output(command)` and `output(command, default)`. A null default counts as no default.
    pub(super) fn output(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        crate::need!("commands");
        between("output", "1 or 2 arguments", arguments, &[1, 2])?;
        let error = match self.ask("output()", arguments, fuel) {
            Ok(text) if text.is_empty() => Error::invalid("the command printed nothing")
                .with_hint(NOTHING_PRINTED)
                .failed_command(),
            Ok(text) => {
                // The byte stays, since a list from `find -print0` would lose its only name.
                if text.find('\0') == Some(text.len() - 1) {
                    // It counts once it is printed, or changes the answer of a comparison.
                    let error = Error::invalid(FINAL_NUL).named(Lint::FinalNul);
                    self.slip(error.with_severity(Severity::Silent));
                }
                return fuel.text(text.len()).map(|()| Value::Text(text));
            }
            Err(error) if error.is_failed_command() => error,
            Err(error) => return Err(error),
        };
        match arguments.get(1) {
            None | Some(Value::Null) => Err(error.doing("output() has no default")),
            Some(default) => Ok(default.clone()),
        }
    }

    /// `succeeds(command)`: whether the command exits with 0.
    pub(super) fn succeeds(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        crate::need!("commands");
        between("succeeds", "1 argument", arguments, &[1, 1])?;
        match self.ask("succeeds()", arguments, fuel) {
            Err(error) if !error.is_failed_command() => Err(error),
            answer => Ok(answer.is_ok().into()),
        }
    }

    /// Runs the command in the first argument, if that is allowed here.
    fn ask(&self, call: &str, arguments: &[Value], fuel: &Fuel) -> Result<Text> {
        // A refusal is a limit, so that jet's `try` cannot take it for a failed command.
        let refusal = |reason: &str| Error::limit(format!("{call} {reason}"));
        if self.caller.may_be_data || self.world.is_printed {
            return Err(refusal(IN_DATA));
        }
        let command = arguments.first().unwrap_or(&Value::Null);
        let words = words(command).ok_or_else(|| refusal(NO_COMMAND))?;
        self.world.slips.ciphertext.refuse_in_value(command)?;
        refused_lookup::check(command)?;
        fuel.step(STEPS)?;
        words.iter().for_each(|word| self.examine_quoted_name(word));
        let commands = &self.world.commands;
        commands.calls.set(commands.calls().wrapping_add(1));
        let permission = commands.permission.get();
        if !matches!(permission, Permission::Refused) {
            self.require_machine(call)?;
        }
        let (Permission::Granted(runner), Some(host)) = (permission, self.machine) else {
            return Err(refusal(TOO_EARLY));
        };
        if let Some(program) = relative_program(command, host)
            && matches!(host.stat_target(&["/", program].concat()), Ok(None))
        {
            return Err(refusal(&format!(
                "runs in /, where {program} does not exist: write an absolute path, or pass \
                 file(\"{program}\") for a shell script of the site"
            )));
        }
        let answer = commands.answer(words, runner, host);
        if let Some((text, lint)) = warning(command, &answer, host) {
            let error = Error::invalid(text).named(lint);
            self.slip(error.with_severity(Severity::FailsResource));
        }
        answer
    }
}

/// Finds an answer that says nothing about the machine, because the command is mistyped.
fn warning(
    command: &Value,
    answer: &Result<Text>,
    host: &dyn Host,
) -> Option<(&'static str, Lint)> {
    let Value::Text(line) = command else {
        let program = command.as_list()?.first()?.as_text()?;
        return (answer.is_err() && program.contains(' ') && !program.starts_with('/'))
            .then_some((JOINED_WORDS, Lint::JoinedWords));
    };
    let complains = |error: &Error| shell::is_misunderstood(&error.to_string());
    (answer.as_ref().is_err_and(complains) || needs_bash(line, host))
        .then_some((shell::MISUNDERSTOOD, Lint::ShellSyntax))
}

/// Whether /bin/sh is dash, and may misread a script without failing: after `&>`, dash always
/// succeeds. Quoted text and here-documents may be meant for bash.
pub(crate) fn needs_bash(script: &str, host: &dyn Host) -> bool {
    let commands = commands(script);
    let documents = commands
        .iter()
        .position(|command| command.bare.contains("<<"));
    let code = commands
        .iter()
        .take(documents.map_or(usize::MAX, |at| at + 1));
    code.filter_map(|command| command.bare.split("<<").next())
        .any(|code| code.contains(" &>") || code.contains("[[ "))
        && host
            .read_link("/bin/sh")
            .is_ok_and(|shell| shell.ends_with("dash"))
}

/// The program and the arguments of a command. `None` if the value is not a command.
fn words(command: &Value) -> Option<Vec<String>> {
    let (shell, given): (&[&str], _) = match command {
        Value::Text(_) => (&["/bin/sh", "-c"], core::slice::from_ref(command)),
        _ => (&[], command.as_list()?),
    };
    let mut words: Vec<String> = shell.iter().copied().map(String::from).collect();
    for word in given.iter().map(|word| as_text(&as_integer(word))) {
        words.push(word.as_text().filter(|word| !word.contains('\0'))?.into());
    }
    (!words.get(shell.len())?.trim().is_empty()).then_some(words)
}

/// The program of a command, or the script of an interpreter, if that is a relative path that no
/// shell would expand.
fn relative_program<'a>(command: &'a Value, host: &dyn Host) -> Option<&'a str> {
    let words: Vec<&str> = match command {
        Value::Text(line) => {
            let first = commands(line).first()?.text.trim_start_matches("! ");
            let first = first.split(['<', '>']).next()?;
            first.split_whitespace().take(2).collect()
        }
        _ => command
            .as_list()?
            .iter()
            .map_while(Value::as_text)
            .take(2)
            .collect(),
    };
    let path = match words[..] {
        // bash also searches the PATH for a script.
        ["sh" | "bash" | "/bin/sh" | "/bin/bash", script]
            if script.contains('/') || (script.ends_with(".sh") && host.find(script).is_none()) =>
        {
            script
        }
        ["python3", script] if script.ends_with(".py") => script,
        [program, ..] if program.contains('/') => program,
        _ => return None,
    };
    let is_plain = |letter: char| letter.is_alphanumeric() || "._-/".contains(letter);
    (!path.starts_with('/') && path.chars().all(is_plain)).then_some(path)
}

/// The fuel for one call. It limits the number of processes that one evaluation starts.
const STEPS: u64 = 1000;
/// The cache starts anew at this many answers, or above this many bytes.
const KEPT_ANSWERS: usize = 256;
const KEPT_BYTES: usize = 1 << 20;

const NO_COMMAND: &str = "needs a command: a text, or a list of a program and its arguments";
const JOINED_WORDS: &str =
    "a list runs without a shell: give each word of the command its own item";
const NOTHING_PRINTED: &str = "if it prints to standard error, add 2>&1. To allow no output, write \
                               output(COMMAND, \"\")";
const FINAL_NUL: &str = "the result of output() ends with a NUL byte, which files and comparisons \
                         keep: remove it, as in output(`tr -d '\\0' </proc/device-tree/model`)";
const TOO_EARLY: &str = "cannot be called while the top manifest is loaded: call it in a role, \
                         which is loaded when it runs, and leave the resources that it needs here";
const IN_DATA: &str = "cannot be called from text that may be data: an inline template, a \
                       computed path outside the manifest's folder, or printed resources";
