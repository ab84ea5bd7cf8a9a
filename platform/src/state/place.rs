//! Where the state directory is.
//!
//! On routers, `/var` is in RAM, so the state is kept below `/etc` instead. Otherwise, after a
//! reboot, an older bundle would be accepted, pending refreshes would be lost, and the agent could
//! not start without its server. The configuration directory is not used, because it gets copied
//! into images.

use std::ffi::OsString;
use std::fs::{self, DirBuilder, File, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use ccm_core::Result;
use ccm_core::host::{Attributes, Content, Files, Storage};
use nix::unistd::{AccessFlags, access, geteuid, syncfs};
use rustix::fs::{FlockOperation, flock};

use crate::files::{overlay, remove_directory};
use crate::journal::Run;
use crate::os::errno::io_fault;
use crate::os::wide::statfs;
use crate::writable::remount;
use crate::{Linux, environment, root};

/// The default state directory. If it is in RAM, it is used only for files that need not survive a
/// reboot.
#[must_use]
pub fn usual_directory() -> Option<String> {
    if geteuid().is_root() {
        return Some(USUAL.to_owned());
    }
    environment::base(environment::XDG_STATE_HOME, ".local/state").map(|base| base + "/ccm")
}

/// Whether the state directory is [`IN_ETC`]. State in RAM stays in use until it was copied, so a
/// dry run sees it without writing anything.
pub(crate) fn is_in_etc() -> bool {
    belongs_in_etc() && left_in_ram().is_empty()
}

/// Copies state that an earlier version has stored in RAM to `/etc`. The copy appears as a whole.
/// The original stays until the reboot, because an agent may still use it.
///
/// # Errors
/// If the state cannot be copied. The state in RAM stays in use then.
pub fn leave_ram() -> Result<()> {
    if !belongs_in_etc() || is_in_etc() {
        return Ok(());
    }
    remount::before_write(IN_ETC)?;
    copy_state().map_err(|error| {
        io_fault("create", IN_ETC, &error).doing("the state stays in RAM, and a reboot loses it")
    })
}

/// Marks state that was stored while `/etc` was writable for a run, so that commands without
/// `--remount` find it too. Call it before the file systems are read-only again.
pub(crate) fn mark_remounted() {
    if Path::new(IN_ETC).exists() && !Path::new(REMOUNTED).exists() && belongs_in_etc() {
        // If this fails, the next run with `--remount` tries again.
        let _ = File::create(REMOUNTED);
    }
}

/// Makes OpenWrt's `sysupgrade` keep the state. Call it after a run that may have stored some.
///
/// # Errors
/// If the list of kept files cannot be written.
pub fn keep_over_upgrades(host: &mut Linux) -> Result<()> {
    let list = format!("{KEEP_LISTS}/ccm-state");
    let is_needed = belongs_in_etc() && Path::new(IN_ETC).exists() && is_writable(KEEP_LISTS);
    if !is_needed || Path::new(&list).exists() {
        return Ok(());
    }
    // Restore the directory's mode along with the list. `sysupgrade` loses both, since it saves
    // only the listed files.
    fs::set_permissions(IN_ETC, Permissions::from_mode(0o700))
        .map_err(|error| io_fault("protect", IN_ETC, &error))?;
    let line = format!("{IN_ETC}/\n");
    host.write(
        &list,
        Content::Bytes(line.as_bytes()),
        &Attributes::of_mode(0o644),
    )
    .map(drop)
}

/// Whether state must be kept in `/etc` to survive a reboot. The result is cached, so mounts made
/// during the run do not change it.
fn belongs_in_etc() -> bool {
    static ANSWER: OnceLock<bool> = OnceLock::new();
    *ANSWER.get_or_init(|| {
        geteuid().is_root()
            && is_lost_at_boot("/var/lib") == Some(true)
            // The administrator may have put this one directory on a disk.
            && is_lost_at_boot(USUAL) == Some(true)
            && is_lost_at_boot("/etc") == Some(false)
            && (is_writable("/etc")
                || remount::is_needed_for("/etc")
                || Path::new(REMOUNTED).exists()
                || has_open_run())
    })
}

/// Whether [`IN_ETC`] holds the journal of an open run, which must be finished even if `/etc` is
/// now read-only.
fn has_open_run() -> bool {
    let entries = fs::read_dir(format!("{IN_ETC}/journal"));
    let mut names = entries
        .into_iter()
        .flatten()
        .flatten()
        .map(|it| it.file_name());
    names.any(|name| {
        name.to_str()
            .and_then(Run::named)
            .is_some_and(|it| it.state.is_open())
    })
}

fn is_writable(directory: &str) -> bool {
    access(directory, AccessFlags::W_OK).is_ok()
}

/// Whether a path is in RAM, or leads into `/tmp`, which can also be a compressed RAM disk.
/// `None` if the path cannot be examined.
pub(crate) fn is_lost_at_boot(path: &str) -> Option<bool> {
    let real = nearest_existing(path)?;
    // An image may be built in RAM, and still keeps its files.
    let is_ram = is_in_ram(&real)? && !root::is_offline();
    Some(real.starts_with("/tmp") || is_ram)
}

/// Whether a path without symlinks is on a file system in RAM. `None` if it cannot be examined.
pub(crate) fn is_in_ram(real: &Path) -> Option<bool> {
    // An overlay stores all changes in its upper layer, but a file of a lower layer stays.
    let magic = match overlay::upper(real) {
        Some(upper) if real.is_dir() || upper.path.exists() => upper.magic,
        _ => statfs(real).ok()?.magic,
    };
    Some(matches!(magic, TMPFS | RAMFS))
}

/// See [`Files::storage`].
pub(crate) fn storage(directory: &str) -> Storage {
    let real = nearest_existing(directory).filter(|real| is_in_ram(real) == Some(true));
    real.map_or(Storage::Disk, |real| match overlay::upper(&real) {
        Some(_) => Storage::OverlayOnRam,
        None => Storage::Ram,
    })
}

/// The real path of a file, or of its nearest parent that exists. A symlink is followed even if its
/// target does not exist yet.
pub(crate) fn nearest_existing(path: &str) -> Option<PathBuf> {
    let mut path = PathBuf::from(path);
    for _ in 0..MAX_STEPS {
        if let Ok(real) = fs::canonicalize(&path) {
            return Some(real);
        }
        let target = fs::read_link(&path);
        path.pop();
        path.extend(target);
    }
    None
}

/// Lists the entries of `/var/lib/ccm` that have yet to be copied to `/etc`.
fn left_in_ram() -> Vec<OsString> {
    if Path::new(IN_ETC).exists() {
        return Vec::new();
    }
    let entries = fs::read_dir(USUAL).into_iter().flatten().flatten();
    let names = entries.map(|entry| entry.file_name());
    names
        .filter(|name| !VOLATILE.iter().any(|volatile| name == volatile))
        .collect()
}

fn copy_state() -> io::Result<()> {
    // Take a lock: an agent and a run may start at the same time.
    let lock = File::open(USUAL)?;
    flock(&lock, FlockOperation::LockExclusive)?;
    let names = left_in_ram();
    if names.is_empty() {
        return Ok(());
    }
    let discard = || drop(remove_directory(UNFINISHED, true, false));
    discard();
    copy_names(&names).inspect_err(|_| discard())
}

fn copy_names(names: &[OsString]) -> io::Result<()> {
    DirBuilder::new().mode(0o700).create(UNFINISHED)?;
    copy_trees(Path::new(USUAL), names, Path::new(UNFINISHED))?;
    syncfs(File::open(UNFINISHED)?)?;
    fs::rename(UNFINISHED, IN_ETC)?;
    File::open("/etc")?.sync_all()
}

/// Recursively copies the entries `names` from the directory `source` into `target`.
pub(crate) fn copy_trees(source: &Path, names: &[OsString], target: &Path) -> io::Result<()> {
    let mut left: Vec<PathBuf> = names.iter().map(PathBuf::from).collect();
    while let Some(name) = left.pop() {
        let (from, to) = (source.join(&name), target.join(&name));
        let found = fs::symlink_metadata(&from)?;
        if found.is_symlink() {
            symlink(fs::read_link(from)?, &to)?;
        } else if found.is_dir() {
            fs::create_dir(&to)?;
            fs::set_permissions(&to, found.permissions())?;
            for entry in fs::read_dir(from)? {
                left.push(name.join(entry?.file_name()));
            }
        } else if found.is_file() {
            fs::copy(from, &to)?;
        } else {
            continue;
        }
        // Keep the owner, so that another user's file does not become trusted.
        std::os::unix::fs::lchown(to, Some(found.uid()), Some(found.gid()))?;
    }
    Ok(())
}

const USUAL: &str = "/var/lib/ccm";
/// The state directory on systems where the default one is in RAM.
pub(crate) const IN_ETC: &str = "/etc/ccm-state";
/// The marker file that [`mark_remounted`] creates.
const REMOUNTED: &str = "/etc/ccm-state/remounted";
/// The name of [`IN_ETC`] while it is filled.
const UNFINISHED: &str = "/etc/.ccm-state.new";
/// The state entries that stay in RAM. Backups and packages would fill the flash, and the package
/// lists themselves do not survive a reboot.
const VOLATILE: [&str; 5] = [
    "backups",
    "downloaded-packages",
    "package-lists-fetched",
    "package-lists-tried",
    "stale-package-lists",
];
/// The directory with lists of the files that `sysupgrade` keeps.
const KEEP_LISTS: &str = "/lib/upgrade/keep.d";
/// Maximum number of symlinks and missing directories in a path.
const MAX_STEPS: usize = 40;
const TMPFS: u32 = 0x0102_1994;
const RAMFS: u32 = 0x8584_58f6;
