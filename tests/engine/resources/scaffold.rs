//! `scaffold`.

use super::*;

fn machine() -> Memory {
    Memory::new()
        .with_file("/srv/site/t/a.conf", "mode [[ Data.mode ]]")
        .with_file("/srv/site/t/sub/b", "[[ render(\"_partials/p\", .) ]]")
        .with_file("/srv/site/t/_partials/p", "for [[ .Data.who ]]")
}

const SCAFFOLD: &str = "scaffold: {name: /etc/app, ensure: present, source: t";

#[test]
fn templates_become_files_once() {
    let mut host = machine();
    let text = format!("{SCAFFOLD}}}");
    assert_eq!(
        noop(&text, &mut host).as_deref(),
        Some("Would have changed 2 scaffold files")
    );
    converge(&text, &mut host);
    assert_eq!(host.text("/etc/app/a.conf"), Some("mode 0600"));
    assert_eq!(host.text("/etc/app/sub/b"), Some("for root"));
    assert_eq!(host.attributes("/etc/app/a.conf"), Some((0, 0, 0o644)));
}

#[test]
fn a_dry_run_shows_the_content_of_new_and_changed_files() {
    let mut host = machine().with_file("/etc/app/a.conf", "mode 0644");
    let options = StepOptions {
        noop: true,
        diff: true,
        ..StepOptions::default()
    };
    let resource = read(&format!("{SCAFFOLD}}}"), &host).unwrap();
    let diff = taken(&resource, options, &mut host).unwrap().diff.unwrap();
    let no_end = "\n\\ No newline at end of file\n";
    let changed = format!("-mode 0644{no_end}+mode 0600{no_end}");
    assert_eq!(
        diff,
        format!(
            "--- /etc/app/a.conf\n+++ /etc/app/a.conf (new)\n@@ -1,1 +1,1 @@\n{changed}\
             --- /dev/null\n+++ /etc/app/sub/b (new)\n@@ -0,0 +1,1 @@\n+for root{no_end}"
        )
    );
}

#[test]
fn purge_removes_other_files_and_keeps_directories_of_the_source() {
    let mut host = machine()
        .with_directory("/srv/site/t/empty")
        .with_file("/etc/app/empty/x", "")
        .with_file("/etc/app/old/y", "");
    converge(&format!("{SCAFFOLD}, purge: true}}"), &mut host);
    assert!(
        host.attributes("/etc/app/empty").is_some() && host.attributes("/etc/app/old").is_none()
    );
}

#[test]
fn files_are_removed_when_the_templates_are_gone() {
    let mut host = machine();
    converge(&format!("{SCAFFOLD}}}"), &mut host);
    host.place_file("/etc/app/other", "kept");
    let absent = "scaffold: {name: /etc/app, ensure: absent}";
    assert_eq!(
        noop(absent, &mut host).as_deref(),
        Some("Would have removed 2 scaffold files")
    );
    converge(absent, &mut host);
    assert!(host.text("/etc/app/other").is_some() && host.attributes("/etc/app/sub").is_none());
}

#[test]
fn a_command_changes_a_new_file_before_it_appears_and_only_then() {
    let format = |host: &mut Memory| host.place_file("/tmp/private/a.conf", "formatted");
    let mut host = machine().with_command("fmt *", Reply::exits(0).doing(format));
    let text = format!("{SCAFFOLD}, post: [{{\"*.conf\": \"fmt {{}}\"}}]}}");
    assert!(noop(&text, &mut host).is_some() && host.calls().is_empty());
    apply(&text, &mut host).unwrap();
    assert_eq!(host.text("/etc/app/a.conf"), Some("formatted"));
    assert_eq!(host.calls(), ["fmt /tmp/private/a.conf"]);
    host.forget();
    assert_eq!(apply(&text, &mut host).unwrap().would, None);
    assert!(host.calls().is_empty() && host.journal().is_empty());
}

#[test]
fn nothing_is_written_if_a_template_or_a_command_fails() {
    let mut host = machine().with_command("fmt *", Reply::exits(1));
    let text = format!("{SCAFFOLD}, post: [{{\"a*\": fmt}}]}}");
    assert!(
        apply(&text, &mut host)
            .unwrap_err()
            .to_string()
            .contains("fmt failed")
    );
    let mut broken = machine().with_file("/srv/site/t/z", "[[ nosuch ]]");
    let error = apply(&format!("{SCAFFOLD}}}"), &mut broken).unwrap_err();
    assert!(
        error
            .sites()
            .iter()
            .any(|site| site.to_string().contains("/srv/site/t/z:1"))
    );
    assert!(host.journal().is_empty() && broken.journal().is_empty());
}

#[test]
fn a_symlink_is_neither_a_template_nor_a_directory_to_write_into() {
    let mut host = machine().with_link("/etc/app/sub", "/etc");
    let text = format!("{SCAFFOLD}}}");
    assert!(
        apply(&text, &mut host)
            .unwrap_err()
            .to_string()
            .contains("/etc/app/sub")
    );
    assert!(host.text("/etc/b").is_none());
    let mut linked = machine().with_link("/srv/site/t/l", "/etc/passwd");
    assert!(apply(&text, &mut linked).is_err());
}

#[test]
fn go_templates_see_data_and_write_more_files() {
    let template = "{{ .data.who | upper }}{{ write \"more/c\" \"c\" }}";
    let mut host = Memory::new().with_file("/srv/site/g/a", template);
    let text = "scaffold: {name: /etc/app, ensure: present, source: g, engine: go}";
    converge(text, &mut host);
    assert_eq!(host.text("/etc/app/a"), Some("ROOT"));
    assert_eq!(host.text("/etc/app/more/c"), Some("c"));
    host.place_file("/srv/site/g/a", "{{ write \"../c\" \"c\" }}");
    assert!(apply(text, &mut host).is_err());
}

#[test]
fn both_engines_write_targets_for_prometheus() {
    for (engine, template) in [
        (
            "jet",
            r#"[[ registrations("c", "*", "*", "*").PrometheusFileSD() ]]"#,
        ),
        (
            "go",
            r#"{{ (registrations "c" "*" "*" "*").PrometheusFileSD }}"#,
        ),
    ] {
        let mut host = Memory::new()
            .with_registrations(Value::list(Vec::new()))
            .with_file("/src/a", template);
        converge(
            &format!("scaffold: {{name: /t, ensure: present, source: /src, engine: {engine}}}"),
            &mut host,
        );
        assert_eq!(host.text("/t/a"), Some("[]"));
    }
}
