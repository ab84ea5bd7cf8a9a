//! Lets a subscription to `file#DIRECTORY/*` notice the copy or purge of that directory.
//!
//! A resource that copies or purges a directory has the further name `file#DIRECTORY/`, which the
//! wildcard matches. That name changes only with something below the directory, and never breaks a
//! `require`. Of a `scaffold`, only the purge counts, since it removes the files of `file`
//! resources.

use super::undo::Stored;
use super::{Common, Deltas, Type};
use crate::text::secret::hide_user_info;
use crate::value::{Text, Value};

/// The name for the contents of a resource's directory, if the resource copies or purges it.
pub(crate) fn name(kind: &Type, common: &Common) -> Option<Text> {
    let is_set = |key: &str| {
        let node = common.node(key);
        node.is_some_and(|node| node.text() != Some("false"))
    };
    are_managed(kind.name, &common.ensure, &is_set).then(|| {
        [KIND, "#", &hide_user_info(&common.name), "/"]
            .concat()
            .into()
    })
}

/// Whether `type#name` is a result of [`name`]. The path of a `file` never ends with a slash.
pub(crate) fn is_name(name: &str) -> bool {
    name.ends_with('/') && name.starts_with("file#")
}

/// Whether a resource with a [`name`] changes something below its directory.
pub(crate) fn differ(deltas: &Deltas) -> bool {
    let mut all = deltas.0.iter();
    all.any(|delta| is_below(delta.action, &delta.what))
}

/// As [`differ`], for a saved event. `None` if its resource has no [`name`].
pub(crate) fn differ_in_event(event: Stored<'_>) -> Option<bool> {
    let properties = Stored::new(event.get("properties")?);
    let is_set =
        |key: &str| properties.flag(key) == Some(true) || properties.get(key).is_some_and(is_text);
    let ensure = event.text("requested_ensure")?;
    are_managed(event.text("type")?, ensure, &is_set).then(|| {
        let mut all = event.list("differences").iter().map(Stored::new);
        all.any(|delta| {
            let text = |key| delta.text(key).unwrap_or_default();
            is_below(text("action"), text("what"))
        })
    })
}

fn is_text(value: &Value) -> bool {
    value.as_text().is_some_and(|text| !text.is_empty())
}

fn are_managed(kind: &str, ensure: &str, is_set: &dyn Fn(&str) -> bool) -> bool {
    match (kind, ensure) {
        (KIND, "directory") => is_set("purge") || (is_set("recurse") && is_set("source")),
        ("scaffold", "present") => is_set("purge"),
        _ => false,
    }
}

/// Whether a difference is that of a copy or purge. A new `type` means that the copy replaces a
/// symlink.
fn is_below(action: &str, what: &str) -> bool {
    matches!(
        (action, what),
        ("create" | "update" | "remove", _) | ("change", "type")
    )
}

/// The type in each [`name`].
pub(crate) const KIND: &str = "file";
