//! `cargo xtask emulate [--target T]… [--edition E]…`: runs the tests of other processors with
//! qemu's user emulation.
//!
//! First the tests and vectors of the crates, then all scenarios and the tests of HTTPS and NATS
//! with the binary that `dist` builds. Scenarios and tests that fail because of the emulator are
//! listed in `tests/known/emulated.txt`. `ccm-mini` runs the scenarios that need no network.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use crate::dist::{Edition, Target, WHOLE, build, cargo, editions, targets, write};
use crate::support::flags::choose;
use crate::support::{isolation, shell, tools};
use crate::{Outcome, scenarios, test};

/// The test suites, in the order in which they run.
const SUITES: &[&str] = &["units", "vectors", "scenarios", "network"];
/// The tests of the first two, as cargo names them.
const TESTS: [(&str, &[&str]); 2] = [
    (
        "units",
        &["--lib", "--test", "engine", "--test", "platform"],
    ),
    ("vectors", &["--test", "conformance"]),
];
/// Factor for time limits. With a larger one, signals would come after the end of the commands that
/// they interrupt.
const SLOW: &str = "2";
/// The targets whose programs this machine can start without the emulator.
const RUNS_NATIVELY: [&str; 2] = ["x86_64-unknown-linux-musl", "i686-unknown-linux-musl"];
/// A suite that was not selected, in the table of results.
const NOT_RUN: &str = "not run";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    target: Vec<String>,
    #[argh(option)]
    edition: Vec<String>,
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    filter: Option<String>,
}

pub fn run(flags: Flags) -> Outcome {
    let suites = choose(SUITES, |name| name, &flags.only)?;
    let editions = match flags.edition.is_empty() {
        true => vec![&WHOLE],
        false => editions(&flags.edition)?,
    };
    let (mut table, mut failed) = (Vec::new(), Vec::new());
    for target in targets(&flags.target)? {
        for edition in &editions {
            // The other suites test the libraries with all features, or the network.
            let chosen = |suite: &str| {
                suites.contains(&&suite) && (edition.has_network || suite == "scenarios")
            };
            ensure!(
                SUITES.iter().any(|suite| chosen(suite)),
                "{} only has the suite scenarios",
                edition.name
            );
            let (cells, good) = machine(target, edition, &chosen, flags.filter.as_deref())
                .unwrap_or_else(|reason| (format!("{reason:#}"), false));
            let line = format!("| {} | {} | {cells} |", target.triple, edition.name);
            println!("{line}");
            table.push(line);
            failed.extend((!good).then(|| format!("{} for {}", edition.name, target.triple)));
        }
    }
    println!(
        "\n| target | edition | tests | vectors | scenarios | network |\n|---|---|---|---|---|---|\n{}",
        table.join("\n")
    );
    ensure!(failed.is_empty(), "failed: {}", failed.join(", "));
    Ok(())
}

/// Runs the suites of a target. Returns its cells in the table, and whether all tests passed.
fn machine(
    target: &Target,
    edition: &Edition,
    chosen: &dyn Fn(&str) -> bool,
    filter: Option<&str>,
) -> Result<(String, bool)> {
    let (mut cells, mut good) = (Vec::new(), true);
    for (suite, tests) in TESTS {
        if !chosen(suite) {
            cells.push(NOT_RUN.to_owned());
            continue;
        }
        let (passed, failed) = crates(target, tests)?;
        good &= failed == 0;
        cells.push(format!("{passed} passed, {failed} failed"));
    }
    if chosen("scenarios") {
        let folder = scenarios::process::Tools::new(&scenarios::process::temporary())?;
        let ccm = wrapper(target, &folder.reachable(build(target, edition)?)?)?;
        let mut arguments = vec!["--slow", SLOW, "--jobs", "3"];
        arguments.extend(filter.into_iter().flat_map(|filter| ["--filter", filter]));
        arguments.extend((!edition.has_network).then_some("--no-network"));
        let tally = scenarios::emulated(&ccm, &arguments, &known(target)?)?;
        good &= tally.failed == 0;
        cells.push(format!(
            "{} passed, {} failed, {} known gaps",
            tally.passed, tally.failed, tally.gaps
        ));
    } else {
        cells.push(NOT_RUN.to_owned());
    }
    if chosen("network") {
        let ccm = wrapper(target, &build(target, edition)?)?;
        let (passed, failed) = network(&ccm, &known(target)?)?;
        good &= failed == 0;
        cells.push(format!("{passed} passed, {failed} failed"));
    } else {
        cells.push(NOT_RUN.to_owned());
    }
    Ok((cells.join(" | "), good))
}

