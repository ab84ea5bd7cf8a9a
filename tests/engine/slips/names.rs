//! Names that are missing or null.

use ccm_core::host::memory::Reply;

use super::site::{Site, site};

const REMOVAL: &str = "- file: {name: /db, ensure: absent, control: {unless: CONDITION}}";

fn removal_unless(condition: &str) -> Site {
    site(&REMOVAL.replace("CONDITION", &format!("\"{condition}\""))).file("/db", "rows")
}

pub(super) fn printing(text: &str) -> Site {
    site(&format!("- file: {{name: /a, content: \"{text}\"}}"))
}

pub(super) fn jet(template: &str) -> Site {
    printing("{{ jet('a.jet') }}").file("a.jet", template)
}

pub(super) fn role(resources: &str) -> String {
    let lines: String = resources.lines().map(|it| format!("    {it}\n")).collect();
    format!("ccm:\n  resources:\n{lines}")
}

#[test]
fn a_misspelt_name_stops_the_run() {
    let guarded = removal_unless("Data.keep_dbb").with("data: {keep_db: true}");
    guarded
        .stops("did you mean Data.keep_db?")
        .has("/db", "rows");
    guarded.allowing("missing-name").runs().lacks("/db");
    let default = printing("{{ Data.vln ?? 1 }}").with("data: {vlan: 2}");
    default.stops("Data.vln");
    default.allowing("missing-name").runs().has("/a", "1");
    let both = printing("{{ Data.vln ?? 1 }} {{ Data.vlan }}").with("data: {vlan: 2}");
    both.runs().has("/a", "1 2");
}

