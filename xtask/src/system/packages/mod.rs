//! `cargo xtask packages`: tests our packages with the real package managers.
//!
//! Each manager installs a version into a directory, upgrades it and removes it. Then `ccm ensure
//! package` makes it do the same. We make no package for dnf, so a small one is built for it.
//!
//! The cases in `tests/system/packages` then install the packages beside a running agent.

mod managers;

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};
use sha2::{Digest, Sha256};

use self::managers::{MANAGERS, Manager};
use crate::dist::{self, Package, Release};
use crate::support::flags::choose;
use crate::support::{isolation, left_out, shell};
use crate::{Outcome, cases};

const TARGET: &str = "x86_64-unknown-linux-musl";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    only: Vec<String>,
}

pub fn run(flags: Flags) -> Outcome {
    let managers = choose(MANAGERS, |manager| manager.name, &flags.only)?;
    // Both editions are built into the same file. Only the cases need the small one.
    let mini = flags.only.is_empty().then(read_mini).transpose()?;
    let ccm = shell::ccm(Some(flags.ccm.map_or_else(build, Ok)?))?;
    let folder = shell::target().join("packages");
    let [now, later] = write_releases(&ccm, &folder)?;
    let mut failed = Vec::new();
    for manager in managers {
        let name = manager.name;
        let programs: Vec<&str> = manager.programs.iter().map(|(name, _)| *name).collect();
        if !left_out::can_run(&format!("packages with {name}"), &programs) {
            continue;
        }
        let trial = Trial {
            manager,
            root: folder.join(name),
            folder: &folder,
            releases: [&now, &later],
        };
        match trial.run(&ccm) {
            Ok(version) => println!("{name}: passed, by hand and by ccm ({version})"),
            Err(reason) => {
                failed.push(name);
                println!("{name}: {reason:#}");
            }
        }
    }
    if let Some(mini) = mini {
        write_labels(&now, &folder.join("labels"))?;
        dist::write(&folder.join(dist::MINI.name), &mini, 0o755)?;
        cases::run_with_files(&shell::root().join("tests/system/packages"), &ccm, &folder)?;
    }
    ensure!(failed.is_empty(), "failed: {}", failed.join(", "));
    Ok(())
}

/// Writes the packages of this version and of a later one. The links `old` and `new` lead to them.
fn write_releases(ccm: &Path, folder: &Path) -> Result<[Release; 2]> {
    // The directory may not exist.
    let _ = fs::remove_dir_all(folder);
    let now = dist::release(ccm)?;
    let mut later = now.clone();
    later.version += ".1";
    for (release, link) in [(&now, "old"), (&later, "new")] {
        let out = folder.join(&release.version);
        write(release, ccm, &out)?;
        symlink(&release.version, folder.join(link))?;
        if shell::have("rpmbuild") {
            write_rpm(release, ccm, &out)?;
        }
    }
    Ok([now, later])
}

/// Writes the packages of all targets, with the name of the target in place of the binary.
fn write_labels(release: &Release, out: &Path) -> Outcome {
    fs::create_dir_all(out)?;
    for target in dist::targets(&[])? {
        let package = Package {
            release,
            edition: &dist::MINI,
            target,
            binary: target.triple.as_bytes(),
        };
        package.write_all(out)?;
    }
    Ok(())
}

/// Builds `ccm-mini`, and returns its bytes.
fn read_mini() -> Result<Vec<u8>> {
    Ok(fs::read(dist::build(dist::target(TARGET)?, &dist::MINI)?)?)
}

/// Builds `ccm` as the packages contain it.
pub fn build() -> Result<PathBuf> {
    dist::build(dist::target(TARGET)?, &dist::WHOLE)
}

/// Writes the packages of a release to a directory.
pub fn write(release: &Release, ccm: &Path, out: &Path) -> Outcome {
    fs::create_dir_all(out)?;
    let package = Package {
        release,
        edition: &dist::WHOLE,
        target: dist::target(TARGET)?,
        binary: &fs::read(ccm)?,
    };
    package.write_all(out)
}

/// Writes a package with only the binary for rpm and dnf.
fn write_rpm(release: &Release, ccm: &Path, out: &Path) -> Outcome {
    let spec = out.join("ccm.spec");
    let content = format!(
        "Name: ccm\nVersion: {}\nRelease: 1\nSummary: ccm\nLicense: Apache-2.0\nAutoReq: no\n%description\nccm\n\
         %install\ninstall -D {} %{{buildroot}}/usr/bin/ccm\n%files\n/usr/bin/ccm\n",
        release.version,
        ccm.display()
    );
    fs::write(&spec, content)?;
    let mut build = Command::new("rpmbuild");
    build.args(["-bb", "--quiet", "--target", "x86_64"]);
    for value in [
        &*format!("_topdir {}", out.join("rpm").display()),
        &*format!("_rpmdir {}", out.display()),
        "_rpmfilename ccm.rpm",
        "_build_id_links none",
        "debug_package %{nil}",
        // The binary stays as it is.
        "__os_install_post %{nil}",
    ] {
        build.args(["--define", value]);
    }
    shell::output(build.arg(spec)).map(drop)
}

/// A test of a manager with two releases, whose packages are in `folder`.
struct Trial<'a> {
    manager: &'a Manager,
    root: PathBuf,
    folder: &'a Path,
    releases: [&'a Release; 2],
}

