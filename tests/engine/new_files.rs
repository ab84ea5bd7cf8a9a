//! What depends on the files that a resource writes: trials, and the reload of unit files.

use ccm_core::engine::Mode;
use ccm_core::engine::undo::Policy;
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, machine};
use crate::rollback::Applied;

/// Resources that write `x.service` in a directory, each with the name `it` for references.
fn writers(directory: &str) -> Vec<(&'static str, String)> {
    let path = format!("{directory}/x.service");
    let part = |key| format!("name: {path}, ensure: present, into: ini, values: {{{key}: 1}}");
    vec![
        (
            "file",
            format!("name: {path}, ensure: present, content: new"),
        ),
        (
            "file",
            format!("{}, alias: it}}, file: {{{}", part("a"), part("b")),
        ),
        (
            "file",
            format!("name: {directory}, ensure: directory, recurse: true, source: /srv/tree"),
        ),
        (
            "scaffold",
            format!("name: {directory}, ensure: present, source: /srv/tree"),
        ),
        (
            "line",
            format!("name: label, path: {path}, line: new, create: true"),
        ),
        (
            "link",
            format!("name: {path}, target: /srv/tree/x.service, force: true"),
        ),
        ("apply", format!("name: c.yaml, data: {{path: {path}}}")),
    ]
}

fn case(kind: &str, properties: &str, last: &str) -> Case {
    let text = format!("ccm: {{resources: [{kind}: {{{properties}, alias: it}}, {last}]}}");
    let child = "ccm: {resources: [exec: {name: /bin/true, creates: /srv}, \
                 file: {name: '{{ Data.path }}', ensure: present, content: new}]}";
    Case::new(&[("m.yaml", &text), ("c.yaml", child)])
}

fn host() -> Memory {
    machine().with_file("/srv/tree/x.service", "new\n")
}

/// Adds systemd, with services that run.
fn with_systemd(host: Memory) -> Memory {
    host.with_command("systemctl is-active *", Reply::says("active"))
        .with_command("systemctl is-enabled *", Reply::says("enabled"))
        .with_command("systemctl *", Reply::exits(0))
}

#[test]
fn a_refresh_that_follows_only_new_files_may_fail_in_an_undo() {
    for (kind, properties) in writers("/etc/guard") {
        let load =
            format!("exec: {{name: /bin/reload, refreshonly: true, subscribe: ['{kind}#it']}}");
        let case = case(kind, &properties, &load);
        let new = host().with_directory("/etc/guard");
        let old = host().with_file("/etc/guard/x.service", "old=1\n");
        for (host, errors) in [(new, 0), (old, 1)] {
            let mut host = host.with_command("/bin/reload", Reply::exits(0));
            let run = Applied::new(&case, Policy::Trial, &mut host).unwrap();
            assert_eq!((run.tally.failed, run.irreversible.len()), (0, 0));
            host.now_answers("/bin/reload", Reply::exits(1));
            assert_eq!(run.undo(&mut host).errors.len(), errors, "{properties}");
        }
    }
}

#[test]
fn systemd_reads_a_unit_again_whichever_type_has_changed_it() {
    for (directory, reloads) in [("/etc/systemd/system", 1), ("/etc/other", 0)] {
        for (kind, properties) in writers(directory) {
            let mut host = with_systemd(host().with_directory(directory));
            let case = case(kind, &properties, "service: {name: a}");
            let (tally, told) = case.run(Mode::default(), &mut host).unwrap();
            assert_eq!(tally.failed, 0, "{:?}", told.notes);
            let calls = host.calls();
            let found = calls.iter().filter(|call| call.ends_with("daemon-reload"));
            assert_eq!(found.count(), reloads, "{properties}");
        }
    }
}

#[test]
fn an_undo_restarts_the_subscriber_of_a_file_whose_last_part_was_refused() {
    let text = "ccm: {resources: [\
        line: {name: /srv/tree/x.service, line: a}, \
        line: {name: /srv/tree/x.service, line: b, validate: /bin/false %}, \
        service: {name: a, subscribe: ['line#/srv/tree/x.service']}]}";
    let mut host = with_systemd(host());
    let case = Case::new(&[("m.yaml", text)]);
    let run = Applied::new(&case, Policy::StopAtFailure, &mut host).unwrap();
    assert_eq!((run.tally.resources, run.tally.failed), (2, 1));
    assert_eq!(run.undo(&mut host).errors, [""; 0]);
    let calls = host.calls();
    assert_eq!(
        calls.iter().filter(|it| it.contains("restart")).count(),
        1,
        "{calls:?}"
    );
}
