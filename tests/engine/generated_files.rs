//! What a command `creates` and an archive unpacks: `purge`, subscriptions and `file` know of it.

use ccm_core::engine::{Mode, Session};
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, Told, machine};

const MAKE: &str = "exec: {name: /bin/make, creates: /d/key}";
const RELOAD: &str = "exec: {name: /bin/reload, refreshonly: true, subscribe: ['file#/d/*']}";
const ARCHIVE: &str = "archive: {name: /a.tar, url: /site/a.tar, extract_parent: /d}";

fn host() -> Memory {
    let make = |host: &mut Memory| host.place_file("/d/key", "key");
    machine()
        .with_command("/bin/make *", Reply::exits(0).doing(make))
        .with_command("/bin/make", Reply::exits(0).doing(make))
        .with_file("/site/a.tar", "app: x\n")
        .with_file("/site/tree/conf", "")
        .with_directory("/d")
}

fn manifest(resources: &[&str]) -> String {
    let resources = resources.join(", ");
    format!("data: {{dir: /d}}\nccm: {{resources: [{resources}]}}")
}

/// A run that keeps its pending refreshes. `role` is what `apply: {name: role}` runs.
fn run(resources: &[&str], role: &[&str], host: &mut Memory) -> Told {
    let case = Case::new(&[("m.yaml", &manifest(resources)), ("role", &manifest(role))]);
    let mut session = Session::memory(host).with_pending_refreshes("/state");
    case.run_in(&mut session, Mode::default(), host).unwrap().1
}

fn count(told: &Told, end: &str) -> usize {
    told.lines.iter().filter(|line| line.ends_with(end)).count()
}

#[track_caller]
fn reloads(resources: &[&str], role: &[&str], host: &mut Memory) -> usize {
    let told = run(resources, role, host);
    let is_warning = |note: &&String| note.starts_with("Warning") || note.starts_with("Fault");
    assert_eq!(told.notes.iter().find(is_warning), None, "{resources:?}");
    assert_eq!(count(&told, " failed"), 0, "{:?}", told.notes);
    count(&told, "/bin/reload refreshed")
}

#[test]
fn purge_spares_creates_in_each_spelling_and_place() {
    for purge in [
        "file: {name: /d, ensure: directory, source: /site/tree, recurse: true, purge: true}",
        "scaffold: {name: /d, ensure: present, source: /site/tree, purge: true}",
    ] {
        for make in [
            MAKE,
            "exec: {name: /bin/make, creates: /alias//key}",
            "exec: {name: /bin/make, creates: '{{ Data.dir }}/key', cwd: '{{ Data.dir }}'}",
            "exec: {name: a, command: '/bin/make {{ file(`/d/conf`) }}', creates: /d/key}",
            "exec: {each: [key], name: /bin/make, creates: '/d/{{ Item }}'}",
            "apply: {name: role}",
        ] {
            let host = host().with_link("/alias", "d").with_file("/d/key", "old");
            let mut host = host.with_file("/d/stray", "");
            reloads(&[purge, make], &[MAKE], &mut host);
            assert_eq!(host.text("/d/key"), Some("old"), "{make}");
            assert_eq!(host.text("/d/stray"), None, "{make}");
        }
    }
}

#[test]
fn a_subscription_follows_once_and_needs_no_file_resource() {
    for (editor, to) in [
        (MAKE, "file#/d/*"),
        (MAKE, "file#/d/key"),
        (
            "exec: {name: /bin/make, creates: '{{ Data.dir }}//key'}",
            "file#/*/key",
        ),
        (ARCHIVE, "file#/d/*"),
        (ARCHIVE, "file#/*"),
        (
            "line: {name: a, path: /d/a, line: x, create: true}",
            "file#/d/a",
        ),
        (
            "line: {name: a, path: /d/a, line: x, create: true}",
            "line#/d/*",
        ),
        ("link: {name: /d/l, target: /site}", "file#/d/*"),
        ("scaffold: {name: /d, source: /site/tree}", "file#/d/*nf"),
    ] {
        let reload = &*RELOAD.replace("file#/d/*", to);
        for (resources, role) in [
            ([editor, reload], [MAKE]),
            (["apply: {name: role}", reload], [editor]),
            ([editor, "apply: {name: role}"], [reload]),
        ] {
            let mut host = host();
            let runs = [(); 2].map(|()| reloads(&resources, &role, &mut host));
            assert_eq!(runs, [1, 0], "{resources:?} {role:?}");
        }
    }
}

#[test]
fn a_command_with_its_own_subscriber_is_followed_too() {
    let own = "exec: {name: /bin/true, refreshonly: true, subscribe: ['exec#/bin/make']}";
    assert_eq!(reloads(&[MAKE, own, RELOAD], &[], &mut host()), 1);
}

#[test]
fn a_new_mode_of_an_archive_is_no_edit() {
    let mut host = host();
    reloads(&[ARCHIVE, RELOAD], &[], &mut host);
    let archive = ARCHIVE.replace('}', ", mode: '0644'}");
    assert_eq!(reloads(&[&archive, RELOAD], &[], &mut host), 0);
}

#[test]
fn a_failed_refresh_is_repeated_without_the_command() {
    let make = MAKE.replace('}', ", subscribe: ['file#/d/*']}");
    let (file, mut host) = ("file: {name: /d/conf, content: a}", host());
    let failing = RELOAD.replace('}', ", command: /bin/false}");
    run(&[file, &make, &failing], &[], &mut host);
    let told = run(&[file, &make, RELOAD], &[], &mut host);
    assert_eq!(
        told.lines[1..],
        ["exec#/bin/make stable", "exec#/bin/reload refreshed"]
    );
}

#[test]
fn a_command_that_runs_twice_does_not_follow_itself() {
    let make = MAKE.replace('}', ", subscribe: ['file#/d/*']}");
    let mut host = host().with_file("/d/conf", "a");
    let role = "apply: {name: role}";
    let told = run(
        &["file: {name: /d/conf, content: a}", role, role],
        &[&make],
        &mut host,
    );
    assert_eq!(count(&told, "/bin/make stable"), 1, "{:?}", told.lines);
}

#[test]
fn no_empty_path_takes_the_place_of_a_failed_command() {
    for command in [
        "exec: {name: /bin/false, creates: '{{ Data.dir }}/key'}",
        "exec: {name: /bin/false}, exec: {name: /bin/make, creates: /d/key, require: ['exec#/bin/false']}",
        "exec: {name: a, command: '{{ file(`/missing`) }}', creates: /d/key}",
        "apply: {name: role}",
    ] {
        for file in ["ensure: present", "ensure: directory"] {
            let (file, mut host) = (format!("file: {{name: /d/key, {file}}}"), host());
            let role = ["exec: {name: /bin/true, creates: /d/key}"];
            let told = run(&[command, &file], &role, &mut host);
            assert_eq!(count(&told, "file#/d/key unmet"), 1, "{:?}", told.lines);
            assert_eq!(host.attributes("/d/key"), None);
        }
    }
}

#[test]
fn content_and_an_existing_path_are_managed_after_a_failed_command() {
    let failing = "exec: {name: /bin/false}";
    let skipped = MAKE.replace('}', ", require: ['exec#/bin/false']}");
    for (file, mut host) in [
        ("file: {name: /d/key, content: a, mode: '0600'}", host()),
        (
            "file: {name: /d/key, ensure: present, mode: '0600'}",
            host().with_file("/d/key", "old"),
        ),
    ] {
        run(&[failing, &skipped, file], &[], &mut host);
        assert_eq!(host.attributes("/d/key"), Some((0, 0, 0o600)));
    }
}
