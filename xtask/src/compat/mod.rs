//! `cargo xtask compat`: checks that code for the released libraries still compiles.
//!
//! rustdoc describes both versions as JSON. `cargo-semver-checks` finds items that were removed or
//! extended. It does not compare types; [`types`] does. `docs/project/compatibility.md` has the promise.

mod types;

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::Outcome;
use crate::support::{shell, tools};

pub const LIBRARIES: [&str; 4] = ["ccm-core", "ccm-parser", "ccm-platform", "ccm-nats"];

const TOOL: &str = "cargo-semver-checks";
/// It must know the JSON of the installed rustdoc, so a new Rust may need a new version.
const TOOL_VERSION: &str = "0.51.0";
/// Nothing that is compiled here runs for long enough to repay its optimisation.
const UNOPTIMISED: [&str; 2] = ["--config", r#"profile.dev.package."*".opt-level=0"#];

/// Records that may gain members, by file, besides the properties and the state of each type.
const GROWING: [(&str, &[&str]); 5] = [
    (
        "core/src/resource/property/common.rs",
        &["Common", "Control", "HealthCheck"],
    ),
    ("core/src/agent/config.rs", &["Config"]),
    ("platform/nats/src/context.rs", &["Context"]),
    ("platform/nats/src/options.rs", &["Options"]),
    ("platform/nats/src/jetstream/stream.rs", &["StreamConfig"]),
];

pub fn run() -> Outcome {
    let tool = tool()?;
    let folder = shell::target().join("compat");
    let source = tools::RELEASED
        .source()
        .context("unpacking the release, which needs the whole Git history")?;
    let released = describe(&source, &folder.join("released"))?;
    let current = describe(&shell::root(), &folder.join("current"))?;
    let mut count = 0;
    for library in LIBRARIES {
        let file = format!("{}.json", library.replace('-', "_"));
        let (old, new) = (released.join(&file), current.join(&file));
        let mut breaks = semver_breaks(&tool, &old, &new)?;
        breaks.extend(types::changed(&old, &new)?);
        println!("{library}: {} breaking changes", breaks.len());
        breaks.iter().for_each(|line| println!("  {line}"));
        count += breaks.len();
    }
    ensure!(
        count == 0,
        "the Rust interface has changed: see docs/project/compatibility.md"
    );
    Ok(())
}

/// The tool on the search path, or else one that is built into `target/tools`.
fn tool() -> Result<PathBuf> {
    if let Some(path) = shell::find(TOOL) {
        return Ok(path);
    }
    let root = shell::tools();
    let mut install = shell::cargo();
    install.args([
        "install",
        "--quiet",
        "--locked",
        "--debug",
        TOOL,
        "--version",
        TOOL_VERSION,
    ]);
    // Cargo does nothing if this version is there already.
    shell::run(install.args(UNOPTIMISED).arg("--root").arg(&root))?;
    Ok(root.join("bin").join(TOOL))
}

/// Has rustdoc describe the libraries of a workspace. Returns the folder of the descriptions.
fn describe(workspace: &Path, target: &Path) -> Result<PathBuf> {
    let flags = "-Z unstable-options --output-format json --document-private-items \
                 --document-hidden-items --cap-lints allow";
    let mut cargo = shell::cargo();
    cargo
        .current_dir(workspace)
        .envs([("RUSTC_BOOTSTRAP", "1"), ("RUSTDOCFLAGS", flags)])
        .args([
            "doc",
            "--quiet",
            "--locked",
            "--lib",
            "--no-deps",
            "--all-features",
        ])
        .args(UNOPTIMISED)
        .args(LIBRARIES.map(|library| format!("--package={library}")));
    shell::run(cargo.arg("--target-dir").arg(target))?;
    Ok(target.join("doc"))
}

/// What the tool finds, without what the promise allows.
fn semver_breaks(tool: &Path, old: &Path, new: &Path) -> Result<Vec<String>> {
    let output = Command::new(tool)
        .args(["semver-checks", "--release-type=minor", "--color=never"])
        .arg("--baseline-rustdoc")
        .arg(old)
        .arg("--current-rustdoc")
        .arg(new)
        .output()
        .context(TOOL)?;
    let (report, log) = (
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr),
    );
    let found = findings(&report);
    let has_finished = output.status.success() || (!found.is_empty() && log.contains("Summary"));
    ensure!(has_finished, "{TOOL}: {}\n{report}{log}", output.status);
    let breaks = found
        .into_iter()
        .filter(|(lint, place)| !is_allowed(lint, place));
    Ok(breaks
        .map(|(lint, place)| format!("{lint}: {place}"))
        .collect())
}

/// The failed lints of a report, once for each place.
fn findings(report: &str) -> Vec<(&str, &str)> {
    let mut found = Vec::new();
    for section in report.split("--- failure ").skip(1) {
        let (lint, rest) = section.split_once(':').unwrap_or_default();
        let places = rest
            .split_once("Failed in:\n")
            .map_or(rest, |(_, places)| places);
        let places = places.lines().take_while(|line| !line.is_empty());
        found.extend(places.map(|place| (lint, place.trim())));
    }
    found.sort_unstable();
    found.dedup();
    found
}

/// Whether a finding is a new member of a record that may grow. Its place reads
/// `field Record.member in FILE:LINE`.
fn is_allowed(lint: &str, place: &str) -> bool {
    let record = place.split([' ', '.']).nth(1).unwrap_or_default();
    let is_of_type = place
        .split_once("core/src/resource/types/")
        .is_some_and(|(_, file)| {
            let kind = file.split(['/', '.']).next().unwrap_or_default();
            record == "State" || record.eq_ignore_ascii_case(kind)
        });
    let is_listed =
        |(file, records): &(&str, &[&str])| place.contains(file) && records.contains(&record);
    lint.starts_with("constructible_struct_adds_") && (is_of_type || GROWING.iter().any(is_listed))
}
