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
mod prestate;
mod process;
mod running;
mod scenario;
mod text;

use std::collections::BTreeSet;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result, anyhow, ensure};

use crate::Outcome;
use crate::support::{flags, left_out, needs, shell};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(positional)]
    folder: Option<PathBuf>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    have: Option<String>,
    #[argh(option)]
    filter: Option<regex::Regex>,
    #[argh(option, default = "4")]
    jobs: usize,
    #[argh(option, default = "1.0")]
    slow: f64,
    #[argh(option, default = "std::env::temp_dir()")]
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
    /// The features of the program, separated by commas, if it does not have all.
    pub have: Option<String>,
    pub filter: Option<regex::Regex>,
    pub jobs: usize,
    pub keep: bool,
    pub verbose: bool,
    pub slow: f64,
    pub have_namespaces: bool,
    pub private_run: bool,
    /// The folder of temporary roots.
    pub temporary: PathBuf,
}

/// How a scenario ended.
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
    let (folder, options) = options(flags)?;
    let tally = all(&folder, &options, &known("scenarios.txt"))?;
    ensure!(tally.failed == 0, "some scenarios do not hold");
    Ok(())
}

/// All scenarios through a program that runs another machine's `ccm`; `more` stand for gaps of the
/// emulation.
pub fn emulated(ccm: &Path, arguments: &[&str], more: &[String]) -> Result<Tally> {
    let (folder, options) = options(Flags {
        ccm: Some(ccm.to_owned()),
        ..flags::read(arguments)?
    })?;
    let mut known = known("scenarios.txt");
    known.extend(more.iter().cloned());
    all(&folder, &options, &known)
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
            Self::Net(_) => &[],
        }
    }
}

/// Reads the scenarios of all files of a folder.
fn read(folder: &Path) -> Result<Vec<Scenario>> {
    let mut scenarios = Vec::new();
    for path in shell::files(folder, "jsonl")? {
        for (number, line) in (1..).zip(std::fs::read_to_string(&path)?.lines()) {
            if !line.trim().is_empty() {
                scenarios
                    .push(parse(line).with_context(|| format!("{}:{number}", path.display()))?);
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

fn all(folder: &Path, options: &Options, known: &BTreeSet<String>) -> Result<Tally> {
    let mut scenarios = read(folder)?;
    scenarios.retain(|scenario| options.wants(scenario));
    let wanted = scenarios.len();
    if let Some(have) = &options.have {
        let has = |used: &String| have.split(',').any(|name| name == used);
        scenarios.retain(|scenario| scenario.uses().iter().all(has));
    }
    let mut tally = Tally {
        left_out: wanted - scenarios.len(),
        ..Tally::default()
    };
    for (scenario, verdict) in scenarios.iter().zip(play(&scenarios, options)?) {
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
        "{} left out by --have, {} known gaps, {} skipped",
        tally.left_out, tally.gaps, tally.skipped
    );
    println!("{} passed, {} failed", tally.passed, tally.failed);
    Ok(tally)
}

/// Runs scenarios, several at a time, and gives their verdicts in the same order.
fn play(scenarios: &[Scenario], options: &Options) -> Result<Vec<Verdict>> {
    // Tools are built before the first scenario measures time.
    for scenario in scenarios {
        if let Scenario::Net(scenario) = scenario {
            scenario.missing();
        }
    }
    let next = AtomicUsize::new(0);
    let run = |scenario: &Scenario| match scenario {
        Scenario::Plain(scenario) => scenario::run(scenario, options, &options.tools),
        Scenario::Net(scenario) => net::run(scenario, options),
    };
    let work = || {
        let mut verdicts = Vec::new();
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            let Some(scenario) = scenarios.get(index) else {
                return verdicts;
            };
            let verdict = std::panic::catch_unwind(AssertUnwindSafe(|| run(scenario)));
            let panicked = |_| Verdict::Failed(vec!["the runner panicked".to_owned()]);
            verdicts.push((index, verdict.unwrap_or_else(panicked)));
        }
    };
    let mut verdicts: Vec<(usize, Verdict)> = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..options.jobs).map(|_| scope.spawn(work)).collect();
        workers
            .into_iter()
            .flat_map(|worker| worker.join().unwrap_or_default())
            .collect()
    });
    verdicts.sort_by_key(|(index, _)| *index);
    Ok(verdicts.into_iter().map(|(_, verdict)| verdict).collect())
}

impl Options {
    fn wants(&self, scenario: &Scenario) -> bool {
        let [id, group, _] = scenario.names();
        let matches = |filter: &regex::Regex| filter.is_match(id) || filter.is_match(group);
        self.filter.as_ref().is_none_or(matches)
    }
}

fn options(flags: Flags) -> Result<(PathBuf, Options)> {
    ensure!(flags.jobs > 0, "--jobs must be at least 1");
    let have_namespaces = needs::get("mounts");
    let tools = process::Tools::new(&flags.tmp)?;
    let options = Options {
        ccm: tools.reachable(shell::ccm(flags.ccm)?)?,
        tools,
        have: flags.have,
        filter: flags.filter,
        jobs: if flags.verbose { 1 } else { flags.jobs },
        keep: flags.keep,
        verbose: flags.verbose,
        slow: flags.slow,
        have_namespaces,
        private_run: have_namespaces && Path::new("/usr/bin/setpriv").exists(),
        temporary: flags.tmp,
    };
    process::adopt_orphans();
    let ours = shell::root().join("tests/scenarios");
    Ok((flags.folder.unwrap_or(ours), options))
}

fn known(name: &str) -> BTreeSet<String> {
    let text =
        std::fs::read_to_string(shell::root().join("tests/known").join(name)).unwrap_or_default();
    text.lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_whitespace().next().map(str::to_owned))
        .collect()
}
