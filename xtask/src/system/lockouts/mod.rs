//! `cargo xtask lockouts`: a trial that cuts the operator off must let a new login in again.
//!
//! Each row runs in a virtual machine with Debian's kernel, systemd, network managers and firewalls.
//! The logins come from outside of it. `tests/system/lockouts/README.md` says how to write a row.

mod image;
mod trial;

use std::fs;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;
use std::time::Duration;

use anyhow::{Result, ensure};

use self::image::Image;
use self::trial::{Report, Trial};
use super::lan::{Lan, Process};
use super::vm::PC;
use crate::Outcome;
use crate::support::flags::choose;
use crate::support::{left_out, shell};

#[rustfmt::skip]
pub const NEEDS: &[&str] = &[
    "ip", "tap", PC.qemu, "busybox", "dnsmasq", "mke2fs", "mmdebstrap", "ssh", "strace", "strip",
];

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(positional)]
    folder: Option<PathBuf>,
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option, default = "20")]
    seconds: u64,
    #[argh(option)]
    jobs: Option<NonZeroUsize>,
}

pub fn run(flags: Flags) -> Outcome {
    let rows = shell::files(&flags.folder.unwrap_or_else(|| data().join("rows")), "sh")?;
    let rows = choose(&rows, |row| name(row), &flags.only)?;
    ensure!(!rows.is_empty(), "the folder has no rows");
    if !left_out::can_run("lockouts", NEEDS) {
        return Ok(());
    }
    let rig = Rig::new(&shell::ccm(flags.ccm)?, Duration::from_secs(flags.seconds))?;
    println!(
        "Trials of {} s. The seconds count from the end of `ccm apply`.",
        flags.seconds
    );
    println!("ROW                     FAILED LOGINS  BACK  WALL  HISTORY");
    let jobs = flags.jobs.map_or_else(thread::available_parallelism, Ok)?;
    let (next, failed) = (AtomicUsize::new(0), AtomicUsize::new(0));
    thread::scope(|scope| {
        for _ in 0..jobs.get() {
            scope.spawn(|| {
                while let Some(row) = rows.get(next.fetch_add(1, Relaxed)) {
                    failed.fetch_add(usize::from(!rig.passes(row)), Relaxed);
                }
            });
        }
    });
    let failed = failed.into_inner();
    println!("{} passed, {failed} failed", rows.len() - failed);
    ensure!(failed == 0, "{failed} rows failed");
    Ok(())
}

/// What all rows share.
struct Rig {
    image: Image,
    logs: PathBuf,
    /// The files of this call, so that several calls can run at once.
    scratch: PathBuf,
    /// The time of each trial.
    time: Duration,
}

impl Rig {
    fn new(ccm: &Path, time: Duration) -> Result<Self> {
        let folder = shell::target().join("lockouts");
        fs::create_dir_all(folder.join("logs"))?;
        let rig = Self {
            image: Image::get(&folder)?,
            logs: folder.join("logs"),
            scratch: folder.join(format!("call-{}", std::process::id())),
            time,
        };
        fs::create_dir_all(&rig.scratch)?;
        let mut strip = Command::new("strip");
        shell::output(strip.arg(ccm).arg("-o").arg(rig.scratch.join("ccm")))?;
        Ok(rig)
    }

    /// Plays a row, and prints its line of the table.
    fn passes(&self, row: &Path) -> bool {
        let mut report = Report::default();
        let outcome = self.play(row, &mut report);
        let [back, wall] = [report.back, report.wall].map(seconds);
        let Report { lost, history, .. } = report;
        let mut line = format!("{:<32}{lost:>5}{back:>6}{wall:>6}  {history}", name(row));
        if let Err(reason) = &outcome {
            let log = self.log(row);
            line += &format!("\nFAILED: {reason:#}\nThe console is in {}", log.display());
        }
        println!("{line}");
        outcome.is_ok()
    }

    /// Makes the directory that becomes `/lockouts`.
    fn files(&self, row: &Path) -> Result<PathBuf> {
        let files = self.scratch.join(name(row)).join("files");
        fs::create_dir_all(&files)?;
        fs::copy(self.scratch.join("ccm"), files.join("ccm"))?;
        fs::copy(row, files.join("row.sh"))?;
        for name in ["lib.sh", "step.sh"] {
            fs::copy(data().join(name), files.join(name))?;
        }
        Ok(files)
    }

    fn log(&self, row: &Path) -> PathBuf {
        self.logs.join(format!("{}.log", name(row)))
    }

    fn play(&self, row: &Path, report: &mut Report) -> Outcome {
        let lan = Lan::new(1)?;
        let mut router = lan.enter("sh");
        router.arg("-eu").arg(data().join("router.sh"));
        router.stderr(fs::File::create(self.log(row).with_extension("router"))?);
        let _router = Process::start(&mut router)?;
        let mut machine = self.image.resume(&lan, &self.files(row)?)?;
        let outcome = Trial::prepare(&lan, &mut machine, self.image.key(), self.time)
            .and_then(|trial| trial.play(report));
        if outcome.is_err() {
            trial::explain(&mut machine);
        }
        fs::write(self.log(row), machine.console())?;
        outcome
    }
}

impl Drop for Rig {
    fn drop(&mut self) {
        // The directory may not exist.
        let _ = fs::remove_dir_all(&self.scratch);
    }
}

fn data() -> PathBuf {
    shell::root().join("tests/system/lockouts")
}

fn name(row: &Path) -> &str {
    let stem = row.file_stem().and_then(|stem| stem.to_str());
    stem.unwrap_or_default()
}

fn seconds(time: Option<Duration>) -> String {
    time.map_or_else(|| "-".to_owned(), |it| format!("{:.1}", it.as_secs_f32()))
}
