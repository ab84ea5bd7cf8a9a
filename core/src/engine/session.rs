//! The events of a run, or of several `ccm ensure` calls that share a directory.
//!
//! The directory has one JSON file for each event, `<event id>.event`. This program and the
//! reference read and write the same files. A file that cannot be read is left as it is and
//! reported. Since it may record a change, subscriptions then count as triggered.

use alloc::borrow::Cow;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::ending::Unfinished;
use super::event::{Event, Record};
use super::forecast::Forecast;
use super::id::EventId;
use super::key::Key;
use super::pending::Pending;
use super::summary::Summary;
use super::undo::Policy;
use super::undo::record::Recorder;
use super::{Run, wildcard};
use crate::error::{Error, Result};
use crate::host::{Attributes, Clock, Content, FileKind, Files};
use crate::resource::{Known, Planned, Ready, Reference};
use crate::span::Source;
use crate::text::secret::{Secrets, hide_credentials, hide_user_info};
use crate::value::json::{self, JsonStyle};
use crate::value::{NameMap, Text};

/// What later resources and the summary need to know of earlier events.
#[derive(Debug, Default)]
pub struct Session {
    /// The latest event of each resource, by name and by alias.
    latest: BTreeMap<Key, Past>,
    /// `type#name` of the resources that have changed or failed. A `*` can ignore all others.
    notable: NameMap<()>,
    /// Counts all events.
    summary: Summary,
    /// Counts the events of this process.
    own: Summary,
    last: EventId,
    /// Random bytes for the ids of this process.
    salt: Option<[u8; 16]>,
    /// The latest event that could not be read.
    unreadable: Option<EventId>,
    /// Where events are recorded; `None` for a session in memory.
    directory: Option<String>,
    /// When the session was started, by the monotonic clock.
    began: Duration,
    /// The refreshes that are due.
    pub(super) pending: Pending,
    /// What a dry run would have changed.
    pub(super) forecast: Forecast,
    /// What was read for all resources at once.
    pub(super) known: Rc<Known>,
    /// The resources that have left something for the end of the run.
    pub(super) unfinished: Vec<Unfinished>,
    /// The values of private data.
    pub(super) private: Secrets,
    /// Whether the user was told that health checks and registrations are left out.
    pub(super) has_left_out: bool,
    /// What the journal needs.
    pub(super) recorder: Recorder,
    /// Whether this session only looks for changes that cannot be undone.
    pub(super) is_rehearsal: bool,
}

/// The latest event under a name.
#[derive(Debug, Clone, Copy)]
struct Past {
    id: EventId,
    changed: bool,
    met: bool,
    /// Whether this is the name of the resource, not its alias.
    named: bool,
}

/// The largest event file that is read.
const RECORD: u64 = 16 << 20;

const PRIVATE: Attributes = Attributes {
    uid: None,
    gid: None,
    mode: Some(0o600),
};

impl Session {
    /// An empty session in memory.
    #[must_use]
    pub fn memory(clock: &dyn Clock) -> Self {
        let now = clock.now();
        let own = Summary {
            start: now,
            end: now,
            ..Summary::default()
        };
        Self {
            own,
            began: clock.monotonic(),
            ..Self::default()
        }
    }

    /// Keeps changes in a directory until all subscribers were refreshed.
    #[must_use]
    pub fn with_pending_refreshes(mut self, directory: &str) -> Self {
        self.pending = Pending::in_directory(directory);
        self
    }

    /// Describes each change to the journal of the host. A dry run says what cannot be undone.
    pub fn keep_journal(&mut self, policy: Policy) {
        self.recorder.policy = Some(policy);
    }

    pub(super) fn stops_at_failure(&self) -> bool {
        self.recorder.policy.is_some_and(|it| it != Policy::Record)
    }

    /// A session for a dry run before the real one. It knows the same events, stores none, and runs
    /// no health checks.
    #[must_use]
    pub fn rehearsal(&self) -> Self {
        let mut session = Self {
            unreadable: self.unreadable,
            last: self.last,
            notable: self.notable.clone(),
            pending: self.pending.unread_copy(),
            is_rehearsal: true,
            ..Self::default()
        };
        for (key, past) in &self.latest {
            session.latest.insert(key.clone(), *past);
        }
        session.recorder.policy = self.recorder.policy;
        session
    }

    /// The changes so far that cannot be undone, each with its reason.
    #[must_use]
    pub fn irreversible(&self) -> &[String] {
        &self.recorder.irreversible
    }

    /// Keeps the values of private data out of the errors of all further events.
    pub fn hide(&mut self, private: Secrets) {
        self.private = private;
    }

