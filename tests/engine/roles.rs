//! Roles keep to themselves: their references, their refreshes that are due, and their failures.

use ccm_core::engine::{Mode, Session};
use ccm_core::host::Files;
use ccm_core::host::memory::{Memory, Reply};

use super::machine::{Case, Told, machine};

const STATE: &str = "/var/lib/ccm/pending";
const CONFIG: &str = "file: {name: '/{{ Data.id }}', alias: config, ensure: present, content: x}";
const CERTIFICATE: &str = "file: {name: /cert, ensure: present, content: x}";
const STOPS: &str = "fail_on_error: true,";

fn manifest(settings: &str, resources: &[&str]) -> String {
    format!("ccm: {{{settings} resources: [{}]}}", resources.join(", "))
}

fn reload(to: &str) -> String {
    let command = "name: reload, command: '/bin/up {{ Data.id }}', refreshonly: true";
    format!("exec: {{{command}, subscribe: ['{to}'], control: {{unless: 'Data.waits ?? false'}}}}")
}

/// A machine on which the reload of `a` fails.
fn host() -> Memory {
    let host = machine().with_command("/bin/up a", Reply::exits(1));
    ["/bin/up b", "/bin/up c"]
        .iter()
        .fold(host, |host, it| host.with_command(it, Reply::exits(0)))
}

fn run(site: &str, role: &str, host: &mut Memory) -> Told {
    let case = Case::new(&[("m.yaml", site), ("web", role), ("db", role), ("new", role)]);
    let mut session = Session::memory(host).with_pending_refreshes(STATE);
    case.run_in(&mut session, Mode::default(), host).unwrap().1
}

/// The instances that a run reloads. Afterwards, the reload of `a` works.
fn reloads(site: &str, role: &str, host: &mut Memory) -> String {
    let before = host.calls().len();
    let notes = run(site, role, host).notes.concat();
    assert!(!notes.contains("after its subscriber"), "{notes}");
    host.now_answers("/bin/up a", Reply::exits(0));
    let calls = host.calls();
    calls[before..]
        .iter()
        .filter_map(|it| it.strip_prefix("/bin/up "))
        .collect()
}

#[test]
fn a_due_refresh_stays_with_its_application_when_the_entries_move() {
    let site = |ids: &str| {
        let each = format!("apply: {{each: [{ids}], name: web, data: {{id: '{{{{ Item }}}}'}}}}");
        manifest("", &[CERTIFICATE, &each])
    };
    for to in ["file#/cert", "file#config", "file#*"] {
        // A `*` also follows a file that has left the role.
        let alone = if to == "file#*" { "b" } else { "" };
        for (ids, expected) in [("a, b", "a"), ("b, a", "a"), ("b", alone)] {
            let (role, host) = (manifest("", &[CONFIG, &reload(to)]), &mut host());
            assert_eq!(reloads(&site("a, b"), &role, host), "ab");
            assert_eq!(reloads(&site(ids), &role, host), expected, "{to} {ids}");
            let returned = if ids == "b" { "a" } else { "" };
            assert_eq!(reloads(&site("a, b"), &role, host), returned, "{to} {ids}");
            assert!(host.list(STATE).unwrap().is_empty(), "{to} {ids}");
        }
    }
}

#[test]
fn a_role_that_was_not_reached_does_not_follow_the_alias_of_another() {
    let site = |web: &str| manifest(STOPS, &[web, "apply: {name: db, data: {id: b}}"]);
    let web = "apply: {name: web, data: {id: a}}";
    for to in ["file#config", "file#*"] {
        for later in [web, "apply: {name: web, data: {id: a, waits: false}}"] {
            let role = manifest("", &[CONFIG, &reload(to)]);
            let host = &mut host().with_file("/b", "x");
            assert_eq!(reloads(&site(web), &role, host), "a");
            assert_eq!(reloads(&site(later), &role, host), "a", "{to} {later}");
            assert_eq!(reloads(&site(later), &role, host), "");
        }
    }
}

#[test]
fn a_due_refresh_outlasts_a_role_that_is_skipped_unreadable_or_renamed() {
    let site = |web: &str| {
        manifest(
            "",
            &[
                &format!("apply: {{{web}}}"),
                "apply: {name: db, data: {id: b}}",
            ],
        )
    };
    let role = manifest("", &[CONFIG, &reload("file#config")]);
    let web = "name: web, data: {id: a}";
    for (between, last) in [
        ("name: web, data: {id: a}, control: {if: 'false'}", web),
        ("name: web, data: {id: a, waits: true}", web),
        ("name: web", web),
        ("name: wep, data: {id: a}", "name: new, data: {id: a}"),
    ] {
        let host = &mut host();
        assert_eq!(reloads(&site(web), &role, host), "ab");
        assert_eq!(reloads(&site(between), &role, host), "", "{between}");
        assert_eq!(reloads(&site(last), &role, host), "a", "{between}");
    }
}