impl Trial<'_> {
    /// Returns the version of the manager.
    fn run(&self, ccm: &Path) -> Result<String> {
        self.prepare()?;
        self.by_hand()?;
        self.by_ccm(ccm)?;
        let version = self.call(&format!("{} --version", self.manager.programs[0].0), &[])?;
        Ok(version.lines().next().unwrap_or_default().to_owned())
    }

    /// Empties the directory, and creates scripts in `bin` that call the programs with their
    /// options.
    fn prepare(&self) -> Outcome {
        // The directory may not exist.
        let _ = fs::remove_dir_all(&self.root);
        for folder in ["bin", "source"].iter().chain(self.manager.folders) {
            fs::create_dir_all(self.root.join(folder))?;
        }
        for (name, content) in self.manager.files {
            fs::write(self.root.join(name), self.rooted(content))?;
        }
        for (program, options) in self.manager.programs {
            let real = shell::find(program).with_context(|| format!("{program} is missing"))?;
            let script = self.root.join("bin").join(program);
            let line = format!(
                "#!/bin/sh\nexec {} {} \"$@\"\n",
                real.display(),
                self.rooted(options)
            );
            fs::write(&script, line)?;
            fs::set_permissions(&script, fs::Permissions::from_mode(0o755))?;
        }
        Ok(())
    }

    fn rooted(&self, text: &str) -> String {
        text.replace("ROOT", &self.root.to_string_lossy())
    }

    fn call(&self, line: &str, files: &[PathBuf]) -> Result<String> {
        let line = self.rooted(line);
        let (program, words) = line.split_once(' ').unwrap_or((&line, ""));
        shell::output(
            Command::new(self.root.join("bin").join(program))
                .args(words.split(' '))
                .args(files),
        )
    }

    /// Offers only these releases, and makes the manager read its list of packages.
    fn offer(&self, releases: &[&Release]) -> Outcome {
        let Manager {
            ending,
            arch,
            revision,
            ..
        } = self.manager;
        let source = self.root.join("source");
        fs::create_dir_all(source.join(arch))?;
        let (mut index, mut files) = (String::new(), Vec::new());
        for Release { version, .. } in releases {
            let data = fs::read(self.made(version)?)?;
            let name = format!("{arch}/ccm-{version}{revision}{ending}");
            let (size, sum) = (data.len(), dist::hex(&Sha256::digest(&data)));
            // opkg calls the checksum SHA256sum.
            index += &format!(
                "Package: ccm\nVersion: {version}\nArchitecture: {arch}\nFilename: {name}\nSize: {size}\n\
                 SHA256: {sum}\nSHA256sum: {sum}\n\n"
            );
            let file = source.join(name);
            fs::write(&file, data)?;
            files.push(file);
        }
        fs::write(source.join("Packages"), index)?;
        if let Some(line) = self.manager.index {
            match line.strip_suffix(" FILES") {
                Some(line) => self.call(line, &files)?,
                None => self.call(line, &[])?,
            };
        }
        self.call(self.manager.update, &[]).map(drop)
    }

    /// The path of the package of a version.
    fn made(&self, version: &str) -> Result<PathBuf> {
        let ending = self.manager.ending;
        let entries = fs::read_dir(self.folder.join(version))?;
        let found = entries
            .flatten()
            .map(|entry| entry.path())
            .filter(|path| path.to_string_lossy().ends_with(ending))
            // Alpine's package comes before that of OpenWrt.
            .min();
        found.with_context(|| format!("there is no {ending}"))
    }

    /// Installs, upgrades and removes with the manager itself.
    fn by_hand(&self) -> Outcome {
        let ccm = self.root.join("usr/bin/ccm");
        for release in self.releases {
            self.call(self.manager.install, &[self.made(&release.version)?])?;
            shell::output(Command::new(&ccm).arg("--version"))?;
            let listed = self.call(self.manager.list, &[])?;
            ensure!(
                listed.contains("usr/bin/ccm"),
                "it does not list the files of the package: {listed}"
            );
        }
        self.call(self.manager.remove, &[])?;
        if ccm.exists() {
            bail!("the program is still there")
        } else {
            Ok(())
        }
    }

    /// Does the same with `ccm ensure package`. Each step runs twice, and the second time nothing
    /// must change.
    fn by_ccm(&self, ccm: &Path) -> Outcome {
        let call = |words: &[&str]| {
            let output = isolation::command("env")
                .arg(self.rooted("PATH=ROOT/bin"))
                .arg(ccm)
                .args(words)
                .output()?;
            anyhow::Ok((
                output.status.code(),
                String::from_utf8_lossy(&output.stdout).into_owned(),
            ))
        };
        let [now, later] = self
            .releases
            .map(|release| format!("{}{}", release.version, self.manager.revision));
        let back = if self.manager.chooses {
            ([2, 0], &*now)
        } else {
            ([4, 4], &*later)
        };
        for (offered, ensure, (codes, there)) in [
            (1, &*now, ([2, 0], &*now)),
            (2, "latest", ([2, 0], &*later)),
            (2, &*now, back),
            (2, "absent", ([2, 0], "absent")),
        ] {
            self.offer(&self.releases[..offered])?;
            for wanted in codes {
                let (code, said) =
                    call(&["ensure", "package", "ccm", ensure, "--detailed-exitcodes"])?;
                if code != Some(wanted) {
                    bail!("{ensure}: exit {code:?}, wanted {wanted}\n{said}");
                }
            }
            let (_, said) = call(&["status", "package", "ccm"])?;
            if !said.contains(&format!("version: {there}\n")) {
                bail!("{ensure}: wanted {there}, but the status says\n{said}");
            }
        }
        Ok(())
    }
}
