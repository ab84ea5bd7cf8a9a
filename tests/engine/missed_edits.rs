//! A subscription to a path follows the edits of that path, with a few exceptions.

use ccm_core::engine::Mode;

use crate::machine::{Case, machine};

const LINE: &str = "line: {name: /d/a, line: x}";
const LABELLED: &str = "line: {name: label, path: /d/a, line: x}";

#[derive(Debug, PartialEq)]
enum Effect {
    Refresh,
    Warning,
    None,
}

/// What an `edit` in a role does to a command with these `properties`. A `later` role follows.
fn effect_before(later: &str, edit: &str, properties: &str) -> Effect {
    let role = |resources: &str| format!("ccm: {{resources: [{resources}]}}");
    let site = format!(
        "ccm: {{resources: [file: {{name: /d/a, ensure: present}}, line: {{name: /d/a, line: old}}, \
         apply: {{name: role}}, exec: {{name: /bin/reload, {properties}}}, apply: {{name: later}}]}}"
    );
    let (edit_role, later) = (role(edit), role(later));
    let case = Case::new(&[("m.yaml", &site), ("role", &edit_role), ("later", &later)]);
    let mut host = machine().with_file("/d/a", "old\n").with_file("/t/b", "b");
    let mut run = |noop| {
        let mode = Mode {
            noop,
            ..Mode::default()
        };
        let (tally, told) = case.run(mode, &mut host).unwrap();
        assert_eq!(tally.failed, 0, "{:?}", told.notes);
        let is_refresh = |line: &String| line.contains("/bin/reload") && line.contains("refreshed");
        let warns = told.notes.concat().contains("[missed-edit]");
        match (told.lines.iter().any(is_refresh), warns) {
            (true, false) => Effect::Refresh,
            (false, true) => Effect::Warning,
            (false, false) => Effect::None,
            (true, true) => panic!("{:?}", told.notes),
        }
    };
    let (dry, real) = (run(true), run(false));
    assert_eq!((&dry, run(false)), (&real, Effect::None), "{edit}");
    real
}

fn effect(edit: &str, properties: &str) -> Effect {
    effect_before("file: {name: /t, ensure: directory}", edit, properties)
}

fn following(references: &str) -> String {
    format!("refreshonly: true, subscribe: [{references}]")
}

#[test]
fn each_kind_of_edit_refreshes() {
    for (edit, to) in [
        (LINE, "'file#/d/a'"),
        (LINE, "'file#/d/*'"),
        (LINE, "'file#/d/*', 'line#/d/*'"),
        (LABELLED, "'file#/d/a'"),
        (LABELLED, "'line#/d/a'"),
        (LABELLED, "'line#/d/*'"),
        (
            "line: {each: [x, y], name: /d/a, line: '{{ Item }}'}",
            "'file#/d/a'",
        ),
        ("link: {name: /d/l, target: /t}", "'file#/d/*'"),
        ("scaffold: {name: /d, source: /t}", "'file#/d/*b'"),
        ("file: {name: /t/b, ensure: absent}", "'link#/t/*'"),
    ] {
        assert_eq!(effect(edit, &following(to)), Effect::Refresh, "{edit} {to}");
    }
}

#[test]
fn other_references_do_not_follow_an_edit() {
    for to in ["'file#*'", "'file#/e/*'", "'file#/d/*.conf'"] {
        assert_eq!(effect(LINE, &following(to)), Effect::None, "{to}");
    }
    let allowed = following("'file#/d/*'") + ", allow_warnings: [missed-edit]";
    assert_eq!(effect(LINE, &allowed), Effect::None);
}

#[test]
fn an_edit_with_its_own_subscriber_is_left_to_it() {
    for own in ["'line#label'", "'line#/d/*'"] {
        let own = format!(
            "exec: {{name: own, command: /bin/reload, {}}}",
            following(own)
        );
        for (to, wanted) in [
            ("'file#/d/a'", Effect::None),
            ("'file#/d/*'", Effect::Warning),
        ] {
            assert_eq!(
                effect(&format!("{LABELLED}, {own}"), &following(to)),
                wanted
            );
        }
    }
    let own = format!(
        "exec: {{name: own, command: /bin/reload, {}}}",
        following("'line#/d/a'")
    );
    assert_eq!(
        effect_before(&own, LINE, &following("'file#/d/a'")),
        Effect::None
    );
}

#[test]
fn the_edit_of_a_seed_refreshes_nothing() {
    let seed = format!("file: {{name: /d/a, content: '', replace: false}}, {LINE}");
    assert_eq!(effect(&seed, &following("'file#/d/a'")), Effect::None);
    assert_eq!(effect(&seed, &following("'file#/d/*'")), Effect::Warning);
}
