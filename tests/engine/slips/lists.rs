//! Lists that are joined with a role's default, or that lose a shared list.

use super::site::{Site, site};

const PRINTS: &str = "- file: [/out: {content: \"{{ join(Data.net.allow, ' ') }}\"}]";

fn calling(properties: &str, default: &str) -> Site {
    let role = format!("data: {{net: {{allow: {default}}}}}\nccm:\n  resources:\n    {PRINTS}\n");
    site(&format!("- apply: [role.yaml: {{{properties}}}]")).file("role.yaml", &role)
}

#[test]
fn a_list_of_the_caller_joins_a_default_only_on_request() {
    let given = "data: {net: {allow: [b]}}";
    let refusal = "the list net.allow is joined with the list in";
    calling(given, "[a]").stops(refusal).lacks("/out");
    calling("data: {net: {allow: []}}", "[a]").stops(refusal);
    calling(given, "[]").runs().has("/out", "b");
    calling(given, "[a]")
        .allowing("joined-list")
        .runs()
        .has("/out", "a b");
    for (setting, text) in [
        ("lists: join", "a b"),
        ("lists: replace", "b"),
        ("allow_warnings: [joined-list]", "a b"),
    ] {
        calling(&format!("{setting}, {given}"), "[a]")
            .runs()
            .has("/out", text);
    }
}

#[test]
fn a_list_of_the_caller_replaces_a_shared_one() {
    calling("data: {net: {allow: [b]}}", "[a]")
        .setting("shared_data: [all.yaml]")
        .file("all.yaml", "data: {net: {allow: [shared]}}")
        .runs()
        .has("/out", "b");
}

#[test]
fn a_default_that_a_shared_null_has_dropped_joins_nothing() {
    calling("data: {net: {allow: [b]}}", "[a]")
        .setting("shared_data: [all.yaml]")
        .file("all.yaml", "data: {net: null}")
        .runs()
        .has("/out", "b");
}

#[test]
fn a_default_does_not_excuse_the_loss_of_a_shared_list() {
    let extending = |read: &str, shared: &str| {
        site(PRINTS)
            .with(&format!(
                "data: {{net: {{allow: \"{{{{ concat({read}, ['bob']) }}}}\"}}}}"
            ))
            .setting("shared_data: [all.yaml]")
            .file("all.yaml", &format!("data: {shared}"))
    };
    for read in ["Data.net?.allow ?? []", "lookup('data.net.allow', [])"] {
        extending(read, "{net: {allow: [ann]}}").stops("finds nothing in Data.net");
        for nothing_lost in ["{net: {allow: []}}", "{net: {deny: [ann]}}", "{other: 1}"] {
            extending(read, nothing_lost)
                .warns("finds nothing in Data.net")
                .has("/out", "bob");
        }
    }
}
