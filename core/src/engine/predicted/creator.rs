//! Chooses the change that a message names as the creator of something missing.

use alloc::string::String;
use alloc::vec::Vec;

use crate::resource::Type;
use crate::resource::effects::{Guess, creates_any_path};
use crate::resource::programs::Hooks;
use crate::text::folder::is_in;
use crate::text::path::has_word;
use crate::value::Text;

/// A predicted change, or a package that has failed.
#[derive(Debug)]
pub(super) struct Change {
    pub(super) kind: &'static Type,
    pub(super) name: Text,
    pub(super) title: String,
    /// The words after the title in a message, such as `is installed`.
    pub(super) done: &'static str,
    /// A path that the change creates.
    pub(super) path: Option<String>,
    /// The rule for the effects that are not listed.
    pub(super) guess: Option<Guess>,
    /// Whether the change needs an earlier change.
    pub(super) is_waiting: bool,
}

impl Change {
    /// Whether `missing` may be among the effects that are not listed. `is_local` means that it is
    /// a file beside the manifest.
    pub(super) fn may_create(&self, missing: &str, is_local: bool) -> bool {
        // A `user` resource creates only a home directory, which may be anywhere, and keys.
        let is_setting = missing.starts_with("/etc/") && !Hooks::is_for_keys(missing);
        let fits =
            |guess: Guess| self.path.as_deref() == Some(missing) || guess(&self.name, missing);
        (!is_local || !self.kind.is_of_the_system)
            && (!is_setting || !self.kind.interaction.has_home || self.has_home_at(missing))
            && self.guess.is_some_and(fits)
    }

    /// Whether the change has a home directory at, above or below `path`.
    fn has_home_at(&self, path: &str) -> bool {
        let home = self.path.as_deref().unwrap_or("/home");
        self.kind.interaction.has_home && (is_in(path, home) || is_in(home, path))
    }

    /// Whether the change may create any path, as a package or command does. A child manifest that
    /// is yet to come does not count, since the change that brings it is the better explanation.
    fn is_opaque(&self) -> bool {
        let is_open = |guess| creates_any_path(guess, &self.name);
        self.kind.name != "apply" && self.guess.is_some_and(is_open)
    }
}

/// The earlier change that may create a missing file, service or other object.
pub(super) enum Creator<'a> {
    One(&'a Change),
    /// The only package or command so far, although there is no evidence that it creates the
    /// missing object.
    Possibly(&'a Change),
    /// One of several packages or commands.
    Unknown,
}

/// Finds the change that is most likely to create `missing`, among those that have `listed` it and
/// those for which it is `guessed`.
///
/// The files that a package or command creates are unknown, so among several candidates one is
/// chosen only if its name resembles `missing`. Resources that themselves depend on an earlier
/// change, such as a file in a package's directory, have the lowest priority.
pub(super) fn choose<'a>(
    listed: &[&'a Change],
    guessed: &[&'a Change],
    missing: &str,
) -> Option<Creator<'a>> {
    let all = || listed.iter().chain(guessed).copied();
    let first = all().next()?;
    let opaque = guessed.iter().copied().filter(|change| change.is_opaque());
    let opaque: Vec<&Change> = opaque.collect();
    let similar = |name: fn(&str) -> &str| {
        let mut opaque = opaque.iter().copied();
        opaque.find(|change| has_word(missing, name(&change.name)))
    };
    let known = all()
        .find(|change| change.path.as_deref().unwrap_or(&change.name) == missing)
        .or_else(|| similar(|name| name))
        .or_else(|| all().find(|change| change.guess.is_none() && !change.is_waiting))
        // Also match the first part of a name, such as `nginx-light` for /etc/nginx.
        .or_else(|| similar(|name| name.split('-').next().unwrap_or(name)));
    Some(match (known, &opaque[..]) {
        (Some(change), _) => Creator::One(change),
        (None, []) => Creator::One(first),
        (None, [change]) if change.has_home_at(missing) => Creator::One(change),
        (None, [change]) if !change.kind.interaction.has_home => Creator::Possibly(change),
        (None, _) => Creator::Unknown,
    })
}
