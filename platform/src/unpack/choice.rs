//! Chooses the manifest of a tarball. A repository has many, and the wrong one would give a machine
//! the configuration of another.

use ccm_core::host::Files;
use ccm_core::manifest::applied_by;
use ccm_core::text::path;
use ccm_core::{Error, Result};

use super::Unpacked;
use crate::Linux;

impl Unpacked {
    /// The member that `--manifest` names. The name starts at the top of the archive, or in a folder
    /// that encloses all members.
    pub(crate) fn chosen(&self, machine: &Linux, archive: &str, name: &str) -> Result<String> {
        let mut start = String::new();
        while !name.is_empty() && path::is_local(name) {
            for file in ["", MANIFEST] {
                let member = path::join(&[&start, name, file]);
                if self.folder().join(&member).is_file() {
                    return Ok(member);
                }
            }
            let mut entries = machine.list(&self.path_of(&start)).unwrap_or_default();
            entries.retain(|entry| !is_stray(entry));
            let [only] = &*entries else { break };
            start = path::join(&[&start, only]);
        }
        Err(Error::invalid(format!(
            "--manifest: {archive} has no manifest {name:?}: give the path of a file or folder \
             inside it, as `tar tf` lists it"
        )))
    }

    /// The first `manifest.yaml` of those nearest to the top.
    ///
    /// # Errors
    /// If no manifest is found, or the nearest seems to be a role or one of several machines.
    pub(crate) fn nearest(&self, machine: &Linux, archive: &str) -> Result<String> {
        let refuse =
            |text| Err(Error::invalid(text).with_hint("choose a manifest with --manifest"));
        let Some(nearest) = self.nearest.as_deref() else {
            return refuse(format!("{MANIFEST} not found in {archive}"));
        };
        match self.doubt_about(machine, nearest) {
            Some(doubt) => refuse(format!(
                "{archive} has no {MANIFEST} at its top, and {nearest} {doubt}"
            )),
            None => Ok(nearest.into()),
        }
    }

    /// Why `nearest` may not be the manifest of the whole archive.
    fn doubt_about(&self, machine: &Linux, nearest: &str) -> Option<String> {
        let (folder, _) = nearest.rsplit_once('/')?;
        let depth = |name: &str| name.split('/').count();
        let is_rival = |name: &&str| {
            matches!(name.rsplit_once('.'), Some((_, "yaml" | "yml" | "json")))
                && depth(name) <= depth(nearest)
                && path::parent(name) != folder
                && !name.split('/').any(is_stray)
        };
        let members = self.modes.iter().map(|(name, _)| &**name);
        let members = members.chain(self.links.names());
        let rivals: Vec<&str> = members.filter(is_rival).collect();
        rivals.first()?;
        let top = self.path_of("");
        if applied_by(&rivals, &top, machine)
            .get(&self.path_of(nearest))
            .is_some()
        {
            return Some("is a role of another manifest".into());
        }
        let children = applied_by(&[nearest], &top, machine);
        let sibling = rivals.iter().find(|name| {
            path::name(name) == MANIFEST
                && path::parent(&path::parent(name)) == path::parent(folder)
                && children.get(&self.path_of(name)).is_none()
        })?;
        Some(format!("does not apply {sibling}"))
    }

    /// The absolute path of a member.
    pub(crate) fn path_of(&self, member: &str) -> String {
        path::join(&[&self.folder().to_string_lossy(), member])
    }
}

/// Whether a file name is one that tools add, such as `._site` and `.DS_Store` of macOS.
fn is_stray(name: &str) -> bool {
    name.starts_with("._") || matches!(name, ".DS_Store" | "__MACOSX" | "pax_global_header")
}

const MANIFEST: &str = "manifest.yaml";
