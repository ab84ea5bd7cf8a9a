//! What services leave for the end of a run.

use core::time::Duration;

use ccm_core::engine::{Mode, Session};
use ccm_core::host::Clock;
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::Case;

const TWO: &str = "ccm: {resources: [service: {name: a}, service: {name: b}]}";

/// systemd with the stopped services `a` and `b`. Once `b` is started, `a` is in the given state.
fn systemd(then: &'static str) -> Memory {
    const A: &str = "systemctl is-active * a";
    const B: &str = "systemctl is-active * b";
    let start_a = Reply::exits(0).doing(|host| host.now_answers(A, Reply::says("active")));
    let start_b = Reply::exits(0).doing(move |host| {
        host.now_answers(A, Reply::says(then));
        host.now_answers(B, Reply::says("active"));
    });
    Memory::new()
        .with_command(A, Reply::says("inactive"))
        .with_command(B, Reply::says("inactive"))
        .with_command("systemctl start * a", start_a)
        .with_command("systemctl start * b", start_b)
        .with_command("systemctl is-enabled *", Reply::says("enabled"))
        .with_command("systemctl *", Reply::exits(0))
}

#[test]
fn started_daemons_share_one_wait_and_one_reload_and_a_converged_run_has_neither() {
    let mut host = systemd("active");
    for count in [1, 0] {
        host.forget();
        let began = host.monotonic();
        Case::new(&[("m.yaml", TWO)])
            .run(Mode::default(), &mut host)
            .unwrap();
        let waited = host.monotonic() - began;
        assert!(
            waited.abs_diff(Duration::from_secs(count)).as_millis() < 100,
            "{waited:?}"
        );
        let calls = host.calls();
        let reloads = calls.iter().filter(|call| call.ends_with("daemon-reload"));
        assert_eq!(reloads.count() as u64, count);
    }
}

#[test]
fn a_daemon_that_has_died_by_the_end_is_counted_once_as_failed() {
    let mut host = systemd("failed");
    let mut session = Session::memory(&host);
    let case = Case::new(&[("m.yaml", TWO)]);
    let (tally, _) = case
        .run_in(&mut session, Mode::default(), &mut host)
        .unwrap();
    assert_eq!((tally.changed, tally.failed), (1, 1));
    let summary = session.finish(&host);
    assert_eq!((summary.total, summary.changed, summary.failed), (2, 1, 1));
}

/// What a run says about `web`, whose script of SysV init starts nothing.
fn said_by_script(start: Reply) -> String {
    let mut host = crate::machine::machine()
        .with_file("/etc/init.d/web", "case $1 in status) ;; esac")
        .with_command("/etc/init.d/rcS", Reply::exits(0))
        .with_command("/etc/init.d/web status", Reply::exits(3))
        .with_command("/etc/init.d/web start", start);
    let file = "file: {name: /etc/key, ensure: present, mode: '0600', content: ZZZZ-ZZZZ}";
    let text = format!("ccm: {{resources: [{file}, service: {{name: web, provider: sysv}}]}}");
    said(&text, &mut host)
}

fn said(manifest: &str, host: &mut Memory) -> String {
    let (_, told) = Case::new(&[("m.yaml", manifest)])
        .run(Mode::default(), host)
        .unwrap();
    [told.lines, told.notes].concat().join("\n")
}

#[test]
fn a_failure_has_the_last_20_lines_of_the_script_whatever_its_exit_code() {
    let lines: Vec<_> = (1..=30).map(|at| format!("<{at}>")).collect();
    for code in [0, 1] {
        let said = said_by_script(
            Reply::says(&lines.join("\n"))
                .with_stderr("bad port")
                .exiting(code),
        );
        for part in ["bad port", "<12>", "<30>"] {
            assert!(said.contains(part), "{said}");
        }
        assert!(!said.contains("<11>"), "{said}");
    }
}

#[test]
fn a_long_line_loses_its_secrets_before_it_is_shortened() {
    for shift in 0..10 {
        let line = format!(
            "{0}{1}{0} is wrong",
            "-".repeat(shift),
            "ZZZZ-ZZZZ ".repeat(900)
        );
        let said = said_by_script(Reply::exits(1).with_stderr(&line));
        assert!(
            said.contains("is wrong") && !said.contains('Z') && said.len() < 2000,
            "{said}"
        );
    }
}

