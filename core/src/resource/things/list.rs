//! Asks a resource for its things, through [`Interaction::things`].
//!
//! The things of a new type also belong in `tests/combinations/since.rs`.

use super::Things;
use crate::host::Files;
use crate::resource::interaction::Interaction;
use crate::resource::{Ready, THINGS_TABLES, Type};

/// How much of a resource could be evaluated without its target.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    All,
    /// Templates that wait for the run are as written, and sources must not be read.
    Preview,
    /// As `Preview`, and `authorized_keys` is left out.
    WithoutKeys,
}

/// The members of [`Interaction`] that only `--since` needs, for one type.
pub(crate) struct ThingsTable {
    name: &'static str,
    has_things: bool,
    things: fn(&Ready, Detail, &dyn Files, &mut Things),
}

impl ThingsTable {
    pub(crate) const fn of<R: Interaction>() -> Self {
        Self {
            name: R::NAME,
            has_things: R::HAS_THINGS,
            things: |resource, detail, files, to| {
                if let Some(own) = resource.own::<R>() {
                    own.things(&resource.common, detail, files, to);
                }
            },
        }
    }

    fn find(kind: &Type) -> Option<&'static Self> {
        THINGS_TABLES.iter().find(|table| table.name == kind.name)
    }
}

/// See [`Interaction::HAS_THINGS`].
pub(crate) fn has_things(kind: &Type) -> bool {
    ThingsTable::find(kind).is_some_and(|table| table.has_things)
}

impl Things {
    /// As [`Things::add`], for a new revision. Only its marks are compared, so a run keeps no more.
    pub(crate) fn add_marks(&mut self, resource: &Ready, detail: Detail, files: &dyn Files) {
        self.add(resource, detail, files);
        self.resources.clear();
        self.list.clear();
    }

    /// Adds the things of a resource. `files` is only asked for its sources.
    pub(crate) fn add(&mut self, resource: &Ready, detail: Detail, files: &dyn Files) {
        let site = resource.common.site.clone();
        self.resources.push((resource.id(), site));
        if let Some(table) = ThingsTable::find(resource.kind) {
            (table.things)(resource, detail, files, self);
        }
    }
}
