//! As `states`, for what ccm stores since 0.11.0. `states_0_11.sh` shows how each state came about.
//! The record of what sites own has its tests in `sites`.

use super::RELEASES;
use super::states::in_state_of;

#[track_caller]
pub(super) fn in_state(name: &str, script: &str) {
    in_state_of(&RELEASES[10..], name, script);
}

/// Runs a script on the state `overlay`. `is_copied` demands the copy of that site, with its links,
/// and a purge that has spared a log.
#[track_caller]
fn with_overlay(script: &str) {
    let start = r#"
        mkdir out; touch out/{stray,app.log}
        is_copied() {
            test "$(cd out && find . ! -type d | LC_ALL=C sort | xargs)" = \
                './absolute ./app.log ./closed/file ./hard ./plain ./relative ./shared/file'
            test "$(readlink out/{absolute,relative} | xargs)" = '/run/none plain'
            holds out/hard x
        }
    "#;
    in_state("overlay", &format!("{start}\n{script}"));
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_bundle_keeps_its_links_and_sticky_folders_and_what_it_ignores() {
    with_overlay(
        r#"
        ccm bundle verify www/site.ccm --key /etc/choria/ccm/keys/site.pub
        ccm apply www/site.ccm; is_copied
        test "$(stat -c %a out/{shared,closed} | xargs)" = '1777 1700'
        stable www/site.ccm
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_bundle_copies_neither_a_setuid_file_nor_what_is_outside_of_it() {
    with_overlay(
        "
        says setuid ccm apply --fact ask=programs www/site.ccm
        says symlink ccm apply --fact ask=outside www/site.ccm
        test ! -e asked/tool -a ! -e asked/key
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_agent_applies_its_cached_links_and_keeps_them_within_the_site() {
    with_overlay(
        "
        # The archive has not kept this mode, which also marks a folder that was only partly sent.
        find /var/lib/ccm/source -name closed -exec chmod 1700 {} +
        ccm agent 2>/tmp/agent.log &
        soon grep -q Applied /tmp/agent.log; is_copied
        for refused in programs:setuid outside:symlink; do
            echo ask: ${refused%:*} >/etc/choria/ccm/facts.yaml
            says ${refused#*:} ccm agent run
        done
        test ! -e asked/tool -a ! -e asked/key
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_fetch_that_has_brought_nothing_new_dates_the_same_lists() {
    in_state(
        "unchanged_lists",
        "
        touch /tmp/apt.log; touch -d @1700000000.5 /var/lib/apt/lists
        stable m.yaml; ends 1 grep update /tmp/apt.log
        touch -d @1600000000 /var/lib/apt/lists
        stable m.yaml; grep update /tmp/apt.log
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_scaffold_warns_only_of_the_secret_that_post_has_left_open() {
    in_state(
        "open_scaffold",
        "
        stable m.yaml >/tmp/run 2>&1
        grep made/left /tmp/run; ends 1 grep made/opened /tmp/run
        test ! -e /tmp/processed
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_saved_command_is_found_by_its_name_with_the_secret() {
    in_state(
        "secret_session",
        r#"
        after() { ccm ensure --session session exec "/bin/touch /srv/$1" --require "exec#/bin/test test-only-$1 = test-only-1"; }
        after 1; test -e 1
        says 'unmet requirement' after 2; test ! -e 2
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_command_with_two_turns_is_undone_once() {
    in_state(
        "second_turn",
        "ccm undo; is 1 undone; holds conf old; holds undos x",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_undo_asks_a_script_with_has_status() {
    in_state(
        "wrapper-started",
        "ccm undo; test ! -e up; grep status /tmp/app.log",
    );
}

/// The service is up already, which only its `status` can show.
#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_end_of_a_boot_asks_a_script_with_has_status() {
    in_state(
        "wrapper-booting",
        "
        touch up; ccm apply change.yaml
        soon test ! -e /var/run/ccm-boot/app; flock /run/ccm.lock true
        grep status /tmp/app.log; ends 1 grep start /tmp/app.log
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_job_with_an_added_path_stays_ours() {
    in_state(
        "job_path",
        r#"
        stable m.yaml
        ccm ensure cron jail absent; test -z "$(ls /etc/cron.d)"
        "#,
    );
}
