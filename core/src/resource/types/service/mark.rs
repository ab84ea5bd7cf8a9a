//! Tracks whether a one-shot job has run since boot, for init systems that do not track this.
//! Also keeps the record of a daemon's process, for `process`.

use alloc::format;
use alloc::string::String;

use super::action::Verb;
use super::init::{Answer, Report};
use super::script::Script;
use super::unit::{Unit, text_of};
use crate::error::Result;
use crate::host::{Attributes, Content, Host};

/// The directory with a marker file for each job. Not every system has `/run`.
const MARKS: &str = "/var/run/ccm-jobs";
pub(super) const HAS_RUN: Report = Report::new("has run", Answer::Yes);
const STOPPED: Report = Report::new("not started", Answer::No);
/// The state of a disabled job without a marker file: somebody may have started it by hand.
const UNTRACKED: Report = Report::new("not tracked", Answer::Partly);
const ALL: [Report; 4] = [HAS_RUN, STOPPED, UNTRACKED, Report::UNPROVEN];

/// The state of a script that leaves no process running. Without a marker file, an enabled script
/// is assumed to have run at boot.
pub(super) fn state(unit: &Unit, script: &Script, host: &dyn Host) -> Result<Report> {
    Ok(match read(unit, host)? {
        Some(report) => report,
        None if unit.boots(host)?.answer != Answer::No => HAS_RUN,
        None if script.has("stop {") => UNTRACKED,
        None => STOPPED,
    })
}

pub(super) fn has_run(unit: &Unit, host: &dyn Host) -> Result<bool> {
    Ok(read(unit, host)? == Some(HAS_RUN))
}

/// Whether ccm has treated `unit` as a job in this boot.
pub(super) fn exists(unit: &Unit, host: &dyn Host) -> Result<bool> {
    Ok(read(unit, host)?.is_some())
}

/// Records that a job was started or stopped.
pub(super) fn set(unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<()> {
    write(
        unit,
        if verb == Verb::Stop { STOPPED } else { HAS_RUN },
        host,
    )
}

/// Records that a refresh has left no process. The script may be a job, or its daemon may have died.
pub(super) fn set_unproven(unit: &Unit, host: &mut dyn Host) -> Result<()> {
    write(unit, Report::UNPROVEN, host)
}

/// Whether a script that might have been a job has a process now.
pub(super) fn is_disproved(unit: &Unit, host: &dyn Host) -> Result<bool> {
    Ok(read(unit, host)? == Some(Report::UNPROVEN) && unit.runs(host)?.answer == Answer::Yes)
}

/// Saves a job's state before it is enabled or disabled, because afterwards its links no longer
/// show whether it ran at boot.
pub(super) fn keep(unit: &Unit, host: &mut dyn Host) -> Result<()> {
    match unit.runs(host)? {
        report if ALL.contains(&report) && report != Report::UNPROVEN => write(unit, report, host),
        _ => Ok(()),
    }
}

fn read(unit: &Unit, host: &dyn Host) -> Result<Option<Report>> {
    let word = text_of(&path(unit), host)?;
    Ok(ALL.into_iter().find(|report| report.word == word))
}

fn write(unit: &Unit, report: Report, host: &mut dyn Host) -> Result<()> {
    write_file(&path(unit), report.word, host)
}

/// The record of the process of `unit`; empty if there is none.
pub(super) fn process(unit: &Unit, host: &dyn Host) -> Result<String> {
    text_of(&process_path(unit), host)
}

pub(super) fn set_process(unit: &Unit, record: &str, host: &mut dyn Host) -> Result<()> {
    write_file(&process_path(unit), record, host)
}

fn write_file(path: &str, text: &str, host: &mut dyn Host) -> Result<()> {
    host.make_directories(MARKS, &Attributes::of_mode(0o755))?;
    let text = Content::Bytes(text.as_bytes());
    host.write(path, text, &Attributes::of_mode(0o644))
        .map(drop)
}

/// No service's name starts with a dot.
fn process_path(unit: &Unit) -> String {
    format!("{MARKS}/.{}", unit.name)
}

fn path(unit: &Unit) -> String {
    format!("{MARKS}/{}", unit.name)
}
