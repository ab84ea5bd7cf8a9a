//! Which things of each type are own, and how they are retired.

use ccm_core::host::Files;

use super::{DRY, Revision, apply, eventful, host, revision, says, staying};

#[test]
fn a_created_file_goes_and_an_overwritten_one_stays_with_one_warning() {
    let mut host = host().with_file("/etc/old", "packaged");
    apply(
        &["file: [/etc/old: {content: x}, /etc/new: {content: x}]"],
        &mut host,
    );
    let told = apply(&[], &mut host);
    assert_eq!(eventful(&told), ["file#/etc/new changed"]);
    assert!(says(&told, &["file#/etc/old", "has not created it"]));
    assert_eq!(
        (host.text("/etc/old"), host.text("/etc/new")),
        (Some("x"), None)
    );
    assert_eq!(staying(&apply(&[], &mut host)), 0);
}

#[test]
fn an_edited_thing_stays_and_warns_until_it_is_kept() {
    let mut host = host().with_file("/etc/profile", "umask 022\n");
    let all = [
        "file: [/srv/a: {content: x}, /etc/profile: {into: block, content: x}]",
        "link: [/srv/l: {target: /srv/a}]",
    ];
    apply(&all, &mut host);
    host.place_file("/srv/a", "mine");
    let edited = host
        .text("/etc/profile")
        .unwrap()
        .replace("\nx\n", "\nmine\n");
    host.place_file("/etc/profile", &edited);
    host.make_link("/srv/l", "/etc").unwrap();
    for _ in 0..2 {
        let told = apply(&[], &mut host);
        assert_eq!((eventful(&told).len(), staying(&told)), (0, 3));
    }
    let key = Some("{site: lora, keep: ['*']}");
    assert_eq!(
        staying(
            &Revision {
                key,
                ..revision(&[])
            }
            .apply(&mut host)
        ),
        0
    );
    assert_eq!(staying(&apply(&[], &mut host)), 0);
    assert_eq!(host.text("/etc/profile"), Some(&*edited));
}

#[test]
fn a_file_follows_the_last_content_of_the_site() {
    let mut host = host();
    for content in ["a", "b"] {
        apply(
            &[&format!("file: [/srv/a: {{content: {content}}}]")],
            &mut host,
        );
    }
    assert_eq!(eventful(&apply(&[], &mut host)), ["file#/srv/a changed"]);
}

#[test]
fn a_file_that_has_become_a_seed_stays() {
    let mut host = host();
    apply(&["file: [/srv/a: {content: x}]"], &mut host);
    apply(&["file: [/srv/a: {content: x, replace: false}]"], &mut host);
    assert!(says(
        &apply(&[], &mut host),
        &["file#/srv/a", "ensure: absent"]
    ));
    assert_eq!(host.text("/srv/a"), Some("x"));
}

#[test]
fn adopt_widens_no_table_and_keep_wins() {
    let mut host = host().with_file("/srv/a", "x").with_file("/srv/b", "x");
    apply(
        &["file: [/srv/a: {content: x}, /srv/b: {content: x}, /srv/c: {ensure: present}]"],
        &mut host,
    );
    let key = Some("{site: lora, adopt: ['file#/srv/*'], keep: ['file#/srv/b']}");
    let told = Revision {
        key,
        ..revision(&[])
    }
    .apply(&mut host);
    assert_eq!(
        (eventful(&told), staying(&told)),
        (vec!["file#/srv/a changed"], 1)
    );
}

#[test]
fn a_failed_resource_marks_nothing() {
    let mut host = host();
    revision(&["file: [/srv/a: {content: x, validate: /bin/false %}]"]).apply(&mut host);
    host.place_file("/srv/a", "theirs");
    apply(&["file: [/srv/a: {content: x}]"], &mut host);
    assert!(says(
        &apply(&[], &mut host),
        &["file#/srv/a", "has not created it"]
    ));
}

#[test]
fn a_file_stays_that_the_site_names_through_a_symlink() {
    let mut host = host()
        .with_directory("/usr/lib")
        .with_link("/lib", "usr/lib");
    apply(&["file: [/lib/a: {content: x}]"], &mut host);
    let told = apply(&["file: [/usr/lib/a: {content: x}]"], &mut host);
    assert_eq!(eventful(&told), [""; 0]);
}

