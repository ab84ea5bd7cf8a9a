//! Brings one resource to the wanted state: observe, decide, carry out, verify.
//!
//! The order of these phases is the same for all types, and is compiled once. [`Phases`] hides the
//! type.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use super::diff::PRIVATE;
use super::interaction::Interaction;
use super::{Context, Deltas, Details, Difference, Done, Doubt, RunCache, StepOptions, Undo};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::value::Text;

/// The callbacks and options that a caller passes to [`super::Ready::take`].
pub struct Ask<'a> {
    /// Receives warnings.
    pub tell: &'a mut dyn FnMut(&str),
    /// Called before the machine is changed.
    pub before: &'a mut dyn FnMut(&mut dyn Host),
    /// Set when a change fails and is known to have left the resource unmodified.
    pub is_unchanged: &'a mut bool,
    /// Whether the details of the state are needed.
    pub details: bool,
    /// The cache of state that was read for all resources at once.
    pub cache: &'a RunCache,
}

/// The options, shared state and callbacks for running one resource.
pub(crate) struct StepContext<'a> {
    pub(crate) options: StepOptions,
    /// See [`Context::causes`].
    pub(crate) causes: Option<&'a [String]>,
    /// Whether the details of the state are needed.
    pub(crate) details: bool,
    /// Whether a diff shows the content of private files.
    pub(crate) shows_private: bool,
    pub(crate) cache: &'a RunCache,
    /// Collects the differences between the current and desired state.
    pub(crate) deltas: &'a mut Deltas,
    pub(crate) listener: &'a mut dyn Listener,
}

/// Receives notifications while a resource runs.
pub(crate) trait Listener {
    fn warn(&mut self, text: &str);

    /// Receives the differences before the change is recorded or made.
    fn differs(&mut self, _deltas: &Deltas, _host: &dyn Host) {}

    /// Whether [`Listener::record`] is to be called.
    fn keeps_journal(&self) -> bool {
        false
    }

    /// Records how to undo the change. Called in dry runs too. An error prevents the change.
    fn record(&mut self, _undo: Undo, _host: &dyn Host) -> Result<()> {
        Ok(())
    }

    /// Called just before the machine is changed.
    fn before_change(&mut self, host: &mut dyn Host);

    /// Called when the change failed and is known to have left the resource unmodified.
    fn failed_without_effect(&mut self, host: &dyn Host);
}

impl Listener for Ask<'_> {
    fn warn(&mut self, text: &str) {
        (self.tell)(text);
    }

    fn before_change(&mut self, host: &mut dyn Host) {
        (self.before)(host);
    }

    fn failed_without_effect(&mut self, _: &dyn Host) {
        *self.is_unchanged = true;
    }
}

/// The result of [`super::Ready::take`].
#[derive(Debug)]
pub struct StepResult {
    /// The change that was made, or would have been in a dry run; `None` if none was necessary.
    pub would: Option<Cow<'static, str>>,
    /// Whether the change was a refresh triggered by `subscribe`.
    pub refreshed: bool,
    /// The value of `ensure` that was reached.
    pub reached: Text,
    /// Whether the event reports the resource as stable: no change was needed, or the change was
    /// made and the type sets `STABLE_WHEN_DONE`.
    pub stable: bool,
    /// In a dry run: why the real run would fail, as things are now.
    pub obstacle: Option<Error>,
    /// Why a dry run cannot tell whether the resource changes.
    pub(crate) doubt: Option<Doubt>,
    /// The result of the change.
    pub done: Done,
    /// The details of the state, if they were requested.
    pub details: Option<Details>,
    /// The diff of the changed files, if `--diff` was given.
    pub diff: Option<String>,
}

/// Observes and decides. If this is not a dry run, also carries out the change and verifies it.
pub(super) fn observe_and_run<R: Interaction>(
    resource: &R,
    cx: Context<'_, R>,
    step: StepContext<'_>,
    host: &mut dyn Host,
) -> Result<StepResult> {
    let seen = resource.observe(&cx, host)?;
    let action = resource.decide(&cx, &seen);
    let mut observed = Observed {
        resource,
        cx,
        seen,
        action,
    };
    run(&mut observed, step, host)
}

fn run(phases: &mut dyn Phases, step: StepContext<'_>, host: &mut dyn Host) -> Result<StepResult> {
    let (options, deltas, listener) = (step.options, step.deltas, step.listener);
    let state_warning = phases.state_warning();
    for warning in state_warning.iter().chain(&phases.warnings(host)) {
        listener.warn(warning);
    }
    let mut decision = phases.decision();
    let difference =
        |phases: &dyn Phases, host: &dyn Host| options.diff.then(|| phases.difference(host));
    let mut diff = None;
    let is_listed_later = decision.as_ref().map(|it| it.is_listed_later);
    if is_listed_later == Some(false) {
        diff = difference(phases, host).flatten();
        phases.deltas(host, deltas);
        listener.differs(deltas, host);
    }
    if decision.is_some() && !options.noop {
        host.make_writable()?;
    }
    if decision.is_some() && listener.keeps_journal() {
        listener.record(phases.undo(host)?, host)?;
    }
    let (mut done, mut obstacle, mut doubt) = (Done::default(), None, None);
    if options.noop {
        obstacle = phases.check_preconditions(host);
        doubt = phases.doubt();
    } else if decision.is_some() {
        done = change(phases, listener, host)?;
        // The state after the change may give a new warning.
        if let Some(new) = phases
            .state_warning()
            .filter(|new| Some(new) != state_warning.as_ref())
        {
            listener.warn(&new);
        }
        decision.take_if(|_| done.had_no_effect);
    }
    if is_listed_later == Some(true) {
        diff = difference(phases, host).flatten();
        phases.deltas(host, deltas);
    }
    let is_private = |path: &str| {
        let earlier = step.cache.run.conflicts.borrow();
        // Treat a file that a package or command has yet to create as private, since its mode is
        // unknown.
        let is_awaited = obstacle.as_ref().and_then(Error::missing) == Some(path);
        options.noop && (is_awaited || earlier.private_files.contains(path, host))
    };
    let placeholder = |path: &str, is_closed: bool| {
        (!step.shows_private && (is_closed || is_private(path))).then_some(PRIVATE)
    };
    Ok(StepResult {
        refreshed: decision.as_ref().is_some_and(|it| it.is_refresh),
        stable: decision
            .as_ref()
            .is_none_or(|it| it.is_stable_when_done && !options.noop),
        would: decision.map(|it| it.would),
        reached: phases.state_name(),
        details: step.details.then(|| phases.details(host)),
        diff: diff
            .map(|diff| diff.into_text(&placeholder))
            .filter(|text| !text.is_empty()),
        obstacle,
        doubt,
        done,
    })
}

