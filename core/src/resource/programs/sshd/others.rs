//! What the resources of a run do to a line that sshd prefers.
//!
//! Earlier resources count like later ones, since a dry run has not made their changes.

use super::{DROP_INS, Entry, has_line, wants_of};
use crate::host::Host;
use crate::resource::system::managed::with_parents;
use crate::resource::system::sweep::Sweep;
use crate::resource::system::{manifests, text_file};
use crate::resource::types::file::File;
use crate::resource::{Ready, RunCache};
use crate::text::ssh_config::Setting;
use crate::text::{lines, path};

impl Entry {
    /// Whether a resource of the run removes or replaces the line.
    pub(crate) fn is_removed(&self, cache: &RunCache, host: &dyn Host) -> bool {
        let path = &*self.path;
        let old = text_file::read(path, host).unwrap_or_default();
        if !has_line(&old, &self.line) {
            return false;
        }
        let removes = |resource: &Ready| {
            let desired_state = wants_of(resource, host);
            let new = desired_state
                .edits(path)
                .then(|| resource.edited(path, &old, Some(host)));
            let writes = resource.writes(cache, host);
            match new {
                Some(new) => new.is_some_and(|new| !has_line(&new, &self.line)),
                None => {
                    &*resource.common.ensure == "absent"
                        && writes.files().any(|file| is_within(path, file))
                }
            }
        };
        let spares = |resource: &Ready| resource.writes(cache, host).covers(path);
        let editors = manifests::editors_of(&|target| is_within(path, target), cache, host);
        editors.iter().any(removes)
            || (editors.iter().any(|editor| purges(editor, path)) && !editors.iter().any(spares))
    }

    /// Whether the run writes the line, or a drop-in that sets the keyword even earlier.
    pub(super) fn is_decided_by_site(&self, cache: &RunCache, host: &dyn Host) -> bool {
        let (path, directory) = (&*self.path, path::parent(&self.path));
        let is_earlier = |file: &str| {
            let is_drop_in = file.contains(DROP_INS) && file.ends_with(".conf");
            is_drop_in && file < path && path::parent(file) == directory
        };
        let has_keyword = |file: &[u8]| {
            let settings = lines::split(file).filter_map(Setting::of);
            let mut global = settings.take_while(|setting| setting.keyword != "match");
            global.any(|setting| setting.keyword == self.setting.keyword)
        };
        let decides = |resource: &Ready| {
            let (desired_state, writes) = (wants_of(resource, host), resource.writes(cache, host));
            let earlier = writes.files().filter(|file| is_earlier(file));
            let mut contents = earlier.filter_map(|file| resource.edited(file, b"", Some(host)));
            let own = || resource.edited(path, b"", Some(host));
            desired_state.is_whole(path)
                || (desired_state.edits(path)
                    && own().is_some_and(|own| has_line(&own, &self.line)))
                || contents.any(|content| has_keyword(&content))
        };
        let is_near = |target: &str| is_within(path, target) || is_earlier(target);
        let editors = manifests::editors_of(&is_near, cache, host);
        editors.iter().any(decides)
    }
}

/// Whether a resource above `path` removes that file if no resource names it.
fn purges(resource: &Ready, path: &str) -> bool {
    let keeps = |file: &File| file.keeps(&resource.common.name, path);
    matches!(
        (resource.kind.interaction.sweep)(resource),
        Some(Sweep::Files)
    ) && !resource.own().is_some_and(keeps)
}

fn is_within(path: &str, top: &str) -> bool {
    top == "/" || with_parents(path).any(|above| above == top)
}
