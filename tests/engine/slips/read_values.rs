//! Values that code prints or compares in a way that its author has hardly meant.

use ccm_core::host::memory::Reply;

use super::names::{jet, printing, role};
use super::site::{Site, site};

const FACTS: &str = r#"{"peers": ["a", "b"], "tls": "true", "release": "4.19",
    "network": {"default_ipv4": ""},
    "host": {"info": {"platform": "debian", "platformFamily": "debian",
        "platformVersion": "12.11", "packageArch": "amd64", "kernelArch": "x86_64"}}}"#;

fn only_if(condition: &str) -> Site {
    let text = format!("- file: {{name: /a, content: x, control: {{if: \"{condition}\"}}}}");
    site(&text).facts(FACTS)
}

#[test]
fn no_is_not_a_condition() {
    let data = "data: {root: 'no'}";
    let wrong = jet("[[ if Data.root ]]yes[[ end ]]").with(data);
    wrong.stops("are strings");
    wrong.allowing("text-condition").runs().has("/a", "yes");
    let printed = jet("[[ if Data.root ]]Root [[ Data.root ]][[ end ]]").with(data);
    printed.warns("are strings").has("/a", "Root no");
    printed.strict().warns("are strings");
}

#[test]
fn a_text_is_not_compared_with_a_boolean() {
    let data = "data: {tls: 'true'}";
    only_if("Data.tls == true").with(data).stops("never equal");
    let both = only_if("Facts.release != '' && Data.tls == true");
    both.with(data).fails("never equal");
    only_if("Facts.tls == true").fails("never equal");
    only_if("Data.tls == 'true'").with(data).runs();
}

#[test]
fn a_list_or_map_is_not_printed() {
    let with = |value: &str| printing("={{ Data.x }}").with(&format!("data: {{x: {value}}}"));
    with("[a, b]").stops("is a list");
    with("[22, 80]").stops("is a list");
    with("[22]").runs().has("/a", "=[22]");
    with("[a, b]").allowing("printed-list").runs();
    with("[1, null]").allowing("printed-list").stops("<nil>");
    with("{a: b}").stops("is a map");
    with("{a: b}").allowing("printed-map").runs();
}

#[test]
fn a_value_of_the_machine_fails_only_its_resource() {
    let data = "data: {built: '{{ Facts.peers }}', both: {own: [a, b], far: '{{ Facts.peers }}'}}";
    let with = |site: Site| site.with(data).facts(FACTS);
    let inner = role("- file: {name: /a, content: '={{ Data.x }}'}");
    let passing = |code: &str| {
        let apply = format!("- apply: {{name: role.yaml, data: {{x: '{{{{ {code} }}}}'}}}}");
        site(&apply).file("role.yaml", &inner)
    };
    let each = |code: &str| {
        let each = format!("each: '{{{{ [{code}] }}}}'");
        site(&format!(
            "- file: {{name: /a, content: '={{{{ Item }}}}', {each}}}"
        ))
    };
    let variable = |code: &str| jet(&format!("[[ x := {code} ]][[ x ]]"));
    let direct = |code: &str| printing(&format!("{{{{ Facts.release }}}} {{{{ {code} }}}}"));
    let scaffold = |code: &str| {
        let data = format!("data: {{x: '{{{{ {code} }}}}'}}");
        site(&format!(
            "- scaffold: {{name: /d, source: t, engine: go, {data}}}"
        ))
        .file("t/a", "{{ .Data.x }}")
    };
    let all: [&dyn Fn(&str) -> Site; 5] = [&direct, &variable, &each, &passing, &scaffold];
    for reading in all {
        for code in ["Facts.peers", "Data.built", "Data.both.far"] {
            with(reading(code)).fails("is a list").lacks("/a");
        }
        with(reading("Data.both.own")).stops("is a list");
    }
}

#[test]
fn a_word_of_the_machine_is_not_a_read() {
    for template in [
        "[[ file := Data.all ]][[ file ]]",
        "[[ x := true ? Data.all : \"facts.txt\" ]][[ x ]]",
        "[[ x := true ? Data.all : Facts.peers ]][[ x ]]",
    ] {
        jet(template).with("data: {all: [a, b]}").stops("is a list");
    }
}

