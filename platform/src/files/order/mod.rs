//! Replaces most flushes by order, on the file systems that keep it.
//!
//! ext4 with a journal, and XFS, commit all names and attributes in one order, and each commit
//! first empties the device's cache. So during a [`Deferral`]:
//!
//! - `store_data` only sends a file's data to the device. It is then safe whenever the rename is.
//! - `postpone` only remembers the descriptor of the latest change.
//! - A [`barrier`] flushes that descriptor, which commits all earlier changes too.
//!
//! Whatever could outlast a lost change needs a barrier first: a command, a message to a server, a
//! change on another file system, and data that is written in place.
//!
//! `file_systems` has the list. Everything else, and any code outside a deferral, flushes at
//! once. The state belongs to the thread, since a run writes through many handles to the machine.

mod file_systems;
mod mark;
mod no_journal;

use std::cell::RefCell;
use std::fs::File;
use std::io::Result as IoResult;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};

use ccm_core::{Error, Result};
use nix::errno::Errno;

use super::spares;
use crate::open::split;
use crate::os::errno::{fault, io_fault};
use crate::os::wide::{fstat, stat};

pub(super) use mark::flush_after_kill;
pub(super) use no_journal::{has_unknown_upper_layer, may_lack_journal, needs_second_name};

/// The time in which this thread postpones flushes.
#[must_use]
pub struct Deferral(());

#[derive(Default)]
struct State {
    latest: Option<Change>,
    /// The devices that were examined since the last command, and whether each keeps the order.
    devices: Vec<(u64, bool)>,
    /// The first barrier that has failed. The kernel reports a lost write only once.
    failure: Option<Error>,
    /// Whether commands may start after that.
    survives_failure: bool,
}

/// A change that may not be on the disk yet.
struct Change {
    descriptor: OwnedFd,
    device: u64,
    /// The path, for errors.
    path: String,
}

thread_local! {
    static STATE: RefCell<Option<State>> = const { RefCell::new(None) };
}

impl Deferral {
    /// Begins a deferral in which no command starts once a flush has failed.
    pub fn for_run() -> Self {
        STATE.set(Some(State::default()));
        Self(())
    }

    /// Begins a deferral that reports a failed flush only at its end. A broken disk must not keep
    /// an undo from restoring the network.
    pub fn for_undo() -> Self {
        STATE.set(Some(State {
            survives_failure: true,
            ..State::default()
        }));
        Self(())
    }

    /// Flushes all changes.
    ///
    /// # Errors
    /// When this flush or an earlier barrier has failed.
    pub fn end(self) -> Result<()> {
        finish()
    }
}

impl Drop for Deferral {
    fn drop(&mut self) {
        // Ignore the error: without a call of `end`, the caller is returning one of its own.
        let _ = finish();
    }
}

fn finish() -> Result<()> {
    spares::forget();
    no_journal::forget();
    let mut state = STATE.take().unwrap_or_default();
    state.survives_failure = false;
    state.barrier()
}

/// Puts all earlier changes on the disk.
///
/// # Errors
/// When this flush or an earlier barrier has failed.
pub fn barrier() -> Result<()> {
    with_state(Ok(()), &State::barrier)
}

/// A [`barrier`] that also closes all descriptors, since a command may unmount their file system.
pub(crate) fn before_command() -> Result<()> {
    spares::close();
    no_journal::forget();
    with_state(Ok(()), &|state| {
        // The command may give a device another file system.
        state.devices.clear();
        state.barrier()
    })
}

/// A [`barrier`], unless the latest change is on the file system of `place`.
pub(super) fn before_change_in(place: BorrowedFd<'_>) -> Result<()> {
    barrier_unless_on(&|| Some(fstat(place).ok()?.st_dev))
}

/// As [`before_change_in`], for the directory of a path.
pub(super) fn before_change_at(path: &str) -> Result<()> {
    barrier_unless_on(&|| Some(stat(split(path).0).ok()?.st_dev))
}

