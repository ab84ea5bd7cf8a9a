//! The user log and the diagnostic log. Each has a human-readable format for terminals and a format
//! for log files. The latter matches the reference implementation, since scripts parse it.
//!
//! - Standard output shows what happens: ` WARN  file#/etc/motd changed ensure=present …`. Text of
//!   several lines continues below the entry. A log file has `\n` in place of line ends.
//! - Standard error has warnings, and what `--info` and `--debug` add: `ccm: warning: …`, with the
//!   line of the manifest. A log file has logfmt with the time.
//!
//! A run can also print a report or JSON on standard output: see [`Format`].
//!
//! A fatal error is always printed in the human-readable format: see [`crate::console::problem`].

use std::cell::Cell;
use std::fmt::Write;
use std::rc::Rc;
use std::time::{Duration, Instant};

use ccm_core::agent::config::LogFormat;
use ccm_core::text::secret::hide_credentials;
use ccm_core::text::time::{Timestamp, duration};
use ccm_core::value::json;
use ccm_platform::remote::received;
use ccm_platform::{Linux, environment};

use super::activity::{self, Activity, Work};
use super::output::{Output, for_sender};
use super::private::Private;

/// How important an entry is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Level {
    Debug,
    Info,
    Warn,
    Error,
}

impl Level {
    /// Parses a level name such as `WARN`.
    pub(crate) fn named(name: &str) -> Option<Self> {
        let all = [Self::Debug, Self::Info, Self::Warn, Self::Error];
        all.into_iter().find(|level| level.name() == name)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Debug => "DEBUG",
            Self::Info => "INFO",
            Self::Warn => "WARN",
            Self::Error => "ERROR",
        }
    }

    /// The level's name in human-readable messages.
    fn word(self) -> &'static str {
        match self {
            Self::Debug => "debug",
            Self::Info => "info",
            Self::Warn => "warning",
            Self::Error => "error",
        }
    }

    /// The level's ANSI colour code: grey, green, yellow or red.
    fn colour(self) -> u8 {
        match self {
            Self::Debug => 90,
            Self::Info => 32,
            Self::Warn => 33,
            Self::Error => 31,
        }
    }
}

/// The lowest level that each log shows.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Verbosity {
    /// The minimum level logged to standard output.
    pub(crate) user: Level,
    /// The minimum level logged to standard error.
    pub(crate) diagnostic: Level,
}

impl Verbosity {
    /// The levels for `--debug` and `--info`.
    pub(crate) fn of(debug: bool, info: bool) -> Self {
        let level = match (debug, info) {
            (true, _) => Level::Debug,
            (false, true) => Level::Info,
            (false, false) => return Self::default(),
        };
        Self {
            user: level,
            diagnostic: level,
        }
    }
}

impl Default for Verbosity {
    fn default() -> Self {
        Self {
            user: Level::Info,
            diagnostic: Level::Warn,
        }
    }
}

/// How a run is shown on standard output.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Format {
    /// A human-readable report of what changed or failed.
    Report,
    /// A line for each resource, as in the reference.
    Log,
    /// A line of JSON for each event. All other text goes to standard error.
    Json,
}

impl argh::FromArgValue for Format {
    fn from_arg_value(text: &str) -> Result<Self, String> {
        match text {
            "report" => Ok(Self::Report),
            "log" => Ok(Self::Log),
            "json" => Ok(Self::Json),
            _ => Err("it must be report, log or json".into()),
        }
    }
}

/// Logs to standard output and standard error. All clones share the same streams.
#[derive(Clone)]
pub(crate) struct Console {
    pub(crate) out: Rc<Output>,
    pub(crate) verbosity: Verbosity,
    pub(crate) activity: Rc<Activity>,
    pub(crate) private: Rc<Private>,
    pub(crate) colours: bool,
    format: Cell<Format>,
    /// If set, all entries go to standard error in this format. The agent uses this mode.
    only_log: Option<LogFormat>,
}

