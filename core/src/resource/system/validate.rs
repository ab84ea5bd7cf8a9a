//! `validate`: a command that must accept the new file before it replaces the old one.
//!
//! The new file is checked with its final owner and mode. Setuid, setgid and capabilities are set
//! only after the check; until then, a file that needs them is owned by the user running ccm and is
//! not writable by anyone else.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::command::{environment, said};
use super::diff::LARGEST;
use super::secret_files::SecretFile;
use crate::error::{Cause, Error, Kind, LackKind, Result, Severity, System};
use crate::host::{Command, Host, Processes};
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema, ready};
use crate::text::operators;
use crate::text::path;
use crate::text::secret::Secrets;
use crate::text::words;
use crate::value::{NameSet, Text, Value};

/// Maximum time for a validation.
pub(super) const TIMEOUT: Duration = Duration::from_secs(60);

/// A command line in which `%` is the path of the new file.
#[derive(Clone, Debug)]
pub(crate) struct Validate(Arc<Parsed>);

/// The parsed command. It is behind a pointer, since most resources have no `validate`.
#[derive(Debug)]
struct Parsed {
    line: Text,
    words: Vec<String>,
}

impl PropertyType for Validate {
    const SCHEMA: Schema = Schema::Form("a command with % for the path of the new file");
    ready!();

    fn read(at: &Input<'_>) -> Result<Self> {
        let line = at.text()?;
        let words = words::split(&line).map_err(|error| error.at(at.site()))?;
        if !line.is_empty() && !words.iter().any(|word| has_path(word)) {
            let text = "`validate` needs % for the path of the new file, as in \"visudo -cf %\"";
            return Err(at.fault(text));
        }
        let has_format = |word: &String| {
            let word = with_path(word, "\0");
            let mut rests = word.split("\0s").skip(1);
            rests.any(|rest| !rest.starts_with(char::is_alphanumeric))
        };
        if words.iter().any(has_format) {
            let text = "%s in `validate` expands to the new file's path followed by an s: write %";
            at.block().reading().warn(at.fault(text));
        }
        if let Some(text) = operators::mistake_without_provider(&line) {
            let slip = at.fault(text).with_severity(Severity::FailsRun);
            at.block().reading().warn(slip);
        }
        Ok(Self(Arc::new(Parsed { line, words })))
    }

    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.0.line.show(purpose)
    }

    fn is_empty(&self) -> bool {
        self.0.line.is_empty()
    }
}

impl Validate {
    /// The command line as written.
    pub(crate) fn line(&self) -> &Text {
        &self.0.line
    }

    /// The words of the command line, with `%` as written.
    pub(crate) fn words(&self) -> &[String] {
        &self.0.words
    }

    /// If the command executes the new file itself, returns the variables set by a leading `env`
    /// and the remaining words. `env` is bypassed because it falls back to a shell when the file
    /// cannot be executed.
    fn own_command(&self) -> Option<(&[String], &[String])> {
        let (variables, command) = match self.0.words.split_first()? {
            (first, rest) if path::name(first) == "env" => {
                let is_variable = |word: &&String| word.contains('=') && !word.starts_with('-');
                rest.split_at(rest.iter().take_while(is_variable).count())
            }
            _ => (&[][..], &self.0.words[..]),
        };
        let is_new_file = matches!(command.first()?.as_str(), "%" | "./%");
        is_new_file.then_some((variables, command))
    }

    /// Checks that the program exists, unless the program is the new file itself.
    ///
    /// # Errors
    /// The program does not exist.
    pub(crate) fn require_program(&self, host: &dyn Processes) -> Result<()> {
        let program = self.0.words.first().map_or("", String::as_str);
        if has_path(program) || self.own_command().is_some() || host.find(program).is_some() {
            return Ok(());
        }
        let text = format!("program {program} of `validate` not found");
        Err(Error::invalid(text)
            .lacking(LackKind::Program, program)
            .about("validate"))
    }

