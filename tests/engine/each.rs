//! `each`, and `*` in `require` and `subscribe`.

use ccm_core::engine::{Mode, Rendered, Session};
use ccm_core::host::Files;
use ccm_core::host::memory::{Memory, Reply};

use super::machine::{Case, Told, machine};

const STATE: &str = "/var/lib/ccm/pending";

fn manifest(data: &str, resources: &[&str]) -> String {
    let lines: Vec<String> = resources.iter().map(|it| format!("    - {it}\n")).collect();
    format!("data: {{{data}}}\nccm:\n  resources:\n{}", lines.concat())
}

fn run_all(files: &[(&str, &str)], host: &mut Memory) -> Told {
    let mut session = Session::memory(host).with_pending_refreshes(STATE);
    let result = Case::new(files).run_in(&mut session, Mode::default(), host);
    result.unwrap().1
}

fn run(manifest: &str, host: &mut Memory) -> Told {
    run_all(&[("m.yaml", manifest)], host)
}

fn refusal(manifest: &str) -> String {
    let result = Case::new(&[("m.yaml", manifest)]).run(Mode::default(), &mut machine());
    result.err().unwrap().to_string()
}

const SITES: &str = r#"file: {each: "{{ Data.sites }}", name: "/etc/{{ Item.name }}", ensure: present, content: "{{ Key }} {{ Item.text }}"}"#;
const TWO: &str = "sites: [{name: a, text: one}, {name: b, text: two}]";
const RELOAD: &str =
    r#"exec: {name: reload, command: /bin/reload, refreshonly: true, subscribe: ["file#/etc/*"]}"#;

#[test]
fn a_list_gives_one_resource_for_each_entry() {
    let mut host = machine();
    let told = run(&manifest(TWO, &[SITES]), &mut host);
    assert_eq!(told.lines, ["file#/etc/a changed", "file#/etc/b changed"]);
    assert_eq!(host.text("/etc/b").unwrap(), "1 two");
    assert!(told.notes.is_empty(), "{:?}", told.notes);
}

#[test]
fn a_map_is_taken_in_the_order_of_its_keys() {
    let mut host = machine();
    let file = r#"file: ["/etc/{{ Key }}": {each: {z: 1, y: "{{ 1 + 1 }}"}, ensure: present, content: "{{ Item * 2 }}"}]"#;
    let told = run(&manifest("", &[file]), &mut host);
    assert_eq!(told.lines, ["file#/etc/y changed", "file#/etc/z changed"]);
    assert_eq!(host.text("/etc/y").unwrap(), "4");
}

#[test]
fn entries_may_have_different_types_and_lists_are_spliced_in() {
    let file = r#"file: {each: [a, "{{ Data.sites }}"], name: "/etc/{{ Key }}{{ type(Item) == 'map' ? Item.name : Item }}", ensure: absent, each_from: 1}"#;
    let told = run(&manifest(TWO, &[file]), &mut machine());
    let names = ["1a", "2a", "3b"].map(|name| format!("file#/etc/{name} stable"));
    assert_eq!(told.lines, names);
}

#[test]
fn templates_control_and_references_see_the_entry() {
    let mut host = machine().with_file("/page.jet", "[[ Item.text ]]");
    let content = "{{ template('/page.jet') }} {{ lookup('item.name') }}";
    let file = SITES.replace("{{ Key }} {{ Item.text }}", content);
    let exec = r#"exec: {each: "{{ Data.sites }}", name: "x{{ Key }}", command: /bin/true, require: ["file#/etc/{{ Item.name }}"], control: {if: "Item.name == 'b'"}}"#;
    let told = run(&manifest(TWO, &[&file, exec]), &mut host);
    assert_eq!(host.text("/etc/a").unwrap(), "one a");
    assert_eq!(told.lines[2..], ["exec#x0 skipped", "exec#x1 changed"]);
}

#[test]
fn the_text_of_an_entry_is_not_evaluated() {
    let mut host = machine();
    let data = r#"sites: [{name: a, text: "{{ '{' + '{ 1 }' + '}' }}"}]"#;
    run(&manifest(data, &[SITES]), &mut host);
    assert_eq!(host.text("/etc/a").unwrap(), "0 {{ 1 }}");
}

#[test]
fn item_is_unknown_outside_of_each() {
    let other = r#"file: {name: "/etc/{{ Item.name }}", ensure: absent}"#;
    assert!(refusal(&manifest(TWO, &[SITES, other])).contains("unknown name Item"));
}

#[test]
fn mistakes_in_each_are_named() {
    let with = |data: &str, file: &str| refusal(&manifest(data, &[file]));
    assert!(with("site: []", SITES).contains("did you mean Data.site?"));
    assert!(with("sites: a", SITES).contains("must be a list or a map"));
    assert!(with("sites: []", &SITES.replace("content", "contents")).contains("contents"));
    let error = with("sites: [{name: a}, {nmae: b}]", SITES);
    assert!(
        error.contains("Key 1") && error.contains("Item.nmae"),
        "{error}"
    );
    let many = r#"file: {each: "{{ 0..100000 }}", name: "/{{ Item }}", ensure: absent}"#;
    assert!(with("", many).contains("at most 100000 resources"));
}

