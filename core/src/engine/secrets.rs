//! Removes secrets from an event before it is shown or stored.

use alloc::borrow::Cow;
use alloc::string::{String, ToString};

use super::Stage;
use super::event::{Event, Properties};
use crate::resource::Planned;
use crate::text::path;
use crate::text::secret::Secrets;

impl Stage<'_> {
    /// Marks the values that templates have read from the network as private.
    pub(super) fn learn_private(&mut self) {
        self.session.private.merge(&self.host.private_values());
    }

    /// All private values so far.
    pub(super) fn private(&mut self) -> Secrets {
        self.learn_private();
        self.session.private.clone()
    }

    /// Notifies the observer that a resource begins.
    pub(super) fn show_begin(&mut self, resource: &Planned) {
        let shown = resource.without(&self.private());
        self.observer.begin(&shown);
    }

    /// See [`super::Observer::at_work`].
    pub(super) fn show_at_work(&mut self, resource: &Planned) {
        let shown = resource.without(&self.private());
        self.observer.at_work(&shown);
    }

    /// Passes an event to the observer, with private values redacted.
    pub(super) fn show(&mut self, event: &Event, within: Option<&str>) {
        let shown = event.without(&self.private());
        self.observer.event(&shown, within);
    }
}

impl Event {
    /// This event without private values in its name, its properties and its status.
    pub(super) fn without(&self, private: &Secrets) -> Cow<'_, Self> {
        if private.is_empty() {
            return Cow::Borrowed(self);
        }
        let mut shown = self.clone();
        let (before, after) = match &mut shown.properties {
            Some(Properties::Resolved(resource)) => {
                let copy = resource.without(private);
                (core::mem::replace(resource, copy).common, &resource.common)
            }
            Some(Properties::Written(resource)) => {
                let copy = resource.without(private);
                (core::mem::replace(resource, copy).common, &resource.common)
            }
            None => return Cow::Borrowed(self),
        };
        if after.name != before.name {
            shown.name = after.name.clone();
        }
        let names = [&*shown.name];
        if let Some(would) = &mut shown.would {
            *would = private.hide_except(would, &names).into_owned();
        }
        if let Some(status) = &mut shown.status {
            status.details.hide(after);
            status.name = shown.name.clone();
            status.noop_message.clone_from(&shown.would);
        }
        for reference in &mut shown.unmet {
            *reference = reference.without(private);
        }
        Cow::Owned(shown)
    }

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
            let shown = own.hide_except(text, &names);
            *text = private.hide_except(&shown, &names).into_owned();
        }
    }
}
