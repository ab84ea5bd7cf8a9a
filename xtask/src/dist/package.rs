//! The packages of a release.

use std::path::Path;

use anyhow::Result;
use sha2::{Digest, Sha256};

use super::archive::{Entry, Style, gzip, tar};
use super::service::{APK, DPKG, OPENRC, OPKG, PROCD, SYSTEMD, Service};
use super::{Edition, Release, Target, WHOLE, debian, hex, write};
use crate::Outcome;

/// An edition for a target, to be packed.
pub struct Package<'a> {
    pub release: &'a Release,
    pub edition: &'a Edition,
    pub target: &'a Target,
    pub binary: &'a [u8],
}

/// The files of a package as a compressed tarball, and their installed size in KiB.
struct Data {
    bytes: Vec<u8>,
    installed: usize,
}

impl Package<'_> {
    /// Writes a tarball, and the packages of Debian, Alpine and OpenWrt. Beside them go the
    /// licences and the bill of materials of the edition, which are the same for all targets.
    pub fn write_all(&self, out: &Path) -> Outcome {
        let (name, version) = (self.edition.name, &self.release.version);
        let Target {
            triple,
            debian,
            alpine,
            ..
        } = self.target;
        let save = |file: String, bytes: Vec<u8>| write(&out.join(file), &bytes, 0o644);
        save(format!("{name}-{version}-{triple}.tar.gz"), self.tarball()?)?;
        save(format!("{name}_{version}_{debian}.deb"), self.deb()?)?;
        let entries = self.entries(&format!("usr/share/licenses/{name}"));
        let data = self.data(entries, &OPENRC, Style::ApkData)?;
        let apk = self.apk(alpine, &OPENRC, &data)?;
        save(format!("{name}-{version}-r0.{alpine}.apk"), apk)?;
        self.write_for_openwrt(out)?;
        let materials = self.release.materials(self.edition);
        materials.write(out, &format!("{name}-{version}"))
    }

    /// Writes an `.ipk` and, for OpenWrt 25.12 and later, an `.apk` under each name of the target.
    /// They have no documentation and no licences, because flash is small.
    fn write_for_openwrt(&self, out: &Path) -> Outcome {
        let stem = format!("{}_{}", self.edition.name, self.release.version);
        let for_opkg = self.data(vec![self.program()], &PROCD, Style::Dotted)?;
        let for_apk = self.data(vec![self.program()], &PROCD, Style::ApkData)?;
        let size = size_on_flash(self.binary, self.target);
        for arch in self.target.openwrt {
            let ipk = self.ipk(arch, &for_opkg, size)?;
            write(&out.join(format!("{stem}_{arch}.ipk")), &ipk, 0o644)?;
            let apk = self.apk(arch, &PROCD, &for_apk)?;
            write(&out.join(format!("{stem}_openwrt_{arch}.apk")), &apk, 0o644)?;
        }
        Ok(())
    }

    fn data(&self, mut entries: Vec<Entry>, service: &Service, style: Style) -> Result<Data> {
        entries.extend(service.files());
        Ok(Data {
            bytes: self.packed(&entries, style)?,
            installed: installed(&entries),
        })
    }

    fn packed(&self, entries: &[Entry], style: Style) -> Result<Vec<u8>> {
        Ok(gzip(&tar(entries, self.release.time, style)?))
    }

    /// The files of a package, with the licences of the libraries in the folder `licences`.
    fn entries(&self, licences: &str) -> Vec<Entry> {
        let mut entries = self.release.extras.clone();
        entries.push(self.release.notices(self.edition, licences));
        entries.push(self.program());
        entries
    }

    fn program(&self) -> Entry {
        Entry::new("usr/bin/ccm", 0o755, self.binary)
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
        let top = self.release.file_name(self.edition, self.target);
        let mut entries = self.entries(&top);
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
        self.packed(&entries, Style::Plain)
    }

    fn deb(&self) -> Result<Vec<u8>> {
        let entries = debian::files(
            self.entries("usr/share/doc/ccm"),
            self.edition.name,
            debian::OVERRIDES,
            self.release,
        )?;
        let sums = debian::md5sums(entries.iter().chain(&SYSTEMD.files()));
        let data = self.data(entries, &SYSTEMD, Style::Dotted)?;
        let fields = format!(
            "Package: {}\nVersion: {}\nArchitecture: {}\nMaintainer: {}\nInstalled-Size: {}\n{}\
             Section: admin\nPriority: optional\nDescription: {}\n \
             Brings a machine to the state that a YAML manifest describes, on systems\n \
             where larger tools do not fit or do not start.\n",
            self.edition.name,
            self.release.version,
            self.target.debian,
            self.release.maintainer,
            data.installed,
            self.relations("Provides: {ccm}\nConflicts: {ccm}\nReplaces: {ccm}\n"),
            self.edition.summary,
        );
        let mut control = SYSTEMD.scripts(DPKG);
        control.push(Entry::new("md5sums", 0o644, sums));
        control.push(Entry::new("control", 0o644, fields));
        debian::package(&control, data.bytes, self.release.time)
    }

    /// Like Debian's package, but a tarball instead of an ar archive.
    fn ipk(&self, arch: &str, data: &Data, size: usize) -> Result<Vec<u8>> {
        let fields = format!(
            "Package: {}\nVersion: {}\nDepends:\n{}Source: ccm\nLicense: Apache-2.0\nSection: admin\n\
             Architecture: {}\nMaintainer: {}\nInstalled-Size: {}\nDescription: {}\n",
            self.edition.name,
            self.release.version,
            self.relations("Provides: {ccm}\nConflicts: {ccm}\n"),
            arch,
            self.release.maintainer,
            size,
            self.edition.summary,
        );
        let mut control = PROCD.scripts(OPKG);
        control.push(Entry::new("control", 0o644, fields));
        let control = self.packed(&control, Style::Dotted)?;
        let members = [
            Entry::new("debian-binary", 0o644, "2.0\n"),
            Entry::new("control.tar.gz", 0o644, control),
            Entry::new("data.tar.gz", 0o644, data.bytes.clone()),
        ];
        self.packed(&members, Style::Dotted)
    }

    /// Version 2 of the format, which apk 2 and 3 read: two gzip streams, one after the other. It is
    /// not signed, so `apk` needs `--allow-untrusted`.
    fn apk(&self, arch: &str, service: &Service, data: &Data) -> Result<Vec<u8>> {
        let Release {
            version,
            time,
            maintainer,
            ..
        } = self.release;
        let info = format!(
            "pkgname = {}\npkgver = {version}-r0\npkgdesc = {}\nbuilddate = {time}\n\
             packager = {maintainer}\nsize = {}\narch = {}\norigin = ccm\n{}\
             license = Apache-2.0\ndatahash = {}\n",
            self.edition.name,
            self.edition.summary,
            data.installed * 1024,
            arch,
            self.relations(&format!(
                "provides = {{ccm}}={version}-r0\nreplaces = {{ccm}}\n"
            )),
            hex(&Sha256::digest(&data.bytes))
        );
        let mut control = service.scripts(APK);
        control.push(Entry::new(".PKGINFO", 0o644, info));
        let mut out = self.packed(&control, Style::ApkControl)?;
        out.extend(&data.bytes);
        Ok(out)
    }
}

/// The bytes that a binary takes on OpenWrt. opkg refuses to install or upgrade a package if less is
/// free.
///
/// MIPS routers compress their flash. Other processors often have a file system without compression.
fn size_on_flash(binary: &[u8], target: &Target) -> usize {
    if target.triple.starts_with("mips") {
        super::sizes::on_flash(binary)
    } else {
        binary.len()
    }
}

/// The installed size in KiB.
pub fn installed(entries: &[Entry]) -> usize {
    entries
        .iter()
        .map(|entry| entry.data.len().div_ceil(1024))
        .sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_mips_counts_on_compression() {
        let size = |name| size_on_flash(&[0; 40_960], crate::dist::target(name).unwrap());
        assert_eq!(size("x86_64-unknown-linux-musl"), 40_960);
        assert!((680..2000).contains(&size("mipsel-unknown-linux-musl")));
    }
}
