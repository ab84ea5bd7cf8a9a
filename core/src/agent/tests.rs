//! Simulated histories: an agent with servers that fail, runs that take long and bursts of changes.
//! Every rule is checked at each step of each history.

use alloc::vec;
use alloc::vec::Vec;
use core::time::Duration;

use super::source::{FAILURES, GAP};
use super::*;
use crate::dice::Dice;

const SECOND: Duration = Duration::from_secs(1);

impl Dice {
    fn chance(&mut self, percent: usize) -> bool {
        self.roll(100) < percent
    }

    fn time(&mut self, seconds: usize) -> Duration {
        Duration::from_millis(self.roll(seconds * 1000) as u64)
    }
}

/// The machine and its servers, as far as the agent can notice them.
struct World {
    agent: Agent,
    dice: Dice,
    now: Duration,
    origins: Vec<Origin>,
    /// Answers that are on their way, with their time.
    coming: Vec<(Duration, Event)>,
    /// Nothing new is published, and no server fails for long.
    is_quiet: bool,
    /// Until then all servers are unreachable.
    outage: Duration,
    /// The latest version of each manifest, the one on this machine, and the one applied last.
    published: Vec<u32>,
    fetched: Vec<u32>,
    applied: Vec<u32>,
    running: Option<usize>,
    fetching: Vec<Target>,
    log: Vec<(Duration, Action)>,
    /// When each target may be fetched again, unless it is announced.
    not_before: Vec<(Target, Duration)>,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut dice = Dice(seed);
        let kinds = [Origin::Local, Origin::Polled, Origin::Announced];
        let count = 1 + dice.roll(4);
        let origins: Vec<Origin> = (0..count).map(|_| kinds[dice.roll(3)]).collect();
        let cached = dice.chance(30);
        let manifests: Vec<(Origin, bool)> = origins.iter().map(|it| (*it, cached)).collect();
        let timing = Timing {
            interval: SECOND * (30 + dice.roll(300) as u32),
            splay: dice.time(20),
            checks: dice.chance(60).then(|| SECOND * (1 + dice.roll(60) as u32)),
            seed,
        };
        let data = dice.chance(40).then(|| dice.chance(50));
        let now = dice.time(1000);
        Self {
            agent: Agent::new(timing, &manifests, data, now),
            now,
            coming: Vec::new(),
            is_quiet: false,
            outage: Duration::ZERO,
            published: vec![1; count],
            fetched: vec![u32::from(cached); count],
            applied: vec![0; count],
            running: None,
            fetching: Vec::new(),
            log: Vec::new(),
            not_before: Vec::new(),
            origins,
            dice,
        }
    }

    /// Lets time pass up to the next event, and reports it to the agent.
    fn step(&mut self) {
        if !self.is_quiet && self.dice.chance(3) {
            self.publish();
        }
        if !self.is_quiet && self.dice.chance(1) {
            self.outage = self.now + self.dice.time(900);
        }
        let next = self
            .coming
            .iter()
            .enumerate()
            .min_by_key(|(_, (at, _))| *at);
        let next = next.map(|(index, (at, _))| (index, *at));
        let wake = self.agent.wake();
        assert!(
            wake.is_some(),
            "an agent that was not stopped always has a next time"
        );
        let event = match (next, wake) {
            (Some((index, at)), wake) if wake.is_none_or(|wake| at <= wake) => {
                self.now = self.now.max(at);
                self.coming.remove(index).1
            }
            (_, Some(wake)) => {
                assert!(
                    wake > self.now || self.log.is_empty(),
                    "the agent must never spin"
                );
                self.now = self.now.max(wake);
                Event::Time
            }
            (_, None) => return,
        };
        self.tell(event);
    }

    /// A new version of a manifest appears, or several in a row.
    fn publish(&mut self) {
        let manifest = self.dice.roll(self.origins.len());
        for _ in 0..=self.dice.roll(5) {
            self.published[manifest] += 1;
            let at = self.now + self.dice.time(2);
            if self.origins[manifest] != Origin::Polled && at >= self.outage {
                self.coming.push((at, Event::Announced(manifest)));
            }
        }
    }

    fn tell(&mut self, event: Event) {
        match event {
            Event::Applied { .. } | Event::Checked { .. } => self.running = None,
            Event::Fetched(target, outcome) => {
                self.fetching.retain(|other| *other != target);
                if outcome == Fetched::Failed {
                    self.not_before.push((target, self.now + FAILURES.0));
                }
            }
            Event::Announced(manifest) => {
                let target = Target::Manifest(manifest);
                self.not_before.retain(|(known, _)| *known != target);
            }
            Event::Time | Event::Stop => {}
        }
        // A clock may be read late, and twice the same.
        for action in self.agent.handle(event, self.now) {
            self.check(action);
            self.carry_out(action);
            self.log.push((self.now, action));
        }
    }

    /// The rules for what the agent may start.
    fn check(&self, action: Action) {
        match action {
            Action::Fetch(target) => {
                assert!(!self.fetching.contains(&target) && self.fetching.len() < FETCHES);
                let wait = self
                    .not_before
                    .iter()
                    .rev()
                    .find(|(known, _)| *known == target);
                assert!(
                    wait.is_none_or(|(_, at)| self.now >= *at),
                    "nothing is fetched again before its back-off has passed"
                );
                let last = self.log.iter().rev().find(|(_, it)| *it == action);
                assert!(
                    last.is_none_or(|(at, _)| self.now >= *at + GAP),
                    "announcements cannot keep a server busy"
                );
            }
            Action::Apply {
                manifest, reason, ..
            } => {
                assert_eq!(self.running, None, "one manifest at a time");
                assert!(
                    self.origins[manifest] == Origin::Local || self.fetched[manifest] > 0,
                    "a manifest is applied only when it is there"
                );
                if reason == Reason::Repair {
                    assert!(
                        self.log
                            .iter()
                            .any(|(_, it)| *it == Action::Check(manifest)),
                        "only a health check leads to a repair"
                    );
                }
            }
            Action::Check(_) => assert_eq!(self.running, None, "no check beside a run"),
        }
    }

    fn carry_out(&mut self, action: Action) {
        let answer = match action {
            Action::Fetch(target) => {
                self.fetching.push(target);
                let is_out = self.now < self.outage;
                let outcome = match target {
                    _ if is_out || self.dice.chance(5) => Fetched::Failed,
                    Target::Data => Fetched::New,
                    Target::Manifest(_) if self.dice.chance(2) => Fetched::Gone,
                    Target::Manifest(it) if self.fetched[it] == self.published[it] => {
                        Fetched::Unchanged
                    }
                    Target::Manifest(it) => {
                        self.fetched[it] = self.published[it];
                        Fetched::New
                    }
                };
                let time = if is_out { 70 } else { 3 };
                (self.dice.time(time), Event::Fetched(target, outcome))
            }
            Action::Apply { manifest, .. } => {
                self.running = Some(manifest);
                self.applied[manifest] = match self.origins[manifest] {
                    Origin::Local => self.published[manifest],
                    Origin::Polled | Origin::Announced => self.fetched[manifest],
                };
                let seconds = if self.dice.chance(5) { 1000 } else { 5 };
                let checks = (!self.dice.chance(10)).then_some(manifest % 2 == 0);
                (self.dice.time(seconds), Event::Applied { manifest, checks })
            }
            Action::Check(manifest) => {
                self.running = Some(manifest);
                let critical = self.dice.chance(20);
                (self.dice.time(2), Event::Checked { manifest, critical })
            }
        };
        self.coming.push((self.now + answer.0, answer.1));
    }

    /// Runs without faults and changes, long enough for everything to settle.
    fn settle(&mut self) {
        self.outage = Duration::ZERO;
        let end = self.now + 4000 * SECOND;
        self.is_quiet = true;
        while self.now < end {
            self.step();
        }
    }
}

