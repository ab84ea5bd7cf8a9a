//! Bundles of a manifest that is not in a folder yet, as `ccm mesh publish` makes them.

use std::path::Path;

use ccm_core::host::{Attributes, Content, Files};
use ccm_core::{Error, Result};

use super::index::MANIFEST;
use super::{NewBundle, SecretKey, create, verify};
use crate::Linux;
use crate::unpack::PrivateFolder;

/// Largest bundle in bytes: a manifest and its signed index.
const LARGEST: u64 = 64 << 20;

/// A bundle of one manifest for the machine of this name. If the manifest is the one in the bundle
/// `before`, the result is the same bytes. Otherwise its version is one more.
///
/// # Errors
/// If `before` is not signed with this key, or if temporary files cannot be written.
pub fn of_manifest(
    machine: &mut Linux,
    name: &str,
    manifest: &str,
    before: Option<&[u8]>,
    key: &SecretKey,
) -> Result<Vec<u8>> {
    let private = PrivateFolder::new()?;
    let path = |name: &str| private.path().join(name).to_string_lossy().into_owned();
    let (folder, output) = (path("manifest"), path("bundle"));
    let mode = |mode| Attributes {
        mode: Some(mode),
        ..Attributes::default()
    };
    machine.make_directory(&folder, &mode(0o700))?;
    let file = Path::new(&folder).join(MANIFEST);
    let file = file.to_string_lossy();
    machine.write(&file, Content::Bytes(manifest.as_bytes()), &mode(0o600))?;
    let mut make = |version| {
        let new = NewBundle {
            folder: &folder,
            output: &output,
            key_file: "",
            name: Some(name.to_owned()),
            version: Some(version),
            machine: Some(name.to_owned()),
        };
        create(machine, &new, key)?;
        machine.read(&output, LARGEST)
    };
    let Some(mut known) = before else {
        return make(1);
    };
    let seal = verify(&Linux::new(), name, &mut known, &[key.public()])?;
    let same = make(seal.version)?;
    if Some(&*same) == before {
        return Ok(same);
    }
    let next = seal.version.checked_add(1);
    make(next.ok_or_else(|| Error::limit(format!("{name} has the largest version")))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_changed_manifest_gets_a_new_version() {
        let mut machine = Linux::new();
        let key = SecretKey::new([7; 32], [1; 8]);
        let mut make = |text: &str, before: Option<&[u8]>, key: &SecretKey| {
            of_manifest(&mut machine, "nas", text, before, key)
        };
        let first = make("ccm: {}\n", None, &key).unwrap();
        assert_eq!(make("ccm: {}\n", Some(&first), &key).unwrap(), first);
        let second = make("ccm: {resources: []}\n", Some(&first), &key).unwrap();
        let seal = verify(&Linux::new(), "nas", &mut &*second, &[key.public()]);
        let seal = seal.unwrap();
        assert_eq!((seal.version, seal.machine.as_deref()), (2, Some("nas")));
        let other = SecretKey::new([8; 32], [2; 8]);
        assert!(make("ccm: {}\n", Some(&first), &other).is_err());
    }
}
