//! Refreshes that are due: no failure, signal or power cut loses one.

use ccm_core::engine::{Mode, Session};
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::host::{Files, Stop};

use super::machine::{Case, Told, machine};

const STATE: &str = "/var/lib/ccm/pending";

const SITE: &str = "
ccm:
  resources:
    - file: {name: /etc/a, ensure: present, owner: root, group: root, mode: 644, content: x}
    - exec: {name: reload, command: /bin/again, refreshonly: true, subscribe: ['file#/etc/a']}
";

/// What is kept after a refresh has failed.
const DUE: &str = r##"{"changed":{"file#/etc/a":{"all but":[],"in":[""],"owed to":["exec#reload"]}},"manifest":"m.yaml"}"##;

/// The refreshes that are due on a machine.
fn due(host: &Memory) -> Vec<&str> {
    let Ok(names) = host.list(STATE) else {
        return Vec::new();
    };
    let text = |name: &String| host.text(&format!("{STATE}/{name}")).unwrap();
    names.iter().map(text).collect()
}

/// A run that finds and leaves refreshes as `ccm apply` does.
fn apply(files: &[(&str, &str)], host: &mut Memory) -> Told {
    let mut session = Session::memory(host).with_pending_refreshes(STATE);
    let case = Case::new(files);
    case.run_in(&mut session, Mode::default(), host).unwrap().1
}

fn answers(reply: Reply) -> Memory {
    machine().with_command("/bin/again", reply)
}

#[test]
fn a_refresh_that_failed_is_made_by_the_next_run_and_then_forgotten() {
    let mut host = answers(Reply::exits(1));
    assert_eq!(
        apply(&[("m.yaml", SITE)], &mut host).lines[1],
        "exec#reload failed"
    );
    assert_eq!(due(&host), [DUE]);
    assert_eq!(
        apply(&[("m.yaml", SITE)], &mut host).lines[1],
        "exec#reload failed"
    );
    host.now_answers("/bin/again", Reply::exits(0));
    let told = apply(&[("m.yaml", SITE)], &mut host);
    assert_eq!(told.lines, ["file#/etc/a stable", "exec#reload refreshed"]);
    assert!(due(&host).is_empty());
    assert_eq!(
        apply(&[("m.yaml", SITE)], &mut host).lines[1],
        "exec#reload stable"
    );
}

#[test]
fn a_refresh_is_written_down_before_the_change_that_it_answers() {
    let mut host = answers(Reply::exits(0));
    apply(&[("m.yaml", SITE)], &mut host);
    let journal = host.journal();
    let at = |change: &str| {
        let is_it = |made: &String| made.starts_with(change);
        journal.iter().position(is_it).unwrap()
    };
    assert!(
        at(&format!("write {STATE}/")) < at("write /etc/a"),
        "{journal:?}"
    );
    assert!(
        journal
            .last()
            .unwrap()
            .starts_with(&format!("remove {STATE}/"))
    );
}

#[test]
fn a_run_that_changes_nothing_or_nothing_that_others_follow_writes_no_state() {
    let mut host = answers(Reply::exits(0));
    apply(&[("m.yaml", SITE)], &mut host);
    host.forget();
    apply(&[("m.yaml", SITE)], &mut host);
    assert!(host.journal().is_empty());
    let alone = SITE
        .replace("subscribe: ['file#/etc/a']", "")
        .replace("/etc/a", "/etc/b");
    apply(&[("m.yaml", &alone)], &mut host);
    assert_eq!(host.journal(), ["write /etc/b"]);
}

#[test]
fn a_refresh_that_an_interrupted_run_did_not_reach_is_made_by_the_next_one() {
    let text = SITE.replace("    - exec", "    - exec: {name: /bin/long}\n    - exec");
    let stops = Reply::exits(0).stopping(Stop::Interrupt);
    let mut host = answers(Reply::exits(0)).with_command("/bin/long", stops);
    assert_eq!(apply(&[("m.yaml", &text)], &mut host).lines.len(), 2);
    let mut next = answers(Reply::exits(0)).with_command("/bin/long", Reply::exits(0));
    next.place_file("/etc/a", "x");
    next.place_file(&format!("{STATE}/x"), due(&host)[0]);
    assert_eq!(
        apply(&[("m.yaml", &text)], &mut next).lines[2],
        "exec#reload refreshed"
    );
}

#[test]
fn a_refresh_waits_as_long_as_what_it_follows_fails() {
    let mut host = answers(Reply::exits(0)).read_only();
    host.place_file(&format!("{STATE}/x"), DUE);
    let told = apply(&[("m.yaml", SITE)], &mut host);
    assert_eq!(told.lines, ["file#/etc/a failed", "exec#reload stable"]);
    assert_eq!(due(&host), [DUE]);
}

