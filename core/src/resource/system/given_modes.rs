//! The modes that the `file` resources of a run give their paths.
//!
//! `privacy` asks for them before it writes a secret: the run may close the file, keep it readable
//! on purpose, or open the directory that hides it.

use alloc::string::String;
use alloc::vec::Vec;

use super::managed::with_parents;
use super::manifests::{Manifest, address};
use super::real_path;
use crate::host::{FileKind, Host};
use crate::resource::identity::get;
use crate::resource::property::Mode;
use crate::resource::{Planned, Purpose, RunCache};
use crate::text::path;
use crate::value::NameMap;

/// The modes that one manifest gives, by their paths with and without symlinks.
#[derive(Debug, Default)]
pub(crate) struct GivenModes(NameMap<Vec<Given>>);

#[derive(Clone, Debug)]
struct Given {
    resource: Planned,
    /// `None` if the mode cannot be evaluated yet.
    mode: Option<Mode>,
    /// The source of a copied directory, whose subdirectories get the mode too.
    source: Option<String>,
}

/// Whether a resource gives the file `path` its present mode.
pub(crate) fn is_as_given(path: &str, found: u32, cache: &RunCache, host: &dyn Host) -> bool {
    any(path, cache, host, &|_, given, below| {
        below.is_empty() && given.mode.is_some_and(|mode| mode.bits() == found)
    })
}

/// Whether an earlier `file` without content or `control` would create `path` empty. A `file` of
/// another manifest counts only if its mode is private.
pub(crate) fn is_created_empty(path: &str, cache: &RunCache, host: &dyn Host) -> bool {
    any(path, cache, host, &|manifest, given, below| {
        let manifests = cache.run.manifests.borrow();
        let is_current = (manifests.running.last()).is_some_and(|now| now.place == manifest.place);
        let gives = |property: &&str| given.resource.common.gives(property);
        below.is_empty()
            && manifest.results.borrow().get(&address(&given.resource)) == Some(&true)
            && !["content", "source", "into", "control"].iter().any(gives)
            && (is_current || given.mode.is_some_and(|mode| mode.bits() & 0o004 == 0))
    })
}

/// Whether the run gives the file `path` a mode, or closes a directory above it. A resource that
/// has failed or is left out does not count.
pub(crate) fn decides(path: &str, cache: &RunCache, host: &dyn Host) -> bool {
    any(path, cache, host, &|manifest, given, below| {
        let closes = given.is_directory() && given.lets_others_enter() == Some(false);
        let manifests = cache.run.manifests.borrow();
        (below.is_empty() || closes) && manifests.takes_effect(manifest, &given.resource)
    })
}

/// Whether the run gives the file `path` a mode that keeps others from reading it.
pub(super) fn closes(path: &str, cache: &RunCache, host: &dyn Host) -> bool {
    any(path, cache, host, &|manifest, given, below| {
        let manifests = cache.run.manifests.borrow();
        below.is_empty()
            && given.mode.is_some_and(|mode| mode.bits() & 0o004 == 0)
            && manifests.takes_effect(manifest, &given.resource)
    })
}

/// Whether the run gives `directory` a mode that keeps others from entering it.
pub(crate) fn closes_directory(directory: &str, cache: &RunCache, host: &dyn Host) -> bool {
    any(directory, cache, host, &|manifest, given, below| {
        let manifests = cache.run.manifests.borrow();
        below.is_empty()
            && given.lets_others_enter() == Some(false)
            && manifests.takes_effect(manifest, &given.resource)
    })
}

/// Whether a resource may open `directory` for all users. One that has failed or is left out counts
/// too, since the next run applies it.
pub(super) fn may_open(directory: &str, cache: &RunCache, host: &dyn Host) -> bool {
    any(directory, cache, host, &|_, given, below| {
        let has_directory = |source: &String| {
            let found = host.stat(&path::join(&[source, below]));
            matches!(found, Ok(Some(found)) if found.kind == FileKind::Directory)
        };
        given.is_directory()
            && given.lets_others_enter() != Some(false)
            && (below.is_empty() || given.source.as_ref().is_some_and(has_directory))
    })
}

/// Whether `counts` accepts a mode of `path` or of a directory above it. Its last argument is the
/// rest of `path` below the resource's own path.
fn any(
    path: &str,
    cache: &RunCache,
    host: &dyn Host,
    counts: &dyn Fn(&Manifest, &Given, &str) -> bool,
) -> bool {
    let real = real_path::of(path, host).unwrap_or_else(|_| path.into());
    let split = |above| (above, real.strip_prefix(above).unwrap_or_default());
    let manifests = cache.run.manifests.borrow();
    manifests.all().any(|manifest| {
        let GivenModes(all) = (manifest.modes).get_or_init(|| GivenModes::of(manifest, host));
        let mut places = with_parents(&real).map(split).chain([(path, "")]);
        places.any(|(above, below)| {
            let mut found = all.get(above).into_iter().flatten();
            found.any(|given| counts(manifest, given, below.trim_start_matches('/')))
        })
    })
}

impl GivenModes {
    fn of(manifest: &Manifest, host: &dyn Host) -> Self {
        let mut all = NameMap::<Vec<Given>>::default();
        for resource in manifest.present() {
            let common = &resource.common;
            let Some(written) = common.node("mode").filter(|_| has_mode(resource)) else {
                continue;
            };
            let mut given = Given {
                resource: resource.clone(),
                mode: written.text().and_then(Mode::parse),
                source: None,
            };
            let mut name = common.name.clone();
            let is_plain = given.mode.is_some() && path::is_absolute(&name);
            if (!is_plain || common.gives("recurse"))
                && let Ok(ready) = resource.preview(&manifest.world, host)
            {
                let fields = ready.own.shown(Purpose::Render);
                given.mode = get(&fields, "mode").and_then(|mode| Mode::parse(mode.as_text()?));
                given.source = (ready.kind.interaction.copied_directory)(&ready).map(String::from);
                name = ready.common.name.clone();
            }
            if (given.is_directory() || common.gives("follow"))
                && let Ok(real) = real_path::of(&name, host)
                && real != *name
            {
                all.or_default(&real).push(given.clone());
            }
            all.or_default(&name).push(given);
        }
        Self(all)
    }
}

/// Whether a resource is a `file` with a `mode`.
pub(super) fn has_mode(resource: &Planned) -> bool {
    resource.kind.interaction.is_file && resource.common.gives("mode")
}

impl Given {
    fn is_directory(&self) -> bool {
        &*self.resource.common.ensure == "directory"
    }

    fn lets_others_enter(&self) -> Option<bool> {
        Some(self.mode?.of_directory() & 0o001 != 0)
    }
}
