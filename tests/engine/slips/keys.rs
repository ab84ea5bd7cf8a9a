//! Keys that have no effect, levels that find no override, and rules that would be dropped.

use super::site::{Site, site};

const PRINT: &str = "- file: {name: /port, content: '{{ Data.port }}'}";
const APPLY: &str = "- apply: {name: role.yaml}";
const LEVEL: &str = "hierarchy: {order: ['stage:{{ Facts.stage }}']}\ndata: {port: 80}";
const PROD: &str = r#"{"stage": "prod"}"#;
const TEST: &str = r#"{"stage": "test"}"#;

fn manifest(sections: &str, resources: &str) -> String {
    format!("{sections}\nccm:\n  resources:\n    {resources}\n")
}

/// A site that prints `port`, with a level for the stage and these overrides.
fn staged(overrides: &str) -> Site {
    let site = site(PRINT).with(LEVEL).facts(PROD);
    site.with(&format!("overrides: {overrides}"))
}

fn sharing(site: Site, files: &[&str]) -> Site {
    let names: Vec<String> = (0..files.len()).map(|at| format!("{at}.yaml")).collect();
    let site = site.setting(&format!("shared_data: [{}]", names.join(", ")));
    (names.iter().zip(files)).fold(site, |site, (name, text)| site.file(name, text))
}

fn with_role(resources: &str, data: &str) -> Site {
    let role = manifest("data: {port: 80}", PRINT);
    site(resources).with(data).file("role.yaml", &role)
}

#[test]
fn a_misspelt_section_stops_the_manifest() {
    let shared = |text| sharing(site(PRINT), &[text]);
    let wrong = shared("data: {port: 80}\noverides: {default: {port: 81}}");
    wrong.stops("did you mean overrides?");
    wrong.allowing("unknown-key").runs().has("/port", "80");
    shared("port: 81\noverrides: {default: {port: 80}}").stops("port has no effect");
    let merge = site(PRINT).with("data: {port: 80}\nhierarchy: {order: [a], merg: deep}");
    merge.stops("did you mean merge?");

    let right = shared("version: 3\ndata: {port: 80}").strict();
    right.warns("[unknown-key]");
    right.passes_the_check();
}

#[test]
fn a_misspelt_key_of_an_override_fails_the_readers_of_the_right_key() {
    let wrong = staged("{'stage:prod': {prot: 81}}");
    wrong.stops("did you mean port?");
    wrong.run_unchecked().lacks("/port").has("/last", "x");
    let allowed = wrong.clone().allowing("unused-key");
    allowed.runs().has("/port", "80");

    let elsewhere = wrong.facts(TEST).strict();
    elsewhere.warns("[unused-key]").has("/port", "80");
    elsewhere.fails_the_check("did you mean port?");
}

#[test]
fn a_misspelt_key_that_changes_no_resource_fails_only_the_check() {
    let unread = site("").with(LEVEL).facts(PROD);
    let unread = unread.with("overrides: {'stage:prod': {prot: 81}}");
    let replaced = site(PRINT).with(
        "hierarchy: {order: [a, b], merge: deep}\ndata: {port: 80}\n\
         overrides: {a: {prot: 81}, b: {port: 82}}",
    );
    for site in [unread, replaced, staged("{'stage:prod': {prot: 80}}")] {
        site.warns("[unused-key]");
        site.fails_the_check("prot");
    }
}

#[test]
fn a_note_in_an_override_is_a_warning() {
    let site = staged("{'stage:prod': {contact: night shift}}").strict();
    site.warns("[unused-key]");
    site.passes_the_check();
}

#[test]
fn a_misspelt_shared_key_fails_its_readers_in_roles() {
    let shared = |text| sharing(with_role(APPLY, ""), &[text]);
    let wrong = shared("data: {prot: 81}");
    wrong.stops("did you mean port?");
    wrong.run_unchecked().lacks("/port").has("/last", "x");
    for other in ["data: {ports: [81]}", "data: {sort: name}"] {
        shared(other).warns("[unused-key]").has("/port", "80");
        shared(other).passes_the_check();
    }
}

#[test]
fn a_key_that_only_a_role_reads_must_reach_it() {
    let wrong = with_role(APPLY, "data: {port: 81}");
    wrong.stops("port does not reach the role");
    wrong.run_unchecked().lacks("/port").has("/last", "x");
    wrong.allowing("kept-from-role").runs().has("/port", "80");

    with_role(APPLY, "data: {port: 80}").runs();
    for right in [
        "- apply: {name: role.yaml, data: {port: 82}}",
        "- apply: {name: role.yaml, data: '{{ Data }}'}",
        "- apply: {name: role.yaml, control: {if: 'false'}}",
        "- apply: {name: role.yaml}\n- file: {name: /own, content: '{{ Data.port }}'}",
    ] {
        with_role(right, "data: {port: 81}").runs();
    }
}

