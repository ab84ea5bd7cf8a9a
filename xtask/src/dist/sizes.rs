//! Compares the sizes of the binaries with those in `cross/sizes.tsv`, so that growth is noticed.

use std::collections::BTreeMap;
use std::fs;

use anyhow::bail;

use super::EDITIONS;
use crate::Outcome;
use crate::support::shell;

/// A binary may grow by a fiftieth.
const SLACK: u64 = 50;

/// The target with goals.
const PC: &str = "x86_64-unknown-linux-musl";

/// Bytes by the names of edition and target.
pub type Sizes = BTreeMap<(String, String), u64>;

/// Compares new sizes with the record, or changes the record.
pub fn check(sizes: &Sizes, record: bool) -> Outcome {
    compare_with_goals(sizes);
    let path = shell::root().join("cross/sizes.tsv");
    let text = fs::read_to_string(&path).unwrap_or_default();
    let mut recorded: Sizes = text.lines().filter_map(read).collect();
    if record {
        recorded.extend(sizes.clone());
        let lines = recorded
            .iter()
            .map(|((edition, target), size)| format!("{edition}\t{target}\t{size}\n"));
        return Ok(fs::write(&path, lines.collect::<String>())?);
    }
    let grown = sizes.iter().filter_map(|(name, size)| {
        // A size that was never recorded cannot have grown.
        let before = *recorded.get(name)?;
        (*size > before + before / SLACK)
            .then(|| format!("{} for {}: {size} bytes, recorded {before}", name.0, name.1))
    });
    let grown: Vec<String> = grown.collect();
    if grown.is_empty() {
        return Ok(());
    }
    bail!(
        "binaries have grown; `cargo bloat` shows why, and `dist --record` accepts it\n{}",
        grown.join("\n")
    )
}

/// Reads a line of the record.
fn read(line: &str) -> Option<((String, String), u64)> {
    let (edition, rest) = line.split_once('\t')?;
    let (target, size) = rest.split_once('\t')?;
    Some(((edition.to_owned(), target.to_owned()), size.parse().ok()?))
}

/// Says which edition is larger on x86_64 than the project wants it to be.
fn compare_with_goals(sizes: &Sizes) {
    for edition in EDITIONS {
        let size = sizes.get(&(edition.name.to_owned(), PC.to_owned()));
        if let Some(over) = size.and_then(|size| size.checked_sub(edition.goal)) {
            let (name, goal) = (edition.name, edition.goal);
            println!("{name} is {over} bytes over its goal of {goal} on x86_64");
        }
    }
}
