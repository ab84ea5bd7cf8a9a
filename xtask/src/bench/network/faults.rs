//! Servers and networks that fail: what `ccm` says, how long it takes, and how much memory.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::Mutex;
use std::thread;
use std::time::Duration;

use anyhow::{Result, anyhow, bail};

use crate::Outcome;
use crate::bench::{self, Ended};

/// Something that goes wrong, and the command that meets it.
pub(super) struct Fault {
    pub(super) name: String,
    /// A line for a shell. `$CCM` is the program.
    pub(super) line: String,
    pub(super) result: Expected,
    /// What happens while the command runs.
    pub(super) meanwhile: Box<dyn FnOnce() -> Outcome + Send>,
}

/// How a command must end.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Expected {
    Success,
    Failure,
    /// It depends on which byte is hit. The content is verified, so a success is a right one.
    Either,
}

impl Fault {
    pub(super) fn new(name: &str, line: String, result: Expected) -> Self {
        Self {
            name: name.to_owned(),
            line,
            result,
            meanwhile: Box::new(|| Ok(())),
        }
    }
}

/// The time between the starts of two commands. Most have ended by then; the others only wait.
const STEP: Duration = Duration::from_millis(1500);

/// Prints a table. Fails if a command does not end as expected.
pub(super) fn run(title: &str, ccm: &Path, folder: &Path, faults: Vec<Fault>) -> Outcome {
    let wrong = Mutex::new(Vec::new());
    let lines = thread::scope(|scope| {
        let mut running = Vec::new();
        for (number, fault) in faults.into_iter().enumerate() {
            let own = folder.join(format!("run-{}-{number}", title.replace(' ', "-")));
            let wrong = &wrong;
            running.push(scope.spawn(move || {
                let (name, expected) = (fault.name.clone(), fault.result);
                let ended = one(ccm, folder, &own, fault)?;
                let is_good = ended.code == 0;
                if expected != Expected::Either && is_good != (expected == Expected::Success) {
                    wrong
                        .lock()
                        .map_err(|_| anyhow!("a thread failed"))?
                        .push(name.clone());
                }
                Ok(line(&name, &ended))
            }));
            thread::sleep(STEP);
        }
        let ended = running.into_iter().map(|thread| thread.join());
        ended
            .map(|result| result.map_err(|_| anyhow!("a thread failed"))?)
            .collect::<Result<Vec<String>>>()
    })?;
    println!("\n| {title} | wall s | peak MiB | exit code and message |\n|---|---|---|---|");
    lines.iter().for_each(|line| println!("{line}"));
    let wrong = wrong.into_inner().map_err(|_| anyhow!("a thread failed"))?;
    if wrong.is_empty() {
        return Ok(());
    }
    bail!("unexpected exit code: {}", wrong.join(", "))
}

/// Runs the command of a fault, with a run directory of its own.
fn one(ccm: &Path, folder: &Path, own: &Path, fault: Fault) -> Result<Ended> {
    fs::create_dir_all(own)?;
    let meanwhile = thread::spawn(fault.meanwhile);
    let mut command = Command::new("sh");
    command
        .args([
            "-c",
            &format!("cd {} || exit; {}", own.display(), fault.line),
        ])
        .env("CCM", ccm)
        .env("SSL_CERT_FILE", folder.join("ca.pem"))
        .env("XDG_RUNTIME_DIR", own);
    let ended = bench::watch(&mut command);
    meanwhile.join().map_err(|_| anyhow!("a thread failed"))??;
    ended
}

fn line(name: &str, ended: &Ended) -> String {
    let Ended {
        figure,
        code,
        stderr,
    } = ended;
    let is_error = |line: &&str| line.contains("error");
    let message = stderr.lines().find(is_error).unwrap_or_default();
    format!(
        "| {name} | {:.1} | {:.1} | {code} {message} |",
        figure.wall.as_secs_f64(),
        figure.peak as f64 / 1024.0,
    )
}