#[test]
fn a_key_must_reach_the_role_of_a_role() {
    let through = |apply| {
        let site = with_role("- apply: {name: outer.yaml}", "data: {port: 81}");
        site.file("outer.yaml", &manifest("", apply))
    };
    through(APPLY).stops("port does not reach the role");
    through("- apply: {name: role.yaml, data: {port: 82}}").runs();
}

#[test]
fn a_default_in_the_code_of_a_role_counts_if_it_differs() {
    let role = manifest(
        "",
        "- file: {name: /port, content: '{{ Data.port ?? 80 }}'}",
    );
    let with = |data| site(APPLY).with(data).file("role.yaml", &role);
    with("data: {port: 81}").stops("port does not reach the role");
    with("data: {port: 80}").passes_the_check();
}

#[test]
fn a_kept_key_of_another_machine_fails_only_the_check() {
    let site = with_role(APPLY, LEVEL).with("overrides: {'stage:prod': {port: 81}}");
    site.clone().facts(PROD).stops("does not reach the role");
    let elsewhere = site.facts(TEST);
    elsewhere.warns("[kept-from-role]").has("/port", "80");
    elsewhere.fails_the_check("does not reach the role");
}

#[test]
fn a_kept_key_that_another_value_reads_is_a_warning() {
    let site = with_role(APPLY, "data: {port: 81, url: 'x:{{ Data.port }}'}");
    site.warns("[kept-from-role]");
    site.passes_the_check();
}

#[test]
fn a_misspelt_parameter_fails_its_role() {
    let wrong = with_role("- apply: {name: role.yaml, data: {prot: 81}}", "");
    wrong.stops("did you mean port?");
    wrong.run_unchecked().lacks("/port").has("/last", "x");
    wrong.allowing("unknown-key").runs().has("/port", "80");
    let note = with_role("- apply: {name: role.yaml, data: {contact: me}}", "").strict();
    note.warns("[unknown-key]");
    note.passes_the_check();
}

#[test]
fn a_level_that_finds_no_override_is_skipped() {
    for level in [
        "env:{{ lookup(\"facts.env\") }}",
        "env:{{ Facts.env }}",
        "env:%{env}",
        "host:{{ Facts.stage }}",
    ] {
        let site = site(PRINT).facts(PROD).strict().with(&format!(
            "hierarchy: {{order: ['{level}', other]}}\ndata: {{port: 80}}\n\
             overrides: {{other: {{port: 81}}}}"
        ));
        site.warns("[level-fact]").has("/port", "81");
        site.passes_the_check();
        site.allowing("level-fact").runs();
    }
}

