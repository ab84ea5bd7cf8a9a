//! Checks the cases, the example roles and the scripts of CI with ShellCheck.
//!
//! Reading all cases takes about a minute, so `target/lint` keeps a digest of each script that has
//! passed. With `CI=true`, all are checked.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use sha2::{Digest, Sha256};

use crate::Outcome;
use crate::dist::hex;
use crate::support::{left_out, shell};

pub fn check() -> Outcome {
    if !left_out::can_run("the lint of the cases", &["shellcheck"]) {
        return Ok(());
    }
    let mut scripts = Vec::from_iter(OTHERS.iter().map(|name| shell::root().join(name)));
    for folder in FOLDERS {
        scripts.extend(shell::files(&shell::root().join(folder), "sh")?);
    }
    let cache = shell::target().join("lint/shellcheck-passed");
    if left_out::is_ci() {
        shellcheck(&scripts)?;
    } else {
        let version = shell::output(Command::new("shellcheck").arg("--version"))?;
        check_changed(&scripts, &(version + &FLAGS.join(" ")), &cache, shellcheck)?;
    }
    shell::run(Command::new("shellcheck").args(PORTABLE.map(|name| shell::root().join(name))))
}

fn shellcheck(scripts: &[PathBuf]) -> Outcome {
    let status = Command::new("shellcheck")
        .args(FLAGS)
        .args(scripts)
        .status()?;
    ensure!(status.success(), "shellcheck has found mistakes");
    Ok(())
}

/// Calls `check` with the scripts that have not passed with these `settings` yet.
fn check_changed(
    scripts: &[PathBuf],
    settings: &str,
    cache: &Path,
    check: impl FnOnce(&[PathBuf]) -> Outcome,
) -> Outcome {
    let stored = fs::read_to_string(cache).unwrap_or_default();
    let passed = BTreeSet::from_iter(stored.lines());
    let (mut digests, mut changed) = (Vec::new(), Vec::new());
    for script in scripts {
        let digest = digest(script, settings)?;
        if !passed.contains(digest.as_str()) {
            changed.push(script.clone());
        }
        digests.push(digest);
    }
    if !changed.is_empty() {
        check(&changed)?;
    }
    fs::create_dir_all(cache.with_file_name(""))?;
    Ok(fs::write(cache, digests.join("\n"))?)
}

fn digest(script: &Path, settings: &str) -> Result<String> {
    let hasher = Sha256::new_with_prefix(settings).chain_update(fs::read(script)?);
    Ok(hex(&hasher.finalize()))
}

/// The folders whose `*.sh` are checked as bash.
const FOLDERS: [&str; 6] = [
    "examples/roles",
    "tests/cases",
    "tests/system/boards",
    "tests/system/docker",
    "tests/system/flash",
    "tests/system/reduced",
];

/// Further scripts of bash.
const OTHERS: [&str; 9] = [
    ".ci/audit",
    ".ci/promises",
    ".ci/release",
    ".ci/run",
    ".ci/rust.sh",
    ".ci/without-overlay",
    "tests/support/bare/layer",
    "tests/support/isolate",
    "tests/support/smoke",
];

/// A case shares variables and functions with `lib.sh` and the files in `lib`.
const FLAGS: [&str; 3] = [
    "--shell=bash",
    "--severity=warning",
    "--exclude=SC2034,SC2120,SC2154",
];

/// These are checked as POSIX shell, and with all rules.
const PORTABLE: [&str; 2] = ["examples/stick/ccm-stick", "examples/roles/debs/fetch.sh"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_is_checked_until_it_has_passed_with_these_settings() {
        let folder = tempfile::tempdir().unwrap();
        let scripts = ["a", "b"].map(|name| folder.path().join(name));
        let checked = |settings: &str, passes: bool| {
            let (cache, mut count) = (folder.path().join("lint/cache"), 0);
            let outcome = check_changed(&scripts, settings, &cache, |changed| {
                count = changed.len();
                ensure!(passes, "a mistake");
                Ok(())
            });
            assert_eq!(outcome.is_ok(), passes);
            count
        };
        fs::write(&scripts[0], "a").unwrap();
        fs::write(&scripts[1], "b").unwrap();
        assert_eq!([checked("0.9", true), checked("0.9", true)], [2, 0]);
        fs::write(&scripts[1], "wrong").unwrap();
        assert_eq!([checked("0.9", false), checked("0.9", false)], [1, 1]);
        assert_eq!(checked("0.10", true), 2);
    }
}
