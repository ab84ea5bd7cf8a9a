//! What a run did to a disk: its system calls, turned into changes and flushes in the order in
//! which they happened.
//!
//! A system call that is about the disk and not known here is an error. The caller compares the
//! disk that the recorded changes give with the real one, so a change that is missed or
//! misunderstood is noticed.

use std::collections::BTreeMap;
use std::fmt;

use anyhow::{Context, Result, bail};

use super::disk::{Content, Disk, Edit, Found, Inode, Number, Part, TOP};
use super::processes::{Open, Process, Processes};
use super::trace::Call;
use crate::Outcome;

/// An entry of the log of a run.
#[derive(Clone, Debug)]
pub enum Entry {
    /// Edits that a file system makes together, or not at all.
    Change { text: String, edits: Vec<Edit> },
    /// Everything about this inode is on the disk when the call returns.
    Flush(Number),
    /// The device has received the data of this file, but may hold it only in its cache.
    WriteOut(Number),
}

impl Entry {
    pub fn is_change(&self) -> bool {
        matches!(self, Self::Change { .. })
    }

    /// The parts of the disk that the entry changes.
    pub fn parts(&self) -> impl Iterator<Item = Part> + '_ {
        let edits = match self {
            Self::Change { edits, .. } => edits.as_slice(),
            Self::Flush(_) | Self::WriteOut(_) => &[],
        };
        edits.iter().map(Edit::part)
    }
}

pub struct Recording {
    /// The disk as the run left it.
    pub disk: Disk,
    pub log: Vec<Entry>,
    /// The system calls of `ccm` itself that had to do with the disk, successful or not.
    pub points: Vec<Point>,
    /// The length of the log each time that the first process has started a program.
    pub starts: Vec<usize>,
}

/// A system call of a run, as strace's `--inject` finds it again.
pub struct Point {
    pub name: String,
    /// How many calls of this name there had been, with this one.
    pub count: usize,
    /// How many changes there had been.
    pub changes: usize,
}

impl fmt::Display for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.name, self.count)
    }
}

/// System calls that change nothing on a disk but times.
#[rustfmt::skip]
const HARMLESS: &[&str] = &[
    "access", "execve", "faccessat", "faccessat2", "fadvise64", "fgetxattr", "flistxattr", "flock", "fstat", "fstatfs",
    "getcwd", "getdents64", "getxattr", "ioctl", "lgetxattr", "listxattr", "llistxattr", "lstat", "mmap", "newfstatat",
    "poll", "pread64", "readlink", "readlinkat", "stat", "statfs", "statx", "utimensat",
];

impl Recording {
    /// Follows the calls of a run that found this disk as its root. The first process is `chroot`,
    /// which becomes `ccm` by its last `execve`.
    pub fn new(disk: Disk, calls: &[Call]) -> Result<Self> {
        let mut recording = Self {
            disk,
            log: Vec::new(),
            points: Vec::new(),
            starts: Vec::new(),
        };
        let mut processes = Processes::of(calls);
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        let is_ccm = |call: &Call| call.process == calls[0].process;
        let becomes_ccm = |call: &Call| is_ccm(call) && call.name == "execve" && call.result == 0;
        let start = calls
            .iter()
            .rposition(becomes_ccm)
            .context("nothing was run")?;
        for (at, call) in calls.iter().enumerate() {
            let count = counts.entry(&call.name).or_default();
            *count += usize::from(is_ccm(call));
            if at <= start {
                continue;
            }
            if call.name == "execve"
                && call.result == 0
                && processes.parent(call.process) == Some(calls[0].process)
            {
                recording.starts.push(recording.log.len());
            }
            let process = processes.get(call.process);
            let newest = call.clone().newest();
            if is_ccm(call) && call.name != "close" && recording.concerns(process, &newest) {
                let (name, count) = (call.name.clone(), *count);
                let changes = recording.cuts() - 1;
                recording.points.push(Point {
                    name,
                    count,
                    changes,
                });
            }
            if call.result >= 0 {
                recording.follow(process, &newest)?;
            }
        }
        Ok(recording)
    }

    /// The number of places at which a power cut differs: before the changes, and after each.
    pub fn cuts(&self) -> usize {
        self.log.iter().filter(|entry| entry.is_change()).count() + 1
    }

    /// Whether a call names something on the disk.
    fn concerns(&self, process: &Process, call: &Call) -> bool {
        let named = |argument: usize| {
            let found = self.find(process, call, argument, false);
            found.inode.is_some() || found.directory.is_some_and(|directory| directory != TOP)
        };
        process.files.contains_key(&call.number(0))
            || (0..call.arguments.len())
                .any(|argument| call.path(argument).is_some() && named(argument))
    }

