//! Decides whether a run is kept or undone, either when it ends or when a later process finds its
//! journal still open.
//!
//! The caller gathers the facts, and carries the decision out.

use super::{Policy, Reason};

/// The state of a journaled run when it ends, used to decide whether to keep it.
#[derive(Debug, Clone, Copy, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct EndedRun {
    /// Whether the run changed the machine.
    pub has_changed: bool,
    /// Whether a resource or a health check has failed.
    pub has_failed: bool,
    /// Whether a signal has ended the run.
    pub is_stopped: bool,
    /// Whether the run's last resource has exceeded the time limit of the trial.
    pub was_overdue: bool,
    /// Whether the run's watcher process is alive.
    pub has_watcher: bool,
}

/// The action to take when a run ends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Ending {
    /// There is nothing to undo, so the journal is removed.
    Discard,
    /// The changes stay.
    Keep,
    /// The changes stay only if the trial is confirmed.
    AwaitConfirmation,
    /// The watcher stopped a resource that took too long, and the run is undone.
    UndoOverdue,
    /// The run is undone.
    Undo(Reason),
}

impl EndedRun {
    /// Decides whether the run is kept or undone.
    #[must_use]
    pub fn ending(self, policy: Policy) -> Ending {
        let is_trial = matches!(policy, Policy::Trial | Policy::RiskyTrial);
        if !self.has_changed {
            Ending::Discard
        } else if policy == Policy::Record {
            Ending::Keep
        } else if self.is_stopped && is_trial && self.was_overdue {
            Ending::UndoOverdue
        } else if self.is_stopped {
            Ending::Undo(Reason::Interrupted)
        } else if self.has_failed {
            Ending::Undo(Reason::Failed)
        } else if !is_trial {
            Ending::Keep
        } else if self.has_watcher {
            Ending::AwaitConfirmation
        } else {
            Ending::Undo(Reason::Lost)
        }
    }
}

/// The progress of a run whose journal is still open.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Phase {
    /// The run has not reached its end.
    #[default]
    Running,
    /// The run waits for its confirmation.
    Trial,
    /// A rollback has started but not finished. Holds the reason, if the journal recorded one.
    Undoing(Option<Reason>),
}

/// The facts about a run whose journal is open.
#[derive(Debug, Clone, Default)]
pub struct OpenRun {
    /// The run's progress.
    pub phase: Phase,
    /// The run's policy. `None` if the journal records none, in which case only the user can undo
    /// the run.
    pub policy: Option<Policy>,
    /// Whether a process holds the journal's lock: the run itself, or a process that undoes it.
    pub is_claimed: bool,
    /// Whether the run's watcher process is alive.
    pub has_watcher: bool,
}

/// The action to take when the process holding the run lock finds an unfinished run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Recovery {
    /// The run is still active or awaiting confirmation, so nothing else may change the machine.
    Refuse,
    /// The run has died, and its changes stay.
    Keep,
    /// The run is undone.
    Undo(Reason),
    /// The run's interrupted undo must be completed.
    FinishUndo,
}

impl OpenRun {
    /// Decides how to recover from the open run.
    #[must_use]
    pub fn recovery(&self) -> Recovery {
        match (&self.phase, self.policy) {
            (Phase::Running, _) if self.is_claimed => Recovery::Refuse,
            (Phase::Trial, _) if self.has_watcher => Recovery::Refuse,
            (Phase::Running, None | Some(Policy::Record)) => Recovery::Keep,
            (Phase::Running, Some(Policy::StopAtFailure)) => Recovery::Undo(Reason::Aborted),
            (Phase::Running, Some(Policy::Trial | Policy::RiskyTrial)) | (Phase::Trial, _) => {
                Recovery::Undo(Reason::Lost)
            }
            (Phase::Undoing(_), _) => Recovery::FinishUndo,
        }
    }

    /// Whether the process performing the run or its undo has died. If so, a command must recover
    /// first, so that it does not read a half-changed machine.
    #[must_use]
    pub fn is_abandoned(&self) -> bool {
        match self.phase {
            Phase::Running => !self.is_claimed,
            Phase::Trial => false,
            Phase::Undoing(Some(Reason::Aborted | Reason::Killed)) => true,
            // Let the user's next `ccm undo` finish this rollback. If it were finished here, that
            // command would undo the previous run instead.
            Phase::Undoing(Some(Reason::Requested)) => false,
            Phase::Undoing(_) => !self.is_claimed && !self.has_watcher,
        }
    }
}

