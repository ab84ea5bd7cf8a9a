//! Merges the `data` of an `apply` resource over that of its child manifest.

use alloc::format;
use alloc::string::{String, ToString};

use super::{Call, Inputs};
use crate::error::{Error, Lint};
use crate::hiera::Resolved;
use crate::render::whole_expression;
use crate::value::{Map, Value, merge};
use crate::yaml::Node;

/// How a list in the `data` of an `apply` is merged with the child's list of the same key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum GivenLists {
    Join,
    /// Used when `lists` is not set. Joining is then a slip, because the user may expect to replace
    /// a default such as `[0.0.0.0/0]`.
    Unsaid,
    Replace,
}

impl GivenLists {
    pub(super) fn merge(self, own: &mut Resolved, given: &Map, shared: &Map) {
        if self == Self::Unsaid {
            clear_shared(&mut own.data, given, shared);
        }
        match self {
            Self::Join | Self::Unsaid => own.overlay(given.clone()),
            Self::Replace => own.data = merge::only_maps(own.data.clone(), given.clone()),
        }
    }
}

/// Whether the `data` of an `apply`, as it is written, passes on all data of the caller.
pub(crate) fn is_all_data(written: Option<&Node>) -> bool {
    written.and_then(|node| whole_expression(node.text()?)) == Some("Data")
}

/// The slip for a list of the caller or of `secrets` that would join a default of the role
/// `manifest`. `defaults` is the data of that role alone.
pub(super) fn joined_list(
    call: &Call<'_>,
    inputs: &Inputs<'_>,
    defaults: &Map,
    shared: Option<&Map>,
    manifest: &str,
) -> Option<Error> {
    // A caller that passes an empty list probably means to clear the default.
    let of_caller = |given| common_list(defaults, given, [shared, None], 0);
    let (of_caller, replacing) = match call.lists {
        GivenLists::Join => return None,
        GivenLists::Unsaid => (inputs.given.and_then(of_caller), None),
        GivenLists::Replace => (None, inputs.given),
    };
    let text = if let Some(key) = of_caller {
        format!(
            "the list {key} is joined with the list in {manifest}: set `lists: replace` or `lists: \
             join` on the apply resource"
        )
    } else {
        let key = common_list(
            defaults,
            inputs.external()?.secrets()?,
            [shared, replacing],
            1,
        )?;
        let emptied = (key.rsplit('.')).fold("[]".into(), |inner: String, name| {
            format!("{{{name}: {inner}}}")
        });
        format!(
            "the list {key} of `secrets` is joined with the list in {manifest}: set `lists: replace` \
             and `data: {emptied}` on the apply resource, or `lists: join`"
        )
    };
    Some(
        Error::invalid(text)
            .named(Lint::JoinedList)
            .at(call.site.clone()),
    )
}

/// Returns the key path of the first list in `over` that has at least `fewest` items, is also a
/// non-empty list in `own`, and is not replaced by a map of `replacing`.
fn common_list(
    own: &Map,
    over: &Map,
    replacing: [Option<&Map>; 2],
    fewest: usize,
) -> Option<String> {
    own.iter().find_map(|(key, own)| {
        let replacing = replacing.map(|map| map?.get(key));
        let is_merged = |value: &&Value| value.as_map().is_some();
        match (own, over.get(key)?) {
            (Value::List(own), Value::List(over))
                if !own.is_empty() && over.len() >= fewest && replacing == [None; 2] =>
            {
                Some(key.to_string())
            }
            (Value::Map(own), Value::Map(over)) if replacing.iter().flatten().all(is_merged) => {
                let replacing = replacing.map(|value| value?.as_map());
                Some(format!(
                    "{key}.{}",
                    common_list(own, over, replacing, fewest)?
                ))
            }
            _ => None,
        }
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
