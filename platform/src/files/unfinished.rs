//! Crash recovery for multi-step changes, which a kill or power cut can interrupt at any step.
//!
//! Before the first step, a record of the change is stored in the state directory; after the last
//! one it is removed. A run that finds a record cleans up before it does anything else.

use ccm_core::error::{Cause, Kind};
use ccm_core::{Error, Result};

use super::attributes::Rights;
use super::target::Target;
use super::{MAX_KEPT, order, overwrite, remove};
use crate::open::open_directory;
use crate::os::errno::is_missing;
use crate::os::wide::statfs;
use crate::writable::remount;
use crate::{Linux, state, trusted};

/// A version of a file.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Version {
    pub(super) rights: Rights,
    pub(super) content: Vec<u8>,
}

/// The name of the record. Only one run is active at a time, so there is at most one record.
const RECORD: &str = "unfinished";
/// Maximum size of the record: two versions of a file, and its path.
const LARGEST: u64 = 2 * MAX_KEPT + 8192;

/// A change that has begun.
#[must_use]
pub(super) struct Begun {
    is_recorded: bool,
}

/// Records that a path is about to be changed. For an in-place overwrite, `versions` holds the old
/// and the new version. It is empty for other changes, which can at worst leave temporary files
/// behind.
///
/// Nothing is recorded on a machine that cannot store it: a rescue system must work without a disk.
pub(super) fn begin(machine: &mut Linux, path: &str, versions: &[Version]) -> Result<Begun> {
    if trusted::state().is_none() {
        return Ok(Begun { is_recorded: false });
    }
    if let Some((earlier, half_written)) = load()? {
        // An earlier record must not be overwritten. Go ahead without a record if this change can
        // at worst leave temporary files.
        if versions.is_empty() {
            return Ok(Begun { is_recorded: false });
        }
        if !half_written.is_empty() {
            let text = format!(
                "{earlier}, which an interrupted run left half written, is not repaired yet"
            );
            return Err(Error::invalid(text));
        }
    }
    match state::write(RECORD, &to_bytes(path, versions), machine) {
        Ok(()) => order::before_change_at(path).map(|()| Begun { is_recorded: true }),
        Err(error) if is_read_only(&error) => Ok(Begun { is_recorded: false }),
        Err(error) => {
            // The record exists if only its flush has failed. The first error is reported.
            if versions.is_empty() {
                let _ = state::remove(RECORD, machine);
            }
            Err(error)
        }
    }
}

/// As [`begin`] without versions, but neither creates the state directory nor remounts it. A copy
/// may be about to create or purge the directories above it.
pub(super) fn begin_if_writable(machine: &mut Linux, path: &str) -> Result<Begun> {
    let is_writable = |state: String| statfs(&*state).is_ok_and(|found| !found.is_read_only);
    if !trusted::state().is_some_and(is_writable) {
        return Ok(Begun { is_recorded: false });
    }
    begin(machine, path, &[])
}

/// Removes what is left of a record that a killed run was writing. If that fails, the next write
/// to the state directory tries again.
pub(super) fn remove_partial() {
    if let Some(Ok(directory)) = trusted::state().map(|state| open_directory(&state)) {
        let _ = remove::leftovers(&directory);
    }
}

impl Begun {
    /// Removes the record after the last step.
    pub(super) fn finish(self, machine: &mut Linux) -> Result<()> {
        if self.is_recorded {
            state::remove(RECORD, machine)
        } else {
            Ok(())
        }
    }
}

impl Linux {
    /// Cleans up after a run that was killed during a change of several steps. Call this under the
    /// run lock.
    ///
    /// # Errors
    /// If the cleanup fails. The next run tries again.
    pub fn recover(&mut self) -> Result<()> {
        order::flush_after_kill();
        let Some((path, versions)) = load()? else {
            return Ok(());
        };
        remount::before_change()?;
        let repaired = match Target::of(&path) {
            Ok(target) => self.repair(&target, &versions),
            Err(error) if is_missing(&error) => Ok(()),
            Err(error) => Err(error),
        };
        repaired
            .map_err(|error| error.doing(format!("repairing {path} after an interrupted run")))?;
        state::remove(RECORD, self)
    }

    fn repair(&self, target: &Target<'_>, versions: &[Version]) -> Result<()> {
        if let [old, new] = versions {
            overwrite::repair(self, target, old, new)?;
        }
        remove::leftovers(&target.directory)?;
        if self.sync { target.flush() } else { Ok(()) }
    }
}

fn load() -> Result<Option<(String, Vec<Version>)>> {
    let damaged = || Error::invalid(format!("{RECORD} in the state directory is damaged"));
    let parse = |bytes: Vec<u8>| parse(&bytes).ok_or_else(damaged);
    state::bytes(RECORD, LARGEST)?.map(parse).transpose()
}

/// Serializes the record: a line of numbers, then the path and the contents. The numbers are the
/// length of the path, and the owner, group, mode and length of each version.
fn to_bytes(path: &str, versions: &[Version]) -> Vec<u8> {
    let mut numbers = path.len().to_string();
    for Version { rights, content } in versions {
        let Rights { uid, gid, mode } = rights;
        numbers += &format!(" {uid} {gid} {mode} {}", content.len());
    }
    let mut bytes = [&numbers, "\n", path].concat().into_bytes();
    for version in versions {
        bytes.extend(&version.content);
    }
    bytes
}

fn parse(bytes: &[u8]) -> Option<(String, Vec<Version>)> {
    let end = bytes.iter().position(|byte| *byte == b'\n')?;
    let (line, mut rest) = (bytes.get(..end)?, bytes.get(end + 1..)?);
    let numbers = str::from_utf8(line).ok()?.split(' ').map(str::parse);
    let numbers: Vec<u32> = numbers.collect::<std::result::Result<_, _>>().ok()?;
    let mut take = |length: u32| {
        let (taken, left) = rest.split_at_checked(length as usize)?;
        rest = left;
        Some(taken.to_vec())
    };
    let (length, numbers) = numbers.split_first()?;
    let path = String::from_utf8(take(*length)?).ok()?;
    let version = |numbers: &[u32]| {
        let &[uid, gid, mode, length] = numbers else {
            return None;
        };
        let rights = Rights { uid, gid, mode };
        Some(Version {
            rights,
            content: take(length)?,
        })
    };
    let versions = numbers.chunks(4).map(version).collect::<Option<_>>()?;
    rest.is_empty().then_some((path, versions))
}

fn is_read_only(error: &Error) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == Cause::ReadOnly)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_is_read_as_it_was_written() {
        let version = |content: &[u8]| Version {
            rights: Rights {
                uid: 0,
                gid: 7,
                mode: 0o640,
            },
            content: content.into(),
        };
        for versions in [vec![], vec![version(b"old\n"), version(b"\xff 1 2\n")]] {
            let bytes = to_bytes("/srv/a\nb", &versions);
            assert!(parse(&bytes[..bytes.len() - 1]).is_none());
            assert_eq!(parse(&bytes), Some(("/srv/a\nb".to_owned(), versions)));
        }
    }
}
