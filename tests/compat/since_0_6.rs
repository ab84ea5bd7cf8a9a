//! As `states`, for what ccm stores since 0.6.0. `states_0_6.sh` shows how each state came about.

use super::RELEASES;
use super::states::in_state_of;

#[track_caller]
fn in_state(name: &str, script: &str) {
    in_state_of(&RELEASES[5..], name, script);
}

/// Finishes the refreshes of `secret_site`, each of which must have run once by then.
pub(super) const FINISH_REFRESHES: &str = r#"
    grep -r REDACTED /var/lib/ccm/pending; holds ran test-only-1
    mkdir late
    ccm apply site
    stable site
    holds ran $'test-only-1\ntest-only-2'; holds late/follower x
    holds late/role $'a-test-only-2\nb-test-only-2'
    test -z "$(ls /var/lib/ccm/pending)"
"#;

#[test]
#[ignore = "needs mounts, netns, ip"]
fn refreshes_with_redacted_names_are_done_once() {
    in_state("redacted", FINISH_REFRESHES);
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_refreshes_of_an_image_are_done_after_its_boot() {
    in_state("image-plain", FINISH_REFRESHES);
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_refreshes_of_a_reproducible_image_are_done_after_its_boot() {
    in_state("image-reproducible", FINISH_REFRESHES);
}

/// An agent skips a stored step whose name it does not know.
#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn the_steps_of_a_trial_keep_their_names() {
    in_state(
        "fresh_start",
        r#"
        steps() { grep -oP '"steps": *"\K[^"]+' /var/lib/ccm/source/trial | sed 's/\\n/\n/g'; }
        steps >/tmp/old; grep -x identity /tmp/old
        init_system systemd
        one_boot 'with_init agent & soon test ! -e /var/lib/ccm/source/trial'
        is 1 undone; holds conf old
        sed -i s/new/newer/ site/manifest.yaml
        ccm bundle create site -o www/gw.ccm --key test-only.key
        busybox httpd -p 127.0.0.1:80 -h www; soon listens 80
        with_init agent &
        soon is 2 trial
        steps >/tmp/new; ends 1 grep -vxFf /tmp/new /tmp/old
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_undo_restores_the_name_that_the_kernel_had_before_the_trial() {
    in_state(
        "renamed",
        r#"
        init_system systemd; hostname new
        in_one_boot undo
        holds /etc/hostname gw; test "$(hostname)" = by-dhcp
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_cached_bundle_is_only_for_its_machine() {
    in_state(
        "repository",
        "
        echo 'manifests: [obj://FLEET/gw]' >/etc/choria/ccm/agent.yaml
        hostname clone
        ccm agent &
        soon says 'is for the machine gw' ccm agent status
        test ! -e out.motd
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_peer_that_only_the_backlog_has_is_removed() {
    in_state(
        "wireguard",
        r#"
        ip link set lo down; ip link set lo name mesh0 up
        ip address add 10.20.0.1/32 dev mesh0
        for peer in 2 3; do ip route add 10.20.0.$peer dev mesh0; done
        mkdir log
        ccm mesh apply --node gw
        holds log/wg "set mesh0 peer $(printf %032d 3 | base64) remove"
        test "$(ip route show dev mesh0 | cut -d ' ' -f 1)" = 10.20.0.2
        test ! -e /var/run/ccm-wireguard
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_bundle_does_not_purge_the_copy_of_its_missing_submodule() {
    in_state(
        "submodule",
        "
        grep -qF .ccm-submodules site.ccm
        says 'git submodule that is not checked out' ccm apply site.ccm
        holds www/theme/style old
        rm www/theme/style
        ccm apply site.ccm
        holds www/index page
        ",
    );
}
