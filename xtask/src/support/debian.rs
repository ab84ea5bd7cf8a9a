//! Unpacks packages of any suite and architecture of Debian into a directory. The machine's package
//! sources and its installed packages do not change.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::shell;

/// One suite for one architecture, with its package lists.
pub struct Suite {
    folder: PathBuf,
    options: Vec<String>,
}

impl Suite {
    /// Fetches the lists from the archive that this machine's apt uses. The default architecture is
    /// this machine's.
    pub fn open(folder: &Path, suite: &str, architecture: Option<&str>) -> Result<Self> {
        for name in ["lists/partial", "cache/archives/partial"] {
            fs::create_dir_all(folder.join(name))?;
        }
        let address = archive()?;
        let key = "/usr/share/keyrings/debian-archive-keyring.gpg";
        let place = |name: &str| folder.join(name).display().to_string();
        fs::write(
            place("sources.list"),
            format!("deb [signed-by={key}] {address} {suite} main\n"),
        )?;
        fs::write(place("status"), "")?;
        let mut options = vec![
            format!("Dir::Etc::sourcelist={}", place("sources.list")),
            "Dir::Etc::sourceparts=-".to_owned(),
            format!("Dir::State::lists={}", place("lists")),
            format!("Dir::State::status={}", place("status")),
            format!("Dir::Cache={}", place("cache")),
            "APT::Sandbox::User=root".to_owned(),
        ];
        if let Some(architecture) = architecture {
            options.push(format!("APT::Architecture={architecture}"));
            options.push(format!("APT::Architectures::={architecture}"));
        }
        let suite = Self {
            folder: folder.to_owned(),
            options,
        };
        suite.apt("apt-get", &["update", "-qq"])?;
        Ok(suite)
    }

    /// Runs one of apt's programs and returns its output.
    pub fn apt(&self, program: &str, arguments: &[&str]) -> Result<String> {
        let mut command = Command::new(program);
        for option in &self.options {
            command.arg("-o").arg(option);
        }
        shell::output(command.args(arguments).current_dir(&self.folder))
    }

    /// Unpacks a package, `NAME` or `NAME=VERSION`, and returns the directory.
    pub fn unpack(&self, package: &str) -> Result<PathBuf> {
        self.apt("apt-get", &["download", "-qq", package])?;
        let package = fs::read_dir(&self.folder)?
            .flatten()
            .map(|entry| entry.path())
            .find(|path| path.extension().is_some_and(|extension| extension == "deb"))
            .context("apt-get download did not get the package")?;
        let out = self.folder.join("out");
        shell::run(Command::new("dpkg-deb").arg("-x").arg(&package).arg(&out))?;
        Ok(out)
    }
}

/// Makes a tarball of a system, unless it exists. The variant is that of mmdebstrap, and commas
/// separate the packages.
pub fn bootstrap(suite: &str, variant: &str, packages: &str, tarball: &Path) -> Result<()> {
    let make = Command::new("mmdebstrap");
    bootstrap_with(make, suite, variant, packages, tarball)
}

/// As [`bootstrap`], with the caller's own call of mmdebstrap.
pub fn bootstrap_with(
    mut make: Command,
    suite: &str,
    variant: &str,
    packages: &str,
    tarball: &Path,
) -> Result<()> {
    if tarball.exists() {
        return Ok(());
    }
    fs::create_dir_all(tarball.with_file_name(""))?;
    let partial = tarball.with_extension("partial.tar");
    make.args(["--quiet", "--dpkgopt=force-unsafe-io"]);
    // A machine whose archive is a snapshot accepts old lists, and the new system must do the same.
    let expiry =
        shell::output(Command::new("apt-config").args(["dump", "Acquire::Check-Valid-Until"]))?;
    make.args(expiry.lines().map(|line| format!("--aptopt={line}")));
    make.args(["--variant", variant, "--include", packages, suite]);
    shell::run(make.arg(&partial).arg(archive()?))?;
    Ok(fs::rename(partial, tarball)?)
}

/// The address of the Debian archive that this machine's apt uses.
fn archive() -> Result<String> {
    let addresses = shell::output(Command::new("apt-get").args([
        "indextargets",
        // Also before the first `apt-get update`.
        "--no-release-info",
        "--format",
        "$(REPO_URI)",
    ]))?;
    let address = addresses
        .lines()
        .find(|line| line.trim_end_matches('/').ends_with("/debian"))
        .context("apt has no Debian archive in its sources")?;
    Ok(address.to_owned())
}
