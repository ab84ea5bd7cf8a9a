//! Thin layers over the kernel: error numbers, newer system calls, netlink, signals, streams and
//! clocks.

pub(crate) mod clock;
pub(crate) mod errno;
pub(crate) mod netlink;
pub(crate) mod newer;
pub(crate) mod signals;
pub mod stream;
