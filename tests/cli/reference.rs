//! The files that are generated from the declarations of the resource types: `docs/reference` and
//! the JSON Schema.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use boon::{Compiler, Draft, SchemaIndex, Schemas, ValidationError};
use ccm_core::span::Source;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::yaml::{self, Limits};
use serde_json::Value;

use super::call::{ccm, ccm_fed};
use super::support::Folder;

/// The pages of `docs/reference` that are not generated.
const WRITTEN_BY_HAND: [&str; 23] = [
    "README.md",
    "agent.md",
    "bundles.md",
    "capture.md",
    "checks.md",
    "data.md",
    "differences.md",
    "dry-runs.md",
    "editing.md",
    "formats.md",
    "functions.md",
    "manifests.md",
    "mesh.md",
    "reboots.md",
    "retiring.md",
    "roles.md",
    "root.md",
    "builders.md",
    "slips.md",
    "ssh.md",
    "stick.md",
    "timeouts.md",
    "undo.md",
];

fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn printed(flag: &str) -> String {
    ccm(&Folder::new(), &[flag]).stdout
}

#[test]
fn the_generated_files_are_up_to_date() {
    for (folder, flag) in [
        ("reference", "--help-reference"),
        ("schemas", "--help-schemas"),
    ] {
        let docs = repository().join("docs").join(folder);
        let printed = printed(flag);
        let pages = printed.split('\u{c}').skip(1);
        let pages: BTreeMap<&str, &str> = pages.filter_map(|page| page.split_once('\n')).collect();
        for (name, page) in &pages {
            let written = fs::read_to_string(docs.join(name)).unwrap_or_default();
            assert!(
                written == *page,
                "docs/{folder}/{name} is out of date: run `cargo xtask reference`"
            );
        }
        for file in fs::read_dir(docs).unwrap() {
            let name = file.unwrap().file_name().into_string().unwrap();
            assert!(
                pages.contains_key(name.as_str()) || WRITTEN_BY_HAND.contains(&name.as_str()),
                "docs/{folder}/{name} describes nothing: remove it"
            );
        }
    }
}

#[test]
fn the_index_links_every_page() {
    let docs = repository().join("docs/reference");
    let index = fs::read_to_string(docs.join("README.md")).unwrap();
    for file in fs::read_dir(docs).unwrap() {
        let name = file.unwrap().file_name().into_string().unwrap();
        assert!(
            name == "README.md" || index.contains(&format!("]({name})")),
            "{name}"
        );
    }
}

#[test]
fn a_type_has_an_example_before_its_sections_and_its_limits_last() {
    for kind in ccm_core::resource::TYPES {
        let details = kind.details();
        let mut parts = details.split("\n## ");
        let example = parts.next().unwrap();
        assert!(
            example.starts_with("\n```yaml\n") && example.ends_with("```\n"),
            "{}",
            kind.name
        );
        let from_limits = parts.skip_while(|section| !section.starts_with("Limits\n"));
        assert!(from_limits.count() <= 1, "{}", kind.name);
    }
}

/// The source files of the program and of its host, without their tests.
fn sources(folder: &Path, to: &mut String) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            sources(&path, to);
        } else if path.extension().is_some_and(|end| end == "rs") {
            let text = fs::read_to_string(path).unwrap();
            *to += text.split("#[cfg(test)]").next().unwrap();
        }
    }
}

#[test]
fn every_described_file_is_one_that_the_code_names() {
    let pages = printed("--help-reference");
    let (_, page) = pages.split_once("\u{c}files.md\n").unwrap();
    let rows = page.lines().filter_map(|line| line.strip_prefix("- `"));
    let paths = rows.flat_map(|row| row.split_once("`: ").unwrap().0.split("`, `"));
    let names = paths.filter_map(|path| path.trim_end_matches('/').rsplit('/').next());
    let names: Vec<&str> = names.collect();
    assert!(names.len() > 10, "{names:?}");
    let mut code = String::new();
    for folder in ["cli/src", "platform/src", "core/src/resource"] {
        sources(&repository().join(folder), &mut code);
    }
    // The table of the documentation itself proves nothing.
    let table = fs::read_to_string(repository().join("cli/src/help/lists.rs")).unwrap();
    let code = code.replace(table.split("#[cfg(test)]").next().unwrap(), "");
    for name in names {
        let name = name.split('*').next().unwrap();
        let is_named = ["\"", "/"]
            .iter()
            .any(|before| code.contains(&format!("{before}{name}")));
        assert!(
            is_named,
            "docs/reference/files.md has {name}, which the code does not use"
        );
    }
}

