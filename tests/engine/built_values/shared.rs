//! Built values in shared files: which keys they see, and what a role gets.

use super::{HOME, TOKEN, site};

#[test]
fn a_shared_file_sees_the_final_values_of_its_own_keys() {
    let with = |top| site(top).shared("all", HOME);
    with("").gives("home", "/home/pi");
    with("")
        .shared("group", "data: {login: ann}")
        .gives("home", "/home/ann");
    with("data: {login: '${ Data.box }', box: nas}").gives("home", "/home/nas");
    with("")
        .hiera(r#"{"login": "bob"}"#)
        .gives("home", "/home/bob");
}

#[test]
fn a_shared_file_sees_new_keys_only_of_the_manifest_and_the_secrets() {
    let with = |top| site(top).shared("all", "data: {a: '${ Data.token ?? 0 }'}");
    with("data: {token: own}").gives("a", "own");
    with("").secrets(TOKEN).gives("a", "canary-4471");
    with("")
        .hiera(TOKEN)
        .warns("a", "0", "a is built from token");
    with("")
        .shared("later", "data: {token: 1}")
        .warns("a", "0", "a is built from token");
}

#[test]
fn a_key_of_an_earlier_file_has_the_value_so_far() {
    let files = site("")
        .shared("all", HOME)
        .shared(
            "app",
            "data: {home: '${ Data.home }/app', owner: '${ Data.login }'}",
        )
        .shared("group", "data: {login: ann}");
    files.gives("home", "/home/ann/app");
    files.needs("earlier-value", "owner", "pi");
}

#[test]
fn a_null_in_an_earlier_file_only_declares_a_key() {
    let for_others = "hierarchy: {order: [x-a]}\noverrides: {x-b: {token: other}}";
    for first in ["data: {token: null}", for_others] {
        let with = |top| {
            let reader = "data: {a: 'x${ Data.token ?? 0 }'}";
            site(top).shared("all", first).shared("group", reader)
        };
        let later = || with("").shared("later", "data: {token: '${ Data.n }', n: 1}");
        with("").gives("a", "x0");
        with("data: {token: own}").gives("a", "xown");
        with("").secrets(TOKEN).gives("a", "xcanary-4471");
        with("").hiera(TOKEN).gives("a", "xcanary-4471");
        later().gives("a", "x1");
        later().role("", "", "all, group").gives("a", "x1");
    }
    site("")
        .shared("all", "data: {lan: null}")
        .shared("group", "data: {lan: 1, a: '${ Data.lan }'}")
        .gives("a", "1");
}

#[test]
fn a_role_that_lists_the_files_again_finds_a_declared_key() {
    site("data: {login: ann}")
        .shared("all", "data: {login: null}")
        .shared("group", "data: {loud: '${ upper(Data.login) }'}")
        .role("", "", "all, group")
        .gives("loud", "ANN");
}

#[test]
fn a_declared_key_stays_null_only_for_the_read_that_closes_a_circle() {
    let files = site("")
        .shared("all", "data: {nets: null}")
        .shared(
            "group",
            "data: {trusted: '${ Data.nets ?? [1] }', count: '${ len(Data.nets) }'}",
        )
        .shared("later", "data: {nets: '${ concat(Data.trusted, [2]) }'}");
    files.gives("trusted", "[1]");
    files.gives("nets", "[1,2]");
    files.gives("count", "2");
}

#[test]
fn a_declared_key_stays_null_for_its_own_value_a_level_and_a_file_of_the_target() {
    let level = "
data: {a: none}
hierarchy: {order: ['${ Data.token ?? `none` }']}
overrides: {canary-4471: {a: secret}}";
    let value = "data: {a: '${ Data.token ?? `none` }'}";
    let declared = || site("").shared("all", "data: {token: null}");
    for (path, text) in [("levels", level), ("/etc/local", value)] {
        let site = declared().secrets(TOKEN).shared(path, text);
        let said = site.fails("a", "a is built from token, which a secret sets");
        assert!(!said.contains("canary"), "{said}");
    }
    declared()
        .shared("group", "data: {token: '${ Data.token ?? 1 }'}")
        .shared("later", "data: {token: '${ Data.token + 1 }'}")
        .gives("token", "2");
}

#[test]
fn a_declared_key_can_be_a_part_of_a_computed_name() {
    site("data: {stage: live}")
        .shared("all", "data: {stage: null, port_live: 80}")
        .shared("group", "data: {a: '${ Data[`port_` + Data.stage] }'}")
        .gives("a", "80");
}

#[test]
fn the_error_for_a_key_of_a_later_file_advises_to_declare_it() {
    site("")
        .shared("all", "data: {a: '${ Data.lan.zone }'}")
        .shared("group", "data: {lan: {zone: x}}")
        .fails("a", "declare that key in this file");
}

#[test]
fn a_shared_value_that_the_manifest_replaces_is_not_evaluated() {
    let failing = [
        "data: {a: '${ upper(Data.b) }', b: null}",
        "data: {a: '${ Data.missing.member }'}",
        "data: {a: '${ Data.first.member.inner }'}",
    ];
    for text in failing {
        for (own, value) in [
            ("x", "x"),
            ("[x]", "[x]"),
            ("'${ Data.c }'", "x"),
            ("['${ Data.c }']", "[x]"),
        ] {
            site(&format!("data: {{a: {own}, c: x}}"))
                .shared("first", "data: {first: {}}")
                .shared("all", text)
                .gives("a", value);
        }
    }
}

#[test]
fn a_role_can_list_the_file_of_a_replaced_value_again() {
    let with = |top: &str, role| {
        site(top)
            .shared("all", "data: {a: 1, b: '${ [Data.a] }'}")
            .shared("group", "data: {a: 2}")
            .role(role, "", "all, group")
    };
    for (own, value) in [("[3]", "[3]"), ("'${ Data.a }'", "2")] {
        with(&format!("data: {{b: {own}}}"), "").gives("b", value);
    }
    with("", "data: {b: [3]}").gives("b", "[3]");
    site("data: {b: 3}")
        .shared("all", "data: {b: '${ Data.c }', c: '${ Data.b }'}")
        .role("", "", "all")
        .gives("c", "3");
}

#[test]
fn a_replaced_shared_value_closes_no_circle() {
    let all = "data: {long: box.lan, short: '${ split(Data.long, `.`)[0] }'}";
    let own = "data: {label: nas, short: '${ Data.label }', long: '${ Data.short }.lan'}";
    site(own).shared("all", all).gives("long", "nas.lan");
    site(own)
        .shared("all", "data: {long: box.lan}")
        .shared("group", "data: {short: '${ split(Data.long, `.`)[0] }'}")
        .gives("long", "nas.lan");
}

#[test]
fn a_shared_value_is_merged_with_a_built_map() {
    let all = "data: {base: 80, ports: {web: '${ Data.base ?? 0 }'}}";
    let with = |rest| {
        let own = format!("data: {{more: {{ssh: 22}}, ports: '${{ Data.more }}', {rest}}}");
        site(&own).shared("all", all)
    };
    with("").gives("ports", "{ssh:22,web:80}");
    with("base: '${ Data.more.ssh }'").gives("ports", "{ssh:22,web:22}");
    with("base: '${ Data.ports.ssh }'").warns("ports", "{ssh:22,web:0}", "in turn");
}

#[test]
fn a_role_gets_shared_values_as_results() {
    site("")
        .shared("all", HOME)
        .role("data: {login: own}", "login: given", "")
        .gives("home", "/home/pi");
}

#[test]
fn a_role_that_lists_a_file_again_keeps_the_values_of_its_caller() {
    let again = |top, text| site(top).shared("all", text).role("", "", "all");
    again("data: {login: ann}", HOME).gives("home", "/home/ann");
    again("", HOME)
        .shared("group", "data: {login: bob}")
        .gives("home", "/home/bob");
    let reader = "data: {a: 'x${ Data.token }'}";
    again("data: {token: 1}", reader).gives("a", "x1");
    again("", reader).secrets(TOKEN).gives("a", "xcanary-4471");
}

#[test]
fn a_role_that_lists_a_file_and_sets_its_key_builds_the_value_again() {
    site("")
        .shared("all", HOME)
        .role("data: {login: web}", "", "all")
        .gives("home", "/home/web");
}

#[test]
fn a_shared_value_that_reads_its_own_map_is_told_so() {
    site("")
        .shared("all", "data: {b: {x: 1, y: '${ Data.b.x }'}}")
        .fails("b", "cannot read its own top-level key");
}
