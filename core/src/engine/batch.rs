//! Batches consecutive resources that edit the same file into a single write.
//!
//! Each resource runs as usual, but on a host that keeps the changed file in memory. The events are
//! held back until the file is written. If that fails, the resources run again, one by one, so that
//! each event says what has really happened.
//!
//! A batch ends after a resource that fails or has health checks, since both can end the run.
//! It ends before a resource that calls `output()` or `succeeds()`, since commands read the disk.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use super::step::{self, Begun};
use super::{Event, Note, Observer, Outcome, Plan, Run, Stage, pending, undo};
use crate::error::Error;
use crate::resource::system::drafts::{Effects, Preview, Report};
use crate::resource::{Planned, Ready};
use crate::value::Text;

/// The resources that have run, and are yet to be reported.
pub(super) struct Batch<'a> {
    plan: &'a Plan,
    run: &'a Run,
    members: VecDeque<Member<'a>>,
    /// The number of members at the front of `members` whose changes were written before the
    /// batch's final write.
    written: usize,
    /// The result of the batch's final write.
    report: Report,
}

struct Member<'a> {
    resource: &'a Planned,
    begun: Begun,
    messages: Vec<Message>,
    effects: Effects,
    /// The pending refreshes as they were before this resource's change.
    pending: pending::Before,
}

/// An observer message that is held back until its resource is reported.
enum Message {
    Warning { title: String, text: String },
    Diff(String),
    Fault(Error),
}

/// Keeps the messages of a step until its resource is reported.
struct Recorder<'a> {
    observer: &'a mut dyn Observer,
    messages: Vec<Message>,
}

/// How to report a resource that was retried after the batched write failed.
enum Verdict<'e> {
    /// The second attempt has made the change that the first attempt reports.
    ChangedAgain,
    /// The second attempt has found the change in place.
    AlreadyChanged,
    /// The resource fails with the error of the batched write.
    WriteFailed(&'e Error),
    /// The second attempt is reported instead.
    Superseded,
}

impl<'a> Batch<'a> {
    pub(super) fn new(plan: &'a Plan, run: &'a Run) -> Self {
        Self {
            plan,
            run,
            members: VecDeque::new(),
            written: 0,
            report: Report::default(),
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        self.members.is_empty()
    }

    /// Runs the leading resources of `rest` that edit the same file, and then writes that file.
    /// Does nothing unless there are at least two.
    pub(super) fn fill(&mut self, rest: &'a [Planned], stage: &mut Stage<'_>) {
        let file_of = |at: usize, stage: &Stage<'_>| {
            rest.get(at)?.entry_file(&stage.session.cache, &*stage.host)
        };
        let file = self.run.mode.changes().then(|| file_of(0, stage)).flatten();
        if file.is_none() || file_of(1, stage) != file {
            return;
        }
        let cache = stage.session.cache.clone();
        let (before, changes) = (cache.checkpoint(), stage.session.recorder.changes);
        cache.drafts.open();
        for (at, resource) in rest.iter().enumerate() {
            if at > 0 {
                stage.show_at_work(resource);
            }
            let Some(member) = self.join(resource, stage) else {
                stage.show_at_work(&rest[0]);
                break;
            };
            let goes_on = cache.drafts.has_changes() && member.lets_others_follow();
            cache.end_resource(resource, member.begun.event.outcome.skipped);
            if member.effects.on_earlier {
                self.written = at;
            }
            self.members.push_back(member);
            let has_next = goes_on && file_of(at + 1, stage) == file;
            if !has_next || stage.host.stop_requested().is_some() || !stage.session.hold(resource) {
                break;
            }
        }
        if self.members.len() > 1 {
            stage.show_at_work(&rest[0]);
        }
        stage.session.release_held();
        self.write(stage.session.recorder.changes - changes, stage);
        if self.report.has_failed {
            cache.return_to(before);
        }
    }