#[test]
fn the_examples_of_the_reference_are_valid() {
    for page in printed("--help-reference").split('\u{c}') {
        for example in page.split("```yaml\n").skip(1) {
            let (example, _) = example.split_once("```").unwrap();
            let manifest = format!("ccm:\n  resources:\n{example}");
            let ended = ccm_fed(
                &Folder::new(),
                &["apply", "-", "--render"],
                manifest.as_bytes(),
            );
            assert_eq!(ended.code, 0, "{}{manifest}", ended.stderr);
            assert_eq!(Checker::new().mistakes(&manifest), [""; 0], "{manifest}");
        }
    }
}

/// A schema in `docs/schemas`, ready to check documents.
struct Checker {
    schemas: Schemas,
    schema: SchemaIndex,
}

impl Checker {
    fn new() -> Self {
        Self::of("manifest.json")
    }

    fn of(name: &str) -> Self {
        let path = repository().join("docs/schemas").join(name);
        let text = serde_json::from_str(&fs::read_to_string(path).unwrap()).unwrap();
        let mut schemas = Schemas::new();
        let mut compiler = Compiler::new();
        compiler.set_default_draft(Draft::V7);
        compiler
            .add_resource("https://ccm/schema.json", text)
            .unwrap();
        let schema = compiler
            .compile("https://ccm/schema.json", &mut schemas)
            .unwrap();
        Self { schemas, schema }
    }

    /// The mistakes in a manifest, each with its position.
    fn mistakes(&self, manifest: &str) -> Vec<String> {
        let mut mistakes = Vec::new();
        if let Err(error) = self
            .schemas
            .validate(&parsed(manifest).unwrap(), self.schema)
        {
            collect(&error, &mut mistakes);
        }
        mistakes
    }
}

fn collect(error: &ValidationError<'_, '_>, to: &mut Vec<String>) {
    if error.causes.is_empty() {
        to.push(format!("{}: {}", error.instance_location, error.kind));
    }
    error.causes.iter().for_each(|cause| collect(cause, to));
}

/// A YAML document as JSON; `None` if it is not valid YAML, or cannot be written as JSON.
fn parsed(text: &str) -> Option<Value> {
    let document = yaml::read(&Source::new("m.yaml", text), &Limits::default()).ok()?;
    let json = json::to_string(&document.root().to_value(), JsonStyle::COMPACT).ok()?;
    serde_json::from_str(&json).ok()
}

/// All manifests in the scenarios.
fn manifests_of_scenarios() -> Vec<String> {
    fn add(value: &Value, to: &mut Vec<String>) {
        match value {
            Value::String(text) if text.contains("resources") => to.push(text.clone()),
            Value::Array(items) => items.iter().for_each(|item| add(item, to)),
            Value::Object(members) => members.values().for_each(|member| add(member, to)),
            _ => {}
        }
    }
    let mut manifests = Vec::new();
    for file in fs::read_dir(repository().join("tests/scenarios")).unwrap() {
        let path = file.unwrap().path();
        if path
            .extension()
            .is_some_and(|extension| extension == "jsonl")
        {
            for line in fs::read_to_string(path).unwrap().lines() {
                add(&serde_json::from_str(line).unwrap(), &mut manifests);
            }
        }
    }
    manifests.sort();
    manifests.dedup();
    manifests
}

