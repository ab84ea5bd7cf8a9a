//! Builds the `tests/judge/probe.rs` of a source tree, and runs it. Each tree has its own probe, so
//! the Rust interface may change between releases.

use std::fs;
use std::io::{Seek, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, bail};

use super::inputs::Input;
use crate::Outcome;
use crate::support::shell;
use crate::support::tools::RELEASED;

/// A built probe. Its folder also has its inputs and cached answers.
pub struct Probe {
    folder: PathBuf,
}

impl Probe {
    /// The probe of the last release. It is built only once.
    pub fn old() -> Result<Self> {
        let probe = Self::in_folder(RELEASED.commit)?;
        if !probe.program().exists() {
            let source = RELEASED.source()?;
            probe.build(&source, &source.join("target"))?;
        }
        Ok(probe)
    }

    /// The probe of this tree.
    pub fn current() -> Result<Self> {
        let probe = Self::in_folder("current")?;
        probe.build(&shell::root(), &shell::target())?;
        Ok(probe)
    }

    fn in_folder(name: &str) -> Result<Self> {
        let folder = shell::target().join("judge").join(name);
        fs::create_dir_all(&folder)?;
        Ok(Self { folder })
    }

    fn program(&self) -> PathBuf {
        self.folder.join("probe")
    }

    /// Calls rustc itself, since cargo would also build the dependencies of all tests.
    fn build(&self, source: &Path, target: &Path) -> Outcome {
        let mut cargo = shell::cargo();
        cargo.args(["build", "--quiet", "--profile", "tasks"]);
        cargo.arg("--message-format=json-render-diagnostics");
        cargo.args(["--package", "ccm-core", "--target-dir"]);
        let messages = shell::output(cargo.arg(target).current_dir(source))?;
        let mut rustc = Command::new("rustc");
        rustc.args([
            "--edition=2024",
            "-Cstrip=debuginfo",
            "tests/judge/probe.rs",
        ]);
        // The layout of the target folder is cargo's own, so cargo says where each library is.
        for message in messages.lines() {
            for file in serde_json::from_str::<Message>(message)?.filenames {
                if file.ends_with("libccm_core.rlib") {
                    rustc.arg(format!("--extern=ccm_core={}", file.display()));
                } else if let Some(folder) = file.parent() {
                    rustc.arg(format!("-Ldependency={}", folder.display()));
                }
            }
        }
        rustc.arg("-o").arg(self.program());
        shell::output(rustc.current_dir(source)).map(drop)
    }

    /// One answer for each input.
    pub fn answers(&self, inputs: &[Input]) -> Result<Vec<String>> {
        self.run(&json_lines(inputs)?)
    }

    /// As [`Probe::answers`], but reuses the last answers under this name if the inputs are the same.
    pub fn cached_answers(&self, name: &str, inputs: &[Input]) -> Result<Vec<String>> {
        let lines = json_lines(inputs)?;
        let path = |extension| self.folder.join(name).with_extension(extension);
        if fs::read_to_string(path("inputs")).is_ok_and(|cached| cached == lines) {
            let cached = fs::read_to_string(path("answers")).unwrap_or_default();
            let answers = Vec::from_iter(cached.lines().map(str::to_owned));
            if answers.len() == inputs.len() {
                return Ok(answers);
            }
        }
        // An interrupted run must not leave new inputs beside old answers.
        fs::write(path("answers"), "")?;
        fs::write(path("inputs"), &lines)?;
        let answers = self.run(&lines)?;
        fs::write(path("answers"), answers.join("\n"))?;
        Ok(answers)
    }

    fn run(&self, lines: &str) -> Result<Vec<String>> {
        let mut file = tempfile::tempfile_in(&self.folder)?;
        file.write_all(lines.as_bytes())?;
        file.rewind()?;
        let program = self.program();
        let output = Command::new(&program).stdin(file).output()?;
        let answers = Vec::from_iter(String::from_utf8(output.stdout)?.lines().map(str::to_owned));
        if let Some(input) = lines.lines().nth(answers.len()) {
            let (program, errors) = (program.display(), String::from_utf8_lossy(&output.stderr));
            bail!(
                "{program} crashed or hung on {input}: {}\n{errors}",
                output.status
            );
        }
        Ok(answers)
    }
}

/// A line of cargo's JSON output.
#[derive(serde::Deserialize)]
struct Message {
    #[serde(default)]
    filenames: Vec<PathBuf>,
}

fn json_lines(inputs: &[Input]) -> Result<String> {
    let line = |input| Ok(serde_json::to_string(input)? + "\n");
    inputs.iter().map(line).collect()
}