#[test]
fn a_skipped_application_causes_no_refresh_when_the_data_of_another_changes() {
    let site = |version: u32| {
        let data = format!("data: {{id: '{{{{ Item }}}}', version: {version}}}");
        manifest(
            "",
            &[&format!(
                "apply: {{each: [b, c], name: web, {data}, control: {{if: 'Key == 0'}}}}"
            )],
        )
    };
    let (role, host) = (manifest("", &[CONFIG, &reload("file#config")]), &mut host());
    assert_eq!(
        [1, 1, 2, 3].map(|it| reloads(&site(it), &role, host)),
        ["b", "", "", ""]
    );
}

#[test]
fn commands_of_one_name_are_told_apart_in_any_order_and_get_a_warning() {
    let [a, b] = ["a", "b"].map(|id| reload("file#/cert").replace("{{ Data.id }}", id));
    let first = manifest("", &[CERTIFICATE, &a, &b]);
    assert!(
        run(&first, "", &mut host())
            .notes
            .concat()
            .contains("has the same name")
    );
    for (later, expected) in [
        (&[CERTIFICATE, &b, &a][..], "a"),
        (&[CERTIFICATE, &a], "a"),
        (&[CERTIFICATE, &b], ""),
    ] {
        let host = &mut host();
        assert_eq!(reloads(&first, "", host), "ab");
        assert_eq!(reloads(&manifest("", later), "", host), expected);
    }
}

#[test]
fn a_run_that_dies_after_very_many_roles_loses_no_refresh() {
    let each = "apply: {each: '{{ 1..200 }}', name: web, data: {id: '{{ Item }}'}}";
    let (site, role) = (
        manifest("", &[each]),
        manifest("", &[CONFIG, &reload("file#config")]),
    );
    let record = |host: &Memory| format!("{STATE}/{}", host.list(STATE).unwrap()[0]);
    let keep_copy = Reply::exits(1).doing(move |host| {
        let text = host.text(&record(host)).unwrap().to_owned();
        host.place_file("/copy", text);
    });
    let host = &mut host()
        .with_command("/bin/up 200", keep_copy)
        .with_command("/bin/up *", Reply::exits(0));
    run(&site, &role, host);
    let at_the_cut = host.text("/copy").unwrap().to_owned();
    host.place_file(&record(host), at_the_cut);
    host.now_answers("/bin/up 200", Reply::exits(0));
    assert!(reloads(&site, &role, host).ends_with("200"));
    assert_eq!(reloads(&site, &role, host), "");
}

#[test]
fn a_role_inherits_fail_on_error_unless_it_says_false() {
    let site = manifest(STOPS, &["apply: {name: web}", "exec: {name: /bin/up c}"]);
    for (own, expected) in [("", "a"), ("fail_on_error: false,", "ab")] {
        let role = manifest(own, &["exec: {name: /bin/up a}", "exec: {name: /bin/up b}"]);
        assert_eq!(reloads(&site, &role, &mut host()), expected);
    }
}

#[test]
fn require_is_a_template_and_keeps_braces_that_are_not_an_expression() {
    let role = manifest(
        "",
        &[
            CONFIG,
            "exec: {name: '{{ `{` }}{.ID}}', command: /bin/true}",
            "exec: {name: /bin/up b, require: ['file#/{{ Data.id }}', 'exec#{{.ID}}']}",
        ],
    );
    let site = manifest("", &["apply: {name: web, data: {id: b}}"]);
    assert_eq!(reloads(&site, &role, &mut host()), "b");
}

#[test]
fn too_many_resources_in_children_are_refused_before_the_first_child_runs() {
    let site = manifest("", &["apply: {each: '{{ 1..1000 }}', name: web}"]);
    let role = manifest("", &["exec: {each: '{{ 1..1000 }}', name: 'e{{ Item }}'}"]);
    let told = run(&site, &role, &mut host());
    assert_eq!(told.lines, ["apply#web failed"]);
    assert!(told.notes.concat().contains("at most 100000 resources"));
}

#[test]
fn a_refresh_that_control_holds_back_outlasts_a_new_name_of_its_role() {
    let role = manifest("", &[CONFIG, &reload("file#config")]);
    let host = &mut host();
    let sites = [
        "web, data: {id: b, waits: true}",
        "wep",
        "new, data: {id: b}",
    ];
    let sites = sites.map(|it| manifest("", &[&format!("apply: {{name: {it}}}")]));
    assert_eq!(sites.map(|it| reloads(&it, &role, host)), ["", "", "b"]);
}

