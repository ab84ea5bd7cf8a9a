//! As `states`, for what ccm stores since 0.9.0. `states_0_9.sh` shows how each state came about.

use super::RELEASES;
use super::states::in_state_of;

#[track_caller]
fn in_state(name: &str, script: &str) {
    in_state_of(&RELEASES[8..], name, script);
}

/// Runs a script twice: with today's `ccm-stick`, and with the one that the device already has.
/// `plug VERSION RESULT` also demands that the device keeps its name, and so has one result.
#[track_caller]
fn on_device(state: &str, script: &str) {
    let plug = r#"
        plug() {
            cp $1.ccm stick/site.ccm; sh $program /dev/sda1
            set -- "$2" stick/results/*.txt; test $# = 2; grep "^$1" "$2"
        }
    "#;
    for program in ["/tools/stick/ccm-stick", "/srv/ccm-stick"] {
        in_state(state, &format!("program={program}\n{plug}\n{script}"));
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_bundle_still_allows_its_warnings() {
    in_state(
        "allowed",
        "
        ccm apply site.ccm >/tmp/run 2>&1
        holds peers '# [a b]'; holds role '# [22 80]'; grep ANSIBLE_VAULT vault.yml
        ends 1 grep level=WARN /tmp/run
        stable site.ccm
        ccm apply all.ccm; holds all allowed
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn a_device_knows_the_bundle_of_its_last_stick() {
    on_device(
        "stick-applied",
        "
        sh $program; plug 2 'OK: version 2 '
        plug 1 'REFUSED: version 1 is not newer than version 2'
        holds runs 2
        plug 3 'OK: version 3 '; test \"$(xargs <runs)\" = '2 3'
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, busybox"]
fn a_boot_finishes_the_stored_bundle_of_a_stick() {
    on_device(
        "stick-failed",
        "
        touch ready; sh $program; holds runs 2
        sh $program; plug 2 'OK: version 2 '; holds runs 2
        ",
    );
}
