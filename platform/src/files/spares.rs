//! Writes the content of many small files ahead of their turns, so that the device gets a few large
//! writes instead of one for each file.
//!
//! A spare is only a cache. It is used if it has the wanted content at the file's turn, and is
//! dropped otherwise. It has no name, so no command, purge or recovery ever sees it.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::fs::File;
use std::io::{Read, Seek};
use std::os::fd::{AsFd, OwnedFd};

use ccm_core::host::{Content, ExpectedContent, ExpectedWrite, FileKind, Files};
use ccm_core::value::{NameMap, Text};
use nix::fcntl::OFlag;
use nix::sys::stat::Mode;

use super::ahead::{Inherited, MANY, Room};
use super::replace::copy_through;
use super::target::Target;
use super::temporary::Temporary;
use super::{kind, order};
use crate::Linux;
use crate::open::{open_directory, open_examined, split};
use crate::os::wide::{FileStat, descriptor_limit, fstatfs, lstat, openat, stat};

#[derive(Default)]
struct Spares {
    /// The writes that are still to be examined. A series ends at each `None`.
    expected: Vec<Option<ExpectedWrite>>,
    /// The index in `expected` of each path.
    positions: NameMap<usize>,
    /// In the order of their turns.
    written: VecDeque<Spare>,
    /// What they have inherited from the directory in which they were created.
    inherited: Option<Inherited>,
}

struct Spare {
    write: ExpectedWrite,
    file: OwnedFd,
}

/// The spares that are made together, beside the first of their files.
struct Batch<'a> {
    machine: &'a Linux,
    device: u64,
    /// Of the first file's directory. The directories of all other files must agree with it.
    inherited: &'a Inherited,
    /// The latest directory that has agreed.
    checked: Option<Text>,
}

/// What a [`Batch`] does with an expected write.
enum Choice {
    Write,
    Skip,
    /// The batch ends before it.
    End,
}

thread_local! {
    static SPARES: RefCell<Option<Spares>> = const { RefCell::new(None) };
}

/// Replaces the list of expected writes.
pub(super) fn expect(expected: Vec<Option<ExpectedWrite>>) {
    let has_any = expected.iter().any(Option::is_some);
    SPARES.set(has_any.then(|| Spares {
        expected,
        ..Spares::default()
    }));
}

/// Drops the spares that are written. The rest of their series may get new ones.
pub(super) fn close() {
    SPARES.with_borrow_mut(|spares| spares.iter_mut().for_each(|spares| spares.written.clear()));
}

/// Drops all spares and expectations.
pub(super) fn forget() {
    SPARES.take();
}

/// A file without a name that has `content` and can be linked beside `target`.
pub(super) fn take(machine: &Linux, target: &Target<'_>, content: Content<'_>) -> Option<OwnedFd> {
    let device = order::deferring_device(target.directory.as_fd())?;
    let mut spares = SPARES.take()?;
    let spare = spares.take(machine, target, device).filter(|spare| {
        spare.has(content, machine)
            && Inherited::of(&target.directory, target.path) == spares.inherited
    });
    SPARES.set(Some(spares));
    Some(spare?.file)
}

impl Spares {
    fn take(&mut self, machine: &Linux, target: &Target<'_>, device: u64) -> Option<Spare> {
        if self.positions.is_empty() {
            for (position, write) in self.expected.iter().enumerate().rev() {
                if let Some(write) = write {
                    self.positions.insert(write.path.clone(), position);
                }
            }
        }
        let series = self.expected.get_mut(*self.positions.get(target.path)?..)?;
        if series.first().is_some_and(Option::is_some) {
            self.written.clear();
            self.inherited = Inherited::of(&target.directory, target.path);
            let batch = Batch {
                machine,
                device,
                inherited: self.inherited.as_ref()?,
                checked: None,
            };
            self.written = batch.write(series, target)?;
        }
        let is_own = |spare: &Spare| *spare.write.path == *target.path;
        // The turns of the spares before this one are over.
        for _ in 0..self.written.iter().position(is_own)? {
            self.written.pop_front();
        }
        self.written.pop_front()
    }
}

