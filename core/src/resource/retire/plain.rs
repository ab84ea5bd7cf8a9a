//! The things of the types that retire nothing, such as `package`. The record has one entry for each
//! resource that leaves anything behind.

use alloc::vec::Vec;

use super::{Collector, Declaration, Entry, Finder, Found, NEVER, Ownership, Table, Verdict};
use crate::error::{Error, Result};
use crate::resource::Ready;
use crate::resource::things::{Things, has_things, key, path_key};

pub(super) static TABLE: Table = Table {
    name: "",
    joins: false,
    needs_evaluation: |_| false,
    is_observed_first: false,
    declare,
    find,
    digest: |_, _| Ok(None),
    verdict: |_, _, _| Verdict::Stays(NEVER),
    retirement: |_, _, _, _| Err(Error::invalid(NEVER)),
};

fn declare(resource: &Ready, to: &mut Collector<'_>) {
    let Ready { kind, common, .. } = resource;
    let is_removed = matches!(&*common.ensure, "absent" | "purged");
    let is_all = kind.interaction.ensure_of_all.is_some() && &*common.name == "*";
    if has_things(kind) && !is_removed && !is_all {
        to.add(Declaration::new(
            kind.name,
            &common.name,
            &[],
            Ownership::Never,
        ));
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
