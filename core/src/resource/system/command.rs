//! Helpers for running commands: the standard environment, and output excerpts for errors.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Command, FileKind, Host, Output};
use crate::text::printed::condensed;

/// How many bytes of each stream an error shows.
pub(crate) const TAIL: usize = 4096;

/// How the C libraries and apt report a read-only file system.
const READ_ONLY: [&str; 2] = ["Read-only file system", "read only lock file"];

/// The variable that overrules all others of the locale, also those that `su` reads from /etc.
const FIXED_LOCALE: &str = "LC_ALL=C";

/// The environment of all commands. Of the environment of ccm itself, it has only
/// `SOURCE_DATE_EPOCH`, and only with `--root`.
pub(crate) fn environment(host: &dyn Host) -> Vec<String> {
    environment_of(host.current().0, host)
}

/// The environment for a command that runs as the user `uid`.
pub(crate) fn environment_of(uid: u32, host: &dyn Host) -> Vec<String> {
    let user = host.user_name(uid).unwrap_or_else(|| uid.to_string());
    let home = host.home(uid).unwrap_or_else(|| "/".to_string());
    let mut variables = Vec::from([
        "PATH=/usr/bin:/bin:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin".to_string(),
        "LANG=C".to_string(),
        FIXED_LOCALE.to_string(),
        format!("HOME={home}"),
        format!("USER={user}"),
        format!("LOGNAME={user}"),
    ]);
    variables.extend(
        host.build_time()
            .map(|time| format!("SOURCE_DATE_EPOCH={time}")),
    );
    variables
}

/// Lets `LANG` and the variables `LC_*` take effect in a standard environment.
pub(crate) fn free_locale(environment: &mut Vec<String>) {
    environment.retain(|variable| variable != FIXED_LOCALE);
}

/// `XDG_RUNTIME_DIR` for a user who has that directory, as `systemctl --user` needs it. Root gets
/// none: its daemons must not depend on a directory that goes with the next logout.
pub(crate) fn runtime_variable(uid: u32, host: &dyn Host) -> Option<String> {
    if uid == 0 || host.is_offline() {
        return None;
    }
    let path = format!("/run/user/{uid}");
    let found = host.stat(&path).ok()??;
    (found.kind == FileKind::Directory && found.uid == uid)
        .then(|| format!("XDG_RUNTIME_DIR={path}"))
}

/// The end of the output of a command, for [`Error::with_output`].
pub(crate) fn said(output: &Output) -> String {
    said_with(output, &mut |stream| {
        let shown = condensed(&String::from_utf8_lossy(stream));
        let start = shown.len().saturating_sub(TAIL);
        String::from_utf8_lossy(&shown.as_bytes()[start..]).into_owned()
    })
}

/// Like [`said`], but calls `tail_of` to choose the excerpt of each stream.
pub(crate) fn said_with(output: &Output, tail_of: &mut dyn FnMut(&[u8]) -> String) -> String {
    let mut text = String::new();
    for (name, stream) in [("stderr", &output.stderr), ("stdout", &output.stdout)] {
        let tail = tail_of(stream);
        if !tail.is_empty() {
            text.push_str(&format!("; {name}: {tail}"));
        }
    }
    if READ_ONLY.iter().any(|words| text.contains(words)) {
        text.push_str("; `--remount PATH` makes a read-only file system writable for a run");
    }
    text
}

/// Finds a program in `PATH` or the `sbin` directories, which the `PATH` of cron or an ordinary
/// user lacks.
pub(crate) fn locate(program: &str, host: &dyn Host) -> Option<String> {
    let usual = ["/usr/local/sbin/", "/usr/sbin/", "/sbin/"];
    let mut places = [""].into_iter().chain(usual);
    places.find_map(|directory| host.find(&[directory, program].concat()))
}

/// Runs the program and arguments in `words` with the standard environment. A nonzero exit code is
/// an error.
pub(crate) fn run(words: &[&str], host: &mut dyn Host) -> Result<()> {
    let mut words = words.iter().map(ToString::to_string);
    let command = Command {
        program: words.next().unwrap_or_default(),
        arguments: words.collect(),
        environment: environment(host),
        ..Command::default()
    };
    judge(&command, host.run(&command)).map(drop)
}

/// Turns an exit code other than 0 into an error.
pub(crate) fn judge(command: &Command, output: Result<Output>) -> Result<Output> {
    let output = output?;
    if output.code == 0 {
        return Ok(output);
    }
    let text = format!("{} exited {}", command.program, output.code);
    Err(Error::invalid(text).with_output(said(&output)))
}