#[test]
fn a_file_goes_before_the_link_that_leads_to_it() {
    let mut host = host();
    apply(
        &[
            "link: [/etc/app: {target: /srv}]",
            "file: [/etc/app/a: {content: x}]",
        ],
        &mut host,
    );
    apply(&[], &mut host);
    assert_eq!(
        (host.text("/srv/a"), host.stat("/etc/app").unwrap()),
        (None, None)
    );
}

const LINK: &str = "link: [/etc/app: {target: /srv}]";
const BELOW: &str = "file: [/etc/app/a: {content: x, parents: true}]";

#[test]
fn a_link_makes_no_way_if_anything_may_still_want_it() {
    for holder in [
        LINK,
        "link: [/etc/app: {target: /srv, control: {if: 'fileExists(\"/none\")'}}]",
        "link: [/other/app: {target: /srv}]",
        "exec: [/bin/false: {creates: /etc/app}]",
    ] {
        let mut host = host().with_link("/other", "etc");
        apply(&[LINK], &mut host);
        apply(&[holder, BELOW], &mut host);
        assert_eq!(host.text("/srv/a"), Some("x"), "{holder}");
    }
}

#[test]
fn nothing_is_written_through_a_link_that_waits_for_the_end_of_the_run() {
    let mut host = host().with_file("/srv/a", "mine");
    apply(&[LINK], &mut host);
    let late = Revision {
        role: &["file: ['/srv/{{ fileExists(\"/etc\") ? \"new\" : \"\" }}': {content: x}]"],
        ..revision(&[
            "file: [/etc/app: {ensure: directory}]",
            BELOW,
            "apply: [role.yaml: {}]",
        ])
    };
    assert!(says(
        &late.apply(&mut host),
        &["/etc/app is not retired yet"]
    ));
    assert_eq!(
        eventful(&late.apply(&mut host)),
        ["file#/etc/app changed", "file#/etc/app/a changed"]
    );
    assert_eq!(host.text("/srv/a"), Some("mine"));
}

#[test]
fn a_late_role_may_name_the_link_above_a_file() {
    let mut host = host();
    apply(&[LINK], &mut host);
    let late = Revision {
        role: &["link: ['/etc/{{ fileExists(\"/etc\") ? \"app\" : \"\" }}': {target: /srv}]"],
        ..revision(&[BELOW, "apply: [role.yaml: {}]"])
    };
    late.apply(&mut host);
    assert_eq!(host.text("/srv/a"), Some("x"));
}

#[test]
fn a_file_makes_no_way_while_it_is_a_source() {
    let mut host = host();
    apply(&["file: [/srv/a: {content: x}]"], &mut host);
    let link = "link: [/srv/a: {target: /srv/b, force: true}]";
    apply(&["file: [/srv/b: {source: /srv/a}]", link], &mut host);
    assert_eq!(host.text("/srv/b"), Some("x"));
}

#[test]
fn a_file_stays_whole_when_the_site_manages_only_a_line() {
    for create in [true, false] {
        let mut host = host();
        apply(&["file: [/srv/a: {content: \"a\\n\"}]"], &mut host);
        let line = format!("line: [/srv/a: {{line: b, create: {create}}}]");
        apply(&[&line], &mut host);
        assert_eq!(host.text("/srv/a"), Some("a\nb\n"));
    }
}

#[test]
fn a_block_leaves_its_file_also_behind_a_symlink() {
    let mut host = host()
        .with_file("/srv/real", "")
        .with_link("/etc/a", "/srv/real");
    apply(
        &["file: [/etc/a: {into: block, follow: true, content: x}]"],
        &mut host,
    );
    apply(&[], &mut host);
    assert_eq!(host.text("/srv/real"), Some(""));
}

#[test]
fn a_line_stays_own_under_a_new_label_and_value() {
    let mut host = host().with_file("/etc/a", "user x\n");
    apply(&["line: [old: {path: /etc/a, line: port 1}]"], &mut host);
    let told = apply(&["line: [new: {path: /etc/a, line: port 1}]"], &mut host);
    assert_eq!(eventful(&told), [""; 0]);
    let told = apply(
        &["line: [new: {path: /etc/a, line: port 2, pattern: ^port}]"],
        &mut host,
    );
    assert_eq!(
        (eventful(&told), staying(&told)),
        (vec!["line#new changed"], 0)
    );
    assert_eq!(eventful(&apply(&[], &mut host)), ["line#new changed"]);
    assert_eq!(host.text("/etc/a"), Some("user x\n"));
}

