//! As `states`, for what ccm stores since 0.10.0. `states_0_10.sh` shows how each state came about.

use super::RELEASES;
use super::states::in_state_of;

/// `has NAME RESULT` demands that result for the last run of a bundle.
#[track_caller]
fn in_state(name: &str, script: &str) {
    let start = r#"has() { says "$1 version 1: $2" ccm bundle status; }"#;
    in_state_of(&RELEASES[9..], name, &format!("{start}\n{script}"));
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_last_run_of_each_bundle_is_known() {
    in_state(
        "last_runs",
        "
        ccm bundle status | diff status -
        for name in applied failed partial undone unfinished; do has $name $name; done
        touch ready
        for name in failed partial undone unfinished; do ccm apply $name.ccm; has $name applied; done
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_undo_marks_the_last_run_of_its_bundle() {
    in_state("last_runs", "ccm undo; holds conf old; has applied undone");
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_last_run_of_a_bundle_follows_its_trial() {
    for (command, result) in [("confirm", "applied"), ("undo", "undone")] {
        let script = format!(
            "
            init_system systemd; has site trial
            with_init undo --watch 1 & watcher=$!
            soon ends 1 flock -ns /var/lib/ccm/journal true
            with_init {command}; wait $watcher
            has site {result}
            "
        );
        in_state("bundle_on_trial", &script);
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_bundle_in_ram_is_lost_at_the_next_boot() {
    in_state(
        "bundle_in_ram",
        "
        etc_in_ram; booted 0; has site applied
        booted 1; has site lost
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn a_signed_address_stays_signed() {
    in_state(
        "signed_address",
        "
        rm -r /var/lib/ccm/source; echo old >conf
        cp change.yaml manifest.yaml; tar -cf www/site.tar manifest.yaml; serve site.tar
        says 'it is not signed, but the previous version was' ccm apply http://127.0.0.1/site.tar
        holds conf old
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_agent_knows_the_digest_of_its_cached_bundle() {
    in_state(
        "signed_address",
        r#"
        rm conf /var/lib/ccm/bundles/site@run
        ccm agent &
        soon has site applied; holds conf new
        says "digest $(cat digest)" ccm bundle status
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_record_of_a_removed_archive_shows_a_new_owner() {
    in_state(
        "archive_owner",
        "
        stable m.yaml
        sed -i 's/owner: root/owner: ann/' m.yaml
        ends 4 ccm apply m.yaml; says cleanup ccm apply m.yaml
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_change_after_its_subscriber_is_refreshed_once() {
    in_state(
        "late",
        "
        ccm apply m.yaml; holds refreshes x
        stable m.yaml; holds refreshes x
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_undo_activates_the_restored_profile() {
    in_state(
        "profile",
        r#"
        ccm undo
        ends 1 grep -r autoconnect /etc/NetworkManager
        test "$(xargs </tmp/nmcli.log)" = 'connection reload connection up home'
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_failed_daily_fetch_is_repeated_only_after_a_boot() {
    in_state(
        "daily_fetch",
        "
        touch -d @1700000000 /var/opkg-lists/base /var/opkg-lists /tmp/opkg.log
        booted 0; stable m.yaml; ends 1 grep update /tmp/opkg.log
        booted 1; stable m.yaml; grep update /tmp/opkg.log
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_list_for_lbu_keeps_its_files_until_they_are_removed() {
    in_state(
        "lbu",
        r#"
        diskless; touch /opt/{kept,gone}
        ccm ensure file /opt/new --content x
        ccm ensure file /opt/gone absent
        test "$(xargs </etc/apk/protected_paths.d/ccm.list)" = '+opt/kept +opt/new'
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_firewall_that_has_lost_an_address_is_restarted_once() {
    in_state(
        "openwrt-firewall",
        r#"
        mkdir log /etc/rc2.d
        for _ in 1 2; do ccm ensure exec '/etc/init.d/firewall reload'; done
        test "$(xargs <log/calls)" = 'firewall reload firewall restart firewall reload'
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_interface_that_has_lost_a_peer_is_brought_up_once() {
    in_state(
        "openwrt-peers",
        "
        mkdir log
        for _ in 1 2; do stable m.yaml; holds log/calls 'ifup wg0'; done
        ",
    );
}
