//! One case: a run is recorded, then interrupted in every way, and what is left is checked.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashSet};
use std::fmt;
use std::os::unix::process::ExitStatusExt;
use std::process::Output;

use anyhow::{Result, bail, ensure};

use super::cases::{Case, Writes};
use super::disk::{Disk, Inode, Listing};
use super::machine::{Machine, said};
use super::promise::{Promise, differing, shown};
use super::recording::{Entry, Point, Recording};
use super::survival::{Kept, replay};
use super::{trace, undo};
use crate::Outcome;

/// How far a case is taken.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    /// One run and its replay in memory: a fraction of a second.
    Quick,
    /// Hundreds of runs.
    Full,
}

/// What is done to a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Event {
    /// Nothing. The run must end well, and the replay must be right.
    Run,
    /// The power fails.
    Cut,
    /// The power fails, and the same is run again after the restart.
    Restart,
    /// A system call fails, and the same is run again.
    Error,
    /// The run is killed, and the same is run again.
    Kill,
}

/// What came of a case.
#[derive(Default)]
pub struct Report {
    /// How many states of the disk were looked at.
    pub states: usize,
    /// At how many places the power was cut.
    pub cuts: usize,
    /// How many runs were made.
    pub runs: usize,
    /// How many runs never reached the system call that was to fail.
    missed: usize,
    broken: BTreeMap<Event, BTreeMap<String, Vec<String>>>,
}

/// Where ccm keeps what the next run must know.
pub const STATE: &str = "/var/lib/ccm";

/// How often a run may be repeated until it reaches the system call that is to fail.
const ATTEMPTS: usize = 3;

/// The errors that a system call is made to fail with: those of a disk that is broken, full or
/// read-only, and others that this call is known for.
fn errors(call: &str) -> &'static [&'static str] {
    match call {
        "open" | "openat" | "openat2" => &["EIO", "EINTR", "EMFILE", "ENOSPC", "EROFS"],
        "read" => &["EIO", "EINTR"],
        "write" | "pwrite64" | "fsync" | "fdatasync" => &["EIO", "EINTR", "ENOSPC"],
        "sync_file_range" => &["EIO", "EINTR", "EINVAL", "ENOSPC", "ENOSYS"],
        "linkat" => &["EIO", "ENOENT", "ENOSPC", "EPERM"],
        "rename" | "renameat" | "renameat2" => &["EIO", "EBUSY", "ENOSPC", "EROFS"],
        "mkdir" | "mkdirat" | "symlink" | "symlinkat" => &["EIO", "ENOSPC", "EROFS"],
        "rmdir" | "unlink" | "unlinkat" => &["EIO", "EBUSY", "EROFS"],
        "ftruncate" | "fallocate" => &["EIO", "EINTR", "ENOSPC"],
        _ if call.contains("chmod") || call.contains("chown") => &["EIO", "EPERM", "EROFS"],
        _ if call.starts_with("fsetxattr") => &["EIO", "ENOSPC", "EPERM"],
        _ => &["EIO"],
    }
}

impl Event {
    /// The events that a case of this depth meets.
    pub fn of(depth: Depth) -> &'static [Self] {
        match depth {
            Depth::Quick => &[Self::Run, Self::Cut],
            Depth::Full => &[Self::Run, Self::Cut, Self::Restart, Self::Error, Self::Kill],
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Run => "run",
            Self::Cut => "cut",
            Self::Restart => "restart",
            Self::Error => "error",
            Self::Kill => "kill",
        })
    }
}

impl Report {
    /// What an event broke, with how often and when first.
    pub fn broken(&self, event: Event) -> Vec<String> {
        let broken = self.broken.get(&event).into_iter().flatten();
        let line = |(what, when): (&String, &Vec<String>)| {
            format!("{event}: {what} ({} times, first: {})", when.len(), when[0])
        };
        broken.map(line).collect()
    }

