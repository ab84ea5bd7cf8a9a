use std::fs;
use std::os::unix::fs::PermissionsExt;

use ccm_core::host::{Archive, Files, Unpack};
use tar::EntryType;

use super::*;
use crate::dice::Dice;
use crate::support::Folder;

/// A member: name, type, content.
pub(crate) fn tarball(members: &[(&str, EntryType, &str)]) -> Vec<u8> {
    let mut out = Vec::new();
    for (name, kind, content) in members {
        let mut header = tar::Header::new_ustar();
        header.as_mut_bytes()[..name.len()].copy_from_slice(name.as_bytes());
        header.set_entry_type(*kind);
        header.set_size(content.len() as u64);
        header.set_mode(0o4777);
        header.set_cksum();
        out.extend(header.as_bytes());
        out.extend(content.as_bytes());
        out.resize(out.len().next_multiple_of(512), 0);
    }
    out.resize(out.len() + 1024, 0);
    out
}

fn unpacked(tar: &[u8]) -> Result<Unpacked> {
    unpack(
        &Linux::new(),
        "m.tar",
        &mut { tar },
        &Limits {
            bytes: 1000,
            members: 4,
            depth: 3,
        },
    )
}

fn refusal(members: &[(&str, EntryType, &str)]) -> String {
    unpacked(&tarball(members)).unwrap_err().to_string()
}

const FILE: EntryType = EntryType::Regular;

#[test]
fn files_are_unpacked_into_a_private_folder_that_is_removed() {
    let members = [
        ("/top/./manifest.yaml", FILE, "m"),
        ("top/x/data", FILE, "d"),
        ("empty/", EntryType::Directory, ""),
    ];
    let tree = unpacked(&tarball(&members)).unwrap();
    let manifest = tree.manifest().unwrap();
    assert_eq!(fs::read(manifest).unwrap(), b"m");
    assert_eq!(
        fs::metadata(manifest).unwrap().permissions().mode() & 0o7777,
        0o755
    );
    assert_eq!(
        fs::metadata(tree.folder()).unwrap().permissions().mode() & 0o7777,
        0o700
    );
    assert_eq!(fs::read(tree.folder().join("top/x/data")).unwrap(), b"d");
    assert!(tree.folder().join("empty").is_dir());
    let folder = tree.folder().to_owned();
    drop(tree);
    assert!(!folder.exists());
}

#[test]
fn the_first_of_the_manifests_nearest_to_the_top_is_used() {
    let tree = unpacked(&tarball(&[
        ("b/role/manifest.yaml", FILE, ""),
        ("z/manifest.yaml", FILE, ""),
        ("a/manifest.yaml", FILE, ""),
    ]))
    .unwrap();
    assert!(tree.manifest().unwrap().ends_with("z/manifest.yaml"));
}

#[test]
fn special_files_are_refused() {
    for kind in [EntryType::Char, EntryType::Block, EntryType::Fifo] {
        assert!(
            refusal(&[("odd", kind, "")]).contains("member odd is a"),
            "{kind:?}"
        );
    }
}

#[test]
fn links_without_a_target_are_refused() {
    assert!(refusal(&[("odd", EntryType::Symlink, "")]).contains("symlink odd has an empty"));
    assert!(refusal(&[("odd", EntryType::Link, "")]).contains("not an earlier file"));
}

#[test]
fn names_that_leave_the_folder_are_refused_and_dots_inside_names_are_not() {
    assert!(refusal(&[("../escape", FILE, "")]).contains("../escape"));
    assert!(refusal(&[("x/../../escape", FILE, "")]).contains("escape"));
    let tree = unpacked(&tarball(&[("a..b", FILE, "")])).unwrap();
    assert!(tree.folder().join("a..b").exists());
}

#[test]
fn errors_name_the_limit() {
    assert!(refusal(&[("big", FILE, &"x".repeat(1001))]).contains("more than"));
    assert!(refusal(&[("a/b/c/d", FILE, "")]).contains("deeper than 3"));
    assert!(refusal(&[("a", FILE, ""); 5]).contains("more than 4 members"));
}

#[test]
fn an_extended_header_is_refused_by_its_size_before_it_is_read() {
    for kind in [
        EntryType::XHeader,
        EntryType::GNULongName,
        EntryType::GNULongLink,
    ] {
        let header = sized(|header| {
            header.set_entry_type(kind);
            header.set_size(200 << 20);
        });
        let mut tar = &header[..512];
        let refused = unpack(&Linux::new(), "m.tar", &mut tar, &Limits::default()).unwrap_err();
        let text = refused.to_string();
        assert!(
            text.contains("extended header of 200 MiB"),
            "{kind:?}: {text}"
        );
    }
}

