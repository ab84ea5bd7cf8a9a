//! `ccm check --since`: what an older revision of a manifest leaves on the machine.
//!
//! Both revisions are checked, and a [`Lister`] collects the things of their resources. The module
//! `resource::things` knows what those are, and compares them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::listing::Lister;
use super::{Check, Finding, Load};
use crate::engine::retire::Scope;
use crate::engine::{Loaded, Run};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::parts::ForRetire;
use crate::resource::things::Things;
use crate::span::Location;
use crate::value::NameMap;

/// The comparison of two revisions, for one or more machines.
#[derive(Debug, Default)]
pub struct Since {
    dropped: Vec<Dropped>,
    /// The index in `dropped` of each resource, by its name and position.
    indices: NameMap<usize>,
    /// What could not be compared.
    unchecked: Check,
    is_incomplete: bool,
}

/// An old resource that leaves something on the machine.
#[derive(Debug)]
pub struct Dropped {
    /// The `type#name` of the resource.
    pub resource: String,
    /// Says what stays. It has no content of a file, and no key.
    pub message: String,
    /// The position in the old revision.
    pub site: Location,
    /// As [`Finding::machines`].
    pub machines: Vec<usize>,
}

/// One side of a comparison: the arguments of [`Check::add_machine`].
#[expect(
    missing_debug_implementations,
    reason = "a function has no such output"
)]
pub struct Revision<'a> {
    /// Gets the findings of this revision. Those of the old one are not complete.
    pub check: &'a mut Check,
    /// The top manifest.
    pub loaded: &'a Loaded,
    /// The facts and data of the machine.
    pub run: Result<Run>,
    /// Loads the child manifests.
    pub load: &'a Load<'a>,
}

impl Since {
    /// Checks both revisions for one more machine, and compares them.
    pub fn add_machine(
        &mut self,
        [old, new]: [Revision<'_>; 2],
        has_sample_facts: bool,
        host: &dyn Host,
    ) {
        let scope = Scope::between(&old.loaded.source, &new.loaded.source);
        let new = self.list(
            new,
            Lister::new(false, ForRetire::default()),
            has_sample_facts,
            host,
        );
        let old = self.list(old, Lister::new(true, scope), has_sample_facts, host);
        if let (Some(old), Some(new)) = (old, new) {
            for remains in old.remains(new) {
                if let Some(message) = remains.message {
                    self.add(remains.id, message, remains.site);
                }
                if remains.is_open {
                    let text = format!("what stays of {}: only the target can tell", remains.id);
                    let error = Error::invalid(text).at(remains.site.clone());
                    self.unchecked.add(error, false, false);
                }
            }
        }
        self.unchecked.machines += 1;
    }

    /// Notes that the resources of a revision cannot all be listed, so that nothing is compared.
    pub fn add_unlisted(&mut self, manifest: &str) {
        self.is_incomplete = true;
        let text = format!(
            "what stays: not all resources of {manifest} can be listed; run `ccm check` on it \
             to see why"
        );
        self.unchecked.add(Error::invalid(text), false, false);
    }

    /// The old resources that leave something behind, in their order. `None` if the revisions were
    /// not compared for every machine.
    #[must_use]
    pub fn dropped(&self) -> Option<&[Dropped]> {
        (!self.is_incomplete && self.unchecked.machines > 0).then_some(&*self.dropped)
    }

    /// What could not be compared. None of these findings is a mistake.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.unchecked.findings()
    }

    /// Checks a revision, and returns its things if all its resources are known.
    fn list(
        &mut self,
        side: Revision<'_>,
        mut lister: Lister,
        is_sample: bool,
        host: &dyn Host,
    ) -> Option<Things> {
        let machine = (host, side.load);
        let is_whole = (side.check).walk(side.loaded, side.run, is_sample, machine, &mut lister);
        if let Some(site) = lister.skipped.take() {
            let text = "what stays on other machines: `control` is false with this machine's \
                        facts; give theirs with --facts";
            self.unchecked
                .add(Error::invalid(text).at(site), false, false);
        }
        let things = lister.finish().filter(|_| is_whole);
        if things.is_none() {
            self.add_unlisted(side.loaded.source.name());
        }
        things
    }

    /// Adds a resource, unless another machine or another call of its role has dropped it too.
    fn add(&mut self, resource: &str, message: String, site: &Location) {
        let key = format!("{resource}\n{} {}", site.source.name(), site.span.start);
        let (machine, known) = (self.unchecked.machines, self.indices.get(&key).copied());
        match known.and_then(|index| self.dropped.get_mut(index)) {
            Some(known) if known.machines.last() == Some(&machine) => {}
            Some(known) => known.machines.push(machine),
            None => {
                self.indices.insert(key.into(), self.dropped.len());
                self.dropped.push(Dropped {
                    resource: resource.into(),
                    message,
                    site: site.clone(),
                    machines: [machine].into(),
                });
            }
        }
    }
}
