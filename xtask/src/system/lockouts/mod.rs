//! `cargo xtask lockouts`: a trial that cuts the operator off must let a new login in again.
//!
//! Each row runs in a virtual machine with Debian's kernel, systemd, network managers and firewalls.
//! The logins come from outside of it. `tests/lockouts/README.md` says how to write a row.

mod image;
mod trial;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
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
    let mut failed = 0;
    for row in &rows {
        let (mut report, log) = (Report::default(), rig.log(row));
        let outcome = rig.play(row, &mut report);
        let [back, wall] = [report.back, report.wall].map(seconds);
        let Report { lost, history, .. } = report;
        println!("{:<32}{lost:>5}{back:>6}{wall:>6}  {history}", name(row));
        if let Err(reason) = outcome {
            failed += 1;
            println!("FAILED: {reason:#}\nThe console is in {}", log.display());
        }
    }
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
        let files = rig.files();
        fs::create_dir_all(&files)?;
        let mut strip = Command::new("strip");
        shell::output(strip.arg(ccm).arg("-o").arg(files.join("ccm")))?;
        for name in ["lib.sh", "step.sh"] {
            fs::copy(data().join(name), files.join(name))?;
        }
        Ok(rig)
    }

    /// The directory that becomes `/lockouts`.
    fn files(&self) -> PathBuf {
        self.scratch.join("files")
    }

    fn log(&self, row: &Path) -> PathBuf {
        self.logs.join(format!("{}.log", name(row)))
    }

    fn play(&self, row: &Path, report: &mut Report) -> Outcome {
        fs::copy(row, self.files().join("row.sh"))?;
        let lan = Lan::new(1)?;
        let mut router = lan.enter("sh");
        router.arg("-eu").arg(data().join("router.sh"));
        router.stderr(fs::File::create(self.log(row).with_extension("router"))?);
        let _router = Process::start(&mut router)?;
        let mut machine = self.image.resume(&lan, &self.files())?;
        let outcome = Trial::prepare(&lan, &mut machine, self.image.key(), self.time)
            .and_then(|trial| trial.play(report));
        trial::explain(&mut machine);
        fs::write(self.log(row), machine.console())?;
        outcome
    }
}

impl Drop for Rig {
    fn drop(&mut self) {
        let _nothing_there = fs::remove_dir_all(&self.scratch);
    }
}

fn data() -> PathBuf {
    shell::root().join("tests/lockouts")
}

fn name(row: &Path) -> &str {
    let stem = row.file_stem().and_then(|stem| stem.to_str());
    stem.unwrap_or_default()
}

fn seconds(time: Option<Duration>) -> String {
    time.map_or_else(|| "-".to_owned(), |it| format!("{:.1}", it.as_secs_f32()))
}
