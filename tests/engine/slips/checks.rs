//! When an error is found: before the first change, or at the turn of its resource.

use ccm_core::host::memory::Reply;

use super::site::site;

const WRONG: &str = "- file: {name: /a, content: new, force: false}";
const TEXT: &str = "replace: false";

fn role(resources: &str) -> String {
    format!("ccm:\n  resources:\n    {resources}\n")
}

#[test]
fn an_error_in_a_role_stops_the_run() {
    let site = site("- apply: {name: role.yaml}").file("role.yaml", &role(WRONG));
    site.stops(TEXT).lacks("/a");
    site.allowing("force-false").runs().has("/a", "new");
}

#[test]
fn a_skipped_resource_or_role_has_no_error() {
    site("- file: {name: /a, content: new, force: false, control: {if: 'false'}}").runs();
    let skipped = site("- apply: {name: role.yaml, control: {unless: 'true'}}");
    skipped.file("role.yaml", &role(WRONG)).runs();
}

#[test]
fn a_control_that_asks_the_machine_is_judged_at_its_turn() {
    let guarded = |word: &str| {
        let text =
            format!("- apply: {{name: role.yaml, control: {{{word}: fileExists('/first')}}}}");
        site(&text).file("role.yaml", &role(WRONG))
    };
    guarded("if").fails(TEXT).lacks("/a");
    guarded("unless").runs();
    guarded("unless").strict().runs();
}

#[test]
fn a_role_of_the_machine_fails_as_a_whole() {
    let resources = format!("{WRONG}\n    - file: {{name: /b, content: x}}");
    let site = site("- apply: {name: /etc/role.yaml}").file("/etc/role.yaml", &role(&resources));
    site.fails(TEXT).lacks("/a").lacks("/b");
}

#[test]
fn each_entry_has_its_own_error() {
    let each = "- file: {name: '/{{ Item }}', each: [a, b], content: x, force: false, \
                control: {if: fileExists('/first')}}";
    site(each).fails(TEXT).lacks("/a").lacks("/b");
}

#[test]
fn a_broken_template_stops_only_a_strict_run() {
    let site = site("- file: {name: /a, content: '={{ Facts.unit }}'}").facts(r#"{"os": "linux"}"#);
    site.fails("Facts.unit");
    site.strict().stops("Facts.unit");
}

#[test]
fn a_template_that_the_run_rewrites_is_read_again() {
    let reader = "- file: {name: /a, content: '{{ file(`text`) }}'}";
    let converged = |writer: &str| {
        let site = site(&format!("{writer}\n{reader}")).file("/first", "x");
        site.file("text", "old").on(|host| {
            let rewrites = Reply::exits(0).doing(|host| host.place_file("/site/text", "new"));
            host.with_command("/bin/rewrite", rewrites)
        })
    };
    for writer in [
        "- file: {name: /site/text, content: new}",
        "- exec: {name: /bin/rewrite}",
    ] {
        converged(writer).runs().has("/a", "new");
    }
}
