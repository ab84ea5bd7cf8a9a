//! Manifests from servers that are asked again and again: only a new version is transferred.

use ccm_core::Result;

use super::address::Address;
use super::input::Input;
use super::{Loaded, load_input};
use crate::Linux;
use crate::bundle::Trust;
use crate::os::errno::is_missing;

/// The answer of a server.
#[derive(Debug)]
pub enum Remote {
    /// The known version is the latest.
    Unchanged,
    /// The server has none.
    Gone,
    /// Another version, and its name if the server gives it one.
    New(Box<Loaded>, Option<String>),
}

/// Loads a manifest, as [`super::load`] does, unless its server still has the known version.
///
/// # Errors
/// As [`super::load`].
pub fn load_newer(
    machine: &Linux,
    source: &str,
    known: Option<String>,
    trust: &Trust,
) -> Result<Remote> {
    let mut input = Input::open_later(machine, Address::parse(source)?, known)?;
    let loaded = load_input(machine, &mut input, trust);
    // Nothing was sent then, and what is thought of that does not matter.
    if input.answer.is_unchanged {
        return Ok(Remote::Unchanged);
    }
    match loaded {
        Ok(loaded) => Ok(Remote::New(Box::new(loaded), input.answer.version.take())),
        Err(error) if is_missing(&error) => Ok(Remote::Gone),
        Err(error) => Err(error),
    }
}
