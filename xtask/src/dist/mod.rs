//! `cargo xtask dist [--target T]… [--edition E]… [--record]`: static binaries, packages,
//! checksums, licences, bills of materials and notes, in `dist/VERSION/`. With `--install`, only
//! the binaries, in the folder where `--host` looks. With `--for`, see [`site`].
//!
//! Two builds of one commit give the same bytes: no path of this machine is in a binary, and
//! archives have the time of the commit and no owner.

pub mod archive;
pub mod binaries;
mod build;
mod debian;
mod linked;
mod materials;
mod notices;
mod package;
pub mod release;
mod sbom;
mod service;
pub mod site;
pub mod sizes;
pub mod smoke;
mod targets;
pub mod zig;

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use sha2::{Digest, Sha256};

pub use build::{build, cargo};
pub use package::Package;
pub use targets::{Target, target, targets};

use self::materials::{Contents, Materials};
use crate::Outcome;
use crate::docs::reference;
use crate::support::flags::choose;
use crate::support::{needs, shell};

/// What a binary contains.
pub struct Edition {
    /// The name of its packages.
    pub name: &'static str,
    pub summary: &'static str,
    /// Whether it is a client of HTTP and NATS.
    pub has_network: bool,
    /// The flags of cargo that choose its features, and how it is compiled.
    flags: &'static [&'static str],
}

/// With everything.
pub const WHOLE: Edition = Edition {
    name: "ccm",
    summary: "Configuration manager in one small static binary",
    has_network: true,
    flags: &[],
};

/// For machines with very little flash.
pub const MINI: Edition = Edition {
    name: "ccm-mini",
    summary: "Configuration manager in one small static binary, without the network",
    has_network: false,
    flags: &["--no-default-features", "--config", "cross/mini.toml"],
};

const EDITIONS: [&Edition; 2] = [&WHOLE, &MINI];

/// The holders of the copyright.
const AUTHORS: &str = "the ccm developers";
/// The variable in which a packager names the maintainer of the packages.
const MAINTAINER: &str = "CCM_MAINTAINER";

/// What all packages of a release have in common.
#[derive(Clone)]
pub struct Release {
    pub version: String,
    /// The time of the commit in seconds since 1970. It is the time of every file.
    pub time: u64,
    /// `NAME <ADDRESS>` of the packager. The project has no address, so the default is a name alone.
    pub maintainer: String,
    /// The files besides the binary: manual pages, completions, licence and README.
    pub extras: Vec<archive::Entry>,
    contents: Contents,
}

impl Release {
    /// The name of a binary.
    pub fn file_name(&self, edition: &Edition, target: &Target) -> String {
        binaries::file_name(edition, &self.version, target)
    }

    fn materials(&self, edition: &Edition) -> Materials<'_> {
        Materials {
            program: edition.name,
            version: &self.version,
            components: &self.contents[edition.name],
        }
    }

    /// The licences of the libraries in an edition, as a file of this folder.
    fn notices(&self, edition: &Edition, folder: &str) -> archive::Entry {
        let path = format!("{folder}/{}", notices::FILE);
        archive::Entry::new(&path, 0o644, self.materials(edition).notices())
    }
}

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    target: Vec<String>,
    #[argh(option)]
    edition: Vec<String>,
    #[argh(switch)]
    record: bool,
    #[argh(switch)]
    install: bool,
    #[argh(option, long = "for")]
    site: Option<PathBuf>,
    #[argh(option)]
    with: Vec<String>,
}

/// The editions of these names; all when there are none. `mini` is short for `ccm-mini`.
pub fn editions(names: &[String]) -> Result<Vec<&'static Edition>> {
    let whole_name = |name: &String| match name.as_str() {
        "mini" => MINI.name.to_owned(),
        name => name.to_owned(),
    };
    let names: Vec<String> = names.iter().map(whole_name).collect();
    let chosen = choose(&EDITIONS, |edition| edition.name, &names)?;
    Ok(chosen.into_iter().copied().collect())
}

pub fn run(flags: Flags) -> Outcome {
    let targets = targets(&flags.target)?;
    let editions = editions(&flags.edition)?;
    if flags.site.is_some() {
        ensure!(!flags.target.is_empty(), "--for needs --target");
        ensure!(
            !flags.install && !flags.record && flags.edition.is_empty(),
            "--for cannot be used with --edition, --install or --record"
        );
    } else {
        ensure!(flags.with.is_empty(), "--with needs --for");
    }
    if flags.install {
        ensure!(
            !flags.record,
            "--install and --record cannot be used together"
        );
        return binaries::install(&targets, &editions);
    }
    ensure!(needs::get("xz"), "needs xz: {}", needs::advice("xz"));
    if let Some(site) = &flags.site {
        return site::run(site, &flags.with, &targets);
    }
    // A missing licence is reported before the long builds.
    let contents = materials::of_editions()?;
    let binaries = build_all(&targets, &editions)?;
    let sizes = pack_all(&binaries, contents)?;
    // Users run this task, often with other compilers, so no size fails it.
    for finding in sizes::findings(&sizes, flags.record)? {
        eprintln!("note: {finding}");
    }
    Ok(())
}

/// A binary in the folder of the release.
struct Binary {
    edition: &'static Edition,
    target: &'static Target,
    path: PathBuf,
}

/// The folder of the release.
fn folder() -> Result<PathBuf> {
    Ok(shell::root().join("dist").join(version()?))
}

