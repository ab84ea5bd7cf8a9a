//! Reads the resources of one item of a manifest: one, or with `each` one for every entry.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::manifest::Item;
use crate::render::Entry;
use crate::resource::property::read::{Block, Reading};
use crate::resource::{Planned, Type};
use crate::value::{NameMap, Value};
use crate::yaml::Node;

/// The maximum number of resources in a manifest.
const MOST: usize = 100_000;

/// Appends the resources of an item.
///
/// # Errors
/// When a resource is not valid, or there are too many.
pub(super) fn read(item: &Item, reading: &Reading<'_>, all: &mut Vec<Planned>) -> Result<()> {
    let site = || reading.source.at(item.span);
    let kind = Type::named(&item.kind).map_err(|error| error.at(site()))?;
    let (body, defaults) = (&item.body, item.defaults.as_ref());
    let read = |reading: &Reading<'_>| {
        Planned::read(kind, (item.name.as_ref(), site()), body, defaults, reading)
    };
    let has_each = |map: &Node| map.get("each").is_some() || map.get("each_from").is_some();
    if !has_each(body) && !defaults.is_some_and(has_each) {
        all.push(read(reading)?);
        return Ok(());
    }
    // The keys are checked also if there is no entry.
    let context = |error: Error| error.doing(format!("in a resource of type {kind}"));
    let block = Block::open(body, defaults, kind, reading).map_err(context)?;
    let Some(entries) = block.entries_of_each().map_err(context)? else {
        all.push(read(reading)?);
        return Ok(());
    };
    if all.len() + entries.len() > MOST {
        let text = format!("a manifest can have at most {MOST} resources, and each gives more");
        return Err(Error::limit(text).at(block.site("each")));
    }
    let first = all.len();
    let mut warnings = Warnings::default();
    warnings.add(reading.take_warnings());
    for (key, value) in entries {
        let entry = Arc::new(Entry::new(reading.env.world(), key, value));
        let of_entry = reading.of_entry(&entry);
        let resource = read(&of_entry);
        warnings.add(of_entry.take_warnings());
        all.push(resource.map_err(|error| error.doing(context_of(&entry)))?);
    }
    warnings.add(same_names(all.get(first..).unwrap_or_default()));
    warnings.list.into_iter().for_each(|it| reading.warn(it));
    Ok(())
}

/// Names an entry by its key. Its item may be a secret.
fn context_of(entry: &Entry) -> String {
    match entry.key() {
        Value::Text(key) => format!("for the entry {key} of each"),
        index => format!("for the entry with Key {index} of each"),
    }
}

/// Warnings without repetitions. Most are the same for all entries.
#[derive(Default)]
struct Warnings {
    list: Vec<Error>,
    texts: NameMap<()>,
}

impl Warnings {
    fn add(&mut self, warnings: impl IntoIterator<Item = Error>) {
        for warning in warnings {
            if self.texts.insert(warning.to_string().into(), ()).is_none() {
                self.list.push(warning);
            }
        }
    }
}

/// Warns of entries that references cannot tell apart.
fn same_names(resources: &[Planned]) -> Option<Error> {
    let [first, second, ..] = resources else {
        return None;
    };
    let (first, second) = (&first.common, &second.common);
    let property = match (&first.alias, &second.alias) {
        (Some(one), Some(other)) if one == other => "alias",
        (None, None) if first.name == second.name => "name",
        _ => return None,
    };
    let text = format!(
        "two entries of each have the same {property}, so a reference sees only the last: use Item \
         or Key in the name or in an alias"
    );
    Some(Error::invalid(text).at(first.place(property)))
}
