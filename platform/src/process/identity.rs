//! Starting a command as another user.
//!
//! `posix_spawn` cannot change the user of the new process, so the spawning thread temporarily
//! switches to that user. It keeps 0 as its saved user ID in order to switch back; the new program
//! loses that ID on exec. Linux credentials are per thread, so other threads are unaffected.

use ccm_core::Result;
use ccm_core::text::passwd::{self, Entry, GID, ID, NAME};
use nix::errno::Errno;
use nix::unistd::getegid;
use rustix::process::{Gid, Uid};
use rustix::thread::{set_thread_groups, set_thread_res_gid, set_thread_res_uid};

use crate::Linux;
use crate::accounts::directory;
use crate::os::errno::{fault, io_fault};

/// A user with its groups.
pub(super) struct Identity {
    uid: u32,
    gid: u32,
    groups: Vec<Gid>,
}

impl Identity {
    /// Looks up the groups of a user. An unknown user gets a group ID equal to its user ID.
    pub(super) fn of(uid: u32, machine: &Linux) -> Result<Self> {
        let read = |path: &str| match std::fs::read(path) {
            Ok(bytes) => Ok(bytes),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Vec::new()),
            Err(error) => Err(io_fault("read", path, &error)),
        };
        let (users, groups) = (read("/etc/passwd")?, read("/etc/group")?);
        let (gid, groups) = match passwd::by_id(&users, uid) {
            Some(user) => {
                let own = passwd::entries(&groups).filter(|group| group.includes(user));
                let ids = own.filter_map(|group| group.number(ID));
                (user.number(GID), ids.collect())
            }
            None => {
                let read = |user: Entry<'_>| {
                    let groups = directory::groups_of(machine, user.text(NAME));
                    Some((user.number(GID), groups))
                };
                directory::known_user(machine, uid, read).unwrap_or_default()
            }
        };
        let gid = gid.unwrap_or(uid);
        let groups = groups.into_iter().filter(|other| *other != gid);
        if uid == u32::MAX || gid == u32::MAX {
            return Err(fault("run as", format!("user {uid}"), Errno::EINVAL));
        }
        Ok(Self {
            uid,
            gid,
            groups: groups.chain([gid]).map(Gid::from_raw).collect(),
        })
    }

    /// Calls `start` with this identity.
    pub(super) fn act<T>(&self, start: impl FnOnce() -> nix::Result<T>) -> nix::Result<T> {
        let own_groups = rustix::process::getgroups().map_err(errno)?;
        let own_group = Gid::from_raw(getegid().as_raw());
        let (uid, gid) = (Uid::from_raw(self.uid), Gid::from_raw(self.gid));
        set_thread_groups(&self.groups).map_err(errno)?;
        let started = set_thread_res_gid(gid, gid, own_group)
            .and_then(|()| set_thread_res_uid(uid, uid, Uid::ROOT))
            .map_err(errno)
            .and_then(|()| start());
        // Return to root: a process that stayed another user would fail at everything that follows.
        let returned = set_thread_res_uid(Uid::ROOT, Uid::ROOT, Uid::ROOT)
            .and_then(|()| set_thread_res_gid(own_group, own_group, own_group))
            .and_then(|()| set_thread_groups(&own_groups));
        returned.map_err(errno)?;
        started
    }
}

fn errno(error: rustix::io::Errno) -> Errno {
    Errno::from_raw(error.raw_os_error())
}
