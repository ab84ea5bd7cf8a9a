extern crate std;

use super::*;
use crate::host::memory::{Memory, Reply};
use crate::value::json;

fn machine() -> Memory {
    // The kernel prints an address as a number in the byte order of the machine.
    let loopback = u32::from_ne_bytes([127, 0, 0, 1]);
    Memory::new()
        .with_file("/etc/motd", "hello\nworld 42\n")
        .with_link("/etc/link", "motd")
        .with_file(
            "/etc/passwd",
            "root:x:0:0:root:/root:/bin/sh\nbob:x:1000:100::/home/bob:/bin/ash\n",
        )
        .with_file(
            "/etc/group",
            "root:x:0:\nusers:x:100:\nwheel:x:10:root,bob\n",
        )
        .with_file(
            "/proc/net/tcp",
            format!("  sl  local_address rem_address   st\n   0: {loopback:08X}:0016 00000000:0000 0A 0\n"),
        )
        .with_file("/proc/net/tcp6", "")
        .with_file("/proc/7/comm", "sshd\n")
        .with_file("/proc/sys/net/ipv4/ip_forward", "1\n")
        .with_file(
            "/proc/self/mountinfo",
            "21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro\n",
        )
        .with_file("/sys/class/net/eth0/mtu", "1500\n")
        .with_download("http://x/", "fine")
        .with_command("/bin/sh -c echo hi", Reply::says("hi\n"))
}

/// The status and the summary, or the error.
fn checked(rules: &str) -> Result<(Health, String)> {
    check(
        &json::parse(rules).unwrap(),
        &Folder::new("/srv", false),
        &machine(),
    )
}

#[test]
fn rules_of_each_kind_hold_or_do_not() {
    for (holds, fails) in [
        (
            r#"{"file": {"/etc/motd": {"md5": "0dfc2cba8be090664da531f50e3e9439"}}}"#,
            r#"{"file": {"/etc/motd": {"md5": "0"}}}"#,
        ),
        (
            r#"{"file": {"/etc/motd": {"exists": true, "mode": "0644", "size": {"gt": 5}, "owner": "root", "contents": ["hello", "/world \\d+/", "!bye"]}}}"#,
            r#"{"file": {"/etc/motd": {"exists": true, "contents": ["!hello"]}}}"#,
        ),
        (
            r#"{"file": {"/etc/link": {"exists": true, "filetype": "symlink", "linked-to": "motd"}}}"#,
            r#"{"file": {"/nosuch": {"exists": true, "size": 1}}}"#,
        ),
        (
            r#"{"user": {"bob": {"exists": true, "uid": 1000, "groups": ["wheel"], "shell": "/bin/ash"}}}"#,
            r#"{"user": {"bob": {"exists": true, "groups": {"consist-of": ["wheel"]}}}}"#,
        ),
        (
            r#"{"group": {"wheel": {"exists": true, "gid": 10}}}"#,
            r#"{"group": {"nosuch": {"exists": true}}}"#,
        ),
        (
            r#"{"port": {"tcp:22": {"listening": true, "ip": ["127.0.0.1"]}}}"#,
            r#"{"port": {"tcp:80": {"listening": true}}}"#,
        ),
        (
            r#"{"process": {"sshd": {"running": true}}}"#,
            r#"{"process": {"nosuch": {"running": true}}}"#,
        ),
        (
            r#"{"kernel-param": {"net.ipv4.ip_forward": {"value": "1"}}}"#,
            r#"{"kernel-param": {"net.nosuch": {"value": "1"}}}"#,
        ),
        (
            r#"{"mount": {"/": {"exists": true, "opts": ["rw"], "filesystem": "ext4", "usage": {"lt": 95}}}}"#,
            r#"{"mount": {"/srv": {"exists": true}}}"#,
        ),
        (
            r#"{"interface": {"eth0": {"exists": true, "mtu": 1500}}}"#,
            r#"{"interface": {"eth0": {"exists": true, "mtu": {"lt": 1500}}}}"#,
        ),
        (
            r#"{"http": {"http://x/": {"status": 200, "body": ["fine"]}}}"#,
            r#"{"http": {"http://y/": {"status": 200}}}"#,
        ),
        (
            r#"{"command": {"echo hi": {"exit-status": 0, "stdout": ["hi"]}}}"#,
            r#"{"command": {"echo hi": {"exit-status": 0, "stdout": ["ho"]}}}"#,
        ),
        (
            r#"{"matching": {"m": {"content": [1, 2], "matches": {"and": [{"have-len": 2}, {"contain-element": 2}]}}}}"#,
            r#"{"matching": {"m": {"content": "a", "matches": {"not": {"equal": "a"}}}}}"#,
        ),
    ] {
        let (status, text) = checked(holds).unwrap();
        assert_eq!(status, Health::Ok, "{holds}: {text}");
        let (status, text) = checked(fails).unwrap();
        assert_eq!(status, Health::Critical, "{fails}: {text}");
    }
}

