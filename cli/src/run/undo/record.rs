//! Reads and writes a journal's metadata: its header, and the entries that an undo appends.

use std::time::Duration;

use ccm_core::Result;
use ccm_core::engine::retire;
use ccm_core::engine::undo::{Changes, Policy, Reason, Stored, texts};
use ccm_core::text::secret::{Secrets, hide_credentials};
use ccm_core::text::time::Timestamp;
use ccm_core::value::{Map, Value};
use ccm_platform::Linux;
use ccm_platform::journal::{Checked, Contents, Run, State, boot_script};
use ccm_platform::login::Login;
use ccm_platform::remote::received;
use ccm_platform::supervisor;
use ccm_platform::writable::remount;

use super::RollbackOptions;

/// A run's journal, loaded into memory.
pub(crate) struct Record {
    pub(crate) run: Run,
    pub(crate) contents: Contents,
    pub(crate) changes: Changes,
    /// Whether this undo added the files changed by an interrupted command to the journal. Some of
    /// those changes may have come from other programs.
    pub(super) is_completed: bool,
}

/// The journal key that marks an interrupted run whose changes were kept.
pub(super) const ABORTED: &str = "aborted";
/// The journal key that marks the start of each undo attempt.
pub(super) const ATTEMPT: &str = "attempt";
/// The journal key that marks an automatic undo as already reported by `ccm undo`.
const REPORTED: &str = "reported";
/// The journal key that allows a trial's undo to reboot the machine.
const MAY_REBOOT: &str = "reboot_if_needed";
/// The journal key that marks an undo that ended with a reboot.
const REBOOT: &str = "reboot";
/// The journal key that records whether the run was still open when it was marked for undo.
const OPEN: &str = "open";
/// The journal key with which the boot hook records a reboot. The boot id is not enough, since a
/// container may share its host's id.
const BOOTED: &str = "booted";
/// The journal key for the kernel's host name before a trial.
pub(crate) const HOST_NAME: &str = "host_name";
/// The journal key for the `--remount` paths.
const REMOUNT: &str = "remount";
const WARNINGS: &str = "warnings";

/// The first entry of a journal.
pub(super) fn header(manifest: &str, policy: Policy, rollback: RollbackOptions) -> Value {
    let mut header = Map::new();
    let Timestamp { seconds, .. } = ccm_platform::now();
    header.insert("time", Timestamp { seconds, nanos: 0 }.rfc3339());
    header.insert("manifest", &*hide_credentials(manifest));
    header.insert("boot", boot_id());
    let paths = remount::allowed();
    if !paths.is_empty() {
        header.insert(REMOUNT, texts(&paths));
    }
    if policy == Policy::StopAtFailure {
        header.insert("on_failure", true);
    }
    if let Some(time) = rollback.confirm_within {
        if rollback.reboot_if_needed {
            header.insert(MAY_REBOOT, true);
        }
        header.insert("trial", u64::try_from(time.as_millis()).unwrap_or(u64::MAX));
        header.insert(HOST_NAME, supervisor::host_name());
        let connection = Login::own().map(|it| it.connection);
        header.insert("connection", connection.unwrap_or_default());
        if let Some(request) = received::request() {
            header.insert("request", request.id.to_string());
        }
    }
    header.into()
}

/// The entry that says why a run is undone.
pub(super) fn reason(reason: &Reason, state: State) -> Value {
    let mut entry = Map::new();
    entry.insert(OPEN, state.is_open());
    entry.insert("reason", reason.as_str());
    entry.into()
}

/// Builds a journal entry that only sets `key` to true.
pub(super) fn mark(key: &str) -> Value {
    entry(key, true.into())
}

fn entry(key: &str, value: Value) -> Value {
    let mut entry = Map::new();
    entry.insert(key, value);
    entry.into()
}

/// The entry that the boot hook adds. It lists the files whose later edits the hook has replaced.
pub(super) fn booted(displaced: &[String]) -> Value {
    let mut entry = Map::new();
    entry.insert(BOOTED, true);
    entry.insert("displaced", texts(displaced));
    entry.into()
}

/// The last entry of an undo.
pub(super) fn end(
    displaced: &[String],
    failures: &[String],
    warnings: &[String],
    reboots: bool,
) -> Value {
    let mut entry = Map::new();
    entry.insert("displaced", texts(displaced));
    entry.insert("failures", texts(failures));
    entry.insert(WARNINGS, texts(warnings));
    if reboots {
        entry.insert(REBOOT, true);
    }
    entry.into()
}

