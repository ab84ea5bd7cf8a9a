//! The binaries for `ccm apply --host`: in one tarball and one Debian package, or installed for
//! this user.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use super::archive::{Entry, Style, gzip, tar};
use super::package::installed;
use super::{EDITIONS, Edition, Release, Target, WHOLE, build, debian, targets, version, write};
use crate::Outcome;

const NAME: &str = "ccm-binaries";
/// Where ccm looks without `--binaries`.
const FOLDER: &str = "usr/share/ccm/binaries";

/// What lintian reports although it is intended.
const OVERRIDES: &str = "\
# The binaries are data here: ccm sends them to other machines.
arch-dependent-file-in-usr-share
arch-independent-package-contains-binary-or-object
statically-linked-binary
# ccm reads the status file to learn about all packages at once.
uses-dpkg-database-directly
";

/// The name under which ccm looks for a binary.
pub fn file_name(edition: &Edition, version: &str, target: &Target) -> String {
    format!("{}-{version}-{}", edition.name, target.triple)
}

/// Builds binaries, and puts them where the ccm of this user looks without `--binaries`.
pub fn install(targets: &[&Target], editions: &[&Edition]) -> Outcome {
    let path = |name| Some(PathBuf::from(std::env::var_os(name)?)).filter(|it| it.is_absolute());
    let data = path("XDG_DATA_HOME").or_else(|| Some(path("HOME")?.join(".local/share")));
    let folder = data.context("--install needs HOME or XDG_DATA_HOME")?;
    let folder = folder.join("ccm/binaries");
    fs::create_dir_all(&folder).with_context(|| folder.display().to_string())?;
    for target in targets {
        for edition in editions {
            let name = file_name(edition, &version()?, target);
            let (new, path) = (folder.join(format!(".{name}")), folder.join(name));
            write(&new, &fs::read(build(target, edition)?)?, 0o755)?;
            fs::rename(new, &path)?;
            println!("{}", path.display());
        }
    }
    Ok(())
}

/// Packs the binaries of this version that the folder `from` has.
pub fn pack(release: &Release, from: &Path, out: &Path) -> Outcome {
    let version = &release.version;
    let top = format!("{NAME}-{version}");
    let licence = |path: &str| {
        let mut extras = release.extras.iter();
        let found = extras.find(|entry| entry.path.ends_with("/copyright"));
        found.map(|entry| Entry::new(path, entry.mode, entry.data.clone()))
    };
    let mut entries = read(release, from, &top)?;
    entries.extend(licence(&format!("{top}/LICENSE")));
    // The whole edition has all libraries of the small one.
    entries.push(release.notices(&WHOLE, &top));
    let tarball = gzip(&tar(&entries, release.time, Style::Plain)?);
    write(&out.join(format!("{top}.tar.gz")), &tarball, 0o644)?;

    let mut entries = read(release, from, FOLDER)?;
    entries.extend(licence("usr/share/doc/ccm/copyright"));
    entries.push(release.notices(&WHOLE, "usr/share/doc/ccm"));
    let path = out.join(format!("{NAME}_{version}_all.deb"));
    write(&path, &deb(release, entries)?, 0o644)
}

/// The binaries in the folder `from`, as files of the folder `to`.
fn read(release: &Release, from: &Path, to: &str) -> Result<Vec<Entry>> {
    let mut entries = Vec::new();
    for target in targets(&[])? {
        for edition in EDITIONS {
            let name = release.file_name(edition, target);
            if from.join(&name).exists() {
                let binary = fs::read(from.join(&name))?;
                entries.push(Entry::new(&format!("{to}/{name}"), 0o755, binary));
            }
        }
    }
    Ok(entries)
}

fn deb(release: &Release, entries: Vec<Entry>) -> Result<Vec<u8>> {
    let entries = debian::files(entries, NAME, OVERRIDES, release)?;
    let fields = format!(
        "Package: {NAME}\nVersion: {}\nArchitecture: all\nMaintainer: {}\nInstalled-Size: {}\n\
         Enhances: ccm\nSection: admin\nPriority: optional\n\
         Description: Builds of ccm for other processors\n \
         With --host, ccm sends one of them to a machine that has no ccm, and runs it\n \
         there. They are only used by a ccm of the same version.\n",
        release.version,
        release.maintainer,
        installed(&entries),
    );
    let control = [
        Entry::new("md5sums", 0o644, debian::md5sums(entries.iter())),
        Entry::new("control", 0o644, fields),
    ];
    let data = gzip(&tar(&entries, release.time, Style::Dotted)?);
    debian::package(&control, data, release.time)
}
