//! What the event of each type says has differed.

use ccm_core::engine::{Event, Mode, Note, Observer};
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::resource::TYPES;
use ccm_core::value::json::{self, JsonStyle};

use super::machine::{Case, machine};

/// For each event, the values of its differences in one line.
#[derive(Default)]
struct Listed(Vec<String>);

impl Observer for Listed {
    fn event(&mut self, event: &Event, _: Option<&str>) {
        assert_eq!(event.errors, [""; 0], "{}", event.title());
        let written = json::to_string(event, JsonStyle::COMPACT).unwrap();
        assert_eq!(
            written.contains("\"differences\":"),
            event.outcome.changed,
            "{written}"
        );
        let each = event.differences().iter().map(|delta| {
            let mut words = vec![delta.action.to_owned(), delta.what.clone()];
            words.extend(
                delta
                    .details()
                    .from
                    .iter()
                    .map(|from| format!("from {from}")),
            );
            words.extend(delta.details().to.iter().map(|to| format!("to {to}")));
            words.extend(
                delta
                    .details()
                    .because
                    .iter()
                    .map(|all| format!("because {}", all.join("+"))),
            );
            words.retain(|word| !word.is_empty());
            words.join(" ")
        });
        self.0.push(each.collect::<Vec<_>>().join(", "));
    }

