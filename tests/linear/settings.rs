//! One `file` that changes many keys of an INI or JSON file.

use ccm_core::engine::Mode;

use super::machine::{Case, machine};
use super::{Shape, lines, listed};

pub(crate) fn shapes() -> Vec<Shape> {
    vec![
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
    ]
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
