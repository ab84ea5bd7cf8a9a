//! Keeps a publish from overwriting or removing what another one has stored since it began.
//!
//! Each write is a compare-and-swap against the listing from the start. A staged roll-out also
//! watches the objects that it is not about to write: a revert changes only the machines that the
//! roll-out has already reached, but must stop it for the others too.

use std::cell::Cell;

use ccm_core::agent::fleet::revision;
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};
use ccm_platform::fleet::{Object, Replaced};

use super::plan::{Item, Publisher, Read};
use super::signing::Publication;

/// Sequence numbers of the bucket's stream, which tell earlier writes from later ones.
pub(super) struct Marks {
    /// The newest object of the listing.
    listed: u64,
    /// The newest message when the publish began. The listing of a replica may lag behind it.
    began: u64,
    /// The newest message that this publish knows of, including its own writes. `None` if the user
    /// may not read the stream's info, so that the server logs no further refusals.
    expected: Cell<Option<u64>>,
}

impl Marks {
    pub(super) fn new(began: Option<u64>, objects: &NameMap<Object>) -> Self {
        let sequences = objects.iter().map(|(_, object)| object.sequence());
        let listed = sequences.max().unwrap_or(0);
        let began = began.unwrap_or(0).max(listed);
        Self {
            listed,
            began,
            expected: Cell::new(Some(began)),
        }
    }
}

impl Publisher<'_> {
    /// Stores an object, unless another publish has changed it.
    pub(super) fn replace(&self, name: &str, content: &[u8]) -> Result<Replaced> {
        let mut outcome = self
            .buckets
            .replace(name, self.objects.get(name), content)?;
        if let Replaced::Found(Some(found)) = &outcome
            && self.is_earlier(name, Some(found))
        {
            outcome = self.buckets.replace(name, Some(found), content)?;
        }
        if let Replaced::Stored(messages) = outcome {
            let expected = &self.marks.expected;
            expected.set(expected.get().map(|last| last.saturating_add(messages)));
        }
        Ok(outcome)
    }

    /// Removes a listed object, unless another publish has replaced it.
    pub(super) fn remove(&self, name: &str) -> Result<()> {
        let Some(listed) = self.objects.get(name) else {
            return Ok(());
        };
        let mut found = self.buckets.remove_listed(listed)?;
        if let Some(object) = found.take_if(|found| self.is_earlier(name, Some(found))) {
            found = self.buckets.remove_listed(&object)?;
        }
        found.map_or(Ok(()), |_| Err(self.conflict(name, "changed")))
    }

    /// Fails if another publish has changed any of these machines. The bucket is listed again only
    /// if its sequence number has changed. An error in reading the bucket is ignored.
    pub(super) fn require_no_conflict(&self, items: &[Item<'_>], read: &Read<'_>) -> Result<()> {
        let expected = self.marks.expected.get();
        let sequence = match expected.map(|_| self.buckets.sequence()) {
            None => None,
            Some(Ok(sequence)) if sequence != expected => sequence,
            Some(_) => return Ok(()),
        };
        let Ok(Some(objects)) = self.buckets.objects(false) else {
            return Ok(());
        };
        for item in items {
            for name in [&item.name, item.node] {
                let found = objects.get(name);
                if !self.is_earlier(name, found) && !item.is_in(found) {
                    self.join(item, name, found, &read(item.node)?)?;
                }
            }
        }
        self.marks.expected.set(sequence);
        Ok(())
    }

    /// Accepts what another publish has stored for a machine, if it has the planned contents. Two
    /// bundles with the same contents differ in their version, so `item` takes that of the other.
    pub(super) fn join(
        &self,
        item: &Item<'_>,
        name: &str,
        found: Option<&Object>,
        new: &Publication,
    ) -> Result<()> {
        let Some(object) = found else {
            return Err(self.conflict(name, "removed"));
        };
        if item.is_in(found) {
            return Ok(());
        }
        // Every publish writes `NODE.ccm` before `NODE`, so that object decides the version.
        if let Some(key) = self.key.as_ref().filter(|_| name == item.name)
            && let Some(version) = self.verified_version(name, key)?
            && version >= self.counter
            && revision(&new.contents.for_machine(item.node, version, key)?) == object.revision
        {
            item.revision.replace(object.revision.clone());
            item.version.set(version);
            return Ok(());
        }
        Err(self.conflict(name, "changed"))
    }

    /// Whether the bucket already had `found` under this name when this publish began.
    fn is_earlier(&self, name: &str, found: Option<&Object>) -> bool {
        let Marks { listed, began, .. } = self.marks;
        let identity = |object: &Object| (object.sequence(), object.revision.clone());
        found.map(identity) == self.objects.get(name).map(identity)
            || found.is_some_and(|found| listed < found.sequence() && found.sequence() <= began)
    }

    fn conflict(&self, name: &str, what: &str) -> Error {
        Error::invalid(format!(
            "the publish has stopped: somebody else has {what} obj://{}/{name} since it began; \
             get their changes before you publish again, or you would overwrite them",
            self.bucket
        ))
    }
}
