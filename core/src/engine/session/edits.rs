//! Decides which [edits] a subscription to their path follows.
//!
//! It does not follow an edit that has its own subscriber, such as a reload beside a restart, nor
//! the edit of a seed, whose subscriber is meant for the new file. A wildcard that misses such an
//! edit gets a warning.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Session;
use crate::engine::announce::{self, Outlook, outlook};
use crate::engine::event::{Properties, Record};
use crate::engine::id::EventId;
use crate::engine::{Event, Note, Plan, Run, Stage, wildcard};
use crate::error::{Lint, Result};
use crate::host::{Files, Host};
use crate::parts::WRITES_FILES;
use crate::resource::system::manifests::{Manifest, is_seed};
use crate::resource::undo::Stored;
use crate::resource::{Deltas, Identity, Planned, Ready, Reference, Type, contents, edits};
use crate::roster::aliases_of;
use crate::value::{NameMap, NameSet, Text, Value};

/// The changes so far, by their [`edits::keys`].
#[derive(Debug, Default)]
pub(super) struct Edits {
    by_key: NameMap<Vec<Edit>>,
    /// The keys by their reversed text, for a pattern such as `/etc/*.conf`.
    by_end: NameMap<Text>,
    /// For each further name, the names by which a subscriber can mean the editors themselves.
    editors: NameMap<Vec<Vec<String>>>,
}

/// What the known manifests say about edits that their paths do not follow.
#[derive(Debug, Default)]
pub(super) struct Exceptions {
    /// The `file#PATH` of each file with `replace: false`.
    seeds: NameSet,
    /// The subscriptions to editors, each as a result of [`placed`].
    names: NameSet,
    patterns: NameSet,
    /// The number of manifests that have begun and were added.
    begun: usize,
    has_later_manifests: bool,
}

#[derive(Debug)]
struct Edit {
    /// The reference that does match.
    name: String,
    event: EventId,
    is_dry: bool,
}

impl Edits {
    /// The keys that match a pattern. Of many matches, only the first [`COMPARED`] are certain to
    /// be among them.
    fn matching(&self, pattern: &str) -> NameSet {
        let end = reversed(pattern.rsplit('*').next().unwrap_or(pattern));
        let by_start = self.by_key.starting_with(wildcard::literal_prefix(pattern));
        let by_end = self.by_end.starting_with(&end);
        let (mut found, mut leading) = (NameSet::default(), 0);
        // Each of the two lists has all matches, so the shorter one ends the search.
        for (key, other) in by_start.zip(by_end.filter_map(|end| self.by_end.get(end))) {
            if wildcard::matches(pattern, other) {
                found.add(other);
            }
            if wildcard::matches(pattern, key) {
                found.add(key);
                leading += 1;
            }
            if leading == COMPARED {
                break;
            }
        }
        found
    }
}

fn reversed(text: &str) -> String {
    text.chars().rev().collect()
}

impl Exceptions {
    fn add_manifest(&mut self, manifest: &Manifest) {
        for resource in &manifest.resources {
            if resource.kind.interaction.is_file && is_seed(resource) {
                self.seeds.add(&resource.id());
            }
            for to in &resource.common.subscribe {
                self.add_subscription(to, &manifest.place);
            }
        }
    }

    /// A bare `*` means "whatever came before", and no edit in particular.
    fn add_subscription(&mut self, to: &Reference, place: &str) {
        let is_editor = |kind: &Type| kind.interaction.passes_for_file;
        if to.name() == "*" || !Type::from_name(to.kind()).is_some_and(is_editor) {
            return;
        }
        let to = placed(place, to.as_str());
        if wildcard::is_in(&to) {
            self.patterns.add(&to);
        } else {
            self.names.add(&to);
        }
    }

    /// Whether a subscription to `key` leaves out the edit of a resource with these `names`.
    fn has(&self, key: &str, names: &[String]) -> bool {
        let is_followed = |name: &String| {
            let kind = name.split_inclusive('#').next().unwrap_or(name);
            let mut patterns = self.patterns.starting_with(kind).take(MOST_PATTERNS);
            self.names.contains(name) || patterns.any(|pattern| wildcard::matches(pattern, name))
        };
        self.seeds.contains(key) || names.iter().filter(|name| *name != key).any(is_followed)
    }
}

/// Qualifies a label or alias by the place of a manifest. A path means the same everywhere.
fn placed(place: &str, name: &str) -> String {
    let place = if name.contains("#/") { "" } else { place };
    [place, name].concat()
}

