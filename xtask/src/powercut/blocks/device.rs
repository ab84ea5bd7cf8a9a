//! A disk that records its writes and flushes: a FUSE server with a file for a loop device.
//!
//! A write stays in flight for a random time, and is logged when it completes. A flush completes at
//! once and overtakes such writes, as the block layer allows. So a write is safe only if somebody
//! has waited for it before the flush.
//!
//! The server's second file is a console. Its texts go into the same log, which so shows what had
//! reached the disk when a command started or ccm reported its result.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, UNIX_EPOCH};
use std::{fs, io, mem, thread};

use anyhow::{Context, Result};
use fuser::{
    BackgroundSession, Config, Errno, FileAttr, FileHandle, FileType, Filesystem, FopenFlags,
    Generation, INodeNo, InitFlags, KernelConfig, LockOwner, OpenFlags, ReplyAttr, ReplyData,
    ReplyEmpty, ReplyEntry, ReplyOpen, ReplyWrite, Request, WriteFlags,
};

use super::image::{BLOCK, Block, Event, Image};
use crate::dice::Dice;

/// A running server, which ends when this is dropped.
pub struct Device {
    folder: PathBuf,
    state: Shared,
    _session: BackgroundSession,
}

#[derive(Clone)]
struct Shared(Arc<Mutex<State>>);

struct State {
    image: Image,
    log: Vec<Event>,
}

struct Server {
    state: Shared,
    in_flight: Sender<Write>,
}

/// A write that has not completed.
struct Write {
    offset: u64,
    data: Vec<u8>,
    reply: ReplyWrite,
}

impl Device {
    /// Serves an image in a folder.
    pub fn start(image: Image, folder: &Path, dice: Dice) -> Result<Self> {
        fs::create_dir_all(folder)?;
        let log = Vec::new();
        let state = Shared(Arc::new(Mutex::new(State { image, log })));
        let (in_flight, writes) = mpsc::channel();
        let server = Server {
            state: state.clone(),
            in_flight,
        };
        let completed = state.clone();
        thread::spawn(move || complete(&writes, &completed, dice));
        let session = fuser::spawn_mount(server, folder, &Config::default());
        Ok(Self {
            folder: folder.to_owned(),
            state,
            _session: session.context("cannot mount with FUSE")?,
        })
    }

    pub fn disk(&self) -> PathBuf {
        self.folder.join("disk")
    }

    pub fn console(&self) -> PathBuf {
        self.folder.join("console")
    }

    /// All that has happened so far.
    pub fn take_log(&self) -> Vec<Event> {
        mem::take(&mut self.state.lock().log)
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Completes the writes in flight, late and in a random order, until the server ends.
fn complete(writes: &Receiver<Write>, state: &Shared, mut dice: Dice) {
    let mut waiting = Vec::new();
    while let Some(write) = waiting.pop().or_else(|| writes.recv().ok()) {
        waiting.push(write);
        thread::sleep(Duration::from_micros(dice.pick(LATENCIES)));
        waiting.extend(writes.try_iter());
        let write = waiting.swap_remove(dice.roll(waiting.len()));
        let mut state = state.lock();
        for (offset, block) in (write.offset..)
            .step_by(BLOCK)
            .zip(write.data.chunks(BLOCK))
        {
            let block = Block::from(block);
            state.image.write(offset, &block);
            state.log.push(Event::Write(offset, block));
        }
        write.reply.written(write.data.len() as u32);
    }
}

impl Server {
    fn attributes(&self, ino: INodeNo) -> FileAttr {
        let (kind, size) = match ino {
            DISK => (FileType::RegularFile, self.state.lock().image.size),
            CONSOLE => (FileType::RegularFile, 0),
            _ => (FileType::Directory, 0),
        };
        FileAttr {
            ino,
            size,
            blocks: 0,
            atime: UNIX_EPOCH,
            mtime: UNIX_EPOCH,
            ctime: UNIX_EPOCH,
            crtime: UNIX_EPOCH,
            kind,
            perm: 0o700,
            nlink: 1,
            uid: 0,
            gid: 0,
            rdev: 0,
            blksize: BLOCK as u32,
            flags: 0,
        }
    }
}

impl Filesystem for Server {
    fn init(&mut self, _: &Request, config: &mut KernelConfig) -> io::Result<()> {
        // If this process is killed, its last unmount waits for this server. A kernel without the
        // timeout then needs a write to `/sys/fs/fuse/connections/N/abort`.
        let _ = config.set_request_timeout(Duration::from_secs(30));
        config
            .add_capabilities(InitFlags::FUSE_ASYNC_DIO)
            .map_err(|_| io::Error::other("FUSE cannot have several writes in flight"))
    }

    fn lookup(&self, _: &Request, _: INodeNo, name: &OsStr, reply: ReplyEntry) {
        match name.to_str() {
            Some("disk") => reply.entry(&CACHED, &self.attributes(DISK), Generation(0)),
            Some("console") => reply.entry(&CACHED, &self.attributes(CONSOLE), Generation(0)),
            _ => reply.error(Errno::ENOENT),
        }
    }

    fn getattr(&self, _: &Request, ino: INodeNo, _: Option<FileHandle>, reply: ReplyAttr) {
        reply.attr(&CACHED, &self.attributes(ino));
    }

    fn open(&self, _: &Request, _: INodeNo, _: OpenFlags, _: bool, reply: ReplyOpen) {
        reply.opened(FileHandle(0), FopenFlags::FOPEN_DIRECT_IO);
    }

    fn read(
        &self,
        _: &Request,
        _: INodeNo,
        _: FileHandle,
        offset: u64,
        size: u32,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyData,
    ) {
        if !is_aligned(offset, size as usize) {
            return reply.error(Errno::EINVAL);
        }
        let state = self.state.lock();
        let offsets = (offset..offset + u64::from(size)).step_by(BLOCK);
        reply.data(&Vec::from_iter(offsets.map(|offset| state.image.block(offset))).concat());
    }

    fn write(
        &self,
        _: &Request,
        ino: INodeNo,
        _: FileHandle,
        offset: u64,
        data: &[u8],
        _: WriteFlags,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        if ino == CONSOLE {
            let text = String::from_utf8_lossy(data).into_owned();
            self.state.lock().log.push(Event::Console(text));
            reply.written(data.len() as u32);
        } else if is_aligned(offset, data.len()) {
            let data = data.to_vec();
            // A reply that is dropped reports an I/O error.
            let _ = self.in_flight.send(Write {
                offset,
                data,
                reply,
            });
        } else {
            reply.error(Errno::EINVAL);
        }
    }

    fn fsync(&self, _: &Request, ino: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        if ino == DISK {
            self.state.lock().log.push(Event::Flush);
        }
        reply.ok();
    }
}

fn is_aligned(offset: u64, length: usize) -> bool {
    offset.is_multiple_of(BLOCK as u64) && length.is_multiple_of(BLOCK)
}

const DISK: INodeNo = INodeNo(2);
const CONSOLE: INodeNo = INodeNo(3);
/// How long the kernel may keep names and attributes, which never change.
const CACHED: Duration = Duration::from_secs(3600);
/// The microseconds between the completions of two writes.
const LATENCIES: &[u64] = &[0, 0, 0, 50, 200, 1000];
