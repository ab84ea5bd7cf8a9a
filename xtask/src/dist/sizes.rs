//! Measures the binaries, and compares them with the ceiling and with `cross/sizes.tsv`, so that
//! growth is noticed. `dist` only reports the findings, and `release` fails for them.

use std::collections::BTreeMap;
use std::fmt;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::Outcome;
use crate::support::shell;

pub const PC: &str = "x86_64-unknown-linux-musl";
pub const ARMV7: &str = "armv7-unknown-linux-musleabihf";
const MIPS: &str = "mips-unknown-linux-musl";
pub const MIPSEL: &str = "mipsel-unknown-linux-musl";

/// The most bytes that a binary may take on the flash of a router. Two copies must fit into 16 MB
/// during an upgrade, so this never rises.
const CEILING: u64 = 4_200_000;
/// The targets that have the ceiling.
const ROUTERS: [&str; 3] = [ARMV7, MIPS, MIPSEL];
/// A binary may grow by a fiftieth.
const SLACK: u64 = 50;
const HEADING: &str = "edition\ttarget\tbytes\ton flash\n";

/// The size of a binary in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    raw: u64,
    /// See [`on_flash`]. Only the targets with a ceiling have this size.
    flash: Option<u64>,
}

impl Size {
    pub fn of(binary: &[u8], target: &str) -> Self {
        Self {
            raw: binary.len() as u64,
            flash: ROUTERS.contains(&target).then(|| on_flash(binary) as u64),
        }
    }
}

impl fmt::Display for Size {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} bytes", self.raw)?;
        self.flash
            .map_or(Ok(()), |flash| write!(out, ", {flash} on flash"))
    }
}

/// Sizes by the names of edition and target.
pub type Sizes = BTreeMap<(String, String), Size>;

/// The bytes that a binary takes on JFFS2 or UBIFS. They compress each page by itself, at least as
/// well as deflate does.
pub fn on_flash(binary: &[u8]) -> usize {
    const PAGE: usize = 4096;
    const NODE_HEADER: usize = 68;
    let stored = |page| NODE_HEADER + miniz_oxide::deflate::compress_to_vec(page, 6).len();
    binary.chunks(PAGE).map(stored).sum()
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

/// Returns a line for each binary that is above the ceiling, or has grown. With `record`, the sizes
/// become the recorded ones first.
pub fn findings(sizes: &Sizes, record: bool) -> Result<Vec<String>> {
    let path = record_path();
    let text = fs::read_to_string(&path).with_context(|| path.display().to_string())?;
    let mut recorded: Sizes = text.lines().filter_map(read).collect();
    if record {
        recorded.extend(sizes.clone());
        write(&recorded)?;
    }
    Ok(compare(sizes, &recorded))
}

fn compare(sizes: &Sizes, recorded: &Sizes) -> Vec<String> {
    let mut findings = Vec::new();
    for (name @ (edition, target), size) in sizes {
        if let Some(flash) = size.flash.filter(|flash| *flash > CEILING) {
            findings.push(format!(
                "{edition} for {target} takes {flash} bytes on flash; the ceiling is {CEILING}"
            ));
        }
        let has_grown = |before: &&Size| size.raw > before.raw + before.raw / SLACK;
        if let Some(before) = recorded.get(name).filter(has_grown) {
            findings.push(format!(
                "{edition} for {target} has grown from {} to {} bytes; `cargo bloat` shows why, \
                 and `--record` accepts it",
                before.raw, size.raw
            ));
        }
    }
    findings
}

fn record_path() -> PathBuf {
    shell::root().join("cross/sizes.tsv")
}

/// Reads a line of the record; `None` for the heading.
fn read(line: &str) -> Option<((String, String), Size)> {
    let mut fields = line.split('\t');
    let name = (fields.next()?.to_owned(), fields.next()?.to_owned());
    let raw = fields.next()?.parse().ok()?;
    let flash = fields.next().and_then(|flash| flash.parse().ok());
    Some((name, Size { raw, flash }))
}

fn write(sizes: &Sizes) -> Outcome {
    let mut text = String::from(HEADING);
    for ((edition, target), Size { raw, flash }) in sizes {
        let flash = flash.map_or("-".to_owned(), |flash| flash.to_string());
        text += &format!("{edition}\t{target}\t{raw}\t{flash}\n");
    }
    Ok(fs::write(record_path(), text)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sizes(raw: u64, flash: Option<u64>) -> Sizes {
        Sizes::from([(("ccm".to_owned(), MIPS.to_owned()), Size { raw, flash })])
    }

    #[test]
    fn one_byte_above_the_ceiling_is_found_also_if_it_is_recorded() {
        let (fitting, above) = (sizes(1, Some(CEILING)), sizes(1, Some(CEILING + 1)));
        assert_eq!(compare(&fitting, &fitting), [""; 0]);
        assert!(compare(&above, &above)[0].ends_with("the ceiling is 4200000"));
    }

    #[test]
    fn only_routers_have_the_ceiling() {
        for target in ROUTERS {
            assert!(crate::dist::target(target).is_ok());
            assert!(Size::of(&[0; 8192], target).flash.unwrap() < 400);
        }
        assert_eq!(Size::of(&[0; 8192], PC).flash, None);
    }

    #[test]
    fn growth_above_two_percent_is_found() {
        let recorded = sizes(4_000_000, None);
        assert_eq!(compare(&sizes(4_080_000, None), &recorded), [""; 0]);
        assert!(compare(&sizes(4_080_001, None), &recorded)[0].contains("has grown"));
    }

    #[test]
    fn the_record_has_every_binary_and_none_is_above_the_ceiling() {
        let text = fs::read_to_string(record_path()).unwrap();
        let recorded: Sizes = text.lines().filter_map(read).collect();
        assert_eq!(recorded.len(), 2 * crate::dist::targets(&[]).unwrap().len());
        for ((_, target), size) in &recorded {
            assert_eq!(size.flash.is_some(), ROUTERS.contains(&&**target));
        }
        assert_eq!(compare(&recorded, &recorded), [""; 0]);
    }
}
