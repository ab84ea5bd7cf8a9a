//! The part of ccm that makes the decisions. It has no I/O: text and the state of the machine come
//! from the caller.
//!
//! # Applying a manifest
//!
//! ```
//! use ccm_core::engine::{self, Loaded, Plan, Run, Session, Stage};
//! use ccm_core::host::{Files, memory::Memory};
//! use ccm_core::{span::Source, value::json};
//!
//! let text = "
//! ccm:
//!   resources:
//!     - file: {name: /etc/motd, ensure: present, content: 'This is {{ Facts.name }}'}
//! ";
//! let loaded = Loaded::new(Source::new("motd.yaml", text));
//! let run = Run::new(&loaded.identity, json::parse(r#"{"name": "gateway"}"#)?);
//! let mut host = Memory::new();
//! let mut session = Session::memory(&host);
//! let plan = Plan::read(&loaded, &run, &host, &session)?;
//!
//! let mut events = Vec::new();
//! let tally = engine::apply(&plan, &run, &mut Stage::new(&mut host, &mut session, &mut events));
//!
//! assert_eq!((tally.changed, tally.failed), (1, 0));
//! assert_eq!(events[0].title(), "file#/etc/motd");
//! assert_eq!(host.read("/etc/motd", 100)?, b"This is gateway");
//! # Ok::<(), ccm_core::Error>(())
//! ```
//!
//! Start with [`engine`], which runs manifests, and [`host`], which has the traits of a machine.
//! The package `ccm-platform` implements them for Linux. [`render`] and [`hiera`] evaluate
//! templates and layered data without a run.
//!
//! Resource types cannot be added from outside: [`resource::TYPES`] is a fixed list.
//!
//! # Modules
//!
//! A module may only use the modules above it. `cargo xtask tidy` checks this:
//!
//! 1. [`span`]: sources of text, and positions in them
//! 2. [`error`]: the error type
//! 3. [`text`], `parts`: literals, numbers, paths, time, patterns; what a build leaves out
//! 4. [`value`]: values: merging, comparison, JSON, lookups by path
//! 5. [`yaml`], [`host`], [`names`]: YAML; the traits of a machine; the
//!    variables and functions of the languages
//! 6. [`expr`], [`jet`], [`gotmpl`]: expressions, and two template languages
//! 7. [`render`]: finds `{{ }}` and `${ }` in fields
//! 8. [`hiera`], [`roster`], [`registration`]: layered data and its rules; the mesh; the entries of
//!    the service registry
//! 9. [`manifest`]: a document as ordered, still untyped resources
//! 10. [`resource`]: one module for each resource type, with its properties, decisions and providers
//! 11. [`engine`]: plan, steps, session, events, summary
//! 12. [`agent`], `remote`: when the agent applies which manifest; the messages of `--host`
//!
//! The crate is `no_std`. It never prints, never reads a clock, a file or the environment, and no
//! input makes it panic.
#![no_std]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::expect_used, clippy::panic))]

extern crate alloc;

pub mod span;

pub mod error;

#[doc(hidden)]
pub mod parts;

#[doc(hidden)]
pub mod text;

pub mod value;

pub mod host;
pub mod names;
pub mod yaml;

pub mod expr;
pub mod gotmpl;
pub mod jet;

pub mod render;

pub mod hiera;
mod hints;
#[doc(hidden)]
pub mod registration;
#[doc(hidden)]
pub mod roster;

#[doc(hidden)]
pub mod manifest;

#[doc(hidden)]
pub mod resource;

pub mod engine;

#[doc(hidden)]
pub mod agent;
#[doc(hidden)]
pub mod remote;

#[cfg(test)]
#[path = "../../tests/support/dice.rs"]
mod dice;

pub use error::{Error, Result};
pub use value::Value;
