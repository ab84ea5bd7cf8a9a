//! A subscription to a path that misses an edit of that path gives a warning, and no refresh.

use ccm_core::engine::Mode;

use crate::machine::{Case, machine};

const LINE: &str = "line: {name: /d/a, line: x}";
const LABELLED: &str = "line: {name: label, path: /d/a, line: x}";

/// Whether a command with these `properties` gets a warning that names `edit`, which is in a role.
fn warns(edit: &str, properties: &str) -> bool {
    let role = format!("ccm: {{resources: [{edit}]}}");
    let site = format!(
        "ccm: {{resources: [file: {{name: /d/a, ensure: present}}, line: {{name: /d/a, line: old}}, \
         apply: {{name: role}}, exec: {{name: /bin/reload, {properties}}}]}}"
    );
    let case = Case::new(&[("m.yaml", &site), ("role", &role)]);
    let mut host = machine().with_file("/d/a", "old\n").with_file("/t/b", "b");
    let name = edit.replace(": {name: ", "#");
    let advice = format!("add {} to `subscribe`", name.split(',').next().unwrap());
    let mut run = |noop| {
        let mode = Mode {
            noop,
            ..Mode::default()
        };
        let (tally, told) = case.run(mode, &mut host).unwrap();
        assert_eq!(tally.failed, 0, "{:?}", told.notes);
        let warns = told.notes.concat().contains(&advice);
        assert!(!(warns && told.lines.concat().contains("refreshed")));
        warns
    };
    let (dry, real) = (run(true), run(false));
    assert!(dry == real && !run(false), "{edit}");
    real
}

fn following(references: &str) -> String {
    format!("refreshonly: true, subscribe: [{references}]")
}

#[test]
fn each_kind_of_missed_edit_warns() {
    for edit in [
        LINE,
        LABELLED,
        "link: {name: /d/l, target: /t}",
        "scaffold: {name: /d, source: /t}",
    ] {
        assert!(warns(edit, &following("'file#/d/*'")), "{edit}");
    }
    assert!(warns(
        "scaffold: {name: /d, source: /t}",
        &following("'file#/d/*b'")
    ));
    assert!(warns(
        "file: {name: /t/b, ensure: absent}",
        &following("'link#/t/*'")
    ));
    for to in ["'line#/d/a'", "'line#/d/*'"] {
        assert!(warns(LABELLED, &following(to)), "{to}");
    }
}

#[test]
fn other_references_are_silent() {
    for to in [
        "'file#/d/a'",
        "'file#*'",
        "'file#/e/*'",
        "'file#/d/*', 'line#/d/*'",
        "'file#/d/*', 'apply#role'",
    ] {
        assert!(!warns(LINE, &following(to)), "{to}");
    }
}

#[test]
fn only_a_subscriber_that_would_need_the_refresh_warns() {
    let under = |condition| following("'file#/d/*'") + ", control: {if: " + condition + "}";
    assert!(warns(LINE, &under("fileExists('/window')")));
    assert!(!warns(LINE, &under("1 > 2")));
    assert!(!warns(LINE, "subscribe: ['file#/d/*']"));
}
