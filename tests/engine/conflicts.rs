//! Two resources that undo each other are reported by the check and in a run. No others are.

use ccm_core::engine::check::Check;
use ccm_core::engine::{Loaded, Mode, Run};
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::manifest::Unknown;
use ccm_core::span::Source;
use ccm_core::value::{Map, Value};

use crate::machine::Case;

const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// Pairs of resources. `!` is between two that disagree, and `=` between two that converge. With `<`,
/// they converge only in the order shown.
const PAIRS: &str = r#"
file /a present, content: a ! file /a present, content: b
file /a present, content: a = file /a present, content: "{{ 'a' }}"
file /a present, content: a = file /a present, source: other/a
file /a present, content: b ! file /a present, source: other/a
file /a present, content: a = file /a present, content: b, replace: false
file /a present, content: a = file /a present, content: b, control: {if: 'false'}
file /a present, mode: '0600' ! file /a present, mode: '0644'
file /a present, owner: root = file /a present, owner: '0'
file /a present, owner: root ! file /a present, owner: '1000'
file /a present ! file /a absent
file /d/a present, parents: true ! file /d absent, force: true
file /d directory, source: other, recurse: true < file /d/a present, content: b, parents: true
file /d directory, source: other, recurse: true = file /d/a present, content: a, parents: true
file /d directory, source: other, recurse: true ! file /d/a absent
file /d directory, source: other, recurse: true = file /d/a present, content: a, parents: true, mode: '0600'
file /d directory, source: other, recurse: true ! file /d/a present, content: a, parents: true, mode: '0755'
file /d directory, source: other, recurse: true, owner: root ! file /d/a present, content: a, parents: true, owner: '1000'
file /d directory, source: other, recurse: true ! line /d/a absent, line: a
file /d directory, source: other, recurse: true = file /d directory, source: other, recurse: true
file /d directory, source: tree, recurse: true = file /d/spool directory, mode: '1777'
file /d directory, source: tree, recurse: true = file /d/spool directory, mode: '0777'
file /d directory, source: tree, recurse: true, mode: '0755' ! file /d/spool directory, mode: '1777'
scaffold /d present, source: other ! line /d/a absent, line: a
file /d/a present, content: b, parents: true ! scaffold /d absent, source: other
link /l present, target: a ! link /l present, target: b
link /l present, target: a ! link /l absent
link /l present, target: a ! file /l absent
file /a present = link /a absent
file /etc/x present, content: "a\n" ! line /etc/x present, line: b
file /etc/x present, content: "a\nb\n" = line /etc/x present, line: b
file /etc/x present, content: "a\n" = line /etc/x absent, line: b
file /etc/x present, content: "a\n", replace: false = line /etc/x present, line: b
file /etc/x absent ! line /etc/x present, line: b, create: true
file /etc/x absent = line /etc/x absent, line: b
line /etc/x present, line: a=1, pattern: ^a= ! line /etc/x present, line: a=2, pattern: ^a=
line /etc/x present, line: a=1, pattern: ^a= = line /etc/x present, line: b=2, pattern: ^b=
line /etc/x present, line: a=1 = line /etc/x present, line: a=2
line /etc/x present, line: a=1 ! line /etc/x absent, pattern: 1$
line /etc/x present, line: a=1, pattern: ^a= ! file /etc/x present, into: ini, values: {a: 2}
file /a present, into: json, values: {a: 1} ! file /a present, into: json, values: {a: 2}
file /a present, into: json, values: {a: {b: 1}} ! file /a present, into: json, values: {a: null}
file /a present, into: json, values: {a: {b: 1}} = file /a present, into: json, values: {a: {c: 2}}
file /a present, into: json, values: {a: 1} = file /a present, content: '{"a": 1}'
file /a present, into: block, content: x ! file /a absent, into: block
file /a present, into: block, content: x ! file /a present, content: y
sysctl vm.swappiness present, value: 1 ! sysctl vm/swappiness present, value: 2
sysctl vm.swappiness present, value: 1 ! sysctl vm.swappiness absent
sysctl vm.swappiness present, value: 1 = sysctl vm.swappiness absent, file: /etc/x
sysctl vm.swappiness present, value: 1 ! file /etc/sysctl.d/99-ccm.conf absent
sysctl a.b present, value: 1, file: /etc/x ! file /etc/x present, content: "a.b = 2\n"
sysctl a.b present, value: 1, file: /etc/x = file /etc/x present, content: "a.b = 1"
sysctl a.b present, value: 1 ! file /etc/sysctl.conf present, content: "a.b=2\n"
sysctl a.b present, value: 1 ! file /etc/sysctl.d/99-site.conf present, content: "a.b=2\n", parents: true
sysctl a.b present, value: 1 = file /etc/sysctl.d/10-site.conf present, content: "a.b=2\n", parents: true
group a present ! file /etc/group present, content: "root:x:0:\n"
link /l present, target: a, force: true ! file /l present
hostname a present ! hostname b present
hostname a present = file /etc/hostname present, content: "a\n"
hostname a present ! file /etc/hostname present, content: "b\n"
timezone Asia/Tokyo present ! timezone Asia/Seoul present
timezone Asia/Tokyo present ! link /etc/localtime present, target: /usr/share/zoneinfo/Asia/Seoul
module a-b present ! module a_b absent
module a present ! file /etc/modules-load.d/a.conf absent
cron a present, schedule: '@daily', command: x ! cron a present, schedule: '@daily', command: y
cron a present, schedule: '@daily', command: x ! cron a absent
cron a present, schedule: '@daily', command: x ! file /etc/cron.d/a present, content: "A=1\n"
mount /m present, device: a ! mount /m present, device: b
mount /m present, device: a = mount /m unmounted, device: a
swap /s active, size: 1M ! swap /s active, size: 2M
swap /s active, size: 1M = swap /s present, size: 1024K
swap /s active, size: 1M ! file /s absent
swap /s active, size: 1M ! swap '*' absent
swap '*' absent ! swap /dev/sda2 active
swap /s active, size: 1M = mount /m present, device: a
mount /m present, device: a ! file /etc/fstab present, content: ""
service web unmanaged, enable: true ! service web.service unmanaged, enable: false
service web unmanaged, enable: true = service web running
user bob present ! user bob absent
user bob present, shell: /a ! user bob present, shell: /b
user bob present, shell: /a = user bob present, comment: b
user ann present, only_groups: true ! group media present, members: [ann]
user ann present, only_groups: true, groups: [media] = group media present, members: [ann]
user bob absent ! group media present, members: [bob]
user root present, authorized_keys: [KEY] ! user root present, only_keys: true
user root present, authorized_keys: [KEY] ! file /root/.ssh/authorized_keys present, content: "", parents: true
group a present, gid: 2000 ! group a present, gid: 2001
uci net.lan.a present, value: 1 ! uci net.lan present, options: {a: 2}
uci net.lan.a present, value: 1 = uci net.lan present, options: {a: 1, b: 2}
uci net.lan.a present, values: [x], only_values: false = uci net.lan.a present, values: [y], only_values: false
uci net.lan.a present, values: [x], only_values: false ! uci net.lan.a absent, values: [x], only_values: false
uci net.lan.a present, values: [x], only_values: false ! uci net.lan.a present, values: [y]
uci net.lan.a present, value: 1 ! file /etc/config/net present, content: "config x lan\n"
archive /b.tar present, url: a.tar ! file /b.tar absent
"#;

