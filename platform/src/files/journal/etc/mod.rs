//! Saves what the commands of a trial change below `/etc`, and in the keys of the login.
//!
//! Before each command, a copy of `/etc` in RAM is updated and the marker [`Etc::Open`] is written
//! to the journal. After the command, the old version of each changed path is written, followed by
//! a closing marker. If the run dies in between, the undo completes this by calling [`finish`].

mod copy;
pub(super) mod in_use;

use std::cell::{Cell, RefCell};
use std::fs::{self, File};
use std::io::{self, Seek, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::time::Duration;

use ccm_core::engine::undo::{Etc, LeftOut, account_entry, key_paths};
use ccm_core::engine::undo::{Handles, Options};
use ccm_core::host::{Files, Journal, Output};
use ccm_core::span::Source;
use ccm_core::value::{Map, NameSet, Value, json};
use ccm_core::{Error, Result};
use nix::unistd::geteuid;

use self::copy::{Difference, EtcCopy};
use self::in_use::InUse;
use super::checked::Checked;
use super::format::{self, Record};
use super::{Contents, Run, Writer, owners};
use crate::files::remove;
use crate::open::split;
use crate::os::errno::io_fault;
use crate::os::wide::fstat;
use crate::{Linux, login, watcher};

/// The state with which a [`Writer`] tracks changes made by commands.
#[derive(Default)]
pub(super) struct Commands {
    /// Whether the current step runs manifest commands in a trial, so their changes must be saved.
    pub(super) are_watched: Cell<bool>,
    /// Whether the current command stays after an undo.
    pub(super) stays: Cell<bool>,
    copy: RefCell<Option<EtcCopy>>,
    /// Whether a command has started whose changes are not yet saved in the journal.
    is_open: Cell<bool>,
}

/// Journal records. A record that saves a file completely is paired with the file's path.
pub(super) type Records = Vec<(Option<String>, Record)>;

impl Linux {
    /// Makes the copy of `/etc` before the first change of a trial with commands.
    ///
    /// # Errors
    /// When the copy cannot be written.
    pub fn copy_etc(&self) -> Result<()> {
        let writer = self.journal.as_ref().filter(|_| geteuid().is_root());
        writer.map_or(Ok(()), |writer| writer.update_copy())
    }

    /// Calls `run`. For a command of a trial, also saves what it changes.
    pub(crate) fn saving_etc(
        &mut self,
        run: &dyn Fn(&mut Self) -> Result<Output>,
    ) -> Result<Output> {
        let writer = self.journal.clone();
        let Some(writer) = writer.filter(|it| it.commands.are_watched.get()) else {
            return run(self);
        };
        writer.update_copy()?;
        writer.store(vec![plain(&Etc::Open.to_entry())])?;
        writer.commands.is_open.set(true);
        let output = run(self);
        let has_failed = !output.as_ref().is_ok_and(|it| it.code == 0);
        if let Some(copy) = &mut *writer.commands.copy.borrow_mut() {
            let stored = writer.store(records(
                changes(copy, writer.commands.stays.get())?,
                has_failed,
            ));
            stored.map_err(|error| error.doing("saving what the command has changed in /etc"))?;
        }
        writer.commands.is_open.set(false);
        output
    }
}

impl Writer {
    fn first_copy(&self) -> Result<EtcCopy> {
        let host = Linux::new();
        let keys = key_paths(&login::users(&host), &host);
        self.announce(Etc::keys(&keys));
        new_copy(&keys)
    }

    fn update_copy(&self) -> Result<()> {
        if self.commands.is_open.get() {
            return Err(Error::invalid(
                "the changes of the previous command are not saved yet",
            ));
        }
        let limit = self.limits.size.max(LARGEST);
        let copy = self.commands.copy.take();
        let mut copy = copy.map_or_else(|| self.first_copy(), Ok)?;
        copy.update(room().min(limit))
            .map_err(fault)
            .inspect_err(|_| forget())?;
        self.commands.copy.replace(Some(copy));
        Ok(())
    }
}

/// Saves the changes of a run's last command, if the run could not save them itself. The machine
/// must not have rebooted since. A copy older than `max_age` is rejected, because other programs
/// may have made too many of the changes.
///
/// # Errors
/// When the copy is missing or too old, or the files can be neither saved nor restored.
pub fn finish(run: Run, contents: &Contents, max_age: Duration) -> Result<()> {
    let file = File::open(path()).map_err(fault)?;
    let status = fstat(&file).map_err(|errno| fault(errno.into()))?;
    if status.age().unwrap_or_default() > max_age {
        return Err(Error::invalid("the copy of /etc is out of date"));
    }
    let journaled = contents.changes();
    let stays = journaled
        .all
        .last()
        .is_some_and(|change| change.irreversible.is_some());
    let mut copy = EtcCopy::open(file, journaled.keys()).map_err(fault)?;
    let is_saved = |path: &str| {
        let first = contents.first(path);
        first.is_some_and(|it| !matches!(it.kind, "attributes" | owners::KIND))
    };
    let mut records = records(changes(&mut copy, stays)?, true);
    records.retain(|(path, _)| !path.as_deref().is_some_and(is_saved));
    let size = records.iter().map(|(_, it)| it.size()).sum::<u64>();
    // The undo needs as much free space as the journal does. If there is too little, the files are
    // restored straight from the copy.
    let has_room = Linux::new().free(&super::directory()?)? / 4 > size;
    let mut journal = File::options()
        .append(true)
        .open(run.path()?)
        .map_err(fault)?;
    journal.set_len(contents.end()).map_err(fault)?;
    if has_room && write(records, &mut journal).is_ok() {
        return journal.sync_data().map_err(fault);
    }
    journal.set_len(contents.end()).map_err(fault)?;
    for entry in restore(&mut copy, stays)? {
        run.note(&entry)?;
    }
    run.note(&Etc::Changed.to_entry())
}

/// Calls `repeat`, and reverts what it changes below `/etc` and in the files `keys`.
///
/// # Errors
/// When no copy can be made, in which case `repeat` is not called, or a file is not restored.
pub fn preserving(keys: &[String], repeat: &mut dyn FnMut()) -> Result<()> {
    let copy = new_copy(keys);
    // Unlink the copy at once. If this process dies, the journal still has the old files.
    forget();
    let mut copy = copy?;
    copy.update(room()).map_err(fault)?;
    repeat();
    restore(&mut copy, false).map(drop)
}

/// Removes the copy.
pub fn forget() {
    // Ignore errors: most runs have no copy to remove.
    let _ = fs::remove_file(path());
}

/// Flushes what commands have written. The undo would not flush a file that is already correct,
/// since it does not write it.
pub fn flush() {
    if let Ok(etc) = File::open("/etc") {
        // If this fails, the kernel flushes a few seconds later anyway.
        let _ = nix::unistd::syncfs(&etc);
    }
}

/// Whether a path is a backup such as `/etc/shadow-`, which every account tool rewrites. An account
/// that others add later must not block an undo.
pub(super) fn is_account_backup(path: &str) -> bool {
    let original = path.strip_suffix('-');
    original.is_some_and(|it| account_entry(it, b"", b"").is_some())
}

/// Makes `/etc` equal to the copy, by way of a journal in RAM. Returns [`Changed::left_out`].
fn restore(copy: &mut EtcCopy, stays: bool) -> Result<Vec<Value>> {
    let (name, mut change) = (path() + "-journal", Map::new());
    change.insert("resource", "/etc");
    let mut changed = changes(copy, stays)?;
    let left_out = std::mem::take(&mut changed.left_out);
    let records = records(changed, false);
    let journal = create(&name).and_then(|mut file| {
        fs::remove_file(&name)?;
        file.write_all(&format::to_bytes([change.into()].into_iter()))?;
        write(records, &mut file)?;
        file.rewind().map(|()| file)
    });
    let contents = Contents::read(journal.map_err(fault)?, &name, Checked::default())?;
    let mut files = Linux::new();
    let mut restore = |at| contents.restore(at, false, &mut files).map(drop);
    let machine = &mut Handles(&mut Linux::new(), &mut restore);
    let errors = contents.changes().undo(Options::default(), machine).errors;
    errors.into_iter().next().map_or(Ok(left_out), Err)
}

/// What has changed during a command.
#[derive(Default)]
struct Changed {
    /// What an undo restores.
    differences: Vec<Difference>,
    /// The journal entries that name the files which it cannot restore.
    left_out: Vec<Value>,
}

/// Compares the machine with the copy. If the command `stays`, only what a login needs counts.
fn changes(copy: &mut EtcCopy, stays: bool) -> Result<Changed> {
    let (mut changed, in_use) = (Changed::default(), InUse::default());
    // The paths and sizes of the large files that have changed. They come before all new files.
    let mut large = NameSet::default();
    for found in copy.differences().map_err(fault)? {
        if stays && !found.is_for_login {
            continue;
        }
        let path = found.path.to_string_lossy();
        // A large file that was moved or compressed has no other copy than the new file.
        let stem = path.rsplit_once('.').map(|(stem, _)| stem);
        let is_large = |key: Option<&str>| key.is_some_and(|key| large.contains(key));
        let is_moved = is_large(stem) || is_large(copy::left_out_size(&found.new));
        let reason = if !found.is_for_login && in_use.has(&path) {
            LeftOut::InUse
        } else if let Some(size) = copy::left_out_size(&found.old) {
            large.add(size);
            large.add(&path);
            LeftOut::Large
        } else if found.old.is_empty() && is_moved {
            LeftOut::Large
        } else {
            changed.differences.push(found);
            continue;
        };
        changed.left_out.push(reason.to_entry(&path));
    }
    Ok(changed)
}

/// Builds records for the old versions of all changed paths, followed by the end-of-command marker.
fn records(changed: Changed, has_failed: bool) -> Records {
    let Changed {
        differences,
        left_out,
    } = changed;
    let mark = match (differences.is_empty(), has_failed) {
        (false, _) => Etc::Changed,
        (true, true) => Etc::Failed,
        (true, false) => Etc::Same,
    };
    // An undo goes backwards. It must empty a new directory before removing it, and recreate an old
    // directory before its files.
    let old = differences.iter().rev().filter(|it| !it.old.is_empty());
    let new = differences.iter().filter(|it| it.old.is_empty());
    let (mut records, mut accounts) = (Records::new(), Vec::new());
    for difference in old.chain(new) {
        let path = difference.path.to_string_lossy();
        if add(difference, &mut records, &mut accounts).is_none() {
            records.push(plain(&Etc::lost(&path)));
        }
        let old = copy::content(&difference.old, "file");
        let keeps_content = old.is_some() && old == copy::content(&difference.new, "file");
        records.extend(Etc::written(&path, keeps_content).as_ref().map(plain));
    }
    records.extend(accounts.iter().map(|(_, entry)| plain(entry)));
    records.extend(left_out.iter().map(plain));
    records.push(plain(&mark.to_entry()));
    records
}

/// Adds the old version of a changed path to `to`. The changed lines of an account file go to
/// `accounts` instead. Returns `None` if a journal cannot store the version.
fn add(found: &Difference, to: &mut Records, accounts: &mut Vec<(usize, Value)>) -> Option<()> {
    let Difference { path, old, new, .. } = found;
    let (path, mut entry) = (path.to_str()?, Map::new());
    entry.insert("kind", "missing");
    if !old.is_empty() {
        let line = String::from_utf8_lossy(copy::split(old)?.0).into_owned();
        entry = json::read(&Source::internal(line)).ok()?.as_map()?.clone();
    }
    entry.insert("path", path);
    entry.insert("mount", remove::mount_point_of(split(path).0));
    let content = copy::content(old, "file");
    if let Some((before, after)) = content.zip(copy::content(new, "file"))
        && let Some(lines) = account_entry(path, before, after)
    {
        accounts.insert(accounts.partition_point(|it| it.0 < lines.0), lines);
        if copy::split(old)?.0 != copy::split(new)?.0 {
            entry.insert("kind", "attributes");
            to.push(plain(&entry.into()));
        }
        return Some(());
    }
    let content = content.or(copy::content(old, "symlink"));
    let record = Record::with_bytes(&entry.into(), content.unwrap_or_default().to_vec());
    to.push((Some(path.into()), record));
    Some(())
}

fn plain(entry: &Value) -> (Option<String>, Record) {
    (None, Record::of(entry))
}

fn write(records: Records, to: &mut File) -> io::Result<()> {
    for (_, record) in records {
        record.write(to)?;
    }
    Ok(())
}

fn new_copy(keys: &[String]) -> Result<EtcCopy> {
    let path = path();
    // Without a run directory, the copy may be the first file of the state.
    if !std::path::Path::new(split(&path).0).exists() {
        Linux::new().write_state(&path, b"")?;
    }
    let file = create(&path).map_err(|error| io_fault("write", &*path, &error))?;
    EtcCopy::open(file, keys).map_err(fault)
}

/// How many bytes the copy may grow by: half of the free space.
fn room() -> u64 {
    let free = Linux::new().free(split(&path()).0);
    free.unwrap_or(u64::MAX) / 2
}

/// Creates a private file, replacing any file that a killed run has left.
fn create(path: &str) -> io::Result<File> {
    let _ = fs::remove_file(path);
    let mut options = File::options();
    options.read(true).append(true).create_new(true);
    options.mode(0o600).open(path)
}

fn path() -> String {
    watcher::directory().unwrap_or_default() + "/ccm-trial-etc"
}

#[allow(clippy::needless_pass_by_value, reason = "for `map_err`")]
fn fault(error: io::Error) -> Error {
    Error::invalid(format!(
        "/etc cannot be backed up before the command runs: {error}"
    ))
}

/// The maximum size of a new copy in bytes, unless the size limit of the journals is higher.
const LARGEST: u64 = 64 << 20;
