//! Paths that are not what their text says, and what `purge` must leave alone.

use super::*;

#[test]
fn two_dots_in_a_followed_link_start_where_the_link_really_is() {
    let mut host = Memory::new()
        .with_file("/p/real/data", "old")
        .with_file("/p/data", "other")
        .with_link("/p/real/etc/f", "../data")
        .with_link("/p/etc", "real/etc");
    converge(
        "file: {name: /p/etc/f, ensure: present, follow: true, content: new}",
        &mut host,
    );
    assert_eq!(host.text("/p/real/data"), Some("new"));
    assert_eq!(host.text("/p/data"), Some("other"));
}

#[test]
fn a_link_does_not_replace_its_own_target() {
    let mut host = Memory::new()
        .with_file("/p/usr/x", "program")
        .with_link("/p/bin", "usr");
    let text = failure(
        "link: {name: /p/usr/x, target: /p/bin/x, force: true}",
        &mut host,
    );
    assert!(text.contains("would destroy"), "{text}");
}
