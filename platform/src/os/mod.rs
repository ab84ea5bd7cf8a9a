//! Thin layers over the kernel: error numbers, newer system calls, signals, streams and clocks.

pub(crate) mod clock;
pub(crate) mod errno;
pub(crate) mod newer;
pub(crate) mod signals;
pub mod stream;
