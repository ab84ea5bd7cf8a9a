//! Consecutive entries of one file, which share one write.

use ccm_core::engine::Mode;
use ccm_core::engine::undo::Policy;
use ccm_core::error::Cause;
use ccm_core::host::Stop;
use ccm_core::host::memory::{Memory, Reply};

use crate::dice::Dice;
use crate::machine::{Case, Told, machine};
use crate::rollback::Applied;

fn case(resources: &[impl AsRef<str>]) -> Case {
    let lines = resources.iter().map(|it| format!("  - {}\n", it.as_ref()));
    let text = format!("ccm:\n  resources:\n{}", lines.collect::<String>());
    Case::new(&[("m.yaml", &text)])
}

fn run(resources: &[impl AsRef<str>], host: &mut Memory) -> Told {
    case(resources).run(Mode::default(), host).unwrap().1
}

/// The last word of each event.
fn results(told: &Told) -> Vec<&str> {
    let words = told.lines.iter().map(|line| line.rsplit(' ').next());
    words.flatten().collect()
}

fn writes(path: &str, host: &Memory) -> usize {
    let write = format!("write {path}");
    host.journal().iter().filter(|it| **it == write).count()
}

/// A `line` of `/etc/a` that is named after its text.
fn line(text: &str, more: &str) -> String {
    format!("line: {{name: {text}, path: /etc/a, line: {text}, create: true, {more}}}")
}

fn system() -> Memory {
    machine()
        .with_directory("/etc/crontabs")
        .with_directory("/srv")
        .with_file("/etc/config/net", "config interface 'lan'\n")
}

/// For each type, its file and a resource in which `@` is a number.
const ENTRIES: [(&str, &str); 9] = [
    (
        "/etc/a",
        "file: {name: /etc/a, ensure: present, into: ini, values: {s: {k@: 1}}}",
    ),
    (
        "/etc/a",
        "file: {name: /etc/a, ensure: present, into: json, values: {k@: 1}, mode: 600}",
    ),
    (
        "/etc/a",
        "file: {name: /etc/a, ensure: present, into: words, values: {k@: 1}}",
    ),
    (
        "/etc/a",
        "file: {name: /etc/a, ensure: present, into: block, alias: b@, content: x}",
    ),
    (
        "/etc/a",
        "line: {name: l@, path: /etc/a, line: x@, create: true}",
    ),
    ("/etc/config/net", "uci: {name: net.s@, kind: t}"),
    (
        "/etc/crontabs/root",
        "cron: {name: j@, schedule: '0 2 * * *', command: x}",
    ),
    (
        "/etc/fstab",
        "mount: {name: /srv/m@, ensure: present, device: none}",
    ),
    (
        "/etc/sysctl.d/99-ccm.conf",
        "sysctl: {name: net.p@, value: '1'}",
    ),
];

fn five(resource: &str) -> Vec<String> {
    let numbered = |at: u8| resource.replace('@', &at.to_string());
    (0..5).map(numbered).collect()
}

#[test]
fn entries_of_one_file_share_a_write_and_keep_their_events() {
    for (path, resource) in ENTRIES {
        let mut host = system();
        assert_eq!(results(&run(&five(resource), &mut host)), ["changed"; 5]);
        assert_eq!(writes(path, &host), 1, "{path}");
        host.forget();
        assert_eq!(results(&run(&five(resource), &mut host)), ["stable"; 5]);
        assert_eq!(host.journal(), [""; 0]);
    }
}

#[test]
fn the_common_write_is_undone() {
    for (_, resource) in ENTRIES {
        let mut host = system();
        let applied = Applied::new(&case(&five(resource)), Policy::Record, &mut host).unwrap();
        assert_eq!(applied.tally.changed, 5);
        let undone = applied.undo(&mut host);
        assert_eq!([undone.errors, undone.differences].concat(), [""; 0]);
    }
}

#[test]
fn another_file_or_type_between_entries_keeps_its_place_in_the_order() {
    let other = "line: {name: /etc/b, line: b, create: true}".to_owned();
    let command = "exec: {name: /bin/check}".to_owned();
    let check = Reply::exits(0).doing(|host| assert_eq!(host.text("/etc/a"), Some("a\nb\nc\n")));
    let mut host = system().with_command("/bin/check", check);
    let [a, b, c, d] = ["a", "b", "c", "d"].map(|it| line(it, ""));
    assert_eq!(
        results(&run(&[a, b, other, c, command, d], &mut host)),
        ["changed"; 6]
    );
    let order = ["a", "b", "a", "a"].map(|name| format!("write /etc/{name}"));
    assert_eq!(host.journal(), order);
}

