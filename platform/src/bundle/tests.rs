use super::*;
use crate::support::Folder;
use ccm_core::text::hex;

fn key(seed: u8) -> SecretKey {
    SecretKey::new([seed; 32], [seed; 8])
}

/// The bytes of a bundle with two files.
fn made(folder: &Folder) -> Vec<u8> {
    std::fs::create_dir_all(folder.path("site/files")).unwrap();
    folder.file("site/manifest.yaml", "ccm: {}\n");
    folder.file("site/files/motd", vec![b'x'; 700]);
    let (from, output) = (folder.path("site"), folder.path("site.ccm"));
    let new = NewBundle {
        folder: &from,
        output: &output,
        key_file: "",
        name: None,
        version: Some(7),
        machine: None,
    };
    of_folder(&new, &key(1)).unwrap();
    std::fs::read(output).unwrap()
}

fn verified(bytes: &[u8]) -> Result<Seal> {
    verify(
        &Linux::new(),
        "site.ccm",
        &mut { bytes },
        &[key(2).public(), key(1).public()],
    )
}

#[test]
fn a_new_bundle_is_verified_and_unpacked() {
    let folder = Folder::new();
    let bytes = made(&folder);
    assert!(begins(&bytes));
    let seal = Seal {
        name: "site".into(),
        version: 7,
        machine: None,
        key: key(1).public().id,
        files: 2,
        digest: verified(&bytes).unwrap().digest,
    };
    assert_eq!(verified(&bytes).unwrap(), seal);
    let (tree, unpacked) = unpack(&bytes).unwrap();
    assert_eq!(unpacked, seal);
    assert_eq!(
        std::fs::read(tree.folder().join("files/motd")).unwrap(),
        vec![b'x'; 700]
    );
    assert_eq!(
        made(&Folder::new()),
        bytes,
        "the same folder gives the same bytes"
    );
}

/// The bytes must not depend on the byte order of the machine.
#[test]
fn a_bundle_has_the_same_bytes_on_every_machine() {
    assert_eq!(
        hex(&Sha256::digest(made(&Folder::new()))),
        "881fdc45d611ba9ead5d6c065a815ff7a59ce141d0eb3a85c1456a88b5eef625"
    );
}

#[test]
fn a_bundle_changed_or_cut_anywhere_is_refused() {
    let bytes = made(&Folder::new());
    for at in (0..bytes.len()).step_by(7).chain(0..600) {
        let mut changed = bytes.clone();
        changed[at] ^= 0x20;
        // The signature does not cover its own untrusted comment.
        let comment = bytes
            .windows(18)
            .position(|window| window == b"untrusted comment:")
            .unwrap()
            + 19;
        let line = bytes[comment..]
            .iter()
            .position(|byte| *byte == b'\n')
            .unwrap();
        if !(comment..comment + line).contains(&at) {
            assert!(
                verified(&changed).is_err(),
                "{at}: {:?}",
                bytes[at].escape_ascii().to_string()
            );
        }
        assert!(verified(&bytes[..at]).is_err(), "{at}");
    }
}

#[test]
fn a_member_that_the_index_does_not_list_is_refused() {
    let bytes = made(&Folder::new());
    let mut longer = bytes[..bytes.len() - 1024].to_vec();
    longer.extend(header("extra", 0, 0o644).unwrap());
    longer.extend([0; 1024]);
    assert!(
        verified(&longer)
            .unwrap_err()
            .to_string()
            .contains("does not list")
    );
    let after = [bytes.as_slice(), &header("extra", 0, 0o644).unwrap()].concat();
    assert!(
        verified(&after)
            .unwrap_err()
            .to_string()
            .contains("does not list")
    );
    assert!(
        verified(&[bytes.as_slice(), &[0; 5000]].concat()).is_ok(),
        "tar pads archives to its own block size"
    );
}