#[test]
fn extended_headers_name_the_next_member_alone() {
    let long = "n".repeat(120);
    let pax = format!("130 path={long}\n");
    for (kind, content) in [
        (EntryType::XHeader, pax.as_str()),
        (EntryType::GNULongName, long.as_str()),
    ] {
        let members = [("h", kind, content), ("a", FILE, ""), ("b", FILE, "")];
        let tree = unpacked(&tarball(&members)).unwrap();
        assert!(tree.folder().join(&long).exists() && tree.folder().join("b").exists());
    }
    assert!(refusal(&[("h", EntryType::GNULongName, "x")]).contains("truncated"));
    let sparse = [
        ("h", EntryType::XHeader, "22 GNU.sparse.major=1\n"),
        ("a", FILE, ""),
    ];
    assert!(refusal(&sparse).contains("a sparse file"));
}

#[test]
fn directories_that_members_imply_are_limited_too() {
    let members = [
        ("a/b/c", FILE, ""),
        ("d/e/f", FILE, ""),
        ("g/h/i", FILE, ""),
    ];
    assert!(refusal(&members).contains("more than 4 directories"));
}

/// A file named `f` with four bytes of content, and a header that `write` changed.
fn sized(write: impl FnOnce(&mut tar::Header)) -> Vec<u8> {
    let mut tar = tarball(&[("f", FILE, "text")]);
    let mut header = tar::Header::new_old();
    header.as_mut_bytes().copy_from_slice(&tar[..512]);
    write(&mut header);
    header.set_cksum();
    tar[..512].copy_from_slice(header.as_bytes());
    tar
}

#[test]
fn a_size_of_more_than_32_bits_keeps_its_upper_half() {
    for size in [(1_u64 << 32) + 4, (1 << 40) + 4] {
        let refused = unpacked(&sized(|header| header.set_size(size))).unwrap_err();
        assert!(
            refused.to_string().contains("more than"),
            "{size}: {refused}"
        );
    }
}

#[test]
fn a_binary_size_is_big_endian() {
    let binary =
        |size: [u8; 12]| sized(|header| header.as_mut_bytes()[124..136].copy_from_slice(&size));
    let tree = unpacked(&binary([0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 4])).unwrap();
    assert_eq!(fs::read(tree.folder().join("f")).unwrap(), b"text");
    assert!(unpacked(&binary([0x80, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0])).is_err());
}

#[test]
fn a_truncated_archive_is_refused() {
    let whole = tarball(&[("manifest.yaml", FILE, "text")]);
    for length in [0, 100, 512, 600, 1024, 1536] {
        assert!(unpacked(&whole[..length]).is_err(), "{length}");
    }
    let zipped = compression::tests::gzip(&whole);
    assert!(
        unpack(
            &Linux::new(),
            "m.tgz",
            &mut Compression::Gzip.decoder(&mut &*zipped),
            &Limits::default()
        )
        .is_ok()
    );
    let mut cut = &zipped[..zipped.len() - 4];
    assert!(
        unpack(
            &Linux::new(),
            "m.tgz",
            &mut Compression::Gzip.decoder(&mut cut),
            &Limits::default()
        )
        .unwrap_err()
        .to_string()
        .contains("truncated")
    );
}

#[test]
fn a_file_where_a_directory_is_cannot_be_unpacked() {
    assert!(refusal(&[("a/b", FILE, ""), ("a", FILE, "")]).contains("write a"));
    assert!(refusal(&[("a", FILE, ""), ("a/b", FILE, "")]).contains("mkdir a"));
}

#[test]
fn damaged_archives_are_unpacked_or_refused_but_always_end() {
    let members = [
        ("d/", EntryType::Directory, ""),
        ("d/manifest.yaml", FILE, "text"),
        ("x", EntryType::XHeader, "12 path=abc\n"),
        ("y", FILE, ""),
    ];
    let whole = tarball(&members);
    let zipped = compression::tests::gzip(&whole);
    let mut dice = Dice(0x9e37_79b9_7f4a_7c15);
    for _ in 0..400 {
        for bytes in [&whole, &zipped] {
            let mut damaged = bytes.clone();
            for _ in 0..=dice.roll(3) {
                let at = dice.roll(damaged.len());
                damaged[at] = dice.roll(256) as u8;
            }
            damaged.truncate(damaged.len() - if dice.roll(4) == 0 { dice.roll(600) } else { 0 });
            // Damaged input may be accepted or refused, but must not cause a panic.
            let _ = unpacked(&damaged);
            let limits = Limits {
                bytes: 1000,
                members: 4,
                depth: 3,
            };
            let _ = unpack(
                &Linux::new(),
                "m.tgz",
                &mut Compression::Gzip.decoder(&mut &*damaged),
                &limits,
            );
        }
    }
}

