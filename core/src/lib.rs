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
//! # From layered data to a file
//!
//! [`hiera`] and the template languages also work without a run and without a machine:
//!
//! ```
//! use ccm_core::hiera::{Document, Options};
//! use ccm_core::jet::{Delimiters, Template};
//! use ccm_core::names::{Fuel, Scope};
//! use ccm_core::render::{Env, World};
//! use ccm_core::span::Source;
//! use ccm_core::value::{Map, json};
//!
//! let layers = "
//! hierarchy:
//!   order: ['board:{{ Facts.board }}']
//! data: {port: 80, names: [www, mail]}
//! overrides:
//!   board:v2: {port: 8080}
//! ";
//! let facts = json::parse(r#"{"board": "v2"}"#)?;
//! let document = Document::read(&Source::new("data.yaml", layers))?;
//! let sandbox = World::sandbox(facts.clone());
//! let resolved = document.resolve(&Env::confined(&sandbox), &Options::default())?;
//! resolved.enforce()?;
//!
//! let text = r#"listen [[ Data.port ]] for [[ join(Data.names, ", ") ]]"#;
//! let template = Template::parse(&Source::new("app.jet", text), &Delimiters::default())?;
//! let world = World::new(facts, resolved.data.into(), Map::new());
//! let (env, fuel) = (Env::confined(&world), Fuel::new());
//! let scope = Scope { functions: &env.for_jet(), ..env.scope(&fuel) };
//! assert_eq!(template.render(&scope)?, "listen 8080 for www, mail");
//! # Ok::<(), ccm_core::Error>(())
//! ```
//!
//! # Where to start
//!
//! | to | use |
//! |---|---|
//! | apply a manifest | [`engine::apply()`], with a [`Plan`](engine::Plan), a [`Run`](engine::Run) and a [`Stage`](engine::Stage) |
//! | try it on a machine in memory | [`Memory`](host::memory::Memory). The package `ccm-platform` has the one for Linux |
//! | read data | [`hiera::Document`], [`yaml::read()`], [`value::json::parse`] |
//! | evaluate an expression | [`expr::Program`], or [`render::Env`] for `{{ }}` in a text |
//! | render a template | [`jet::Template`], [`gotmpl::Template`] |
//!
//! What the examples of this page and of these modules use stays compatible between releases. The
//! other items may change. Resource types cannot be added from outside.
//!
//! The crate is `no_std`, and needs an allocator. It never prints, and never reads a clock, a file
//! or the environment. No input makes it panic.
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
