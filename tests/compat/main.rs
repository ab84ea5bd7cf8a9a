//! What the released ccm stored still works, and what it offered still exists.
//!
//! `record.sh` has made the folder of the release with its binary. Never edit that folder: if a
//! test fails, users would meet the same fault after an upgrade.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

#[path = "../support/mod.rs"]
#[allow(dead_code, unreachable_pub)]
mod support;

mod interface;
mod stored;

use std::process::Command;

use support::Folder;

const HERE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/compat");

/// The path of a file that was recorded.
fn recorded(name: &str) -> String {
    format!("{HERE}/0.1.0/{name}")
}

/// The binary under test.
fn ccm() -> String {
    std::env::var("CCM_BINARY").unwrap_or_else(|_| env!("CARGO_BIN_EXE_ccm").into())
}

/// Runs bash, which must succeed, and returns its output.
#[track_caller]
fn bash(arguments: &[&str]) -> String {
    let output = Command::new("bash").args(arguments).output().unwrap();
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{stdout}{stderr}");
    stdout.into_owned()
}

/// A copy of the recorded machine, with the private modes that Git does not keep.
fn copy_of_machine() -> Folder {
    let folder = Folder::new();
    let copy = r#"umask 022 && cp -R "$0/." "$1" && cd "$1" && chmod 755 . &&
        chmod -R go= var/lib/ccm srv/{session,test-only.key,crontabs}"#;
    bash(&["-c", copy, &recorded("machine"), &folder.path("")]);
    folder
}

/// Runs a script in `/srv` of the recorded machine, with today's ccm. Each command must succeed.
#[track_caller]
fn on_machine(script: &str) -> Folder {
    let root = copy_of_machine();
    bash(&[
        &format!("{HERE}/machine.sh"),
        &root.path(""),
        &ccm(),
        script,
    ]);
    root
}

/// As [`on_machine`], for files that work at any path. This does not need root.
#[track_caller]
fn in_folder(script: &str) {
    let root = copy_of_machine();
    let start = r#". "$0/lib.sh"; cd "$1"; binary=$2; ccm() { "$binary" "$@"; }"#;
    bash(&[
        "-euc",
        &format!("{start}\n{script}"),
        HERE,
        &root.path("srv"),
        &ccm(),
    ]);
}
