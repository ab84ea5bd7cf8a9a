//! The checks of `strict`, on the machine that is about to run the manifest.
//!
//! The whole site is checked before the run. What that check cannot reach is checked at its turn:
//! a child manifest on the machine or on a server, and whatever `control` skips at first.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::{Check, Finding, Load, Walk};
use crate::collect::CollectSmall;
use crate::engine::child::Child;
use crate::engine::{Loaded, Plan, Run, Session, Stage, control};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::manifest::Document;
use crate::render::{Env, Target};
use crate::resource::{Common, Planned};
use crate::value::NameMap;
use crate::yaml;

/// What the checks of one strict run pass on to each other. The [`Session`] holds it.
#[derive(Debug, Default)]
pub(in crate::engine) struct Strict {
    /// A strict top manifest, which the check before its run need not parse again.
    parsed: RefCell<Option<yaml::Document>>,
    /// How far the checks have reached the child of each `apply`, by its [`key`].
    checked: Rc<RefCell<NameMap<Reach>>>,
}

/// How far a check of `strict` has examined a child manifest. Later variants mean less.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    #[default]
    Checked,
    /// The child was read, but is judged only at its turn.
    Skipped,
    /// The child could not be read at that time.
    Unread,
}

impl Strict {
    /// Starts over for a new top manifest.
    pub(in crate::engine) fn begin(&self, top: &Document) {
        self.parsed
            .replace(top.is_strict().then(|| top.yaml.clone()));
        self.checked.take();
    }

    /// The state for another session of the same run, with a common record of checked children.
    pub(in crate::engine) fn share(&self) -> Self {
        Self {
            parsed: RefCell::default(),
            checked: self.checked.clone(),
        }
    }

    fn reach(&self, apply: &Common, run: &Run) -> Option<Reach> {
        self.checked.borrow().get(&key(apply, run)).copied()
    }
}

impl Check {
    /// The mistakes of a manifest with `strict`, on the machine that is about to run it. `session`
    /// must have been passed to [`Plan::read`].
    #[doc(hidden)]
    pub fn before_run(
        loaded: &Loaded,
        session: &Session,
        run: &Run,
        host: &dyn Host,
        load: &Load<'_>,
    ) -> Vec<Error> {
        let mut check = Self {
            parsed: session.strict.parsed.take(),
            ..Self::default()
        };
        // As in `ccm check`, references cannot name the events of earlier runs.
        let mut empty = Session::default();
        empty.strict = session.strict.share();
        Walk::local(&mut check, &empty, (host, load)).all(loaded, run, None);
        check.into_mistakes()
    }

    /// As [`Check::before_run`], for the child of the current `apply` of `parent`, unless an earlier
    /// check has done that. Also notes in the innermost caller whether the child is lenient.
    ///
    /// # Errors
    /// The first mistake.
    pub(in crate::engine) fn require_clean_child(
        child: &Child<'_>,
        parent: &Plan,
        run: &Run,
        stage: &mut Stage<'_>,
    ) -> Result<()> {
        let reach = stage.session.strict.reach(child.common, run);
        let reach = reach
            .filter(|_| parent.is_strict())
            .unwrap_or(Reach::Unread);
        let mut is_unread = reach == Reach::Unread;
        if let Some((current, outer)) = stage.session.callers.split_last_mut() {
            is_unread |= outer.last().is_some_and(|caller| caller.is_lenient);
            current.is_lenient = is_unread && !child.document.is_strict();
        }
        if reach != Reach::Checked {
            let mut check = Self {
                is_strict: !is_unread,
                ..Self::default()
            };
            let mut walk = Walk::local(&mut check, stage.session, (&*stage.host, stage.load));
            // The next run may skip the child again.
            walk.is_certain = reach != Reach::Skipped && !stage.session.is_in_dry_child();
            walk.all(&child.loaded, &child.run, Some((child.wanted, &child.call)));
            check.require_no_mistake()?;
        }
        Ok(())
    }

    /// Checks a resource of a strict run at its turn, if an earlier check may have left it out.
    /// `has_looked` says that its `control` has looked at the machine.
    pub(in crate::engine) fn require_clean_resource(
        resource: &Planned,
        has_looked: bool,
        plan: &Plan,
        run: &Run,
        stage: &Stage<'_>,
    ) -> Result<()> {
        if !plan.is_strict() || resource.kind.name == "apply" || run.mode.health_only {
            return Ok(());
        }
        let caller = stage.session.callers.last();
        let is_lenient = caller.is_some_and(|caller| caller.is_lenient);
        // For the other types, the run finds what the check would.
        let is_due = has_looked || (is_lenient && resource.kind.behaviour.is_command);
        if !is_due {
            return Ok(());
        }
        let mut check = Self {
            is_strict: !is_lenient,
            ..Self::default()
        };
        let mut walk = Walk::local(&mut check, stage.session, (&*stage.host, stage.load));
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
    /// A walk for this machine, as a part of the run that `session` belongs to.
    fn local(
        check: &'a mut Check,
        session: &'a Session,
        machine: (&'a dyn Host, &'a Load<'a>),
    ) -> Self {
        let mut target = Target::new(false);
        target.is_local = true;
        Self::new(check, target, session, machine)
    }

    /// Whether the run has begun, and the current manifest only inherits `strict`. Such a manifest
    /// may build its own sources, and create a file that it removes again.
    pub(super) fn is_lenient(&self) -> bool {
        self.target.is_local && !self.check.is_strict
    }

    /// Whether a resource is checked only at its turn, because the run may change its condition or
    /// its files. `is_open` says that its `control` could not be evaluated here.
    pub(super) fn leaves_to_its_turn(
        &self,
        resource: &Planned,
        is_open: bool,
        env: &Env<'_>,
    ) -> bool {
        (self.is_lenient() && (is_open || self.follows_command))
            || (is_open
                && self.target.is_local
                && control::is_managed_now(&resource.common, env).is_false())
    }

    /// Leaves the locked files of the current resource to its turn, if an earlier command may unlock
    /// them, or if the resource will write nothing.
    pub(super) fn excuse_locked_files(&self, env: &Env<'_>) {
        let is_dry =
            || self.session.is_in_dry_child() || self.callers.iter().any(|caller| caller.is_dry);
        let is_excused = || self.target.is_local && (self.follows_command || is_dry());
        env.world().slips.excuse_stand_ins(0, &is_excused);
    }

    /// Records whether the child of an `apply` was checked. All entries of an `each` share a record.
    pub(super) fn note_child(&self, apply: &Common, run: &Run, is_read: bool) {
        if self.target.is_local {
            let reach = match (is_read, self.is_muted) {
                (true, false) => Reach::Checked,
                (true, true) => Reach::Skipped,
                (false, _) => Reach::Unread,
            };
            let mut checked = self.session.strict.checked.borrow_mut();
            let worst = checked.or_default(&key(apply, run));
            *worst = reach.max(*worst);
        }
    }
}

/// Identifies a resource by its manifest and its position.
fn key(resource: &Common, run: &Run) -> String {
    let manifest = run.chain.last().map_or("", |identity| identity);
    format!("{} {manifest}", resource.site.span.start)
}
