//! Keys in the `data` of an `apply` that its child does not know.

use ccm_core::engine::{Event, Mode, Note, Observer};

use super::machine::{Case, machine};

#[derive(Default)]
struct Warnings(Vec<String>);

impl Observer for Warnings {
    fn event(&mut self, event: &Event, _: Option<&str>) {
        self.0.extend(event.errors.iter().cloned());
    }

    fn note(&mut self, note: &Note<'_>) {
        if let Note::Fault(error) = note {
            self.0.push(error.to_string());
        }
    }
}

/// The warnings and errors about unknown keys. `top` are sections of the child, which has one resource. The
/// file `t/x.jet` beside it has the text `template`.
fn warnings(data: &str, top: &str, resource: &str, template: &str) -> Vec<String> {
    let parent = format!(
        "data: {{shared: {{relay_host: a, other: b}}}}\n\
         ccm: {{resources: [apply: {{name: /r/c.yaml, data: {data}}}]}}"
    );
    let child = format!("{top}\nccm:\n  resources:\n    - {resource}");
    let case = Case::new(&[("m.yaml", &parent), ("/r/c.yaml", &child)]);
    let mut host = machine().with_file("/r/t/x.jet", template);
    let mut seen = Warnings::default();
    case.watched(&mut seen, Mode::default(), &mut host).unwrap();
    seen.0.retain(|text| text.contains("neither declares"));
    seen.0
}

fn file(content: &str) -> String {
    format!(
        "file:\n        name: /etc/a\n        ensure: present\n        content: |\n          {content}"
    )
}

const JET: &str = "{{ jet('t/x.jet') }}";
const SCAFFOLD: &str = "scaffold: {name: /etc/s, ensure: present, source: t}";

/// Resources, each with its template, that read `relayhost` and nothing else.
fn readers() -> Vec<(String, &'static str)> {
    let skipped = "exec: {name: /bin/true, control: {if: 'false'}, cwd: '${ Data.relayhost }'}";
    vec![
        (
            file("relay_host in /var/lib/data: {{ Data.relayhost }}"),
            "",
        ),
        (file("{{ Data?.relayhost ?? 1 }}"), ""),
        (file("{{ Data['relayhost'] }}"), ""),
        (
            file("${ join(map([1], {string(#)}),\n          Data.relayhost) }"),
            "",
        ),
        (file("{{ '\\'}}' +\n          Data.relayhost }}"), ""),
        (file(JET), "[[ Facts.a[Facts.b[0]] +\nData.relayhost ]]"),
        (
            file("{{ lookup('data.relayhost', '') }} {{ lookup('facts.' + 'x', 1) }}"),
            "",
        ),
        (file("{{ jet('[[ data.relayhost ]]') }}"), ""),
        (
            file(JET),
            "# the data of the relay\n[[ if Data.relayhost ]]x[[ end ]]",
        ),
        (
            file("{{ template('t/x.jet') }}"),
            "[[ lookup(\"data.relayhost\", 1) ]]",
        ),
        (
            file("{{ jet('t/x.jet', '<%', '%>') }}"),
            "<% Data.relayhost %>",
        ),
        (
            SCAFFOLD.into(),
            "[[ Data.relayhost ]] [[ render(\"_partials/a\", .) ]]",
        ),
        (
            SCAFFOLD.replace('}', ", engine: go}"),
            "{{ range $.data.relayhost }}{{ . }}{{ end }}",
        ),
        (
            "exec: {name: /bin/true, control: {if: Data.relayhost != nil}}".into(),
            "",
        ),
        (
            "exec: ['/bin/true {{ Data.relayhost ?? 1 }}': {}]".into(),
            "",
        ),
        (
            "apply: {name: g.yaml, data: {x: '{{ Data.relayhost }}'}}".into(),
            "",
        ),
        (skipped.into(), ""),
    ]
}

#[test]
fn a_key_that_the_child_reads_is_accepted_and_its_misspelling_is_not() {
    for (resource, template) in readers() {
        assert_eq!(
            warnings("{relayhost: a}", "", &resource, template),
            [""; 0],
            "{resource}"
        );
        let text = "/r/c.yaml neither declares nor reads the key relay_host of data, did you mean relayhost?";
        let found = warnings("{relay_host: a}", "", &resource, template).concat();
        assert!(
            found.contains(text) && found.contains("m.yaml:2:"),
            "{resource}: {found}"
        );
    }
}

#[test]
fn a_key_that_the_child_declares_at_any_level_is_accepted() {
    for top in [
        "data: {port: null}",
        "hierarchy: {order: [a]}\noverrides: {b: {port: 1}}",
    ] {
        assert_eq!(warnings("{port: 2}", top, &file("x"), ""), [""; 0]);
        assert!(warnings("{prot: 2}", top, &file("x"), "")[0].contains("did you mean port?"));
        assert_eq!(warnings("{colour: 2}", top, &file("x"), "").len(), 1);
    }
}

#[test]
fn a_child_that_may_read_all_data_accepts_every_key() {
    let go = SCAFFOLD.replace('}', ", engine: go}");
    for (resource, template) in [
        (file("{{ toJSON(Data) }}"), ""),
        (file("{{ Data['a' + 'ny'] }}"), ""),
        (file("{{ lookup('data.' + 'any') }}"), ""),
        (file("{{ lookup('data.a' + 'ny') }}"), ""),
        (file("{{ lookup('data.a*') }}"), ""),
        (file("{{ lookup('data') }}"), ""),
        (file("{{ lookup(Facts.path) }}"), ""),
        (file("{{ $env }}"), ""),
        (file("{{ template(Data.text) }}"), ""),
        (file("{{ jet('t/' + 'x.jet') }}"), ""),
        (file("{{ jet('made-later.jet') }}"), ""),
        (file(JET), "[[ a[b[0]] + len(data) ]]"),
        (file(JET), "[[ range key, value := Data ]][[ end ]]"),
        (go.clone(), "{{ index .Data \"any\" }}"),
        (go, "{{ toYaml . }}"),
        (SCAFFOLD.replace("source: t", "source: '{{ \"t\" }}'"), ""),
        ("apply: {name: g.yaml, data: '{{ Data }}'}".into(), ""),
        (
            "exec: {name: /bin/true, control: {if: \"'any' in Data\"}}".into(),
            "",
        ),
    ] {
        assert_eq!(
            warnings("{any: 1}", "", &resource, template),
            [""; 0],
            "{resource} {template}"
        );
    }
}

#[test]
fn keys_of_inner_maps_count_unless_the_map_is_read_whole() {
    let data = "{relay: {hots: a}}";
    let found = warnings(data, "", &file("{{ Data.relay.host }}"), "");
    assert!(found[0].contains("relay.hots of data, did you mean host?"));
    for content in [
        "{{ toJSON(Data.relay) }}",
        "{{ Data.relay[Facts.x] }}",
        "{{ lookup('data.relay.@keys') }}",
    ] {
        assert_eq!(warnings(data, "", &file(content), ""), [""; 0], "{content}");
    }
    assert_eq!(warnings(data, "data: {relay: {}}", &file("x"), ""), [""; 0]);
}

#[test]
fn of_a_computed_map_only_misspellings_count() {
    let found = warnings("'{{ Data.shared }}'", "", &file("{{ Data.relayhost }}"), "");
    assert!(
        found.len() == 1 && found[0].contains("relay_host"),
        "{found:?}"
    );
}
