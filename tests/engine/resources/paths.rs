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

#[test]
fn purge_keeps_a_path_however_it_is_written() {
    for source in ["/src", "/src/d"] {
        for keep in ["db", "d", "d/", "./d", "/d", "/t/d", "d/db", "d/*"] {
            let mut host = Memory::new()
                .with_directory(source)
                .with_file("/t/d/db", "data")
                .with_file("/t/old/x", "");
            let tree = "name: /t, ensure: directory, source: /src, recurse: true, purge: true";
            converge(&format!("file: {{{tree}, keep: ['{keep}']}}"), &mut host);
            assert_eq!(host.text("/t/d/db"), Some("data"), "{keep}");
            assert_eq!(host.attributes("/t/old"), None, "{keep}");
        }
    }
}

#[test]
fn a_directory_and_its_source_must_not_contain_each_other() {
    let mut host = Memory::new().with_file("/t/src/a", "");
    for text in [
        "file: {name: /t, ensure: directory, source: /t/src, recurse: true, purge: true}",
        "scaffold: {name: /t, ensure: present, source: /t/src, purge: true}",
        "file: {name: /t/src/copy, ensure: directory, source: /t/src, recurse: true}",
    ] {
        assert!(failure(text, &mut host).contains("/t/src"));
    }
}

#[test]
fn the_copy_of_a_private_directory_is_private() {
    let mut host = Memory::new()
        .with_file("/src/a", "")
        .with_attributes("/src", 0, 0, 0o700);
    converge(
        "file: {name: /t, ensure: directory, source: /src, recurse: true}",
        &mut host,
    );
    assert_eq!(host.attributes("/t"), Some((0, 0, 0o700)));
}

#[test]
fn a_mode_alone_leaves_the_owner_as_it_is() {
    let mut host = Memory::new()
        .with_file("/a", "")
        .with_attributes("/a", 7, 8, 0o644);
    converge("file: {name: /a, ensure: present, mode: '0600'}", &mut host);
    assert_eq!(host.attributes("/a"), Some((7, 8, 0o600)));
}

#[test]
fn a_backup_is_private_and_displaces_older_ones() {
    let older = "/var/lib/ccm/backups/older";
    let mut host = Memory::new()
        .with_file("/a", "old")
        .with_file(older, vec![0; 16 << 20]);
    let ran = converge(
        "file: {name: /a, ensure: present, content: new, backup: true}",
        &mut host,
    );
    let copy = ran.done.warnings[0].rsplit(' ').next().unwrap();
    assert_eq!(host.text(copy), Some("old"));
    assert_eq!(host.attributes(copy), Some((0, 0, 0o600)));
    assert_eq!(host.attributes(older), None);
}

#[test]
fn an_archive_whose_directory_is_gone_is_unpacked_again() {
    let mut host = Memory::new().with_file("/a.tgz", "");
    let text = "archive: {name: /a.tgz, ensure: present, url: 'http://x/a.tgz', owner: root, group: root, extract_parent: /t}";
    assert!(noop(text, &mut host).unwrap().contains("extracted"));
}
