//! When a thing counts as dropped, and when it is retired.

use ccm_core::engine::check::{self, Check, Since};
use ccm_core::engine::{Mode, Run, Session};
use ccm_core::value::{Map, Value};

use super::{Revision, apply, eventful, host, revision, says};
use crate::machine::Case;

const OLD: &str = "file: [/srv/old: {content: x}]";
const NEW: &str = "file: [/srv/new: {content: x}]";
const ROLE: &str = "apply: [role.yaml: {}]";

#[test]
fn retiring_comes_first_unless_a_role_looks_at_the_machine() {
    let looking = "file: ['/srv/{{ fileExists(\"/etc\") ? \"new\" : \"\" }}': {content: x}]";
    for (role, position) in [(NEW, 0), (looking, 2)] {
        let mut host = host();
        apply(&[OLD], &mut host);
        let told = Revision {
            role: &[role],
            ..revision(&[ROLE])
        }
        .apply(&mut host);
        assert_eq!(eventful(&told)[position], "file#/srv/old changed");
    }
}

#[test]
fn a_thing_that_moves_into_a_role_is_not_touched() {
    let mut host = host();
    apply(&[OLD], &mut host);
    let told = Revision {
        role: &[OLD],
        ..revision(&[ROLE])
    }
    .apply(&mut host);
    assert_eq!(eventful(&told), [""; 0]);
}

#[test]
fn an_unreadable_role_holds_everything_also_if_it_is_skipped_for_now() {
    for role in [
        ROLE,
        "apply: [role.yaml: {control: {if: 'fileExists(\"/none\")'}}]",
    ] {
        let mut host = host();
        apply(&[OLD], &mut host);
        let (case, session) = (revision(&[role]).case(), &mut Session::memory(&host));
        // The check before the run would refuse a missing role.
        let told = case.run_unchecked(session, &mut host);
        assert!(says(&told, &["nothing is retired, since apply#role.yaml"]));
        assert_eq!(host.text("/srv/old"), Some("x"));
    }
}

#[test]
fn control_drops_a_thing_only_by_data_and_facts() {
    for (condition, is_dropped) in [
        ("false", true),
        ("lookup(\"facts.plant\", \"\") == \"north\"", true),
        ("fileExists(\"/none\")", false),
        ("lookup(\"environ.WANTED\", \"\") == \"1\"", false),
    ] {
        let control = format!("control: {{if: '{condition}'}}");
        let file = format!("file: [/srv/old: {{content: x, {control}}}]");
        for resource in [file, format!("apply: [role.yaml: {{{control}}}]")] {
            let mut host = host();
            apply(&[OLD], &mut host);
            Revision {
                role: &[OLD],
                ..revision(&[&resource])
            }
            .apply(&mut host);
            assert_eq!(host.text("/srv/old").is_none(), is_dropped, "{resource}");
        }
    }
}

#[test]
fn a_resource_that_changes_nothing_still_names_its_thing() {
    for resources in [
        &["apply: [role.yaml: {noop: true}]"][..],
        &["apply: [role.yaml: {health_check_only: true}]"],
        &[
            "exec: [/bin/false: {}]",
            "apply: [role.yaml: {require: ['exec#/bin/false']}]",
        ],
        &["file: [/srv/old: {content: '{{ file(\"/none\") }}'}]"],
    ] {
        let mut host = host();
        apply(&[OLD, NEW], &mut host);
        Revision {
            role: &[OLD],
            ..revision(resources)
        }
        .apply(&mut host);
        assert_eq!(
            (host.text("/srv/old"), host.text("/srv/new")),
            (Some("x"), None)
        );
        // The mark has survived too.
        assert_eq!(eventful(&apply(&[], &mut host)), ["file#/srv/old changed"]);
    }
}

#[test]
fn a_line_that_looks_at_the_machine_delays_only_its_own_file() {
    let mut host = host().with_file("/etc/a", "").with_file("/etc/id", "1");
    let line = "line: [/etc/a: {line: 'id {{ file(\"/etc/id\") }}'}]";
    apply(&[line, OLD], &mut host);
    host.place_file("/etc/id", "2");
    let told = apply(&[line], &mut host);
    assert_eq!(
        eventful(&told),
        [
            "file#/srv/old changed",
            "line#/etc/a changed",
            "line#/etc/a changed"
        ]
    );
    assert_eq!(host.text("/etc/a"), Some("id 2\n"));
    assert_eq!(eventful(&apply(&[line], &mut host)), [""; 0]);
}

