//! What `publish` and `compose --key` share: the check of a release, the contents of each machine's
//! bundle, and its version.
//!
//! A version is the current time in milliseconds, so versions keep increasing even if the earlier
//! bundles are lost or the key changes. It also always exceeds the previous bundle's version,
//! regardless of the clock.

use ccm_core::span::Source;
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::bundle::Contents;

use super::checks::{Checker, Manifests};
use super::sites::Sites;
use crate::console::logger::Console;
use crate::run::load::top_of;

/// A machine's composed manifest, and the members of its bundle.
pub(super) struct Publication {
    pub(super) manifest: Source,
    pub(super) contents: Contents,
    /// Warnings about the files that cannot be sent.
    pub(super) warnings: Vec<Error>,
}

/// How a publication is made.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Signed,
    Unsigned,
    /// Unsigned, and the files that modules name are not looked for.
    Unchecked,
}

impl Sites<'_> {
    /// Checks the machines and their files, and prints all mistakes. Returns true if there are none.
    pub(super) fn pass(
        &self,
        nodes: &[&str],
        hiera: &[String],
        host: &Linux,
        console: &Console,
    ) -> Result<bool> {
        let checker = Checker::new(self.manifests, Some(hiera), host, console)?;
        Ok(checker.passes(nodes, &|node, check| {
            Ok(self.require_files(node, check, host)?.1)
        }))
    }

    /// Reads a machine's manifest with its files, and with its secrets still encrypted.
    pub(super) fn publication(
        &self,
        node: &str,
        form: Form,
        host: &Linux,
        console: &Console,
    ) -> Result<Publication> {
        let read = || {
            let (manifest, mut collection) = self.start(node)?;
            let Manifests {
                mesh, directory, ..
            } = self.manifests;
            let mut warnings = Vec::new();
            if form != Form::Unchecked || mesh.manifest(node).is_some() {
                let unsent = collection.add_files(&manifest, &self.left_out, host)?;
                unsent.require_usable(&|_| true)?;
                collection.require_copyable(&unsent)?;
                warnings = unsent.warnings;
            }
            let contents = match collection.site.first_named() {
                None => Contents::of_manifest(manifest.text())?,
                Some(file) if form != Form::Signed => {
                    return Err(Error::invalid(format!(
                        "only a signed bundle can carry files such as {file}: give --key, with a \
                         key from `ccm bundle keygen`"
                    )));
                }
                Some(_) => {
                    let top = top_of(&manifest, directory, host, console)?;
                    collection.into_contents(&top, host, console)?
                }
            };
            Ok(Publication {
                manifest,
                contents,
                warnings,
            })
        };
        read().map_err(|error| error.doing(format!("for {node}")))
    }
}

/// The time in milliseconds since the Unix epoch.
pub(super) fn now() -> u64 {
    u64::try_from(ccm_platform::now().nanos_since_epoch() / 1_000_000).unwrap_or(0)
}

/// The version of the bundle `name` that follows the version `before`. It is at least `lowest`.
pub(super) fn next_version(name: &str, before: Option<u64>, lowest: u64) -> Result<u64> {
    let next = before.unwrap_or(0).checked_add(1).ok_or_else(|| {
        Error::limit(format!(
            "cannot increase the version of {name}: it is at its maximum"
        ))
    })?;
    Ok(next.max(lowest))
}
