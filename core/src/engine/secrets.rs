//! Removes secrets from an event before it is shown or stored.

use alloc::string::{String, ToString};

use super::event::{Event, Properties};
use crate::text::path;
use crate::text::secret::Secrets;

impl Event {
    /// Removes the secrets of the resource and the values of private data from errors and from the
    /// output of health checks. The position of the error and the managed path stay readable.
    pub(super) fn hide_secrets(&mut self, private: &Secrets) {
        if self.errors.is_empty() && self.health.is_empty() {
            return;
        }
        let own = match &self.properties {
            Some(Properties::Resolved(resource)) => resource.secrets(),
            Some(Properties::Written(resource)) => resource.secrets(),
            None => Secrets::default(),
        };
        let site = self
            .site
            .as_ref()
            .map_or_else(String::new, ToString::to_string);
        let is_path = path::is_absolute(&self.name) && !self.name.contains(' ');
        let managed = if is_path { &*self.name } else { "" };
        let names = [&site, managed, &path::parent(managed)];
        let outputs = self.health.iter_mut().map(|checked| &mut checked.output);
        for text in self.errors.iter_mut().chain(outputs) {
            *text = private
                .hide_except(&own.hide_except(text, &names), &names)
                .into_owned();
        }
    }
}
