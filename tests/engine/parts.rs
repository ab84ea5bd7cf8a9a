//! References to a name that several resources have.

use ccm_core::engine::{Mode, Session};
use ccm_core::host::Files;
use ccm_core::host::memory::{Memory, Reply};

use super::machine::{Case, Told, machine};

const STATE: &str = "/var/lib/ccm/pending";

const CHANGES: &str = "file: {name: /etc/a, ensure: present, into: ini, values: {port: 8080}}";
const STAYS: &str = "file: {name: /etc/a, ensure: present, into: ini, values: {workers: 4}}";
const FAILS: &str =
    "file: {name: /etc/a, ensure: present, into: ini, values: {x: 1}, validate: /bin/false %}";
const RELOAD: &str = "exec: {name: /bin/reload, refreshonly: true, subscribe: ['file#/etc/a']}";
const NEEDY: &str = "exec: {name: /bin/true, require: ['file#/etc/a']}";

fn host() -> Memory {
    machine().with_file("/etc/a", "port=80\nworkers=4\n")
}

fn manifest(resources: &[&str]) -> String {
    format!("ccm: {{resources: [{}]}}", resources.join(", "))
}

/// Runs resources as `ccm apply` does. `c.yaml` changes the file.
fn run(resources: &[&str], mode: Mode, host: &mut Memory) -> Told {
    let mut session = Session::memory(host).with_pending_refreshes(STATE);
    let (own, child) = (manifest(resources), manifest(&[CHANGES]));
    let case = Case::new(&[("m.yaml", &own), ("c.yaml", &child)]);
    case.run_in(&mut session, mode, host).unwrap().1
}

/// The outcomes of a run, a word for each resource.
fn words(resources: &[&str], host: &mut Memory) -> String {
    let told = run(resources, Mode::default(), host);
    let words = told.lines.iter().map(|it| it.rsplit(' ').next().unwrap());
    words.collect::<Vec<_>>().join(" ")
}

