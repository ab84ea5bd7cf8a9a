//! The status that a machine reports to its fleet: one JSON object in a key-value bucket.
//!
//! An agent writes it with [`Status::encode`] under [`key`], and `ccm mesh status` reads it with
//! [`Status::decode`]. A status has no time: its age comes from the server, because the clock of a
//! machine can be wrong. Readers ignore members that they do not know, so adding one needs no new
//! `FORMAT`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::engine::Summary;
use crate::text::secret::hide_credentials;
use crate::text::sha256;
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, Value};
use crate::{Error, Result};

/// What a machine reports after a run or a failed fetch.
///
/// If the agent has several manifests, the revisions refer to the one published in the matching
/// object bucket (see [`bucket`]), or else to the first one. The state is the worst across all
/// manifests.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Status {
    /// The outcome of the last attempt.
    pub state: State,
    /// The newest [`revision`] that the machine has fetched, even if it was refused.
    pub seen: Option<String>,
    /// The [`revision`] of the last run that was not undone, even if some of its resources failed.
    pub applied: Option<String>,
    /// Whether the last run is still on trial, and can be undone. Another report follows.
    pub trial: bool,
    /// Seconds between two scheduled reports; 0 if that is not known, as for a run from cron.
    pub interval: u64,
    /// The number of resources of the last run.
    pub resources: u64,
    /// The number of resources that the last run changed.
    pub changed: u64,
    /// The number of resources that failed.
    pub failed: u64,
    /// The number of resources that the last run skipped.
    pub skipped: u64,
    /// Why the state is not `Good`. The caller must redact the run's secrets.
    pub reason: String,
    /// The resources that failed, each with its error. The caller hides the secrets of the run.
    pub errors: Vec<String>,
    /// The version of the ccm that reports. Version 0.2.0 leaves it out.
    pub version: Option<String>,
}

/// A machine's state, as reported by the machine itself.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum State {
    /// The newest fetched revision has not been applied yet, except perhaps in a dry run.
    #[default]
    Waiting,
    /// The last run has succeeded.
    Good,
    /// The last run or fetch has failed.
    Failed,
    /// The newest fetched revision cannot be used. The previous revision stays in use.
    Refused,
    /// The newest fetched revision was applied and then undone.
    Undone,
    /// Someone has paused the agent.
    Paused,
}

/// The version of the format.
pub(crate) const FORMAT: u64 = 1;
/// The largest size of an encoded status in bytes.
pub(crate) const LARGEST: usize = 4096;
/// The length in bytes at which each string in a status is truncated.
const LONGEST_TEXT: usize = 400;
/// The largest number of errors in a status.
const MOST_ERRORS: usize = 10;

/// The revision of a manifest: the SHA-256 of the bytes on the server, in lower-case hexadecimal.
///
/// For a bundle or tarball, the archive itself is hashed. The agent's cache stores the same value
/// as a version's digest, and an object bucket stores it in base64 in each object's metadata.
#[must_use]
pub fn revision(content: &[u8]) -> String {
    sha256(content)
}

/// The key of a machine: its host name without the domain, in lower case. Characters that a key
/// cannot have become `_`.
#[must_use]
pub fn key(host_name: &str) -> String {
    let letter = |letter: char| match letter {
        'a'..='z' | 'A'..='Z' | '0'..='9' | '-' => letter.to_ascii_lowercase(),
        _ => '_',
    };
    let letters = host_name.chars().take_while(|letter| *letter != '.');
    letters.map(letter).collect()
}

/// Returns the name of the status bucket that belongs to the object bucket `manifests`.
#[must_use]
pub fn bucket(manifests: &str) -> String {
    format!("{manifests}_STATUS")
}

/// Converts `text` to a single line that is safe to print on a terminal. Removes colour codes,
/// replaces control and bidirectional characters with spaces, and truncates long text.
#[must_use]
pub fn printable(text: &str) -> String {
    let mut line = String::new();
    for letter in without_colours(text).trim().chars() {
        if line.len() >= LONGEST_TEXT {
            line.push('…');
            break;
        }
        let is_layout = matches!(
            letter,
            '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        );
        let is_unsafe = letter.is_control() || is_layout;
        line.push(if is_unsafe { ' ' } else { letter });
    }
    line
}

/// Removes terminal colour codes, such as `ESC[1;31m`, from `text`.
#[must_use]
pub fn without_colours(text: &str) -> String {
    const START: &str = "\u{1b}[";
    let mut parts = text.split(START);
    let mut plain = String::from(parts.next().unwrap_or_default());
    for part in parts {
        let rest = part.trim_start_matches(|letter| matches!(letter, '0'..='9' | ';' | ':'));
        // Also strip `ESC[K` (erase line), which gcc and grep emit after each colour code.
        match rest.strip_prefix(['m', 'K']) {
            Some(rest) => plain.push_str(rest),
            None => plain.extend([START, part]),
        }
    }
    plain
}

impl State {
    const ALL: [Self; 6] = [
        Self::Waiting,
        Self::Good,
        Self::Failed,
        Self::Refused,
        Self::Undone,
        Self::Paused,
    ];

    /// The word for the state in a report.
    #[must_use]
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Good => "good",
            Self::Failed => "failed",
            Self::Refused => "refused",
            Self::Undone => "undone",
            Self::Paused => "paused",
        }
    }
}

impl Status {
    /// Takes the counts from the summary of a run.
    pub fn count(&mut self, summary: &Summary) {
        self.resources = summary.total;
        self.changed = summary.changed;
        self.failed = summary.failed;
        self.skipped = summary.skipped;
    }

