//! Both sides of `--host`. [`ccm_core::remote`] has the protocol.
//!
//! On the target, `serve` receives an invocation (a *call*) and its files (the *site*). `relay`
//! runs the call in a second process, which gets its request from [`received`]. A trial needs a
//! [`boot_copy`]. The sender has a [`Link`] for each connection, reads a [`Site`], and finds the
//! programs to send in [`Binaries`].

#[cfg(feature = "ssh")]
mod binaries;
pub mod boot_copy;
#[cfg(feature = "ssh")]
mod link;
mod pipe;
#[cfg(feature = "ssh")]
mod proxy;
pub mod received;
mod relay;
mod serve;

#[cfg(feature = "ssh")]
pub use self::{
    binaries::{Binaries, Binary},
    link::{HostKeys, Link, SshCommand, is_dropbear, signals},
};
#[cfg(feature = "ssh")]
pub use crate::os::terminal::Terminal;
#[cfg(feature = "ssh")]
pub use crate::site::{Site, SiteStream};
pub use serve::serve;
