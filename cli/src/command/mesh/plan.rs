//! Compares the manifests of a mesh with a bucket, and stores those that differ.
//!
//! Each machine has two objects with the same content: `NODE.ccm` or `NODE.yaml`, and `NODE`, which
//! keeps its name when a fleet starts to sign.
//!
//! A plan stores only revisions, because the total size of the manifests is quadratic in the number
//! of machines. Each manifest and its files are read again when they are stored, and must
//! produce the same bytes.
//!
//! The previous bundle's version is trusted only if this key signed it. Otherwise the server could
//! trick us into signing the maximum version, and no update would ever be accepted again.

use std::cell::{Cell, RefCell};

use ccm_core::agent::fleet::{self, Status, revision};
use ccm_core::text::diff;
use ccm_core::value::{NameMap, NameSet};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::bundle::{self, Contents, SecretKey};
use ccm_platform::fleet::{Buckets, Object, Replaced};

use super::conflicts::Marks;
use super::signing::{self, Publication};

/// Publishes manifests to a bucket. It holds the list of existing objects and the signing key.
pub(super) struct Publisher<'a> {
    host: &'a Linux,
    pub(super) bucket: &'a str,
    pub(super) buckets: Buckets<'a>,
    pub(super) objects: NameMap<Object>,
    pub(super) marks: Marks,
    pub(super) key: Option<SecretKey>,
    /// The minimum bundle version. Bundles with a lower version are signed again.
    pub(super) counter: u64,
    /// The time when the publisher was opened, in milliseconds since the Unix epoch.
    now: u64,
    /// The content of [`VERSIONS`], by revision.
    versions: NameMap<u64>,
}

/// Reads what is to be published for a machine.
pub(super) type Read<'a> = dyn Fn(&str) -> Result<Publication> + 'a;

/// The manifest or bundle that is to be published for a machine. [`Publisher::join`] may change its
/// revision and version.
pub(super) struct Item<'a> {
    pub(super) node: &'a str,
    /// `NODE.ccm` or `NODE.yaml`.
    pub(super) name: String,
    pub(super) revision: RefCell<String>,
    /// Whether either of the machine's two objects must be updated to this revision.
    pub(super) is_new: bool,
    /// The version of the bundle; 0 if the manifest is not signed.
    pub(super) version: Cell<u64>,
}

impl Item<'_> {
    /// Whether `object` has this item's revision.
    pub(super) fn is_in(&self, object: Option<&Object>) -> bool {
        object.is_some_and(|object| object.revision == *self.revision.borrow())
    }
}

/// The name of the object that lists `REVISION VERSION` for each bundle. The list only serves to
/// avoid downloads: a bundle is unchanged if signing the manifest with the listed version produces
/// the same revision.
const VERSIONS: &str = "mesh.versions";

/// Lists the machines that have a manifest in `objects`. Each name is paired with the machine's
/// object that has no file extension.
pub(super) fn machines(objects: &NameMap<Object>) -> Vec<(&str, &Object)> {
    let has = |node: &str, ending| objects.get(&[node, ending].concat()).is_some();
    let all = objects.iter().map(|(name, object)| (&**name, object));
    all.filter(|(node, _)| !node.contains('.') && (has(node, ".ccm") || has(node, ".yaml")))
        .collect()
}

impl<'a> Publisher<'a> {
    pub(super) fn open(
        host: &'a Linux,
        bucket: &'a str,
        key: Option<SecretKey>,
        counter: u64,
    ) -> Result<Self> {
        let buckets = host.buckets(bucket);
        let now = signing::now();
        let began = buckets.sequence()?;
        let objects = buckets.objects(true)?.unwrap_or_default();
        let mut publisher = Self {
            marks: Marks::new(began, &objects),
            objects,
            now,
            versions: NameMap::default(),
            host,
            bucket,
            buckets,
            key,
            counter,
        };
        let listed = publisher.read(VERSIONS)?.unwrap_or_default();
        for line in String::from_utf8_lossy(&listed).lines() {
            if let Some((revision, version)) = line.split_once(' ')
                && let Ok(version) = version.parse()
            {
                publisher.versions.insert(revision.into(), version);
            }
        }
        Ok(publisher)
    }

