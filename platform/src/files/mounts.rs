//! Guards against file systems that can hang: network and FUSE mounts.
//!
//! A system call on such a mount can block forever, and signals do not interrupt it. So before a
//! path there is used, a thread probes the mount with `statfs`. If the probe times out, the
//! operation fails and the run continues. On a machine without such mounts, the only cost is one
//! read of the mount table.

use std::cell::{OnceCell, RefCell};
use std::ffi::OsStr;
use std::io::PipeReader;
use std::os::fd::AsFd;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::error::Cause;
use ccm_core::text::mount_table::{Entry, is_remote};
use ccm_core::text::walk::Walk;
use nix::poll::{PollFd, PollFlags};

use crate::Linux;
use crate::os::errno::{fault, io_fault, refusal};
use crate::os::signals::Woken;
use crate::os::thread;
use crate::os::wide::statfs;

/// Tracks the mounts that can hang, and the results of probing them.
#[derive(Default)]
pub(crate) struct Mounts {
    remote: OnceCell<Vec<String>>,
    /// The mounts that have not answered, each with a pipe that is closed if the mount answers
    /// later.
    silent: RefCell<Vec<(String, PipeReader)>>,
    answered: RefCell<Option<(String, Instant)>>,
}

/// How long a mount may take to answer.
const PATIENCE: Duration = Duration::from_secs(5);
/// How long a mount's answer stays valid.
const FRESH: Duration = Duration::from_secs(1);
/// The maximum number of symlinks followed while resolving a path.
const LINKS: usize = 40;

impl Linux {
    /// Checks that the file system containing `path` is responsive.
    ///
    /// # Errors
    /// The file system does not answer, or this process was asked to stop meanwhile. A symlink
    /// above the path leads out of its site: see [`Linux::confine`].
    pub(crate) fn reach(&self, path: &str) -> Result<()> {
        self.confined.check_above(path)?;
        let remote = self.mounts.remote.get_or_init(remote);
        if remote.is_empty() {
            return Ok(());
        }
        match mount_of(path, remote) {
            Some(mount) => self.ask_mount(mount, path),
            None => Ok(()),
        }
    }

    fn ask_mount(&self, mount: &str, path: &str) -> Result<()> {
        let mounts = &self.mounts;
        let is_fresh = |(known, when): &(String, Instant)| known == mount && when.elapsed() < FRESH;
        if mounts.answered.borrow().as_ref().is_some_and(is_fresh) {
            return Ok(());
        }
        let known = mounts
            .silent
            .borrow()
            .iter()
            .position(|(known, _)| known == mount);
        // Do not wait again for a mount that has already timed out.
        let (answer, patience) = match known {
            Some(at) => (mounts.silent.borrow_mut().swap_remove(at).1, Duration::ZERO),
            None => (
                ask(mount).map_err(|error| io_fault("ask", mount, &error))?,
                PATIENCE,
            ),
        };
        let closed = [PollFd::new(answer.as_fd(), PollFlags::POLLIN)];
        let woken = self
            .signals
            .wait(&closed, Some(Instant::now() + patience), 0);
        match woken.map_err(|errno| fault("ask", mount, errno))? {
            Woken::Ready => {
                mounts
                    .answered
                    .replace(Some((mount.to_owned(), Instant::now())));
                return Ok(());
            }
            Woken::TimedOut | Woken::Stopped => {}
        }
        mounts.silent.borrow_mut().push((mount.to_owned(), answer));
        let text = format!("the file system mounted on {mount} does not answer");
        Err(refusal("use", path, Cause::TimedOut, text))
    }
}

/// Starts a thread that calls `statfs` on a mount. The pipe is closed when the call returns.
fn ask(mount: &str) -> std::io::Result<PipeReader> {
    let (reader, writer) = std::io::pipe()?;
    let mount = mount.to_owned();
    let work = move || {
        // Ignore the result: even an error shows that the mount responds.
        let _ = statfs(mount.as_str());
        drop(writer);
    };
    thread::detach("statfs", Box::new(work))?;
    Ok(reader)
}

/// Lists the network and FUSE mount points.
fn remote() -> Vec<String> {
    let table = std::fs::read_to_string("/proc/self/mounts").unwrap_or_default();
    let may_hang = |mount: &Entry| is_remote(&mount.fstype) || mount.fstype.starts_with("fuse");
    let mounts = table.lines().filter_map(Entry::parse);
    mounts.filter(may_hang).map(|mount| mount.point).collect()
}

/// Returns the first of `mounts` that is crossed while resolving `path`. Symlinks are followed, but
/// nothing beyond the mount is looked at.
fn mount_of<'a>(path: &str, mounts: &'a [String]) -> Option<&'a str> {
    let mut walk = if path.starts_with('/') {
        Walk::new(path.as_bytes())
    } else {
        Walk::new(
            std::env::current_dir()
                .ok()?
                .join(path)
                .to_str()?
                .as_bytes(),
        )
    };
    let mut links = 0;
    while walk.advance() {
        if let Some(mount) = mounts.iter().find(|mount| mount.as_bytes() == walk.here()) {
            return Some(mount);
        }
        if links < LINKS
            && let Ok(target) = Path::new(OsStr::from_bytes(walk.here())).read_link()
        {
            links += 1;
            walk.follow(target.to_str()?.as_bytes());
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;

    #[test]
    fn a_mount_is_found_through_symlinks_without_looking_into_it() {
        let folder = Folder::new();
        let mounts = [folder.path("remote")];
        std::os::unix::fs::symlink("remote/deep", folder.path("link")).unwrap();
        let found = |name: &str| mount_of(&folder.path(name), &mounts);
        assert_eq!(found("link/file"), Some(&*mounts[0]));
        assert_eq!(found("x/../remote/file"), Some(&*mounts[0]));
        assert_eq!((found("remotely"), found("file")), (None, None));
    }
}
