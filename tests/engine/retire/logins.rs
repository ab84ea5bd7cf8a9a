//! Accounts, keys and memberships, and the guards against a lock-out.

use ccm_core::host::memory::{Memory, Reply};

use super::{DRY, Revision, apply, eventful, revision, says, staying};

const ANN: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn4Zr2Qe6b9yTq1sYdK7mLx5vWc8pUf3gRi0oEa2Nbb";
const BOB: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG7pvoJacQybbB7M8HPVy3nK2j3o3tdih0GIEdnHUmY+";
const ROOT_KEYS: &str = "/root/.ssh/authorized_keys";

/// A machine with sshd, on which nobody has a key or a password.
fn host() -> Memory {
    super::host()
        .with_file("/etc/passwd", "root:x:0:0::/root:/bin/sh\n")
        .with_file("/etc/shadow", "root:*:1:0:99999:7:::\n")
        .with_file("/etc/group", "root:x:0:\nadm:x:4:\nsudo:x:27:\n")
        .with_file(
            "/etc/ssh/sshd_config",
            "Include /etc/ssh/sshd_config.d/*.conf\nUsePAM yes\nPermitRootLogin no\n",
        )
        .with_directory("/etc/ssh/sshd_config.d")
        .with_directory("/root/.ssh")
        .with_directory("/home")
        .with_command("/bin/sh", Reply::exits(0))
        .with_command("/usr/sbin/sshd *", Reply::exits(0))
}

fn user(name: &str, key: &str) -> String {
    format!("user: [{name}: {{groups: [sudo], authorized_keys: [{key}]}}]")
}

fn keys<'a>(name: &str, host: &'a Memory) -> &'a str {
    host.text(&format!("/home/{name}/.ssh/authorized_keys"))
        .unwrap()
}

#[test]
fn an_account_is_closed_after_its_successor_has_come() {
    let mut host = host();
    apply(&[&user("ann", ANN)], &mut host);
    let (bob, expected) = (user("bob", BOB), ["user#bob changed", "user#ann changed"]);
    let told = Revision {
        mode: DRY,
        ..revision(&[&bob])
    }
    .apply(&mut host);
    assert_eq!(eventful(&told), expected);
    let told = apply(&[&bob], &mut host);
    assert_eq!((eventful(&told), staying(&told)), (expected.into(), 0));
    assert_eq!(keys("ann", &host), "");
    assert!(host.text("/etc/group").unwrap().contains("sudo:x:27:bob\n"));
}

#[test]
fn of_two_dropped_accounts_the_last_stays_whole_also_in_a_dry_run() {
    let mut host = host();
    apply(&[&user("ann", ANN), &user("bob", BOB)], &mut host);
    for mode in [DRY, Default::default()] {
        let told = Revision {
            mode,
            ..revision(&[])
        }
        .apply(&mut host);
        assert_eq!(eventful(&told), ["user#bob changed", "user#ann failed"]);
        assert!(says(&told, &["last way in over ssh"]));
    }
    assert!(keys("ann", &host).contains(ANN));
    assert!(host.text("/etc/group").unwrap().contains("sudo:x:27:ann\n"));
}

#[test]
fn the_last_key_stays_even_if_no_server_accepts_it() {
    let mut host = host();
    apply(
        &[&format!("user: [root: {{authorized_keys: [{ANN}]}}]")],
        &mut host,
    );
    let told = revision(&[]).apply(&mut host);
    assert!(says(&told, &["last account that has a password or key"]));
}

#[test]
fn no_file_takes_the_last_way_in_with_it() {
    let permit = "file: [/etc/ssh/sshd_config.d/a.conf: {content: \"PermitRootLogin yes\\n\"}]";
    let ways = [
        format!("file: [{ROOT_KEYS}: {{content: {ANN}}}]"),
        format!("file: [{ROOT_KEYS}: {{into: block, content: {ANN}}}]"),
        format!("line: [{ROOT_KEYS}: {{create: true, line: {ANN}}}]"),
    ];
    for key in &ways {
        for kept in [permit, key] {
            let mut host = host();
            apply(&[permit, key], &mut host);
            let before = host.snapshot();
            let told = revision(&[kept]).apply(&mut host);
            assert!(
                says(&told, &["last way in over ssh"]),
                "{key}: {:?}",
                told.notes
            );
            assert_eq!(host.snapshot(), before);
        }
    }
}

#[test]
fn a_key_stays_that_moves_between_types() {
    let file = "/home/ann/.ssh/authorized_keys";
    let (bob, own) = (user("bob", BOB), user("ann", ANN));
    for other in [
        format!("line: [{file}: {{line: {ANN}}}]"),
        format!("file: [{file}: {{into: block, content: {ANN}}}]"),
    ] {
        let mut host = host();
        apply(&[&bob, &own], &mut host);
        for resources in [&[&*bob, &other][..], &[&bob, &own]] {
            apply(resources, &mut host);
            assert_eq!(keys("ann", &host).matches(ANN).count(), 1, "{other}");
        }
    }
}

#[test]
fn only_an_added_membership_goes_and_a_named_one_survives_its_account() {
    let mut host = host().with_file("/etc/group", "root:x:0:\nadm:x:4:root\nsudo:x:27:\n");
    let ann = user("ann", ANN);
    apply(
        &[
            &ann,
            "user: [root: {groups: [adm, '27']}, bob: {groups: [adm, sudo]}]",
        ],
        &mut host,
    );
    apply(&[&ann, "group: [adm: {members: [bob]}]"], &mut host);
    let groups = host.text("/etc/group").unwrap();
    assert!(
        groups.contains("adm:x:4:root,bob\nsudo:x:27:ann\n"),
        "{groups}"
    );
}

#[test]
fn logins_wait_only_for_a_failed_login() {
    let (ann, bob) = (user("ann", ANN), user("bob", BOB));
    for (failing, waits) in [
        ("exec: [/bin/false: {}]", false),
        ("line: [/etc/fstab: {line: x}]", false),
        ("user: [eve: {groups: [none]}]", true),
        (
            "line: [/etc/sudoers: {line: '{{ file(\"/none\") }}'}]",
            true,
        ),
    ] {
        let mut host = host();
        apply(&[&ann, &bob], &mut host);
        let told = revision(&[&ann, failing]).apply(&mut host);
        assert_eq!(keys("bob", &host).contains(BOB), waits, "{failing}");
        assert_eq!(says(&told, &["user#bob", "next run"]), waits);
    }
}
