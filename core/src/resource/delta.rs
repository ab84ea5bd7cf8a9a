//! The differences between the current and desired state, for events and the report.
//!
//! Each type fills the list in [`super::Resource::deltas`]. Secret properties are listed by name
//! only, never with their values.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use serde::ser::{Serialize, SerializeMap, Serializer};

use super::Reference;
use crate::host::{Host, Stat};
use crate::text::secret::Secrets;

/// One thing that differed, such as the mode of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delta {
    /// The verb for the action taken: `change`, `create`, `reload`.
    pub action: &'static str,
    /// The property, key or file; empty for the resource as a whole.
    pub what: String,
    /// Boxed, since each of the many paths of a copy has none.
    details: Option<Box<DeltaDetails>>,
}

/// The old and new value of a [`Delta`], and its causes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeltaDetails {
    /// The old value, if it is known and not a secret.
    pub from: Option<String>,
    /// The new value, if it is known and not a secret.
    pub to: Option<String>,
    /// For a refresh: the resources that have changed. Empty if an earlier run changed them.
    pub because: Option<Vec<String>>,
}

impl Delta {
    /// The values and the causes.
    #[must_use]
    pub fn details(&self) -> &DeltaDetails {
        static NONE: DeltaDetails = DeltaDetails {
            from: None,
            to: None,
            because: None,
        };
        self.details.as_deref().unwrap_or(&NONE)
    }
}

impl Serialize for Delta {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("action", self.action)?;
        let what = Some(&self.what).filter(|what| !what.is_empty());
        let DeltaDetails { from, to, because } = self.details();
        for (key, text) in [("what", what), ("from", from.as_ref()), ("to", to.as_ref())] {
            if let Some(text) = text {
                map.serialize_entry(key, text)?;
            }
        }
        if let Some(because) = because {
            map.serialize_entry("because", because)?;
        }
        map.end()
    }
}

/// All differences found for one resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct Deltas(pub(crate) Vec<Delta>);

impl Deltas {
    /// Adds an action without values. `what` is empty for the resource as a whole.
    pub(crate) fn act(&mut self, action: &'static str, what: &str) {
        self.add(action, what, None, None);
    }

    /// Records that `what` changes, without the old and new values. Used when they are secret,
    /// large or unknown.
    pub(crate) fn name(&mut self, what: &str) {
        self.act("change", what);
    }

    /// Records that `what` changes, unless the old value `from` equals the new value `to`.
    pub(crate) fn value(&mut self, what: &str, from: &str, to: &str) {
        if from != to {
            self.add("change", what, Some(from), Some(to));
        }
    }

    /// Records `action` on `what`, with the old and new values where they are known.
    pub(crate) fn add(
        &mut self,
        action: &'static str,
        what: &str,
        from: Option<&str>,
        to: Option<&str>,
    ) {
        let details = || DeltaDetails {
            from: from.map(Into::into),
            to: to.map(Into::into),
            because: None,
        };
        self.0.push(Delta {
            action,
            what: what.into(),
            details: from.or(to).map(|_| Box::new(details())),
        });
    }

    /// Records that `what` changes, but only if no other difference has been recorded.
    pub(super) fn or_name(&mut self, what: &str) {
        if self.0.is_empty() {
            self.name(what);
        }
    }

    /// Adds a file's owner, group and mode where they are specified and differ. `ids` holds the
    /// numeric ids of the desired owner and group.
    pub(super) fn attributes(
        &mut self,
        found: &Stat,
        (owner, group): (Option<&str>, Option<&str>),
        ids: (Option<u32>, Option<u32>),
        mode: Option<u32>,
        host: &dyn Host,
    ) {
        if let Some(owner) = owner.filter(|_| ids.0 != Some(found.uid)) {
            let old = host.user_name(found.uid);
            self.value("owner", &old.unwrap_or(found.uid.to_string()), owner);
        }
        if let Some(group) = group.filter(|_| ids.1 != Some(found.gid)) {
            let old = host.group_name(found.gid);
            self.value("group", &old.unwrap_or(found.gid.to_string()), group);
        }
        if let Some(mode) = mode {
            let [old, new] = [found.mode, mode].map(|bits| format!("{bits:04o}"));
            self.value("mode", &old, &new);
        }
    }

    /// Records which changed resources triggered the refresh, which is the first action.
    pub(crate) fn explain(&mut self, changed: Vec<String>) {
        if let Some(refresh) = self.0.first_mut() {
            refresh.details.get_or_insert_default().because = Some(changed);
        }
    }

    /// Redacts private data and passwords in URLs. If either the old or the new value contains a
    /// secret, the other probably does too, so both are dropped.
    pub(crate) fn hide(&mut self, private: &Secrets) {
        let has_secret = |text: &Option<String>| {
            text.as_ref()
                .is_some_and(|text| private.hide(text) != **text)
        };
        for delta in &mut self.0 {
            delta.what = private.hide(&delta.what).into_owned();
            let Some(details) = &mut delta.details else {
                continue;
            };
            if has_secret(&details.from) || has_secret(&details.to) {
                (details.from, details.to) = (None, None);
            }
            for cause in details.because.iter_mut().flatten() {
                if let Some(reference) = Reference::parse(cause.as_str()) {
                    *cause = reference.without(private).as_str().into();
                }
            }
        }
    }
}
