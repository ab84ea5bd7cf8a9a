//! The things that a resource declares, which are those that belong into the record.
//!
//! [`collect`] asks the resource's type, which passes each [`Declaration`] to a [`Collector`].

use alloc::string::String;
use alloc::vec::Vec;

use super::{BLOCK, Finder, Ownership, Table, digest};
use crate::host::Host;
use crate::render::has_expression;
use crate::resource::system::accounts::Tables;
use crate::resource::things::Detail;
use crate::resource::{Common, Ready};
use crate::text::secret::Secrets;

/// A thing that a resource declares. See [`Entry`](super::Entry) for most members.
pub(crate) struct Declaration<'a> {
    pub(crate) kind: &'static str,
    pub(crate) name: &'a str,
    pub(crate) part: &'a [&'a str],
    /// Sorted by name.
    pub(crate) properties: &'a [(&'a str, &'a str)],
    pub(crate) ownership: Ownership,
    pub(crate) origin: Origin,
    pub(crate) content: Content<'a>,
    pub(crate) is_secret: bool,
    /// Whether the thing is a file or link of a copied directory.
    pub(crate) is_copied: bool,
    /// Set by [`Collector::add`].
    pub(crate) resource: Option<&'a str>,
}

/// What a coming change does to a thing.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The thing is there already, or its origin was not asked for.
    Existing,
    Created,
    /// A copy writes the existing thing again, or changes its attributes.
    Overwritten,
    /// The thing takes the place of the one with the same name and this part.
    Replaces(Vec<String>),
    /// A part of the thing changes, and the whole has this digest now.
    Edits(Option<String>),
    /// The change leaves the thing behind, as a former home. The record keeps it.
    Leftover,
}

/// How a run without changes verifies the recorded digest of a thing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Content<'a> {
    /// It does not: the resource decides only a part of the thing, or hashing would cost too much.
    Unverified,
    /// It hashes these bytes, and asks the machine only if that gives another digest.
    InMemory(&'a [u8]),
    OnMachine,
}

/// What [`collect`] may read of the machine.
#[derive(Clone, Copy)]
pub(crate) enum Access<'a> {
    Nothing,
    /// What the things are: the files in the source of a copy, and the size of a file.
    Listing(&'a dyn Host),
    /// The [`Origin`] of each thing. A copy declares nothing then, since its differences say that.
    Origins(&'a Finder<'a>),
}

/// Receives the things of one resource.
pub(crate) struct Collector<'a> {
    resource: &'a Ready,
    /// The resource's `type#name`, once a thing has needed it.
    id: Option<String>,
    pub(crate) detail: Detail,
    access: Access<'a>,
    private: &'a Secrets,
    receive: &'a mut dyn FnMut(Declaration<'_>),
}

/// Passes each thing of `resource` to `receive`.
pub(crate) fn collect<'a>(
    resource: &'a Ready,
    detail: Detail,
    access: Access<'a>,
    private: &'a Secrets,
    receive: &'a mut dyn FnMut(Declaration<'_>),
) {
    let mut collector = Collector {
        resource,
        id: None,
        detail,
        access,
        private,
        receive,
    };
    (Table::named(resource.kind.name).declare)(resource, &mut collector);
}

impl<'a> Declaration<'a> {
    pub(crate) fn new(
        kind: &'static str,
        name: &'a str,
        part: &'a [&'a str],
        ownership: Ownership,
    ) -> Self {
        Self {
            kind,
            name,
            part,
            properties: &[],
            ownership,
            origin: Origin::Existing,
            content: Content::Unverified,
            is_secret: false,
            is_copied: false,
            resource: None,
        }
    }

    /// Whether the thing is a marked region of a file.
    pub(crate) fn is_block(&self) -> bool {
        self.part.first() == Some(&BLOCK)
    }
}

impl<'a> Collector<'a> {
    pub(crate) fn common(&self) -> &'a Common {
        &self.resource.common
    }

    /// The machine, with [`Access::Listing`].
    pub(crate) fn host(&self) -> Option<&'a dyn Host> {
        match self.access {
            Access::Listing(host) => Some(host),
            Access::Nothing | Access::Origins(_) => None,
        }
    }

    /// The machine before the change, with [`Access::Origins`].
    pub(crate) fn before(&self) -> Option<&'a Finder<'a>> {
        match self.access {
            Access::Origins(finder) => Some(finder),
            Access::Nothing | Access::Listing(_) => None,
        }
    }

    pub(crate) fn add(&mut self, mut thing: Declaration<'_>) {
        let (resource, name) = (self.resource, &*self.common().name);
        // Such an entry only serves a warning, and its name may be an address with a password.
        let mut texts = thing.part.iter().skip(1).chain([&thing.name]);
        if thing.ownership == Ownership::Never && texts.any(|text| self.has_secret(text)) {
            return;
        }
        if resource.common.is_retirement {
            thing.ownership = Ownership::Unchanged;
        }
        let has_other_name = resource.kind.name != thing.kind || name != thing.name;
        let needs_id = thing.is_copied || (has_other_name && !self.has_secret(name));
        let id = needs_id.then(|| self.id.get_or_insert_with(|| resource.id()).as_str());
        (self.receive)(Declaration {
            resource: id,
            ..thing
        });
    }

    /// Adds that `user` is a member of `group`. Both types can say so.
    pub(crate) fn add_membership(&mut self, user: &str, group: &str) {
        let is_missing = |finder: &Finder<'_>| {
            let tables = Tables::read(finder.cache, finder.host);
            tables.is_ok_and(|tables| tables.membership(user, group).is_none())
        };
        let stored = &*self.account(user);
        self.add(Declaration {
            origin: self.origin(is_missing),
            is_secret: stored != user,
            ..Declaration::new("user", stored, &["group", group], Ownership::IfCreated)
        });
    }

    /// [`Origin::Created`] if origins are asked for, and the thing `is_missing`.
    pub(crate) fn origin(&self, is_missing: impl FnOnce(&Finder<'_>) -> bool) -> Origin {
        if self.before().is_some_and(is_missing) {
            return Origin::Created;
        }
        Origin::Existing
    }

    /// The content of a thing that has these bytes, unless they are a template yet to be rendered.
    pub(crate) fn content<'b>(&self, bytes: &'b [u8]) -> Content<'b> {
        match self.detail {
            Detail::All => Content::InMemory(bytes),
            Detail::Preview | Detail::WithoutKeys => Content::OnMachine,
        }
    }

    pub(crate) fn has_secret(&self, text: &str) -> bool {
        self.private.found_in(text).next().is_some()
    }

    /// Whether a content has a secret. A template that is not yet rendered may have any.
    pub(crate) fn may_have_secret(&self, content: &str) -> bool {
        let is_open =
            || self.detail != Detail::All && !matches!(has_expression(content), Ok(false));
        !self.private.is_empty() && (is_open() || self.has_secret(content))
    }

    /// The name under which the things of an account are stored.
    pub(crate) fn account(&self, name: &str) -> String {
        if self.has_secret(name) {
            return [HIDDEN, &digest(name.as_bytes())].concat();
        }
        name.into()
    }
}

/// What comes before a digest that stands for a name.
pub(crate) const HIDDEN: &str = "sha256:";
