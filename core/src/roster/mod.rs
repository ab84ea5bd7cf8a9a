//! The mesh: a list of machines with their names and addresses, and the configuration files that
//! carry this list to the software on each machine.
//!
//! The mesh has the data and a module has the format: each module provides paths and templates. The
//! only file syntax known here is that of WireGuard. [`Mesh::new`] checks the record and the
//! modules, and reports everything that is wrong. [`Mesh::compose`] then creates an ordinary
//! manifest for one machine.
//!
//! - [`record`]: reads and checks `mesh.yaml`
//! - [`module`]: reads and checks the manifest of a module
//! - [`view`]: the data that templates of modules see
//! - [`compose`]: combines these into the manifest of a machine
//! - [`wireguard`]: computes the WireGuard configuration

mod aliases;
mod as_written;
pub mod compose;
mod home;
mod login;
pub mod module;
mod origin;
mod own_manifest;
pub mod record;
mod strict;
pub mod view;
pub mod wireguard;

pub(crate) use aliases::aliases_of;
pub(crate) use compose::COMPOSED_HEAD;
pub use compose::{Composition, Mesh, is_of_mesh};
pub use module::Module;
pub(crate) use own_manifest::{MAIN_ALIAS, main_resource};
pub use record::Record;
