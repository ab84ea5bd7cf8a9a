//! Collects the files that `push` and `publish` carry to each machine.

use ccm_core::engine::check::Check;
use ccm_core::host::Files;
use ccm_core::manifest::{SecretFile, Unsent};
use ccm_core::span::Source;
use ccm_core::text::path;
use ccm_core::yaml::{self, Limits};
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
    ///
    /// # Errors
    /// If a manifest is so broken that its `secrets` are not known. Other mistakes are reported for
    /// their own machine, which `--only` may leave out.
    pub(super) fn of(manifests: &'a Manifests<'a>, host: &Linux) -> Result<Self> {
        let Manifests {
            mesh, directory, ..
        } = manifests;
        let mut left_out = private_files(directory);
        for node in mesh.record().names() {
            let file = mesh
                .manifest(node)
                .map(|written| path::join(&[directory, written]));
            let Some(Ok(file)) = file.as_deref().map(source::manifest_of) else {
                continue;
            };
            for name in DATA_FILES {
                left_out.add(&path::join(&[&path::parent(&file), name]));
            }
            let secrets = secrets_of(&file, host)
                .map_err(|error| error.doing(format!("looking for the secrets of {node}")))?;
            for file in secrets {
                left_out.add(&file.name);
            }
        }
        Ok(Self {
            manifests,
            left_out,
        })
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

    /// Requires that a machine gets the files that its check has used. Returns the collection and
    /// its warnings.
    #[cfg(any(feature = "nats", feature = "ssh"))]
    pub(super) fn require_files(
        &self,
        node: &str,
        check: &Check,
        host: &Linux,
    ) -> Result<(Collection, Vec<Error>)> {
        let (collection, mut unsent) = self.collect(node, host)?;
        let lacking = collection.lacking(check, &unsent, host)?;
        match lacking.iter().find(|error| error.lint().is_none()) {
            Some(error) if unsent.computed > 0 => return Err(error.copy()),
            // Each computed path has its folder, from which a machine's own facts may choose.
            _ => unsent.warnings.extend(lacking),
        }
        Ok((collection, unsent.warnings))
    }

    /// Returns an error for each file that a machine's check has used, and that its site lacks.
    pub(super) fn lacking(&self, node: &str, check: &Check, host: &Linux) -> Result<Vec<Error>> {
        if check.files().next().is_none() {
            return Ok(Vec::new());
        }
        let (collection, unsent) = self.collect(node, host)?;
        collection.lacking(check, &unsent, host)
    }
}

/// The files of secrets that the manifest in `file` lists.
///
/// # Errors
/// If the manifest has the word `secrets`, and it or that list is invalid.
fn secrets_of(file: &str, host: &Linux) -> Result<Vec<SecretFile>> {
    let has_word = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).contains("secrets");
    let manifest = match source::load_data(host, file) {
        Ok(loaded) => loaded.into_data(),
        // One byte that is not UTF-8 is enough for this error.
        Err(error) if host.read(file, 16 << 20).is_ok_and(has_word) => return Err(error),
        Err(_) => return Ok(Vec::new()),
    };
    if manifest.text().contains("secrets") {
        yaml::read(&manifest, &Limits::default())?;
    }
    SecretFile::all_of(&manifest)
}
