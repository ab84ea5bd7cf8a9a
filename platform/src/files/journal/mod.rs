//! The journals of runs that can be undone: one private file for each, in `journal/` of the state
//! directory.
//!
//! - `Writer` writes the journal of the current run. Each method of [`Linux`] that changes a file
//!   saves the file first (`save`).
//! - [`Run`] is a journal in the directory. Its file extension holds its state, so one rename
//!   decides between a confirmation and an undo.
//! - [`Contents`] reads a journal and restores its files.
//!
//! `format` has the records, and `version` describes what is at a path. `owners` saves and
//! restores the owners of a whole tree. `memory` limits the number of paths. `etc` saves what the
//! commands of a trial change. `reserve` keeps space for an undo on flash.
//! `boot_script` restores files without ccm. `seal` notices the edits after a run.
//! `checked` avoids hashing anything twice.
//!
//! [`Linux`]: crate::Linux

pub mod boot_script;
mod checked;
mod contents;
pub mod etc;
mod file;
mod format;
mod limits;
mod memory;
mod owners;
pub mod reserve;
mod restore;
mod runs;
mod save;
mod seal;
mod version;
mod writer;

pub use checked::Checked;
pub use contents::Contents;
pub use limits::Limits;
pub(crate) use runs::directory;
pub use runs::{Run, State, remove_leftovers};
pub(crate) use writer::Writer;
