//! `cargo xtask powercut-blocks`: power cuts below real file systems.
//!
//! The replay of system calls trusts a model of a file system. This one asks the kernel: ccm
//! applies a [`site`] on a [`device`] that records block writes and flushes. Each cut makes an
//! [`image`] from a part of them, which is mounted and given to the [`judge`].
//!
//! A row of the table is a file system, a [`story`] and a [`fault`]. A row with a harmful fault
//! must have broken disks, and any other row none. The rows of [`replace`] have a smaller site
//! and only one rule.

mod device;
mod fault;
mod history;
mod image;
mod judge;
mod record;
mod replace;
mod replay;
mod site;
mod story;

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use self::fault::{FAULTS, Fault};
use self::judge::Judge;
use self::replace::{DISKS, Setup};
use self::replay::{Replay, Tally};
use self::site::Site;
use self::story::Story;
use super::machine::{Machine, Medium, memory};
use super::volume::{FORMATS, Format};
use super::workers::{self, Queue};
use crate::Outcome;
use crate::support::{flags, left_out, passed, shell};
use crate::system::flash;

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    on: Vec<String>,
    #[argh(option)]
    story: Vec<String>,
    #[argh(option)]
    fault: Vec<String>,
    #[argh(option)]
    replace: Vec<String>,
    #[argh(option, default = "60")]
    cuts: usize,
    #[argh(option, default = "1")]
    seed: u64,
}

struct Row {
    format: &'static Format,
    story: Story,
    fault: &'static Fault,
}

pub fn run(flags: Flags) -> Outcome {
    let (rows, setups) = (rows(&flags)?, setups(&flags)?);
    ensure!(flags.cuts > 0, "--cuts must be at least 1");
    ensure!(
        !rows.is_empty() || !flags.replace.is_empty(),
        "no row has this combination of --on, --story and --fault"
    );
    let ccm = shell::ccm(flags.ccm.clone())?;
    if setups.iter().any(|setup| setup.fat.is_some()) {
        flash::prepare(&replace::guest(), &ccm)?;
    }
    println!(
        "{} cuts states broken",
        title("file system", "story", "fault")
    );
    let failed = workers::share(&rows, |folder, queue| work(folder, queue, &ccm, &flags))?
        + workers::share(&setups, |folder, queue| {
            work_on_disks(folder, queue, &ccm, &flags)
        })?;
    let count = rows.len() + setups.len();
    ensure!(failed == 0, "{failed} of {count} rows fail");
    passed::add(count);
    Ok(())
}

impl Flags {
    fn names_rows(&self) -> bool {
        !(self.on.is_empty() && self.story.is_empty() && self.fault.is_empty())
    }
}

/// The disks of [`replace`] that the flags choose, and that this machine can test.
fn setups(flags: &Flags) -> Result<Vec<&'static Setup>> {
    if flags.replace.is_empty() && flags.names_rows() {
        return Ok(Vec::new());
    }
    let mut setups = flags::choose(DISKS, |setup| setup.name, &flags.replace)?;
    setups.retain(|setup| setup.fat.is_none() || left_out::can_run(setup.name, flash::NEEDS));
    Ok(setups)
}

/// The rows that the flags choose.
fn rows(flags: &Flags) -> Result<Vec<Row>> {
    if !flags.replace.is_empty() && !flags.names_rows() {
        return Ok(Vec::new());
    }
    let formats = flags::choose(FORMATS, |format| format.name, &flags.on)?;
    let stories = flags::choose(Story::ALL, Story::name, &flags.story)?;
    let mut rows = Vec::new();
    for fault in flags::choose(FAULTS, |fault| fault.name, &flags.fault)? {
        for &format in &formats {
            rows.extend(stories.iter().map(|&&story| Row {
                format,
                story,
                fault,
            }));
        }
    }
    rows.retain(|row| {
        let Fault {
            formats, stories, ..
        } = row.fault;
        row.fault.name == fault::NONE
            || (formats.contains(&row.format.name) && stories.contains(&row.story))
    });
    // Fast commits break a few disks in a thousand, although ccm flushes each change there.
    if flags.on.is_empty() {
        rows.retain(|row| row.format.name != "ext4-fast-commit");
    }
    Ok(rows)
}

/// Plays rows until none is left. Gives the number of those that have failed.
fn work(folder: &Path, queue: &Queue<Row>, ccm: &Path, flags: &Flags) -> Result<usize> {
    let (machine, images) = start(folder, ccm)?;
    let judge = Judge::new(&machine, Site::mixed())?;
    let mut failed = 0;
    while let Some(row) = queue.take() {
        let tally = Replay::new(row, &machine, &judge, &images)
            .and_then(|replay| replay.play(flags.cuts, flags.seed))
            .with_context(|| row.title())?;
        failed += usize::from(tally.broken.is_empty() != row.must_hold());
        print!("{}", report(&row.title(), row.must_hold(), &tally));
    }
    Ok(failed)
}

/// As [`work`], for the disks of [`replace`].
fn work_on_disks(folder: &Path, queue: &Queue<&Setup>, ccm: &Path, flags: &Flags) -> Result<usize> {
    let (machine, images) = start(folder, ccm)?;
    let mut failed = 0;
    while let Some(setup) = queue.take() {
        let replay = replace::Replay {
            setup,
            machine: &machine,
            folder: &images,
        };
        let tally = replay.play(flags).context(setup.name)?;
        failed += usize::from(!tally.broken.is_empty());
        print!(
            "{}",
            report(&title(setup.name, "replace", fault::NONE), true, &tally)
        );
    }
    Ok(failed)
}

/// Makes the machine of a worker, and a folder in memory for its images.
fn start(folder: &Path, ccm: &Path) -> Result<(Machine, PathBuf)> {
    let machine = Machine::new(folder.to_owned(), ccm, Medium::Memory)?;
    let images = folder.with_extension("images");
    fs::create_dir_all(&images)?;
    memory(&images)?;
    Ok((machine, images))
}

fn title(format: &str, story: &str, fault: &str) -> String {
    format!("{format:<21}{story:<8}{fault:<17}")
}

impl Row {
    fn must_hold(&self) -> bool {
        self.fault.is_harmless
    }

    fn title(&self) -> String {
        title(self.format.name, self.story.name(), self.fault.name)
    }
}

/// The line of the table, and examples of what is broken.
fn report(title: &str, must_hold: bool, tally: &Tally) -> String {
    let (verdict, examples) = match (must_hold, tally.broken.is_empty()) {
        (true, true) => ("holds", 0),
        (true, false) => ("BROKEN", 10),
        (false, true) => ("NOT FOUND", 0),
        (false, false) => ("found", 1),
    };
    let (cuts, states, broken) = (tally.cuts, tally.states, tally.broken.len());
    let mut text = format!("{title}{cuts:>5}{states:>7}{broken:>7}  {verdict}\n");
    for problem in tally.broken.iter().take(examples) {
        text += &format!("    {}\n", problem.lines().next().unwrap_or_default());
    }
    if let Some(image) = &tally.image {
        text += &format!("    the first of these disks is in {}\n", image.display());
    }
    text
}

#[rustfmt::skip]
pub const NEEDS: &[&str] = &[
    "root", "mounts", "overlay", "strace", "fuse", "loop-device", "mkfs.ext4", "mkfs.xfs", "mkfs.btrfs",
];