#[test]
fn a_slip_after_a_read_of_the_machine_fails_only_its_resource() {
    let with = |template| jet(template).with("data: {all: [a, b]}").facts(FACTS);
    with("[[ if Facts.release ]][[ Data.all ]][[ end ]]").fails("is a list");
    with("[[ Data.all ]][[ Facts.release ]]").stops("is a list");
    with("[[ Facts.release ]][[ Data.none ]]").stops("Data.none");
}

#[test]
fn a_value_stays_the_machines_through_copies_files_and_roles() {
    let inner = role("- file: {name: /a, content: '={{ Data.web.far }}'}");
    let data = "data: {a: {far: '{{ Facts.peers }}'}, web: '{{ Data.a }}'}";
    for given in [
        "{web: '{{ Data.a }}'}",
        "{web: '{{ Data.web }}'}",
        "'{{ Data }}'",
    ] {
        let site = site(&format!("- apply: {{name: r.yaml, data: {given}}}"));
        let site = site.with(data).file("r.yaml", &inner);
        site.facts(FACTS).fails("is a list");
    }
    let site = site("- apply: {name: r.yaml}").setting("shared_data: [a.yaml, b.yaml]");
    site.file("a.yaml", "data: {peers: '{{ Facts.peers }}'}")
        .file("b.yaml", "data: {web: {far: '{{ Data.peers }}'}}")
        .file("r.yaml", &inner)
        .facts(FACTS)
        .fails("is a list");
}

#[test]
fn a_misplaced_fact_fails_where_the_right_one_gives_another_answer() {
    for test in [
        "Facts.platform == 'debian'",
        "'debian' != Facts.platform",
        "Facts.platform in ['debian', 'ubuntu']",
        "Facts.platform not in ['debian']",
        "Facts.platform startsWith 'deb'",
        "Facts.platform matches '^deb'",
    ] {
        let wrong = only_if(test);
        wrong.fails("Facts.host.info.platform").lacks("/a");
        wrong.allowing("missing-name").runs();
    }
    only_if("Facts.platform == 'appliance'").warns("Facts.host.info.platform");
    only_if("Facts.platform == 'a' || Data.os == 'debian'").warns("Facts.platform");
    only_if("(Facts.platform ?? '') == 'debian' || Facts.platform == nil").runs();
    let in_jet = jet("[[ if Facts.platform == \"debian\" ]]x[[ end ]]");
    in_jet.facts(FACTS).fails("another answer");
    let in_go = site("- scaffold: {name: /d, source: t, engine: go}").facts(FACTS);
    let in_go = in_go.file("t/a", "{{ if eq .Facts.platform \"debian\" }}x{{ end }}");
    in_go.fails("another answer");
    let built = printing("{{ Data.on }}").facts(FACTS);
    let built = built.with("data: {on: '{{ Facts.platform == `debian` }}'}");
    built.fails("Facts.platform");
}

#[test]
fn an_optional_fact_may_be_missing_in_a_comparison() {
    for test in [
        "Facts?.platform == 'debian'",
        "'debian' == Facts?.platform",
        "Facts?.platform in ['debian', 'ubuntu']",
        "Facts?.platform startsWith 'deb'",
        "Facts?.platform matches '^deb'",
    ] {
        only_if(test).runs().lacks("/a");
    }
    only_if("Facts?.relaese == '4.19'").fails("Facts.release");
    for test in [
        "Facts.platform == Facts?.host.info.platform",
        "Facts?.rack == 'a' || Facts.platform == 'debian'",
        "let name = Facts.platform; name == 'debian'",
    ] {
        only_if(test).fails("another answer");
    }
}

#[test]
fn the_division_and_the_trim_mark_of_jinja_stop_the_run() {
    let data = "data: {n: 8, by: 2, half: '{{ Data.n // 2 }}'}";
    for wrong in [
        "{{ Data.n // 2 }}",
        "{{ Data.n//Data.by }}",
        "{{ (Data.n + 1) // 2 | int }}",
        "{{ Data.half }}",
        "={{- Data.n }}",
        "{{ template('a.templ') }}",
    ] {
        let site = printing(wrong).with(data).file("a.templ", "{{- Data.n }}");
        site.stops("[jinja-text]");
        site.allowing("jinja-text").runs();
    }
    only_if("5 > Data.n // 2").with(data).stops("[jinja-text]");
    for right in [
        "{{ 'a // 2' }}",
        "{{ Data.n // 2 cores }}",
        "{{ Data.n // old }}",
        "{{ Data.n /* // 2 */ }}",
        "{{ Data.n\\n// Data.by\\n}}",
        "{{-Data.n}} {{ - Data.n }}",
    ] {
        printing(right).with("data: {n: 8}").runs();
    }
}

