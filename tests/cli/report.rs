//! The report on a terminal, and `--format`.

use std::os::unix::fs::PermissionsExt;

use ccm_core::value::json;

use super::call::{ended, user, user_folder};
use super::support::Folder;
use super::terminal::screen;

const UTF8: [(&str, &str); 3] = [("TERM", "xterm"), ("LANG", "C.UTF-8"), ("NO_COLOR", "1")];

/// A folder with a manifest of these resources, one in each line from the third on.
fn site(resources: &[&str]) -> Folder {
    let folder = user_folder();
    let lines: String = resources.iter().map(|it| format!("  - {it}\n")).collect();
    let lines = lines.replace("DIR/", &folder.path(""));
    folder.file("m.yaml", format!("ccm:\n  resources:\n{lines}"));
    folder
}

/// What `ccm apply` shows on a terminal, without the time of the run.
fn shown(folder: &Folder, flags: &[&str], variables: &[(&str, &str)], columns: u16) -> String {
    let mut call = user(folder, &[&["apply", "m.yaml"], flags].concat());
    let (_, text) = screen(call.envs(variables.iter().copied()), columns);
    let is_summary = |line: &str| {
        ["Done:", "Failed:", "Dry run:"]
            .iter()
            .any(|it| line.starts_with(it))
    };
    let timeless = |line: &str| match line.rsplit_once(" in ") {
        Some((counts, _)) if is_summary(line) => format!("{counts}\n"),
        _ => format!("{line}\n"),
    };
    let text = text.replace(&folder.path(""), "DIR/");
    text.lines().map(timeless).collect()
}

/// A file whose mode is wrong, a command that follows it, and a command that does not run.
fn drifted() -> Folder {
    let folder = site(&[
        "file: {name: DIR/a, alias: a, ensure: present, mode: '0600'}",
        "exec: {name: reload, command: /bin/true, refreshonly: true, subscribe: [file#a]}",
        "exec: {name: idle, command: /bin/true, refreshonly: true}",
    ]);
    user(&folder, &["apply", "m.yaml"]).output().unwrap();
    std::fs::set_permissions(folder.path("a"), PermissionsExt::from_mode(0o644)).unwrap();
    folder
}

#[test]
fn mesh_check_reports_its_success_only_on_a_terminal() {
    let folder = user_folder();
    folder.file("mesh.yaml", "machines: {gw: {}}\n");
    let call = || user(&folder, &["mesh", "check"]);
    assert_eq!(screen(&mut call(), 80).1.trim(), "No mistakes found.");
    let piped = call().output().unwrap();
    assert!(piped.status.success() && piped.stdout.is_empty());
}

#[test]
fn a_terminal_shows_what_differed_and_one_line_of_summary() {
    let folder = drifted();
    assert_eq!(
        shown(&folder, &["--noop"], &UTF8, 80),
        "would change  file#a (alias)  DIR/a: mode 0644 → 0600\n\
         would change  exec#reload     run because file#a would change\n\
         Dry run: 2 would change, 1 unchanged\n"
    );
    assert_eq!(
        shown(&folder, &[], &UTF8, 80),
        "changed  file#a (alias)  DIR/a: mode 0644 → 0600\n\
         changed  exec#reload     ran because file#a changed\n\
         Done: 2 changed, 1 unchanged\n"
    );
    assert_eq!(shown(&folder, &[], &UTF8, 80), "Done: 3 unchanged\n");
    assert_eq!(shown(&folder, &["--no-report"], &UTF8, 80), "");
    assert!(shown(&folder, &["--info"], &UTF8, 80).contains("\nok       exec#idle\n"));
}

#[test]
fn errors_are_red_and_warnings_yellow() {
    let colours = [("TERM", "xterm")];
    let wrong = site(&["symlink: [DIR/a: {target: b}]"]);
    let text = shown(&wrong, &[], &colours, 80);
    assert!(
        text.starts_with("ccm: \x1b[31merror:\x1b[0m unknown resource type"),
        "{text:?}"
    );
    assert!(text.contains("m.yaml:3:5"), "{text}");
    assert!(shown(&wrong, &[], &UTF8, 80).starts_with("ccm: error: unknown"));
    let (_, text) = screen(user(&wrong, &["check", "m.yaml"]).envs(colours), 80);
    assert!(text.starts_with("\x1b[31merror:\x1b[0m "), "{text:?}");

    let doubtful = site(&["exec: {name: /bin/true, require: [exec#none]}"]);
    let text = shown(&doubtful, &["--noop"], &colours, 80);
    assert!(
        text.starts_with("ccm: \x1b[33mwarning:\x1b[0m "),
        "{text:?}"
    );
}

