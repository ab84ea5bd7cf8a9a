//! What several resource types need of a machine: files, accounts, commands and processes.

pub(crate) mod accounts;
pub(crate) mod boot;
pub(crate) mod command;
pub(crate) mod crontabs;
pub mod diff;
pub(crate) mod disk;
pub(crate) mod download;
pub(crate) mod entries;
pub(crate) mod fstab;
pub(crate) mod layout;
pub(crate) mod managed;
pub(crate) mod next_boot;
pub(crate) mod optional;
pub(crate) mod owner;
pub(crate) mod parsed;
pub(crate) mod paths;
pub(crate) mod processes;
pub(crate) mod purge;
pub(crate) mod real_path;
pub(crate) mod settings;
pub(crate) mod sources;
pub(crate) mod sysupgrade;
pub(crate) mod text_file;
pub(crate) mod uci;
pub(crate) mod validate;
pub mod words;
