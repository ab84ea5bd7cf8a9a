//! Mistakes that are valid as they are written, or that need a hint to be understood.

use super::call::{ccm, ccm_fed};
use super::support::Folder;

fn site(head: &str, resources: &[&str]) -> Folder {
    let folder = Folder::new();
    let lines: String = resources.iter().map(|it| format!("  - {it}\n")).collect();
    folder.file("m.yaml", format!("{head}\nccm:\n  resources:\n{lines}"));
    folder
}

/// The messages of all mistakes that `ccm check` finds.
fn mistakes(folder: &Folder, flags: &[&str]) -> Vec<String> {
    let ended = ccm(folder, &[&["check", "--json", "m.yaml"], flags].concat());
    let result: serde_json::Value = serde_json::from_str(&ended.stdout).expect(&ended.stderr);
    assert_eq!(ended.code, i32::from(result["ok"] == false));
    let all = result["mistakes"].as_array().unwrap().iter();
    all.map(|it| it["message"].as_str().unwrap().into())
        .collect()
}

/// The message of the only mistake.
fn mistake(folder: &Folder) -> String {
    let all = mistakes(folder, &[]);
    assert_eq!(all.len(), 1, "{all:#?}");
    all.concat()
}

/// The warnings of a dry run that succeeds.
fn warnings(folder: &Folder, flags: &[&str]) -> String {
    let ended = ccm(folder, &[&["apply", "m.yaml", "--noop"], flags].concat());
    assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
    ended.stderr
}

#[test]
fn each_parameter_of_a_shell_gets_one_hint_in_each_kind_of_text() {
    for parameter in ["${1}", "${10}", "${1-5}", "${1:-a b}", "${#}", "${@}"] {
        for resource in [
            "file: {name: /a, ensure: present, content: 'x TEXT'}",
            "file: {name: /a, ensure: present, into: ini, values: {a: 'TEXT'}}",
            "exec: {name: a, command: '/bin/echo TEXT'}",
            "exec: [{'/bin/echo TEXT': {}}]",
            "exec: [{a: {}}, {defaults: {environment: ['A=TEXT']}}]",
            "line: {name: /a, line: 'x TEXT'}",
            "cron: {name: a, command: 'x TEXT', schedule: '@daily'}",
        ] {
            let resource = resource.replace("TEXT", parameter);
            let found = mistake(&site("", &[&resource]));
            assert!(found.contains("for a shell variable write"), "{found}");
        }
    }
}

#[test]
fn the_hint_in_data_does_not_offer_a_property_of_files() {
    for text in ["${distro_codename}", "${1}"] {
        let reader = "file: {name: /a, content: '{{ Data.a }}'}";
        let found = mistake(&site(&format!("data: {{a: 'x {text}'}}"), &[reader]));
        assert!(found.contains(&format!("write {{{{ \"{text}\" }}}}")));
        assert!(!found.contains("template: false"), "{found}");
    }
}

#[test]
fn a_loop_beside_its_name_is_shown_in_the_right_form() {
    for item in [
        "{each: [a], name: '{{ Item }}'}",
        "{name: '{{ Item }}', each: [a]}",
        "{each: [a], '{{ Item }}': {ensure: present}}",
        "{each: [a]}",
    ] {
        let found = mistake(&site("", &[&format!("package: [{item}]")]));
        assert!(found.contains("- \"{{ Item }}\": {each: …}"), "{found}");
    }
    let found = mistake(&site("", &["{package: {name: a}, each: [a]}"]));
    assert!(found.contains("write it below package"), "{found}");
}

#[test]
fn square_brackets_in_jet_get_a_hint() {
    let file = "file: {name: /a, ensure: present, content: \"{{ jet('a.jet') }}\"}";
    for (template, hint) in [
        ("relayhost = [[[ Data.a ]]]:587", "[ [[- name -]] ]"),
        ("if [[ -f $x ]]; then", "other delimiters"),
        ("[[servers]]", "other delimiters"),
        ("grep [[:alpha:]]", "other delimiters"),
    ] {
        let folder = site("", &[file]);
        folder.file("a.jet", template);
        let found = mistake(&folder);
        assert!(found.contains(hint), "{found}");
    }
}

