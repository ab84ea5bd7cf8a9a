//! A change that comes after the subscriber whose wildcard matches it gives that subscriber a
//! second turn.

use ccm_core::engine::{Mode, Session};

use crate::machine::{Case, machine};

const LATE: &str = "file: {name: /d/late.conf, alias: config, ensure: present}";

fn reload(name: &str, to: &str) -> String {
    format!("exec: {{name: {name}, command: /bin/reload, refreshonly: true, subscribe: ['{to}']}}")
}

/// The number of second turns if a role subscribes `to` something, and the site goes on with `rest`.
fn second_turns(to: &str, rest: &str) -> usize {
    let first = "file: {name: /d/first.conf, alias: conf1, ensure: present}";
    let web = format!("ccm: {{resources: [{first}, {}]}}", reload("reload", to));
    let blog = format!("ccm: {{resources: [{LATE}]}}");
    let site = format!("ccm: {{resources: [apply: {{name: web}}, {rest}]}}");
    let case = Case::new(&[("m.yaml", &site), ("web", &web), ("blog", &blog)]);
    let mut host = machine().with_directory("/d").with_file("/source/a", "");
    let mut count = |noop| {
        let mode = Mode {
            noop,
            ..Mode::default()
        };
        let (tally, told) = case.run(mode, &mut host).unwrap();
        assert_eq!(tally.failed, 0, "{:?}", told.notes);
        assert!(!told.notes.concat().contains("is not refreshed for"));
        let turns = told
            .lines
            .iter()
            .filter(|line| line.contains("exec#reload "));
        turns.count() - 1
    };
    let (dry, real) = (count(true), count(false));
    assert!(dry >= real, "{rest}");
    assert_eq!(count(false), 0, "{rest}");
    real
}

#[test]
fn each_kind_of_late_change_is_refreshed_once() {
    for rest in [
        LATE,
        "apply: {name: blog, require: ['apply#web']}",
        "file: {each: '{{ 1..9 }}', name: '/d/{{ Item }}', ensure: present}",
        "file: {name: /d, ensure: directory, source: /source, recurse: true}",
    ] {
        assert_eq!(second_turns("file#/d/*", rest), 1, "{rest}");
    }
    assert_eq!(second_turns("file#/d/*.conf", LATE), 1);
}

#[test]
fn a_later_subscriber_handles_the_change() {
    for to in [
        "file#/d/*",
        "file#/d/late.conf",
        "file#config",
        "apply#blog",
    ] {
        let rest = format!("apply: {{name: blog}}, {}", reload("other", to));
        assert_eq!(second_turns("file#/d/*", &rest), 0, "{to}");
    }
    let unrelated = format!("{LATE}, {}", reload("other", "file#/d/first.conf"));
    assert_eq!(second_turns("file#/d/*", &unrelated), 1);
}

#[test]
fn changes_that_the_wildcard_does_not_mean_refresh_nothing() {
    for to in ["file#*.conf", "file#conf*", "file#/d/*t.conf"] {
        assert_eq!(second_turns(to, LATE), 0, "{to}");
    }
    for rest in [
        "apply: {name: blog, noop: true}",
        "apply: {name: blog, require: ['exec#reload']}",
        "file: {name: /d, ensure: directory, mode: '0700'}",
        "file: {name: /d/built, ensure: present, require: ['exec#re*']}",
    ] {
        assert_eq!(second_turns("file#/d/*", rest), 0, "{rest}");
    }
}

/// The turns of `exec#reload` in a dry run and in a real run, if it lies between two resources.
fn turns_between(first: &str, rest: &str) -> [usize; 2] {
    let subscriber = reload("reload", "file#/d/a");
    let site = format!("ccm: {{resources: [file: {{name: /d/a, {first}}}, {subscriber}, {rest}]}}");
    let case = Case::new(&[("m.yaml", &site)]);
    let mut host = machine().with_file("/d/a", "old\n");
    [true, false].map(|noop| {
        let mode = Mode {
            noop,
            ..Mode::default()
        };
        let mut session = Session::memory(&host).with_pending_refreshes("/state");
        let (tally, told) = case.run_in(&mut session, mode, &mut host).unwrap();
        assert_eq!(tally.failed, 0, "{:?}", told.notes);
        let is_turn = |line: &&String| line.contains("exec#reload ");
        told.lines.iter().filter(is_turn).count()
    })
}

#[test]
fn a_command_does_not_run_again_without_its_temporary_file() {
    let removal = "file: {name: /d/a, ensure: absent}";
    assert_eq!(turns_between("content: x", removal), [1, 1]);
}

#[test]
fn a_second_block_gives_a_second_turn_unless_it_requires_the_subscriber() {
    let first = "into: block, alias: one, content: x";
    let block = |more| format!("file: {{name: /d/a, into: block, alias: two, content: y, {more}}}");
    assert_eq!(turns_between(first, &block("")), [2, 2]);
    assert_eq!(
        turns_between(first, &block("require: ['exec#reload']")),
        [1, 1]
    );
    let with_subscriber = [block(""), reload("later", "file#/d/a")].join(", ");
    assert_eq!(turns_between(first, &with_subscriber), [2, 2]);
}

#[test]
fn second_turns_keep_their_order_and_cause_no_third() {
    let subscribers = [("a", "exec#b*"), ("b", "file#/d/*"), ("c", "file#/d/*")];
    let subscribers = subscribers.map(|(name, to)| reload(name, to)).join(", ");
    let site = format!("ccm: {{resources: [{subscribers}, {LATE}]}}");
    let mut host = machine().with_directory("/d");
    let case = Case::new(&[("m.yaml", &site)]);
    let (_, told) = case.run(Mode::default(), &mut host).unwrap();
    assert_eq!(told.lines[4..], ["exec#b refreshed", "exec#c refreshed"]);
    assert!(told.notes.concat().contains("exec#a is not refreshed for"));
}

#[test]
fn a_link_is_followed_among_many_that_share_one_end_of_the_pattern() {
    let links = |name: &str| {
        format!("link: {{each: '{{{{ 1..50 }}}}', name: '{name}', target: /x, parents: true}}")
    };
    let (in_folder, with_end) = (links("/d/{{ Item }}"), links("/c/{{ Item }}.conf"));
    for others in [&in_folder, &with_end, &format!("{in_folder}, {with_end}")] {
        let site = format!(
            "ccm: {{resources: [file: {{name: /d/old.conf, ensure: absent}}, {others}, \
             link: {{name: /d/z.conf, target: /x}}, {}]}}",
            reload("reload", "file#/d/*.conf")
        );
        let case = Case::new(&[("m.yaml", &site)]);
        let mut host = machine().with_directory("/d");
        let (_, told) = case.run(Mode::default(), &mut host).unwrap();
        assert!(
            told.lines.concat().contains("refreshed"),
            "{:?}",
            told.lines
        );
    }
}
