//! A mistyped condition fails or warns, and the nearest right condition does neither.

use ccm_core::engine::{self, Note, Observer, Plan, Run, Session, Stage};
use ccm_core::host::memory::Reply;
use ccm_core::value::json;

use crate::machine::{Case, Told, machine};

const FACTS: &str = r#"{"host": {"info": {"os": "linux", "platform": "rocky", "platformFamily": "rhel",
    "platformVersion": "9.3", "kernelVersion": "4.19.0-1", "kernelArch": "x86_64", "releaseArch": "amd64"}}}"#;

/// The outcome of a resource, and all its errors and warnings. `/site/t/a.jet` has `template`.
fn run(resource: &str, template: &str) -> (String, String) {
    let text = format!("data: {{disk: sda, on: yes}}\nccm: {{resources: [{resource}]}}");
    let mut host = machine()
        .with_command("blkid sda", Reply::exits(0))
        .with_file("/state", "on\n")
        .with_file("/sda", "{{ Data.disk }}")
        .with_file("/site/t/a.jet", template);
    let (mut session, mut told) = (Session::memory(&host), Told::default());
    let loaded = Case::new(&[("m.yaml", &text)]).load("m.yaml").unwrap();
    let run = Run::new("m.yaml", json::parse(FACTS).unwrap());
    let plan = Plan::read(&loaded, &run, &host, &session).unwrap();
    for warning in &plan.warnings {
        told.note(&Note::Fault(warning));
    }
    engine::apply(
        &plan,
        &run,
        &mut Stage::new(&mut host, &mut session, &mut told),
    );
    (
        told.lines[0].rsplit(' ').next().unwrap().into(),
        told.notes.concat(),
    )
}

fn under(condition: &str) -> (String, String) {
    run(
        &format!("exec: {{name: /bin/true, each: [sda], control: {{if: {condition:?}}}}}"),
        "",
    )
}

fn rendering(engine: &str, template: &str) -> (String, String) {
    run(
        &format!("scaffold: {{name: /out, source: /site/t, engine: {engine}}}"),
        template,
    )
}

#[test]
fn an_expression_in_the_string_of_a_question_is_an_error() {
    for condition in [
        "succeeds('blkid {{ Data.disk }}')",
        "succeeds(['blkid', '{{Data.disk}}'])",
        "succeeds('blkid ' + shellQuote('{{ Item }}'))",
        "succeeds('blkid {{ shellQuote(Data.disk) }}')",
        r#"succeeds("blkid {{ lookup(\"data.disk\") }}")"#,
        "'blkid ${Data.disk}' | succeeds()",
        "true || fileExists(`/${ Key }`)",
        "output('id', '{{ Environ.USER }}') != ''",
        "len(glob('/{{ Facts.site }}/*')) > 0",
    ] {
        let (outcome, notes) = under(condition);
        assert!(
            outcome == "failed" && notes.contains("is not filled in"),
            "{condition}: {notes}"
        );
    }
}

