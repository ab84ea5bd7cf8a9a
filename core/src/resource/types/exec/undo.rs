//! Undoes an `exec` by running its `undo` command, and by repeating a refresh once the old files
//! are restored.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::act::{KEPT, bad_exit, command};
use super::{Action, Exec, Shell, empty_directory};
use crate::error::{Error, Result};
use crate::host::{Command, FileKind, Host, Output};
use crate::resource::programs::network_manager;
use crate::resource::system::real_path;
use crate::resource::undo::{self, Step, Undo};
use crate::text::path;
use crate::text::secret::Secrets;
use crate::text::shell::{DEPTH, QUOTE};
use crate::value::{Map, Value};

/// The time limit of a command that has none of its own.
const TIME_LIMIT: Duration = Duration::from_secs(120);

/// A command as the journal stores it.
#[derive(Debug)]
pub(crate) struct Stored {
    command: Command,
    /// The exit codes that count as success.
    returns: Vec<i32>,
    /// How many variables at the end of the environment are from the manifest, and so are secret.
    secret_variables: usize,
    /// The secrets that occur in the command. They are stored for redaction, because an undo does
    /// not load the data they came from.
    private: Vec<String>,
    /// The working directory before its symlinks were resolved. It is not written to the journal.
    given_directory: String,
    /// Whether symlinks in the working directory were resolved during the original run.
    is_real: bool,
    /// Whether the working directory was to be removed after the run, and the command names nothing
    /// in it.
    ignores_directory: bool,
    /// Whether the command has run with `--root`.
    pub(crate) was_offline: bool,
}

/// Plans how to undo the command of `wanted`.
///
/// # Errors
/// When the line of `undo` is not a command.
pub(super) fn plan(
    wanted: &Exec,
    name: &str,
    action: Action,
    shell: &dyn Shell,
    host: &dyn Host,
) -> Result<Undo> {
    let stored = |line: &str, returns, is_real: bool| -> Result<(Stored, bool)> {
        let mut command = command(wanted, name, line, shell, host)?;
        let given_directory = command.directory.clone().unwrap_or_default();
        if let Some(directory) = command.directory.as_mut().filter(|_| is_real) {
            *directory = real(directory, host)?;
        }
        let mut stored = Stored {
            ignores_directory: false,
            command,
            given_directory,
            is_real,
            returns,
            secret_variables: wanted.environment.len(),
            private: Vec::new(),
            was_offline: host.is_offline(),
        };
        let folder = wanted.cwd.unpacked_folder();
        let is_temporary = wanted.cwd.is_temporary(&stored.given_directory);
        let folder = folder.or(is_temporary.then_some(&*stored.given_directory));
        let is_lost = folder.is_some_and(|folder| names_file_in(folder, line, host));
        stored.ignores_directory = folder.is_some() && !is_lost && !line.contains('*');
        Ok((stored, is_lost))
    };
    let refresh = (action == Action::Run { refresh: true }).then(|| {
        let mut returns = wanted.allowed().to_vec();
        returns.extend(wanted.unchanged_code());
        // Keep the symlinks of an absolute `cwd`: with `cwd: /srv/current`, the refresh must run
        // where the restored link points.
        let follows_links = wanted.cwd.written().is_some_and(path::is_absolute);
        stored(wanted.command.or(name), returns, !follows_links)
    });
    let mut undo = Undo {
        is_command: true,
        activations: activations(wanted, name),
        ..Undo::default()
    };
    let (step, is_lost) = match (&wanted.undo, refresh.transpose()?) {
        (Some(line), _) if line.trim() == "true" => return Ok(undo),
        (Some(line), refresh) => {
            let repeat = refresh.filter(|(_, is_lost)| !is_lost);
            undo.repeat = repeat.map(|(command, _)| Step::Refresh(command));
            let (command, is_lost) = stored(line, Vec::new(), true)?;
            (Step::Revert(command), is_lost)
        }
        (None, Some((command, is_lost))) => (Step::Refresh(command), is_lost),
        (None, None) => return Ok(Undo::impossible("the command has no `undo`")),
    };
    undo.step = Some(step);
    undo.doubt = is_lost.then_some("the command needs a file from the tarball, which is not kept");
    Ok(undo)
}

/// The profiles of NetworkManager that must be in use after the undo: those that `undo` activates,
/// or else those of the command. Without `undo`, the whole refresh is repeated.
fn activations(wanted: &Exec, name: &str) -> Vec<String> {
    match wanted.undo.as_deref() {
        Some(line) if line.trim() == "true" => {
            network_manager::activations(wanted.command.or(name))
        }
        line => network_manager::activations(line.unwrap_or_default()),
    }
}

/// Resolves a directory to its real path. An undo may start in any directory, and symlinks may lead
/// elsewhere by then.
fn real(directory: &str, host: &dyn Host) -> Result<String> {
    if path::is_absolute(directory) {
        return real_path::of(directory, host);
    }
    real_path::of(&[&host.working_directory()?, directory].join("/"), host)
}

fn names_file_in(folder: &str, line: &str, host: &dyn Host) -> bool {
    let is_separator = |letter: char| letter.is_whitespace() || "\"'=;<>|&()".contains(letter);
    let exists = |word: &str| matches!(host.stat(&path::join(&[folder, word])), Ok(Some(_)));
    let mut words = line.split(is_separator);
    line.contains(folder) || words.any(|it| !it.is_empty() && !it.starts_with('/') && exists(it))
}

