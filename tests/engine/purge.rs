//! `purge` removes nothing that another resource writes, in whatever order they stand.

use ccm_core::engine::Mode;
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, Told};

const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
const PURGES: [&str; 2] = [
    "file: {name: DIR, ensure: directory, source: /own, recurse: true, purge: true}",
    "scaffold: {name: DIR, ensure: present, source: /own, purge: true}",
];

fn system(id: &str) -> Memory {
    Memory::new()
        .offline()
        .with_command("systemctl *", Reply::exits(1))
        .with_file("/etc/os-release", format!("ID={id}\n"))
        .with_file("/etc/passwd", "root:x:0:0::/root:/bin/sh\n")
        .with_file("/etc/config/system", "config system\n")
        .with_file("/usr/lib/sysctl.d/zy.conf", "vm.swappiness = 3\n")
        .with_file(
            "/lib/systemd/system/web.service",
            "[Install]\nWantedBy=a.target\n",
        )
        .with_file("/own/sub/own", "")
        .with_file("/other/sub/x", "x")
        .with_file("/extra/a", "[[ write(`more/b`, `b`) ]]")
        .with_file("/a.tar", "bin/app: x\n")
        .with_file("/t/real", "")
        .with_link("/linked", "t/real")
        .with_link("/alias", "t")
        .with_directory("/root")
        .with_directory("/etc/crontabs")
        .with_directory("/etc/dropbear")
}

fn manifest(resources: &[&str]) -> String {
    format!(
        "data: {{dir: /t}}\nccm: {{resources: [{}]}}",
        resources.join(", ")
    )
}

fn run(case: &Case, host: &mut Memory) -> Told {
    let (tally, told) = case.run(Mode::default(), host).unwrap();
    assert_eq!(tally.failed, 0, "{:?}", told.notes);
    told
}

/// Tries both types with `purge`, in both orders, in one manifest and in children.
#[track_caller]
fn assert_stays(id: &str, directory: &str, other: &str, file: &str) {
    for purge in PURGES.map(|it| it.replace("DIR", directory)) {
        let (purge, other) = (&*purge, &*other.replace("KEY", KEY));
        let children = ["apply: {name: purge.yaml}", "apply: {name: other.yaml}"];
        for [a, b] in [
            [purge, other],
            [purge, children[1]],
            [children[0], other],
            children,
        ] {
            for order in [[a, b], [b, a]] {
                let stray = format!("{directory}/sub/stray");
                let mut host = system(id).with_file(&stray, "");
                let case = Case::new(&[
                    ("m.yaml", &manifest(&order)),
                    ("purge.yaml", &manifest(&[purge])),
                    ("other.yaml", &manifest(&["apply: {name: inner.yaml}"])),
                    ("inner.yaml", &manifest(&[other])),
                ]);
                run(&case, &mut host);
                let (first, what) = (host.snapshot(), format!("{order:?} {other}"));
                assert!(first.contains_key(&format!("{directory}/{file}")), "{what}");
                assert!(!first.contains_key(&stray), "{what}");
                let again = run(&case, &mut host).lines;
                assert!(
                    again.iter().all(|it| it.ends_with(" stable")),
                    "{what}: {again:?}"
                );
            }
        }
    }
}

#[test]
fn files_in_the_places_of_the_system_stay() {
    let sysctl = "sysctl: {name: vm.swappiness, value: '1'}";
    let root = "user: {name: root, authorized_keys: [KEY]}";
    let mount = "mount: {name: /mnt/m, device: tmpfs, fstype: tmpfs}";
    for (id, directory, other, file) in [
        ("debian", "/etc/sysctl.d", sysctl, "99-ccm.conf"),
        ("debian", "/etc/sysctl.d", sysctl, "zz-ccm.conf"),
        ("debian", "/root/.ssh", root, "authorized_keys"),
        ("debian", "/home", "user: {name: ann}", "ann"),
        (
            "debian",
            "/etc/systemd/system",
            "service: {name: web, enable: true}",
            "a.target.wants/web.service",
        ),
        ("openwrt", "/etc/dropbear", root, "authorized_keys"),
        ("openwrt", "/etc/config", "hostname: {name: gw}", "system"),
        (
            "openwrt",
            "/etc/config",
            "uci: {name: system.a, kind: b}",
            "system",
        ),
        ("openwrt", "/etc/modules.d", "module: {name: tun}", "tun"),
        (
            "openwrt",
            "/etc/crontabs",
            "cron: {name: a, schedule: '@daily', command: x}",
            "root",
        ),
        ("debian", "/mnt", mount, "m"),
        (
            "buildroot",
            "/etc/modules-load.d",
            "module: {name: tun}",
            "tun.conf",
        ),
    ] {
        assert_stays(id, directory, other, file);
    }
}

