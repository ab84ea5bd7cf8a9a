//! The sections that the manifests of a run name, also those of children that have not begun.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::Uci;
use super::path::Path;
use crate::resource::system::uci::{Config, Selector};
use crate::resource::{Planned, Resource};
use crate::value::{NameMap, Text};

/// The `uci` resources of a run.
#[derive(Debug, Default)]
pub(crate) struct Declared {
    by_name: RefCell<NameMap<Entry>>,
    /// For each `apply`, whether the resources of its manifest are known.
    children: RefCell<NameMap<bool>>,
    /// For each type of rule, the resource so far whose section comes last in the file.
    pub(super) lowest: RefCell<NameMap<Text>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Entry {
    is_present: bool,
    has_run: bool,
}

/// How the manifests name a section. The order is that of precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Named {
    Never,
    /// Only by resources for single options whose turn has not come.
    OptionLater,
    /// Only by resources whose turn has not come.
    Later,
    Earlier,
}

impl Declared {
    /// Forgets the previous run of the session.
    pub(crate) fn clear(&self) {
        self.by_name.take();
        self.children.take();
        self.lowest.take();
    }

    /// Adds a resource that will be managed, if it is a `uci`.
    pub(crate) fn add(&self, resource: &Planned) {
        if resource.kind.name == Uci::NAME {
            let mut all = self.by_name.borrow_mut();
            all.or_default(&resource.common.name).is_present |=
                &*resource.common.ensure != "absent";
        }
    }

    /// Notes that a resource has run or was skipped.
    pub(crate) fn finish(&self, resource: &Planned) {
        if resource.kind.name == Uci::NAME
            && let Some(entry) = self.by_name.borrow_mut().get_mut(&resource.common.name)
        {
            entry.has_run = true;
        }
    }

    /// Notes an attempt to read the manifest of an `apply`. One success is enough.
    pub(crate) fn add_child(&self, apply: &str, is_read: bool) {
        *self.children.borrow_mut().or_default(apply) |= is_read;
    }

    /// An `apply` that may name any section.
    pub(super) fn unread_child(&self) -> Option<Text> {
        let children = self.children.borrow();
        let mut unread = children.iter().filter(|(_, is_read)| !**is_read);
        unread.next().map(|(apply, _)| apply.clone())
    }

    pub(super) fn has_run(&self, name: &str) -> bool {
        self.by_name.borrow().get(name).is_some_and(|it| it.has_run)
    }

    /// How each section of a file is named.
    pub(super) fn named(&self, file: &str, config: &Config) -> Vec<Named> {
        let mut all = alloc::vec![Named::Never; config.sections.len()];
        self.each(file, &mut |_, path, entry| {
            let how = match entry {
                _ if !entry.is_present => return,
                Entry { has_run: true, .. } => Named::Earlier,
                _ if path.option.is_some() => Named::OptionLater,
                _ => Named::Later,
            };
            for section in config.find_all(path.section) {
                all.get_mut(section.index)
                    .into_iter()
                    .for_each(|it| *it = how.max(*it));
            }
        });
        all
    }

    /// A resource that would mean another section if one of this type came or went at an index.
    pub(super) fn shifted(
        &self,
        (file, kind): (&str, &str),
        index: usize,
        config: &Config,
    ) -> Option<String> {
        let mut shifted = None;
        self.each(file, &mut |name, path, _| {
            let found = config.find(path.section);
            let is_shifted = match path.section {
                Selector::Numbered(own, number) => {
                    own == kind && (number < 0 || found.is_none_or(|it| it.index >= index))
                }
                // A name such as `cfg03dc81` has the position in it.
                Selector::Named(_) => found.is_some_and(|it| it.is_unnamed && it.index >= index),
                Selector::ByOption(..) | Selector::ByOptions(..) => false,
            };
            if is_shifted {
                shifted.get_or_insert_with(|| format!("uci#{name}"));
            }
        });
        shifted
    }

    fn each(&self, file: &str, visit: &mut dyn FnMut(&str, Path<'_>, Entry)) {
        let (all, start) = (self.by_name.borrow(), format!("{file}."));
        for name in all.starting_with(&start) {
            if let Some((path, entry)) = Path::parse(name).zip(all.get(name)) {
                visit(name, path, *entry);
            }
        }
    }
}
