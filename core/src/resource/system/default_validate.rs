//! The default `validate` of files whose errors lock users out, those of sshd, sudo and dnsmasq.
//!
//! These programs also reject right parts of a configuration: a setting before its partner, a
//! missing include, or the first of two repairs. So only an error that names a new or changed line
//! counts, or a new clash. `programs/sshd/guard.rs` judges the files of sshd as a whole.
//!
//! To add a program, add a row to [`CHECKERS`].

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::Cell;

use super::command::{environment, judge, locate};
use super::diff::is_in_private_directory;
use super::optional::caused_by;
use super::text_file;
use super::validate::{TIMEOUT, Validate, secrets_of};
use crate::error::{Cause, Error, Result};
use crate::host::{Attributes, Check, Command, Host, Output};
use crate::resource::programs::{dnsmasq, sshd, sudo};
use crate::resource::{Planned, RunCache, access};
use crate::text::{lines, path};

/// A program that can check a file of its configuration.
struct Checker {
    program: &'static str,
    /// The arguments before the path of the new file.
    arguments: &'static [&'static str],
    /// Whether the program reads this path.
    reads: fn(&str, &RunCache, &dyn Host) -> bool,
    /// Parts of the messages that name a line, but are only warnings.
    warnings: &'static [&'static str],
    /// Parts of the errors that name a line, but leave out its file.
    without_path: &'static [&'static str],
}

const CHECKERS: [Checker; 3] = [
    Checker {
        program: "sshd",
        arguments: &["-t", "-f"],
        reads: |file, _, host| sshd::reads(file, host),
        warnings: &[
            "Deprecated option",
            "Unsupported option",
            "ignoring",
            "obsolete",
        ],
        without_path: &["Invalid Match"],
    },
    Checker {
        program: "visudo",
        arguments: &["-c", "-f"],
        reads: |file, _, host| sudo::reads(file, host),
        warnings: &[
            "Warning:",
            "but not defined",
            ": unused ",
            ": cycle in ",
            // For sudo-rs, a missing include is an error of its line.
            "cannot open sudoers file",
        ],
        without_path: &[],
    },
    Checker {
        program: "dnsmasq",
        arguments: &["--test", "-C"],
        reads: dnsmasq::reads,
        // A later resource may bring the feature or the interface.
        warnings: &["recompile with", "compiled with", "bad interface name"],
        without_path: &[],
    },
];

/// Parts of the errors about a line that clashes with another one.
const CLASHES: [&str; 3] = ["already defined", "duplicate ", "illegal repeated "];

/// How to switch the default check off, for a resource that has `validate`, and for one that has not.
const SWITCH: &str = "`validate: true %` for this file switches the check off";
const SWITCH_BY_FILE: &str =
    "to switch the check off, write this file with an earlier `file` that has `validate: true %`";

/// A file that is about to get new content.
#[derive(Clone, Copy)]
pub(crate) struct Target<'a> {
    /// The path as the manifest names it.
    pub(crate) name: &'a str,
    /// The path that is written, which differs from `name` behind a symlink.
    pub(crate) path: &'a str,
    /// Whether errors must not quote the content, even if all users can enter the directory.
    pub(crate) is_private: bool,
}

/// Writes a file, if the check accepts it.
type Write<'a, T> = dyn Fn(Option<&Check<'_>>, &mut dyn Host) -> Result<T> + 'a;

