//! Decides whether a new revision is kept after its first run, and whether an undone revision gets
//! another trial. The caller gathers the facts, and carries the decision out.

use crate::engine::undo::Reason;

/// The maximum number of trials for a revision that was undone through no fault of its own.
const MAX_TRIALS: u64 = 3;

/// The outcome of a revision's first run.
#[derive(Debug, Clone, Copy, Default)]
pub struct FirstRun<'a> {
    /// The number of the run, if it waits for its confirmation.
    pub waiting: Option<u64>,
    /// The number of the run, if it was undone at its end.
    pub undone: Option<u64>,
    /// The run's first failure, if failures are configured to reject the revision. It is then
    /// rejected even if nothing was changed.
    pub failure: Option<&'a str>,
    /// Whether the agent was asked to end.
    pub is_stopped: bool,
}

/// The decision on whether to keep a revision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// The revision is kept if the run with this number is kept.
    Follow(u64),
    /// The agent goes back to the confirmed revision.
    Refuse(Reason),
    /// The revision becomes the confirmed revision.
    Keep,
}

impl FirstRun<'_> {
    /// Decides whether the revision is kept.
    #[must_use]
    pub fn verdict(self) -> Verdict {
        match (self.waiting, self.failure, self.undone) {
            (Some(number), ..) => Verdict::Follow(number),
            // Report the failure itself, which is more specific than the reason in the journal.
            (_, Some(failure), _) if !self.is_stopped => {
                Verdict::Refuse(Reason::Other(failure.into()))
            }
            (.., Some(number)) => Verdict::Follow(number),
            _ if self.is_stopped => Verdict::Refuse(Reason::Interrupted),
            _ => Verdict::Keep,
        }
    }
}

/// Whether a revision that was undone gets another trial.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Retry {
    /// The revision is not tried again.
    Never,
    /// The revision is tried again, since its run was inconclusive.
    Always,
    /// The revision is tried again only if a server is still unreachable after the undo.
    IfServerIsSilent,
}

impl Retry {
    /// Decides whether to retry a revision after `trials` trials, the last of which was undone for
    /// `reason`.
    #[must_use]
    pub fn after(trials: u64, reason: &Reason) -> Self {
        match reason {
            _ if trials >= MAX_TRIALS => Self::Never,
            Reason::Interrupted | Reason::Aborted => Self::Always,
            // Do not retry unconditionally: a trial that ended in a reboot may have hung the
            // machine.
            Reason::Killed
            | Reason::Lost
            | Reason::WatcherStopped
            | Reason::Requested
            | Reason::Failed
            | Reason::Other(_) => Self::IfServerIsSilent,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_revision_is_kept_unless_its_run_has_failed_or_is_open() {
        use Verdict::{Follow, Keep, Refuse};
        let (failure, failed) = (Some("exec#x"), Refuse(Reason::Other("exec#x".into())));
        let table = [
            (None, None, None, false, Keep),
            (None, None, None, true, Refuse(Reason::Interrupted)),
            (None, None, failure, false, failed.clone()),
            (None, None, failure, true, Refuse(Reason::Interrupted)),
            (None, Some(7), failure, false, failed),
            (None, Some(7), failure, true, Follow(7)),
            (None, Some(7), None, false, Follow(7)),
            (Some(8), None, None, false, Follow(8)),
            (Some(8), None, failure, true, Follow(8)),
        ];
        for (waiting, undone, failure, is_stopped, verdict) in table {
            let run = FirstRun {
                waiting,
                undone,
                failure,
                is_stopped,
            };
            assert_eq!(run.verdict(), verdict, "{run:?}");
        }
    }

    #[test]
    fn only_a_revision_that_may_be_blameless_is_tried_again() {
        use Retry::{Always, IfServerIsSilent, Never};
        let table = [
            (1, Reason::Interrupted, Always),
            (2, Reason::Aborted, Always),
            (3, Reason::Aborted, Never),
            (1, Reason::Killed, IfServerIsSilent),
            (1, Reason::Lost, IfServerIsSilent),
            (2, Reason::Failed, IfServerIsSilent),
            (3, Reason::Failed, Never),
            (
                1,
                Reason::Other("it was interrupted".into()),
                IfServerIsSilent,
            ),
        ];
        for (trials, reason, retry) in table {
            assert_eq!(Retry::after(trials, &reason), retry, "{trials} {reason}");
        }
    }
}