    pub fn add(&mut self, event: Event, what: String, when: &str) {
        let broken = self.broken.entry(event).or_default();
        broken.entry(what).or_default().push(when.to_owned());
    }
}

/// Plays a case on a machine that has this disk at first. The flags are added to the call of `ccm`.
pub fn play(machine: &Machine, base: &Disk, case: &Case, flags: &str, depth: Depth) -> Report {
    let mut report = Report::default();
    let played = match case.story {
        Some(story) => undo::play(machine, base, case, story, &mut report),
        None => Run::record(machine, base, case, flags)
            .and_then(|run| run.interrupt(depth, &mut report)),
    };
    if let Err(reason) = played {
        report.add(Event::Run, format!("{reason:#}"), "at once");
    }
    report
}

/// Makes the disk as the run of a case finds it.
pub fn prepare(machine: &Machine, base: &Disk, case: &Case) -> Result<Disk> {
    machine.boot(base, None)?;
    machine.write("etc/site.yaml", &case.site())?;
    for script in case.before {
        machine.script(script)?;
    }
    machine.disk()
}

/// Records a command line on a machine that has this disk. It must succeed.
pub fn record(machine: &Machine, start: &Disk, line: &str) -> Result<Recording> {
    let (output, trace) = machine.trace(line, trace::FLAGS)?;
    ensure!(
        output.status.success(),
        "{line}: {}: {}",
        output.status,
        said(&output)
    );
    let recording = Recording::new(start.clone(), &trace::parse(&trace)?)?;
    let (replayed, real) = (recording.disk.listing(), machine.disk()?.listing());
    if let Some(path) = differing(&replayed, &real).next() {
        let [replayed, real] = [&replayed, &real].map(|disk| shown(disk.get(path)));
        bail!("the replay is wrong: {path} is {real}, not {replayed}");
    }
    Ok(recording)
}

/// A run that went well, with the disk before and after it.
struct Run<'a> {
    machine: &'a Machine,
    case: &'a Case,
    line: String,
    start: Disk,
    promise: Promise,
    recording: Recording,
    /// What the next run leaves wrong, for each state in which it has found the machine.
    finished: RefCell<BTreeMap<State, Vec<String>>>,
}

/// All that a run can find different: the disk, without the random parts of names, and what is not
/// on it.
type State = (Vec<(String, Inode)>, String);

impl<'a> Run<'a> {
    fn record(machine: &'a Machine, base: &Disk, case: &'a Case, flags: &str) -> Result<Self> {
        let start = prepare(machine, base, case)?;
        machine.boot(&start, case.mount_point)?;
        let line = format!("{}{flags}", case.run);
        let recording = record(machine, &start, &line)?;
        let (before, after) = (start.listing(), recording.disk.listing());
        let changed = differing(&before, &after).next();
        match (&case.writes, changed) {
            (Writes::Nothing, Some(path)) => {
                bail!("{path} was written, though the case says that nothing is");
            }
            (Writes::Nothing, None) | (_, Some(_)) => {}
            (_, None) => bail!("the run writes nothing, so the case shows nothing"),
        }
        let mount_point = case.mount_point;
        Ok(Self {
            machine,
            case,
            line,
            start,
            promise: Promise {
                before,
                after,
                mount_point,
            },
            recording,
            finished: RefCell::default(),
        })
    }

    fn interrupt(&self, depth: Depth, report: &mut Report) -> Outcome {
        let survivors = self.cut_power(report);
        self.cut_after_barriers(report);
        if depth == Depth::Quick || self.case.writes != Writes::Files {
            return Ok(());
        }
        for disk in &survivors {
            self.machine.boot(disk, self.case.mount_point)?;
            self.finish(Event::Restart, "power cut", report)?;
        }
        let points = &self.recording.points;
        for point in points {
            for error in errors(&point.name) {
                self.fail(point, error, report)?;
            }
        }
        // Between two changes it makes no difference when the run is killed.
        let last = points.chunk_by(|one, next| one.changes == next.changes);
        for point in last.filter_map(<[Point]>::last) {
            self.kill(point, report)?;
        }
        match report.missed * 20 > report.runs {
            true => bail!("{} system calls were not reached", report.missed),
            false => Ok(()),
        }
    }

