//! The tests that cargo runs.
//!
//! A test that needs root or a program is marked `#[ignore = "needs root, zip"]`, so plain
//! `cargo test` shows it as ignored. This module reads these marks, gets what they name, and runs
//! the tests that then have everything.

use std::process::Command;

use anyhow::{Result, ensure};
use regex::Regex;

use crate::support::{flags, isolation, left_out, needs, passed, shell, tools};
use crate::{Outcome, cases};

/// Compares our NATS client with another one. It is not a member of the workspace, and says why.
const COMPARISON: &str = "platform/nats/tests/comparison/Cargo.toml";

/// The folders with the source of the program and its tests.
const FOLDERS: &[&str] = &["core", "platform", "cli", "tests"];

/// Only with valgrind are the instructions of `tests/bounds` judged.
const COUNTER: &str = "valgrind";

/// How much of the tests runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tier {
    /// Fewer seeds and releases: see `is_quick` in `tests/support`.
    Quick,
    Slow,
    /// Also the tests that need rare programs.
    System,
}

/// A target whose C library has offsets, inode numbers and times of 32 bits. It needs no emulator.
const GLIBC_32: &str = "i686-unknown-linux-gnu";
const GLIBC_32_LINKER: &str = "i686-linux-gnu-gcc";

pub const GLIBC_32_NEEDS: &[&str] = &[
    isolation::NEED,
    "/usr/lib32/libgcc_s.so.1",
    "/usr/i686-linux-gnu/lib/libc.so",
    GLIBC_32_LINKER,
    GLIBC_32,
];

pub fn build() -> Outcome {
    shell::run(shell::cargo_for_tests("test").arg("--no-run"))
}

/// Installs the packages of the usual tests, as far as that is possible.
pub fn install_packages() -> Outcome {
    let source = sources(FOLDERS)?;
    let named = ignored(&source)?.into_iter().flat_map(|test| test.needs);
    for need in named.chain([COUNTER]) {
        if needs::is_package(need) {
            needs::get(need);
        }
    }
    Ok(())
}

/// Runs the tests of the program.
pub fn run(tier: Tier) -> Outcome {
    let mut cargo = shell::cargo_for_tests("test");
    let variable = match tier {
        Tier::Quick => "CCM_TEST_QUICK",
        Tier::Slow | Tier::System => "CCM_TEST_SLOW",
    };
    cargo.env(variable, "1");
    if !left_out::can_run("the tests of cli and platform", &[isolation::NEED]) {
        cargo.args(["--exclude", "ccm", "--exclude", "ccm-platform"]);
    }
    left_out::can_run("the instruction counts of tests/bounds", &[COUNTER]);
    cargo.args(["--tests", "--no-fail-fast", "--", "--quiet"]);
    if std::env::var_os("RUST_TEST_THREADS").is_none() {
        // Many tests wait for a timer or a server.
        let threads = std::thread::available_parallelism()?.get().max(4);
        cargo.env("RUST_TEST_THREADS", threads.to_string());
    }
    cargo.args(selection(tier == Tier::System)?);
    if needs::get("nats-server") {
        cargo.env("NATS_SERVER", tools::NATS_SERVER.get()?);
    }
    cargo.env("PATH", std::env::join_paths(shell::search_path())?);
    run_and_count(&mut cargo)
}

/// Runs `cargo test`, and counts its tests. Vectors and other inputs of a test do not count.
fn run_and_count(cargo: &mut Command) -> Outcome {
    let summary = Regex::new(r"^test result: \w+\. (\d+) passed")?;
    let mut failures = Failures::default();
    let status = shell::follow(cargo, |line| {
        failures.read(line);
        let count = summary
            .captures(line)
            .and_then(|found| found[1].parse().ok());
        passed::add(count.unwrap_or(0));
    })?;
    ensure!(status.success(), "some tests failed{}", failures.text);
    Ok(())
}

/// The start of the output of each failed test.
#[derive(Default)]
struct Failures {
    text: String,
    /// How many further lines are kept.
    room: usize,
}

impl Failures {
    fn read(&mut self, line: &str) {
        if line.starts_with("---- ") {
            self.room = 20;
        } else if line.contains("FAILED:")
            || (line.contains(" passed, ") && !line.contains(" 0 failed"))
        {
            // A test with its own `main`.
            self.room = self.room.max(1);
        } else if line == "failures:" {
            self.room = 0;
        }
        if self.room > 0 {
            self.room -= 1;
            self.text.extend(["\n", line]);
        }
    }
}

/// The flags that make a test binary run all tests that can run here.
pub fn selection(system: bool) -> Result<Vec<String>> {
    selection_in(FOLDERS, system)
}

/// As [`selection`], for the tests of some folders.
fn selection_in(folders: &[&str], system: bool) -> Result<Vec<String>> {
    let mut flags = vec!["--include-ignored".to_owned()];
    for test in ignored(&sources(folders)?)? {
        if !test.can_run(system) {
            // One word, or tests with their own `main` would take the name for a filter.
            flags.push(format!("--skip={}", test.name));
        }
    }
    Ok(flags)
}

pub fn documentation() -> Outcome {
    run_and_count(shell::cargo_for_tests("test").args(["--doc", "--quiet", "--no-fail-fast"]))
}

