//! Converged runs of each resource type. Where a type has entries in a file, all are in one file.

use ccm_core::engine::Mode;
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::resource::TYPES;

use super::machine::{Case, machine};
use super::{Shape, lines};

/// Resources in which `@` is a number.
const RESOURCES: &[&str] = &[
    "apply: {name: child.yaml, alias: a@, ensure: present}",
    "archive: {name: /opt/a@.tgz, ensure: present, url: 'https://host/a.tgz'}",
    "cron: {name: job@, schedule: '0 2 * * *', command: /bin/true}",
    "exec: {name: e@, command: /bin/true, creates: /opt}",
    "file: {name: /opt/f@, ensure: present, content: x}",
    "group: {name: g@}",
    "hostname: {name: box, alias: a@}",
    "line: {name: l@, path: /etc/lines, line: host@, create: true}",
    "line: {name: l@, path: /etc/lines, line: key@=1, pattern: '^#?key@=', create: true}",
    "link: {name: /opt/l@, target: /etc}",
    "module: {name: m@}",
    "mount: {name: /opt/m@, ensure: present, device: none}",
    "package: {name: p@, ensure: present}",
    "scaffold: {name: /opt/s@, ensure: present, source: /templates}",
    "service: {name: s@}",
    "swap: {name: /opt/w@, ensure: present, size: 40K}",
    "sysctl: {name: net.p@, value: '1'}",
    "timezone: {name: UTC, alias: a@}",
    "uci: {name: dhcp.h@, kind: host}",
    "uci: {name: dhcp.lan.o@, value: x}",
    "user: {name: u@}",
];

pub(crate) fn shapes() -> Vec<Shape> {
    for kind in TYPES {
        let start = format!("{kind}:");
        assert!(
            RESOURCES.iter().any(|it| it.starts_with(&start)),
            "{kind} has no shape"
        );
    }
    let run = |(case, host): &mut (Case, Memory)| {
        let (_, told) = case.run(Mode::default(), host).expect("a run");
        assert!(
            told.lines.iter().all(|line| line.ends_with(" stable")),
            "{:?} {:?}",
            told.lines.first(),
            told.notes.first()
        );
    };
    let shape = |resource: &'static &str| {
        Shape::of(
            &format!("converged {resource}"),
            60,
            |n| converged(resource, n),
            run,
        )
    };
    RESOURCES.iter().map(shape).collect()
}

fn numbered(text: &str, n: usize) -> String {
    lines(n, |at| text.replace('@', &format!("{at:04}")))
}

/// A manifest of `n` resources, and a machine to which it was applied.
fn converged(resource: &str, n: usize) -> (Case, Memory) {
    let manifest = format!(
        "ccm:\n  resources:\n{}",
        numbered(&format!("  - {resource}\n"), n)
    );
    let child = "ccm: {resources: [exec: {name: /bin/true, creates: /opt}]}";
    let case = Case::new(&[("m.yaml", &manifest), ("child.yaml", child)]);
    let package = "Package: p@\nStatus: install ok installed\nArchitecture: all\nVersion: 1\n\n";
    let mut host = machine()
        .with_directory("/opt")
        .with_directory("/etc/crontabs")
        .with_file("/etc/config/dhcp", "config dhcp lan\n")
        .with_file("/templates/a", "x")
        .with_file("/var/lib/dpkg/status", numbered(package, n))
        .with_download("https://host/a.tgz", "a: x")
        .with_command(
            "sv status *",
            Reply::says(&numbered("run: s@: (pid 7) 3s\n", n)),
        );
    for program in ["apt-get", "apt-cache", "dpkg-query", "crond"] {
        host = host.with_command(&format!("/usr/bin/{program}"), Reply::exits(1));
    }
    if resource.starts_with("service") {
        for folder in numbered("/etc/service/s@\n", n).lines() {
            host.place_directory(folder);
        }
    }
    case.run(Mode::default(), &mut host).expect("a first run");
    (case, host)
}
