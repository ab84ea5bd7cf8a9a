//! Thin layers over the kernel: error numbers, newer system calls, large files and late dates,
//! netlink, signals, streams, threads, clocks and the system log.

pub(crate) mod clock;
pub mod entropy;
pub(crate) mod errno;
pub(crate) mod kernel;
pub(crate) mod netlink;
pub(crate) mod newer;
pub(crate) mod signals;
pub mod stream;
pub(crate) mod syslog;
#[cfg_attr(not(feature = "ssh"), allow(unreachable_pub))]
pub(crate) mod terminal;
pub(crate) mod thread;
pub(crate) mod wide;
