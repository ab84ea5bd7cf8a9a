//! `output()` and `succeeds()`.

use std::time::Duration;

use ccm_core::engine::{Event, Mode, Session};
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, Told, machine};

/// `probe` prints `old`, and `new` once `switch` has run.
fn host() -> Memory {
    let switch = |host: &mut Memory| host.now_answers("probe", Reply::says("new\n"));
    machine()
        .with_command("probe", Reply::says("old\r\n\n"))
        .with_command("switch", Reply::exits(0).doing(switch))
        .with_command("echo 1 true", Reply::says("words"))
        .with_command("slow", Reply::says("late").taking(Duration::from_secs(61)))
        .with_file("/site/a.templ", "{{ output(['probe']) }}")
        .with_file("/site/a.jet", r#"[[ output(slice("echo", 1, true)) ]]"#)
        .with_file(
            "/site/try.jet",
            r#"[[ try ]][[ output(slice("slow")) ]][[ end ]]"#,
        )
}

fn manifest(resources: &[&str]) -> String {
    format!("ccm:\n  resources:\n  - {}\n", resources.join("\n  - "))
}

fn file(name: &str, code: &str) -> String {
    format!("file: {{name: {name}, ensure: present, content: \"{{{{ {code} }}}}\"}}")
}

fn run(text: &str, host: &mut Memory) -> Told {
    Case::new(&[("m.yaml", text)])
        .run(Mode::default(), host)
        .unwrap()
        .1
}

fn probes(host: &Memory) -> usize {
    host.calls().iter().filter(|call| *call == "probe").count()
}

#[test]
fn calls_give_values_and_variables_hide_the_functions() {
    for (code, wanted) in [
        ("output(['probe'])", "old"),
        ("['probe'] | output()", "old"),
        ("output(['/bin/true'], 'silent')", "silent"),
        ("output(['/bin/false'], 1) + 1", "2"),
        ("succeeds(['/bin/true']) && !succeeds(['missing'])", "true"),
        ("template('/site/a.templ') + jet('/site/a.jet')", "oldwords"),
        ("let output = output(['probe']); output", "old"),
        (
            "jet('[[ isset(output) ]] [[ output := 1 ]][[ output ]]')",
            "false 1",
        ),
    ] {
        let mut host = host();
        let told = run(&manifest(&[&file("/a", code)]), &mut host);
        assert_eq!(host.text("/a"), Some(wanted), "{code}: {:?}", told.notes);
    }
}

#[test]
fn wrong_calls_and_calls_from_data_fail_the_resource() {
    for (code, wanted) in [
        ("output(['/bin/true'])", "printed nothing"),
        ("output(['/bin/false'], nil)", "exited 1"),
        ("output(['slow'], 'x')", "timed out"),
        ("succeeds(['slow'])", "timed out"),
        ("jet('/site/try.jet')", "timed out"),
        ("output([], 'x')", "needs a command"),
        ("succeeds(' ')", "needs a command"),
        ("succeeds(['probe', nil])", "needs a command"),
        ("succeeds('a', 'b')", "1 argument"),
        ("output", "Data.output"),
        ("template(file('/site/a.templ'))", "may be data"),
        ("jet(file('/site/a.jet'))", "may be data"),
        ("template(Data.output)", "may be data"),
        ("jet('[[ template(`/site/a.templ`) ]]')", "may be data"),
    ] {
        let mut host = host();
        let text = manifest(&[&file("/a", code)]) + "data: {output: /site/a.templ}";
        let notes = run(&text, &mut host).notes.concat();
        assert!(notes.contains(wanted), "{code}: {notes}");
        assert_eq!((host.text("/a"), probes(&host)), (None, 0), "{code}");
    }
}

#[test]
fn data_and_printed_resources_of_a_role_run_nothing() {
    let list = format!("- {}", file("/a", "output(['probe'])"));
    let data = manifest(&["~"]) + "data: {a: \"{{ output(['probe']) }}\"}";
    for (role, wanted) in [
        ("ccm: {resources_jet_file: list.jet}", "may be data"),
        (&data, "data cannot use output()"),
    ] {
        let mut host = host().with_file("/site/list.jet", &list);
        let top = manifest(&["apply: {name: /site/r.yaml}"]);
        let case = Case::new(&[("m.yaml", &top), ("/site/r.yaml", role)]);
        let notes = case
            .run(Mode::default(), &mut host)
            .unwrap()
            .1
            .notes
            .concat();
        assert!(notes.contains(wanted) && probes(&host) == 0, "{notes}");
    }
}

#[test]
fn a_plan_runs_nothing_outside_of_a_run() {
    let host = host();
    let case = Case::new(&[("m.yaml", &manifest(&[&file("/a", "output(['probe'])")]))]);
    let (plan, _) = case
        .plan(&Session::memory(&host), Mode::default(), &host)
        .unwrap();
    assert!(plan.resources[0].resolve(&plan.env(&host)).is_err());
    assert_eq!(probes(&host), 0);
}

#[test]
fn an_answer_lasts_until_the_machine_may_have_changed() {
    for (between, count, last) in [
        ("file: {name: /c, ensure: absent}", 1, "old"),
        ("file: {name: /c, ensure: present}", 2, "old"),
        (
            "file: {name: /c, ensure: absent, health_checks: [command: /bin/true]}",
            2,
            "old",
        ),
        ("exec: {name: switch, unless: /bin/true}", 2, "old"),
        ("exec: {name: switch}", 2, "new"),
    ] {
        let mut host = host().with_file("/a", "old");
        let [a, b] = ["/a", "/b"].map(|name| file(name, "output(['probe'])"));
        run(&manifest(&[&a, between, &b]), &mut host);
        assert_eq!(
            (probes(&host), host.text("/b")),
            (count, Some(last)),
            "{between}"
        );
    }
}

#[test]
fn a_dry_run_excuses_a_failure_only_after_a_change() {
    let asking = file("/a", "output(['/bin/false'])");
    let case = Case::new(&[(
        "m.yaml",
        &manifest(&[&asking, "exec: {name: switch}", &asking]),
    )]);
    let (mut events, noop) = (Vec::<Event>::new(), true);
    case.watched(
        &mut events,
        Mode {
            noop,
            ..Mode::default()
        },
        &mut host(),
    )
    .unwrap();
    assert!(events[0].outcome.failed);
    assert!(events[2].outcome.changed && events[2].doubt().is_some());
}

#[test]
fn a_scaffold_with_its_own_data_calls_them_in_both_languages() {
    for (engine, text) in [
        ("jet", r#"[[ output(slice("probe")) ]]"#),
        ("go", r#"{{ output (list "probe") }}"#),
    ] {
        let mut host = host().with_file("/t/a", text);
        let scaffold = format!(
            "scaffold: {{name: /s, ensure: present, source: /t, engine: {engine}, data: {{a: 1}}}}"
        );
        let told = run(&manifest(&[&scaffold]), &mut host);
        assert_eq!(host.text("/s/a"), Some("old"), "{:?}", told.notes);
    }
}

#[test]
fn a_scaffold_that_data_has_chosen_runs_nothing() {
    for (source, wanted) in [("/t", Some("old")), ("'{{ Data.from }}'", None)] {
        let mut host = host().with_file("/t/a", r#"[[ output(slice("probe")) ]]"#);
        let scaffold = format!("scaffold: {{name: /o, engine: jet, source: {source}}}");
        let notes = run(&(manifest(&[&scaffold]) + "data: {from: /t}"), &mut host)
            .notes
            .concat();
        assert_eq!(host.text("/o/a"), wanted, "{notes}");
        assert_eq!(notes.contains("may be data"), probes(&host) == 0, "{notes}");
    }
}