#[test]
fn too_many_resources_are_counted_before_they_are_read() {
    // No resource can be read, since `ensure` is missing.
    let each = |each: &str| format!("file: {{each: {each}, name: '/{{{{ Key }}}}'}}");
    let error = |all: &[&str]| {
        let all: Vec<String> = all.iter().map(|it| each(it)).collect();
        refusal(&manifest("", &Vec::from_iter(all.iter().map(|it| &**it))))
    };
    let (half, less) = ("'{{ 1..50000 }}'", "'{{ 2..50000 }}'");
    for fitting in [
        &["'{{ 1..100000 }}'"][..],
        &[&format!("[{half}, {less}, a]")],
        &[half, "{a: 1}", "'{{ unknown }}'", less],
    ] {
        assert!(error(fitting).contains("ensure is required"), "{fitting:?}");
    }
    for (all, number) in [
        (&[&*format!("[{half}, {half}, a]")][..], 1),
        (&[&format!("[a, {half}, '{{{{ map(1..50000, #) }}}}']")], 1),
        (&[half, half, "{a: 1}"], 3),
    ] {
        let expected = format!(
            "100000 resources, but `each` produces more (m.yaml:{}:",
            number + 3
        );
        assert!(error(all).contains(&expected), "{}", error(all));
    }
}

#[test]
fn a_warning_is_given_once_for_all_entries() {
    let exec = r#"exec: {each: [a, b, c], name: x, command: “/bin/true”, refreshonly: true}"#;
    let told = run(&manifest("", &[exec]), &mut machine());
    assert_eq!(told.notes.len(), 2, "{:?}", told.notes);
    assert!(told.notes[1].contains("the same name"));
}

#[test]
fn a_child_manifest_is_applied_for_each_entry_without_a_warning() {
    let apply = r#"apply: {each: [a, b], name: c.yaml, data: {n: "{{ Item }}"}}"#;
    let file = r#"file: {name: "/etc/{{ Data.n }}", ensure: present, content: x}"#;
    let (parent, child) = (manifest("", &[apply]), manifest("", &[file]));
    let mut host = machine();
    let told = run_all(&[("m.yaml", &parent), ("c.yaml", &child)], &mut host);
    assert_eq!([host.text("/etc/a"), host.text("/etc/b")], [Some("x"); 2]);
    assert!(
        !told.notes.concat().contains("the same name"),
        "{:?}",
        told.notes
    );
}

#[test]
fn a_rendered_manifest_gives_the_same_files() {
    let map = r#"file: {each: {"7": "{{ '$' + '{ 1 }' }}"}, name: /etc/m, ensure: present, content: "{{ Key + Item }}"}"#;
    let (text, mut host) = (manifest(TWO, &[SITES, map]), machine());
    let case = Case::new(&[("m.yaml", &text)]);
    let (plan, _) = case
        .plan(&Session::memory(&host), Mode::default(), &host)
        .unwrap();
    run(&ccm_core::yaml::write(&Rendered(&plan)).unwrap(), &mut host);
    assert_eq!(host.text("/etc/b").unwrap(), "1 two");
    assert_eq!(host.text("/etc/m").unwrap(), "7${ 1 }");
}

#[test]
fn a_star_follows_any_earlier_change() {
    let mut host = machine();
    let last = |told: Told| told.lines.last().unwrap().clone();
    let site = manifest(TWO, &[SITES, RELOAD]);
    assert_eq!(last(run(&site, &mut host)), "exec#reload refreshed");
    assert_eq!(last(run(&site, &mut host)), "exec#reload stable");
    let first_differs = site.replace("one", "uno");
    assert_eq!(
        last(run(&first_differs, &mut host)),
        "exec#reload refreshed"
    );
    assert!(host.list(STATE).unwrap().is_empty());
}

#[test]
fn a_star_follows_later_resources_at_the_end_of_the_run() {
    let mut host = machine();
    let site = manifest(
        TWO,
        &["file: {name: /etc/x, ensure: absent}", RELOAD, SITES],
    );
    let first = run(&site, &mut host).lines;
    assert_eq!(first[1], "exec#reload stable");
    assert_eq!(first.last().unwrap(), "exec#reload refreshed");
    assert_eq!(run(&site, &mut host).lines[1], "exec#reload stable");
}

#[test]
fn a_star_that_matches_nothing_gives_a_warning_unless_each_was_empty() {
    let told = run(&manifest("sites: []", &[SITES, RELOAD]), &mut machine());
    assert_eq!((told.lines.len(), told.notes.len()), (1, 0));
    let told = run(&manifest("", &[RELOAD]), &mut machine());
    assert_eq!(told.lines, ["exec#reload stable"]);
    assert!(told.notes[0].contains("matches no earlier resource"));
}

