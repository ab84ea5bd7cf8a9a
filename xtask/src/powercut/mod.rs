//! `cargo xtask powercut`: whatever happens to a run, every path is as it was before or as it is to
//! be, and the next run finishes the work.
//!
//! Three things happen to the runs of [`cases`], each at every system call that has to do with the
//! disk:
//!
//! * the power fails: the recorded calls are replayed in memory, and every disk that may be left is
//!   checked;
//! * the call fails, with each error that it may have;
//! * the run is killed.
//!
//! Each case is played in both [`WAYS`] in which ccm protects its changes. Trials and undos promise
//! more, and are in [`undo`]. The models of file systems are checked against real ones by [`blocks`].
//!
//! # Adding a case
//!
//! A type of resources that no case tries fails the task. A case is an entry of [`cases::CASES`]:
//! how the disk is before the run, and the resources of the manifest. Every path of the disk is
//! checked, so there is nothing to say about the result. For a type that writes files itself:
//!
//! ```ignore
//! Case {
//!     name: "copy",
//!     of: Some("file"),
//!     before: &["echo old >/srv/a; echo new >/srv/b"],
//!     manifest: "file: {name: /srv/a, ensure: present, owner: root, group: root, mode: '0644', source: /srv/b}",
//!     ..CASE
//! },
//! ```
//!
//! A type that only calls other programs needs stand-ins for these, as the case `package` has, and
//! `writes: Writes::Nothing`. `cargo xtask powercut NAME` plays one case. What does not hold yet is
//! in `tests/known/powercut.txt`.

pub mod blocks;
mod cases;
mod disk;
mod machine;
mod play;
mod processes;
mod promise;
mod recording;
mod survival;
mod trace;
mod undo;
mod volume;
mod workers;

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use cases::{CASES, Case};
use disk::Disk;
use machine::{Machine, Medium};
use play::{Depth, Event, Report, play};
use recording::Entry;

use crate::Outcome;
use crate::support::{flags, left_out, passed, shell};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(switch)]
    quick: bool,
    #[argh(option)]
    way: Vec<String>,
    #[argh(positional)]
    cases: Vec<String>,
}

