//! The record of what sites own, which ccm stores since 0.11.0. `states_0_11.sh` shows how each state
//! came about.

use super::since_0_11::in_state;

/// Runs a script on a machine whose site has each kind of thing. `next.yaml` has dropped them all.
#[track_caller]
fn with_record(script: &str) {
    let start = "
        tar -xf homes.tar -C /; mkdir -p /etc/rc2.d; record=/var/lib/ccm/sites
        manifest next.yaml <<<'- file: {name: /srv/next, content: x}'
        echo '  retire: {site: lora}' >>next.yaml
    ";
    in_state("sites", &format!("{start}\n{script}"));
}

/// Runs a script on a state with services. `log/NAME` gets a line for each refresh.
#[track_caller]
fn with_services(name: &str, script: &str) {
    in_state(name, &format!("mkdir -p log /etc/rc2.d\n{script}"));
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn each_own_thing_of_a_recorded_site_is_retired() {
    with_record(
        "
        echo 70 >/proc/sys/net/ipv4/ip_default_ttl
        stable --fact plant=north m.yaml
        echo mine >edited
        says 'file#/srv/found is no longer managed, and stays' ccm apply next.yaml
        test ! -e own -a ! -L link -a ! -e up -a ! -e /etc/init.d/web -a ! -e /etc/cron.d/report
        test \"$(cat found edited shared | xargs)\" = 'xmine old'
        ends 1 grep -rE 'ttl|guest|new|ssh-' /etc/sysctl.d /etc/config /home/olaf
        grep -x staff:x:50: /etc/group; grep '^mira:\\*:' /etc/shadow; grep old /etc/config/net
        stable next.yaml
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_recorded_fact_that_is_missing_holds_the_retirements() {
    with_record(
        r#"
        sed -i "s/content: x/content: '{{ Facts.plant ?? 1 }}'/" next.yaml
        says 'the fact plant is missing' ccm apply next.yaml
        test -e own
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_later_format_of_the_sites_is_left_alone() {
    with_record(
        r#"
        sed -i '1s/1/1000/' $record; echo 'a line of another format' >>$record; cp $record later
        says 'written by a later release' ccm apply next.yaml
        stable next.yaml
        test -e own -a -e next; cmp later $record
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_damaged_record_retires_nothing_and_begins_again() {
    for damage in [
        "truncate -s -9 $record",
        "sed -i 1d $record",
        ": >$record; truncate -s 4096 $record",
        r"printf '\377\n' >>$record",
    ] {
        with_record(&format!(
            "
            {damage}
            says 'is damaged' ccm apply next.yaml
            test -e own -a -e next -a -e up; grep ssh- /home/olaf/.ssh/authorized_keys
            sed -i s/next/last/ next.yaml; ccm apply next.yaml
            test -e own -a ! -e next
            "
        ));
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_refresh_that_a_retirement_has_left_is_done_once() {
    with_services(
        "subscribers",
        r#"
        ccm apply --noop m.yaml; test -z "$(ls log)"
        ccm apply m.yaml; holds log/web restart
        stable m.yaml; holds log/web restart; test "$(ls log)" = web
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_refresh_that_fails_again_stays_due() {
    with_services(
        "subscribers",
        "
        rmdir log; ends 4 ccm apply m.yaml
        mkdir log; ccm apply m.yaml; holds log/web restart
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_recorded_subscriber_follows_the_retirement_of_its_file() {
    with_services(
        "subscribers",
        "
        sed -i '/file: .*db.conf/d; /db:/s/, subscribe: [^}]*//' m.yaml
        ccm apply m.yaml; test ! -e db.conf; holds log/db reload
        stable m.yaml; holds log/db reload; test ! -e log/sshd
        ",
    );
}

/// The server has subscribed to one file by its name, and to the other by a wildcard.
#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_recorded_ssh_server_is_refreshed_when_it_is_dropped_with_a_file() {
    for name in ["named", "matched"] {
        let script = format!(
            "
            sed -i '/file: .*{name}.conf/d; /service: .sshd/d' m.yaml
            ccm apply m.yaml; test ! -e /etc/ssh/sshd_config.d/{name}.conf; holds log/sshd reload
            stable m.yaml; holds log/sshd reload
            "
        );
        with_services("subscribers", &script);
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_refresh_of_a_dropped_ssh_server_is_done_once() {
    with_services(
        "dropped_server",
        "
        ccm apply m.yaml; holds log/sshd reload
        stable m.yaml; holds log/sshd reload
        ",
    );
}

/// The record does not say which of the files the site has created.
#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_first_run_removes_no_copied_file() {
    for change in [
        ":",
        "rm -r files/{a,inner}",
        "sed -i /recurse/d m.yaml; rm -r files",
    ] {
        let script = format!(
            "
            {change}
            ccm apply m.yaml
            for file in {{new,found}}/{{a,b,inner/c}} found/other; do holds $file x; done
            "
        );
        in_state("copied_tree", &script);
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_missing_variable_holds_only_what_may_depend_on_it() {
    in_state(
        "site_inputs",
        "
        sed -i 's|/srv/private, content: .*|/srv/next, content: x}|' m.yaml
        ccm apply m.yaml; test -e guest -a ! -e private
        GUEST=no ccm apply m.yaml; test ! -e guest
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_diff_of_a_retired_file_hides_a_secret_that_the_site_has_lost() {
    in_state(
        "site_inputs",
        "
        rm secrets.yaml; sed -i '/secrets/d; s|/srv/private, content: .*|/srv/next, content: x}|' m.yaml
        ccm apply --diff m.yaml >/tmp/run 2>&1
        test ! -e private; ends 1 grep test-only /tmp/run
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_undone_retirement_brings_back_the_file_and_its_record() {
    with_services(
        "retirement",
        r#"
        ccm undo; holds web.conf x; holds log/web restart
        ccm apply m.yaml; test ! -e web.conf; test "$(xargs <log/web)" = 'restart restart'
        "#,
    );
}

/// Drops a module from the mesh of the state `mesh_blocks`, and applies that with a script.
#[track_caller]
fn drop_module(way: &str, apply: &str) {
    let script = format!(
        "
        sed -i 's/, dropped//' mesh.yaml
        {apply}
        grep -x old conf; grep -x kept conf; ends 1 grep dropped conf
        "
    );
    in_state(&format!("mesh_blocks-{way}"), &script);
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_roster_knows_its_blocks() {
    drop_module("roster", "ccm mesh apply --node gw");
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn a_signed_mesh_knows_its_blocks() {
    drop_module(
        "signed",
        "start_nats; ccm mesh publish FLEET --key test-only.key; ccm apply obj://FLEET/gw.ccm",
    );
}
