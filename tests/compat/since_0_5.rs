//! As `states`, for what ccm stores since 0.5.0. `states_0_5.sh` shows how each state came about.

use super::RELEASES;
use super::states::in_state_of;

#[track_caller]
fn in_state(name: &str, script: &str) {
    in_state_of(&RELEASES[4..], name, script);
}

/// Runs a script on machines that have lost their power during a trial with the boot script.
#[track_caller]
fn on_script(script: &str) {
    let start = r#"
        boot() { one_boot '/var/lib/ccm/ccm-for-boot undo --boot'; }
        is_closed() { is 1 $1; has_no_hook; test -z "$(find /var -name 'ccm-for-boot*' -o -name reserve)"; }
        is_back() {
            holds sub/file old; holds gone/file old; test ! -e made -a "$(readlink link)" = conf
            test "$(stat -c '%a %u' gone gone/file modes | xargs)" = '750 0 640 7 640 0'
        }
        holds conf new; ends 1 has_no_hook
    "#;
    for init in ["systemd", "procd", "busybox"] {
        let script = format!("init_system {init}\n{start}\n{script}");
        in_state(&format!("script-{init}"), &script);
    }
}

/// Runs a script on the machine that has a repository as a bundle and as a mesh.
#[track_caller]
fn on_repository(script: &str) {
    let start = r#"
        has_files() { holds out.conf '8080 test-only'; holds out/cert test-only; holds out/private/key test-only; }
        has_modes() { test "$(stat -c %a out/{cert,empty,private,private/key} | xargs)" = '644 755 700 600'; }
    "#;
    in_state("repository", &format!("{start}\n{script}"));
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_cron_job_with_a_recorded_command_is_ours() {
    for (old, backups) in [("2", 0), ("1", 0), ("foreign", 1)] {
        let script = format!(
            r#"
            stable m.yaml
            sed -i 's/echo 2/echo {old}/' /etc/cron.d/tidy
            sed -i 's/echo 2/echo 3/' m.yaml
            ccm apply m.yaml
            grep 'echo 3' /etc/cron.d/tidy
            test $(find /var/lib/ccm -path '*/backups/*' | wc -l) = {backups}
            "#
        );
        in_state("cron", &script);
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_owed_refresh_waits_while_its_subscriber_is_left_out() {
    in_state(
        "owed",
        r#"
        mkdir log; mv site/manifest.yaml whole.yaml
        cp change.yaml site/manifest.yaml
        stable site
        mv whole.yaml site/manifest.yaml
        ccm apply site
        stable site
        holds log/top x; holds log/role x
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_diff_of_an_undo_hides_the_secrets_of_its_run() {
    // The killed run has not stored its secrets, so no line is shown. Git has opened the
    // directory, so only the journal knows that its file is private.
    for (state, lines) in [("secrets-kept", 1), ("secrets-killed", 0)] {
        let script = format!(
            r#"
            ccm undo --force --noop --diff 2>&1 | tee /tmp/diff
            grep /srv/conf /tmp/diff; grep /srv/closed/key /tmp/diff
            ends 1 grep -E '(old|new)-(test-only|private)' /tmp/diff
            test $(grep -c -e '-port 1' /tmp/diff) = {lines}
            ccm undo --force
            holds conf $'word old-test-only\nuser ann'; holds closed/key old-private
            "#
        );
        in_state(state, &script);
    }
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn only_an_edit_of_an_account_after_the_run_stops_its_undo() {
    in_state(
        "accounts",
        r#"
        sed -i s/:own:/:later:/ /etc/passwd
        says 'have changed since run 1' ccm undo
        sed -i s/:later:/:own:/ /etc/passwd
        ccm undo
        grep ^ann:x:1000:0:old: /etc/passwd
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn an_undo_restores_the_keys_and_names_the_files_that_were_left_out() {
    in_state(
        "commands",
        r#"
        init_system systemd
        exec 3>>/etc/rewritten
        ends 4 in_one_boot undo >/tmp/undo 2>&1; cat /tmp/undo
        holds home/.ssh/authorized_keys old; holds /etc/rewritten old
        holds /etc/large new; grep '/etc/large .* too large' /tmp/undo
        holds /etc/open new; grep '/etc/open .* open for writing' /tmp/undo
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_trial_whose_script_has_not_run_is_undone() {
    on_script("with_init undo; is_back; holds conf old; is_closed undone");
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn a_trial_with_the_script_is_confirmed() {
    on_script(
        r#"
        with_init undo --watch 1 & watcher=$!
        soon ends 1 flock -ns /var/lib/ccm/journal true
        with_init confirm
        wait $watcher
        holds conf new; is_closed kept
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn what_the_script_has_restored_is_not_restored_again() {
    on_script(
        r#"
        echo during >conf
        boot; is_back; holds conf old
        echo later >conf
        says /var/lib/ccm/displaced-1 with_init ensure exec /bin/true
        holds conf later; holds /var/lib/ccm/displaced-1/srv/conf during
        is_closed undone
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip"]
fn the_tasks_that_the_script_has_left_are_done() {
    on_script(
        r#"
        mount --bind -o ro sub sub; boot; umount sub
        holds conf old; holds sub/file new
        echo later >conf
        with_init ensure exec /bin/true
        is_back; holds conf later; is_closed undone
        "#,
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, age"]
fn a_bundle_of_a_repository_has_its_role_data_secrets_and_modes() {
    on_repository(
        "
        rm -r repo
        ccm apply www/repo.ccm
        has_files; has_modes
        stable www/repo.ccm
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, age, nats-server"]
fn a_mesh_bundle_has_the_modules_and_the_manifest_of_its_machine() {
    on_repository(
        "
        rm -r repo; start_nats
        ccm apply obj://FLEET/gw
        has_files; has_modes; holds out.motd welcome
        stable obj://FLEET/gw.ccm
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, age, nats-server"]
fn a_published_repository_gets_new_versions_only_for_changes() {
    on_repository(
        "
        (cd repo/roles/web/tls; mkdir empty; chmod -R go= private)
        start_nats; cd repo
        says 'gw.ccm unchanged' ccm mesh publish FLEET --key ../test-only.key
        sed -i s/8080/8081/ shared.yaml
        says 'nas.ccm unchanged' ccm mesh publish FLEET --key ../test-only.key
        ccm apply obj://FLEET/gw
        holds ../out.conf '8081 test-only'
        ",
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, age"]
fn the_agent_applies_a_repository_from_its_cache() {
    for (source, motd) in [
        ("http://127.0.0.1/repo.ccm", ""),
        ("obj://FLEET/gw", "welcome"),
    ] {
        on_repository(&format!(
            r#"
            rm -r repo www; touch out.motd
            echo 'manifests: [{source}]' >/etc/choria/ccm/agent.yaml
            ccm agent 2>/tmp/agent.log &
            soon grep Applied /tmp/agent.log
            has_files; holds out.motd '{motd}'
            "#
        ));
    }
}