/// The name of a way, and a disk on which ccm takes it.
type Way = (&'static str, Medium);

const WAYS: &[Way] = &[("flushed", Medium::Memory), ("ordered", Medium::Ext4)];

const EXT4_NEEDS: &[&str] = &["loop-device", "mkfs.ext4"];

pub fn run(
    Flags {
        ccm,
        quick,
        way,
        cases,
    }: Flags,
) -> Outcome {
    let ways = flags::choose(WAYS, |(name, _)| name, &way)?;
    let depth = if quick { Depth::Quick } else { Depth::Full };
    let is_wanted = |case: &&Case| !(quick && case.is_slow && cases.is_empty());
    let all: Vec<&Case> = undo::CASES.iter().chain(CASES).filter(is_wanted).collect();
    let cases = flags::choose(&all, |case| case.name, &cases)?;
    let cases: Vec<&Case> = cases.into_iter().copied().collect();
    let ccm = shell::ccm(ccm)?;
    ensure!(
        shell::have("strace"),
        "needs strace: apt-get install strace"
    );
    every_type_has_a_case(&ccm)?;
    let mut outcome = Ok(());
    for way @ (_, medium) in ways {
        if *medium == Medium::Memory || left_out::can_run("power cuts on ext4", EXT4_NEEDS) {
            outcome = outcome.and(play_all(&ccm, way, &cases, depth));
        }
    }
    outcome
}

/// Asks the program for its types of resources: each has a page of the reference with its name as
/// the title. A form feed comes before the name of each page.
fn every_type_has_a_case(ccm: &Path) -> Outcome {
    let reference = shell::output(Command::new(ccm).arg("--help-reference"))?;
    let (names, titles) = (reference.lines(), reference.lines().skip(1));
    let types: Vec<&str> = names
        .zip(titles)
        .filter_map(|(name, title)| Some((name.strip_prefix('\u{c}')?.strip_suffix(".md")?, title)))
        .filter(|(name, title)| title.strip_prefix("# ") == Some(name))
        .map(|(name, _)| name)
        .collect();
    if !types.contains(&"file") {
        bail!("`ccm --help-reference` does not list the types of resources");
    }
    let untried = types
        .iter()
        .filter(|name| CASES.iter().all(|case| case.of != Some(name)));
    let untried: Vec<&str> = untried.copied().collect();
    if untried.is_empty() {
        return Ok(());
    }
    bail!(
        "no case in xtask/src/powercut/cases.rs tries {}",
        untried.join(", ")
    )
}

/// Plays cases, as many at a time as there are processors.
fn play_all(ccm: &Path, &(way, medium): &Way, cases: &[&Case], depth: Depth) -> Outcome {
    let gaps = known_gaps()?;
    let failed = workers::share(cases, |folder, queue| {
        let machine = Machine::new(folder.to_owned(), ccm, medium)?;
        let base = machine.disk()?;
        finds_missing_flushes(&machine, &base)?;
        takes_the_way(&machine, &base, medium)?;
        let mut failed = 0;
        while let Some(case) = queue.take() {
            let report = play(&machine, &base, case, "", depth);
            let problems = problems(case, &report, &gaps, depth);
            failed += usize::from(!problems.is_empty());
            if depth == Depth::Full || !problems.is_empty() {
                show(case, way, &report, &problems);
            }
        }
        Ok(failed)
    })?;
    if failed == 0 {
        passed::add(cases.len());
        println!("powercut: {} cases hold in the {way} way", cases.len());
        Ok(())
    } else {
        bail!(
            "{failed} of {} cases do not hold in the {way} way",
            cases.len()
        )
    }
}

/// A run that flushes nothing must be found broken, or else the replay would show nothing.
fn finds_missing_flushes(machine: &Machine, base: &Disk) -> Outcome {
    let report = play(machine, base, simplest_case()?, " --no-sync", Depth::Quick);
    match report.broken(Event::Cut).is_empty() {
        true => bail!("a run with --no-sync passes, so the replay finds nothing"),
        false => Ok(()),
    }
}

/// ccm must write out data on ext4 and nowhere else, or else one way would not be tried.
fn takes_the_way(machine: &Machine, base: &Disk, medium: Medium) -> Outcome {
    let case = simplest_case()?;
    let start = play::prepare(machine, base, case)?;
    let log = play::record(machine, &start, case.run)?.log;
    match (
        log.iter().any(|entry| matches!(entry, Entry::WriteOut(_))),
        medium,
    ) {
        (true, Medium::Memory) => bail!("ccm takes the ordered way on an overlay"),
        (false, Medium::Ext4) => bail!("ccm does not take the ordered way on ext4"),
        (false, Medium::Memory) | (true, Medium::Ext4) => Ok(()),
    }
}

fn simplest_case() -> Result<&'static Case> {
    let case = CASES.iter().find(|case| case.name == "replace");
    case.context("the case `replace` is missing")
}

/// Lines of a case, the event that breaks it, and the reason.
fn known_gaps() -> Result<String> {
    let path = shell::root().join("tests/known/powercut.txt");
    std::fs::read_to_string(&path).with_context(|| path.display().to_string())
}

/// What is broken and not a known gap, and known gaps that are closed.
fn problems(case: &Case, report: &Report, gaps: &str, depth: Depth) -> Vec<String> {
    let mut problems = Vec::new();
    for event in Event::of(depth) {
        let gap = format!("{} {event} ", case.name);
        let known = gaps.lines().any(|line| line.starts_with(&gap));
        let broken = report.broken(*event);
        if !known {
            problems.extend(broken);
        } else if broken.is_empty() {
            problems.push(format!(
                "{event}: holds, but is listed in tests/known/powercut.txt"
            ));
        }
    }
    problems
}

fn show(case: &Case, way: &str, report: &Report, problems: &[String]) {
    let verdict = if problems.is_empty() {
        "holds"
    } else {
        "BROKEN"
    };
    println!(
        "{:<20} {way} {:>5} cuts {:>5} states {:>5} runs  {verdict}",
        case.name, report.cuts, report.states, report.runs
    );
    for problem in problems {
        println!("    {problem}");
    }
}