#[test]
fn a_serial_console_gets_neither_colours_nor_utf8() {
    let folder = drifted();
    for variables in [
        &[("TERM", "vt100"), ("LANG", "C.UTF-8")][..],
        &[("TERM", "dumb")],
        &[
            ("TERM", "xterm"),
            ("NO_COLOR", "1"),
            ("LANG", "C.UTF-8"),
            ("LC_ALL", "C"),
        ],
        &[],
    ] {
        let text = shown(&folder, &["--noop"], variables, 0);
        assert!(
            text.starts_with("would change  file#a (alias)  DIR/a: mode 0644 -> 0600\n"),
            "{text}"
        );
        assert!(text.is_ascii() && !text.contains('\x1b'), "{text:?}");
    }
}

#[test]
fn a_failure_shows_its_output_its_place_and_what_was_skipped() {
    let folder = site(&[
        "exec: {name: bad, command: sh -c 'echo no; exit 3'}",
        "exec: {name: next, command: /bin/true, require: [exec#bad]}",
        "exec: {name: off, command: /bin/true, control: {if: 'false'}}",
        "exec: {name: ill, command: /bin/true, health_checks: [{name: c, command: \"sh -c 'echo slow; exit 2'\"}]}",
    ]);
    let text = shown(&folder, &[], &UTF8, 80);
    let start = "failed   exec#bad   exit code 3 not in allowed returns [0]\n           stdout: no\n  m.yaml:3:";
    assert!(text.starts_with(start), "{text}");
    assert!(
        text.contains("\nskipped  exec#next  requires exec#bad\nfailed "),
        "{text}"
    );
    assert!(
        text.contains("exec#ill   ran; health check status \"CRITICAL\"\n           c: slow\n"),
        "{text}"
    );
    assert!(text.ends_with("\nFailed: 2 failed, 2 skipped\n"), "{text}");
}

#[test]
fn child_manifests_messages_and_output_are_part_of_the_report() {
    let folder = site(&["apply: {name: child.yaml}", "exec: {name: /bin/true}"]);
    let manifest = std::fs::read_to_string(folder.path("m.yaml")).unwrap();
    folder.file(
        "m.yaml",
        manifest + "  fail_on_error: true\n  pre_message: Hello\n",
    );
    let child =
        "ccm: {resources: [exec: {name: echo hi, logoutput: true}, exec: {name: /bin/false}]}";
    folder.file("child.yaml", child);
    let text = shown(&folder, &[], &UTF8, 120);
    assert!(
        text.starts_with("Hello\noutput of exec#echo hi:\n  | hi\nchanged  exec#echo hi "),
        "{text}"
    );
    let end = "The run ends here, because fail_on_error is set.\nFailed: 1 changed, 1 failed, 1 not started\n";
    assert!(text.ends_with(end), "{text}");
}

#[test]
fn lines_fit_the_width_and_break_between_words() {
    let words = "several words that make a long message ".repeat(9);
    let folder = site(&[&format!(
        "exec: {{name: a name of many words, command: sh -c 'echo {words}; exit 1'}}"
    )]);
    for (columns, limit) in [(40, 40), (80, 80), (200, 200), (0, 80)] {
        let text = shown(&folder, &[], &UTF8, columns);
        assert!(
            text.lines().all(|line| line.chars().count() < limit),
            "{text}"
        );
        let joined = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(joined.contains(&format!("stdout: {words}")), "{text}");
    }
}

#[test]
fn a_long_path_starts_beside_its_outcome_and_is_indented_evenly() {
    let path = "/no-such-folder/of/a/site/with/a/rather/long/name/index.html";
    let file = format!("file: {{name: {path}, ensure: present, parents: true}}");
    let text = shown(&site(&[&file]), &["--noop"], &UTF8, 50);
    let lines = "would change  file#/no-such-folder/of/a/site/\n                \
                 with/a/rather/long/name/\n                index.html  create\n";
    assert!(text.starts_with(lines), "{text}");
}

#[test]
fn no_caret_is_beyond_a_line_that_was_redacted() {
    let folder = site(&["uci: {name: f.a, options: {mtu: 1, key: [[a-long-and-secret-key]]}}"]);
    let text = shown(&folder, &[], &UTF8, 200);
    let piped = ended(user(&folder, &["check", "m.yaml"]).output().unwrap()).stdout;
    for text in [text, piped] {
        let mut lines = text.lines().filter(|line| line.contains(" |  "));
        let (line, marks) = (lines.next().unwrap(), lines.next().unwrap());
        assert!(line.ends_with("{mtu: 1, key: REDACTED"), "{text}");
        assert_eq!(line.len(), marks.len(), "{text}");
    }
}

#[test]
fn the_caret_is_under_the_mistake_at_any_width() {
    let long = "日本語\te\u{301} ".repeat(30);
    let url = "https://ann:hunter2-hunter2-hunter2@example.net/";
    let folder = site(&[&format!(
        "exec: {{name: \"{long} {url}\", comand: x, cwd: \"/{long}\"}}"
    )]);
    let letter = |letter| match letter {
        '日' | '本' | '語' => "##",
        '\u{301}' => "",
        'c' => "c",
        'd' => "d",
        _ => "-",
    };
    for (variables, columns) in [(&UTF8[..], 40), (&UTF8, 80), (&UTF8, 200), (&[], 0)] {
        let text = shown(&folder, &[], variables, columns);
        let lines: Vec<&str> = text.lines().collect();
        let at = lines
            .iter()
            .position(|line| line.ends_with("^^^^^^"))
            .expect(&text);
        let cells: String = lines[at - 1].chars().map(letter).collect();
        assert_eq!(&cells[lines[at].len() - 6..][..6], "c----d", "{text}");
        assert!(
            cells.len() < usize::from(if columns == 0 { 80 } else { columns }),
            "{text}"
        );
        assert!(!text.contains("hunter2"), "{text}");
    }
}

