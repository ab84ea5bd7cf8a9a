//! `cargo xtask dist [--target T]… [--edition E]… [--record]`: static binaries, packages,
//! checksums, a bill of materials and notes, in `dist/VERSION/`.
//!
//! Two builds of one commit give the same bytes: no path of this machine is in a binary, and
//! archives have the time of the commit and no owner.

pub mod archive;
mod build;
mod package;
pub mod release;
mod sbom;
mod sizes;

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use sha2::{Digest, Sha256};

pub use build::{build, cargo};
pub use package::Package;

use crate::Outcome;
use crate::docs::reference;
use crate::support::flags::choose;
use crate::support::shell;

/// The targets. `cross/config.toml` has the flags that they are built with.
#[rustfmt::skip]
const TARGETS: &[Target] = &[
    Target { triple: "x86_64-unknown-linux-musl", debian: "amd64", openwrt: "x86_64", alpine: "x86_64", emulator: "qemu-x86_64-static" },
    Target { triple: "aarch64-unknown-linux-musl", debian: "arm64", openwrt: "aarch64_generic", alpine: "aarch64", emulator: "qemu-aarch64-static" },
    Target { triple: "armv7-unknown-linux-musleabihf", debian: "armhf", openwrt: "arm_cortex-a7_vfpv4", alpine: "armv7", emulator: "qemu-arm-static" },
    Target { triple: "armv5te-unknown-linux-musleabi", debian: "armel", openwrt: "arm_arm926ej-s", alpine: "armel", emulator: "qemu-arm-static -cpu arm926" },
    Target { triple: "mipsel-unknown-linux-musl", debian: "mipsel", openwrt: "mipsel_24kc", alpine: "mipsel", emulator: "qemu-mipsel-static" },
    Target { triple: "riscv64gc-unknown-linux-musl", debian: "riscv64", openwrt: "riscv64_riscv64", alpine: "riscv64", emulator: "qemu-riscv64-static" },
    Target { triple: "i686-unknown-linux-musl", debian: "i386", openwrt: "i386_pentium4", alpine: "x86", emulator: "qemu-i386-static" },
    Target { triple: "mips-unknown-linux-musl", debian: "mips", openwrt: "mips_24kc", alpine: "mips", emulator: "qemu-mips-static" },
];

/// A kind of machine.
pub struct Target {
    /// Its name in Rust.
    pub triple: &'static str,
    /// Its names in packages.
    pub debian: &'static str,
    pub openwrt: &'static str,
    pub alpine: &'static str,
    /// The command that runs its programs on this machine.
    pub emulator: &'static str,
}

/// What a binary contains.
pub struct Edition {
    /// The name of its packages.
    pub name: &'static str,
    pub summary: &'static str,
    /// The flags that choose its features.
    features: &'static [&'static str],
    /// The size that it should have on x86_64 at most.
    goal: u64,
}

/// With everything.
pub const WHOLE: Edition = Edition {
    name: "ccm",
    summary: "Configuration manager in one small static binary",
    features: &[],
    goal: 2_500_000,
};

/// For machines with very little flash.
const MINI: Edition = Edition {
    name: "ccm-mini",
    summary: "Configuration manager in one small static binary, without the network",
    features: &["--no-default-features"],
    goal: 1_500_000,
};

const EDITIONS: [&Edition; 2] = [&WHOLE, &MINI];

/// What all packages of a release have in common.
pub struct Release {
    pub version: String,
    /// The time of the commit in seconds since 1970. It is the time of every file.
    pub time: u64,
    /// The files besides the binary: manual pages, completions, licence and README.
    pub extras: Vec<archive::Entry>,
}

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    target: Vec<String>,
    #[argh(option)]
    edition: Vec<String>,
    #[argh(switch)]
    record: bool,
}

