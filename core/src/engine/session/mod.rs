//! The events of a run, or of several `ccm ensure` calls that share a directory.
//!
//! The directory has one JSON file for each event, `<event id>.event`. This program and the
//! reference read and write the same files. A file that cannot be read is left as it is and
//! reported. Since it may record a change, subscriptions then count as triggered.

mod edits;
mod follow;
mod late;
mod saved;
mod scope;
mod unmade;
mod unselected;
mod unwritten;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, RefCell};
use core::time::Duration;

use super::announce::ReadAhead;
use super::editable::Editable;
use super::ending::{Reported, Unfinished};
use super::event::{Event, Properties, Record};
use super::history::History;
use super::id::EventId;
use super::limit::Limit;
use super::parameters::Caller;
use super::pending::Pending;
use super::precheck::Unchanged;
use super::predicted::PredictedState;
use super::reboot::{self, Reboots};
use super::references::Unresolved;
use super::retire::Retiring;
use super::second_turn::Turn;
use super::select::Selection;
use super::summary::Summary;
use super::undo::Policy;
use super::undo::record::Recorder;
use crate::error::{Error, Result};
use crate::host::{Attributes, Clock, Content, FileKind, Files};
use crate::parts::ForRetire;
use crate::resource::undo::Stored;
use crate::resource::{self, Identity, Reference, RunCache, contents};
use crate::span::Source;
use crate::text::secret::Secrets;
use crate::value::json;
use crate::value::{NameMap, NameSet, Value};

pub(super) use edits::{find_later_subscribers, warn_of_missed_edits};
pub(super) use follow::Refresh;
pub(super) use saved::SavedNames;
pub(super) use scope::{Closed, Names};
pub(super) use unmade::{Unmade, note_unmade};
pub(super) use unwritten::note_unwritten;

/// The state accumulated from earlier events, used by later resources and the summary.
#[derive(Debug, Default)]
pub struct Session {
    /// The earlier results that `require` and `subscribe` are resolved against.
    history: History,
    /// The history of each child manifest that is running, the outermost first.
    scopes: Vec<scope::Scope>,
    /// How many child manifests have begun.
    children: usize,
    /// The resources of a batch that have succeeded, and have no event yet.
    held: Names,
    /// The counters for all events of the session, including those saved by earlier processes.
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
    pub(super) reboots: Reboots,
    /// `None` if the caller cannot reboot.
    pub(super) reboot_options: Option<reboot::Options>,
    /// Set while a run with `retire`, or that of a mesh, goes on.
    pub(super) retiring: ForRetire<Box<Retiring>>,
    /// See [`Session::set_own_facts`].
    pub(super) own_facts: ForRetire<NameSet>,
    /// See [`Session::set_mesh_origin`].
    pub(super) mesh_origin: ForRetire<String>,
    late: late::LateChanges,
    /// The resources and roles of the current manifest that may need a second turn.
    pub(super) turns: Vec<Turn>,
    /// Whether any subscriber has already run, in any manifest.
    pub(super) has_subscriber: bool,
    edits: edits::Edits,
    exceptions: edits::Exceptions,
    /// The titles of the resources whose files could not be written, by their events.
    unwritten: BTreeMap<EventId, String>,
    /// The paths without symlinks that their commands have not created.
    unmade: NameMap<Unmade>,
    /// The paths that the resources so far may edit.
    pub(super) editable: Editable,
    /// The changes that a dry run would have made so far.
    pub(super) predicted: PredictedState,
    /// The cache of state that was read for all resources at once.
    pub(super) cache: Rc<RunCache>,
    /// See [`Session::show_private`].
    pub(super) shows_private: bool,
    /// The resources that have deferred an action to the end of the run.
    pub(super) unfinished: Vec<Unfinished>,
    pub(super) watched: super::ineffective::Watched,
    /// The latest resource that can reload OpenWrt's network.
    pub(super) reloader: Option<Reported>,
    /// The values of private data.
    pub(super) private: Secrets,
    /// Whether the user was told that health checks and registrations are left out.
    pub(super) has_left_out: bool,
    /// The warnings about manifests that were shown.
    pub(super) warned: NameSet,
    /// The `apply` resources that enclose the current resource, the outermost first.
    pub(super) callers: Vec<Caller>,
    /// The index of the current resource in its manifest.
    pub(super) index: usize,
    /// Whether other resources follow the current one, in its manifest or in a caller.
    pub(super) has_later: bool,
    pub(super) read_ahead: ReadAhead,
    pub(super) limit: Limit,
    /// Set while the results of the check before the run are still valid.
    pub(super) unchanged: Cell<Option<Unchanged>>,
    pub(super) selection: Selection,
    pub(super) unresolved: RefCell<Unresolved>,
    /// The state for writing the journal.
    pub(super) recorder: Recorder,
    /// Whether this session only looks for changes that cannot be undone.
    pub(super) is_rehearsal: bool,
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

