//! `cargo xtask slips`: plants one slip at a time in a correct site, and fails if ccm applies one
//! that is not listed. See `tests/slips/README.md`.

mod edits;
mod machine;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, thread};

use anyhow::{Result, anyhow, ensure};
use regex::{Regex, RegexSet};

use self::edits::Slip;
use self::machine::{Prepared, Run};
use crate::Outcome;
use crate::support::{left_out, passed, shell};

pub const NEEDS: &[&str] = &["root", "mounts", "overlay"];

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    filter: Option<Regex>,
    #[argh(switch)]
    strict: bool,
    #[argh(switch, short = 'v')]
    verbose: bool,
    #[argh(positional)]
    site: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Refused,
    Failed,
    Same,
    Warned,
    Unknowable,
    Silent,
    Crashed,
}

pub fn run(flags: Flags) -> Outcome {
    if !left_out::can_run("the slips", NEEDS) {
        return Ok(());
    }
    let ccm = shell::ccm(flags.ccm.clone())?;
    let site = flags
        .site
        .clone()
        .unwrap_or_else(|| shell::root().join("tests/slips/web"));
    // The namespaces end with this thread, so that later tests do not run in them.
    let count = thread::spawn(move || measure(&ccm, &site, &flags)).join();
    passed::add(count.map_err(|_| anyhow!("the thread has panicked"))??);
    Ok(())
}

/// Tries all slips of a site, and returns their number.
fn measure(ccm: &Path, site: &Path, flags: &Flags) -> Result<usize> {
    let unknowable = labels(site, "unknowable")?;
    // Without this file, warned slips are only counted.
    let has_list = site.join("warned").exists();
    let warned = has_list.then(|| labels(site, "warned")).transpose()?;
    let machine = Prepared::new(ccm, site, flags.strict)?;
    let slips = select(&machine.site(), flags.filter.as_ref())?;
    let right = machine.run(0, None)?;
    ensure!(
        (right.code, right.check_code, has_warned(&right)) == (Some(0), Some(0), false),
        "the site does not pass a check and a run without a warning:\n{}",
        right.output
    );
    ensure!(!right.changes.is_empty(), "the site changes nothing");
    ensure!(
        right.changes == machine.run(0, None)?.changes,
        "two runs give different machines"
    );
    let (mut counts, mut wrong) = (BTreeMap::new(), 0);
    let runs = run_all(&machine, &slips)?;
    for (slip, run) in slips.iter().zip(runs) {
        let verdict = judge(&run, &right, unknowable.is_match(&slip.label));
        let is_unlisted = warned
            .as_ref()
            .is_some_and(|all| !all.is_match(&slip.label));
        let is_wrong = verdict >= Verdict::Silent || (verdict == Verdict::Warned && is_unlisted);
        *counts.entry(verdict).or_insert(0_usize) += 1;
        wrong += usize::from(is_wrong);
        if is_wrong || verdict == Verdict::Warned || flags.verbose {
            let mut paths = run.changes.keys().chain(right.changes.keys());
            let path = paths.find(|path| run.changes.get(*path) != right.changes.get(*path));
            let check = if run.check_code == Some(0) {
                "passes"
            } else {
                "fails"
            };
            println!(
                "{verdict:?}\tcheck {check}\tline {} of {}\t{}",
                slip.number,
                slip.label,
                path.map_or("", String::as_str)
            );
        }
    }
    println!("{} slips: {counts:?}", slips.len());
    ensure!(
        wrong == 0,
        "{wrong} slips give a wrong machine, and are not listed"
    );
    let count = |verdict| counts.get(&verdict).copied().unwrap_or(0);
    ensure!(
        !flags.strict
            || flags.filter.is_some()
            || 9 * count(Verdict::Failed) <= count(Verdict::Refused),
        "more than one failure in ten comes after the run has begun"
    );
    Ok(slips.len())
}

/// Reads a file of regular expressions for the labels of slips.
fn labels(site: &Path, name: &str) -> Result<RegexSet> {
    let text = fs::read_to_string(site.join(name))?;
    let is_pattern = |line: &&str| !line.is_empty() && !line.starts_with('#');
    Ok(RegexSet::new(text.lines().filter(is_pattern))?)
}

fn select(site: &Path, filter: Option<&Regex>) -> Result<Vec<Slip>> {
    let mut slips = Vec::new();
    for path in paths_below(site)? {
        if path.starts_with("repo/") || path.starts_with("config/") {
            slips.extend(edits::slips(site, &path)?);
        }
    }
    slips.retain(|slip| filter.is_none_or(|filter| filter.is_match(&slip.label)));
    ensure!(!slips.is_empty(), "no slip was found");
    Ok(slips)
}

fn run_all(machine: &Prepared, slips: &[Slip]) -> Result<Vec<Run>> {
    thread::scope(|scope| {
        let mut jobs = Vec::new();
        for (job, part) in slips.chunks(slips.len().div_ceil(JOBS)).enumerate() {
            let runs = part.iter().map(move |slip| machine.run(job, Some(slip)));
            jobs.push(scope.spawn(|| runs.collect::<Result<Vec<_>>>()));
        }
        let mut runs = Vec::new();
        for job in jobs {
            runs.extend(job.join().map_err(|_| anyhow!("a job has panicked"))??);
        }
        Ok(runs)
    })
}

fn judge(run: &Run, right: &Run, is_unknowable: bool) -> Verdict {
    match run.code {
        _ if !matches!(run.check_code, Some(0 | 1)) => Verdict::Crashed,
        Some(1) if run.changes.is_empty() => Verdict::Refused,
        Some(1 | 4) => Verdict::Failed,
        Some(0) if run.changes == right.changes => Verdict::Same,
        Some(0) if has_warned(run) => Verdict::Warned,
        Some(0) if is_unknowable => Verdict::Unknowable,
        Some(0) => Verdict::Silent,
        _ => Verdict::Crashed,
    }
}

fn has_warned(run: &Run) -> bool {
    ["level=WARN", "level=ERROR", "warning:", "error:"]
        .iter()
        .any(|mark| run.output.contains(mark))
}

/// The relative paths of everything in a folder, sorted.
fn paths_below(folder: &Path) -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type()?.is_dir() {
            paths.extend(
                paths_below(&entry.path())?
                    .iter()
                    .map(|path| format!("{name}/{path}")),
            );
        }
        paths.push(name);
    }
    paths.sort();
    Ok(paths)
}

const JOBS: usize = 4;
