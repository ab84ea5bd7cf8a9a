//! Reports a thread that is blocked until the kernel has entropy.
//!
//! Before Linux 5.4, a board without a disk may need minutes to gather them. The wait is observed
//! and not predicted, since a later kernel gathers them only for a caller that blocks.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The reason for a wait, and its remedy.
const REASON: &str = "TLS waits for random numbers, since the kernel lacks entropy: start a \
                      daemon such as haveged or urngd before ccm";
/// A shorter wait is not reported.
const BRIEF: Duration = Duration::from_secs(2);

static SINCE: Mutex<Option<Instant>> = Mutex::new(None);

fn since() -> MutexGuard<'static, Option<Instant>> {
    SINCE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Calls a function that blocks until the kernel has random numbers.
#[cfg(feature = "tls")]
pub(crate) fn during(draw: impl FnOnce()) {
    since().get_or_insert_with(Instant::now);
    draw();
    since().take();
}

/// The reason, while a thread is waiting.
pub(crate) fn reason() -> Option<&'static str> {
    since()
        .is_some_and(|since| since.elapsed() >= BRIEF)
        .then_some(REASON)
}

/// The warning about a wait. It is returned only once.
#[must_use]
pub fn warning() -> Option<&'static str> {
    static HAS_WARNED: AtomicBool = AtomicBool::new(false);
    reason().filter(|_| !HAS_WARNED.swap(true, Ordering::Relaxed))
}
