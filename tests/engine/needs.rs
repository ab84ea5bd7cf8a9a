//! The parts of ccm that a site needs.

use ccm_core::host::memory::Memory;
use ccm_core::manifest::Needs;
use ccm_core::parts;
use ccm_core::resource::TYPES;
use ccm_core::span::Source;

fn manifest(resource: &str) -> String {
    format!("ccm:\n  resources:\n    - {resource}\n")
}

fn site() -> Memory {
    Memory::new()
        .with_file(
            "/site/roles/a/manifest.yaml",
            &*manifest("apply: [../b/more.yaml: {}, .: {}]"),
        )
        .with_file(
            "/site/roles/b/more.yaml",
            &*manifest("cron: {name: x, control: {if: 'false'}}"),
        )
        .with_file("/site/roles/c/manifest.yaml", &*manifest("user: {name: x}"))
        .with_file("/site/roles/c/data.yaml", "- not a manifest")
        .with_file(
            "/site/plain/a.templ",
            "jet() {{ template('plain/a.templ') }}",
        )
        .with_file("/site/outer.templ", "{{ template('jet/a.jet') }}")
        .with_file("/site/jet/a.jet", "[[ Data.template ]]")
        .with_file("/site/shared.jet", "<< kvGet: \"a\", \"b\" >>")
        .with_file(
            "/site/go/a",
            "{{ template \"own\" . }}{{ jet \"jet/a.jet\" }}",
        )
        .with_file("/site/role.tgz", "\x1f\0")
}

fn needs(text: &str, files: &Memory) -> Needs {
    Needs::of(&Source::new("m.yaml", text), "/site", files)
}