/// An entry for a warning that arises after an undo.
pub(super) fn warning(text: String) -> Value {
    let mut entry = Map::new();
    entry.insert(WARNINGS, texts(&[text]));
    entry.into()
}

pub(super) fn boot_id() -> String {
    ccm_core::engine::reboot::boot_id(&Linux::new())
}

impl Record {
    /// Reads a run's journal, retrying if the run's state has changed since it was looked up.
    pub(crate) fn read(run: Run) -> Result<Self> {
        Self::read_after(run, Checked::default())
    }

    /// As [`Record::read`], for a journal that this process has written or read before.
    pub(super) fn read_after(mut run: Run, mut checked: Checked) -> Result<Self> {
        let contents = loop {
            match run.read(std::mem::take(&mut checked)) {
                Ok(contents) => break contents,
                Err(error) => run = Run::find(run.number).filter(|it| *it != run).ok_or(error)?,
            }
        };
        Ok(Self {
            run,
            changes: contents.changes(),
            contents,
            is_completed: false,
        })
    }

    /// Closes the journal, and frees its entries.
    pub(crate) fn close(self) -> Checked {
        self.contents.close()
    }

    /// Adds to the journal how the run has left the machine.
    pub(super) fn seal(&self, secrets: &Secrets, host: &Linux) -> Result<()> {
        self.run.seal(&self.contents)?;
        let saved = |at, limit| self.contents.content(at, limit);
        let entries = [
            self.changes.own_edits_entry(host),
            self.changes.secrets_entry(secrets, &saved, host),
        ];
        entries
            .iter()
            .flatten()
            .try_for_each(|entry| self.run.note(entry))
    }

    /// As [`Contents::changed_since`], with the account files, and without the record of sites.
    pub(crate) fn changed_since(&self, if_unknown: bool) -> Vec<&str> {
        let mut paths = self.contents.changed_since(if_unknown);
        let sites = retire::record_path(&Linux::new());
        paths.retain(|path| Some(*path) != sites.as_deref());
        paths.extend(self.changes.edited_accounts(&Linux::new()));
        paths
    }

    /// The path of the record of sites, if the journal has it, and a later run may have changed it.
    pub(super) fn changed_sites(&self) -> Option<String> {
        // No other run starts while this one is open.
        let if_unknown = !self.was_rejected_while_open();
        let changed = |path: &String| self.contents.has_path_changed(path, if_unknown);
        retire::record_path(&Linux::new()).filter(changed)
    }

    /// Returns the text field `key` of the journal's header, or an empty string if it is missing.
    pub(crate) fn header(&self, key: &str) -> &str {
        let header = self.contents.without_paths().next();
        header.and_then(|it| it.text(key)).unwrap_or("")
    }

    /// The time limit of the run, if it is a trial.
    pub(crate) fn trial(&self) -> Option<Duration> {
        let header = self.contents.without_paths().next()?;
        header.number("trial").map(Duration::from_millis)
    }

    /// Returns the run's automatic rollback policy, if any. Journals written by 0.2.0 record it
    /// only for trials.
    pub(super) fn policy(&self) -> Option<Policy> {
        let header = self.contents.without_paths().next()?;
        match (self.trial(), header.flag("on_failure")) {
            (Some(_), _) => Some(Policy::Trial),
            (None, Some(true)) => Some(Policy::StopAtFailure),
            (None, _) => None,
        }
    }

    /// Whether the run's process died without the run being rolled back as a result.
    pub(crate) fn is_aborted(&self) -> bool {
        self.latest(ABORTED).is_some() || self.run.has_died()
    }

    /// Returns the number of undo attempts that started but did not finish.
    pub(super) fn attempts(&self) -> usize {
        let entries = self.contents.without_paths().rev();
        let since_result = entries.take_while(|it| it.get("failures").is_none());
        since_result.filter(|it| it.get(ATTEMPT).is_some()).count()
    }

    /// The latest run, if it was undone after a crash and `ccm undo` has not said so yet.
    pub(crate) fn unreported() -> Option<Self> {
        let last = Run::all().ok()?.pop();
        let record = Self::read(last.filter(|run| run.state == State::Undone)?).ok()?;
        let is_aborted = record.reason() == Some(Reason::Aborted);
        (is_aborted && record.latest(REPORTED).is_none()).then_some(record)
    }