    /// Runs the command on the file `new`, which is to replace `path`. If the file is private, the
    /// error does not quote its content.
    ///
    /// # Errors
    /// The command fails, cannot be started or takes too long.
    pub(crate) fn check(
        &self,
        new: &str,
        path: &str,
        is_private: bool,
        host: &dyn Host,
    ) -> Result<()> {
        let secrets = secrets_of(new, path, is_private, host);
        let is_shown = secrets.is_some();
        let own = self.own_command();
        let (variables, words) = own.unwrap_or((&[], &self.0.words));
        let mut words = words.iter().map(|word| with_path(word, new));
        let mut environment = environment(host);
        environment.extend(variables.iter().map(|word| with_path(word, new)));
        let program = words.next().unwrap_or_default();
        let command = Command {
            program: own.map_or(program, |_| new.into()),
            arguments: words.collect(),
            environment,
            timeout: Some(TIMEOUT),
            secrets: secrets.unwrap_or_default(),
            ..Command::default()
        };
        let output = host.ask(&command).map_err(|error| {
            let error = match own {
                Some(_) => unstartable(error, new, path, host),
                None => error,
            };
            error.doing(format!("validating the new {path} with {}", self.0.line))
        })?;
        if output.code == 0 {
            return Ok(());
        }
        let said = if is_shown {
            // Show the final path: the temporary file is gone when somebody reads the message.
            said(&output).replace(new, path)
        } else {
            "; its output is not shown, since it may quote the private file".into()
        };
        let text = format!(
            "{path} is left as it was, since {} rejects the new content with exit code {}",
            self.0.line, output.code
        );
        Err(Error::invalid(text).with_output(said).about("validate"))
    }
}

/// Rewrites the error from a failed attempt to execute the new file, so that it shows the final
/// path and the likely cause.
fn unstartable(error: Error, new: &str, path: &str, host: &dyn Host) -> Error {
    let Kind::System(system) = error.kind() else {
        return error;
    };
    let has_no_x = || {
        host.stat(new)
            .is_ok_and(|it| it.is_some_and(|it| it.mode & 0o111 == 0))
    };
    let text = match system.cause {
        Cause::Denied if has_no_x() => "it is not executable: give it a mode such as \"0755\"",
        Cause::Denied => "permission denied; its file system may be mounted with noexec",
        _ => &system.text,
    };
    Error::new(Kind::System(System {
        object: path.into(),
        text: text.into(),
        ..*system
    }))
}

/// What no output may show of the file `new`, which is to replace `path`. `None` if the output
/// cannot be redacted.
pub(crate) fn secrets_of(
    new: &str,
    path: &str,
    is_private: bool,
    host: &dyn Host,
) -> Option<Secrets> {
    if is_private {
        lines(new, host)
    } else if let Some(format) = SecretFile::at(path, host) {
        redacted_lines(new, format, host)
    } else {
        Some(Secrets::default())
    }
}

/// The lines of a private file, which must not be shown. `None` if the file is too large to search
/// the output for them.
fn lines(path: &str, host: &dyn Host) -> Option<Secrets> {
    let content = host.read_unfollowed(path, 64 * 1024).ok()?;
    let mut secrets = Secrets::default();
    secrets.add(&String::from_utf8_lossy(&content));
    Some(secrets)
}

/// As [`lines`], but only the lines that a diff would redact.
fn redacted_lines(path: &str, format: SecretFile, host: &dyn Host) -> Option<Secrets> {
    let content = host.read_unfollowed(path, LARGEST).ok()?;
    let content = String::from_utf8_lossy(&content);
    let shown = format.redact(&content, &content).unwrap_or_default();
    let shown: NameSet = shown.lines().map(Text::from).collect();
    let hidden = content.lines().filter(|line| !shown.contains(line));
    let mut secrets = Secrets::default();
    secrets.add(&hidden.collect::<Vec<_>>().join("\n"));
    Some(secrets)
}

/// Whether a word has a `%` that stands for the path.
fn has_path(word: &str) -> bool {
    with_path(word, "") != with_path(word, "/")
}

/// Replaces `%` by the path, and `%%` by `%`.
fn with_path(word: &str, path: &str) -> String {
    let parts: Vec<String> = word
        .split("%%")
        .map(|part| part.replace('%', path))
        .collect();
    parts.join("%")
}
