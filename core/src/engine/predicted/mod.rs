//! Predicts, in a dry run, what earlier resources would have created by the time a resource runs.
//!
//! On a fresh machine, a package's service and configuration directory do not exist yet. A dry run
//! reports this as an error only if the real run would fail too.
//!
//! Each change lists its [`Effects`], and `index` finds them again. Only what cannot list them, such
//! as a package or a command, guesses. A role has no effects besides those of its resources.
//!
//! In a real run, something may be missing because a package failed to install. The error then
//! names that package.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Event;
use super::event::Properties;
use crate::error::{Error, Lack, LackKind};
use crate::host::{FileKind, Host};
use crate::resource::effects::Effects;
use crate::resource::system::managed::with_parents;
use crate::resource::{Doubt, Ready, RunCache, TYPES, Type};
use crate::text::path;
use crate::value::NameMap;

mod creator;
mod index;

use creator::{Change, Creator};
use index::{Found, Index, Rank};

/// The changes that a dry run would have made so far, and the packages that have failed.
#[derive(Debug, Default)]
pub(super) struct PredictedState {
    expected: Vec<Change>,
    /// What the changes in `expected` have listed.
    index: Index,
    /// The indexes in `expected` of the latest changes that guess, by type.
    guessing: NameMap<Vec<usize>>,
    /// See [`PredictedState::for_rehearsal`].
    is_rehearsal: bool,
    failed: Vec<Change>,
    /// The titles of the resources that would have been removed, by `type#name`.
    removed: NameMap<String>,
    /// For each path after `rm`, `rmdir` or `mv` in a command, the index of the latest such command in `expected`.
    mentioned: NameMap<usize>,
    /// Whether a package would have been installed or upgraded.
    expects_package: bool,
    /// Whether the current resource depends on an earlier change that the dry run has only
    /// predicted.
    pub(super) is_waiting: bool,
}

impl PredictedState {
    /// The state for the rehearsal of a trial, in which every change guesses from its name.
    ///
    /// A rehearsal reports no failures, so a sharper prediction could only refuse trials that work:
    /// one more failure skips a reload, and one more excuse refreshes a command without `undo`.
    pub(super) fn for_rehearsal() -> Self {
        Self {
            is_rehearsal: true,
            ..Self::default()
        }
    }

    /// Records the change that `event` predicts in a dry run, or the failure to install a package.
    pub(super) fn add(&mut self, event: &Event, cache: &RunCache, host: &dyn Host) {
        let is_waiting = core::mem::take(&mut self.is_waiting);
        if !event.noop && !event.outcome.failed {
            return;
        }
        if matches!(&*event.requested, "absent" | "purged" | "stopped") {
            if event.noop && event.outcome.changed {
                let id = [event.kind.name, "#", &event.name].concat();
                self.removed.insert(id.into(), event.title());
            }
        } else if event.outcome.failed && event.kind.installs {
            let effects = Effects::of_name(event.kind, &event.name);
            self.failed.push(change_of(event, &effects, is_waiting));
        } else if event.noop
            && let Some(effects) = self.effects(event, is_waiting, cache, host)
        {
            self.add_change(event, &effects, is_waiting, host);
        }
    }

