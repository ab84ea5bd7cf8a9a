//! Merges the `data` of an `apply` resource over that of its child manifest.

use alloc::format;
use alloc::string::{String, ToString};

use crate::error::Error;
use crate::hiera::Resolved;
use crate::render::whole_expression;
use crate::value::{Map, Value, merge};
use crate::yaml::Node;

/// How a list in the `data` of an `apply` is merged with the child's list of the same key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum GivenLists {
    Join,
    /// Joins the lists and warns. Used when `lists` is not set, because the user may expect to
    /// replace a default such as `[0.0.0.0/0]`.
    JoinAndWarn,
    Replace,
}

impl GivenLists {
    pub(super) fn merge(self, own: &mut Resolved, given: &Map, shared: &Map, manifest: &str) {
        if self == Self::JoinAndWarn {
            clear_shared(&mut own.data, given, shared);
        }
        if self == Self::JoinAndWarn
            && let Some(key) = common_list(&own.data, given)
        {
            own.warnings.push(Error::invalid(format!(
                "the list {key} is joined with the list in {manifest}: set `lists: replace` or `lists: \
                 join` on the apply resource"
            )));
        }
        match self {
            Self::Join | Self::JoinAndWarn => own.overlay(given.clone()),
            Self::Replace => own.data = merge::only_maps(own.data.clone(), given.clone()),
        }
    }
}

/// Whether the `data` of an `apply`, as it is written, passes on all data of the caller.
pub(crate) fn is_all_data(written: Option<&Node>) -> bool {
    written.and_then(|node| whole_expression(node.text()?)) == Some("Data")
}

/// Returns the key path of the first list in `given` that is also a non-empty list in `own`.
fn common_list(own: &Map, given: &Map) -> Option<String> {
    given
        .iter()
        .find_map(|(key, value)| match (own.get(key)?, value) {
            (Value::List(own), Value::List(_)) if !own.is_empty() => Some(key.to_string()),
            (Value::Map(own), Value::Map(given)) => {
                Some(format!("{key}.{}", common_list(own, given)?))
            }
            _ => None,
        })
}

/// Clears the values of `own` that come from `shared_data`, and that `given` replaces.
fn clear_shared(own: &mut Map, given: &Map, shared: &Map) {
    for (key, value) in given.iter() {
        let Some(shared) = shared.get(key) else {
            continue;
        };
        let mut cleared = Value::Null;
        if let (Some(Value::Map(inner)), Value::Map(given), Value::Map(shared)) =
            (own.get(key), value, shared)
        {
            let mut inner = inner.clone();
            clear_shared(&mut inner, given, shared);
            cleared = inner.into();
        }
        own.insert(key.clone(), cleared);
    }
}