    /// Stores each change in `directory` until all its subscribers have been refreshed.
    #[must_use]
    pub fn with_pending_refreshes(mut self, directory: &str) -> Self {
        self.pending.keep_in(directory);
        self
    }

    /// Sets a fallback `directory` in RAM, which holds the pending refreshes while the directory of
    /// [`Session::with_pending_refreshes`] is read-only.
    #[must_use]
    pub fn with_spare_directory(mut self, directory: &str) -> Self {
        self.pending.keep_spare_in(directory);
        self
    }

    /// Lets diffs show the content of files that not all users may read. Diffs are never stored.
    pub fn show_private(&mut self) {
        self.shows_private = true;
    }

    /// Enables recording each change in the host's journal. A dry run instead reports which changes
    /// cannot be undone.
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
        // Its guards may change the files of the site.
        self.unchanged.set(None);
        let mut session = Self {
            unreadable: self.unreadable,
            last: self.last,
            history: self.history.clone(),
            unwritten: self.unwritten.clone(),
            pending: self.pending.unread_copy(),
            selection: self.selection.unread_copy(),
            predicted: PredictedState::for_rehearsal(),
            own_facts: self.own_facts.clone(),
            mesh_origin: self.mesh_origin.clone(),
            is_rehearsal: true,
            ..Self::default()
        };
        session.recorder.policy = self.recorder.policy;
        session
    }

    /// The changes so far that cannot be undone, each with its reason.
    #[must_use]
    pub fn irreversible(&self) -> &[String] {
        &self.recorder.irreversible
    }

    /// Opens the session in a directory. Also returns an error for each event that cannot be read.
    /// Without `reads_events`, it only adds events after the earlier ones, which is enough for
    /// resources that name no others.
    ///
    /// # Errors
    /// When the directory does not exist.
    pub fn open(path: &str, reads_events: bool, files: &dyn Files) -> Result<(Self, Vec<Error>)> {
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
        // This reads the events in chronological order, since `list` sorts the file names, which
        // are event ids.
        for name in files.list(path)? {
            let Some(id) = name.strip_suffix(".event").and_then(EventId::parse) else {
                continue;
            };
            if !reads_events {
                session.last = session.last.max(id);
                continue;
            }
            match read(&format!("{path}/{name}"), files) {
                Ok((record, event)) => session.remember_saved(&record, &event, files),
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
            .write(&probe, Content::Bytes(&alloc::vec![0; 4096]), &PRIVATE)
            .and_then(|_| files.remove(&probe))
            .map_err(|error| error.doing(format!("session store {directory} cannot be written")))
    }

    /// Whether events are recorded in a directory.
    #[must_use]
    pub(crate) fn keeps_events(&self) -> bool {
        self.directory.is_some()
    }

    /// Makes the id of the next event.
    pub(crate) fn next_id(&mut self, clock: &dyn Clock) -> EventId {
        let salt = *self.salt.get_or_insert_with(|| clock.random());
        self.last = EventId::after(self.last, clock.now(), salt);
        self.last
    }

    /// Adds an event, and writes it if the session has a directory.
    ///
    /// # Errors
    /// When the event cannot be written. It is still counted, and [`Summary::exit_code`] reports
    /// the failure.
    pub(crate) fn record(&mut self, event: &Event, files: &mut dyn Files) -> Result<()> {
        let record = event.record();
        self.own.count(&record);
        if let Some(Properties::Resolved(resource)) = &event.properties
            && !resource.common.subscribe.is_empty()
            && !event.health_only
        {
            let followed = resource.common.subscribe.iter().map(Reference::as_str);
            self.add_steps(&record, identity(event), event.noop, followed);
        }
        self.own.unique += u64::from(self.remember(&record, event.noop, &|| identity(event)));
        if let Some(differ) = contents_differ(event) {
            self.remember_contents(&record, differ, event.noop);
        }
        self.write(event, files)
    }

    /// Notes that the next late failure is that of a change without effect.
    pub(super) fn count_ineffective(&mut self) {
        self.own.ineffective += 1;
        self.summary.ineffective += 1;
    }

    /// Turns an event that was recorded as a success into a failure.
    pub(super) fn record_late_failure(
        &mut self,
        event: &Event,
        has_changed: bool,
        files: &mut dyn Files,
    ) -> Result<()> {
        for summary in [&mut self.own, &mut self.summary] {
            summary.changed = summary.changed.saturating_sub(has_changed.into());
            summary.stable = summary.stable.saturating_sub((!has_changed).into());
            summary.failed += 1;
            summary.errors += 1;
        }
        self.history
            .add_late_failure(&event.record(), identity(event));
        self.write(event, files)
    }

    fn write(&mut self, event: &Event, files: &mut dyn Files) -> Result<()> {
        let Some(directory) = &self.directory else {
            return Ok(());
        };
        let path = format!("{directory}/{}.event", event.id);
        let written = saved::to_json(event, &self.private)
            .and_then(|json| files.write(&path, Content::Bytes(json.as_bytes()), &PRIVATE));
        self.own.unsaved += u64::from(written.is_err());
        written.map(drop)
    }

    /// Adds an event that an earlier ccm invocation saved in the session directory.
    fn remember_saved(&mut self, record: &Record, event: &Value, files: &dyn Files) {
        let identity = Identity::of_event(event);
        let event = Stored::new(event);
        let is_dry = event.flag("noop") == Some(true);
        self.remember(record, is_dry, &|| identity);
        if let Some(differ) = contents::differ_in_event(event) {
            self.remember_contents(record, differ, is_dry);
        }
        self.note_saved_edits(record, event, is_dry);
        if resource::unwritten::is_in_event(event, files) {
            let title = format!("{}#{}", record.kind, record.name);
            self.unwritten.insert(record.id, title);
        }
        let properties = event.get("properties").map(Stored::new);
        if let (Some(properties), None) = (properties, event.flag("health_check_only")) {
            let followed = properties.list("subscribe").iter();
            self.add_steps(
                record,
                identity,
                is_dry,
                followed.filter_map(Value::as_text),
            );
        }
    }

    /// Adds a record, and returns whether it is the first one of its resource.
    fn remember(&mut self, record: &Record, is_dry: bool, identity: &dyn Fn() -> Identity) -> bool {
        self.last = self.last.max(record.id);
        self.summary.count(record);
        if self.directory.is_some() {
            self.extend(record);
        }
        // Compute the identity at most once, since it hashes all properties.
        let cache = OnceCell::new();
        let invocation = self.invocation();
        let identity = &|| cache.get_or_init(identity).within(invocation);
        self.add_to_scopes(record, is_dry, identity);
        let first = self.history.add(record, is_dry, identity);
        self.summary.unique += u64::from(first);
        first
    }

    /// Updates the session's start, end and duration for an event. The duration of a stored session
    /// is the sum of its events' durations.
    fn extend(&mut self, record: &Record) {
        if self.summary.total == 1 {
            self.summary.start = record.timestamp;
        }
        let nanos = i64::try_from(record.duration.as_nanos()).unwrap_or(i64::MAX);
        self.summary.end = self.summary.end.max(record.timestamp.plus(nanos));
        self.summary.duration = self.summary.duration.saturating_add(record.duration);
    }

    /// Begins the run of the outermost manifest.
    pub(super) fn begin_run(&mut self) {
        self.history.begin_run(self.last);
        self.pending = self.pending.unread_copy();
        self.reboots = Reboots::default();
        (self.read_ahead, self.limit, self.warned) = Default::default();
        (self.late, self.turns, self.watched, self.reloader) = Default::default();
        (self.unmade, self.editable, self.has_subscriber) = Default::default();
        // The saved events of a session belong to the same script as this run.
        if self.own.total > 0 {
            (self.edits, self.exceptions) = Default::default();
        }
        self.cache
            .set_trial(self.recorder.is_trial(), self.recorder.is_reversible_only());
        // `get_mut` succeeds here, since `cache` is only shared while a resource is running.
        if let Some(cache) = Rc::get_mut(&mut self.cache) {
            cache.run = Default::default();
        }
    }

    /// The name of the latest resource of this type that has changed, or would have in a dry run.
    #[must_use]
    pub fn changed_name(&self, kind: &str) -> Option<&str> {
        let changes = self.history.notable.iter().filter_map(|id| {
            let name = id.strip_prefix(kind)?.strip_prefix('#')?;
            let past = self.history.named(id).filter(|past| past.is_name)?;
            Some((past.change_since(None)?, name))
        });
        changes.max().map(|(_, name)| name)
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

fn identity(event: &Event) -> Identity {
    match &event.properties {
        Some(Properties::Resolved(resource)) => Identity::of(resource),
        Some(Properties::Written(_)) | None => Identity::default(),
    }
}

/// See [`contents::differ`]. `None` if the resource neither copies nor purges a directory.
fn contents_differ(event: &Event) -> Option<bool> {
    let common = match event.properties.as_ref()? {
        Properties::Resolved(resource) => &resource.common,
        Properties::Written(resource) => &resource.common,
    };
    contents::name(event.kind, common)?;
    // A dry run lists no differences for a source that is yet to be created.
    if event.deltas.0.is_empty() {
        return Some(event.outcome.changed);
    }
    Some(contents::differ(&event.deltas))
}

fn read(path: &str, files: &dyn Files) -> Result<(Record, Value)> {
    let bytes = files.read(path, RECORD)?;
    let text = core::str::from_utf8(&bytes).map_err(|_| Error::invalid("it is not UTF-8"))?;
    let event = json::read(&Source::new(path, text))?;
    Ok((Record::read(&event)?, event))
}
