//! The sections that the manifests of a run name, also those of children that have not begun.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::Uci;
use super::path::Path;
use crate::resource::system::managed::Child;
use crate::resource::system::uci::{Config, Selector};
use crate::resource::{Planned, Resource};
use crate::value::{NameMap, Text};

/// The `uci` resources of a run.
#[derive(Debug, Default)]
pub(crate) struct Declared {
    by_name: RefCell<NameMap<Entry>>,
    /// For the route of each `apply`, its name if the resources of its manifest are not known.
    children: RefCell<NameMap<Option<String>>>,
    /// For each type of rule, the resource so far whose section comes last in the file.
    pub(super) lowest: RefCell<NameMap<Text>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Entry {
    /// False if the whole section is to be absent.
    keeps_section: bool,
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
            let common = &resource.common;
            let is_option = || Path::parse(&common.name).is_some_and(|it| it.option.is_some());
            let mut all = self.by_name.borrow_mut();
            all.or_default(&common.name).keeps_section |=
                &*common.ensure != "absent" || is_option();
        }
    }

    /// Notes that a resource has run or was skipped.
    pub(crate) fn finish(&self, resource: &Planned, is_skipped: bool) {
        // Its `control` may have become true since the run began.
        if !is_skipped {
            self.add(resource);
        }
        if resource.kind.name == Uci::NAME
            && let Some(entry) = self.by_name.borrow_mut().get_mut(&resource.common.name)
        {
            entry.has_run = true;
        }
    }

    /// Notes an attempt to read the manifest of an `apply` outside of its turn. That keeps an earlier
    /// success, since a manifest from a server is only read in its turn.
    pub(crate) fn foresee_child(&self, child: &Child, is_read: bool) {
        if is_read || self.children.borrow().get(&child.route).is_none() {
            self.enter_child(child, is_read);
        }
    }

    /// Notes whether the turn of an `apply` has read its manifest.
    pub(crate) fn enter_child(&self, child: &Child, is_read: bool) {
        *self.children.borrow_mut().or_default(&child.route) =
            (!is_read).then(|| child.name.clone());
    }

    /// An `apply` that may name any section.
    pub(super) fn unread_child(&self) -> Option<String> {
        let children = self.children.borrow();
        children.iter().find_map(|(_, unread)| unread.clone())
    }

    pub(super) fn has_run(&self, name: &str) -> bool {
        self.by_name.borrow().get(name).is_some_and(|it| it.has_run)
    }

    /// How each section of a file is named.
    pub(super) fn named(&self, file: &str, config: &Config) -> Vec<Named> {
        let mut all = alloc::vec![Named::Never; config.sections.len()];
        self.each(file, &mut |_, path, entry| {
            let how = match entry {
                _ if !entry.keeps_section => return,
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