    fn note(&mut self, _: &Note<'_>) {}
}

fn listed(resources: &str, noop: bool, host: &mut Memory) -> Vec<String> {
    let manifest = format!("ccm: {{resources: [{resources}]}}");
    let child = "ccm: {resources: [exec: {name: /bin/true}, exec: {name: a, creates: /etc}]}";
    let case = Case::new(&[("m.yaml", &manifest), ("child.yaml", child)]);
    let (mut listed, mode) = (
        Listed::default(),
        Mode {
            noop,
            ..Mode::default()
        },
    );
    case.watched(&mut listed, mode, host).unwrap();
    listed.0
}

const STATUS: &str = "/var/lib/dpkg/status";

fn packages(all: &[(&str, &str)]) -> String {
    let entry = |(name, version): &(&str, &str)| {
        format!(
            "Package: {name}\nStatus: install ok installed\nArchitecture: all\nVersion: {version}\n\n"
        )
    };
    all.iter().map(entry).collect()
}

/// A machine that has something of each type.
fn used() -> Memory {
    let upgrade =
        |host: &mut Memory| host.place_file(STATUS, packages(&[("a", "1.3"), ("b", "2.0")]));
    let start =
        |host: &mut Memory| host.now_answers("systemctl is-active *", Reply::says("active"));
    machine()
        .with_account("ann", 1000)
        .with_file("/etc/motd", "one\ntwo\n")
        .with_link("/etc/link", "motd")
        .with_file("/opt/a.tgz", "a: x")
        .with_download("https://host/a.tgz", "a: x")
        .with_file("/templates/a", "x")
        .with_file("/etc/passwd", "ann:x:1000:1000::/home/ann:/bin/sh\n")
        .with_file("/etc/shadow", "ann:$6$old$old:::::::\n")
        .with_file("/etc/group", "ann:x:1000:\nwheel:x:10:\n")
        .with_directory("/home/ann")
        .with_file("/etc/hostname", "old\n")
        .with_file("/proc/sys/kernel/hostname", "old\n")
        .with_file("/proc/sys/net/a", "0\n")
        .with_file("/proc/sys/net/a_key", "old\n")
        .with_file(
            "/etc/fstab",
            "none /opt tmpfs ro 0 0\n//h/s /home cifs pass=old 0 0\n",
        )
        .with_file("/etc/cron.d/job", "0 2 * * * root /bin/true\n")
        .with_command("/usr/sbin/cron", Reply::exits(0))
        .with_file("/usr/share/zoneinfo/Asia/Tokyo", "TZif")
        .with_link("/etc/localtime", "/usr/share/zoneinfo/UTC")
        .with_file("/etc/config/dhcp", "config dhcp lan\n\toption start 1\n")
        .with_file(STATUS, packages(&[("a", "1.2")]))
        .with_file("/var/lib/apt/lists/x_Packages", "")
        .with_command("/usr/bin/apt-cache", Reply::exits(1))
        .with_command("/usr/bin/dpkg-query", Reply::exits(2))
        .with_command("apt-get *", Reply::exits(0).doing(upgrade))
        .with_command("systemctl is-active *", Reply::says("inactive"))
        .with_command("systemctl is-enabled *", Reply::says("enabled"))
        .with_command("systemctl start *", Reply::exits(0).doing(start))
        .with_command("systemctl *", Reply::exits(0))
}

/// A resource, and what differs on the used machine.
const CASES: &[(&str, &str)] = &[
    ("apply: {name: child.yaml}", "change 1 of 2 resources"),
    (
        "archive: {name: /opt/b.tgz, ensure: present, url: 'https://host/a.tgz', extract_parent: /opt}",
        "download, unpack",
    ),
    (
        "archive: {name: /opt/a.tgz, ensure: present, url: 'https://host/a.tgz', mode: '0600'}",
        "change mode from 0644 to 0600",
    ),
    (
        "cron: {name: new, schedule: '0 2 * * *', command: /bin/true}",
        "create",
    ),
    (
        "cron: {name: job, schedule: '0 3 * * *', command: /bin/false}",
        "change schedule from 0 2 * * * to 0 3 * * *, change command",
    ),
    ("exec: {name: /bin/true}", "run"),
    (
        "file: {name: /etc/new, ensure: present, content: x}",
        "create",
    ),
    ("file: {name: /etc/motd, ensure: absent}", "remove"),
    (
        "file: {name: /etc/motd, ensure: present, content: x, owner: ann, mode: '0600'}",
        "change content, change owner from root to ann, change mode from 0644 to 0600",
    ),
    (
        "file: {name: /opt, ensure: directory, source: /templates, recurse: true, purge: true}",
        "update 1 path, remove 1 path, create /opt/a, remove /opt/a.tgz",
    ),
    (
        "group: {name: wheel, gid: 11, members: [ann]}",
        "change gid from 10 to 11, change members from  to ann",
    ),
    ("hostname: {name: new}", "change name from old to new"),
    (
        "line: {name: /etc/motd, line: three, pattern: ^tw}",
        "replace line 2",
    ),
    ("line: {name: /etc/motd, line: three}", "add line 3"),
    (
        "link: {name: /etc/link, target: issue}",
        "change target from motd to issue",
    ),
    ("module: {name: tun}", "add boot entry"),
    (
        "mount: {name: /opt, ensure: present, device: none, fstype: tmpfs, options: rw}",
        "change options from ro to rw",
    ),
    (
        "mount: {name: /home, ensure: present, device: //h/s, fstype: cifs, options: pass=new}",
        "change options",
    ),
    (
        "package: {name: a, ensure: '1.3'}",
        "upgrade from 1.2 to 1.3",
    ),
    (
        "scaffold: {name: /opt, ensure: present, source: /templates, purge: true}",
        "write a, remove a.tgz",
    ),
    ("service: {name: a}", "start"),
    (
        "swap: {name: /swap, ensure: present, size: 64K}",
        "create file, add boot entry",
    ),
    (
        "sysctl: {name: net.a, value: '1'}",
        "change value from 0 to 1, set boot entry",
    ),
    (
        "sysctl: {name: net.a_key, value: new, persist: false}",
        "change value",
    ),
    (
        "timezone: {name: Asia/Tokyo}",
        "change zone from UTC to Asia/Tokyo",
    ),
    (
        "file: {name: /etc/motd, ensure: present, into: ini, values: {one: ~, two: true, s: {k: hunter2}}}",
        "remove one, set s.k",
    ),
    (
        "file: {name: /etc/motd, ensure: absent, into: ini, values: {one: 1, three: 3}}",
        "remove one",
    ),
    ("uci: {name: dhcp.lan.start, value: '2'}", "set start"),
    (
        "uci: {name: dhcp.lan, options: {start: 1, key: hunter2}}",
        "set key",
    ),
    (
        "uci: {name: dhcp.lan, options: {start: null}}",
        "remove start",
    ),
    (
        "uci: {name: 'dhcp.@host[name=a]', options: {ip: 10.0.0.2}}",
        "create",
    ),
    (
        "user: {name: ann, shell: /bin/ash, groups: [wheel], password: $6$new$new, locked: true}",
        "change shell from /bin/sh to /bin/ash, change groups from  to wheel, change password, lock",
    ),
];

#[test]
fn each_type_lists_the_same_in_a_dry_run_and_a_real_run() {
    for kind in TYPES {
        let start = format!("{kind}:");
        assert!(
            CASES.iter().any(|(it, _)| it.starts_with(&start)),
            "{kind} has no case"
        );
    }
    let mut wrong = Vec::new();
    for (resource, expected) in CASES {
        let mut host = used();
        for noop in [true, false] {
            let found = listed(resource, noop, &mut host).pop().unwrap();
            wrong.extend((found != *expected).then(|| format!("{resource}: {found}")));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn packages_have_both_versions_alone_and_in_one_transaction() {
    let (a, b) = (
        "package: {name: a, ensure: '1.3'}",
        "package: {name: b, ensure: present}",
    );
    assert_eq!(listed(b, true, &mut used()), ["install"]);
    assert_eq!(listed(b, false, &mut used()), ["install to 2.0"]);
    let both = listed(&format!("{a}, {b}"), false, &mut used());
    assert_eq!(both, ["upgrade from 1.2 to 1.3", "install to 2.0"]);
}

#[test]
fn a_refresh_names_only_the_resources_that_have_changed() {
    let resources = "file: {name: /etc/motd, ensure: present}, file: {name: /etc/new, ensure: present}, \
        service: {name: a}, service: {name: a, subscribe: [file#/etc/motd, file#/etc/new]}";
    assert_eq!(
        listed(resources, false, &mut used()),
        ["", "create", "start", "restart because file#/etc/new"]
    );
}

#[test]
fn a_wildcard_names_each_changed_resource_once() {
    let resources = "file: {name: /etc/a, alias: a, ensure: present}, file: {name: /etc/b, ensure: present}, \
        exec: {name: /bin/true, refreshonly: true, subscribe: ['file#*']}";
    let last = listed(resources, false, &mut used()).pop().unwrap();
    assert_eq!(last, "run because file#/etc/a+file#/etc/b");
}
