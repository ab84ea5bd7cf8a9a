//! Rate-limits the logins to a machine, so that ccm does not get its user banned.
//!
//! By default, fail2ban bans after five failures in ten minutes, and `ufw limit` rejects the sixth
//! connection in 30 seconds. All times are measured from when work on the machine began.

use std::time::Duration;

/// Why a login has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Failure {
    /// The connection has failed before a server could count it as a failed login.
    Unreached,
    /// A server has closed the connection, perhaps because it has too many logins.
    Dropped,
    /// The login was denied. Holds the number of failures that the server may have logged.
    Denied(u32),
}

impl Failure {
    /// Classifies a failed login. `errors` is ssh's standard error, and `cause` is the line that
    /// names the cause. An unrecognised cause counts as a denial.
    pub(super) fn of(errors: &str, cause: &str, tries_passwords: bool) -> Self {
        let has = |texts: &[&str]| texts.iter().any(|text| cause.contains(text));
        let has_password = tries_passwords && has(&["password", "keyboard-interactive"]);
        if has_password || errors.contains("Too many authentication failures") {
            Self::Denied(2)
        } else if has(&[
            "onnect to host",
            "Connect failed",
            "Connection refused",
            "timed out",
            "resolve",
            "forwarding failed",
            "Host key",
        ]) {
            Self::Unreached
        } else if has(&["Connection closed", "Connection reset"]) {
            Self::Dropped
        } else {
            Self::Denied(1)
        }
    }
}

/// The history of connection attempts to one machine.
#[derive(Default)]
pub(super) struct Pace {
    /// When each connection has started.
    starts: Vec<Duration>,
    /// How many failures the server may have logged.
    failures: u32,
    /// How many of those failures were denials.
    denials: u32,
    /// Why the latest login has failed.
    pub(super) last: Option<Failure>,
    /// Whether ssh has needed the terminal.
    pub(super) asks: bool,
}

const SECOND: Duration = Duration::from_secs(1);
/// The interval between slow retries. `ufw limit` counts a rejected connection twice, and only
/// lifts its block if connections are this far apart.
pub(super) const SLOW: Duration = Duration::from_secs(11);
const WINDOW: Duration = Duration::from_secs(31);
const MOST_FAILURES: u32 = 4;

impl Pace {
    pub(super) fn start(&mut self, now: Duration) {
        self.starts.push(now);
        self.last = None;
    }

    pub(super) fn fail(&mut self, failure: Failure) {
        self.last = Some(failure);
        match failure {
            Failure::Unreached => self.asks = false,
            Failure::Dropped => self.failures += 1,
            Failure::Denied(count) => {
                self.failures += count;
                self.denials += count;
            }
        }
    }

    /// Stops counting `count` failed connections, because their login has succeeded in the end.
    pub(super) fn forgive(&mut self, count: u32) {
        self.failures = self.failures.saturating_sub(count);
    }

    /// Stops counting all failures, before and after a boot.
    pub(super) fn forget_failures(&mut self) {
        (self.failures, self.denials) = (0, 0);
    }

    /// The pause before the next login to a machine that reboots. A shutdown and a boot drop
    /// connections for a while, so only denials are kept below five in ten minutes.
    pub(super) fn pause_for_boot(&self) -> Duration {
        match self.last {
            None | Some(Failure::Unreached) => 5 * SECOND,
            Some(Failure::Dropped) => SLOW * self.failures.min(3),
            Some(Failure::Denied(_)) => 6 * SECOND * 3_u32.saturating_pow(self.denials),
        }
    }

    /// Whether another failure could cause a ban.
    pub(super) fn is_exhausted(&self) -> bool {
        self.failures >= MOST_FAILURES
    }

    /// Returns the earliest time at which the rate limit allows a connection. While logins are
    /// failing, one connection is kept in reserve for the user.
    pub(super) fn earliest(&self) -> Duration {
        let most = if self.last.is_some() { 4 } else { 5 };
        let oldest = self.starts.iter().rev().nth(most - 1);
        oldest.map_or(Duration::ZERO, |start| *start + WINDOW)
    }

    /// Returns the time of the next attempt, for a trial that lasts `time` and expires at `end`.
    pub(super) fn retry(&self, time: Duration, end: Duration) -> Duration {
        let start = self.starts.last().copied().unwrap_or_default();
        let left = end.saturating_sub(start);
        let pause = match self.last {
            None | Some(Failure::Unreached) if left.is_zero() => SLOW,
            None | Some(Failure::Unreached) => (time / 3).clamp(SECOND, SLOW),
            Some(_) if left.is_zero() => SLOW * self.failures,
            Some(_) if self.failures < 2 => (left / 2).min(WINDOW),
            // Wait beyond the end of the trial, since its undo needs some time too.
            Some(_) => left.saturating_add((time / 3).clamp(3 * SECOND, SLOW)),
        };
        start.saturating_add(pause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The start times in seconds of all connections, in a trial in which every new login fails.
    fn starts(seconds: u32, failure: Failure) -> Vec<u64> {
        let (mut pace, time) = (Pace::default(), seconds * SECOND);
        pace.start(Duration::ZERO);
        let mut now = (time / 4).min(5 * SECOND);
        while now < time + 90 * SECOND && !pace.is_exhausted() {
            pace.start(now);
            pace.fail(failure);
            now = pace.retry(time, time).max(pace.earliest());
        }
        pace.starts.iter().map(Duration::as_secs).collect()
    }

    #[test]
    fn denied_logins_are_saved_for_the_end_of_the_trial() {
        assert_eq!(starts(120, Failure::Denied(1)), [0, 5, 36, 131, 164]);
        assert_eq!(starts(120, Failure::Dropped), [0, 5, 36, 131, 164]);
        assert_eq!(starts(120, Failure::Denied(2)), [0, 5, 131]);
    }

    #[test]
    fn half_a_minute_has_at_most_four_connections() {
        for seconds in 1..200 {
            let starts = starts(seconds, Failure::Unreached);
            assert!(starts.windows(5).all(|it| it[4] - it[0] > 30), "{starts:?}");
        }
    }

    #[test]
    fn only_a_known_text_of_ssh_is_harmless() {
        for (text, failure) in [
            (
                "ssh: connect to host a port 22: No route to host",
                Failure::Unreached,
            ),
            ("Connection reset by ::1 port 22", Failure::Dropped),
            ("a@b: Permission denied (publickey).", Failure::Denied(1)),
            (
                "a@b: Permission denied (publickey,password).",
                Failure::Denied(2),
            ),
            ("", Failure::Denied(1)),
        ] {
            assert_eq!(Failure::of(text, text, true), failure, "{text}");
        }
    }
}