#[test]
fn a_failure_names_the_rule_and_skips_those_that_depend_on_it() {
    let (_, text) = checked(r#"{"file": {"/x": {"exists": true, "mode": "0644"}}}"#).unwrap();
    let failure = "file /x: exists is false, expected true";
    assert_eq!(text, format!("Count: 2, Failed: 1, Skipped: 1; {failure}"));
}

#[test]
fn each_matcher_needs_an_item_of_its_own() {
    let contains = |content: &str, wanted: &str| {
        let rules =
            format!(r#"{{"matching": {{"m": {{"content": {content}, "matches": {wanted}}}}}}}"#);
        checked(&rules).unwrap().0 == Health::Ok
    };
    assert!(contains("[1, 2]", r#"[{"gt": 0}, 1]"#));
    assert!(!contains("[1, -2]", r#"[{"gt": 0}, 1]"#));
}

#[test]
fn a_rule_that_cannot_be_checked_is_an_error_that_names_it() {
    for (rules, text) in [
        (r#"{"a": "b"}"#, "unknown kind a"),
        (r#"{"fil": {}}"#, "did you mean file"),
        (
            r#"{"file": {"/x": {"exist": true}}}"#,
            "did you mean exists",
        ),
        (
            r#"{"file": {"/etc/motd": {"exists": {"nosuch": 1}}}}"#,
            "matcher nosuch",
        ),
        (r#"{"file": {"/x": {}}}"#, "has no rule"),
        (
            r#"{"addr": {"sctp://x:1": {"reachable": true}}}"#,
            "use tcp or udp",
        ),
    ] {
        let error = checked(rules).unwrap_err().to_string();
        assert!(error.contains(text), "{rules}: {error}");
    }
}

#[test]
fn what_a_machine_cannot_see_is_not_taken_as_absent() {
    let bare = Memory::new().with_directory("/proc");
    for rules in [
        r#"{"port": {"tcp:23": {"listening": false}}}"#,
        r#"{"process": {"telnetd": {"running": false}}}"#,
        r#"{"mount": {"/mnt": {"exists": false}}}"#,
        r#"{"interface": {"wlan0": {"exists": false}}}"#,
        r#"{"kernel-param": {"vm.swappiness": {"value": "1"}}}"#,
        r#"{"addr": {"tcp://x:23": {"reachable": false}}}"#,
        r#"{"dns": {"x": {"resolvable": false}}}"#,
    ] {
        let result = check(
            &json::parse(rules).unwrap(),
            &Folder::new("/", false),
            &bare,
        );
        assert!(result.is_err(), "{rules}: {result:?}");
    }
}

#[test]
fn a_failure_does_not_show_the_content_of_a_file() {
    let (_, text) = checked(r#"{"file": {"/etc/motd": {"contents": ["bye"]}}}"#).unwrap();
    assert!(
        text.contains("Failed: 1") && !text.contains("hello"),
        "{text}"
    );
}
