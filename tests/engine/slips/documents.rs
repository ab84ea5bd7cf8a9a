//! Slips that would leave out, or remove, more than their author sees.

use super::site::site;

const FILE: &str = "- file: [/a: {content: '{{ Data.word }}'}]";

#[test]
fn a_second_document_of_data_stops_the_run() {
    let shared = site(FILE).setting("shared_data: [all.yaml]");
    let two = "data: {word: old}\n---\ndata: {word: new}\n";
    let wrong = shared.clone().file("all.yaml", two);
    wrong.stops("only the first YAML document");
    wrong.allowing("second-document").runs().has("/a", "old");
    let one = shared.file("all.yaml", "---\ndata: {word: new}\n---\n# end\n");
    one.runs().has("/a", "new");
}

#[test]
fn a_second_document_of_a_role_stops_the_run() {
    let role = "ccm: {resources: [file: [/a: {content: a}]]}\n";
    site("- apply: [role.yaml: {}]")
        .file("role.yaml", &format!("{role}---\n{role}"))
        .stops("only the first YAML document");
}

#[test]
fn a_group_is_not_removed_for_some_of_its_members() {
    let group = |properties: &str| {
        site(&format!("- group: [staff: {{{properties}}}]"))
            .file("/etc/group", "root:x:0:\nstaff:x:50:ann,bob\n")
    };
    group("ensure: absent, members: [bob]")
        .fails("also for ann")
        .has("/etc/group", "root:x:0:\nstaff:x:50:ann,bob\n");
    group("ensure: absent")
        .runs()
        .has("/etc/group", "root:x:0:\n");
    for meant in [
        "ensure: absent, members: [ann, bob]",
        "ensure: '{{ `absent` }}', members: [bob]",
    ] {
        let outcome = group(meant).warns("removes the whole group");
        outcome.has("/etc/group", "root:x:0:\n");
    }
}
