//! As `states`, for what ccm stores since 0.8.0. `states_0_8.sh` shows how each state came about.

use super::RELEASES;
use super::since_0_6::FINISH_REFRESHES;
use super::states::in_state_of;

#[track_caller]
fn in_state(name: &str, script: &str) {
    in_state_of(&RELEASES[7..], name, script);
}

#[test]
#[ignore = "needs mounts, netns, ip, age"]
fn a_bundle_builds_its_values_on_the_machine() {
    in_state(
        "built",
        "
        ccm apply --diff site.ccm >/tmp/run 2>&1
        holds home /home/pi; holds login pi:test-only; holds role mail.example.org:587
        ends 1 grep test-only /tmp/run
        stable site.ccm
        echo 'data: {user: ann}' >other.yaml
        ccm apply site.ccm --hiera other.yaml
        holds home /home/ann; holds login ann:test-only
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_image_that_was_built_from_inside_is_stable_and_refreshed_after_its_boot() {
    for state in ["not_booted-plain", "not_booted-reproducible"] {
        // Git has not kept the empty mount point.
        let script = format!("mkdir data; stable --not-booted boot.yaml\n{FINISH_REFRESHES}");
        in_state(state, &script);
    }
}

/// The repair keeps the entity tag, so only a download can find it.
#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn a_refused_download_is_fetched_again_only_after_six_hours() {
    in_state(
        "refused_download",
        r#"
        install -m 600 run/* /run; serve app new
        says "$(echo bad | sha256sum | cut -c -64)" at_uptime 20000 ccm apply m.yaml
        test ! -e app
        at_uptime 30000 ccm apply m.yaml
        holds app new; test ! -e /run/ccm-refused-downloads
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn the_version_of_a_download_is_found_in_ram() {
    in_state(
        "read_only_download",
        "
        install -m 600 run/* /run; read_only_state; serve app new
        stable m.yaml; holds app old
        serve app newer
        ccm apply m.yaml; holds app newer
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn an_unfit_archive_is_fetched_again_only_after_a_change() {
    in_state(
        "unfit_archive",
        "
        echo new >/tmp/tool; tar -cf www/app.tar -C /tmp tool; serve app.tar
        ends 4 ccm apply m.yaml; test ! -e tool
        touch www/app.tar
        ccm apply m.yaml; holds tool new
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn captured_secrets_keep_their_files_when_a_new_capture_is_merged() {
    in_state(
        "captured_keys",
        r"
        tar -xf sites.tar.gz; tar -xf original.tar.gz -C /tmp
        cp -a /tmp/a-b a.b; sed -i s/a-b/a.b/ a.b/*
        ccm capture -o sites/a.b /srv/a.b; mv a.b /tmp
        { echo data:; sed -s 1d sites/*/secrets.yaml; } >/tmp/merged
        for name in a-b a_b a.b; do
            cat /tmp/merged >sites/$name/secrets.yaml
            ccm apply --diff sites/$name >/tmp/run 2>&1
            ends 1 grep test-only /tmp/run
            diff -r /tmp/$name $name; test $(stat -c %a $name/private) = 600
            stable sites/$name
        done
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn an_object_in_small_chunks_is_read_and_replaced() {
    in_state(
        "chunks",
        "
        start_nats
        ccm apply obj://FLEET/gw.ccm
        chunked_list | cmp - list
        tac list >modules/list/list
        ccm mesh publish FLEET --key test-only.key
        ccm apply obj://FLEET/gw.ccm
        chunked_list | tac | cmp - list
        ",
    );
}