impl Batch<'_> {
    /// Takes the first writes of a series, and makes spares for those that will change a file.
    fn write(
        mut self,
        series: &mut [Option<ExpectedWrite>],
        first: &Target<'_>,
    ) -> Option<VecDeque<Spare>> {
        let room = Room::on(&fstatfs(first.directory.as_fd()).ok()?);
        let descriptors = descriptor_limit().ok()?.saturating_sub(OTHER_DESCRIPTORS);
        let most = MOST
            .min(descriptors)
            .min(room.inodes)
            .min(room.bytes / LARGEST);
        let mut due = Vec::new();
        for slot in series {
            match slot.as_ref().map(|write| self.choose(write)) {
                Some(Choice::Write) if (due.len() as u64) < most => due.extend(slot.take()),
                Some(Choice::Skip) => *slot = None,
                Some(Choice::Write | Choice::End) | None => break,
            }
        }
        if due.len() < MANY {
            return None;
        }
        // In a directory of their own, the spares cause no events in the files' directories.
        let hidden = Temporary::directory(first).ok()?;
        let create = |write| Spare::create(write, &hidden.file, self.machine);
        let written = due.into_iter().map_while(create).collect();
        hidden.remove_all().ok()?;
        // Ignore an error: at its turn, each spare reports its own failed writes.
        let _ = nix::unistd::syncfs(&first.directory);
        Some(written)
    }

    fn choose(&mut self, write: &ExpectedWrite) -> Choice {
        let size = self.measure(write).filter(|size| *size <= LARGEST);
        let Some(size) = size.filter(|_| self.check_directory(&write.path).is_some()) else {
            return Choice::End;
        };
        let old = lstat(&write.path).ok();
        if size > 0 && old.is_none_or(|old| self.will_replace(&old, write, size)) {
            Choice::Write
        } else {
            Choice::Skip
        }
    }

    /// The size of a write.
    fn measure(&self, write: &ExpectedWrite) -> Option<u64> {
        self.machine.reach(&write.path).ok()?;
        match &write.content {
            ExpectedContent::Text(text) => Some(text.len() as u64),
            ExpectedContent::CopyOf(source) => {
                self.machine.reach_target(source).ok()?;
                Some(stat(source).ok()?.st_size)
            }
        }
    }

    /// `None` if a spare cannot be used in the directory of a path, or in its nearest parent that
    /// exists.
    fn check_directory(&mut self, path: &str) -> Option<()> {
        let wanted = split(path).0;
        if self.checked.as_deref() != Some(wanted) {
            let mut ancestors = std::path::Path::new(wanted).ancestors();
            let nearest = ancestors.find(|ancestor| ancestor.exists())?.to_str()?;
            let inherited = Inherited::of(&open_directory(nearest).ok()?, path)?;
            self.checked = (inherited == *self.inherited).then(|| wanted.into());
        }
        self.checked.as_ref().map(drop)
    }

    /// Whether `old` is a plain file with other content than the `size` bytes of a write.
    fn will_replace(&self, old: &FileStat, write: &ExpectedWrite, size: u64) -> bool {
        let is_same = || match &write.content {
            ExpectedContent::Text(text) => self.machine.holds(&write.path, text.as_bytes()),
            ExpectedContent::CopyOf(source) => self.machine.same(&write.path, source),
        };
        let is_plain = kind(old) == FileKind::Regular && old.st_dev == self.device;
        is_plain && (old.st_size != size || matches!(is_same(), Ok(false)))
    }
}

impl Spare {
    fn create(write: ExpectedWrite, directory: &File, machine: &Linux) -> Option<Self> {
        let flags = OFlag::O_TMPFILE | OFlag::O_RDWR | OFlag::O_CLOEXEC;
        let file = openat(directory, ".", flags, Mode::S_IRUSR | Mode::S_IWUSR);
        let mut file = File::from(file.ok()?);
        let content: &mut dyn Read = match &write.content {
            ExpectedContent::Text(text) => &mut text.as_bytes(),
            ExpectedContent::CopyOf(source) => &mut open_examined(source).ok()?.0.take(LARGEST),
        };
        copy_through(
            &mut machine.scratch.borrow_mut(),
            content,
            &file,
            &write.path,
        )
        .ok()?;
        if matches!(write.content, ExpectedContent::CopyOf(_)) {
            file.rewind().ok()?;
        }
        Some(Self {
            write,
            file: file.into(),
        })
    }

    fn has(&self, content: Content<'_>, machine: &Linux) -> bool {
        match (content, &self.write.content) {
            (Content::Bytes(bytes), ExpectedContent::Text(text)) => bytes == text.as_bytes(),
            // Compare again, since an earlier resource may have changed the source.
            (Content::CopyOf(source), ExpectedContent::CopyOf(_)) => {
                matches!(
                    machine.has_content_of(&self.file, &self.write.path, source),
                    Ok(true)
                )
            }
            _ => false,
        }
    }
}

/// The maximum number of spares, each of which keeps a descriptor open.
const MOST: u64 = 512;
/// The descriptors that are left for other work, such as the removal of a deep tree.
const OTHER_DESCRIPTORS: u64 = 512;
/// The maximum size of a spare in bytes. A larger file is worth a write of its own.
const LARGEST: u64 = 32 << 10;