impl Target<'_> {
    /// Calls `write` with the check of the resource's `own` command, or else with the default one.
    pub(crate) fn write<T>(
        self,
        own: Option<&Validate>,
        write: &Write<'_, T>,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<T> {
        if let Some(own) = own {
            // `sshd -t -f %` sees a drop-in alone, so the whole is still judged.
            if sshd::reads(self.name, host) && !access::checks_sshd(own.line()) {
                cache.run.review.sshd.excuse();
            }
            let is_private = self.is_hidden(host);
            let check =
                |host: &mut dyn Host, new: &str| own.check(new, self.path, is_private, host);
            return write(Some(&check), host);
        }
        self.with_default_check(write, SWITCH, cache, host)
    }

    /// Runs the default check on the new `content` of one of a resource's many files, and leaves the
    /// file as it is. `content` is only called if the file has a check.
    pub(crate) fn check(
        self,
        content: &dyn Fn(&dyn Host) -> Result<Vec<u8>>,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<()> {
        let only_check = |check: Option<&Check<'_>>, host: &mut dyn Host| match check {
            Some(check) => self.try_content(&content(host)?, check, host),
            None => Ok(()),
        };
        self.with_default_check(&only_check, SWITCH_BY_FILE, cache, host)
    }

    /// Calls `write` with the default check, whose refusal gets the hint `switch`.
    fn with_default_check<T>(
        self,
        write: &Write<'_, T>,
        switch: &str,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<T> {
        let Some((checker, program)) = self.checker(cache, host) else {
            return write(None, host);
        };
        if checker.program == "sshd" {
            // A symlink from anywhere may lead to the file.
            cache.run.review.sshd.save(self.path, host);
        }
        // The lines that earlier resources have added to a draft are not new.
        let draft = cache.drafts.document(self.path, host);
        let draft = draft.map(|document| document.to_bytes());
        let has_run = Cell::new(false);
        let check = |host: &mut dyn Host, new: &str| {
            has_run.set(true);
            let host = &*host;
            let may_clash = || {
                loses_lines(
                    &|file| file == self.name || (checker.reads)(file, cache, host),
                    cache,
                )
            };
            match checker.check(&program, self, new, draft.as_deref(), &may_clash, host) {
                Err(error) if !caused_by(&error, Cause::Stopped) => Err(error.with_hint(switch)),
                result => result,
            }
        };
        match write(Some(&check), host) {
            // A file that is mounted in a read-only directory can have no new file beside it.
            Err(error) if !has_run.get() && caused_by(&error, Cause::ReadOnly) => write(None, host),
            result => result,
        }
    }

    /// Calls `check` with a file that has `content`, and leaves the target as it is.
    fn try_content(self, content: &[u8], check: &Check<'_>, host: &mut dyn Host) -> Result<()> {
        // The new file is checked in its directory, if that exists already.
        if host.stat_target(&path::parent(self.path))?.is_none() {
            return (host.process(path::name(self.path), content, check)).map(drop);
        }
        host.journal().inspect(|it| it.pass_over(self.path));
        host.check_content(self.path, content, &Attributes::of_mode(0o600), check)
    }

    fn is_hidden(self, host: &dyn Host) -> bool {
        self.is_private || is_in_private_directory(self.path, host)
    }

    /// The checker of the file and the path of its program, if that is installed.
    fn checker(self, cache: &RunCache, host: &dyn Host) -> Option<(&'static Checker, String)> {
        let checker = CHECKERS.iter().find(|checker| {
            (checker.reads)(self.name, cache, host)
                || (self.path != self.name && (checker.reads)(self.path, cache, host))
        })?;
        // A program that has lost its mode is installed too, and must not pass for a missing one.
        let unstartable = || {
            let paths =
                ["/usr/sbin/", "/usr/bin/"].map(|folder| [folder, checker.program].concat());
            let exists = |path: &String| host.stat_target(path).is_ok_and(|found| found.is_some());
            paths.into_iter().find(exists)
        };
        Some((checker, locate(checker.program, host).or_else(unstartable)?))
    }
}

