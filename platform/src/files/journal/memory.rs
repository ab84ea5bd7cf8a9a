//! Limits the size of a journal, because an undo must load the entries of all paths into memory.

use ccm_core::{Error, Result};
use nix::sys::sysinfo::sysinfo;

use super::format::Record;
use crate::os::wide::has_memory_limit;

/// An estimate of the memory that an undo needs.
#[derive(Default)]
pub(super) struct Memory {
    pub(super) needed: u64,
    /// The largest amount of memory that was found to be available.
    available: u64,
}

impl Memory {
    /// Adds a path's record to the memory estimate.
    ///
    /// # Errors
    /// When the undo would need more than half of the machine's memory, or more than this process
    /// may have.
    pub(super) fn add(&mut self, record: &Record) -> Result<()> {
        let needed = self.needed + PER_PATH + COPIES * (record.size() - record.length);
        if needed > self.available.max(STEP) {
            let asked = needed + STEP;
            let system = sysinfo().ok();
            let is_free = system.is_some_and(|it| asked <= it.ram_unused()) && !is_limited();
            // Avoid the probe if possible. The allocator keeps the probe's pages, and then uses
            // them in place of memory that was freed.
            if system.is_some_and(|it| asked > it.ram_total() / 2)
                || !(is_free || can_allocate(asked))
            {
                let text = "the journal would list too many paths to fit in memory during an undo";
                return Err(Error::limit(text));
            }
            self.available = asked;
        }
        self.needed = needed;
        Ok(())
    }
}

/// Whether the kernel may refuse memory that is free, because of `ulimit` or strict overcommit.
fn is_limited() -> bool {
    let overcommit = std::fs::read("/proc/sys/vm/overcommit_memory").unwrap_or_default();
    has_memory_limit() || !matches!(overcommit.first(), Some(b'0' | b'1'))
}

/// Whether this many bytes can be allocated. The pages are not touched.
fn can_allocate(bytes: u64) -> bool {
    let mut probe = Vec::<u8>::new();
    let result = probe.try_reserve_exact(bytes.try_into().unwrap_or(usize::MAX));
    std::hint::black_box(probe);
    result.is_ok()
}

/// The memory overhead of maps and indexes per path, in bytes. Together with [`COPIES`], the
/// estimate also covers an undo by ccm 0.9.0, which needs several times as much as this version.
const PER_PATH: u64 = 768;
/// The maximum number of copies of an entry's text in memory.
const COPIES: u64 = 8;
/// The available memory is checked again after this many bytes.
const STEP: u64 = 1 << 20;
