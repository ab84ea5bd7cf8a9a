//! Packages and services whose state is read once for all, and changed in one step.

use ccm_core::engine::Mode;
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, Told};

const STATUS: &str = "/var/lib/dpkg/status";

/// The database of dpkg with these packages.
fn status(names: &[&str]) -> String {
    let entry = |name: &&str| {
        format!(
            "Package: {name}\nStatus: install ok installed\nArchitecture: all\nVersion: 1.0-1\n\n"
        )
    };
    names.iter().map(entry).collect()
}

/// Debian with these packages. Nothing but reading the database says what is installed.
fn debian(names: &[&str]) -> Memory {
    Memory::new()
        .with_file(STATUS, status(names))
        .with_file("/var/lib/apt/lists/x_Packages", "")
        .with_command("/usr/bin/apt-cache", Reply::exits(1))
        .with_command("/usr/bin/dpkg-query", Reply::exits(2))
}

/// A command after which these packages are installed.
fn installs(names: &'static [&'static str]) -> Reply {
    Reply::exits(0).doing(move |host| host.place_file(STATUS, status(names)))
}

/// A manifest with a package for each name, written as `name: properties`.
fn packages(entries: &[&str]) -> Case {
    let entries: String = entries
        .iter()
        .map(|entry| format!("    - package: {{{entry}}}\n"))
        .collect();
    Case::new(&[("m.yaml", &format!("ccm:\n  resources:\n{entries}"))])
}

const THREE: [&str; 3] = [
    "name: a, ensure: present",
    "name: b, ensure: present",
    "name: c, ensure: '1.0-1'",
];

fn run(case: &Case, host: &mut Memory) -> Told {
    case.run(Mode::default(), host).unwrap().1
}

/// The last words of the commands that were run.
fn installed(host: &Memory) -> Vec<String> {
    let names = |line: &String| {
        let (_, names) = line.split_once("Pattern-Only=true ").unwrap_or(("", line));
        names.to_owned()
    };
    host.calls().iter().map(names).collect()
}

#[test]
fn installed_packages_start_no_process() {
    let mut host = debian(&["a", "b", "c"]).with_command("/usr/bin/apt-get *", Reply::exits(1));
    let told = run(&packages(&THREE), &mut host);
    assert_eq!(
        told.lines,
        ["package#a stable", "package#b stable", "package#c stable"]
    );
    assert_eq!(host.calls(), [""; 0]);
}

#[test]
fn missing_packages_are_installed_in_one_transaction() {
    let mut host =
        debian(&["x"]).with_command("apt-get install * a b c=1.0-1", installs(&["a", "b", "c"]));
    let told = run(&packages(&THREE), &mut host);
    assert_eq!(
        told.lines,
        [
            "package#a changed",
            "package#b changed",
            "package#c changed"
        ]
    );
    assert_eq!(installed(&host), ["--allow-downgrades a b c=1.0-1"]);
    host.forget();
    let told = run(&packages(&THREE), &mut host);
    assert!(told.lines.iter().all(|line| line.ends_with("stable")));
    assert_eq!(host.calls(), [""; 0]);
}

#[test]
fn the_packages_of_each_share_a_transaction() {
    let mut host = debian(&[]).with_command("apt-get install * a b c", installs(&["a", "b", "c"]));
    let each = "each: [a, b, c], name: '{{ Item }}', ensure: present, require: ['file#/etc/*']";
    let told = run(&packages(&[each]), &mut host);
    assert_eq!(told.lines.len(), 3);
    assert_eq!(installed(&host), ["a b c"]);
}

#[test]
fn after_a_failed_transaction_the_error_belongs_to_the_right_package() {
    let refused = || Reply::exits(100).with_stderr("E: Unable to locate package b\n");
    let mut host = debian(&[])
        .with_command("apt-get update", Reply::exits(0))
        .with_command("apt-get install * a b", refused())
        .with_command("apt-get install * a", installs(&["a"]))
        .with_command("apt-get install * b", refused());
    let told = run(&packages(&THREE[..2]), &mut host);
    assert_eq!(told.lines, ["package#a changed", "package#b failed"]);
    let tried = ["a b", "apt-get update", "a b", "a", "b"];
    assert_eq!(installed(&host), tried);
}

