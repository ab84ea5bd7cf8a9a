//! What ccm knows of other programs: one module for each, with the program's name.
//!
//! The engine names none of them. It calls [`Hooks`].
//!
//! The init systems and package managers are providers, and live with their types. The dialects of
//! INI and the default checkers are rows of tables.

pub(crate) mod cloud_init;
pub(crate) mod cron;
pub(crate) mod dnsmasq;
pub(crate) mod dropbear;
pub(crate) mod fw4;
mod hooks;
pub(crate) mod lbu;
pub(crate) mod netifd;
pub(crate) mod network_manager;
mod saved;
pub(crate) mod sshd;
pub(crate) mod sudo;
mod wireguard;

pub(crate) use hooks::Hooks;
pub use sshd::key_paths;
pub(crate) use wireguard::{Tunnel, drop_in};
