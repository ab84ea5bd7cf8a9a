//! The check of `strict`, on the machine that is about to run the manifest.
//!
//! It stops a run for what would otherwise fail only one resource, such as a broken template, and
//! for missing names. What needs the machine is left to its turn.

use alloc::vec::Vec;

use super::{Check, Load, Walk};
use crate::engine::child::Child;
use crate::engine::{Loaded, Plan, Run, Session, Stage};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::render::{Env, Target};

impl Check {
    /// The errors that `strict` refuses in a manifest, on the machine that is about to run it.
    /// Its `plan`, if it has one, saves parsing it again.
    pub fn before_run(
        loaded: &Loaded,
        plan: Option<&Plan>,
        run: &Run,
        host: &dyn Host,
        load: &Load<'_>,
    ) -> Vec<Error> {
        // As in `ccm check`, references cannot name the events of earlier runs.
        let (mut check, empty) = (Self::default(), Session::default());
        let parsed = plan.and_then(|plan| plan.strict_yaml.as_ref());
        Walk::local(&mut check, &empty, (host, load)).all(loaded, parsed, run, None);
        check.into_refusals()
    }

    /// As [`Check::before_run`], for a child with `strict` at its turn.
    ///
    /// # Errors
    /// The first error.
    pub(in crate::engine) fn require_clean_child(
        child: &Child<'_>,
        stage: &Stage<'_>,
    ) -> Result<()> {
        let mut check = Self::default();
        let mut walk = Walk::local(&mut check, stage.session, (&*stage.host, stage.load));
        let (parsed, parent) = (&child.document.yaml, (child.wanted, &child.call));
        walk.all(&child.loaded, Some(parsed), &child.run, Some(parent));
        let first = check.into_refusals().into_iter().next();
        first.map_or(Ok(()), |first| Err(first.doing("strict")))
    }

    fn into_refusals(self) -> Vec<Error> {
        let findings = self.findings.into_iter();
        let refused =
            findings.filter(|finding| finding.is_mistake && finding.error.breaks_strict());
        refused.map(|finding| finding.error).collect()
    }
}

impl<'a> Walk<'a> {
    /// A walk for this machine, as a part of the run that `session` belongs to.
    fn local(
        check: &'a mut Check,
        session: &'a Session,
        machine: (&'a dyn Host, &'a Load<'a>),
    ) -> Self {
        let mut target = Target::new(false);
        target.is_local = true;
        let mut walk = Self::new(check, target, session, machine);
        // The run itself warns of resources that undo each other.
        walk.is_certain = false;
        walk
    }

    /// Whether a command of this run may create or unlock files of the site before they are needed.
    pub(super) fn awaits_command(&self) -> bool {
        self.target.is_local && self.follows_command
    }

    /// Leaves the locked files of the current resource to its turn, if an earlier command may unlock
    /// them, or if the resource will write nothing.
    pub(super) fn excuse_locked_files(&self, env: &Env<'_>) {
        let is_dry =
            || self.session.is_in_dry_child() || self.callers.iter().any(|caller| caller.is_dry);
        let is_excused = || self.awaits_command() || (self.target.is_local && is_dry());
        env.world().slips.excuse_stand_ins(0, &is_excused);
    }
}