fn system() -> Memory {
    Memory::new()
        .offline()
        .with_command("systemctl *", Reply::exits(1))
        .with_file("/etc/os-release", "ID=debian\n")
        .with_file(
            "/etc/passwd",
            "root:x:0:0::/root:/bin/sh\nann:x:1000:1000::/:/bin/sh\n",
        )
        .with_file("/etc/group", "root:x:0:\nann:x:1000:\nmedia:x:1001:\n")
        .with_file("/etc/config/net", "config x lan\n")
        .with_file("/etc/x", "")
        .with_file("/usr/sbin/cron", "")
        .with_file("/usr/share/zoneinfo/Asia/Tokyo", "a")
        .with_file("/usr/share/zoneinfo/Asia/Seoul", "b")
        .with_file(
            "/lib/systemd/system/web.service",
            "[Install]\nWantedBy=a.target\n",
        )
        .with_file("/other/a", "a")
        .with_directory("/tree/spool")
        .with_file("/a.tar", "x: y\n")
        .with_directory("/root")
        .with_directory("/etc/cron.d")
        .with_directory("/etc/modules-load.d")
}

/// A manifest with resources such as `file /a present, content: a`, one on each line.
fn manifest(resources: &[&str]) -> String {
    let line = |resource: &&str| {
        let (kind, rest) = resource.split_once(' ').unwrap();
        let (name, rest) = rest.split_once(' ').unwrap();
        format!("  - {kind}: {{name: {name}, ensure: {rest}}}\n").replace("KEY", KEY)
    };
    format!(
        "ccm:\n  resources:\n{}",
        resources.iter().map(line).collect::<String>()
    )
}

