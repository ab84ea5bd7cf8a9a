//! The record of what a machine has: for each signed bundle, its last real run.
//!
//! The record never claims too much. It says `unfinished` from before the first change of a new
//! bundle, and `applied` only once the changes are on the disk. An undo marks it first. A record
//! that cannot be updated is removed. A run that changes nothing and has the recorded result writes
//! nothing.
//!
//! `guard` keeps the version beside it, in the format of all releases.

use ccm_core::Result;
use ccm_core::engine::undo::Stored;
use ccm_core::host::{Clock, Files, Processes, Storage, Timestamp};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_platform::journal::{Run, State};
use ccm_platform::{Linux, state, trusted};

/// A signed bundle.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Bundle {
    pub(crate) name: String,
    pub(crate) version: u64,
    /// The digest of its index, unless an earlier release has verified it.
    pub(crate) digest: Option<String>,
}

/// How the last run of a bundle has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    Applied,
    Failed,
    /// The run is under way, was cut short, or has stopped for a reboot.
    Unfinished,
    /// `--select` has left resources out.
    Partial,
    /// The run waits for its confirmation.
    Trial,
    Undone,
    /// The changes were in RAM, and the machine has booted since.
    Lost,
    /// An earlier release has made the run, or the disk had no room for its record.
    Unknown,
}

/// The last real run of a bundle.
pub(crate) struct Record {
    pub(crate) bundle: Bundle,
    pub(crate) outcome: Outcome,
    /// When the run began or ended, if the machine had a clock.
    pub(crate) time: Option<Timestamp>,
    /// The number of the latest journal at that time. Undoing it or an earlier one may take changes
    /// of the bundle back.
    journal: u64,
    /// The id of the boot, if the changes end with it.
    boot: Option<String>,
}

impl Outcome {
    const NAMES: [(Self, &str); 8] = [
        (Self::Applied, "applied"),
        (Self::Failed, "failed"),
        (Self::Unfinished, "unfinished"),
        (Self::Partial, "partial"),
        (Self::Trial, "trial"),
        (Self::Undone, "undone"),
        (Self::Lost, "lost"),
        (Self::Unknown, "unknown"),
    ];

    pub(crate) fn name(self) -> &'static str {
        let found = Self::NAMES.iter().find(|(outcome, _)| *outcome == self);
        found.map_or("", |(_, name)| name)
    }

    fn named(name: &str) -> Self {
        let found = Self::NAMES.iter().find(|(_, known)| *known == name);
        found.map_or(Self::Unknown, |(outcome, _)| *outcome)
    }
}

impl Record {
    /// The records of all bundles that have a version, as they hold now.
    pub(crate) fn all(host: &Linux) -> Result<Vec<Self>> {
        let current = |name: &String| {
            let version = super::guard::last_version(name)?.unwrap_or_default();
            let own = Self::read(name).filter(|record| record.bundle.version == version);
            let mut record = own.unwrap_or_else(|| Self::unknown(name, version));
            record.outcome = record.outcome_now(host);
            Ok(record)
        };
        names(host)?.iter().map(current).collect()
    }

    fn unknown(name: &str, version: u64) -> Self {
        Self {
            bundle: Bundle {
                name: name.into(),
                version,
                digest: None,
            },
            outcome: Outcome::Unknown,
            time: None,
            journal: 0,
            boot: None,
        }
    }

    fn outcome_now(&self, host: &Linux) -> Outcome {
        match Run::find(self.journal).map(|run| run.state) {
            _ if self.outcome != Outcome::Applied => self.outcome,
            _ if self.boot.is_some() && self.boot != boot_in_ram(host) => Outcome::Lost,
            Some(State::Trial) => Outcome::Trial,
            Some(State::Running) => Outcome::Unfinished,
            // The run itself may have followed an undone one.
            Some(State::Undoing) => Outcome::Undone,
            _ => Outcome::Applied,
        }
    }

    /// A damaged record counts as none.
    fn read(name: &str) -> Option<Self> {
        let value = json::parse(&state::read(&file(name), 4096).ok()??).ok()?;
        let stored = Stored::new(&value);
        let seconds = stored.number("time").and_then(|time| time.try_into().ok());
        Some(Self {
            bundle: Bundle {
                name: name.into(),
                version: stored.number("version")?,
                digest: stored.text("digest").map(Into::into),
            },
            outcome: Outcome::named(stored.text("result")?),
            time: seconds.map(|seconds| Timestamp { seconds, nanos: 0 }),
            journal: stored.number("journal")?,
            boot: stored.text("boot").map(Into::into),
        })
    }