/// The key-value pairs that follow the message of a log entry.
pub(crate) type Pairs<'a> = &'a [(&'a str, String)];

impl Console {
    pub(crate) fn new(verbosity: Verbosity) -> Self {
        let out = Rc::new(Output::new());
        let colours = match received::request() {
            Some(request) => request.terminal.has_colours,
            None => out.has_colours(),
        };
        Self {
            out,
            verbosity,
            activity: Rc::default(),
            private: Rc::default(),
            colours,
            format: Cell::new(Format::Log),
            only_log: None,
        }
    }

    /// Returns a console for the agent, which sends every entry at `level` or above to the
    /// diagnostic log.
    pub(crate) fn only_log(&self, level: Level, format: LogFormat) -> Self {
        Self {
            out: Rc::clone(&self.out),
            verbosity: Verbosity {
                user: level,
                diagnostic: level,
            },
            activity: Rc::clone(&self.activity),
            private: Rc::clone(&self.private),
            colours: false,
            format: Cell::new(Format::Log),
            only_log: Some(format),
        }
    }

    /// Sets the output format of a run. The default is the report on a terminal, and the log
    /// otherwise.
    pub(crate) fn choose(&self, format: Option<Format>) {
        let is_for_people = self.out.is_terminal() && self.only_log.is_none();
        let default = if is_for_people {
            Format::Report
        } else {
            Format::Log
        };
        self.format.set(format.unwrap_or(default));
    }

    pub(crate) fn format(&self) -> Format {
        self.format.get()
    }

    /// Writes report lines, wrapped to the terminal width. The first `painted` bytes are coloured.
    pub(crate) fn report(&self, text: &str, indent: usize, paint: (u8, usize)) {
        self.report_with_diff(text, indent, paint, "");
    }

    /// As [`Console::report`], followed by a diff. One write keeps the lines of other machines from
    /// coming between the two.
    pub(crate) fn report_with_diff(
        &self,
        text: &str,
        indent: usize,
        (colour, painted): (u8, usize),
        diff: &str,
    ) {
        let text = for_sender(text);
        let text = self.out.screen.wrap(&hide_credentials(&text), indent);
        let text = match text.split_at_checked(painted) {
            Some((start, rest)) if self.colours && painted > 0 => {
                format!("\x1b[{colour}m{start}\x1b[0m{rest}")
            }
            _ => text,
        };
        self.out.text(&(text + &self.diff_lines(diff)));
        self.out.flush();
    }

    /// Writes text that is not an entry of the log, such as the message of a manifest.
    pub(crate) fn remark(&self, text: &str) {
        match self.format() {
            Format::Report => self.report(text, 0, (0, 0)),
            Format::Log => self.out.text(text),
            Format::Json => self.out.message(text),
        }
    }

    /// Lets signals interrupt blocked writes, and enables the progress display for long waits.
    pub(crate) fn follow(&self, host: &Linux) {
        self.out.heed(host);
        activity::follow(self.clone(), host);
    }

    /// Runs a potentially slow preparation step, showing `step` as the current task.
    pub(crate) fn during<T>(&self, step: String, act: impl FnOnce() -> T) -> T {
        self.activity.begin(Work::Step(step));
        let result = act();
        self.activity.end();
        result
    }

    /// Returns a copy of this console whose user log shows only errors.
    #[must_use]
    pub(crate) fn with_errors_only(&self) -> Self {
        let mut quiet = self.clone();
        quiet.verbosity.user = Level::Error;
        quiet
    }

    /// Writes an entry to standard output.
    pub(crate) fn user(&self, level: Level, text: &str, pairs: Pairs<'_>) {
        if self.only_log.is_some() || self.format() == Format::Json {
            if level >= self.verbosity.user {
                self.log(level, text, pairs);
            }
            return;
        }
        if self.format() == Format::Report {
            let mut line = text.to_owned();
            for (name, value) in pairs {
                line.extend([" ", name, "=", value]);
            }
            return self.report(&line, 2, (0, 0));
        }
        let mut line = self.line(level, text);
        for (name, value) in pairs {
            line.pair(name, value);
        }
        line.write();
    }

    /// Writes one line of a command's output. If the line is a progress bar, only its final state
    /// is shown.
    pub(crate) fn output(&self, line: &str) {
        let line = line.trim_end_matches('\r');
        let line = &self.private.hide(line.rsplit('\r').next().unwrap_or(line));
        if self.format() != Format::Report {
            return self.user(Level::Info, line, &[]);
        }
        if let Some(name) = self.activity.introduce() {
            self.report(&format!("output of {name}:"), 2, (0, 0));
        }
        self.report(&format!("  | {line}"), 4, (0, 0));
    }

    /// Begins an entry for standard output.
    pub(crate) fn line(&self, level: Level, text: &str) -> Line<'_> {
        let mut line = String::with_capacity(128);
        if self.colours {
            // Writing to a String cannot fail.
            let _ = write!(line, " \x1b[{}m{:<5}\x1b[0m ", level.colour(), level.name());
        } else {
            line.push(' ');
            line.push_str(level.name());
            line.push_str(if level.name().len() < 5 { "  " } else { " " });
        }
        add_shown(&mut line, text, "\\n");
        Line {
            console: self,
            level,
            line,
            below: String::new(),
        }
    }

    /// Prints a unified diff, in colour on a terminal.
    pub(crate) fn diff(&self, text: &str) {
        match self.format() {
            Format::Json => self.out.error(&self.diff_lines(text)),
            Format::Report | Format::Log => self.out.text(&self.diff_lines(text)),
        }
    }

    fn diff_lines(&self, text: &str) -> String {
        let mut lines = String::with_capacity(text.len());
        let is_report = self.format() == Format::Report;
        let is_json = self.format() == Format::Json;
        for line in text.lines() {
            let colour = match line.as_bytes().first() {
                Some(b'-') => 31,
                Some(b'+') => 32,
                Some(b'@') => 36,
                _ => 0,
            };
            let is_coloured = self.colours && colour != 0 && !is_json;
            if is_coloured {
                // Writing to a String cannot fail.
                let _ = write!(lines, "\x1b[{colour}m");
            }
            if is_report && !line.is_ascii() {
                lines.push_str(&self.out.screen.plain(line));
            } else {
                escape(&mut lines, line, " ");
            }
            lines.push_str(if is_coloured { "\x1b[0m\n" } else { "\n" });
        }
        lines
    }

    /// Whether entries at `level` are written to standard error.
    pub(crate) fn shows(&self, level: Level) -> bool {
        level >= self.verbosity.diagnostic
    }

    /// Logs an entry to standard error if `level` is enabled. Adds the name of the running resource
    /// unless `pairs` has a `resource` key.
    pub(crate) fn diagnose(&self, level: Level, text: &str, pairs: Pairs<'_>) {
        if self.shows(level) {
            self.log(level, text, pairs);
        }
    }

    fn log(&self, level: Level, text: &str, pairs: Pairs<'_>) {
        let is_named = pairs.iter().any(|(name, _)| *name == "resource");
        let resource = self.activity.resource().filter(|_| !is_named);
        match self.only_log {
            None if self.out.is_read_by_people() => {
                let entry = sentence(level, resource.as_deref(), text, pairs);
                self.out.message(&entry);
            }
            None => self.out.error(&logfmt(level, resource, text, pairs)),
            Some(format) => {
                let entry = match format {
                    LogFormat::Json => json_line(level, resource, text, pairs),
                    LogFormat::Logfmt => logfmt(level, resource, text, pairs),
                };
                if environment::CCM_SYSLOG.value().is_some() && to_syslog(level, &entry) {
                    return;
                }
                // If nothing reads the log, the agent must keep running. After one timeout, stop
                // waiting for the reader on later lines.
                let patience = if self.out.has_given_up() {
                    Duration::ZERO
                } else {
                    READER
                };
                let deadline = Instant::now().checked_add(patience);
                self.out.until(deadline, || self.out.error(&entry));
            }
        }
    }

    /// Flushes all pending output. Returns `true` if no standard output was lost.
    pub(crate) fn finish(&self) -> bool {
        self.out.finish()
    }
}

/// A builder for a log entry on standard output.
pub(crate) struct Line<'a> {
    console: &'a Console,
    level: Level,
    line: String,
    /// Multi-line values, which a terminal shows below the entry.
    below: String,
}

