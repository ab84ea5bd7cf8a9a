//! Progress display for long-running tasks.
//!
//! On a terminal, a line below the log names the running resource and counts its seconds.
//! Elsewhere, one line in the log says after ten seconds that it is still running.

use std::cell::RefCell;
use std::fmt::Write;
use std::time::{Duration, Instant};

use ccm_core::resource::Planned;
use ccm_core::text::time::duration;
use ccm_platform::{Linux, Progress, environment};

use super::logger::{Console, Level, shown};

/// The stack of running tasks, outermost first: for example, an `apply` resource and then a
/// resource in its child manifest.
#[derive(Default)]
pub(crate) struct Activity(RefCell<Vec<Task>>);

struct Task {
    work: Work,
    began: Instant,
    /// Whether the log says already that the task is still running.
    is_reported: bool,
    /// Whether any command output has been shown for this task.
    has_output: bool,
}

/// The work that a task is doing.
#[derive(Clone)]
pub(crate) enum Work {
    Resource(Planned),
    /// A step before the first resource, such as `downloading http://…`.
    Step(String),
}

impl Work {
    fn name(&self) -> String {
        match self {
            Self::Resource(resource) => resource.title(),
            Self::Step(step) => step.clone(),
        }
    }
}

impl Activity {
    /// Pushes a new task and starts timing it.
    pub(crate) fn begin(&self, work: Work) {
        self.0.borrow_mut().push(Task {
            work,
            began: Instant::now(),
            is_reported: false,
            has_output: false,
        });
    }

    /// Pops the most recently started task.
    pub(crate) fn end(&self) {
        self.0.borrow_mut().pop();
    }

    /// The resource that is running.
    pub(crate) fn resource(&self) -> Option<String> {
        let tasks = self.0.borrow();
        tasks.iter().rev().find_map(|task| match &task.work {
            Work::Resource(resource) => Some(resource.title()),
            Work::Step(_) => None,
        })
    }

    /// Returns the running task's name as a heading for its output, but only on the first call for
    /// that task.
    pub(super) fn introduce(&self) -> Option<String> {
        let mut tasks = self.0.borrow_mut();
        let task = tasks.last_mut()?;
        (!std::mem::replace(&mut task.has_output, true)).then(|| task.work.name())
    }

    /// Returns the running task and its duration once it has run for `quiet`. Each task is returned
    /// only once.
    fn overdue(&self, quiet: Duration) -> Option<(Work, Duration)> {
        let mut tasks = self.0.borrow_mut();
        let task = tasks.last_mut()?;
        let time = task.began.elapsed();
        let is_due = time >= quiet && !std::mem::replace(&mut task.is_reported, true);
        is_due.then(|| (task.work.clone(), time))
    }

    /// The status line for a terminal, if the running task takes a second or more.
    fn status(&self, progress: Option<Progress>) -> Option<String> {
        let tasks = self.0.borrow();
        let task = tasks.last().filter(|task| task.began.elapsed() >= BRIEF)?;
        let mut line = task.work.name() + ": ";
        if let Some(progress) = progress {
            // Writing to a String cannot fail.
            let _ = write!(line, "{}, ", Amount(progress));
        }
        Some(line + &whole_seconds(task.began.elapsed()))
    }
}

/// Tasks shorter than this are not shown, so that the terminal does not flicker.
const BRIEF: Duration = Duration::from_secs(1);
/// How long a task may take before a log says that it is still running.
const QUIET: Duration = Duration::from_secs(10);

/// Formats progress as `1.5 MB of 12.0 MB`.
pub(crate) struct Amount(pub(crate) Progress);

impl std::fmt::Display for Amount {
    #[allow(clippy::cast_precision_loss, reason = "one digit is shown")]
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let megabytes = |bytes: u64| bytes as f64 / 1e6;
        write!(f, "{:.1} MB", megabytes(self.0.received))?;
        match self.0.size {
            Some(size) => write!(f, " of {:.1} MB", megabytes(size)),
            None => Ok(()),
        }
    }
}

