//! As `states`, for what ccm stores since 0.7.0. `states_0_7.sh` shows how each state came about.

use super::RELEASES;
use super::states::in_state_of;

#[track_caller]
fn in_state(name: &str, script: &str) {
    in_state_of(&RELEASES[6..], name, script);
}

/// Runs a script on the machine whose copy was killed. No staged file may be left after it.
#[track_caller]
fn on_staged(script: &str) {
    // Git has not kept the mode by which ccm knows its staging directory.
    let start = "chmod 700 www/.*.ccm; holds www/a new; holds www/p old";
    let end = r#"test -z "$(find www /var -name '*.ccm' -o -name unfinished)""#;
    in_state("staged", &format!("{start}\n{script}\n{end}"));
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_run_waits_for_a_started_reboot_and_goes_on_after_it() {
    in_state(
        "waiting-ordered",
        r#"
        booted 0; cp -R run /; chmod -R go= /run/ccm-pending
        ends 8 ccm apply site
        holds reboots x; test ! -e later
        booted 1
        ccm apply site
        holds reboots x; holds later new; test -z "$(ls /var/lib/ccm/pending)"
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_undo_cancels_the_wait_of_its_run() {
    in_state(
        "waiting-ordered",
        "
        booted 0
        ccm undo
        is 1 undone; holds conf old
        sed -i s/new/old/ site/role/manifest.yaml
        ccm apply site
        holds reboots x; holds later old
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_owed_reboot_is_done_once_nothing_fails() {
    in_state(
        "waiting-owed",
        "
        booted 0; holds conf new; test ! -e reboots
        touch ready
        ends 8 ccm apply site
        holds reboots x; test ! -e later
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn the_count_of_reboots_holds_until_the_next_revision() {
    in_state(
        "reboot_loop",
        r"
        booted 3; start_nats
        ccm agent &
        soon says '3 reboots in a row' ccm agent status
        holds reboots $'x\nx\nx'
        sed -i s,/srv/device,/srv/other, modules/device/module.yaml
        ccm mesh publish FLEET
        soon holds reboots $'x\nx\nx\nx'
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn a_report_of_a_wait_is_pending() {
    in_state(
        "reboot_loop",
        "
        start_nats
        ends 1 ccm mesh status FLEET --max-age 876000h >status
        grep -E '^gw +pending .*waits for a reboot' status
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_agent_undoes_a_partial_trial_that_was_not_confirmed() {
    in_state(
        "partial-open",
        "
        booted 2; init_system systemd; is 2 trial; holds conf new
        with_init agent &
        soon says 'State: undone' ccm agent status
        is 2 undone; holds conf first; has_no_hook
        test ! -e reboots -a ! -e later -a ! -e /var/lib/ccm/source/trial
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn the_rest_of_a_partial_trial_waits_for_its_server() {
    for state in ["partial-kept", "partial-closed"] {
        in_state(
            state,
            r#"
            booted 2; init_system systemd; is 2 kept
            one_boot 'with_init agent & soon says "when its server answers" ccm agent status'
            holds conf new; test ! -e later
            busybox httpd -p 127.0.0.1:80 -h www; soon listens 80
            with_init agent &
            soon is 3 kept
            holds conf new; holds later new; holds reboots x
            "#,
        );
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_journal_knows_a_large_file_by_its_size_and_time() {
    in_state(
        "large",
        r#"
        for edit in 'touch large' 'echo >>large; touch -r /tmp/time large' 'echo NEW >conf'; do
            large_file; chmod 600 large; touch -r large /tmp/time
            eval "$edit"
            says 'have changed since run 1' ccm undo
        done
        echo new >conf
        ccm undo
        is 1 undone; holds conf old; test $(stat -c %a large) = 644
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_file_that_has_outgrown_the_list_of_the_boot_script_is_reported() {
    in_state(
        "script-busybox",
        r#"
        init_system busybox; cd /var/lib/ccm
        size=$(($(head -n 1 ccm-for-boot.d/left) + 1)); truncate -s $size /srv/conf
        one_boot '/var/lib/ccm/ccm-for-boot undo --boot'
        with_init ensure exec /bin/true >/tmp/run 2>&1; grep /var/lib/ccm/displaced-1 /tmp/run
        test "$(find displaced-1 -type f -printf '%P %s')" = "srv/conf $size"
        holds /srv/conf old; is 1 undone; has_no_hook; test ! -e ccm-for-boot.d
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_captured_site_rebuilds_its_files_and_its_user() {
    in_state(
        "captured",
        r#"
        tar -xf site.tar.gz
        ccm check site
        ccm apply --diff site >/tmp/run 2>&1
        ends 1 grep -F -e 'password = test-only' -e '$test$only' /tmp/run
        stable site
        tar -xf original.tar.gz -C /tmp
        list() { find "$1" -printf '%P %M %U %g %l\n' | sort; }
        diff -r /tmp/app app; test "$(list /tmp/app)" = "$(list app)"
        cmp {/tmp/,}ann/.ssh/authorized_keys
        grep -x ann:x:1000:1000:Ann:/srv/ann:/bin/sh /etc/passwd
        grep -x 'staff:.*:ann' /etc/group; grep -F 'ann:$6$test$only:' /etc/shadow
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_bundle_answers_only_the_patterns_that_it_lists() {
    in_state(
        "patterns",
        "
        grep -qF .ccm-patterns site.ccm
        ccm apply site.ccm
        holds list 'files/a.sh files/b.conf'
        says 'the matches were not sent' ccm apply site.ccm --fact 'pattern=files/*'
        holds asked ''
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_staged_copy_is_finished() {
    on_staged("ccm apply m.yaml; diff -r files www; stable m.yaml");
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_staged_copy_is_undone() {
    on_staged(r#"ccm undo; holds www/a old; test "$(echo www/*)" = 'www/a www/p'"#);
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn any_run_removes_staged_files() {
    on_staged("ccm apply change.yaml; holds www/p old");
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_role_for_compose_starts_a_recorded_project_only_after_a_change() {
    in_state(
        "compose",
        r"
        fake_compose
        stable m.yaml
        holds ups x
        sed -i 's/image: web/image: other/' shop/compose.yaml
        ccm apply m.yaml
        holds ups $'x\nx'
        ",
    );
}
