//! The packages of a release.

use std::path::Path;

use anyhow::Result;
use sha2::{Digest, Sha256};

use super::archive::{Entry, Style, ar, gzip, tar};
use super::{Edition, Release, Target, WHOLE, hex, write};
use crate::Outcome;

const MAINTAINER: &str = "ccm developers <ccm@localhost>";

/// An edition for a target, to be packed.
pub struct Package<'a> {
    pub release: &'a Release,
    pub edition: &'a Edition,
    pub target: &'a Target,
    pub binary: &'a [u8],
}

/// The service of the agent for the init system of each kind of package. Nothing starts it unasked.
const SYSTEMD: &[u8] = include_bytes!("../../../examples/agent/ccm-agent.service");
const OPENRC: &[u8] = include_bytes!("../../../examples/agent/ccm-agent.openrc");
const PROCD: &[u8] = include_bytes!("../../../examples/agent/ccm-agent.procd");

fn service(path: &str, mode: u32, data: &[u8]) -> Entry {
    Entry {
        path: path.to_owned(),
        mode,
        data: data.to_vec(),
    }
}

impl Package<'_> {
    /// Writes a tarball, a `.deb`, an `.ipk` and an `.apk`.
    pub fn write_all(&self, out: &Path) -> Outcome {
        let (name, version, target) = (self.edition.name, &self.release.version, self.target);
        let files = [
            (
                format!("{name}-{version}-{}.tar.gz", target.triple),
                self.tarball()?,
            ),
            (
                format!("{name}_{version}_{}.deb", target.debian),
                self.deb()?,
            ),
            (
                format!("{name}_{version}_{}.ipk", target.openwrt),
                self.ipk()?,
            ),
            (
                format!("{name}-{version}-r0.{}.apk", target.alpine),
                self.apk()?,
            ),
        ];
        files
            .iter()
            .try_for_each(|(name, bytes)| write(&out.join(name), bytes, 0o644))
    }

    fn entries(&self) -> Vec<Entry> {
        let mut entries = self.release.extras.clone();
        entries.push(self.program());
        entries
    }

    fn program(&self) -> Entry {
        Entry {
            path: "usr/bin/ccm".into(),
            mode: 0o755,
            data: self.binary.to_vec(),
        }
    }

    /// The lines by which a package manager installs only one of the editions. `{ccm}` is the
    /// usual one.
    fn relations(&self, lines: &str) -> String {
        let is_usual = self.edition.name == WHOLE.name;
        if is_usual {
            String::new()
        } else {
            lines.replace("{ccm}", WHOLE.name)
        }
    }

    /// A tarball with one directory, for machines without a package manager.
    fn tarball(&self) -> Result<Vec<u8>> {
        let top = format!(
            "{}-{}-{}",
            self.edition.name, self.release.version, self.target.triple
        );
        let mut entries = self.entries();
        for entry in &mut entries {
            let name = match &*entry.path {
                "usr/bin/ccm" => "ccm",
                "usr/share/doc/ccm/copyright" => "LICENSE",
                "usr/share/doc/ccm/README.md" => "README.md",
                "usr/share/bash-completion/completions/ccm" => "completions/ccm.bash",
                other => match other.rsplit_once('/') {
                    Some((folder, file)) if folder.contains("completions") => {
                        &format!("completions/{file}")
                    }
                    Some((_, file)) => file,
                    None => other,
                },
            };
            entry.path = format!("{top}/{name}");
        }
        Ok(gzip(&tar(&entries, self.release.time, Style::Plain)?))
    }

    fn deb(&self) -> Result<Vec<u8>> {
        let mut entries = self.entries();
        entries.push(service(
            "usr/lib/systemd/system/ccm-agent.service",
            0o644,
            SYSTEMD,
        ));
        let control = format!(
            "Package: {}\nVersion: {}\nArchitecture: {}\nMaintainer: {MAINTAINER}\nInstalled-Size: {}\n{}\
             Section: admin\nPriority: optional\nDescription: {}\n \
             Brings a machine to the state that a YAML manifest describes, on systems\n \
             where larger tools do not fit or do not start.\n",
            self.edition.name,
            self.release.version,
            self.target.debian,
            installed(&entries),
            self.relations("Provides: {ccm}\nConflicts: {ccm}\nReplaces: {ccm}\n"),
            self.edition.summary,
        );
        let control = [text("control", control)];
        let time = self.release.time;
        let members = [
            ("debian-binary", b"2.0\n".to_vec()),
            ("control.tar.gz", gzip(&tar(&control, time, Style::Dotted)?)),
            ("data.tar.gz", gzip(&tar(&entries, time, Style::Dotted)?)),
        ];
        Ok(ar(&members, time))
    }

    /// OpenWrt: like Debian's, but a tarball instead of an ar archive, and only with the binary
    /// and its service, because flash is small.
    fn ipk(&self) -> Result<Vec<u8>> {
        let control = format!(
            "Package: {}\nVersion: {}\nDepends:\n{}Source: ccm\nLicense: Apache-2.0\nSection: admin\n\
             Architecture: {}\nMaintainer: {MAINTAINER}\nInstalled-Size: {}\nDescription: {}\n",
            self.edition.name,
            self.release.version,
            self.relations("Provides: {ccm}\nConflicts: {ccm}\n"),
            self.target.openwrt,
            self.binary.len(),
            self.edition.summary,
        );
        let time = self.release.time;
        let packed = |entries: &[Entry]| tar(entries, time, Style::Dotted).map(|tar| gzip(&tar));
        let member = |path: &str, data: Vec<u8>| Entry {
            path: path.into(),
            mode: 0o644,
            data,
        };
        let members = [
            member("debian-binary", b"2.0\n".to_vec()),
            member("control.tar.gz", packed(&[text("control", control)])?),
            member(
                "data.tar.gz",
                packed(&[
                    self.program(),
                    service("etc/init.d/ccm-agent", 0o755, PROCD),
                ])?,
            ),
        ];
        Ok(gzip(&tar(&members, time, Style::Dotted)?))
    }

    /// Alpine: two gzip streams, one after the other. It is not signed, so `apk` needs
    /// `--allow-untrusted`.
    fn apk(&self) -> Result<Vec<u8>> {
        let mut entries = self.entries();
        entries.push(service("etc/init.d/ccm-agent", 0o755, OPENRC));
        let Release { version, time, .. } = self.release;
        let data = gzip(&tar(&entries, *time, Style::ApkData)?);
        let info = format!(
            "pkgname = {}\npkgver = {version}-r0\npkgdesc = {}\nbuilddate = {time}\n\
             packager = {MAINTAINER}\nsize = {}\narch = {}\norigin = ccm\n{}\
             license = Apache-2.0\ndatahash = {}\n",
            self.edition.name,
            self.edition.summary,
            installed(&entries) * 1024,
            self.target.alpine,
            self.relations(&format!(
                "provides = {{ccm}}={version}-r0\nreplaces = {{ccm}}\n"
            )),
            hex(&Sha256::digest(&data))
        );
        let mut out = gzip(&tar(&[text(".PKGINFO", info)], *time, Style::ApkControl)?);
        out.extend(data);
        Ok(out)
    }
}

fn text(path: &str, text: String) -> Entry {
    Entry {
        path: path.into(),
        mode: 0o644,
        data: text.into_bytes(),
    }
}

/// The installed size in KiB.
fn installed(entries: &[Entry]) -> usize {
    entries
        .iter()
        .map(|entry| entry.data.len().div_ceil(1024))
        .sum()
}