impl Session {
    /// The [`edits::keys`] of a change with these differences.
    pub(in crate::engine) fn edit_keys(
        &self,
        resource: &Ready,
        deltas: &Deltas,
        host: &dyn Host,
    ) -> Vec<String> {
        if !WRITES_FILES {
            return Vec::new();
        }
        edits::keys(resource, deltas, &self.cache, host)
    }

    /// Finds the paths in the `subscribe` of a resource that only the source of a copy has.
    pub(in crate::engine) fn find_copied(&mut self, subscriber: &Ready, files: &dyn Files) {
        let common = &subscriber.common;
        for to in common
            .subscribe
            .iter()
            .filter(|to| !wildcard::is_in(to.name()))
        {
            if !self.knows(to)
                && self
                    .editable
                    .is_copied(to, common, subscriber.reboots(), files)
            {
                self.editable.add_copied(to);
            }
        }
    }

    /// The further names of a change with these `keys`, which the current manifest is about to make,
    /// or has made.
    pub(in crate::engine) fn edit_names(&mut self, resource: &Ready, keys: &[String]) -> Vec<Text> {
        if keys.is_empty() {
            return Vec::new();
        }
        let mut own = Vec::new();
        let (manifests, common) = (self.cache.run.manifests.borrow(), &resource.common);
        for manifest in manifests.begun.iter().skip(self.exceptions.begun) {
            self.exceptions.add_manifest(manifest);
        }
        self.exceptions.begun = manifests.begun.len();
        for name in aliases_of(common.alias.as_deref()).chain([&*common.name]) {
            let (name, all) = ([resource.kind.name, "#", name].concat(), &manifests.running);
            own.extend(all.iter().map(|manifest| placed(&manifest.place, &name)));
        }
        drop(manifests);
        self.followed_names(resource.kind, keys, own)
    }

    /// The further names for those `keys` that are no exceptions. `own` names their editor.
    fn followed_names(&mut self, kind: &Type, keys: &[String], mut own: Vec<String>) -> Vec<Text> {
        // `line#PATH` also means a line with a label.
        let is_own = |key: &&String| key.split('#').next() == Some(kind.name);
        own.extend(keys.iter().filter(is_own).cloned());
        let mut names = Vec::new();
        for key in keys.iter().filter(|key| !self.exceptions.has(key, &own)) {
            let name = Text::from(edits::name(key));
            self.edits.editors.or_default(&name).push(own.clone());
            names.push(name);
        }
        names
    }

    /// Whether a manifest that was read after the edits of this name has subscribers for them all.
    pub(super) fn has_own_subscribers(&self, name: &str) -> bool {
        let is_excepted = |own: &Vec<String>| self.exceptions.has(edits::as_written(name), own);
        let editors = self.edits.editors.get(name);
        editors.is_some_and(|editors| editors.iter().all(is_excepted))
    }

    /// Remembers the edits of an event that was recorded. Returns their further names.
    pub(in crate::engine) fn note_edits(&mut self, event: &Event) -> Vec<Text> {
        let Some(Properties::Resolved(resource)) = &event.properties else {
            return Vec::new();
        };
        if event.edits.is_empty() {
            return Vec::new();
        }
        if event.outcome.changed {
            for key in &event.edits {
                self.edits.by_key.or_default(key).push(Edit {
                    name: resource.id(),
                    event: event.id,
                    is_dry: event.noop,
                });
                self.edits
                    .by_end
                    .insert(reversed(key).into(), key.as_str().into());
            }
        }
        let names = self.edit_names(resource, &event.edits);
        self.remember_edits(&event.record(), &names, event.noop, Identity::default());
        names
    }

    /// As [`Session::note_edits`], for an event that an earlier process has saved.
    pub(super) fn note_saved_edits(&mut self, record: &Record, event: Stored<'_>, is_dry: bool) {
        let properties = event.get("properties").map(Stored::new);
        let (Some(kind), Some(properties)) = (Type::from_name(&record.kind), properties) else {
            return;
        };
        let qualified = |name: &str| [kind.name, "#", name].concat();
        if kind.interaction.is_file && properties.flag("replace") == Some(false) {
            self.exceptions.seeds.add(&qualified(&record.name));
        }
        let subscriptions = properties.list("subscribe").iter();
        for to in subscriptions.filter_map(Value::as_text) {
            if let Some(to) = Reference::parse(to) {
                self.exceptions.add_subscription(&to, "");
            }
        }
        if record.outcome.changed {
            let own = aliases_of(record.alias.as_deref()).chain([&*record.name]);
            let keys = edits::keys_in_event(kind, &record.name, event);
            let names = self.followed_names(kind, &keys, own.map(qualified).collect());
            self.remember_edits(record, &names, is_dry, Identity::default());
        }
    }

