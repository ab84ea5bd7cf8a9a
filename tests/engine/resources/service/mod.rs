//! `service` on a machine in memory, mostly under systemd.

mod inits;

use core::time::Duration;

use ccm_core::host::Files;

use super::*;

const REFRESH: StepOptions = StepOptions {
    refresh: true,
    noop: false,
    noop_guards: false,
    diff: false,
    has_later: false,
    is_in_dry_child: false,
};

/// A command that succeeds, and after which another one answers so.
fn turns(asked: &'static str, answer: fn() -> Reply) -> Reply {
    Reply::exits(0).doing(move |host| host.now_answers(asked, answer()))
}

const ACTIVE: &str = "systemctl is-active --system web";
const ENABLED: &str = "systemctl is-enabled --system web";
const STALE: &str = "systemctl show --system --property=NeedDaemonReload,LoadState web";

/// systemd with `web`, which is stopped and disabled.
fn systemd() -> Memory {
    Memory::new()
        .with_command(ACTIVE, Reply::says("inactive\n"))
        .with_command(ENABLED, Reply::says("disabled\n"))
        .with_command(STALE, Reply::says("NeedDaemonReload=no\n"))
        .with_command(
            "systemctl daemon-reload",
            turns(STALE, || Reply::says("NeedDaemonReload=no\n")),
        )
        .with_command(
            "systemctl start --system web",
            turns(ACTIVE, || Reply::says("active\n")),
        )
        .with_command("systemctl restart --system web", Reply::exits(0))
        .with_command(
            "systemctl stop --system web",
            turns(ACTIVE, || Reply::says("inactive\n")),
        )
        .with_command(
            "systemctl enable --system web",
            turns(ENABLED, || Reply::says("enabled\n")),
        )
        .with_command(
            "systemctl disable --system web",
            turns(ENABLED, || Reply::says("disabled\n")),
        )
}

/// A service of systemd that gives these answers for ever.
fn answering(active: &str, enabled: &str) -> Memory {
    Memory::new()
        .with_command("systemctl is-active *", Reply::says(active))
        .with_command("systemctl is-enabled *", Reply::says(enabled))
        .with_command("*", Reply::exits(0))
}

/// The calls that did something, without those that only looked or prepared a start.
fn acts(host: &Memory) -> Vec<String> {
    let looks = [
        "is-active",
        "is-enabled",
        " show",
        "status",
        "ubus",
        "pidof",
        "daemon-reload",
        "reset-failed",
    ];
    host.calls()
        .into_iter()
        .filter(|call| !looks.iter().any(|look| call.contains(look)))
        .collect()
}

/// Both settings on and off again, each once: the words of the dry run, and the calls that did it.
fn there_and_back(host: &mut Memory) -> [(String, Vec<String>); 2] {
    [
        "service: {name: web, enable: true}",
        "service: {name: web, ensure: stopped, enable: false}",
    ]
    .map(|text| {
        host.forget();
        let would = apply_on(
            StepOptions {
                noop: true,
                ..StepOptions::default()
            },
            text,
            host,
        )
        .unwrap()
        .would
        .unwrap();
        assert!(
            host.journal().is_empty() && acts(host).is_empty(),
            "{:?}",
            host.calls()
        );
        apply(text, host).unwrap();
        let calls = acts(host);
        host.forget();
        assert_eq!(apply(text, host).unwrap().would, None);
        assert!(
            host.journal().is_empty() && acts(host).is_empty(),
            "{:?}",
            host.calls()
        );
        (would, calls)
    })
}

#[test]
fn a_service_is_started_and_enabled_stopped_and_disabled_and_each_only_once() {
    let [on, off] = there_and_back(&mut systemd());
    assert_eq!(on.0, "Would have started, would have enabled");
    assert_eq!(
        on.1,
        [
            "systemctl start --system web",
            "systemctl enable --system web"
        ]
    );
    assert_eq!(off.0, "Would have stopped, would have disabled");
    assert_eq!(
        off.1,
        [
            "systemctl stop --system web",
            "systemctl disable --system web"
        ]
    );
}

#[test]
fn what_is_not_asked_for_is_left_alone() {
    let mut host = systemd();
    apply("service: {name: web}", &mut host).unwrap();
    assert_eq!(acts(&host), ["systemctl start --system web"]);
}