fn whole_seconds(time: Duration) -> String {
    shown(Duration::from_secs(time.as_secs()))
}

/// Installs a callback that shows the running task whenever ccm is waiting.
pub(super) fn follow(console: Console, host: &Linux) {
    let quiet = quiet(&console);
    host.while_waiting(quiet.min(BRIEF), move |progress| {
        show(&console, quiet, progress);
    });
}

/// Returns the delay before a task is reported as still running: `CCM_NOTICE_AFTER`, or else
/// [`QUIET`].
pub(crate) fn quiet(console: &Console) -> Duration {
    console
        .time_in(environment::CCM_NOTICE_AFTER)
        .unwrap_or(QUIET)
}

impl Console {
    /// The time in an environment variable. Warns if its value is not a time.
    pub(crate) fn time_in(&self, variable: environment::Variable) -> Option<Duration> {
        let text = variable.value()?;
        let nanos = duration::parse(&text).ok();
        let time = nanos.and_then(|nanos| nanos.try_into().ok());
        if time.is_none() {
            let warning = format!(
                "{} is ignored: {text:?} is not a time such as 30s",
                variable.name
            );
            self.diagnose(Level::Warn, &warning, &[]);
        }
        time.map(Duration::from_nanos)
    }
}

fn show(console: &Console, quiet: Duration, progress: Option<Progress>) {
    if let Some(warning) = ccm_platform::entropy::warning() {
        console.diagnose(Level::Warn, warning, &[]);
    }
    if console.out.has_status_line() {
        if let Some(line) = console.activity.status(progress) {
            console.out.status(&line);
        }
        return;
    }
    let Some((work, time)) = console.activity.overdue(quiet) else {
        return;
    };
    let pairs = [("runtime", whole_seconds(time))];
    match work {
        Work::Resource(resource) => {
            let text = format!("{} still running", resource.title());
            console.user(Level::Info, &text, &pairs);
            console.out.flush();
        }
        // Log to standard error, since standard output may carry data.
        Work::Step(step) => console.diagnose(Level::Warn, &format!("still {step}"), &pairs),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Asks about tasks that began this many seconds ago. Starts again if a further second has
    /// passed before the answer.
    fn after<T>(seconds: u64, steps: &[&str], ask: impl Fn(&Activity) -> T) -> T {
        loop {
            let (activity, now) = (Activity::default(), Instant::now());
            for step in steps {
                activity.begin(Work::Step((*step).into()));
            }
            for task in activity.0.borrow_mut().iter_mut() {
                task.began -= Duration::from_secs(seconds);
            }
            let answer = ask(&activity);
            if now.elapsed() < Duration::from_secs(1) {
                return answer;
            }
        }
    }

    #[test]
    fn the_status_line_has_the_innermost_task_and_its_time() {
        assert_eq!(after(0, &["a"], |activity| activity.status(None)), None);
        let lines = after(75, &["a", "b"], |activity| {
            [(); 3].map(|()| {
                let line = activity.status(None);
                activity.end();
                line
            })
        });
        assert_eq!(
            lines.each_ref().map(Option::as_deref),
            [Some("b: 1m15s"), Some("a: 1m15s"), None]
        );
    }

    #[test]
    fn a_download_shows_how_much_has_arrived() {
        let progress = Progress {
            received: 1_500_000,
            size: Some(12_000_000),
        };
        assert_eq!(
            after(3, &["a"], |activity| activity.status(Some(progress))).unwrap(),
            "a: 1.5 MB of 12.0 MB, 3s"
        );
    }

    #[test]
    fn a_log_says_once_that_a_task_is_still_running() {
        let twice = |activity: &Activity| [(); 2].map(|()| activity.overdue(QUIET).is_some());
        assert_eq!(after(9, &["a"], twice), [false, false]);
        assert_eq!(after(10, &["a"], twice), [true, false]);
    }
}