#[test]
fn what_changed_although_it_failed_is_followed_by_the_next_run() {
    let site = "
ccm:
  resources:
    - exec: {name: make, command: /bin/make, creates: /etc/made}
    - exec: {name: reload, command: /bin/again, refreshonly: true, subscribe: ['exec#make']}
";
    let fails = Reply::exits(1).doing(|host| host.place_file("/etc/made", ""));
    let mut host = answers(Reply::exits(0)).with_command("/bin/make", fails);
    let told = apply(&[("m.yaml", site)], &mut host);
    assert_eq!(told.lines, ["exec#make failed", "exec#reload stable"]);
    let told = apply(&[("m.yaml", site)], &mut host);
    assert_eq!(told.lines, ["exec#make stable", "exec#reload refreshed"]);
}

#[test]
fn a_child_manifest_that_was_not_reached_still_follows_its_parent() {
    let parent = |first: &str| {
        format!(
            "ccm:\n  fail_on_error: true\n  resources:\n    - file: {{name: /etc/a, ensure: present, owner: root, group: root, mode: 644, content: x}}\n    - exec: {{name: {first}}}\n    - apply: {{name: child.yaml}}\n"
        )
    };
    let child = "ccm: {resources: [{exec: {name: reload, command: /bin/again, refreshonly: true, subscribe: ['file#/etc/a']}}]}";
    let mut host = answers(Reply::exits(0));
    let run = |first, host: &mut Memory| {
        apply(&[("m.yaml", &parent(first)), ("child.yaml", child)], host).lines
    };
    assert_eq!(run("/bin/false", &mut host).len(), 2);
    assert_eq!(
        run("/bin/true", &mut host)[2],
        "child.yaml: exec#reload refreshed"
    );
    assert_eq!(
        run("/bin/true", &mut host)[2],
        "child.yaml: exec#reload stable"
    );
    assert!(due(&host).is_empty());
}

#[test]
fn a_command_of_the_same_name_in_another_manifest_is_not_refreshed() {
    let mut host = answers(Reply::exits(0)).with_file("/etc/b", "x");
    let due_there = DUE.replace("m.yaml", "other.yaml");
    host.place_file(&format!("{STATE}/x"), &due_there);
    let other = SITE.replace("/etc/a", "/etc/b");
    let told = apply(&[("m.yaml", &other)], &mut host);
    assert_eq!(told.lines[1], "exec#reload stable");
    assert_eq!(due(&host), [due_there]);
}

#[test]
fn a_dry_run_foretells_a_refresh_that_is_due_and_leaves_it_so() {
    let mut host = answers(Reply::exits(1));
    apply(&[("m.yaml", SITE)], &mut host);
    host.forget();
    let mut session = Session::memory(&host).with_pending_refreshes(STATE);
    let noop = Mode {
        noop: true,
        ..Mode::default()
    };
    let (_, told) = Case::new(&[("m.yaml", SITE)])
        .run_in(&mut session, noop, &mut host)
        .unwrap();
    assert_eq!(told.lines[1], "exec#reload refreshed");
    assert!(host.journal().is_empty());
}

#[test]
fn a_damaged_record_and_a_disk_that_cannot_be_written_are_warnings() {
    let mut host = answers(Reply::exits(0));
    host.place_file(&format!("{STATE}/x"), "[");
    let told = apply(&[("m.yaml", SITE)], &mut host);
    assert_eq!(told.lines, ["file#/etc/a changed", "exec#reload refreshed"]);
    assert!(told.notes[0].contains("refreshes"), "{:?}", told.notes);
}

#[test]
fn of_the_same_whole_file_twice_the_second_decides() {
    let file = "{file: {name: /etc/a, ensure: present, owner: root, group: root, mode: 644}}";
    let reload = "{exec: {name: reload, command: /bin/again, refreshonly: true, subscribe: ['file#/etc/a']}}";
    let site = format!("ccm: {{resources: [{file}, {file}, {reload}]}}");
    let mut host = answers(Reply::exits(0));
    let lines = apply(&[("m.yaml", &site)], &mut host).lines;
    assert_eq!(lines[1..], ["file#/etc/a stable", "exec#reload stable"]);
    assert!(due(&host).is_empty());
}

#[test]
fn a_run_keeps_what_another_run_writes_down_at_the_same_time() {
    let other = r##"{"changed":{"file#/etc/b":{"all but":[]}},"manifest":"other.yaml"}"##;
    let begins = move |host: &mut Memory| host.place_file(&format!("{STATE}/other"), other);
    let mut host = answers(Reply::exits(0).doing(begins));
    apply(&[("m.yaml", SITE)], &mut host);
    assert_eq!(due(&host), [other]);
}