pub fn run(flags: Flags) -> Outcome {
    let targets = targets(&flags.target)?;
    let editions = choose(&EDITIONS, |edition| edition.name, &flags.edition)?;
    let release = release()?;
    let out = shell::root().join("dist").join(&release.version);
    fs::create_dir_all(&out).with_context(|| out.display().to_string())?;
    let mut sizes = sizes::Sizes::new();
    for target in targets {
        for edition in &editions {
            let binary = fs::read(build(target, edition)?)?;
            let name = format!("{}-{}-{}", edition.name, release.version, target.triple);
            write(&out.join(name), &binary, 0o755)?;
            let package = Package {
                release: &release,
                edition,
                target,
                binary: &binary,
            };
            package.write_all(&out)?;
            let size = binary.len() as u64;
            println!("{:<9} {:<34} {size:>9} bytes", edition.name, target.triple);
            sizes.insert((edition.name.to_owned(), target.triple.to_owned()), size);
        }
    }
    let materials = out.join(format!("ccm-{}.cdx.json", release.version));
    write(&materials, sbom::cyclonedx(&release)?.as_bytes(), 0o644)?;
    let notes = release::notes(&release.version)?;
    write(&out.join("NOTES.md"), notes.as_bytes(), 0o644)?;
    checksums(&out)?;
    println!("{}", out.display());
    sizes::check(&sizes, flags.record)
}

/// The targets of these names; all when there are none.
pub fn targets(names: &[String]) -> Result<Vec<&'static Target>> {
    choose(TARGETS, |target| target.triple, names)
}

/// The target of this name.
pub fn target(name: &str) -> Result<&'static Target> {
    Ok(targets(&[name.to_owned()])?[0])
}

/// The release of this commit.
pub fn release() -> Result<Release> {
    Ok(Release {
        version: version()?,
        time: commit_time(),
        extras: extras()?,
    })
}

fn version() -> Result<String> {
    let manifest = fs::read_to_string(shell::root().join("Cargo.toml"))?;
    let line = manifest
        .lines()
        .find_map(|line| line.strip_prefix("version = \""))
        .context("no version in Cargo.toml")?;
    Ok(line.trim_end_matches('"').to_owned())
}

/// The time of the last commit; zero outside a checkout.
fn commit_time() -> u64 {
    let mut git = std::process::Command::new("git");
    git.args(["log", "-1", "--format=%ct"])
        .current_dir(shell::root());
    shell::output(&mut git)
        .ok()
        .and_then(|text| text.trim().parse().ok())
        .unwrap_or(0)
}

/// The files besides the binary. The program itself prints its manual pages and its completions.
fn extras() -> Result<Vec<archive::Entry>> {
    let ccm = shell::build_ccm()?;
    let printed = |flag: &str| shell::output(std::process::Command::new(&ccm).arg(flag));
    let file = |name: &str| fs::read(shell::root().join(name)).with_context(|| name.to_string());
    let entry = |path: &str, data: Vec<u8>| archive::Entry {
        path: path.to_owned(),
        mode: 0o644,
        data,
    };
    let manual = |(name, text): (String, String)| {
        let section = name.rsplit('.').next().unwrap_or_default();
        let path = format!("usr/share/man/man{section}/{name}.gz");
        entry(&path, archive::gzip(text.as_bytes()))
    };
    let manuals = reference::pages(&ccm, "--help-man-pages")?;
    let mut entries: Vec<_> = manuals.into_iter().map(manual).collect();
    entries.extend([
        entry(
            "usr/share/bash-completion/completions/ccm",
            printed("--completion-script-bash")?.into_bytes(),
        ),
        entry(
            "usr/share/zsh/vendor-completions/_ccm",
            printed("--completion-script-zsh")?.into_bytes(),
        ),
        entry(
            "usr/share/fish/vendor_completions.d/ccm.fish",
            printed("--completion-script-fish")?.into_bytes(),
        ),
        entry("usr/share/doc/ccm/README.md", file("README.md")?),
        entry("usr/share/doc/ccm/copyright", file("LICENSE")?),
    ]);
    Ok(entries)
}

/// Writes one file of the release.
pub fn write(path: &Path, bytes: &[u8], mode: u32) -> Outcome {
    use std::os::unix::fs::PermissionsExt;
    let name = || path.display().to_string();
    fs::write(path, bytes).with_context(name)?;
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).with_context(name)
}

fn checksums(out: &Path) -> Outcome {
    let mut files: Vec<PathBuf> = fs::read_dir(out)?
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| path.is_file() && path.file_name().is_some_and(|name| name != "SHA256SUMS"))
        .collect();
    files.sort();
    let mut sums = String::new();
    for path in files {
        let bytes = fs::read(&path)?;
        let name = path
            .file_name()
            .map(|name| name.to_string_lossy().into_owned())
            .unwrap_or_default();
        sums += &format!("{}  {name}\n", hex(&Sha256::digest(&bytes)));
    }
    write(&out.join("SHA256SUMS"), sums.as_bytes(), 0o644)
}

/// Lower-case hex.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
