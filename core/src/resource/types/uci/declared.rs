//! Tracks the sections that a run's manifests declare, including child manifests that have not
//! started yet.

use alloc::format;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::naming::Naming;
use super::path::Path;
use crate::resource::Planned;
use crate::value::{NameMap, Text};

/// The `uci` resources of a run.
#[derive(Debug, Default)]
pub(crate) struct Declared {
    by_name: RefCell<NameMap<Entry>>,
    /// Incremented whenever the set of declared sections changes.
    pub(super) version: Cell<usize>,
    /// The names of the resources that have run, in that order.
    finished: RefCell<Vec<Text>>,
    /// For each group of firewall rules, the resource whose section is lowest in the file, among
    /// those that have run. A group is a type, or a type with its zones and target.
    pub(super) lowest: RefCell<NameMap<Text>>,
    /// For each rule that is too high in the file, an earlier resource whose rule is below it.
    pub(super) misplaced: RefCell<NameMap<Text>>,
    /// The cached [`Naming`] of the file to which a section was last added.
    pub(super) naming: RefCell<Option<Naming>>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Entry {
    /// False if the whole section is to be absent.
    pub(super) keeps_section: bool,
    pub(super) has_run: bool,
}

/// A checkpoint of which `uci` resources have run.
pub(crate) struct Progress {
    finished: usize,
    lowest: NameMap<Text>,
}

impl Declared {
    /// Adds a resource that will be managed.
    pub(crate) fn add(&self, resource: &Planned) {
        let common = &resource.common;
        let is_option = || Path::parse(&common.name).is_some_and(|it| it.option.is_some());
        let mut all = self.by_name.borrow_mut();
        let before = all.get(&common.name).map(|it| it.keeps_section);
        let entry = all.or_default(&common.name);
        entry.keeps_section |= &*common.ensure != "absent" || is_option();
        if before != Some(entry.keeps_section) {
            self.version.set(self.version.get() + 1);
        }
    }

    /// Notes that a resource has run or was skipped.
    pub(crate) fn finish(&self, resource: &Planned, is_skipped: bool) {
        // Add the resource again: its `control` may have become true since the run began.
        if !is_skipped {
            self.add(resource);
        }
        if let Some(entry) = self.by_name.borrow_mut().get_mut(&resource.common.name)
            && !core::mem::replace(&mut entry.has_run, true)
        {
            (self.finished.borrow_mut()).push(resource.common.name.clone());
        }
    }

    pub(crate) fn progress(&self) -> Progress {
        Progress {
            finished: self.finished_count(),
            lowest: self.lowest.borrow().clone(),
        }
    }

    /// Forgets the resources that have run since a checkpoint.
    pub(crate) fn return_to(&self, progress: Progress) {
        for name in self.finished.borrow_mut().split_off(progress.finished) {
            self.by_name.borrow_mut().or_default(&name).has_run = false;
        }
        self.lowest.replace(progress.lowest);
        self.naming.take();
    }

    pub(super) fn finished_count(&self) -> usize {
        self.finished.borrow().len()
    }

    pub(super) fn has_run(&self, name: &str) -> bool {
        self.by_name.borrow().get(name).is_some_and(|it| it.has_run)
    }

    /// Calls `visit` for each resource that manages part of the configuration file `file`.
    pub(super) fn each(&self, file: &str, visit: &mut Visit<'_>) {
        let (all, start) = (self.by_name.borrow(), format!("{file}."));
        for name in all.starting_with(&start) {
            self.visit(name, file, visit);
        }
    }

    /// Visits a file's finished resources, skipping the first `count` resources that finished in
    /// the run.
    pub(super) fn each_since(&self, count: usize, file: &str, visit: &mut Visit<'_>) {
        for name in self.finished.borrow().iter().skip(count) {
            self.visit(name, file, visit);
        }
    }

    fn visit(&self, name: &Text, file: &str, visit: &mut Visit<'_>) {
        let path = Path::parse(name).filter(|path| path.file == file);
        if let Some((path, entry)) = path.zip(self.by_name.borrow().get(name).copied()) {
            visit(name, path, entry);
        }
    }
}

/// A callback that receives a resource's name, its parsed path and its [`Entry`].
type Visit<'a> = dyn FnMut(&Text, Path<'_>, Entry) + 'a;
