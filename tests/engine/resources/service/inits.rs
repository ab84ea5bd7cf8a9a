//! `service` under the init systems other than systemd.

use super::*;

#[test]
fn openrc_does_not_boot_into_every_runlevel() {
    for (level, booted, is_enabled) in [
        ("boot", "default", true),
        ("nonetwork", "default", false),
        ("office", "default", false),
        ("office", "office", true),
    ] {
        let mut host = Memory::new()
            .with_file("/run/openrc/softlevel", booted)
            .with_file(&format!("/etc/runlevels/{level}/web"), "")
            .with_command("rc-service web status", Reply::exits(0))
            .with_command("rc-update show", Reply::says(&format!(" web | {level}\n")));
        let noop = StepOptions {
            noop: true,
            ..StepOptions::default()
        };
        let mut is_stable = |text| apply_on(noop, text, &mut host).unwrap().would.is_none();
        assert_eq!(is_stable("service: {name: web, enable: true}"), is_enabled);
        assert!(!is_stable("service: {name: web, enable: false}"));
    }
}

#[test]
fn openrc_only_reports_on_the_supervisor_so_its_child_is_looked_at() {
    for (code, process, wanted) in [(0, "/proc/8", "respawning"), (64, "/proc/7", "process 7")] {
        let mut host = Memory::new()
            .with_directory("/proc/1")
            .with_directory(process)
            .with_file("/run/openrc/options/web/child_pid", "7")
            .with_command("rc-service web *", Reply::exits(code))
            .with_command("rc-update show", Reply::exits(0));
        let error = apply("service: {name: web}", &mut host).unwrap_err();
        assert!(error.to_string().contains(wanted), "{error}");
    }
}

#[test]
fn a_crash_that_openrc_on_debian_misses_is_read_from_the_pid_file() {
    let start = Reply::exits(0).doing(|host| host.place_directory("/proc/7"));
    let mut host = Memory::new()
        .with_directory("/proc/1")
        .with_file(
            "/etc/init.d/web",
            "command_background=yes\npidfile=/run/w.pid\n",
        )
        .with_file("/run/w.pid", "7")
        .with_command("rc-service web status", Reply::exits(0))
        .with_command("rc-service web zap start", start)
        .with_command("rc-update show", Reply::exits(0));
    apply("service: {name: web}", &mut host).unwrap();
    assert_eq!(acts(&host), ["rc-service web zap start"]);
}

#[test]
fn openrc_is_read_by_its_exit_codes() {
    const STATUS: &str = "rc-service web status";
    const SHOW: &str = "rc-update show";
    let mut host = Memory::new()
        .with_command(STATUS, Reply::exits(3))
        .with_command("rc-service web start", turns(STATUS, || Reply::exits(0)))
        .with_command("rc-service web stop", turns(STATUS, || Reply::exits(3)))
        .with_command(
            "rc-service web zap start",
            turns(STATUS, || Reply::exits(0)),
        )
        .with_command(SHOW, Reply::says(" webdav | default\n"))
        .with_command(
            "rc-update add web default",
            turns(SHOW, || Reply::says(" web | default\n")),
        )
        // It ends so where there is a runlevel that never had the service.
        .with_command(
            "rc-update -a del web",
            turns(SHOW, || Reply::says("")).exiting(1),
        );
    let [on, off] = there_and_back(&mut host);
    assert_eq!(on.1, ["rc-service web start", "rc-update add web default"]);
    assert_eq!(off.1, ["rc-service web stop", "rc-update -a del web"]);
    host.now_answers(STATUS, Reply::exits(32));
    assert_eq!(
        apply("service: {name: web, ensure: stopped}", &mut host)
            .unwrap()
            .would,
        None
    );
    apply("service: {name: web}", &mut host).unwrap();
    assert_eq!(acts(&host), ["rc-service web zap start"]);
    // A script of SysV tells so of a process that has died.
    host.now_answers(
        STATUS,
        Reply::exits(1).with_stderr("web is not running ... failed!\n"),
    );
    assert_eq!(
        apply("service: {name: web, ensure: stopped}", &mut host)
            .unwrap()
            .would,
        None
    );
    host.now_answers(
        STATUS,
        Reply::exits(1).with_stderr(" * rc-service: service `web' does not exist\n"),
    );
    let error = apply("service: {name: web}", &mut host)
        .unwrap_err()
        .to_string();
    assert!(error.contains("service web not found"), "{error}");
}

