//! What a change brings about that a later resource may need. A dry run asks for it in place of
//! making the change.
//!
//! The paths come from [`Writes`]. A type adds the rest in `Interaction::effects`.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Common, Deltas, Extent, Ready, RunCache, Type, Writes};
use crate::host::Host;
use crate::text::path;
use crate::value::NameMap;

/// The effects of one change.
#[derive(Default)]
pub(crate) struct Effects {
    pub(crate) writes: Writes,
    /// The target of each symlink in `writes`.
    pub(crate) links: NameMap<String>,
    /// Directories below which any path may appear.
    pub(crate) trees: Vec<String>,
    /// A further tree, and a directory in it that is left out.
    pub(crate) partial_tree: Option<[&'static str; 2]>,
    /// Objects other than paths, as [`crate::Error::missing`] names them.
    pub(crate) names: Vec<String>,
    pub(crate) freedom: Freedom,
    /// The rule for effects that cannot be listed.
    pub(crate) guess: Option<Guess>,
    /// Replaces [`super::Interaction::DONE`].
    pub(crate) done: Option<&'static str>,
}

/// A function like [`super::Interaction::may_create`].
pub(crate) type Guess = fn(&str, &str) -> bool;

/// How much of the written files the author of the manifest chooses.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Freedom {
    /// The type writes only its own settings.
    #[default]
    None,
    /// The files may get any entry, such as an account.
    Entries,
    /// The files may also be new programs or services.
    Files,
}

/// A change that a dry run has found.
pub(crate) struct Foreseen<'a> {
    pub(crate) common: &'a Common,
    /// Empty if the state cannot be read before an earlier change is made.
    pub(crate) deltas: &'a Deltas,
    pub(crate) host: &'a dyn Host,
}

impl Foreseen<'_> {
    /// Whether the change may include one of these actions.
    pub(crate) fn may(&self, actions: &[&str]) -> bool {
        let deltas = &self.deltas.0;
        deltas.is_empty() || deltas.iter().any(|delta| actions.contains(&delta.action))
    }
}

impl Effects {
    /// The effects of the change that a dry run has found for `resource`.
    pub(crate) fn of(resource: &Ready, deltas: &Deltas, cache: &RunCache, host: &dyn Host) -> Self {
        let (kind, name) = (resource.kind, &*resource.common.name);
        let mut effects = Self {
            writes: resource.writes(cache, host),
            guess: creates_any_path(kind.may_create, name).then_some(kind.may_create),
            ..Self::default()
        };
        let change = Foreseen {
            common: &resource.common,
            deltas,
            host,
        };
        (kind.interaction.effects)(resource, &change, &mut effects);
        effects
    }

    /// The effects of a resource of which only the name is known.
    pub(crate) fn of_name(kind: &Type, name: &str) -> Self {
        let mut effects = Self {
            guess: Some(kind.may_create),
            freedom: Freedom::Entries,
            ..Self::default()
        };
        if (kind.is_path || kind.interaction.is_part) && path::is_absolute(name) {
            effects.writes.add(name, Extent::Unknown);
        }
        effects
    }
}

/// Whether `guess` accepts even a path that has nothing to do with the resource `name`.
pub(crate) fn creates_any_path(guess: Guess, name: &str) -> bool {
    guess(name, "/\0")
}