    fn write(&self, host: &mut Linux) -> Result<()> {
        let text = |text: &Option<String>| text.as_deref().map_or(Value::Null, Value::from);
        let mut map = Map::new();
        map.insert("version", self.bundle.version);
        map.insert("digest", text(&self.bundle.digest));
        map.insert("result", self.outcome.name());
        map.insert(
            "time",
            self.time.map_or(Value::Null, |time| time.seconds.into()),
        );
        map.insert("journal", self.journal);
        map.insert("boot", text(&self.boot));
        let line = json::to_string(&Value::Map(map), JsonStyle::COMPACT)? + "\n";
        let name = &self.bundle.name;
        state::write(&file(name), line.as_bytes(), host).inspect_err(|_| forget(name, host))
    }
}

/// Records that a bundle is about to run, unless the record is of that bundle.
pub(crate) fn begin(bundle: &Bundle, host: &mut Linux) -> Result<()> {
    if Record::read(&bundle.name).is_some_and(|record| record.bundle == *bundle) {
        return Ok(());
    }
    write(bundle, Outcome::Unfinished, host)
}

/// Records the end of a bundle's run.
pub(crate) fn end(
    bundle: &Bundle,
    outcome: Outcome,
    has_changed: bool,
    host: &mut Linux,
) -> Result<()> {
    let old = Record::read(&bundle.name).filter(|record| record.bundle == *bundle);
    let old = old.map(|record| record.outcome_now(host));
    // A part of a bundle that was applied takes nothing away.
    let outcome = match (old, outcome) {
        (Some(Outcome::Applied), Outcome::Partial) => Outcome::Applied,
        _ => outcome,
    };
    if old == Some(outcome) && !has_changed {
        return Ok(());
    }
    write(bundle, outcome, host)
}

/// Marks the bundles whose changes an undo of the run `number` may take back.
pub(crate) fn undo(number: u64, host: &mut Linux) -> Result<()> {
    let mut result = Ok(());
    for name in names(host)? {
        if let Some(mut record) = Record::read(&name).filter(|record| record.journal >= number) {
            record.outcome = Outcome::Undone;
            result = result.and(record.write(host));
        }
    }
    result
}

/// Removes the record of a bundle, which is about to become wrong. That works on a full disk too.
pub(crate) fn forget(name: &str, host: &mut Linux) {
    // The caller reports the write that has failed before.
    let _ = state::remove(&file(name), host);
}

fn write(bundle: &Bundle, outcome: Outcome, host: &mut Linux) -> Result<()> {
    let seconds = host.build_time().unwrap_or_else(|| host.now().seconds);
    let runs = Run::all().inspect_err(|_| forget(&bundle.name, host))?;
    let record = Record {
        bundle: bundle.clone(),
        outcome,
        time: (seconds >= EARLIEST).then_some(Timestamp { seconds, nanos: 0 }),
        journal: runs.last().map_or(0, |run| run.number),
        boot: boot_in_ram(host),
    };
    record.write(host)
}

/// The id of this boot, if the next one loses the changes to `/etc`.
fn boot_in_ram(host: &Linux) -> Option<String> {
    if host.is_offline() || host.storage("/etc") != Storage::OverlayOnRam {
        return None;
    }
    let id = host.read("/proc/sys/kernel/random/boot_id", 64).ok()?;
    Some(String::from_utf8_lossy(&id).trim().into())
}

/// The names of the bundles that have a version. The other files have a character that no name has.
fn names(host: &Linux) -> Result<Vec<String>> {
    let folder = trusted::state().unwrap_or_default() + "/bundles";
    if !state::has("bundles") {
        return Ok(Vec::new());
    }
    let mut names = host.list(&folder)?;
    names.retain(|name| !name.contains('@') && !name.starts_with('.'));
    Ok(names)
}

fn file(name: &str) -> String {
    format!("bundles/{name}@run")
}

/// A machine whose clock is before 2024 has none.
const EARLIEST: i64 = 1_704_067_200;
