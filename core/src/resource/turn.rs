//! The turn of one resource: decide, carry out, verify.
//!
//! The order of these steps is the same for all types, and is compiled once. [`Steps`] hides the
//! type.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Context, Deltas, Details, Difference, Done, Known, Occasion, Resource, Undo};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::value::Text;

/// What the engine needs while a resource runs.
pub struct Ask<'a> {
    /// Receives warnings.
    pub tell: &'a mut dyn FnMut(&str),
    /// Called before the machine is changed.
    pub before: &'a mut dyn FnMut(&mut dyn Host),
    /// Set when a change fails and the resource is certainly as it was.
    pub is_unchanged: &'a mut bool,
    /// Whether the details of the state are needed.
    pub details: bool,
    /// What was read for all resources at once.
    pub known: &'a Known,
}

/// What the engine collects about a change.
pub(crate) struct Notes<'a> {
    /// What differs.
    pub(crate) deltas: &'a mut Deltas,
    /// Records how the change is undone, and returns a warning. An error prevents the change.
    pub(crate) journal: Option<&'a mut Record<'a>>,
}

type Record<'a> = dyn FnMut(Undo, &dyn Host) -> Result<Option<String>> + 'a;

/// The result of [`super::Ready::take`].
#[derive(Debug)]
pub struct Taken {
    /// The change that was made, or would have been in a dry run; `None` if none was necessary.
    pub would: Option<Cow<'static, str>>,
    /// Whether it was a refresh because of `subscribe`.
    pub refreshed: bool,
    /// The value of `ensure` that was reached.
    pub reached: Text,
    /// Whether the resource is in the wanted state.
    pub stable: bool,
    /// In a dry run: why the real run would fail, as things are now.
    pub obstacle: Option<Error>,
    /// The result of the change.
    pub done: Done,
    /// The details of the state, if they were requested.
    pub details: Option<Details>,
    /// How a file changes, if that was requested.
    pub diff: Option<String>,
}

/// Observes and decides. If this is not a dry run, also carries out the change and verifies it.
pub(super) fn take<R: Resource>(
    resource: &R,
    cx: Context<'_, R>,
    ask: Ask<'_>,
    notes: Notes<'_>,
    host: &mut dyn Host,
) -> Result<Taken> {
    let seen = resource.observe(&cx, host)?;
    let (action, occasion) = (resource.decide(&cx, &seen), cx.occasion);
    run(
        &mut Observed {
            resource,
            cx,
            seen,
            action,
        },
        occasion,
        ask,
        notes,
        host,
    )
}

fn run(
    steps: &mut dyn Steps,
    occasion: Occasion,
    mut ask: Ask<'_>,
    Notes { deltas, journal }: Notes<'_>,
    host: &mut dyn Host,
) -> Result<Taken> {
    let remark = steps.remark();
    for warning in remark.iter().chain(&steps.cautions(host)) {
        (ask.tell)(warning);
    }
    let mut decision = steps.decision();
    let diff = occasion.diff.then(|| steps.difference(host)).flatten();
    let is_listed_later = decision.as_ref().map(|it| it.is_listed_later);
    if is_listed_later == Some(false) {
        steps.deltas(host, deltas);
    }
    if let Some(record) = journal.filter(|_| decision.is_some())
        && let Some(warning) = record(steps.undo(host)?, host)?
    {
        (ask.tell)(&warning);
    }
    let (mut done, mut obstacle) = (Done::default(), None);
    if occasion.noop {
        obstacle = steps.foresee(host);
    } else if decision.is_some() {
        done = change(steps, &mut ask, host)?;
        // The change may have shown something new.
        if let Some(new) = steps.remark().filter(|new| Some(new) != remark.as_ref()) {
            (ask.tell)(&new);
        }
        decision.take_if(|_| done.had_no_effect);
    }
    if is_listed_later == Some(true) {
        steps.deltas(host, deltas);
    }
    Ok(Taken {
        refreshed: decision.as_ref().is_some_and(|it| it.is_refresh),
        stable: decision
            .as_ref()
            .is_none_or(|it| it.is_stable_when_done && !occasion.noop),
        would: decision.map(|it| it.would),
        reached: steps.state_name(),
        details: ask.details.then(|| steps.details(host)),
        diff: diff
            .map(Difference::into_text)
            .filter(|text| !text.is_empty()),
        obstacle,
        done,
    })
}

fn change(steps: &mut dyn Steps, ask: &mut Ask<'_>, host: &mut dyn Host) -> Result<Done> {
    (ask.before)(host);
    let runs = host.runs();
    let done = steps.carry_out(host).inspect_err(|_| {
        // What a command has done does not always show in the state.
        *ask.is_unchanged = host.runs() == runs && steps.is_as_seen(host);
    })?;
    done.warnings.iter().for_each(|warning| (ask.tell)(warning));
    steps.verify(&done, host)?;
    Ok(done)
}

/// A change, as its event describes it.
struct Decision {
    would: Cow<'static, str>,
    is_refresh: bool,
    is_stable_when_done: bool,
    /// Whether [`Resource::deltas`] is called after the change.
    is_listed_later: bool,
}

/// The methods of [`Resource`], for a resource whose state was read.
trait Steps {
    fn remark(&self) -> Option<String>;
    fn cautions(&self, host: &dyn Host) -> Vec<String>;
    fn decision(&self) -> Option<Decision>;
    fn difference(&self, host: &dyn Host) -> Option<Difference>;
    fn deltas(&self, host: &dyn Host, deltas: &mut Deltas);
    fn foresee(&self, host: &dyn Host) -> Option<Error>;
    fn undo(&self, host: &dyn Host) -> Result<Undo>;
    fn carry_out(&self, host: &mut dyn Host) -> Result<Done>;
    fn is_as_seen(&self, host: &dyn Host) -> bool;
    /// The later steps see the new state.
    fn verify(&mut self, done: &Done, host: &dyn Host) -> Result<()>;
    fn state_name(&self) -> Text;
    fn details(&self, host: &dyn Host) -> Details;
}

struct Observed<'a, R: Resource> {
    resource: &'a R,
    cx: Context<'a, R>,
    seen: R::State,
    action: Option<R::Action>,
}

impl<R: Resource> Steps for Observed<'_, R> {
    fn remark(&self) -> Option<String> {
        R::remark(&self.seen)
    }

    fn cautions(&self, host: &dyn Host) -> Vec<String> {
        self.resource.cautions(&self.cx, &self.seen, host)
    }

    fn decision(&self) -> Option<Decision> {
        self.action.as_ref().map(|action| Decision {
            would: self.resource.dry_run_text(action),
            is_refresh: R::refreshes(action),
            is_stable_when_done: R::STABLE_WHEN_DONE,
            is_listed_later: R::TOGETHER,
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

    fn foresee(&self, host: &dyn Host) -> Option<Error> {
        self.resource
            .foresee(&self.cx, self.action.as_ref()?, host)
            .err()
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
        // Without the request to refresh, or this would find one more refresh to do.
        let cx = Context {
            occasion: Occasion::default(),
            ..self.cx
        };
        self.seen = self.resource.verify(&cx, done, host)?;
        Ok(())
    }

    fn state_name(&self) -> Text {
        R::state_name(&self.seen)
    }

    fn details(&self, host: &dyn Host) -> Details {
        self.resource.details(&self.cx, &self.seen, host)
    }
}