#[test]
fn an_error_says_that_its_value_comes_from_defaults() {
    let hint = "content comes from defaults, which also apply to the entries above them";
    for own in [
        "{ensure: directory}",
        "{ensure: present, source: m.yaml}",
        "{ensure: present}",
    ] {
        let content = if own.ends_with("present}") {
            "'{{ Data.none }}'"
        } else {
            "x"
        };
        let list = format!("file: [{{/a: {own}}}, {{defaults: {{content: {content}}}}}]");
        let found = mistake(&site("", &[&list]));
        assert!(found.ends_with(hint), "{found}");
    }
    let own = "file: [{/a: {ensure: present, mode: x}}, {defaults: {mode: '0644'}}]";
    assert!(!mistake(&site("", &[own])).contains("defaults"));
}

#[test]
fn a_command_that_can_work_without_a_shell_is_not_a_mistake() {
    for command in [
        "git config --global core.excludesfile ~/.gitignore",
        "nft add chain inet f input { type filter hook input priority 0 ; }",
        "sudo -u git ssh gw uptime | head",
        "envsubst $NAME",
        "apk add a >=1",
    ] {
        let folder = site("", &[&format!("exec: {{name: a, command: '{command}'}}")]);
        assert_eq!(mistakes(&folder, &[]), [""; 0], "{command}");
    }
}

#[test]
fn mounted_swap_is_a_mistake() {
    let swap = "name: /swapfile, device: /swapfile, fstype: swap";
    let folder = site("", &[&format!("mount: {{{swap}}}")]);
    assert!(mistake(&folder).contains("swap cannot be mounted"));
    let folder = site("", &[&format!("mount: {{{swap}, ensure: present}}")]);
    assert_eq!(mistakes(&folder, &[]), [""; 0]);
}

#[test]
fn a_command_or_guard_that_needs_a_shell_stops_the_run() {
    for properties in [
        "name: /bin/true && /bin/true",
        "name: a, command: '/bin/echo {{ 1 }} >/dev/null'",
        "name: /bin/true, unless: /bin/echo | grep a",
    ] {
        let folder = site("", &[&format!("exec: {{{properties}}}")]);
        assert!(mistake(&folder).contains("needs `provider: shell`"));
        let ended = ccm(&folder, &["apply", "m.yaml", "--noop"]);
        assert_eq!(ended.code, 1);
        assert!(ended.stderr.contains("needs `provider: shell`"));
        let folder = site("", &[&format!("exec: {{{properties}, provider: shell}}")]);
        assert_eq!(mistakes(&folder, &[]), [""; 0]);
        assert_eq!(warnings(&folder, &[]), "");
    }
}

#[test]
fn a_command_with_an_open_quote_is_a_mistake() {
    let exec = |lines: &str| site("", &[&format!("exec:\n      name: a\n      {lines}")]);
    for provider in ["posix", "shell"] {
        let folder = exec(&format!(
            "provider: {provider}\n      unless: grep '### a' b"
        ));
        assert_eq!(mistakes(&folder, &[]), [""; 0]);
        let folder = exec(&format!(
            "provider: {provider}\n      unless: grep 'a # b' c"
        ));
        assert!(mistake(&folder).contains("starts a comment"));
    }
    assert!(mistake(&exec("command: echo it's")).contains("unterminated"));
    let folder = exec("provider: shell\n      command: \"true # it's\" # why");
    assert_eq!(mistakes(&folder, &[]), [""; 0]);
}

#[test]
fn a_check_that_needs_a_shell_is_a_mistake() {
    for property in ["validate: 'a % && b'", "health_checks: [{command: a | b}]"] {
        let file = format!("file: {{name: /a, ensure: present, {property}}}");
        let found = mistake(&site("", &[&file]));
        assert!(found.contains("needs a shell, as in sh -c"), "{found}");
    }
}