    /// Where the path leads that is this argument. The argument before it is the directory that it
    /// starts from.
    fn find(&self, process: &Process, call: &Call, argument: usize, follow: bool) -> Found {
        let path = call.path(argument).unwrap_or_default();
        let open = |number: i64| process.files.get(&number).map(|open| open.inode);
        if let Some(descriptor) = path.strip_prefix("/proc/self/fd/") {
            let inode = descriptor.parse().ok().and_then(open);
            return Found {
                inode,
                ..Found::default()
            };
        }
        let start = match argument.checked_sub(1).map(|before| call.word(before)) {
            Some("AT_FDCWD") => process.directory,
            Some(_) => open(call.number(argument - 1)),
            None => None,
        };
        self.disk.walk(start, &path, follow)
    }

    fn follow(&mut self, process: &mut Process, call: &Call) -> Outcome {
        match &*call.name {
            "openat" => self.open(process, call),
            // No program here passes on more than its three streams.
            "execve" => process.files.retain(|number, _| *number <= 2),
            "close" => drop(process.files.remove(&call.number(0))),
            "dup" | "dup2" | "dup3" | "fcntl" => duplicate(process, call),
            "umask" => process.mask = call.number(0) as u32,
            "chdir" => {
                let path = call.path(0).unwrap_or_default();
                process.directory = self.disk.walk(process.directory, &path, true).inode;
            }
            "fchdir" => {
                process.directory = process.files.get(&call.number(0)).map(|open| open.inode)
            }
            "mkdirat" => {
                let directory = Inode::directory(call.number(2) as u32 & !process.mask);
                self.create(&self.find(process, call, 1, false), directory);
            }
            "symlinkat" => {
                let link = Content::Link(call.path(0).unwrap_or_default());
                self.create(&self.find(process, call, 2, false), Inode::new(link, 0o777));
            }
            "linkat" | "renameat2" | "unlinkat" => self.rename(process, call),
            "read" | "write" | "pwrite64" | "lseek" | "ftruncate" | "fallocate" => {
                self.data(process, call)?
            }
            "fchmodat" | "fchownat" | "setxattrat" | "removexattrat" => {
                self.attributes(process, call)
            }
            "fsync" | "fdatasync" => {
                let file = process.files.get(&call.number(0));
                self.log.extend(file.map(|open| Entry::Flush(open.inode)));
            }
            "sync_file_range" if is_whole_write_out(call) => {
                let file = process.files.get(&call.number(0));
                self.log
                    .extend(file.map(|open| Entry::WriteOut(open.inode)));
            }
            // Without the wait, or for a part of the file, the call makes nothing safe.
            "sync_file_range" => {}
            "syncfs" => self.log.extend(self.disk.numbers().map(Entry::Flush)),
            name if HARMLESS.contains(&name) || !self.concerns(process, call) => {}
            name => bail!("the system call {name} is not known to the replay"),
        }
        Ok(())
    }

    /// Adds a change to the log and makes it.
    fn change(&mut self, text: String, edits: Vec<Edit>) {
        for edit in &edits {
            self.disk.edit(edit);
        }
        self.log.push(Entry::Change { text, edits });
    }

    /// Makes an inode under a name that nothing had.
    fn create(&mut self, found: &Found, inode: Inode) -> Option<Number> {
        let (directory, number) = (found.directory?, self.disk.unused());
        let name = Edit::Name(directory, found.name.clone(), Some(number));
        let text = format!("create {}", found.name);
        self.change(text, vec![Edit::Create(number, inode), name]);
        Some(number)
    }

    fn create_unnamed(&mut self, inode: Inode) -> Number {
        let (text, number) = ("create an unnamed file".to_owned(), self.disk.unused());
        self.change(text, vec![Edit::Create(number, inode)]);
        number
    }

    fn open(&mut self, process: &mut Process, call: &Call) {
        let flags = call.word(2);
        let found = self.find(process, call, 1, !flags.contains("O_NOFOLLOW"));
        let mode = call.number(3) as u32 & !process.mask;
        let new = Inode::new(Content::File(Vec::new()), mode);
        let inode = match found.inode {
            None if flags.contains("O_CREAT") => self.create(&found, new),
            Some(_) if flags.contains("O_TMPFILE") => Some(self.create_unnamed(new)),
            Some(inode) if flags.contains("O_TRUNC") => {
                self.resize(inode, 0);
                Some(inode)
            }
            inode => inode,
        };
        let position = (!flags.contains("O_APPEND")).then_some(0);
        match inode {
            Some(inode) => process.files.insert(call.result, Open { inode, position }),
            None => process.files.remove(&call.result),
        };
    }

