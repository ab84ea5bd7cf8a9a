//! What the code of a resource makes of a secret is hidden, and its public words are not.

use ccm_core::host::memory::Memory;

use super::shown;
use crate::machine::machine;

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
