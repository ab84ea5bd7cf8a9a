//! The failures that postpone a refresh, and those that do not.

use super::site::{Outcome, site};

/// Runs a change of `/d/cert`, some more resources, and a subscriber of that file and of `to`.
fn run(resources: &str, to: &str) -> Outcome {
    site(&format!(
        "- file: {{name: /d/cert, content: new}}\n{resources}\n\
         - exec: {{name: /bin/reload, refreshonly: true, subscribe: ['file#/d/cert', '{to}']}}"
    ))
    .file("/d/key", "old")
    .file("/etc/config/net", "")
    .file(
        "role.yaml",
        "ccm: {resources: [file: {name: /none/a, content: x}]}",
    )
    .run_unchecked()
}

const FAILS: &str = "- exec: {name: /bin/false}\n";
const BROKEN: &str = "validate: /bin/false %";

#[test]
fn a_file_that_cannot_be_written_postpones_the_refresh() {
    let line =
        |label, more| format!("- line: {{name: {label}, path: /d/key, line: {label}{more}}}\n");
    let lines = line("a", format!(", {BROKEN}")) + &line("b", String::new());
    let skipped =
        format!("{FAILS}- file: {{name: /d/key, content: new, require: ['exec#/bin/false']}}");
    for (resources, to, named) in [
        (
            &*format!("- file: {{name: /d/key, content: new, {BROKEN}}}"),
            "file#/d/key",
            "file#/d/key",
        ),
        (
            "- file: {name: /d/key, content: '${ file(`/none`) }'}",
            "file#/d/*",
            "file#/d/key",
        ),
        (
            "- file: {name: /d/list, source: 'http://127.0.0.1/a'}",
            "file#/d/list",
            "file#/d/list",
        ),
        (
            "- file: {name: /e, ensure: directory, recurse: true, source: /none}",
            "file#/e/*",
            "file#/e",
        ),
        (
            "- scaffold: {name: /e, ensure: present, source: /none}",
            "file#/e/*",
            "scaffold#/e",
        ),
        (
            "- link: {name: /d/key/a, target: /d}",
            "link#*",
            "link#/d/key/a",
        ),
        (
            "- uci: {name: net.none.a, value: b}",
            "uci#net.*",
            "uci#net.none.a",
        ),
        (
            "- archive: {name: /d/a.tgz, url: /none.tgz}",
            "archive#*",
            "archive#/d/a.tgz",
        ),
        ("- apply: {name: role.yaml}", "file#/none/a", "file#/none/a"),
        (&lines, "file#/d/*", "line#a"),
        (&skipped, "file#/d/key", "file#/d/key"),
    ] {
        run(resources, to)
            .warned(&format!("until {named} can"))
            .refreshed(false);
    }
}

#[test]
fn no_other_failure_postpones_the_refresh() {
    let skipped =
        format!("{FAILS}- file: {{name: /d/key, content: old, require: ['exec#/bin/false']}}");
    let kept = format!("{FAILS}- file: {{name: /d, ensure: absent, force: true}}");
    for (resources, to) in [
        (FAILS, "exec#/bin/false"),
        (
            "- file: {name: /d/key, content: new, health_checks: [command: /bin/false]}",
            "file#/d/key",
        ),
        (
            "- file: {name: /d/key, source: 'http://127.0.0.1/a'}",
            "file#/d/key",
        ),
        ("- file: {name: /none/a, content: x}", "file#/d/*"),
        ("- apply: {name: role.yaml}", "apply#role.yaml"),
        (&skipped, "file#/d/key"),
        (&kept, "file#/d"),
    ] {
        run(resources, to).has_ended(true).refreshed(true);
    }
}