#[test]
fn the_schema_accepts_every_manifest_that_ccm_accepts() {
    let checker = Checker::new();
    let manifests = manifests_of_scenarios();
    assert!(manifests.len() > 400, "{} manifests", manifests.len());
    let mut accepted = 0;
    for manifest in &manifests {
        if parsed(manifest).is_none() {
            continue;
        }
        let mistakes = checker.mistakes(manifest);
        if mistakes.is_empty() {
            accepted += 1;
            continue;
        }
        let folder = Folder::new();
        let text = manifest
            .replace("@ROOT@", &folder.path(""))
            .replace("@USER@", "root");
        let ended = ccm_fed(&folder, &["apply", "-", "--render"], text.as_bytes());
        assert_ne!(
            ended.code, 0,
            "refused by the schema: {mistakes:#?}\n{manifest}"
        );
    }
    assert!(accepted > 300, "{accepted} manifests are valid");
}

#[test]
fn the_schema_accepts_the_examples() {
    for example in [
        "first/manifest.yaml",
        "clock/manifest.yaml",
        "early/early.yaml",
        "release/manifest.yaml",
        "sd-card/site/manifest.yaml",
    ] {
        let path = repository().join("examples").join(example);
        let manifest = fs::read_to_string(path).unwrap();
        assert_eq!(Checker::new().mistakes(&manifest), [""; 0], "{example}");
    }
}

#[test]
fn the_schema_accepts_any_scalar_as_text_and_as_provider() {
    let checker = Checker::new();
    for value in [
        "shell",
        "other",
        "\"\"",
        "\"{{ Data.x }}\"",
        "true",
        "1.5",
        "null",
    ] {
        let exec = format!("{{name: a, provider: {value}, cwd: {value}, each: [a]}}");
        let manifest = format!("ccm: {{pre_message: {value}, resources: [exec: {exec}]}}");
        assert_eq!(checker.mistakes(&manifest), [""; 0], "{manifest}");
    }
}

#[test]
fn the_schema_and_ccm_accept_the_same_names_alone() {
    let (checker, folder) = (Checker::new(), Folder::new());
    for (resource, is_valid) in [
        ("package: [less, g++, '2048', '{{ Data.python }}']", true),
        ("package: [less, curl: {ensure: latest}]", true),
        ("package: [less, defaults: {ensure: absent}]", true),
        ("package: ['libc6:armhf': {}, latest: {}]", true),
        ("package: [less, curl: {ensur: latest}]", false),
        ("package: [less, 'ensure:absent']", false),
        ("package: [less, defaults]", false),
        ("package: [less, absent]", false),
        ("package: [less, purged]", false),
        ("package: [less, present]", false),
        ("package: [less, latest]", false),
        ("package: [less, 1.10]", false),
        ("package: [less, true]", false),
        ("package: [less, null]", false),
        ("package: [less, '']", false),
        ("package: [less, [curl]]", false),
        ("exec: [echo, date]", false),
        ("user: [bob]", false),
    ] {
        let data = "data: {major: 3, python: 'python{{ Data.major }}'}";
        let manifest = format!("{data}\nccm: {{resources: [{resource}]}}");
        let mistakes = checker.mistakes(&manifest);
        assert_eq!(mistakes.is_empty(), is_valid, "{resource}: {mistakes:#?}");
        let ended = ccm_fed(&folder, &["apply", "-", "--render"], manifest.as_bytes());
        assert_eq!(ended.code, i32::from(!is_valid), "{resource}");
    }
}

