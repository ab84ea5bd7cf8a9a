//! The resource types, one module each.
//!
//! A type imports no other type: what several need is in `system` or `property`. Only `user` uses
//! `group`. To add a type, add its module here and a line to [`super::TYPES`].

pub mod apply;
pub mod archive;
pub mod cron;
pub mod exec;
pub mod file;
pub mod group;
pub mod hostname;
pub mod line;
pub mod link;
pub mod module;
pub mod mount;
pub mod package;
pub mod scaffold;
pub mod service;
pub mod swap;
pub mod sysctl;
pub mod timezone;
pub mod uci;
pub mod user;
