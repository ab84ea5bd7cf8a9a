//! Lets a subscription to a path follow the changes that resources of other names make to it.
//!
//! A `line` that changes `/etc/a` has the further name `+file#/etc/a`, and a subscription to
//! `file#/etc/a` also means that name. So the history, the pending refreshes and the journal treat
//! an edit like any other change. `engine/session/edits.rs` has the exceptions.
//!
//! A command edits its `creates`. An archive edits `extract_parent/` as a whole.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use super::property::PropertyType;
use super::types::archive::Archive;
use super::types::exec::Exec;
use super::types::line::Line;
use super::undo::Stored;
use super::{Common, Deltas, Planned, Ready, Reference, Resource, TYPES, Type, contents};
use crate::error::Lint;
use crate::parts::WRITES_FILES;
use crate::render::Env;
use crate::text::path;

/// What the keys of a resource are made of.
struct Editor<'a> {
    kind: &'a Type,
    name: &'a str,
    ensure: &'a str,
    /// The `path` of a `line`, the `creates` of an `exec`, or the `extract_parent` of an `archive`.
    target: Option<&'a str>,
}

/// The `type#PATH` under which users expect a change with these differences, besides its own name.
pub(crate) fn keys(resource: &Ready, deltas: &Deltas) -> Vec<String> {
    let target = (resource.own::<Line>().map(|line| &line.path))
        .or_else(|| Some(&resource.own::<Exec>()?.creates))
        .or_else(|| Some(&resource.own::<Archive>()?.extract_parent));
    let editor = Editor::of(
        resource.kind,
        &resource.common,
        target.and_then(Option::as_deref),
    );
    editor.keys(&mut deltas.0.iter().map(|delta| (delta.action, &*delta.what)))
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
    !resource.kind.interaction.is_file || &*resource.common.ensure == "absent"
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