/// Unpacks an archive into `x` of a folder that has the given entries. Returns the error, if any.
fn unpack_into(folder: &Folder, archive: &[u8]) -> Option<String> {
    let path = folder.file("archive", archive);
    let how = Unpack {
        into: &folder.path("x"),
        ..Unpack::default()
    };
    let result = Linux::new()
        .without_sync()
        .unpack(Archive::File(&path), &how)
        .map(drop);
    result.err().map(|error| error.to_string())
}

fn link(name: &str, kind: EntryType, target: &str) -> Vec<u8> {
    let mut tar = tarball(&[(name, kind, "")]);
    let mut header = tar::Header::new_old();
    header.as_mut_bytes().copy_from_slice(&tar[..512]);
    header.set_link_name_literal(target).unwrap();
    header.set_cksum();
    tar[..512].copy_from_slice(header.as_bytes());
    tar.truncate(512);
    tar
}

/// A tarball whose files are not programs that run as their owner.
fn plain(members: &[(&str, EntryType, &str)]) -> Vec<u8> {
    let mut tar = tarball(members);
    let mut at = 0;
    for (_, _, content) in members {
        let mut header = tar::Header::new_old();
        header.as_mut_bytes().copy_from_slice(&tar[at..at + 512]);
        header.set_mode(0o644);
        header.set_cksum();
        tar[at..at + 512].copy_from_slice(header.as_bytes());
        at += 512 + content.len().next_multiple_of(512);
    }
    tar
}

#[test]
fn an_archive_is_merged_into_a_directory() {
    let folder = Folder::new();
    fs::create_dir_all(folder.path("x/app")).unwrap();
    folder.file("x/app/old", "kept");
    folder.file("x/app/f", "replaced");
    let mut tar = link("app/l", EntryType::Symlink, "f");
    tar.extend(plain(&[("app/f", FILE, "new"), ("app/sub/g", FILE, "g")]));
    assert_eq!(unpack_into(&folder, &tar), None);
    assert_eq!(fs::read(folder.path("x/app/l")).unwrap(), b"new");
    assert_eq!(fs::read(folder.path("x/app/old")).unwrap(), b"kept");
    assert_eq!(fs::read(folder.path("x/app/sub/g")).unwrap(), b"g");
    assert_eq!(fs::read_dir(folder.path("x")).unwrap().count(), 1);
}

#[test]
fn a_hostile_archive_changes_nothing() {
    let good = ("good", FILE, "");
    let with = |bad: Vec<u8>| [&plain(&[good])[..512], &bad, &plain(&[])].concat();
    let evil = |name| with(plain(&[(name, FILE, "evil")]));
    let linked = |name, kind, target, then: &str| {
        let then = plain(&[(then, FILE, "evil")]);
        with([link(name, kind, target), then].concat())
    };
    for (archive, reason) in [
        (evil("../victim"), "outside"),
        (evil("/etc/x"), "absolute"),
        (evil("a/../../victim"), "outside"),
        (
            linked("l", EntryType::Symlink, "/etc", "l/x"),
            "may point outside",
        ),
        (
            linked("l", EntryType::Symlink, "..", "l/victim"),
            "may point outside",
        ),
        // The first link is allowed; a file below it is not.
        (
            linked("l", EntryType::Symlink, "good", "l/x"),
            "not a directory",
        ),
        (linked("h", EntryType::Link, "../victim", "h"), "outside"),
        (linked("h", EntryType::Link, "nosuch", "h"), "link h"),
        (with(tarball(&[("suid", FILE, "")])), "is setuid or setgid"),
        (with(plain(&[("dev", EntryType::Char, "")])), "a device"),
        (with(plain(&[("fifo", EntryType::Fifo, "")])), "a FIFO"),
        (
            plain(&[good, ("big", FILE, &"x".repeat(5000))])[..2000].to_vec(),
            "cut short",
        ),
        (b"\xfd7zXZ\0".to_vec(), "truncated"),
    ] {
        let folder = Folder::new();
        folder.file("victim", "safe");
        let error = unpack_into(&folder, &archive).unwrap_or_else(|| panic!("{reason}"));
        assert!(error.contains(reason), "{reason}: {error}");
        assert_eq!(folder.names(), ["archive", "victim"], "{reason}");
        assert_eq!(fs::read(folder.path("victim")).unwrap(), b"safe");
    }
}