    /// `linkat`, `renameat2` and `unlinkat`: where the old and the new name lead from now on.
    fn rename(&mut self, process: &Process, call: &Call) {
        let flags = call.arguments.last().map_or("", String::as_str);
        let old = self.find(process, call, 1, flags.contains("AT_SYMLINK_FOLLOW"));
        let name = |found: &Found, inode| {
            let directory = found.directory?;
            Some(Edit::Name(directory, found.name.clone(), inode))
        };
        let (text, edits) = if call.name == "unlinkat" {
            (format!("remove {}", old.name), [name(&old, None), None])
        } else {
            let new = self.find(process, call, 3, false);
            let old_leads_to = match &*call.name {
                "linkat" => old.inode,
                _ => new.inode.filter(|_| flags.contains("RENAME_EXCHANGE")),
            };
            (
                format!("{} {} {}", call.name, old.name, new.name),
                [name(&old, old_leads_to), name(&new, old.inode)],
            )
        };
        self.change(text, edits.into_iter().flatten().collect());
    }

    /// Calls on an open file that read, write, or change its size.
    fn data(&mut self, process: &mut Process, call: &Call) -> Outcome {
        let Some(file) = process.files.get_mut(&call.number(0)) else {
            return Ok(());
        };
        let (inode, count) = (file.inode, call.result as usize);
        let Some(Content::File(data)) = self.disk.get(inode).map(|inode| &inode.content) else {
            return Ok(());
        };
        let size = data.len();
        let at = file.position.unwrap_or(size);
        match &*call.name {
            "read" => file.seek(at + count),
            "lseek" => file.seek(count),
            "write" => {
                file.seek(at + count);
                self.write(inode, at, call)?;
            }
            "pwrite64" => self.write(inode, call.number(3) as usize, call)?,
            "ftruncate" => self.resize(inode, call.number(1) as usize),
            "fallocate" if call.word(1) == "0" => {
                self.resize(inode, size.max((call.number(2) + call.number(3)) as usize));
            }
            _ => {}
        }
        Ok(())
    }

    fn write(&mut self, inode: Number, at: usize, call: &Call) -> Outcome {
        let mut bytes = call.bytes(1).context("strace has cut a text short")?;
        bytes.truncate(call.result as usize);
        let text = format!("write {} bytes to {}", bytes.len(), self.disk.name(inode));
        self.change(text, vec![Edit::Write(inode, at, bytes)]);
        Ok(())
    }

    fn resize(&mut self, inode: Number, size: usize) {
        let text = format!("resize {} to {size} bytes", self.disk.name(inode));
        self.change(text, vec![Edit::Resize(inode, size)]);
    }

    /// Owner, mode and extended attributes.
    fn attributes(&mut self, process: &Process, call: &Call) {
        let follow = !call
            .word(call.arguments.len() - 1)
            .contains("AT_SYMLINK_NOFOLLOW");
        let Some(number) = self.find(process, call, 1, follow).inode else {
            return;
        };
        let Some(inode) = self.disk.get(number) else {
            return;
        };
        let edits = match &*call.name {
            "fchmodat" => vec![Edit::Mode(number, call.number(2) as u32)],
            "fchownat" => {
                // -1 leaves an owner as it is. A change takes the special bits away from a file.
                let new = |argument, old| u32::try_from(call.number(argument)).unwrap_or(old);
                let special = match inode.content {
                    Content::File(_) => 0o6000,
                    _ => 0,
                };
                let owner = Edit::Owner(number, new(2, inode.uid), new(3, inode.gid));
                vec![owner, Edit::Mode(number, inode.mode & !special)]
            }
            _ => {
                let name = call.path(2).unwrap_or_default();
                vec![Edit::Extended(number, name, call.bytes(3))]
            }
        };
        let text = format!("{} {}", call.name, self.disk.name(number));
        self.change(text, edits);
    }
}

/// Whether a `sync_file_range` writes all of a file, and waits for that.
fn is_whole_write_out(call: &Call) -> bool {
    const ALL: &str =
        "SYNC_FILE_RANGE_WAIT_BEFORE|SYNC_FILE_RANGE_WRITE|SYNC_FILE_RANGE_WAIT_AFTER";
    call.arguments[1..] == ["0", "0", ALL]
}

/// A copy of a descriptor. The two share one position, which matters only to programs that write
/// through both.
fn duplicate(process: &mut Process, call: &Call) {
    if call.name == "fcntl" && !call.word(1).starts_with("F_DUPFD") {
        return;
    }
    match process.files.get(&call.number(0)).copied() {
        Some(open) => process.files.insert(call.result, open),
        None => process.files.remove(&call.result),
    };
}
