//! Code that would be written as text, and text that would be evaluated as code.

use super::site::{Site, site};

const DATA: &str = "data: {port: 80, host: db, flag: y, users: [{name: a}], all: [a, b]}";
const CONFLICT: &str = "a\n<<<<<<< HEAD\nb\n=======\nc\n>>>>>>> other\n";

/// A site that writes `/a` with these properties.
fn file(properties: &str) -> Site {
    site(&format!("- file: {{name: /a, {properties}}}")).with(DATA)
}

fn content(text: &str) -> Site {
    file(&format!("content: {text:?}"))
}

fn template(name: &str, text: &str) -> Site {
    content(&format!("{{{{ template('{name}') }}}}")).file(name, text)
}

fn jet(text: &str) -> Site {
    template("t.jet", text)
}

fn go(text: &str) -> Site {
    let resource = "- scaffold: {name: /out, source: t, engine: go}";
    site(resource).with(DATA).file("t/a", text)
}

fn source(name: &str, text: &str) -> Site {
    file(&format!("source: {name}")).file(name, text)
}

#[test]
fn a_character_of_jet_is_not_text() {
    let wrong = jet("[[ if Data.flag == 'y' ]]on[[ else ]]off[[ end ]]");
    wrong.stops("single quotes");
    wrong.allowing("jet-number").runs().has("/a", "off");
    let right = jet(r#"[[ if Data.flag == "y" ]]on[[ end ]]"#);
    right.runs().has("/a", "on");
}

#[test]
fn the_only_variable_of_a_loop_is_not_the_entry() {
    let wrong = jet("[[ range x := Data.all ]]eth[[ x ]] [[ end ]]");
    wrong.stops("the index 0, 1");
    wrong.allowing("jet-number").runs().has("/a", "eth0 eth1 ");
    for body in ["[[ i ]]=[[ . ]]", "[[ i ]]=[[ Data.all[i] ]]"] {
        let right = jet(&format!("[[ range i := Data.all ]]{body}[[ end ]]"));
        right.runs().has("/a", "0=a1=b");
    }
}

#[test]
fn a_variable_of_jet_in_braces_only_warns_if_jet_prints_it_too() {
    let looped = |body| jet(&format!("[[ range k, u := Data.users ]]{body}[[ end ]]"));
    for body in [
        "{{ u.name }}",
        "[[ if u.name ]]{{ u.name }}[[ end ]]",
        "[[ k ]]{{ k }}{{ u }}",
    ] {
        looped(body).stops("a variable of jet between");
    }
    let legend = looped("[[ u.name ]] {{ u }}").strict();
    legend.warns("[unevaluated-text]").has("/a", "a {{ u }}");
}

#[test]
fn code_outside_of_its_delimiters_stops_the_run() {
    for text in [
        "port={{ Data.port }",
        "port={ Data.port }}",
        "{% if Data.port %}a{% endif %}",
        "Data.port",
        "port=[[ Data.port ]]",
        CONFLICT,
    ] {
        content(text).stops("[unevaluated-text]");
        let allowed = content(text).allowing("unevaluated-text");
        allowed.runs().has("/a", text);
        let literal = file(&format!("content: {text:?}, template: false"));
        literal.runs().has("/a", text);
    }
    site("- file:\n  - '/{{ Data.host }': {content: x}").stops("[unevaluated-text]");
    template("t.templ", "{{ Data.port }").stops("t.templ:1:1");
    jet("[[ 1 ]] {{ Data.port }}").stops("t.jet:1:9");
    jet(CONFLICT).stops("merge conflict");
}

#[test]
fn the_syntax_of_other_programs_is_text() {
    for text in [
        r#"{"a": {"b": 1}}"#,
        "{% if user %}a{% endif %}",
        "Data.txt",
        "Item.java",
        "[[ -f a ]]",
        "<<<<<<< banner >>>>>>>",
        "```\n<<<<<<< HEAD\n```\n",
    ] {
        content(text).runs().has("/a", text);
        source("s", text).runs().has("/a", text);
    }
}

#[test]
fn an_expression_may_write_the_first_brace() {
    content("{{ `{` }}{.ID}}").runs().has("/a", "{{.ID}}");
}

#[test]
fn text_that_is_not_written_is_no_error() {
    file("content: '{{ Data.port }', control: {if: 'false'}").runs();
    file("content: '{{ Data.port }', ensure: absent").warns("[unevaluated-text]");
    let kept = file("source: s, replace: false").file("s", CONFLICT);
    kept.file("/a", "old").runs().has("/a", "old");
}

#[test]
fn a_role_may_get_the_text_of_a_template() {
    let role = "ccm: {resources: [file: {name: /a, content: '{{ jet(Data.text) }}'}]}";
    let apply = "- apply: {name: role.yaml, data: {port: 1, text: '[[ Data.port ]]'}}";
    let site = site(apply).with(DATA).file("role.yaml", role);
    site.warns("[unevaluated-text]").has("/a", "1");
}

#[test]
fn an_argument_of_a_script_is_not_a_number() {
    template("t.templ", "echo ${1}").stops("a shell variable");
    content("echo ${1}").stops("a shell variable");
    let allowed = content("echo ${1}").allowing("evaluated-text");
    allowed.runs().has("/a", "echo 1");
    content("${60*60}").runs().has("/a", "3600");
    source("s", "echo ${1}").runs();
}

#[test]
fn a_test_of_bash_is_not_an_action() {
    for test in [
        r#""$1" == "start""#,
        r#""$EUID" != 0"#,
        r#"! "$1""#,
        r#""$a" == "x" || "$b" == "y""#,
    ] {
        jet(&format!("if [[ {test} ]]; then")).stops("test of literals");
    }
    let allowed = jet(r#"[[ "$1" == "a" ]]"#).allowing("evaluated-text");
    allowed.runs().has("/a", "false");
    let right = jet(r#"[[ "$1" ]] [[ 1 + 2 ]] [[ Data.host == "db" ]]"#);
    right.runs().has("/a", "$1 3 true");
}

#[test]
fn the_name_of_a_file_is_not_its_content() {
    let wrong = content("app.conf").file("app.conf", "x");
    wrong.stops("only the name of a file");
    content("app.conf").runs().has("/a", "app.conf");
    content("{{ template('motd') }}").stops("there is no template motd");
    let computed = content("{{ template(Data.host + Facts.domain) }}");
    let computed = computed.facts(r#"{"domain": ".org"}"#).strict();
    computed.warns("[unevaluated-text]").has("/a", "db.org");
}

#[test]
fn a_source_is_neither_a_template_nor_in_conflict() {
    for text in [
        "password=[[ Data.p ]]",
        "{{Data.port}}",
        "${ upper(Data.host) }",
        "[[- range _, x := Data.all ]]",
        "{{ .data.port }}",
        "{{ lookup('data.port') }}",
        CONFLICT,
    ] {
        source("s", text).stops("`template: false`");
        source("s", text)
            .file("/a", text)
            .stops("[unevaluated-text]");
        let literal = file("source: s, template: false").file("s", text);
        literal.runs().has("/a", text);
    }
    let remedy = "{{ template(file('/site/s')) }}";
    source("s", "{{ Data.host }}").stops(remedy);
    content(remedy)
        .file("s", "{{ Data.host }}")
        .runs()
        .has("/a", "db");
    source("s.yaml", CONFLICT).stops("s.yaml:2");
    source("/etc/s", CONFLICT)
        .fails("merge conflict")
        .lacks("/a");
    content("{{ file('s') }}")
        .file("s", CONFLICT)
        .stops("merge conflict");
    for text in [
        "`${Data.length}`",
        "[[Data.Map]]",
        "{{ lookup('env', 'HOME') }}",
        "\0\n<<<<<<< HEAD\n",
    ] {
        source("s", text).runs().has("/a", text);
    }
    source("role.yaml", "data: {a: '{{ Data.port }}'}").runs();
}

#[test]
fn a_copied_folder_may_have_templates_but_no_conflict() {
    let folder = |more: &str, text| {
        file(&format!(
            "ensure: directory, recurse: true, source: d{more}"
        ))
        .file("d/e/f", text)
    };
    folder("", CONFLICT).stops("d/e/f:2").lacks("/a/e/f");
    folder(", template: false", CONFLICT)
        .runs()
        .has("/a/e/f", CONFLICT);
    folder("", "{{ Data.port }}").runs();
}

#[test]
fn a_value_of_data_counts_where_it_is_read() {
    for (value, name) in [
        ("echo ${1}", "evaluated-text"),
        (CONFLICT, "unevaluated-text"),
    ] {
        let reading = |key: &str| {
            site(&format!(
                "- file: {{name: /a, content: '{{{{ Data.{key} }}}}'}}"
            ))
            .with(&format!("data: {{right: x, wrong: {value:?}}}"))
        };
        reading("wrong").stops(name);
        reading("right").warns(name).has("/a", "x");
    }
}

#[test]
fn a_comment_of_jet_neither_appears_nor_hides_code() {
    jet("{# a #}\necho ${*} ${f%.*} [[ 1 ]]").stops("for the shell");
    jet("{* a *}\n#!/bin/sh\n[[ 1 ]]").stops("[jet-comment]");
    let kept = jet("[[ 1 ]]\n{*a*}");
    kept.stops("is written into the result");
    kept.allowing("jet-comment").runs().has("/a", "1\n{*a*}");
    jet("{# a #}").strict().warns("[jet-comment]");
}

#[test]
fn jinja_is_not_copied() {
    let wrong = content("{{ jet('t.j2') }}").file("t.j2", "{{ port }}");
    wrong.stops("[jinja-text]");
    wrong.allowing("jinja-text").runs().has("/a", "{{ port }}");
    template("t.j2", "{# a #}").stops("[jinja-text]");
}

#[test]
fn an_expression_must_be_closed() {
    content("${ upper(Environ.A) =").stops("[unclosed-expression]");
    content("a ${ b")
        .warns("[unclosed-expression]")
        .has("/a", "a ${ b");
    let half = jet("[[ x := 1 ]]a[ b[ x ]]").strict();
    half.warns("[half-delimiter]");
}

#[test]
fn jet_says_that_it_includes_nothing() {
    jet(r#"[[ includeIfExists("b") ]]"#).warns("never finds a template");
}

#[test]
fn printf_does_not_write_its_error() {
    for call in [r#""%s" .data.none"#, r#""%s %s" 1"#, r#""a" 1"#, r#""5%""#] {
        go(&format!("{{{{ printf {call} }}}}")).stops("[printf-mismatch]");
    }
    let wrong = go(r#"{{ printf "%s" .data.port }}"#);
    wrong.stops("t/a:1");
    let allowed = wrong.allowing("printf-mismatch").runs();
    allowed.has("/out/a", "%!s(int=80)");
    let right = go(r#"{{ printf "%v%%!%s" .data.port "%!s(a)" }}"#);
    right.runs().has("/out/a", "80%!%!s(a)");
}

#[test]
fn printf_of_a_missing_fact_fails_only_its_resource() {
    let site = go(r#"{{ printf "%s" .facts.rack }}"#);
    site.fails("a missing value").lacks("/out/a");
    site.fails_the_check("a missing value");
}

#[test]
fn sprig_converts_merges_and_searches_as_in_go() {
    let merge =
        r#"{{ mergeOverwrite (dict "a" 1 "m" (dict "b" 2)) (dict "a" 0 "m" (dict)) | toJson }}"#;
    go(merge).runs().has("/out/a", r#"{"a":0,"m":{"b":2}}"#);
    let text = r#"{{ int "12.0" }} {{ int "12.5" }} {{ has 1 .data.none }}"#;
    go(text).runs().has("/out/a", "12 0 false");
}

#[test]
fn a_template_in_another_encoding_is_not_copied() {
    let scaffold = || site("- scaffold: {name: /out, source: t}").with(DATA);
    let wrong = scaffold().on(|host| host.with_file("/site/t/a", b"\xe4 [[ Data.port ]]"));
    wrong.stops("is not UTF-8");
    let right = scaffold().on(|host| host.with_file("/site/t/a", b"\xe4 [[ -f a ]]"));
    right.runs();
}

#[test]
fn one_expression_keeps_the_line_break_of_a_whole_file() {
    template("t.templ", "{{ Data.port }}\n")
        .runs()
        .has("/a", "80\n");
    for (text, result) in [
        ("{{ template('t.templ') }}:1", "db:1"),
        ("{{ template('t.templ') }}\n", "db\n"),
        ("{{ template('t.templ') + string(1) }}", "db1"),
    ] {
        let site = content(text).file("t.templ", "{{ Data.host }}\n");
        site.runs().has("/a", result);
    }
}

#[test]
fn one_expression_keeps_the_line_break_of_a_block_in_data() {
    let role =
        "ccm: {resources: [file: {name: /a, content: '{{ Data.a }}{{ Data.b }}{{ Data.c + 1 }}'}]}";
    let data = "a: |\n        {{ Data.host }}\n      b: >\n        {{ Data.host }}\n      c: |\n        {{ Data.port }}";
    let apply = format!("- apply:\n    name: role.yaml\n    data:\n      {data}");
    let site = site(&apply).with(DATA).file("role.yaml", role);
    site.runs().has("/a", "db\ndb81");
}

#[test]
fn a_list_may_repeat_an_entry() {
    site("- file: {name: '/{{ Item }}', each: [a, a, b], content: x}").runs();
    site("- file: {name: /a, each: [a, a, b], content: x}").warns("the same name");
    site("- file: {name: /a, each: {a: 1, b: 1}, content: x}").warns("the same name");
}

#[test]
fn code_in_the_delimiters_of_another_language_stops_the_run() {
    let file = |content: &str| {
        let site = site(&format!("- file: {{name: /out, content: \"{content}\"}}"));
        site.with("data: {port: 80, all: [a]}")
    };
    let loop_of_jet = "[[ range _, x := Data.all ]][[ x ]][[ end ]]";
    file(loop_of_jet).stops("plain text");
    file(&format!("{{{{ jet('{loop_of_jet}') }}}}")).runs();
    let template = |text| file("{{ template('a.templ') }}").file("a.templ", text);
    template("[[ Data.port ]]").stops("plain text");
    template("[[ -f Data.txt && {{ Data.port }} = 1 ]]").runs();
    let jet = |text| file("{{ jet('a.jet') }}").file("a.jet", text);
    jet("{{ .data.port }}").stops("plain text");
    jet("{{ .data.other }} {{ $labels.job }}").runs();
    go("[[ Data.port ]]").stops("plain text");
}

#[test]
fn yaml_that_is_copied_may_have_code_only_if_it_is_for_ccm() {
    let copy = |text| site("- file: {name: /out, source: a.yml}").file("a.yml", text);
    copy("password: '{{ Data.password }}'").stops("copies it as it is");
    copy("data: {a: '{{ Data.password }}'}").runs();
    copy("name: '{{ item.name }}'").runs();
}

#[test]
fn text_as_a_boolean_counts_unless_the_code_allows_for_it() {
    let when = |condition: &str| {
        let site = site(&format!(
            "- file: {{name: /a, content: x, control: {{if: \"{condition}\"}}}}"
        ));
        site.with("data: {a: 'true', b: true, c: 'yes'}")
    };
    when("Data.a == true && Data.b == true").stops("never equal");
    for both in [
        "Data.c == true || Data.c == 'yes'",
        "Data.a==true||Data.a=='true'",
    ] {
        when(both).runs().has("/a", "x");
    }
    let jet = |text| {
        let site = site("- file: {name: /a, content: \"{{ jet('a.jet') }}\"}");
        site.with("data: {v: 'no', b: true}").file("a.jet", text)
    };
    for wrong in ["ssl=true", "ssl = true"] {
        let site = site("- file: {name: /a, content: \"{{ jet('a.jet') }}\"}");
        let text = format!("[[ if Data.b == \"true\" ]]{wrong}[[ end ]]");
        (site.with("data: {b: true}").file("a.jet", &text)).stops("never equal");
    }
    jet("[[ if Data.v == false ]]off[[ else ]][[ Data.v ]][[ end ]]").runs();
    jet("[[ if Data.v ]][[ if Data.b ]]-[[ end ]][[ Data.v ]][[ end ]]").warns("are strings");
    for code in [r#"not "no""#, r#"and "no" true"#] {
        go(&format!("{{{{ if {code} }}}}a{{{{ end }}}}")).stops("are strings");
    }
    go(r#"{{ or "no" "yes" }}"#).runs().has("/out/a", "no");
}

#[test]
fn a_pattern_may_end_with_a_brace() {
    let line = site("- line:\n    name: /a\n    line: b\n    before: ^}");
    line.file("/a", "{\n}\n").runs().has("/a", "{\nb\n}\n");
}
