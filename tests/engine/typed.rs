//! A property that is one whole expression keeps the type of its result.

use ccm_core::Result;
use ccm_core::engine::{Mode, Plan, Rendered, Session};
use ccm_core::resource::{Property, Schema, TYPES, Type};
use ccm_core::value::json::{self, JsonStyle};

use super::machine::{Case, machine};

/// A template for a text that fails if it is evaluated again.
const ONCE: &str = r#""A={{ '{{ again }}' }}""#;
const WHOLE: &str = "'{{ Data.x }}'";

fn plan(manifest: &str) -> Result<Plan> {
    let host = machine();
    let case = Case::new(&[("m.yaml", manifest)]);
    Ok(case
        .plan(&Session::memory(&host), Mode::default(), &host)?
        .0)
}

/// The evaluated properties of the first resource, or what is wrong with it.
fn evaluated(manifest: &str) -> std::result::Result<String, String> {
    let host = machine().with_directory("/templates");
    let ready = plan(manifest).and_then(|plan| {
        let plan = plan.with_registrations(&host);
        plan.resources[0].resolve(&plan.env(&host))
    });
    let ready = ready.map_err(|error| error.kind().to_string())?;
    Ok(json::to_string(&ready, JsonStyle::COMPACT).unwrap())
}

/// The name of a valid resource, and the properties that it needs beside the given one.
fn least(kind: &Type, property: &str) -> (&'static str, &'static str) {
    match (kind.name, property) {
        ("archive", _) => (
            "/a.tar",
            "ensure: present, url: /b.tar, owner: root, group: root, extract_parent: /c, creates: /c/d",
        ),
        ("file", "keep") => (
            "/a",
            "ensure: directory, source: /b, recurse: true, purge: true",
        ),
        ("file", "values") => ("/a", "ensure: present, into: json"),
        ("file" | "link" | "mount" | "swap", _) => ("/a", "ensure: absent"),
        ("line", "backrefs") => ("a", "path: /a, line: a, pattern: a"),
        ("line", _) => ("a", "path: /a, line: a"),
        ("scaffold", _) => ("/a", "ensure: present, source: /templates"),
        ("sysctl" | "uci", _) => ("a.b.c", "ensure: absent"),
        ("cron" | "module", _) => ("a", "ensure: absent"),
        ("service", _) => ("a", "ensure: running"),
        _ => ("a", "ensure: present"),
    }
}

/// Values for a property that is not text.
fn samples(name: &str, schema: Schema) -> Vec<String> {
    let sample = match (name, schema) {
        (_, Schema::List(item)) => {
            let items = samples(name, *item).into_iter();
            return items.map(|item| format!("[{item}, {item}]")).collect();
        }
        (_, Schema::Flag) => return vec!["true".into(), "false".into()],
        (_, Schema::Integer) => "1".into(),
        ("answers", _) => format!("{{a/b: {ONCE}}}"),
        (_, Schema::Map) => format!("{{a: {ONCE}}}"),
        ("control", _) => "{if: true, unless: false}".into(),
        ("health_checks", _) => format!("{{command: {ONCE}, tries: 2}}"),
        ("register_when_stable", _) => format!(
            "{{cluster: c, service: s, protocol: http, address: 127.0.0.1, port: 80, priority: 1, \
             annotations: {{a: {ONCE}}}}}"
        ),
        ("require" | "subscribe", _) => "'exec#b'".into(),
        ("authorized_keys", _) => {
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
                .into()
        }
        _ => return vec!["a".into(), ONCE.into()],
    };
    vec![sample]
}

/// Two manifests: with the property in the resource, and in its defaults.
fn manifests(kind: &Type, property: &Property, value: &str, data: &str) -> [String; 2] {
    let (name, others) = least(kind, property.name);
    let given = format!("{}: {value}", property.name);
    [(&*given, others), (others, &*given)].map(|(own, defaults)| {
        let list = format!("[{{defaults: {{{defaults}}}}}, {{{name}: {{{own}}}}}]");
        format!("data: {{x: {data}}}\nccm: {{resources: [{kind}: {list}]}}")
    })
}

