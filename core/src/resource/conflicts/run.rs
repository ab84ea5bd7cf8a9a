//! Warns during a run about resources that undo each other.
//!
//! If two resources conflict, at least one of them changes in every run. Comparison therefore
//! starts at the first change, and a run without changes only collects a list.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::private_files::PrivateFiles;
use super::{Conflict, Conflicts, is_copy};
use crate::error::Lint;
use crate::host::Files;
use crate::render::{Env, World};
use crate::resource::types::file::CopiedFiles;
use crate::resource::{Planned, Ready};
use crate::text::secret::Secrets;
use crate::value::{Text, Value};

/// The resources that have run so far.
#[derive(Debug, Default)]
pub(crate) struct RunConflicts {
    /// Two groups: the resources of real runs, and those of dry runs. A child manifest can be a dry
    /// run by itself.
    groups: [Group; 2],
    /// The manifest positions already warned about. All entries of an `each` share one position.
    warned: BTreeSet<Text>,
    /// Whether the next run may skip the current resource, or an `apply` around it.
    may_run_once: bool,
    /// The resources that the next run may skip, which are not compared.
    passed_over: Vec<Listed>,
    /// The files whose content must be hidden in diffs. Filled only in a dry run with `--diff`.
    pub(crate) private_files: PrivateFiles,
}

#[derive(Debug, Default)]
struct Group {
    /// The resources that ran before the first change and have not been compared yet.
    unchanged: Vec<Listed>,
    conflicts: Conflicts,
    /// Whether each resource in `conflicts` has changed.
    changed: Vec<bool>,
}

/// A resource that was not compared yet.
#[derive(Debug)]
enum Listed {
    /// A resource that needs no evaluated copy, and shares its memory with the plan.
    Literal(Planned),
    Evaluated(Box<Ready>),
}

impl Listed {
    fn of(resource: &Ready) -> Self {
        match resource.as_literal() {
            Some(planned) => Self::Literal(planned),
            None => Self::Evaluated(Box::new(resource.clone())),
        }
    }

    fn secrets(&self) -> Secrets {
        match self {
            Self::Literal(planned) => planned.secrets(),
            Self::Evaluated(ready) => ready.secrets(),
        }
    }

    fn into_ready(self, env: &Env<'_>) -> Option<Ready> {
        match self {
            Self::Literal(planned) => planned.resolve(env).ok(),
            Self::Evaluated(ready) => Some(*ready),
        }
    }
}

impl RunConflicts {
    /// Starts a resource. `may_run_once` says that the next run may skip it, and is inherited by
    /// its children. Returns the previous flag, to be passed to [`RunConflicts::leave`].
    pub(crate) fn enter(&mut self, may_run_once: bool) -> bool {
        let around = self.may_run_once;
        self.may_run_once |= may_run_once;
        around
    }

    pub(crate) fn leave(&mut self, around: bool) {
        self.may_run_once = around;
    }

    /// The id and position of an earlier resource that needs this directory or something in it.
    pub(crate) fn user_of(
        &mut self,
        path: &str,
        is_dry: bool,
        files: &dyn Files,
    ) -> Option<String> {
        let group = &mut self.groups[usize::from(is_dry)];
        group.index(files);
        Some(group.conflicts.name(group.conflicts.user_of(path)?))
    }

    /// Finds the secret property values of earlier resources that occur in `text`.
    pub(crate) fn secrets_in(&self, text: &str) -> Secrets {
        let mut found = Secrets::default();
        let mut add = |secrets: Secrets| secrets.found_in(text).for_each(|it| found.add_all(&[it]));
        self.passed_over.iter().for_each(|it| add(it.secrets()));
        for Group {
            unchanged,
            conflicts,
            ..
        } in &self.groups
        {
            unchanged.iter().for_each(|it| add(it.secrets()));
            conflicts
                .resources
                .iter()
                .for_each(|(it, _)| add(it.secrets()));
        }
        found
    }

    /// Adds `resource` after it has run. Returns a warning if it undoes an earlier resource, at
    /// most once for each position in the manifest.
    pub(crate) fn add(
        &mut self,
        resource: &Ready,
        has_changed: bool,
        is_dry: bool,
        copied: &CopiedFiles,
        files: &dyn Files,
    ) -> Option<String> {
        if self.may_run_once || resource.common.is_retirement {
            self.passed_over.push(Listed::of(resource));
            return None;
        }
        let group = &mut self.groups[usize::from(is_dry)];
        if !has_changed && group.changed.is_empty() {
            group.unchanged.push(Listed::of(resource));
            return None;
        }
        group.index(files);
        group.changed.push(has_changed);
        let found = group.conflicts.add(resource, files, true);
        // In a dry run, also report a conflict if only the earlier resource changed, since the
        // later one cannot see that change.
        let is_real =
            |earlier: usize| has_changed || (is_dry && group.changed.get(earlier) == Some(&true));
        // A copy cannot skip the paths of a role that is not known at its turn.
        let has_happened = |it: &&Conflict| {
            !it.is_avoided || copied.writes(&it.path) > u8::from(is_copy(resource))
        };
        let conflict = found
            .iter()
            .filter(has_happened)
            .find(|it| is_real(it.earlier))?;
        let place = alloc::format!("{}", resource.common.site);
        let text = alloc::format!("{} ({place})", group.conflicts.message(conflict));
        let warning = resource
            .common
            .allowed
            .warning(Lint::ResourceConflict, &text);
        warning.filter(|_| self.warned.insert(place.as_str().into()))
    }
}

impl Group {
    /// Moves the pending resources from `unchanged` into the conflict index.
    fn index(&mut self, files: &dyn Files) {
        if self.unchanged.is_empty() {
            return;
        }
        let empty = World::sandbox(Value::Null);
        let listed = core::mem::take(&mut self.unchanged).into_iter();
        for earlier in listed.filter_map(|it| it.into_ready(&Env::confined(&empty))) {
            self.conflicts.add(&earlier, files, true);
            self.changed.push(false);
        }
    }
}
