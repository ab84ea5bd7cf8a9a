//! Plays a site with one binary in a throw-away machine, and records the result of each run.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::{fmt, fs};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::site::Site;
use crate::support::shell;

/// A machine of a site. It shares no state with the machines before it.
#[derive(Clone, Default, PartialEq)]
pub struct Machine {
    pub name: String,
    pub umask: u32,
}

/// One call of ccm.
#[derive(Default)]
pub struct Run {
    pub machine: Machine,
    pub arguments: String,
    /// What is compared, as lines: the `exit` code, the calls of each `mark` command, each `request`
    /// to the server, each `warning`, and the attributes and content of each path.
    pub results: BTreeMap<String, Vec<String>>,
    /// Events and other messages are not compared. They only explain a difference.
    pub events: Vec<Value>,
    pub messages: String,
}

impl Run {
    pub fn get(&self, key: &str) -> &[String] {
        self.results.get(key).map_or(&[], Vec::as_slice)
    }

    pub fn is_check(&self) -> bool {
        self.arguments.starts_with("check ")
    }

    /// Whether the run is meant to change the machine.
    pub fn is_real(&self) -> bool {
        !self.is_check() && !self.arguments.contains("--noop")
    }

    /// The first line of each error that has refused a run or failed a check.
    pub fn errors(&self) -> impl Iterator<Item = &str> {
        self.messages.lines().filter_map(|line| {
            let error = line.trim_start_matches("ccm: ").strip_prefix("error: ")?;
            Some(error.trim_start_matches("strict: "))
        })
    }

    fn read(&mut self, line: &str) -> Result<()> {
        let mut add = |key: &str, value: &str| {
            self.results
                .entry(key.into())
                .or_default()
                .push(value.into());
        };
        match line.split_once(' ') {
            Some(("event", json)) => self.events.push(serde_json::from_str(json)?),
            Some(("says", message)) => {
                if let Some(text) = warning(message) {
                    add(
                        &format!("{WARNING}{}", without_numbers(&without_name(text))),
                        "printed",
                    );
                }
                self.messages += &format!("{message}\n");
            }
            Some(("request", _)) => add(line, "received"),
            Some(("mark", _)) => add(line, "ran"),
            Some(("exit", code)) => {
                let (arguments, messages) = (&self.arguments, &self.messages);
                let is_expected = matches!(code, "0" | "1" | "4");
                ensure!(is_expected, "`ccm {arguments}` exits {code}\n{messages}");
                add("exit", code);
            }
            _ => {
                let (path, text) = line.split_once(':').context(line.to_owned())?;
                add(path, text);
            }
        }
        Ok(())
    }
}

/// The text of a warning, from a line of the log or of `ccm check`.
fn warning(line: &str) -> Option<&str> {
    let logged = line.split_once(" level=WARN msg=").map(|(_, text)| text);
    // A notice about a slow step depends on the load of the host.
    let logged = logged.filter(|text| !text.starts_with("\"still "));
    logged.or_else(|| line.trim_start_matches("ccm: ").strip_prefix("warning: "))
}

/// Removes the name that ends a plain warning, such as ` [final-nul]`.
fn without_name(text: &str) -> String {
    let names = include_str!("../../../tests/compat/warnings.txt").lines();
    names.fold(text.into(), |text, name| {
        text.replace(&format!(" [{name}]"), "")
    })
}

/// Replaces each word with a digit by `N`, since times and temporary names differ in each run.
fn without_numbers(text: &str) -> String {
    let mut masked = String::new();
    for part in text.split_inclusive(|letter: char| !letter.is_alphanumeric()) {
        if part.contains(char::is_numeric) {
            masked.extend(["N", part.trim_start_matches(char::is_alphanumeric)]);
        } else {
            masked += part;
        }
    }
    masked
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (name, exit) = (&self.machine.name, self.get("exit").concat());
        writeln!(f, "{name}$ ccm {} # exit {exit}", self.arguments)?;
        for event in &self.events {
            let outcome = ["failed", "skipped", "changed"]
                .into_iter()
                .find(|word| event[word] == true);
            let name = event["properties"].get("command").unwrap_or(&event["name"]);
            writeln!(f, "  {:8}{name}", outcome.unwrap_or("stable"))?;
        }
        f.write_str(&self.messages)
    }
}

/// The first run is `--version`, which shows the machine at the start. A crash is an error.
pub fn play(site: &Site, ccm: &Path) -> Result<Vec<Run>> {
    let folder = shell::target().join("regressions");
    fs::create_dir_all(&folder)?;
    let mut command = Command::new("unshare");
    command.env("PATH", std::env::join_paths(shell::search_path())?);
    command.args(["--mount", "sh", "-ec", ENTER]);
    command.args([&folder, &shell::root().join("tests"), ccm]);
    let output = shell::output(command.arg(format!("{}{site}", include_str!("machine.sh"))))?;
    read_runs(&output).with_context(|| ccm.display().to_string())
}

/// Reads the output of `machine.sh`.
pub fn read_runs(output: &str) -> Result<Vec<Run>> {
    let (mut runs, mut machine) = (Vec::new(), Machine::default());
    for line in output.lines() {
        if let Some(words) = line.strip_prefix("machine ") {
            let (name, umask) = words.split_once(' ').context(line.to_owned())?;
            machine = Machine {
                name: name.into(),
                umask: u32::from_str_radix(umask, 8)?,
            };
        } else if let Some(arguments) = line.strip_prefix("run ") {
            runs.push(Run {
                machine: machine.clone(),
                arguments: arguments.trim().into(),
                ..Run::default()
            });
        } else if let Some(run) = runs.last_mut() {
            run.read(line)?;
        }
    }
    Ok(runs)
}

/// How the keys of warnings and requests start in [`Run::results`].
pub const WARNING: &str = "warning ";
pub const REQUEST: &str = "request ";

/// Takes a mount point, the folder of the tests, ccm and a script. A trial refuses a state
/// directory on tmpfs, so the machine is an overlay.
const ENTER: &str = r#"
    mount -t tmpfs none "$0"; cd "$0"; umask 022; mkdir -p lower/tmp upper work root
    cp "$1/combinations/tools.sh" lower/tmp
    mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay root
    exec bash "$1/compat/machine.sh" root "$2" "$3"
"#;
