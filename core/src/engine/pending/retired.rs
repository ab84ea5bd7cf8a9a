//! The refreshes that retirements have made due.
//!
//! A retired thing has no resource that a subscription could name. So such a refresh is owed to the
//! subscriber itself, by the key that the record of sites has stored. It belongs to the site and not
//! to one manifest, since the next revision may come under another name.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::due::{Changes, Due};
use super::{Pending, address};
use crate::engine::retire::Phase;
use crate::error::{Error, Result};
use crate::host::Files;
use crate::resource::{Common, Planned, Ready, Type};
use crate::value::{NameSet, Text};

/// The subscribers that must follow the retirements of one site.
#[derive(Debug, Default)]
pub(super) struct Retired {
    /// The name of the site's file in the store. It is empty in a run that retires nothing.
    file: Text,
    owed: BTreeMap<Text, Owed>,
}

/// Why a subscriber is due.
#[derive(Clone, Debug, Default)]
pub(in crate::engine) struct Owed {
    /// The retirements of this run.
    pub(in crate::engine) causes: Vec<Text>,
    /// Whether an earlier run has left the refresh.
    pub(in crate::engine) is_left: bool,
    /// Whether a retirement has come after the subscriber's turn.
    pub(in crate::engine) is_late: bool,
}

impl Pending {
    /// Takes up the refreshes that the retirements of earlier runs of a site have left.
    pub(in crate::engine) fn follow_site(&mut self, site: &str) {
        self.retired.file = ["site ", site].concat().into();
        let due = self.store.record(&self.retired.file, RETIRED);
        let keys = Vec::from_iter(due.into_iter().flat_map(|due| due.owed.iter().cloned()));
        self.add_retirement(&keys, None);
    }

    /// The key under which a resource is stored, if a retirement can refresh it. A service is the
    /// same in all roles, and a command is not.
    pub(in crate::engine) fn key(&self, resource: &Planned) -> Option<Text> {
        self.key_of(resource.kind, &resource.common)
    }

    fn key_of(&self, kind: &Type, common: &Arc<Common>) -> Option<Text> {
        if kind.interaction.restarts {
            return (!common.is_retirement).then(|| [kind.name, "#", &common.name].concat().into());
        }
        let subscriber = &self.subscribers[*self.by_address.get(&address(common))?];
        // An image must have no digest of a secret.
        let shared = subscriber.shared_entry("").filter(|_| self.is_image);
        Some(shared.unwrap_or_else(|| subscriber.entry("")))
    }

    /// Whether a resource has `subscribe` or `refreshonly`.
    pub(in crate::engine) fn is_subscriber(&self, resource: &Ready) -> bool {
        self.by_address.contains_key(&address(&resource.common))
    }

    /// Makes these subscribers due, for a retirement in a phase of this run, or else of an earlier
    /// run.
    pub(in crate::engine) fn add_retirement(
        &mut self,
        keys: &[Text],
        cause: Option<(&str, Phase)>,
    ) {
        let cause = cause.map(|(id, phase)| (Text::from(id), phase));
        for key in keys {
            let owed = self.retired.owed.entry(key.clone()).or_default();
            let Some((id, phase)) = &cause else {
                owed.is_left = true;
                continue;
            };
            owed.is_late |= *phase == Phase::Last;
            if owed.causes.last() != Some(id) {
                owed.causes.push(id.clone());
            }
        }
    }

    /// Why a resource must follow retirements, if it must.
    pub(in crate::engine) fn owed_to(&self, resource: &Ready) -> Option<&Owed> {
        let owed = Some(&self.retired.owed).filter(|owed| !owed.is_empty())?;
        owed.get(&self.key_of(resource.kind, &resource.common)?)
    }

    pub(in crate::engine) fn is_owed(&self, key: &str) -> bool {
        self.retired.owed.contains_key(key)
    }

    /// Whether a subscriber needs a second turn for a retirement.
    pub(in crate::engine) fn has_late_retirement(&self) -> bool {
        self.retired.owed.values().any(|owed| owed.is_late)
    }

