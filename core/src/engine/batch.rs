//! Changes consecutive entries of one file with one write.
//!
//! Each resource has its usual turn, on a machine that keeps the changed file in memory. The events
//! are held back until the file is written. If that fails, the resources have their turns again, one
//! by one, so that each event says what has really happened.
//!
//! A batch ends after a resource that fails or has health checks, since both can end the run.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use super::step::{self, Begun};
use super::{Event, Note, Observer, Plan, Run, Stage, undo};
use crate::error::Error;
use crate::resource::system::drafts::{Outcome, Preview};
use crate::resource::{Planned, Ready};

/// The resources that have had their turn, and are yet to be reported.
#[derive(Default)]
pub(super) struct Batch {
    members: VecDeque<Member>,
    outcome: Outcome,
}

struct Member {
    begun: Begun,
    messages: Vec<Message>,
    /// Whether the common write has a change of it.
    has_draft: bool,
}

/// What an observer gets during the turn of a resource.
enum Message {
    Provider(Ready, &'static str),
    Warning { title: String, text: String },
    Diff(String),
    Fault(Error),
}

/// Keeps the messages of a turn until its resource is reported.
struct Recorder<'a> {
    observer: &'a mut dyn Observer,
    /// Whether the observer knows that the resource has begun.
    is_current: bool,
    messages: Vec<Message>,
}

impl Batch {
    pub(super) fn is_finished(&self) -> bool {
        self.members.is_empty()
    }

    /// Runs the first of these resources and those after it that change the same file. The batch is
    /// empty if there are none.
    pub(super) fn run(rest: &[Planned], plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> Self {
        let mut batch = Self::default();
        let file_of = |at: usize, stage: &Stage<'_>| {
            rest.get(at)?.entry_file(&stage.session.known, &*stage.host)
        };
        let file = run.mode.changes().then(|| file_of(0, stage)).flatten();
        if file.is_none() || file_of(1, stage) != file {
            return batch;
        }
        let known = stage.session.known.clone();
        let before = known.checkpoint();
        known.drafts.open();
        for (at, resource) in rest.iter().enumerate() {
            let member = Member::begin(resource, at == 0, (plan, run), stage);
            let goes_on = known.drafts.has_changes() && member.lets_others_follow(resource);
            known.end_resource(resource, member.begun.event.outcome.skipped);
            batch.members.push_back(member);
            if !goes_on || file_of(at + 1, stage) != file || stage.host.stop_requested().is_some() {
                break;
            }
            stage.session.hold(resource);
        }
        batch.write(stage);
        if batch.outcome.has_failed {
            known.return_to(before);
        }
        batch
    }

    fn write(&mut self, stage: &mut Stage<'_>) {
        stage.session.release_held();
        let (drafts, host) = (&stage.session.known.drafts, &mut *stage.host);
        let began = host.monotonic();
        if drafts.has_changes() && undo::record::before_common_write(host).is_err() {
            drafts.discard();
        }
        self.outcome = drafts.close(host);
        if let Some(last) = self.members.back_mut() {
            last.begun.event.duration += host.monotonic().saturating_sub(began);
        }
    }

    /// The event of the next resource; `None` if that is not part of the batch.
    pub(super) fn next(
        &mut self,
        resource: &Planned,
        (plan, run): (&Plan, &Run),
        stage: &mut Stage<'_>,
    ) -> Option<Event> {
        let mut member = self.members.pop_front()?;
        if self.outcome.has_failed {
            member = self.repeat(member, resource, (plan, run), stage);
        } else if member.has_draft && member.has_changed() {
            let title = member.begun.event.title();
            let warning = |text: &String| Message::Warning {
                title: title.clone(),
                text: text.clone(),
            };
            let warnings = self.outcome.warnings.iter().map(warning);
            member.messages.extend(warnings);
        }
        for message in &member.messages {
            message.send(stage.observer);
        }
        member.begun.resume(&*stage.host);
        Some(step::finish(member.begun, resource, plan, run, stage))
    }

    /// Gives a resource its turn again after the common write has failed.
    fn repeat(
        &self,
        mut first: Member,
        resource: &Planned,
        (plan, run): (&Plan, &Run),
        stage: &mut Stage<'_>,
    ) -> Member {
        let known = stage.session.known.clone();
        let again = || Member::begin(resource, false, (plan, run), stage);
        let again = known.drafts.refusing(self.outcome.refusal.clone(), again);
        if !first.has_changed() || again.begun.event.outcome != super::Outcome::default() {
            return again;
        }
        // The first turn has had its effect. A write can still fail after that, when it is flushed.
        if let Some(error) = self.outcome.error.as_ref().filter(|_| first.has_draft) {
            let event = &mut first.begun.event;
            (event.outcome.changed, event.reached, event.status) = (false, "".into(), None);
            event.fail(error.copy(), &resource.common);
        }
        first
    }
}

impl Member {
    fn begin(
        resource: &Planned,
        is_current: bool,
        (plan, run): (&Plan, &Run),
        stage: &mut Stage<'_>,
    ) -> Self {
        let known = stage.session.known.clone();
        let mut recorder = Recorder {
            observer: stage.observer,
            is_current,
            messages: Vec::new(),
        };
        let mut preview = Stage {
            host: &mut Preview {
                host: stage.host,
                drafts: &known.drafts,
            },
            session: stage.session,
            observer: &mut recorder,
            ..*stage
        };
        let mut begun = step::begin(resource, plan, run, &mut preview);
        begun.pause(&*stage.host);
        // The time limit of a trial is for each resource.
        if let Some(journal) = stage.host.journal().filter(|_| known.drafts.has_changes()) {
            journal.end_turn();
        }
        Self {
            begun,
            messages: recorder.messages,
            has_draft: known.drafts.end_turn(),
        }
    }

    fn has_changed(&self) -> bool {
        self.begun.event.outcome.changed
    }

    /// Whether the run certainly goes on after this resource, and a `require` of it is met.
    fn lets_others_follow(&self, resource: &Planned) -> bool {
        let (event, common) = (&self.begun.event, &resource.common);
        !event.outcome.failed
            && event.unmet.is_empty()
            && common.health_checks.is_empty()
            && common.register_when_stable.is_empty()
    }
}

impl Message {
    fn send(&self, observer: &mut dyn Observer) {
        match self {
            Self::Provider(resource, provider) => observer.provider(resource, provider),
            Self::Warning { title, text } => observer.note(&Note::Warning { title, text }),
            Self::Diff(text) => observer.note(&Note::Diff(text)),
            Self::Fault(error) => observer.note(&Note::Fault(error)),
        }
    }
}

impl Observer for Recorder<'_> {
    fn provider(&mut self, resource: &Ready, provider: &'static str) {
        if self.is_current {
            return self.observer.provider(resource, provider);
        }
        self.messages
            .push(Message::Provider(resource.clone(), provider));
    }

    fn event(&mut self, event: &Event, within: Option<&str>) {
        self.observer.event(event, within);
    }

    fn note(&mut self, note: &Note<'_>) {
        self.messages.push(match *note {
            Note::Warning { title, text } => Message::Warning {
                title: title.into(),
                text: text.into(),
            },
            Note::Diff(text) => Message::Diff(text.into()),
            Note::Fault(error) => Message::Fault(error.copy()),
            Note::CheckFailed { .. }
            | Note::Terminating { .. }
            | Note::Child { .. }
            | Note::Planned { .. } => return self.observer.note(note),
        });
    }

    fn wants_status(&self) -> bool {
        self.observer.wants_status()
    }
}
