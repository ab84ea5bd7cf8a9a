//! Dry runs: what the resources before a resource would have created by the time it runs.
//!
//! On a fresh machine the service of a package cannot be found, and neither can the directory of
//! its configuration. That is an error only if the real run would meet it too.
//!
//! In a real run, the same is missing after a package has failed, and the error says so.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Event;
use super::event::{Outcome, Properties};
use crate::error::Error;
use crate::resource::{REMOVAL_OF, Type};
use crate::value::{NameMap, Text};

/// The changes that a dry run would have made so far, and the packages that have failed.
#[derive(Debug, Default)]
pub(super) struct Forecast {
    expected: Vec<Change>,
    failed: Vec<Change>,
    /// The titles of the resources that would have been removed, by `type#name`.
    removed: NameMap<String>,
}

#[derive(Debug)]
struct Change {
    kind: &'static Type,
    name: Text,
    title: String,
    /// A path that it creates.
    path: Option<String>,
}

impl Forecast {
    /// Remembers what a resource would have done.
    pub(super) fn add(&mut self, event: &Event) {
        let creates = !matches!(&*event.requested, "absent" | "purged" | "stopped");
        if !creates && event.noop && event.outcome.changed {
            let id = [event.kind.name, "#", &event.name].concat();
            self.removed.insert(id.into(), event.title());
        }
        let changes = match event.outcome {
            _ if !creates => return,
            Outcome { failed: true, .. } if event.kind.installs => &mut self.failed,
            Outcome { changed: true, .. } if event.noop => &mut self.expected,
            _ => return,
        };
        changes.push(Change {
            kind: event.kind,
            name: event.name.clone(),
            title: event.title(),
            path: match &event.properties {
                Some(Properties::Resolved(resource)) => resource.creates().map(Into::into),
                Some(Properties::Written(_)) | None => None,
            },
        });
    }

    /// The change that would create what an error says is missing, as `once package#chrony is
    /// installed`. A local file is one beside the manifest.
    pub(super) fn explain(&self, error: &Error, is_local: bool) -> Option<String> {
        if let Some(id) = error.missing()?.strip_prefix(REMOVAL_OF) {
            return Some(format!("once {} is removed", self.removed.get(id)?));
        }
        let Change { kind, title, .. } = creator(&self.expected, error.missing()?, is_local)?;
        Some(format!("once {title} {}", kind.done))
    }

    /// Adds the failed package that would have created what an error says is missing.
    pub(super) fn blame(&self, error: Error) -> Error {
        let missing = error.missing().filter(|it| !it.starts_with(REMOVAL_OF));
        match missing.and_then(|missing| creator(&self.failed, missing, false)) {
            Some(Change { title, .. }) => error.doing(format!("after {title} failed")),
            None => error,
        }
    }
}

/// The change that may create what is missing.
///
/// What a package or a command creates is not known. Of several, one with a similar name is chosen,
/// else the latest.
fn creator<'a>(changes: &'a [Change], missing: &str, is_local: bool) -> Option<&'a Change> {
    let may_create = |change: &&Change| {
        change.path.as_deref() == Some(missing) || (change.kind.may_create)(&change.name, missing)
    };
    let is_similar = |change: &&Change| missing.contains(&*change.name);
    let reaches = |change: &&Change| !is_local || !change.kind.is_of_the_system;
    let mut creators = changes.iter().rev().filter(reaches).filter(may_create);
    let latest = creators.clone().next()?;
    Some(creators.find(is_similar).unwrap_or(latest))
}