#[test]
fn only_enable_false_leaves_the_running_state_alone() {
    for active in ["active\n", "inactive\n"] {
        let mut host = answering(active, "disabled\n");
        let text = "service: {name: web, enable: false}";
        assert_eq!(apply(text, &mut host).unwrap().would, None, "{active}");
    }
    let mut host = systemd();
    apply("service: {name: web, enable: true}", &mut host).unwrap();
    assert_eq!(acts(&host).len(), 2, "started and enabled");
}

#[test]
fn a_unit_whose_install_section_has_changed_is_enabled_again() {
    const LINK: &str = "/etc/systemd/system/multi-user.target.wants/web.service";
    let machine = |target: &str| {
        let unit = format!("[Unit]\nWantedBy=x\n[Install]\nWantedBy={target}\n");
        answering("active\n", "enabled\n")
            .with_file("/usr/lib/systemd/system/web.service", unit)
            .with_file(LINK, "")
    };
    let text = "service: {name: web, enable: true}";
    let would = |target: &str| apply(text, &mut machine(target)).unwrap().would;
    assert_eq!(would("multi-user.target"), None);
    for changed in ["graphical.target", "multi-user.target graphical.target"] {
        assert_eq!(would(changed).as_deref(), Some("Would have re-enabled"));
    }
    let mut host = machine("graphical.target");
    apply(text, &mut host).unwrap();
    assert_eq!(acts(&host), ["systemctl enable --system web"]);
}

#[test]
fn a_trigger_restarts_what_runs_once_and_nothing_else() {
    let mut host = systemd();
    let mut refresh = |text: &str| {
        host.forget();
        let would = apply_on(REFRESH, text, &mut host).unwrap().would;
        (would, acts(&host))
    };
    let (would, calls) = refresh("service: {name: web}");
    assert_eq!(
        (would.as_deref(), calls.len()),
        (Some("Would have started"), 1)
    );
    let (would, calls) = refresh("service: {name: web}");
    assert_eq!(would.as_deref(), Some("Would have restarted via subscribe"));
    assert_eq!(calls, ["systemctl restart --system web"]);
    refresh("service: {name: web, ensure: stopped}");
    assert_eq!(
        refresh("service: {name: web, ensure: stopped}"),
        (None, Vec::new())
    );
}

#[test]
fn a_refusal_to_read_unit_files_only_matters_if_they_have_changed() {
    for (answer, is_ok) in [
        ("NeedDaemonReload=no\n", true),
        ("NeedDaemonReload=yes\n", false),
        ("LoadState=not-found\nNeedDaemonReload=no\n", false),
    ] {
        let mut host = systemd();
        host.now_answers("systemctl daemon-reload", Reply::exits(1));
        host.now_answers(STALE, Reply::says(answer));
        assert_eq!(apply("service: {name: web}", &mut host).is_ok(), is_ok);
    }
}

#[test]
fn what_cannot_be_is_refused_before_anything_is_run() {
    for (active, enabled, text, wanted) in [
        (
            "inactive",
            "not-found",
            "service: {name: web}",
            "service web not found",
        ),
        (
            "inactive",
            "Failed to get unit file state for web.service: No such file or directory",
            "service: {name: web}",
            "service web not found",
        ),
        (
            "active",
            "static",
            "service: {name: web, enable: false}",
            "static and cannot be disabled",
        ),
        ("", "enabled", "service: {name: web}", "it printed nothing"),
        ("active", "", "service: {name: web}", "is-enabled"),
    ] {
        let mut host = answering(active, enabled);
        let error = apply(text, &mut host).unwrap_err().to_string();
        assert!(error.contains(wanted), "{error}");
        assert!(acts(&host).is_empty(), "{:?}", host.calls());
    }
}

#[test]
fn words_for_what_starts_at_boot_are_told_apart() {
    for (word, on, off) in [
        ("enabled", true, false),
        ("enabled-runtime", true, true),
        ("alias", true, false),
        ("static", true, false),
        ("indirect", true, true),
        ("linked", false, true),
        ("masked", false, true),
        ("disabled", false, true),
    ] {
        for (enable, stable) in [(true, on), (false, off)] {
            let ran = apply(
                &format!("service: {{name: web, enable: {enable}}}"),
                &mut answering("active", word),
            );
            assert_eq!(
                ran.is_ok_and(|ran| ran.would.is_none()),
                stable,
                "{word} {enable}"
            );
        }
    }
}