fn build_all(targets: &[&'static Target], editions: &[&'static Edition]) -> Result<Vec<Binary>> {
    let out = folder()?;
    fs::create_dir_all(&out).with_context(|| out.display().to_string())?;
    let mut built = Vec::new();
    for target in targets {
        for edition in editions {
            let path = out.join(binaries::file_name(edition, &version()?, target));
            write(&path, &fs::read(build(target, edition)?)?, 0o755)?;
            built.push(Binary {
                edition,
                target,
                path,
            });
        }
    }
    Ok(built)
}

/// Writes the other files of the release, and prints and returns the sizes.
fn pack_all(built: &[Binary], contents: Contents) -> Result<sizes::Sizes> {
    let (release, out) = (release_by(&runnable_ccm(built)?, contents)?, folder()?);
    if release.maintainer == AUTHORS {
        eprintln!("the packages get no maintainer's address: set {MAINTAINER} to 'NAME <ADDRESS>'");
    }
    let mut sizes = sizes::Sizes::new();
    for Binary {
        edition,
        target,
        path,
    } in built
    {
        let binary = fs::read(path)?;
        let package = Package {
            release: &release,
            edition,
            target,
            binary: &binary,
        };
        package.write_all(&out)?;
        let size = sizes::Size::of(&binary, target.triple);
        let packed = sizes::after_xz(path)?;
        println!(
            "{:<9} {:<34} {size}, {packed} after xz",
            edition.name, target.triple
        );
        sizes.insert((edition.name.to_owned(), target.triple.to_owned()), size);
    }
    binaries::pack(&release, &out, &out)?;
    let notes = release::notes(&release.version)?;
    write(&out.join("NOTES.md"), notes.as_bytes(), 0o644)?;
    // OpenWrt's packages have no licence inside.
    fs::copy(shell::root().join("LICENSE"), out.join("LICENSE"))?;
    checksums(&out)?;
    println!("{}", out.display());
    Ok(sizes)
}

/// The command line of a whole ccm, to print the manual pages. If no binary of the release runs
/// here, by itself or under qemu, a ccm is built without optimisation.
fn runnable_ccm(built: &[Binary]) -> Result<Vec<OsString>> {
    let native = format!("{}-unknown-linux-musl", std::env::consts::ARCH);
    for binary in built
        .iter()
        .filter(|binary| binary.edition.name == WHOLE.name)
    {
        let path = binary.path.clone().into_os_string();
        if binary.target.triple == native {
            return Ok(vec![path]);
        }
        if let Ok(emulator) = binary.target.find_emulator() {
            return Ok(emulator
                .split_whitespace()
                .map(OsString::from)
                .chain([path])
                .collect());
        }
    }
    let mut cargo = shell::cargo();
    cargo.args([
        "build",
        "--quiet",
        "--locked",
        "--profile=tasks",
        "--package=ccm",
    ]);
    shell::run(
        cargo
            .env_remove(build::WITHOUT)
            .env("CARGO_INCREMENTAL", "0"),
    )?;
    Ok(vec![shell::target().join("tasks/ccm").into()])
}

/// The release of this commit. `ccm` is a binary for this machine.
pub fn release(ccm: &Path) -> Result<Release> {
    release_by(&[ccm.into()], materials::of_editions()?)
}

/// As [`release()`], with the command line that starts ccm.
fn release_by(ccm: &[OsString], contents: Contents) -> Result<Release> {
    let time = commit_time();
    Ok(Release {
        version: version()?,
        time,
        maintainer: maintainer(std::env::var(MAINTAINER).unwrap_or_default().trim())?,
        extras: extras(ccm, time)?,
        contents,
    })
}

fn maintainer(given: &str) -> Result<String> {
    if given.is_empty() {
        return Ok(AUTHORS.to_owned());
    }
    let address = given
        .split_once(" <")
        .and_then(|(_, rest)| rest.strip_suffix('>'));
    ensure!(
        address.is_some_and(|address| address.contains('@')) && !given.contains(char::is_control),
        "{MAINTAINER} must be 'NAME <ADDRESS>', found {given:?}"
    );
    Ok(given.to_owned())
}

fn version() -> Result<String> {
    let manifest = fs::read_to_string(shell::root().join("Cargo.toml"))?;
    let line = manifest
        .lines()
        .find_map(|line| line.strip_prefix("version = \""))
        .context("no version in Cargo.toml")?;
    Ok(line.trim_end_matches('"').to_owned())
}

/// `SOURCE_DATE_EPOCH`, or else the time of the last commit; zero outside a checkout.
fn commit_time() -> u64 {
    let mut git = std::process::Command::new("git");
    git.args(["log", "-1", "--format=%ct"])
        .current_dir(shell::root());
    std::env::var("SOURCE_DATE_EPOCH")
        .or_else(|_| shell::output(&mut git))
        .ok()
        .and_then(|text| text.trim().parse().ok())
        .unwrap_or(0)
}

/// The files besides the binary. The program itself prints its manual pages and its completions.
fn extras(ccm: &[OsString], time: u64) -> Result<Vec<archive::Entry>> {
    let (program, arguments) = ccm.split_first().context("no ccm")?;
    let start = || {
        let mut command = std::process::Command::new(program);
        command.args(arguments);
        command
    };
    let printed = |flag: &str| shell::output(start().arg(flag));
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
    let mut dated = start();
    dated.env("SOURCE_DATE_EPOCH", time.to_string());
    let manuals = reference::pages(dated, "--help-man-pages")?;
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_maintainer_has_a_name_and_an_address_or_is_not_given() {
        assert_eq!(maintainer("").unwrap(), AUTHORS);
        assert_eq!(
            maintainer("A <a@example.org>").unwrap(),
            "A <a@example.org>"
        );
        for wrong in ["A", "a@example.org", "A <>", "A\nB <a@example.org>"] {
            assert!(maintainer(wrong).is_err(), "{wrong}");
        }
    }
}
