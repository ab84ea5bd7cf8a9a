//! Leaves a refresh for the next run to a subscriber that ran before a change.
//!
//! `session/late.rs` finds these changes. Each is stored as owed to the subscriber, since no
//! wildcard matches its name before the resource has run.

use super::{Pending, address};
use crate::error::Result;
use crate::host::Files;
use crate::resource::Planned;
use crate::text::secret::hide_user_info;
use crate::value::{NameMap, Text};

impl Pending {
    /// Notes that the next run must refresh `subscriber` for a change to `name`.
    pub(in crate::engine) fn add_late(&mut self, subscriber: &Planned, name: &str) {
        if let Some(&at) = self.by_address.get(&address(&subscriber.common)) {
            let name = Text::from(&*hide_user_info(name));
            let entry = self.subscribers[at].entry("");
            self.late.or_default(&name).insert(entry);
            self.unsaved.insert(name);
        }
    }

    /// Saves the results of [`Pending::add_late`] ahead of their change.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub(in crate::engine) fn save_late(&mut self, files: &mut dyn Files) -> Result<()> {
        if self.late.is_empty() {
            return Ok(());
        }
        self.save_refresh(files)
    }

    pub(in crate::engine) fn clear_late(&mut self) {
        self.late = NameMap::default();
    }
}
