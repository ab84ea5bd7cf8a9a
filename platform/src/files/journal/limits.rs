//! The limits on the number and the size of journals.

use std::path::Path;

use ccm_core::{Error, Result};

use crate::facts;
use crate::state::place::is_in_ram;

/// The limits on the stored journals.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// The maximum number of runs whose journals are kept.
    pub runs: usize,
    /// The maximum total size of all journals in bytes. They never take more than a quarter of the
    /// free space.
    pub size: u64,
    /// Whether `size` limits only the journals of earlier runs.
    pub exempts_current_run: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            runs: 10,
            size: 16 << 20,
            exempts_current_run: false,
        }
    }
}

/// The bytes that the journals may take during one run.
pub(super) struct Quota {
    total: u64,
    /// The limit for the earlier runs together.
    earlier: u64,
    /// What has set `total`, for a message.
    origin: String,
}

impl Quota {
    /// `room` is the space that would be free in `directory` without any journal.
    pub(super) fn new(limits: Limits, directory: &str, room: u64) -> Self {
        let mut quota = Self {
            total: room / 4,
            earlier: limits.size,
            origin: format!("a quarter of the free space in {directory}"),
        };
        if !limits.exempts_current_run {
            quota.lower(limits.size, "the `max_size` of undo.yaml");
        } else if is_in_ram(Path::new(directory)) == Some(true) {
            // A tmpfs can have more free space than the machine has memory.
            let share = limits.size.max(facts::spare_memory().available / 4);
            quota.lower(share, "its share of the available memory");
        }
        quota
    }

    fn lower(&mut self, total: u64, origin: &str) {
        if total < self.total {
            (self.total, self.origin) = (total, origin.into());
        }
    }

    /// The bytes that a journal reserves beyond its need: at most a 64th of the free space.
    pub(super) fn step(&self) -> u64 {
        (self.total / 16).min(1 << 20)
    }

    /// The bytes that remain for earlier runs if the current journal has this length.
    ///
    /// # Errors
    /// When the current journal alone is too large.
    pub(super) fn remainder(&self, length: u64) -> Result<u64> {
        let Self { total, origin, .. } = self;
        match total.checked_sub(length) {
            Some(rest) => Ok(rest.min(self.earlier)),
            None => Err(Error::limit(format!(
                "the journal would be larger than {total} bytes, {origin}"
            ))),
        }
    }
}
