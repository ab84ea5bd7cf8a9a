//! The point in time at which an operation gives up.

use std::time::{Duration, Instant};

/// The latest time at which an operation may end. Nested operations share the deadline of the
/// outer one, so waiting times never add up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Deadline(Instant);

impl Deadline {
    /// A deadline this far from now, at most ten years.
    pub fn after(duration: Duration) -> Self {
        const LONGEST: Duration = Duration::from_secs(10 * 365 * 24 * 3600);
        Deadline(Instant::now() + duration.min(LONGEST))
    }

    /// The time left; `None` once the deadline has passed.
    pub fn remaining(self) -> Option<Duration> {
        let left = self.0.saturating_duration_since(Instant::now());
        (!left.is_zero()).then_some(left)
    }

    /// Whether no time is left.
    pub fn has_passed(self) -> bool {
        self.remaining().is_none()
    }

    pub(crate) fn later_by(self, duration: Duration) -> Self {
        self.0.checked_add(duration).map_or(self, Deadline)
    }

    /// The deadline for one of `parts` attempts that share the remaining time equally.
    pub(crate) fn share(self, parts: usize) -> Self {
        let parts = u32::try_from(parts).unwrap_or(u32::MAX).max(1);
        Deadline::after(self.remaining().unwrap_or_default() / parts)
    }
}

/// The time limits of a login. Each step has its own limit, so that a silent server is left after
/// one step, while a distant server can take several.
#[derive(Clone, Copy)]
pub(crate) struct Steps {
    each: Duration,
    end: Deadline,
}

impl Steps {
    /// Gives each step the time that is left until `first`. No step goes on after `end`.
    pub(crate) fn new(first: Deadline, end: Deadline) -> Self {
        let each = first.remaining().unwrap_or_default();
        Steps { each, end }
    }

    /// The deadline of a step that starts now.
    pub(crate) fn start(self) -> Deadline {
        self.end.min(Deadline::after(self.each))
    }
}