impl Line<'_> {
    /// Whether the entry goes to a terminal.
    pub(crate) fn is_for_people(&self) -> bool {
        self.console.out.is_terminal()
    }

    /// Adds a blank and a fixed word.
    pub(crate) fn word(&mut self, word: &'static str) {
        self.line.push(' ');
        self.line.push_str(word);
    }

    /// Adds a name and its value.
    pub(crate) fn pair(&mut self, name: &str, value: &str) {
        let is_block = self.console.out.is_terminal() && value.contains('\n');
        let to = if is_block {
            &mut self.below
        } else {
            &mut self.line
        };
        to.push_str(if is_block { INDENT } else { " " });
        to.push_str(name);
        to.push('=');
        add_shown(to, value, if is_block { INDENT } else { "\\n" });
    }

    /// Writes the entry if its level is enabled. Debug and info entries may stay buffered; all
    /// others are flushed.
    pub(crate) fn write(mut self) {
        if self.level < self.console.verbosity.user {
            return;
        }
        self.line.push_str(&self.below);
        self.line.push('\n');
        self.console.out.text(&self.line);
        if self.level > Level::Info {
            self.console.out.flush();
        }
    }
}

/// The newline and indentation that start a continuation line of a log entry.
const INDENT: &str = "\n        ";

/// Formats a human-readable log entry for standard error.
fn sentence(level: Level, resource: Option<&str>, text: &str, pairs: Pairs<'_>) -> String {
    let text = text.trim_end();
    let first = text.lines().next().unwrap_or_default();
    let mut entry = format!("ccm: {}: ", level.word());
    let mut below = String::new();
    if let Some(resource) = resource {
        escape(&mut entry, resource, " ");
        entry.push_str(": ");
    }
    escape(&mut entry, first, "");
    escape(&mut below, &text[first.len()..], "\n");
    for (name, value) in pairs {
        let is_block = value.contains('\n');
        let to = if is_block { &mut below } else { &mut entry };
        to.push_str(if is_block { INDENT } else { " " });
        to.push_str(name);
        to.push('=');
        escape(to, value, INDENT);
    }
    entry + &below + "\n"
}

