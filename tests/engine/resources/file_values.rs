//! `file` with `into` and `values`: what INI and JSON share, and the place of a block.

use ccm_core::host::Files;

use super::*;

/// A resource for the file at a path.
pub(super) fn resource(path: &str, into: &str, values: &str) -> String {
    format!("file: {{name: {path}, ensure: present, into: {into}, values: {values}}}")
}

/// A file after a resource has run, and has been stable in a second run.
pub(super) fn after(path: &str, resource: &str, before: &[u8]) -> Vec<u8> {
    let mut host = Memory::new().with_file(path, before);
    converge(resource, &mut host);
    host.read(path, u64::MAX).unwrap()
}

/// Checks rows of a file, values and the new file. Each is also tried as Windows saves it.
#[track_caller]
pub(super) fn check(path: &str, into: &str, rows: &[(&str, &str, &str)]) {
    for (before, values, wanted) in rows {
        let edit = |before: &str| {
            let new = after(path, &resource(path, into, values), before.as_bytes());
            String::from_utf8(new).unwrap()
        };
        assert_eq!(edit(before), *wanted, "{before:?} with {values}");
        let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
        if before.contains('\n') {
            assert_eq!(edit(&windows(before)), windows(wanted), "{values}");
        }
    }
}

#[test]
fn a_missing_file_is_created_and_an_existing_one_keeps_owner_and_mode() {
    for (into, wanted) in [
        ("ini", "[a]\nb=1\n"),
        ("json", "{\n  \"a\": {\n    \"b\": 1\n  }\n}\n"),
    ] {
        let (text, mut host) = (resource("/etc/x", into, "{a: {b: 1}}"), Memory::new());
        let would = noop(&text, &mut host).unwrap();
        assert_eq!(would, "Would have created the file");
        converge(&text, &mut host);
        assert_eq!(host.text("/etc/x"), Some(wanted));
        assert_eq!(host.attributes("/etc/x"), Some((0, 0, 0o644)));
        let mut host = host.with_attributes("/etc/x", 7, 8, 0o640);
        let text = resource("/etc/x", into, "{a: {b: 2}}");
        let would = noop(&text, &mut host).unwrap();
        assert_eq!(would, "Would have changed keys in the file");
        converge(&text, &mut host);
        assert_eq!(host.attributes("/etc/x"), Some((7, 8, 0o640)));
    }
}

