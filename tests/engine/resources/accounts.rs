//! `user` and `group` on machines that are not as expected.

use super::*;
use ccm_core::host::Files;

fn machine() -> Memory {
    Memory::new()
        .with_file("/etc/passwd", b"root:x:0:0::/root:/bin/sh\nann:x:1000:1000:Ann\xe9:/home/ann:/bin/sh\nnobody:x:9:9::/none:\n")
        .with_file("/etc/group", "root:x:0:\nsudo:x:27:\nann:x:1000:\n")
        .with_file("/etc/shadow", "ann:!$6$a$old:1::::::\n")
        .with_file("/etc/gshadow", "sudo:!:ann,root:\n")
        .with_directory("/home/ann")
        .with_attributes("/home/ann", 1000, 1000, 0o700)
}

fn passwd(host: &Memory) -> String {
    host.read("/etc/passwd", 999)
        .unwrap()
        .escape_ascii()
        .to_string()
}

const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

#[test]
fn the_first_user_creates_the_account_files() {
    let mut host = Memory::new().with_file("/etc/skel/.config/a", "first");
    converge(
        &format!("user: {{name: bob, authorized_keys: [{KEY}]}}"),
        &mut host,
    );
    assert_eq!(host.text("/etc/group"), Some("bob:x:1000:\n"));
    assert_eq!(host.attributes("/etc/passwd"), Some((0, 0, 0o644)));
    assert_eq!(host.attributes("/etc/shadow"), Some((0, 0, 0o600)));
    assert_eq!(host.attributes("/home/bob/.ssh"), Some((1000, 1000, 0o700)));
    assert_eq!(host.text("/home/bob/.config/a"), Some("first"));
}

#[test]
fn users_follow_the_number_of_their_group_and_keep_their_other_bytes() {
    let mut host = machine();
    converge("group: {name: ann, gid: 1600}", &mut host);
    assert!(passwd(&host).contains(r"ann:x:1000:1600:Ann\xe9:"));
}

#[test]
fn nobody_gets_rights_or_loses_an_account_by_mistake() {
    for (text, reason) in [
        ("user: {name: ann, uid: 0}", "belongs to user root"),
        ("user: {name: ann, uid: -5}", "negative"),
        ("group: {name: ann, gid: 0}", "belongs to group root"),
        ("user: {name: sudo}", "is a system group"),
        ("user: {name: root, ensure: absent}", "cannot be removed"),
        (
            "user: {name: ann, password: Summer2026abc}",
            "must be a hash",
        ),
        (r#"group: {name: g, members: ["a\nb"]}"#, "not the name"),
    ] {
        let error = failure(text, &mut machine());
        assert!(error.contains(reason), "{text}: {error}");
    }
}

#[test]
fn a_new_password_does_not_unlock_an_account() {
    let mut host = machine();
    converge("user: {name: ann, password: $6$a$new}", &mut host);
    let shadow = host.text("/etc/shadow").unwrap();
    assert!(shadow.starts_with("ann:!$6$a$new:") && !shadow.contains(":1:"));
}

#[test]
fn a_key_with_new_options_replaces_its_old_line() {
    let file = "/home/ann/.ssh/authorized_keys";
    let mut host = machine().with_file(file, format!("{KEY} ann\nssh-rsa AAAA2\n"));
    converge(
        &format!("user: {{name: ann, authorized_keys: [restrict {KEY}]}}"),
        &mut host,
    );
    assert_eq!(
        host.text(file),
        Some(&*format!("ssh-rsa AAAA2\nrestrict {KEY}\n"))
    );
}

#[test]
fn a_removed_user_leaves_a_shared_home_but_no_rights() {
    let mut host = machine();
    converge("user: {name: bob, home: /home/ann}", &mut host);
    failure(
        "user: {name: ann, ensure: absent, remove_home: true}",
        &mut host,
    );
    converge("user: {name: ann, ensure: absent}", &mut host);
    assert!(!host.text("/etc/gshadow").unwrap().contains("ann"));
}

#[test]
fn the_account_of_a_service_gets_no_home() {
    let mut host = machine();
    converge("user: {name: nobody, shell: /bin/false}", &mut host);
    assert_eq!(host.attributes("/none"), None);
}

#[test]
fn a_user_takes_the_group_that_was_made_for_it() {
    let mut host = machine();
    converge("group: {name: app, gid: 502}", &mut host);
    converge("user: {name: app}", &mut host);
    assert!(passwd(&host).contains(":502::/home/app"));
}

#[test]
fn text_that_is_not_a_key_is_refused() {
    for key in [
        "",
        "two words",
        "[ssh-rsa AAAA1]",
        "[ssh-rsa AAAA1 ann ssh-rsa AAAA2 bob]",
        "example.org ssh-rsa AAAA1",
        "from=10.0.0.1 ssh-rsa AAAA1",
        "command=\"date ssh-rsa AAAA1",
        "---- BEGIN SSH2 PUBLIC KEY ----",
    ] {
        let text = refusal(&format!("user: {{name: ann, authorized_keys: ['{key}']}}"));
        assert!(text.contains("item 1 of authorized_keys"), "{key}: {text}");
    }
}

#[test]
fn a_new_entry_comes_before_network_accounts() {
    let mut host = machine().with_file("/etc/group", "+:::\n");
    converge("group: {name: g, gid: 7, members: [a, b, a]}", &mut host);
    assert_eq!(host.text("/etc/group"), Some("g:x:7:a,b\n+:::\n"));
}

#[test]
fn the_home_that_stands_for_none_is_not_created() {
    let mut host = machine();
    converge("user: {name: app, home: /nonexistent}", &mut host);
    assert_eq!(host.attributes("/nonexistent"), None);
}
