//! A roll-out in batches: each batch must report success before the next one is published. The
//! machines of earlier batches must stay current.
//!
//! A roll-out keeps no state of its own. It first checks the machines whose manifest is already
//! published, so running it again resumes it, or stops again at a machine that still fails.

use std::thread::sleep;
use std::time::{Duration, Instant};

use ccm_core::agent::fleet;
use ccm_core::agent::standing::{Standing, Verdict};
use ccm_core::{Error, Result};
use ccm_platform::fleet::Reports;

use super::choice::Size;
use super::plan::{Item, Publisher, Read};
use super::status::{duration_of, no_reports};
use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::run::guard::is_too_old;

/// How a roll-out proceeds.
pub(super) struct Stages {
    size: Size,
    wait: Duration,
    pause: Duration,
    max_failed: usize,
}

/// The machines whose outcome is known.
#[derive(Default)]
struct Tally<'a> {
    /// Fails if another publish has come between; `None` once that cannot stop the roll-out.
    guard: Option<&'a dyn Fn() -> Result<()>>,
    current: Vec<&'a Item<'a>>,
    /// The number of failed machines. They are not checked again.
    failed: usize,
    /// The highest [`Item::version`] that a machine has undone.
    undone: Option<u64>,
    /// Whether a machine has refused its bundle because it has applied a later version.
    is_behind: bool,
    /// Whether a machine has refused a bundle for that reason, but not the published one.
    has_read_old: bool,
    reports: Reports,
}

/// Up to this many reports are read one by one. For more, the whole bucket is read.
const FEW: usize = 16;
/// The interval at which reports are polled.
const POLL: Duration = Duration::from_millis(250);

impl Stages {
    /// Reads the flags; `None` if everything is published at once, without waiting.
    pub(super) fn new(
        batch: Option<&str>,
        wait: Option<&str>,
        pause: Option<&str>,
        max_failed: Option<usize>,
    ) -> Result<Option<Self>> {
        if batch.is_none() && pause.is_some() {
            return Err(Error::invalid("--pause needs --batch"));
        }
        if batch.is_none() && wait.is_none() {
            return match max_failed {
                Some(_) => Err(Error::invalid("--max-failed needs --batch or --wait")),
                None => Ok(None),
            };
        }
        Ok(Some(Self {
            size: Size::parse(batch.unwrap_or("100%"))?,
            wait: duration_of("--wait", wait.unwrap_or("5m"))?,
            pause: pause.map_or(Ok(Duration::ZERO), |pause| duration_of("--pause", pause))?,
            max_failed: max_failed.unwrap_or(0),
        }))
    }

