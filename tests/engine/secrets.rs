//! Secrets of resources: in no error, event or output.

use ccm_core::engine::{Mode, Session};
use ccm_core::expr::builtins::{dates, kinds, lists, maps, numbers, strings};
use ccm_core::host::Files;
use ccm_core::host::memory::{Memory, Reply};

use super::machine::{Case, machine};

mod made;
mod reads;

/// All that a run of one resource says, and all that it records in a session.
fn shown(resource: &str, host: Memory) -> String {
    let mut host = host.with_directory("/s");
    let (mut session, _) = Session::open("/s", true, &host).unwrap();
    let text = format!("ccm: {{resources: [{resource}]}}");
    let case = Case::new(&[("m.yaml", &text)]);
    let mut shown = match case.run_in(&mut session, Mode::default(), &mut host) {
        Ok((_, told)) => [told.lines, told.notes].concat().join("\n"),
        Err(error) => error.to_string(),
    };
    for record in host.list("/s").unwrap() {
        shown += host.text(&format!("/s/{record}")).unwrap();
    }
    shown
}

fn assert_hidden(resource: &str, host: Memory) {
    let shown = shown(resource, host);
    assert!(!shown.contains("canary"), "{resource}\n{shown}");
    assert!(shown.contains("REDACTED"), "{resource}\n{shown}");
}

#[test]
fn the_value_of_a_variable_is_hidden_in_events_and_in_the_output_of_a_failed_command() {
    let prints = Reply::says("P=canary").with_stderr("canary!").exiting(3);
    let host = machine().with_command("/bin/env", prints);
    assert_hidden("exec: {name: /bin/env, environment: [P=canary]}", host);
}

#[test]
fn the_value_of_a_variable_is_hidden_in_the_output_of_a_health_check() {
    let host = machine().with_command("/bin/check", Reply::says("canary").exiting(2));
    let checks = "health_checks: [{command: /bin/check}]";
    assert_hidden(
        &format!("exec: {{name: /bin/true, environment: [P=canary], {checks}}}"),
        host,
    );
}

#[test]
fn the_content_of_a_file_that_not_everyone_may_read_is_hidden_and_of_any_other_is_not() {
    let file = |mode: &str| {
        format!(
            "file: {{name: /etc/a, ensure: present, owner: root, group: root, mode: '{mode}', content: canary}}"
        )
    };
    assert_hidden(&file("0640"), machine());
    assert!(shown(&file("0644"), machine()).contains("canary"));
    assert_hidden(
        "file: {name: /etc/a, ensure: present, into: block, content: canary}",
        machine(),
    );
}

#[test]
fn the_user_info_of_an_address_is_hidden_in_names_references_and_checks() {
    assert_hidden("apply: {name: 'https://user:canary@host/x'}", machine());
    let check = "health_checks: [{command: /bin/true http://user:canary@host/}]";
    assert_hidden(
        &format!("exec: {{name: /bin/true, {check}}}"),
        machine().with_command("/bin/true *", Reply::exits(0)),
    );
}

#[test]
fn a_resource_that_is_not_valid_is_refused_without_its_secrets() {
    for property in [
        "environment: [A-B=canary]",
        "environment: canary",
        "environment: [P=canary], creates: [canary]",
        "environment: [\"P=canary{{ 1 1 }}\"]",
        "environment: [\"P={{ int('can' + 'ary') }}\"]",
    ] {
        let shown = shown(&format!("exec: {{name: /bin/true, {property}}}"), machine());
        assert!(!shown.contains("canary"), "{shown}");
    }
}

#[test]
fn the_error_of_a_template_names_its_own_literals() {
    let template = "{{ lookup('nope') }}";
    for resource in [
        format!("file: {{name: /etc/a, mode: '0600', content: \"canary {template}\"}}"),
        format!("line: {{name: /etc/a, create: true, line: \"{template}\"}}"),
        format!("exec: {{name: /bin/true, environment: [\"P={template}\"]}}"),
    ] {
        let shown = shown(&resource, machine());
        assert!(shown.contains("nope"), "{shown}");
        assert!(!shown.contains("canary"), "{shown}");
    }
}

/// A template can compute a password and pass it to the wrong function.
#[test]
fn no_function_shows_the_text_that_it_was_given() {
    let tables = [
        strings::TABLE,
        numbers::TABLE,
        lists::TABLE,
        maps::TABLE,
        dates::TABLE,
        kinds::TABLE,
    ];
    let functions = tables.into_iter().flatten().map(|function| function.name);
    let arguments = [
        "'can' + 'ary'",
        "'x', 'can' + 'ary'",
        "'can' + 'ary', 'x'",
        "['x', 'can' + 'ary'], 'can' + 'ary'",
    ];
    for call in functions.flat_map(|name| arguments.map(|given| format!("{name}({given})"))) {
        let content = format!("mode: '0600', content: \"{{{{ {call} }}}}\"");
        let file =
            format!("file: {{name: /etc/a, ensure: present, owner: root, group: root, {content}}}");
        let shown = shown(&file, machine());
        assert!(!shown.contains("canary"), "{call}\n{shown}");
    }
}

