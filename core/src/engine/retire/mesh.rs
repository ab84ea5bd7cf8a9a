//! Identifies the mesh of a run. A machine may follow several, and each retires only its own blocks.
//!
//! A roster has no name, so the site of a mesh is a digest of where its manifests come from. A block
//! belongs to the mesh that has named it last: a roster that has moved takes over its blocks in its
//! first run. A block that it drops in that same run stays, and is reported once.

use alloc::format;
use alloc::string::String;

use super::{Retiring, record};
use crate::engine::{Note, Run, Session, Stage};
use crate::host::Files;
use crate::need;
use crate::resource::contents;
use crate::resource::retire::{MESH, digest, start_of_lines};

impl Session {
    /// Sets what identifies the run's mesh, if the identity of its top manifest does not.
    #[doc(hidden)]
    pub fn set_mesh_origin(&mut self, origin: String) {
        self.mesh_origin.set(origin);
    }
}

/// The site of the run's mesh. An address may have a password, so it is not stored.
pub(super) fn site(run: &Run, session: &Session) -> String {
    let top = run.chain.first().map_or("", |identity| identity);
    let origin = session.mesh_origin.get().map_or(top, |origin| origin);
    [MESH, &digest(origin.as_bytes())].concat()
}

/// Whether the record has any block of a mesh, so that even a machine without modules needs a run.
#[must_use]
pub fn has_mesh_blocks(files: &dyn Files) -> bool {
    need!("retire", false);
    let entries = record::peek(&start_of_lines(contents::KIND, None), files);
    entries.iter().any(|entry| entry.mesh().is_some())
}

impl Retiring {
    /// Whether the record has a block of the mesh with this site.
    pub(super) fn has_blocks_of(&self, site: &str) -> bool {
        let start = start_of_lines(contents::KIND, None);
        let mut slots = self.record.starting_with(&start);
        slots.any(|slot| self.record.line(slot).contains(site))
    }

    /// Warns once of each block of another mesh, which may be this one from another place.
    pub(super) fn report_other_meshes(&mut self, stage: &mut Stage<'_>) {
        if self.reach.mesh.is_none() {
            return;
        }
        for slot in core::mem::take(&mut self.ahead.foreign) {
            let entry = self.record.entry(slot).filter(|entry| !entry.is_reported);
            let entry = entry.filter(|entry| entry.mesh().is_some() && !self.reach.has(entry));
            let Some(mut entry) = entry.filter(|_| self.record.is_open(slot)) else {
                continue;
            };
            let (private, id) = (stage.private(), entry.id());
            let text = format!(
                "{id} keeps its block {}, which came from another roster, or from another place. \
                 If no mesh needs that block, remove it",
                entry.word(2)
            );
            let (title, text) = (&*private.hide(&id), &*private.hide(&text));
            stage.observer.note(&Note::Warning { title, text });
            entry.is_reported = true;
            self.record.put(&entry);
        }
    }
}
