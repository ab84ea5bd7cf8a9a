//! Reads the child manifests ahead, to find the references that match nothing, and the `apply`
//! resources that have something selected below them.
//!
//! A manifest without a selected resource is kept for its turn, so that it is read only once. It is
//! read again if the machine has changed in between.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Selection, pattern};
use crate::engine::announce::{self, Outlook};
use crate::engine::child::{is_pipe, read_ahead};
use crate::engine::{Plan, Run, Stage, commands, limit};
use crate::error::{Error, Result};
use crate::need;
use crate::resource::Planned;
use crate::text::nearest::hint;
use crate::text::path;
use crate::text::secret::hide_credentials;
use crate::value::{NameSet, Text};

/// What becomes of an `apply` that is not selected itself.
#[derive(Debug)]
pub(super) enum Child {
    /// It runs, because something below it is selected or cannot be read.
    Entered,
    /// Its `control` skips it. `has_looked` says whether that has inspected the machine.
    Skipped { has_looked: bool },
    /// Nothing below it is selected.
    Unselected(Box<(Plan, Run)>),
}

/// The result of reading the manifest of an `apply`.
#[derive(Debug)]
pub(super) struct Surveyed {
    name: Text,
    /// The number of changes in the run until then.
    changes: u64,
    child: Option<Child>,
}

struct Survey<'a> {
    selection: &'a mut Selection,
    /// The references that have not matched yet.
    unmatched: Vec<Text>,
    /// Whether to look into the manifests that `control` skips.
    reads_skipped: bool,
    /// The number of resources that were read.
    size: usize,
    /// Why the first unreadable manifest cannot be read.
    fault: Option<Error>,
    /// The short names of the roles, for a hint.
    roles: NameSet,
}

impl Stage<'_> {
    /// Limits the coming run of `plan` to the resources that `references` select.
    ///
    /// # Errors
    /// When a reference matches nothing.
    pub fn select(&mut self, references: &[String], plan: &Plan, run: &Run) -> Result<()> {
        need!("select");
        let references: Vec<Text> = references.iter().map(|text| (&**text).into()).collect();
        let mut selection = Selection {
            references: references.clone(),
            ..Selection::default()
        };
        let _permit = commands::grant(&plan.world);
        plan.world.commands.forget();
        let mut survey = Survey::new(&mut selection, references);
        survey.manifest(plan, "", false, run, self);
        if !survey.unmatched.is_empty() {
            (survey.reads_skipped, survey.size) = (true, 0);
            survey.manifest(plan, "", false, run, self);
        }
        survey.require_matches()?;
        let mut all = plan.resources.iter();
        selection.leaves_out = !all.all(|resource| selection.has(resource, &plan.world));
        self.session.selection = selection;
        Ok(())
    }
}

/// Decides what becomes of the current `apply`.
pub(super) fn take(apply: &Planned, plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> Child {
    let place = announce::current_place(stage);
    let mut selection = core::mem::take(&mut stage.session.selection);
    let is_current = selection.children.get(&place).is_some_and(|surveyed| {
        surveyed.name == apply.common.name && surveyed.changes == stage.session.changes()
    });
    if !is_current {
        Survey::new(&mut selection, Vec::new()).child(apply, &place, plan, false, run, stage);
    }
    let surveyed = selection.children.get_mut(&place);
    let child = surveyed.and_then(|surveyed| surveyed.child.take());
    stage.session.selection = selection;
    child.unwrap_or(Child::Entered)
}

impl<'a> Survey<'a> {
    fn new(selection: &'a mut Selection, unmatched: Vec<Text>) -> Self {
        Self {
            selection,
            unmatched,
            reads_skipped: false,
            size: 0,
            fault: None,
            roles: NameSet::default(),
        }
    }

    /// Searches the manifest at the index path `place`, and returns whether the run must enter it.
    /// The nesting limit of `apply` bounds the recursion.
    fn manifest(
        &mut self,
        plan: &Plan,
        place: &str,
        is_skipped: bool,
        run: &Run,
        stage: &Stage<'_>,
    ) -> bool {
        self.size = self.size.saturating_add(plan.resources.len());
        let mut is_entered = false;
        for (index, resource) in plan.resources.iter().enumerate() {
            let is_selected = self.selection.has(resource, &plan.world);
            if is_selected {
                self.unmatched
                    .retain(|reference| !pattern::matches(reference, resource, &plan.world));
            }
            is_entered |= is_selected;
            if resource.kind.name == "apply" && !(is_selected && self.unmatched.is_empty()) {
                let place = format!("{place}{index}/");
                is_entered |= self.child(resource, &place, plan, is_skipped, run, stage);
            }
        }
        is_entered
    }

    /// Searches the manifest of an `apply`, and returns whether the run must enter it.
    fn child(
        &mut self,
        apply: &Planned,
        place: &str,
        parent: &Plan,
        is_in_skipped: bool,
        run: &Run,
        stage: &Stage<'_>,
    ) -> bool {
        let (name, env) = (&apply.common.name, parent.env(&*stage.host));
        if self.reads_skipped {
            let shown = hide_credentials(name);
            self.roles.add(path::name(pattern::role(&shown)));
        }
        let outlook = announce::outlook(apply, &env);
        let is_skipped = is_in_skipped || outlook.is_skipped();
        let mut child = if is_skipped {
            let has_looked = outlook == Outlook::NotNow;
            Child::Skipped { has_looked }
        } else {
            Child::Entered
        };
        if (self.reads_skipped || !is_skipped)
            && self.size <= limit::MOST
            && !is_pipe(name, &env, &*stage.host)
        {
            match read_ahead(apply, is_skipped, &env, run, stage).map(Box::new) {
                Ok(read) if self.manifest(&read.0, place, is_skipped, &read.1, stage) => {
                    child = Child::Entered;
                }
                _ if is_skipped => {}
                Ok(read) => child = Child::Unselected(read),
                Err(error) => _ = self.fault.get_or_insert(error),
            }
        }
        let is_entered = matches!(child, Child::Entered);
        let surveyed = Surveyed {
            name: name.clone(),
            changes: stage.session.changes(),
            child: Some(child),
        };
        self.selection.children.insert(place.into(), surveyed);
        is_entered
    }

    /// Fails with the first reference that has not matched.
    fn require_matches(self) -> Result<()> {
        let Some(reference) = self.unmatched.first() else {
            return Ok(());
        };
        let text = format!("--select {:?} matches nothing", hide_credentials(reference));
        if self.size > limit::MOST {
            return Err(limit::exceeded());
        }
        if let Some(fault) = self.fault {
            return Err(fault.doing(text + " that can be read"));
        }
        let near = hint(reference, self.roles.iter().map(|role| &**role));
        if near.is_empty() {
            let advice = "name a role by the end of its path, or resources by TYPE#NAME, each \
                          with its own --select";
            return Err(Error::invalid(text).with_hint(advice));
        }
        Err(Error::invalid(text + &near))
    }
}
