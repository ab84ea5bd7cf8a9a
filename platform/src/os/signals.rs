//! The one place where this program waits, and the signals that end every wait.
//!
//! INT, TERM and HUP are blocked and read from a descriptor. So nothing is interrupted halfway, no
//! signal handler is needed, and [`Signals::wait`] can watch them together with pipes, files and a
//! deadline. HUP counts as TERM: a lost terminal ends the run between two resources. Commands are
//! started with these signals unblocked (`process/start.rs`).

use std::cell::{Cell, OnceCell};
use std::os::fd::AsFd;
use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::host::Stop;
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};

use super::errno::fault;

/// The signals that have asked this process to stop.
#[derive(Default)]
pub struct Signals {
    /// The signalfd. `None` while the signals are not watched and have their usual effect.
    descriptor: Option<SignalFd>,
    first: Cell<Option<Stop>>,
    count: Cell<u32>,
    /// With `--root`, the number of signals received directly rather than forwarded by process 1.
    /// See `root::start`.
    from_outside: Cell<u32>,
    /// A periodic callback that lets this process show progress while it waits.
    ticker: OnceCell<Ticker>,
    /// How much of a download has arrived.
    progress: Cell<Option<Progress>>,
}

/// How much of a download has arrived.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Progress {
    /// Bytes that have arrived.
    pub received: u64,
    /// The size of the whole download, if the server has sent it.
    pub size: Option<u64>,
}

/// Calls a function at an interval.
struct Ticker {
    tick: Box<dyn Fn(Option<Progress>)>,
    interval: Duration,
    last: Cell<Instant>,
}

impl Ticker {
    /// The minimum time between wake-ups, so that a short interval cannot cause busy-waiting.
    const SHORTEST_SLEEP: Duration = Duration::from_millis(10);

    /// Calls the function if it is due. Returns the time of the next call.
    fn advance(&self, progress: Option<Progress>) -> Instant {
        let now = Instant::now();
        if now >= self.last.get() + self.interval {
            // Update the time first, since the callback may itself wait.
            self.last.set(now);
            (self.tick)(progress);
        }
        self.last.get() + self.interval.max(Self::SHORTEST_SLEEP)
    }
}

/// Why [`Signals::wait`] has returned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Woken {
    /// A descriptor is ready.
    Ready,
    /// The deadline has passed.
    TimedOut,
    /// This process was asked to stop.
    Stopped,
}

/// Signals that ask this process to stop.
pub(crate) const STOPPING: [Signal; 3] = [Signal::SIGINT, Signal::SIGTERM, Signal::SIGHUP];

/// The signals that this process blocks. They must be unblocked for commands. CHLD is read from a
/// descriptor while commands run. XFSZ is blocked so that an oversized write returns an error
/// instead of killing this process.
pub(crate) const BLOCKED: [Signal; 5] = [
    Signal::SIGINT,
    Signal::SIGTERM,
    Signal::SIGHUP,
    Signal::SIGCHLD,
    Signal::SIGXFSZ,
];

impl Signals {
    /// Blocks the signals and opens their descriptor. Signals that were ignored when this process
    /// started stay ignored, as `nohup` and the background jobs of a shell expect.
    pub(crate) fn watch() -> Result<Self> {
        let ignored = ignored_signals();
        let heeded = |signal: &Signal| {
            *signal == Signal::SIGCHLD || ignored & (1 << (*signal as u32 - 1)) == 0
        };
        let set = |signals: &[Signal]| signals.iter().copied().filter(heeded).collect::<SigSet>();
        let mask = set(&STOPPING);
        set(&BLOCKED)
            .thread_block()
            .map_err(|errno| fault("block", "signals", errno))?;
        let descriptor =
            SignalFd::with_flags(&mask, SfdFlags::SFD_NONBLOCK | SfdFlags::SFD_CLOEXEC)
                .map_err(|errno| fault("watch", "signals", errno))?;
        Ok(Self {
            descriptor: Some(descriptor),
            ..Self::default()
        })
    }

    /// Ignores HUP from now on, by leaving it blocked and no longer reading it.
    pub(crate) fn ignore_hangups(&self) {
        let mask: SigSet = [Signal::SIGINT, Signal::SIGTERM].into_iter().collect();
        if let Some(descriptor) = &self.descriptor {
            // This cannot fail for a valid descriptor.
            let _ = descriptor.set_mask(&mask);
        }
    }

    /// From now on calls a function at this interval during [`Signals::wait`].
    pub(crate) fn while_waiting(
        &self,
        interval: Duration,
        tick: impl Fn(Option<Progress>) + 'static,
    ) {
        // Only the first function is kept.
        let _ = self.ticker.set(Ticker {
            tick: Box::new(tick),
            interval,
            last: Cell::new(Instant::now()),
        });
    }