#[test]
fn absent_removes_the_named_keys_and_never_the_file() {
    for (into, before, wanted) in [
        ("ini", "top=1\n[a]\nb=2\nc=3\n", "[a]\nc=3\n"),
        ("ini", "top=1\n", ""),
        ("json", r#"{"top":1,"a":{"b":2,"c":3}}"#, r#"{"a":{"c":3}}"#),
        ("json", r#"{"top":1}"#, "{}"),
    ] {
        let text = resource("/etc/x", into, "{top: 9, a: {b: 9}}").replace("present", "absent");
        assert_eq!(after("/etc/x", &text, before.as_bytes()), wanted.as_bytes());
        assert_eq!(noop(&text, &mut Memory::new()), None);
    }
}

#[test]
fn keys_and_texts_are_evaluated_once() {
    let values = r#"{"{{ Data.who }}": "{{ {a: '{{ x }}'} }}", n: ["{{ [1, 1e6] }}", "m{{ 2 }}"]}"#;
    let wanted = "n=1\nn=1000000\nn=m2\n\n[root]\na={{ x }}\n";
    check("/etc/x", "ini", &[("", values, wanted)]);
    let plain = r#"{"${k}": "${HOME}"}, template: false"#;
    check("/etc/x", "ini", &[("", plain, "${k}=${HOME}\n")]);
}

#[test]
fn properties_that_do_not_fit_are_refused() {
    for (rest, wanted) in [
        ("values: {a: 1}", "`values` needs `into: ini`"),
        ("into: ini", "`into: ini` needs `values`"),
        ("into: json, values: [a]", "`values` must be a map"),
        ("into: json, values: '{{ 1 }}'", "`values` must be a map"),
        ("into: ini, values: {}, content: a", "not `content`"),
        ("into: ini, values: {}, before: a", "only for `into: block`"),
        ("into: ini, values: {a: '{{ Data.typo }}'}", "is null"),
        ("into: ini, values: {a: 1, '{{ \"a\" }}': 2}", "twice"),
        ("into: block, content: a, before: a, after: b", "together"),
    ] {
        let error = refusal(&format!("file: {{name: /x, ensure: present, {rest}}}"));
        assert!(error.contains(wanted), "{rest}: {error}");
    }
}

#[test]
fn a_file_that_cannot_be_parsed_is_left_alone_and_not_shown() {
    for (into, before, wanted) in [
        ("ini", &b"a=1\n[canary\n"[..], "line 2: expected the name"),
        ("ini", b"a=1\n\n= canary\n", "line 3: expected a key"),
        ("ini", b"a=1\rb=canary\r", "line 1: it has a CR"),
        ("ini", b"{\"canary\": 1}\n", "line 1: this is JSON"),
        ("ini", b"\xff\xfea\0=\0", "UTF-16"),
        ("ini", b"\xff\xfe", "UTF-16"),
        ("json", b"{\0}\0", "UTF-16"),
        ("json", b"{\n\"a\": 1,\n}", "line 3: expected a key"),
        ("json", b"{\n// canary\n}", "no comments"),
        ("json", b"\n[\"canary\"]", "line 2: expected an object"),
        ("json", b"{}\n{}", "line 2: expected the end"),
        ("json", "[".repeat(100_000).as_bytes(), "nested deeper"),
    ] {
        let mut host = Memory::new().with_file("/etc/x", before);
        let error = failure(&resource("/etc/x", into, "{a: 2}"), &mut host);
        assert!(
            error.contains(wanted) && !error.contains("canary"),
            "{error}"
        );
    }
}

#[test]
fn values_are_in_events_only_if_all_may_read_the_file() {
    for (mode, is_shown) in [("", false), (", mode: 600", false), (", mode: 644", true)] {
        let text = resource("/x", "ini", &format!("{{a: {{b: canary}}}}{mode}"));
        let event = json_of(&read(&text, &Memory::new()).unwrap());
        assert_eq!(event.contains("canary"), is_shown, "{event}");
    }
}

#[test]
fn a_new_block_goes_next_to_a_matching_line() {
    const NEW: &str = "# BEGIN ccm /x\nnew\n# END ccm /x";
    const OTHER: &str = "# BEGIN ccm y\nm\n# END ccm y\n";
    for (before, place, wanted) in [
        ("a\nm\nm\n", "before: ^m", "a\n@\nm\nm\n"),
        ("m\nm\nb\n", "after: ^m", "m\nm\n@\nb\n"),
        ("a\nm", "after: ^m", "a\nm\n@ \n"),
        (
            "a\n# why\nMatch User b\n",
            "",
            "a\n@\n# why\nMatch User b\n",
        ),
        ("%Match User b\n", "before: ^x", "%@\nMatch User b\n"),
        ("Match User b\n", "after: ^Match", "Match User b\n@\n"),
        ("a\n", "before: ^m", "a\n@\n"),
        ("a\n", "after: ^m, position: start", "@\na\n"),
        ("#!/bin/sh\na\n", "before: sh", "#!/bin/sh\n@\na\n"),
        ("m\n@\n", "before: ^m", "m\n@\n"),
        ("a\n%b\n", "before: ^m", "a\n@\n%b\n"),
        ("a\n%b\n", "after: ^m", "a\n%@\nb\n"),
    ] {
        let text =
            format!("file: {{name: /x, ensure: present, into: block, content: new, {place}}}");
        for end in ["\n", "\r\n"] {
            let file = |it: &str| it.replace('@', NEW).replace('%', OTHER).replace('\n', end);
            let new = after("/x", &text, file(before).as_bytes());
            assert_eq!(String::from_utf8(new).unwrap(), file(wanted), "{place}");
        }
    }
}

#[test]
fn only_a_written_null_removes_a_key() {
    for text in [
        resource("/x", "json", "{a:1}"),
        resource("/x", "json", "{dns: 1.1.1.1,8.8.8.8}"),
        resource("/x", "ini", "{s: {listen: a,b}}"),
        resource("/x", "ini", "{a: }"),
        "uci: {name: f.a, options: {proto: tcp,udp}}".into(),
    ] {
        let error = refusal(&text);
        assert!(
            error.contains("quote text that contains a comma"),
            "{error}"
        );
    }
    check(
        "/x",
        "ini",
        &[("a=1\nb=1\nc=1\n", "{a: ~, b: null}", "c=1\n")],
    );
}

#[test]
fn the_example_in_an_error_is_not_taken_for_a_secret() {
    let error = refusal(&resource("/x", "json", "{a: 0644}"));
    assert!(error.contains("such as 0644"), "{error}");
}
