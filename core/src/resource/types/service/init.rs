//! Describes an init system: the commands that query and change a service, and how to interpret
//! their output.
//!
//! In command lines `<name>` stands for the service, `<verb>` for `start`, `stop`, `restart` or
//! `reload`, and `<script>` for the script of the service in [`SCRIPTS`].

use alloc::string::String;

use super::all::Overview;
use super::inits::Rules;
use super::unit::Unit;
use crate::host::{Host, Output};
use crate::resource::provider::ProviderInfo;

/// An init system.
#[derive(Debug)]
pub(crate) struct Init {
    /// The init system's name and required programs.
    pub info: ProviderInfo,
    /// The names of the programs that `/sbin/init` may resolve to with this init system.
    pub(super) first_programs: &'static [&'static str],
    /// Starts, stops or restarts a service.
    pub(super) act: &'static str,
    /// Whether each service has a script in [`SCRIPTS`].
    pub(super) has_scripts: bool,
    /// The query for whether a service is running.
    pub(super) runs: Question,
    /// Asks for the state of all services of a manifest at once.
    pub(super) all: Option<Overview>,
    /// Reads the log of a service that could not be started or stopped.
    pub(super) explain: Option<fn(&Unit, &dyn Host) -> String>,
    /// Pairs of a service and a command that checks its configuration. They are for services whose
    /// script succeeds even if the configuration cannot be loaded.
    pub(super) checks: &'static [(&'static str, &'static str)],
    /// How to find out whether a service starts at boot.
    pub(super) boots: Boots,
    /// Makes a service start at boot.
    pub(super) enable: &'static [&'static str],
    /// Prevents a service from starting at boot.
    pub(super) disable: &'static [&'static str],
    /// Masks or unmasks a service.
    pub(super) mask: Option<&'static str>,
    /// The behaviour that command lines cannot describe.
    pub(super) rules: &'static dyn Rules,
}

impl PartialEq for Init {
    fn eq(&self, other: &Self) -> bool {
        self.info.name == other.info.name
    }
}

/// How to find out whether a service starts at boot.
#[derive(Debug)]
pub(super) enum Boots {
    /// A command of the init system reports it.
    Asked(Question),
    /// There is a link `S50name` in one of these directories.
    Linked(&'static [&'static str]),
    /// The directory that runit watches has a link to the service, and the service has no file
    /// `down`.
    Watched,
}

/// A read-only command, and the meanings of its output. The first answer that matches is used.
#[derive(Debug)]
pub(super) struct Question {
    pub(super) line: &'static str,
    /// A parser for output that a [`Sign`] cannot match. It is tried before `answers`.
    pub(super) parse: Option<Parse>,
    /// The possible answers: how to recognise each one, its name in messages, and its meaning.
    pub(super) answers: &'static [(Sign, &'static str, Answer)],
}

/// Parses a query's standard output for the named service.
type Parse = fn(name: &str, text: &str) -> Option<Report>;

/// How an answer is recognised.
#[derive(Clone, Copy, Debug)]
pub(super) enum Sign {
    /// By the exit code.
    Code(i32),
    /// By the first word of standard output, which must be the name of the answer.
    Word,
    /// By a text in standard output or standard error.
    Holds(&'static str),
}

/// Whether a service runs, or whether it starts at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    Yes,
    No,
    /// The service ended unexpectedly, and the init system still counts it as started.
    Crashed,
    /// The service keeps exiting and being restarted.
    Failing,
    /// The service is a one-shot job that has completed. It needs neither a start nor a stop.
    Ended,
    /// The init system would not start the service, because one of its conditions is not met.
    Skipped,
    /// A state in between: reaching either `Yes` or `No` needs a command.
    Partly,
    /// The service is enabled, but its links no longer match its unit file or script.
    Outdated,
    /// The service is starting, stopping or reloading.
    Soon,
    /// The service is always enabled, and no command can change that.
    Always,
    /// Undetermined; never a reason to act.
    Unknown,
    /// The service exists, but is not supervised before it is enabled.
    Unwatched,
    /// The service does not exist.
    Missing,
}

/// What an init system reports about a service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Report {
    /// The name of the answer in messages.
    pub(super) word: &'static str,
    pub(super) answer: Answer,
}

impl Report {
    /// The report for a missing service that is not required to run.
    pub(super) const MISSING: Self = Self::new("not found", Answer::No);
    /// The answer for all services of a system that is not running.
    pub(super) const OFFLINE: Self = Self::new("not booted", Answer::Unknown);
    /// The report for a service whose process exited without being stopped.
    pub(super) const DEAD: Self = Self::new("dead", Answer::No);
    /// The report for an enabled script without a process, which may be a job or a dead daemon.
    pub(super) const UNPROVEN: Self = Self::new("no process", Answer::No);
    /// The answer for a service that has ended with an error.
    pub(super) const FAILED: Self = Self::new("failed", Answer::No);

    pub(super) const fn new(word: &'static str, answer: Answer) -> Self {
        Self { word, answer }
    }

    /// The report for whether a service is enabled by a symlink.
    pub(super) fn linked(is_linked: bool) -> Self {
        if is_linked {
            Self::new("linked", Answer::Yes)
        } else {
            Self::new("not linked", Answer::No)
        }
    }
}

impl Question {
    /// Interprets the output of the command. `None` if no answer matches.
    pub(super) fn answer(&self, name: &str, output: &Output) -> Option<Report> {
        let text = String::from_utf8_lossy(&output.stdout);
        let parsed = self.parse.and_then(|parse| parse(name, &text));
        parsed.or_else(|| self.find(|sign, word| sign.fits(word, output)))
    }

    /// The answer with this name.
    pub(super) fn named(&self, name: &str) -> Option<Report> {
        self.find(|_, word| word == name)
    }

    fn find(&self, is_it: impl Fn(Sign, &str) -> bool) -> Option<Report> {
        let mut answers = self.answers.iter();
        let found = answers.find(|(sign, word, _)| is_it(*sign, word));
        found.map(|&(_, word, answer)| Report { word, answer })
    }
}

impl Sign {
    /// Whether a command's output matches this sign. `word` is the name of the answer.
    fn fits(self, word: &str, output: &Output) -> bool {
        let begins = |line: &[u8], with: &str| {
            line.trim_ascii_start()
                .split(|letter| letter.is_ascii_whitespace() || *letter == b':')
                .next()
                == Some(with.as_bytes())
        };
        let holds = |stream: &[u8], text: &str| {
            stream
                .windows(text.len())
                .any(|part| part == text.as_bytes())
        };
        match self {
            Self::Code(code) => output.code == code,
            Self::Word => begins(&output.stdout, word),
            Self::Holds(text) => holds(&output.stdout, text) || holds(&output.stderr, text),
        }
    }
}

/// The directory with the scripts of services.
pub(super) const SCRIPTS: &str = "/etc/init.d";
