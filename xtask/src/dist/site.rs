//! `cargo xtask dist --for SITE --target T [--with PART]…`: a ccm with only the parts that one site
//! uses. `cross/parts.rs` chooses the parts, and `core/src/parts.rs` leaves the others out.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};

use super::build::{WITHOUT, build_with};
use super::linked::Sources;
use super::materials::Materials;
use super::{MINI, Target, sizes, version, write};
use crate::Outcome;
use crate::support::shell;

/// The parts that need Cargo features. Only its first bytes tell how an archive is compressed.
const FEATURES: [(&str, &str); 4] = [
    ("http", "http"),
    ("nats", "nats"),
    ("archive", "zstd,bzip2"),
    ("unpack", "zstd,bzip2"),
];

/// The parts of a build, separated by spaces.
pub struct Parts {
    with: String,
    without: String,
}

pub fn run(site: &Path, added: &[String], targets: &[&'static Target]) -> Outcome {
    let whole = site
        .canonicalize()
        .with_context(|| site.display().to_string())?;
    let parts = Parts::of(&whole, added)?;
    // Not in the folder of the release, whose files are all published.
    let out = shell::root().join("dist/sites");
    fs::create_dir_all(&out).with_context(|| out.display().to_string())?;
    let (program, version) = (format!("ccm-for-{}", name(&whole)), version()?);
    for target in targets {
        let components = Sources::open(&[target])?.linked(&MINI, &|cargo| parts.select(cargo))?;
        let binary = fs::read(parts.build(target)?)?;
        let file = format!("{program}-{version}-{}", target.triple);
        let path = out.join(&file);
        write(&path, &binary, 0o755)?;
        let materials = Materials {
            program: &program,
            version: &version,
            components: &components,
        };
        materials.write(&out, &file)?;
        let size = sizes::Size::of(&binary, target.triple);
        let packed = sizes::after_xz(&path)?;
        println!("{}: {size}, {packed} after xz", path.display());
    }
    Ok(())
}

/// The name of a manifest, or of the folder of a `manifest.yaml`.
fn name(site: &Path) -> String {
    let folder = site.parent().filter(|_| site.ends_with("manifest.yaml"));
    let named = folder.unwrap_or(site);
    let name = if named.is_dir() {
        named.file_name()
    } else {
        named.file_stem()
    };
    name.unwrap_or_default().to_string_lossy().into_owned()
}

impl Parts {
    /// Finds and prints the parts for a site, whose path is absolute.
    pub fn of(site: &Path, added: &[String]) -> Result<Self> {
        let mut cargo = shell::cargo();
        cargo.args(["build", "--quiet", "--locked", "--package", "ccm-platform"]);
        cargo.args([
            "--example",
            "parts",
            "--no-default-features",
            "--features",
            "zstd,bzip2",
        ]);
        // This profile compiles fastest.
        shell::run(cargo.args(["--profile", "tasks"]).env_remove(WITHOUT))?;
        let mut finder = Command::new(shell::target().join("tasks/examples/parts"));
        let found = finder
            .arg(site)
            .args(added)
            .stderr(Stdio::inherit())
            .output()?;
        ensure!(found.status.success(), "nothing was built");
        let printed = String::from_utf8(found.stdout)?;
        let mut lines = printed.lines().map(String::from);
        let (with, without) = lines.next().zip(lines.next()).context("no parts")?;
        lines.for_each(|doubt| println!("in doubt: {doubt}"));
        println!("with:     {with}\nwithout:  {without}");
        Ok(Self { with, without })
    }

    /// Builds the static binary. The next build of this target replaces the file.
    pub fn build(&self, target: &Target) -> Result<PathBuf> {
        build_with(target, &MINI, &|cargo| self.select(cargo))
    }

    /// Makes a build of cargo that has no default features use these parts.
    pub fn select(&self, cargo: &mut Command) {
        cargo.env(WITHOUT, &self.without);
        for (part, features) in FEATURES {
            if self.with.split(' ').any(|it| it == part) {
                cargo.args(["--features", features]);
            }
        }
    }
}