impl Checker {
    /// Runs `program` on the file `new`, which is to replace the `draft`, or else the target. If
    /// the file `may_clash`, a new definition may come before the removal of the old one.
    fn check(
        &self,
        program: &str,
        target: Target<'_>,
        new: &str,
        draft: Option<&[u8]>,
        may_clash: &dyn Fn() -> bool,
        host: &dyn Host,
    ) -> Result<()> {
        let path = target.path;
        let command = command(program, &[self.arguments, &[new]].concat(), host);
        // The output is redacted only after it is parsed: a line of the file may be a part of its path.
        let secrets = secrets_of(new, target.path, target.is_hidden(host), host);
        host.hide_in_log(&secrets.clone().unwrap_or_default());
        let output = match ask(&command, host) {
            Ok(output) if output.code == 0 => return Ok(()),
            Ok(output) => [output.stderr, output.stdout].join(&b'\n'),
            Err(error) if caused_by(&error, Cause::Stopped) => return Err(error),
            Err(_) if runs_no_program(host) => return Ok(()),
            Err(error) => {
                let error = Error::invalid(format!(
                    "{path} is left as it was, since {program} cannot check the new content"
                ))
                .with_hint(&secrets.map_or_else(
                    || "its message may quote the private file".into(),
                    |secrets| secrets.hide(&format!("{error}")).into_owned(),
                ));
                return Err(error);
            }
        };
        let content = text_file::read(new, host)?;
        let stored = text_file::read(target.path, host).unwrap_or_default();
        let is_new = |number| is_new_line(number, &content, draft.unwrap_or(&stored));
        let output = String::from_utf8_lossy(&output);
        // Of two lines that clash, the program names the lower one, which may be old.
        let counts = |&(number, text): &(usize, &str)| {
            if CLASHES.iter().any(|clash| text.contains(clash)) {
                !may_clash() && (is_new(number) || self.accepts_stored(program, target, host))
            } else {
                is_new(number)
            }
        };
        let mut errors = (output.lines()).filter_map(|text| Some((self.line_of(text, new)?, text)));
        let Some((number, message)) = errors.find(counts) else {
            return Ok(());
        };
        let program = self.program;
        let mut error = Error::invalid(format!(
            "{path} is left as it was, since {program} rejects line {number} of the new content"
        ));
        if let Some(secrets) = secrets {
            let parts = message.trim().split(new).map(|part| secrets.hide(part));
            error = error.with_hint(&parts.collect::<Vec<_>>().join(path));
        }
        Err(error)
    }

    /// Whether `program` accepts the target as it is. Otherwise a clash may be an old one, even if
    /// another error has hidden it so far.
    fn accepts_stored(&self, program: &str, target: Target<'_>, host: &dyn Host) -> bool {
        let path = target.path;
        let secrets = secrets_of(path, path, target.is_hidden(host), host);
        host.hide_in_log(&secrets.unwrap_or_default());
        let command = command(program, &[self.arguments, &[path]].concat(), host);
        ask(&command, host).is_ok_and(|output| output.code == 0)
    }

    /// The number of the line of `file` that a message calls wrong, as in `FILE:3:1: error`,
    /// `FILE line 3: error` or `error at line 3 of FILE`.
    fn line_of(&self, message: &str, file: &str) -> Option<usize> {
        let has = |parts: &[&str]| parts.iter().any(|part| message.contains(part));
        let unnamed = has(self.without_path).then_some((message, ""));
        let (before, after) = message.split_once(file).or(unnamed)?;
        let number = |text: &str| {
            let mut digits = text.split(|letter: char| !letter.is_ascii_digit());
            digits.next()?.parse().ok()
        };
        let after_word = |text: &str| number(text.split_once("line ")?.1);
        (after.strip_prefix(':').and_then(number))
            .or_else(|| after_word(after))
            .or_else(|| after_word(before))
            .filter(|_| !has(self.warnings))
    }
}