#[test]
fn thousands_of_histories_keep_all_rules() {
    for seed in 0..3000 {
        let mut world = World::new(seed);
        for _ in 0..300 {
            world.step();
        }
        world.settle();
        assert_eq!(
            world.applied, world.published,
            "history {seed}: every machine follows"
        );
    }
}

#[test]
fn nothing_grows_over_ten_thousand_cycles() {
    // Numbers have more digits later on. Everything else may only change.
    let size = |world: &World| {
        let text = alloc::format!("{:?}", world.agent);
        text.chars().filter(|letter| letter.is_alphabetic()).count()
    };
    for seed in 0..4 {
        let mut world = World::new(seed);
        let mut largest = |cycles| {
            (0..cycles).fold(0, |largest, _| {
                world.step();
                largest.max(size(&world))
            })
        };
        let first = largest(1000);
        let last = largest(10_000);
        assert!(
            last <= first + first / 10,
            "history {seed}: {first} to {last}"
        );
    }
}

/// An agent with one manifest, and its first actions.
fn single(origin: Origin, is_there: bool, checks: Option<Duration>) -> (Agent, Vec<Action>) {
    started(&[(origin, is_there)], checks)
}

fn started(manifests: &[(Origin, bool)], checks: Option<Duration>) -> (Agent, Vec<Action>) {
    let timing = Timing {
        interval: 300 * SECOND,
        splay: Duration::ZERO,
        checks,
        seed: 1,
    };
    let mut agent = Agent::new(timing, manifests, None, Duration::ZERO);
    let first = agent.handle(Event::Time, Duration::ZERO);
    (agent, first)
}