    /// Adds a result under its further names to the history of the whole run.
    pub(super) fn remember_edits(
        &mut self,
        record: &Record,
        names: &[Text],
        is_dry: bool,
        identity: Identity,
    ) {
        for (kind, path) in names.iter().filter_map(|name| name.split_once('#')) {
            let record = Record {
                kind: String::from(kind).into(),
                name: path.into(),
                alias: None,
                unmet: false,
                ..record.clone()
            };
            self.history.add(&record, is_dry, &|| identity);
        }
    }

    /// The edits that a reference seems to match.
    fn edits_near(&self, to: &Reference) -> Vec<&Edit> {
        let is_one_file = to.kind() == contents::KIND && !wildcard::is_in(to.name());
        if is_one_file || !to.name().starts_with('/') {
            return Vec::new();
        }
        let keys = self.edits.matching(to.as_str());
        let edits = keys.iter().filter_map(|key| self.edits.by_key.get(key));
        let newest_first = edits.flat_map(|edits| edits.iter().rev());
        newest_first.take(COMPARED).collect()
    }
}

/// Reads the later roles if a subscriber is about to follow an edit, which may have its own
/// subscriber in one of them.
///
/// # Errors
/// When they have too many resources.
pub(in crate::engine) fn find_later_subscribers(
    subscriber: &Ready,
    run: &Run,
    stage: &mut Stage<'_>,
) -> Result<()> {
    let session = &*stage.session;
    if session.edits.editors.is_empty() || session.exceptions.has_later_manifests {
        return Ok(());
    }
    let is_edited = |to: &Reference| {
        let mut names = wildcard::matching_keys(&session.edits.editors, to.as_str());
        names.next().is_some()
    };
    let all = edits::subscriptions(&subscriber.common, subscriber.reboots());
    if all.iter().any(is_edited) {
        announce::read_later(run, stage)?;
        let session = &mut *stage.session;
        for manifest in session.cache.run.manifests.borrow().ahead() {
            session.exceptions.add_manifest(manifest);
        }
        session.exceptions.has_later_manifests = true;
    }
    Ok(())
}

/// Warns if a subscriber has missed an edit. `event` is `None` if the subscriber is not selected.
pub(in crate::engine) fn warn_of_missed_edits(
    subscriber: &Planned,
    event: Option<&Event>,
    is_dry: bool,
    plan: &Plan,
    stage: &mut Stage<'_>,
) {
    let session = &*stage.session;
    if !WRITES_FILES || session.edits.by_key.is_empty() || subscriber.common.subscribe.is_empty() {
        return;
    }
    let refreshed = match event.and_then(|event| Some((event, event.properties.as_ref()?))) {
        Some((event, Properties::Resolved(ready))) => {
            let mut actions = event.deltas.0.iter().map(|delta| delta.action);
            if event.outcome.refreshed || actions.any(|action| matches!(action, "start" | "run")) {
                return;
            }
            session.last_refresh(ready, is_dry)
        }
        Some((_, Properties::Written(_))) | None => None,
    };
    let mut missed = NameSet::default();
    for edit in (subscriber.common.subscribe.iter()).flat_map(|to| session.edits_near(to)) {
        if edit.is_dry == is_dry && Some(edit.event) > refreshed {
            missed.add(&edit.name);
        }
    }
    let is_skipped = event.is_none_or(|event| event.outcome.skipped);
    if missed.is_empty()
        || (refreshed.is_none() && session.is_triggered(subscriber))
        || (is_skipped && outlook(subscriber, &plan.env(&*stage.host)) == Outlook::Never)
    {
        return;
    }
    let private = stage.private();
    let title = &subscriber.without(&private).title();
    let names: Vec<&str> = missed.iter().map(|name| &**name).collect();
    let text = &format!(
        "{title} is not refreshed for an edit that has its own subscriber, changes a file with \
         `replace: false`, or would cause a reboot: add {} to `subscribe`, and refresh it once \
         yourself",
        private.hide(&names.join(", "))
    );
    if let Some(text) = &subscriber.common.allowed.warning(Lint::MissedEdit, text)
        && stage.session.warned.insert(text.as_str().into())
    {
        stage.observer.note(&Note::Warning { title, text });
    }
}

/// The maximum number of edits that are examined for each subscription.
const COMPARED: usize = 20;

/// The maximum number of wildcards that the name of an editor is compared with.
const MOST_PATTERNS: usize = 200;
