//! The result of a run or a session: counters, the printed report and the exit code.

use alloc::string::String;
use core::fmt::{self, Write};
use core::time::Duration;

use serde::Serialize;
use serde::ser::{SerializeMap, Serializer};

use super::event::{Health, Outcome, Record};
use crate::host::{Stop, Timestamp};
use crate::text::time::duration;

/// Counts outcomes. Each event is counted in the first matching category: failed, skipped, changed
/// or stable. Refreshed resources and unmet requirements are counted in addition.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Summary {
    /// When the session started.
    pub start: Timestamp,
    /// When the session's last event ended.
    pub end: Timestamp,
    /// The elapsed time by the monotonic clock. For a stored session, the sum of its events'
    /// durations.
    pub duration: Duration,
    /// The number of events.
    pub total: u64,
    /// The number of different resources.
    pub unique: u64,
    /// Resources that were changed.
    pub changed: u64,
    /// Resources that failed.
    pub failed: u64,
    /// Those of the failed resources that were applied, but have no effect.
    pub ineffective: u64,
    /// Resources that did not run because of their `control` or an unmet requirement.
    pub skipped: u64,
    /// Resources that were in the wanted state.
    pub stable: u64,
    /// Resources that were changed because of a subscription.
    pub refreshed: u64,
    /// Resources with an unmet requirement.
    pub unmet: u64,
    /// Health checks by status: OK, warning, critical, unknown.
    pub checks: [u64; 4],
    /// The number of errors.
    pub errors: u64,
    /// Events that could not be saved in the session's directory.
    pub unsaved: u64,
}

/// The exit codes of [`Summary::exit_code`] and their meanings, for the documentation.
pub const EXIT_CODES: &[(u8, &str)] = &[
    (
        0,
        "every resource is as described, was brought there, or was skipped by its `control`",
    ),
    (2, "only with `--detailed-exitcodes`: something was changed"),
    (
        4,
        "a resource failed, or was skipped because another one had failed or was not selected",
    ),
    (
        6,
        "only with `--detailed-exitcodes`: something was changed, and a resource failed",
    ),
    (130, "interrupted by INT; no further resource was started"),
    (143, "interrupted by TERM; no further resource was started"),
];

impl Summary {
    /// Adds an event to the counters.
    pub(crate) fn count(&mut self, record: &Record) {
        self.total += 1;
        let Outcome {
            changed,
            refreshed,
            failed,
            skipped,
        } = record.outcome;
        match (failed, skipped || record.unmet, changed) {
            // Do not count an `apply` whose failure was already counted in its child manifest.
            (true, _, _) if record.inherited => {}
            (true, _, _) => {
                self.failed += 1;
                self.errors += 1;
            }
            (_, true, _) => self.skipped += 1,
            (_, _, true) => self.changed += 1,
            _ => self.stable += 1,
        }
        self.refreshed += u64::from(refreshed);
        self.unmet += u64::from(record.unmet);
        for health in &record.health {
            self.checks[health.index()] += 1;
        }
    }

    /// The number of health checks.
    #[must_use]
    pub fn checked(&self) -> u64 {
        self.checks.iter().sum()
    }

    /// The exit code of a run: 0, or 4 if a resource failed, had an unmet requirement or could not
    /// be recorded. With `detailed`, 2 is added if something changed. An interrupted run ends with
    /// 130 or 143 in any case.
    #[must_use]
    pub fn exit_code(&self, detailed: bool, stop: Option<Stop>) -> u8 {
        match stop {
            Some(Stop::Interrupt) => 130,
            Some(Stop::Terminate) => 143,
            None => {
                let failed = if self.failed > 0 || self.unmet > 0 || self.unsaved > 0 {
                    4
                } else {
                    0
                };
                failed + if detailed && self.changed > 0 { 2 } else { 0 }
            }
        }
    }

    /// Whether each resource was applied or skipped on purpose, with or without an effect. There
    /// is then no reason to undo the run, to repeat it, or to hold back a reboot.
    #[must_use]
    pub fn is_applied(&self) -> bool {
        self.failed == self.ineffective && self.unmet == 0 && self.unsaved == 0
    }

    /// The report that `ccm apply` prints.
    #[must_use]
    pub fn run_report(&self) -> String {
        let mut out = String::from("Manifest Run Summary\n\n");
        self.lines(&mut out, false);
        out
    }

    /// The report that `ccm session report` prints.
    #[must_use]
    pub fn session_report(&self) -> String {
        let mut out = String::from("Session Summary\n\n");
        self.lines(&mut out, true);
        out
    }

    fn lines(&self, out: &mut String, session: bool) {
        // Writing into a String cannot fail.
        let mut line = |label: &str, value: &dyn fmt::Display| {
            let _ = writeln!(out, "{label:>21}: {value}");
        };
        line("Run Time", &Elapsed(self.duration));
        line("Total Resources", &self.total);
        if session {
            line("Unique Resources", &self.unique);
        }
        line("Stable Resources", &self.stable);
        line("Changed Resources", &self.changed);
        line("Failed Resources", &self.failed);
        line("Skipped Resources", &self.skipped);
        line("Refreshed Resources", &self.refreshed);
        if !session {
            line("Unmet Requirements", &self.unmet);
            line("Checked Resources", &Checks(self));
        }
        line("Total Errors", &self.errors);
    }
}

/// Formats the health check counts as `1 (ok: 1, critical: 0, warning: 0 unknown: 0)`, or `0`.
struct Checks<'a>(&'a Summary);

impl fmt::Display for Checks<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [ok, warning, critical, unknown] = self.0.checks;
        let checked = self.0.checked();
        write!(f, "{checked}")?;
        match checked {
            0 => Ok(()),
            _ => write!(
                f,
                " (ok: {ok}, critical: {critical}, warning: {warning} unknown: {unknown})"
            ),
        }
    }
}

