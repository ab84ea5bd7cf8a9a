//! No command, flag, property, key, metric or JSON field disappears. New ones may come.

use std::collections::BTreeSet;
use std::fs;

use serde_json::{Deserializer, Value};

use super::{HERE, RELEASES, bash, ccm, on, recorded, tried};

#[test]
fn commands_flags_properties_and_keys_stay() {
    let new = lines(&bash(&[&format!("{HERE}/names.sh"), &ccm()]));
    assert_all_stay(&lines(include_str!("names.txt")), &new);
}

#[test]
fn the_names_of_warnings_stay() {
    let names = Vec::from_iter(include_str!("warnings.txt").lines()).join(", ");
    let manifest = format!("ccm: {{allow_warnings: [{names}], resources: [exec: [id: {{}}]]}}");
    let script = r#""$0" check --json - <<<"$1""#;
    let found: Value = serde_json::from_str(&bash(&["-c", script, &ccm(), &manifest])).unwrap();
    assert!(
        found["ok"] == true && found["warnings"] == Value::Array(Vec::new()),
        "{found}"
    );
}

#[test]
#[ignore = "needs mounts, netns, ip, nats-server"]
fn metrics_and_json_fields_stay() {
    for release in tried(&RELEASES) {
        let root = on(release, "machine", ". /compat/print.sh");
        assert_all_stay(
            &printed(&recorded(release, "printed")),
            &printed(&root.path("printed")),
        );
    }
}

#[track_caller]
fn assert_all_stay(old: &BTreeSet<String>, new: &BTreeSet<String>) {
    let gone: Vec<_> = old.difference(new).collect();
    assert!(!old.is_empty() && gone.is_empty(), "gone: {gone:#?}");
}

fn lines(text: &str) -> BTreeSet<String> {
    text.lines().map(str::to_owned).collect()
}

/// The metrics and the JSON fields in the files of a folder.
fn printed(folder: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for file in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let text = fs::read_to_string(file.path()).unwrap();
        match file.file_name().to_str().unwrap().strip_suffix(".json") {
            None => names.extend(lines(&text)),
            Some(name) => {
                for value in Deserializer::from_str(&text).into_iter() {
                    add_fields(name, &value.expect(name), &mut names);
                }
            }
        }
    }
    names
}

/// Adds the path and the type of a value, and of all values in it.
fn add_fields(path: &str, value: &Value, to: &mut BTreeSet<String>) {
    let kind = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        // Programs choose their reader by these.
        Value::String(text) if path.ends_with(".protocol") || path.ends_with(".action") => text,
        Value::String(_) => "string",
        Value::Array(items) => {
            for item in items {
                add_fields(&format!("{path}[]"), item, to);
            }
            "array"
        }
        Value::Object(members) => {
            for (key, member) in members {
                add_fields(&format!("{path}.{key}"), member, to);
            }
            "object"
        }
    };
    to.insert(format!("{path}: {kind}"));
}
