//! Which services are retired, and which follow a retirement.

use ccm_core::host::memory::{Memory, Reply};

use super::{Revision, apply, eventful, host, revision, says};

/// Lets systemd know a service that is enabled and runs, until it is told otherwise.
fn install(name: &'static str, host: &mut Memory) {
    let answer = move |question: &'static str, word: &'static str| {
        let pattern = format!("systemctl {question} * {name}");
        Reply::exits(0).doing(move |host| host.now_answers(&pattern, Reply::says(word)))
    };
    host.now_answers(
        &format!("systemctl is-active * {name}"),
        Reply::says("active"),
    );
    host.now_answers(
        &format!("systemctl is-enabled * {name}"),
        Reply::says("enabled"),
    );
    host.now_answers(
        &format!("systemctl stop * {name}"),
        answer("is-active", "inactive"),
    );
    host.now_answers(
        &format!("systemctl disable * {name}"),
        answer("is-enabled", "disabled"),
    );
}

/// systemd with the service `web`. `/bin/install` brings `db` and `ssh`.
fn systemd() -> Memory {
    let both =
        Reply::exits(0).doing(|host| ["db", "ssh"].into_iter().for_each(|it| install(it, host)));
    let mut host = host()
        .with_directory("/etc/systemd/system")
        .with_command("/bin/install", both);
    for name in ["web", "db", "ssh"] {
        for (verb, word) in [
            ("is-active", "inactive"),
            ("is-enabled", "not-found"),
            ("stop", ""),
            ("disable", ""),
            ("restart", ""),
        ] {
            host = host.with_command(&format!("systemctl {verb} * {name}"), Reply::says(word));
        }
    }
    host = host.with_command("systemctl *", Reply::exits(0));
    install("web", &mut host);
    host
}

fn restarts(host: &Memory) -> usize {
    let calls = host.calls();
    calls.iter().filter(|call| call.contains("restart")).count()
}

#[test]
fn only_a_service_that_came_with_the_site_is_stopped_and_never_ssh() {
    let mut host = systemd();
    apply(
        &[
            "exec: [/bin/install: {}]",
            "service: [web: {}, db: {}, ssh: {}]",
        ],
        &mut host,
    );
    let told = apply(&[], &mut host);
    assert_eq!(eventful(&told), ["service#db changed"]);
    assert!(says(&told, &["service#web", "has not created it"]));
    assert!(says(&told, &["service#ssh", "a login"]));
}

#[test]
fn a_service_stays_own_if_its_first_run_does_not_reach_it() {
    let mut host = systemd();
    let unmet = "service: [db: {require: ['exec#/bin/false']}]";
    revision(&["exec: [/bin/install: {}, /bin/false: {}]", unmet]).apply(&mut host);
    apply(&["service: [db: {}]"], &mut host);
    assert_eq!(eventful(&apply(&[], &mut host)), ["service#db changed"]);
}

#[test]
fn an_own_unit_makes_its_service_own_and_outlasts_a_failed_stop() {
    let mut host = systemd();
    let unit = "file: [/etc/systemd/system/web.service: {content: x}]";
    apply(
        &[unit, "service: [web: {subscribe: ['file#*']}]"],
        &mut host,
    );
    host.now_answers("systemctl stop * web", Reply::exits(1));
    let told = revision(&[]).apply(&mut host);
    assert_eq!(
        eventful(&told),
        [
            "service#web failed",
            "file#/etc/systemd/system/web.service unmet"
        ]
    );
    install("web", &mut host);
    let told = apply(&[], &mut host);
    assert_eq!(
        eventful(&told),
        [
            "service#web changed",
            "file#/etc/systemd/system/web.service changed"
        ]
    );
}

#[test]
fn a_service_follows_a_thing_to_which_it_has_subscribed_in_any_way() {
    for (thing, reference) in [
        ("file: [/srv/a: {content: x}]", "file#/srv/a"),
        ("file: [/srv/a: {content: x, alias: conf}]", "file#conf"),
        ("file: [/srv/a: {content: x}]", "apply#role.yaml"),
        ("line: [port: {path: /etc/a, line: x}]", "line#port"),
        ("line: [port: {path: /etc/a, line: x}]", "file#/etc/a"),
        // A login is retired after the service's turn.
        (
            "file: [/etc/doas.conf: {content: x}]",
            "file#/etc/doas.conf",
        ),
    ] {
        let mut host = systemd().with_file("/etc/a", "");
        let service = format!("service: [web: {{subscribe: ['{reference}']}}]");
        Revision {
            role: &[thing],
            ..revision(&["apply: [role.yaml: {}]", &service])
        }
        .apply(&mut host);
        for count in [1, 0] {
            host.forget();
            apply(&["service: [web: {}]"], &mut host);
            assert_eq!(restarts(&host), count, "{reference}");
        }
    }
}

#[test]
fn a_failed_refresh_is_due_in_the_next_run() {
    let mut host = systemd();
    apply(
        &[
            "file: [/srv/a: {content: x}]",
            "service: [web: {subscribe: ['file#/srv/a']}]",
        ],
        &mut host,
    );
    host.now_answers("systemctl restart * web", Reply::exits(1));
    revision(&["service: [web: {}]"]).apply(&mut host);
    host.now_answers("systemctl restart * web", Reply::exits(0));
    for count in [1, 0] {
        host.forget();
        apply(&["service: [web: {}]"], &mut host);
        assert_eq!(restarts(&host), count);
    }
}

#[test]
fn a_service_that_has_unsubscribed_does_not_follow() {
    let (mut host, file) = (systemd(), "file: [/srv/a: {content: x}]");
    apply(
        &[file, "service: [web: {subscribe: ['file#/srv/a']}]"],
        &mut host,
    );
    apply(&[file, "service: [web: {}]"], &mut host);
    host.forget();
    apply(&["service: [web: {}]"], &mut host);
    assert_eq!(restarts(&host), 0);
}
