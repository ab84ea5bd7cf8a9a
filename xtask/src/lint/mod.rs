//! `cargo xtask lint`: formatting, structure, the scripts of cases, clippy for both editions,
//! documentation, and `core` without std.

mod scripts;

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::anyhow;

use crate::support::{left_out, rust_src, shell, venv};
use crate::{Outcome, tidy};

/// A target without std. `ccm-core` must compile for it.
const BARE: &str = "x86_64-unknown-none";

/// The checkers of Python, and the library whose types mypy needs for the translator of Jinja.
const PYTHON_PACKAGES: &[(&str, &str)] =
    &[("ruff", "0.17.9"), ("mypy", "2.5.0"), ("Jinja2", "3.1.6")];

pub fn run() -> Outcome {
    shell::run(shell::cargo().args(["fmt", "--all", "--check"]))?;
    tidy::run()?;
    // Each of these checks keeps only one core busy for most of its time.
    std::thread::scope(|scope| {
        let crates = scope.spawn(crates);
        let others = scripts::check().and_then(|()| python());
        others.and(
            crates
                .join()
                .map_err(|_| anyhow!("the lint has panicked"))?,
        )
    })
}

fn crates() -> Outcome {
    clippy(&["--workspace", "--all-targets"])?;
    // `ccm-mini` has no features, and a ccm for one site may have only one of the two clients. With
    // the workspace and the examples, the dependencies of `core` keep their features, so it is not
    // checked again.
    let edition = [
        "--workspace",
        "--bin=ccm",
        "--examples",
        "--no-default-features",
    ];
    for features in ["", "ccm/http", "ccm/nats"] {
        clippy(&[&edition[..], &["--features", features]].concat())?;
    }
    documentation()?;
    bare()
}

/// Checks the Python of the examples and the cases with ruff, and all but the tests with mypy.
fn python() -> Outcome {
    if !left_out::can_run("the lint of Python", &["pip3"]) {
        return Ok(());
    }
    let python = venv::install(&shell::target().join("lint"), PYTHON_PACKAGES)?;
    let ruff = |task: &[&str], folder: &str| {
        let mut command = Command::new(&python);
        command.args(["-m", "ruff"]).args(task).arg("--no-cache");
        shell::run(command.arg(shell::root().join(folder)))
    };
    ruff(&["check", "--select=F"], "examples/roles")?;
    ruff(&["check", "--select=F"], "tests/cases")?;
    ruff(&["check"], "examples/from-ansible")?;
    ruff(&["format", "--check"], "examples/from-ansible")?;
    let mypy = |version: &str, scripts: &[PathBuf]| {
        let mut command = Command::new(&python);
        command.args(["-m", "mypy", "--strict", "--cache-dir=/dev/null"]);
        shell::run(command.args(["--python-version", version]).args(scripts))
    };
    let examples = shell::root().join("examples");
    mypy("3.15", &[examples.join("from-ansible/j2jet.py")])?;
    // The scripts of roles run with the Python of a target, such as that of ufw.
    mypy("3.10", &shell::files(&examples.join("roles"), "py")?)
}

/// A task of cargo in the profile of xtask itself, whose macros are compiled already.
fn cargo(task: &str) -> Command {
    let mut command = shell::cargo();
    command.args([task, "--quiet", "--profile", "tasks"]);
    command
}

fn clippy(packages: &[&str]) -> Outcome {
    shell::run(
        cargo("clippy")
            .args(packages)
            .args(["--", "-D", "warnings"]),
    )
}

fn documentation() -> Outcome {
    let mut command = cargo("doc");
    command.args(["--workspace", "--exclude", "xtask"]);
    command.args(["--no-deps", "--document-private-items"]);
    shell::run(command.env("RUSTDOCFLAGS", "-D warnings"))
}

/// Checks `ccm-core` for a machine without an operating system. If rustup's target is not
/// installed, `core` and `alloc` are compiled from source.
fn bare() -> Outcome {
    let sysroot = shell::output(Command::new("rustc").args(["--print", "sysroot"]))?;
    let targets = Path::new(sysroot.trim()).join("lib/rustlib");
    let mut command = cargo("check");
    command.args(["--package", "ccm-core", "--lib", "--target", BARE]);
    if !targets.join(BARE).exists() {
        rust_src::run()?;
        command.env("RUSTC_BOOTSTRAP", "1");
        command.args(["-Z", "build-std=core,alloc"]);
    }
    shell::run(&mut command)
}