    /// Sets the progress that is passed to the callback of [`Signals::while_waiting`].
    pub(crate) fn set_progress(&self, progress: Option<Progress>) {
        self.progress.set(progress);
    }

    /// The first signal that asked this process to stop.
    pub(crate) fn stop(&self) -> Option<Stop> {
        self.collect();
        self.first.get()
    }

    /// How many signals have asked this process to stop. The second one means "at once".
    pub(crate) fn count(&self) -> u32 {
        self.collect();
        self.count.get().max(self.from_outside.get())
    }

    /// A check that other threads can make: whether a signal has arrived that [`Signals::stop`] has
    /// not seen yet.
    #[cfg(feature = "nats")]
    pub(crate) fn pending(&self) -> Option<impl Fn() -> bool + Send + Sync + 'static> {
        let descriptor = self.descriptor.as_ref()?.as_fd();
        let descriptor = descriptor.try_clone_to_owned().ok()?;
        Some(move || {
            let mut signals = [PollFd::new(descriptor.as_fd(), PollFlags::POLLIN)];
            poll(&mut signals, PollTimeout::ZERO).is_ok_and(|ready| ready > 0)
        })
    }

    /// Waits until one of the descriptors is ready, the deadline has passed, or more than
    /// `tolerated` signals have asked this process to stop. A ready descriptor takes priority over
    /// the other two.
    ///
    /// Every wait of this program happens here, so that none of them can outlast its deadline or
    /// ignore a signal.
    pub(crate) fn wait(
        &self,
        descriptors: &[PollFd<'_>],
        deadline: Option<Instant>,
        tolerated: u32,
    ) -> nix::Result<Woken> {
        self.poll(descriptors, deadline, tolerated, self.ticker.get())
    }

    /// As [`Signals::wait`], for a stream of output. The function of [`Signals::while_waiting`]
    /// writes output, so it is not called here: no write can start inside another one.
    pub(super) fn wait_for_reader(
        &self,
        stream: &[PollFd<'_>],
        deadline: Option<Instant>,
        tolerated: u32,
    ) -> nix::Result<Woken> {
        self.poll(stream, deadline, tolerated, None)
    }

    fn poll(
        &self,
        descriptors: &[PollFd<'_>],
        deadline: Option<Instant>,
        tolerated: u32,
        ticker: Option<&Ticker>,
    ) -> nix::Result<Woken> {
        let signals = self.descriptor.as_ref().map(AsFd::as_fd);
        let mut watched = descriptors.to_vec();
        watched.extend(signals.map(|signals| PollFd::new(signals, PollFlags::POLLIN)));
        loop {
            let tick = ticker.map(|ticker| ticker.advance(self.progress.get()));
            let stopped = self.count() > tolerated;
            let left = match [deadline, tick].into_iter().flatten().min() {
                _ if stopped => PollTimeout::ZERO,
                None => PollTimeout::NONE,
                Some(until) => timeout(until.saturating_duration_since(Instant::now())),
            };
            match poll(&mut watched, left) {
                Ok(_) | Err(Errno::EINTR) => {}
                Err(errno) => return Err(errno),
            }
            let ready = |descriptor: &PollFd<'_>| descriptor.any().unwrap_or(true);
            if watched[..descriptors.len()].iter().any(ready) {
                return Ok(Woken::Ready);
            }
            if stopped {
                return Ok(Woken::Stopped);
            }
            if deadline.is_some_and(|deadline| Instant::now() >= deadline) {
                return Ok(Woken::TimedOut);
            }
        }
    }

    fn collect(&self) {
        let Some(descriptor) = &self.descriptor else {
            return;
        };
        loop {
            match descriptor.read_signal() {
                Ok(Some(info))
                    if info.ssi_signo == Signal::SIGTERM as u32
                        && crate::supervisor::restart::is_expected(info.ssi_pid) => {}
                Ok(Some(info)) => {
                    let stop = if info.ssi_signo == Signal::SIGINT as u32 {
                        Stop::Interrupt
                    } else {
                        Stop::Terminate
                    };
                    self.first.set(self.first.get().or(Some(stop)));
                    let count = if info.ssi_pid == 0 && crate::root::is_entered() {
                        &self.from_outside
                    } else {
                        &self.count
                    };
                    count.set(count.get().saturating_add(1));
                }
                Err(Errno::EINTR) => {}
                Ok(None) | Err(_) => return,
            }
        }
    }
}

/// Converts a duration to a `poll` timeout, rounding up to avoid busy-waiting.
fn timeout(time: Duration) -> PollTimeout {
    let millis = time.as_nanos().div_ceil(1_000_000);
    PollTimeout::try_from(millis.min(i32::MAX as u128) as i32).unwrap_or(PollTimeout::MAX)
}

/// The mask of ignored signals of this process; 0 without /proc.
fn ignored_signals() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok())
        .unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::waiting::{FOREVER, in_time};
    use std::rc::Rc;

    fn after(millis: u64) -> Option<Instant> {
        Some(Instant::now() + Duration::from_millis(millis))
    }

    #[test]
    fn a_signal_ends_a_wait_and_is_remembered() {
        crate::support::signals::heed();
        let signals = Signals::watch().unwrap();
        assert_eq!(signals.stop(), None);
        nix::sys::signal::raise(Signal::SIGTERM).unwrap();
        assert_eq!(signals.wait(&[], after(5000), 0), Ok(Woken::Stopped));
        assert_eq!(signals.wait(&[], after(5000), 0), Ok(Woken::Stopped));
        assert_eq!(
            (signals.stop(), signals.count()),
            (Some(Stop::Terminate), 1)
        );
        assert_eq!(signals.wait(&[], after(1), 1), Ok(Woken::TimedOut));
        nix::sys::signal::raise(Signal::SIGINT).unwrap();
        assert_eq!(signals.wait(&[], after(5000), 1), Ok(Woken::Stopped));
        assert_eq!(
            (signals.stop(), signals.count()),
            (Some(Stop::Terminate), 2)
        );
    }

    #[test]
    fn a_descriptor_that_is_ready_needs_no_wait_even_after_a_signal() {
        crate::support::signals::heed();
        let signals = Signals::watch().unwrap();
        let (reader, writer) = std::io::pipe().unwrap();
        let readable = [PollFd::new(reader.as_fd(), PollFlags::POLLIN)];
        assert_eq!(signals.wait(&readable, after(1), 0), Ok(Woken::TimedOut));
        nix::sys::signal::raise(Signal::SIGTERM).unwrap();
        assert_eq!(signals.wait(&readable, after(5000), 0), Ok(Woken::Stopped));
        // Closing is not enough: the child of another test may hold a copy of the pipe.
        nix::unistd::write(&writer, b"x").unwrap();
        assert_eq!(signals.wait(&readable, after(5000), 0), Ok(Woken::Ready));
    }

    #[test]
    fn a_long_wait_calls_the_ticker_and_still_ends_at_its_deadline() {
        in_time(|| {
            let signals = Rc::new(Signals::default());
            let calls = Rc::new(Cell::new(0));
            let progress = Progress {
                received: 7,
                size: None,
            };
            signals.set_progress(Some(progress));
            let (reader, writer) = std::io::pipe().unwrap();
            let (count, inner, writer) = (calls.clone(), signals.clone(), Cell::new(Some(writer)));
            signals.while_waiting(FOREVER, move |seen| {
                assert_eq!(seen, Some(progress));
                count.set(count.get() + 1);
                // Wait inside the callback, as its output may have to.
                assert_eq!(inner.wait(&[], after(1), 0), Ok(Woken::TimedOut));
                drop(writer.take());
            });
            assert_eq!(signals.wait(&[], after(1), 0), Ok(Woken::TimedOut));
            assert_eq!(calls.get(), 0);

            // The call becomes due during a wait that only the callback can end.
            let last = &signals.ticker.get().unwrap().last;
            last.set(after(50).unwrap() - FOREVER);
            let closed = [PollFd::new(reader.as_fd(), PollFlags::POLLIN)];
            assert_eq!(signals.wait(&closed, None, 0), Ok(Woken::Ready));
            assert_eq!(calls.get(), 1);

            last.set(Instant::now() - FOREVER);
            let deadline = after(50);
            assert_eq!(signals.wait(&[], deadline, 0), Ok(Woken::TimedOut));
            assert!(Some(Instant::now()) >= deadline);
            assert_eq!(calls.get(), 2);
        });
    }

    #[test]
    fn a_wait_for_a_reader_does_not_call_the_ticker() {
        let signals = Signals::default();
        let calls = Rc::new(Cell::new(0));
        let count = calls.clone();
        signals.while_waiting(Duration::ZERO, move |_| count.set(count.get() + 1));
        assert_eq!(
            signals.wait_for_reader(&[], after(1), 0),
            Ok(Woken::TimedOut)
        );
        assert_eq!(calls.get(), 0);
        assert_eq!(signals.wait(&[], after(1), 0), Ok(Woken::TimedOut));
        assert_ne!(calls.get(), 0);
    }

    #[test]
    fn a_wait_is_rounded_up() {
        assert_eq!(timeout(Duration::from_micros(1)).as_millis(), Some(1));
        assert_eq!(timeout(Duration::ZERO).as_millis(), Some(0));
    }
}
