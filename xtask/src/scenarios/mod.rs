//! `cargo xtask scenarios [DIR] [--ccm BIN]`: what a `ccm` binary must do, seen from outside.
//!
//! Every `*.jsonl` of the folder runs; `tests/scenarios/README.md` describes the formats. A
//! scenario that still fails is listed in `tests/known/scenarios.txt` with its reason; a listed
//! scenario that passes is a failure.

pub mod archive;
mod fake;
mod format;
mod http;
mod look;
mod net;
pub mod player;
mod prestate;
pub mod process;
mod running;
mod scenario;
mod text;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow, ensure};
use serde::{Deserialize, Serialize};

use crate::Outcome;
use crate::support::{flags, isolation, left_out, passed, shell};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(positional)]
    folder: Option<PathBuf>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    have: Option<String>,
    #[argh(switch)]
    no_network: bool,
    #[argh(option)]
    filter: Option<regex::Regex>,
    #[argh(option, default = "4")]
    jobs: usize,
    #[argh(option, default = "1.0")]
    slow: f64,
    #[argh(option, default = "process::temporary()")]
    tmp: PathBuf,
    #[argh(switch)]
    keep: bool,
    #[argh(switch, short = 'v')]
    verbose: bool,
}

/// The choices of one run.
pub struct Options {
    pub ccm: PathBuf,
    tools: process::Tools,
    pub keep: bool,
    pub verbose: bool,
    pub slow: f64,
    pub have_namespaces: bool,
    pub private_run: bool,
    /// The folder of temporary roots.
    pub temporary: PathBuf,
}

/// How a scenario ended.
#[derive(Deserialize, Serialize)]
pub enum Verdict {
    Passed,
    Failed(Vec<String>),
    /// This machine lacks a need.
    Skipped(String),
}

/// How many ended how.
#[derive(Default)]
pub struct Tally {
    pub passed: usize,
    pub failed: usize,
    pub gaps: usize,
    pub skipped: usize,
    pub left_out: usize,
}

pub fn run(flags: Flags) -> Outcome {
    let tally = all(flags, &known("scenarios.txt"))?;
    passed::add(tally.passed);
    ensure!(tally.failed == 0, "some scenarios do not hold");
    Ok(())
}

/// All scenarios through a program that runs another machine's `ccm`; `more` stand for gaps of the
/// emulation.
pub fn emulated(ccm: &Path, arguments: &[&str], more: &[String]) -> Result<Tally> {
    let flags = Flags {
        ccm: Some(ccm.to_owned()),
        ..flags::read(arguments)?
    };
    let mut known = known("scenarios.txt");
    known.extend(more.iter().cloned());
    all(flags, &known)
}

/// A scenario of either format.
enum Scenario {
    Plain(format::Scenario),
    Net(net::Scenario),
}

impl Scenario {
    /// Its id, its group, and what must hold.
    fn names(&self) -> [&str; 3] {
        match self {
            Self::Plain(scenario) => [&scenario.id, &scenario.group, &scenario.what],
            Self::Net(scenario) => [&scenario.id, &scenario.group, &scenario.what],
        }
    }

    /// What it needs besides the features that are always there.
    fn uses(&self) -> &[String] {
        match self {
            Self::Plain(scenario) => &scenario.uses,
            Self::Net(scenario) => &scenario.uses,
        }
    }

    /// Whether the program must be a client of HTTP or NATS.
    fn needs_network(&self) -> bool {
        let is_client = |used: &String| ["http", "kv", "nats"].contains(&used.as_str());
        self.uses().iter().any(is_client)
            || matches!(self, Self::Net(scenario) if scenario.has_server())
    }
}