#[test]
fn a_map_is_not_sorted() {
    let with = |code: &str| printing(code).with("data: {x: {a: 1}}");
    let wrong = with("={{ join(sort(Data.x), ' ') }}");
    wrong.stops("sort() of a map");
    wrong.allowing("sorted-map").runs().has("/a", "=");
    with("={{ join(keys(Data.x), ' ') }}").runs();
}

#[test]
fn an_empty_address_is_not_printed() {
    let wrong = printing("{{ Facts.network.default_ipv4 }}:22").facts(FACTS);
    wrong.fails("no default route").lacks("/a");
    wrong.allowing("empty-address").runs().has("/a", ":22");
}

#[test]
fn a_final_nul_counts_where_it_changes_the_result() {
    let on_board =
        |site: Site| site.on(|host| host.with_command("/bin/model", Reply::says("Board 4\0")));
    let printed = on_board(printing("{{ output(['/bin/model']) }}"));
    printed.fails("NUL byte").lacks("/a");
    printed.allowing("final-nul").runs();
    let testing = |test: &str| on_board(only_if(&format!("output(['/bin/model']) {test}")));
    for test in ["== 'Board 4'", "in ['Board 4']", "endsWith '4'"] {
        testing(test).fails("NUL byte");
    }
    testing("contains 'Board'").runs().has("/a", "x");
    testing("== 'Board 5'").runs();
}

#[test]
fn another_word_for_a_fact_counts_if_it_is_compared() {
    for test in [
        "platformVersion == '12'",
        "platform == 'Debian'",
        "packageArch in ['x86_64', 'i686']",
    ] {
        let wrong = only_if(&format!("Facts.host.info.{test}"));
        wrong.fails("[fact-value]");
        wrong.allowing("fact-value").runs().lacks("/a");
    }
    let in_jet = jet("[[ if Facts.host.info.platformVersion == \"12\" ]]x[[ end ]]");
    in_jet.facts(FACTS).fails("[fact-value]");
    only_if("Facts.host.info.platform == 'rocky' && Facts.host.info.packageArch == 'x86_64'")
        .runs();
}

#[test]
fn a_comparison_with_a_wrong_answer_fails_its_resource() {
    let line = only_if("file('/mode') == 'on'").file("/mode", "on\n");
    line.fails("final line break");
    line.allowing("final-line-break").runs();
    let order = only_if("Facts.release >= '4.8'");
    order.fails("letter by letter");
    order.allowing("text-order").runs();
    let missing = only_if("Data.domain != ''").with("data: {port: 1}");
    missing.fails("[missing-text]");
    missing.allowing("missing-text").runs().has("/a", "x");
}

#[test]
fn a_quoted_variable_stops_the_run_although_its_resource_is_skipped() {
    let wrong = only_if("Facts.release == '{{ Data.release }}'").with("data: {release: a}");
    wrong.stops("between quotes");
    wrong.allowing("quoted-variable").runs().lacks("/a");
}

#[test]
fn a_mistyped_question_fails_its_resource() {
    let joined = only_if("succeeds(['id -u', 'ann'])");
    joined.fails("its own item");
    joined.allowing("joined-words").runs();
    let star = only_if("fileExists('/*.pem')");
    star.warns("literally");
    let star = star.file("/a.pem", "x");
    star.fails("literally");
    star.allowing("literal-wildcard").runs().lacks("/a");
}

#[test]
fn a_printed_list_of_resources_fails_only_what_a_fact_has_spoilt() {
    let listing = |list: &str| {
        let site = site("- apply: {name: role.yaml}").facts(FACTS);
        let site = site.file("role.yaml", "ccm: {resources_jet_file: list.jet}");
        let uplink = "- file:\n    name: /b\n    content: dhcp\n";
        site.file("list.jet", &[uplink, list].concat())
    };
    let address = "- file:\n    name: /a\n    content: to [[ Facts.network.default_ipv4 ]]\n";
    let outcome = listing(address).fails("no default route");
    outcome.lacks("/a").has("/b", "dhcp");
    let removal = "[[ if Facts.host.info.platformVersion != \"12\" ]]\n\
                   - file: {name: /db, ensure: absent}\n[[ end ]]";
    let outcome = listing(removal).file("/db", "rows").fails("[fact-value]");
    outcome.has("/db", "rows").has("/b", "dhcp");
}