fn barrier_unless_on(device: &dyn Fn() -> Option<u64>) -> Result<()> {
    with_state(Ok(()), &|state| match &state.latest {
        Some(latest) if Some(latest.device) == device() => Ok(()),
        Some(_) | None => state.barrier(),
    })
}

/// The device of `place`, if flushes are postponed there.
pub(super) fn deferring_device(place: BorrowedFd<'_>) -> Option<u64> {
    with_state(None, &|state| state.ordered_device(place))
}

/// Makes sure that the data of a file reaches the disk before any later change. Returns `true` if
/// the data was only written out, and `false` if `flush` was called.
pub(super) fn store_data(
    file: &File,
    path: &str,
    flush: fn(&File) -> IoResult<()>,
) -> Result<bool> {
    before_change_in(file.as_fd())?;
    let fail = |error| io_fault("fsync", path, &error);
    if deferring_device(file.as_fd()).is_some() {
        match ccm_write_out::write_out(file.as_fd()) {
            Ok(()) => return Ok(true),
            Err(error) if is_refusal(&error) => with_state((), &State::stop_ordering),
            Err(error) => return Err(fail(error)),
        }
    }
    flush(file).map(|()| false).map_err(fail)
}

/// Leaves the flush of a file or directory to the next barrier. Returns `false` if the caller must
/// flush it.
///
/// The inode must just have changed. The flush of an unchanged one may commit nothing.
pub(super) fn postpone(changed: BorrowedFd<'_>, path: &str) -> Result<bool> {
    let Some(device) = deferring_device(changed) else {
        return Ok(false);
    };
    barrier_unless_on(&|| Some(device))?;
    Ok(with_state(false, &|state| {
        let Ok(descriptor) = changed.try_clone_to_owned() else {
            return false;
        };
        if state.latest.is_none() {
            mark::set(device);
        }
        state.latest = Some(Change {
            descriptor,
            device,
            path: path.to_owned(),
        });
        true
    }))
}

/// Calls `act` during a deferral, and otherwise returns `default`.
fn with_state<T>(default: T, act: &dyn Fn(&mut State) -> T) -> T {
    STATE.with_borrow_mut(|state| state.as_mut().map_or(default, act))
}

/// Whether the kernel or a sandbox has refused a call, without trying to write.
fn is_refusal(error: &std::io::Error) -> bool {
    let errno = Errno::from_raw(error.raw_os_error().unwrap_or_default());
    matches!(
        errno,
        Errno::ENOSYS | Errno::EINVAL | Errno::EPERM | Errno::EACCES | Errno::EOPNOTSUPP
    )
}

impl State {
    fn barrier(&mut self) -> Result<()> {
        if let Some(latest) = self.latest.take() {
            match nix::unistd::fsync(&latest.descriptor) {
                Ok(()) => mark::clear(),
                Err(errno) => {
                    let error = fault("fsync", latest.path, errno);
                    self.failure.get_or_insert(error.doing(FAILED));
                }
            }
        }
        match &self.failure {
            Some(error) if !self.survives_failure => Err(error.copy()),
            Some(_) | None => Ok(()),
        }
    }

    fn ordered_device(&mut self, place: BorrowedFd<'_>) -> Option<u64> {
        let device = fstat(place).ok()?.st_dev;
        let known = self.devices.iter().find(|(known, _)| *known == device);
        let is_ordered = known.map(|(_, is_ordered)| *is_ordered).unwrap_or_else(|| {
            let is_ordered = file_systems::keeps_order(place, device);
            self.devices.push((device, is_ordered));
            is_ordered
        });
        is_ordered.then_some(device)
    }

    fn stop_ordering(&mut self) {
        for (_, is_ordered) in &mut self.devices {
            *is_ordered = false;
        }
    }
}

const FAILED: &str = "earlier changes may not be on the disk";
