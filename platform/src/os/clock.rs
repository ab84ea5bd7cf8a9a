//! Time and randomness.

use std::fs::File;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Read;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use ccm_core::host::{Clock, Timestamp};
use nix::errno::Errno;
use nix::time::{ClockId, clock_gettime};
use rustix::rand::GetRandomFlags;

use super::newer::getrandom;
use crate::Linux;

impl Clock for Linux {
    fn now(&self) -> Timestamp {
        now()
    }

    fn monotonic(&self) -> Duration {
        self.started.elapsed()
    }

    fn sleep(&self, duration: Duration) {
        crate::facts::complete();
        // If the deadline overflows `Instant`, wait until a signal arrives.
        let _ = self
            .signals
            .wait(&[], Instant::now().checked_add(duration), 0);
    }

    fn random(&self) -> [u8; 16] {
        self.dice.borrow_mut().draw()
    }

    fn zone(&self, name: &str) -> Option<Vec<u8>> {
        if name == "Local" {
            return std::fs::read("/etc/localtime").ok();
        }
        let plain = |part: &str| !part.is_empty() && part != "." && part != "..";
        if !name.split('/').all(plain) {
            return None;
        }
        ZONES
            .iter()
            .find_map(|folder| std::fs::read(format!("{folder}/{name}")).ok())
    }
}

/// The time zone directories that Go searches.
const ZONES: [&str; 3] = [
    "/usr/share/zoneinfo",
    "/usr/share/lib/zoneinfo",
    "/usr/lib/locale/TZ",
];

/// A pool of prefetched random bytes, since a run may need thousands of event IDs.
#[derive(Default)]
pub(crate) struct Dice {
    drawn: Vec<[u8; 16]>,
}

impl Dice {
    const AT_ONCE: usize = 64;

    fn draw(&mut self) -> [u8; 16] {
        if let Some(bytes) = self.drawn.pop() {
            return bytes;
        }
        self.drawn.resize(Self::AT_ONCE, [0; 16]);
        random(self.drawn.as_flattened_mut());
        self.drawn.pop().unwrap_or_default()
    }
}

/// Fills a buffer with cryptographically secure random bytes, or fails.
pub(crate) fn secret(bytes: &mut [u8]) -> Result<(), Errno> {
    match getrandom(&mut *bytes, GetRandomFlags::empty()) {
        Ok(got) if got == bytes.len() => Ok(()),
        Ok(_) => Err(Errno::EIO),
        // Fall back to /dev/random, which also blocks until the kernel has enough entropy.
        Err(rustix::io::Errno::NOSYS) => File::open("/dev/random")
            .and_then(|mut device| device.read_exact(bytes))
            .map_err(|error| Errno::from_raw(error.raw_os_error().unwrap_or(Errno::EIO as i32))),
        Err(errno) => Err(Errno::from_raw(errno.raw_os_error())),
    }
}

/// Fills a buffer from the kernel without waiting, and returns whether that has worked. If the
/// kernel is older than 3.17, or would block early in the boot, its random device is used.
pub(crate) fn try_random(bytes: &mut [u8]) -> bool {
    getrandom(&mut *bytes, GetRandomFlags::NONBLOCK).is_ok_and(|got| got == bytes.len())
        || File::open("/dev/urandom").is_ok_and(|mut device| device.read_exact(bytes).is_ok())
}

/// Fills a buffer with bytes that only have to be unlikely to repeat. They may be predictable, so
/// keys must come from [`secret`].
pub(crate) fn random(bytes: &mut [u8]) {
    if !try_random(bytes) {
        for piece in bytes.chunks_mut(8) {
            piece.copy_from_slice(&unique_number().to_le_bytes()[..piece.len()]);
        }
    }
}

/// A hash of the clocks, the process and a counter. `RandomState` would panic here, since it needs
/// the kernel's random numbers too.
fn unique_number() -> u64 {
    static CALLS: AtomicU32 = AtomicU32::new(0);
    let call = CALLS.fetch_add(1, Ordering::Relaxed);
    let mut hasher = DefaultHasher::new();
    (now().seconds, Instant::now(), std::process::id(), call).hash(&mut hasher);
    hasher.finish()
}

/// A non-cryptographic random number, unlikely to match one drawn on another machine.
#[must_use]
pub fn random_number() -> u64 {
    let mut bytes = [0; 8];
    random(&mut bytes);
    u64::from_le_bytes(bytes)
}

/// The wall-clock time. The standard library's clock is not used, since it fails after 2038 on
/// 32-bit machines.
#[must_use]
pub fn now() -> Timestamp {
    super::wide::now()
}

/// The time since the boot of this machine, or of its container if `/proc` tells that.
#[must_use]
pub fn time_since_boot() -> Duration {
    let text = crate::root::outside(|| Ok(std::fs::read_to_string("/proc/uptime").ok()));
    let seconds = text
        .ok()
        .flatten()
        .and_then(|text| text.split('.').next()?.parse().ok());
    seconds.map_or_else(uptime, Duration::from_secs)
}

/// The time since the boot.
#[allow(
    clippy::disallowed_methods,
    reason = "32 bits count 68 years of uptime"
)]
pub(crate) fn uptime() -> Duration {
    let now = clock_gettime(ClockId::CLOCK_BOOTTIME);
    let now = now.or_else(|_| clock_gettime(ClockId::CLOCK_MONOTONIC));
    now.map_or(Duration::ZERO, Duration::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_of_day_is_that_of_others() {
        let theirs = || std::time::UNIX_EPOCH.elapsed().unwrap().as_secs() as i64;
        let (before, ours, after) = (theirs(), now().seconds, theirs());
        assert!((before..=after).contains(&ours));
    }

    #[test]
    fn a_zone_name_cannot_leave_its_folder() {
        let machine = Linux::new();
        assert_eq!(machine.zone("../../../etc/passwd"), None);
        assert_eq!(machine.zone("/etc/passwd"), None);
    }

    #[test]
    fn random_bytes_differ() {
        let machine = Linux::new();
        assert_ne!(machine.random(), machine.random());
    }
}