    /// Opens the session in a directory. Also returns an error for each event that cannot be read.
    ///
    /// # Errors
    /// When the directory does not exist.
    pub fn open(path: &str, files: &dyn Files) -> Result<(Self, Vec<Error>)> {
        match files.stat_target(path)? {
            Some(stat) if stat.kind == FileKind::Directory => {}
            _ => {
                return Err(Error::invalid(format!(
                    "session store {path} does not exist"
                )));
            }
        }
        let mut session = Self {
            directory: Some(path.into()),
            ..Self::default()
        };
        let mut warnings = Vec::new();
        // The names are sorted, and ids sort in the order of events.
        for name in files.list(path)? {
            let Some(id) = name.strip_suffix(".event").and_then(EventId::parse) else {
                continue;
            };
            match read(&format!("{path}/{name}"), files) {
                Ok(record) => {
                    session.remember(&record);
                }
                Err(error) => {
                    session.unreadable = Some(id);
                    session.last = session.last.max(id);
                    warnings.push(error.doing(format!("reading the record {path}/{name}")));
                }
            }
        }
        Ok((session, warnings))
    }

    /// Makes sure that events can be recorded, before anything is changed.
    ///
    /// # Errors
    /// When the directory of the session cannot be written.
    pub fn check_writable(&self, files: &mut dyn Files) -> Result<()> {
        let Some(directory) = &self.directory else {
            return Ok(());
        };
        let probe = format!("{directory}/.writable");
        files
            .write(&probe, Content::Bytes(&[0; 4096]), &PRIVATE)
            .and_then(|_| files.remove(&probe))
            .map_err(|error| error.doing(format!("session store {directory} cannot be written")))
    }

    /// Whether events are recorded in a directory.
    #[must_use]
    pub fn keeps_events(&self) -> bool {
        self.directory.is_some()
    }

    /// Makes the id of the next event.
    pub fn next_id(&mut self, clock: &dyn Clock) -> EventId {
        let salt = *self.salt.get_or_insert_with(|| clock.random());
        self.last = EventId::after(self.last, clock.now(), salt);
        self.last
    }

    /// Adds an event, and writes it if the session has a directory.
    ///
    /// # Errors
    /// When the event cannot be written. It is still counted, and [`Summary::exit_code`] reports
    /// the failure.
    pub fn record(&mut self, event: &Event, files: &mut dyn Files) -> Result<()> {
        let record = event.record();
        self.own.count(&record);
        self.own.unique += u64::from(self.remember(&record));
        self.forecast.add(event);
        self.write(event, files)
    }

    /// Turns an event that was recorded as a change into a failure.
    pub(super) fn record_late_failure(
        &mut self,
        event: &Event,
        files: &mut dyn Files,
    ) -> Result<()> {
        for summary in [&mut self.own, &mut self.summary] {
            summary.changed = summary.changed.saturating_sub(1);
            summary.failed += 1;
            summary.errors += 1;
        }
        for name in [&event.name].into_iter().chain(&event.alias) {
            let key = Key::new(Cow::Borrowed(event.kind.name), name.clone());
            if let Some(past) = self.latest.get_mut(&key) {
                past.met = false;
            }
        }
        self.write(event, files)
    }

    fn write(&mut self, event: &Event, files: &mut dyn Files) -> Result<()> {
        let Some(directory) = &self.directory else {
            return Ok(());
        };
        let path = format!("{directory}/{}.event", event.id);
        let written = json::to_string(event, JsonStyle::PRETTY)
            .and_then(|json| files.write(&path, Content::Bytes(json.as_bytes()), &PRIVATE));
        self.own.unsaved += u64::from(written.is_err());
        written.map(drop)
    }

    /// Adds a record, and returns whether it is the first one of its resource.
    fn remember(&mut self, record: &Record) -> bool {
        self.last = self.last.max(record.id);
        self.summary.count(record);
        if self.directory.is_some() {
            self.extend(record);
        }
        let past = |named| Past {
            id: record.id,
            changed: record.outcome.changed,
            met: record.is_met(),
            named,
        };
        let key = |name: &Text| Key::new(record.kind.clone(), name.clone());
        let known = self.latest.insert(key(&record.name), past(true));
        if let Some(alias) = &record.alias {
            // Another resource may have this alias as its name.
            let alias = key(alias);
            let named = self.latest.get(&alias).is_some_and(|known| known.named);
            self.latest.insert(alias, past(named));
        }
        if record.outcome.changed || !record.is_met() {
            for name in [&record.name].into_iter().chain(&record.alias) {
                let name = [&record.kind, "#", name].concat();
                self.notable.insert(name.into(), ());
            }
        }
        let first = !known.is_some_and(|known| known.named);
        self.summary.unique += u64::from(first);
        first
    }

    /// Extends the time of the session by an event. A session in a directory lasts as long as its
    /// events together.
    fn extend(&mut self, record: &Record) {
        if self.summary.total == 1 {
            self.summary.start = record.timestamp;
        }
        let nanos = i64::try_from(record.duration.as_nanos()).unwrap_or(i64::MAX);
        self.summary.end = self.summary.end.max(record.timestamp.plus(nanos));
        self.summary.duration = self.summary.duration.saturating_add(record.duration);
    }

