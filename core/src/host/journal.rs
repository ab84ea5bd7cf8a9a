//! The journal of a run that can be undone.
//!
//! The host saves each file before it changes it. The engine adds entries for everything else.

use crate::error::Result;
use crate::value::Value;

/// The journal of the current run. Nothing is stored before the first call of [`Journal::add`].
pub trait Journal {
    /// Keeps an entry that only matters if the run changes something.
    fn announce(&self, entry: Value);

    /// Stores an entry. From now until the end of the turn, the host saves the files that it
    /// changes. With `flush` the entry is on the disk when this returns.
    ///
    /// # Errors
    /// When the entry cannot be stored. The change must not be made then.
    fn add(&self, entry: &Value, flush: bool) -> Result<()>;

    /// Does not save a file until the end of the turn, because an entry describes its change.
    fn pass_over(&self, path: &str);

    /// Ends the turn of a resource.
    fn end_turn(&self);
}
