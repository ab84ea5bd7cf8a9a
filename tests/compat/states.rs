//! Today's ccm goes on from the states in which a release has left a machine: journals, trials and
//! their hooks, the agent, a router and a fleet. `states.sh` shows how each came about.

use super::{RELEASES, on, tried};

/// The init systems that have a hook for the boot.
const INITS: [&str; 6] = ["systemd", "openrc", "procd", "sysv", "busybox", "runit"];

/// Runs a script on a recorded state of each release. The first release has none.
#[track_caller]
fn in_state(name: &str, script: &str) {
    in_state_of(&RELEASES[1..], name, script);
}

/// As [`in_state`], for some releases.
#[track_caller]
pub(super) fn in_state_of(releases: &[&str], name: &str, script: &str) {
    let start = r#"
        is() { ccm history | grep -E "^$1 +[^ ]+ +$2 "; }
        holds() { test "$(cat "$1")" = "$2"; }
        has_no_hook() { test -z "$(find /etc /var -name '*ccm-undo*'; grep -r 'undo --boot' /etc)"; }
    "#;
    for release in tried(releases) {
        let machine = format!("states/{name}");
        on(release, &machine, &format!("{start}\n{script}"));
    }
}

/// Runs a script on a machine that has lost its power during a trial.
#[track_caller]
fn on_trial(init: &str, script: &str) {
    let start = format!("init_system {init}; is 1 trial; holds conf new; ends 1 has_no_hook");
    in_state(&format!("trial-{init}"), &format!("{start}\n{script}"));
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn kept_runs_are_listed_and_undone_one_by_one() {
    in_state(
        "journals",
        r#"
        is 1 kept; is 2 undone; is 3 kept
        says '`ccm undo` was called' ccm history 2
        says /srv/new/link ccm history 1
        hostname renamed
        ccm undo
        test ! -e third; holds conf new
        ccm undo
        holds conf old; holds loaded old; holds gone gone
        test ! -e new -a ! -e made -a ! -e /etc/hostname
        test $(hostname) = gw
        ends 1 grep -E 'ann|staff' /etc/{passwd,group}
        is 1 undone; is 3 undone
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_old_journal_notices_a_later_edit() {
    in_state(
        "journals",
        r#"
        echo edited >third
        says 'have changed since run 3' ccm undo
        holds third edited
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_settings_of_journals_hold() {
    in_state(
        "journals",
        r#"
        ccm ensure file /srv/fourth --content 4
        is 4 kept; is 2 undone
        ends 1 is 1 kept
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_run_that_was_killed_can_be_undone() {
    in_state(
        "running",
        r#"
        is 1 kept; says 'cut it short' ccm history; holds conf new
        ccm undo
        is 1 undone; holds conf old
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_next_run_keeps_a_killed_run_that_was_only_undoable() {
    in_state(
        "running",
        r#"
        stable change.yaml
        is 1 kept
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_next_run_finishes_an_interrupted_undo() {
    in_state(
        "undoing",
        r#"
        is 1 undoing; holds conf new
        ccm ensure exec /bin/true
        is 1 undone; holds conf old
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_old_trial_is_confirmed_and_loses_its_hook() {
    for init in INITS {
        on_trial(
            init,
            r#"
            with_init undo --watch 1 & watcher=$!
            soon ends 1 flock -ns /var/lib/ccm/journal true
            with_init confirm
            wait $watcher
            is 1 kept; holds conf new; has_no_hook
            "#,
        );
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_old_trial_is_undone_and_loses_its_hook() {
    for init in INITS {
        on_trial(
            init,
            r#"
            with_init undo
            is 1 undone; holds conf old; has_no_hook
            "#,
        );
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_command_of_an_old_hook_undoes_its_trial() {
    for init in INITS {
        on_trial(
            init,
            r#"
            one_boot "PATH=/tmp/init $(grep -rhoE '/tools/ccm undo.*' /etc)"
            holds conf old
            with_init ensure exec /bin/true
            is 1 undone; has_no_hook
            "#,
        );
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_agent_stays_paused_and_remembers_what_it_has_undone() {
    in_state(
        "agent-undone",
        r#"
        ccm agent &
        soon says 'new modem' ccm agent status
        rm conf
        ccm agent resume
        soon test -s conf
        soon says 'Undone: ' ccm agent status
        holds conf first
        test "$(ccm history | grep -cE '^[0-9].* undone ')" = 1
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_agent_undoes_the_trial_of_an_old_one() {
    in_state(
        "agent-trial",
        r#"
        init_system systemd; is 2 trial; holds conf new
        with_init agent &
        soon says 'State: undone' ccm agent status
        is 2 undone; holds conf first; has_no_hook
        test ! -e /var/lib/ccm/source/trial
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_record_of_an_archive_shows_a_new_address() {
    in_state(
        "archives",
        r#"
        stable m.yaml
        sed -i s/tool-1/tool-2/ m.yaml
        ccm apply m.yaml
        holds a/tool 2
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_archive_that_was_left_half_unpacked_is_unpacked_again() {
    in_state(
        "archives",
        r#"
        holds b/tool half
        ccm apply unfinished.yaml
        holds b/tool 1
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_job_that_has_run_is_not_started_again() {
    in_state(
        "job",
        r#"
        mkdir /etc/rc2.d
        stable m.yaml
        test ! -e /tmp/started
        rm -r /var/run/ccm-jobs
        ccm apply m.yaml
        test -e /tmp/started
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_router_keeps_its_versions_and_journals_in_etc() {
    in_state(
        "router",
        r#"
        says 'older than version 2' ccm apply site.1.ccm
        is 1 kept; is 2 kept
        ccm undo
        holds conf 'version 1'
        ccm apply --undoable site.2.ccm
        ls "$(cat kept-by-sysupgrade)journal/3.kept"
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn old_status_reports_are_judged() {
    in_state(
        "fleet",
        r#"
        start_nats
        ends 1 ccm mesh status FLEET --max-age 876000h >status
        grep -E '^gw +current' status
        grep -E '^nas +failed .*exec#/bin/false: exit code 1' status
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn the_versions_of_a_published_mesh_go_on() {
    in_state(
        "fleet",
        r#"
        grep -raq mesh.versions nats
        start_nats
        says 'gw.ccm unchanged' ccm mesh publish FLEET --key test-only.key
        sed -i s/true/echo/ modules/good/module.yaml
        ccm mesh publish FLEET --key test-only.key
        ccm apply obj://FLEET/gw.ccm
        holds /var/lib/ccm/bundles/gw 9000000000001
        "#,
    );
}