    fn past(&self, reference: &Reference) -> Option<&Past> {
        let find = |shown: Cow<'_, str>| match shown {
            Cow::Borrowed(_) => self.latest.get(&reference.into()),
            Cow::Owned(shown) => self.latest.get(&(&Reference::parse(shown)?).into()),
        };
        // Events have names without user info. Those that were saved have no tokens either.
        find(hide_user_info(reference.as_str()))
            .or_else(|| find(hide_credentials(reference.as_str())))
    }

    /// Whether the resource of a reference has an event.
    #[must_use]
    pub fn knows(&self, reference: &Reference) -> bool {
        self.past(reference).is_some()
    }

    fn is_wildcard(&self, reference: &Reference) -> bool {
        wildcard::is_in(reference.as_str()) && !self.knows(reference)
    }

    /// Replaces each reference with `*` by the earlier resources that match and can have an effect:
    /// they have changed or failed, or a refresh is due for them.
    pub(super) fn named<'a>(&self, references: &'a [Reference]) -> Cow<'a, [Reference]> {
        if !references.iter().any(|it| self.is_wildcard(it)) {
            return references.into();
        }
        let mut named = Vec::new();
        for reference in references {
            if !self.is_wildcard(reference) {
                named.push(reference.clone());
                continue;
            }
            let pattern = reference.as_str();
            let due = self.pending.left_matching(pattern);
            let due = due.filter(|name| self.notable.get(name).is_none());
            let names = wildcard::matching(&self.notable, pattern).chain(due);
            let found = names.filter_map(|name| Reference::parse(name.clone()));
            named.extend(found.filter(|found| self.knows(found)));
        }
        named.into()
    }

    /// Whether an event that cannot be read may be a change that a `*` matches.
    pub(super) fn may_hide_change(&self, references: &[Reference]) -> bool {
        self.unreadable.is_some() && references.iter().any(|it| self.is_wildcard(it))
    }

    /// Tells the refreshes that are due what a subscriber with `*` follows, now that its turn has
    /// come.
    pub(super) fn follow_wildcards(&mut self, resource: &Planned, run: &Run) {
        if run.mode.changes() && Pending::has_wildcard(&resource.common) {
            let named = self.named(&resource.common.subscribe);
            self.pending.follow(resource, &named);
        }
    }

    /// Whether a `require` is met: the resource ran and did not fail.
    ///
    /// # Errors
    /// When the resource has no event.
    pub fn is_met(&self, reference: &Reference) -> Result<bool> {
        self.past(reference)
            .map(|past| past.met)
            .ok_or_else(|| no_events(reference))
    }

    /// Whether a `subscribe` is triggered: the latest event of the resource is a change.
    ///
    /// # Errors
    /// When the resource has no event, and no unreadable event can be one of it.
    pub fn has_changed(&self, reference: &Reference) -> Result<bool> {
        let past = self.past(reference);
        match (past, self.unreadable) {
            (Some(past), Some(unreadable)) if unreadable > past.id => Ok(true),
            (Some(past), _) => Ok(past.changed),
            (None, Some(_)) => Ok(true),
            (None, None) => Err(no_events(reference)),
        }
    }

    /// The resources of these references that have changed. Each is named once, also if a `*`
    /// matches its name and its alias.
    pub(super) fn changed(&self, references: &[Reference]) -> Vec<String> {
        let (mut events, mut names) = (NameMap::default(), Vec::new());
        for reference in &*self.named(references) {
            if let Some(past) = self.past(reference).filter(|past| past.changed)
                && events.insert(format!("{}", past.id).into(), ()).is_none()
            {
                names.push(hide_credentials(reference.as_str()).into_owned());
            }
        }
        names
    }

    /// Remembers that a subscriber was refreshed, or did not need it.
    ///
    /// # Errors
    /// When the refreshes that are due cannot be written.
    pub(super) fn done(&mut self, resource: &Ready, files: &mut dyn Files) -> Result<()> {
        let (latest, named) = (&self.latest, self.named(&resource.common.subscribe));
        let met = |name: &str| met(latest, name);
        self.pending.done(resource, &named, &met, files)
    }

    /// Writes down the refreshes that are due at the end of a run.
    ///
    /// # Errors
    /// When that is not possible.
    pub(super) fn end(&mut self, is_complete: bool, files: &mut dyn Files) -> Result<()> {
        let latest = &self.latest;
        let met = |name: &str| met(latest, name);
        self.pending.save(is_complete, &met, files)
    }

    /// The summary of all events of the session.
    #[must_use]
    pub fn summary(&self) -> &Summary {
        &self.summary
    }

    /// Ends the session, and returns the summary of the events of this process.
    #[must_use]
    pub fn finish(mut self, clock: &dyn Clock) -> Summary {
        self.own.end = clock.now();
        self.own.duration = clock.monotonic().saturating_sub(self.began);
        self.own
    }
}

/// Whether a resource succeeded; `None` if it has no event.
fn met(latest: &BTreeMap<Key, Past>, name: &str) -> Option<bool> {
    let reference = Reference::parse(name)?;
    latest.get(&(&reference).into()).map(|past| past.met)
}

#[cold]
fn no_events(reference: &Reference) -> Error {
    Error::invalid(format!("no events found for {reference}"))
}

fn read(path: &str, files: &dyn Files) -> Result<Record> {
    let bytes = files.read(path, RECORD)?;
    let text = core::str::from_utf8(&bytes).map_err(|_| Error::invalid("it is not UTF-8"))?;
    Record::read(&json::read(&Source::new(path, text))?)
}