/// The names of the parts. Those in doubt have a question mark, and `all?` stands for any resource.
fn names(needs: &Needs) -> String {
    assert!(needs.errors.is_empty(), "{:?}", needs.errors);
    let names = needs.all.iter().map(|need| match need.doubt {
        None => need.parts.join(" "),
        Some(_) if need.parts.len() > TYPES.len() => "all?".to_owned(),
        Some(_) => need.parts.join("? ") + "?",
    });
    names.collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn finds(resource: &str, wanted: &str) {
    assert_eq!(
        names(&needs(&manifest(resource), &site())),
        wanted,
        "{resource}"
    );
}

#[test]
fn every_type_is_a_part_or_always_there() {
    for kind in TYPES
        .iter()
        .filter(|kind| !parts::ALWAYS.contains(kind.name))
    {
        let found = needs(&manifest(&format!("{kind}: {{name: x}}")), &site());
        assert_eq!(found.all[0].parts, [kind.name]);
    }
    finds("service: {name: x}", "");
    assert_eq!(needs(&manifest("fiel: {name: x}"), &site()).errors.len(), 1);
}

#[test]
fn properties_name_formats_languages_and_clients() {
    finds(
        "file: [defaults: {into: ini}, /a: {}, /b: {into: words}]",
        "file ini words",
    );
    finds("file: {into: block, source: 'files/{{ Item }}'}", "file");
    finds("file: {source: 'HTTPS://{{ Data.host }}/a'}", "file http");
    finds("archive: {url: 'obj://a/b'}", "archive nats");
    finds("scaffold: {source: jet}", "scaffold jet");
    finds("scaffold: {source: go, engine: go}", "scaffold gotmpl jet");
    finds("service: {health_checks: [{command: x}]}", "");
    finds(
        "service: {health_checks: [goss_rules: {http: {}, package: {}}]}",
        "goss http package",
    );
    let top =
        manifest("service: {name: x}") + "  secrets: [a.age]\n  post_message: ${ jet('[[ 1 ]]') }";
    assert_eq!(names(&needs(&top, &site())), "secrets jet");
}

#[test]
fn a_property_from_data_keeps_all_that_an_override_can_choose() {
    finds("file: {into: '{{ Data.a }}'}", "file ini? json? words?");
    finds("archive: {url: '${ Data.a }/b'}", "archive http? nats?");
    finds(
        "scaffold: {source: jet, engine: '{{ Data.a }}'}",
        "scaffold jet? gotmpl?",
    );
    finds(
        "service: {health_checks: '{{ Data.a }}'}",
        "goss? http? package?",
    );
    finds(
        "service: {health_checks: ['{{ Data.a }}']}",
        "goss? http? package?",
    );
    finds(
        "service: {health_checks: [goss_rules: {gossfile: {}}]}",
        "goss http? package?",
    );
}

#[test]
fn templates_are_followed() {
    for (code, wanted) in [
        ("Data.jet == 'jet'", ""),
        ("template('plain/a.templ')", ""),
        ("template('plain/' + Item)", ""),
        ("template('outer.templ')", "jet"),
        ("template('jet/' + Item)", "jet"),
        ("jet('shared.jet', '<<', '>>')", "jet nats"),
        ("jet('jet/a.jet')", "jet"),
        ("output('a')", "commands"),
        ("succeeds(['a'])", "commands"),
        ("let output = Data.output; output", ""),
        ("template(Data.name)", "jet? commands? nats? glob? ipaddr?"),
        ("'a.jet' | template()", "jet? commands? nats? glob? ipaddr?"),
        (
            "template('/site/plain/a.templ')",
            "jet? commands? nats? glob? ipaddr?",
        ),
        (
            "template('missing.templ')",
            "jet? commands? nats? glob? ipaddr?",
        ),
    ] {
        finds(&format!("service: [\"{{{{ {code} }}}}\": {{}}]"), wanted);
        finds(&format!("service: {{control: {{if: \"{code}\"}}}}"), wanted);
    }
}

#[test]
fn children_are_followed_or_in_doubt() {
    finds("apply: {name: roles/a}", "cron");
    finds("apply: {name: 'roles/{{ Item }}'}", "? user cron");
    for name in [
        "{{ Item }}",
        "../{{ Item }}",
        "roles/{{ Item }}.tgz",
        "roles/{{ Item }}/../../b",
        "role.tgz",
        "missing",
        "/site/roles/a",
        "obj://a/b",
    ] {
        finds(&format!("apply: {{name: '{name}'}}"), "all?");
    }
}

#[test]
fn a_computed_child_can_be_any_file_that_its_name_matches() {
    let top = manifest("apply: {name: 'hosts/{{ Item }}'}");
    let with = |name: &str, text: &str| {
        needs(
            &top,
            &site().with_file(&format!("/site/hosts/{name}"), text),
        )
    };
    for name in ["a", "a.conf", "a.YAML", "a/manifest.yaml", "a/b/c.yaml"] {
        assert_eq!(names(&with(name, &manifest("link: {name: x}"))), "? link");
    }
    assert_eq!(names(&with("a.tgz", "\0")), "? all?");
    for name in [".DS_Store", "a/._manifest.yaml", "a/files/b.tgz"] {
        assert_eq!(names(&with(name, "\0")), "?", "{name}");
    }
    assert_eq!(with("a/manifest.yaml", "ccm: [").errors.len(), 1);
    let skipped = with("a.yaml", "ccm: [").all.pop().unwrap().doubt.unwrap();
    assert!(skipped.contains("a.yaml is not a valid manifest"));
}

#[test]
fn all_branches_of_printed_resources_count() {
    for (template, wanted) in [
        (
            "[[ if a ]]\n- user: {name: [[ a ]]}\n[[ else ]]\n- link: {name: b}\n[[ end ]]",
            "jet ? user link",
        ),
        (
            "- file:\n    source: [[ if a ]]b[[ else ]]http://c[[ end ]]",
            "jet ? file http? nats?",
        ),
        (
            "- file:\n    into:\n[[ if a ]]\n      ini\n[[ else ]]\n      json\n[[ end ]]",
            "jet all?",
        ),
        (
            "- apply:\n    name: [[ if a ]]roles/a[[ else ]]b[[ end ]]",
            "jet ? all?",
        ),
        (
            "- file:\n  - defaults: {into: ini}\n  - a:\n[[ if a ]]\n      into: json\n[[ end ]]",
            "jet all?",
        ),
        (
            "[[ if a ]]\n- file:\n[[ else ]]\n- link:\n[[ end ]]\n    name: a",
            "jet all?",
        ),
        (
            "- user:\n[[ range a ]]\n  - b:\n      uid: 1\n[[ end ]]\n  - c: {}",
            "jet ? user",
        ),
        ("- [[ kind ]]: {name: a}", "jet ? all?"),
        ("- user: {name: a}\n[[ Data.more ]]", "jet all?"),
        ("- file: {name: a, [[ key ]]: ini}", "jet all?"),
        ("- file:\n  - a: [[ json(b) ]]", "jet all?"),
    ] {
        let files = site().with_file("/site/r.jet", template);
        assert_eq!(
            names(&needs("ccm: {resources_jet_file: r.jet}", &files)),
            wanted,
            "{template}"
        );
    }
}

#[test]
fn a_refusal_names_the_missing_parts_and_the_doubt() {
    let needs = needs(
        &manifest("file: {into: ini, source: '{{ Item }}'}"),
        &site(),
    );
    let refusal = |lacks| needs.require(lacks).unwrap_err().to_string();
    assert!(refusal(|_| true).contains("built without file, ini:"));
    assert!(refusal(|it| it == "http").contains("without http, which may be needed because"));
    needs.require(|it| it == "jet").unwrap();
}

#[test]
fn functions_are_found_in_properties_templates_and_data() {
    let files = site()
        .with_file("/site/calls.jet", r#"[[ "*" | glob ]][[ ipaddr: a, 1 ]]"#)
        .with_file("/site/names.jet", "[[ Data.ipaddr ]] glob()")
        .with_file("/site/all.yaml", "data: {a: '${ ipaddr(Facts.a, 1) }'}");
    for (code, rest, wanted) in [
        ("glob(Facts.a | ipaddr(1))", "", "glob ipaddr"),
        ("jet('calls.jet')", "", "jet glob ipaddr"),
        (
            "jet('names.jet')",
            "data: {ipaddr: '${ Facts.ipaddr }'}",
            "jet",
        ),
        (
            "1",
            "overrides: {b: {a: '${ ipaddr(Facts.a, 1) }'}}",
            "ipaddr",
        ),
        ("1", "  shared_data: [all.yaml]", "ipaddr"),
        ("1", "  shared_data: [/etc/all.yaml]", "ipaddr?"),
    ] {
        let text = manifest(&format!("service: {{name: \"${{ {code} }}\"}}")) + rest;
        assert_eq!(names(&needs(&text, &files)), wanted, "{text}");
    }
}
