//! Chooses how many chunks of an object are requested at a time.
//!
//! A server drops a client that cannot take a batch within its `write_deadline`, by default ten
//! seconds. So the size starts at one chunk, and doubles while batches arrive quickly.

use std::time::Duration;

/// The size of the next batches.
#[derive(Debug)]
pub(super) struct BatchSize {
    pub(super) size: u32,
    largest: u32,
    /// The messages of the current batch so far, and the time spent waiting for them.
    received: u32,
    waited: Duration,
}

impl BatchSize {
    pub(super) fn up_to(largest: u32) -> Self {
        Self {
            size: 1,
            largest,
            received: 0,
            waited: Duration::ZERO,
        }
    }

    /// Notes a message that has arrived after this wait.
    pub(super) fn add(&mut self, wait: Duration) {
        self.received += 1;
        self.waited += wait;
        if self.waited >= 2 * QUICK {
            self.resize(self.size / 2);
        } else if self.received >= self.size {
            let factor = if self.waited < QUICK { 2 } else { 1 };
            self.resize(self.size * factor);
        }
    }

    /// Starts again with one message, as after a lost connection.
    pub(super) fn reset(&mut self) {
        self.resize(1);
    }

    fn resize(&mut self, size: u32) {
        self.size = size.clamp(1, self.largest);
        (self.received, self.waited) = (0, Duration::ZERO);
    }
}

const QUICK: Duration = Duration::from_secs(2);

#[cfg(test)]
mod tests {
    use super::*;

    fn after(batch: &mut BatchSize, count: usize, milliseconds: u64) -> u32 {
        (0..count).for_each(|_| batch.add(Duration::from_millis(milliseconds)));
        batch.size
    }

    #[test]
    fn a_batch_grows_until_it_takes_two_seconds() {
        let size = |milliseconds| after(&mut BatchSize::up_to(8), 50, milliseconds);
        assert_eq!([1, 600, 1500, 17_000].map(size), [8, 4, 2, 1]);
    }

    #[test]
    fn a_batch_shrinks_when_the_line_slows_down_or_breaks() {
        let mut batch = BatchSize::up_to(8);
        assert_eq!(after(&mut batch, 7, 1), 8);
        assert_eq!(after(&mut batch, 1, 5000), 4);
        batch.reset();
        assert_eq!(batch.size, 1);
    }
}
