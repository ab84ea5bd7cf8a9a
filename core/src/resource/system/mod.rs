//! System helpers shared by several resource types: files, accounts, commands and processes.
//!
//! The state of a run, which lasts from one resource to the next:
//!
//! - `manifests` lists the manifests of the run, and `managed` the paths of their resources
//! - `drafts` keeps edits in memory, so that a file is written once; `parsed` caches parsed files
//! - `boot` tracks how far the boot has come
//!
//! Paths and files:
//!
//! - `paths` has the rules for a resource's path; `real_path` resolves its symlinks
//! - `numbered` finds an init script that BusyBox has disabled by another name
//! - `optional` reads files that need not exist
//! - `owner` finds the owner and group of a new file, and `privacy` its mode; `given_modes` has
//!   the modes that the run gives
//! - `validate` lets a command judge new content; `backup` keeps the old content
//! - `default_validate` has the commands for the files of sshd, sudo and dnsmasq
//! - [`diff`] describes a change for `--diff`
//! - `sweep` decides whether a resource may change what no other names; `purge` has the safety
//!   checks before such a removal
//!
//! Sources of content:
//!
//! - `sources` validates them for `ccm check`; `download` has the settings of all downloads
//! - `ignored` handles copies of what `.ccmignore` lists; [`submodule`] recognises a git submodule
//!   that is not checked out; [`setuid`] lists the files that have lost that bit on their way
//!
//! Files that other programs edit too:
//!
//! - `text_file` is the shared editor; `document` changes a parsed file in place; `entries` edits
//!   files with one entry on each line
//! - `accounts`, `crontabs`, `fstab`, `inittab`, `sysupgrade` and `uci` each know one kind of file
//! - `layout` says where each kind of system reads its settings at boot; `next_boot` prepares an
//!   offline system for that boot; `volatile` finds the writes that the boot discards
//! - `settings` names the settings that several types can change, so that conflicts are found
//!
//! The running machine:
//!
//! - `command` helps to run commands; `relay` passes their warnings on, without the private lines
//!   of the files that `related` finds
//! - `acting` finds the commands of a line that do more than print
//! - `processes` lists processes
//! - `disk` finds block devices, and decides whether they may be formatted
//! - `tunnel` makes the WireGuard interface of a mesh follow its file

pub(crate) mod accounts;
pub(crate) mod acting;
pub(crate) mod backup;
pub(crate) mod boot;
pub(crate) mod command;
pub(crate) mod crontabs;
pub(crate) mod default_validate;
pub mod diff;
pub(crate) mod disk;
pub(crate) mod document;
pub(crate) mod download;
pub(crate) mod drafts;
pub(crate) mod entries;
pub(crate) mod fstab;
pub(crate) mod given_modes;
pub(crate) mod ignored;
pub(crate) mod inittab;
pub(crate) mod layout;
pub(crate) mod managed;
pub(crate) mod manifests;
pub(crate) mod next_boot;
pub(crate) mod numbered;
pub(crate) mod optional;
pub(crate) mod owner;
pub(crate) mod parsed;
pub(crate) mod paths;
pub(crate) mod privacy;
pub(crate) mod processes;
pub(crate) mod purge;
pub(crate) mod real_path;
pub(crate) mod related;
pub(crate) mod relay;
pub(crate) mod secret_files;
pub(crate) mod settings;
pub mod setuid;
pub(crate) mod sources;
pub mod submodule;
pub(crate) mod sweep;
pub(crate) mod sysupgrade;
pub(crate) mod text_file;
pub(crate) mod uci;
pub(crate) mod validate;
pub(crate) mod volatile;
