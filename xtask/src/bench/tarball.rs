//! Local tarballs: ten times the size may take twelve times the CPU.

use std::fs::{self, File};
use std::io::{BufWriter, Write};
use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};

use super::{paired, show};
use crate::Outcome;
use crate::support::shell;

pub const MIB: u64 = 1 << 20;
const RUNS: usize = 3;
const MOST: f64 = 12.0;

/// The name of each shape, and the number and size of the files in its smaller site.
const SHAPES: [(&str, usize, u64); 2] =
    [("one file", 1, 30 * MIB), ("many files", 1_024, 30 << 10)];

pub fn run(ccm: &Path) -> Outcome {
    let folder = shell::root().join("target/bench/tarball");
    let mut worst: f64 = 0.0;
    for (shape, count, size) in SHAPES {
        let larger = if count == 1 {
            vec![10 * size]
        } else {
            vec![size; 10 * count]
        };
        let [small, large] = ["30", "300"].map(|name| folder.join(name));
        pack(&small, &vec![size; count], &small.join("copy"))?;
        pack(&large, &larger, &large.join("copy"))?;
        for name in ["site.tar", "site.tgz"] {
            let apply = |folder: &Path| {
                let mut command = Command::new(ccm);
                command.args(["apply", "--no-sync"]).arg(folder.join(name));
                // Both sizes go to the same file system, whatever /tmp is.
                command.env("TMPDIR", folder);
                command
            };
            let [few, many] = paired([&|| apply(&small), &|| apply(&large)], RUNS)?;
            show(&format!("{name}, {shape}, 30 MiB"), few);
            show(&format!("{name}, {shape}, 300 MiB"), many);
            let ratio = many.cpu.div_duration_f64(few.cpu);
            println!("  {ratio:.1} times the CPU (promised: {MOST})");
            worst = worst.max(ratio);
        }
    }
    fs::remove_dir_all(&folder)?;
    ensure!(worst <= MOST, "a tarball takes {worst:.1} times the CPU");
    Ok(())
}

/// Replaces `folder` by one with `site.tar` and `site.tgz`. Their manifest copies files of these
/// sizes to `target`.
///
/// The files are named `000000`, `000001` and so on. Together they hold the numbers from 0, as
/// 64-bit little-endian words. Each number is there four times, so that gzip saves about 90%.
pub fn pack(folder: &Path, sizes: &[u64], target: &Path) -> Result<()> {
    if folder.exists() {
        fs::remove_dir_all(folder)?;
    }
    let site = folder.join("site");
    fs::create_dir_all(site.join("files"))?;
    let manifest = format!(
        "ccm:\n  resources:\n    - file: {{name: {}, ensure: directory, source: files, recurse: true}}\n",
        target.display()
    );
    fs::write(site.join("manifest.yaml"), manifest)?;
    let mut words = 0_u64..;
    for (number, size) in sizes.iter().enumerate() {
        let mut file = BufWriter::new(File::create(site.join(format!("files/{number:06}")))?);
        for word in words.by_ref().take(usize::try_from(size / 8)?) {
            file.write_all(&(word / 4).to_le_bytes())?;
        }
        file.flush()?;
    }
    let script = "tar --sort=name -cf site.tar site; gzip -1 <site.tar >site.tgz; rm -r site";
    shell::run(Command::new("sh").args(["-ec", script]).current_dir(folder))
}
