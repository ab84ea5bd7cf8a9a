//! `ccm check`.
//!
//! `mistakes.txt` has common mistakes in the format of `messages.txt`. The expected text is the line,
//! the column and the message of each finding.

use std::path::{Path, PathBuf};

use serde_json::Value;

use super::call::ccm;
use super::messages::{Case, cases_of};
use super::support::Folder;

const FACTS: &str = r#"{"host": {"info": {"hostname": "gw", "platformFamily": "debian"}}}"#;

/// Checks `m.yaml`, and returns the JSON.
fn check(folder: &Folder, flags: &[&str]) -> Value {
    let ended = ccm(folder, &[&["check", "--json", "m.yaml"], flags].concat());
    let result: Value = serde_json::from_str(&ended.stdout).expect(&ended.stderr);
    assert_eq!(ended.code, i32::from(result["ok"] == false));
    result
}

/// `LINE:COLUMN MESSAGE` of each finding of a list.
fn lines(list: &Value) -> Vec<String> {
    let line = |it: &Value| {
        let message = it["message"].as_str().unwrap();
        format!("{}:{} {message}\n", it["line"], it["column"])
    };
    list.as_array().unwrap().iter().map(line).collect()
}

fn folder_of(case: &Case) -> Folder {
    let folder = Folder::new();
    for (name, text) in &case.files {
        folder.file(name, text);
    }
    folder.file("gw.json", FACTS);
    folder
}

fn site(resources: &[&str]) -> Folder {
    let folder = Folder::new();
    folder.file("m.yaml", manifest(resources));
    folder
}

fn manifest(resources: &[&str]) -> String {
    let lines: Vec<String> = resources.iter().map(|it| format!("  - {it}\n")).collect();
    format!("ccm:\n  resources:\n{}", lines.concat())
}

/// Requires one finding for each text, in this order.
fn assert_found(list: &Value, texts: &[&str]) {
    let lines = lines(list);
    assert_eq!(lines.len(), texts.len(), "{lines:#?}");
    for (line, text) in lines.iter().zip(texts) {
        assert!(line.contains(text), "{text} is not in {line}");
    }
}

#[test]
fn each_common_mistake_is_found_at_its_place() {
    let cases = cases_of(include_str!("mistakes.txt"));
    assert_eq!(cases.len(), 30);
    for case in cases {
        let result = check(&folder_of(&case), &["--facts", "gw.json"]);
        let found = lines(&result["mistakes"]).concat();
        assert_eq!(found, case.said, "{}", case.name);
    }
}

#[test]
fn what_a_dry_run_finds_without_the_machine_is_found() {
    let cases = cases_of(include_str!("messages.txt"));
    let is_missed = |case: &&Case| check(&folder_of(case), &["--facts", "gw.json"])["ok"] == true;
    let missed: Vec<&str> = cases.iter().filter(is_missed).map(|it| &*it.name).collect();
    let of_the_machine = [
        "an owner that does not exist",
        "a group that does not exist, in the defaults",
        "a directory that does not exist",
        "a program that does not exist",
    ];
    assert_eq!(missed, of_the_machine);
}

#[test]
fn all_examples_are_accepted() {
    let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples");
    let folders = examples.read_dir().unwrap().map(|it| it.unwrap().path());
    let manifests = folders.flat_map(|it| [it.join("manifest.yaml"), it.join("early.yaml")]);
    let manifests: Vec<_> = manifests.filter(|it| it.exists()).collect();
    assert!(manifests.len() >= 5, "{manifests:?}");
    // The example for sticks lacks the user's public key. `tests/cases/stick` checks it.
    let is_whole = |manifest: &&PathBuf| !manifest.ends_with("stick/manifest.yaml");
    for manifest in manifests.iter().filter(is_whole) {
        let folder = Folder::new();
        let needs_key = manifest.ends_with("guest-network/manifest.yaml");
        let key = folder.file(
            "key.yaml",
            if needs_key {
                "data: {key: key-of-the-guests}"
            } else {
                "data: {}"
            },
        );
        let ended = ccm(
            &folder,
            &["check", "--hiera", &key, manifest.to_str().unwrap()],
        );
        assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
    }
}

