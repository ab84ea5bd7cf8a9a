//! The record: what it holds, when it is written, and what a run does without a usable one.

use ccm_core::engine::undo::{Changes, Policy};
use ccm_core::engine::{Mode, Session};
use ccm_core::host::memory::Reply;

use super::{DRY, RECORD, Revision, apply, eventful, host, revision, says};

const FILE: &str = "file: [/srv/a: {content: x}]";

#[test]
fn the_record_has_a_format_and_one_sorted_line_for_each_thing() {
    let mut host = host().with_file("/srv/mark", "x");
    apply(
        &["link: [/srv/l: {target: x}]", "exec: [/bin/true: {}]"],
        &mut host,
    );
    let digest = r#""digest":"2d711642b726b04401627ca9fbac32f5"}"#;
    let lines = [
        r#"{"format":1}"#.to_owned(),
        format!(
            r#"{{"type":"file","name":"/srv/mark","part":["content"],"sites":["lora"],"own":false,{digest}"#
        ),
        format!(
            r#"{{"type":"link","name":"/srv/l","part":[],"sites":["lora"],"own":true,{digest}"#
        ),
    ];
    assert_eq!(host.text(RECORD), Some(&*(lines.join("\n") + "\n")));
    assert_eq!(host.attributes(RECORD), Some((0, 0, 0o600)));
}

#[test]
fn a_converged_run_writes_nothing_also_with_two_sites() {
    let mut host = host().with_file("/etc/a", "");
    let sites = [("{site: a}", "one"), ("{site: b}", "two")];
    for round in 0..2 {
        host.forget();
        for (key, label) in sites {
            let line = format!("line: [{label}: {{path: /etc/a, line: x}}]");
            Revision {
                key: Some(key),
                ..revision(&[FILE, &line])
            }
            .apply(&mut host);
        }
        assert_eq!(
            host.journal().is_empty(),
            round == 1,
            "{:?}",
            host.journal()
        );
    }
}

#[test]
fn a_digest_that_could_not_be_taken_is_made_up_for() {
    let mut host = host();
    apply(&[FILE], &mut host);
    let whole = host.text(RECORD).unwrap().to_owned();
    host.place_file(
        RECORD,
        whole.replace("2d711642b726b04401627ca9fbac32f5", ""),
    );
    apply(&[FILE], &mut host);
    assert_eq!(host.text(RECORD), Some(&*whole));
}

#[test]
fn a_mark_is_saved_before_a_command() {
    let copy = Reply::exits(0).doing(|host| {
        let record = host.text(RECORD).unwrap_or_default().to_owned();
        host.place_file("/srv/seen", record);
    });
    let mut host = host().with_command("/bin/copy", copy);
    apply(&[FILE, "exec: [/bin/copy: {}]"], &mut host);
    assert!(host.text("/srv/seen").unwrap().contains("/srv/a"));
}

#[test]
fn what_a_command_adds_to_the_record_stays() {
    const LINE: &str = r#"{"type":"cron","name":"b","part":[],"sites":["other"],"own":true}"#;
    let add = Reply::exits(0).doing(|host| {
        let record = format!("{}{LINE}\n", host.text(RECORD).unwrap());
        host.place_file(RECORD, record);
    });
    let mut host = host().with_command("/bin/other", add);
    apply(&[FILE, "exec: [/bin/other: {}]"], &mut host);
    let record = host.text(RECORD).unwrap();
    assert!(
        record.contains(LINE) && record.contains("/srv/mark"),
        "{record}"
    );
}

#[test]
fn a_damaged_record_retires_nothing_and_is_replaced() {
    let damages: [fn(&str) -> String; 4] = [
        |_| String::new(),
        |text| text[..text.len() - 9].into(),
        |text| text.replace("\"own\":true", "\"own\":?"),
        |text| format!("{text}garbage\n"),
    ];
    for damage in damages {
        let mut host = host();
        apply(&[FILE], &mut host);
        host.place_file(RECORD, damage(host.text(RECORD).unwrap()));
        assert!(says(&apply(&[], &mut host), &["is damaged"]));
        assert_eq!(apply(&[], &mut host).notes, [""; 0]);
        assert_eq!(host.text("/srv/a"), Some("x"));
    }
}

