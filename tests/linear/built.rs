//! Values that are built from other values, in a manifest and in shared files.

use ccm_core::engine::{Loaded, Plan, Run, Session};
use ccm_core::host::memory::Memory;
use ccm_core::span::Source;
use ccm_core::value::Map;

use super::machine::machine;
use super::{Shape, lines};

/// Gives entries of `data` for a number of parts.
type Entries = fn(usize) -> String;

pub(crate) fn shapes() -> Vec<Shape> {
    let kinds: [(&str, Entries, Entries); 4] = [
        ("a chain", |n| format!("  v{n:04}: 0\n"), chain),
        ("readers of one entry of a map", map, |n| {
            lines(n, |at| built(at, &format!("Data.map.k{at:04}")))
        }),
        ("readers of a whole map", map, |n| {
            lines(n, |at| built(at, "len(Data.map)"))
        }),
        ("readers below one key", map, |n| {
            "  all:\n".to_owned() + &lines(n, |at| format!("  {}", built(at, "Data.map.k0000")))
        }),
    ];
    let mut all = Vec::new();
    for (name, inputs, readers) in kinds {
        all.extend([
            shape(&format!("{name}, in a manifest"), move |n| {
                site(&(inputs(n) + &readers(n)), &[])
            }),
            shape(&format!("{name}, in a shared file"), move |n| {
                site("", &[inputs(n) + &readers(n)])
            }),
            shape(&format!("{name}, in a later file"), move |n| {
                site("", &[inputs(n), readers(n)])
            }),
            shape(&format!("{name}, from a shared file"), move |n| {
                site(&readers(n), &[inputs(n)])
            }),
        ]);
    }
    all.push(shape("a later file extends each value", |n| {
        let later = lines(n, |at| built(at, &format!("Data.v{at:04} + 1")));
        site(&format!("  v{n:04}: 0\n"), &[chain(n), later])
    }));
    all
}

fn shape(name: &str, site: impl Fn(usize) -> (Loaded, Memory) + 'static) -> Shape {
    Shape::of(
        &format!("built values: {name}"),
        100,
        site,
        |(loaded, host)| {
            let run = Run::new("m.yaml", Map::new().into());
            let plan = Plan::read(loaded, &run, host, &Session::memory(host)).expect("a plan");
            assert!(plan.warnings.is_empty(), "{}", plan.warnings[0]);
        },
    )
}

/// A manifest with its `own` entries, and a machine that has its shared `files`.
fn site(own: &str, files: &[String]) -> (Loaded, Memory) {
    let mut host = machine();
    for (at, entries) in files.iter().enumerate() {
        host.place_file(&format!("/site/f{at}"), format!("data:\n{entries}"));
    }
    let names = lines(files.len(), |at| format!("f{at}, "));
    let text = format!(
        "data:\n{own}ccm: {{shared_data: [{names}], resources: [exec: {{name: /bin/true}}]}}"
    );
    let loaded = Loaded {
        directory: "/site".into(),
        ..Loaded::new(Source::new("m.yaml", text))
    };
    (loaded, host)
}

fn built(at: usize, expression: &str) -> String {
    format!("  v{at:04}: '{{{{ {expression} }}}}'\n")
}

fn chain(parts: usize) -> String {
    lines(parts, |at| built(at, &format!("Data.v{:04} + 1", at + 1)))
}

fn map(parts: usize) -> String {
    "  map:\n".to_owned() + &lines(parts, |at| format!("    k{at:04}: text\n"))
}