#[test]
fn another_word_that_nothing_reads_only_warns() {
    for (name, key) in [("wan_ip", "wan_if"), ("vlan", "lan"), ("user", "users")] {
        let (data, hint) = (format!("data: {{{key}: 2}}"), format!(".{key}?"));
        for site in [
            printing(&format!("{{{{ Data.{name} ?? 1 }}}}")).with(&data),
            printing(&format!("{{{{ lookup('data.{name}', 1) }}}}")).with(&data),
            jet(&format!("[[ isset(Data.{name}) ? 2 : 1 ]]")).with(&data),
            printing(&format!("{{{{ Data.web.{name} ?? 1 }}}}"))
                .with(&format!("data: {{web: {{{key}: 2}}}}")),
            site(&format!(
                "- file: {{name: /a, content: '{{{{ Item.{name} ?? 1 }}}}', each: [{key}: 2]}}"
            )),
        ] {
            site.warns(&hint).has("/a", "1");
            site.passes_the_check();
            site.strict().warns(&hint);
        }
        let built = format!("data: {{{key}: 2, built: '{{{{ Data.{name} ?? 1 }}}}'}}");
        printing("{{ Data.built }}")
            .with(&built)
            .warns(name)
            .has("/a", "1");
        let index = printing(&format!("{{{{ Data['{name}'] ?? 1 }}}}"));
        index.with(&data).runs();
    }
    let default = printing("{{ Data.wan_ip ?? 1 }}");
    let levels = "hierarchy: {order: [all]}\ndata: {}\noverrides: {all: {wan_if: 2}}";
    default.with(levels).warns("[unused-key]").has("/a", "1");
    let fact = printing("{{ Facts.wan_ip ?? 1 }}").facts(r#"{"wan_if": 2}"#);
    fact.warns("Facts.wan_if").has("/a", "1");
}

#[test]
fn another_word_lets_no_removal_run() {
    let removal = removal_unless("Data.keep_dv").with("data: {keep_db: true}");
    removal.fails("Data.keep_db").has("/db", "rows");
}

#[test]
fn a_misspelt_name_that_cannot_be_printed_stops_the_run() {
    let data = "data: {port: 80}";
    printing("={{ Data.prot }}").with(data).stops("Data.prot");
    let template = printing("{{ template('a.templ') }}").file("a.templ", "={{ Data.prot }}");
    template.with(data).stops("Data.prot");
    let named = role("- file: {name: '/a{{ Data.prot }}', content: x}");
    let parent = site("- apply: {name: role.yaml}");
    let parent = parent.file("role.yaml", &format!("{data}\n{named}"));
    parent.stops("Data.prot");
}

#[test]
fn a_misspelt_fact_fails_only_its_resource() {
    let fact = printing("{{ Facts.rakc ?? 1 }}").facts(r#"{"rack": 7}"#);
    fact.fails("Facts.rakc").lacks("/a");
}

#[test]
fn another_word_among_the_facts_is_not_similar() {
    let facts = r#"{"lan": 1, "http_port": 80}"#;
    let text = "{{ Facts.wan ?? 2 }} {{ Facts.https_port ?? 443 }}";
    printing(text).facts(facts).runs().has("/a", "2 443");
}

#[test]
fn a_key_of_another_override_fails_only_its_resource() {
    let data = "hierarchy: {order: ['{{ Facts.unit }}']}\ndata: {lan: a}\n\
                overrides: {gate: {wan: b}}";
    let on_other = |site: Site| site.with(data).facts(r#"{"unit": "other"}"#);
    on_other(jet("[[ Data.wan ]]")).fails("Data.wan");
    on_other(printing("={{ Data.wan }}")).fails("Data.wan");
    on_other(printing("{{ Data.wan ?? 1 }}")).runs();
}

#[test]
fn jet_prints_no_missing_name() {
    let wrong = jet("allow [[ Data.network ]];").with("data: {port: 1}");
    wrong.stops("Data.network");
    wrong.allowing("missing-name").runs().has("/a", "allow ;");
    let fact = jet("[[ Facts.unit ]]").facts(r#"{"os": "linux"}"#);
    fact.fails("Facts.unit");
}

#[test]
fn jet_may_print_a_field_that_other_entries_have() {
    let template = "[[ range _, h := Data.hosts ]][[ h.name ]][[ h.note ]] [[ end ]]";
    let with = |hosts: &str| jet(template).with(&format!("data: {{hosts: {hosts}}}"));
    let some = with("[{name: a}, {name: b, note: '!'}]");
    some.warns("h.note").has("/a", "a b! ");
    with("[{name: a}, {name: b}]").stops("h.note");
    let each = "- file: {name: '/{{ Item.name }}', content: \"{{ jet('a.jet') }}\", \
                each: [{name: a}, {name: b, note: x}]}";
    site(each)
        .file("a.jet", "[[ Item.note ]]")
        .warns("Item.note");
}

#[test]
fn a_missing_name_that_is_printed_fails_its_resource() {
    let with = |text| printing(text).with("data: {port: 1}");
    with("{{ upper(string(Data.zone)) }}").fails("Data.zone");
    with("home={{ Environ.CCM_UNSET }}").fails("CCM_UNSET");
    with("home={{ Environ.CCM_UNSET ?? '' }}").runs();
    with("{{ Data.zone == 'a' ? 'x' : 'y' }}").warns("Data.zone");
}

#[test]
fn a_missing_name_lets_no_removal_or_command_run() {
    let data = "data: {port: 1}";
    let removal = removal_unless("Data.keep").with(data);
    removal.fails("Data.keep").has("/db", "rows");
    removal.fails_the_check("Data.keep");
    let default = removal_unless("Data.keep ?? false");
    default.with(data).runs().lacks("/db");
    let command = |word: &str| {
        let text = format!("- exec: {{name: /bin/wipe, control: {{{word}: Data.keep}}}}");
        (site(&text).with(data)).on(|host| host.with_command("/bin/wipe", Reply::exits(0)))
    };
    command("unless").fails("Data.keep");
    command("if").warns("Data.keep");
    let state = "- file: {name: /db, ensure: \"{{ Data.keep == true ? 'present' : 'absent' }}\"}";
    let computed = site(state).with(data).file("/db", "rows");
    computed.fails("Data.keep").has("/db", "rows");
    let purge = "- file: {name: /d, ensure: directory, source: d, recurse: true, purge: true, \
                 control: {unless: Data.keep}}";
    site(purge).with(data).file("d/a", "x").fails("Data.keep");
}

#[test]
fn a_missing_switch_only_warns_unless_the_manifest_is_strict() {
    for control in [
        "control: {unless: Data.maintenance}",
        "control: {unless: Item.maintenance}, each: [{name: a}]",
    ] {
        let site = site(&format!("- file: {{name: /a, content: x, {control}}}"));
        let site = site.with("data: {port: 1}");
        site.warns("maintenance").has("/a", "x");
        site.passes_the_check();
        site.strict().stops("maintenance");
    }
}

#[test]
fn a_misspelt_field_of_an_entry_stops_the_run() {
    let each = "- file: {name: /a, content: x, each: [{disabled: true}], \
                control: {unless: Item.disabeld}}";
    site(each).stops("Item.disabeld");
}

#[test]
fn a_role_that_a_missing_name_lets_run_removes_nothing() {
    let roles = "- apply: {name: outer.yaml, control: {unless: Data.keep}}\n\
                 - apply: {name: other.yaml}";
    let inner = role("- file: {name: /db, ensure: absent}\n- file: {name: /a, content: x}");
    let site = (site(roles).with("data: {port: 1}"))
        .file("outer.yaml", &role("- apply: {name: inner.yaml}"))
        .file("inner.yaml", &inner)
        .file("other.yaml", &role("- file: {name: /old, ensure: absent}"))
        .file("/db", "rows")
        .file("/old", "x");
    let outcome = site.fails("Data.keep");
    outcome.has("/db", "rows").has("/a", "x").lacks("/old");
    site.fails_the_check("Data.keep");
    site.allowing("missing-name").runs().lacks("/db");
}

#[test]
fn a_lookup_needs_its_variable() {
    let wrong = printing("{{ lookup('port', 80) }}").with("data: {port: 1}");
    wrong.stops("lookup never finds");
    wrong.allowing("missing-name").runs().has("/a", "80");
}

#[test]
fn a_field_that_other_entries_have_may_choose_a_command_or_a_removal() {
    let with = |resource| {
        let site = site(resource).file("/ann", "").file("/bob", "");
        site.with("data: {users: [{name: ann, stays: true}, {name: bob}]}")
    };
    for resource in [
        "- file: {name: '/{{ Item.name }}', ensure: absent, each: '{{ filter(Data.users, #.stays != true) }}'}",
        "- file: {name: '/{{ Item.name }}', ensure: absent, each: '{{ Data.users }}', control: {unless: Item.stays == true}}",
    ] {
        let outcome = with(resource).warns("stays does not exist");
        outcome.has("/ann", "").lacks("/bob");
        let unknown = resource.replace("stays", "is_kept");
        let site = site(&unknown).file("/bob", "");
        let site = site.with("data: {users: [{name: bob}]}");
        site.fails("is_kept does not exist").has("/bob", "");
    }
}

#[test]
fn a_field_that_other_entries_have_may_be_printed_beside_purge() {
    let site = site("- scaffold: {name: /out, source: t, purge: true}");
    let site = site.file("t/a", "[[ range _, s := Data.all ]][[ s.tls ]];[[ end ]]");
    let site = site.with("data: {all: [{n: a, tls: ssl}, {n: b}]}");
    site.warns("prints nothing").has("/out/a", "ssl;;");
}

#[test]
fn an_unset_variable_fails_the_resources_of_a_role_that_use_it() {
    let with = |content: &str| {
        let role = format!("ccm: {{resources: [file: {{name: /out, content: '{content}'}}]}}");
        site("- apply: {name: r.yaml, data: {sub: '{{ Environ.NOPE }}'}}").file("r.yaml", &role)
    };
    with("a/{{ Data.sub }}").fails("NOPE").lacks("/out");
    with("a").run_unchecked().has("/out", "a");
}

#[test]
fn json_has_a_null_that_is_declared() {
    let site = site("- file: {name: /out, content: 'p = {{ toJSON(Data.proxy) }}'}");
    let declared = site.clone().with("data: {proxy: null}");
    declared.runs().has("/out", "p = null");
    site.fails("Data.proxy does not exist");
}

#[test]
fn the_check_leaves_alone_what_an_earlier_resource_writes() {
    let role = "ccm: {shared_data: [/local.yaml], resources: [file: {name: /out, content: \"{{ jet('t.jet') }}\"}]}";
    site("- file: {name: /local.yaml, content: 'data: {token: a}'}\n- apply: {name: r.yaml}")
        .file("/local.yaml", "data: {}")
        .file("r.yaml", role)
        .file("t.jet", "[[ Data.token ]]")
        .runs()
        .has("/out", "a");
    site("- file: {name: /site/built, content: x}\n- file: {name: /out, content: \"{{ jet('t.jet') }}\"}")
        .file("t.jet", "[[ if fileExists(`built`) ]]a[[ else ]][[ Data.other ]][[ end ]]")
        .runs()
        .has("/out", "a");
}