#[test]
fn neither_secrets_nor_control_characters_reach_the_terminal() {
    let folder = site(&[
        "file: {name: DIR/a, ensure: present, mode: '0600', content: hunter2}",
        r#"exec: {name: "x\e[2J\x9b", logoutput: true, environment: [A=hunter2], provider: shell, command: "printf '\\033]0;%s\\a' $A; exit 1"}"#,
    ]);
    for format in ["report", "json"] {
        let text = shown(&folder, &["--diff", "--format", format], &UTF8, 80);
        assert!(!text.contains("hunter2"), "{text}");
        assert!(text.contains("exec"), "{text}");
        assert!(
            !text.contains(|it: char| it.is_control() && it != '\n'),
            "{text:?}"
        );
    }
}

#[test]
fn format_chooses_in_a_pipe_and_on_a_terminal() {
    let folder = drifted();
    let piped = |words: &[&str]| ended(user(&folder, words).output().unwrap());
    let log = piped(&["apply", "m.yaml", "--noop"]).timeless();
    assert!(log.starts_with(" INFO  Executing manifest"), "{log}");
    assert_eq!(
        piped(&["apply", "m.yaml", "--noop", "--format=log"]).timeless(),
        log
    );
    assert!(shown(&folder, &["--noop", "--format=log"], &UTF8, 80).contains(" WARN  file#a"));
    let report = piped(&["apply", "m.yaml", "--noop", "--format=report"]).stdout;
    let report = report.replace(&folder.path(""), "DIR/");
    assert!(
        report.starts_with("would change  file#a (alias)  DIR/a: mode 0644 -> 0600\n"),
        "{report}"
    );
    let ensure = ["ensure", "exec", "/bin/true", "--format=report"];
    assert_eq!(piped(&ensure).stdout, "changed  exec#/bin/true  ran\n");
    let wrong = piped(&["apply", "m.yaml", "--format=xml"]);
    assert!(
        wrong.code == 1 && wrong.stderr.contains("report, log or json"),
        "{}",
        wrong.stderr
    );
}

#[test]
fn json_has_a_line_for_each_event_and_nothing_else() {
    let folder = site(&[
        "file: {name: DIR/a, ensure: present, mode: '0644', content: new}",
        "exec: {name: echo hello, logoutput: true}",
    ]);
    let call = ["apply", "m.yaml", "--format", "json", "--diff"];
    let run = ended(user(&folder, &call).output().unwrap());
    let lines: Vec<&str> = run.stdout.lines().collect();
    assert!(
        lines.len() == 3 && lines.iter().all(|line| json::parse(line).is_ok()),
        "{lines:?}"
    );
    assert!(
        lines[0].contains(r#""differences":[{"action":"create"}]"#),
        "{lines:?}"
    );
    assert!(lines[2].starts_with(r#"{"summary":{"#), "{lines:?}");
    assert!(
        run.stderr.contains("+new") && run.stderr.contains("hello"),
        "{}",
        run.stderr
    );
}

#[test]
fn a_refresh_that_is_due_from_an_earlier_run_says_so() {
    let folder = site(&[
        "file: {name: DIR/a, alias: a, ensure: present}",
        "exec: {name: load, command: cat DIR/go, refreshonly: true, subscribe: [file#a]}",
    ]);
    assert!(shown(&folder, &[], &UTF8, 80).ends_with("Failed: 1 changed, 1 failed\n"));
    folder.file("go", "");
    let text = shown(&folder, &[], &UTF8, 80);
    assert!(
        text.contains("  ran because of a change in an earlier run\n"),
        "{text}"
    );
}

#[test]
fn a_dry_run_has_one_tense_and_says_what_it_cannot_know() {
    let folder = site(&[
        "exec: {name: up, command: /bin/true, unchanged_if: ^$}",
        "file: {name: DIR/a, alias: a, ensure: present, source: DIR/made}",
        "line: {name: DIR/b, alias: b, line: x}",
        "exec: {name: guarded, command: /bin/true, unless: /bin/true}",
    ]);
    assert_eq!(
        shown(&folder, &["--noop"], &UTF8, 160),
        "may change    exec#up         run; only a real run can tell whether the command changes anything\n\
         would change  file#a (alias)  DIR/a: create, if exec#up brings what it needs\n\
         would change  line#b (alias)  DIR/b: set the line, if exec#up brings what it needs\n\
         may change    exec#guarded    run guard; only a real run can tell whether the command is needed\n\
         Dry run: 2 would change, 2 may change\n"
    );
}