/// All properties but those that make several resources of one, and the literal names of warnings.
fn all() -> impl Iterator<Item = (&'static Type, &'static Property)> {
    TYPES
        .iter()
        .flat_map(|kind| kind.properties().map(move |property| (kind, property)))
        .filter(|(_, property)| !property.name.starts_with("each"))
        .filter(|(_, property)| property.name != "allow_warnings")
}

fn is_text(property: &Property) -> bool {
    matches!(
        property.schema,
        Schema::Text | Schema::Form(_) | Schema::Words(..)
    )
}

#[test]
fn a_value_from_data_is_the_same_as_a_written_one_also_in_a_rendered_manifest() {
    let mut never_valid = Vec::new();
    for (kind, property) in all().filter(|(_, property)| !is_text(property)) {
        let mut is_valid = false;
        for sample in samples(property.name, property.schema) {
            let wanted = evaluated(&manifests(kind, property, &sample, "0")[0]);
            let mut forms = vec![WHOLE];
            if matches!(property.schema, Schema::List(_)) {
                forms.push("['{{ Data.x[0] }}', '{{ [] }}', '${ Data.x[1:] }']");
            }
            for manifest in forms
                .iter()
                .flat_map(|form| manifests(kind, property, form, &sample))
            {
                assert_eq!(evaluated(&manifest), wanted, "{manifest}");
                if wanted.is_ok() {
                    is_valid = true;
                    let plan = plan(&manifest).unwrap();
                    let rendered = json::to_string(&Rendered(&plan), JsonStyle::COMPACT).unwrap();
                    assert_eq!(evaluated(&rendered), wanted, "{rendered}");
                }
            }
        }
        if !is_valid {
            never_valid.push(format!("{kind}.{}", property.name));
        }
    }
    assert!(
        never_valid.is_empty(),
        "add to `least` or `samples`: {never_valid:?}"
    );
}

#[test]
fn null_and_values_of_another_type_are_refused_and_not_shown() {
    let is_checked = |property: &Property| !matches!(property.name, "name" | "content");
    for (kind, property) in all().filter(|(_, property)| is_checked(property)) {
        for data in ["null", "[[canary]]", "[null]"] {
            let [manifest, _] = manifests(kind, property, WHOLE, data);
            let error = evaluated(&manifest).expect_err(&manifest);
            assert!(!error.contains("canary"), "{manifest}\n{error}");
        }
    }
}

fn run(data: &str, property: &str) -> String {
    let text =
        format!("data: {{x: {data}}}\nccm: {{resources: [exec: {{name: /bin/true, {property}}}]}}");
    match Case::new(&[("m.yaml", &text)]).run(Mode::default(), &mut machine()) {
        Ok((_, told)) => [told.lines, told.notes].concat().join("\n"),
        Err(error) => error.to_string(),
    }
}

#[test]
fn a_condition_can_be_a_switch_from_data_but_not_an_expression_from_data() {
    assert_eq!(
        run("false", "control: {if: '{{ Data.x }}'}"),
        "exec#/bin/true skipped"
    );
    let refused = run("{if: 1 == 1}", "control: '{{ Data.x }}'");
    assert!(refused.contains("if must be true or false"), "{refused}");
}

#[test]
fn a_deferred_list_of_a_skipped_resource_is_not_evaluated() {
    let properties = "control: {if: false}, environment: '{{ Data.x }}'";
    assert_eq!(run("null", properties), "exec#/bin/true skipped");
}

#[test]
fn rules_from_data_are_not_evaluated_again() {
    let checks = "[goss_rules: {file: {'/{{ again }}': {exists: false}}}]";
    assert_eq!(
        run(checks, "health_checks: '{{ Data.x }}'"),
        "exec#/bin/true changed"
    );
}

#[test]
fn a_wrong_variable_from_data_is_not_shown() {
    for data in ["[canary]", "[A-B=canary]", "{A: canary}"] {
        let told = run(data, "environment: '{{ Data.x }}'");
        assert!(
            told.contains("failed") && !told.contains("canary"),
            "{told}"
        );
    }
}
