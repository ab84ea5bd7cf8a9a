use std::os::unix::fs::symlink;

use super::super::platform;
use super::*;
use crate::support::Folder;

// The first 40 bytes of the dynamic loader of Debian 12.
const ARM64: &str =
    "7f454c460201010000000000000000000300b7000100000040ac0100000000004000000000000000";
const ARMEL: &str =
    "7f454c460101010000000000000000000300280001000000f086010034000000ac9a020000020005";
const ARMHF: &str =
    "7f454c4601010100000000000000000003002800010000006007010034000000b4ea010000040005";
const I386: &str =
    "7f454c46010101030000000000000000030003000100000050b4010034000000603a030000000000";
const MIPS: &str =
    "7f454c4601020100000000000000000000030008000000010001b95000000034000334a470001007";
const MIPSEL: &str =
    "7f454c46010101000000000000000000030008000100000020b9010034000000a434030007100070";
const PPC64EL: &str =
    "7f454c46020101000000000000000000030015000100000020540300000000004000000000000000";

/// The facts of a system with this shell and these files in /etc, between `|`.
fn facts(shell: &str, files: &[(&str, &str)]) -> String {
    let folder = Folder::new();
    for directory in ["bin", "etc/apk"] {
        std::fs::create_dir_all(folder.path(directory)).unwrap();
    }
    let byte = |at| u8::from_str_radix(&shell[at..at + 2], 16).unwrap();
    let header: Vec<u8> = (0..shell.len()).step_by(2).map(byte).collect();
    folder.file("bin/busybox", header);
    // As on Alpine. It must not lead to a program of the machine that runs the test.
    symlink("/bin/busybox", folder.path("bin/sh")).unwrap();
    for (name, text) in files {
        folder.file(&format!("etc/{name}"), text);
    }
    let roots = Roots {
        etc: folder.path("etc"),
        root: folder.path(""),
        ..Roots::from_environment()
    };
    let found = detect(&roots, &platform::detect(&roots).family);
    [
        &found.codename,
        &found.base_codename,
        &found.arch,
        found.release_arch,
    ]
    .join("|")
}

fn debian(shell: &str, version: &str, release: &str) -> String {
    facts(
        shell,
        &[("debian_version", version), ("os-release", release)],
    )
}

#[test]
fn debian_names_the_architecture_of_its_programs() {
    let release = "VERSION=\"12 (bookworm)\"\nVERSION_CODENAME=bookworm\nID=debian\n";
    for (shell, names) in [
        (ARM64, "arm64|arm64"),
        (ARMEL, "armel|arm"),
        (I386, "i386|386"),
        (MIPSEL, "mipsel|mipsle"),
        (PPC64EL, "ppc64el|ppc64le"),
        ("2321", "|"),
    ] {
        assert_eq!(
            debian(shell, "12.5\n", release),
            format!("bookworm|bookworm|{names}")
        );
    }
    let raspbian = "VERSION_CODENAME=bookworm\nID=raspbian\nID_LIKE=debian\n";
    assert_eq!(
        debian(ARMHF, "12.5\n", raspbian),
        "bookworm|bookworm|armhf|arm"
    );
}

#[test]
fn testing_and_old_releases_have_a_code_name() {
    for (version, release, name) in [
        (
            "trixie/sid\n",
            "VERSION_CODENAME=trixie\nID=debian\n",
            "trixie",
        ),
        (
            "bookworm/sid\n",
            "PRETTY_NAME=\"Debian GNU/Linux bookworm/sid\"\nID=debian\n",
            "bookworm",
        ),
        ("8.11\n", "VERSION=\"8 (jessie)\"\nID=debian\n", "jessie"),
    ] {
        assert_eq!(
            debian(I386, version, release),
            format!("{name}|{name}|i386|386")
        );
    }
    let trusty = [
        ("debian_version", "jessie/sid\n"),
        (
            "os-release",
            "VERSION=\"14.04.6 LTS, Trusty Tahr\"\nID=ubuntu\n",
        ),
        (
            "lsb-release",
            "DISTRIB_ID=Ubuntu\nDISTRIB_CODENAME=trusty\n",
        ),
    ];
    assert_eq!(facts(I386, &trusty), "trusty|trusty|i386|386");
}

#[test]
fn a_derivative_takes_the_packages_of_its_base() {
    for (release, names) in [
        (
            "ID=ubuntu\nVERSION_CODENAME=noble\nUBUNTU_CODENAME=noble\n",
            "noble|noble",
        ),
        (
            "ID=linuxmint\nVERSION_CODENAME=wilma\nUBUNTU_CODENAME=noble\n",
            "wilma|noble",
        ),
        (
            "ID=linuxmint\nVERSION_CODENAME=faye\nDEBIAN_CODENAME=bookworm\n",
            "faye|bookworm",
        ),
    ] {
        assert_eq!(
            debian(ARM64, "trixie/sid\n", release),
            format!("{names}|arm64|arm64")
        );
    }
}

#[test]
fn other_package_managers_have_their_own_names() {
    let fedora = [
        ("redhat-release", "Fedora release 40 (Forty)\n"),
        (
            "os-release",
            "VERSION=\"40 (Server Edition)\"\nID=fedora\nVERSION_CODENAME=\"\"\n",
        ),
    ];
    assert_eq!(facts(ARM64, &fedora), "||aarch64|arm64");
    let rhel = [("os-release", "VERSION=\"9.3 (Plow)\"\nID=\"rhel\"\n")];
    assert_eq!(facts(PPC64EL, &rhel), "||ppc64le|ppc64le");
    let alpine = [("alpine-release", "3.20.3\n"), ("apk/arch", "armv7\n")];
    assert_eq!(facts(ARMHF, &alpine), "||armv7|arm");
    assert_eq!(facts(I386, &alpine[..1]), "||x86|386");
    let openwrt = [
        ("os-release", "ID=\"openwrt\"\nOPENWRT_ARCH=\"mips_24kc\"\n"),
        (
            "openwrt_release",
            "DISTRIB_ID='OpenWrt'\nDISTRIB_ARCH='mips_24kc'\n",
        ),
    ];
    for files in [&openwrt[..], &openwrt[..1], &openwrt[1..]] {
        assert_eq!(facts(MIPS, files), "||mips_24kc|mips");
    }
}