    /// Marks the undo as reported, so that [`Record::unreported`] no longer returns the run.
    pub(crate) fn set_reported(&self) -> Result<()> {
        let _writable = super::disks::for_journals();
        self.run.note(&mark(REPORTED))
    }

    /// Whether the run was still open when its undo was decided.
    pub(super) fn was_rejected_while_open(&self) -> bool {
        self.latest("reason").and_then(|it| it.flag(OPEN)) == Some(true)
    }

    /// Whether the run was started with `--reboot-if-needed`.
    pub(super) fn may_reboot(&self) -> bool {
        self.latest(MAY_REBOOT).is_some()
    }

    /// The run's `--remount` paths.
    pub(super) fn remounted(&self) -> Vec<String> {
        let header = self.contents.without_paths().next();
        header.map(|it| it.texts(REMOUNT)).unwrap_or_default()
    }

    /// Whether the run's undo ended by requesting a reboot.
    pub(crate) fn has_asked_for_reboot(&self) -> bool {
        self.latest(REBOOT).is_some()
    }

    pub(super) fn has_rebooted(&self) -> bool {
        self.header("boot") != boot_id() || self.has_hook_run() || boot_script::has_run(self.run)
    }

    pub(super) fn has_hook_run(&self) -> bool {
        self.latest(BOOTED).is_some()
    }

    /// Returns the most recent entry that contains `key`.
    fn latest(&self, key: &str) -> Option<Stored<'_>> {
        let mut entries = self.contents.without_paths().rev();
        entries.find(|entry| entry.get(key).is_some())
    }

    /// Returns why the run was undone, or `None` if it was not. A recorded reason is ignored if the
    /// run was confirmed before the undo began.
    pub(crate) fn reason(&self) -> Option<Reason> {
        let is_undone = matches!(self.run.state, State::Undoing | State::Undone);
        let entry = self.latest("reason").filter(|_| is_undone);
        let text = entry?.text("reason").filter(|it| !it.is_empty());
        text.map(Reason::parse)
    }

    /// The text of [`Record::reason`], or an empty string.
    pub(crate) fn reason_text(&self) -> String {
        self.reason().map_or_else(String::new, |it| it.to_string())
    }

    /// The errors of the undo.
    pub(crate) fn failures(&self) -> Vec<String> {
        let entry = self.latest("failures");
        entry.map(|it| it.texts("failures")).unwrap_or_default()
    }

    /// The warnings of the undo: changes that may remain, although no step has failed.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let entries = self.contents.without_paths();
        entries.flat_map(|it| it.texts(WARNINGS)).collect()
    }

    /// Returns the messages about files that were edited after the run and then overwritten by the
    /// undo.
    pub(crate) fn displaced(&self) -> Vec<String> {
        let entries = self.contents.without_paths();
        entries.flat_map(|it| it.texts("displaced")).collect()
    }

    /// Whether an undo has run all of its steps, and no new undo has been requested since.
    pub(super) fn is_taken_back(&self) -> bool {
        let last = self.contents.without_paths().next_back();
        last.is_some_and(|it| it.get("failures").is_some())
    }

    /// Whether the journal still has old files or steps, with which an undo can be repeated.
    pub(crate) fn can_repeat(&self) -> bool {
        self.latest("kind").is_some() || self.latest(ATTEMPT).is_some()
    }

    /// Whether the run has changed nothing after all.
    pub(super) fn is_empty(&self) -> bool {
        self.changes.all.iter().all(|change| {
            let mut paths = change.paths.iter();
            change.is_cancelled
                && paths.all(|(_, at)| at.is_some_and(|at| self.contents.is_as_before(at)))
        })
    }

    /// Returns the entries to keep after an undo. File contents, commands and account data are
    /// dropped.
    pub(super) fn outline(&self, result: Value) -> impl Iterator<Item = Value> + Clone {
        let changes = self.changes.all.iter().flat_map(|change| {
            let paths = change.paths.iter().map(|(path, _)| ("path", &**path));
            std::iter::once(("resource", &*change.resource)).chain(paths)
        });
        let changes = changes.map(|(key, text)| entry(key, text.into()));
        let end = [
            entry("reason", self.reason_text().into()),
            entry("displaced", texts(&self.displaced())),
            result,
        ];
        self.contents.entry(0).into_iter().chain(changes).chain(end)
    }
}