#[test]
fn a_default_that_does_not_go_with_a_property_is_named() {
    let files = "file: [{/a: {force: true}}, {defaults: {ensure: present}}]";
    let found = mistake(&site("", &[files]));
    assert!(found.contains("ensure comes from defaults"), "{found}");
}

#[test]
fn a_public_key_that_is_cut_off_is_a_mistake() {
    let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
    let user = |key: &str| {
        let user = "user: {name: ann, authorized_keys: ['{{ Data.key }}']}";
        site(&format!("data: {{key: {key}}}"), &[user])
    };
    assert_eq!(mistakes(&user(key), &[]), [""; 0]);
    for cut in [1, 4, 20] {
        let found = mistake(&user(&key[..key.len() - cut]));
        assert!(found.contains("item 1 of authorized_keys is cut off"));
    }
}

#[test]
fn a_number_is_a_key_in_each_language() {
    let content = "{{ Data.libs[Data.version] }} {{ Data.libs[8] ?? 'none' }} {{ 7 in Data.libs }} \
                   {{ jet('[[ Data.libs[Data.version] ]] [[ Data.libs[7] ]]') }}";
    let file = format!("file: {{name: out, ensure: present, content: {content:?}}}");
    let go = "scaffold: {name: DIR/made, ensure: present, source: go, engine: go}";
    let folder = site("data: {version: 7, libs: {7: old}}", &[&file, go]);
    let text = std::fs::read_to_string(folder.path("m.yaml")).unwrap();
    let text = text.replace("name: out", "name: DIR/out");
    folder.file("m.yaml", text.replace("DIR/", &folder.path("")));
    std::fs::create_dir(folder.path("go")).unwrap();
    folder.file("go/a", "{{ index .data.libs .data.version }}");
    let ended = ccm(&folder, &["apply", "m.yaml"]);
    assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
    let read = |name| std::fs::read_to_string(folder.path(name)).unwrap();
    assert_eq!(read("out"), "old none true old old");
    assert_eq!(read("made/a"), "old");
}

#[test]
fn a_level_whose_fact_is_a_list_is_a_mistake_and_its_remedy_works() {
    let with_level = |level: &str| {
        let head = format!(
            "hierarchy: {{order: [{level:?}]}}\noverrides: {{'group:web': {{program: /bin/true}}}}"
        );
        let folder = site(&head, &["exec: {name: '{{ Data.program }}'}"]);
        folder.file("facts.yaml", "groups: [db, web]");
        mistakes(&folder, &["--facts", "facts.yaml"])
    };
    let found = with_level("group:{{ Facts.groups }}");
    assert!(found[0].contains("it evaluates to a list where one name is needed"));
    let remedy = "{{ 'web' in Facts.groups ? 'group:web' : '' }}";
    assert!(found[0].contains(remedy), "{found:?}");
    assert_eq!(with_level(remedy), [""; 0]);
}

#[test]
fn a_second_document_gives_one_error_in_each_kind_of_file() {
    let folder = site("", &[TRUE]);
    folder.file("two.yaml", "data: {a: 1}\n---\ndata: {b: 2}\n");
    for flag in ["--hiera", "--facts"] {
        let ended = ccm(&folder, &["apply", "m.yaml", "--noop", flag, "two.yaml"]);
        let said = ended.stderr;
        assert_eq!(ended.code, 1, "{said}");
        assert_eq!(said.matches("only the first YAML").count(), 1, "{said}");
    }
}

#[test]
fn a_request_can_be_yaml_in_braces() {
    let request = "{protocol: io.choria.ccm.v1.resource.ensure.request, type: exec, \
                   properties: {name: /bin/true}}";
    let call = ["ensure", "api", "piped", "--noop"];
    let reply = ccm_fed(&Folder::new(), &call, request.as_bytes()).stdout;
    let reply: serde_json::Value = serde_json::from_str(&reply).unwrap();
    assert_eq!(reply["state"]["changed"], true, "{reply}");
}

const TRUE: &str = "exec: {name: /bin/true}";
