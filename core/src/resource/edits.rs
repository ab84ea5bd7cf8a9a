//! Lets a subscription to a path follow the changes that resources of other names make to it.
//!
//! A `line` that changes `/etc/a` has the further name `+file#/etc/a`, and a subscription to
//! `file#/etc/a` also means that name. So the history, the pending refreshes and the journal treat
//! an edit like any other change. `engine/session/edits.rs` has the exceptions.
//!
//! A command edits its `creates`. An archive edits `extract_parent/` as a whole. A copy of a
//! directory edits the paths that it changes, and the directories between these and its top.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use super::property::PropertyType;
use super::system::managed::with_parents;
use super::system::{manifests, numbered, real_path};
use super::types::archive::Archive;
use super::types::exec::Exec;
use super::types::file::{File, Source, list_source};
use super::types::line::Line;
use super::undo::Stored;
use super::{
    Common, Delta, Deltas, Planned, Ready, Reference, Resource, RunCache, TYPES, Type, contents,
};
use crate::error::Lint;
use crate::host::{Files, Host};
use crate::parts::WRITES_FILES;
use crate::render::Env;
use crate::text::{path, wildcard};
use crate::value::NameSet;

/// What the keys of a resource are made of.
struct Editor<'a> {
    kind: &'a Type,
    name: &'a str,
    ensure: &'a str,
    /// The `path` of a `line`, the `creates` of an `exec`, or the `extract_parent` of an `archive`.
    target: Option<&'a str>,
}

/// The `type#PATH` under which users expect a change with these differences, besides its own name.
pub(crate) fn keys(
    resource: &Ready,
    deltas: &Deltas,
    cache: &RunCache,
    host: &dyn Host,
) -> Vec<String> {
    let target = (resource.own::<Line>().map(|line| &line.path))
        .or_else(|| Some(&resource.own::<Exec>()?.creates))
        .or_else(|| Some(&resource.own::<Archive>()?.extract_parent));
    let editor = Editor::of(
        resource.kind,
        &resource.common,
        target.and_then(Option::as_deref),
    );
    let keys_of = |deltas: &[Delta]| {
        editor.keys(&mut deltas.iter().map(|delta| (delta.action, &*delta.what)))
    };
    if !editor.is_directory() {
        return keys_of(&deltas.0);
    }
    // The keys of a large copy would not fit into memory all at once.
    let (mut all, mut seen) = (Vec::new(), NameSet::default());
    for mut keys in deltas
        .0
        .chunks(CHUNK)
        .map(keys_of)
        .filter(|keys| !keys.is_empty())
    {
        keep_followed(&mut keys, resource, cache, host);
        all.extend(
            keys.into_iter()
                .filter(|key| seen.insert(key.as_str().into())),
        );
    }
    all
}

/// The number of differences whose keys are built together.
const CHUNK: usize = 512;

/// Drops the keys of a copy that no subscription needs, since a copy may change thousands of paths.
///
/// A path with its own whole `file` is dropped too. That resource reports the change, unless its
/// `validate` rejects the content.
fn keep_followed(keys: &mut Vec<String>, copy: &Ready, cache: &RunCache, host: &dyn Host) {
    let (id, top) = (copy.id(), &*copy.common.name);
    let real_top = real_path::of(top, host).unwrap_or_else(|_| top.into());
    let misses_copy =
        |pattern: &str| !wildcard::matches(pattern, &id) && pattern.strip_suffix("/*") != Some(&id);
    keys.retain(|key| {
        let real = || path::join(&[&real_top, key.strip_prefix(&id).unwrap_or_default()]);
        manifests::may_follow(key, &misses_copy, cache, host)
            && !manifests::has_whole_file(&real(), cache, host)
    });
}

