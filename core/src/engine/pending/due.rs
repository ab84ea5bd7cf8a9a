//! The pending-refresh record for one resource name: where the resource changed, and which
//! subscribers still need a refresh.

use alloc::collections::BTreeSet;

use super::route::ANYWHERE;
use crate::value::{Map, NameMap, Text, Value};

/// The pending changes of a manifest and its children, keyed by resource name.
pub(super) type Changes = NameMap<Due>;

/// [`BTreeSet::retain`], compiled once for all predicates.
pub(super) fn retain(set: &mut BTreeSet<Text>, keeps: &dyn Fn(&Text) -> bool) {
    set.retain(keeps);
}

/// Tracks which subscribers still need a refresh after a resource changed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Due {
    /// The applied manifests in which a resource of this name changed, each identified by its route
    /// (its chain of `apply` resources).
    pub(super) origins: BTreeSet<Text>,
    /// The subscriptions that need no refresh, as keys built by [`scoped`].
    pub(super) done: BTreeSet<Text>,
    /// Restricts the refresh to the subscribers and child manifests that `control` skipped, if no
    /// others are waiting. `None` after a failure, since the failed subscriber may be renamed
    /// before the next run.
    pub(super) only: Option<BTreeSet<Text>>,
    /// The subscribers that are known to need the refresh. Each keeps it while it is left out of the
    /// manifest, or subscribes to another name.
    pub(super) owed: BTreeSet<Text>,
}

impl Due {
    /// A record that no subscriber waits for.
    pub(super) fn closed() -> Self {
        Self {
            only: Some(BTreeSet::new()),
            ..Self::default()
        }
    }

    /// As [`Due::closed`], for a change in an unknown manifest.
    pub(super) fn anywhere() -> Self {
        let mut due = Self::closed();
        due.origins.insert(ANYWHERE.into());
        due
    }

    /// Whether the record was written by ccm 0.3.0 or earlier, which did not store the child
    /// manifest that a name belongs to.
    pub(super) fn is_old(&self) -> bool {
        self.origins.is_empty()
    }

    /// Whether any subscriber may still need a refresh.
    pub(super) fn is_open(&self) -> bool {
        !self.owed.is_empty() || self.only.as_ref().is_none_or(|only| !only.is_empty())
    }

    /// Whether [`Due::only`] is unset or contains one of `names`.
    pub(super) fn allows<'a>(&self, mut names: impl Iterator<Item = &'a Text>) -> bool {
        let only = self.only.as_ref();
        only.is_none_or(|only| names.any(|name| only.contains(name)))
    }

    /// Updates a record after a new change, so that the affected subscribers need a refresh again.
    /// `is_affected` takes a manifest's route and says whether the change happened inside that
    /// manifest.
    pub(super) fn reopened(old: Option<&Self>, is_affected: &dyn Fn(&str) -> bool) -> Self {
        let mut due = old.cloned().unwrap_or_default();
        if old.is_some_and(Self::is_old) {
            due.origins.insert(ANYWHERE.into());
        }
        due.only = None;
        retain(&mut due.done, &|entry| !is_affected(split(entry).0));
        due
    }

    /// Whether the record already accounts for a change in the manifest that `origin` identifies.
    pub(super) fn covers(&self, origin: &str) -> bool {
        let is_affected = |entry: &Text| origin.starts_with(split(entry).0);
        self.only.is_none() && self.origins.contains(origin) && !self.done.iter().any(is_affected)
    }

    /// The texts of the record that may start with a route.
    pub(super) fn routes(&self) -> impl Iterator<Item = &str> {
        let all = self.origins.iter().chain(self.only.iter().flatten());
        let all = all.chain(&self.done).chain(&self.owed);
        all.map(|entry| split(entry).1)
    }

    /// Adds the record of another resource that is stored under the same name.
    pub(super) fn merge(&mut self, other: Self) {
        self.origins.extend(other.origins);
        retain(&mut self.done, &|entry| other.done.contains(entry));
        match (&mut self.only, other.only) {
            (Some(only), Some(more)) => only.extend(more),
            (only, _) => *only = None,
        }
        self.owed.extend(other.owed);
    }

    pub(super) fn to_value(&self) -> Value {
        let mut map = Map::new();
        let origins = (!self.is_old()).then_some(&self.origins);
        let done = Some(&self.done).filter(|it| !it.is_empty() || self.only.is_none());
        let owed = Some(&self.owed).filter(|owed| !owed.is_empty());
        for (key, names) in [
            (ALL_BUT, done),
            (IN, origins),
            (ONLY, self.only.as_ref()),
            (OWED, owed),
        ] {
            if let Some(names) = names {
                let names = names.iter().cloned().map(Value::Text);
                map.insert(key, Value::list(names.collect()));
            }
        }
        map.into()
    }

    pub(super) fn read(value: &Value) -> Option<Self> {
        let names = |key| -> Option<BTreeSet<Text>> {
            let names = value.as_map()?.get(key)?.as_list()?.iter();
            Some(names.filter_map(Value::as_text).map(Text::from).collect())
        };
        let (done, only) = (names(ALL_BUT), names(ONLY));
        (done.is_some() || only.is_some()).then(|| Self {
            origins: names(IN).unwrap_or_default(),
            done: done.unwrap_or_default(),
            only,
            owed: names(OWED).unwrap_or_default(),
        })
    }
}

/// Prefixes a resource or subscriber name with `scope`, which identifies the manifest in which the
/// reference is resolved.
pub(super) fn scoped(scope: &str, name: &str) -> Text {
    match scope {
        "" => name.into(),
        _ => [scope, "\0", name].concat().into(),
    }
}

/// Splits a key built by [`scoped`] into its scope and its name.
pub(super) fn split(scoped: &str) -> (&str, &str) {
    scoped.split_once('\0').unwrap_or(("", scoped))
}

const ALL_BUT: &str = "all but";
const IN: &str = "in";
const ONLY: &str = "only";
const OWED: &str = "owed to";
