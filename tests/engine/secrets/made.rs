//! What the code of a resource makes of a secret is hidden, and its public words are not.

use ccm_core::engine::Mode;
use ccm_core::host::Network;
use ccm_core::host::memory::Memory;

use super::shown;
use crate::machine::{Case, machine};

const SECRET: &str = "kvGet('vault', 'token')";

fn host() -> Memory {
    machine().with_key_value("vault", "token", "canary-4471-bird")
}

fn shown_of_command(command: &str, host: Memory) -> String {
    let command = format!("/bin/true {}", command.replace("SECRET", SECRET));
    shown(&format!("exec: {{name: x, command: {command:?}}}"), host)
}

#[test]
fn a_secret_that_a_command_transforms_is_hidden() {
    for code in [
        "upper(SECRET)",
        "split(SECRET, '-')[0]",
        "SECRET[0:6]",
        "SECRET + upper(SECRET)",
        "SECRET + fromJSON(toJSON({a: upper(SECRET)})).a",
        "SECRET + fromPairs([split('a-' + SECRET, '-')[0:2]]).a",
        "shellQuote(upper(SECRET))",
        "join(map(split(SECRET, '-'), upper(#)), ' ')",
        "int(split(SECRET, '-')[1])",
        "printf('%.6s', SECRET)",
        r#"jet('[[ upper(kvGet("vault", "token")) ]]')"#,
        r#"jet('[[ x := upper(kvGet("vault", "token")) ]][[ x[0:6] ]]')"#,
        r#"jet('[[ raw: upper(kvGet("vault", "token")) ]]')"#,
    ] {
        let shown = shown_of_command(&format!("{{{{ {code} }}}}"), host()).to_lowercase();
        assert!(shown.contains("/bin/true "), "{code}\n{shown}");
        assert!(shown.contains("redacted"), "{code}\n{shown}");
        let is_shown = shown.contains("canary") || shown.contains("true 4471");
        assert!(!is_shown, "{code}\n{shown}");
    }
}

#[test]
fn the_public_words_around_a_secret_stay_readable() {
    let script = "--verbose\n--token=[[ upper(kvGet(\"vault\", \"token\")) ]]\n";
    for (code, wanted) in [
        ("'--user=ann:' + SECRET", "--user=ann:REDACTED"),
        ("shellQuote(SECRET)", "'REDACTED'"),
        ("SECRET == 'x' ? '--test' : '--live'", "--live"),
        ("jet('/script.jet') + 'x'", "--verbose\\n--token=REDACTED"),
        ("string(SECRET != '')", "true"),
        ("trim(jet('/script.jet'))", "--verbose\\n--token=REDACTED"),
    ] {
        let host = host().with_file("/script.jet", script);
        let shown = shown_of_command(&format!("{{{{ {code} }}}}"), host);
        assert!(shown.contains(&format!("true {wanted}")), "{code}\n{shown}");
    }
}

