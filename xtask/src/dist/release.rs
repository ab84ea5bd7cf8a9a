//! `cargo xtask release VERSION`: what [`super::run`] builds, after checking that the version, the
//! changelog, the compilers and the checkout are those of a release. Workflows call it with the name
//! of the tag, such as `v1.2.3`. Nothing is packed unless every binary passes the [`smoke`] test.
//! Unlike `dist`, it fails for the findings of [`sizes`].

use std::fs;
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use super::{sizes, smoke, zig};
use crate::Outcome;
use crate::support::{compilers, needs, shell};

/// Heads the changes since the last release.
const UNRELEASED: &str = "Unreleased";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(positional)]
    version: String,
    #[argh(option)]
    target: Vec<String>,
    #[argh(option)]
    edition: Vec<String>,
    #[argh(switch)]
    record: bool,
}

pub fn run(flags: Flags) -> Outcome {
    let version = flags.version.strip_prefix('v').unwrap_or(&flags.version);
    check(version, &super::version()?, &changelog()?)?;
    compilers::check(zig::command)?;
    let mut git = Command::new("git");
    git.args(["status", "--porcelain"])
        .current_dir(shell::root());
    let changed = shell::output(&mut git)?;
    ensure!(
        changed.is_empty(),
        "commit these changes first, or undo them:\n{changed}"
    );
    ensure!(needs::get("xz"), "needs xz: {}", needs::advice("xz"));
    let targets = super::targets(&flags.target)?;
    // A missing emulator or licence is reported before the long builds.
    for target in &targets {
        target.find_emulator()?;
    }
    let contents = super::materials::of_editions()?;
    let built = super::build_all(&targets, &super::editions(&flags.edition)?)?;
    for binary in &built {
        let name = binary.path.display();
        smoke::check(&binary.target.find_emulator()?, &binary.path)
            .with_context(|| name.to_string())?;
        println!("{name} applies examples/first");
    }
    let findings = sizes::findings(&super::pack_all(&built, contents)?, flags.record)?;
    ensure!(findings.is_empty(), "{}", findings.join("\n"));
    Ok(())
}

/// Checks that this is the version of `Cargo.toml`, and that the changelog describes it.
fn check(version: &str, current: &str, changelog: &str) -> Outcome {
    if version != current {
        bail!("Cargo.toml has version {current}: change it to {version}, or release {current}");
    }
    if section(changelog, version).is_none() {
        bail!("CHANGELOG.md has no section {version}: rename the section {UNRELEASED}");
    }
    Ok(())
}

/// The notes of a release: its section of the changelog, or that of the changes that are not
/// released yet.
pub fn notes(version: &str) -> Result<String> {
    let changelog = changelog()?;
    let section = section(&changelog, version).or_else(|| section(&changelog, UNRELEASED));
    let section = section.with_context(|| format!("CHANGELOG.md has no section {version}"))?;
    Ok(format!("{}\n", section.trim()))
}

/// The text of `CHANGELOG.md`.
pub fn changelog() -> Result<String> {
    let path = shell::root().join("CHANGELOG.md");
    fs::read_to_string(&path).with_context(|| path.display().to_string())
}

/// The text below `## NAME` or `## NAME (DATE)`.
fn section<'a>(changelog: &'a str, name: &str) -> Option<&'a str> {
    let mut sections = changelog.split("\n## ").skip(1);
    sections.find_map(|section| {
        let (heading, text) = section.split_once('\n')?;
        (heading.split(' ').next() == Some(name)).then_some(text)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHANGELOG: &str =
        "# Changelog\n\n## 0.2.0 (2026-01-02)\n\n### Added\n- b\n\n## 0.1.0\n- a\n";

    #[test]
    fn the_notes_are_the_section_of_the_version() {
        assert_eq!(section(CHANGELOG, "0.2.0"), Some("\n### Added\n- b\n"));
        assert_eq!(section(CHANGELOG, "0.1.0"), Some("- a\n"));
        assert_eq!(section(CHANGELOG, "0.1"), None);
    }

    #[test]
    fn a_release_needs_its_version_and_its_section() {
        check("0.2.0", "0.2.0", CHANGELOG).unwrap();
        let other = check("0.3.0", "0.2.0", CHANGELOG).unwrap_err().to_string();
        assert!(other.starts_with("Cargo.toml has version 0.2.0"), "{other}");
        let missing = check("0.3.0", "0.3.0", CHANGELOG).unwrap_err().to_string();
        assert!(
            missing.starts_with("CHANGELOG.md has no section 0.3.0"),
            "{missing}"
        );
    }
}