#[test]
fn a_site_with_all_roles_and_their_parameters_is_accepted() {
    let roles = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/roles");
    let (folder, roles) = (Folder::new(), roles.to_str().unwrap());
    let data = "data:
  ssh_key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa
  ssh_users: [ann]
  time_servers: [time.example.org]
  upgrades_all: true
  relay_user: web
  relay_password: tulip
";
    folder.file("data.yaml", data);
    let ended = ccm(&folder, &["check", "--hiera", "data.yaml", roles]);
    assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
    assert_eq!(ended.stdout.matches("not checked").count(), 1);
}

#[test]
fn all_mistakes_are_reported_in_one_call() {
    let folder = site(&[
        "file: [{name: /a, ensure: present}]",
        "file: {name: /b, ensure: present, mod: '0644', onwer: root}",
        "service: {name: c, provider: systmed}",
        "file: {name: /d, ensure: present, source: missing}",
        "file: {name: /e, ensure: directory, source: m.yaml, recurse: true}",
        &format!(
            "archive: {{name: /f.tar, ensure: present, url: f.tar, checksum: '{:064}'}}",
            0
        ),
        "scaffold: {name: /g, ensure: present, source: templates}",
        "exec: {name: h, health_checks: [{goss_rules: {prot: {}}}]}",
        "apply: {name: child.yaml, data: {port: 80}}",
    ]);
    folder.file("f.tar", "");
    std::fs::create_dir(folder.path("templates")).unwrap();
    folder.file("templates/g", "\n[[ nothing() ]]");
    let child = manifest(&["exec: {name: i, command: 'echo {{ Data.prot }}'}"]);
    folder.file("child.yaml", child + "data:\n  # @require\n  user:\n");
    let texts = [
        "the name is the key",
        "4:39 unknown property mod",
        "4:52 unknown property onwer",
        "5:34 in service#c: unknown provider systmed",
        "missing does not exist",
        "is not a directory",
        "has the checksum e3b0c442",
        "2:4 in scaffold#/g",
        "unknown kind prot",
        "neither declares nor reads the key port",
        "user",
        "did you mean Data.port?",
    ];
    assert_found(&check(&folder, &[])["mistakes"], &texts);
}

#[test]
fn references_are_followed_through_child_manifests() {
    let folder = site(&[
        "apply: {name: child.yaml}",
        "exec: {name: a, require: ['file#/in', 'file#/i*', 'file#/inn']}",
    ]);
    folder.file(
        "child.yaml",
        manifest(&["file: {name: /in, ensure: absent}"]),
    );
    assert_found(&check(&folder, &[])["mistakes"], &["require file#/inn"]);
}

#[test]
fn a_mistake_is_reported_once_with_the_machines_that_have_it() {
    let folder = site(&[
        "file: {each: [a, b], name: '/{{ Item }}', ensure: present, content: '{{ Facts.rack }}'}",
        "file: {name: /c, ensure: present, source: c, control: {if: Facts.role == 'db'}}",
    ]);
    folder.file("a.yaml", "role: web\nrack: 1");
    folder.file("b.yaml", "role: db");
    folder.file("c.yaml", "role: web");
    let flags = [
        "--facts", "a.yaml", "--facts", "b.yaml", "--facts", "c.yaml",
    ];
    let result = check(&folder, &flags);
    assert_found(&result["mistakes"], &["Facts.rack", "does not exist"]);
    assert_eq!(
        result["mistakes"][0]["facts"],
        serde_json::json!(["b.yaml", "c.yaml"])
    );
    assert_eq!(
        result["mistakes"][1]["facts"],
        serde_json::json!(["b.yaml"])
    );
    let text = ccm(&folder, &[&["check", "m.yaml"], &flags[..]].concat()).stdout;
    assert!(
        text.starts_with("error: with b.yaml, c.yaml: in file#/a"),
        "{text}"
    );
    assert!(text.ends_with("2 mistakes found.\n"), "{text}");
}

