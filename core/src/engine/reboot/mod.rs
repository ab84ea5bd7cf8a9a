//! Stops a run at a command with `reboots: true`, until the machine has booted.
//!
//! The engine does not run the command. The caller takes a [`Reboot`] from the session, finishes
//! its own work, and then calls [`Reboot::start`]. The next run begins at the top.
//!
//! `turn` decides about one resource, and `record` stores the waits and counts. A record takes
//! over the refresh of its resource, so that any boot settles it.
//!
//! A resource is stored by its *position*: the roles that lead to it, and its number among the
//! reboots of its manifest. So correcting its command loses no reboot, and facts in its name or in
//! the data of a role cannot hide a loop.

mod record;
mod turn;

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

pub(super) use self::record::PREFIX;
pub use self::record::cancel;
use self::record::{Entry, Record, Wait};
pub(super) use self::turn::{Ending, Turn, stops_after};
use super::{Note, Run, Session, Stage};
use crate::error::{Error, Result};
use crate::host::{Host, Stop};
use crate::resource::RebootCommand;
use crate::resource::system::boot;
pub use crate::resource::system::boot::boot_id;
use crate::value::{NameMap, NameSet};
use crate::{need, parts};

/// What the engine needs to know of a caller that can reboot.
#[derive(Debug, Default)]
pub struct Options {
    /// With `--host`: the [`Reboot::id`] of each reboot of this call so far. The list replaces the
    /// stored counts.
    pub of_call: Option<Vec<String>>,
    /// The revision that an agent applies.
    pub revision: Option<String>,
    /// Returns whether a boot empties the state directory.
    pub is_state_lost: Option<fn() -> bool>,
}

/// The reboot at which a run has stopped.
#[derive(Debug)]
pub struct Reboot {
    /// The resource, as messages name it.
    pub title: String,
    /// Identifies the resource in another run of the same files.
    pub id: String,
    /// Whether the command has succeeded in an earlier run.
    pub was_started: bool,
    /// `None` if the command is not to be repeated, or `control` skips it now.
    command: Option<RebootCommand>,
    marker: Option<String>,
}

impl Reboot {
    /// Whether [`Reboot::start`] has anything to do.
    #[must_use]
    pub fn has_command(&self) -> bool {
        self.command.is_some()
    }

    /// Runs the command.
    ///
    /// # Errors
    /// When the command fails, unless the shutdown has ended it.
    pub fn start(&self, host: &mut dyn Host) -> Result<()> {
        let Some(command) = &self.command else {
            return Ok(());
        };
        let boot = boot_id(host);
        if let Err(error) = command.run(host) {
            // The shutdown's TERM may reach the command before this process.
            host.sleep(Duration::from_secs(1));
            let is_shutdown = host.stop_requested() == Some(Stop::Terminate);
            return if is_shutdown { Ok(()) } else { Err(error) };
        }
        if let Some(marker) = &self.marker {
            // Ignore an error: the machine is going down, and at worst the command is repeated.
            let _ = host.write_state(marker, marker_text(&boot).as_bytes());
        }
        Ok(())
    }
}

/// The reboots of the current run.
#[derive(Debug, Default)]
pub(super) struct Reboots {
    record: Record,
    /// Whether this is the manifest's first run since a boot that the record knows of.
    is_first_of_boot: bool,
    /// The positions of the reboots whose wait that boot has ended.
    ended: NameSet,
    /// The positions of the reboots and unread roles that the run has gone past, and whether it
    /// had no failure until then.
    passed: NameMap<bool>,
    /// Whether no further resource may run.
    pub(super) has_stopped: bool,
    due: Option<Reboot>,
}

impl Session {
    /// Promises that the caller handles [`Session::take_reboot`]. Otherwise a due reboot fails.
    pub fn allow_reboots(&mut self, options: Options) {
        self.reboot_options = Some(options);
    }

    /// Whether the run has stopped for a reboot.
    #[must_use]
    pub fn has_reboot(&self) -> bool {
        self.reboots.due.is_some()
    }

    /// The reboot at which the run has stopped. It must not start if the run has failed since.
    pub fn take_reboot(&mut self) -> Option<Reboot> {
        need!("reboots", None);
        self.reboots.due.take()
    }
}

/// Loads the record of the outermost manifest. Call it after loading the pending refreshes.
pub(super) fn begin(run: &Run, stage: &mut Stage<'_>) {
    if const { !parts::has("reboots") } {
        return;
    }
    if stage.session.pending.has_reboots() && !stage.host.is_in_chroot() {
        warn(load(run, stage), stage);
    }
}