/// Colours the word `error:` or `warning:`, if a message starts with it or has it after `ccm: `.
pub(super) fn with_coloured_level(mut message: String) -> String {
    let start = message.len() - message.trim_start_matches("ccm: ").len();
    for level in [Level::Error, Level::Warn] {
        let word = format!("{}:", level.word());
        if message[start..].starts_with(&word) {
            let coloured = format!("\x1b[{}m{word}\x1b[0m", level.colour());
            message.replace_range(start..start + word.len(), &coloured);
        }
    }
    message
}

/// Formats a log entry for standard error as logfmt.
fn logfmt(level: Level, resource: Option<String>, text: &str, pairs: Pairs<'_>) -> String {
    let mut line = format!("time={} level={} msg={}", now(), level.name(), quoted(text));
    let resource = resource.map(|title| ("resource", title));
    for (name, value) in resource.iter().chain(pairs) {
        // Writing to a String cannot fail.
        let _ = write!(line, " {name}={}", quoted(value));
    }
    line + "\n"
}

/// Sends an entry to syslog, which adds its own timestamp. Returns whether it succeeded.
fn to_syslog(level: Level, entry: &str) -> bool {
    let severity = match level {
        Level::Debug => 7,
        Level::Info => 6,
        Level::Warn => 4,
        Level::Error => 3,
    };
    let timed = entry
        .strip_prefix("time=")
        .and_then(|it| it.split_once(' '));
    let line = timed.map_or(entry, |(_, rest)| rest);
    ccm_platform::syslog(severity, line.trim_end())
}

/// Formats a log entry for standard error as a JSON object.
fn json_line(level: Level, resource: Option<String>, text: &str, pairs: Pairs<'_>) -> String {
    let first = [
        ("time", now()),
        ("level", level.name().to_owned()),
        ("msg", text.to_owned()),
    ];
    let resource = resource.map(|title| ("resource", title));
    let mut line = String::new();
    for (name, value) in first.iter().chain(&resource).chain(pairs) {
        line.push(if line.is_empty() { '{' } else { ',' });
        json::quote(&mut line, name, false);
        line.push(':');
        json::quote(&mut line, value, false);
    }
    line + "}\n"
}

