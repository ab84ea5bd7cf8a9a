//! The instructions of whole runs. They do not depend on the load of the machine.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::Outcome;
use crate::support::shell;

/// A program and its flags that count the instructions of the command after them.
pub const COUNTER: [&str; 4] = [
    "valgrind",
    "--tool=cachegrind",
    "--cache-sim=no",
    "--cachegrind-out-file=/dev/null",
];

/// Counts a run of the 1,000 files, which have converged before, dry runs of new files, and runs
/// with built values. The counts include the check before the run.
pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    if !shell::have("valgrind") {
        println!("instructions: left out, needs valgrind");
        return Ok(());
    }
    let millions = converged(ccm, &folder.join("1000.yaml"))?;
    println!("  1,000 converged: {millions:.1} M instructions (promised: 72)");
    for (name, manifest, goal) in [
        ("from a jet list", jet_list(folder)?, 83),
        ("in 20 roles", roles(folder)?, 89),
    ] {
        // The first run converges.
        shell::output(Command::new(ccm).arg("apply").arg(&manifest))?;
        let millions = converged(ccm, &manifest)?;
        println!("  {name}: {millions:.1} M instructions (promised: {goal})");
    }
    let (plain, strict) = (folder.join("1000.yaml"), folder.join("strict.yaml"));
    let text = std::fs::read_to_string(plain)?;
    ensure!(text.contains("ccm:\n"), "the manifest has no line `ccm:`");
    std::fs::write(
        &strict,
        text.replacen("ccm:\n", "ccm:\n  strict: true\n", 1),
    )?;
    let millions = converged(ccm, &strict)?;
    println!("  with strict: {millions:.1} M instructions (promised: 128)");
    let (few, many) = (dry_run(ccm, folder, 1_000)?, dry_run(ccm, folder, 10_000)?);
    println!(
        "  dry run of 1,000 new files: {few:.1} M instructions; of 10,000: {:.2} times that (promised: 12)",
        many / few
    );
    let (few, many) = (
        built_values(ccm, folder, 100)?,
        built_values(ccm, folder, 1_000)?,
    );
    println!(
        "  1,000 built values: {many:.1} M instructions, {:.2} times 100 (promised: 12)",
        many / few
    );
    Ok(())
}

/// Writes a site whose jet template lists 1,000 files from its data, and returns its manifest.
fn jet_list(folder: &Path) -> Result<PathBuf> {
    let mut text = String::from("ccm:\n  resources_jet_file: list.jet\ndata:\n  files:\n");
    for index in 0..1_000 {
        text += &format!("    - {{name: f{index:05}, port: {}}}\n", 1024 + index);
    }
    let list = format!(
        "[[ range _, file := Data.files ]]\n- file:\n    name: {}/listed-[[ file.name ]]\n    \
         mode: \"0644\"\n    content: \"listen_port = [[ file.port ]]\"\n[[ end ]]\n",
        folder.display()
    );
    std::fs::write(folder.join("list.jet"), list)?;
    let manifest = folder.join("list.yaml");
    std::fs::write(&manifest, text)?;
    Ok(manifest)
}

/// Divides the 1,000 files among 20 roles, and returns the manifest that applies them.
fn roles(folder: &Path) -> Result<PathBuf> {
    const START: &str = "ccm:\n  resources:\n";
    const ITEM: &str = "    - file:\n";
    let all = std::fs::read_to_string(folder.join("1000.yaml"))?;
    let files: Vec<&str> = all.split(ITEM).skip(1).collect();
    let mut text = String::from(START);
    for (index, files) in files.chunks(50).enumerate() {
        let name = format!("role-{index}.yaml");
        std::fs::write(
            folder.join(&name),
            [START, ITEM, &files.join(ITEM)].concat(),
        )?;
        text += &format!("    - apply: {{name: {name}}}\n");
    }
    let manifest = folder.join("roles.yaml");
    std::fs::write(&manifest, text)?;
    Ok(manifest)
}

/// The millions of instructions of a run with `count` values, each built from the next one.
fn built_values(ccm: &Path, folder: &Path, count: usize) -> Result<f64> {
    let mut text = String::from("data:\n");
    for index in 0..count {
        text += &format!("  v{index:04}: '{{{{ Data.v{:04} + 1 }}}}'\n", index + 1);
    }
    // The run fails unless the whole chain was built.
    text += &format!(
        "  v{count:04}: 0\nccm:\n  resources:\n  \
         - exec: {{name: /bin/false, control: {{if: Data.v0000 != {count}}}}}\n"
    );
    let manifest = folder.join("built.yaml");
    std::fs::write(&manifest, text)?;
    converged(ccm, &manifest)
}

/// The millions of instructions of a dry run of `count` files. Each ten wait for a new directory.
fn dry_run(ccm: &Path, folder: &Path, count: usize) -> Result<f64> {
    let mut text = String::from("ccm:\n  resources:\n");
    for index in 0..count {
        let directory = format!("{}/never-made/{:04}", folder.display(), index / 10);
        if index % 10 == 0 {
            text += &format!("  - file: {{name: {directory}, ensure: directory}}\n");
        }
        text += &format!("  - file: {{name: {directory}/{index:05}, ensure: present}}\n");
    }
    let manifest = folder.join("new.yaml");
    std::fs::write(&manifest, text)?;
    apply(ccm, "--noop", &manifest)
}

/// The millions of instructions of a run, which must change nothing.
pub fn converged(ccm: &Path, manifest: &Path) -> Result<f64> {
    apply(ccm, "--detailed-exitcodes", manifest)
}

fn apply(ccm: &Path, flag: &str, manifest: &Path) -> Result<f64> {
    let [counter, flags @ ..] = COUNTER;
    let mut command = Command::new(counter);
    command.args(flags).arg(ccm);
    millions(command.args(["apply", flag]).arg(manifest))
}

/// Runs a command that has the [`COUNTER`] in it and must succeed. Returns millions of instructions.
pub fn millions(command: &mut Command) -> Result<f64> {
    let output = command.output().context("valgrind")?;
    let log = String::from_utf8_lossy(&output.stderr);
    // valgrind warns at each system call that it does not know.
    let last = log.lines().last().unwrap_or_default();
    ensure!(output.status.success(), "ccm: {}: {last}", output.status);
    let count = in_log(&log).context("no count from valgrind")?;
    Ok(count as f64 / 1e6)
}

/// The count in the standard error of valgrind.
pub fn in_log(log: &str) -> Option<u64> {
    let (_, number) = log.lines().find_map(|line| line.split_once("refs:"))?;
    number.trim().replace(',', "").parse().ok()
}