#[test]
fn a_due_refresh_follows_its_file_to_an_earlier_role() {
    let site = manifest(
        "",
        &[
            "apply: {name: web, data: {id: a}}",
            "apply: {name: db, data: {id: a}}",
        ],
    );
    // Only the later role shows that an alias has left it.
    for (to, expected) in [("file#/a", [1, 2, 2, 2]), ("file#config", [1, 1, 2, 2])] {
        let (host, full) = (&mut host(), manifest("", &[CONFIG, &reload(to)]));
        let other = manifest("", &[CERTIFICATE]);
        let calls =
            [["db", "web"], ["web", "db"], ["web", "db"], ["web", "db"]].map(|[with, without]| {
                let case = Case::new(&[("m.yaml", &site), (with, &full), (without, &other)]);
                let mut session = Session::memory(host).with_pending_refreshes(STATE);
                case.run_in(&mut session, Mode::default(), host).unwrap();
                host.now_answers("/bin/up a", Reply::exits(0));
                host.calls().len()
            });
        assert_eq!(calls, expected, "{to}");
    }
}

#[test]
fn a_path_means_the_same_in_all_roles_and_a_leading_star_does_not() {
    let site = manifest("", &[CERTIFICATE, "apply: {name: web, data: {id: c}}"]);
    for (to, calls, is_warned) in [
        ("file#/c*", 1, false),
        ("file#/c", 0, false),
        ("file#conf*", 0, false),
        ("file#*", 0, false),
        ("file#*c*", 0, true),
    ] {
        let host = &mut host().with_file("/c", "x");
        let notes = run(&site, &manifest("", &[CONFIG, &reload(to)]), host)
            .notes
            .concat();
        assert_eq!(host.calls().len(), calls, "{to}");
        assert_eq!(
            notes.contains("file#/cert has changed outside"),
            is_warned,
            "{to}"
        );
    }
}

const TWICE: &str = "apply: {each: [b, c], name: web, data: {id: '{{ Item }}'}}";

#[test]
fn roles_that_edit_one_file_and_reload_one_daemon_converge_in_one_run() {
    let line = "line: {name: /conf, line: '{{ Data.id }}'}";
    for to in ["line#/conf", "line#/c*"] {
        for (before, expected) in [("", "bb"), ("b\n", "b"), ("c\n", "b")] {
            let role = manifest("", &[line, &reload(to).replace("{{ Data.id }}", "b")]);
            let (site, host) = (
                manifest("", &[TWICE]),
                &mut host().with_file("/conf", before),
            );
            assert_eq!(reloads(&site, &role, host), expected, "{to} {before}");
            assert_eq!(reloads(&site, &role, host), "", "{to} {before}");
        }
    }
}

#[test]
fn the_label_of_a_line_belongs_to_its_role() {
    let line = "line: {name: port, path: '/{{ Data.id }}', line: x}";
    let host = &mut host().with_file("/b", "").with_file("/c", "x\n");
    let role = manifest("", &[line, &reload("line#port")]);
    assert_eq!(reloads(&manifest("", &[TWICE]), &role, host), "b");
}

#[test]
fn a_file_of_a_repeated_role_refreshes_each_different_subscriber_once_or_warns() {
    let shared = CONFIG.replace("{{ Data.id }}", "cert");
    for (to, daemon, calls, is_warned) in [
        ("file#/cert", "{{ Data.id }}", 2, false),
        ("file#/cert", "b", 1, false),
        ("file#config", "b", 1, false),
        ("file#config", "{{ Data.id }}", 1, true),
    ] {
        let role = manifest("", &[&shared, &reload(to).replace("{{ Data.id }}", daemon)]);
        let host = &mut host();
        let notes = run(&manifest("", &[TWICE]), &role, host).notes.concat();
        assert_eq!(host.calls().len(), calls, "{to} {daemon}");
        assert_eq!(
            notes.contains("has changed outside"),
            is_warned,
            "{to} {daemon}"
        );
    }
}

#[test]
fn a_due_refresh_outlasts_runs_without_its_role_or_subscriber_and_a_new_alias() {
    let (db, web) = (
        "apply: {name: db, data: {id: b}}",
        "apply: {name: web, data: {id: a}}",
    );
    let (site, role) = (
        manifest("", &[web, db]),
        manifest("", &[CONFIG, &reload("file#config")]),
    );
    for between in [
        (&manifest("", &[db]), &role),
        (&site, &manifest("", &[CONFIG])),
    ] {
        for last in [role.clone(), role.replace("config", "settings")] {
            let runs = [
                (&site, &role),
                between,
                between,
                (&site, &last),
                (&site, &last),
            ];
            let host = &mut host();
            assert_eq!(
                runs.map(|(site, role)| reloads(site, role, host)),
                ["ab", "", "", "a", ""]
            );
            assert!(host.list(STATE).unwrap().is_empty());
        }
    }
}