    /// The effects that the resource of `event` would have, if any.
    fn effects(
        &self,
        event: &Event,
        is_waiting: bool,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Option<Effects> {
        let by_name = || Effects::of_name(event.kind, &event.name);
        let Some(resource) = resolved(event).filter(|_| !self.is_rehearsal) else {
            return (event.outcome.changed || is_waiting).then(by_name);
        };
        if resource.child().is_some() {
            // An `apply` waits if its child manifest cannot be read yet, or is yet to change.
            return is_waiting.then(by_name);
        }
        // A copy whose source is yet to change brings unknown files, even if it looks stable now.
        let awaits_source = !event.outcome.failed
            && (event.kind.interaction.copied_directory)(resource)
                .is_some_and(|source| self.writes(source, host));
        (event.outcome.changed || awaits_source).then(|| {
            let mut effects = Effects::of(resource, &event.deltas, cache, host);
            if awaits_source {
                effects.trees.push((*resource.common.name).into());
            }
            effects
        })
    }

    fn add_change(&mut self, event: &Event, effects: &Effects, is_waiting: bool, host: &dyn Host) {
        let at = self.expected.len();
        self.expected.push(change_of(event, effects, is_waiting));
        self.expects_package |= event.kind.installs;
        let parents = if is_waiting {
            Rank::Needed
        } else {
            Rank::Parent
        };
        self.index.add(at, effects, parents, host);
        if effects.guess.is_some() {
            let latest = self.guessing.or_default(event.kind.name);
            if latest.len() == MOST_GUESSES {
                latest.remove(0);
            }
            latest.push(at);
        }
        if let Some(command) = resolved(event).filter(|_| event.kind.interaction.is_command) {
            let texts = command.common.typed_texts().chain([&*event.name]);
            let words = texts.flat_map(|it| it.split([' ', '\n', ';', '"', '\'']));
            let removes = |word: &str| matches!(path::name(word), "rm" | "rmdir" | "mv");
            for path in words
                .skip_while(|it| !removes(it))
                .filter(|it| path::is_absolute(it))
            {
                *self.mentioned.or_default(&path::clean(path)) = at;
            }
        }
    }

    /// Whether any change is predicted so far.
    pub(super) fn has_changes(&self) -> bool {
        !self.expected.is_empty() || !self.removed.is_empty()
    }

    /// Whether a predicted change lists `path`, or a path below it.
    pub(super) fn writes(&self, path: &str, host: &dyn Host) -> bool {
        !self.is_rehearsal && !self.expected.is_empty() && self.index.touches(path, host)
    }

    /// Whether a predicted change creates, rewrites or removes `path` itself.
    pub(super) fn changes(&self, path: &str, host: &dyn Host) -> bool {
        let found = || Some(host.stat_target(path).ok()??.kind);
        let removes =
            |kind: &Type| kind.is_path && self.remover(&[kind.name, "#", path].concat()).is_some();
        (self.writes(path, host) && found() != Some(FileKind::Directory))
            || (!self.is_rehearsal && TYPES.iter().any(removes))
    }

    /// Whether the predicted changes so far rule out the uncertainty `doubt`.
    pub(super) fn rules_out(&self, doubt: Doubt) -> bool {
        doubt == Doubt::Missing && !self.expects_package
    }

    /// Describes the earlier change that would create whatever `error` reports as missing, such as
    /// `once package#chrony is installed`. `is_local` means that the missing file belongs beside
    /// the manifest.
    pub(super) fn explain(&self, error: &Error, is_local: bool, host: &dyn Host) -> Option<String> {
        let lack = error.lack()?;
        let other_remover = || {
            let others = error.alternatives().iter();
            let mut removals = others.filter(|other| other.kind == LackKind::Removal);
            removals.find_map(|other| self.remover(other.name()))
        };
        if lack.kind == LackKind::Removal {
            return self.remover(lack.name()).or_else(other_remover);
        }
        let missing = &*lack.text;
        let listed = self.listing(&lack, error.alternatives(), is_local, host);
        let may_create = |change: &&Change| change.may_create(missing, is_local);
        if self.is_rehearsal {
            let mut all = listed.into_iter().chain(self.expected.iter().rev());
            return all.find(may_create).map(once);
        }
        let guessing = self
            .guessing
            .iter()
            .flat_map(|(_, latest)| latest.iter().rev());
        let guessing = guessing.filter_map(|at| self.expected.get(*at));
        let guessed: Vec<&Change> = guessing.filter(may_create).collect();
        match creator::choose(&listed, &guessed, missing) {
            Some(Creator::One(change)) => Some(once(change)),
            Some(Creator::Possibly(Change { title, .. })) => Some(format!("if {title} {BRINGS}")),
            Some(Creator::Unknown) => Some(format!("if an earlier resource {BRINGS}")),
            None => other_remover(),
        }
    }

    /// The changes that list `missing` or one of its `alternatives`.
    fn listing(
        &self,
        missing: &Lack,
        alternatives: &[Lack],
        is_local: bool,
        host: &dyn Host,
    ) -> Vec<&Change> {
        let mut found = Found::default();
        if is_local {
            self.index.find_path(&missing.text, host, &mut found);
        }
        self.index.find(missing, host, &mut found);
        for name in alternatives {
            self.index.find(name, host, &mut found);
        }
        let change = |at: &usize| self.expected.get(*at);
        let trees = found.trees.iter().filter_map(change);
        // A site may be below /var, but a service does not create the files of a site.
        let trees = trees.filter(|change| !is_local || !change.kind.is_of_the_system);
        found
            .changes
            .iter()
            .filter_map(change)
            .chain(trees)
            .collect()
    }

    /// Describes the earlier change that would remove a resource. A file can also be removed with
    /// its directory, or by a command that names it.
    fn remover(&self, id: &str) -> Option<String> {
        let (kind, name) = id.split_once('#')?;
        let path = Type::from_name(kind)?.interaction.is_file.then_some(name);
        let mut ids = with_parents(id).take(if path.is_some() { usize::MAX } else { 1 });
        if let Some(title) = ids.find_map(|id| self.removed.get(id)) {
            return Some(format!("once {title} is removed"));
        }
        self.expected.get(*self.mentioned.get(path?)?).map(once)
    }

    /// If `error` reports something missing that a failed package would have created, adds that
    /// package as context.
    pub(super) fn blame(&self, error: Error) -> Error {
        let lack = error.lack().filter(|lack| lack.kind != LackKind::Removal);
        let missing = lack.as_ref().map(|lack| &*lack.text);
        let creator = missing.and_then(|missing| {
            let failed = self.failed.iter().rev();
            let failed = failed.filter(|change| change.may_create(missing, false));
            creator::choose(&[], &failed.collect::<Vec<_>>(), missing)
        });
        match creator {
            Some(Creator::One(Change { title, .. }) | Creator::Possibly(Change { title, .. })) => {
                error.doing(format!("after {title} failed"))
            }
            Some(Creator::Unknown) => error.doing("after several packages failed"),
            None => error,
        }
    }
}

fn resolved(event: &Event) -> Option<&Ready> {
    match &event.properties {
        Some(Properties::Resolved(resource)) => Some(resource),
        Some(Properties::Written(_)) | None => None,
    }
}

fn change_of(event: &Event, effects: &Effects, is_waiting: bool) -> Change {
    Change {
        kind: event.kind,
        name: event.name.clone(),
        title: event.title(),
        done: effects.done.unwrap_or(event.kind.done),
        path: resolved(event).and_then(Ready::creates).map(Into::into),
        guess: effects.guess,
        is_waiting,
    }
}

fn once(change: &Change) -> String {
    format!("once {} {}", change.title, change.done)
}

/// How many changes of one type are asked for a guess. The limit keeps a dry run linear.
const MOST_GUESSES: usize = 256;
/// The last words of the explanation, if it is not certain which resource creates what is missing.
const BRINGS: &str = "brings what it needs";
