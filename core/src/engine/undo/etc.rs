//! Journal entries for the changes that commands make below `/etc` during a trial. The host writes
//! these entries.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Change, Changes, Stored, texts};
use crate::error::{Error, Result};
use crate::resource::access;
use crate::resource::system::accounts::Lines;
use crate::resource::system::fstab::FSTAB;
use crate::resource::undo::Step;
use crate::value::{Map, NameSet, Value};

/// The effect of a command on `/etc`.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Etc {
    /// The command has changed nothing.
    #[default]
    Same,
    /// The command has failed without changing `/etc`, but a successful rerun may change files
    /// there.
    Failed,
    /// The command has changed files, and the journal has their old versions.
    Changed,
    /// The command has started, and its changes are not in the journal yet.
    Open,
}

/// Why a file that has changed during a command is not restored.
#[derive(Debug, Clone, Copy)]
pub enum LeftOut {
    /// The copy of `/etc` had no room for the file.
    Large,
    /// A process has the file open for writing.
    InUse,
}

impl LeftOut {
    /// The journal entry for such a file.
    #[must_use]
    pub fn to_entry(self, path: &str) -> Value {
        let key = match self {
            Self::Large => "large",
            Self::InUse => "in_use",
        };
        entry(key, path.into())
    }

    /// The message about such a file.
    #[must_use]
    pub fn message(self, path: &str) -> String {
        let reason = match self {
            Self::Large => "it was too large for the copy of /etc",
            Self::InUse => "a process had it open for writing",
        };
        format!("{path} has changed during a command, and is not restored: {reason}")
    }
}

/// Calls a function, and reverts its changes below `/etc` and to the given key files.
pub(crate) type Preserve = fn(&[String], &mut dyn FnMut()) -> Result<()>;

impl Etc {
    /// Converts this state to a journal entry.
    #[must_use]
    pub fn to_entry(self) -> Value {
        entry("etc", self.name().into())
    }

    /// The entry for the key files that are saved along with `/etc`.
    #[must_use]
    pub fn keys(paths: &[String]) -> Value {
        entry("keys", texts(paths))
    }

    /// The entry for a path that has changed, and whose old version cannot be saved.
    #[must_use]
    pub fn lost(path: &str) -> Value {
        entry("lost", path.into())
    }

    /// The journal entry for a changed path that remote logins depend on; `None` for other paths.
    /// It is separate from the backup, since a path is saved only once but every change needs a
    /// reload.
    #[must_use]
    pub fn written(path: &str, keeps_content: bool) -> Option<Value> {
        let counts =
            access::needs_reading(path, keeps_content) || (path == FSTAB && !keeps_content);
        counts.then(|| entry("written", path.into()))
    }

    fn name(self) -> &'static str {
        match self {
            Self::Same => "same",
            Self::Failed => "failed",
            Self::Changed => "changed",
            Self::Open => "open",
        }
    }
}

/// The journal entry that reverts the changed lines of an account file, with a key for sorting such
/// entries. `None` for other files, and if only restoring the whole file gives the old content.
#[must_use]
pub fn account_entry(path: &str, old: &[u8], new: &[u8]) -> Option<(usize, Value)> {
    let (place, lines) = Lines::of_command(path, old, new)?;
    Some((place, entry("step", Step::Accounts(lines).to_value())))
}

fn entry(key: &str, value: Value) -> Value {
    let mut entry = Map::new();
    entry.insert(key, value);
    entry.into()
}

impl Changes {
    /// The ssh, network and firewall programs whose configuration files the run has changed.
    pub(super) fn programs(&self) -> access::Programs {
        let paths = self.all.iter().flat_map(|it| &it.paths);
        paths.fold(0, |all, (path, _)| all | access::of_file(path))
    }

    /// The paths of [`Etc::keys`].
    #[must_use]
    pub fn keys(&self) -> &[String] {
        &self.keys
    }

    /// Names the files of commands that an undo leaves alone, and those that it takes back although
    /// their command stays.
    pub(super) fn name_exceptions(&self, errors: &mut Vec<Error>, warnings: &mut Vec<String>) {
        // A file that an earlier change has saved does come back.
        let mut known = NameSet::default();
        for change in &self.all {
            let mut is_first = |path: &str| known.insert(path.into());
            for path in change.in_use.iter().filter(|path| is_first(path)) {
                warnings.push(LeftOut::InUse.message(path));
            }
            for path in change.large.iter().filter(|path| is_first(path)) {
                errors.push(change.blame(Error::invalid(LeftOut::Large.message(path))));
            }
            let mut restored = String::new();
            for (path, _) in &change.paths {
                let is_named = change.irreversible.is_some() && change.etc == Etc::Changed;
                // Index no other paths: a removed tree may have very many.
                let is_new = (is_named || path.starts_with("/etc/")) && is_first(path);
                if is_new && is_named {
                    restored.extend([" ", &**path]);
                }
            }
            if !restored.is_empty() {
                warnings.push(format!(
                    "{} stays, but a login may depend on these files, so they are as \
                     before:{restored}",
                    change.resource
                ));
            }
        }
    }

    /// The highest [`Etc`] value of all commands.
    #[must_use]
    pub fn etc(&self) -> Etc {
        self.all.iter().map(|it| it.etc).max().unwrap_or_default()
    }
}

impl Change {
    pub(super) fn add_mark(&mut self, entry: Stored<'_>) {
        let mut all = [Etc::Same, Etc::Failed, Etc::Changed, Etc::Open].into_iter();
        let name = entry.text("etc");
        self.etc = all.find(|it| name == Some(it.name())).unwrap_or(self.etc);
        // Skip the saved paths of a command: those that need a reload have their own `written`
        // entry.
        let keeps_content = entry.text("kind") == Some("attributes");
        let counts = |it: &&str| self.etc == Etc::Same && access::needs_reading(it, keeps_content);
        let path = entry.text("written").or(entry.text("path").filter(counts));
        self.written.extend(path.map(String::from));
        self.lost.extend(entry.text("lost").map(String::from));
        self.large.extend(entry.text("large").map(String::from));
        self.in_use.extend(entry.text("in_use").map(String::from));
        self.writes_fstab |= entry.text("path") == Some(FSTAB) && !keeps_content;
    }

    /// Whether a program may have read new files, and no step makes it reload the old files.
    pub(super) fn needs_reloads(&self) -> bool {
        let repeats = |it: &Step| it.is_of_a_service() || matches!(it, Step::Refresh(_));
        self.etc == Etc::Changed || (self.acts && !self.steps.iter().any(repeats))
    }

    /// An error for the changes of the command that the journal has not saved.
    pub(super) fn unsaved(&self) -> Option<Error> {
        let text = match (self.etc, &*self.lost) {
            (Etc::Open, _) => "the command's changes below /etc may remain: the run was cut short \
                               during the command, for example by a power cut, and the old files \
                               were only in memory"
                .into(),
            (_, []) => return None,
            (_, lost) => format!(
                "these files are not restored, as they cannot be read or their names are not \
                 UTF-8: {}",
                lost.join(", ")
            ),
        };
        Some(self.blame(Error::invalid(text)))
    }
}
