//! The directory of journals, and the state of each.

use std::fs::{self, File, OpenOptions};
use std::io::ErrorKind;
use std::os::fd::AsFd;

use ccm_core::host::Files;
use ccm_core::value::Value;
use ccm_core::{Error, Result};
use rustix::fs::{FlockOperation, flock};

use super::boot_script;
use super::checked::Checked;
use super::contents::Contents;
use super::format::{self, Record, Records};
use super::reserve;
use super::seal::Seal;
use crate::files::target::Target;
use crate::files::{remove, temporary};
use crate::open::{Found, Links, open_directory};
use crate::os::errno::io_fault;
use crate::{Linux, trusted};

/// The state of a run. States only advance, in the order listed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// The run is in progress, or was killed.
    Running,
    /// The run has ended, and waits for its confirmation.
    Trial,
    /// The changes stay, until the user undoes them.
    Kept,
    /// An undo was decided, and is not finished.
    Undoing,
    /// The changes were rolled back.
    Undone,
}

impl State {
    const ALL: [Self; 5] = [
        Self::Running,
        Self::Trial,
        Self::Kept,
        Self::Undoing,
        Self::Undone,
    ];

    /// The file extension of a journal in this state.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Trial => "trial",
            Self::Kept => "kept",
            Self::Undoing => "undoing",
            Self::Undone => "undone",
        }
    }

    /// Whether the run must still be kept or undone before the next run begins.
    #[must_use]
    pub fn is_open(self) -> bool {
        matches!(self, Self::Running | Self::Trial | Self::Undoing)
    }
}

/// The journal of a run, with the state that it had when it was found.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Run {
    /// Runs are numbered from 1.
    pub number: u64,
    /// The run's state.
    pub state: State,
}