#[test]
fn the_same_holds_in_templates() {
    for (engine, template) in [
        (
            "jet",
            r#"it's [[ if fileExists("/{{ Data.disk }}") ]][[ end ]]"#,
        ),
        ("jet", r#"[[ fileExists("/[[ Data.disk ]]") ]]"#),
        ("jet", r#"[[ succeeds: "blkid {{ Data.disk }}" ]]"#),
        ("go", r#"{{ if fileExists "/{{ .data.disk }}" }}{{ end }}"#),
        ("go", r#"{{ "blkid {{ Data.disk }}" | succeeds }}"#),
    ] {
        let (outcome, notes) = rendering(engine, template);
        assert!(
            outcome == "failed" && notes.contains("Data.disk is not filled in"),
            "{template}: {notes}"
        );
    }
    for (engine, template) in [
        ("jet", r#"[[ output := "{{ Data.disk }}" ]][[ output ]]"#),
        ("jet", r#"{* [[ fileExists("{{ Data.disk }}") ]] *}[[ 1 ]]"#),
        ("jet", r#"[[ fileExists("/a") ? "{{ Data.disk }}" : "" ]]"#),
        ("go", r#"{{ print (fileExists "/a") "{{ Data.disk }}" }}"#),
        ("go", r#"{{ fileExists "/a" | print "{{ Data.disk }}" }}"#),
    ] {
        let (outcome, notes) = rendering(engine, template);
        assert_eq!(outcome, "changed", "{template}: {notes}");
    }
}

#[test]
fn a_refused_condition_names_its_fix() {
    for (condition, fix) in [
        ("succeeds('./ready.sh>/dev/null')", "runs in /"),
        ("succeeds(['bin/ready', '-q'])", "runs in /"),
        ("succeeds('sh ready.sh')", "runs in /"),
        ("'a' in Data.disk", "TEXT contains PART"),
        ("not Data.disk in ['a']", "not in LIST"),
        ("Data.on", "write true or false"),
        ("Data.on | bool", "leave bool out"),
        ("Data.on == True", "write true or false"),
        ("Data.on != None", "write nil"),
        ("Data.on = 1", "write =="),
        ("Data.on is defined", "write Data.port != nil"),
        (r"Data.disk matches '\d'", "backquotes"),
        ("not Data.disk contains 'a'", "parentheses"),
        ("Data.disk < 1", "int()"),
        ("type == 'ap'", "Data.NAME"),
        ("which openssl", "succeeds('COMMAND')"),
        ("int(Facts.host.info.platformVersion) > 8", "split("),
    ] {
        let (outcome, notes) = under(condition);
        assert!(
            outcome == "failed" && notes.contains(fix),
            "{condition}: {notes}"
        );
    }
}

#[test]
fn a_condition_with_the_wrong_answer_fails() {
    for (condition, warning) in [
        ("'{{ Data.disk }}' == 'sda'", "not filled in"),
        ("fileExists('/{{ disk }}')", "not filled in"),
        ("fileExists('/${Item}')", "not filled in"),
        ("succeeds(['ls', '{{ .Data.disk }}'])", "not filled in"),
        ("succeeds(['blkid -p', Data.disk])", "its own item"),
        (
            "lookup('facts.host.info.releaseArch', '') == 'x86_64'",
            "amd64",
        ),
        ("fileExists('/sd*')", "glob("),
        ("Facts.host.info.platformFamily == 'RedHat'", "rhel"),
        ("Facts.host.info.platform in ['Debian', 'Rocky']", "rocky"),
        ("lookup('facts.host.info.os') == 'rocky'", "linux"),
        ("Facts.host.info.kernelArch == 'amd64'", "x86_64"),
        ("Facts.host.info.platformVersion == '9'", "hasPrefix"),
        ("Facts.host.info.kernelVersion >= '4.8'", "letter by letter"),
        ("file('/state') == 'on'", "final line break"),
        ("Data.domain == ''", "a missing value"),
    ] {
        let (outcome, notes) = under(condition);
        assert!(
            outcome == "failed" && notes.contains(warning),
            "{condition}: {notes}"
        );
    }
}

#[test]
fn the_nearest_right_conditions_hold_without_a_word() {
    for condition in [
        "succeeds(['blkid', Data.disk])",
        "!succeeds(['docker', 'Tags[].[[Key,Value]]', '[[ Item -gt 0 ]]'])",
        "!succeeds(['docker', '{{.State}} {{ .data.key }} {{end}} [[Item]] {{ Database }}'])",
        "fileExists(template('/{{ Data.disk }}'))",
        "fileExists('/' + replace(file('/sda'), '{{ Data.disk }}', Item))",
        "!succeeds(['grep', '{' + '{ Data.disk }}', file('/sda')])",
        "!succeeds(['ready.sh'])",
        "Facts.host.info.platformFamily != 'debian'",
        "Facts.host.info.platform != 'redhat'",
        "Facts.host.info.kernelArch in ['amd64', 'x86_64']",
        "Facts.host.info.kernelVersion < '5.4' && '2024-09-01' < '2024-10-01'",
        r#"trim(file('/state'), "\n\x00") == 'on'"#,
        "(Data.domain ?? '') == '' && Environ.DOMAIN == ''",
        "Data.domain == '' || Data.domain == nil",
    ] {
        assert_eq!(
            under(condition),
            ("changed".into(), String::new()),
            "{condition}"
        );
    }
}

#[test]
fn the_content_of_a_file_fails_in_the_same_way() {
    for (code, warning) in [
        ("fileExists('/{{ disk }}') ? 'a' : 'b'", "not filled in"),
        (
            "Facts.host.info.kernelArch == 'amd64' ? 'a' : 'b'",
            "x86_64",
        ),
    ] {
        let (outcome, notes) = run(
            &format!("file: {{name: /a, content: \"{{{{ {code} }}}}\"}}"),
            "",
        );
        assert!(
            outcome == "failed" && notes.contains(warning),
            "{code}: {notes}"
        );
    }
}

#[test]
fn a_comment_that_may_be_meant_does_not_fail() {
    for (template, warning) in [
        ("{# note #}\n[[ 1 ]]", "copies {# #}"),
        ("{*port = 1*}\n[[ 1 ]]\n{* port = 2 *}", ""),
        ("[[ \"${*}\" ]] rm [[ 1 ]]{*,.*} ${#list}", ""),
        ("{*.conf*} server {# main [[ 1 ]]{*~,#*}", ""),
        ("{# note #}{% if on %}", ""),
    ] {
        let (outcome, notes) = rendering("jet", template);
        assert_eq!(outcome, "changed", "{template}");
        assert!(
            notes.contains(warning) && notes.is_empty() == warning.is_empty(),
            "{template}: {notes}"
        );
    }
}