#[test]
fn references_and_templates_see_the_entries_before_them() {
    let resources = [
        line("a", "alias: first"),
        line("b", "require: ['line#first', 'line#a', 'line#*']"),
        line("c", r#"control: {if: "file('/etc/a') == 'a\\nb\\n'"}"#),
        line("d", r#"control: {unless: "fileExists('/etc/a')"}"#),
        "exec: {name: /bin/reload, refreshonly: true, subscribe: ['line#c']}".to_owned(),
    ];
    let mut host = system();
    let expected = ["changed", "changed", "changed", "skipped", "refreshed"];
    assert_eq!(results(&run(&resources, &mut host)), expected);
    assert_eq!(writes("/etc/a", &host), 1);
}

#[test]
fn an_entry_that_its_validation_rejects_is_left_out() {
    let resources = [
        line("a", "validate: /bin/yes %"),
        line("b", "validate: /bin/yes %"),
        line("c", "validate: /bin/no %"),
        line("d", "require: ['line#c']"),
        line("e", "validate: /bin/yes %"),
    ];
    let mut host = system()
        .with_command("/bin/yes *", Reply::exits(0))
        .with_command("/bin/no *", Reply::exits(1));
    let expected = ["changed", "changed", "failed", "unmet", "changed"];
    assert_eq!(results(&run(&resources, &mut host)), expected);
    assert_eq!(host.text("/etc/a"), Some("a\nb\ne\n"));
    assert_eq!(host.calls().len(), 4);
}

#[test]
fn nothing_after_a_failed_health_check_is_written_if_that_ends_the_run() {
    let check = "health_checks: [{command: /bin/false, tries: 1}]";
    let resources = [line("a", ""), line("b", check), line("c", "")];
    let mut host = system();
    let applied = Applied::new(&case(&resources), Policy::StopAtFailure, &mut host).unwrap();
    assert_eq!((applied.tally.resources, applied.tally.failed), (2, 1));
    assert_eq!(host.text("/etc/a"), Some("a\nb\n"));
    assert_eq!(writes("/etc/a", &host), 1);
}

/// Entries of `/etc/fstab` that are mounted. The second command has this effect too.
fn mounts(effect: fn(&mut Memory)) -> (Vec<String>, Memory) {
    let mut host = system().with_file("/proc/self/mounts", "");
    let mut table = String::new();
    for at in 0..5 {
        table += &format!("none /srv/m{at} tmpfs rw 0 0\n");
        let table = table.clone();
        let reply = Reply::exits(0).doing(move |host| {
            host.place_file("/proc/self/mounts", &table);
            if at == 1 {
                effect(host);
            }
        });
        host = host.with_command(&format!("mount * /srv/m{at}"), reply);
    }
    let resources = five("mount: {name: /srv/m@, device: none, fstype: tmpfs}");
    (resources, host)
}

#[test]
fn a_change_by_another_program_before_the_write_stays() {
    let (resources, mut host) = mounts(|host| {
        if host.text("/etc/fstab").is_none() {
            host.place_file("/etc/fstab", "# other\n");
        }
    });
    assert_eq!(results(&run(&resources, &mut host)), ["changed"; 5]);
    let text = host.text("/etc/fstab").unwrap();
    assert!(text.starts_with("# other\n") && text.lines().count() == 6);
}

#[test]
fn a_request_to_stop_has_the_entries_so_far_written_and_reported() {
    let (resources, mut host) = mounts(|host| host.stop(Stop::Terminate));
    assert_eq!(results(&run(&resources, &mut host)), ["changed"; 2]);
    assert_eq!(host.text("/etc/fstab").unwrap().lines().count(), 2);
}

#[test]
fn every_entry_fails_if_the_common_write_does() {
    let refuse = |host: &mut Memory| {
        *host = std::mem::take(host).refusing("/etc/fstab", Cause::Full);
    };
    let (resources, mut host) = mounts(refuse);
    assert_eq!(results(&run(&resources, &mut host)), ["failed"; 5]);
    assert_eq!(host.text("/etc/fstab"), None);
}

#[test]
fn mounts_are_reported_also_if_the_failed_write_ends_the_run() {
    let (resources, host) = mounts(|_| {});
    let mut host = host.refusing("/etc/fstab", Cause::Full);
    let applied = Applied::new(&case(&resources), Policy::StopAtFailure, &mut host).unwrap();
    assert_eq!((applied.tally.resources, applied.tally.failed), (5, 5));
    let lines = [line("a", ""), line("b", "")];
    let mut host = system().refusing("/etc/a", Cause::Full);
    let applied = Applied::new(&case(&lines), Policy::StopAtFailure, &mut host).unwrap();
    assert_eq!((applied.tally.resources, applied.tally.failed), (1, 1));
}

#[test]
fn every_section_of_a_refused_file_has_the_error_of_the_write() {
    let resources = [
        "uci: {name: net.g, kind: t}",
        "uci: {name: net.g.o, value: x}",
    ];
    let told = run(
        &resources,
        &mut system().refusing("/etc/config/net", Cause::Full),
    );
    assert_eq!(results(&told), ["failed"; 2]);
    let is_of_write = |error: &String| error.contains("write /etc/config/net");
    assert!(told.notes.iter().all(is_of_write), "{:?}", told.notes);
}

#[test]
fn a_name_with_a_star_is_no_pattern() {
    let resources = [
        line("ab", "validate: /bin/false %"),
        line("a*", ""),
        line("c", "require: ['line#a*']"),
    ];
    let expected = ["failed", "changed", "changed"];
    let mut host = system().with_command("/bin/false *", Reply::exits(1));
    assert_eq!(results(&run(&resources, &mut host)), expected);
}

#[test]
fn keys_get_the_attributes_of_single_writes() {
    let key = |name: &str, more: &str| {
        let file = "name: /srv/a, ensure: present, into: ini";
        format!("file: {{{file}, alias: {name}, values: {{{name}: 1}}, {more}}}")
    };
    let mut host = system();
    run(
        &[key("a", "mode: '0640'"), key("b", "owner: daemon")],
        &mut host,
    );
    assert_eq!(host.attributes("/srv/a"), Some((1, 0, 0o640)));
    assert_eq!(writes("/srv/a", &host), 1);
    let mut host = system();
    run(
        &[key("a", "mode: '4755'"), key("b", "owner: daemon")],
        &mut host,
    );
    assert_eq!(writes("/srv/a", &host), 2);
    let mut host = system().without_modes_below("/srv");
    let told = run(&[key("a", "mode: '0640'"), key("b", "")], &mut host);
    assert_eq!(results(&told), ["changed"; 2]);
    assert!(told.notes.concat().contains("neither owners nor modes"));
}

#[test]
fn conditions_and_templates_do_not_see_a_write_that_is_not_verified() {
    let exists = "fileExists('/srv/a')";
    let key = |name: &str, value: &str, more: &str| {
        let file = "name: /srv/a, ensure: present, into: ini, mode: '0640'";
        format!("file: {{{file}, alias: {name}, values: {{{name}: \"{value}\"}}, {more}}}")
    };
    let resources = [
        key("a", "1", &format!("control: {{unless: \"{exists}\"}}")),
        key("b", "1", "control: {if: \"file('/srv/a') contains 'c'\"}"),
        key("c", "{{ len(file('/srv/a')) > 7 ? 'late' : 'early' }}", ""),
        "exec: {name: /bin/true, refreshonly: true, subscribe: ['file#a']}".into(),
    ];
    let host = system().without_modes_below("/srv");
    let mut host = host.with_command("/bin/true", Reply::exits(0));
    let told = run(&resources, &mut host);
    assert_eq!(results(&told)[..3], ["changed", "skipped", "changed"]);
    let text = host.text("/srv/a").unwrap().replace(' ', "");
    assert_eq!((&*text, host.calls().len()), ("a=1\nc=early\n", 1));
}

#[test]
fn entries_do_not_make_a_file_too_large_for_the_next_run() {
    let old = "#".repeat((16 << 20) - 5) + "\n";
    let mut host = system().with_file("/etc/a", &old);
    let told = run(&[line("a", ""), line("bbb", ""), line("c", "")], &mut host);
    assert_eq!(results(&told), ["changed", "failed", "changed"]);
    assert!(told.notes.concat().contains("would be larger than"));
    assert_eq!(host.text("/etc/a").unwrap()[old.len()..], *"a\nc\n");
    let block = "file: {name: /etc/a, ensure: present, into: block, content: d}";
    let told = run(&[block], &mut host);
    assert!(told.notes.concat().contains("would be larger than"));
}

/// A file, the parts of its text, and resources for it. `@` and `^` become random digits.
type Format = (
    &'static str,
    &'static [&'static str],
    &'static [&'static str],
);