/// The lock of a journal. The run holds it, and later whoever undoes the run.
pub struct Claim(#[allow(dead_code, reason = "closing it releases the lock")] File);

/// The directory of the journals.
pub(crate) fn directory() -> Result<String> {
    let missing = || Error::invalid("no state directory: neither HOME nor XDG_STATE_HOME is set");
    Ok(trusted::state().ok_or_else(missing)? + "/journal")
}

/// Removes the temporary files that a killed run or a power cut has left in a directory.
pub fn remove_leftovers(directory: &str) {
    if let Ok(directory) = open_directory(directory) {
        // If files stay or come back, the next write in this directory removes them.
        let _ = remove::leftovers(&directory);
        let _ = nix::unistd::fsync(&directory);
    }
}

impl Run {
    /// All runs, the oldest first.
    ///
    /// # Errors
    /// When the directory exists and cannot be read.
    pub fn all() -> Result<Vec<Self>> {
        Self::list(false)
    }

    /// As [`Run::all`], and removes the temporary files of interrupted runs. Call it under the run
    /// lock.
    ///
    /// # Errors
    /// As [`Run::all`].
    pub fn recover() -> Result<Vec<Self>> {
        Self::list(true)
    }

    fn list(cleans: bool) -> Result<Vec<Self>> {
        let Ok(directory) = directory() else {
            return Ok(Vec::new());
        };
        let entries = match fs::read_dir(&directory) {
            Err(error)
                if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) =>
            {
                return Ok(Vec::new());
            }
            entries => entries.map_err(|error| io_fault("list", &*directory, &error))?,
        };
        let mut runs: Vec<Self> = Vec::new();
        for entry in entries.flatten() {
            let name = entry.file_name();
            let name = name.to_str().unwrap_or_default();
            if let Some(run) = Self::named(name) {
                runs.insert(runs.partition_point(|it| it.number < run.number), run);
            } else if cleans && temporary::is_temporary(name) {
                remove_leftovers(&directory);
            }
        }
        Ok(runs)
    }

    pub(crate) fn named(name: &str) -> Option<Self> {
        let (number, ending) = name.split_once('.')?;
        Some(Self {
            number: number.parse().ok()?,
            state: State::ALL.into_iter().find(|it| it.name() == ending)?,
        })
    }

    /// Finds the run `number`. The states are tried in order and only advance, so a concurrent
    /// rename cannot hide the run.
    #[must_use]
    pub fn find(number: u64) -> Option<Self> {
        let mut all = State::ALL.into_iter().map(|state| Self { number, state });
        all.find(|run| run.path().is_ok_and(|it| fs::symlink_metadata(it).is_ok()))
    }

    pub(super) fn path(self) -> Result<String> {
        let (number, ending) = (self.number, self.state.name());
        Ok(format!("{}/{number}.{ending}", directory()?))
    }

    /// Opens the journal, unless another user could have written it.
    pub(super) fn open(self) -> Result<File> {
        let (directory, path) = (open_directory(&directory()?)?, self.path()?);
        let name = ccm_core::text::path::name(&path);
        let found = Found::at(directory.as_fd(), name, &path, Links::Keep)?;
        found.check_regular()?;
        found.check_trusted()?;
        found.open()
    }

    /// The number of bytes of the journal.
    pub(super) fn size(self) -> u64 {
        let size = |path| fs::metadata(path).ok().map(|it| it.len());
        self.path().ok().and_then(size).unwrap_or(0)
    }

    /// Gives the run a new state, which survives a power cut. `false` if another process has
    /// changed its state first.
    ///
    /// # Errors
    /// When the journal cannot be renamed.
    pub fn turn(&mut self, state: State) -> Result<bool> {
        let (old, new) = (self.path()?, Self { state, ..*self }.path()?);
        if matches!(state, State::Kept | State::Undoing) {
            // Truncate the file to its own length, which frees the space reserved for an undo.
            let file = OpenOptions::new().append(true).open(&old);
            // If truncating fails, the space is freed when the journal is removed.
            let _ = file.and_then(|it| it.set_len(it.metadata()?.len()));
            reserve::release();
        }
        match fs::rename(&old, &new) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
            renamed => renamed.map_err(|error| io_fault("rename", old, &error))?,
        }
        self.state = state;
        Target::of(&new)?.flush().map(|()| true)
    }

    /// Whether a process holds the `Claim`.
    #[must_use]
    pub fn is_claimed(self) -> bool {
        let lock = FlockOperation::NonBlockingLockShared;
        self.open()
            .is_ok_and(|file| flock(file, lock) == Err(rustix::io::Errno::WOULDBLOCK))
    }

    /// Whether the process of the run has exited without finishing the run.
    #[must_use]
    pub fn has_died(self) -> bool {
        self.state == State::Running && !self.is_claimed() && Self::find(self.number) == Some(self)
    }

    /// Waits until no process holds the [`Claim`], and does not take it.
    pub(crate) fn await_release(self) {
        if let Ok(file) = self.open() {
            while flock(&file, FlockOperation::LockShared) == Err(rustix::io::Errno::INTR) {}
        }
    }

    /// Waits until no other process works on the run. Its state may have changed by then.
    ///
    /// # Errors
    /// When the journal cannot be opened.
    pub fn claim(self) -> Result<Claim> {
        let file = self.open()?;
        // Ignore a failure to lock: the run lock still prevents concurrent runs.
        let _ = flock(&file, FlockOperation::LockExclusive);
        Ok(Claim(file))
    }

    /// Reads the journal, and verifies what is not `checked` yet.
    ///
    /// # Errors
    /// When the journal cannot be read, or has another format.
    pub fn read(self, checked: Checked) -> Result<Contents> {
        let mut contents = Contents::read(self.open()?, &self.path()?, checked)?;
        contents.has_script_run = boot_script::has_run(self);
        Ok(contents)
    }

    /// Adds an entry after the end of the run.
    ///
    /// # Errors
    /// When the journal cannot be read or written.
    pub fn note(self, entry: &Value) -> Result<()> {
        let path = self.path()?;
        let end = Records::end_of(&self.open()?).map_err(|it| io_fault("read", path, &it))?;
        self.append(end, Record::of(entry))
    }

    /// Appends the fingerprints of the saved paths at the end of the run, for
    /// [`Contents::changed_since`].
    ///
    /// # Errors
    /// As [`Run::note`].
    pub fn seal(self, contents: &Contents) -> Result<()> {
        let seal = Seal::of(contents);
        boot_script::note_left(contents, &seal);
        self.append(contents.end(), seal.into_record())
    }

    fn append(self, end: u64, record: Record) -> Result<()> {
        let path = self.path()?;
        let append = || {
            let mut file = OpenOptions::new().append(true).open(&path)?;
            if file.metadata()?.len() != end {
                file.set_len(end)?;
            }
            record.write(&mut file)?;
            file.sync_data()
        };
        append().map_err(|error| io_fault("write", &*path, &error))
    }

    /// Replaces the journal with these entries, discarding the saved files.
    ///
    /// # Errors
    /// When the journal cannot be written.
    pub fn replace(self, entries: impl Iterator<Item = Value> + Clone) -> Result<()> {
        Linux::new().write_state(&self.path()?, &format::to_bytes(entries))
    }

    /// Removes the journal.
    ///
    /// # Errors
    /// When the file cannot be removed.
    pub fn remove(self) -> Result<()> {
        if self.state.is_open() {
            reserve::release();
        }
        Linux::new().remove(&self.path()?)
    }
}