/// As [`keys`], for a saved event.
pub(crate) fn keys_in_event(kind: &Type, name: &str, event: Stored<'_>) -> Vec<String> {
    let property = match kind.name {
        Exec::NAME => "creates",
        Archive::NAME => "extract_parent",
        _ => "path",
    };
    let properties = event.get("properties").map(Stored::new);
    let editor = Editor {
        kind,
        name,
        ensure: event.text("requested_ensure").unwrap_or_default(),
        target: properties.and_then(|properties| properties.text(property)),
    };
    let differences = event.list("differences").iter().map(Stored::new);
    editor.keys(&mut differences.map(|delta| {
        let text = |key| delta.text(key).unwrap_or_default();
        (text("action"), text("what"))
    }))
}

/// A cheap test that rules out [`possible_keys`] for most resources: a `file` that is present.
pub(crate) fn may_have_keys(resource: &Planned) -> bool {
    !resource.kind.interaction.is_file || &*resource.common.ensure != "present"
}

/// The directory that a `file` copies, if it copies one. The inner value is `None` if that directory
/// is not known yet, or not on this machine.
pub(crate) fn copied_source(resource: &Planned, env: &Env<'_>) -> Option<Option<String>> {
    let file = resource.own::<File>().filter(|file| file.recurse)?;
    let (Source(written), env) = (file.source.as_ref()?, resource.common.env(env));
    let written = env
        .observe(|| PropertyType::resolve(written, "source", &env))
        .result
        .ok();
    let written = written.filter(|written| env.is_local() || !path::is_absolute(written));
    Some(written.map(|written| env.world().folder().locate(&written)))
}

/// Whether a copy of `source` onto `top` has a path that the subscription `to` matches. A source that
/// cannot be read may have any.
pub(crate) fn is_in_source(to: &Reference, top: &str, source: &str, files: &dyn Files) -> bool {
    if !matches!(files.stat_target(source), Ok(Some(_))) {
        return true;
    }
    let pattern = to.name();
    if !wildcard::is_in(pattern) {
        let below = pattern.strip_prefix(top).unwrap_or(pattern);
        return matches!(files.stat(&path::join(&[source, below])), Ok(Some(_)));
    }
    // Only the directory before the wildcard can have a match.
    let start = wildcard::literal_prefix(pattern).strip_prefix(top);
    let start = start
        .and_then(|start| Some(start.rsplit_once('/')?.0))
        .unwrap_or_default();
    let [source, top] = [source, top].map(|folder| path::join(&[folder, start]));
    let mut has_match = false;
    let _ = list_source(&source, files, &mut |below, _| {
        has_match |= wildcard::matches(pattern, &path::join(&[&top, below]));
    });
    has_match
}

/// The [`keys`] that some change of a resource could have. A final `/*` stands for files that only
/// its turn will know.
pub(crate) fn possible_keys(resource: &Planned, env: &Env<'_>) -> Vec<String> {
    let (kind, common) = (resource.kind, &resource.common);
    let creates = resource.own::<Exec>().map(|exec| &exec.creates);
    let creates = creates.and_then(|creates| {
        let resolve = || creates.resolve("creates", &common.env(env));
        (env.observe(resolve).result).unwrap_or_else(|_| Some("/*".into()))
    });
    let target = (resource.own::<Line>().map(|line| &line.path))
        .or_else(|| Some(&resource.own::<Archive>()?.extract_parent));
    let target = target.unwrap_or(&creates).as_deref();
    Editor::of(kind, common, target).keys(&mut [(UNPACK, "*")].into_iter())
}

impl<'a> Editor<'a> {
    fn of(kind: &'a Type, common: &'a Common, target: Option<&'a str>) -> Self {
        Self {
            kind,
            name: &common.name,
            ensure: &common.ensure,
            target,
        }
    }

    fn is_directory(&self) -> bool {
        self.kind.interaction.is_file && self.ensure == "directory"
    }