#[test]
fn openrc_says_that_a_start_has_failed_when_the_service_waits_for_something() {
    let mut host = Memory::new()
        .with_command("rc-update show", Reply::exits(0))
        .with_command("rc-service web status", Reply::exits(3))
        .with_command(
            "rc-service web start",
            turns("rc-service web status", || Reply::exits(16)).exiting(1),
        );
    apply("service: {name: web}", &mut host).unwrap();
}

#[test]
fn procd_starts_by_script_and_at_boot_by_link() {
    const LIST: &str = r#"ubus call service list {"name":"web"}"#;
    const LINK: &str = "/etc/rc.d/S50web";
    let mut host = Memory::new()
        .with_file("/etc/init.d/web", "#!/bin/sh /etc/rc.common\n")
        .with_command("/sbin/procd", Reply::exits(0))
        .with_command(LIST, Reply::says("{\n\t\n}\n"))
        .with_command(
            "/etc/init.d/web start",
            turns(LIST, || {
                Reply::says("{\n\t\"web\": {\n\t\t\"instances\": {\n\t\t\t\"a\": {\n\t\t\t\t\"running\": true,\n")
            }),
        )
        .with_command("/etc/init.d/web stop", turns(LIST, || Reply::says("{\n\t\n}\n")))
        .with_command("/etc/init.d/web enable", Reply::exits(0).doing(|host| host.place_file(LINK, "")))
        .with_command("/etc/init.d/web disable", Reply::exits(0).doing(|host| host.remove(LINK).unwrap()));
    let [on, off] = there_and_back(&mut host);
    assert_eq!(on.1, ["/etc/init.d/web start", "/etc/init.d/web enable"]);
    assert_eq!(off.1, ["/etc/init.d/web stop", "/etc/init.d/web disable"]);
    let error = apply("service: {name: wed}", &mut host)
        .unwrap_err()
        .to_string();
    assert!(error.contains("/etc/init.d/wed does not exist"), "{error}");
}

#[test]
fn a_script_without_status_is_not_asked_for_it() {
    let machine = |text: &str| {
        Memory::new()
            .with_command("/etc/init.d/rcS", Reply::exits(0))
            .with_file("/etc/init.d/web", text)
            .with_command("/etc/init.d/web status", Reply::exits(0))
            .with_command("pidof web", Reply::exits(1))
            .with_command("/etc/init.d/web stop", Reply::exits(0))
    };
    let stop = "service: {name: web, ensure: stopped}";
    assert!(apply(stop, &mut machine("case $1 in start|stop|status)")).is_err());
    assert_eq!(
        apply(stop, &mut machine("case $1 in start|stop)"))
            .unwrap()
            .would,
        None
    );
}

#[test]
fn without_status_the_pid_file_of_the_script_decides_then_the_usual_one_then_the_process() {
    let script = "start-stop-daemon -S -p /var/run/crond.pid -x /usr/sbin/crond\n";
    let runs = |host: Memory| {
        let mut host = host
            .with_command("/etc/init.d/rcS", Reply::exits(0))
            .with_file("/etc/init.d/S90dcron", script);
        let taken = apply("service: {name: dcron}", &mut host);
        taken.is_ok_and(|ran| ran.would.is_none())
    };
    let living = || Memory::new().with_directory("/proc/7");
    assert!(runs(living().with_file("/var/run/crond.pid", "7\n")));
    assert!(!runs(living().with_file("/var/run/crond.pid", "8\n")));
    assert!(runs(living().with_file("/run/dcron.pid", "7\n")));
    let process = || Memory::new().with_command("pidof dcron crond", Reply::exits(0));
    assert!(runs(process()));
    assert!(!runs(process().with_file("/var/run/crond.pid", "8\n")));
}

#[test]
fn a_script_of_busybox_carries_its_start_at_boot_in_its_name() {
    let renamed = |from: &'static str, to: &'static str| {
        Reply::exits(0).doing(move |host| {
            host.remove(from).unwrap();
            host.place_file(to, "start|stop");
        })
    };
    let (on, off) = ("/etc/init.d/S50web", "/etc/init.d/K50web");
    let mut host = Memory::new()
        .with_command("/etc/init.d/rcS", Reply::exits(0))
        .with_file(off, "start|stop")
        .with_command("pidof web", Reply::exits(1))
        .with_command(
            "/etc/init.d/K50web start",
            turns("pidof web", || Reply::exits(0)),
        )
        .with_command(
            "/etc/init.d/S50web stop",
            turns("pidof web", || Reply::exits(1)),
        )
        .with_command("mv /etc/init.d/K50web /etc/init.d/S50web", renamed(off, on))
        .with_command("mv /etc/init.d/S50web /etc/init.d/K50web", renamed(on, off));
    there_and_back(&mut host);
}

