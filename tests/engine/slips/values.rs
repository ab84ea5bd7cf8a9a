//! A slip in a value of data counts only where a resource reads that value.

use super::site::{Site, site};

const COMMA: &str = "the comma at the end";
const DIGITS: &str = "is not printed as it is written";

/// A site that writes `content` to `/out`.
fn printing(content: &str) -> Site {
    site(&format!("- file: {{name: /out, content: \"{content}\"}}"))
}

fn role(content: &str) -> String {
    format!("ccm: {{resources: [file: {{name: /out, content: \"{content}\"}}]}}")
}

#[test]
fn text_that_was_meant_as_structure_stops_its_reader() {
    for (value, code, text) in [
        (
            "\n    - alice\n      - bob",
            "Data.v[0]",
            "joins the next line",
        ),
        ("hello\"", "Data.v", "never opened"),
        ("alice,", "Data.v", COMMA),
        (
            "{tls:true}",
            "Data.v.tls ?? false",
            "reads this as one text",
        ),
        (
            "{options: nodev,nosuid}",
            "Data.v.options",
            "a key without a value",
        ),
    ] {
        let data = format!("data:\n  port: 1\n  v: {value}");
        let wrong = printing(&format!("{{{{ {code} }}}}")).with(&data);
        wrong.stops(text);
        wrong.allowing("yaml-text").runs();
        let unread = printing("{{ Data.port }}").with(&data);
        unread.warns(text);
        unread.passes_the_check();
        unread.strict().warns(text);
    }
}

#[test]
fn code_that_is_no_code_stops_its_reader() {
    for value in ["|\n    <<<<<<< HEAD\n    a", "'{{ Data.port }'"] {
        let data = format!("data:\n  port: 1\n  v: {value}");
        let wrong = printing("{{ Data.v }}").with(&data);
        wrong.stops("[unevaluated-text]");
        wrong.allowing("unevaluated-text").runs();
        printing("{{ Data.port }}").with(&data).passes_the_check();
    }
    printing("{{ Data.v }}")
        .with("data: {v: 'a ${1}'}")
        .stops("${1}");
}

#[test]
fn a_wrapped_item_only_warns() {
    let site = printing("{{ Data.v[0] }}").with("data:\n  v:\n    - a\n      b");
    site.warns("[yaml-text]").has("/out", "a b");
}

#[test]
fn a_slip_in_a_resource_is_that_of_the_resource() {
    let file = "- file:\n    name: /out\n    content: alice,";
    site(file).stops(COMMA);
    site(&format!("{file}\n    control: {{if: 'false'}}")).runs();
    let aliased = site("- file: {name: /out, content: *text}");
    aliased.with("x-text: &text alice,").stops(COMMA);
}

#[test]
fn a_slip_in_a_message_or_an_unused_anchor_fails_nothing() {
    let site = printing("x");
    site.clone().setting("post_message: Hello,").warns(COMMA);
    site.clone().with("x-text: &text Hello,").warns(COMMA);
    let site = site.setting("post_message: '{{ Data.v }}'");
    site.with("data:\n  v: Hello,").runs();
}

#[test]
fn a_replaced_value_fails_nothing() {
    for value in ["bob", "'alice,'"] {
        let data = format!("data:\n  v: alice,\noverrides: {{default: {{v: {value}}}}}");
        printing("{{ Data.v }}").with(&data).passes_the_check();
    }
    let site = printing("{{ Data.v }}").setting("shared_data: [a.yaml]");
    let site = site.file("a.yaml", "data:\n  v: alice,");
    site.stops(COMMA);
    site.with("data: {v: bob}").warns(COMMA).has("/out", "bob");
}

