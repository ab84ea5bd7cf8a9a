//! Roles that list files of `shared_data` which their callers have loaded.

use ccm_core::engine::Mode;

use crate::machine::{Case, machine};

const FILES: [(&str, &str); 14] = [
    ("org", "data: {domain: org}"),
    ("back", "data: {domain: '{{ Data.relay }}'}"),
    ("both", "data: {domain: lab, banner: '{{ Data.relay }}'}"),
    (
        "all",
        "data: {domain: org, admins: 'ops guest', size: small}",
    ),
    ("mail", "data: {relay: 'mail.{{ Data.domain }}'}"),
    ("url", "data: {url: 'smtp:{{ Data.relay }}'}"),
    ("port", "data: {relay: '{{ Data.relay }}:25'}"),
    ("fixed", "data: {relay: mail.org}"),
    (
        "level",
        "hierarchy: {order: ['{{ Data.domain }}']}\noverrides: {org: {size: large}}",
    ),
    ("lab", "data: {domain: lab}"),
    ("dmz", "data: {admins: ops}"),
    (
        "more",
        "data: {admins: '{{ Data.admins }} {{ Data.domain }}'}",
    ),
    ("root", "data: {admins: root}"),
    ("own", "data: {allow: '{{ Data.admins }}'}"),
];

/// The value of `key` in the innermost of three manifests that list these files, and the notes.
/// If its reader fails, the value is empty and the notes have the error.
fn value([site, outer, inner]: [&str; 3], key: &str) -> (String, String) {
    let manifest =
        |files, resource: &str| format!("ccm: {{shared_data: [{files}], resources: [{resource}]}}");
    let file = format!("file: {{name: /out, ensure: present, content: '{{{{ Data.{key} }}}}'}}");
    let case = Case::new(&[
        ("m.yaml", &manifest(site, "apply: {name: outer}")),
        ("outer", &manifest(outer, "apply: {name: inner}")),
        ("inner", &manifest(inner, &file)),
    ]);
    let mut host = machine();
    for (name, text) in FILES {
        host = host.with_file(&format!("/{name}"), text);
    }
    let (tally, mut told) = match case.run(Mode::default(), &mut host) {
        Ok(outcome) => outcome,
        Err(error) => return (String::new(), error.to_string()),
    };
    let written = host.text("/out").unwrap_or("").to_owned();
    assert_eq!(tally.failed > 0, written.is_empty(), "{:?}", told.notes);
    // The plan of a role also holds the warnings that are never given.
    told.notes.retain(|note| !note.starts_with("Planned"));
    (written, told.notes.concat())
}

#[test]
fn a_value_is_built_again_in_the_place_of_its_file() {
    for (lists, key, expected) in [
        (["/all, /mail, /lab", "", "/mail"], "relay", "mail.lab"),
        (["/all, /mail", "/lab", "/all, /mail"], "relay", "mail.lab"),
        (["/all, /mail, /lab", "/mail", ""], "relay", "mail.lab"),
        (
            ["/all, /mail, /url", "/lab", "/mail, /url"],
            "url",
            "smtp:mail.lab",
        ),
        (
            ["/all, /mail, /port", "/lab", "/mail, /port"],
            "relay",
            "mail.lab:25",
        ),
        (
            ["/all, /mail, /fixed", "/lab", "/mail"],
            "relay",
            "mail.org",
        ),
        (["/all, /more", "", "/more"], "admins", "ops guest org"),
        (["/all, /more", "/lab", "/more"], "admins", "ops guest lab"),
        (["/all, /level", "/lab", "/level"], "size", "small"),
        (["/org, /level", "/lab", "/level"], "size", "large"),
        (["/all, /mail", "/back", "/mail"], "relay", "mail.org"),
        (["/all, /mail", "/both", "/mail"], "relay", "mail.lab"),
    ] {
        let (written, notes) = value(lists, key);
        assert_eq!(written, expected, "{lists:?}");
        assert!(!notes.contains("is built from"), "{lists:?} {notes}");
    }
}

#[test]
fn a_role_that_also_runs_alone_keeps_the_order_of_its_caller() {
    let (written, notes) = value(["/all, /own, /more", "", "/all, /own"], "allow");
    assert_eq!(written, "ops guest");
    assert!(notes.contains("allow is built from admins"), "{notes}");
}

#[test]
fn only_a_file_of_the_caller_is_said_to_reset_a_value() {
    for (site, role, key, fails) in [
        ("/all, /dmz", "/all, /own", "admins", true),
        ("/all, /dmz", "/all, /own", "allow", true),
        ("/all, /dmz", "/all, /more", "admins", true),
        ("/all, /dmz, /more", "/all, /more, /own", "admins", true),
        ("/all, /dmz", "/all, /own", "domain", false),
        ("/all, /dmz", "/all, /dmz, /own", "admins", false),
        ("/all, /dmz", "/all, /root", "admins", false),
        ("/all, /more", "/all, /lab, /more", "admins", false),
        ("/all, /mail", "/lab, /mail", "relay", false),
    ] {
        let (written, notes) = value([site, "", role], key);
        assert_eq!(notes.contains("the caller"), fails, "{role} {key} {notes}");
        assert_eq!(written.is_empty(), fails, "{role} {key} {notes}");
    }
}
