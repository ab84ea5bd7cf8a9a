//! Compares the sizes of the binaries with their ceilings, and with `cross/sizes.tsv`, so that
//! growth is noticed.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, bail, ensure};

use super::{MINI, WHOLE};
use crate::Outcome;
use crate::support::shell;

/// A binary may grow by a fiftieth.
const SLACK: u64 = 50;

pub const PC: &str = "x86_64-unknown-linux-musl";
pub const ARMV7: &str = "armv7-unknown-linux-musleabihf";
const MIPS: &str = "mips-unknown-linux-musl";
pub const MIPSEL: &str = "mipsel-unknown-linux-musl";

/// The most bytes that an edition may have for a target, also with `--record`. Two copies must fit
/// into a router's 16 MB of flash, so a PC has no ceiling.
const CEILINGS: [(&str, &str, u64); 6] = [
    (WHOLE.name, ARMV7, 4_230_000),
    (MINI.name, ARMV7, 2_990_000),
    (WHOLE.name, MIPS, 7_160_000),
    (MINI.name, MIPS, 5_380_000),
    (WHOLE.name, MIPSEL, 7_160_000),
    (MINI.name, MIPSEL, 5_380_000),
];

/// Bytes by the names of edition and target.
pub type Sizes = BTreeMap<(String, String), u64>;

/// Compares new sizes with the record, or changes the record.
pub fn check(sizes: &Sizes, record: bool) -> Outcome {
    check_ceilings(sizes)?;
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
    check_growth(sizes, &recorded)
}

fn check_growth(sizes: &Sizes, recorded: &Sizes) -> Outcome {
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

fn check_ceilings(sizes: &Sizes) -> Outcome {
    let above = CEILINGS.into_iter().filter_map(|(edition, target, most)| {
        let size = *sizes.get(&(edition.to_owned(), target.to_owned()))?;
        (size > most).then(|| format!("\n{edition} for {target}: {size} bytes, at most {most}"))
    });
    let above: String = above.collect();
    ensure!(above.is_empty(), "binaries are above their ceiling{above}");
    Ok(())
}

/// The size of a file after `xz -9`: about what it takes in the firmware image of a router.
pub fn after_xz(path: &Path) -> Result<usize> {
    let mut xz = Command::new("xz");
    let packed = xz.args(["-9", "-T1", "--stdout"]).arg(path).output()?;
    ensure!(
        packed.status.success(),
        "xz {}: {}",
        path.display(),
        packed.status
    );
    Ok(packed.stdout.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_byte_above_a_ceiling_fails() {
        for (edition, target, most) in CEILINGS {
            let target = crate::dist::target(target).unwrap().triple;
            let sizes = |size| Sizes::from([((edition.to_owned(), target.to_owned()), size)]);
            check_ceilings(&sizes(most)).unwrap();
            check_ceilings(&sizes(most + 1)).unwrap_err();
        }
    }

    #[test]
    fn only_its_growth_limits_a_binary_for_a_pc() {
        let sizes = |size| Sizes::from([((MINI.name.to_owned(), PC.to_owned()), size)]);
        let recorded = sizes(4_000_000);
        check_ceilings(&sizes(u64::MAX)).unwrap();
        check_growth(&sizes(4_030_000), &recorded).unwrap();
        check_growth(&sizes(4_120_000), &recorded).unwrap_err();
    }
}
