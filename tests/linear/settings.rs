//! One `file` that changes many keys of a file, and many resources that each change one part.

use ccm_core::engine::Mode;
use ccm_core::host::memory::Memory;

use super::machine::{Case, machine};
use super::{Shape, lines, listed};

/// The path, the start of the file, its text for each number `@`, its end, and the resources.
#[rustfmt::skip]
const MANY: &[[&str; 5]] = &[
    ["/etc/smb.conf", "", "", "", "into: ini, values: {s@: {path: /srv/@, writable: yes}}"],
    ["/etc/x", "", "", "", "into: ini, values: {k@: 1}"],
    ["/etc/x", "", "", "", "into: ini, values: {k@: {}}"],
    ["/etc/x", "[s]\n", "", "[t]\n", "into: ini, values: {s: {k@: [1, 2]}}"],
    ["/etc/x", "[s]\n", "#k@=0\n", "", "into: ini, values: {s: {k@: 1}}"],
    ["/etc/php.ini", "[s]\r\n", "k@ = 0\r\n", "", "into: ini, values: {s: {k@: 1}}"],
    ["/etc/x", "", "k@=0\n", "", "into: ini, values: {k@: null}"],
    ["/etc/x", "", "[s@]\nk=0\n\n", "", "into: ini, values: {s@: null}"],
    ["/etc/a.service", "", "", "", "into: ini, values: {Service: {Environment: V@=1}}"],
    ["/etc/x", "", "", "", "into: json, values: {k@: [1]}"],
    ["/etc/x", "", "", "", "into: json, values: {a: {b: {k@: {c: 1}}}}"],
    ["/etc/x", "{", "\"k@\": 0,", "\"z\": 0}", "into: json, values: {k@: 1}"],
    ["/etc/x", "{", "\"k@\": 0,", "\"z\": 0}", "into: json, values: {k@: null}"],
];

pub(crate) fn shapes() -> Vec<Shape> {
    let mut shapes = vec![
        shape("ini", "keys", |n| {
            (lines(n, |at| format!("k{}=1\n", 2 * at)), keys(n, "2"))
        }),
        shape("ini", "sections", |n| {
            let file = lines(n, |at| format!("[k{}]\n#a=1\n", 2 * at));
            (file, keys(n, "{a: 2}"))
        }),
        shape("ini", "lines of one key", |n| {
            let list = listed(n, |at| format!("{at}"));
            ("[s]\na=x\n".repeat(n), format!("s: {{a: [{list}]}}"))
        }),
        shape("ini", "lines of one value", |n| {
            let file = format!("a={}\\\n{}", "x".repeat(n), "  y\n#\n".repeat(n));
            (file, "a: 1".into())
        }),
        shape("json", "members", |n| {
            let members = listed(n, |at| format!("\"k{}\":{{\"a\":1}}", 2 * at));
            (format!("{{{members}}}"), keys(n, "{a: 2, b: [3]}"))
        }),
    ];
    shapes.extend(MANY.iter().flat_map(runs_of_many));
    shapes
}

/// A dry run, a first run and a converged one.
fn runs_of_many(row: &'static [&str; 5]) -> [Shape; 3] {
    let [path, start, part, end, own] = *row;
    let numbered = |text: &str, n| lines(n, |at| text.replace('@', &format!("{at:04}")));
    let fresh = move |n| {
        let ensure = if own.contains("ensure") {
            ""
        } else {
            "ensure: present,"
        };
        let resource = format!("  - file: {{name: {path}, alias: b@, {ensure} {own}}}\n");
        let manifest = format!("ccm:\n  resources:\n{}", numbered(&resource, n));
        let host = machine().with_file(path, [start, &numbered(part, n), end].concat());
        (Case::new(&[("m.yaml", &manifest)]), host)
    };
    let converged = move |n| {
        let mut input = fresh(n);
        expect(" changed", false, &mut input);
        input
    };
    let name = |run| format!("{run} {own} in {path} with {part:?}");
    [
        Shape::of(&name("dry"), 40, fresh, |it| expect(" changed", true, it)),
        Shape::of(&name("first"), 40, fresh, |it| {
            expect(" changed", false, it)
        }),
        Shape::of(&name("converged"), 40, converged, |it| {
            expect(" stable", false, it)
        }),
    ]
}

/// Runs a manifest whose resources must all have this result.
fn expect(result: &str, noop: bool, (case, host): &mut (Case, Memory)) {
    let mode = Mode {
        noop,
        ..Mode::default()
    };
    let (_, told) = case.run(mode, host).expect("a run");
    let is_right = told.lines.iter().all(|line| line.ends_with(result));
    assert!(is_right, "{:?}", told.notes.first());
}

fn keys(n: usize, value: &str) -> String {
    listed(n, |at| format!("k{at}: {value}"))
}

/// `make` gives the file and the members of `values`.
fn shape(into: &'static str, name: &str, make: fn(usize) -> (String, String)) -> Shape {
    let input = move |n| {
        let (file, values) = make(n);
        let own = format!("name: /etc/x, ensure: present, into: {into}, values: {{{values}}}");
        let manifest = format!("ccm: {{resources: [file: {{{own}}}]}}");
        let host = machine().with_file("/etc/x", file);
        (Case::new(&[("m.yaml", &manifest)]), host)
    };
    Shape::of(
        &format!("into {into}: {name}"),
        500,
        input,
        |(case, host)| {
            let (_, told) = case.run(Mode::default(), host).expect("a run");
            assert_eq!(told.lines, ["file#/etc/x changed"]);
        },
    )
}
