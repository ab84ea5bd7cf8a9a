//! Downloads in a thread of their own.
//!
//! The thread writes into a pipe. The reader waits for the pipe as for any other file, so that a
//! signal ends the wait at once, and memory does not grow with the download.

use std::fs::File;
use std::io::{ErrorKind, Write};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use ccm_core::{Error, Result};

use crate::os::errno::{fault, io_fault};
use crate::os::thread::Worker;
use crate::source::Answer;

/// A download under way.
pub(crate) struct Download {
    worker: Worker<Result<Answer>>,
    size: Arc<OnceLock<u64>>,
}

/// The end of the pipe that the thread writes to.
pub(crate) struct Pipe {
    file: File,
    size: Arc<OnceLock<u64>>,
    start: Instant,
    received: u64,
}

/// The time limit for a download, extended by one second for every [`SPEED`] bytes received. With
/// only an idle timeout, a server that trickles data could stall a run forever.
const PATIENCE: Duration = Duration::from_secs(600);
const SPEED: u64 = 4 << 10;

fn is_too_slow(received: u64, time: Duration) -> bool {
    time > PATIENCE + Duration::from_secs(received / SPEED)
}

impl Pipe {
    /// Sets the expected download size for progress reports. Only the first call has an effect.
    pub(crate) fn expect(&self, size: u64) {
        let _ = self.size.set(size);
    }
}

impl Write for Pipe {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        if is_too_slow(self.received, self.start.elapsed()) {
            let text = format!(
                "only {} bytes were received in {} minutes",
                self.received,
                self.start.elapsed().as_secs() / 60
            );
            return Err(std::io::Error::new(ErrorKind::TimedOut, text));
        }
        let count = self.file.write(bytes)?;
        self.received += count as u64;
        Ok(count)
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

impl Download {
    /// Starts `transfer`, which writes what it receives into the pipe. The data comes from the
    /// returned file.
    ///
    /// # Errors
    /// If no thread can be started.
    pub(crate) fn start(
        transfer: impl FnOnce(Pipe) -> Result<Answer> + Send + 'static,
    ) -> Result<(File, Self)> {
        let (reader, writer) = nix::unistd::pipe2(nix::fcntl::OFlag::O_CLOEXEC)
            .map_err(|errno| fault("create", "a pipe", errno))?;
        let size = Arc::default();
        let pipe = Pipe {
            file: File::from(writer),
            size: Arc::clone(&size),
            start: Instant::now(),
            received: 0,
        };
        let worker = Worker::start("download", move || transfer(pipe))
            .map_err(|error| io_fault("start", "a thread", &error))?;
        Ok((File::from(reader), Self { worker, size }))
    }

    /// The number of bytes to expect, once it is known.
    pub(crate) fn size(&self) -> Option<u64> {
        self.size.get().copied()
    }

    /// Returns the metadata of the server's response. Call this after reading the pipe to its end.
    ///
    /// # Errors
    /// If the download failed or is incomplete.
    pub(crate) fn finish(self) -> Result<Answer> {
        self.worker
            .join()
            .unwrap_or_else(|| Err(Error::invalid("the download ended unexpectedly")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_that_sends_a_byte_now_and_then_cannot_hold_a_run() {
        let minutes = |count: u64| Duration::from_secs(60 * count);
        assert!(!is_too_slow(1, minutes(9)) && is_too_slow(600, minutes(11)));
        // 64 kbit/s, less the headers of the packets.
        assert!(!is_too_slow(7000 * 86_400, minutes(24 * 60)));
        // A large file over a slow line.
        assert!(!is_too_slow(50 << 20, minutes(220)));
        assert!(is_too_slow(50 << 20, minutes(230)));
    }
}
