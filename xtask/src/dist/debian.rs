//! The files that Debian's policy demands of a package. lintian judges them in
//! `tests/system/packages`.

use std::process::Command;

use anyhow::Result;
use md5::{Digest, Md5};

use super::archive::{Entry, Style, ar, gzip, tar};
use super::{AUTHORS, Release, hex, notices, release};
use crate::support::shell;

/// What lintian reports about a package of ccm itself, although it is intended.
pub const OVERRIDES: &str = "\
# ccm runs on systems whose libraries are missing or broken.
statically-linked-binary
# ccm reads the status file to learn about all packages at once.
uses-dpkg-database-directly
# An agent that cannot be restarted must not fail the upgrade that may repair it.
maintainer-script-ignores-errors
# The scripts check the program of this package, not another ccm on the search path.
command-with-path-in-maintainer-script
";

/// The files of a package with this name, from those that all formats have.
pub fn files(
    mut entries: Vec<Entry>,
    name: &str,
    overrides: &str,
    release: &Release,
) -> Result<Vec<Entry>> {
    let documents = format!("usr/share/doc/{name}/");
    for entry in &mut entries {
        if entry.path.ends_with("/copyright") {
            entry.data = copyright(&date(release, "+%Y")?, &documents).into();
        }
        entry.path = entry.path.replace("usr/share/doc/ccm/", &documents);
    }
    let news = release::changelog()?;
    let changelog = changelog(name, release)?;
    for (file, text) in [("NEWS.gz", news), ("changelog.gz", changelog)] {
        let path = format!("{documents}{file}");
        entries.push(Entry::new(&path, 0o644, gzip(text.as_bytes())));
    }
    let path = format!("usr/share/lintian/overrides/{name}");
    entries.push(Entry::new(&path, 0o644, overrides));
    Ok(entries)
}

/// A package, from its control files and the compressed tarball of its files.
pub fn package(control: &[Entry], data: Vec<u8>, time: u64) -> Result<Vec<u8>> {
    let members = [
        ("debian-binary", b"2.0\n".to_vec()),
        ("control.tar.gz", gzip(&tar(control, time, Style::Dotted)?)),
        ("data.tar.gz", data),
    ];
    Ok(ar(&members, time))
}

/// The checksums that `dpkg --verify` compares.
pub fn md5sums<'a>(entries: impl Iterator<Item = &'a Entry>) -> String {
    let line = |entry: &Entry| format!("{}  {}\n", hex(&Md5::digest(&entry.data)), entry.path);
    entries.map(line).collect()
}

/// Debian has the text of the licence, and forbids a copy.
fn copyright(year: &str, documents: &str) -> String {
    format!(
        "Copyright {year} {AUTHORS}\n\n\
         Licensed under the Apache License, Version 2.0. On Debian systems its text is in\n\
         /usr/share/common-licenses/Apache-2.0.\n\n\
         The binary contains libraries by others. Their copyright notices and licences\n\
         are in /{documents}{}.\n",
        notices::FILE
    )
}

/// A changelog in Debian's format, which leads to ours.
fn changelog(name: &str, release: &Release) -> Result<String> {
    let Release {
        version,
        maintainer,
        ..
    } = release;
    // The format needs the brackets, also without an address.
    let brackets = if maintainer.ends_with('>') { "" } else { " <>" };
    Ok(format!(
        "{name} ({version}) unstable; urgency=medium\n\n  \
         * Release {version}. NEWS.gz describes the changes.\n\n \
         -- {maintainer}{brackets}  {}\n",
        date(release, "-R")?
    ))
}

/// The time of a release in a format of `date`.
fn date(release: &Release, format: &str) -> Result<String> {
    let time = format!("@{}", release.time);
    let printed = shell::output(Command::new("date").args(["-u", "-d", &time, format]))?;
    Ok(printed.trim().to_owned())
}
