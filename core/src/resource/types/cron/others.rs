//! Finds what the other resources of a run write for a job, so that the first run gives the job its
//! final line in any order of the resources.

use core::cell::OnceCell;

use crate::host::Host;
use crate::render::Env;
use crate::resource::programs::cron::UNSEARCHED;
use crate::resource::system::manifests::Manifest;
use crate::resource::{Planned, RunCache, edits, unwritten};
use crate::text::folder::is_in;
use crate::value::NameSet;

/// The paths that other resources write. They are listed once in a run.
#[derive(Debug, Default)]
pub(crate) struct Others(OnceCell<Paths>);

#[derive(Debug, Default)]
pub(super) struct Paths {
    /// The files that may be programs.
    pub(super) programs: NameSet,
    /// The `file#PATH` of the files in which a resource manages a part.
    pub(super) shared: NameSet,
}

impl Others {
    pub(super) fn paths(&self, cache: &RunCache, host: &dyn Host) -> &Paths {
        self.0.get_or_init(|| {
            let mut paths = Paths::default();
            for manifest in cache.run.manifests.borrow().all() {
                for resource in manifest.present() {
                    paths.add(resource, manifest, cache, host);
                }
            }
            paths
        })
    }
}

impl Paths {
    fn add(&mut self, resource: &Planned, manifest: &Manifest, cache: &RunCache, host: &dyn Host) {
        let (kind, common, world) = (resource.kind, &resource.common, &manifest.world);
        let name = common.name.trim_end_matches('/');
        let is_near = |folder: &&str| is_in(name, folder) || is_in(folder, name);
        if common.gives("into") {
            self.shared.add(&resource.id());
        } else if kind.interaction.is_part {
            for key in edits::possible_keys(resource, &Env::new(world, host)) {
                self.shared.add(&key);
            }
        } else if common.gives("creates")
            && let Ok(ready) = resource.preview(world, host)
            && let Some(path) =
                (kind.interaction.unpacked_file)(&ready).or(unwritten::result_of_command(&ready))
        {
            self.programs.add(path);
        } else if kind.is_path && UNSEARCHED.iter().any(is_near) {
            for path in resource.writes(world, cache, host).files() {
                self.programs.add(path);
            }
        }
    }
}
