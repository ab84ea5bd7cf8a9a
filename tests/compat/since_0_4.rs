//! As `states`, for what ccm stores since 0.4.0.

use super::RELEASES;
use super::states::in_state_of;

#[track_caller]
fn in_state(name: &str, script: &str) {
    let start = r#"
        private='alias star own-path site-path site-wildcard'
        shared='shared-path shared-wildcard inner'
        once() { for kind in "${@:2}"; do holds $1/$kind x || { grep -c . $1/*; false; }; done; }
        etc_is_back() (
            cd /etc/pam.d
            holds edited old; holds gone/key old; test ! -e made
            test "$(stat -c '%a %u %g' gone/key) $(readlink link)" = '640 7 8 edited'
        )
    "#;
    in_state_of(&RELEASES[3..], name, &format!("{start}\n{script}"));
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn due_refreshes_of_roles_arrive_by_each_kind_of_reference() {
    in_state(
        "roles-all",
        r#"
        mkdir a b
        ccm apply site
        once a $private $shared; once b $private $shared
        stable site
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn due_refreshes_of_roles_outlast_another_failure() {
    in_state(
        "roles-all",
        r#"
        mkdir a; ends 4 ccm apply site
        mkdir b; ccm apply site
        once a $private $shared; once b $private $shared
        stable site
        "#,
    );
}

// The shared files have changed after the turn of `a`, so it may be refreshed again for those.
#[test]
#[ignore = "needs mounts, netns, ip"]
fn due_refreshes_reach_the_application_that_has_missed_them() {
    for state in ["roles-last", "roles-skipped"] {
        in_state(
            state,
            r#"
            mkdir b; rm -f b.paused
            ccm apply site
            once a $private; once b $private $shared
            stable site
            "#,
        );
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn what_a_command_has_changed_below_etc_comes_back() {
    for (state, code) in [("etc-undo", 0), ("etc-stays", 4)] {
        for ccm in ["in_one_boot", "with_init"] {
            let script = format!("init_system systemd; ends {code} {ccm} undo; etc_is_back");
            in_state(state, &script);
        }
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_power_cut_during_a_command_leaves_only_its_own_changes() {
    in_state(
        "etc-cut",
        r#"
        init_system systemd
        ends 4 with_init undo
        etc_is_back; test -e /etc/half; says 'in part' ccm history
        "#,
    );
}