    /// The paths that a copy or purge edits with these differences.
    fn paths(&self, deltas: &mut dyn Iterator<Item = (&str, &str)>) -> NameSet {
        let mut paths = NameSet::default();
        for (action, path) in deltas.filter(|(_, what)| path::is_absolute(what)) {
            let is_inside = |above: &&str| above.len() > self.name.len();
            with_parents(path)
                .take_while(is_inside)
                .for_each(|path| paths.add(path));
            if action == "remove" {
                // It may be a directory, whose files are not listed.
                paths.add(&[path, "/"].concat());
            } else if let Some(script) = numbered::enabled_path(path) {
                paths.add(&script);
            }
        }
        paths
    }

    /// `deltas` has the action and the object of each difference. It is empty if they are unknown.
    fn keys(&self, deltas: &mut dyn Iterator<Item = (&str, &str)>) -> Vec<String> {
        let (kind, name) = (self.kind, self.name);
        let key = |kind: &str, path: &str| [kind, "#", path].concat();
        let file = |path: &str| key(contents::KIND, path);
        if kind.interaction.is_file && self.ensure == "absent" {
            // A `file` also removes links.
            let is_whole =
                |kind: &&Type| kind.interaction.passes_for_file && !kind.interaction.is_part;
            let kinds = TYPES.iter().filter(is_whole);
            return kinds.map(|kind| key(kind.name, name)).collect();
        }
        if self.is_directory() {
            return self.paths(deltas).iter().map(|path| file(path)).collect();
        }
        match (kind.name, self.target.filter(|path| !path.is_empty())) {
            (Exec::NAME, Some(creates)) if path::is_absolute(creates) => {
                [file(&path::clean(creates))].into()
            }
            (Archive::NAME, Some(directory)) if self.ensure != "absent" => {
                // The final slash lets only a wildcard at or above the directory match.
                let directory = [path::clean(directory).trim_end_matches('/'), "/"].concat();
                let mut deltas = deltas.peekable();
                let unpacks = deltas.peek().is_none() || deltas.any(|(action, _)| action == UNPACK);
                Vec::from_iter(unpacks.then(|| file(&directory)))
            }
            _ if !kind.interaction.passes_for_file => Vec::new(),
            ("scaffold", _) => deltas
                .map(|(_, below)| file(&path::resolve(name, below)))
                .collect(),
            (_, Some(path)) if path != name => [key(kind.name, path), file(path)].into(),
            _ => [file(name)].into(),
        }
    }
}

/// The further name for one of the [`keys`].
pub(crate) fn name(key: &str) -> String {
    [MARK, key].concat()
}

/// Whether a name or reference is that of an edit.
pub(crate) fn is_name(name: &str) -> bool {
    name.starts_with(MARK)
}

/// The reference that a user writes for a name.
pub(crate) fn as_written(name: &str) -> &str {
    name.strip_prefix(MARK).unwrap_or(name)
}

/// The references that a resource follows: its `subscribe`, and the edits of the paths in it.
pub(crate) fn subscriptions(common: &Common, reboots: bool) -> Cow<'_, [Reference]> {
    let mut all = Cow::from(&*common.subscribe);
    for to in &common.subscribe {
        if are_followed(to, common, reboots) {
            all.to_mut().extend(Reference::parse(name(to.as_str())));
        }
    }
    all
}

/// Whether the subscription `to` of a `subscriber` also means edits.
pub(crate) fn are_followed(to: &Reference, subscriber: &Common, reboots: bool) -> bool {
    let has_edits = |kind: &Type| kind.interaction.is_file || kind.interaction.passes_for_file;
    WRITES_FILES
        // A stamp below `/boot` is no reason for a reboot.
        && !reboots
        && !subscriber.allowed.has(Lint::MissedEdit)
        && to.name().starts_with('/')
        && Type::from_name(to.kind()).is_some_and(has_edits)
}

/// The action of an `archive` that writes to `extract_parent`.
const UNPACK: &str = "unpack";

/// No type starts with this text.
const MARK: &str = "+";