/// How long the agent waits for the reader of its log.
const READER: Duration = Duration::from_secs(1);

/// Returns the current UTC time in RFC 3339 format, with milliseconds.
fn now() -> String {
    let Timestamp { seconds, nanos } = ccm_platform::now();
    let text = Timestamp { seconds, nanos: 0 }.rfc3339();
    format!("{}.{:03}Z", text.trim_end_matches('Z'), nanos / 1_000_000)
}

/// Formats a duration as Go does, truncated to milliseconds.
pub(crate) fn shown(time: Duration) -> String {
    let nanos = i64::try_from(time.as_nanos()).unwrap_or(i64::MAX);
    duration::format(duration::truncate(nanos, 1_000_000))
}

/// Like [`escape`], but also hides credentials in URLs.
fn add_shown(line: &mut String, text: &str, line_end: &str) {
    // Fast path: most text has neither control characters nor credentials.
    let is_usual = |byte: &u8| matches!(byte, b' '..=b'~') && *byte != b':';
    if text.as_bytes().iter().all(is_usual) {
        line.push_str(text);
    } else {
        escape(line, &hide_credentials(text), line_end);
    }
}

/// Appends text with control characters escaped, so that they cannot affect a terminal. Each
/// newline is replaced by `line_end`.
pub(crate) fn escape(line: &mut String, text: &str, line_end: &str) {
    // Fast path: in UTF-8, every control character starts with one of these bytes.
    if !text
        .bytes()
        .any(|byte| byte < 0x20 || byte == 0x7f || byte == 0xc2)
    {
        return line.push_str(text);
    }
    for letter in text.chars() {
        match letter {
            '\n' => line.push_str(line_end),
            '\t' => line.push(letter),
            _ if letter.is_control() => line.extend(letter.escape_default()),
            _ => line.push(letter),
        }
    }
}

/// Formats a logfmt value, quoting it if it contains whitespace, quotes or equals signs.
fn quoted(value: &str) -> String {
    let plain = |letter: char| {
        !letter.is_whitespace() && !letter.is_control() && letter != '"' && letter != '='
    };
    if !value.is_empty() && value.chars().all(plain) {
        value.into()
    } else {
        format!("{value:?}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_with_blanks_are_quoted() {
        assert_eq!(quoted("a b"), "\"a b\"");
        assert_eq!(quoted("a/b"), "a/b");
        assert_eq!(quoted(""), "\"\"");
    }

    #[test]
    fn a_line_of_json_has_all_texts_quoted() {
        let pairs = [("n", "1\n".to_owned())];
        let line = json_line(Level::Info, None, "a \"b\"", &pairs);
        let (_, rest) = line.split_once("Z\",").unwrap();
        assert_eq!(
            rest,
            "\"level\":\"INFO\",\"msg\":\"a \\\"b\\\"\",\"n\":\"1\\n\"}\n"
        );
    }

    #[test]
    fn no_text_steers_the_terminal() {
        let mut line = String::new();
        escape(&mut line, "a\x1b[2J\nb", "\\n");
        escape(&mut line, " \u{85}é", "\\n");
        assert_eq!(line, "a\\u{1b}[2J\\nb \\u{85}é");
    }

    #[test]
    fn people_read_several_lines_and_log_files_one() {
        let pairs = [("errors", "one\ntwo".to_owned()), ("exit", "1".to_owned())];
        assert_eq!(
            sentence(Level::Warn, Some("exec#x"), "it failed", &pairs),
            "ccm: warning: exec#x: it failed exit=1\n        errors=one\n        two\n"
        );
        let line = logfmt(Level::Warn, None, "it failed", &pairs);
        assert!(
            line.ends_with(" level=WARN msg=\"it failed\" errors=\"one\\ntwo\" exit=1\n"),
            "{line}"
        );
    }
}
