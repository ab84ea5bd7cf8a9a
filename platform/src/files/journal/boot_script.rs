//! A shell script that restores the files of a trial at boot, in place of a [`boot_copy`] of ccm.
//!
//! The script is fixed, and has the path of the copy. So the boot hook is the same for both, and
//! one rename replaces the script if a change turns out to need ccm. Its directory has:
//!
//! | file | content |
//! |---|---|
//! | `trial` | the number of the run, what identifies its boot, and the mount point of the state |
//! | a number | a *task*: a line that describes a record of the journal, then the path and a `/` |
//! | `left` | a size that no file exceeds, then the SHA-256 of each file, at the end of the run. The script backs up any other content |
//! | `unused` | nothing. The script removes it before its first task |
//! | `first` | nothing. The script removes it once it has tried all tasks |
//!
//! The script acts only while the journal is open, and reads the old content from there. It removes
//! each task that is done, which also works on a full flash. So neither a later boot nor the ccm
//! that closes the journal restores a path twice.

use std::cell::{Cell, RefCell};
use std::path::Path;

use ccm_core::engine::undo::{Stored, needs_ccm_at_boot};
use ccm_core::host::{Attributes, Content, Files};
use ccm_core::text::{self, path};
use ccm_core::value::Value;
use ccm_core::{Error, Result};

use super::format::{Fingerprint, Record};
use super::runs::Run;
use super::seal::{Seal, UNREAD};
use crate::files::remove;
use crate::remote::boot_copy::{self, in_folder};
use crate::state::place::{is_lost_at_boot, nearest_existing};
use crate::watcher::{self, Progress};
use crate::writable::remount;
use crate::{Linux, process, trusted};

/// Gets the reason why a reboot would not undo a change, and decides whether the change is made.
type Judge = dyn Fn(Error) -> Result<()>;

thread_local! {
    /// Set while the current trial relies on the script.
    static JUDGE: RefCell<Option<Box<Judge>>> = const { RefCell::new(None) };
    /// Whether the trial goes on although the copy has failed. It is not tried again.
    static IS_ACCEPTED: Cell<bool> = const { Cell::new(false) };
}

/// Whether the script can run on this machine.
#[must_use]
pub fn can_run() -> bool {
    let has = |name| PATH.iter().any(|it| Path::new(it).join(name).exists());
    remount::allowed().is_empty() && PROGRAMS.split(' ').all(has)
}

/// Whether the script is on the root file system, and so can run before anything is mounted.
#[must_use]
pub fn is_on_root() -> bool {
    own_mount() == "/"
}

/// Writes the script for the trial `number`, which began in the boot with the id `boot`.
///
/// # Errors
/// When a file cannot be written, or the script could not be run.
pub fn write(number: u64, boot: &str, judge: Box<Judge>) -> Result<()> {
    boot_copy::replace(&mut include_str!("boot_script.sh").as_bytes())?;
    put("unused", "")?;
    put("first", "")?;
    let (marker, mount) = (watcher::report_path()?, own_mount());
    put(TRIAL, &format!("{number} {boot} {marker} {mount}\n"))?;
    JUDGE.set(Some(judge));
    Ok(())
}

/// Stores the digest of each file at the end of the run, so that the script can detect later edits.
pub(super) fn note_left(contents: &super::Contents, seal: &Seal) {
    if JUDGE.with_borrow(Option::is_none) {
        return;
    }
    let (mut digests, machine) = (String::new(), Linux::new());
    let mut largest = LARGEST_JOURNAL;
    for at in 0..contents.count() {
        if let Some(saved) = contents.saved(at)
            && !matches!(saved.kind, "attributes" | "kernel" | "trigger")
            && let Some(length) = seal.length(at).filter(|length| *length != UNREAD)
            && let Ok(digest) = machine.digest(saved.path)
        {
            largest = largest.max(length);
            digests += &(digest + "  -\n");
        }
    }
    // Without the list, as on a full flash, the script goes by the times of the files.
    let _ = put("left", &format!("{largest}\n{digests}"));
}

/// Removes the script's directory.
pub(crate) fn remove() {
    JUDGE.take();
    IS_ACCEPTED.set(false);
    let (folder, mut machine) = (in_folder(""), Linux::new());
    // Remove `trial` first, or the missing tasks would count as done. If this fails, the next run
    // tries again.
    if Path::new(&folder).exists() && machine.remove(&in_folder(TRIAL)).is_ok() {
        let _ = machine.remove_directory(folder.trim_end_matches('/'), true);
    }
}

/// Whether the script has begun to restore the files of an open run.
#[must_use]
pub fn has_run(run: Run) -> bool {
    let is_its = |line: String| line.starts_with(&format!("{} ", run.number));
    run.state.is_open()
        && !has("unused")
        && std::fs::read_to_string(in_folder(TRIAL)).is_ok_and(is_its)
}

