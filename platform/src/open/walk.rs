//! Resolves a path one component at a time, to check each symlink in it.

use std::os::fd::OwnedFd;

use ccm_core::Result;
use ccm_core::error::Cause;
use ccm_core::host::FileKind;
use nix::errno::Errno;
use nix::fcntl::{OFlag, readlinkat};
use nix::sys::stat::Mode;

use super::{ENTERABLE, is_trusted, kind};
use crate::os::errno::{fault, refusal};
use crate::os::wide::{FileStat, fstat, open, openat};

/// Where a path leads when its symlinks are followed.
pub(super) struct End {
    /// The directory that the path leads to, or that contains the file it leads to.
    pub(super) directory: OwnedFd,
    /// The name of the file in `directory`; `None` when the path leads to a directory.
    pub(super) name: Option<String>,
    /// A symlink on the way that another user may have put there.
    pub(super) foreign_link: Option<ForeignLink>,
}

pub(super) struct ForeignLink {
    name: String,
    owner: u32,
}

impl ForeignLink {
    /// Whether the user who controls the link also owns the file, and so could disclose it anyway.
    pub(super) fn leads_to_own_file(&self, file: &FileStat) -> bool {
        self.owner == file.st_uid && !is_trusted(self.owner)
    }

    pub(super) fn refusal(&self, path: &str) -> ccm_core::Error {
        let Self { name, owner } = self;
        // A link of a trusted user is only refused because of the mode of its directory.
        let reason = if is_trusted(*owner) {
            "in a directory that all users can write".to_owned()
        } else {
            format!("that user {owner} could replace")
        };
        let text = format!(
            "{name} in the path is a symlink {reason}, so it is not followed: use the path that \
             it leads to"
        );
        refusal("open", path, Cause::Symlink, text)
    }
}

/// Maximum symlinks on a path, as in the kernel.
const MAX_LINKS: usize = 40;

/// Flags that open any file, or a symlink itself, without side effects.
const ANYTHING: OFlag = OFlag::O_PATH
    .union(OFlag::O_NOFOLLOW)
    .union(OFlag::O_CLOEXEC);

/// Resolves a path one component at a time, and records the first untrusted symlink.
pub(super) fn walk(path: &str) -> Result<End> {
    let fail = |errno| fault("open", path, errno);
    let mut left: Vec<String> = names(path).collect();
    let mut directory = start(path).map_err(fail)?;
    let mut foreign_link = None;
    let mut links = 0;
    while let Some(name) = left.pop() {
        let next = openat(&directory, name.as_str(), ANYTHING, Mode::empty()).map_err(fail)?;
        let status = fstat(&next).map_err(fail)?;
        match kind(status.st_mode) {
            FileKind::Directory => directory = next,
            FileKind::Symlink => {
                links += 1;
                if links > MAX_LINKS {
                    return Err(fail(Errno::ELOOP));
                }
                let above = fstat(&directory).map_err(fail)?;
                foreign_link = foreign_link.or_else(|| foreign(&name, &status, &above));
                let target = readlinkat(&next, "").map_err(fail)?;
                let target = target.to_string_lossy();
                if target.starts_with('/') {
                    directory = start(&target).map_err(fail)?;
                }
                left.extend(names(&target));
            }
            FileKind::Regular | FileKind::Special(_) if left.is_empty() => {
                return Ok(End {
                    directory,
                    name: Some(name),
                    foreign_link,
                });
            }
            FileKind::Regular | FileKind::Special(_) => return Err(fail(Errno::ENOTDIR)),
        }
    }
    Ok(End {
        directory,
        name: None,
        foreign_link,
    })
}

fn start(path: &str) -> nix::Result<OwnedFd> {
    let top = if path.starts_with('/') { "/" } else { "." };
    open(top, ENTERABLE)
}

/// The components of a path in reverse order.
fn names(path: &str) -> impl Iterator<Item = String> {
    path.split('/')
        .rev()
        .filter(|name| !name.is_empty() && *name != ".")
        .map(str::to_owned)
}

/// Returns the symlink if another user could have created or moved it.
fn foreign(name: &str, link: &FileStat, directory: &FileStat) -> Option<ForeignLink> {
    let open_to_all = directory.st_mode & 0o1002 == 0o0002;
    let owner = if is_trusted(link.st_uid) {
        directory.st_uid
    } else {
        link.st_uid
    };
    (open_to_all || !is_trusted(owner)).then(|| ForeignLink {
        name: name.to_owned(),
        owner,
    })
}
