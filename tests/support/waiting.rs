//! Waits that do not depend on the speed of the machine.
//!
//! A test waits for an event, such as a file, a line of output or the end of a process. A clock may
//! only end a test that hangs, so all tests share the limit [`PATIENCE`]. To show that something
//! does not wait, make the wait last [`FOREVER`]. Lower bounds on time hold on every machine.

#![allow(clippy::panic)]

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

/// The time after which a step of a test counts as hanging.
pub const PATIENCE: Duration = Duration::from_secs(120);

/// A time that no test outlasts.
pub const FOREVER: Duration = Duration::from_secs(3600);

/// Calls `ask` until it has an answer. `None` if it has none within [`PATIENCE`].
pub fn poll<T>(mut ask: impl FnMut() -> Option<T>) -> Option<T> {
    let began = Instant::now();
    loop {
        let is_last = began.elapsed() > PATIENCE;
        let answer = ask();
        if answer.is_some() || is_last {
            return answer;
        }
        thread::sleep(Duration::from_millis(10));
    }
}

/// Calls `ask` until it has an answer.
#[track_caller]
pub fn wait_for<T>(what: &str, ask: impl FnMut() -> Option<T>) -> T {
    let Some(answer) = poll(ask) else {
        panic!("waited in vain for {what}");
    };
    answer
}

/// Waits until a condition holds.
#[track_caller]
pub fn wait_until(what: &str, mut condition: impl FnMut() -> bool) {
    wait_for(what, || condition().then_some(()));
}

/// Runs `work` on another thread, and fails if it hangs.
#[track_caller]
pub fn in_time<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    let (sender, result) = channel();
    thread::spawn(move || sender.send(work()));
    match result.recv_timeout(PATIENCE) {
        Ok(result) => result,
        Err(RecvTimeoutError::Timeout) => panic!("no result after {PATIENCE:?}"),
        Err(RecvTimeoutError::Disconnected) => panic!("the work has panicked"),
    }
}

/// Tests a time limit that must expire, but only after some preparation.
///
/// `attempt` returns `None` if the limit has expired too early, and is then called with twice the
/// limit. So a fast machine waits briefly, and a slow one gets the time that it needs.
#[track_caller]
pub fn with_growing_limit<T>(first: Duration, mut attempt: impl FnMut(Duration) -> Option<T>) -> T {
    let mut limit = first / 2;
    wait_for("a limit that is long enough", || {
        limit *= 2;
        attempt(limit)
    })
}