#[test]
fn an_exact_name_wins_over_a_star() {
    let exact = r#"file: {name: "/etc/*", ensure: absent}"#;
    let told = run(&manifest(TWO, &[SITES, exact, RELOAD]), &mut machine());
    assert_eq!(told.lines[3], "exec#reload stable");
}

#[test]
fn a_star_requires_all_that_match() {
    let site = |first: &str| {
        let execs = format!(
            "exec: {{each: [{first}, 'true'], name: 'step {{{{ Key }}}}', command: '/bin/{{{{ Item }}}}'}}"
        );
        manifest(
            "",
            &[
                &execs,
                "exec: {name: /bin/reload, require: ['exec#step *']}",
            ],
        )
    };
    assert_eq!(
        run(&site("'false'"), &mut machine()).lines[2],
        "exec#/bin/reload unmet"
    );
    assert_eq!(
        run(&site("'true'"), &mut machine()).lines[2],
        "exec#/bin/reload changed"
    );
}

#[test]
fn a_missed_refresh_through_a_star_is_made_up_for() {
    let stop = "exec: {name: stop, command: /bin/again}";
    let inner = manifest("", &[RELOAD]);
    let sites = [
        manifest(TWO, &[SITES, &RELOAD.replace("/bin/reload", "/bin/again")]),
        manifest(TWO, &[SITES, stop, RELOAD]) + "  fail_on_error: true\n",
        manifest(TWO, &[SITES, stop, "apply: {name: inner.yaml}"]) + "  fail_on_error: true\n",
    ];
    for site in sites {
        let mut host = machine().with_command("/bin/again", Reply::exits(1));
        let files = [("m.yaml", &*site), ("inner.yaml", &*inner)];
        let is_refreshed = |host: &mut Memory| {
            let lines = run_all(&files, host).lines;
            lines.iter().any(|it| it.ends_with("exec#reload refreshed"))
        };
        assert!(!is_refreshed(&mut host), "{site}");
        host.now_answers("/bin/again", Reply::exits(0));
        assert!(is_refreshed(&mut host), "{site}");
        assert!(!is_refreshed(&mut host), "{site}");
        assert!(host.list(STATE).unwrap().is_empty(), "{site}");
    }
}

#[test]
fn a_star_sees_the_resources_of_an_earlier_child_manifest() {
    let (outer, inner) = (
        manifest("", &["apply: {name: inner.yaml}", RELOAD]),
        manifest(TWO, &[SITES]),
    );
    let told = run_all(
        &[("m.yaml", &outer), ("inner.yaml", &inner)],
        &mut machine(),
    );
    assert_eq!(told.lines[3], "exec#reload refreshed");
}

#[test]
fn a_missed_refresh_stays_due_when_its_entry_leaves_the_list() {
    let reload = RELOAD.replace("/bin/reload", "/bin/again");
    let (one, none) = ("sites: [{name: a, text: one}]", "sites: []");
    for rest in [one, none] {
        let mut host = machine().with_command("/bin/again", Reply::exits(0));
        let last = |data, host: &mut Memory| {
            let mut told = run(&manifest(data, &[SITES, &reload]), host);
            told.lines.pop().unwrap()
        };
        assert_eq!(last(one, &mut host), "exec#reload refreshed");
        host.now_answers("/bin/again", Reply::exits(1));
        for data in [TWO, rest, rest] {
            assert_eq!(last(data, &mut host), "exec#reload failed");
        }
        host.now_answers("/bin/again", Reply::exits(0));
        assert_eq!(last(rest, &mut host), "exec#reload refreshed");
        assert!(host.list(STATE).unwrap().is_empty());
        assert_eq!(last(rest, &mut host), "exec#reload stable");
    }
}

#[test]
fn a_map_in_a_name_is_an_error_with_each_and_else_a_warning() {
    let error = refusal(&manifest(TWO, &[&SITES.replace("Item.name", "Item")]));
    assert!(
        error.contains("gives a map where text is needed"),
        "{error}"
    );
    let file = r#"file: {name: "/etc/{{ [1] }}", ensure: absent}"#;
    let case = Case::new(&[("m.yaml", &manifest("", &[file]))]);
    let host = machine();
    let planned = case.plan(&Session::memory(&host), Mode::default(), &host);
    let (plan, _) = planned.unwrap();
    assert_eq!(plan.resources[0].id(), "file#/etc/[1]");
    assert!(plan.warnings[0].to_string().contains("gives a list"));
}

#[test]
fn a_name_that_control_was_to_guard_gets_the_hint_to_filter() {
    let data = "sites: [{port: 1}, {name: b}]";
    let file = r#"file: {each: "{{ Data.sites }}", name: "/etc/{{ Item.port }}", ensure: absent, control: {if: "Item.port != nil"}}"#;
    let filter = "filter(Data.sites, .port != nil)";
    assert!(refusal(&manifest(data, &[file])).contains(filter));
    let filtered = manifest(data, &[&file.replace("Data.sites", filter)]);
    assert_eq!(run(&filtered, &mut machine()).lines, ["file#/etc/1 stable"]);
}
