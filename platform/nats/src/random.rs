//! Random numbers for inbox names and jitter. Not suitable for cryptographic keys.

use std::fs::File;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Read;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Instant;

/// A random number. `RandomState` is not used, since it panics on an old kernel without `/dev`.
pub(crate) fn number() -> u64 {
    static SEED: LazyLock<[u8; 16]> = LazyLock::new(seed);
    static CALLS: AtomicU32 = AtomicU32::new(0);
    let call = CALLS.fetch_add(1, Ordering::Relaxed);
    let stack_address = (&raw const call).addr();
    let mut hasher = DefaultHasher::new();
    (
        *SEED,
        Instant::now(),
        std::process::id(),
        stack_address,
        call,
    )
        .hash(&mut hasher);
    hasher.finish()
}

fn seed() -> [u8; 16] {
    let mut bytes = [0; 16];
    // Without the device, the clock and the random address of the stack keep machines apart.
    let _ = File::open("/dev/urandom").and_then(|mut device| device.read_exact(&mut bytes));
    bytes
}

/// A random name of 32 hexadecimal digits.
pub(crate) fn name() -> String {
    format!("{:016x}{:016x}", number(), number())
}
