//! First and converged runs of each resource type. Where a type has entries in a file, all are in one file.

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

/// The types whose first run is not counted. Each new account has the account files written, in an
/// order that survives a power cut. The records of archives, swap areas and modules are few. The
/// others need programs that change the machine, or have one setting.
const NO_FIRST_RUN: &str =
    "apply archive exec group hostname module package service swap timezone user";

/// Changes of entries that exist: the path, its text for each number, its end, and the resources.
#[rustfmt::skip]
const CHANGES: &[[&str; 4]] = &[
    ["/etc/lines", "key@=0\n", "", "line: {name: l@, path: /etc/lines, line: key@=1, pattern: '^key@='}"],
    ["/etc/lines", "key@=0\n", "", r"line: {name: l@, path: /etc/lines, line: '\1=1', pattern: '^(key@)=', backrefs: true}"],
    ["/etc/lines", "host@\n", "", "line: {name: l@, path: /etc/lines, line: host@, ensure: absent}"],
    ["/etc/lines", "host@\n", "", "line: {name: l@, path: /etc/lines, line: name@, position: start}"],
    ["/etc/lines", "host@\n", "end\n", "line: {name: l@, path: /etc/lines, line: hostname@, after: ^host}"],
    ["/etc/lines", "host@\n", "}\n", "line: {name: l@, path: /etc/lines, line: name@, before: '^}'}"],
    ["/etc/sshd_config", "Port @\n", "Match User a\n  Port 1\n", "line: {name: l@, path: /etc/sshd_config, line: AcceptEnv V@}"],
    ["/etc/crontabs/root", "0 1 * * * a # ccm job@\n", "", "cron: {name: job@, schedule: '0 2 * * *', command: b}"],
    ["/etc/crontabs/root", "0 1 * * * a # ccm job@\n", "", "cron: {name: job@, ensure: absent}"],
    ["/etc/fstab", "a /opt/m@ auto defaults\n", "", "mount: {name: /opt/m@, ensure: present, device: b}"],
    ["/etc/fstab", "a /opt/m@ auto defaults\n", "", "mount: {name: /opt/m@, ensure: present, options: ro}"],
    ["/etc/fstab", "a /opt/m@ auto defaults\n", "", "mount: {name: /opt/m@, ensure: absent}"],
    ["/etc/sysctl.d/99-ccm.conf", "net.p@ = 0\n", "", "sysctl: {name: net.p@, value: '1'}"],
    ["/etc/sysctl.d/zz.conf", "net.p@ = 0\n", "", "sysctl: {name: net.p@, value: '1'}"],
    ["/etc/config/dhcp", "config host h@\n", "", "uci: {name: dhcp.h@.ip, value: x}"],
    ["/etc/config/dhcp", "config host\noption name h@\n", "", "uci: {name: 'dhcp.%host[name=h@]', options: {ip: x}}"],
    ["/etc/config/dhcp", "config host\noption name h@\n", "", "uci: {name: 'dhcp.%host[name=h@]', ensure: absent}"],
    ["/etc/config/dhcp", "config host\noption name h@\n", "", "uci: {name: 'dhcp.%host[name=n@]', options: {ip: x}}"],
    ["/etc/config/firewall", "config rule old@\n", "", "uci: [firewall.new@: {kind: rule}, firewall.old@: {kind: rule, options: {a: b}}]"],
];

pub(crate) fn shapes() -> Vec<Shape> {
    for kind in TYPES {
        let start = format!("{kind}:");
        assert!(
            RESOURCES.iter().any(|it| it.starts_with(&start)),
            "{kind} has no shape"
        );
    }
    let run = |(case, host): &mut (Case, Memory)| expect(" stable", case, host);
    let first = |(case, host): &mut (Case, Memory)| expect(" changed", case, host);
    let mut shapes = Vec::new();
    for resource in RESOURCES {
        let name = format!("converged {resource}");
        shapes.push(Shape::of(&name, 60, |n| converged(resource, n), run));
        if !NO_FIRST_RUN
            .split(' ')
            .any(|kind| resource.starts_with(kind))
        {
            let name = format!("first {resource}");
            shapes.push(Shape::of(
                &name,
                60,
                |n| fresh(&unpaired(resource), n),
                first,
            ));
        }
    }
    for [path, entry, end, resource] in CHANGES {
        let input = move |n| {
            let (case, host) = fresh(&unpaired(resource), n);
            (case, host.with_file(path, numbered(entry, n) + end))
        };
        shapes.push(Shape::of(
            &format!("first {path}: {resource}"),
            60,
            input,
            first,
        ));
    }
    let list = |n| {
        let items: Vec<String> = (1..n).map(|at| format!("a{at}")).collect();
        let items = items.join(", ");
        let (case, host) = fresh(
            &format!("uci: {{name: firewall.set, options: {{entry: [{items}]}}}}"),
            1,
        );
        let (entries, rules) = (
            numbered("list entry a@\n", n),
            numbered("config rule r@\n", n),
        );
        let file = format!("config ipset set\nlist entry old\n{entries}{rules}");
        (case, host.with_file("/etc/config/firewall", file))
    };
    shapes.push(Shape::of(
        "first change of a long uci list",
        500,
        list,
        first,
    ));
    let paired = "line: {name: l@, path: /etc/lines, line: host@, create: true}";
    let input = |n| fresh(paired, n);
    shapes.push(Shape::of("first lines, also in pairs", 800, input, first));
    shapes
}

/// The first changed lines of a file are searched for conflicts in pairs, which is a large
/// constant. A resource with such a `control` is not.
fn unpaired(resource: &str) -> String {
    let control = "line: {control: {unless: \"fileExists('/none')\"}, name";
    resource.replace("line: {name", control)
}

/// Runs a manifest whose resources must all have this result.
fn expect(result: &str, case: &Case, host: &mut Memory) {
    let (_, told) = case.run(Mode::default(), host).expect("a run");
    assert!(
        told.lines.iter().all(|line| line.ends_with(result)),
        "{:?} {:?}",
        told.lines.first(),
        told.notes.first()
    );
}

/// A text for each number, in which `%` stands for the sign `@`.
fn numbered(text: &str, n: usize) -> String {
    lines(n, |at| text.replace('@', &format!("{at:04}"))).replace('%', "@")
}

/// A manifest of `n` resources, and a machine to which it was applied.
fn converged(resource: &str, n: usize) -> (Case, Memory) {
    let (case, mut host) = fresh(resource, n);
    case.run(Mode::default(), &mut host).expect("a first run");
    (case, host)
}

/// A manifest of `n` resources, and a machine for it.
fn fresh(resource: &str, n: usize) -> (Case, Memory) {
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
    (case, host)
}