#[test]
fn the_schema_reports_a_mistake_at_its_place() {
    let checker = Checker::new();
    let list = "- file: [{/a: {ensure: present, owner: root, group: root, PROPERTY}}]";
    let direct = "- file: {name: /a, ensure: present, PROPERTY}";
    for (resource, property, place) in [
        (list, "contents: x", "/ccm/resources/0/file/0/~1a"),
        (direct, "contents: x", "/ccm/resources/0/file"),
        (direct, "into: blok", "/ccm/resources/0/file/into"),
        (direct, "force: \"yes\"", "/ccm/resources/0/file/force"),
        (direct, "mode: [0644]", "/ccm/resources/0/file/mode"),
        (
            direct,
            "control: {when: x}",
            "/ccm/resources/0/file/control",
        ),
        (
            direct,
            "health_checks: [{tries: many}]",
            "/ccm/resources/0/file/health_checks/0/tries",
        ),
        ("- fil: {name: /a}", "", "/ccm/resources/0"),
        ("- file: {name: /a}", "", "/ccm/resources/0/file"),
        (
            "- file: [{/a: {owner: root}}]",
            "",
            "/ccm/resources/0/file/0/~1a",
        ),
    ] {
        let resource = resource.replace("PROPERTY", property);
        let mistakes = checker.mistakes(&format!("ccm:\n  resources:\n    {resource}\n"));
        let at_place = |mistake: &String| mistake.starts_with(&format!("{place}:"));
        assert!(
            !mistakes.is_empty() && mistakes.iter().all(at_place),
            "{resource}: {mistakes:#?}"
        );
    }
    for (manifest, place) in [
        ("{data: [], ccm: {resources: [exec: {name: x}]}}", "/data"),
        (
            "{resources: [exec: {name: x}], ccm: {resources: [exec: {name: x}]}}",
            "",
        ),
        (
            "{hierarchy: {order: [a], merge: all}, ccm: {resources: [exec: {name: x}]}}",
            "/hierarchy/merge",
        ),
        (
            "{overrides: {a: 1}, ccm: {resources: [exec: {name: x}]}}",
            "/overrides/a",
        ),
        ("{ccm: {resource: []}}", "/ccm"),
    ] {
        let mistakes = checker.mistakes(manifest);
        assert!(
            mistakes[0].starts_with(&format!("{place}:")),
            "{manifest}: {mistakes:#?}"
        );
    }
}

#[test]
fn the_schemas_of_the_interface_for_programs_hold_for_what_is_said() {
    let protocol = "io.choria.ccm.v1.resource.ensure.request";
    let request = |kind: &str, properties: &str| {
        format!(r#"{{"protocol": "{protocol}", "type": "{kind}", "properties": {properties}}}"#)
    };
    let (requests, replies) = (Checker::of("request.json"), Checker::of("reply.json"));
    let events = Checker::of("event.json");
    for (kind, properties) in [
        ("file", r#"{"name": "/nosuch/x", "ensure": "absent"}"#),
        (
            "exec",
            r#"{"name": "/bin/true", "alias": "t", "health_checks": [{"command": "/bin/true"}]}"#,
        ),
        ("exec", r#"[{"/bin/false": {"timeout": "9s"}}]"#),
        (
            "exec",
            r#"{"name": "/bin/true", "control": {"if": "false"}}"#,
        ),
    ] {
        let request = request(kind, properties);
        assert_eq!(requests.mistakes(&request), [""; 0], "{request}");
        for arguments in [
            &["ensure", "api", "piped"][..],
            &["ensure", "api", "piped", "--noop", "--yaml"],
        ] {
            let reply = ccm_fed(&Folder::new(), arguments, request.as_bytes()).stdout;
            assert_eq!(replies.mistakes(&reply), [""; 0], "{reply}");
            let event = parsed(&reply).unwrap()["state"].to_string();
            assert_eq!(events.mistakes(&event), [""; 0], "{event}");
        }
    }
    for wrong in [
        request("exec", r#"{"nam": "x"}"#),
        request("nosuch", "{}"),
        request("exec", "1"),
    ] {
        assert!(!requests.mistakes(&wrong).is_empty(), "{wrong}");
        let reply = ccm_fed(
            &Folder::new(),
            &["ensure", "api", "piped"],
            wrong.as_bytes(),
        )
        .stdout;
        assert_eq!(replies.mistakes(&reply), [""; 0], "{reply}");
        assert!(parsed(&reply).unwrap()["error"].is_string(), "{reply}");
    }
}
