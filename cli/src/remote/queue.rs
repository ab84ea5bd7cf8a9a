//! Limits the concurrent ssh logins to all targets, which may share a jump host.

use std::time::{Duration, Instant};

use super::pace::SLOW;

/// Limits concurrent logins after a server has dropped a login, or a jump host has refused one.
#[derive(Default)]
pub(super) struct Queue {
    /// When each unfinished login has started.
    open: Vec<Instant>,
    /// The maximum number of logins in progress at once.
    limit: Option<usize>,
    jumps: Vec<Jump>,
}

/// A jump host. It counts the failed logins of all machines behind it together.
struct Jump {
    name: String,
    /// When the latest login through this jump host started. Cleared when any such login ends.
    tried: Option<Instant>,
    /// When the jump host has last let a login through.
    passed: Option<Instant>,
    /// The earliest time for a retry or a confirmation.
    next: Instant,
    /// Why the jump host has denied the latest logins.
    denials: Vec<String>,
}

/// The result of a login at a jump host.
pub(super) enum Passage {
    Passed,
    Unknown,
    /// The jump host has rejected the connection, as `ufw limit` does.
    Rejected,
    /// The jump host denied the login. Holds the reason and how long the denial may last.
    Denied(String, Duration),
}

/// The reduced limit of concurrent logins. Dropbear accepts five unfinished logins from an address.
const FEW: usize = 4;
/// A login that takes longer than this no longer counts against the limit: its machine is probably
/// off.
const USUAL_TIME: Duration = Duration::from_secs(5);

impl Queue {
    /// Registers a login if it may start now. Logins through a jump host run one at a time until
    /// one succeeds. After two denials, fails with the latest reason.
    pub(super) fn enter(
        &mut self,
        jump: Option<&str>,
        is_first: bool,
    ) -> Result<Option<Instant>, String> {
        let now = Instant::now();
        let is_recent = |time: Instant| now < time + USUAL_TIME;
        self.open.retain(|start| is_recent(*start));
        if self.limit.is_some_and(|limit| self.open.len() >= limit) {
            return Ok(None);
        }
        if let Some(jump) = jump.map(|name| self.jump(name, now)) {
            if let [_, .., reason] = &*jump.denials {
                return Err(reason.clone());
            }
            let is_busy = jump.tried.is_some_and(is_recent) && !jump.passed.is_some_and(is_recent);
            if is_busy || (!is_first && now < jump.next) {
                return Ok(None);
            }
            jump.tried = Some(now);
        }
        self.open.push(now);
        Ok(Some(now))
    }

    pub(super) fn leave(&mut self, start: Instant, jump: Option<&str>, passage: Passage) {
        self.open.retain(|it| *it != start);
        let now = Instant::now();
        let Some(jump) = jump.map(|name| self.jump(name, now)) else {
            return;
        };
        (jump.tried, jump.passed) = (None, None);
        match passage {
            Passage::Passed => {
                (jump.passed, jump.next, jump.denials) = (Some(now), now, Vec::new())
            }
            Passage::Unknown => {}
            Passage::Rejected => jump.next = now + SLOW,
            Passage::Denied(reason, time) => {
                jump.denials.push(reason);
                jump.next = now + time + SLOW;
            }
        }
    }

    /// Forgets successful logins through jump hosts, since a run may have reconfigured them.
    pub(super) fn doubt(&mut self) {
        self.jumps.iter_mut().for_each(|jump| jump.passed = None);
    }

    fn jump(&mut self, name: &str, now: Instant) -> &mut Jump {
        let at = self
            .jumps
            .iter()
            .position(|it| it.name == name)
            .unwrap_or(self.jumps.len());
        if at == self.jumps.len() {
            self.jumps.push(Jump {
                name: name.into(),
                tried: None,
                passed: None,
                next: now,
                denials: Vec::new(),
            });
        }
        &mut self.jumps[at]
    }

    /// Limits parallel logins after a login was dropped `drops` times. Returns whether to retry.
    pub(super) fn narrow(&mut self, drops: u32) -> bool {
        self.limit = match drops {
            1 => self.limit.or(Some(FEW)),
            2 => Some(1),
            // Even a single login was dropped, so concurrency was not the cause.
            _ => Some(FEW),
        };
        drops <= 2
    }
}
