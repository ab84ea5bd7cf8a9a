//! Today's ccm reads what the released one has stored. `store.sh` shows how each file came about.

use super::{in_folder, on, on_machine};

#[test]
fn bundles_and_keys_are_read() {
    in_folder(
        "
        public=../etc/choria/ccm/keys/site.pub
        ccm bundle verify www/site.2.ccm --key $public
        SOURCE_DATE_EPOCH=0 ccm bundle create site -o www/site.2.ccm --key test-only.key
        ccm bundle verify www/site.2.ccm --key $public | grep -Ei 'version:? +3'
        ",
    );
}

#[test]
fn saved_events_are_counted_and_can_be_required() {
    in_folder(
        "
        says 'Total Resources: 2' ccm session report --session session
        says 'Failed Resources: 1' ccm session report --session session
        after() { ccm ensure --noop --session session exec /bin/echo --require $1; }
        after exec#worked
        says 'unmet requirement' after exec#/bin/false
        ",
    );
}

#[test]
fn a_block_is_found_by_its_marks() {
    in_folder(
        r#"
        ccm ensure --noop --detailed-exitcodes file "$(realpath ../etc/hosts)" \
            --alias second --into block --content '192.0.2.2 second'
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn facts_data_and_the_environment_are_read() {
    on_machine(
        r#"
        ccm ensure --detailed-exitcodes file /srv/inputs --content "$(cat inputs.template)"
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_policy_and_the_version_of_a_bundle_hold() {
    on_machine(
        "
        sed -i s/false/true/ /etc/choria/ccm/policy.yaml
        says 'only signed bundles' ccm apply www/true.yaml
        says 'older than version 2' ccm apply www/site.1.ccm
        stable www/site.2.ccm
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_backup_keeps_its_name() {
    on_machine(
        r#"
        old=$(ls /var/lib/ccm/backups)
        echo 1 >version
        ccm apply www/site.2.ccm
        test "$(ls /var/lib/ccm/backups)" = $old
        test /var/lib/ccm/backups/$old -nt /tools
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn entries_in_system_files_stay_ours() {
    on_machine(
        r#"
        without_kernel stable marks.yaml
        sed -i s/present/absent/ marks.yaml
        without_kernel ccm apply marks.yaml
        test -z "$(grep -rE 'first|second|bin/date|ip_forward|^tun|LABEL' /etc)"
        grep localhost /etc/hosts
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_job_in_the_table_of_a_user_stays_ours() {
    on_machine(
        r#"
        rm -r /etc/cron.d
        mv crontabs /etc
        stable table.yaml
        ccm ensure cron report absent
        test "$(cat /etc/crontabs/root)" = '5 6 * * * /bin/foreign'
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_scaffold_knows_its_files() {
    on_machine(
        r#"
        stable scaffold.yaml
        test ! -e /tmp/formatted
        touch made/foreign
        manifest scaffold.yaml <<<'- scaffold: {name: /srv/made, ensure: absent}'
        ccm apply scaffold.yaml
        test "$(ls made)" = foreign
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_due_refresh_happens_once() {
    on_machine(
        "
        touch ready
        ccm apply refresh.yaml
        test ! -e ready
        stable refresh.yaml
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_half_written_file_is_repaired() {
    on_machine(
        "
        test ! -s mounted
        ccm apply www/true.yaml
        grep old mounted
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn stale_package_lists_are_refreshed() {
    on_machine(
        "
        ccm apply package.yaml
        grep update /tmp/opkg.log
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_run_lock_is_the_same_file() {
    on_machine(
        "
        says 'held by' flock $(grep ccm.lock run-files) ccm apply www/true.yaml --lock-timeout 0s
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_agent_starts_from_its_cache_without_servers() {
    on_machine(
        "
        rm version word
        echo 'unsigned_data: allow' >>/etc/choria/ccm/policy.yaml
        ccm agent &
        soon grep -s cached word
        grep 2 version
        ls $(cat run-files)
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn the_last_known_time_is_used() {
    on_machine(
        r#"
        sed -i s/^1/4/ /var/lib/ccm/time
        start_nats --tlscert tls.pem --tlskey tls.pem --tls
        year=$(date -ud @$(cat /var/lib/ccm/time) +%Y)
        SSL_CERT_FILE=tls.pem says "it is $year-" ccm registration query
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn the_version_of_a_download_is_kept() {
    on_machine(
        r#"
        start_nats
        old=$(cat /var/lib/ccm/downloads)
        sed 's/gw.yaml/gw/; s/copy/other/' download.yaml | ccm apply -
        grep -xF "$old" /var/lib/ccm/downloads
        stable download.yaml
        test $(wc -l </var/lib/ccm/downloads) = 2
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn a_published_mesh_is_applied_and_continued() {
    on_machine(
        r#"
        start_nats
        stable obj://FLEET/gw.ccm
        stable obj://PLAIN/gw.yaml
        sed -i s/192.0.2.3/192.0.2.4/ mesh.yaml
        ccm mesh publish FLEET --key test-only.key
        ccm apply obj://FLEET/gw.ccm
        test "$(grep gw /etc/hosts)" = '192.0.2.4 gw.mesh.example gw'
        test $(cat /var/lib/ccm/bundles/gw) -gt 1
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn a_registration_is_found_and_removed() {
    on_machine(
        r#"
        start_nats
        says '"zone": "a"' ccm registration query c http web 192.0.2.1 --json
        ccm registration rm --force --cluster c --protocol http --service web --address 192.0.2.1 --port 80
        test -z "$(ccm registration query --json | grep web)"
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_mark_at_the_end_of_a_line_moves_with_its_job() {
    on(
        "0.2.0",
        "machine",
        r#"
        rm -r /etc/cron.d
        mv crontabs /etc
        sort -o /etc/crontabs/root /etc/crontabs/root
        stable table.yaml
        sed -i 's/3 4 /7 8 /' table.yaml
        ccm apply table.yaml
        test "$(cut -c1-3 /etc/crontabs/root | xargs)" = '7 8 5 6'
        "#,
    );
}
