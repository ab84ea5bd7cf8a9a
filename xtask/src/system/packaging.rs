//! `cargo xtask packaging`: follows the page on packaging word for word, and packs the libraries.
//!
//! The page has two blocks of commands. The first may use the network. The second runs in a network
//! namespace, with an empty `CARGO_HOME`. It is a whole release build.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use crate::Outcome;
use crate::dist::smoke;
use crate::support::{isolation, passed, shell};

pub const NEEDS: &[&str] = &[isolation::NEED, "netns"];

const LIBRARIES: [&str; 5] = [
    "ccm-core",
    "ccm-parser",
    "ccm-platform",
    "ccm-nats",
    "ccm-write-out",
];
const PAGE: &str = "docs/project/packaging.md";

/// The documents that the page installs, and a part of each.
const INSTALLED: [(&str, &str); 2] = [
    ("pkg/usr/share/man/man1/ccm.1", ".TH "),
    ("pkg/usr/share/bash-completion/completions/ccm", "complete "),
];

pub fn run() -> Outcome {
    let folder = shell::target().join("packaging");
    // The directory may not exist.
    let _ = fs::remove_dir_all(&folder);
    let (source, home) = (folder.join("source"), folder.join("cargo-home"));
    fs::create_dir_all(&home)?;
    copy_checkout(&source)?;
    pack_libraries(&source, &folder.join("crates"))?;

    let [online, offline] = blocks(&fs::read_to_string(shell::root().join(PAGE))?)?;
    shell::run(script(Command::new("sh"), &online).current_dir(&source))?;
    let mut unshare = isolation::command("unshare");
    unshare.args(["--net", "sh"]);
    let mut build = script(unshare, &offline);
    shell::run(build.env("CARGO_HOME", home).current_dir(&source))?;

    smoke::check("", &source.join("pkg/usr/bin/ccm"))?;
    for (file, part) in INSTALLED {
        let text = fs::read_to_string(source.join(file)).context(file)?;
        ensure!(text.contains(part), "{file} lacks {part:?}");
    }
    passed::add(2);
    Ok(fs::remove_dir_all(folder)?)
}

/// Copies the files that git tracks, as a packager gets them.
fn copy_checkout(to: &Path) -> Outcome {
    fs::create_dir_all(to)?;
    let mut copy = Command::new("sh");
    copy.args([
        "-c",
        r#"git ls-files -z | xargs -0 cp -P --parents -t "$0""#,
    ]);
    shell::output(copy.arg(to).current_dir(shell::root())).map(drop)
}

/// Checks that cargo can pack each library, and that the crate has the licence.
fn pack_libraries(source: &Path, out: &Path) -> Outcome {
    let mut cargo = shell::cargo();
    cargo.args([
        "package",
        "--quiet",
        "--locked",
        "--no-verify",
        "--allow-dirty",
    ]);
    cargo.args(LIBRARIES.map(|library| format!("--package={library}")));
    shell::output(cargo.arg("--target-dir").arg(out).current_dir(source))?;
    let licence = fs::read_to_string(source.join("LICENSE"))?;
    for library in LIBRARIES {
        let name = format!("{library}-{}", env!("CARGO_PKG_VERSION"));
        let mut tar = Command::new("tar");
        tar.args([
            "-xzOf",
            &format!("{name}.crate"),
            &format!("{name}/LICENSE"),
        ]);
        let packed = shell::output(tar.current_dir(out.join("package")))?;
        ensure!(packed == licence, "{name} has another licence");
    }
    Ok(())
}

/// The two blocks of commands.
fn blocks(page: &str) -> Result<[String; 2]> {
    let fenced = page.split("```").skip(1).step_by(2);
    let commands = fenced.map(|block| block.strip_prefix("sh\n"));
    let [Some(online), Some(offline)] = Vec::from_iter(commands)[..] else {
        bail!("{PAGE} must have exactly two blocks, both of `sh`");
    };
    Ok([online, offline].map(str::to_owned))
}

/// Makes a shell run commands until one fails, without the variables that cargo has set for xtask.
fn script(mut sh: Command, commands: &str) -> Command {
    for name in ["CARGO", "CARGO_TARGET_DIR"] {
        sh.env_remove(name);
    }
    sh.args(["-euc", commands]);
    sh
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_vendors_and_then_builds() {
        let page = fs::read_to_string(shell::root().join(PAGE)).unwrap();
        let [online, offline] = blocks(&page).unwrap();
        assert!(online.starts_with("cargo vendor "), "{online}");
        assert!(offline.starts_with("cargo install "), "{offline}");
    }
}
