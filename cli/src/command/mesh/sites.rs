//! Collects the files that `push` and `publish` carry to each machine.

use ccm_core::engine::check::Check;
use ccm_core::host::{FileKind, Files};
use ccm_core::manifest::{SecretFile, Unsent};
use ccm_core::span::Source;
use ccm_core::text::path;
use ccm_core::{Error, Result};
use ccm_platform::bundle::LeftOut;
use ccm_platform::site::Site;
use ccm_platform::{Linux, source};

use super::checks::Manifests;
use crate::run::site::{Collection, DATA_FILES, private_files};

/// The sites of a mesh. Like the manifests, each is made again when it is needed.
pub(super) struct Sites<'a> {
    pub(super) manifests: &'a Manifests<'a>,
    pub(super) left_out: LeftOut,
}

impl<'a> Sites<'a> {
    /// Leaves out the private files of all machines, since a folder that one machine gets may hold
    /// those of another.
    pub(super) fn of(manifests: &'a Manifests<'a>, host: &Linux) -> Self {
        let Manifests {
            mesh, directory, ..
        } = manifests;
        let mut left_out = private_files(directory);
        for written in mesh.record().names().filter_map(|node| mesh.manifest(node)) {
            let file = source::manifest_of(&path::join(&[directory, written]));
            // A broken manifest is reported for its own machine, which `--only` may leave out.
            let Ok(manifest) = file.and_then(|file| source::load_data(host, &file)) else {
                continue;
            };
            for name in DATA_FILES {
                left_out.add(&path::join(&[&manifest.folder, name]));
            }
            for file in SecretFile::all_of(&manifest.into_data()).unwrap_or_default() {
                left_out.add(&file.name);
            }
        }
        Self {
            manifests,
            left_out,
        }
    }

    /// A machine's composed manifest, and a collection that has only that manifest.
    pub(super) fn start(&self, node: &str) -> Result<(Source, Collection)> {
        let manifest = self.manifests.compose(node)?;
        let site = Site::of_bytes(manifest.name(), manifest.text().into());
        let file = path::join(&[&self.manifests.directory, manifest.name()]);
        Ok((manifest, Collection::new(&file, site)?))
    }

    /// Collects a machine's composed manifest and the files that it names, without the secrets.
    pub(super) fn collect(&self, node: &str, host: &Linux) -> Result<(Collection, Unsent)> {
        let (manifest, mut collection) = self.start(node)?;
        let unsent = collection.add_files(&manifest, &self.left_out, host)?;
        Ok((collection, unsent))
    }

    /// Requires that a machine gets the files that its check has used. Returns the warnings of the
    /// collection.
    pub(super) fn require_files(
        &self,
        node: &str,
        check: &Check,
        host: &Linux,
    ) -> Result<Vec<Error>> {
        let (collection, unsent) = self.collect(node, host)?;
        for file in check.files().filter(|_| unsent.computed > 0) {
            let is_file = matches!(host.stat_target(file), Ok(Some(found)) if found.kind == FileKind::Regular);
            if is_file && !collection.site.has(&collection.name_of(file)?) {
                return Err(Error::invalid(format!(
                    "{file} would not be sent: start a computed path with a folder, as in \
                     files/{{{{ Data.name }}}}, and do not list the file in .ccmignore"
                )));
            }
        }
        Ok(unsent.warnings)
    }
}
