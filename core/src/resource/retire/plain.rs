//! The things of the types that retire nothing, such as `package`. The record has one entry for each
//! resource that leaves anything behind.

use alloc::vec::Vec;

use super::{Claim, Entry, Finder, Found, Listed, Lister, NEVER, Table, Verdict};
use crate::error::{Error, Result};
use crate::resource::Ready;
use crate::resource::things::{Things, has_things, key, path_key};

pub(super) static TABLE: Table = Table {
    name: "",
    joins: false,
    names_by_templates: false,
    is_observed_first: false,
    list,
    find,
    digest: |_, _| Ok(None),
    verdict: |_, _, _| Verdict::Stays(NEVER),
    retirement: |_, _, _, _| Err(Error::invalid(NEVER)),
};

fn list(resource: &Ready, to: &mut Lister<'_>) {
    let Ready { kind, common, .. } = resource;
    let is_removed = matches!(&*common.ensure, "absent" | "purged");
    let is_all = kind.interaction.ensure_of_all.is_some() && &*common.name == "*";
    if has_things(kind) && !is_removed && !is_all {
        to.add(Listed::new(kind.name, &common.name, &[], Claim::Never));
    }
}

/// Takes the thing to be there, since only a warning depends on that.
fn find(entry: &Entry, _: &Finder<'_>) -> Result<Option<Found>> {
    let mut keys = Vec::from([key(&[&entry.kind, &entry.name])]);
    keys.extend(entry.name.starts_with('/').then(|| path_key(&entry.name)));
    let needs = keys.clone();
    Ok(Some(Found {
        needs,
        ..Found::with(keys)
    }))
}

/// Names the key by which [`find`] knows a resource's entry, so that `absent` gives no warning.
pub(super) fn name(resource: &Ready, things: &mut Things) {
    if core::ptr::eq(Table::named(resource.kind.name), &TABLE) && has_things(resource.kind) {
        things.names(&key(&[resource.kind.name, &resource.common.name]));
    }
}
