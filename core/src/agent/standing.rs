//! Classifies a machine for the fleet's operator, based on its reported [`Status`].

use alloc::format;
use alloc::string::{String, ToString};

use super::fleet::{State, Status};

/// A machine's state relative to the revision published for it. The variants are ordered from worst
/// to best.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    /// The machine's last run or fetch has failed, or its report cannot be read.
    Failed,
    /// The machine has refused a revision.
    Refused,
    /// The machine has undone a revision.
    Undone,
    /// The machine has never reported, or its last report is too old.
    Silent,
    /// The machine's agent is paused.
    Paused,
    /// The machine has not applied the published revision yet, or is still in its trial.
    Pending,
    /// The machine has applied the published revision.
    Current,
}

/// A machine's [`Standing`], with an explanation.
#[derive(Debug)]
pub struct Verdict {
    /// The machine's state relative to the published revision.
    pub standing: Standing,
    /// The explanation, as one line that is safe to print on a terminal. Empty if the machine is up
    /// to date.
    pub reason: String,
    /// Whether a roll-out need not wait for another report.
    pub is_final: bool,
    /// The report, if there is one that can be read.
    pub status: Option<Status>,
}

/// A machine is silent when it has missed this many reports.
const MISSED: u64 = 3;
/// The report age in seconds after which a machine with no known interval is considered silent. It
/// allows for a daily job plus an hour of slack.
const WITHOUT_INTERVAL: u64 = 25 * 3600;

impl Standing {
    /// All standings, the worst first.
    pub const ALL: [Self; 7] = [
        Self::Failed,
        Self::Refused,
        Self::Undone,
        Self::Silent,
        Self::Paused,
        Self::Pending,
        Self::Current,
    ];

    /// The name of the standing in the output.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::Refused => "refused",
            Self::Undone => "undone",
            Self::Silent => "silent",
            Self::Paused => "paused",
            Self::Pending => "pending",
            Self::Current => "current",
        }
    }
}

impl Verdict {
    /// Compares a report, given with its age in seconds, with the published revision. The machine
    /// is considered silent if the report is older than `max_age` seconds, which defaults to three
    /// reporting intervals.
    #[must_use]
    pub fn of(revision: &str, report: Option<(&[u8], u64)>, max_age: Option<u64>) -> Self {
        let without_status = |standing, reason| Self {
            standing,
            reason,
            is_final: false,
            status: None,
        };
        let Some((content, age)) = report else {
            return without_status(Standing::Silent, "no report".into());
        };
        let status = match Status::decode(content) {
            Ok(status) => status,
            Err(error) => return without_status(Standing::Failed, error.to_string()),
        };
        let max_age = max_age.unwrap_or(match status.interval {
            0 => WITHOUT_INTERVAL,
            interval => interval.saturating_mul(MISSED),
        });
        let has_seen = status.seen.as_deref() == Some(revision);
        let has_applied = status.applied.as_deref() == Some(revision);
        let pending = |reason: &str| (Standing::Pending, reason.into());
        let (standing, reason) = match status.state {
            state if age > max_age => {
                let reason = format!("no recent report; the last one said {}", state.name());
                (Standing::Silent, reason)
            }
            State::Paused => (Standing::Paused, cause(&status)),
            State::Failed => (Standing::Failed, cause(&status)),
            State::Refused => (Standing::Refused, cause(&status)),
            State::Undone => (Standing::Undone, cause(&status)),
            State::Good if has_applied && status.trial => pending("on trial"),
            State::Good if has_applied => (Standing::Current, String::new()),
            State::Waiting if has_seen && !status.reason.is_empty() => pending(&status.reason),
            State::Good | State::Waiting if has_seen => pending("not applied yet"),
            // The machine may not have fetched the revision, or may still be applying it.
            State::Good | State::Waiting => pending("no report of this revision yet"),
        };
        let is_final = match standing {
            Standing::Current | Standing::Paused => true,
            // A failure is final only if it concerns the published revision.
            Standing::Failed | Standing::Refused | Standing::Undone => has_seen,
            Standing::Silent | Standing::Pending => false,
        };
        Self {
            standing,
            reason,
            is_final,
            status: Some(status),
        }
    }
}

/// Combines a status's reason and its first error into one message.
fn cause(status: &Status) -> String {
    match status.errors.first() {
        Some(error) if status.reason.is_empty() => error.clone(),
        Some(error) if !status.reason.contains(&**error) => format!("{}: {error}", status.reason),
        _ => status.reason.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn judged(members: &str, age: u64) -> (&'static str, bool) {
        let report = format!("{{{members}}}");
        let verdict = Verdict::of("new", Some((report.as_bytes(), age)), None);
        (verdict.standing.name(), verdict.is_final)
    }

    #[test]
    fn only_the_published_revision_after_its_trial_is_current() {
        let good = r#""state":"good","seen":"new","applied":"new""#;
        assert_eq!(judged(good, 0), ("current", true));
        let on_trial = format!(r#"{good},"trial":true"#);
        assert_eq!(judged(&on_trial, 0), ("pending", false));
        let old = r#""state":"good","seen":"new","applied":"old""#;
        assert_eq!(judged(old, 0), ("pending", false));
    }

    #[test]
    fn a_failure_with_an_older_revision_is_shown_but_is_not_final() {
        for state in ["failed", "refused", "undone"] {
            let with = |seen| judged(&format!(r#""state":"{state}","seen":"{seen}""#), 0);
            assert_eq!((with("new"), with("old")), ((state, true), (state, false)));
        }
    }

    #[test]
    fn a_machine_is_silent_after_three_intervals() {
        let good = r#""state":"good","applied":"new","interval":60"#;
        assert_eq!(judged(good, 180).0, "current");
        assert_eq!(judged(good, 181), ("silent", false));
        assert_eq!(Verdict::of("new", None, None).standing, Standing::Silent);
    }

    #[test]
    fn a_paused_machine_becomes_silent_too() {
        let paused = r#""state":"paused","interval":60"#;
        assert_eq!(judged(paused, 180), ("paused", true));
        assert_eq!(judged(paused, 181), ("silent", false));
    }

    #[test]
    fn a_report_that_cannot_be_read_is_a_failure() {
        assert_eq!(judged("nonsense", 0), ("failed", false));
    }
}
