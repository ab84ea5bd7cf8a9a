//! Keeps tasks away from the state and the configuration of this machine's own ccm.
//!
//! `tests/support/isolate` does the work, also for the tests that cargo runs. What a task installs
//! must be installed before, since the changes to `/etc` and `/var/lib` end with the isolation.
//!
//! Tests also run on the bare system, which hides what else the machine has installed. A suite is a
//! name for the lines of `tests/support/bare/visible.txt` that a kind of tests gets.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, ensure};
use nix::mount::{MsFlags, mount};

use super::shell;
use crate::Outcome;

/// The need of all tests that start ccm on this machine.
pub const NEED: &str = "isolation";

/// The script that isolates the command in its arguments.
pub fn script() -> PathBuf {
    shell::root().join("tests/support/isolate")
}

/// Whether this process is isolated.
pub fn is_active() -> bool {
    std::env::var_os("CCM_TEST_ISOLATED").is_some()
}

/// An isolated call of a program.
pub fn command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(script());
    command.arg(program);
    command
}

/// An isolated call of a program on the bare system.
pub fn bare_command(suite: &str, program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(script());
    command.args(["--bare", suite]).arg(program);
    command
}

/// Makes the layer of overlayfs that turns `/` into the bare system, and returns its path. The
/// calling thread must have its own mount namespace, with which the layer ends.
pub fn bare_layer(suite: &str) -> Result<PathBuf> {
    let (folder, kind) = (shell::target().join("bare"), Some("tmpfs"));
    std::fs::create_dir_all(&folder)?;
    mount(kind, &folder, kind, MsFlags::empty(), Some("mode=755"))?;
    let mut make = Command::new(shell::root().join("tests/support/bare/layer"));
    shell::output(make.arg(suite).arg(&folder))?;
    Ok(folder.join("layer"))
}

/// Runs a task in an isolated process.
pub fn task(name: &str, flags: &[&str]) -> Outcome {
    let mut task = command(std::env::current_exe()?);
    let status = task.arg(name).args(flags).status()?;
    ensure!(status.success(), "{status}");
    Ok(())
}

/// The files of this machine's ccm: for each, its path and when it was last changed.
pub struct Snapshot(BTreeSet<(String, String)>);

impl Snapshot {
    pub fn take() -> Result<Self> {
        let mut own = Command::new(shell::root().join("tests/support/own-files"));
        Self::of(shell::output(&mut own)?.lines())
    }

    fn of<'a>(paths: impl IntoIterator<Item = &'a str>) -> Result<Self> {
        let mut files = BTreeSet::new();
        for path in paths {
            let mut find = Command::new("find");
            // It fails for what this user cannot read, and so cannot change either.
            let found = find.args(["-H", path, "-printf", "%C@ %p\\n"]).output()?;
            let found = String::from_utf8_lossy(&found.stdout);
            let rows = found.lines().filter_map(|line| line.split_once(' '));
            files.extend(rows.map(|(time, path)| (path.to_owned(), time.to_owned())));
        }
        Ok(Self(files))
    }

    /// Fails if a file was created, changed or removed between this snapshot and a later one.
    pub fn check_same(&self, later: &Self) -> Outcome {
        let changed = self.0.symmetric_difference(&later.0);
        let changed: BTreeSet<&str> = changed.map(|(path, _)| path.as_str()).collect();
        ensure!(
            changed.is_empty(),
            "a test, or a ccm that ran beside it, has changed the files of this machine's ccm:\n  {}",
            Vec::from_iter(changed).join("\n  ")
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    #[test]
    fn a_file_that_comes_changes_or_goes_is_named() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        let file = folder.join("version");
        let take = || Snapshot::of(folder.to_str()).unwrap();
        let changes: [&dyn Fn() -> std::io::Result<()>; 3] = [
            &|| fs::write(&file, "1"),
            &|| fs::write(&file, "2"),
            &|| fs::remove_file(&file),
        ];
        for change in changes {
            let before = take();
            before.check_same(&take()).unwrap();
            // The clock of files advances in ticks.
            std::thread::sleep(std::time::Duration::from_millis(20));
            change().unwrap();
            let message = before.check_same(&take()).unwrap_err().to_string();
            assert!(message.ends_with("/version"), "{message}");
        }
    }
}