#[test]
fn an_override_that_does_not_apply_fails_only_the_check() {
    let data = "hierarchy: {order: ['{{ Facts.n }}']}\ndata: {v: a}\noverrides:\n  b:\n    v: b,";
    let site = printing("{{ Data.v }}").with(data).facts(r#"{"n": "a"}"#);
    site.warns(COMMA).has("/out", "a");
    site.fails_the_check(COMMA);
    site.facts(r#"{"n": "b"}"#).stops(COMMA);
}

#[test]
fn only_the_field_that_is_read_counts() {
    let data =
        "data:\n  users:\n    - name: ann\n      note: Hello,\n    - name: bob\n      note: x";
    let each = |field| {
        let content = format!("content: '{{{{ Item.{field} }}}}'");
        let file = format!("name: '/{{{{ Item.name }}}}', each: '{{{{ Data.users }}}}', {content}");
        site(&format!("- file: {{{file}}}")).with(data)
    };
    each("name").warns(COMMA).has("/ann", "ann");
    each("note").stops(COMMA);
    printing("{{ toJSON(Data.users) }}").with(data).stops(COMMA);
}

#[test]
fn a_built_value_has_the_slips_of_what_it_reads() {
    let data = "data:\n  web:\n    name: alice,\n    port: 1\n  copy: '{{ Data.web }}'\n  \
                line: 'user {{ Data.copy.name }}'\n  \
                chosen: '{{ true ? Data.web.port : Data.web.name }}'";
    printing("{{ Data.line }}").with(data).stops(COMMA);
    for right in ["{{ Data.copy.port }}", "{{ Data.chosen }}"] {
        printing(right).with(data).passes_the_check();
    }
    let site = printing("{{ Data.line }}").setting("shared_data: [a.yaml, b.yaml]");
    site.file("a.yaml", "data:\n  name: alice,")
        .file("b.yaml", "data: {line: 'user {{ Data.name }}'}")
        .stops(COMMA);
}

#[test]
fn a_role_fails_only_if_it_reads_the_value_that_it_gets() {
    let data = "data:\n  web:\n    name: alice,\n    port: 1";
    for (given, wrong, right) in [
        ("'{{ Data }}'", "web.name", "web.port"),
        ("{w: '{{ Data.web }}'}", "w.name", "w.port"),
        ("{a: 'x{{ Data.web.name }}', b: 1}", "a", "b ?? Data.a"),
    ] {
        let site = site(&format!("- apply: {{name: r.yaml, data: {given}}}")).with(data);
        let reading = |key| (site.clone()).file("r.yaml", &role(&format!("{{{{ Data.{key} }}}}")));
        reading(wrong).stops(COMMA);
        reading(right).passes_the_check();
    }
    let site = site("- apply: {name: r.yaml}").setting("shared_data: [a.yaml]");
    let site = site.file("r.yaml", &role("{{ Data.web.name }}"));
    site.file("a.yaml", data).stops(COMMA);
}

#[test]
fn a_value_that_reads_a_missing_key_stops_its_reader() {
    let data = "data: {port: 1, url: 'https://{{ Data.host }}/', on: '{{ Data.mode == 1 }}', \
                size: '{{ Data.wanted ?? 80 }}'}";
    printing("{{ Data.url }}").with(data).stops("Data.host");
    let site = printing("{{ Data.on }}").with(data);
    site.stops("Data.mode");
    site.allowing("missing-name").warns("Data.host");
    let site = printing("{{ Data.size }}").with(data);
    site.warns("Data.wanted").has("/out", "80");
    site.strict().warns("Data.host");
}

#[test]
fn a_default_does_not_excuse_a_misspelt_key() {
    let with = |read| printing("{{ Data.v }}").with(&format!("data: {{port: 1, v: '{read}'}}"));
    with("{{ Data.prot ?? 80 }}").stops("Data.prot");
    with("{{ Data[\"prot\"] ?? 80 }}").warns("Data.prot");
}

#[test]
fn a_value_that_depends_on_the_machine_fails_only_its_reader() {
    let site = printing("{{ Data.b }}");
    let built = "data: {a: 'x{{ Facts.rack }}', b: '{{ Data.a }}y'}";
    site.clone().with(built).fails("Facts.rack").lacks("/out");
    let data = "hierarchy: {order: ['{{ Facts.n }}']}\ndata: {b: 'x{{ Data.wan }}'}\n\
                overrides: {gate: {wan: eth1}}";
    site.with(data).facts(r#"{"n": "a"}"#).fails("Data.wan");
}

#[test]
fn a_command_may_have_a_default_for_a_value_that_is_a_missing_fact() {
    let site = site("- file: {name: '/{{ Data.v ?? `out` }}', ensure: absent}");
    site.with("data: {v: '{{ Facts.rack }}'}")
        .warns("Facts.rack");
}

#[test]
fn a_value_that_is_read_has_no_warning_of_its_own() {
    let file = "- file: {name: /out, content: '{{ Data.v }}', allow_warnings: [yaml-text]}";
    site(file).with("data:\n  v: Hello,").runs();
}

#[test]
fn an_unsafe_value_is_literal_in_the_data_of_a_resource() {
    let each = "- file: {name: /out, each: [{a: !unsafe '{{ 1 }}'}], content: '{{ Item.a }}'}";
    site(each).runs().has("/out", "{{ 1 }}");
    let site = site("- apply: {name: r.yaml, data: {a: !unsafe '{{ 1 }}'}}");
    let site = site.file("r.yaml", &role("{{ Data.a }}"));
    site.runs().has("/out", "{{ 1 }}");
}

#[test]
fn a_lookup_in_data_that_finds_nothing_warns_at_the_read() {
    for path in ["facts.rack", "data.rack"] {
        let data = format!("data: {{v: \"-{{{{ lookup('{path}') }}}}\"}}");
        let site = printing("{{ Data.v }}").with(&data);
        site.warns("[empty-lookup]").has("/out", "-");
        site.clone().strict().warns("[empty-lookup]");
        site.allowing("empty-lookup").runs();
    }
}

#[test]
fn an_unsafe_value_is_literal() {
    let file = site("- file: {name: /out, content: !unsafe '{{ 7*7 }}'}");
    file.runs().has("/out", "{{ 7*7 }}");
    file.allowing("unsafe-tag").runs().has("/out", "49");
    let site = printing("{{ Data.v }}");
    let literal = site.clone().with("data: {v: !unsafe '{{ .Data.a }}'}");
    literal.runs().has("/out", "{{ .Data.a }}");
    let left = site.with("data: {a: 1, v: !unsafe '{{ Data.a }}'}");
    left.stops("!unsafe");
    left.allowing("unsafe-tag").runs().has("/out", "1");
}

#[test]
fn a_key_that_is_not_what_it_seems_stops_its_reader() {
    let data = "data: {d: a, rooms: {0042: x, b: y}, hosts: {'www.{{ Data.d }}': x}}";
    let changed = printing("{{ Data.rooms['0042'] ?? 'none' }}").with(data);
    changed.stops("[changed-key]");
    changed.allowing("changed-key").passes_the_check();
    let unevaluated = printing("{{ keys(Data.hosts)[0] }}").with(data);
    unevaluated.stops("[expression-in-key]");
    unevaluated.allowing("expression-in-key").passes_the_check();
    printing("{{ Data.rooms.b }}").with(data).passes_the_check();
}

#[test]
fn a_computed_name_in_a_shared_file_stops_its_reader() {
    let shared = "data: {a: 1, v: \"{{ Data[lower('A')] ?? 2 }}\"}";
    let reading = |code| {
        printing(code)
            .setting("shared_data: [a.yaml]")
            .file("a.yaml", shared)
    };
    reading("{{ Data.v }}").stops("[computed-name]");
    reading("{{ Data.v }}").allowing("computed-name").runs();
    reading("{{ Data.a }}").warns("[computed-name]");
}

#[test]
fn a_number_that_has_lost_digits_stops_where_it_is_printed() {
    let data = "data: {site: 010, php: 8.0, all: [8.10], alias: '{{ Data.site }}', \
                name: 'n{{ Data.site }}', mask: 0x10, workers: 8}";
    let with = |code| {
        let site = printing(code).with(data).file("a.jet", "php[[ Data.php ]]");
        site.file("b.jet", "[[ range _, v := Data.all ]][[ v ]][[ end ]]")
    };
    for wrong in [
        "{{ Data.site }}",
        "php{{ Data.php }}",
        "{{ Data.alias }}",
        "{{ Data.name }}",
        "{{ string(Data.site) }}",
        "{{ jet('a.jet') }}",
        "{{ jet('b.jet') }}",
    ] {
        with(wrong).stops(DIGITS);
        with(wrong).allowing("changed-number").runs();
    }
    for right in [
        "v = {{ Data.php }}",
        "{{ Data.site * 2 }} {{ Data.site == 8 }}",
        "{{ Data.mask }}",
        "eth{{ Data.workers }}",
    ] {
        with(right).warns(DIGITS);
    }
}

#[test]
fn a_number_that_has_lost_digits_counts_in_a_variable() {
    let jet = |text| {
        let site = printing("{{ jet('a.jet') }}").file("a.jet", text);
        site.with("data: {env: {pin: 01}, all: [a, b]}")
    };
    jet("[[ range k, v := Data.env ]][[ k ]]=[[ v ]][[ end ]]").stops(DIGITS);
    jet("[[ v := Data.env.pin ]][[ v ]]").stops(DIGITS);
    jet("[[ range v, _ := Data.all ]][[ v ]][[ Data.env.pin > 0 ]][[ end ]]").warns(DIGITS);
    jet("[[ v := Data.env.pin * 1 ]][[ v ]]").warns(DIGITS);
}

#[test]
fn a_number_that_has_lost_digits_counts_through_several_variables() {
    let data = "data: {ver: 1.10, all: [010, 3], by: {a: 1.10}}";
    for wrong in [
        "[[ l := Data.all ]][[ range _, v := l ]][[ v ]][[ end ]]",
        "[[ v := Data.ver ]][[ w := v ]][[ w ]]",
        "[[ v := Data.ver ]][[ true ? v : 1 ]]",
    ] {
        printing("{{ jet('a.jet') }}")
            .file("a.jet", wrong)
            .with(data)
            .stops(DIGITS);
    }
    printing("={{ values(Data.by)[0] }}")
        .with(data)
        .stops(DIGITS);
}

#[test]
fn an_equal_number_is_not_the_changed_one() {
    let data = "data: {a: {id: 010}, plain: [{id: 8}]}";
    let plain = "[[ range _, u := Data.plain ]][[ u.id ]][[ end ]]";
    for before in [
        "",
        "[[ if Data.a.id > 0 ]][[ end ]]",
        "[[ x := Data.a.id ]]",
    ] {
        let site = printing("{{ jet('a.jet') }}").file("a.jet", &[before, plain].concat());
        site.with(data).warns(DIGITS).has("/out", "8");
    }
    let passing = |code: &str| {
        let apply = format!("- apply: {{name: r.yaml, data: {{u: '{{{{ {code} }}}}'}}}}");
        let site = site(&apply).with(data);
        site.file("r.yaml", &role("{{ Data.u.id }}"))
    };
    passing("Data.plain[0]").warns(DIGITS).has("/out", "8");
    passing("Data.a").stops(DIGITS);
}

#[test]
fn a_number_that_has_lost_digits_counts_in_a_go_template() {
    let go = |text| {
        let site = site("- scaffold: {name: /d, source: t, engine: go}").file("t/a", text);
        site.with("data: {env: {pin: 01}, all: [01], plain: [1]}")
    };
    for wrong in [
        "{{ .Data.env.pin }}",
        "{{ range .Data.all }}{{ . }}{{ end }}",
        "{{ range $k, $v := .Data.env }}{{ $k }}={{ $v }}{{ end }}",
        "{{ $v := .Data.env.pin }}{{ if $v }}{{ $v }}{{ end }}",
        "{{ with .Data.env }}{{ .pin }}{{ end }}",
        "{{ $v := .Data.env.pin }}{{ $v | default 2 }}",
        "{{ define `x` }}{{ .v }}{{ end }}{{ $v := .Data.env.pin }}{{ template `x` (dict `v` $v) }}",
    ] {
        go(wrong).stops(DIGITS);
    }
    go("{{ range .Data.all }}{{ end }}{{ range .Data.plain }}{{ . }}{{ end }}").warns(DIGITS);
    go("{{ if .Data.env.pin }}{{ range .Data.plain }}{{ . }}{{ end }}{{ end }}").warns(DIGITS);
}

#[test]
fn an_entry_or_a_scaffold_inherits_a_changed_number() {
    let data = "data: {all: [8.10], by: {a: 8.10}, users: [{v: 8.10}], v: 8.10}";
    for (each, code) in [
        ("'{{ Data.all }}'", "Item"),
        ("['{{ Data.all }}']", "Item"),
        ("'{{ Data.by }}'", "Item"),
        ("'{{ map(Data.users, #.v) }}'", "Item"),
        ("'{{ Data.users }}'", "Item.v"),
        ("[{v: 8.10}]", "Item.v"),
        ("[{v: '{{ Data.v }}'}]", "Item.v"),
    ] {
        let file = format!("- file: {{name: /out, each: {each}, content: '={{{{ {code} }}}}'}}");
        site(&file).with(data).stops(DIGITS);
    }
    for value in ["8.10", "'{{ Data.v }}'"] {
        let scaffold = format!("- scaffold: {{name: /d, source: t, data: {{n: {value}}}}}");
        let site = site(&scaffold).file("t/a", "[[ Data.n ]]");
        site.with(data).stops(DIGITS);
    }
    let double = printing("{{ Data.double }}");
    let double = double.with("data: {n: 010, double: '{{ Data.n * 2 }}'}");
    double.warns(DIGITS).has("/out", "16");
}

#[test]
fn an_hour_or_a_minute_of_cron_may_lose_its_zero() {
    let data = "data: {cron_hour: 00, minute: 05, rack: 07, 'a::mode': 0644}";
    let with = |code| printing(code).with(data);
    let schedule = with("{{ Data.minute }} {{ Data.cron_hour }} * * *");
    schedule.warns(DIGITS).has("/out", "5 0 * * *");
    for wrong in [
        "3:{{ Data.minute }}",
        "{{ Data.rack }}",
        "{{ Data['a::mode'] }}",
    ] {
        with(wrong).stops(DIGITS);
    }
}

#[test]
fn a_number_in_a_property_stops_where_it_is_printed() {
    site("- file: {name: '/php{{ Item }}', each: [8.10], content: x}").stops(DIGITS);
    site("- file: {name: '/{{ Item.n }}', each: [{n: a, w: 0.50}], content: x}").warns(DIGITS);
    let site = site("- apply: {name: r.yaml, data: {php: 8.10}}");
    site.file("r.yaml", &role("{{ Data.php }}")).stops(DIGITS);
}

#[test]
fn a_changed_number_that_misses_an_override_stops_the_readers_of_its_keys() {
    let data =
        "hierarchy: {order: ['{{ Facts.n }}']}\ndata: {v: a, w: b}\noverrides: {010: {v: c}}";
    let reading = |code| printing(code).with(data).facts(r#"{"n": "010"}"#);
    reading("{{ Data.v }}").stops(DIGITS);
    reading("{{ Data.w }}").warns(DIGITS);
    let level = "hierarchy: {order: ['s{{ Data.site }}']}\noverrides: {s010: {v: c}}";
    let site = printing("{{ Data.v }}").setting("shared_data: [a.yaml, b.yaml]");
    let site = site.file("a.yaml", "data: {site: 010, v: a}");
    site.file("b.yaml", level).stops("misses its override");
}

#[test]
fn an_empty_key_that_drops_a_map_stops_its_reader() {
    let data = |merge, value| {
        format!(
            "hierarchy: {{order: [a], merge: {merge}}}\ndata: {{ssh: {{port: 1}}, v: 1}}\n\
             overrides:\n  a:\n    ssh: {value}"
        )
    };
    let site = printing("{{ Data.ssh?.port ?? 22 }}");
    let wrong = site.clone().with(&data("deep", ""));
    wrong.stops("replaces a whole map");
    wrong.allowing("empty-value").runs().has("/out", "22");
    site.clone().with(&data("deep", "null")).runs();
    site.clone().with(&data("first", "")).runs();
    printing("{{ Data.v }}")
        .with(&data("deep", ""))
        .passes_the_check();
    let site = site.setting("shared_data: [a.yaml]").with("data:\n  ssh:");
    site.file("a.yaml", "data: {ssh: {port: 1}}")
        .stops("[empty-value]");
}

#[test]
fn a_repeated_key_in_json_warns() {
    let json = r#"{"data": {"a": 1, "a": 2}}"#;
    let document = ccm_core::hiera::Document::read(&ccm_core::span::Source::new("a.json", json));
    let world = ccm_core::render::World::sandbox(ccm_core::Value::Null);
    let env = ccm_core::render::Env::confined(&world);
    let resolved = document
        .unwrap()
        .resolve(&env, &ccm_core::hiera::Options::default());
    let warning = resolved.unwrap().warnings[0].to_string();
    assert!(
        warning.contains("a key twice") && warning.contains("1:10"),
        "{warning}"
    );
}

#[test]
fn a_phrase_may_go_on_with_a_dash() {
    let with = |value| printing("{{ Data.v }}").with(&format!("data:\n  v:{value}\n    - c"));
    with(" a - b").warns("[yaml-text]").has("/out", "a - b - c");
    with(" a").stops("[yaml-text]");
    with("\n    a b").stops("[yaml-text]");
}

#[test]
fn a_long_decimal_only_warns() {
    let with = |text, number| printing(text).with(&format!("data: {{v: {number}}}"));
    with("at {{ Data.v }}", "48.1370")
        .warns("[changed-number]")
        .has("/out", "at 48.137");
    with("at {{ Data.v }}", "0.000001").warns("[changed-number]");
    with("at {{ Data.v }}", "1.130").stops("[changed-number]");
    with("app-{{ Data.v }}", "2024.0110").stops("[changed-number]");
}

/// A site whose last shared file belongs to the machine, and has this `data`.
fn on_device(site: Site, data: &str) -> Site {
    site.setting("shared_data: [all.yaml, /etc/device.yaml]")
        .file("all.yaml", "data: {size: 1}")
        .file("/etc/device.yaml", &format!("data:\n  {data}"))
}

#[test]
fn a_slip_in_a_file_of_the_machine_fails_only_its_readers() {
    for (data, code, text) in [
        ("rack: 010", "Data.rack", "[changed-number]"),
        ("rack: {at: [010]}", "Data.rack.at[0]", "[changed-number]"),
        ("rack: Rack 19\"", "Data.rack", "[yaml-text]"),
        ("rack: '{ Data.a }}'", "Data.rack", "[unevaluated-text]"),
        ("rack: [a, b]", "Data.rack", "[printed-list]"),
        ("rack: 'true'", "Data.rack == true", "[text-condition]"),
        ("rack: 1", "Data.rakc ?? 2", "rakc"),
        ("rakc: 1", "Data.rack ?? 2", "rakc"),
        ("a: 1", "Data.rack", "Data.rack"),
    ] {
        let content = format!("at {{{{ {code} }}}}");
        on_device(printing(&content), data)
            .fails(text)
            .lacks("/out");
        let built = printing("{{ Data.built }}").with(&format!("data: {{built: \"{content}\"}}"));
        on_device(built, data).fails("").lacks("/out");
        let caller = site("- apply: {name: r.yaml}").file("r.yaml", &role(&content));
        on_device(caller, data).fails(text).lacks("/out");
    }
    for data in ["rack: 010", "a: 1"] {
        let in_jet = printing("{{ jet('a.jet') }}").file("a.jet", "at [[ Data.rack ]]");
        on_device(in_jet, data).fails("").lacks("/out");
    }
    let each = site("- file: {name: /out, content: 'at {{ Item }}', each: '{{ Data.racks }}'}");
    on_device(each, "racks: [010]").fails("[changed-number]");
    let passed = site("- apply: {name: r.yaml, data: {at: '{{ Data.rack }}'}}");
    let passed = passed.file("r.yaml", &role("at {{ Data.at }}"));
    on_device(passed, "rack: 010").fails("[changed-number]");
}

#[test]
fn a_slip_of_the_site_stops_the_run_beside_a_file_of_the_machine() {
    let number = printing("at {{ Data.own }}").with("data: {own: 010}");
    on_device(number, "rack: 1").stops("[changed-number]");
    on_device(printing("{{ Data.szie ?? 2 }}"), "rack: 1").stops("Data.size");
}
