//! Rules for the properties of an `exec`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::iter;
use core::ops::Deref;

use super::shell::Shell;
use super::{Exec, has_shell};
use crate::error::{Error, LackKind, Lint, Result};
use crate::host::{FileKind, Host, Output};
use crate::render::{Env, Field};
use crate::resource::Common;
use crate::resource::property::read::{Block, Input};
use crate::resource::property::regex::Regex;
use crate::resource::property::{Path, PropertyType, Purpose, Schema, TextValue, ready};
use crate::text::folder::Folder;
use crate::text::path;
use crate::text::pattern::Pattern;
use crate::text::secret::{REDACTED, Secrets};
use crate::text::words;
use crate::value::{Text, Value};

pub(super) fn check(exec: &Exec<Field<Text>>, common: &Common) -> Result<()> {
    // Check the name's quoting only if it will be split into words. With `command`, it is just a
    // label such as `don't forget`, and the `shell` provider does not split it.
    if exec.command.is_empty() && !has_shell(common) {
        words::split(&common.name).map_err(|error| error.at(common.place("name")))?;
    }
    Ok(())
}

/// Refuses `absent`, which does not retire a command. A refresh is meant to run after a removal too.
pub(super) fn refuse_absent(exec: &Exec<Field<Text>>, common: &Common, block: &Block<'_>) {
    if &*exec.ensure.0 == "absent" && !exec.refreshonly {
        let text = "`ensure: absent` does not stop a command: remove the resource, or skip it with \
                    `control`. If it should run, remove `ensure`";
        let env = &block.reading().env;
        let slip = Error::invalid(text).at(common.place("ensure"));
        let severity = common.severity_of("ensure", env);
        env.slip(slip.named(Lint::AbsentCommand).with_severity(severity));
    }
}

/// The command line, or empty to use the resource name. Events include it even when it is empty, as
/// the Go reference does.
#[derive(Clone, Debug)]
pub(crate) struct CommandLine<T>(T);

impl CommandLine<Field<Text>> {
    pub(super) fn written(&self) -> &str {
        self.0.as_ref()
    }
}

impl CommandLine<Text> {
    pub(crate) fn or<'a>(&'a self, name: &'a str) -> &'a str {
        if self.0.is_empty() { name } else { &self.0 }
    }
}

impl<T: TextValue> PropertyType for CommandLine<T> {
    const SCHEMA: Schema = Schema::Text;
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = CommandLine<Text>;
    const OPTIONAL: bool = true;
    fn read(at: &Input<'_>) -> Result<Self> {
        T::read(at).map(Self)
    }
    fn missing() -> Option<Self> {
        Some(Self(T::ready("".into())))
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<CommandLine<Text>> {
        self.0.resolve(key, env).map(CommandLine)
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(self.0.as_ref().into())
    }
    fn is_empty(&self) -> bool {
        self.0.as_ref().is_empty()
    }
}

/// The working directory, and the folder of the manifest, which may have scripts.
#[derive(Clone, Debug)]
pub(crate) struct Directory<T> {
    written: Option<Path<T>>,
    folder: Folder,
    /// Whether the manifest came in a tarball or bundle.
    is_unpacked: bool,
}

impl Directory<Text> {
    /// The working directory for a command line; `None` for `/`. A guard or `undo` uses the same
    /// directory as the main command, unless its own program exists only elsewhere.
    ///
    /// # Errors
    /// If the directory or the program leads out of the archive of the manifest.
    pub(super) fn path(
        &self,
        line: &str,
        main_line: &str,
        shell: &dyn Shell,
        in_folder: bool,
        host: &dyn Host,
    ) -> Result<Option<String>> {
        let is_for_shell = shell.name() == "shell";
        let (written, program) = (self.written.as_deref(), program_path(line, is_for_shell));
        let main = program_path(main_line, is_for_shell);
        if !(in_folder || self.is_unpacked || self.needs_folder([&program, &main], host)) {
            return Ok(written.map(Into::into));
        }
        let directory = self
            .folder
            .find(written.unwrap_or("."))
            .map_err(|it| it.about("cwd"))?;
        let literal = if is_for_shell {
            literal_start(&program)
        } else {
            &program
        };
        self.folder.find_from(&directory, literal)?;
        Ok(Some(directory))
    }

