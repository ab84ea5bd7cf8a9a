//! Warns of a subscription to a path that misses an edit of that path.
//!
//! `file#/etc/app/*` does not match a line, link or scaffold in that folder, and `line#/PATH` does
//! not match a line with a label. Right manifests rely on this, so the subscriber is not refreshed.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Session;
use crate::collect::CollectSmall;
use crate::engine::announce::{Outlook, outlook};
use crate::engine::event::Properties;
use crate::engine::id::EventId;
use crate::engine::{Event, Note, Plan, Stage, wildcard};
use crate::error::Lint;
use crate::host::Host;
use crate::parts::WRITES_FILES;
use crate::resource::{Planned, Reference, TYPES, Type};
use crate::text::path;
use crate::value::{NameMap, NameSet, Text};

/// The changes so far, by the references that seem to match them, but do not.
#[derive(Debug, Default)]
pub(super) struct Edits {
    by_key: NameMap<Vec<Edit>>,
    /// The keys by their reversed text, for a pattern such as `/etc/*.conf`.
    by_end: NameMap<Text>,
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

impl Session {
    /// Remembers a change that a subscription may miss.
    pub(in crate::engine) fn note_edit(
        &mut self,
        resource: &Planned,
        event: &Event,
        host: &dyn Host,
    ) {
        if !WRITES_FILES || !event.outcome.changed {
            return;
        }
        for key in self.keys_of(resource, event, host) {
            self.edits.by_key.or_default(&key).push(Edit {
                name: resource.id(),
                event: event.id,
                is_dry: event.noop,
            });
            self.edits.by_end.insert(reversed(&key).into(), key.into());
        }
    }

    /// The references that seem to match a change. A bare path stands for that of a `file`.
    fn keys_of(&self, resource: &Planned, event: &Event, host: &dyn Host) -> Vec<String> {
        let (kind, name) = (resource.kind, &*resource.common.name);
        if kind.behaviour.is_file && &*resource.common.ensure == "absent" {
            // A `file` also removes links.
            let is_whole = |kind: &&Type| kind.behaviour.passes_for_file && !kind.behaviour.is_part;
            let kinds = TYPES.iter().filter(is_whole);
            return kinds
                .map(|kind| [kind.name, "#", name].concat())
                .collect_small();
        }
        match &event.properties {
            _ if !kind.behaviour.passes_for_file => Vec::new(),
            Some(Properties::Resolved(ready))
                if (kind.behaviour.copied_directory)(ready).is_some() =>
            {
                let files = ready.deltas.0.iter();
                files
                    .map(|file| path::resolve(name, &file.what))
                    .collect_small()
            }
            _ => match resource.entry_file(&self.known, host) {
                Some(path) if path != name => [[kind.name, "#", &path].concat(), path].into(),
                _ => [name.into()].into(),
            },
        }
    }

    /// The edits that a reference seems to match.
    fn edits_near(&self, to: &Reference) -> Vec<&Edit> {
        if !to.name().starts_with('/') {
            return Vec::new();
        }
        let is_file = Type::from_name(to.kind()).is_some_and(|kind| kind.behaviour.is_file);
        let is_folder = is_file && wildcard::is_in(to.name());
        let pattern = if is_folder { to.name() } else { to.as_str() };
        let keys = self.edits.matching(pattern);
        let edits = keys.iter().filter_map(|key| self.edits.by_key.get(key));
        let newest_first = edits.flat_map(|edits| edits.iter().rev());
        newest_first.take(COMPARED).collect_small()
    }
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
            let mut actions = ready.deltas.0.iter().map(|delta| delta.action);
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
        || (refreshed.is_none() && session.is_triggered(&subscriber.common))
        || (is_skipped && outlook(subscriber, &plan.env(&*stage.host)) == Outlook::Never)
    {
        return;
    }
    let private = stage.private();
    let title = &subscriber.without(&private).title();
    let names: Vec<&str> = missed.iter().map(|name| &**name).collect_small();
    let text = &format!(
        "{title} is not refreshed, since a reference matches only its own type and name: add {} \
         to `subscribe`, and refresh it once yourself",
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