    /// Runs a resource as the next member. `None` if it has asked a command, which cannot see the
    /// drafts of earlier members. The resource has then changed nothing.
    fn join(&self, resource: &'a Planned, stage: &mut Stage<'_>) -> Option<Member<'a>> {
        let world = &self.plan.world;
        let calls = world.commands.calls();
        let member = self.run_on_drafts(resource, None, stage);
        let has_asked = world.commands.calls() != calls;
        if !has_asked || self.members.is_empty() || member.begun.resolved().is_some() {
            return Some(member);
        }
        world.clear_warnings();
        // The next attempt repeats the warnings, but a slip is reported only once.
        for slip in member
            .messages
            .iter()
            .filter(|message| !message.is_warning())
        {
            slip.send(stage.observer);
        }
        None
    }

    /// Writes the in-memory drafts to disk. `changes` is the number of journalled changes that this
    /// write covers.
    fn write(&mut self, changes: u64, stage: &mut Stage<'_>) {
        let (drafts, host) = (&stage.session.cache.drafts, &mut *stage.host);
        let began = host.monotonic();
        if drafts.has_changes() && undo::record::before_common_write(changes, host).is_err() {
            drafts.discard();
        }
        self.report = drafts.close(host);
        self.plan.world.commands.forget();
        if self.report.has_failed {
            undo::record::cancel_common_write(host);
        }
        if let Some(last) = self.members.back_mut() {
            last.begun.event.duration += host.monotonic().saturating_sub(began);
        }
    }

    /// Returns the next resource's event, or `None` if that resource is not part of the batch.
    pub(super) fn next(&mut self, stage: &mut Stage<'_>) -> Option<Event> {
        let mut member = self.members.pop_front()?;
        let is_written = self.written > 0;
        self.written -= usize::from(is_written);
        let is_repeated = self.report.has_failed && !is_written;
        if member.effects.on_draft && (!is_repeated || self.report.has_reached_disk) {
            let title = member.begun.event.title();
            let warnings = self.report.warnings.iter().map(|text| Message::Warning {
                title: title.clone(),
                text: text.clone(),
            });
            let mut messages: Vec<_> = warnings.collect();
            messages.append(&mut member.messages);
            member.messages = messages;
        }
        if is_repeated {
            member = self.repeat(member, stage);
        }
        Some(self.finish(member, stage))
    }

    /// Returns the next resource that has changed the machine despite a failed write, with its
    /// event. Used when that failure ends the run.
    pub(super) fn next_left(&mut self, stage: &mut Stage<'_>) -> Option<(&'a Planned, Event)> {
        let mut member = self.members.pop_front()?;
        while !member.effects.on_machine {
            stage.session.pending.undo_earlier_change(member.pending);
            member = self.members.pop_front()?;
        }
        if member.effects.on_draft {
            let ended = Error::invalid("the run ended before the file was written");
            member.fail(self.report.error.as_ref().unwrap_or(&ended));
        }
        stage.show_begin(member.resource);
        Some((member.resource, self.finish(member, stage)))
    }

    fn finish(&self, mut member: Member<'_>, stage: &mut Stage<'_>) -> Event {
        for message in &member.messages {
            message.send(stage.observer);
        }
        member.begun.resume(&*stage.host);
        step::finish(member.begun, member.resource, self.plan, self.run, stage)
    }

    /// Runs a resource a second time, alone, after the batched write has failed. Returns the
    /// attempt that describes the result best.
    fn repeat(&self, mut first: Member<'a>, stage: &mut Stage<'_>) -> Member<'a> {
        // If the write reached the disk, do not evaluate `control` and templates again. They would
        // see the edits made by this resource and by later ones.
        let is_on_disk = self.report.has_reached_disk;
        if is_on_disk && first.is_skipped_by_control() {
            return first;
        }
        let resolved = first.begun.resolved().filter(|_| is_on_disk);
        let reuses_templates = resolved.is_some();
        let cache = stage.session.cache.clone();
        let attempt = || self.run_on_drafts(first.resource, resolved, stage);
        let mut second = cache.drafts.refusing(self.report.refusal.clone(), attempt);

        if self.is_change_lost(&first, &second) {
            let pending = core::mem::take(&mut first.pending);
            stage.session.pending.undo_earlier_change(pending);
        }
        match self.verdict(&first, second.outcome()) {
            Verdict::ChangedAgain => {}
            // Keep the retry's messages: the real file can reveal problems that the in-memory draft
            // cannot, such as a file system that stores no modes.
            Verdict::AlreadyChanged => first.add_messages(second.messages.into_iter()),
            Verdict::WriteFailed(error) => first.fail(error),
            Verdict::Superseded => {
                // Carry over the first attempt's warnings, since the templates were not evaluated
                // again. A slip is reported only once in any case.
                let is_kept = |message: &Message| {
                    matches!(message, Message::Fault(_))
                        || (reuses_templates && message.is_warning())
                };
                second.add_messages(first.messages.into_iter().filter(is_kept));
                return second;
            }
        }
        first
    }

    /// Whether the change of the first attempt has certainly not happened, so that its subscribers
    /// need no refresh.
    fn is_change_lost(&self, first: &Member<'_>, second: &Member<'_>) -> bool {
        let was_only_in_memory = !self.report.has_reached_disk && !first.effects.on_machine;
        let is_prevented = !second.outcome().changed && second.outcome() != Outcome::default();
        first.outcome().changed && was_only_in_memory && is_prevented && second.pending.is_empty()
    }

    fn verdict(&self, first: &Member<'_>, second: Outcome) -> Verdict<'_> {
        let is_stable = second == Outcome::default();
        // Blame the batched write if the edit is already in the file, since a write can fail as
        // late as its flush. Also blame it if the whole file was rejected, since that causes any
        // other error in the retry.
        let is_write_to_blame = if second.skipped {
            self.report.has_reached_disk
        } else {
            is_stable || self.report.refusal.is_some()
        };
        match &self.report.error {
            _ if !first.outcome().changed => Verdict::Superseded,
            _ if second.changed => Verdict::ChangedAgain,
            Some(error) if first.effects.on_draft && is_write_to_blame => {
                Verdict::WriteFailed(error)
            }
            _ if is_stable => Verdict::AlreadyChanged,
            _ => Verdict::Superseded,
        }
    }

    /// Runs a resource against the in-memory drafts, pausing its step once the change is made.
    fn run_on_drafts(
        &self,
        resource: &'a Planned,
        resolved: Option<&Ready>,
        stage: &mut Stage<'_>,
    ) -> Member<'a> {
        let cache = stage.session.cache.clone();
        let mut recorder = Recorder {
            observer: stage.observer,
            messages: Vec::new(),
        };
        stage.session.pending.clear_latest();
        let mut preview = Stage {
            host: &mut Preview {
                host: stage.host,
                drafts: &cache.drafts,
            },
            session: stage.session,
            observer: &mut recorder,
            ..*stage
        };
        let mut begun = step::begin(resource, resolved, self.plan, self.run, &mut preview);
        begun.pause(&*stage.host);
        // Restart the timer of a trial, whose limit applies to each resource.
        if let Some(journal) = stage.host.journal().filter(|_| cache.drafts.has_changes()) {
            journal.end_turn();
        }
        Member {
            resource,
            begun,
            messages: recorder.messages,
            effects: cache.drafts.take_effects(),
            pending: stage.session.pending.take_latest(),
        }
    }
}