#[test]
fn a_refresh_waits_only_for_its_own_subscriber_once_that_has_left_the_manifest() {
    let other = r##"{"changed":{"file#/etc/b":{"all but":[]}},"manifest":"other.yaml"}"##;
    let mut host = answers(Reply::exits(1));
    apply(&[("m.yaml", SITE)], &mut host);
    host.place_file(&format!("{STATE}/other"), other);
    let (without, _) = SITE.split_once("    - exec").unwrap();
    apply(&[("m.yaml", without)], &mut host);
    host.now_answers("/bin/again", Reply::exits(0));
    let told = apply(&[("m.yaml", &SITE.replace("reload", "new"))], &mut host);
    assert_eq!(told.lines[1], "exec#new stable");
    assert_eq!(
        apply(&[("m.yaml", SITE)], &mut host).lines[1],
        "exec#reload refreshed"
    );
    assert_eq!(due(&host), [other]);
}

/// The first lines of the runs of two manifests, one after the other. The first leaves a file that
/// changed and `/bin/false`, which fails.
fn after(first: &str, second: &str) -> Vec<String> {
    let file = "{file: {name: /etc/a, ensure: present, content: x}}";
    let site = |rest: &str| format!("ccm: {{resources: [{file}, {rest}]}}");
    let mut host = answers(Reply::exits(0));
    apply(&[("m.yaml", &site(first))], &mut host);
    let lines = apply(&[("m.yaml", &site(second))], &mut host).lines;
    assert!(due(&host).is_empty(), "{:?}", due(&host));
    lines[1..].to_vec()
}

/// A command that follows the file.
fn follower(name: &str, subscribe: &str) -> String {
    format!("{{exec: {{name: {name}, refreshonly: true, subscribe: ['{subscribe}']}}}}")
}

#[test]
fn a_subscriber_that_failed_is_refreshed_under_its_new_name() {
    let (wrong, right) = (
        follower("/bin/false", "file#/etc/a"),
        follower("/bin/true", "file#/etc/a"),
    );
    assert_eq!(after(&wrong, &right), ["exec#/bin/true refreshed"]);
    let other = follower("/bin/reload", "file#/etc/a");
    let lines = after(&format!("{other}, {wrong}"), &format!("{other}, {right}"));
    assert_eq!(
        lines,
        ["exec#/bin/reload stable", "exec#/bin/true refreshed"]
    );
}

#[test]
fn a_subscriber_whose_subscription_was_wrong_is_refreshed_once_it_is_right() {
    let wrong = follower("/bin/again", "file#/etc/typo");
    let right = follower("/bin/true", "file#/etc/a");
    assert_eq!(after(&wrong, &right), ["exec#/bin/true refreshed"]);
}

#[test]
fn a_new_subscriber_is_not_refreshed_for_a_change_that_all_others_have_followed() {
    let old = follower("/bin/true", "file#/etc/a");
    let both = format!("{old}, {}", follower("/bin/again", "file#/etc/a"));
    let lines = after(&old, &both);
    assert_eq!(lines, ["exec#/bin/true stable", "exec#/bin/again stable"]);
}

#[test]
fn what_its_control_skips_is_refreshed_later_and_concerns_no_other_subscriber() {
    let skipped = follower("/bin/true", "file#/etc/a")
        .replace("refreshonly", "control: {if: 'false'}, refreshonly");
    let both = format!(
        "{}, {}",
        follower("/bin/again", "file#/etc/a"),
        follower("/bin/true", "file#/etc/a")
    );
    let lines = after(&skipped, &both);
    assert_eq!(
        lines,
        ["exec#/bin/again stable", "exec#/bin/true refreshed"]
    );
}

#[test]
fn a_child_manifest_whose_name_was_wrong_follows_its_parent_once_it_is_right() {
    let site = |child: &str| {
        format!(
            "ccm: {{resources: [{{file: {{name: /etc/a, ensure: present, content: x}}}}, {{apply: {{name: {child}}}}}]}}"
        )
    };
    let child = format!(
        "ccm: {{resources: [{}]}}",
        follower("/bin/true", "file#/etc/a")
    );
    let mut host = machine();
    let mut run = |name| {
        apply(
            &[("m.yaml", &site(name)), ("child.yaml", &child)],
            &mut host,
        )
        .lines
    };
    assert_eq!(run("typo.yaml")[1], "apply#typo.yaml failed");
    assert_eq!(run("child.yaml")[1], "child.yaml: exec#/bin/true refreshed");
    assert_eq!(run("child.yaml")[1], "child.yaml: exec#/bin/true stable");
    assert!(due(&host).is_empty());
}

