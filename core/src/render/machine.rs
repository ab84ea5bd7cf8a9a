//! Lists the values of data that depend on the machine. `watch` notices their reads.

use crate::value::{ITEM, Map, Value};

/// The values of some data that depend on the machine. Later sources only add to them, so in doubt
/// a value is the machine's.
///
/// This is a tree in the form of the data. A leaf is `true`, `false` for a value that depends on the
/// environment, or null for a key that counts only where it is unset.
#[derive(Clone, Debug, Default)]
pub(crate) struct OfMachine(Value);

impl OfMachine {
    /// All of a value.
    pub(crate) const ALL: Self = Self(Value::Bool(true));

    /// All of a value that may also differ between two runs on one machine.
    pub(super) const ENVIRON: Self = Self(Value::Bool(false));

    /// Adds the value at `path`, with the mark `leaf`. A list counts as a whole.
    pub(crate) fn add_path(&mut self, path: &[impl AsRef<str>], leaf: Self) {
        let end = path.iter().position(|step| step.as_ref() == ITEM);
        let keys = path[..end.unwrap_or(path.len())].iter();
        self.merge(&keys.rfold(leaf, |below, key| below.under(key.as_ref())));
    }

    /// Adds a top-level key that an override sets for other machines.
    pub(crate) fn add_if_unset(&mut self, key: &str) {
        self.merge(&Self::default().under(key));
    }

    fn under(self, key: &str) -> Self {
        Self(Map::from_entries([(key.into(), self.0)].into()).into())
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        unite(&mut self.0, &other.0);
    }

    /// Adds what `other` has at a top-level key.
    pub(crate) fn merge_key(&mut self, other: &Self, key: &str) {
        if let Some(below) = other.below(key) {
            self.merge(&below.under(key));
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        matches!(self.0, Value::Null)
    }

    pub(super) fn is_all(&self) -> bool {
        matches!(self.0, Value::Bool(_))
    }

    /// Whether any of the values depends on the environment. Only `retire` needs to know.
    pub(super) fn has_environ(&self) -> bool {
        crate::parts::RETIRES && has_environ(&self.0)
    }

    /// Whether the value at `path` is the machine's as a whole.
    pub(crate) fn has(&self, path: &[impl AsRef<str>]) -> bool {
        let mut keys = path.iter();
        let found = keys.try_fold(self.clone(), |tree, key| tree.below(key.as_ref()));
        found.is_some_and(|found| found.is_all())
    }

    /// The tree of a member. It is empty if the member counts only where it is unset.
    pub(super) fn below(&self, key: &str) -> Option<Self> {
        match &self.0 {
            Value::Map(map) => map.get(key).cloned().map(Self),
            _ => self.is_all().then(|| self.clone()),
        }
    }

    /// The members that are listed, each with its tree.
    pub(crate) fn members(&self) -> impl Iterator<Item = (&str, Self)> {
        let members = self.0.as_map().into_iter().flat_map(Map::iter);
        members.map(|(key, below)| (&**key, Self(below.clone())))
    }
}

/// The nesting limit of documents bounds the recursion.
fn has_environ(tree: &Value) -> bool {
    match tree.as_map() {
        Some(map) => map.iter().any(|(_, below)| has_environ(below)),
        None => matches!(tree, Value::Bool(false)),
    }
}

/// The nesting limit of documents bounds the recursion.
fn unite(tree: &mut Value, other: &Value) {
    match (&mut *tree, other) {
        (_, Value::Null) => {}
        (Value::Bool(_), _) | (_, Value::Bool(_)) => {
            *tree = Value::Bool(!has_environ(tree) && !has_environ(other));
        }
        (Value::Map(map), Value::Map(other)) => {
            for (key, below) in other.iter() {
                if map.update(key, |own| unite(own, below)).is_none() {
                    map.insert(key.clone(), below.clone());
                }
            }
        }
        _ => *tree = other.clone(),
    }
}