#[test]
fn a_package_that_may_not_have_its_turn_is_not_installed_ahead() {
    let case = packages(&[
        THREE[0],
        "name: b, ensure: present, control: {if: 'false'}",
        "name: d, ensure: present",
    ]);
    let mut host = debian(&[])
        .with_command("apt-get install * a", installs(&["a"]))
        .with_command("apt-get install * d", installs(&["a", "d"]));
    let told = run(&case, &mut host);
    assert_eq!(
        told.lines,
        [
            "package#a changed",
            "package#b skipped",
            "package#d changed"
        ]
    );
    assert_eq!(installed(&host), ["a", "d"]);
}

#[test]
fn a_dry_run_installs_nothing() {
    let mut host = debian(&[]).with_command("/usr/bin/apt-get *", Reply::exits(1));
    let noop = Mode {
        noop: true,
        ..Mode::default()
    };
    let (_, told) = packages(&THREE).run(noop, &mut host).unwrap();
    assert!(told.lines.iter().all(|line| line.ends_with("changed")));
    assert_eq!(host.calls(), [""; 0]);
}

#[test]
fn missing_lists_are_fetched_once_before_an_installation() {
    let mut host = Memory::new()
        .with_file(STATUS, status(&[]))
        .with_directory("/var/lib/apt/lists")
        .with_command("apt-cache *", Reply::exits(1))
        .with_command("dpkg-query *", Reply::exits(2))
        .with_command("apt-get update", Reply::exits(0))
        .with_command("apt-get install * a b", installs(&["a", "b"]));
    run(&packages(&THREE[..2]), &mut host);
    let calls = host.calls();
    assert_eq!(calls.len(), 2, "{calls:?}");
    assert!(calls[0].starts_with("apt-get update"), "{calls:?}");
}

#[test]
fn old_lists_are_fetched_if_their_age_matters() {
    let entry = "name: a, ensure: present, refresh: 24h";
    let host = || {
        debian(&[])
            .with_command("apt-get update", Reply::exits(0))
            .with_command("apt-get install * a", installs(&["a"]))
    };
    let mut fresh = host();
    run(&packages(&[entry]), &mut fresh);
    assert_eq!(fresh.calls().len(), 1);
    let mut old = host();
    ccm_core::host::Clock::sleep(&old, core::time::Duration::from_secs(90_000));
    run(&packages(&[entry]), &mut old);
    assert_eq!(old.calls().len(), 2);
}

#[test]
fn rpm_is_asked_once_for_all_packages() {
    let mut host = Memory::new()
        .with_command("dnf *", Reply::exits(1))
        .with_command(
            "rpm -q a b *",
            Reply::says("a\t0\t1.0\t1\tnoarch\nb\t0\t2.0\t1\tnoarch\n"),
        );
    let told = run(&packages(&THREE[..2]), &mut host);
    assert_eq!(told.lines, ["package#a stable", "package#b stable"]);
    assert_eq!(host.calls().len(), 1);
}

/// `a` runs and starts at boot, `b` does neither.
const TWO_SERVICES: &str = "
ccm:
  resources:
    - service:
        - a: {enable: true}
        - b: {ensure: stopped, enable: false}
";

/// Applies [`TWO_SERVICES`], which must be stable, and returns the commands that were run.
fn calls_for_services(mut host: Memory) -> Vec<String> {
    let told = run(&Case::new(&[("m.yaml", TWO_SERVICES)]), &mut host);
    assert_eq!(told.lines, ["service#a stable", "service#b stable"]);
    host.calls()
}

#[test]
fn systemd_is_asked_once_for_all_services() {
    let report = |active: &str, enabled: &str| {
        format!(
            "LoadState=loaded\nActiveState={active}\nUnitFileState={enabled}\nNeedDaemonReload=no\n"
        )
    };
    let all = [report("active", "enabled"), report("inactive", "disabled")].join("\n");
    let host = Memory::new().with_command("systemctl show * a b", Reply::says(&all));
    assert_eq!(calls_for_services(host).len(), 1);
}