#[test]
fn a_child_manifest_that_its_control_skips_follows_its_parent_later() {
    let site = |control| {
        format!(
            "ccm: {{resources: [{{file: {{name: /etc/a, ensure: present, content: x}}}}, {{apply: {{name: child.yaml, control: {{if: '{control}'}}}}}}]}}"
        )
    };
    let child = format!(
        "ccm: {{resources: [{}]}}",
        follower("/bin/true", "file#/etc/a")
    );
    let mut host = machine();
    let mut run = |control| {
        apply(
            &[("m.yaml", &site(control)), ("child.yaml", &child)],
            &mut host,
        )
        .lines
    };
    assert_eq!(run("false")[1], "apply#child.yaml skipped");
    assert_eq!(run("false")[1], "apply#child.yaml skipped");
    assert_eq!(run("true")[1], "child.yaml: exec#/bin/true refreshed");
    assert_eq!(run("true")[1], "child.yaml: exec#/bin/true stable");
    assert!(due(&host).is_empty());
}

#[test]
fn a_write_that_was_refused_causes_no_refresh() {
    for refused in [
        "owner: nobody-knows, group: root, mode: 644",
        "validate: /bin/false %",
    ] {
        let wrong = SITE.replace("owner: root, group: root, mode: 644", refused);
        let mut host = answers(Reply::exits(0)).with_file("/etc/a", "x");
        let changed = wrong.replace("content: x", "content: new");
        let told = apply(&[("m.yaml", &changed)], &mut host);
        assert_eq!(told.lines, ["file#/etc/a failed", "exec#reload stable"]);
        assert!(due(&host).is_empty(), "{refused}: {:?}", due(&host));
    }
}

#[test]
fn a_run_that_changes_much_writes_down_little() {
    let file = |at| format!("{{file: {{name: /etc/{at}, ensure: present, content: x}}}}");
    let follow = |at| {
        follower(
            &format!("run{at}, command: /bin/true"),
            &format!("file#/etc/{at}"),
        )
    };
    let all: Vec<String> = (0..200).map(file).chain((0..200).map(follow)).collect();
    let site = format!("ccm: {{resources: [{}]}}", all.join(", "));
    let mut host = machine();
    apply(&[("m.yaml", &site)], &mut host);
    let made = host.journal();
    let writes = made
        .iter()
        .filter(|made| made.starts_with(&format!("write {STATE}/")));
    assert_eq!(writes.count(), 8 + 100);
    assert!(due(&host).is_empty());
}

#[test]
fn a_subscriber_of_an_apply_that_failed_is_refreshed_by_the_next_run() {
    let child = "ccm: {resources: [file: {name: /etc/a, ensure: present, content: x}]}";
    for reference in ["apply#child.yaml", "apply#role", "apply#*"] {
        let follower = follower("/bin/again", reference);
        let site =
            format!("ccm: {{resources: [apply: {{name: child.yaml, alias: role}}, {follower}]}}");
        let (files, mut host) = (
            [("m.yaml", &*site), ("child.yaml", child)],
            answers(Reply::exits(1)),
        );
        assert_eq!(apply(&files, &mut host).lines[2], "exec#/bin/again failed");
        host.now_answers("/bin/again", Reply::exits(0));
        assert_eq!(
            apply(&files, &mut host).lines[2],
            "exec#/bin/again refreshed"
        );
        assert_eq!(apply(&files, &mut host).lines[2], "exec#/bin/again stable");
        assert!(due(&host).is_empty());
    }
}

#[test]
fn a_real_event_replaces_the_change_of_a_dry_run_but_not_a_real_change() {
    let child = "ccm: {resources: [line: {name: /etc/h, line: new}]}";
    let site = "
ccm:
  resources:
    - line: {name: /etc/h, line: first}
    - apply: {name: c.yaml, noop: true}
    - line: {name: /etc/h, line: old}
    - exec: {name: reload, command: /bin/again, refreshonly: true, subscribe: ['line#/etc/h']}
";
    let mut host = answers(Reply::exits(0)).with_file("/etc/h", "old\n");
    for expected in ["exec#reload refreshed", "exec#reload stable"] {
        let told = apply(&[("m.yaml", site), ("c.yaml", child)], &mut host);
        assert_eq!(told.lines[1], "c.yaml: line#/etc/h changed");
        assert_eq!(told.lines[4], expected);
    }
}
