//! The record of what sites own. `sites/format-1` is what the state `sites` of `states_0_11.sh` has
//! stored. Never edit it: a new format gets a new file.

use super::on;

/// Runs a script on a machine that has the things of that state, and its record. `next.yaml` has
/// dropped them all.
#[track_caller]
fn with_record(script: &str) {
    let start = "
        . /compat/states_0_11.sh; site_with_each_thing; ccm apply m.yaml
        record=/var/lib/ccm/sites; install -m 600 /compat/sites/format-1 $record
        manifest next.yaml <<<'- file: {name: /srv/next, content: x}'
        echo '  retire: {site: lora}' | tee -a m.yaml >>next.yaml
    ";
    on("0.10.0", "states/late", &format!("{start}\n{script}"));
}

#[test]
#[ignore = "needs root, mounts, netns, ip"]
fn each_own_thing_of_a_recorded_site_is_retired() {
    with_record(
        "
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
#[ignore = "needs root, mounts, netns, ip"]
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
#[ignore = "needs root, mounts, netns, ip"]
fn a_later_format_of_the_sites_is_left_alone() {
    with_record(
        r#"
        sed -i '1s/1/2/' $record; echo 'a line of another format' >>$record; cp $record later
        says 'written by a later release' ccm apply next.yaml
        stable next.yaml
        test -e own -a -e next; cmp later $record
        "#,
    );
}

#[test]
#[ignore = "needs root, mounts, netns, ip"]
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