fn conflicts(text: &str, child: &str) -> Vec<String> {
    let loaded = |name: &str, text: &str| Loaded {
        source: Source::new(name, text),
        directory: "/".into(),
        unpacked: false,
        identity: name.into(),
        digest: None,
    };
    let run = Run {
        mode: Mode::default(),
        facts: Value::Map(Map::new()),
        environ: Map::new(),
        overlay: None,
        unknown: Unknown::Refuse,
        chain: Vec::new(),
        within: None,
    };
    let (mut check, load) = (Check::default(), |_: &str, name: &str| {
        Ok(loaded(name, child))
    });
    check.add_machine(&loaded("m.yaml", text), Ok(run), false, (&system(), &load));
    let mistakes = check.findings().filter(|it| it.is_mistake);
    assert_eq!(mistakes.count(), 0, "{text}");
    let warnings = check.warnings().map(ToString::to_string);
    warnings
        .filter(|text| text.contains("[resource-conflict]"))
        .collect()
}

#[test]
fn the_second_run_changes_something_only_if_both_resources_were_reported() {
    let mut wrong = Vec::new();
    for pair in PAIRS.lines().skip(1) {
        let sign = [" ! ", " < "].into_iter().find(|sign| pair.contains(sign));
        // A value can have ` = ` too, but no type follows it then.
        let is_middle = |(at, _): &(usize, &str)| pair[at + 3..].starts_with(char::is_lowercase);
        let mut middles = pair.match_indices(sign.unwrap_or(" = "));
        let (at, _) = middles.find(is_middle).unwrap();
        let (a, b) = (&pair[..at], &pair[at + 3..]);
        for (order, disagree) in [([a, b], sign == Some(" ! ")), ([b, a], sign.is_some())] {
            let (text, mut host) = (manifest(&order), system());
            let found = conflicts(&text, "");
            let names_both = |it: &String| it.contains("m.yaml:3:") && it.contains("m.yaml:4:");
            let case = Case::new(&[("m.yaml", &text)]);
            let (first, _) = case.run(Mode::default(), &mut host).unwrap();
            let (second, told) = case.run(Mode::default(), &mut host).unwrap();
            let is_warned = told.notes.concat().contains(" at m.yaml:3:");
            let seen = [
                found.iter().any(names_both),
                !found.is_empty(),
                second.changed > 0,
                is_warned,
            ];
            if first.failed + second.failed > 0 || seen != [disagree; 4] {
                wrong.push(format!("{order:?}: {seen:?} {found:?} {:?}", told.notes));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn what_only_a_running_system_has_is_compared_too() {
    for (pair, count) in [
        (["service web running", "service web stopped"], 1),
        (
            [
                "mount /m present, device: a",
                "mount /m present, options: ro",
            ],
            0,
        ),
        (
            ["mount /m present, options: ro", "mount /m present, pass: 2"],
            0,
        ),
        (["mount /m present, options: ro", "mount /m absent"], 1),
        (["package a present", "package a purged"], 1),
        (["package a 1.0", "package a latest"], 1),
        (["package a 1.0", "package a present"], 0),
        (
            [
                "mount /m mounted, device: a",
                "mount /m unmounted, device: a",
            ],
            1,
        ),
        (
            [
                "hostname a present",
                "sysctl kernel.hostname present, value: b",
            ],
            1,
        ),
        (
            ["file /a present, source: /b", "file /a present, source: /c"],
            1,
        ),
        (
            ["file /a present, source: /b", "file /a present, source: /b"],
            0,
        ),
    ] {
        assert_eq!(conflicts(&manifest(&pair), "").len(), count, "{pair:?}");
    }
}

#[test]
fn a_child_counts_unless_it_is_a_dry_run() {
    let child = manifest(&["hostname b present"]);
    for (apply, count) in [
        ("apply c.yaml present", 1),
        ("apply c.yaml present, noop: true", 0),
    ] {
        assert_eq!(
            conflicts(&manifest(&["hostname a present", apply]), &child).len(),
            count
        );
    }
}

#[test]
fn a_child_does_not_count_if_its_control_looks_at_the_machine() {
    let child = manifest(&["file /a present, content: child"]);
    let apply = r#"apply c.yaml present, control: {unless: "fileExists('/a')"}"#;
    let (one, other) = ("file /a present, content: x", "file /a present, content: y");
    for (resources, count) in [(&[apply, one][..], 0), (&[apply, one, other], 1)] {
        let text = manifest(resources);
        assert_eq!(conflicts(&text, &child).len(), count, "{text}");
        let case = Case::new(&[("m.yaml", &text), ("c.yaml", &child)]);
        let (tally, told) = case.run(Mode::default(), &mut system()).unwrap();
        assert_eq!(tally.changed, resources.len() as u64);
        let warnings = told.notes.iter().filter(|it| it.contains("twice"));
        assert_eq!(warnings.count(), count, "{:?}", told.notes);
    }
}

#[test]
fn content_that_only_the_target_can_read_may_have_the_part() {
    let line = "line /a present, line: a=1";
    for content in [
        "source: /b",
        "source: 'https://example.net/b'",
        r#"content: "{{ file('/b') }}""#,
    ] {
        let whole = format!("file /a present, {content}");
        for order in [[&*whole, line], [line, &*whole]] {
            assert_eq!(conflicts(&manifest(&order), ""), [""; 0], "{order:?}");
        }
    }
}

#[test]
fn a_file_is_recognised_behind_a_link_of_the_manifest() {
    let resources = [
        "link /l present, target: a",
        "file /a present, content: x",
        "line /l present, line: y",
    ];
    assert_eq!(conflicts(&manifest(&resources), "").len(), 1);
}

#[test]
fn a_link_must_come_before_the_lines_that_go_through_it() {
    let link = "link: {name: /l, target: /etc/x, force: true}";
    let line = "line: {name: /l, line: a, create: true}";
    let found = |resources: [&str; 2]| {
        conflicts(
            &format!("ccm: {{resources: [{}]}}", resources.join(", ")),
            "",
        )
    };
    let file = "file: {name: /l, ensure: present, content: a, follow: true}";
    assert_eq!(found([link, line]), [""; 0]);
    assert!(
        found([file, link])
            .concat()
            .contains("move the link earlier")
    );
    assert!(
        found([line, link])
            .concat()
            .contains("move the link earlier")
    );
}

#[test]
fn a_line_is_found_among_thousands() {
    let lines = (0..3000).chain([7]).enumerate();
    let lines =
        lines.map(|(at, key)| format!("line /a present, line: k{key}={at}, pattern: ^k{key}="));
    let lines: Vec<String> = lines.collect();
    let found = conflicts(
        &manifest(&lines.iter().map(|it| &**it).collect::<Vec<_>>()),
        "",
    );
    assert!(
        found.len() == 1 && found[0].contains("m.yaml:10:"),
        "{found:?}"
    );
}