#[test]
fn the_record_of_a_later_release_is_left_alone() {
    let record = "{\"format\":2}\nanything\n";
    let mut host = host().with_file(RECORD, record);
    assert!(says(&apply(&[FILE], &mut host), &["later release"]));
    assert_eq!(host.text(RECORD), Some(record));
}

#[test]
fn a_renamed_site_names_its_old_name_and_the_record() {
    let mut host = host();
    apply(&[FILE], &mut host);
    let key = Some("{site: new}");
    Revision {
        key,
        ..revision(&[FILE])
    }
    .apply(&mut host);
    let told = Revision {
        key,
        ..revision(&[])
    }
    .apply(&mut host);
    assert!(says(&told, &["file#/srv/a", "the site lora", RECORD]));
}

#[test]
fn a_file_stays_in_which_another_site_has_a_line() {
    let mut host = host();
    apply(&[FILE], &mut host);
    let other = ["line: [/srv/a: {line: x}]"];
    Revision {
        key: Some("{site: other}"),
        ..revision(&other)
    }
    .apply(&mut host);
    assert_eq!(eventful(&apply(&[], &mut host)), [""; 0]);
}

#[test]
fn an_undo_brings_the_record_back_with_the_things() {
    let mut host = host();
    apply(&[FILE], &mut host);
    let (before, mut session) = (host.snapshot(), Session::memory(&host));
    host.keep_journal();
    session.keep_journal(Policy::Record);
    let case = revision(&[
        "file: [/srv/b: {content: x}]",
        "exec: [/bin/true: {undo: /bin/true}]",
    ])
    .case();
    case.run_in(&mut session, Mode::default(), &mut host)
        .unwrap();
    assert_eq!(host.text("/srv/a"), None);
    Changes::read(host.end_journal()).undo(Default::default(), &mut host);
    assert_eq!(host.snapshot(), before);
}

#[test]
fn no_secret_content_is_stored_or_shown() {
    let mut host = host()
        .with_file("/etc/a", "")
        .with_key_value("B", "k", "hunter22");
    let secret = "{{ kvGet(\"B\", \"k\") }}";
    let line = format!("line: [token: {{path: /etc/a, line: 'token {secret}'}}]");
    let directory = format!("file: ['/srv/{secret}': {{ensure: directory}}]");
    apply(
        &[
            "file: [/etc/a: {ensure: present, mode: '0644'}]",
            &line,
            &directory,
        ],
        &mut host,
    );
    assert!(!host.text(RECORD).unwrap().contains("hunter22"));

    // Another process does not know the secret.
    let mut later = super::host();
    for path in [RECORD, "/etc/a", "/srv/mark"] {
        later.place_file(path, host.text(path).unwrap());
    }
    Revision {
        mode: DRY,
        ..revision(&[])
    }
    .apply(&mut later);
    assert_eq!(
        ccm_core::host::Network::private_values(&later).hide("token hunter22"),
        "REDACTED"
    );
    apply(&[], &mut later);
    assert_eq!(later.text("/etc/a"), Some(""));
}

#[test]
fn a_file_with_a_secret_in_its_name_is_retired() {
    let mut host = host().with_key_value("B", "k", "hunter22");
    let file = "file: ['/srv/{{ kvGet(\"B\", \"k\") }}': {content: x}]";
    assert_eq!(apply(&[file], &mut host).notes, [""; 0]);
    assert_eq!(host.text("/srv/hunter22"), Some("x"));
    apply(&[], &mut host);
    assert_eq!(host.text("/srv/hunter22"), None);
}