#[test]
fn a_key_that_is_not_trusted_is_named() {
    let bytes = made(&Folder::new());
    let error = verify(&Linux::new(), "b", &mut &*bytes, &[key(2).public()])
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("0101010101010101") && error.contains("0202020202020202"),
        "{error}"
    );
    // Another pair of keys with the same id.
    let forged = SecretKey::new([9; 32], [1; 8]);
    let error = verify(&Linux::new(), "b", &mut &*bytes, &[forged.public()])
        .unwrap_err()
        .to_string();
    assert!(error.contains("does not match key"), "{error}");
}

#[test]
fn the_next_version_is_counted_from_the_bundle_that_is_replaced() {
    let folder = Folder::new();
    made(&folder);
    let (from, output) = (folder.path("site"), folder.path("site.ccm"));
    let new = NewBundle {
        folder: &from,
        output: &output,
        key_file: "",
        name: None,
        version: None,
        machine: None,
    };
    let version = |new| of_folder(new, &key(1)).unwrap().0.version;
    let ahead = NewBundle {
        name: None,
        version: Some(1 << 40),
        machine: None,
        ..new
    };
    assert_eq!([version(&ahead), version(&new)], [1 << 40, (1 << 40) + 1]);
    assert!(
        of_folder(&new, &key(2)).is_err(),
        "a bundle that is signed with another key"
    );
    nix::unistd::mkfifo(&*folder.path("site/pipe"), nix::sys::stat::Mode::S_IRWXU).unwrap();
    assert!(
        of_folder(&new, &key(1))
            .unwrap_err()
            .to_string()
            .contains("site/pipe")
    );
}

#[test]
fn a_planted_symlink_is_replaced_and_its_target_unchanged() {
    let folder = Folder::new();
    let precious = folder.file("precious", "precious");
    for name in ["site.ccm", "site.ccm.part"] {
        std::os::unix::fs::symlink(&precious, folder.path(name)).unwrap();
    }
    assert!(begins(&made(&folder)));
    assert_eq!(std::fs::read(precious).unwrap(), b"precious");
}

#[test]
fn version_control_ignored_files_the_key_and_the_bundle_itself_are_left_out() {
    let folder = Folder::new();
    for name in ["site/.git/objects", "site/build"] {
        std::fs::create_dir_all(folder.path(name)).unwrap();
    }
    for name in [
        ".git/config",
        "build/x",
        "notes.txt",
        "secret",
        "manifest.yaml",
    ] {
        folder.file(&format!("site/{name}"), "x");
    }
    folder.file("site/.ccmignore", "build/\n*.txt\n");
    let (from, output, key_file) = (
        folder.path("site"),
        folder.path("site/site.ccm"),
        folder.path("site/secret"),
    );
    let new = NewBundle {
        folder: &from,
        output: &output,
        key_file: &key_file,
        name: None,
        version: None,
        machine: None,
    };
    for _ in 0..2 {
        let (_, files) = of_folder(&new, &key(1)).unwrap();
        assert_eq!(files, ["manifest.yaml"]);
    }
}

/// Creates a bundle of all of `new.folder`.
pub(super) fn of_folder(new: &NewBundle<'_>, key: &SecretKey) -> Result<(Seal, Vec<String>)> {
    let mut machine = Linux::new();
    let site = crate::site::Site::of_folder(&machine, new.folder, &new.left_out())?;
    let contents = Contents::of_site(site, "/", index::MANIFEST, index::MANIFEST)?;
    create(&mut machine, new, &contents, key)
}

fn unpack(mut bytes: &[u8]) -> Result<(Unpacked, Seal)> {
    let (mut tree, keys) = (Unpacked::empty()?, [key(1).public()]);
    let most = crate::unpack::Limits::default().bytes;
    let seal = unpack_into(
        &mut tree,
        &Linux::new(),
        "site.ccm",
        &mut bytes,
        &keys,
        most,
    )?;
    Ok((tree, seal))
}