/// Whether the script has left nothing to undo: the services have started with the old files.
#[must_use]
pub fn has_finished(run: Run) -> bool {
    let is_task = |name: &String| name.parse::<u64>().is_ok();
    let names = || Linux::new().list(&in_folder(""));
    has_run(run) && names().is_ok_and(|names| !names.iter().any(is_task))
}

/// The directory in which the script has kept files that were edited after the run, if there is one.
#[must_use]
pub fn backups(run: Run) -> Option<String> {
    let path = format!("{}/displaced-{}", trusted::state()?, run.number);
    Path::new(&path).exists().then_some(path)
}

/// Whether the record whose content begins at `start` still has a task.
pub(super) fn is_due(start: u64) -> bool {
    has(&task_name(start))
}

/// What the script must do for a record of the journal.
pub(super) struct Task {
    fields: String,
    path: String,
    start: u64,
}

impl Task {
    /// The task for a record that is about to be written at `offset`, if it needs one. If the
    /// script cannot undo the change, a copy of ccm replaces the script.
    pub(super) fn plan(
        record: &Record,
        offset: u64,
        progress: &mut Progress,
    ) -> Result<Option<Self>> {
        if JUDGE.with_borrow(Option::is_none) {
            return Ok(None);
        }
        let entry = record.entry()?;
        let entry = Stored::new(&entry);
        let Some(kind) = kind_of(entry) else {
            return Ok(None);
        };
        let fits = offset.saturating_add(record.size()) <= LARGEST_JOURNAL;
        let kind = if fits { kind } else { OTHER };
        if kind == OTHER && !IS_ACCEPTED.get() {
            let Err(error) = progress.without_timer(&mut boot_copy::write) else {
                return Ok(None);
            };
            let error = error.doing("a reboot would not undo the trial");
            JUDGE.with_borrow(|judge| judge.as_ref().map_or(Ok(()), |judge| judge(error)))?;
            IS_ACCEPTED.set(true);
        }
        let [uid, gid, mode] = ["uid", "gid", "mode"].map(|key| entry.number(key).unwrap_or(0));
        let ((size, start), length) = (record.layout(offset), record.length);
        Ok(Some(Self {
            // With fewer than five digits, GNU's chmod keeps the set-group-ID bit of a directory.
            fields: format!("{kind} {uid}:{gid} {mode:05o} {size} {start} {length}"),
            path: entry.text("path").unwrap_or_default().into(),
            start,
        }))
    }

    /// Stores the task. Call it once its record is on the disk.
    pub(super) fn store(&self, digest: &Fingerprint) -> Result<()> {
        let task = format!("{} {}\n{}/", self.fields, text::hex(digest), self.path);
        put(&task_name(self.start), &task)
    }
}

/// The kind of task for an entry; `None` if a reboot leaves nothing to do.
fn kind_of(entry: Stored<'_>) -> Option<&str> {
    if needs_ccm_at_boot(entry) {
        return Some(OTHER);
    }
    let (path, kind) = (entry.text("path")?, entry.text("kind")?);
    let (mount, parent) = (entry.text("mount")?, path::parent(path));
    if matches!(kind, "kernel" | "trigger") {
        // Only OpenWrt is sure to set the host name after the hook.
        return (path == process::HOST_NAME && !Path::new("/sbin/procd").exists()).then_some(OTHER);
    }
    if mount != "/" && mount != own_mount() {
        return (is_lost_at_boot(mount) != Some(true)).then_some(OTHER);
    }
    let extended = entry.get("extended").and_then(Value::as_map);
    let is_plain = ["missing", "attributes", "directory", "file", "symlink"].contains(&kind)
        && extended.is_none_or(|all| all.is_empty())
        && path != "/"
        && !matches!(remove::is_mount_point(path), Ok(true));
    let is_program =
        PATH.contains(&&*parent) && PROGRAMS.split(' ').any(|it| it == path::name(path));
    Some(if is_plain && !is_program { kind } else { OTHER })
}

/// The names have one length and count down, so the shell lists the latest record first.
fn task_name(start: u64) -> String {
    (u64::MAX - start).to_string()
}

fn own_mount() -> String {
    let real = trusted::state().and_then(|state| nearest_existing(&state));
    remove::mount_point_of(&real.unwrap_or_default().to_string_lossy())
}

fn has(name: &str) -> bool {
    Path::new(&in_folder(name)).exists()
}

fn put(name: &str, text: &str) -> Result<()> {
    let (content, private) = (Content::Bytes(text.as_bytes()), Attributes::of_mode(0o600));
    Linux::new()
        .write(&in_folder(name), content, &private)
        .map(drop)
}

/// The script needs as much memory as the part of the journal that it reads or skips.
const LARGEST_JOURNAL: u64 = 16 << 20;
const TRIAL: &str = "trial";
/// The kind of a task that only ccm can do.
const OTHER: &str = "other";
/// The programs that the script runs, and where it looks for them.
const PROGRAMS: &str = "sh cat chmod chown cp dd grep ln mkdir mount mv rm rmdir sha256sum sync";
const PATH: [&str; 4] = ["/bin", "/usr/bin", "/sbin", "/usr/sbin"];
