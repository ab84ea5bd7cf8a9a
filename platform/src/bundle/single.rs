//! Builds and describes bundles in memory, for `ccm mesh publish`.

use ccm_core::text::address::SENT;
use ccm_core::text::{hex, path};
use ccm_core::{Error, Result};

use super::index::{Index, MANIFEST};
use super::{Contents, INDEX, KEY, LARGEST, SIGNATURE, SecretKey, Stream, modes, verify};
use crate::Linux;

/// Builds a bundle that contains one manifest and is restricted to the machine `name`. The output
/// is deterministic.
///
/// # Errors
/// If `name` is not a valid machine name, or the manifest is too large.
pub(crate) fn for_machine(
    name: &str,
    manifest: &str,
    version: u64,
    key: &SecretKey,
) -> Result<Vec<u8>> {
    Contents::of_manifest(manifest)?.for_machine(name, version, key)
}

/// Describes a published bundle for a diff, without verifying it: the composed manifest, and a line
/// for each other file. Returns `None` if the bytes are not a bundle.
#[must_use]
pub fn unverified_outline(mut bundle: &[u8]) -> Option<String> {
    let mut stream = Stream { inner: &mut bundle };
    let index = Index::parse(&stream.small(INDEX, LARGEST).ok()?).ok()?;
    stream.small(SIGNATURE, KEY).ok()?;
    let (mut manifest, mut modes, mut files) = (Vec::new(), Vec::new(), String::new());
    for entry in &index.files {
        stream.block().ok()?;
        if entry.path == MANIFEST || path::name(&entry.path).starts_with("mesh:") {
            manifest.clear();
            stream.copy(entry, &mut manifest).ok()?;
        } else if entry.path == modes::FILE {
            stream.copy(entry, &mut modes).ok()?;
        } else {
            stream.copy(entry, &mut std::io::sink()).ok()?;
            files += &format!(
                "{:04o} {} {}\n",
                entry.mode(),
                entry.path,
                hex(&entry.digest[..6])
            );
        }
    }
    files += &String::from_utf8_lossy(&modes);
    Some(String::from_utf8(manifest).ok()? + &files.replace(&SENT[1..], "."))
}

/// Extracts a bundle's manifest for display, without verifying anything. Returns `None` if the
/// bytes are not a bundle.
#[must_use]
pub(crate) fn unverified_manifest(mut bundle: &[u8]) -> Option<String> {
    let mut stream = Stream { inner: &mut bundle };
    stream.small(INDEX, LARGEST).ok()?;
    stream.small(SIGNATURE, KEY).ok()?;
    stream.small(MANIFEST, crate::source::LARGEST).ok()
}

/// Builds a single-manifest bundle for the machine `name`. If the bundle `before` contains the same
/// manifest, the result is identical to it. Otherwise the version is incremented.
///
/// # Errors
/// If `before` is not signed with this key.
pub(crate) fn of_manifest(
    machine: &mut Linux,
    name: &str,
    manifest: &str,
    before: Option<&[u8]>,
    key: &SecretKey,
) -> Result<Vec<u8>> {
    let make = |version| for_machine(name, manifest, version, key);
    let Some(mut known) = before else {
        return make(1);
    };
    let seal = verify(machine, name, &mut known, &[key.public()])?;
    let same = make(seal.version)?;
    if Some(&*same) == before {
        return Ok(same);
    }
    let next = seal.version.checked_add(1);
    make(next.ok_or_else(|| {
        Error::limit(format!(
            "cannot increase the version of {name}: it is at its maximum"
        ))
    })?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bundle_for_a_machine_has_the_bytes_of_one_from_a_folder() {
        let folder = crate::support::Folder::new();
        folder.file("manifest.yaml", "ccm: {}\n");
        let key = SecretKey::new([7; 32], [1; 8]);
        let new = crate::bundle::NewBundle {
            folder: &folder.path(""),
            output: &folder.path("nas.ccm"),
            key_file: "",
            name: None,
            version: Some(7),
            machine: Some("nas".into()),
        };
        crate::bundle::create(&mut Linux::new(), &new, &key).unwrap();
        let bundle = for_machine("nas", "ccm: {}\n", 7, &key).unwrap();
        assert_eq!(bundle, std::fs::read(new.output).unwrap());
        assert_eq!(unverified_manifest(&bundle).unwrap(), "ccm: {}\n");
    }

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
