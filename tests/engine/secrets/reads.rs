//! Which templates make a new file private. `tests/combinations/secret_flows.rs` tries random ones.

use ccm_core::engine::Mode;
use ccm_core::host::memory::Memory;

use crate::machine::{Case, machine};

/// The data of a role that has a secret.
const GIVEN: &str = r#"{token: "{{ kvGet('vault', 'token') }}", name: shop}"#;

fn host() -> Memory {
    let host = machine().with_directory("/srv").with_file("/motd", "hello");
    let host = host.with_key_value("vault", "token", "canary-4471");
    let host = host.with_key_value("vault", "braces", "canary-{{ 1 }}");
    let private = |host: Memory, path| {
        (host.with_file(path, "canary-key\n")).with_attributes(path, 0, 0, 0o600)
    };
    ["/etc/key", "/sys/serial"].into_iter().fold(host, private)
}

/// The mode of `/srv/out` after a role has got the data `given`, and has applied `resource`.
fn mode(given: &str, resource: &str, mut host: Memory) -> u32 {
    let top = format!("ccm:\n resources:\n - apply:\n    name: role.yaml\n    data: {given}");
    let role = format!("ccm: {{resources: [{resource}]}}");
    let case = Case::new(&[("m.yaml", &top), ("role.yaml", &role)]);
    let (tally, told) = case.run(Mode::default(), &mut host).unwrap();
    assert_eq!(tally.failed, 0, "{given} {resource}: {:?}", told.lines);
    host.attributes("/srv/out").unwrap().2
}

fn mode_of_content(given: &str, content: &str) -> u32 {
    let file = format!("file: {{name: /srv/out, content: {content:?}}}");
    mode(given, &file, host())
}

fn mode_of_template(engine: &str, text: &str) -> u32 {
    let scaffold = format!("scaffold: {{name: /srv, source: /tree, engine: {engine}}}");
    mode(GIVEN, &scaffold, host().with_file("/tree/out", text))
}

#[test]
fn a_test_whether_a_secret_is_set_or_empty_is_no_read() {
    for (test, wanted) in [
        ("Data.token != ''", 0o644),
        ("nil == Data.token", 0o644),
        ("(Data.token ?? '') != ''", 0o644),
        ("len(Data.token) > 0", 0o644),
        ("kvGet('vault', 'token') != ''", 0o644),
        ("Data.token != 'x'", 0o600),
        ("len(Data.token) > 8", 0o600),
        ("trimPrefix(Data.token, 'canary') != ''", 0o600),
        ("(Data.token > 'c' ? Data.token : '') != ''", 0o600),
        ("{'canary-4471': 'x'}[Data.token] != nil", 0o600),
    ] {
        let content = format!("{{{{ {test} ? 'on' : 'off' }}}}");
        assert_eq!(mode_of_content(GIVEN, &content), wanted, "{test}");
        let content = content.replace("Data.token", "kvGet('vault', 'token')");
        let given = format!("{{state: {content:?}}}");
        let found = mode_of_content(&given, "{{ Data.state }}");
        assert_eq!(found, wanted, "{test} in data");
    }
}

#[test]
fn a_secret_that_is_tested_or_named_is_read_where_it_is_printed() {
    for (engine, text) in [
        ("jet", "[[ t := Data.token ]][[ if t ]]@[[ end ]]"),
        (
            "jet",
            "[[ if t := kvGet(\"vault\", \"token\"); t ]]@[[ end ]]",
        ),
        (
            "jet",
            "[[ range _, t := Data ]][[ if isset(t) ]]@[[ end ]][[ end ]]",
        ),
        ("go", "{{ with $t := .Data.token }}@{{ end }}"),
        (
            "go",
            "{{ $t := kvGet \"vault\" \"token\" }}{{ if $t }}@{{ end }}",
        ),
        (
            "go",
            "{{ range $t := .Data }}{{ if and $t true }}@{{ end }}{{ end }}",
        ),
    ] {
        let printed = if engine == "go" {
            "{{ $t }}"
        } else {
            "[[ t ]]"
        };
        let modes = ["on", printed].map(|it| mode_of_template(engine, &text.replace('@', it)));
        assert_eq!(modes, [0o644, 0o600], "{text}");
    }
}

#[test]
fn a_secret_stays_one_in_each_form_of_a_roles_data() {
    for given in [
        r#""{{ {value: kvGet('vault', 'token')} }}""#,
        r#""{{ {value: kvGet('vault', 'braces')} }}""#,
        r#"{value: "{{ 1000 * len(kvGet('vault', 'token')) }}"}"#,
        "\n      value: |\n        {{ kvGet('vault', 'token') }}\n",
    ] {
        assert_eq!(mode_of_content(given, "{{ Data.value }}"), 0o600, "{given}");
    }
}

#[test]
fn each_private_file_that_is_read_closes_a_new_file_but_a_part_of_the_kernels() {
    for (content, wanted) in [
        ("{{ trim(file('/etc/key')) }}", 0o600),
        ("{{ file('/motd') + readFile('/etc/key') }}", 0o600),
        ("{{ trim(file('/sys/../etc/key')) }}", 0o600),
        ("{{ file('/sys/serial') }}", 0o600),
        ("{{ trim(file('/sys/serial')) }}", 0o644),
        ("{{ trim(file('/motd')) }}", 0o644),
    ] {
        assert_eq!(mode_of_content("{}", content), wanted, "{content}");
    }
}

#[test]
fn a_private_file_that_a_role_gets_closes_a_new_file() {
    let given = r#"{key: "{{ trim(file('/etc/key')) }}", text: "{{ file('/motd') }}"}"#;
    assert_eq!(mode_of_content(given, "{{ upper(Data.key) }}"), 0o600);
    assert_eq!(mode_of_content(given, "{{ Data.text }}"), 0o644);
}

#[test]
fn a_collection_that_is_only_passed_on_keeps_its_public_members_public() {
    let helper =
        "{{ define `h` }}{{ @ }}{{ end }}{{ template `h` (dict `n` .Data.name `root` $) }}";
    let modes =
        [".n", ".root.Data.token"].map(|it| mode_of_template("go", &helper.replace('@', it)));
    assert_eq!(modes, [0o644, 0o600]);
    let given = r#"{users: "{{ uniq([{name: 'ann', pw: kvGet('vault', 'token')}]) }}"}"#;
    assert_eq!(mode_of_content(given, "{{ Data.users[0].name }}"), 0o644);
    assert_eq!(mode_of_content(given, "{{ Data.users[0].pw }}"), 0o600);
}

#[test]
fn a_number_of_a_private_file_closes_a_new_file() {
    let host = host().with_file("/etc/pin", "[739104]");
    let host = host.with_attributes("/etc/pin", 0, 0, 0o600);
    let given = r#"{pin: "{{ fromJSON(file('/etc/pin'))[0] }}"}"#;
    let file = "file: {name: /srv/out, content: 'pin {{ Data.pin }}'}";
    assert_eq!(mode(given, file, host), 0o600);
}
