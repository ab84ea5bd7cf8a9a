//! The checks of `strict`, on the machine that is about to run the manifest.
//!
//! The whole site is checked before the run. What that check cannot reach is checked at its turn:
//! a child manifest on the machine or on a server, and whatever `control` skips at first.

use alloc::format;
use alloc::rc::Rc;
use alloc::vec::Vec;

use super::{Check, Finding, Load, Parent, Walk};
use crate::collect::CollectSmall;
use crate::engine::{Loaded, Plan, Run, Session, Stage};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::render::{Env, Slips, Target};
use crate::resource::{Common, Planned};
use crate::value::Text;

impl Check {
    /// The mistakes of a manifest with `strict`, on the machine that is about to run it.
    #[doc(hidden)]
    pub fn before_run(
        loaded: &Loaded,
        plan: &Plan,
        run: &Run,
        host: &dyn Host,
        load: &Load<'_>,
    ) -> Vec<Error> {
        let mut check = Self {
            parsed: plan.world.slips.parsed.take(),
            ..Self::default()
        };
        let session = Session::default();
        Walk::local(&mut check, &plan.world.slips, &session, (host, load)).all(loaded, run, None);
        check.into_mistakes()
    }

    /// As [`Check::before_run`], for the child of the resource `apply`, unless an earlier check has
    /// reached that child. Fails with its first mistake. `runs` are those of the caller and the child.
    pub(in crate::engine) fn require_clean_child(
        loaded: &Loaded,
        apply: &Common,
        runs: (&Run, &Run),
        parent: Parent<'_>,
        stage: &Stage<'_>,
    ) -> Result<()> {
        let slips = &parent.1.caller.slips;
        if slips.is_strict && slips.checked.borrow().get(&key(apply, runs.0)) == Some(&true) {
            return Ok(());
        }
        let mut check = Self::default();
        let mut walk = Walk::local(&mut check, slips, stage.session, (&*stage.host, stage.load));
        walk.is_certain = !stage.session.is_in_dry_child();
        walk.all(loaded, runs.1, Some(parent));
        check.require_no_mistake()
    }

    /// Checks a resource whose `control` looks at the machine, since the check before the run may
    /// have skipped the resource.
    pub(in crate::engine) fn require_clean_resource(
        resource: &Planned,
        plan: &Plan,
        run: &Run,
        stage: &Stage<'_>,
    ) -> Result<()> {
        let (mut check, slips) = (Self::default(), &plan.world.slips);
        let mut walk = Walk::local(&mut check, slips, stage.session, (&*stage.host, stage.load));
        let world = plan.world.with_data(plan.world.data().clone());
        let world = world.for_target(Some(walk.target.clone()));
        walk.managed(resource, false, &Env::new(&world, &*stage.host), run);
        check.require_no_mistake()
    }

    fn require_no_mistake(self) -> Result<()> {
        let first = self.into_mistakes().into_iter().next();
        first.map_or(Ok(()), |first| Err(first.doing("strict")))
    }

    fn into_mistakes(self) -> Vec<Error> {
        let explain = |finding: Finding| match finding.error.missing() {
            Some(_) if !finding.is_missing_fact => finding
                .error
                .with_hint("with `strict`, name a file that the run builds by its absolute path"),
            _ => finding.error,
        };
        let findings = self.findings.into_iter();
        let mistakes = findings.filter(|finding| finding.is_mistake);
        mistakes.map(explain).collect_small()
    }
}

impl<'a> Walk<'a> {
    /// A walk for this machine, as a part of the run that `slips` belongs to.
    fn local(
        check: &'a mut Check,
        slips: &Rc<Slips>,
        session: &'a Session,
        machine: (&'a dyn Host, &'a Load<'a>),
    ) -> Self {
        let mut target = Target::new(false);
        target.is_local = true;
        Self {
            run_slips: Some(slips.clone()),
            ..Self::new(check, target, session, machine)
        }
    }

    /// Whether the run has begun, and the current manifest only inherits `strict`. Such a manifest
    /// may build its own sources, and create a file that it removes again.
    pub(super) fn is_lenient(&self) -> bool {
        self.target.is_local && !self.check.is_strict
    }

    /// Leaves the locked files of the latest resource to its turn, if an earlier command may unlock
    /// them, or if the resource will write nothing.
    pub(super) fn excuse_locked_files(&self, env: &Env<'_>) {
        let is_dry =
            || self.session.is_in_dry_child() || self.callers.iter().any(|caller| caller.is_dry);
        let is_excused = || self.target.is_local && (self.follows_command || is_dry());
        env.world().slips.excuse_stand_ins(0, &is_excused);
    }

    /// Records whether the child of an `apply` was checked. All entries of an `each` share a record.
    pub(super) fn note_child(&self, apply: &Common, run: &Run, is_reached: bool) {
        if let Some(slips) = &self.run_slips {
            let (key, mut checked) = (key(apply, run), slips.checked.borrow_mut());
            let is_checked = is_reached && !self.is_muted && checked.get(&key) != Some(&false);
            checked.insert(key, is_checked);
        }
    }
}

/// Identifies a resource by its manifest and its position.
fn key(resource: &Common, run: &Run) -> Text {
    let manifest = run.chain.last().map_or("", |identity| identity);
    format!("{} {manifest}", resource.site.span.start).into()
}