    /// Calls `publish` for each item, batch by batch, and waits for the machines' reports after
    /// each batch. Stops with an error if too many machines fail, or another publish changes one.
    pub(super) fn roll_out(
        &self,
        publisher: &Publisher<'_>,
        items: &[Item<'_>],
        read: &Read<'_>,
        publish: &dyn Fn(&Item<'_>) -> Result<()>,
        console: &Console,
    ) -> Result<()> {
        let (new, unchanged): (Vec<_>, Vec<_>) = items.iter().partition(|item| item.is_new);
        let batches = new.chunks(self.size.of(items.len()));
        let count = batches.len();
        let guard = || publisher.require_no_conflict(items, read);
        let mut tally = Tally::default();
        let mut left = items.len();
        for (number, batch) in std::iter::once(&*unchanged).chain(batches).enumerate() {
            if batch.is_empty() {
                continue;
            }
            batch.iter().try_for_each(|item| publish(item))?;
            left = left.saturating_sub(batch.len());
            // Once all is published, a machine that another publish has changed is only a failure.
            tally.guard = (left > 0 || self.max_failed == 0).then_some(&guard);
            let stage = match number {
                0 => "unchanged machines".to_owned(),
                _ => format!("batch {number} of {count}"),
            };
            self.wait_for(publisher, batch, &stage, &mut tally, console)?;
            let has_pause = number > 0 && number < count;
            let pause = if has_pause {
                self.pause
            } else {
                Duration::ZERO
            };
            self.watch(publisher, pause, &stage, &mut tally, console)?;
            let (current, failed) = (tally.current.len(), tally.failed);
            let all = items.len();
            let text = format!("{stage}: {current} of {all} current, {failed} failed");
            console.user(Level::Info, &text, &[]);
            if failed > self.max_failed {
                // Do not advise a second attempt if it would overwrite another publish.
                guard()?;
                return Err(Error::invalid(format!(
                    "the roll-out has stopped: {failed} failed, {left} not published; {}",
                    tally.advice()
                )));
            }
        }
        Ok(())
    }

    /// Checks that the up-to-date machines stay so: at least once, and throughout a pause.
    fn watch(
        &self,
        publisher: &Publisher<'_>,
        pause: Duration,
        stage: &str,
        tally: &mut Tally<'_>,
        console: &Console,
    ) -> Result<()> {
        let began = Instant::now();
        while tally.failed <= self.max_failed {
            let left = pause.saturating_sub(began.elapsed());
            let doubtful = tally.take_doubtful(publisher);
            if !doubtful.is_empty() {
                self.wait_for(publisher, &doubtful, stage, tally, console)?;
            }
            tally.require_no_conflict()?;
            if left.is_zero() {
                break;
            }
            console.out.flush();
            let waiting = format!("{stage}: pausing for {}s", left.as_secs() + 1);
            console.out.status(&waiting);
            sleep(left.min(POLL * 4));
        }
        Ok(())
    }

    /// Waits until every machine's outcome is known, the timeout expires, or too many machines have
    /// failed.
    fn wait_for<'a>(
        &self,
        publisher: &Publisher<'_>,
        batch: &[&'a Item<'a>],
        stage: &str,
        tally: &mut Tally<'a>,
        console: &Console,
    ) -> Result<()> {
        let began = Instant::now();
        let mut open = batch.to_vec();
        let mut was_lost = false;
        loop {
            console.out.flush();
            let waiting = format!("{stage}: waiting for {} of {}", open.len(), batch.len());
            console.out.status(&waiting);
            let is_over = began.elapsed() >= self.wait;
            match verdicts(publisher, &open) {
                Ok(verdicts) => {
                    was_lost = false;
                    let judged = std::mem::take(&mut open).into_iter().zip(verdicts);
                    for (item, verdict) in judged {
                        if verdict.is_final || is_over {
                            tally.add(item, &verdict, console);
                        } else {
                            open.push(item);
                        }
                    }
                }
                Err(error) if is_over => return Err(error),
                Err(error) if !std::mem::replace(&mut was_lost, true) => {
                    problem::warn(console, &error);
                }
                Err(_) => {}
            }
            if open.is_empty() || tally.failed > self.max_failed {
                return Ok(());
            }
            if !was_lost {
                tally.require_no_conflict()?;
            }
            sleep(if open.len() > FEW { POLL * 4 } else { POLL });
        }
    }
}

/// Reads the latest reports and returns a verdict for each machine in `items`.
fn verdicts(publisher: &Publisher<'_>, items: &[&Item<'_>]) -> Result<Vec<Verdict>> {
    let keys: Vec<String> = items.iter().map(|item| fleet::key(item.node)).collect();
    let wanted = if keys.len() > FEW { &[] } else { &*keys };
    let reports = publisher.buckets.reports(wanted)?;
    let reports = reports.ok_or_else(|| no_reports(publisher.bucket))?;
    let judge = |(item, key): (&&Item<'_>, &String)| {
        let report = reports.get(key).map(|it| (&*it.content, it.age));
        Verdict::of(&item.revision.borrow(), report, None)
    };
    Ok(items.iter().zip(&keys).map(judge).collect())
}

impl<'a> Tally<'a> {
    fn require_no_conflict(&self) -> Result<()> {
        self.guard.map_or(Ok(()), |guard| guard())
    }

    /// Removes and returns the machines that may no longer be up to date. If the reports cannot be
    /// read, that is all of them.
    fn take_doubtful(&mut self, publisher: &Publisher<'_>) -> Vec<&'a Item<'a>> {
        let is_known = publisher.buckets.update(&mut self.reports).is_ok();
        let is_current = |item: &&Item<'_>| {
            let report = self.reports.get(&fleet::key(item.node));
            is_known
                && Verdict::of(&item.revision.borrow(), report, None).standing == Standing::Current
        };
        let doubtful;
        (self.current, doubtful) = self.current.iter().copied().partition(is_current);
        doubtful
    }

    fn add(&mut self, item: &'a Item<'a>, verdict: &Verdict, console: &Console) {
        if verdict.standing == Standing::Current {
            self.current.push(item);
            return;
        }
        self.failed += 1;
        if verdict.standing == Standing::Undone && verdict.is_final {
            self.undone = self.undone.max(Some(item.version.get()));
        }
        if verdict.standing == Standing::Refused && is_too_old(&verdict.reason) {
            self.is_behind |= verdict.is_final;
            self.has_read_old |= !verdict.is_final;
        }
        let late = if verdict.is_final {
            ""
        } else {
            " when the wait timed out"
        };
        let text = format!(
            "{} {}{late}: {}",
            item.node,
            verdict.standing.name(),
            verdict.reason
        );
        console.user(Level::Error, &text, &[]);
    }

    /// Returns advice on how to continue a stopped roll-out.
    fn advice(&self) -> String {
        let retry = match self.undone {
            None if self.is_behind => {
                return "the bucket is older than a machine, as after a restored backup: resume \
                        with the highest --counter that a machine names"
                    .to_owned();
            }
            None if self.has_read_old => {
                return "a machine has not read the published bundle, as when its server has lost \
                        the cluster: check the servers, and run the same command again"
                    .to_owned();
            }
            None => return "run the same command again to resume".to_owned(),
            Some(0) => "run `ccm agent run --retry` on that machine and resume".to_owned(),
            Some(version) => format!("resume with --counter {}", version.saturating_add(1)),
        };
        format!(
            "an agent does not retry a revision that it has undone: change the manifest, or {retry}"
        )
    }
}
