//! `ccm mesh publish`: the manifest of every machine in a bucket, where each machine finds its own.

use argh::{ArgsInfo, FromArgs};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::bundle::{self, SecretKey, key_text};

use super::files::MeshFiles;
use crate::console::logger::{Console, Level};
use crate::exit;

/// Composes for every machine, and stores the manifests in an object bucket of a NATS server.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "publish")]
pub(super) struct Publish {
    /// sign them with this secret key: NODE.ccm in place of NODE.yaml
    #[argh(option, arg_name = "SECRET")]
    key: Option<String>,
    /// the record (default: mesh.yaml)
    #[argh(option, arg_name = "SOURCE")]
    mesh: Option<String>,
    /// the folder of modules (default: modules/)
    #[argh(option, arg_name = "DIR")]
    modules: Option<String>,
    /// the NATS context (NATS_CONTEXT, or CCM)
    #[argh(option, arg_name = "NAME")]
    context: Option<String>,
    /// the bucket, which is created if it does not exist
    #[argh(positional)]
    bucket: String,
}

impl Publish {
    pub(super) fn run(self, console: &Console) -> Result<u8> {
        let mut host = Linux::new().with_nats_context(self.context);
        let key = self.key.as_deref().map(|path| secret_key(&host, path));
        let key = key.transpose()?;
        let files = MeshFiles::find(self.mesh, self.modules, &host, console)?;
        let Some(mesh) = files.read(&host, console)? else {
            return Ok(exit::FAILURE);
        };
        // All of them first: a mistake must not leave half a mesh behind.
        let network = mesh.network();
        let compose = |node| Ok((node, mesh.compose(node, &network)?.yaml()?));
        let manifests: Result<Vec<(&str, String)>> = mesh.record().names().map(compose).collect();
        for (node, manifest) in manifests? {
            let name = match key {
                Some(_) => format!("{node}.ccm"),
                None => format!("{node}.yaml"),
            };
            let before = host.object(&self.bucket, &name)?;
            let content = match &key {
                Some(key) => {
                    bundle::of_manifest(&mut host, node, &manifest, before.as_deref(), key)?
                }
                None => manifest.into_bytes(),
            };
            let word = if before.as_ref() == Some(&content) {
                "unchanged"
            } else {
                host.store_object(&self.bucket, &name, &content)?;
                "published"
            };
            // This name stays the same when a fleet starts to sign.
            if host.object(&self.bucket, node)?.as_ref() != Some(&content) {
                host.store_object(&self.bucket, node, &content)?;
            }
            let text = format!("obj://{}/{name} {word}", self.bucket);
            console.user(Level::Info, &text, &[]);
        }
        Ok(exit::SUCCESS)
    }
}

fn secret_key(host: &Linux, path: &str) -> Result<SecretKey> {
    let key = SecretKey::parse(&key_text(host, path)?);
    key.map_err(|error: Error| error.doing(path.to_owned()))
}
