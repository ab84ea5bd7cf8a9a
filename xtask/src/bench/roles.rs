//! Sites with many roles: the first run, the memory with much external data, and the limit of
//! resources.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use super::instructions::{COUNTER, millions};
use super::{measure, show, watch};
use crate::Outcome;
use crate::support::shell;

/// All roles use the same alias and the same name for their command. So the record of the
/// alias's pending change grows with each role. A command might rewrite a later role, so the run
/// also reads the later roles again after the check.
const ROLE: &str = r#"data: {path: "", port: 80}
ccm:
  resources:
    - file: {name: "{{ Data.path }}.conf", alias: config, ensure: present, content: "{{ Data.port }}"}
    - file: {name: "{{ Data.path }}.{{ Item }}", each: [a, b], ensure: present, content: "{{ Item }}"}
    - exec: {name: reload, command: /bin/true, refreshonly: true, subscribe: ["file#config"]}
"#;

const LARGE_ROLE: &str = r#"ccm:
  resources:
    - file: {name: "{{ Data.path }}.{{ Item }}", each: "{{ 1..1000 }}", ensure: present}
"#;

pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    let folder = &folder.join("roles");
    if shell::have("valgrind") {
        let mut few = first_run(ccm, folder, 10)?;
        println!("first run of 10 roles: {few:.0} M instructions");
        for roles in [100, 1_000] {
            let many = first_run(ccm, folder, roles)?;
            let ratio = many / few;
            println!("  of {roles}: {many:.0} M, {ratio:.1} times (promised: 12)");
            few = many;
        }
        selected_run(ccm, folder)?;
    }
    let (manifest, data) = (site(folder, ROLE, 1_000)?, folder.join("data.yaml"));
    let keys: String = (0..2_000)
        .map(|at| format!("  key_{at}: value {at}\n"))
        .collect();
    fs::write(&data, format!("data:\n{keys}"))?;
    let mut apply = Command::new(ccm);
    apply
        .args(["apply", "--no-sync", "--hiera"])
        .args([&data, &manifest]);
    show("1,000 roles, 2,000 keys: first", measure(&mut apply)?);
    println!("  promised: 32 MiB");
    let manifest = site(folder, LARGE_ROLE, 1_000)?;
    for (verb, code) in [("apply", 4), ("check", 1)] {
        let ended = watch(Command::new(ccm).arg(verb).arg(&manifest))?;
        ensure!(
            ended.code == code,
            "{verb} exits {}: {}",
            ended.code,
            ended.stderr
        );
        show(&format!("a million resources: {verb}"), ended.figure);
    }
    println!("  promised: a refusal within 256 MiB");
    Ok(())
}

/// The millions of instructions of a run in which every role changes and refreshes.
fn first_run(ccm: &Path, folder: &Path, roles: usize) -> Result<f64> {
    let [counter, flags @ ..] = COUNTER;
    let mut command = Command::new(counter);
    command
        .args(flags)
        .arg("--child-silent-after-fork=yes")
        .arg(ccm);
    millions(
        command
            .args(["apply", "--no-sync"])
            .arg(site(folder, ROLE, roles)?),
    )
}

/// Compares a run of one of 100 converged roles with the whole run.
fn selected_run(ccm: &Path, folder: &Path) -> Outcome {
    first_run(ccm, folder, 100)?;
    let count = |selection: &[&str]| {
        let [counter, flags @ ..] = COUNTER;
        let mut command = Command::new(counter);
        command.args(flags).arg(ccm);
        command
            .args(["apply", "--detailed-exitcodes"])
            .args(selection);
        millions(command.arg(folder.join("manifest.yaml")))
    };
    let [whole, one] = [count(&[])?, count(&["--select", "99.yaml"])?];
    println!("100 converged roles: {whole:.1} M instructions");
    println!("  one of them selected: {one:.1} M (promised: no more)");
    Ok(())
}

/// Writes a site into an empty folder, and returns its manifest.
fn site(folder: &Path, role: &str, roles: usize) -> Result<PathBuf> {
    if folder.exists() {
        fs::remove_dir_all(folder)?;
    }
    fs::create_dir_all(folder)?;
    let (mut site, path) = (String::from("ccm:\n  resources:\n"), folder.display());
    for at in 0..roles {
        fs::write(folder.join(format!("{at}.yaml")), role)?;
        site += &format!("    - apply: {{name: {at}.yaml, data: {{path: \"{path}/{at}\"}}}}\n");
    }
    let manifest = folder.join("manifest.yaml");
    fs::write(&manifest, site)?;
    Ok(manifest)
}