fn change(
    phases: &mut dyn Phases,
    listener: &mut dyn Listener,
    host: &mut dyn Host,
) -> Result<Done> {
    listener.before_change(host);
    let runs = host.runs();
    let done = phases.carry_out(host).inspect_err(|_| {
        // Report the failure as having no effect only if no command ran, because a command can have
        // effects that the observed state does not show.
        if host.runs() == runs && phases.is_as_seen(host) {
            listener.failed_without_effect(host);
        }
    })?;
    done.warnings
        .iter()
        .for_each(|warning| listener.warn(warning));
    phases.verify(&done, host)?;
    Ok(done)
}

/// A change, as its event describes it.
struct Decision {
    would: Cow<'static, str>,
    is_refresh: bool,
    is_stable_when_done: bool,
    /// Whether [`super::Resource::deltas`] and [`super::Resource::difference`] are called after the
    /// change.
    is_listed_later: bool,
}

/// A type-erased view of the [`super::Resource`] methods, for a resource whose state has been read.
trait Phases {
    fn state_warning(&self) -> Option<String>;
    fn warnings(&self, host: &dyn Host) -> Vec<String>;
    fn decision(&self) -> Option<Decision>;
    fn difference(&self, host: &dyn Host) -> Option<Difference>;
    fn deltas(&self, host: &dyn Host, deltas: &mut Deltas);
    fn check_preconditions(&self, host: &dyn Host) -> Option<Error>;
    fn doubt(&self) -> Option<Doubt>;
    fn undo(&self, host: &dyn Host) -> Result<Undo>;
    fn carry_out(&self, host: &mut dyn Host) -> Result<Done>;
    fn is_as_seen(&self, host: &dyn Host) -> bool;
    /// Verifies the change, and stores the new state for the later phases.
    fn verify(&mut self, done: &Done, host: &dyn Host) -> Result<()>;
    fn state_name(&self) -> Text;
    fn details(&self, host: &dyn Host) -> Details;
}

struct Observed<'a, R: Interaction> {
    resource: &'a R,
    cx: Context<'a, R>,
    seen: R::State,
    action: Option<R::Action>,
}

impl<R: Interaction> Phases for Observed<'_, R> {
    fn state_warning(&self) -> Option<String> {
        R::state_warning(&self.seen)
    }

    fn warnings(&self, host: &dyn Host) -> Vec<String> {
        self.resource.warnings(&self.cx, &self.seen, host)
    }

    fn decision(&self) -> Option<Decision> {
        self.action.as_ref().map(|action| Decision {
            would: self.resource.dry_run_message(action),
            is_refresh: R::refreshes(action),
            is_stable_when_done: R::STABLE_WHEN_DONE,
            is_listed_later: R::HAS_TRANSACTION,
        })
    }

    fn difference(&self, host: &dyn Host) -> Option<Difference> {
        self.resource
            .difference(&self.cx, self.action.as_ref()?, host)
    }

    fn deltas(&self, host: &dyn Host, deltas: &mut Deltas) {
        if let Some(action) = &self.action {
            self.resource
                .deltas(&self.cx, &self.seen, action, host, deltas);
        }
    }

    fn check_preconditions(&self, host: &dyn Host) -> Option<Error> {
        self.resource
            .check_preconditions(&self.cx, self.action.as_ref()?, host)
            .err()
    }

    fn doubt(&self) -> Option<Doubt> {
        self.resource.doubt(&self.cx, &self.seen)
    }

    fn undo(&self, host: &dyn Host) -> Result<Undo> {
        match &self.action {
            Some(action) => self.resource.undo(&self.cx, &self.seen, action, host),
            None => Ok(Undo::default()),
        }
    }

    fn carry_out(&self, host: &mut dyn Host) -> Result<Done> {
        match &self.action {
            Some(action) => self.resource.carry_out(&self.cx, action, host),
            None => Ok(Done::default()),
        }
    }

    fn is_as_seen(&self, host: &dyn Host) -> bool {
        self.resource
            .observe(&self.cx, host)
            .is_ok_and(|now| now == self.seen)
    }

    fn verify(&mut self, done: &Done, host: &dyn Host) -> Result<()> {
        // Verify without the refresh flag, or the check would find one more refresh to do.
        let cx = Context {
            options: StepOptions::default(),
            ..self.cx
        };
        if let Some(action) = &self.action {
            self.seen = self.resource.verify(&cx, action, done, host)?;
        }
        Ok(())
    }

    fn state_name(&self) -> Text {
        R::state_name(&self.seen)
    }

    fn details(&self, host: &dyn Host) -> Details {
        self.resource.details(&self.cx, &self.seen, host)
    }
}