impl Stored {
    /// Records which secrets occur in the command, so that an undo can redact them.
    pub(crate) fn note_private(&mut self, private: &Secrets) {
        let command = &self.command;
        let words = [&command.program].into_iter().chain(&command.arguments);
        let words = words.chain(&command.directory).chain(&command.search);
        let mut line = words.map(String::as_str).collect::<Vec<_>>().join(" ");
        self.private = private.found_in(&line).map(String::from).collect();
        // Also search with each level of shell quoting removed, since the command prints secrets
        // unquoted.
        for _ in 0..DEPTH {
            if line.contains(QUOTE) {
                line = line.replace(QUOTE, "'");
                self.private
                    .extend(private.found_in(&line).map(String::from));
            }
        }
        // Redact the whole resolved path, which may contain the secret in a different form.
        if private.found_in(&self.given_directory).next().is_some() {
            self.private.extend(command.directory.clone());
        }
    }

    pub(crate) fn to_map(&self) -> Map {
        let command = &self.command;
        let mut map = Map::new();
        map.insert("program", &*command.program);
        map.insert("arguments", undo::texts(&command.arguments));
        map.insert("environment", undo::texts(&command.environment));
        map.insert("secret_variables", self.secret_variables as u64);
        map.insert("private", undo::texts(&self.private));
        let returns = self.returns.iter().map(|code| i64::from(*code).into());
        map.insert("returns", Value::list(returns.collect()));
        for (key, text) in [("path", &command.search), ("cwd", &command.directory)] {
            map.insert(key, text.as_deref().map_or(Value::Null, Value::from));
        }
        if self.is_real && command.directory.is_some() {
            map.insert("real_cwd", true);
        }
        if self.ignores_directory {
            map.insert("ignores_cwd", true);
        }
        if self.was_offline {
            map.insert("offline", true);
        }
        if let Some(user) = command.user {
            map.insert("user", u64::from(user));
        }
        let limit = command.timeout.unwrap_or(TIME_LIMIT).as_millis();
        map.insert("milliseconds", u64::try_from(limit).unwrap_or(u64::MAX));
        map
    }

    pub(crate) fn read(step: undo::Stored<'_>) -> Option<Self> {
        let returns = step.list("returns").iter().filter_map(undo::number);
        let user = step.number("user").map(u32::try_from);
        Some(Self {
            command: Command {
                program: step.text("program")?.into(),
                arguments: step.texts("arguments"),
                environment: step.texts("environment"),
                search: step.text("path").map(String::from),
                directory: step.text("cwd").map(String::from),
                user: user.transpose().ok()?,
                timeout: Some(Duration::from_millis(step.number("milliseconds")?)),
                keep: KEPT,
                ..Command::default()
            },
            returns: returns.filter_map(|code| code.try_into().ok()).collect(),
            secret_variables: step.number("secret_variables")?.try_into().ok()?,
            private: step.texts("private"),
            given_directory: String::new(),
            is_real: step.flag("real_cwd") == Some(true),
            ignores_directory: step.flag("ignores_cwd") == Some(true),
            was_offline: step.flag("offline") == Some(true),
        })
    }

    /// The program and its arguments.
    pub(crate) fn line(&self) -> String {
        format!(
            "{} {}",
            self.command.program,
            self.command.arguments.join(" ")
        )
    }

    /// Whether `directory` still refers to the original working directory. Relative paths never do:
    /// version 0.2.0 stored them without their base directory.
    fn is_there(&self, directory: &str, host: &dyn Host) -> bool {
        path::is_absolute(directory)
            && matches!(host.stat_target(directory), Ok(Some(it)) if it.kind == FileKind::Directory)
            && (!self.is_real || real_path::of(directory, host).is_ok_and(|it| it == directory))
    }

    /// Runs the command. If its working directory is gone, warns and uses an empty directory.
    pub(crate) fn run(&self, warnings: &mut Vec<String>, host: &mut dyn Host) -> Result<()> {
        crate::need!("exec");
        let mut command = self.command.clone();
        let own = self.command.environment.iter().rev();
        for variable in own.take(self.secret_variables) {
            let (_, value) = variable.split_once('=').unwrap_or_default();
            command.secrets.add(value);
        }
        self.private.iter().for_each(|it| command.secrets.add(it));
        let secrets = command.secrets.clone();
        let hide = |text: &str| secrets.hide(text).into_owned();
        let allowed: &[i32] = if self.returns.is_empty() {
            &[0]
        } else {
            &self.returns
        };
        let output = match command.directory.take_if(|it| !self.is_there(it, host)) {
            Some(gone) => {
                let gone = hide(&gone);
                let text = format!(
                    "{gone} no longer exists, so the commands that used it run in an \
                         empty temporary directory"
                );
                let output = empty_directory::run(command, host);
                let is_fine = |output: &Output| allowed.contains(&output.code);
                let is_needless = self.ignores_directory && output.as_ref().is_ok_and(is_fine);
                if !is_needless && warnings.last() != Some(&text) {
                    warnings.push(text);
                }
                output
            }
            None => host.run(&command),
        };
        let output = output.map_err(|error| Error::invalid(hide(&error.to_string())))?;
        if allowed.contains(&output.code) {
            return Ok(());
        }
        Err(bad_exit(&output, allowed))
    }
}