/// Reads the scenarios of all files of a folder. Each comes with its line.
fn read(folder: &Path) -> Result<Vec<(String, Scenario)>> {
    let mut scenarios = Vec::new();
    for path in shell::files(folder, "jsonl")? {
        for (number, line) in (1..).zip(std::fs::read_to_string(&path)?.lines()) {
            if !line.trim().is_empty() {
                let place = || format!("{}:{number}", path.display());
                scenarios.push((line.to_owned(), parse(line).with_context(place)?));
            }
        }
    }
    ensure!(
        !scenarios.is_empty(),
        "{} has no scenarios",
        folder.display()
    );
    Ok(scenarios)
}

/// Reads a line. Each format refuses the steps of the other one.
fn parse(line: &str) -> Result<Scenario> {
    let plain = serde_json::from_str(line).map(Scenario::Plain);
    plain.or_else(|plain| {
        let net = serde_json::from_str(line).map(Scenario::Net);
        net.map_err(|net| anyhow!("{plain}; in the format with servers: {net}"))
    })
}

fn all(flags: Flags, known: &BTreeSet<String>) -> Result<Tally> {
    ensure!(flags.jobs > 0, "--jobs must be at least 1");
    let ours = shell::root().join("tests/scenarios");
    let mut scenarios = read(flags.folder.as_ref().unwrap_or(&ours))?;
    scenarios.retain(|(_, scenario)| flags.wants(scenario));
    let wanted = scenarios.len();
    scenarios.retain(|(_, scenario)| flags.has_features_of(scenario));
    let mut tally = Tally {
        left_out: wanted - scenarios.len(),
        ..Tally::default()
    };
    if !left_out::can_run("all scenarios", &[isolation::NEED]) {
        return Ok(tally);
    }
    std::process::Command::new(shell::root().join("tests/support/after-boot")).status()?;
    let (lines, scenarios): (Vec<String>, Vec<Scenario>) = scenarios.into_iter().unzip();
    // Nothing can be installed during the isolation.
    for scenario in &scenarios {
        if let Scenario::Net(scenario) = scenario {
            scenario.missing();
        }
    }
    let verdicts = player::verdicts(&player::Job {
        lines,
        ccm: shell::ccm(flags.ccm)?,
        jobs: if flags.verbose { 1 } else { flags.jobs },
        keep: flags.keep,
        verbose: flags.verbose,
        slow: flags.slow,
        temporary: flags.tmp,
    })?;
    for (scenario, verdict) in scenarios.iter().zip(verdicts) {
        let [id, _, what] = scenario.names();
        match (verdict, known.contains(id)) {
            (Verdict::Passed, false) => tally.passed += 1,
            (Verdict::Passed, true) => {
                tally.failed += 1;
                println!("FAIL {id}: passes, but is listed in tests/known");
            }
            (Verdict::Failed(_), true) => tally.gaps += 1,
            (Verdict::Failed(reasons), false) => {
                tally.failed += 1;
                println!("FAIL {id}: {what}\n     {}", reasons.join("\n     "));
            }
            (Verdict::Skipped(need), _) => {
                tally.skipped += 1;
                left_out::note(&format!("scenario {id}"), &need);
            }
        }
    }
    println!(
        "{} left out by --have or --no-network, {} known gaps, {} skipped",
        tally.left_out, tally.gaps, tally.skipped
    );
    println!("{} passed, {} failed", tally.passed, tally.failed);
    Ok(tally)
}

impl Flags {
    fn wants(&self, scenario: &Scenario) -> bool {
        let [id, group, _] = scenario.names();
        let matches = |filter: &regex::Regex| filter.is_match(id) || filter.is_match(group);
        self.filter.as_ref().is_none_or(matches)
    }

    fn has_features_of(&self, scenario: &Scenario) -> bool {
        let has_all = |have: &String| {
            let has = |used: &String| have.split(',').any(|name| name == used);
            scenario.uses().iter().all(has)
        };
        self.have.as_ref().is_none_or(has_all) && !(self.no_network && scenario.needs_network())
    }
}

fn known(name: &str) -> BTreeSet<String> {
    let text =
        std::fs::read_to_string(shell::root().join("tests/known").join(name)).unwrap_or_default();
    text.lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_whitespace().next().map(str::to_owned))
        .collect()
}