/// Formats a duration as Go does: `2.503s`, `1m4s`. It is rounded down to milliseconds, or to
/// microseconds if it is shorter than a millisecond.
struct Elapsed(Duration);

impl fmt::Display for Elapsed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nanos = i64::try_from(self.0.as_nanos()).unwrap_or(i64::MAX);
        let unit = if nanos < 1_000_000 { 1_000 } else { 1_000_000 };
        f.write_str(&duration::format(duration::truncate(nanos, unit)))
    }
}

impl Serialize for Summary {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("start_time", &self.start.rfc3339())?;
        map.serialize_entry("end_time", &self.end.rfc3339())?;
        map.serialize_entry(
            "total_duration",
            &u64::try_from(self.duration.as_nanos()).unwrap_or(u64::MAX),
        )?;
        let [ok, warning, critical, unknown] = self.checks;
        for (key, count) in [
            ("total_resources", self.total),
            ("unique_resources", self.unique),
            ("changed_resources", self.changed),
            ("failed_resources", self.failed),
            ("skipped_resources", self.skipped),
            ("stable_resources", self.stable),
            ("refreshed_count", self.refreshed),
            ("requirements_unmet_count", self.unmet),
            ("health_checked_count", self.checked()),
            ("health_check_ok_count", ok),
            ("health_check_warning_count", warning),
            ("health_check_critical_count", critical),
            ("health_check_unknown_count", unknown),
            ("total_errors", self.errors),
        ] {
            map.serialize_entry(key, &count)?;
        }
        map.end()
    }
}

impl Health {
    /// The index of a status in [`Summary::checks`].
    fn index(self) -> usize {
        self as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;
    use alloc::vec::Vec;

    fn record(outcome: Outcome) -> Record {
        Record {
            outcome,
            ..Record::default()
        }
    }

    fn summary(records: &[Record]) -> Summary {
        let mut summary = Summary::default();
        records.iter().for_each(|record| summary.count(record));
        summary
    }

    const CHANGED: Outcome = Outcome {
        changed: true,
        refreshed: false,
        failed: false,
        skipped: false,
    };
    const FAILED: Outcome = Outcome {
        changed: true,
        refreshed: false,
        failed: true,
        skipped: false,
    };
    const SKIPPED: Outcome = Outcome {
        changed: false,
        refreshed: false,
        failed: false,
        skipped: true,
    };

    #[test]
    fn an_event_is_counted_once() {
        let unmet = Record {
            unmet: true,
            ..record(SKIPPED)
        };
        let counted = summary(&[record(FAILED), unmet, Record::default()]);
        assert_eq!(
            (
                counted.failed,
                counted.changed,
                counted.skipped,
                counted.stable
            ),
            (1, 0, 1, 1)
        );
        assert_eq!((counted.unmet, counted.errors, counted.total), (1, 1, 3));
    }

    #[test]
    fn a_failure_in_a_child_manifest_is_counted_once() {
        let counted = summary(&[
            record(FAILED),
            Record {
                inherited: true,
                ..record(FAILED)
            },
        ]);
        assert_eq!(
            (
                counted.failed,
                counted.errors,
                counted.stable,
                counted.total
            ),
            (1, 1, 0, 2)
        );
    }

    #[test]
    fn the_exit_code_depends_on_failures_and_changes() {
        let changed = summary(&[record(CHANGED)]);
        let failed = summary(&[record(FAILED)]);
        let unmet = summary(&[Record {
            unmet: true,
            ..record(SKIPPED)
        }]);
        assert_eq!(
            (
                changed.exit_code(false, None),
                changed.exit_code(true, None)
            ),
            (0, 2)
        );
        assert_eq!(
            (failed.exit_code(false, None), unmet.exit_code(true, None)),
            (4, 4)
        );
        assert_eq!(changed.exit_code(true, Some(Stop::Terminate)), 143);
    }

    #[test]
    fn exactly_the_possible_exit_codes_are_described() {
        let runs = [SKIPPED, CHANGED, FAILED].map(|outcome| summary(&[record(outcome)]));
        let both = summary(&[record(CHANGED), record(FAILED)]);
        let stops = [None, Some(Stop::Interrupt), Some(Stop::Terminate)];
        let mut codes: Vec<u8> = runs
            .iter()
            .chain([&both])
            .flat_map(|run| stops.map(|stop| [false, true].map(|long| run.exit_code(long, stop))))
            .flatten()
            .collect();
        codes.sort_unstable();
        codes.dedup();
        assert_eq!(
            codes,
            EXIT_CODES.iter().map(|(code, _)| *code).collect::<Vec<_>>()
        );
    }

    #[test]
    fn the_report_lists_results_of_checks_only_if_there_are_some() {
        assert!(
            summary(&[Record::default()])
                .run_report()
                .contains("    Checked Resources: 0\n")
        );
        let checked = Record {
            health: alloc::vec![Health::Ok, Health::Warning],
            ..Record::default()
        };
        assert!(
            summary(&[checked])
                .run_report()
                .contains("    Checked Resources: 2 (ok: 1, critical: 0, warning: 1 unknown: 0)\n")
        );
    }

    #[test]
    fn a_duration_is_shown_in_milliseconds() {
        for (millis, shown) in [
            (0, "0s"),
            (1, "1ms"),
            (2503, "2.503s"),
            (64_000, "1m4s"),
            (3_600_500, "1h0m0.5s"),
        ] {
            assert_eq!(Elapsed(Duration::from_millis(millis)).to_string(), shown);
        }
    }
}