    /// Notes that a resource has followed the retirements so far. Returns whether it was due.
    pub(in crate::engine) fn settle(&mut self, resource: &Ready) -> bool {
        !self.retired.owed.is_empty()
            && (self.key_of(resource.kind, &resource.common))
                .is_some_and(|key| self.retired.owed.remove(&key).is_some())
    }

    /// Forgets the refreshes of those subscribers that `exists` does not accept.
    pub(in crate::engine) fn retain_owed(&mut self, exists: &dyn Fn(&str) -> bool) {
        self.retired.owed.retain(|key, _| exists(key));
    }

    /// Forgets the late refreshes of the commands that reboot, since these get no second turn.
    pub(in crate::engine) fn spare_reboots(&mut self) {
        let commands = self
            .subscribers
            .iter()
            .map(|subscriber| &subscriber.resource);
        let reboots = commands.filter(|command| command.reboots());
        for key in Vec::from_iter(reboots.filter_map(|command| self.key(command))) {
            let is_late = |owed: &Owed| owed.is_late;
            if self.retired.owed.get(&key).is_some_and(is_late) {
                self.retired.owed.remove(&key);
            }
        }
    }

    /// Makes a command with a new key due for the same reasons as under its old one, if that has
    /// become due in a phase. The old key is among the `known`, and differs only in its digests.
    pub(in crate::engine) fn inherit(&mut self, key: &str, known: &NameSet, phase: Phase) {
        let is_alike = |other: &str| without_digests(other).eq(without_digests(key));
        let is_due = |(other, owed): &(&Text, &Owed)| {
            is_alike(other) && (owed.is_late || phase == Phase::First)
        };
        let Some((_, owed)) = self.retired.owed.iter().find(is_due) else {
            return;
        };
        let is_in_use = |other: &str| {
            let route = &other[..other.rfind('\n').map_or(0, |end| end + 1)];
            self.children.contains_key(route)
                || self
                    .unread
                    .iter()
                    .any(|unread| route.starts_with(&**unread))
        };
        // The old key may as well be that of another application, which is not due.
        let mut alike = known.iter().filter(|other| is_alike(other));
        if alike.all(|other| self.is_owed(other) || is_in_use(other)) {
            let owed = owed.clone();
            self.retired.owed.entry(key.into()).or_insert(owed);
        }
    }

    /// Saves who is due, together with the `expected` subscribers of the coming retirements.
    ///
    /// # Errors
    /// When the file cannot be written, or only in the spare directory.
    pub(in crate::engine) fn save_owed(
        &mut self,
        expected: &[Text],
        files: &mut dyn Files,
    ) -> Result<()> {
        let refusal = self.write_owed(expected, files)?;
        refusal.map_or(Ok(()), Err)
    }

    /// Returns the disk's error if the file was written to the spare directory instead.
    pub(super) fn write_owed(
        &mut self,
        expected: &[Text],
        files: &mut dyn Files,
    ) -> Result<Option<Error>> {
        let Retired { file, owed } = &self.retired;
        if file.is_empty() {
            return Ok(None);
        }
        let mut changes = Changes::default();
        let due = Due {
            owed: owed.keys().chain(expected).cloned().collect(),
            ..Due::anywhere()
        };
        changes.insert(RETIRED.into(), due);
        self.store.amend(file, &changes, files)
    }

    /// Whether the store has a file of this name for the site of the run.
    pub(super) fn is_file_of_site(&self, name: &Text) -> bool {
        self.retired.file == *name
    }
}

/// The roles that lead to the command of a key, and the command.
fn without_digests(key: &str) -> impl Iterator<Item = &str> {
    let (route, command) = key.rsplit_once('\n').unwrap_or(("", key));
    let roles = route.lines().filter_map(|line| line.split('\t').next());
    roles.chain([command])
}

/// The only record in the file of a site. No resource has this name.
const RETIRED: &str = "retired";