    /// Cuts the power after each recorded call. Gives every disk that may be found then.
    fn cut_power(&self, report: &mut Report) -> Vec<Disk> {
        let log = &self.recording.log;
        let mut disks = BTreeMap::new();
        report.cuts = self.recording.cuts();
        for system in self.machine.models() {
            let mut seen = HashSet::new();
            for cut in 0..=log.len() {
                for kept in system.survivors(&log[..cut]) {
                    let survived: Vec<usize> = (0..cut)
                        .filter(|at| kept[*at] && log[*at].is_change())
                        .collect();
                    if !seen.insert(survived) {
                        continue;
                    }
                    let disk = replay(&self.start, log, &kept);
                    let found = disk.listing();
                    for what in self.promise.broken(Event::Cut, &found) {
                        report.add(
                            Event::Cut,
                            what,
                            &format!("{system}, {}", lost(&log[..cut], &kept)),
                        );
                    }
                    disks.insert(found, disk);
                }
            }
            report.states += seen.len();
        }
        disks.into_values().collect()
    }

    /// Cuts the power as each command starts, and at the end. No change so far may be lost then.
    fn cut_after_barriers(&self, report: &mut Report) {
        let Recording { log, starts, .. } = &self.recording;
        let commands = starts.iter().map(|cut| (*cut, "a command starts"));
        for (cut, moment) in commands.chain([(log.len(), "the run ends")]) {
            let log = &log[..cut];
            let made = replay(&self.start, log, &vec![true; cut]).listing();
            for system in self.machine.models() {
                for kept in system.survivors(log) {
                    let found = replay(&self.start, log, &kept).listing();
                    for path in differing(&made, &found).filter(|path| undo::is_in_use(path)) {
                        let what = format!("{path} is not on the disk when {moment}");
                        report.add(Event::Cut, what, &format!("{system}, {}", lost(log, &kept)));
                    }
                }
            }
        }
    }

    /// Makes a system call fail.
    fn fail(&self, point: &Point, error: &str, report: &mut Report) -> Outcome {
        let Some(output) = self.tamper(point, &format!("error={error}"), report)? else {
            return Ok(());
        };
        let (when, found) = (
            format!("{error} in {point}"),
            self.machine.disk()?.listing(),
        );
        let is_optional = |path: &String| {
            let folder = self.case.optional_state;
            folder.is_some_and(|folder| path.starts_with(folder)) && !found.contains_key(path)
        };
        if output.status.success() && differing(&found, &self.promise.after).all(is_optional) {
            return Ok(());
        }
        if self.case.shares_a_write && point.changes == 0 {
            for problem in self.unreported(&output, &found) {
                report.add(Event::Error, problem, &when);
            }
            return Ok(());
        }
        let broken = self.promise.broken(Event::Error, &found);
        for problem in broken.into_iter().chain(self.unreported(&output, &found)) {
            report.add(Event::Error, problem, &when);
        }
        self.finish(Event::Error, &when, report)
    }

    /// What a run has not done, though it says nothing of that.
    fn unreported(&self, output: &Output, found: &Listing) -> Vec<String> {
        let text = said(output);
        // What ccm keeps for the next run may be missing or left over, with a warning.
        // So may dropped things, if the record of sites cannot be read.
        let is_reported = |path: &str| {
            (path.starts_with(STATE) && text.contains("level=WARN"))
                || text.contains("nothing is recorded or retired")
        };
        match output.status.code() {
            Some(0) => differing(found, &self.promise.after)
                .filter(|path| !is_reported(path))
                .map(|path| format!("exit code 0, and {path} is {}", shown(found.get(path))))
                .collect(),
            Some(1 | 4) => Vec::new(),
            _ => vec![format!("{}: {text}", output.status)],
        }
    }

