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
