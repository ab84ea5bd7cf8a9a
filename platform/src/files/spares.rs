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
use std::rc::Rc;

use ccm_core::host::{Content, ExpectedContent, ExpectedWrite, FileKind, Files};
use ccm_core::value::{NameMap, Text};
use nix::fcntl::OFlag;
use nix::sys::stat::Mode;

use super::ahead::{Inherited, MANY, Room};
use super::replace::copy_through;
use super::target::Target;
use super::{kind, order};
use crate::Linux;
use crate::open::{open_directory, open_examined, split};
use crate::os::wide::{descriptor_limit, fstat, fstatfs, lstat, openat, stat};

#[derive(Default)]
struct Spares {
    /// The writes that are still to be examined. A series ends at each `None`.
    expected: Vec<Option<ExpectedWrite>>,
    /// The index in `expected` of each path.
    positions: NameMap<usize>,
    /// In the order of their turns.
    written: VecDeque<Spare>,
}

struct Spare {
    write: ExpectedWrite,
    file: OwnedFd,
    /// Of the directory in which the file was created.
    inherited: Rc<Inherited>,
}

/// The directory of an expected file, or its nearest parent that exists.
struct Place {
    /// The path of the directory that the file will be in.
    wanted: Text,
    directory: OwnedFd,
    inherited: Rc<Inherited>,
}

thread_local! {
    static SPARES: RefCell<Option<Spares>> = const { RefCell::new(None) };
}

/// Replaces the list of expected writes.
pub(super) fn expect(expected: Vec<Option<ExpectedWrite>>) {
    let spares = Spares {
        expected,
        ..Spares::default()
    };
    SPARES.set(Some(spares));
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
    let spare = spares.take(machine, target, device);
    SPARES.set(Some(spares));
    let is_alike = |spare: &Spare| {
        Inherited::of(&target.directory, target.path).as_ref() == Some(&spare.inherited)
    };
    let spare = spare.filter(|spare| spare.has(content, machine) && is_alike(spare))?;
    Some(spare.file)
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
            self.written = write_ahead(series, machine, target, device)?;
        }
        let is_own = |spare: &Spare| *spare.write.path == *target.path;
        // The turns of the spares before this one are over.
        for _ in 0..self.written.iter().position(is_own)? {
            self.written.pop_front();
        }
        self.written.pop_front()
    }
}

/// Takes the first writes of a series, and makes spares for those that will change a file.
fn write_ahead(
    series: &mut [Option<ExpectedWrite>],
    machine: &Linux,
    first: &Target<'_>,
    device: u64,
) -> Option<VecDeque<Spare>> {
    let room = Room::on(&fstatfs(first.directory.as_fd()).ok()?);
    let most = MOST
        .min(descriptor_limit().ok()?.saturating_sub(OTHER_DESCRIPTORS))
        .min(room.inodes)
        .min(room.bytes / LARGEST);
    let mut due = Vec::new();
    for write in series.iter_mut().map_while(Option::take) {
        if will_change(&write, machine, device) {
            due.push(write);
        }
        if due.len() as u64 >= most {
            break;
        }
    }
    if due.len() < MANY {
        return None;
    }
    let (mut written, mut place) = (VecDeque::new(), None);
    for write in due {
        let wanted = split(&write.path).0;
        place.take_if(|place: &mut Place| *place.wanted != *wanted);
        place = place.or_else(|| Place::of(&write.path, device));
        if let Some(spare) = place
            .as_ref()
            .and_then(|place| Spare::create(write, place, machine))
        {
            written.push_back(spare);
        }
    }
    // Ignore an error: at its turn, each spare reports its own failed writes.
    let _ = nix::unistd::syncfs(&first.directory);
    Some(written)
}

/// Whether a write is small, and its file is missing or has other content.
fn will_change(write: &ExpectedWrite, machine: &Linux, device: u64) -> bool {
    let size = match &write.content {
        ExpectedContent::Text(text) => text.len() as u64,
        ExpectedContent::CopyOf(source) if machine.reach_target(source).is_err() => return false,
        ExpectedContent::CopyOf(source) => stat(source).map_or(0, |source| source.st_size),
    };
    if !(1..=LARGEST).contains(&size) || machine.reach(&write.path).is_err() {
        return false;
    }
    let Ok(old) = lstat(&write.path) else {
        return true;
    };
    let is_same = || match &write.content {
        ExpectedContent::Text(text) => machine.holds(&write.path, text.as_bytes()),
        ExpectedContent::CopyOf(source) => machine.same(&write.path, source),
    };
    let is_plain = kind(&old) == FileKind::Regular && old.st_dev == device;
    is_plain && (old.st_size != size || matches!(is_same(), Ok(false)))
}

impl Place {
    fn of(path: &str, device: u64) -> Option<Self> {
        let wanted = split(path).0;
        let mut ancestors = std::path::Path::new(wanted).ancestors();
        let nearest = ancestors.find(|ancestor| ancestor.exists())?.to_str()?;
        let directory = open_directory(nearest).ok()?;
        if fstat(&directory).ok()?.st_dev != device {
            return None;
        }
        let inherited = Inherited::of(&directory, path)?.into();
        Some(Self {
            wanted: wanted.into(),
            directory,
            inherited,
        })
    }
}

impl Spare {
    fn create(write: ExpectedWrite, place: &Place, machine: &Linux) -> Option<Self> {
        let flags = OFlag::O_TMPFILE | OFlag::O_RDWR | OFlag::O_CLOEXEC;
        let file = openat(&place.directory, ".", flags, Mode::S_IRUSR | Mode::S_IWUSR);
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
            inherited: place.inherited.clone(),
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
