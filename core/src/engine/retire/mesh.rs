//! Identifies the mesh of a run. A machine may follow several, and each retires only its own blocks.
//!
//! A roster has no name, so the site of a mesh is a digest of where its manifests come from. A block
//! belongs to the mesh that has named it last: a roster that has moved takes over its blocks in its
//! first run. A block that it drops in that same run stays, and is reported once.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::inventory::Inventory;
use super::record;
use crate::engine::{Note, Run, Session, Stage};
use crate::host::Files;
use crate::need;
use crate::resource::contents;
use crate::resource::retire::{Entry, MESH, digest, start_of_lines};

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

/// Warns once of each `foreign` block of another mesh, which may be this one from another place.
pub(super) fn report_others(foreign: &[usize], inventory: &mut Inventory, stage: &mut Stage<'_>) {
    let Inventory { scope, record, .. } = inventory;
    if scope.mesh.is_none() {
        return;
    }
    let is_new = |entry: &Entry| !entry.is_reported && entry.mesh().is_some() && !scope.has(entry);
    for mut entry in Vec::from_iter(record.open(foreign).filter(is_new)) {
        let (private, id) = (stage.private(), entry.id());
        let text = format!(
            "{id} keeps its block {}, which came from another roster, or from another place. If no \
             mesh needs that block, remove it",
            entry.word(2)
        );
        let (title, text) = (&*private.hide(&id), &*private.hide(&text));
        stage.observer.note(&Note::Warning { title, text });
        entry.is_reported = true;
        record.put(&entry);
    }
}