#[test]
fn a_token_in_a_name_is_not_saved_and_a_later_call_finds_the_event() {
    let name = "/bin/true http://host/?token=canary";
    let mut host = machine()
        .with_command("/bin/true *", Reply::exits(0))
        .with_directory("/s");
    for properties in [
        format!("name: '{name}'"),
        format!("name: /bin/true, require: ['exec#{name}']"),
    ] {
        let (mut session, _) = Session::open("/s", true, &host).unwrap();
        let text = format!("ccm: {{resources: [exec: {{{properties}}}]}}");
        let run = Case::new(&[("m.yaml", &text)]).run_in(&mut session, Mode::default(), &mut host);
        assert_eq!(run.unwrap().0.changed, 1);
    }
    for record in host.list("/s").unwrap() {
        assert!(
            !host
                .text(&format!("/s/{record}"))
                .unwrap()
                .contains("canary")
        );
    }
}

#[test]
fn a_value_of_a_bucket_is_hidden_in_properties_errors_and_names_of_checks() {
    let token = "{{ kvGet('SECRETS', 'token') }}";
    for resource in [
        format!("exec: {{name: login, command: \"/bin/login {token}\"}}"),
        format!("file: {{name: /etc/a, ensure: present, mode: '0644', content: \"{token}\"}}"),
        format!("exec: {{name: /bin/true, health_checks: [command: \"/bin/login {token}\"]}}"),
    ] {
        let quotes = Reply::says("wrong: a/canary").exiting(2);
        let host = machine().with_command("/bin/login *", quotes);
        assert_hidden(
            &resource,
            host.with_key_value("SECRETS", "token", "a/canary"),
        );
    }
}

#[test]
fn a_secret_number_is_hidden_and_what_is_typed_in_the_manifest_is_not() {
    let host = machine().with_key_value("S", "json", r#"{"pin": 98765432, "user": "daemon"}"#);
    let values = "{pin: \"{{ fromJSON(kvGet('S', 'json')).pin }}\"}";
    let own = format!("owner: daemon, mode: '0644', into: json, values: {values}");
    let shown = shown(
        &format!("file: {{name: /etc/a, ensure: present, {own}}}"),
        host,
    );
    assert!(
        shown.contains("\"pin\": \"REDACTED\"") && !shown.contains("98765432"),
        "{shown}"
    );
    assert!(!shown.contains("\"owner\": \"REDACTED\""), "{shown}");
}

/// Runs a manifest in which `SECRET` reads a secret, and returns the number of failures.
fn failures(resources: &str, role: &str, mode: Mode, host: &mut Memory) -> u64 {
    let text = |resources: &str| {
        let resources = resources.replace("SECRET", "\"{{ kvGet('S', 'key') }}\"");
        format!("ccm: {{fail_on_error: false, resources: [{resources}]}}")
    };
    let role = text(role).replace("fail_on_error: false", "fail_on_error: true");
    let case = Case::new(&[("m.yaml", &text(resources)), ("role.yaml", &role)]);
    let mut session = Session::memory(host);
    case.run_in(&mut session, mode, host).unwrap().0.failed
}

fn with_secret() -> Memory {
    machine()
        .with_key_value("S", "key", "canary")
        .with_directory("/etc")
}

#[test]
fn a_mode_that_is_not_given_in_this_run_lets_no_secret_in() {
    let close = "name: /etc/a, ensure: present, mode: '0600'";
    let fail = "file: {name: /etc/b, ensure: present, group: nobody-has-it}";
    let role = format!("{fail}, file: {{{close}}}");
    for (before, role) in [
        (format!("file: {{{close}, group: nobody-has-it}}"), fail),
        (
            format!("{fail}, file: {{{close}, require: ['file#/etc/b']}}"),
            fail,
        ),
        ("apply: {name: role.yaml}".into(), &role),
        (
            "apply: {name: role.yaml, noop: true}".into(),
            &format!("file: {{{close}}}"),
        ),
    ] {
        let mut host = with_secret().with_file("/etc/a", "old\n");
        let resources = format!("{before}, line: {{name: /etc/a, line: SECRET}}");
        assert!(failures(&resources, role, Mode::default(), &mut host) > 0);
        assert_eq!(host.text("/etc/a"), Some("old\n"), "{before}");
    }
}

#[test]
fn a_file_that_the_run_has_created_is_closed_for_a_secret() {
    let line = "line: {name: /etc/a, line: SECRET}";
    let block = "file: {name: /etc/a, into: block, content: SECRET}";
    let values = "file: {name: /etc/a, into: ini, values: {key: SECRET}}";
    for (first, mode) in [
        (
            "line: {name: one, path: /etc/a, line: a=1, create: true}",
            0o600,
        ),
        ("file: {name: /etc/a, ensure: present}", 0o600),
        ("file: {name: /etc/a, ensure: present, group: root}", 0o640),
        ("file: {name: /etc/a, ensure: present, mode: '0644'}", 0o644),
        ("file: {name: /etc/a, content: a=1, replace: false}", 0o600),
        ("file: {name: /etc/a, into: ini, values: {a: 1}}", 0o600),
    ] {
        for second in [line, block, values] {
            let (mut host, both) = (with_secret(), format!("{first}, {second}"));
            let dry = Mode {
                noop: true,
                ..Mode::default()
            };
            for run in [dry, Mode::default(), Mode::default()] {
                assert_eq!(failures(&both, line, run, &mut host), 0, "{both}");
            }
            assert!(host.text("/etc/a").unwrap().contains("canary"), "{both}");
            assert_eq!(host.attributes("/etc/a"), Some((0, 0, mode)), "{both}");
        }
    }
}
