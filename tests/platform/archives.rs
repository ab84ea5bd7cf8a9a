//! Archives that the real programs have made from seeded random files.

use std::fs;
use std::process::Command;

use ccm_core::host::{Archive, Files, Unpack};
use ccm_platform::Linux;

use crate::dice::Dice;
use crate::support::Folder;

/// A tar block and record, the buffers of ccm, and the windows and blocks of the formats.
const BUFFERS: [usize; 9] = [
    1,
    512,
    8 << 10,
    10 << 10,
    16 << 10,
    32 << 10,
    64 << 10,
    100_000,
    128 << 10,
];

impl Dice {
    /// Bytes that shrink to nearly nothing, to a part, or not at all.
    fn content(&mut self, size: usize) -> Vec<u8> {
        let values = [1, 4, 256][self.roll(3)];
        (0..size).map(|_| self.roll(values) as u8).collect()
    }
}

fn shell(folder: &Folder, script: &str) {
    let mut shell = Command::new("sh");
    let output = shell
        .args(["-ec", script])
        .current_dir(folder.path(""))
        .output()
        .unwrap();
    assert!(output.status.success(), "{script}: {output:?}");
}

/// Unpacks an archive into `out`.
pub(crate) fn unpack(folder: &Folder, archive: &[u8]) -> ccm_core::Result<()> {
    let into = &folder.path("out");
    // The directory may not exist.
    let _ = fs::remove_dir_all(into);
    let how = Unpack {
        into,
        ..Unpack::default()
    };
    let path = folder.file("archive", archive);
    let _lock = crate::run_lock();
    Linux::new()
        .without_sync()
        .unpack(Archive::File(&path), &how)
        .map(drop)
}

/// Each script packs the directory `in` to its standard output. The archive must give the same
/// files again, and a part of it must give none.
fn round_trip(scripts: &[&str]) {
    for seed in 1..=3 {
        let mut dice = Dice(0x9e37_79b9_7f4a_7c15 ^ seed);
        let folder = Folder::new();
        fs::create_dir(folder.path("in")).unwrap();
        for buffer in BUFFERS {
            for size in [buffer - 1, buffer, buffer + 1, buffer + dice.roll(buffer)] {
                folder.file(&format!("in/{size}"), dice.content(size));
            }
        }
        for script in scripts {
            shell(&folder, &format!("({script}) >packed"));
            let archive = fs::read(folder.path("packed")).unwrap();
            let whole = unpack(&folder, &archive);
            assert!(whole.is_ok(), "seed {seed}, {script}: {whole:?}");
            shell(
                &folder,
                &format!("diff -r in out/in # seed {seed}, {script}"),
            );
            let part = unpack(&folder, &archive[..dice.roll(archive.len() * 9 / 10)]);
            assert!(part.is_err(), "seed {seed}, {script}");
            assert!(!fs::exists(folder.path("out")).unwrap());
        }
    }
}

/// A script that compresses a tarball in several streams, with padding after the last.
fn in_streams(program: &str) -> String {
    format!("tar c in | split -b 300001 --filter {program}; head -c 512 /dev/zero")
}

#[test]
#[ignore = "needs zip"]
fn files_of_zip_are_unpacked() {
    round_trip(&[
        "zip -qr - in",
        "zip -qr0 - in",
        // In a pipe, the sizes come after the data.
        "zip -qr1 - in | cat",
        "zip -qr -fz - in",
        "echo '#!/bin/sh'; zip -qr - in | cat",
    ]);
}

#[test]
fn files_of_tar_and_gzip_are_unpacked() {
    round_trip(&[
        "tar c --format v7 in",
        "tar c --label backup in",
        "touch PKG-INFO; tar c PKG-INFO in",
        "tar c --format pax -b 1 in | gzip -1",
        "tar cf named.tar in; gzip -c named.tar",
        &in_streams("gzip"),
    ]);
}

#[test]
#[ignore = "needs xz"]
fn files_of_xz_are_unpacked() {
    round_trip(&[
        "tar c in | xz -0 --check sha256 --block-size 100000",
        "tar c in | xz --check crc32 --x86 --lzma2=preset=0",
        "tar c in | xz --check none --armthumb --delta --lzma2=preset=0",
        &in_streams("xz"),
    ]);
}

#[test]
#[cfg(feature = "zstd")]
#[ignore = "needs zstd"]
fn files_of_zstd_are_unpacked() {
    round_trip(&[
        "tar c in | zstd --long --no-check",
        "tar c in | pzstd -qc",
        &in_streams("zstd"),
    ]);
}

#[test]
#[cfg(feature = "bzip2")]
#[ignore = "needs bzip2"]
fn files_of_bzip2_are_unpacked() {
    round_trip(&["tar c in | bzip2 -1", &in_streams("bzip2")]);
}