#[test]
fn a_misspelt_fact_of_a_level_fails_only_the_check() {
    let site = staged("{'stage:prod': {port: 81}}").strict();
    let site = site.facts(r#"{"stgae": "prod"}"#);
    site.warns("[level-fact]").has("/port", "80");
    site.fails_the_check("did you mean");
}

#[test]
fn a_misspelt_override_fails_the_readers_of_its_keys() {
    for name in ["stag:prod", "stage-prod"] {
        let wrong = staged(&format!("{{'{name}': {{port: 81}}}}"));
        wrong.stops("matches no level");
        wrong.run_unchecked().lacks("/port").has("/last", "x");
    }
    let elsewhere = staged("{'stage:dev': {}, 'stag:prod': {port: 81}}").facts(TEST);
    elsewhere.warns("[unused-key]").has("/port", "80");
    elsewhere.fails_the_check("matches no level");
    let retired = staged("{'stage:prod': {}, 'env:old': {port: 81}}").strict();
    retired.warns("[unused-key]");
    retired.passes_the_check();
}

#[test]
fn a_level_that_reads_data_is_an_error_if_it_misses_an_override() {
    let staged = |stage: &str| {
        site(PRINT).with(&format!(
            "hierarchy: {{order: ['stage:{{{{ Data.stage }}}}']}}\n\
             data: {{stage: {stage}, port: 80}}\noverrides: {{'stage:prod': {{port: 81}}}}"
        ))
    };
    staged("prod").stops("[data-in-level]");
    staged("test").warns("[data-in-level]").has("/port", "80");
}

#[test]
fn a_level_that_reads_a_built_value_is_an_error_if_it_misses_an_override() {
    let staged = |stage: &str| {
        let first = "data: {kind: test, stage: '{{ Data.kind }}'}";
        let second = "hierarchy: {order: ['stage:{{ Data.stage ?? \"\" }}']}\ndata: {port: 80}\n\
                      overrides: {'stage:prod': {port: 81}}";
        sharing(site(PRINT), &[first, second]).with(&format!("data: {{kind: {stage}}}"))
    };
    staged("prod").stops("[unseen-value]");
    staged("dev").warns("[unseen-value]").has("/port", "80");
}

#[test]
fn each_rule_of_a_key_is_checked() {
    let with = |port: u32| {
        site(PRINT).with(&format!(
            "data:\n  # @validate value > 1024\n  # @validate value < 9000\n  port: {port}"
        ))
    };
    with(8080).runs();
    with(80).stops("failed validation \"value > 1024\"");
    with(9999).stops("failed validation \"value < 9000\"");
}

#[test]
fn a_rule_tests_a_whole_list_or_each_item() {
    let with = |rule: &str, value: &str| {
        let site = site("- file: {name: /all, content: '{{ toJSON(Data.all) }}'}");
        site.with(&format!("data:\n  # @validate {rule}\n  all: {value}"))
    };
    for (rule, right, wrong) in [
        ("len(value) > 0", "[alice]", "[]"),
        ("len(value) > 0", "{a: 1}", "{}"),
        ("isIPv4(value)", "[192.0.2.1]", "[192.0.2.1, gate]"),
        ("isIPv4(value)", "[]", "[[gate]]"),
        ("value > 1024", "[8080]", "[8080, 80]"),
        ("value in ['a', 'b']", "[a, b]", "[a, c]"),
        ("value != 'root'", "[alice]", "[root]"),
        ("'alice' in value", "[alice, bob]", "[bob]"),
    ] {
        with(rule, right).runs();
        with(rule, wrong).stops("failed validation");
        with(rule, wrong).allowing("skipped-rule").runs();
    }
    with("isIPv4(value)", "{gate: 192.0.2.1}").warns("[skipped-rule]");
}

#[test]
fn a_misspelt_rule_fails_the_readers_of_its_key() {
    let with = |word: &str| site(PRINT).with(&format!("data:\n  # {word}\n  port: 80"));
    for wrong in [
        "@requir",
        "@valdiate value > 1024",
        "@validate(value > 1024)",
    ] {
        with(wrong).stops("unknown annotation");
        with(wrong).run_unchecked().has("/last", "x");
    }
    with("@todo raise this").strict().warns("[unknown-key]");
    with("@todo raise this").passes_the_check();
}

#[test]
fn a_shared_file_cannot_list_shared_files() {
    let listing = "data: {}\nccm: {shared_data: [more.yaml]}";
    let site = sharing(with_role(APPLY, ""), &[listing]);
    site.warns("[unloaded-file]");
    site.file("more.yaml", "data: {port: 81}")
        .stops("is not loaded");
}

#[test]
fn a_value_that_misses_a_change_of_its_own_file_fails_its_readers() {
    let files = [
        "data: {domain: old}",
        "data: {domain: new, mail: {relay: 'mail.{{ Data.domain }}', port: 25}}",
    ];
    let printing = |key: &str| {
        let resource = format!("- file: {{name: /a, content: '{{{{ Data.mail.{key} }}}}'}}");
        sharing(site(&resource), &files)
    };
    printing("relay").stops("does not see the domain of its own file");
    printing("port").warns("[earlier-value]");
}

#[test]
fn a_value_that_is_built_from_a_replaced_key_fails_its_readers() {
    let built = |value: &str, later: &str| {
        let site = site("- file: {name: /a, content: '{{ Data.relay }}'}");
        let second = format!("data: {{relay: 'mail.{{{{ {value} }}}}'}}");
        let third = format!("data: {{domain: '{later}'}}");
        sharing(site, &["data: {domain: old}", &second, &third])
    };
    let wrong = built("Data.domain", "new");
    wrong.stops("[earlier-value]");
    wrong.allowing("earlier-value").runs().has("/a", "mail.old");
    built("Data.domain ?? 1", "new").warns("[earlier-value]");
    built("Data.domain", "{{ Data.domain }}.org").warns("[earlier-value]");
}

#[test]
fn a_role_must_not_reset_a_value_with_a_file_of_its_caller() {
    let with = |sections: &str| {
        let role = format!(
            "{}  shared_data: [0.yaml, own.yaml]\n",
            manifest(sections, PRINT)
        );
        let site = site(APPLY).file("role.yaml", &role);
        let site = site.file("own.yaml", "data: {}").with("data: {port: 81}");
        sharing(site, &["data: {port: 80}"])
    };
    with("").stops("[role-resets-value]");
    let allowed = with("").allowing("role-resets-value");
    allowed.runs().has("/port", "80");
    let own = with("data: {port: 82}");
    own.warns("[role-resets-value]").has("/port", "82");
}

#[test]
fn a_whole_map_with_a_wrong_value_is_an_error_where_it_is_used() {
    let with = |resources: &str| {
        let listing = "data: {web: {name: a}}\nccm: {shared_data: [more.yaml]}";
        let site = sharing(site(resources), &[listing]);
        site.file("more.yaml", "data: {web: {port: 81}}")
    };
    let printed = with("- file: {name: /a, content: '{{ toJSON(Data.web) }}'}");
    printed.stops("[doubtful-map]");
    printed.allowing("doubtful-map").runs();
    let role = manifest("", "- file: {name: /a, content: '{{ Data.web.name }}'}");
    let passed = with("- apply: {name: role.yaml, data: '{{ Data }}'}").file("role.yaml", &role);
    passed.passes_the_check();
}

#[test]
fn misspelt_defaults_fail_their_list() {
    let list = |name: &str| {
        site(&format!(
            "- exec:\n  - {name}: {{command: 'true'}}\n  - other: {{command: 'true'}}"
        ))
    };
    list("default").stops("write `defaults`");
    assert!(list("default").run_unchecked().host.calls().is_empty());
    list("default").allowing("lone-defaults").passes_the_check();
    list("'default'").passes_the_check();
}

#[test]
fn lone_defaults_fail_the_later_resources_of_their_type() {
    let wrong = site("- file: [defaults: {mode: '0600'}]\n- file: [/secret: {content: x}]");
    wrong.stops("[lone-defaults]");
    wrong.run_unchecked().has("/first", "x").lacks("/secret");
    wrong.allowing("lone-defaults").runs();
    site("- exec: [defaults: {timeout: 5s}]").warns("[lone-defaults]");
}

#[test]
fn an_unknown_name_of_a_slip_is_a_warning() {
    let site = site("").allowing("of-a-later-release").strict();
    site.warns("[unknown-warning]");
    site.passes_the_check();
}

#[test]
fn an_override_that_a_typing_error_hides_stops_the_readers_of_its_keys() {
    let with = |level: &str, name: &str, read: &str| {
        let site = site(&format!(
            "- file: {{name: /a, content: '{{{{ Data.{read} }}}}'}}"
        ));
        site.facts(r#"{"stage": "prod"}"#).with(&format!(
            "hierarchy:\n  order:\n    - {level}\ndata: {{port: 80, other: 1}}\n\
             overrides: {{'{name}': {{port: 81}}}}"
        ))
    };
    let right = "'stage:{{ Facts.stage }}'";
    with(right, "stage:prod", "port").runs().has("/a", "81");
    with(right, "stage:test", "port").runs().has("/a", "80");
    for (level, name, text) in [
        (right, "stage:Prod", "case-sensitive"),
        ("stage:{{ Facts.stage }}\"", "stage:prod", "not opened"),
        ("'stage:{ Facts.stage }}'", "stage:prod", "plain text"),
        ("'stage:{{ Facts.stage }'", "stage:prod", "plain text"),
    ] {
        with(level, name, "port").stops(text);
        with(level, name, "other").warns(text);
    }
}

#[test]
fn a_misspelt_map_counts_although_a_later_level_has_other_keys_of_it() {
    let with = |later: &str| {
        site("- file: {name: /a, content: '{{ Data.backup.on }}'}").with(&format!(
            "hierarchy: {{order: [a, b], merge: deep}}\ndata: {{backup: {{on: 0, hour: 1}}}}\n\
             overrides: {{a: {{backpu: {{on: 1}}}}, b: {{backup: {later}}}}}"
        ))
    };
    with("{hour: 2}").stops("backpu");
    with("{on: 2}").warns("backpu").has("/a", "2");
}

#[test]
fn data_with_the_wrong_indentation_stops_the_manifest() {
    let shared = |text| sharing(site(PRINT).with("data: {port: 80}"), &[text]);
    shared("data: {}\nhierarchy:\n  order: [a]\n  overrides: {a: {port: 81}}").stops("no effect");
    shared("data:\nport: 81").stops("data");
    shared("data: {port: 81}\nversion: 3").warns("has no effect");
}