#[test]
fn a_level_whose_fact_is_missing_gives_a_warning() {
    let folder = Folder::new();
    let hierarchy =
        "hierarchy: {order: [\"r:{{ lookup('facts.rack') }}\"]}\noverrides: {'r:1': {}}\n";
    folder.file("m.yaml", manifest(&["exec: {name: a}"]) + hierarchy);
    folder.file("a.yaml", "rack: 1");
    folder.file("b.yaml", "{}");
    assert_found(
        &check(&folder, &["--facts", "b.yaml"])["warnings"],
        &["facts.rack"],
    );
    assert_eq!(
        check(&folder, &["--facts", "b.yaml", "--facts", "a.yaml"])["ok"],
        true
    );
    assert_found(
        &check(&folder, &[])["not_checked"],
        &["facts.rack", "users"],
    );
}

#[test]
fn deny_warnings_fails_for_a_warning_unless_it_is_allowed() {
    let resources = ["cron: {name: a, command: a, schedule: '@daily'}"; 2];
    let text = manifest(&resources).replacen("@daily", "@hourly", 1);
    let folder = Folder::new();
    folder.file("m.yaml", &text);
    assert_eq!(check(&folder, &[])["ok"], true);
    assert_eq!(check(&folder, &["--deny-warnings"])["ok"], false);
    folder.file("m.yaml", text + "  allow_warnings: [resource-conflict]\n");
    assert_eq!(check(&folder, &["--deny-warnings"])["ok"], true);
}

#[test]
fn what_needs_the_target_is_listed_and_is_no_mistake() {
    let folder = site(&[
        "file: {name: /a, ensure: present, content: \"{{ template('a.jet') }}\"}",
        "file: {name: /b, ensure: present, source: 'https://user:hunter2@localhost/b'}",
        "file: {name: /c, ensure: present, content: '{{ Facts.rack }}'}",
        "apply: {name: /etc/local.yaml}",
        "exec: {name: d, require: ['file#/of-the-child'], control: {if: \"fileExists('/d')\"}}",
    ]);
    folder.file("a.jet", "[[ file(\"/etc/passwd\") ]]");
    let result = check(&folder, &[]);
    let texts = [
        "/etc/passwd",
        "localhost/b",
        "Facts.rack",
        "/etc/local.yaml",
        "/d is",
        "users",
    ];
    assert_found(&result["not_checked"], &texts);
    assert_eq!(result["ok"], true);
    assert!(!result.to_string().contains("hunter2"));
}

#[test]
fn external_data_that_uses_data_is_a_mistake() {
    let folder = site(&["exec: {name: a}"]);
    folder.file("more.yaml", "data: {a: 1, b: \"{{ lookup('data.a') }}\"}");
    let result = check(&folder, &["--hiera", "more.yaml"]);
    assert_found(&result["mistakes"], &["finds nothing"]);
}

#[test]
fn an_input_that_cannot_be_read_is_a_mistake_in_json_too() {
    assert_found(&check(&Folder::new(), &[])["mistakes"], &["m.yaml"]);
    let result = check(&site(&["exec: {name: a}"]), &["--facts", "none.json"]);
    assert_found(&result["mistakes"], &["none.json"]);
}

/// The mistakes of resources with some data and files.
fn mistakes(data: &str, files: &[(&str, &str)], resources: &[&str]) -> Value {
    let folder = Folder::new();
    folder.file("m.yaml", format!("{}data: {data}\n", manifest(resources)));
    std::fs::create_dir(folder.path("go")).unwrap();
    for (name, text) in files {
        folder.file(name, text);
    }
    check(&folder, &[])["mistakes"].take()
}

