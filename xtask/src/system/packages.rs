//! `cargo xtask packages`: tests our packages with the real package managers.
//!
//! Each manager installs a version into a directory, upgrades it and removes it. Then `ccm ensure
//! package` makes it do the same. We make no package for dnf, so a small one is built for it.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};
use sha2::{Digest, Sha256};

use crate::Outcome;
use crate::dist::{self, Package, Release};
use crate::support::shell;

/// A package manager. `ROOT` is replaced by the directory that it installs into.
struct Manager {
    name: &'static str,
    /// How to install it on Debian.
    brings: &'static str,
    /// Its programs, and the options that make each of them use that directory.
    programs: &'static [(&'static str, &'static str)],
    folders: &'static [&'static str],
    files: &'static [(&'static str, &'static str)],
    /// The file name of a package is `ccm-VERSION`, revision, ending; `arch` is the manager's name
    /// of x86_64.
    ending: &'static str,
    arch: &'static str,
    revision: &'static str,
    install: &'static str,
    list: &'static str,
    remove: &'static str,
    /// The command that indexes the packages, if it cannot read the format of Debian's index.
    /// `FILES` at its end is replaced by the packages.
    index: Option<&'static str>,
    update: &'static str,
    /// It can install another version than the newest.
    chooses: bool,
}

const TARGET: &str = "x86_64-unknown-linux-musl";

const APT: &str = "-o Dir=ROOT -o Dir::State::status=ROOT/var/lib/dpkg/status -o APT::Sandbox::User=root \
                   -o Dpkg::Options::=--root=ROOT -o Dpkg::Options::=--force-not-root -o Dpkg::Options::=--log=/dev/null";

const MANAGERS: &[Manager] = &[
    Manager {
        name: "apt",
        brings: "apt-get install apt dpkg",
        programs: &[
            ("dpkg", "--root=ROOT --force-not-root --log=/dev/null"),
            ("dpkg-query", "--admindir=ROOT/var/lib/dpkg"),
            ("apt-get", APT),
            ("apt-cache", APT),
        ],
        folders: &[
            "etc/apt/apt.conf.d",
            "etc/apt/preferences.d",
            "var/cache/apt/archives/partial",
            "var/lib/apt/lists/partial",
            "var/lib/dpkg/info",
            "var/lib/dpkg/updates",
            "var/log/apt",
        ],
        files: &[
            (
                "etc/apt/sources.list",
                "deb [trusted=yes] file:ROOT/source ./\n",
            ),
            ("var/lib/dpkg/available", ""),
            ("var/lib/dpkg/status", ""),
        ],
        ending: ".deb",
        arch: "amd64",
        revision: "",
        install: "dpkg --install",
        list: "dpkg --listfiles ccm",
        remove: "dpkg --purge ccm",
        index: None,
        update: "apt-get update",
        chooses: true,
    },
    Manager {
        name: "dnf",
        brings: "apt-get install dnf rpm createrepo-c",
        programs: &[
            (
                "dnf",
                "--installroot=ROOT --releasever=1 --setopt=reposdir=ROOT/etc/yum.repos.d \
                 --setopt=module_platform_id=platform:none",
            ),
            ("rpm", "--root=ROOT"),
            ("createrepo_c", "--quiet"),
            ("rpmbuild", ""),
        ],
        folders: &["etc/yum.repos.d"],
        files: &[(
            "etc/yum.repos.d/ours.repo",
            "[ours]\nname=ours\nbaseurl=file://ROOT/source\ngpgcheck=0\nmetadata_expire=0\n",
        )],
        ending: ".rpm",
        arch: "x86_64",
        revision: "-1",
        install: "dnf install -y",
        list: "rpm -ql ccm",
        remove: "dnf remove -y ccm",
        index: Some("createrepo_c ROOT/source"),
        update: "dnf makecache",
        chooses: true,
    },
    Manager {
        name: "opkg",
        brings: "build it from the source of OpenWrt",
        programs: &[("opkg", "-f ROOT/etc/opkg.conf -o ROOT")],
        folders: &["etc", "tmp", "var/lock", "usr/lib/opkg"],
        files: &[(
            "etc/opkg.conf",
            "dest root /\narch all 1\narch x86_64 10\nlists_dir ext /tmp/lists\nsrc ours file://ROOT/source\n",
        )],
        ending: ".ipk",
        arch: "x86_64",
        revision: "",
        install: "opkg install",
        list: "opkg files ccm",
        remove: "opkg remove ccm",
        index: None,
        update: "opkg update",
        chooses: false,
    },
    Manager {
        name: "apk",
        brings: "build it from the source of apk-tools",
        programs: &[(
            "apk",
            "--arch x86_64 --no-network --allow-untrusted --root ROOT",
        )],
        folders: &["etc/apk"],
        files: &[("etc/apk/repositories", "ROOT/source\n")],
        ending: ".apk",
        arch: "x86_64",
        revision: "-r0",
        install: "apk add --initdb",
        list: "apk info -L ccm",
        remove: "apk del ccm",
        index: Some("apk index --output ROOT/source/x86_64/APKINDEX.tar.gz FILES"),
        update: "apk update",
        chooses: true,
    },
];

pub fn run() -> Outcome {
    let ccm = build()?;
    let folder = shell::root().join("target/packages");
    let now = dist::release()?;
    let later = Release {
        version: format!("{}.1", now.version),
        time: now.time,
        extras: now.extras.clone(),
    };
    for release in [&now, &later] {
        let out = folder.join(&release.version);
        write(release, &ccm, &out)?;
        if shell::have("rpmbuild") {
            write_rpm(release, &ccm, &out)?;
        }
    }
    let (mut passed, mut failed, mut missing) = (0, 0, Vec::new());
    for manager in MANAGERS {
        if let Some((program, _)) = manager
            .programs
            .iter()
            .find(|(program, _)| !shell::have(program))
        {
            missing.push(format!("{program}: {}", manager.brings));
            continue;
        }
        let trial = Trial {
            manager,
            root: folder.join(manager.name),
            folder: &folder,
            releases: [&now, &later],
        };
        match trial
            .prepare()
            .and_then(|()| trial.by_hand())
            .and_then(|()| trial.by_ccm(&ccm))
        {
            Ok(()) => {
                passed += 1;
                let version = trial.call(&format!("{} --version", manager.programs[0].0), &[])?;
                let version = version.lines().next().unwrap_or("");
                println!(
                    "{}: installed, ran, upgraded, removed, by hand and by ccm ({version})",
                    manager.name
                );
            }
            Err(reason) => {
                failed += 1;
                println!("{}: {reason:#}", manager.name);
            }
        }
    }
    println!("{passed} passed, {failed} failed");
    match (failed, missing.is_empty()) {
        (0, true) => Ok(()),
        (0, false) => bail!("skipped, missing: {}", missing.join("; ")),
        _ => bail!("a package manager does not work with our package"),
    }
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
        "Name: ccm\nVersion: {}\nRelease: 1\nSummary: ccm\nLicense: Apache-2.0\n%description\nccm\n\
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
    /// Empties the directory, and creates scripts in `bin` that call the programs with their
    /// options.
    fn prepare(&self) -> Outcome {
        let _nothing_there = fs::remove_dir_all(&self.root);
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
            .find(|path| path.to_string_lossy().ends_with(ending));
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
            let output = Command::new(ccm)
                .args(words)
                .env("PATH", self.root.join("bin"))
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