/// The same for one call of `ccm ensure` for each resource, in one session.
fn calls(resources: &[&str], host: &mut Memory) -> String {
    host.place_directory("/s");
    let call = |resource: &&str| {
        let (mut session, _) = Session::open("/s", true, host).unwrap();
        let case = Case::new(&[("m.yaml", &manifest(&[resource]))]);
        let (_, told) = case.run_in(&mut session, Mode::default(), host).unwrap();
        told.lines[0].rsplit(' ').next().unwrap().to_owned()
    };
    resources.iter().map(call).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_subscriber_is_refreshed_once_if_any_resource_of_the_name_has_changed() {
    let aliased = |part: &str| part.replace("ensure", "alias: app, ensure");
    let to = |name| RELOAD.replace("file#/etc/a", name);
    let skipped = CHANGES.replace("ensure", "control: {if: 'false'}, ensure");
    let mode = "file: {name: /etc/a, ensure: present, mode: 644}";
    let block = "file: {name: /etc/a, ensure: present, into: block, content: x}";
    let whole = "file: {name: /etc/a, ensure: present, content: x}";
    let each = "file: {each: {port: 1, workers: 4}, name: /etc/a, ensure: present, into: ini, \
                values: {'{{ Key }}': '{{ Item }}'}}";
    let line = |text| format!("line: {{name: /etc/a, line: {text}}}");
    let dry = Mode {
        noop: true,
        ..Mode::default()
    };
    let manifests: &[&[&str]] = &[
        &[CHANGES, STAYS, RELOAD],
        &[STAYS, CHANGES, RELOAD],
        &[CHANGES, CHANGES, RELOAD],
        &[CHANGES, &skipped, RELOAD],
        &[CHANGES, STAYS, &to("file#/etc/*")],
        &[&aliased(CHANGES), &aliased(STAYS), &to("file#app")],
        &[&aliased(CHANGES), STAYS, RELOAD],
        &["apply: {name: c.yaml}", STAYS, RELOAD],
        &[block, mode, RELOAD],
        &[whole, mode, RELOAD],
        &[each, RELOAD],
        &[&line("new"), &line("port=80"), &to("line#/etc/a")],
    ];
    for resources in manifests {
        let mut host = host();
        for (mode, word) in [
            (dry, "refreshed"),
            (Mode::default(), "refreshed"),
            (Mode::default(), "stable"),
        ] {
            let told = run(resources, mode, &mut host);
            assert!(
                told.lines.last().unwrap().ends_with(word),
                "{resources:?}: {:?}",
                told.lines
            );
            assert!(!told.notes.concat().contains("Fault"), "{:?}", told.notes);
        }
    }
}

#[test]
fn an_alias_means_only_its_own_part() {
    let stays = STAYS.replace("ensure", "alias: workers, ensure");
    let reload = RELOAD.replace("/etc/a", "workers");
    assert_eq!(
        words(&[CHANGES, &stays, &reload], &mut host()),
        "changed stable stable"
    );
}

#[test]
fn a_requirement_is_unmet_if_any_resource_of_the_name_has_failed() {
    let skipped = FAILS.replace("ensure", "control: {if: 'false'}, ensure");
    let star = NEEDY.replace("/etc/a", "/etc/*");
    assert_eq!(
        words(&[FAILS, STAYS, NEEDY], &mut host()),
        "failed stable unmet"
    );
    assert_eq!(
        words(&[FAILS, STAYS, &star], &mut host()),
        "failed stable unmet"
    );
    assert_eq!(
        words(&[FAILS, &skipped, NEEDY], &mut host()),
        "failed skipped unmet"
    );
    let lines = [
        "line: {name: /etc/a, line: new, validate: /bin/false %}",
        "line: {name: /etc/a, line: port=80, validate: /bin/false %}",
        &NEEDY.replace("file#", "line#"),
    ];
    assert_eq!(words(&lines, &mut host()), "failed stable unmet");
}

#[test]
fn a_subscriber_that_comes_twice_follows_each_change_once() {
    let other = CHANGES.replace("port", "new");
    let twice = words(&[CHANGES, RELOAD, STAYS, RELOAD], &mut host());
    assert_eq!(twice, "changed refreshed stable stable");
    let (both, mut host) = ([CHANGES, RELOAD, &other, RELOAD], host());
    assert_eq!(
        words(&both, &mut host),
        "changed refreshed changed refreshed"
    );
    assert_eq!(words(&both, &mut host), "stable stable stable stable");
}

#[test]
fn commands_of_one_name_are_each_refreshed_and_each_made_up_for() {
    let command = |it| RELOAD.replace("refreshonly", &format!("command: {it}, refreshonly"));
    let (good, bad) = (command("/bin/true"), command("/bin/again"));
    for (first, second, now, later) in [
        (&good, &bad, "refreshed failed", "stable refreshed"),
        (&bad, &good, "failed refreshed", "refreshed stable"),
    ] {
        let all = [CHANGES, STAYS, first, second];
        let mut host = host().with_command("/bin/again", Reply::exits(1));
        assert_eq!(words(&all, &mut host), format!("changed stable {now}"));
        host.now_answers("/bin/again", Reply::exits(0));
        assert_eq!(words(&all, &mut host), format!("stable stable {later}"));
        assert_eq!(host.list(STATE).unwrap(), [""; 0]);
    }
}

#[test]
fn a_part_that_changes_after_its_subscriber_is_followed_at_the_end_of_the_run() {
    let (other, star) = (
        CHANGES.replace("port", "new"),
        RELOAD.replace("/etc/a", "/etc/*"),
    );
    for resources in [
        [STAYS, RELOAD, CHANGES],
        [&other, RELOAD, CHANGES],
        [STAYS, &star, CHANGES],
        [&other, &star, "apply: {name: c.yaml}"],
    ] {
        let mut host = host();
        let told = run(&resources, Mode::default(), &mut host);
        assert!(!told.notes.concat().contains("has changed after"));
        assert_eq!(told.lines.last().unwrap(), "exec#/bin/reload refreshed");
        assert_eq!(host.list(STATE).unwrap(), [""; 0]);
        assert!(words(&resources, &mut host).starts_with("stable stable stable"));
    }
}

#[test]
fn a_star_follows_a_name_that_only_comes_later_at_the_end_of_the_run() {
    let star = RELOAD.replace("/etc/a", "/etc/*");
    let (later, mut host) = (CHANGES.replace("/etc/a", "/etc/b"), host());
    let resources = [STAYS, &star, &later, &later.replace("port", "new")];
    assert_eq!(
        words(&resources, &mut host),
        "stable stable changed changed refreshed"
    );
    assert_eq!(words(&resources, &mut host), "stable stable stable stable");
}

#[test]
fn a_part_that_is_refused_after_its_subscriber_leaves_nothing_due() {
    let mut host = host();
    assert_eq!(
        words(&[CHANGES, RELOAD, FAILS], &mut host),
        "changed refreshed failed"
    );
    assert_eq!(
        words(&[CHANGES, RELOAD, FAILS], &mut host),
        "stable stable failed"
    );
}

#[test]
fn a_part_that_is_refused_does_not_lose_the_change_of_another() {
    let careful = RELOAD.replace("refreshonly", "require: ['file#/etc/a'], refreshonly");
    let mut host = host();
    assert_eq!(
        words(&[CHANGES, FAILS, &careful], &mut host),
        "changed failed unmet"
    );
    assert_eq!(
        words(&[CHANGES, STAYS, &careful], &mut host),
        "stable stable refreshed"
    );
}

#[test]
fn a_script_that_is_repeated_in_one_session_refreshes_once() {
    for reload in [RELOAD, &RELOAD.replace("/etc/a", "/etc/*")] {
        let (script, mut host) = ([CHANGES, STAYS, reload], host());
        assert_eq!(calls(&script, &mut host), "changed stable refreshed");
        assert_eq!(calls(&script, &mut host), "stable stable stable");
    }
}

#[test]
fn a_failed_call_counts_until_its_part_is_set() {
    let (corrected, mut host) = (CHANGES.replace("port", "x"), host());
    assert_eq!(
        calls(&[FAILS, STAYS, NEEDY], &mut host),
        "failed stable unmet"
    );
    assert_eq!(calls(&[&corrected, NEEDY], &mut host), "changed changed");
}

#[test]
fn a_second_run_in_one_session_starts_afresh() {
    let mut host = host();
    let mut session = Session::memory(&host);
    let mut last = |resources: &[&str]| {
        let case = Case::new(&[("m.yaml", &manifest(resources))]);
        let (_, told) = case
            .run_in(&mut session, Mode::default(), &mut host)
            .unwrap();
        told.lines[2..].to_vec()
    };
    assert_eq!(
        last(&[CHANGES, STAYS, RELOAD]),
        ["exec#/bin/reload refreshed"]
    );
    assert_eq!(last(&[CHANGES, FAILS, NEEDY]), ["exec#/bin/true unmet"]);
    let second = last(&[CHANGES, STAYS, RELOAD, NEEDY]);
    assert_eq!(
        second,
        ["exec#/bin/reload stable", "exec#/bin/true changed"]
    );
}

#[test]
fn of_two_calls_with_the_whole_content_the_second_decides() {
    let content = "file: {name: /etc/a, ensure: present, content: x}";
    let mode = "file: {name: /etc/a, ensure: present, mode: 644}";
    let both = content.replace("content", "mode: 644, content");
    assert_eq!(
        calls(&[&both, content, RELOAD], &mut host()),
        "changed stable stable"
    );
    assert_eq!(
        calls(&[content, mode, RELOAD], &mut host()),
        "changed stable refreshed"
    );
}