    /// Determines the object name, revision and version for a machine's manifest.
    pub(super) fn plan<'m>(&self, node: &'m str, new: &Publication) -> Result<Item<'m>> {
        let (name, (revision, version)) = match &self.key {
            Some(key) => (format!("{node}.ccm"), self.sign(node, &new.contents, key)?),
            None => (
                format!("{node}.yaml"),
                (revision(new.manifest.text().as_bytes()), 0),
            ),
        };
        let is_stored = self.has(&name, &revision) && self.has(node, &revision);
        Ok(Item {
            is_new: !is_stored,
            node,
            name,
            revision: revision.into(),
            version: version.into(),
        })
    }

    /// The revision and version of the bundle for a manifest. The bundle in the bucket is reused if
    /// it has these contents.
    fn sign(&self, node: &str, contents: &Contents, key: &SecretKey) -> Result<(String, u64)> {
        let name = format!("{node}.ccm");
        let mut previous = None;
        if let Some(object) = self.objects.get(&name)
            && let Some(before) = self.version_of(&name, object, key)?
        {
            let same = revision(&contents.for_machine(node, before, key)?);
            if before >= self.counter && same == object.revision {
                return Ok((same, before));
            }
            previous = Some(before);
        }
        let version = signing::next_version(&name, previous, self.now.max(self.counter))?;
        let bundle = contents.for_machine(node, version, key)?;
        Ok((revision(&bundle), version))
    }

    /// The version of a stored bundle; `None` if it is damaged or signed with another key.
    fn version_of(&self, name: &str, object: &Object, key: &SecretKey) -> Result<Option<u64>> {
        // A listed version in the past cannot raise the next version, so it need not be verified.
        let listed = self.versions.get(&object.revision).copied();
        if listed.is_some_and(|version| version < self.now) {
            return Ok(listed);
        }
        if object.is_damaged {
            return Ok(None);
        }
        self.verified_version(name, key)
    }

    /// Downloads a bundle, and returns its version if `key` has signed it.
    pub(super) fn verified_version(&self, name: &str, key: &SecretKey) -> Result<Option<u64>> {
        let content = self.buckets.read(name)?.unwrap_or_default();
        let seal = bundle::verify(self.host, name, &mut &*content, &[key.public()]);
        Ok(seal.ok().map(|seal| seal.version))
    }

    /// Returns a unified diff from what is stored for a machine to `new`.
    pub(super) fn diff(&self, item: &Item<'_>, new: &Publication) -> Result<String> {
        let text = |object: Vec<u8>| {
            bundle::unverified_outline(&object)
                .unwrap_or_else(|| String::from_utf8_lossy(&object).into_owned())
        };
        let old = text(self.read(item.node)?.unwrap_or_default());
        Ok(diff::unified(&old, &text(self.object(item, new)?)))
    }

    fn object(&self, item: &Item<'_>, new: &Publication) -> Result<Vec<u8>> {
        match &self.key {
            Some(key) => new.contents.for_machine(item.node, item.version.get(), key),
            None => Ok(new.manifest.text().into()),
        }
    }

    /// Finds the machines that are being reverted to the revision named in their last report. Such
    /// a report is stale: the machine may have applied another revision since, and crashed before
    /// reporting it. Signed manifests never repeat a revision.
    pub(super) fn returning(&self, items: &[Item<'_>]) -> Result<NameSet> {
        let is_replaced = |item: &&Item<'_>| {
            let stored = self.objects.get(&item.name);
            self.key.is_none() && stored.is_some() && !item.is_in(stored)
        };
        let mut replaced = items.iter().filter(is_replaced).peekable();
        let mut returning = NameSet::default();
        if replaced.peek().is_none() {
            return Ok(returning);
        }
        let reports = self.buckets.reports(&[])?.unwrap_or_default();
        for item in replaced {
            let report = reports.get(&fleet::key(item.node));
            let status = report.and_then(|report| Status::decode(&report.content).ok());
            if status.is_some_and(|status| status.seen.as_ref() == Some(&*item.revision.borrow())) {
                returning.insert(item.node.into());
            }
        }
        Ok(returning)
    }

    /// Uploads a machine's objects if they are out of date. `new` must be what was planned.
    pub(super) fn store(&self, item: &Item<'_>, new: &Publication) -> Result<()> {
        let mut content = self.object(item, new)?;
        if revision(&content) != *item.revision.borrow() {
            let text = format!("{} has changed since the roll-out was planned", item.name);
            return Err(Error::invalid(text));
        }
        for name in [&item.name, item.node] {
            let is_stored = self.has(name, &item.revision.borrow());
            if !is_stored && let Replaced::Found(found) = self.replace(name, &content)? {
                self.join(item, name, found.as_ref(), new)?;
                content = self.object(item, new)?;
            }
        }
        Ok(())
    }

    /// Stores the list of known bundle versions, for the next `ccm mesh publish`.
    pub(super) fn store_versions(&self, items: &[Item<'_>]) -> Result<()> {
        let is_listed = |item: &Item<'_>| self.versions.get(&item.revision.borrow()).is_some();
        if self.key.is_none() || items.iter().all(is_listed) {
            return Ok(());
        }
        let mut planned = NameMap::default();
        for item in items {
            planned.insert(item.revision.borrow().as_str().into(), item.version.get());
        }
        // Keep listing the bundles already in the bucket, since a roll-out may stop early and
        // `--only` skips machines.
        for (_, object) in self.objects.iter() {
            if let Some(version) = self.versions.get(&object.revision) {
                planned.insert(object.revision.as_str().into(), *version);
            }
        }
        let mut text = String::new();
        for (revision, version) in planned.iter() {
            text += &format!("{revision} {version}\n");
        }
        // The list of another publish may stay: a missing entry only costs a download.
        self.replace(VERSIONS, text.as_bytes()).map(drop)
    }

    fn has(&self, name: &str, revision: &str) -> bool {
        let object = self.objects.get(name);
        object.is_some_and(|object| !object.is_damaged && object.revision == revision)
    }

    /// The content of an object; `None` if it is missing or damaged.
    fn read(&self, name: &str) -> Result<Option<Vec<u8>>> {
        match self.objects.get(name) {
            Some(object) if !object.is_damaged => self.buckets.read(name),
            _ => Ok(None),
        }
    }
}
