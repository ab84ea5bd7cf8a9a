//! Describes a published bundle, for `ccm mesh publish`.

use ccm_core::text::address::SENT;
use ccm_core::text::{hex, path};

use super::index::{Index, MANIFEST};
use super::{INDEX, KEY, LARGEST, SIGNATURE, Stream, modes};

/// Describes a published bundle for a diff, without verifying it: the composed manifest, and a line
/// for each other file. Returns `None` if the bytes are not a bundle.
#[must_use]
pub fn unverified_outline(mut bundle: &[u8]) -> Option<String> {
    let mut stream = Stream { inner: &mut bundle };
    let index = Index::parse(&stream.small(INDEX, LARGEST).ok()?).ok()?;
    stream.small(SIGNATURE, KEY).ok()?;
    let (mut manifest, mut modes, mut files) = (Vec::new(), Vec::new(), String::new());
    for entry in &index.files {
        stream.headers(entry).ok()?;
        if let Some(target) = &entry.link {
            files += &format!("link {} {target}\n", entry.path);
        } else if entry.path == MANIFEST || path::name(&entry.path).starts_with("mesh:") {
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::{Contents, SecretKey};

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
        crate::bundle::tests::of_folder(&new, &key).unwrap();
        let bundle = Contents::of_manifest("ccm: {}\n")
            .unwrap()
            .for_machine("nas", 7, &key)
            .unwrap();
        assert_eq!(bundle, std::fs::read(new.output).unwrap());
        assert_eq!(unverified_outline(&bundle).unwrap(), "ccm: {}\n");
    }
}