    /// The slip of a command line without `cwd` that starts with a `./script` which the manifest's
    /// folder lacks. Unless it runs `in_folder`, it may also find the script in `/`.
    pub(super) fn missing_script(
        &self,
        line: &str,
        in_folder: bool,
        env: &Env<'_>,
    ) -> Option<Error> {
        if self.written.is_some() || !line.contains("./") {
            return None;
        }
        let (program, files) = (program_path(line, true), env.files()?);
        let is_missing = |path: &str| matches!(files.stat_target(path), Ok(None));
        let (beside, at_root) = (self.folder.locate(&program), path::join(&["/", &program]));
        let may_use_root = !in_folder && !self.is_unpacked && env.is_local();
        if !program.starts_with("./")
            || literal_start(&program) != program
            || !is_missing(&beside)
            || (may_use_root && !is_missing(&at_root))
        {
            return None;
        }
        let text = format!(
            "{program} is not beside the manifest: if the target has it, write its absolute path"
        );
        let error = Error::invalid(text).lacking(LackKind::Path, &beside);
        Some(
            error
                .or_missing(LackKind::Path, &at_root)
                .named(Lint::MissingScript),
        )
    }

    /// The value of `cwd`.
    pub(super) fn written(&self) -> Option<&str> {
        self.written.as_deref()
    }

    /// The folder of a manifest that came in a tarball or bundle.
    pub(super) fn unpacked_folder(&self) -> Option<&str> {
        self.is_unpacked.then_some(self.folder.path())
    }

    /// Whether a directory came with the manifest, and is removed after the run.
    pub(super) fn is_temporary(&self, directory: &str) -> bool {
        directory.contains(crate::text::address::SENT)
            || self
                .folder
                .archive()
                .is_some_and(|top| directory.starts_with(top))
    }

    /// Whether to resolve relative paths against the manifest's folder instead of the default
    /// directory. Tries `cwd`, then each program; the first that exists in only one of the two
    /// decides.
    fn needs_folder(&self, programs: [&str; 2], host: &dyn Host) -> bool {
        let written = self.written.as_deref().unwrap_or(".");
        let programs = programs.into_iter().filter(|it| *it != ".");
        let programs = programs.map(|it| (path::resolve(written, it), FileKind::Regular));
        iter::once((path::clean(written), FileKind::Directory))
            .chain(programs)
            .find_map(|(needed, kind)| self.is_only_in_folder(&needed, kind, host))
            .unwrap_or(false)
    }

