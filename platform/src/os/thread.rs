//! Starts threads.
//!
//! The standard library's `spawn` is compiled again for each type of closure and result, at about
//! 2 KB each. All threads therefore take a boxed closure, and return nothing to it.

use std::io;
use std::sync::{Arc, Mutex};
use std::thread::{Builder, JoinHandle};

/// A thread with a result.
pub(crate) struct Worker<T> {
    thread: JoinHandle<()>,
    result: Arc<Mutex<Option<T>>>,
}

impl<T: Send + 'static> Worker<T> {
    pub(crate) fn start(name: &str, work: impl FnOnce() -> T + Send + 'static) -> io::Result<Self> {
        let result = Arc::new(Mutex::new(None));
        let shared = Arc::clone(&result);
        let work = move || {
            let value = work();
            if let Ok(mut result) = shared.lock() {
                *result = Some(value);
            }
        };
        let thread = spawn(Builder::new().name(name.to_owned()), Box::new(work))?;
        Ok(Self { thread, result })
    }

    /// Waits for the result. `None` if the thread has panicked.
    pub(crate) fn join(self) -> Option<T> {
        self.thread.join().ok()?;
        self.result.lock().ok()?.take()
    }
}

/// Starts a detached thread with a small stack.
pub(crate) fn detach(name: &str, work: Box<dyn FnOnce() + Send>) -> io::Result<()> {
    let builder = Builder::new().name(name.to_owned()).stack_size(SMALL_STACK);
    spawn(builder, work).map(drop)
}

fn spawn(builder: Builder, work: Box<dyn FnOnce() + Send>) -> io::Result<JoinHandle<()>> {
    builder.spawn(work)
}

const SMALL_STACK: usize = 64 << 10;