#[test]
fn runit_starts_what_is_linked_and_not_held_down() {
    const STATUS: &str = "sv status web";
    const RUN: fn() -> Reply = || Reply::says("run: web: (pid 7) 3s\n");
    const DOWN: fn() -> Reply = || Reply::says("down: web: 1s, normally up\n");
    const UNLINKED: &str =
        "fail: web: unable to change to service directory: file does not exist\n";
    const LINK: &str = "ln -s /etc/sv/web /var/service/web";
    let unlinked = || {
        Memory::new()
            .with_directory("/etc/sv/web")
            .with_directory("/var/service")
            .with_command(STATUS, Reply::says(UNLINKED))
            .with_command("sv start web", turns(STATUS, RUN))
            .with_command("sv stop web", turns(STATUS, DOWN))
            .with_command(
                LINK,
                Reply::exits(0).doing(|host| {
                    // What is not held down is started as soon as it is linked.
                    let is_held = host.text("/etc/sv/web/down").is_some();
                    host.place_directory("/var/service/web");
                    host.now_answers(STATUS, if is_held { DOWN() } else { RUN() });
                }),
            )
    };
    let mut host = unlinked();
    apply(
        "service: {name: web, ensure: stopped, enable: true}",
        &mut host,
    )
    .unwrap();
    assert_eq!(acts(&host), [LINK]);
    let mut host = unlinked();
    let error = apply("service: {name: web}", &mut host)
        .unwrap_err()
        .to_string();
    assert!(error.contains("not linked"), "{error}");
    let mut nothing = Memory::new().with_command("sv status *", Reply::says(UNLINKED));
    let error = apply(
        "service: {name: nosuch, ensure: stopped, enable: true}",
        &mut nothing,
    )
    .unwrap_err()
    .to_string();
    assert!(error.contains("service nosuch not found"), "{error}");
    let stopped = apply("service: {name: nosuch, ensure: stopped}", &mut nothing);
    assert_eq!(stopped.unwrap().would, None);
    let [on, off] = there_and_back(&mut host);
    assert_eq!(on.0, "Would have started, would have enabled");
    assert_eq!(on.1, [LINK, "sv start web"]);
    assert_eq!(off.0, "Would have stopped, would have disabled");
    assert_eq!(off.1, ["sv stop web"]);
    assert!(host.text("/var/service/web/down").is_some());
    assert_eq!(there_and_back(&mut host)[0].1, ["sv start web"]);
    // It is started again within a second, unless it is told to stop.
    host.now_answers(STATUS, Reply::says("down: web: 0s, normally up, want up\n"));
    apply("service: {name: web, ensure: stopped}", &mut host).unwrap();
    assert_eq!(acts(&host), ["sv stop web"]);
}

#[test]
fn of_several_init_systems_the_one_that_runs_acts() {
    let text = "service: {name: web, ensure: stopped}";
    let name = |host: &Memory| {
        read(text, host)
            .unwrap()
            .provider(&Default::default(), host)
            .unwrap()
    };
    let both = || systemd().with_command("/etc/init.d/rcS", Reply::exits(0));
    assert_eq!(name(&both()), "systemd");
    assert_eq!(name(&both().with_special("/run/initctl")), "sysv");
    assert_eq!(
        name(
            &both()
                .with_special("/run/initctl")
                .with_directory("/run/systemd/system")
        ),
        "systemd"
    );
}

#[test]
fn a_failure_on_openwrt_has_the_new_lines_of_its_daemon() {
    let log = "Thu Jan  1 00:00:01 1970 [1.000] daemon.err httpd[7]: old\n\
               Tue Oct  2 07:06:40 2096 [4000000000.000] daemon.err httpd[8]: line 3: bad port\n\
               Tue Oct  2 07:06:40 2096 [4000000000.001] daemon.info dnsmasq[9]: other\n";
    let script = "#!/bin/sh /etc/rc.common\nPROG=/usr/sbin/httpd\n";
    let mut host = Memory::new()
        .with_file("/etc/init.d/web", script)
        .with_command("/sbin/procd", Reply::exits(0))
        .with_command("ubus call *", Reply::says("{\n\t\n}\n"))
        .with_command("/etc/init.d/web start", Reply::exits(1))
        .with_command("logread -t", Reply::says(log));
    let error = apply("service: {name: web}", &mut host)
        .unwrap_err()
        .to_string();
    assert!(error.ends_with("; log: line 3: bad port"), "{error}");
}