/// OpenRC, for which the script of `a` and the table of states are given.
fn openrc(script: &str, table: &str) -> Memory {
    Memory::new()
        .with_file("/run/openrc/softlevel", "default")
        .with_file("/etc/init.d/a", script)
        .with_file("/etc/init.d/b", "#!/sbin/openrc-run\n")
        .with_command("rc-status * --servicelist", Reply::says(table))
        .with_command("rc-service a status", Reply::exits(0))
        .with_command("rc-service b status", Reply::exits(3))
        .with_command("rc-update show", Reply::says("  a |  default\n"))
}

#[test]
fn openrc_is_asked_once_for_all_services() {
    let table = " b    [  stopped  ]\n a    [  started 00:10:00 (0)  ]\n";
    let usual = openrc("#!/sbin/openrc-run\ncommand=/bin/a\n", table);
    let calls = calls_for_services(usual);
    assert_eq!(
        calls,
        ["rc-status --nocolor --servicelist", "rc-update show"]
    );
}

#[test]
fn a_service_that_openrc_does_not_watch_itself_is_asked_for_alone() {
    let table = " b    [  stopped  ]\n a    [  stopped  ]\n";
    for script in [
        "#!/bin/sh\n",
        "#!/sbin/openrc-run\nstatus() { test -e /run/a; }\n",
    ] {
        let calls = calls_for_services(openrc(script, table));
        assert_eq!(calls.len(), 3, "{calls:?}");
    }
}

#[test]
fn procd_is_asked_once_for_all_services() {
    // Recorded from a real procd: `a` runs, and `b` has ended with an error.
    let recorded = include_str!("procd-services.json");
    let without_b = r#"{"a": {"instances": {"one": {"running": true, "pid": 7}}}, "ab": {}}"#;
    for all in [recorded, without_b] {
        let host = Memory::new()
            .with_command("/sbin/procd", Reply::exits(0))
            .with_file("/etc/init.d/a", "")
            .with_file("/etc/init.d/b", "")
            .with_file("/etc/rc.d/S50a", "")
            .with_command("ubus call service list", Reply::says(all));
        assert_eq!(calls_for_services(host), ["ubus call service list"]);
    }
}

#[test]
fn runit_is_asked_once_for_all_services() {
    // `sv` ends with the number of services that do not exist.
    let all =
        "run: a: (pid 7) 3s\nfail: b: unable to change to service directory: file does not exist\n";
    let host = Memory::new()
        .with_directory("/etc/sv/b")
        .with_directory("/etc/service/a")
        .with_command("sv status a b", Reply::says(all).exiting(1));
    assert_eq!(calls_for_services(host), ["sv status a b"]);
}

/// Debian with `sysv` and two services, as their packages install them.
fn sysv() -> Memory {
    let script = |name: &str| {
        format!(
            "PIDFILE=/run/{name}.pid\nDAEMON=/usr/sbin/{name}\n\
             status_of_proc -p $PIDFILE $DAEMON {name} && exit 0 || exit $?\n"
        )
    };
    Memory::new()
        .with_command("/etc/init.d/rcS", Reply::exits(0))
        .with_file("/etc/init.d/a", script("a"))
        .with_file("/etc/init.d/b", script("b"))
        .with_file("/etc/rc2.d/S01a", "")
        .with_file("/proc/self", "")
        .with_file("/proc/1/comm", "init\n")
        .with_file("/run/a.pid", "7\n")
        .with_command("/etc/init.d/a status", Reply::exits(0))
        .with_command("/etc/init.d/b status", Reply::exits(3))
}

#[test]
fn pid_files_tell_which_services_of_debian_run() {
    let host = sysv().with_file("/proc/7/comm", "a\n");
    assert_eq!(calls_for_services(host), [""; 0]);
}