#[test]
fn an_old_pattern_does_not_hold_a_dropped_line() {
    let mut host = host().with_file("/etc/a", "");
    let first = "line: [one: {path: /etc/a, line: port 1, pattern: ^port}]";
    apply(
        &[first, "line: [two: {path: /etc/a, line: port 2}]"],
        &mut host,
    );
    apply(&[first], &mut host);
    assert_eq!(host.text("/etc/a"), Some("port 1\n"));
}

#[test]
fn only_exactly_the_added_line_goes() {
    let mut host = host().with_file("/etc/a", "a \n").with_file("/etc/b", "");
    apply(
        &["line: [/etc/a: {line: a}, /etc/b: {line: '{{ \"{{ b }}\" }}'}]"],
        &mut host,
    );
    host.place_file("/etc/b", "{{ b }}\n{{ b }}\n");
    assert!(says(
        &apply(&[], &mut host),
        &["line#/etc/b", "several lines"]
    ));
    assert_eq!(host.text("/etc/a"), Some("a \n"));
    assert_eq!(host.text("/etc/b"), Some("{{ b }}\n{{ b }}\n"));
}

#[test]
fn a_parameter_goes_only_if_its_line_was_added() {
    let file = "/etc/sysctl.d/99-ccm.conf";
    let mut host = host().with_file(file, "a.old = 0\n").offline();
    apply(
        &["sysctl: [a.old: {value: '1'}, a.new: {value: '1'}]"],
        &mut host,
    );
    assert!(says(
        &apply(&[], &mut host),
        &["sysctl#a.old", "has not created it"]
    ));
    assert_eq!(host.text(file), Some("a.old = 1\n"));
}

const FIREWALL: &str = "/etc/config/firewall";
const RULE: &str = "uci: [firewall.nas: {kind: rule, options: {src: lan, port: 22}}]";

#[test]
fn an_option_of_an_own_section_goes_and_the_section_later() {
    let mut host = host().with_file(FIREWALL, "");
    apply(
        &[RULE, "uci: [firewall.nas.proto: {value: tcp}]"],
        &mut host,
    );
    apply(
        &["uci: [firewall.nas: {kind: rule, options: {src: wan}}]"],
        &mut host,
    );
    assert_eq!(
        host.text(FIREWALL).unwrap().trim(),
        "config rule 'nas'\n\toption src 'wan'"
    );
    let told = apply(&[], &mut host);
    assert_eq!(
        (eventful(&told), staying(&told)),
        (vec!["uci#firewall.nas changed"], 0)
    );
}

#[test]
fn an_edited_section_stays_whole_although_the_site_has_changed_it_since() {
    let mut host = host().with_file(FIREWALL, "");
    apply(&[RULE], &mut host);
    let edited = format!("{}\toption limit '1'\n", host.text(FIREWALL).unwrap());
    host.place_file(FIREWALL, edited);
    apply(
        &[
            &RULE.replace("22", "23"),
            "uci: [firewall.nas.proto: {value: tcp}]",
        ],
        &mut host,
    );
    let before = host.text(FIREWALL).unwrap().to_owned();
    assert!(says(
        &apply(&[], &mut host),
        &["uci#firewall.nas", "was edited"]
    ));
    assert_eq!(host.text(FIREWALL), Some(&*before));
}

#[test]
fn a_dropped_setting_warns_and_a_removed_one_does_not() {
    let mut host = host().with_file("/etc/a.ini", "");
    let with = |values: &str| format!("file: [/etc/a.ini: {{into: ini, values: {{{values}}}}}]");
    apply(&[&with("a: 1, b: 2, c: 3")], &mut host);
    assert_eq!(
        staying(&apply(&[&with("a: 1, b: 2, c: null")], &mut host)),
        0
    );
    assert_eq!(staying(&apply(&[&with("a: 1")], &mut host)), 1);
}

#[test]
fn a_dry_run_shows_the_retirement_and_changes_nothing() {
    let mut host = host();
    apply(&["file: [/srv/a: {content: x}]"], &mut host);
    let before = host.snapshot();
    let told = Revision {
        mode: DRY,
        ..revision(&[])
    }
    .apply(&mut host);
    assert_eq!(
        (eventful(&told), host.snapshot()),
        (vec!["file#/srv/a changed"], before)
    );
}
