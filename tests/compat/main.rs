//! What the released ccm stored still works, and what it offered still exists.
//!
//! `record.sh` has made the folder of each release with its binary. Never edit these folders: if a
//! test fails, users would meet the same fault after an upgrade.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]
#![allow(clippy::print_stdout)]

#[path = "../support/mod.rs"]
#[allow(dead_code, unreachable_pub)]
mod support;

mod interface;
mod since_0_10;
mod since_0_11;
mod since_0_3;
mod since_0_4;
mod since_0_5;
mod since_0_6;
mod since_0_7;
mod since_0_8;
mod since_0_9;
mod sites;
mod states;
mod stored;

use std::path::PathBuf;
use std::process::Command;

use support::Folder;

const HERE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/compat");

/// The folders of the releases.
const RELEASES: [&str; 11] = [
    "0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0",
    "0.11.0",
];

/// Those of some releases that need a machine each. The quick tier tries only the latest.
fn tried<'a>(releases: &'a [&'a str]) -> &'a [&'a str] {
    if support::is_quick() {
        &releases[releases.len() - 1..]
    } else {
        releases
    }
}

/// The path of a file that was recorded.
fn recorded(release: &str, name: &str) -> String {
    format!("{HERE}/{release}/{name}")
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

/// Unpacks a machine of a release, and restores the private modes that the archive does not keep.
fn copy_of(release: &str, machine: &str, parent: PathBuf) -> Folder {
    println!("on {machine} of {release}");
    let folder = Folder::below(parent);
    let copy = r#"umask 022 && cd "$2" && chmod 755 . &&
        tar -xmf "$0" --no-same-owner --no-same-permissions --transform "s,^$1,.,S" "$1" &&
        for path in var/lib/ccm etc/{ccm-state,choria/ccm/identity} srv/{session,test-only.key,crontabs}; do
            [ ! -e $path ] || chmod -R go= $path
        done"#;
    let archive = recorded(release, "machines.tar.gz");
    bash(&["-c", copy, &archive, machine, &folder.path("")]);
    folder
}

/// Runs a script in `/srv` of a recorded machine, with today's ccm. Each command must succeed.
#[track_caller]
fn on(release: &str, machine: &str, script: &str) -> Folder {
    // /tmp may be in RAM, where ccm keeps no state.
    let root = copy_of(release, machine, env!("CARGO_TARGET_TMPDIR").into());
    let runner = format!("{HERE}/machine.sh");
    bash(&[&runner, &root.path(""), &ccm(), script]);
    root
}

/// As [`on`], on the machine of each release.
#[track_caller]
fn on_machine(script: &str) {
    for release in tried(&RELEASES) {
        on(release, "machine", script);
    }
}

/// As [`on_machine`], for files that work at any path. This does not need root.
#[track_caller]
fn in_folder(script: &str) {
    let start = r#". "$0/lib.sh"; cd "$1"; binary=$2; ccm() { "$binary" "$@"; }"#;
    let script = format!("{start}\n{script}");
    for release in RELEASES {
        let root = copy_of(release, "machine", std::env::temp_dir());
        bash(&["-euc", &script, HERE, &root.path("srv"), &ccm()]);
    }
}