#[test]
fn files_stay_however_they_are_named() {
    for (other, file) in [
        (
            "scaffold: {name: /t, ensure: present, source: /other}",
            "sub/x",
        ),
        (
            "scaffold: {name: /t, ensure: present, source: /extra}",
            "more/b",
        ),
        (
            "file: {name: /t, ensure: directory, source: '{{ `/other` }}', recurse: true}",
            "sub/x",
        ),
        (
            "file: {name: /linked, ensure: present, content: a, follow: true}",
            "real",
        ),
        ("file: {name: /alias/a, ensure: present}", "a"),
        ("line: {name: /linked, line: a}", "real"),
        (
            "line: {name: a, each: [a, b], path: '{{ Data.dir }}/{{ Item }}', line: x, create: true}",
            "b",
        ),
        (
            "file: {name: /l, ensure: present, content: x}, line: {name: a, path: /t/real, line: '{{ file(`/l`) }}'}",
            "real",
        ),
    ] {
        assert_stays("debian", "/t", other, file);
    }
}

#[test]
fn a_directory_with_files_that_cannot_be_listed_is_left_alone() {
    for purge in PURGES.map(|it| it.replace("DIR", "/t")) {
        for (other, reason) in [
            (
                "archive: {name: /b.tar, ensure: present, url: /a.tar, extract_parent: /t}",
                "unpacks files there",
            ),
            (
                "scaffold: {name: /t, ensure: present, source: /missing}",
                "cannot be listed",
            ),
        ] {
            let mut host = system("debian");
            let case = Case::new(&[("m.yaml", &manifest(&[&purge, other]))]);
            let (_, told) = case.run(Mode::default(), &mut host).unwrap();
            assert!(told.notes.concat().contains(reason), "{:?}", told.notes);
            assert_eq!(host.text("/t/real"), Some(""));
        }
    }
}

#[test]
fn a_manifest_from_a_server_is_fetched_for_a_purge_before_it() {
    let mut host = system("debian");
    let resources = [
        &*PURGES[0].replace("DIR", "/t"),
        "apply: {name: 'https://host/m.yaml'}",
    ];
    let child = manifest(&["file: {name: /t/real, ensure: present}"]);
    let case = Case::new(&[
        ("m.yaml", &manifest(&resources)),
        ("https://host/m.yaml", &child),
    ]);
    host.place_file("/t/stray", "");
    assert!(run(&case, &mut host).lines[1].ends_with("file#/t/real stable"));
    assert_eq!(host.text("/t/stray"), None);
}

#[test]
fn a_purge_waits_for_a_missing_child_and_after_a_failure_but_not_for_a_server() {
    let purge = &*PURGES[0].replace("DIR", "/t");
    for (resources, warning, is_kept) in [
        (
            [purge, "apply: {name: /later.yaml}"],
            "cannot be read yet",
            true,
        ),
        (
            ["exec: {name: /bin/copy}", purge],
            "since exec#/bin/copy has failed",
            true,
        ),
        (
            [purge, "apply: {name: 'https://host/m.yaml'}"],
            "cannot be fetched yet",
            false,
        ),
    ] {
        let (case, mut host) = (
            Case::new(&[("m.yaml", &manifest(&resources))]),
            system("debian"),
        );
        let (tally, told) = case.run(Mode::default(), &mut host).unwrap();
        assert!(told.notes.concat().contains(warning), "{:?}", told.notes);
        assert_eq!((tally.failed, host.text("/t/real").is_some()), (1, is_kept));
        assert_eq!(host.text("/t/sub/own"), Some(""));
    }
}

#[test]
fn nothing_is_purged_while_a_child_cannot_be_read() {
    const CHILD: &str = "apply: {name: /child.yaml}";
    let broken = "ccm: {resources: [file: {name: /t/real, ensure: presnt}]}";
    for purge in PURGES.map(|it| it.replace("DIR", "/t")) {
        // A later child only holds the purge back, since the run may still repair that child.
        for (resources, failed) in [([CHILD, &purge], 2), ([&purge, CHILD], 1)] {
            let case = Case::new(&[("m.yaml", &manifest(&resources)), ("/child.yaml", broken)]);
            let mut host = system("debian").with_file("/child.yaml", broken);
            let (tally, told) = case.run(Mode::default(), &mut host).unwrap();
            assert_eq!((tally.failed, host.text("/t/real")), (failed, Some("")));
            assert!(
                told.notes
                    .concat()
                    .contains("purge removes nothing, since the manifest of apply#/child.yaml")
            );
        }
    }
}

#[test]
fn a_resource_with_a_wrong_provider_keeps_its_files() {
    let purge = PURGES[0].replace("DIR", "/t");
    for later in [
        "line: {name: l, path: /t/real, line: a, provider: nowhere}",
        "archive: {name: /b.tar, ensure: present, url: /a.tar, extract_parent: /t, provider: nowhere}",
    ] {
        let case = Case::new(&[("m.yaml", &manifest(&[&purge, later]))]);
        let mut host = system("debian");
        let (tally, _) = case.run(Mode::default(), &mut host).unwrap();
        assert_eq!((tally.failed, host.text("/t/real")), (1, Some("")));
    }
}