/// The steps that an undo attempts. Retries do less, so that an undo that keeps killing ccm cannot
/// block all later runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// All steps.
    All,
    /// Only restore files, since a command or service may have killed the earlier attempts.
    Files,
    /// No steps.
    Nothing,
}

impl Extent {
    /// The extent to use after `attempts` interrupted attempts.
    #[must_use]
    pub fn after(attempts: usize) -> Self {
        match attempts {
            0..=2 => Self::All,
            3 => Self::Files,
            _ => Self::Nothing,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Policy::{Record, RiskyTrial, StopAtFailure, Trial};

    #[test]
    fn the_end_of_a_run_depends_on_its_policy() {
        use Ending::{AwaitConfirmation, Discard, Keep, Undo, UndoOverdue};
        let [failed, interrupted, lost] =
            [Reason::Failed, Reason::Interrupted, Reason::Lost].map(Undo);
        // The facts, and the ending for `Record`, for `StopAtFailure` and for both trials.
        let table = [
            ("watched", [&Discard, &Discard, &Discard]),
            ("failed stopped", [&Discard, &Discard, &Discard]),
            ("changed watched", [&Keep, &Keep, &AwaitConfirmation]),
            (
                "changed watched overdue",
                [&Keep, &Keep, &AwaitConfirmation],
            ),
            ("changed", [&Keep, &Keep, &lost]),
            ("changed failed", [&Keep, &failed, &failed]),
            ("changed failed watched", [&Keep, &failed, &failed]),
            (
                "changed failed stopped",
                [&Keep, &interrupted, &interrupted],
            ),
            (
                "changed stopped overdue",
                [&Keep, &interrupted, &UndoOverdue],
            ),
        ];
        for (facts, [record, stop, trial]) in table {
            let run = EndedRun {
                has_changed: facts.contains("changed"),
                has_failed: facts.contains("failed"),
                is_stopped: facts.contains("stopped"),
                was_overdue: facts.contains("overdue"),
                has_watcher: facts.contains("watched"),
            };
            let endings = [Record, StopAtFailure, Trial, RiskyTrial].map(|it| run.ending(it));
            assert_eq!(endings.each_ref(), [record, stop, trial, trial], "{facts}");
        }
    }

    #[test]
    fn an_open_run_is_recovered_unless_it_is_alive() {
        use Phase::{Running, Undoing};
        use Reason::{Aborted, Killed, Lost, Requested};
        use Recovery::{FinishUndo, Keep, Refuse, Undo};
        let (stop, trial) = (Some(StopAtFailure), Some(Trial));
        // The last column says whether the run is abandoned.
        let table = [
            (Running, None, "claimed", Refuse, false),
            (Running, stop, "claimed watched", Refuse, false),
            (Running, None, "", Keep, true),
            (Running, Some(Record), "", Keep, true),
            (Running, stop, "", Undo(Aborted), true),
            (Running, stop, "watched", Undo(Aborted), true),
            (Running, trial, "", Undo(Lost), true),
            (Running, Some(RiskyTrial), "watched", Undo(Lost), true),
            (Phase::Trial, trial, "watched", Refuse, false),
            (Phase::Trial, trial, "", Undo(Lost), false),
            (Phase::Trial, None, "", Undo(Lost), false),
            (Undoing(None), None, "", FinishUndo, true),
            (Undoing(Some(Requested)), None, "", FinishUndo, false),
            (Undoing(Some(Lost)), trial, "claimed", FinishUndo, false),
            (Undoing(Some(Lost)), trial, "watched", FinishUndo, false),
            (Undoing(Some(Killed)), trial, "watched", FinishUndo, true),
            (Undoing(Some(Aborted)), stop, "claimed", FinishUndo, true),
        ];
        for (phase, policy, facts, recovery, is_abandoned) in table {
            let run = OpenRun {
                phase,
                policy,
                is_claimed: facts.contains("claimed"),
                has_watcher: facts.contains("watched"),
            };
            let found = (run.recovery(), run.is_abandoned());
            assert_eq!(found, (recovery, is_abandoned), "{run:?}");
        }
    }

    #[test]
    fn an_undo_that_never_ends_is_given_up() {
        use Extent::{All, Files, Nothing};
        let extents = [0, 1, 2, 3, 4, 5].map(Extent::after);
        assert_eq!(extents, [All, All, All, Files, Nothing, Nothing]);
    }
}