    /// Kills the run as it enters a system call.
    fn kill(&self, point: &Point, report: &mut Report) -> Outcome {
        if self.tamper(point, "signal=KILL", report)?.is_none() {
            return Ok(());
        }
        let when = point.to_string();
        let found = self.machine.disk()?.listing();
        for what in self.promise.broken(Event::Kill, &found) {
            report.add(Event::Kill, what, &when);
        }
        self.finish(Event::Kill, &when, report)
    }

    /// Runs from the start, and has strace tamper with a system call.
    ///
    /// Calls are found by their number, which differs from run to run if ccm waits for other
    /// programs. So it may be a neighbour that is hit, or none: `None`.
    fn tamper(&self, point: &Point, how: &str, report: &mut Report) -> Result<Option<Output>> {
        let Point { name, count, .. } = point;
        let (trace, inject) = (
            format!("--trace={name}"),
            format!("--inject={name}:{how}:when={count}"),
        );
        for _ in 0..ATTEMPTS {
            report.runs += 1;
            self.machine.boot(&self.start, self.case.mount_point)?;
            let (output, trace) = self.machine.trace(&self.line, &[&trace, &inject])?;
            if trace.contains("(INJECTED)") || output.status.signal() == Some(9) {
                return Ok(Some(output));
            }
        }
        report.missed += 1;
        Ok(None)
    }

    /// Runs once more. The disk must come out as after a run that nothing interrupted.
    fn finish(&self, event: Event, when: &str, report: &mut Report) -> Outcome {
        let state = self.state()?;
        let known = self.finished.borrow().get(&state).cloned();
        let problems = match known {
            Some(problems) => problems,
            None => {
                report.runs += 1;
                let problems = run_again(self.machine, &self.line, &self.promise.after)?;
                self.finished.borrow_mut().insert(state, problems.clone());
                problems
            }
        };
        for problem in problems {
            report.add(event, problem, when);
        }
        Ok(())
    }

    fn state(&self) -> Result<State> {
        let disk = without_random_names(self.machine.disk()?.listing());
        Ok((disk, self.machine.volatile()?))
    }
}

/// What is wrong after another run, which must leave the disk `after`.
pub fn run_again(machine: &Machine, line: &str, after: &Listing) -> Result<Vec<String>> {
    let output = machine.run(line)?;
    if !output.status.success() {
        return Ok(vec![format!("the next run fails: {}", said(&output))]);
    }
    let found = machine.disk()?.listing();
    let wrong = |path: &String| {
        let what = match (path.rsplit_once('/'), after.get(path)) {
            // The names of temporary files are random.
            (Some((directory, _)), None) => format!("a file is left in {directory}"),
            _ => format!("{path} is {}", shown(found.get(path))),
        };
        format!("after the next run {what}")
    };
    let mut problems: Vec<String> = differing(&found, after).map(wrong).collect();
    if !machine.temporary().is_empty() {
        problems.push("after the next run something is left in /tmp".to_owned());
    }
    Ok(problems)
}

/// A listing without the random parts of the names of temporary files.
pub fn without_random_names(listing: Listing) -> Vec<(String, Inode)> {
    let name = |path: String| match path.strip_suffix(".ccm") {
        Some(temporary) => temporary
            .trim_end_matches(|c: char| c.is_ascii_hexdigit())
            .to_owned(),
        None => path,
    };
    let listing = listing.into_iter();
    listing.map(|(path, inode)| (name(path), inode)).collect()
}

/// The changes that were made before a power cut and did not reach the disk.
pub fn lost(log: &[Entry], kept: &Kept) -> String {
    let mut made = 0;
    let mut lost = Vec::new();
    for (entry, kept) in log.iter().zip(kept) {
        if let Entry::Change { text, .. } = entry {
            made += 1;
            lost.extend((!kept).then_some(text.as_str()));
        }
    }
    if lost.is_empty() {
        format!("after change {made}")
    } else {
        format!("after change {made} if these are lost: {}", lost.join(", "))
    }
}