#[test]
fn a_secret_that_a_readable_file_transforms_is_hidden() {
    for code in [
        "upper(SECRET)",
        r#"jet('[[ x := upper(SECRET) ]]pw [[ x ]]')"#,
    ] {
        let code = code.replace("SECRET", r#"kvGet("vault", "token")"#);
        let content = format!("user ann\n{{{{ {code} }}}}\n");
        let file = format!("file: {{name: /a, mode: '0644', content: {content:?}}}");
        let shown = shown(&file, host());
        assert!(!shown.contains("CANARY"), "{code}\n{shown}");
        assert!(shown.contains("user ann"), "{code}\n{shown}");
    }
}

#[test]
fn the_unread_members_of_a_secret_stay_readable() {
    let host = machine().with_key_value("vault", "token", "backup:canary");
    let shown = shown_of_command("{{ split(SECRET, ':')[1] }} /srv/backup", host);
    assert!(shown.contains("true REDACTED /srv/backup"), "{shown}");
}

#[test]
fn a_part_of_a_transformed_secret_opens_no_other_line() {
    let host = machine().with_key_value("vault", "token", "user ann\npass canary");
    let shown = shown_of_command("{{ upper(SECRET)[0:6] + upper(SECRET) }}", host);
    assert!(!shown.contains("CANARY"), "{shown}");
}

#[test]
fn a_secret_that_is_changed_together_with_a_template_is_hidden() {
    let host = host().with_file("/lines.jet", "user ann\nhost db\n");
    let shown = shown_of_command("{{ replace(jet('/lines.jet') + SECRET, '-', '_') }}", host);
    assert!(shown.contains("user ann"), "{shown}");
    assert!(!shown.contains("canary"), "{shown}");
}

#[test]
fn a_transformed_secret_is_hidden_although_it_has_a_known_one() {
    let host = || {
        (machine().with_key_value("vault", "short", "tok-a1"))
            .with_key_value("vault", "token", "tok-a1-Canary2")
            .with_key_value("vault", "lines", "BEGIN KEY\ncanary")
    };
    for code in [
        "upper(SHORT) }} {{ upper(SECRET)",
        "SHORT }} {{ lower(SECRET)",
        "lower(SHORT + ' ' + SECRET[7:])",
        "let big = upper(SECRET); SHORT + ' ' + lower(big[7:])",
        "upper(kvGet('vault', 'lines'))",
    ] {
        let code = code.replace("SHORT", "kvGet('vault', 'short')");
        let shown = shown_of_command(&format!("{{{{ {code} }}}}"), host()).to_lowercase();
        assert!(shown.contains("true redacted"), "{code}\n{shown}");
        assert!(!shown.contains("canary"), "{code}\n{shown}");
    }
}

#[test]
fn the_lines_around_an_escaped_secret_stay_readable() {
    let host = machine().with_key_value("vault", "token", "it's a \"canary\"\nwith <two> lines");
    let content = "{{ toJSON({host: 'nas.lan', token: SECRET}) }}".replace("SECRET", SECRET);
    let file = format!("file: {{name: /a, mode: '0644', content: {content:?}}}");
    let shown = shown(&file, host);
    assert!(shown.contains("nas.lan"), "{shown}");
    assert!(!shown.contains("canary"), "{shown}");
}

/// What ccm may show of the file /srv/out, which `resource` renders from the template /site/out.
/// `Data.token` is private without a mark, like a value of a private `--hiera`.
fn shown_of_template(resource: &str, template: &str) -> String {
    let mut host = host().with_directory("/srv");
    host.place_file("/site/out", template);
    host.place_file("/site/_partials/a", "to {{ .host }}\n{{ upper .token }}");
    host.place_file("/site/_partials/b", "{{ ._0 }}");
    host.add_private(&"canary-4471-bird".into());
    let data = "data: {token: canary-4471-bird, host: nas.lan, hosts: {a: nas.lan}}";
    let text = format!("{data}\nccm: {{resources: [{resource}]}}");
    let case = Case::new(&[("m.yaml", &text)]);
    let (_, told) = case.run(Mode::default(), &mut host).unwrap();
    let written = host
        .text("/srv/out")
        .unwrap_or_else(|| panic!("{:?}", told.lines));
    host.private_values().hide(written).into()
}

fn assert_template_hides(resource: &str, host: &str, secrets: [&str; 2], codes: &[&str]) {
    for code in codes {
        for secret in secrets {
            let code = code.replace("SECRET", secret);
            let shown = shown_of_template(resource, &format!("host {host}\n{code}\n"));
            assert!(shown.starts_with("host nas.lan\n"), "{code}\n{shown}");
            assert!(shown.contains("REDACTED"), "{code}\n{shown}");
            let has = |part: &str| shown.to_lowercase().contains(part);
            assert!(!has("anar") && !has("4471"), "{code}\n{shown}");
        }
    }
}

#[test]
fn what_jet_makes_of_a_secret_in_a_file_is_hidden() {
    for resource in [
        "scaffold: {name: /srv, source: /site, engine: jet}",
        "file: {name: /srv/out, content: \"{{ jet('/site/out') }}\"}",
    ] {
        let codes = [
            "[[ upper(SECRET) ]]",
            "[[ SECRET | upper ]]",
            "[[ t := SECRET ]][[ t + t[1:6] ]]",
            "[[ x := upper(SECRET) ]][[ x[1:6] ]]",
            "[[ t := SECRET ]][[ x := t[1:6] ]][[ upper(x) ]]",
            r#"[[ range _, part := split(SECRET, "-") ]][[ part ]] [[ end ]]"#,
            r#"[[ range split(SECRET, "-") ]][[ . ]] [[ end ]]"#,
            r#"[[ parts := split(SECRET, "-") ]][[ SECRET + " " + parts[0] ]]"#,
            r#"[[ SECRET != "" ? Data.host : "" ]] [[ SECRET ]]"#,
        ];
        let secrets = ["Data.token", r#"kvGet("vault", "token")"#];
        assert_template_hides(resource, "[[ Data.host ]]", secrets, &codes);
    }
}

#[test]
fn what_a_go_template_makes_of_a_secret_is_hidden() {
    let codes = [
        "{{ upper SECRET }}",
        "{{ slice SECRET 1 6 }}",
        r#"{{ printf "%s %s" SECRET (upper SECRET) }}"#,
        "{{ $x := upper SECRET }}{{ substr 1 6 $x }}",
        "{{ with upper SECRET }}{{ substr 1 6 . }}{{ end }}",
        r#"{{ range splitList "-" SECRET }}{{ . }} {{ end }}"#,
        r#"{{ with split "-" SECRET }}{{ ._0 }}{{ end }}"#,
        r#"{{ render "_partials/a" (dict "host" .Data.host "token" SECRET) }}"#,
        r#"{{ render "_partials/b" (split "-" SECRET) }}"#,
        r#"{{ with dict "all" .Data.hosts "key" SECRET }}{{ .all.a }} {{ .key }}{{ end }}"#,
        "{{ if SECRET }}{{ .Data.host }}{{ end }} {{ SECRET }}",
    ];
    let resource = "scaffold: {name: /srv, source: /site, engine: go}";
    let secrets = ["$.Data.token", r#"(kvGet "vault" "token")"#];
    assert_template_hides(resource, "{{ .Data.host }}", secrets, &codes);
}