#[test]
fn a_command_that_fails_or_changes_nothing_fails_the_resource_with_what_was_said() {
    let refusing = Memory::new().with_command(
        "systemctl start *",
        Reply::exits(1).with_stderr("Job for web failed\n"),
    );
    let crashing = Memory::new();
    let status = "systemctl status --system --no-pager --full --lines=0 --output=cat web";
    for (host, wanted) in [
        (refusing, "Job for web failed"),
        (crashing, "service is stopped (failed), expected running"),
    ] {
        let mut host = host
            .with_command("systemctl is-active *", Reply::says("failed"))
            .with_command("systemctl is-enabled *", Reply::says("enabled"))
            .with_command(status, Reply::says("the port is taken\n").exiting(3))
            .with_command("*", Reply::exits(0));
        let error = apply("service: {name: web}", &mut host)
            .unwrap_err()
            .to_string();
        assert!(
            error.contains(wanted) && error.ends_with("the port is taken"),
            "{error}"
        );
    }
}

#[test]
fn a_service_on_its_way_is_waited_for_but_not_for_ever() {
    let mut host = answering("activating", "enabled");
    let before = host.monotonic();
    let error = apply("service: {name: web}", &mut host)
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("stopped (activating), expected running"),
        "{error}"
    );
    assert_eq!(acts(&host), ["systemctl start --system web"]);
    let waited = host.monotonic() - before;
    assert!(
        waited > Duration::from_secs(15) && waited < Duration::from_secs(18),
        "{waited:?}"
    );
    // What is still starting does so with its old settings.
    let would = apply_on(
        StepOptions {
            noop: true,
            ..REFRESH
        },
        "service: {name: web}",
        &mut host,
    )
    .unwrap()
    .would;
    assert_eq!(would.as_deref(), Some("Would have restarted via subscribe"));
}

#[test]
fn where_no_init_system_runs_only_the_start_at_boot_is_brought_about() {
    let mut host = Memory::new()
        .with_command(
            "systemctl is-active *",
            Reply::exits(0).with_stderr("Running in chroot, ignoring command 'is-active'"),
        )
        .with_command(ENABLED, Reply::says("disabled"))
        .with_command(
            "systemctl enable *",
            turns(ENABLED, || Reply::says("enabled")),
        );
    assert_eq!(
        apply("service: {name: web, enable: true}", &mut host)
            .unwrap()
            .would
            .unwrap(),
        "Would have enabled"
    );
    assert_eq!(
        apply("service: {name: web, enable: true}", &mut host)
            .unwrap()
            .would,
        None
    );
}

#[test]
fn a_machine_without_an_init_system_fails_the_resource() {
    let error = apply("service: {name: web}", &mut Memory::new())
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("systemctl") && error.contains("rc-service"),
        "{error}"
    );
    let error = apply("service: {name: web, provider: upstart}", &mut systemd())
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("upstart") && error.contains("openrc"),
        "{error}"
    );
}

#[test]
fn a_broken_rule_is_refused_with_its_place() {
    for (text, wanted) in [
        (
            "service: {name: web, ensure: up}",
            "running, stopped or unmanaged",
        ),
        ("service: {name: web, ensure: ''}", "ensure must be"),
        ("service: {name: web, enable: 'true'}", "enable"),
        ("service: {name: web, subscribe: [x]}", "subscribe"),
        ("service: {name: 'a b'}", "service name"),
        ("service: {name: --help}", "service name"),
        ("service: {name: ../x}", "service name"),
        ("service: {name: web, enabled: true}", "write enable"),
    ] {
        let error = refusal(text);
        assert!(
            error.contains(wanted) && error.contains("m.yaml:1:"),
            "{error}"
        );
    }
    assert!(read(r"service: {name: 'getty@tty1.service'}", &Memory::new()).is_ok());
    assert!(read(r"service: {name: 'a\x2db.service'}", &Memory::new()).is_ok());
}

#[test]
fn state_and_properties_have_the_shape_of_the_reference() {
    let mut host = systemd();
    let text = "service: {subscribe: ['file#/x'], enable: false, name: web, ensure: running}";
    apply(text, &mut host).unwrap();
    let resource = read(text, &host).unwrap();
    assert_eq!(
        json_of(&resource),
        r##"{"name":"web","ensure":"running","enable":false,"subscribe":["file#/x"]}"##
    );
    let noop = StepOptions {
        noop: true,
        ..StepOptions::default()
    };
    let taken = taken(&resource, noop, &mut host).unwrap();
    assert_eq!(&*taken.reached, "running");
    let metadata = json_of(&taken.details.unwrap());
    assert_eq!(
        metadata,
        r#"{"name":"web","provider":"systemd","enabled":false,"running":true}"#
    );
}
