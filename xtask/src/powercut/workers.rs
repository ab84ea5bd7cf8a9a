//! Shares jobs among threads, one for each processor.
//!
//! A machine's mounts belong to the thread that made them, so each worker makes its own machine.

use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;

use anyhow::{Result, anyhow};

use crate::support::shell;

/// The jobs that no worker has taken.
pub struct Queue<'a, Job> {
    jobs: &'a [Job],
    taken: AtomicUsize,
}

impl<'a, Job> Queue<'a, Job> {
    pub fn take(&self) -> Option<&'a Job> {
        self.jobs.get(self.taken.fetch_add(1, Relaxed))
    }
}

/// Calls `work` in each thread with a folder for its machine, and adds up the results.
pub fn share<Job: Sync>(
    jobs: &[Job],
    work: impl Fn(&Path, &Queue<Job>) -> Result<usize> + Sync,
) -> Result<usize> {
    let taken = AtomicUsize::new(0);
    let (queue, work) = (&Queue { jobs, taken }, &work);
    let count = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        let start = |number| {
            let folder = shell::target().join(format!("powercut/{number}"));
            scope.spawn(move || work(&folder, queue))
        };
        let workers = Vec::from_iter((0..count.min(jobs.len())).map(start));
        let ended = workers.into_iter().map(|worker| worker.join());
        ended
            .map(|result| result.map_err(|_| anyhow!("a worker panicked"))?)
            .sum()
    })
}