fn apply(reason: Reason, gather: bool) -> Action {
    Action::Apply {
        manifest: 0,
        reason,
        gather,
    }
}

const DONE: Event = Event::Applied {
    manifest: 0,
    checks: Some(true),
};

#[test]
fn a_local_manifest_is_applied_at_once_and_then_at_the_interval() {
    let (mut agent, first) = single(Origin::Local, true, None);
    assert_eq!(first, [apply(Reason::Start, true)]);
    assert_eq!(agent.handle(DONE, 2 * SECOND), []);
    assert_eq!(agent.wake(), Some(300 * SECOND), "nothing wakes it before");
    let next = agent.handle(Event::Time, 300 * SECOND);
    assert_eq!(next, [apply(Reason::Schedule, true)]);
}

#[test]
fn without_a_network_the_last_good_manifest_is_applied() {
    let (mut agent, first) = single(Origin::Polled, true, None);
    let target = Target::Manifest(0);
    assert_eq!(first, [Action::Fetch(target)]);
    let mut answered = agent.handle(Event::Fetched(target, Fetched::Failed), 4 * SECOND);
    assert_eq!(answered, [apply(Reason::Start, true)]);
    // The same if the server does not even refuse.
    let (mut agent, _) = single(Origin::Polled, true, None);
    assert_eq!(agent.wake(), Some(PATIENCE));
    answered = agent.handle(Event::Time, PATIENCE);
    assert_eq!(answered, [apply(Reason::Start, true)]);
}

#[test]
fn a_critical_check_leads_to_a_repair_and_repairs_that_do_not_help_become_rare() {
    let (mut agent, _) = single(Origin::Local, true, Some(SECOND));
    let mut now = SECOND;
    agent.handle(DONE, now);
    let mut repairs = 0;
    while now < 290 * SECOND {
        now += SECOND;
        let mut actions = agent.handle(Event::Time, now);
        if actions == [Action::Check(0)] {
            let critical = Event::Checked {
                manifest: 0,
                critical: true,
            };
            actions = agent.handle(critical, now);
        }
        if let [Action::Apply { reason, .. }] = actions[..] {
            assert_eq!(reason, Reason::Repair);
            repairs += 1;
            agent.handle(DONE, now);
        }
        assert!(now > 3 * SECOND || repairs == 0 || now == 2 * SECOND || repairs == 1);
    }
    assert!((4..=7).contains(&repairs), "{repairs}");
}

#[test]
fn a_manifest_that_writes_itself_does_not_keep_the_machine_busy() {
    let (mut agent, _) = single(Origin::Local, true, None);
    let (mut now, mut runs) = (Duration::ZERO, 1);
    while now < 290 * SECOND {
        agent.handle(Event::Announced(0), now);
        agent.handle(DONE, now);
        loop {
            now = agent.wake().unwrap();
            if !agent.handle(Event::Time, now).is_empty() {
                runs += 1;
                break;
            }
        }
    }
    assert!(runs < 12, "{runs}");
}