#[test]
fn a_pid_file_that_proves_nothing_is_not_believed() {
    let other = sysv().with_file("/proc/7/comm", "other\n");
    assert_eq!(calls_for_services(other), ["/etc/init.d/a status"]);
    let without_file = sysv()
        .with_file("/proc/7/comm", "a\n")
        .with_file("/proc/8/comm", "b\n");
    assert_eq!(calls_for_services(without_file), ["/etc/init.d/b status"]);
}

/// The same machine a day later.
fn aged(host: Memory) -> Memory {
    ccm_core::host::Clock::sleep(&host, core::time::Duration::from_secs(90_000));
    host
}

#[test]
fn old_lists_are_fetched_before_a_transaction() {
    let mut host = aged(debian(&[]))
        .with_command("apt-get update", Reply::exits(0))
        .with_command("apt-get install * a b", installs(&["a", "b"]));
    run(
        &packages(&[THREE[0], "name: b, ensure: present, refresh: 24h"]),
        &mut host,
    );
    assert_eq!(installed(&host), ["apt-get update", "a b"]);
}

#[test]
fn the_latest_version_is_chosen_after_the_refresh() {
    let update = Reply::exits(0)
        .doing(|host| host.now_answers("apt-cache policy a", Reply::says("  Candidate: 3\n")));
    let mut host = aged(debian(&["a"]))
        .with_command("apt-cache policy a", Reply::says("  Candidate: 2\n"))
        .with_command("apt-get update", update)
        .with_command("apt-get install *", Reply::exits(0));
    run(
        &packages(&["name: a, ensure: latest, refresh: 24h"]),
        &mut host,
    );
    assert!(installed(&host).contains(&"a=3".to_owned()));
}

#[test]
fn a_failed_refresh_is_repeated_and_triggers_nothing() {
    let update = Reply::exits(0)
        .with_stderr("W: Failed to fetch x\n")
        .doing(|host| host.place_file("/var/lib/apt/lists/partial", ""));
    let mut host = aged(debian(&["a"]))
        .with_command("apt-cache policy a", Reply::says("  Candidate: 1.0-1\n"))
        .with_command("apt-get update", update);
    let manifest = "ccm: {resources: [package: {name: a, ensure: latest, refresh: 24h}, \
                    exec: {name: x, refreshonly: true, subscribe: ['package#a']}]}";
    for _ in 0..2 {
        host.forget();
        let told = run(&Case::new(&[("m.yaml", manifest)]), &mut host);
        assert!(told.lines.contains(&"exec#x stable".to_owned()));
        assert!(host.calls().contains(&"apt-get update".to_owned()));
    }
}

#[test]
fn an_interrupted_dpkg_is_completed() {
    let refusal = Reply::exits(100).with_stderr("E: you must manually run 'dpkg --configure -a'");
    let repair =
        Reply::exits(0).doing(|host| host.now_answers("apt-get install *", installs(&["a"])));
    let mut host = debian(&[])
        .with_command("apt-get install *", refusal)
        .with_command("dpkg * --configure -a", repair);
    assert_eq!(
        run(&packages(&THREE[..1]), &mut host).lines,
        ["package#a changed"]
    );
}

#[test]
fn a_removal_waits_for_the_installation_before_it() {
    let mut host = debian(&["old", "older"]).with_command("apt-get *", Reply::exits(100));
    let manifest = "ccm: {fail_on_error: true, resources: [package: [new: {ensure: present}, \
                    old: {ensure: absent}, older: {ensure: absent}]]}";
    run(&Case::new(&[("m.yaml", manifest)]), &mut host);
    assert_eq!(installed(&host), ["new", "new"]);
}

#[test]
fn the_old_name_of_a_renamed_package_is_absent() {
    let renamed = status(&["b"]).replace("Version", "Provides: a (= 1)\nReplaces: a\nVersion");
    let mut host = debian(&[])
        .with_file(STATUS, renamed)
        .with_command("apt-get *", Reply::exits(1));
    let told = run(&packages(&["name: a, ensure: absent"]), &mut host);
    assert_eq!(told.lines, ["package#a stable"]);
    assert_eq!(host.calls(), [""; 0]);
}
