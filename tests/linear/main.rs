//! Checks that nothing takes quadratic time: twice the input may take at most 2.2 times the
//! instructions.
//!
//! Each shape is an input that can grow in one direction. `cargo xtask bench --linear` runs this
//! program under callgrind, which counts the instructions of [`counted`] for `n` and for `2 n`
//! parts. Without callgrind, the program only checks that every shape is accepted.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::print_stdout,
    missing_docs
)]

use std::panic::AssertUnwindSafe;

mod built;
mod data;
mod languages;
#[path = "../engine/machine.rs"]
#[allow(dead_code)]
mod machine;
mod runs;
mod settings;
mod types;

/// The work to count. Its input exists already.
pub(crate) type Work = Box<dyn FnMut()>;

/// An input that can grow.
pub(crate) struct Shape {
    pub(crate) name: String,
    /// The number of parts in the first measurement. The second one has twice as many.
    pub(crate) parts: usize,
    pub(crate) make: Box<dyn Fn(usize) -> Work>,
}

impl Shape {
    /// A shape for a function that reads text.
    pub(crate) fn text(
        name: &str,
        parts: usize,
        text: impl Fn(usize) -> String + 'static,
        read: fn(&str),
    ) -> Self {
        Self::of(name, parts, text, move |text: &mut String| read(text))
    }

    /// A shape for any work.
    pub(crate) fn of<T: 'static>(
        name: &str,
        parts: usize,
        input: impl Fn(usize) -> T + 'static,
        run: impl Fn(&mut T) + Copy + 'static,
    ) -> Self {
        let make = move |parts| {
            let mut input = input(parts);
            Box::new(move || run(&mut input)) as Work
        };
        Self {
            name: name.to_owned(),
            parts,
            make: Box::new(make),
        }
    }
}

/// A line for each part.
pub(crate) fn lines(parts: usize, line: impl Fn(usize) -> String) -> String {
    (0..parts).map(line).collect()
}

/// As [`lines`], with commas between the parts.
pub(crate) fn listed(parts: usize, item: impl Fn(usize) -> String) -> String {
    (0..parts).map(item).collect::<Vec<_>>().join(",")
}

/// Runs the work. `xtask` knows the name of this function: callgrind only counts while it runs.
#[inline(never)]
fn counted(work: &mut Work) {
    work();
}

/// Quadratic work, which shows that the measurement would notice it.
fn pairs(parts: usize) -> Work {
    let items: Vec<usize> = (0..parts).collect();
    Box::new(move || {
        let equal = items
            .iter()
            .filter(|a| {
                items
                    .iter()
                    .filter(|b| std::hint::black_box(a) == b)
                    .count()
                    > 1
            })
            .count();
        assert_eq!(equal, 0);
    })
}

fn main() {
    let mut shapes = vec![Shape {
        name: "control: pairs".to_owned(),
        parts: 200,
        make: Box::new(pairs),
    }];
    shapes.extend(languages::shapes());
    shapes.extend(data::shapes());
    shapes.extend(built::shapes());
    shapes.extend(runs::shapes());
    shapes.extend(settings::shapes());
    shapes.extend(types::shapes());
    // The arguments are a filter and a factor for the number of parts. Flags of cargo are ignored.
    let mut words = std::env::args()
        .skip(1)
        .filter(|word| !word.starts_with('-'));
    let wanted = words.next().unwrap_or_default();
    let factor = words.next().map_or(1, |word| {
        word.parse().expect("how many times as many parts")
    });
    // Two processes can share the work: `LINEAR_HALF` is 0 for one and 1 for the other.
    let half = std::env::var("LINEAR_HALF");
    if let Ok(half) = &half {
        let half = half.parse().expect("0 or 1");
        shapes = shapes.into_iter().skip(half).step_by(2).collect();
    }
    let mut refused = Vec::new();
    for shape in shapes.iter().filter(|shape| shape.name.contains(&wanted)) {
        if half.is_ok() || !wanted.is_empty() {
            println!("{}", shape.name);
        }
        for parts in [shape.parts * factor, shape.parts * factor * 2] {
            let mut work = (shape.make)(parts);
            if std::panic::catch_unwind(AssertUnwindSafe(|| counted(&mut work))).is_err() {
                refused.push(&*shape.name);
            }
        }
    }
    assert!(refused.is_empty(), "not answered: {}", refused.join("; "));
}