#[test]
fn a_burst_of_changes_during_a_run_gives_one_more_run() {
    let (mut agent, _) = single(Origin::Local, true, None);
    for millis in [100, 200, 300, 900] {
        let now = Duration::from_millis(millis);
        assert_eq!(agent.handle(Event::Announced(0), now), []);
    }
    assert_eq!(agent.handle(DONE, SECOND), [apply(Reason::Change, false)]);
    agent.handle(DONE, 3 * SECOND);
    assert_eq!(agent.wake(), Some(300 * SECOND));
}

#[test]
fn after_a_stop_nothing_is_started() {
    let (mut agent, _) = single(Origin::Local, true, Some(SECOND));
    assert_eq!(agent.handle(Event::Stop, SECOND), []);
    assert_eq!(agent.handle(DONE, 400 * SECOND), []);
    assert_eq!(agent.wake(), None);
}

#[test]
fn a_requested_run_gathers_the_facts_again() {
    let (mut agent, _) = single(Origin::Local, true, None);
    agent.handle(DONE, SECOND);
    agent.run_all(2 * SECOND);
    let run = agent.handle(Event::Time, 2 * SECOND);
    assert_eq!(run, [apply(Reason::Schedule, true)]);
}

#[test]
fn a_clock_that_jumps_causes_no_burst_of_runs() {
    let (mut agent, _) = single(Origin::Local, true, None);
    agent.handle(DONE, SECOND);
    let week = 7 * 24 * 3600 * SECOND;
    assert_eq!(
        agent.handle(Event::Time, week),
        [apply(Reason::Schedule, true)]
    );
    agent.handle(DONE, week + SECOND);
    assert_eq!(agent.wake(), Some(week + 300 * SECOND));
    assert_eq!(
        agent.handle(Event::Time, SECOND),
        [],
        "time never goes back"
    );
}

#[test]
fn a_local_manifest_waits_for_an_earlier_one_but_not_for_ever() {
    let manifests = [(Origin::Polled, false), (Origin::Local, true)];
    let (mut agent, first) = started(&manifests, None);
    assert_eq!(first, [Action::Fetch(Target::Manifest(0))]);
    let fetched = Event::Fetched(Target::Manifest(0), Fetched::New);
    assert_eq!(agent.handle(fetched, SECOND), [apply(Reason::Start, true)]);
    let (mut agent, _) = started(&manifests, None);
    let late = agent.handle(Event::Time, PATIENCE);
    assert!(matches!(late[..], [Action::Apply { manifest: 1, .. }]));
}

#[test]
fn a_silent_server_does_not_delay_another_one() {
    let (_, first) = started(&[(Origin::Polled, true); 2], None);
    assert_eq!(first, [0, 1].map(Target::Manifest).map(Action::Fetch));
}

/// An agent whose announced manifest has run once with external data.
fn with_data() -> Agent {
    let timing = Timing {
        interval: 300 * SECOND,
        splay: Duration::ZERO,
        checks: None,
        seed: 1,
    };
    let manifests = [(Origin::Announced, true)];
    let mut agent = Agent::new(timing, &manifests, Some(true), Duration::ZERO);
    agent.handle(Event::Time, Duration::ZERO);
    for target in [Target::Data, Target::Manifest(0)] {
        agent.handle(Event::Fetched(target, Fetched::Unchanged), SECOND);
    }
    agent.handle(DONE, 2 * SECOND);
    agent
}

#[test]
fn a_new_manifest_waits_for_new_data_and_runs_again_if_that_comes_late() {
    let mut agent = with_data();
    agent.handle(Event::Announced(0), 20 * SECOND);
    let new = |target| Event::Fetched(target, Fetched::New);
    agent.handle(new(Target::Manifest(0)), 21 * SECOND);
    let fetch = [Action::Fetch(Target::Data)];
    assert_eq!(agent.handle(Event::Time, 22 * SECOND), fetch);
    let failed = Event::Fetched(Target::Data, Fetched::Failed);
    let run = [apply(Reason::Change, false)];
    assert_eq!(agent.handle(failed, 23 * SECOND), run);
    assert_eq!(agent.handle(DONE, 25 * SECOND), fetch);
    agent.handle(new(Target::Data), 26 * SECOND);
    assert_eq!(agent.handle(Event::Time, 27 * SECOND), run);
}

