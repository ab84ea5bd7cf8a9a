//! Evaluation for another machine, as `ccm check` does it.
//!
//! Only the files beside the manifest are read. A template that needs anything else fails, and
//! [`Env::observe`] then reports that the error is not a mistake.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::{Env, Known, World};
use crate::error::{Error, Result};
use crate::text::path;
use crate::text::secret::hide_credentials;
use crate::value::{Map, NameSet, Value};

/// What is known of the machine that a manifest is checked for.
#[derive(Debug, Default)]
pub(crate) struct Target {
    /// Whether the facts are samples from another machine, so that the target may have additional
    /// facts.
    pub(crate) has_sample_facts: bool,
    /// Whether the target may receive data that is not available to the check.
    pub(crate) has_unknown_data: Cell<bool>,
    /// The files of `shared_data` that the latest manifest lists, and that only the target has.
    unread: RefCell<Vec<Error>>,
    /// Whether the target is this process, whose environment and files are known: see `strict`.
    pub(crate) is_local: bool,
    /// The names of the keys that a manifest declares without a value.
    unset: RefCell<NameSet>,
    /// The full paths of files that were named relative to a manifest.
    pub(crate) beside: RefCell<NameSet>,
    /// Those of `beside` that a resource copies, renders or applies.
    pub(crate) sources: RefCell<NameSet>,
    /// Whether the sources of copies are only noted, and not read.
    pub(crate) skips_copies: bool,
    /// Whether the latest error was caused by information that only the target has.
    is_unknown: Cell<bool>,
}

impl Target {
    pub(crate) fn new(has_sample_facts: bool) -> Self {
        Self {
            has_sample_facts,
            ..Self::default()
        }
    }

    /// Runs an evaluation, and also returns whether it has failed for something that only the
    /// target knows. Where a [`World`] exists already, use [`Env::observe`].
    pub(crate) fn observe<T>(&self, evaluate: impl FnOnce() -> Result<T>) -> (Result<T>, bool) {
        let outer = self.is_unknown.take();
        let result = evaluate();
        let needs_target = self.is_unknown.replace(outer) && result.is_err();
        (result, needs_target)
    }

    /// Whether the latest error, which becomes a slip, is about something that only the target knows.
    pub(super) fn take_unknown(&self) -> bool {
        self.is_unknown.take()
    }

    pub(crate) fn set_unknown(&self, is_unknown: bool) {
        self.is_unknown.set(is_unknown);
    }

    /// Notes a file of data that only the target has. Missing data is then not a mistake.
    pub(crate) fn add_unread(&self, file: Error) {
        self.has_unknown_data.set(true);
        self.unread.borrow_mut().push(file);
    }

    /// Whether [`Target::take_unread`] would return a file.
    pub(crate) fn lacks_a_file(&self) -> bool {
        !self.unread.borrow().is_empty()
    }

    pub(crate) fn take_unread(&self) -> Vec<Error> {
        self.unread.take()
    }

    /// Notes the keys that are declared without a value. The nesting limit of documents bounds the
    /// recursion.
    pub(crate) fn add_unset(&self, data: &Map) {
        for (key, value) in data.iter() {
            if let Some(inner) = value.as_map() {
                self.add_unset(inner);
            } else if matches!(value, Value::Null) || value.as_text() == Some("") {
                self.unset.borrow_mut().insert(key.clone());
            }
        }
    }

    pub(super) fn add_beside(&self, full: &str) {
        self.beside.borrow_mut().insert(full.into());
    }

    /// Guesses a path in a user's home directory, since the local accounts say nothing about the
    /// target.
    pub(super) fn home(user: &str, rest: &str) -> String {
        match user {
            "" | "root" => path::join(&["/root", rest]),
            user => path::join(&["/home", user, rest]),
        }
    }

    /// Records whether the missing `path` may exist on the target. That is the case for an
    /// environment variable, for data if some data is unavailable here, and for a fact if the facts
    /// are samples and none has a similar name.
    pub(super) fn add_missing(&self, path: &str, has_similar: bool) {
        let root = path.split('.').next().unwrap_or(path);
        self.is_unknown.set(self.may_have(root, has_similar));
    }