/// Our own tests, in the profile in which our packages are compiled already.
pub fn xtask() -> Outcome {
    let mut cargo = shell::cargo();
    run_and_count(cargo.args(["test", "--quiet", "--profile=tasks", "--package=xtask"]))
}

pub fn nats_clients() -> Outcome {
    let mut cargo = shell::cargo();
    cargo.args(["test", "--quiet", "--manifest-path", COMPARISON]);
    cargo
        .arg("--target-dir")
        .arg(shell::target().join("comparison"));
    run_and_count(cargo.env("NATS_SERVER", tools::NATS_SERVER.get()?))
}

/// Runs `tests/platform`, and the cases of large files and late dates, built for 32-bit glibc.
pub fn glibc_32() -> Outcome {
    let cargo = |task| {
        let mut cargo = shell::cargo();
        // This profile is the quickest to build, and still optimises checksums.
        cargo.args([task, "--quiet", "--profile=tasks", "--target", GLIBC_32]);
        cargo.env(
            "CARGO_TARGET_I686_UNKNOWN_LINUX_GNU_LINKER",
            GLIBC_32_LINKER,
        );
        cargo
    };
    let mut test = cargo("test");
    test.args(["--test=platform", "--"]);
    test.args(selection_in(&["tests/platform"], true)?);
    run_and_count(test.env("PATH", std::env::join_paths(shell::search_path())?))?;
    // With the examples, cargo chooses the features that it chose for the tests.
    shell::run(cargo("build").args(["--bin=ccm", "--examples"]))?;
    let ccm = shell::target().join(GLIBC_32).join("tasks/ccm");
    let folder = shell::root().join("tests/cases/wide");
    let (ccm, folder) = (ccm.to_string_lossy(), folder.to_string_lossy());
    // A new Debian lacks the 32-bit libraries.
    cases::run(flags::read(&[
        "--on",
        cases::MACHINE,
        "--ccm",
        &ccm,
        &folder,
    ])?)
}

/// A test that plain `cargo test` does not run.
#[derive(Debug)]
struct Ignored<'a> {
    name: &'a str,
    /// Empty if it is ignored for another reason. It then runs only by hand.
    needs: Vec<&'a str>,
}

impl Ignored<'_> {
    fn can_run(&self, system: bool) -> bool {
        let is_wanted = system || !self.needs.iter().any(|need| needs::is_for_system(need));
        is_wanted
            && !self.needs.is_empty()
            && left_out::can_run(&format!("test {}", self.name), &self.needs)
    }
}

/// All Rust source in these folders.
fn sources(folders: &[&str]) -> Result<String> {
    let mut text = String::new();
    for folder in folders {
        for path in shell::files(&shell::root().join(folder), "rs")? {
            text += &std::fs::read_to_string(path)?;
        }
    }
    Ok(text)
}

fn ignored(source: &str) -> Result<Vec<Ignored<'_>>> {
    let mark = Regex::new(r#"(?ms)^ *#\[ignore(?: = "needs )?([^"\]]*).*?fn (\w+)"#)?;
    let test = Regex::new(r"(?ms)^ *#\[test\].*?fn (\w+)")?;
    let all: Vec<[&str; 1]> = test
        .captures_iter(source)
        .map(|found| found.extract().1)
        .collect();
    let mut tests = Vec::new();
    for (whole, [list, name]) in mark.captures_iter(source).map(|found| found.extract()) {
        let needs = list.split(", ").filter(|_| whole.contains("\"needs "));
        let needs: Vec<&str> = needs.collect();
        for need in &needs {
            ensure!(
                needs::is_known(need),
                "{name} needs {need:?}: add it to xtask/src/support/needs.rs"
            );
        }
        let alike = all.iter().filter(|[other]| other.contains(name));
        ensure!(
            alike.count() == 1,
            "rename {name}: skipping it would skip another test whose name contains it"
        );
        tests.push(Ignored { name, needs });
    }
    Ok(tests)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MARKED: &str = "#[test]\n#[ignore = \"needs root, zip\"]\nfn packs() {}\n";

    #[test]
    fn only_the_output_of_failed_tests_is_kept() {
        let mut failures = Failures::default();
        for line in ["running", "---- a stdout ----", "why", "failures:", "    a"] {
            failures.read(line);
        }
        assert_eq!(failures.text, "\n---- a stdout ----\nwhy");
    }

    #[test]
    fn a_mark_names_what_its_test_needs() {
        let tests = ignored(MARKED).unwrap();
        assert_eq!(tests[0].name, "packs");
        assert_eq!(tests[0].needs, ["root", "zip"]);
    }

    #[test]
    fn a_test_that_is_ignored_for_another_reason_does_not_run() {
        for mark in ["#[ignore]", "#[ignore = \"prints figures\"]"] {
            let source = format!("#[test]\n{mark}\nfn slow() {{}}");
            assert!(!ignored(&source).unwrap()[0].can_run(true));
        }
    }

    #[test]
    fn an_unknown_need_and_an_ambiguous_name_are_refused() {
        ignored(&MARKED.replace("zip", "zap")).unwrap_err();
        ignored(&format!("{MARKED}#[test]\nfn unpacks() {{}}")).unwrap_err();
    }
}