#[test]
fn a_failed_run_at_the_start_is_repeated_a_few_times() {
    let (mut agent, _) = single(Origin::Local, true, None);
    let mut now = Duration::ZERO;
    let mut starts = Vec::new();
    for _ in 0..6 {
        agent.run_failed(0, now);
        agent.handle(DONE, now);
        now = agent.wake().unwrap();
        assert_eq!(agent.handle(Event::Time, now).len(), 1);
        starts.push(now.as_secs());
    }
    assert_eq!(starts, [10, 30, 70, 150, 300, 600]);
}

#[test]
fn a_paused_agent_checks_health_and_runs_when_it_is_resumed() {
    let (mut agent, _) = single(Origin::Local, true, Some(100 * SECOND));
    agent.pause(true);
    agent.handle(DONE, SECOND);
    assert_eq!(agent.handle(Event::Announced(0), 50 * SECOND), []);
    assert_eq!(agent.wake(), Some(101 * SECOND));
    assert_eq!(agent.handle(Event::Time, 101 * SECOND), [Action::Check(0)]);
    let critical = Event::Checked {
        manifest: 0,
        critical: true,
    };
    assert_eq!(agent.handle(critical, 102 * SECOND), []);
    agent.pause(false);
    let resumed = agent.handle(Event::Time, 103 * SECOND);
    assert_eq!(resumed, [apply(Reason::Change, false)]);
}

#[test]
fn a_run_on_request_fetches_everything_first() {
    let mut agent = with_data();
    agent.run_all(5 * SECOND);
    let targets = [Target::Data, Target::Manifest(0)];
    let fetches = agent.handle(Event::Time, 5 * SECOND);
    assert_eq!(fetches, targets.map(Action::Fetch));
    let [data, manifest] = targets.map(|target| Event::Fetched(target, Fetched::Unchanged));
    assert_eq!(agent.handle(data, 6 * SECOND), []);
    let run = agent.handle(manifest, 6 * SECOND);
    assert_eq!(run, [apply(Reason::Schedule, true)]);
}

/// The times of the fetches of one polled manifest in a day, in seconds, if each ends as `fetched`.
fn fetches_in_a_day(interval: u32, poll: u32, is_cached: bool, fetched: Fetched) -> Vec<u64> {
    let timing = Timing {
        interval: interval * SECOND,
        splay: Duration::ZERO,
        checks: None,
        seed: 1,
    };
    let (mut now, mut times) = (Duration::ZERO, Vec::new());
    let mut agent = Agent::new(timing, &[(Origin::Polled, is_cached)], None, now)
        .with_poll_interval(poll * SECOND);
    while now < 86_400 * SECOND {
        let mut actions = agent.handle(Event::Time, now);
        while let Some(action) = actions.pop() {
            let event = match action {
                Action::Fetch(target) => {
                    times.push(now.as_secs());
                    Event::Fetched(target, fetched)
                }
                Action::Apply { manifest, .. } | Action::Check(manifest) => Event::Applied {
                    manifest,
                    checks: None,
                },
            };
            actions.extend(agent.handle(event, now));
        }
        now = agent.wake().unwrap();
    }
    times
}

#[test]
fn the_shorter_of_both_intervals_sets_the_number_of_polls() {
    let polls = |interval, poll| fetches_in_a_day(interval, poll, true, Fetched::Unchanged).len();
    assert_eq!(
        [polls(86_400, 30), polls(300, 3600), polls(3600, 3600)],
        [2880, 288, 24]
    );
}

#[test]
fn the_pause_after_failed_fetches_grows_only_with_a_cached_version() {
    let last_pause = |interval, poll, is_cached| {
        let times = fetches_in_a_day(interval, poll, is_cached, Fetched::Failed);
        assert!(times[1] <= 2, "the first retry is quick");
        times[times.len() - 1] - times[times.len() - 2]
    };
    assert_eq!(last_pause(86_400, 3600, true), 3600);
    assert_eq!(last_pause(600, 3600, true), 600);
    assert_eq!(last_pause(86_400, 30, true), 60);
    assert_eq!(last_pause(86_400, 3600, false), 60);
}