    pub(super) fn may_have(&self, root: &str, has_similar: bool) -> bool {
        (is_environment(root) && !self.is_local)
            || (root.eq_ignore_ascii_case("data") && self.has_unknown_data.get())
            || (root.eq_ignore_ascii_case("facts") && self.has_sample_facts && !has_similar)
    }

    /// Whether the target may have `name` even though a similar name exists here.
    pub(super) fn expects(&self, root: &str, name: &str) -> bool {
        is_environment(root) || self.unset.borrow().contains(name)
    }
}

fn is_environment(root: &str) -> bool {
    super::variable_of(root) == Some("environ")
}

impl World {
    /// Sets the machine that templates are evaluated for, as in `ccm check`.
    pub(crate) fn for_target(mut self, target: Option<Rc<Target>>) -> Self {
        self.target = target;
        self
    }
}

impl Env<'_> {
    /// Whether templates are evaluated for another machine.
    pub(crate) fn is_for_target(&self) -> bool {
        self.world.target.is_some()
    }

    /// Whether this is `ccm check`, or the check before a run.
    pub(crate) fn is_check(&self) -> bool {
        self.is_for_target() || self.world.early.is_active()
    }

    /// Whether templates are evaluated for the machine whose files they can read.
    pub(crate) fn is_local(&self) -> bool {
        self.world
            .target
            .as_ref()
            .is_none_or(|target| target.is_local)
    }

    /// Whether this is a check that lacks some data of the target.
    pub(crate) fn has_unknown_data(&self) -> bool {
        let target = self.world.target.as_ref();
        target.is_some_and(|target| target.has_unknown_data.get())
    }

    /// Clears the target's `is_unknown` flag after an error was discarded, so that the flag does
    /// not excuse a later error of the same evaluation.
    pub(crate) fn forget_error(&self) {
        if let Some(target) = &self.world.target {
            target.is_unknown.set(false);
        }
    }

    /// Whether an expression names data that only the target may have, such as a secret that cannot
    /// be decrypted here.
    pub(crate) fn names_unknown_data(&self, expression: &str) -> bool {
        let ends_path = |letter: char| !(letter.is_alphanumeric() || "._".contains(letter));
        let is_missing = |path: &str| {
            path.starts_with("Data.") && matches!(self.known_path(path), Known::Missing(_))
        };
        self.has_unknown_data() && expression.split(ends_path).any(is_missing)
    }

    /// Notes that a failed expression is not a mistake if it [names unknown
    /// data](Env::names_unknown_data).
    pub(super) fn excuse_unknown_data(&self, expression: &str) {
        if let Some(target) = &self.world.target
            && self.names_unknown_data(expression)
        {
            target.is_unknown.set(true);
        }
    }

    /// Records that an expression reads the machine's state. Fails in a check, where that state
    /// is not available, or may still change.
    pub(crate) fn require_machine(&self, what: &str) -> Result<()> {
        self.world.has_looked.set(true);
        let Some(target) = &self.world.target else {
            return self.world.early.require_machine();
        };
        target.is_unknown.set(true);
        let what = hide_credentials(what);
        Err(Error::invalid(format!("{what} is read on the target")))
    }

    /// As [`Env::require_readable`], for a file or folder that is needed with all its content.
    pub(crate) fn require_source(&self, located: &str) -> Result<()> {
        self.require_readable(located)?;
        if let Some(target) = &self.world.target {
            target.sources.borrow_mut().insert(located.into());
        }
        Ok(())
    }

    /// As [`Env::require_source`], for content that is copied without being evaluated.
    pub(crate) fn require_copied(&self, located: &str) -> Result<()> {
        self.require_source(located)?;
        match &self.world.target {
            Some(target) if target.skips_copies => self.require_machine(located),
            _ => Ok(()),
        }
    }

    /// As [`Env::require_machine`], unless this is a path that [`Env::locate`] has found beside the
    /// manifest.
    pub(crate) fn require_readable(&self, located: &str) -> Result<()> {
        self.world.has_looked.set(true);
        self.world.paths.borrow_mut().add(located);
        match &self.world.target {
            Some(target) if !target.beside.borrow().contains(located) => {
                self.require_machine(located)
            }
            Some(_) => Ok(()),
            None => self.world.early.require_beside(located),
        }
    }
}
