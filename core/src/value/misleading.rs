//! Facts and variables whose values are probably not what their reader expects.
//!
//! A map cannot reach the evaluation that reads it, so it sets a flag here. `render::Slips` takes
//! the flags before and after an evaluation, which thus gets only its own reads.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::sync::atomic::AtomicBool;
use core::sync::atomic::Ordering::Relaxed;

use crate::error::Error;

/// The misleading values of one map, and which of them were read.
pub struct Misleading {
    paths: Vec<(String, AtomicBool)>,
    has_reads: AtomicBool,
    slip: Box<Explain>,
}

/// Returns the slip for the read of a path, if there is one.
type Explain = dyn Fn(&str) -> Option<Error> + Send + Sync;

impl Misleading {
    /// Each of the `paths` has its keys joined by dots.
    #[must_use]
    pub fn new(paths: Vec<String>, slip: Box<Explain>) -> Self {
        let paths = paths.into_iter().map(|path| (path, AtomicBool::default()));
        Self {
            paths: paths.collect(),
            has_reads: AtomicBool::default(),
            slip,
        }
    }

    /// Notes that a path was read.
    pub fn note(&self, read: &str) {
        if let Some((_, is_read)) = self.paths.iter().find(|(path, _)| path == read) {
            is_read.store(true, Relaxed);
            self.has_reads.store(true, Relaxed);
        }
    }

    /// Passes a slip to `add` for each path that was read since the last call.
    pub(crate) fn take(&self, add: &dyn Fn(Error)) {
        if !self.has_reads.load(Relaxed) {
            return;
        }
        // Some processors cannot swap a byte atomically, and only one thread evaluates.
        self.has_reads.store(false, Relaxed);
        for (path, is_read) in self.paths.iter().filter(|(_, flag)| flag.load(Relaxed)) {
            is_read.store(false, Relaxed);
            if let Some(slip) = (self.slip)(path) {
                add(slip);
            }
        }
    }
}

impl fmt::Debug for Misleading {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Misleading")
    }
}
