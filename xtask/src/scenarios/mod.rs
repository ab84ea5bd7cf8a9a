//! `cargo xtask scenarios [DIR] [--ccm BIN]`: what a `ccm` binary must do, seen from outside.
//!
//! Every `*.jsonl` of the folder whose name is known runs; `tests/scenarios/README.md` describes
//! the format. What a scenario `uses` beyond what the program has is left out, and counted. A
//! scenario that still fails is listed in `tests/known/scenarios.txt` with its reason; a listed
//! scenario that passes is a failure.

pub mod archive;
mod fake;
mod format;
mod http;
mod look;
pub mod net;
mod prestate;
mod process;
mod running;
mod scenario;
mod text;

use std::collections::BTreeSet;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::Outcome;
use crate::support::shell;

pub use process::have_namespaces;

/// The files of the first format that the program can answer today.
const FILES: &[&str] = &[
    "api",
    "apply",
    "archive",
    "cron",
    "engine",
    "ensure",
    "env_files",
    "exec",
    "facts",
    "file",
    "group",
    "hiera_cli",
    "hostname",
    "line",
    "link",
    "manifest",
    "module",
    "mount",
    "package",
    "scaffold",
    "service",
    "session",
    "sysctl",
    "template_cli",
    "timezone",
    "uci",
    "user",
];
/// The files of the second format.
const NET_FILES: &[&str] = &["agent", "nats_sources", "net_facts", "registration"];
/// What scenarios may use beyond `file`, `exec` and local data.
const HAVE: &[&str] = &[
    "api",
    "apply",
    "archive",
    "block",
    "goss",
    "hostname",
    "http",
    "jet",
    "kv",
    "package",
    "registration",
    "scaffold",
    "service",
];

/// The choices of one run.
pub struct Options {
    pub ccm: PathBuf,
    pub have: BTreeSet<String>,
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

pub fn run(arguments: &[String]) -> Outcome {
    let (folder, options) = options(arguments)?;
    let tally = all(&folder, &options, &known("scenarios.txt"))?;
    if tally.failed == 0 {
        Ok(())
    } else {
        Err("some scenarios do not hold".to_owned())
    }
}

/// All scenarios through a program that runs another machine's `ccm`; `more` stand for gaps of the
/// emulation.
pub fn emulated(ccm: &Path, arguments: &[String], more: &[String]) -> Result<Tally, String> {
    let mut words = vec!["--ccm".to_owned(), ccm.display().to_string()];
    words.extend_from_slice(arguments);
    let (folder, options) = options(&words)?;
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

/// Reads the scenarios of a file of the folder. A missing file has none.
fn read(folder: &Path, name: &str, is_net: bool) -> Result<Vec<Scenario>, String> {
    let path = folder.join(format!("{name}.jsonl"));
    let text = std::fs::read_to_string(&path).unwrap_or_default();
    let lines = text
        .lines()
        .enumerate()
        .filter(|(_, line)| !line.trim().is_empty());
    let parse = |(number, line): (usize, &str)| {
        let scenario = if is_net {
            serde_json::from_str(line).map(Scenario::Net)
        } else {
            serde_json::from_str(line).map(Scenario::Plain)
        };
        scenario.map_err(|error| format!("{}:{}: {error}", path.display(), number + 1))
    };
    lines.map(parse).collect()
}

fn all(folder: &Path, options: &Options, known: &BTreeSet<String>) -> Result<Tally, String> {
    let mut scenarios = Vec::new();
    for name in FILES {
        scenarios.extend(read(folder, name, false)?);
    }
    for name in NET_FILES {
        scenarios.extend(read(folder, name, true)?);
    }
    scenarios.retain(|scenario| options.wants(scenario));
    let wanted = scenarios.len();
    scenarios.retain(|scenario| {
        scenario
            .uses()
            .iter()
            .all(|used| options.have.contains(used))
    });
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
            (Verdict::Skipped(reason), _) => {
                tally.skipped += 1;
                println!("SKIP {id}: {reason}");
            }
        }
    }
    println!(
        "{} left out (they use what is not built yet), {} known gaps, {} skipped",
        tally.left_out, tally.gaps, tally.skipped
    );
    println!("{} passed, {} failed", tally.passed, tally.failed);
    Ok(tally)
}

/// Runs scenarios, several at a time, and gives their verdicts in the same order.
fn play(scenarios: &[Scenario], options: &Options) -> Result<Vec<Verdict>, String> {
    let tools = process::Tools::new(&options.temporary)?;
    let next = AtomicUsize::new(0);
    let run = |scenario: &Scenario| match scenario {
        Scenario::Plain(scenario) => scenario::run(scenario, options, &tools),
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

fn options(arguments: &[String]) -> Result<(PathBuf, Options), String> {
    let mut folder = shell::root().join("tests/scenarios");
    let mut ccm = None;
    let mut options = Options {
        ccm: PathBuf::new(),
        have: HAVE.iter().map(|name| (*name).to_owned()).collect(),
        filter: None,
        jobs: 4,
        keep: false,
        verbose: false,
        slow: 1.0,
        have_namespaces: process::have_namespaces(),
        private_run: false,
        temporary: std::env::temp_dir(),
    };
    let mut words = arguments.iter();
    while let Some(word) = words.next() {
        let mut value = || {
            words
                .next()
                .cloned()
                .ok_or_else(|| format!("{word} needs a value"))
        };
        match word.as_str() {
            "--ccm" => ccm = Some(PathBuf::from(value()?)),
            "--have" => options.have = value()?.split(',').map(str::to_owned).collect(),
            "--filter" => {
                options.filter =
                    Some(regex::Regex::new(&value()?).map_err(|error| error.to_string())?)
            }
            "--jobs" => {
                options.jobs = value()?
                    .parse()
                    .map_err(|_| "--jobs takes a number".to_owned())?
            }
            "--slow" => {
                options.slow = value()?
                    .parse()
                    .map_err(|_| "--slow takes a number".to_owned())?
            }
            "--tmp" => options.temporary = PathBuf::from(value()?),
            "--keep" => options.keep = true,
            "-v" => {
                options.verbose = true;
                options.jobs = 1;
            }
            other if !other.starts_with('-') => folder = PathBuf::from(other),
            other => return Err(format!("unknown flag {other}")),
        }
    }
    let ccm = match ccm {
        Some(path) => path,
        None => shell::build_ccm()?,
    };
    options.ccm = ccm
        .canonicalize()
        .map_err(|error| format!("{}: {error}", ccm.display()))?;
    options.private_run = options.have_namespaces && Path::new("/usr/bin/setpriv").exists();
    process::adopt_orphans();
    Ok((folder, options))
}

fn known(name: &str) -> BTreeSet<String> {
    let text =
        std::fs::read_to_string(shell::root().join("tests/known").join(name)).unwrap_or_default();
    text.lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_whitespace().next().map(str::to_owned))
        .collect()
}