#[test]
fn a_template_file_that_prints_a_missing_value_is_a_mistake() {
    let files = [
        ("a.templ", "x\ny {{ Data.nmae }}\n"),
        (
            "b.jet",
            "[[ if Data.port ]][[ Data.port ]][[ end ]]\n[[ Data.nmae ]]",
        ),
    ];
    let resources = [
        r#"file: {name: /a, ensure: present, content: "{{ template('a.templ') }}"}"#,
        r#"file: {name: /b, ensure: present, content: "{{ template('b.jet') }}"}"#,
    ];
    let found = mistakes("{name: n}", &files, &resources);
    assert_found(&found, &["a.templ:2:6", "b.jet:2:4"]);
    assert_found(&found, &["did you mean Data.name?"; 2]);
}

const SERVERS: &str = "{port: 1, ports: {a: 1}, servers: [{name: b, address: x, disks: [{size: 1}]}, \
                       {name: a, address: y, weight: 2, disks: [{size: 2, label: l}]}]}";

fn mistakes_of_loop(body: &str) -> Value {
    let template = format!("[[ range _, s := Data.servers ]]{body}[[ end ]]");
    let resource = r#"file: {name: /a, ensure: present, content: "{{ jet('a.jet') }}"}"#;
    mistakes(SERVERS, &[("a.jet", &template)], &[resource])
}

#[test]
fn a_field_that_no_entry_has_is_a_mistake() {
    for (body, wanted) in [
        ("[[ s.adress ]]", "did you mean s.address?"),
        ("[[ s.port ]]", "s.port does not exist"),
        ("[[ s[`adress`] ]]", "adress"),
        ("[[ Data.servers[0].adress ]]", "adress"),
        ("[[ range _, d := s.disks ]][[ d.szie ]][[ end ]]", "szie"),
        (
            "[[ a := s.adress ]][[ b := a ]][[ s.weight ]] [[ b ]]",
            "adress",
        ),
        ("[[ d := Data ]][[ d.none ]]", "none"),
        ("[[ s.weight ? s.wieght : 1 ]]", "wieght"),
        ("[[ block b(a=s.adress) ]][[ a ]][[ end ]]", "adress"),
    ] {
        assert_found(&mistakes_of_loop(body), &[wanted]);
    }
}

#[test]
fn an_optional_field_is_no_mistake() {
    let body = "[[ s.weight ]][[ Data.servers[0].weight ]][[ Data.ports[s.name] ]]\
                [[ range _, d := s.disks ]][[ d.label ]][[ end ]]\
                [[ a := s.none ]][[ if a ]][[ a ]][[ end ]][[ s.none ? s.none : nil ]]\
                [[ if isset(s.none) ]][[ s.none ]][[ end ]][[ a = nil ]][[ a ]]";
    assert_found(&mistakes_of_loop(body), &[]);
}

#[test]
fn no_value_in_a_go_template_is_a_mistake() {
    for (body, wanted) in [
        ("{{ .adress }}", &[".adress prints <no value>"][..]),
        ("{{ $.Data.prot }}", &["did you mean $.Data.port?"]),
        (
            "{{ with .none }}{{ . }}{{ end }}{{ .none | default 1 }}",
            &[],
        ),
        ("{{ $.Environ.NONE }}", &[]),
        ("{{ $.Facts.rack_of_the_target }}", &[]),
    ] {
        let template = ["{{ range .Data.servers }}", body, "{{ end }}"].concat();
        let resource = "scaffold: {name: /c, ensure: present, source: go, engine: go}";
        assert_found(
            &mistakes(SERVERS, &[("go/c", &template)], &[resource]),
            wanted,
        );
    }
}

#[test]
fn no_and_off_in_data_are_a_mistake_only_in_a_condition() {
    let files = [
        (
            "a.jet",
            "[[ Data.php.x ]][[ if Data.php.x == `Off` ]][[ end ]]",
        ),
        ("b.jet", "[[ if Data.php.x ]]on[[ end ]]"),
        ("go/c", "{{ if .Data.php.x }}on{{ end }}"),
    ];
    let resources = [
        r#"file: {name: /p, ensure: present, into: ini, values: {PHP: "{{ Data.php }}"}}"#,
        r#"file: {name: /a, ensure: present, content: "{{ template('a.jet') }}"}"#,
        r#"file: {name: /b, ensure: present, content: "{{ template('b.jet') }}"}"#,
        "scaffold: {name: /c, ensure: present, source: go, engine: go}",
    ];
    let found = mistakes("{php: {x: Off}}", &files, &resources);
    assert_found(&found, &["b.jet:1:7", "c:1:7"]);
    assert_found(&found, &["write false"; 2]);
}