#[rustfmt::skip]
const FORMATS: [Format; 5] = [
    (
        "/etc/sshd_config",
        &["Key@ ^\n", "#Key@ ^\n", "Key@ ^\r\n", "\n", "Match User u@\n", "  Key@ ^\n", "# BEGIN ccm a\n", "# END ccm a\n", "Key@ ^"],
        &[
            "line: {name: l, path: /etc/sshd_config, line: Key@ ^}",
            "line: {name: l, path: /etc/sshd_config, line: Key@ ^, pattern: 'Key@ '}",
            "line: {name: l, path: /etc/sshd_config, line: '#Key@ ^', pattern: 'Key@ '}",
            "line: {name: l, path: /etc/sshd_config, line: Key@ ^, pattern: 'Key@ ', matches: all}",
            "line: {name: l, path: /etc/sshd_config, line: New@^, after: Key@}",
            "line: {name: l, path: /etc/sshd_config, line: New@^, before: Key@}",
            "line: {name: l, path: /etc/sshd_config, line: Match User u@, position: start}",
            "line: {name: l, path: /etc/sshd_config, pattern: '@ ^|u@', ensure: absent}",
            r"line: {name: l, path: /etc/sshd_config, line: '\1 ^', pattern: '(Key@) ', backrefs: true}",
        ],
    ),
    (
        "/etc/config/firewall",
        &["config rule 'r@'\n", "config rule\n", "config zone;", "\toption name 'n@'\n", "option k@ '^';", "\tlist k@ ^\n", "# note\n", "\n", "config rule cfg0@92bd\n"],
        &[
            "uci: {name: firewall.r@, kind: rule, options: {k@: ^, name: n^}}",
            "uci: {name: firewall.s@, kind: rule}",
            "uci: {name: 'firewall.%rule[name=n@]', options: {k^: [a, b], k9: null}}",
            "uci: {name: 'firewall.%rule[name=n@]', ensure: absent}",
            "uci: {name: firewall.r@, ensure: absent}",
            "uci: {name: firewall.r@.k^, ensure: absent}",
            "uci: {name: 'firewall.%zone[0].k@', value: ^}",
            "uci: {name: 'firewall.%rule', purge: true}",
        ],
    ),
    (
        "/etc/crontabs/root",
        &["0 ^ * * * x # ccm j@\n", "# ccm j@\n", "0 ^ * * * x\n", "A=b\n", "0 ^ * * * x"],
        &["cron: {name: j@, schedule: '0 ^ * * *', command: x}", "cron: {name: j@, ensure: absent}"],
    ),
    (
        "/etc/fstab",
        &["d /srv/@ t defaults\n", "d /srv/@/^ t ro 0 0\n", "# note\n", "d /srv/@ t defaults 0 0"],
        &[
            "mount: {name: /srv/@, ensure: present, device: d^}",
            "mount: {name: /srv/@/^, ensure: present, device: d}",
            "mount: {name: /srv/@, ensure: present, device: /srv/^/x, options: bind}",
            "mount: {name: /srv/@, ensure: present, options: size=^}",
            "mount: {name: /srv/@, ensure: absent}",
        ],
    ),
    (
        "/etc/sysctl.conf",
        &["net.p@ = ^\n", "-net/p@=^\n", "#net.p@ = ^\n", "net.p@ = ^"],
        &[
            "sysctl: {name: net.p@, value: '^'}",
            "sysctl: {name: net.p@, value: '^', file: /etc/sysctl.conf}",
            "sysctl: {name: net.p@, ensure: absent}",
        ],
    ),
];