#[test]
fn a_link_in_the_directory_is_not_followed() {
    let folder = Folder::new();
    fs::create_dir_all(folder.path("x")).unwrap();
    fs::create_dir(folder.path("victim")).unwrap();
    std::os::unix::fs::symlink("../victim", folder.path("x/app")).unwrap();
    let error = unpack_into(&folder, &plain(&[("a", FILE, ""), ("app/f", FILE, "")]));
    assert!(error.unwrap().contains("a file or symlink exists"));
    assert_eq!(fs::read_dir(folder.path("victim")).unwrap().count(), 0);
    assert_eq!(fs::read_dir(folder.path("x")).unwrap().count(), 1);
}

#[test]
fn what_a_killed_run_has_unpacked_is_removed_by_the_next_one() {
    let folder = Folder::new();
    let left = folder.path("x/.unpacked.ccm.0123abcd.ccm");
    fs::create_dir_all(format!("{left}/unpacked.ccm/deep")).unwrap();
    let foreign = folder.path("x/.a.0123abcd.ccm");
    fs::create_dir_all(format!("{foreign}/deep")).unwrap();
    for path in [&left, &foreign] {
        fs::set_permissions(path, fs::Permissions::from_mode(0o700)).unwrap();
    }
    assert_eq!(unpack_into(&folder, &plain(&[("a", FILE, "")])), None);
    assert!(!fs::exists(left).unwrap() && fs::exists(foreign).unwrap());
}

/// A zip file. A mode of 0 stands for a program that stores none.
fn zipped(members: &[(&str, u32, &[u8])]) -> Vec<u8> {
    let mut writer = rawzip::ZipArchiveWriter::new(Vec::new());
    for (name, mode, content) in members {
        let file = writer.new_file(rawzip::path::EntryPath::verbatim(name.as_bytes()));
        let file = file.unix_permissions(*mode);
        let (mut entry, config) = file.start().unwrap();
        let mut data = config.wrap(&mut entry);
        std::io::Write::write_all(&mut data, content).unwrap();
        let (_, descriptor) = data.finish().unwrap();
        entry.finish(descriptor).unwrap();
    }
    writer.finish().unwrap()
}

#[test]
fn a_member_of_a_zip_file_with_a_wrong_checksum_is_refused() {
    let mut bytes = zipped(&[("a", 0o100_644, b"content")]);
    let at = bytes.windows(7).position(|part| part == b"content");
    bytes[at.unwrap()] = b'C';
    let folder = Folder::new();
    let error = unpack_into(&folder, &bytes).unwrap();
    assert!(error.to_lowercase().contains("checksum"), "{error}");
    assert_eq!(folder.names(), ["archive"]);
}

#[test]
fn a_zip_file_is_unpacked_or_refused_like_a_tarball() {
    let folder = Folder::new();
    let good = zipped(&[
        ("a/run", 0o100_755, b"#!"),
        ("a/l", 0o120_777, b"run"),
        ("b", 0, b"b"),
    ]);
    assert_eq!(unpack_into(&folder, &good), None);
    assert_eq!(fs::read(folder.path("x/a/l")).unwrap(), b"#!");
    let mode = |name| {
        fs::metadata(folder.path(name))
            .unwrap()
            .permissions()
            .mode()
            & 0o777
    };
    assert_eq!((mode("x/a/run"), mode("x/b")), (0o755, 0o644));
    for (members, reason) in [
        ([("../victim", 0o100_644, &b"evil"[..])], "outside"),
        ([("/etc/x", 0o100_644, b"evil")], "absolute"),
        ([("l", 0o120_777, b"/etc")], "may point outside"),
        ([("s", 0o104_755, b"")], "is setuid or setgid"),
        ([("d", 0o020_644, b"")], "a device"),
    ] {
        let folder = Folder::new();
        let error = unpack_into(&folder, &zipped(&members)).unwrap();
        assert!(error.contains(reason), "{reason}: {error}");
        assert_eq!(folder.names(), ["archive"], "{reason}");
    }
    let folder = Folder::new();
    for length in [10, good.len() / 2, good.len() - 5] {
        assert!(unpack_into(&folder, &good[..length]).is_some(), "{length}");
    }
}

fn unpack(machine: &Linux, name: &str, tar: &mut dyn Read, limits: &Limits) -> Result<Unpacked> {
    let mut tree = Unpacked::empty()?;
    tree.add_tar(machine, name, tar, limits)?;
    tree.finish(machine)?;
    Ok(tree)
}