/// Reads the record, and ends the waits that a boot has settled.
fn load(run: &Run, stage: &mut Stage<'_>) -> Result<()> {
    let (session, host) = (&mut *stage.session, &*stage.host);
    let mut record = Record::read(&record_path(run, session)?, host)?;
    let boot = boot_id(host);
    let has_booted = !record.entries.is_empty() && !boot.is_empty() && boot != record.boot;
    let is_no_loop = revision(session).is_some_and(|new| *new != record.revision)
        || (has_booted && boot::uptime(host)? >= Some(LONG_UPTIME));
    for (position, entry) in record.entries.iter() {
        if has_booted && entry.wait != Wait::No {
            session.reboots.ended.add(position);
        }
    }
    for entry in record.entries.values_mut() {
        if has_booted {
            entry.end_wait();
        }
        if is_no_loop {
            entry.count = 0;
        }
    }
    session.reboots.record = record;
    if run.mode.changes() {
        save(run, stage)?;
    }
    stage.session.reboots.is_first_of_boot = has_booted;
    Ok(())
}

/// Ends a run that has not stopped for a reboot.
pub(super) fn end(run: &Run, stage: &mut Stage<'_>) {
    if const { !parts::has("reboots") } {
        return;
    }
    if !stage.session.pending.has_reboots() || stage.session.selection.leaves_out() {
        return;
    }
    reset_counts(run, stage);
    // The wait may be this manifest's own, under an earlier path or position.
    if let (Some(directory), _) = stage.session.pending.directories()
        && stage.session.reboot_options.is_some()
        && !stage.host.is_in_chroot()
        && record::has_any_wait(directory, &*stage.host)
    {
        let text = "the machine still needs a reboot, for a skipped resource or another manifest";
        stage.observer.note(&Note::Fault(&Error::invalid(text)));
    }
}

/// Resets the counts after a whole run that has needed no reboot.
fn reset_counts(run: &Run, stage: &mut Stage<'_>) {
    let has_failed = has_failed(stage.session);
    let Reboots { record, passed, .. } = &mut stage.session.reboots;
    if record.entries.is_empty() {
        return;
    }
    for position in record.entries.clone().keys() {
        let entry = record.entries.or_default(position);
        match passed
            .iter()
            .find(|(start, _)| position.starts_with(&***start))
        {
            Some((_, true)) if entry.wait == Wait::No => entry.count = 0,
            None if !has_failed => {
                if entry.wait != Wait::No {
                    let text = "a reboot was due, but its resource was moved or removed: reboot \
                                the machine if it still needs that";
                    stage.observer.note(&Note::Fault(&Error::invalid(text)));
                }
                *entry = Entry::default();
            }
            Some(_) | None => {}
        }
    }
    warn(save(run, stage), stage);
}

fn save(run: &Run, stage: &mut Stage<'_>) -> Result<()> {
    let (session, boot) = (&mut *stage.session, boot_id(&*stage.host));
    if boot.is_empty() {
        return Err(Error::invalid(NO_BOOT_ID));
    }
    session.reboots.record.boot = boot;
    if let Some(revision) = revision(session).cloned() {
        session.reboots.record.revision = revision;
    }
    let path = record_path(run, session)?;
    session.reboots.record.write(&path, &mut *stage.host)
}

fn warn(result: Result<()>, stage: &mut Stage<'_>) {
    if let Err(error) = result {
        let error = error.doing("the record of reboots");
        stage.observer.note(&Note::Fault(&error));
    }
}

fn has_failed(session: &Session) -> bool {
    !session.summary().is_applied()
}

fn revision(session: &Session) -> Option<&String> {
    session.reboot_options.as_ref()?.revision.as_ref()
}

fn record_path(run: &Run, session: &Session) -> Result<String> {
    let (directory, _) = session.pending.directories();
    let found = directory.zip(run.chain.first());
    let (directory, manifest) =
        found.ok_or_else(|| Error::invalid("there is no state directory"))?;
    Ok(record::path(directory, manifest))
}

/// The file which says that the command has succeeded. It is written during the shutdown, so it is
/// in RAM if possible.
fn marker_path(run: &Run, session: &Session) -> Option<String> {
    let (directory, spare) = session.pending.directories();
    Some(record::path(spare.or(directory)?, run.chain.first()?) + "-started")
}

/// A marker is JSON, since earlier releases parse each file of its directory.
fn marker_text(boot: &str) -> String {
    ["\"", boot, "\""].concat()
}

/// A machine that was up for this many seconds before its first run is not in a reboot loop.
const LONG_UPTIME: u64 = 2 * 3600;
const NO_BOOT_ID: &str = "ccm needs /proc/sys/kernel/random/boot_id to notice a boot";
