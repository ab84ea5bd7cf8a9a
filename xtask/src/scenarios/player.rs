//! Plays scenarios in an isolated process, so that none reaches the files of this machine's ccm,
//! or what else the machine has installed.
//!
//! The task chooses the scenarios and gets what they need. It then starts itself as [`TASK`], which
//! reads a [`Job`] from standard input, and writes the verdicts to standard output, both as JSON.

use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};

use super::{Options, Scenario, Verdict, net, parse, process, scenario};
use crate::Outcome;
use crate::support::{isolation, needs};

/// The name of the isolated task.
pub const TASK: &str = "play-scenarios";

/// What to play, and how.
#[derive(Deserialize, Serialize)]
pub struct Job {
    /// The lines of the scenarios.
    pub lines: Vec<String>,
    pub ccm: PathBuf,
    pub jobs: usize,
    pub keep: bool,
    pub verbose: bool,
    pub slow: f64,
    pub temporary: PathBuf,
}

/// The verdicts of a job, in the order of its lines.
pub fn verdicts(job: &Job) -> Result<Vec<Verdict>> {
    let mut player = isolation::bare_command("scenarios", std::env::current_exe()?);
    // This keeps a binary such as /usr/bin/ccm visible.
    player.env("CCM_BINARY", &job.ccm);
    player.arg(TASK).stdin(Stdio::piped());
    let mut player = player.stdout(Stdio::piped()).spawn()?;
    let input = player.stdin.take().context("the player has no input")?;
    serde_json::to_writer(std::io::BufWriter::new(input), job)?;
    let output = player.wait_with_output()?;
    ensure!(output.status.success(), "{TASK}: {}", output.status);
    let verdicts: Vec<Verdict> = serde_json::from_slice(&output.stdout)?;
    ensure!(verdicts.len() == job.lines.len(), "verdicts are missing");
    Ok(verdicts)
}

/// The isolated task.
pub fn run() -> Outcome {
    let job: Job = serde_json::from_reader(std::io::stdin().lock())?;
    let scenarios: Result<Vec<Scenario>> = job.lines.iter().map(|line| parse(line)).collect();
    let have_namespaces = needs::get("mounts");
    let tools = process::Tools::new(&job.temporary)?;
    let options = Options {
        ccm: tools.reachable(job.ccm)?,
        tools,
        keep: job.keep,
        verbose: job.verbose,
        slow: job.slow,
        have_namespaces,
        private_run: have_namespaces && Path::new("/usr/bin/setpriv").exists(),
        temporary: job.temporary,
    };
    process::adopt_orphans();
    let verdicts = play(&scenarios?, &options, job.jobs);
    println!("{}", serde_json::to_string(&verdicts)?);
    Ok(())
}

/// Runs scenarios, several at a time, and gives their verdicts in the same order.
fn play(scenarios: &[Scenario], options: &Options, jobs: usize) -> Vec<Verdict> {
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
            if index % 100 == 99 {
                eprintln!("scenario {} of {}", index + 1, scenarios.len());
            }
            let verdict = std::panic::catch_unwind(AssertUnwindSafe(|| run(scenario)));
            let panicked = |_| Verdict::Failed(vec!["the runner panicked".to_owned()]);
            verdicts.push((index, verdict.unwrap_or_else(panicked)));
        }
    };
    let mut verdicts: Vec<(usize, Verdict)> = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..jobs).map(|_| scope.spawn(work)).collect();
        workers
            .into_iter()
            .flat_map(|worker| worker.join().unwrap_or_default())
            .collect()
    });
    verdicts.sort_by_key(|(index, _)| *index);
    verdicts.into_iter().map(|(_, verdict)| verdict).collect()
}
