//! Runs other programs, and finds the project's directories.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

use anyhow::{Context, Result, bail, ensure};

use crate::Outcome;

/// The root of the project.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .map_or_else(PathBuf::new, Path::to_path_buf)
}

/// The cargo that runs this task, in the root of the project.
pub fn cargo() -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root());
    // `cargo run` has set these for xtask. If they are passed on, cargo rebuilds ring.
    let names = std::env::vars_os().filter_map(|(name, _)| name.into_string().ok());
    for name in names {
        if name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_") {
            command.env_remove(name);
        }
    }
    command
}

/// Runs a command, which must succeed. Its output is not redirected.
pub fn run(command: &mut Command) -> Outcome {
    let words: Vec<_> = std::iter::once(command.get_program())
        .chain(command.get_args())
        .map(|word| word.to_string_lossy())
        .collect();
    let words = words.join(" ");
    eprintln!("+ {words}");
    match command.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => bail!("{words}: {status}"),
        Err(error) => bail!("{words}: {error}"),
    }
}

/// Runs a command, which must succeed, and returns its output.
pub fn output(command: &mut Command) -> Result<String> {
    let name = command.get_program().to_string_lossy().into_owned();
    let output = command.output().with_context(|| name.to_string())?;
    ensure!(
        output.status.success(),
        "{name}: {}: {}",
        output.status,
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Whether a program exists, and succeeds with these arguments.
pub fn works(program: impl AsRef<Path>, arguments: &[&str]) -> bool {
    output(Command::new(program.as_ref()).args(arguments)).is_ok()
}

/// Runs a command, and prints each line of its output after `inspect` has seen the line.
pub fn follow(command: &mut Command, mut inspect: impl FnMut(&str)) -> Result<ExitStatus> {
    let mut child = command.stdout(Stdio::piped()).spawn()?;
    let output = child.stdout.take().context("the command has no output")?;
    for line in BufReader::new(output).split(b'\n') {
        let line = String::from_utf8_lossy(&line?).into_owned();
        inspect(&line);
        println!("{line}");
    }
    Ok(child.wait()?)
}

/// The folder of the programs that are built for the tests.
pub fn tools() -> PathBuf {
    target().join("tools")
}

/// Where tests look for programs: our tools, `PATH`, and the folders that only root's `PATH` has.
pub fn search_path() -> Vec<PathBuf> {
    let mut folders = vec![tools()];
    folders.extend(
        std::env::var_os("PATH")
            .iter()
            .flat_map(std::env::split_paths),
    );
    folders.extend(["/usr/sbin", "/sbin"].map(PathBuf::from));
    folders
}

/// A task of cargo for the program and its tests. Tasks choose targets, not packages: other packages
/// would need other features, and cargo would compile everything again.
pub fn cargo_for_tests(task: &str) -> Command {
    let mut command = cargo();
    command.args([task, "--profile", "fast"]);
    command.env(
        "RUSTC_WORKSPACE_WRAPPER",
        root().join("tests/support/rustc"),
    );
    command.args(["--workspace", "--exclude", "xtask"]);
    command
}

/// Whether a program is on the search path.
pub fn have(program: &str) -> bool {
    find(program).is_some()
}

/// Finds a program on the search path.
pub fn find(program: &str) -> Option<PathBuf> {
    search_path()
        .into_iter()
        .map(|folder| folder.join(program))
        .find(|path| path.is_file())
}

/// Builds the `ccm` that tests use: quick to build, and with checks for overflow.
pub fn build_ccm() -> Result<PathBuf> {
    // With the examples, cargo chooses the features that it chooses for the tests.
    run(cargo_for_tests("build").args(["--bin", "ccm", "--examples"]))?;
    Ok(target().join("fast/ccm"))
}

/// The directory that cargo builds in.
pub fn target() -> PathBuf {
    root().join(std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// The whole path of the binary that `--ccm` names. Without the flag, the binary is built.
pub fn ccm(named: Option<PathBuf>) -> Result<PathBuf> {
    let path = named.map_or_else(build_ccm, Ok)?;
    path.canonicalize()
        .with_context(|| path.display().to_string())
}

/// The files with this extension in a folder and below it, sorted.
pub fn files(folder: &Path, extension: &str) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in folder
        .read_dir()
        .with_context(|| folder.display().to_string())?
    {
        let (kind, path) = entry.and_then(|entry| Ok((entry.file_type()?, entry.path())))?;
        if kind.is_dir() {
            found.extend(files(&path, extension)?);
        } else if path.extension().is_some_and(|own| own == extension) {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}