fn pick(texts: &[&str], dice: &mut Dice) -> String {
    let text = texts[dice.roll(texts.len())];
    let text = text.replace('@', &dice.roll(4).to_string());
    text.replace('^', &dice.roll(4).to_string())
        .replace('%', "@")
}

#[test]
fn a_batch_has_the_events_diffs_and_files_of_single_writes() {
    let mut dice = Dice(0x2545_f491_4f6c_dd1d);
    let mode = Mode {
        diff: true,
        ..Mode::default()
    };
    for (path, parts, resources) in FORMATS.iter().cycle().take(crate::rounds(500)) {
        let text: String = (0..dice.roll(12)).map(|_| pick(parts, &mut dice)).collect();
        let resources: Vec<String> = (0..12).map(|_| pick(resources, &mut dice)).collect();
        let play = |between: &str| {
            let mut host = system()
                .with_file(path, &text)
                .with_link("/etc/sysctl.d/99-sysctl.conf", "../sysctl.conf");
            let all = resources.iter().map(|it| format!("{it}\n{between}"));
            let (_, mut told) = case(&Vec::from_iter(all)).run(mode, &mut host).unwrap();
            told.lines.retain(|line| !line.starts_with("exec"));
            (told.lines, told.notes, host.snapshot())
        };
        let singly = play("  - exec: {name: /bin/true, creates: /etc}");
        assert_eq!(play(""), singly, "{text:?}\n{}", resources.join("\n"));
    }
}