#[test]
fn the_lines_of_systemd_do_not_displace_those_of_the_daemon() {
    let restarts = (0..300).map(|at| format!("9.0 box systemd[1]: restart counter is at {at}\n"));
    let log = "8.0 box a[7]: bad port\n".to_owned() + &restarts.collect::<Vec<_>>().concat();
    let said = said(
        TWO,
        &mut systemd("failed").with_command("journalctl *", Reply::says(&log)),
    );
    assert!(
        said.contains("log: bad port") && !said.contains("counter"),
        "{said}"
    );
}

const UNIT: &str = "/etc/systemd/system/web.service";

/// systemd with the running service `web`, whose main process is `pid`.
fn running(pid: u32) -> Memory {
    crate::machine::machine()
        .with_file(UNIT, "[Service]\n")
        .with_directory("/etc/systemd/system/web.service.d")
        .with_command("systemctl is-active *", Reply::says("active"))
        .with_command("systemctl is-enabled *", Reply::says("static"))
        .with_command(
            "systemctl show --system --property=MainPID *",
            Reply::says(&format!("MainPID={pid}")),
        )
        .with_command("systemctl *", Reply::exits(0))
}

fn has_called(start: &str, host: &Memory) -> bool {
    host.calls().iter().any(|call| call.starts_with(start))
}

#[test]
fn a_reload_becomes_a_restart_only_for_a_process_that_follows_its_own_unit() {
    for (path, to, pid, verb) in [
        (UNIT, "file#unit", 7, "restart"),
        (UNIT, "file#/etc/*", 7, "restart"),
        (
            "/etc/systemd/system/web.service.d/a.conf",
            "file#unit",
            7,
            "restart",
        ),
        (UNIT, "file#unit", 0, "reload"),
        (UNIT, "file#/etc/web.conf", 7, "reload"),
        ("/etc/systemd/system/web2.service", "file#unit", 7, "reload"),
    ] {
        let mut host = running(pid);
        let text = format!(
            "ccm: {{resources: [file: {{name: {path}, alias: unit, content: new}}, \
             file: {{name: /etc/web.conf, content: new}}, \
             service: {{name: web, on_change: reload, subscribe: ['{to}']}}]}}"
        );
        let said = said(&text, &mut host);
        let has_acted = has_called(&format!("systemctl {verb} "), &host);
        assert!(has_acted, "{path} {to} {pid}: {said}");
    }
}

#[test]
fn a_unit_that_changes_after_its_service_gets_a_warning_if_a_process_has_the_old_one() {
    let text = format!(
        "ccm: {{resources: [service: {{name: web}}, file: {{name: {UNIT}, content: new}}]}}"
    );
    for (pid, warns) in [(7, true), (0, false)] {
        let said = said(&text, &mut running(pid));
        assert_eq!(said.contains("keeps its old unit"), warns, "{said}");
    }
}

#[test]
fn a_changed_unit_is_loaded_without_a_service_if_systemd_runs() {
    let text = format!("ccm: {{resources: [file: {{name: {UNIT}, content: new}}]}}");
    let booted = || running(7).with_directory("/run/systemd/system");
    for (mut host, loads) in [
        (booted(), true),
        (booted().offline(), false),
        (running(7), false),
    ] {
        said(&text, &mut host);
        assert_eq!(has_called("systemctl daemon-reload", &host), loads);
    }
}

#[test]
fn a_converged_static_unit_that_another_wants_needs_no_further_command() {
    let shown = "LoadState=loaded\nActiveState=active\nUnitFileState=static\n\
                 NeedDaemonReload=no\nWantedBy=app.service\n";
    let mut host = running(7);
    host.now_answers("systemctl *", Reply::says(&[shown, shown].join("\n")));
    let text = "ccm: {resources: [service: {name: web, enable: true}, service: {name: app}]}";
    let said = said(text, &mut host);
    assert!(!said.contains("failed"), "{said}");
    assert_eq!(host.calls().len(), 1, "{:?}", host.calls());
}

#[test]
fn a_failed_health_check_shows_the_log_of_a_service_that_was_left_alone() {
    let mut host =
        running(7).with_command("journalctl *", Reply::says("8.0 box web[7]: disk full"));
    let text = "ccm: {resources: [service: {name: web, health_checks: [command: /bin/false]}]}";
    let said = said(text, &mut host);
    assert!(said.contains("log: disk full"), "{said}");
}