    /// The status as JSON of at most [`LARGEST`] bytes. Long texts are cut, the last errors are
    /// left out if there is no room, and credentials in addresses are hidden.
    #[must_use]
    pub fn encode(&self) -> String {
        let mut errors = self.errors.len().min(MOST_ERRORS);
        loop {
            let map = Value::Map(self.with_errors(errors));
            let text = json::to_string(&map, JsonStyle::COMPACT).unwrap_or_default();
            match errors.checked_sub(1) {
                Some(fewer) if text.len() > LARGEST => errors = fewer,
                _ => return text,
            }
        }
    }

    /// Returns the status as a map, with the same fields as its JSON encoding.
    #[must_use]
    pub fn to_map(&self) -> Map {
        self.with_errors(MOST_ERRORS)
    }

    fn with_errors(&self, count: usize) -> Map {
        let clean = |text: &String| Value::from(printable(&hide_credentials(text)));
        let mut map = Map::new();
        map.insert("state", self.state.name());
        map.insert("trial", self.trial);
        for (name, text) in [
            ("seen", &self.seen),
            ("applied", &self.applied),
            ("version", &self.version),
        ] {
            if let Some(text) = text {
                map.insert(name, clean(text));
            }
        }
        for (name, number) in [
            ("format", FORMAT),
            ("interval", self.interval),
            ("resources", self.resources),
            ("changed", self.changed),
            ("failed", self.failed),
            ("skipped", self.skipped),
        ] {
            map.insert(name, number);
        }
        map.insert("reason", clean(&self.reason));
        let errors = self.errors.iter().take(count).map(clean);
        map.insert("errors", Value::list(errors.collect()));
        map
    }

    /// Reads a status. Any machine can have written it, so all its texts are made [`printable`].
    /// Members that are missing or of another type get their default.
    ///
    /// # Errors
    /// If it is too large, is not a JSON object, or has an unknown format or state.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let fault = |problem: &str| Error::invalid(format!("the report {problem}"));
        if bytes.len() > LARGEST {
            return Err(fault("is larger than 4 KiB"));
        }
        let Ok(Value::Map(map)) = json::parse(&String::from_utf8_lossy(bytes)) else {
            return Err(fault("is not a JSON object"));
        };
        let text = |name| map.get(name).and_then(Value::as_text).map(printable);
        let number = |name| match map.get(name) {
            Some(Value::Int(number)) => number.as_u64().unwrap_or(0),
            _ => 0,
        };
        if number("format") > FORMAT {
            return Err(fault("is from a newer version of ccm"));
        }
        let word = text("state").unwrap_or_default();
        let state = State::ALL.into_iter().find(|state| state.name() == word);
        let errors = map.get("errors").and_then(Value::as_list);
        let errors = errors.unwrap_or_default().iter().take(MOST_ERRORS);
        Ok(Self {
            state: state.ok_or_else(|| fault(&format!("has the unknown state \"{word}\"")))?,
            seen: text("seen"),
            applied: text("applied"),
            trial: matches!(map.get("trial"), Some(Value::Bool(true))),
            interval: number("interval"),
            resources: number("resources"),
            changed: number("changed"),
            failed: number("failed"),
            skipped: number("skipped"),
            reason: text("reason").unwrap_or_default(),
            errors: errors.filter_map(Value::as_text).map(printable).collect(),
            version: text("version"),
        })
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    #[test]
    fn every_field_reaches_the_reader() {
        for state in State::ALL {
            let status = Status {
                state,
                seen: Some(revision(b"new")),
                applied: Some(revision(b"old")),
                trial: true,
                interval: 300,
                resources: 4,
                changed: 3,
                failed: 2,
                skipped: 1,
                reason: "a".into(),
                errors: vec!["b".into()],
                version: Some("1.2.3".into()),
            };
            assert_eq!(Status::decode(status.encode().as_bytes()).unwrap(), status);
        }
    }

    #[test]
    fn a_status_is_small_and_has_no_password() {
        let long = "\"".repeat(5000);
        let status = Status {
            seen: Some(long.clone()),
            applied: Some(long.clone()),
            version: Some("1.2.3".into()),
            reason: format!("https://me:hunter2@host/ {long}"),
            errors: vec![long; 100],
            ..Status::default()
        };
        let text = status.encode();
        assert!(text.len() <= LARGEST && !text.contains("hunter2"), "{text}");
        assert!(!Status::decode(text.as_bytes()).unwrap().errors.is_empty());
    }

    #[test]
    fn a_report_cannot_control_the_terminal() {
        let text =
            br#"{"state":"failed","reason":"a\u001b[2J\n\u009b\u202eb","failed":"x","new":1}"#;
        assert_eq!(Status::decode(text).unwrap().reason, "a [2J   b");
        let error = Status::decode(br#"{"state":"\u001b"}"#).unwrap_err();
        assert!(!format!("{error}").contains('\u{1b}'));
    }

    #[test]
    fn nothing_is_left_of_a_colour_code() {
        let text = "\u{1b}[01;31m\u{1b}[Kerror\u{1b}[m: [1m";
        assert_eq!(printable(text), "error: [1m");
    }

    #[test]
    fn other_values_are_not_reports() {
        for text in ["", "[]", "{}", r#"{"format":2,"state":"good"}"#] {
            assert!(Status::decode(text.as_bytes()).is_err(), "{text}");
        }
    }

    #[test]
    fn a_key_is_the_host_name_without_its_domain() {
        assert_eq!(key("GW-1.example.net"), "gw-1");
        assert_eq!(key("a *>"), "a___");
    }
}