#[test]
fn a_failed_retirement_stops_nothing_and_is_tried_again() {
    let mut host = host();
    apply(&[OLD], &mut host);
    let top =
        format!("ccm: {{retire: {{site: lora}}, fail_on_error: true, resources: [{{{NEW}}}]}}");
    let mut refusing = host.refusing("/srv/old", ccm_core::error::Cause::Denied);
    for _ in 0..2 {
        let (_, told) = Case::new(&[("m.yaml", &top)])
            .run(Mode::default(), &mut refusing)
            .unwrap();
        assert!(
            told.lines
                .iter()
                .any(|line| line.starts_with("file#/srv/new"))
        );
        assert!(says(&told, &["/srv/old"]), "{:?}", told.notes);
    }
}

#[test]
fn a_wrong_key_is_refused() {
    for (key, reason) in [
        ("true", "must be a map"),
        ("{}", "needs a `site`"),
        ("{site: 'a b'}", "needs a `site`"),
        ("{site: a, kep: []}", "keep"),
        ("{site: a, keep: 'file#/a'}", "must be a list"),
        ("{site: a, keep: [/a]}", "type#name"),
        ("{site: a, keep: ['files#/a']}", "unknown type files"),
        ("{site: a, adopt: ['file#/{{ Data.a }}']}", "expressions"),
    ] {
        let case = Revision {
            key: Some(key),
            ..revision(&[OLD])
        }
        .case();
        let error = case
            .run(Mode::default(), &mut host())
            .err()
            .unwrap()
            .to_string();
        assert!(error.contains(reason), "{key}: {error}");
    }
}

#[test]
fn a_key_with_escapes_is_refused() {
    let top = format!(r#"ccm: {{"\x72etire": {{site: a}}, resources: [{{{OLD}}}]}}"#);
    let outcome = Case::new(&[("m.yaml", &top)]).run(Mode::default(), &mut host());
    let error = outcome.err().unwrap().to_string();
    assert!(error.contains("without escapes"), "{error}");
}

#[test]
fn a_role_cannot_have_the_key() {
    let role = format!("ccm: {{retire: {{site: a}}, resources: [{{{OLD}}}]}}");
    let top = format!("ccm: {{resources: [{{{ROLE}}}]}}");
    let (case, mut host) = (Case::new(&[("m.yaml", &top), ("role.yaml", &role)]), host());
    let told = case.run_unchecked(&mut Session::memory(&host), &mut host);
    assert!(says(&told, &["only the top manifest"]));
    assert_eq!(host.text("/srv/old"), None);
}

#[test]
fn since_says_what_is_retired_and_what_stays() {
    let old = [
        "file: [/srv/a: {content: x}, /srv/b: {ensure: directory}, /srv/kept: {content: x}]",
        "group: [staff: {members: [ann]}]",
        "service: [ssh: {}]",
        "file: [/srv/found: {content: x}]",
        "line: [port: {path: /srv/shared, line: x}]",
    ];
    let key = "{site: lora, keep: ['file#/srv/kept', 'file#/srv/shared'], adopt: ['file#/srv/f*']}";
    let cases = [
        revision(&old).case(),
        Revision {
            key: Some(key),
            ..revision(&[NEW])
        }
        .case(),
    ];
    let tops = cases.each_ref().map(|case| case.load("m.yaml").unwrap());
    let [mut old_check, mut new_check] = [Check::default(), Check::default()];
    let sides = [(&mut old_check, 0), (&mut new_check, 1)].map(|(check, side)| check::Revision {
        check,
        loaded: &tops[side],
        run: Ok(Run::new("m.yaml", Value::Map(Map::new()))),
        load: &|_, _| unreachable!(),
    });
    let mut since = Since::default();
    since.add_machine(sides, false, &host());
    let dropped = since.dropped().unwrap().iter();
    let retired = "is no longer managed, and is retired where the site has created it";
    assert_eq!(
        dropped.map(|it| it.message.clone()).collect::<Vec<_>>(),
        [
            format!("the file {retired}"),
            "the directory is no longer managed, and stays".into(),
            format!("a membership {retired}; the group is no longer managed, and stays"),
            "the service is no longer managed, and stays".into(),
            "the file is no longer managed, and is retired".into(),
        ]
    );
}