#[test]
fn resources_that_undo_each_other_in_a_file_give_a_warning() {
    let ini = |values| format!("into: ini, values: {values}");
    let json = |values| format!("into: json, values: {values}");
    let block = |content| format!("into: block, content: {content}");
    let cases: [(String, String, &[&str]); 9] = [
        (block("a"), block("b"), &["give this one an alias"]),
        (block("a"), block("b, alias: b"), &[]),
        (
            ini("{s: {a: 1}}"),
            ini("{s: {a: 2}}"),
            &["sets s.a to a different"],
        ),
        (ini("{s: {a: 1}}"), ini("{s: {a: '1'}, a: 2}"), &[]),
        (ini("{Environment: A=1}"), ini("{Environment: B=1}"), &[]),
        (
            json("{s: {a: 1}}"),
            json("{s: {a: null}}"),
            &["sets s.a to a different"],
        ),
        (json("{a: 1}"), json("{a: 2}, control: {if: 'false'}"), &[]),
        (
            "content: a".into(),
            ini("{b: 2}"),
            &["One resource writes the whole file"],
        ),
        ("content: a, replace: false".into(), ini("{b: 2}"), &[]),
    ];
    for (first, second, found) in cases {
        let file = |rest| format!("file: {{name: /x, ensure: present, {rest}}}");
        let result = check(&site(&[&file(first), &file(second)]), &[]);
        assert_found(&result["warnings"], found);
    }
}

#[test]
fn an_empty_each_is_checked_as_far_as_it_needs_no_entry() {
    let resources = [
        r#"file: {each: [], name: "/{{ Item }}", ensure: presnt, source: nofile}"#,
        r#"file: {each: [], name: "/{{ Item }}", ensure: present, content: "{{ uper(Item) }}"}"#,
        r#"file: {each: [], name: "{{ Item.a.b + 1 }}", ensure: "{{ Item.e }}", source: m.yaml, control: {if: "Key > 1"}}"#,
    ];
    let found = mistakes("{}", &[], &resources);
    assert_found(&found, &["found presnt", "nofile does not", "name uper"]);
}

#[test]
fn a_member_of_control_that_no_entry_has_is_a_mistake() {
    for (condition, found) in [
        ("Item.prot == 1", &["did you mean Item.port?"][..]),
        ("Item.port == 1", &[]),
        ("Item.tls != nil", &[]),
        ("Item.prot ?? false", &["did you mean Item.port?"]),
        ("Item.tls ?? false", &[]),
    ] {
        let file = format!(
            "file: {{each: [{{a: 1}}, {{port: 1}}], name: '/{{{{ Key }}}}', ensure: absent, \
             control: {{if: '{condition}'}}}}"
        );
        assert_found(&mistakes("{}", &[], &[&file]), found);
    }
}

#[test]
fn habits_that_do_something_else_are_mistakes() {
    let resources = [
        "file: {name: /a, ensure: present, content: a, validate: test -f %s}",
        "file: {name: /b, ensure: present, content: a, validate: date -r % +%%s}",
        "uci: {name: f.a, ensure: absent, options: {ip: null}}",
        "uci: {name: f.b, ensure: '{{ Data.state }}', options: {ip: 1}}",
    ];
    let found = mistakes("{state: absent}", &[], &resources);
    assert_found(&found, &["write %", "the whole section"]);
}

#[test]
fn a_no_break_space_is_named_wherever_the_parser_stops() {
    for text in ["a:\u{a0}1 # c\nb: 2\n", "a: \u{a0}\n  b: 2\n"] {
        let folder = Folder::new();
        folder.file("m.yaml", text);
        assert_found(&check(&folder, &[])["mistakes"], &["no-break space"]);
    }
}
