//! Roles that the check before the run cannot read are checked at their turn.

use super::site::{Site, site};

/// A role that writes a file, and then prints a list with brackets.
const ROLE: &str = "data: {users: [ann, bob]}
ccm:
  resources:
    - file: [/one: {content: a}, /two: {content: 'allow {{ Data.users }}'}]
";

fn around(apply: &str) -> Site {
    site(&format!(
        "- file: [/before: {{content: a}}]\n- apply: [{apply}]\n- file: [/after: {{content: a}}]"
    ))
    .file("/srv/role.yaml", ROLE)
    .file("role.yaml", ROLE)
    .file(
        "/srv/outer.yaml",
        "ccm: {resources: [file: [/outer: {content: a}], apply: [role.yaml: {}]]}",
    )
}

#[test]
fn a_slip_fails_the_role_before_its_first_change() {
    for apply in [
        "/srv/role.yaml: {}",
        "/srv/outer.yaml: {}",
        "role.yaml: {control: {if: fileExists('/before')}}",
    ] {
        let outcome = around(apply).fails("[printed-list]");
        outcome.lacks("/one").lacks("/outer").has("/after", "a");
    }
}

#[test]
fn the_agent_checks_such_a_role_too() {
    around("/srv/role.yaml: {}")
        .run_unchecked()
        .has_ended(true)
        .lacks("/one");
}

#[test]
fn an_allowed_slip_fails_nothing() {
    let allowing = around("/srv/role.yaml: {allow_warnings: [printed-list]}");
    allowing.runs().has("/one", "a");
}
