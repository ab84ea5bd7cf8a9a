//! Commands with `reboots` or `tries`.

use std::time::Duration;

use ccm_core::engine::{Mode, Session, reboot};
use ccm_core::host::Stop;
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, machine};

const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";
const CONFIG: &str = "file: {name: /config, ensure: present, content: a}";
const REFRESHED: &str =
    "exec: {name: /bin/reload, reboots: true, refreshonly: true, subscribe: ['file#/conf*']}";
const GUARDED: &str = "exec: {name: /bin/reload, reboots: true, onlyif: /bin/true}";
const LATER: &str = "file: {name: /later, ensure: present}";

fn manifest(resources: &[&str]) -> String {
    format!("ccm:\n  resources:\n  - {}\n", resources.join("\n  - "))
}

fn site(resources: &[&str], role: &[&str]) -> Case {
    Case::new(&[
        ("m.yaml", &manifest(resources)),
        ("role.yaml", &manifest(role)),
    ])
}

fn board() -> Memory {
    machine()
        .with_file(BOOT_ID, "1")
        .with_file("/proc/uptime", "60.0 0")
}

fn boot(host: &mut Memory) {
    host.place_file(BOOT_ID, format!("{}1", host.text(BOOT_ID).unwrap()));
}

/// Applies a site, and demands how the run ends. Returns its errors and warnings.
#[track_caller]
fn ends(expected: &str, site: &Case, host: &mut Memory) -> String {
    let mut session = Session::memory(host).with_pending_refreshes("/var/lib/ccm/pending");
    session.allow_reboots(reboot::Options::default());
    let (tally, told) = site.run_in(&mut session, Mode::default(), host).unwrap();
    let ending = match session.take_reboot() {
        _ if tally.failed > 0 => "fails",
        Some(reboot) if reboot.has_command() => reboot.start(host).map(|()| "reboots").unwrap(),
        Some(_) => "waits",
        None => "done",
    };
    assert_eq!(ending, expected, "{:?} {:?}", told.lines, told.notes);
    told.notes.join("\n")
}

#[test]
fn a_failure_postpones_the_reboot_until_a_good_run_or_a_boot() {
    for (boots, ending) in [(false, "reboots"), (true, "done")] {
        let host = &mut board();
        ends(
            "fails",
            &site(&[CONFIG, "exec: {name: /bin/false}", REFRESHED, LATER], &[]),
            host,
        );
        assert_eq!(host.text("/later"), None);
        if boots {
            boot(host);
        }
        ends(ending, &site(&[CONFIG, REFRESHED, LATER], &[]), host);
    }
}

#[test]
fn a_file_that_each_boot_resets_is_named_after_three_reboots() {
    let (site, host) = (&site(&[CONFIG, REFRESHED], &[]), &mut board());
    for _ in 0..3 {
        ends("reboots", site, host);
        boot(host);
        host.take_away("/config");
    }
    assert!(ends("fails", site, host).contains("a change of file#/config"));
    host.place_file("/proc/uptime", "99999.0 0");
    ends("fails", site, host);
    boot(host);
    ends("done", site, host);
}

#[test]
fn one_boot_serves_all_subscribers_of_a_change() {
    let site = &site(
        &[CONFIG, REFRESHED, "apply: {name: role.yaml}"],
        &[REFRESHED],
    );
    let host = &mut board();
    ends("reboots", site, host);
    boot(host);
    ends("done", site, host);
    ends("done", site, host);
}

#[test]
fn changing_data_of_a_role_hides_no_loop() {
    let host = &mut board();
    for (number, ending) in ["reboots", "reboots", "reboots", "fails"]
        .iter()
        .enumerate()
    {
        let apply = format!("apply: {{name: role.yaml, data: {{n: {number}}}}}");
        ends(ending, &site(&[&apply], &[GUARDED]), host);
        boot(host);
    }
}

#[test]
fn a_role_that_is_skipped_now_still_waits_and_then_resets_its_count() {
    let apply = "apply: {name: role.yaml, control: {unless: \"fileExists('/config')\"}, \
                 health_checks: [command: /bin/false]}";
    let (site, host) = (&site(&[apply], &[CONFIG, GUARDED]), &mut board());
    for _ in 0..4 {
        ends("reboots", site, host);
        ends("waits", site, host);
        boot(host);
        ends("done", site, host);
        host.take_away("/config");
    }
}

#[test]
fn control_postpones_a_refresh() {
    let at_night = REFRESHED.replace('}', ", control: {if: \"fileExists('/night')\"}}");
    let (site, host) = (&site(&[CONFIG, &at_night], &[]), &mut board());
    ends("done", site, host);
    host.place_file("/night", "");
    ends("reboots", site, host);
}

#[test]
fn removing_the_resource_ends_the_wait_with_a_warning() {
    let host = &mut board();
    ends("reboots", &site(&[GUARDED], &[]), host);
    assert!(ends("done", &site(&[LATER], &[]), host).contains("a reboot was due"));
    assert_eq!(ends("done", &site(&[LATER], &[]), host), "");
}

#[test]
fn nothing_reboots_without_a_boot_id() {
    assert!(ends("fails", &site(&[GUARDED], &[]), &mut machine()).contains("boot_id"));
}

#[test]
fn a_property_that_needs_the_result_of_a_reboot_is_refused() {
    for property in [
        "undo: x",
        "tries: 2",
        "creates: /x",
        "unchanged_if: 3",
        "health_checks: [command: x]",
    ] {
        let exec = GUARDED.replace('}', &format!(", {property}}}"));
        let error = site(&[&exec], &[]).run(Mode::default(), &mut board()).err();
        assert!(error.unwrap().to_string().contains("and `reboots` cannot"));
    }
}

#[test]
fn a_plain_reboot_and_doubtful_tries_get_a_plain_warning() {
    for (properties, warns) in [
        ("name: /sbin/shutdown -r now", true),
        ("name: systemctl --no-wall reboot", true),
        ("name: x, command: sh -c 'sleep 2 && reboot'", true),
        ("name: reboot, reboots: false", false),
        ("name: reboot, command: echo reboot", false),
        ("name: ssh modem reboot", false),
        ("name: shutdown -h now", false),
        ("name: x, tries: 2, health_checks: [command: y]", true),
        (
            "name: x, tries: 2, health_checks: [{command: y, tries: 1}]",
            false,
        ),
    ] {
        let (site, host) = (site(&[&format!("exec: {{{properties}}}")], &[]), &board());
        let (plan, _) = site
            .plan(&Session::memory(host), Mode::default(), host)
            .unwrap();
        let has_warning = plan.warnings.iter().any(|warning| warning.lint().is_some());
        assert_eq!(has_warning, warns, "{properties}");
    }
}

#[test]
fn a_timeout_repeats_a_command_and_a_signal_does_not() {
    let slow = Reply::exits(0).taking(Duration::from_secs(9));
    for (reply, count) in [(slow, 3), (Reply::exits(1).stopping(Stop::Terminate), 1)] {
        let host = &mut board().with_command("/bin/app", reply);
        ends(
            "fails",
            &site(&["exec: {name: /bin/app, tries: 3, timeout: 1s}"], &[]),
            host,
        );
        assert_eq!(host.calls().len(), count);
    }
}
