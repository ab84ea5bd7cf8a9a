//! Gathers disk usage. An unresponsive file system does not block the others.

use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use ccm_core::text::mount_table::is_remote;
use ccm_core::value::{Member, Value};

use super::partition::Mount;
use super::{int, percent, record};
use crate::os::thread;
use crate::os::wide::{FileSystem, statfs};

pub(super) const USAGE: &[Member] = &[
    Member::new("Path", "path"),
    Member::new("Fstype", "fstype"),
    Member::new("Total", "total"),
    Member::new("Free", "free"),
    Member::new("Used", "used"),
    Member::new("UsedPercent", "usedPercent"),
    Member::new("InodesTotal", "inodesTotal"),
    Member::new("InodesUsed", "inodesUsed"),
    Member::new("InodesFree", "inodesFree"),
    Member::new("InodesUsedPercent", "inodesUsedPercent"),
];

/// The timeout for querying one file system.
const PATIENCE: Duration = Duration::from_millis(300);

/// The `statfs` results by mount index: `None` while pending, `Some(None)` if the call failed.
struct Answers {
    given: Mutex<Vec<Option<Option<FileSystem>>>>,
    news: Condvar,
}

/// The usage of each mount that answers. Network file systems are not asked, because a server that
/// is gone may never answer. A thread asks the others one after another. If one of them does not
/// answer, a second thread continues with the next.
pub(super) fn of(mounts: &[Mount], root: &str, until: Instant) -> Vec<Value> {
    let asked: Vec<&Mount> = mounts
        .iter()
        .filter(|mount| !is_remote(&mount.kind))
        .collect();
    let paths: Arc<[String]> = asked
        .iter()
        .map(|mount| format!("{root}{}", mount.point))
        .collect();
    let answers = Arc::new(Answers {
        given: Mutex::new(vec![None; asked.len()]),
        news: Condvar::new(),
    });
    let mut next = 0;
    while next < paths.len() && Instant::now() < until {
        if !ask(Arc::clone(&paths), next, Arc::clone(&answers)) {
            break;
        }
        next = answers.wait(next, until);
    }
    let given = answers.lock();
    let shown =
        |(mount, answer): (&&Mount, &Option<Option<FileSystem>>)| Some(usage(mount, &(*answer)??));
    asked.iter().zip(given.iter()).filter_map(shown).collect()
}

/// Starts a thread that calls `statfs` on each mount, beginning at index `from`. False if no thread
/// can be started.
fn ask(paths: Arc<[String]>, from: usize, answers: Arc<Answers>) -> bool {
    let work = move || {
        for (number, path) in paths.iter().enumerate().skip(from) {
            answers.give(number, statfs(path.as_str()).ok());
        }
    };
    thread::detach("statfs", Box::new(work)).is_ok()
}

impl Answers {
    fn lock(&self) -> MutexGuard<'_, Vec<Option<Option<FileSystem>>>> {
        self.given.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn give(&self, number: usize, answer: Option<FileSystem>) {
        let mut given = self.lock();
        if let Some(place) = given.get_mut(number) {
            *place = Some(answer);
        }
        self.news.notify_one();
    }

    /// Waits for all results. If a mount times out, returns the index of the mount after it.
    fn wait(&self, mut next: usize, until: Instant) -> usize {
        let mut given = self.lock();
        loop {
            let before = next;
            while given.get(next).is_some_and(Option::is_some) {
                next += 1;
            }
            let patience = PATIENCE.min(until.saturating_duration_since(Instant::now()));
            if next >= given.len() || patience.is_zero() {
                return next;
            }
            let (held, waited) = self
                .news
                .wait_timeout(given, patience)
                .unwrap_or_else(PoisonError::into_inner);
            given = held;
            if waited.timed_out() && next == before && given.get(next).is_some_and(Option::is_none)
            {
                return next + 1;
            }
        }
    }
}

fn usage(mount: &Mount, answer: &FileSystem) -> Value {
    let unit = answer.block_size;
    let bytes = |blocks: u64| blocks.saturating_mul(unit);
    let (total, free) = (answer.blocks, answer.blocks_available);
    let used = total.saturating_sub(answer.blocks_free);
    let (inodes, inodes_free) = (answer.files, answer.files_free);
    let inodes_used = inodes.saturating_sub(inodes_free);
    record(
        USAGE,
        vec![
            ("free", int(bytes(free))),
            ("fstype", kind_of(answer).unwrap_or(&mount.kind).into()),
            ("inodesFree", int(inodes_free)),
            ("inodesTotal", int(inodes)),
            ("inodesUsed", int(inodes_used)),
            ("inodesUsedPercent", percent(inodes_used, inodes)),
            ("path", mount.point.as_str().into()),
            ("total", int(bytes(total))),
            ("used", int(bytes(used))),
            ("usedPercent", percent(used, used.saturating_add(free))),
        ],
    )
}

/// The name of a file system by its magic number, as in the reference.
fn kind_of(answer: &FileSystem) -> Option<&'static str> {
    KINDS
        .iter()
        .find(|(known, _)| *known == answer.magic)
        .map(|(_, name)| *name)
}

const KINDS: [(u32, &str); 24] = [
    (0xef53, "ext2/ext3"),
    (0xef51, "ext2"),
    (0x5846_5342, "xfs"),
    (0x9123_683e, "btrfs"),
    (0x0102_1994, "tmpfs"),
    (0x8584_58f6, "ramfs"),
    (0x7371_7368, "squashfs"),
    (0x2405_1905, "ubifs"),
    (0x72b6, "jffs2"),
    (0x4d44, "msdos"),
    (0x9660, "isofs"),
    (0x1501_3346, "udf"),
    (0x2fc1_2fc1, "zfs"),
    (0x794c_7630, "overlayfs"),
    (0x6175_6673, "aufs"),
    (0x6573_5546, "fuseblk"),
    (0x5346_544e, "ntfs"),
    (0x3153_464a, "jfs"),
    (0x5265_4973, "reiserfs"),
    (0x28cd_3d45, "cramfs"),
    (0x6969, "nfs"),
    (0x0102_1997, "v9fs"),
    (0xf2f5_2010, "f2fs"),
    (0x3434, "nilfs"),
];