    /// Returns `true` if a relative path exists only in the manifest's folder, `false` if only in
    /// the default directory, and otherwise `None`. Comparing `kind` stops the directory `/run`
    /// from shadowing a script `./run`.
    fn is_only_in_folder(&self, needed: &str, kind: FileKind, host: &dyn Host) -> Option<bool> {
        let folder = self.folder.path();
        if needed == "." || path::is_absolute(needed) || folder.is_empty() {
            return None;
        }
        let kind_in = |folder: &str| {
            let found = host.stat_target(&path::join(&[folder, needed]));
            found.ok().flatten().map(|it| it.kind)
        };
        let usual = if self.written.is_some() { "." } else { "/" };
        if kind_in(usual) == Some(kind) {
            return (kind_in(folder) != Some(kind)).then_some(false);
        }
        kind_in(folder).map(|_| true)
    }
}

/// The first word of a command line if it is a path, and otherwise `.`.
fn program_path(line: &str, is_for_shell: bool) -> String {
    let operators: &[char] = if is_for_shell {
        &[';', '&', '|', '<', '>']
    } else {
        &[]
    };
    let first = words::next_word(&mut line.chars(), operators).unwrap_or_default();
    first
        .filter(|word| word.contains('/') && !(is_for_shell && has_no_program_first(line)))
        .unwrap_or_else(|| ".".into())
}

/// Whether a line for a shell starts with an assignment, a home directory or a comment.
fn has_no_program_first(line: &str) -> bool {
    let line = line.trim_start();
    let is_of_name = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    line.starts_with(['~', '#']) || line.trim_start_matches(is_of_name).starts_with('=')
}

/// The leading components of a path that contain no shell variable or command substitution.
fn literal_start(path: &str) -> &str {
    match path.split_once(['$', '`']) {
        Some((start, _)) => start.rsplit_once('/').map_or(".", |(path, _)| path),
        None => path,
    }
}

impl<T: TextValue> PropertyType for Directory<T> {
    const SCHEMA: Schema = Schema::Text;
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = Directory<Text>;
    const OPTIONAL: bool = true;
    fn read(at: &Input<'_>) -> Result<Self> {
        Ok(Self {
            written: Option::read(at)?,
            folder: Folder::default(),
            is_unpacked: false,
        })
    }
    fn missing() -> Option<Self> {
        Some(Self {
            written: None,
            folder: Folder::default(),
            is_unpacked: false,
        })
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Directory<Text>> {
        Ok(Directory {
            written: self.written.resolve(key, env)?,
            folder: env.world().folder().clone(),
            is_unpacked: env.world().unpacked().is_some(),
        })
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.written.show(purpose)
    }
    fn is_empty(&self) -> bool {
        self.written.is_empty()
    }
}

/// Directories to search for a program, separated by `:`.
#[derive(Clone, Debug)]
pub(crate) struct SearchPath(Text);

impl Deref for SearchPath {
    type Target = str;
    fn deref(&self) -> &str {
        &self.0
    }
}

impl PropertyType for SearchPath {
    const SCHEMA: Schema = Schema::Text;
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        let text = at.text()?;
        let mut all = String::new();
        for written in text.split(':').filter(|_| !text.is_empty()) {
            let directory = at.env().at_home(written);
            let directory = directory.as_deref().unwrap_or(written);
            if !path::is_absolute(directory) {
                let text = format!("path: each directory must be absolute, found {written:?}");
                return Err(at.fault(text));
            }
            all.extend([if all.is_empty() { "" } else { ":" }, directory]);
        }
        Ok(Self(all.into()))
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.0.show(purpose)
    }
    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// How a command says that it has changed nothing.
#[derive(Clone, Debug)]
pub(crate) enum Unchanged {
    /// The command exits with this code.
    Code(i32),
    /// The command's output matches this pattern.
    Output(Regex),
}

impl Unchanged {
    pub(super) fn fits(&self, output: &Output) -> bool {
        match self {
            Self::Code(code) => output.code == *code,
            Self::Output(Regex(pattern)) => {
                let streams =
                    [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
                if !pattern.is_match("") {
                    return streams.iter().any(|text| is_found(pattern, text));
                }
                // `^$` means no output at all, not an empty line or one stream that is empty.
                let filled = streams.map(|text| {
                    let lines = text.lines().filter(|line| !line.trim().is_empty());
                    lines.collect::<Vec<_>>().join("\n")
                });
                let mut filled = filled.iter().filter(|text| !text.is_empty()).peekable();
                filled.peek().is_none() || filled.any(|text| is_found(pattern, text))
            }
        }
    }
}

/// Whether a pattern matches a line of a text, or the whole text.
fn is_found(pattern: &Pattern, text: &str) -> bool {
    text.lines()
        .chain([text])
        .any(|part| pattern.is_match(part))
}

impl PropertyType for Unchanged {
    const SCHEMA: Schema = Schema::Form("an exit code or a regular expression");
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        match at.text()?.parse() {
            Ok(code) => Ok(Self::Code(code)),
            Err(_) => Regex::read(at).map(Self::Output),
        }
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        match self {
            Self::Code(code) => code.show(purpose),
            Self::Output(pattern) => pattern.show(purpose),
        }
    }
    fn is_empty(&self) -> bool {
        matches!(self, Self::Output(pattern) if pattern.is_empty())
    }
}

/// `NAME=value`. The value can be empty. Only the value is a secret.
#[derive(Clone, Debug)]
pub(crate) struct Variable<T>(pub(super) T);

impl Variable<Text> {
    fn checked(entry: Text) -> Result<Self> {
        check_entry(&entry).map_err(|fault| Error::invalid(fault).about("environment"))?;
        Ok(Self(entry))
    }
}

impl<T: TextValue> PropertyType for Variable<T> {
    const SCHEMA: Schema = Schema::Form("NAME=value");
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = Variable<Text>;
    fn read(at: &Input<'_>) -> Result<Self> {
        let entry = T::read(at)?;
        // A template is checked when it is evaluated.
        if let Some(known) = entry.known() {
            check_entry(known).map_err(|fault| at.fault(fault))?;
        }
        Ok(Self(entry))
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Variable<Text>> {
        Variable::checked(self.0.resolve(key, env)?)
    }
    fn resolve_items(&self, key: &'static str, env: &Env<'_>) -> Result<Vec<Variable<Text>>> {
        let entries = self.0.resolve_items(key, env)?;
        entries.into_iter().map(Variable::checked).collect()
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(self.0.as_ref().into())
    }
    fn redacted(&self) -> Option<Value> {
        let (name, _) = self.0.as_ref().split_once('=')?;
        Some(format!("{name}={REDACTED}").into())
    }
    fn add_secrets(&self, secrets: &mut Secrets) {
        if let Some((_, value)) = self.0.as_ref().split_once('=') {
            secrets.add(value);
        }
    }
}

fn check_entry(entry: &str) -> Result<(), String> {
    let Some((name, _)) = entry.split_once('=') else {
        return Err("environment: an entry has no =, it must be NAME=value".into());
    };
    let good = |(at, letter): (usize, u8)| {
        letter == b'_' || letter.is_ascii_alphabetic() || (at > 0 && letter.is_ascii_digit())
    };
    match name {
        "" => Err("environment: an entry has no name before its =".into()),
        _ if name.bytes().enumerate().all(good) => Ok(()),
        _ => Err(format!(
            "environment: {name} is not a valid variable name: use letters, digits and _, not starting with a digit"
        )),
    }
}
