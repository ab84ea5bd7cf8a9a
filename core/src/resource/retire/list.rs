//! Asks a resource for the things that belong into the record.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Finder, Table, digest};
use crate::render::has_expression;
use crate::resource::system::accounts::Tables;
use crate::resource::things::Detail;
use crate::resource::{Common, Ready};
use crate::text::secret::Secrets;

/// Receives the things of one resource.
pub(crate) struct Lister<'a> {
    resource: &'a Ready,
    pub(crate) detail: Detail,
    /// The machine, if the [`Origin`] of each thing is asked for.
    pub(crate) before: Option<&'a Finder<'a>>,
    private: &'a Secrets,
    receive: &'a mut dyn FnMut(Listed<'_>),
}

/// A thing that a resource names. See [`Entry`](super::Entry) for most members.
pub(crate) struct Listed<'a> {
    pub(crate) kind: &'static str,
    pub(crate) name: &'a str,
    pub(crate) part: &'a [&'a str],
    /// Sorted by name.
    pub(crate) properties: &'a [(&'a str, &'a str)],
    pub(crate) claim: Claim,
    pub(crate) origin: Origin,
    pub(crate) is_secret: bool,
    /// Whether the part ends with a digest in place of a text.
    pub(crate) is_by_digest: bool,
    /// Set by [`Lister::add`].
    pub(crate) resource: Option<String>,
    /// Whether a secret would be stored as it is. Set by [`Lister::add`].
    pub(crate) reveals_secret: bool,
}

/// When a thing is the site's own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Claim {
    Always,
    IfCreated,
    Never,
    /// The resource only relies on the thing. An entry stays as it is, and none is added.
    Unchanged,
}

/// What a coming change does to a thing.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The thing is there already, or nobody has asked.
    Found,
    Created,
    /// The thing takes the place of the one with the same name and this part.
    Replaces(Vec<String>),
    /// A part of the thing changes, and the whole has this digest now.
    Edits(Option<String>),
    /// The change leaves this trace, which no resource names afterwards. The record keeps it.
    Left,
}

impl<'a> Listed<'a> {
    pub(crate) fn new(
        kind: &'static str,
        name: &'a str,
        part: &'a [&'a str],
        claim: Claim,
    ) -> Self {
        Self {
            kind,
            name,
            part,
            properties: &[],
            claim,
            origin: Origin::Found,
            is_secret: false,
            is_by_digest: false,
            resource: None,
            reveals_secret: false,
        }
    }

    /// Whether the thing is a marked region of a file.
    pub(crate) fn is_block(&self) -> bool {
        self.part.first() == Some(&super::BLOCK)
    }
}

impl<'a> Lister<'a> {
    /// Passes each thing of `resource` to `receive`.
    pub(crate) fn list(
        resource: &'a Ready,
        detail: Detail,
        before: Option<&'a Finder<'a>>,
        private: &'a Secrets,
        receive: &'a mut dyn FnMut(Listed<'_>),
    ) {
        let mut lister = Self {
            resource,
            detail,
            before,
            private,
            receive,
        };
        (Table::named(resource.kind.name).list)(resource, &mut lister);
    }

    pub(crate) fn common(&self) -> &'a Common {
        &self.resource.common
    }

    pub(crate) fn add(&mut self, mut thing: Listed<'_>) {
        let (kind, name) = (self.resource.kind.name, &*self.common().name);
        if (kind != thing.kind || name != thing.name) && !self.has_secret(name) {
            thing.resource = Some(self.resource.id());
        }
        if self.common().is_retirement {
            thing.claim = Claim::Unchanged;
        }
        // A short secret may occur by chance in a digest, or in the first word of a part.
        let details = thing.part.iter().skip(1).filter(|_| !thing.is_by_digest);
        let name = Some(&thing.name).filter(|name| !name.starts_with(HIDDEN));
        thing.reveals_secret = details.chain(name).any(|text| self.has_secret(text));
        (self.receive)(thing);
    }

    /// Adds that `user` is a member of `group`. Both types can say so.
    pub(crate) fn add_membership(&mut self, user: &str, group: &str) {
        let is_missing = |finder: &Finder<'_>| {
            let tables = Tables::read(finder.cache, finder.host);
            tables.is_ok_and(|tables| tables.membership(user, group).is_none())
        };
        let stored = &*self.account(user);
        self.add(Listed {
            origin: self.origin(is_missing),
            is_secret: stored != user,
            ..Listed::new("user", stored, &["group", group], Claim::IfCreated)
        });
    }

    /// [`Origin::Created`] if that is asked for, and the thing `is_missing`.
    pub(crate) fn origin(&self, is_missing: impl FnOnce(&Finder<'_>) -> bool) -> Origin {
        if self.before.is_some_and(is_missing) {
            return Origin::Created;
        }
        Origin::Found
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