/// Runs tests of the crates, and returns how many passed and failed.
fn crates(target: &Target, tests: &[&str]) -> Result<(u64, u64)> {
    let mut command = cargo("test", target)?;
    command.args([
        "--profile",
        "fast",
        "--package",
        "ccm-core",
        "--package",
        "ccm-platform",
    ]);
    command.args(tests).arg("--no-fail-fast");
    command
        .arg("--target-dir")
        .arg(shell::target().join("emulate"));
    // A failing test unwinds. The vectors do not use `test`, but without it all is compiled again.
    let libraries = r#"unstable.build-std=["std", "panic_unwind", "test"]"#;
    command.args(["--config", libraries]);
    if tests.contains(&"--lib") {
        command.arg("--").args(test::crates::selection(false)?);
        command.args(skipped(&known(target)?));
    }
    // qemu can hang in a `fork` while another thread runs.
    command.env("RUST_TEST_THREADS", "1");
    // In qemu 7.2 for i686, a thread that returns from a signal handler has the thread-local
    // storage of the newest thread, and the tests crash.
    if !RUNS_NATIVELY.contains(&target.triple) {
        let name = target.triple.to_uppercase().replace('-', "_");
        let runner = format!(
            "{} --bare platform {}",
            isolation::script().display(),
            target.find_emulator()?
        );
        command.env(format!("CARGO_TARGET_{name}_RUNNER"), runner);
    }
    count(&mut command)
}

/// Runs the tests of HTTPS and NATS, except the known ones. Only `ccm` is emulated, not the
/// servers.
fn network(ccm: &Path, known: &[String]) -> Result<(u64, u64)> {
    let mut command = shell::cargo_for_tests("test");
    command.args(["--test", "cli", "--no-fail-fast", "--", "web::", "nats::"]);
    command.arg("--include-ignored").args(skipped(known));
    command.env("NATS_SERVER", tools::NATS_SERVER.get()?);
    count(command.env("CCM_BINARY", ccm))
}

/// The flags that leave out the tests among the known names. The others are scenarios.
fn skipped(known: &[String]) -> impl Iterator<Item = String> {
    let tests = known.iter().filter(|name| name.contains("::"));
    tests.map(|name| format!("--skip={name}"))
}

/// Runs a test command, and returns how many tests passed and failed.
fn count(command: &mut Command) -> Result<(u64, u64)> {
    let output = command.output()?;
    let said = String::from_utf8_lossy(&output.stdout);
    let (mut passed, mut failed) = (0, 0);
    for line in said.lines() {
        // `test result: ok. 7 passed; 0 failed; …` of a test binary, `7 passed, 0 failed` of the
        // vectors.
        let counts = line
            .strip_prefix("test result: ")
            .map_or(line, |rest| rest.split_once(". ").map_or("", |c| c.1));
        let mut numbers = counts
            .split([';', ','])
            .filter_map(|part| part.trim().split_once(' '));
        let mut number = |what: &str| {
            numbers
                .next()
                .filter(|(_, word)| *word == what)?
                .0
                .parse::<u64>()
                .ok()
        };
        if let (Some(good), Some(bad)) = (number("passed"), number("failed")) {
            passed += good;
            failed += bad;
        } else if !line.is_empty() {
            println!("{line}");
        }
    }
    if !output.status.success() && failed == 0 {
        bail!(
            "tests do not run: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
    Ok((passed, failed))
}

/// Writes a script that runs the binary in the emulator.
fn wrapper(target: &Target, binary: &Path) -> Result<PathBuf> {
    let path = binary.with_file_name("ccm-emulated");
    let start = format!("{} {} \"$@\"", target.find_emulator()?, binary.display());
    let mut script = String::from("#!/bin/sh\n");
    if !RUNS_NATIVELY.contains(&target.triple) {
        let prefix = with_handler(target, binary)?;
        script += &format!("case \" $* \" in *' agent '*) exec {prefix} {start} ;; esac\n");
    }
    script += &format!("exec {start}\n");
    write(&path, script.as_bytes(), 0o755)?;
    shell::output(Command::new(&path).arg("--version"))?;
    Ok(path)
}

/// The start of a command in whose namespace the kernel gives such binaries to the emulator. The
/// agent needs that, since it starts its own program. Linux has such namespaces from 6.7 on.
fn with_handler(target: &Target, binary: &Path) -> Result<String> {
    const FOLDER: &str = "/proc/sys/fs/binfmt_misc";
    // The ELF header, up to the kind of processor.
    let header = fs::read(binary)?.into_iter().take(20);
    let magic: String = header.map(|byte| format!("\\x{byte:02x}")).collect();
    let emulator = target.find_emulator()?;
    let program = emulator.split(' ').next().unwrap_or_default();
    Ok(format!(
        "/usr/bin/unshare --map-root-user --mount /bin/sh -c \
         '/bin/mount -t binfmt_misc none {FOLDER} && printf %s \"$0\" >{FOLDER}/register && exec \"$@\"' \
         ':ccm:M::{magic}::{program}:P'"
    ))
}

/// Scenarios and tests that fail because of the emulator. Each line of the file has a target or
/// `*`, the id and the reason.
fn known(target: &Target) -> Result<Vec<String>> {
    let path = shell::root().join("tests/known/emulated.txt");
    let text = fs::read_to_string(&path).with_context(|| path.display().to_string())?;
    let rows = text
        .lines()
        .filter(|line| !line.starts_with('#'))
        .map(|line| line.split_whitespace());
    Ok(rows
        .filter_map(|mut row| Some((row.next()?, row.next()?)))
        .filter(|(on, _)| *on == "*" || *on == target.triple)
        .map(|(_, id)| id.to_owned())
        .collect())
}