impl Member<'_> {
    /// Whether the batch can continue after this resource: the run is certain to go on, and any
    /// `require` on the resource is satisfied.
    fn lets_others_follow(&self) -> bool {
        let (event, common) = (&self.begun.event, &self.resource.common);
        !event.outcome.failed
            && event.unmet.is_empty()
            && common.health_checks.is_empty()
            && common.register_when_stable.is_empty()
    }

    /// Adds the messages of another attempt, but no warning twice.
    fn add_messages(&mut self, messages: impl Iterator<Item = Message>) {
        for message in messages {
            if !self.messages.iter().any(|it| it.is_same_warning(&message)) {
                self.messages.push(message);
            }
        }
    }

    fn outcome(&self) -> Outcome {
        self.begun.event.outcome
    }

    fn is_skipped_by_control(&self) -> bool {
        self.outcome().skipped && self.begun.event.unmet.is_empty()
    }

    /// Turns the resource's change into a failure.
    fn fail(&mut self, error: &Error) {
        let event = &mut self.begun.event;
        (event.outcome.changed, event.reached, event.status) = (false, Text::default(), None);
        event.fail(error.copy(), &self.resource.common);
        self.messages.retain(|it| !matches!(it, Message::Diff(_)));
    }
}

impl Message {
    fn is_warning(&self) -> bool {
        matches!(self, Self::Warning { .. })
    }

    fn is_same_warning(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Warning { text, .. }, Self::Warning { text: other, .. }) => text == other,
            _ => false,
        }
    }

    fn send(&self, observer: &mut dyn Observer) {
        match self {
            Self::Warning { title, text } => observer.note(&Note::Warning { title, text }),
            Self::Diff(text) => observer.note(&Note::Diff(text)),
            Self::Fault(error) => observer.note(&Note::Fault(error)),
        }
    }
}

impl Observer for Recorder<'_> {
    fn provider(&mut self, resource: &Ready, provider: &'static str) {
        self.observer.provider(resource, provider);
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