/// The errors that sshd finds in its whole configuration. `None` if sshd cannot be asked.
pub(crate) fn ask_sshd(host: &dyn Host) -> Option<Vec<String>> {
    let [checker, ..] = &CHECKERS;
    let command = command(&locate(checker.program, host)?, &["-t"], host);
    let output = ask(&command, host).ok()?;
    if output.code == 0 {
        return Some(Vec::new());
    }
    let said = String::from_utf8_lossy(&output.stderr);
    // The last line is the fatal one, whatever its words.
    let mut lines = said.trim().lines().map(str::trim);
    let last = lines
        .next_back()
        .unwrap_or("`sshd -t` fails without a message");
    let is_error = |line: &&str| {
        line.contains(char::is_alphabetic)
            && !checker.warnings.iter().any(|part| line.contains(part))
    };
    Some(
        lines
            .filter(is_error)
            .chain([last])
            .map(String::from)
            .collect(),
    )
}

/// Whether this is an image whose shell cannot start either, as one for another processor without
/// an emulator. No repair of the image would help.
fn runs_no_program(host: &dyn Host) -> bool {
    host.is_offline() && ask(&command("/bin/sh", &["-c", ":"], host), host).is_err()
}

/// Runs a check. The exit codes with which a loader or a shell gives up are errors too.
pub(crate) fn ask(command: &Command, host: &dyn Host) -> Result<Output> {
    match host.ask(command)? {
        output if matches!(output.code, 126 | 127) => judge(command, Ok(output)),
        output => Ok(output),
    }
}

pub(crate) fn command(program: &str, arguments: &[&str], host: &dyn Host) -> Command {
    Command {
        program: program.into(),
        arguments: arguments.iter().copied().map(String::from).collect(),
        environment: environment(host),
        timeout: Some(TIMEOUT),
        ..Command::default()
    }
}

/// Whether line `number` of `new`, counted from 1, or a line that it continues, is not from `old`.
/// A further copy of an old line is new.
fn is_new_line(number: usize, new: &[u8], old: &[u8]) -> bool {
    let count = |file: &[u8], line: &[u8]| {
        let is_same = |other: &&[u8]| lines::content(other) == line;
        lines::split(file).filter(is_same).count()
    };
    // An error at the end of the file is reported for the line after the last one.
    let (mut statement, mut is_continued) = (Vec::new(), false);
    for line in lines::split(new).take(number).map(lines::content) {
        if !is_continued {
            statement.clear();
        }
        statement.push(line);
        is_continued = line.ends_with(b"\\");
    }
    (statement.iter()).any(|line| count(new, line) > count(old, line))
}

/// Whether a resource of the run removes lines from a file that `counts`.
fn loses_lines(counts: &dyn Fn(&str) -> bool, cache: &RunCache) -> bool {
    let removes = |Planned { common, .. }: &Planned| {
        let path = common.node("path").and_then(|path| path.text());
        (&*common.ensure == "absent" || common.gives("purge"))
            && counts(path.unwrap_or(&common.name))
    };
    let manifests = cache.run.manifests.borrow();
    manifests
        .all()
        .flat_map(|manifest| &manifest.resources)
        .any(removes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_errors_of_the_file_name_a_line() {
        let [sshd, visudo, ..] = &CHECKERS;
        for (checker, message, line) in [
            (sshd, "/new: line 2: Bad configuration option: X", Some(2)),
            (sshd, "/new line 1: unsupported option \"x\".", Some(1)),
            (sshd, "Invalid Match address argument at line 4", Some(4)),
            (sshd, "/new line 1: Deprecated option UseLogin", None),
            (sshd, "/new: terminating, 2 bad configuration options", None),
            (sshd, "/other line 1: Badly formatted port number.", None),
            (visudo, "/new:12:27: syntax error", Some(12)),
            (visudo, ">>> /new: syntax error near line 3 <<<", Some(3)),
            (visudo, "parse error at line 5 of /new", Some(5)),
            (visudo, "/new:1:2: cannot open sudoers file '/a'", None),
            (visudo, "/new:1:9: \"A\" referenced but not defined", None),
        ] {
            assert_eq!(checker.line_of(message, "/new"), line, "{message}");
        }
    }
}
