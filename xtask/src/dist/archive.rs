//! The archive formats of packages: tar, gzip and ar. Fields that could differ between two builds
//! have fixed values.

use std::collections::BTreeSet;
use std::io::Write;

use anyhow::{Context, Result};
use flate2::Compression;
use flate2::write::GzEncoder;
use sha1::{Digest, Sha1};
use tar::{Builder, EntryType, Header};

/// A file of a package.
#[derive(Clone)]
pub struct Entry {
    /// Without a leading `/`.
    pub path: String,
    pub mode: u32,
    pub data: Vec<u8>,
}

impl Entry {
    pub fn new(path: &str, mode: u32, data: impl Into<Vec<u8>>) -> Self {
        let (path, data) = (path.to_owned(), data.into());
        Self { path, mode, data }
    }
}

/// The variants of tar that package managers need.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Style {
    Plain,
    /// Names begin with `./`, as in the packages of dpkg and opkg.
    Dotted,
    /// The first part of an `.apk`: without the two empty blocks at the end.
    ApkControl,
    /// The second part: each file has a pax header with the SHA-1 of its data.
    ApkData,
}

/// A tar archive of files and their parent directories, in path order, owned by root.
pub fn tar(entries: &[Entry], time: u64, style: Style) -> Result<Vec<u8>> {
    let mut sorted: Vec<&Entry> = entries.iter().collect();
    sorted.sort_by_key(|entry| &entry.path);
    let mut out = Builder::new(Vec::new());
    let mut folders = BTreeSet::new();
    for Entry { path, mode, data } in sorted {
        let parents = path.match_indices('/').map(|(at, _)| &path[..=at]);
        for folder in parents.filter(|folder| folders.insert(*folder)) {
            let header = header(EntryType::Directory, 0o755, time)?;
            append(&mut out, header, folder, &[], style)?;
        }
        if style == Style::ApkData {
            let sum = super::hex(&Sha1::digest(data));
            // The record begins with its length. The builder's own pax headers have no name,
            // which apk takes for the end of the archive.
            let record = format!("68 APK-TOOLS.checksum.SHA1={sum}\n");
            let header = header(EntryType::XHeader, 0o644, time)?;
            append(&mut out, header, "checksum", record.as_bytes(), style)?;
        }
        let header = header(EntryType::Regular, *mode, time)?;
        append(&mut out, header, path, data, style)?;
    }
    if style == Style::ApkControl {
        return Ok(out.get_ref().clone());
    }
    Ok(out.into_inner()?)
}

fn header(kind: EntryType, mode: u32, time: u64) -> Result<Header> {
    let mut header = Header::new_ustar();
    header.set_entry_type(kind);
    header.set_mode(mode);
    header.set_mtime(time);
    header.set_uid(0);
    header.set_gid(0);
    header.set_username("root")?;
    header.set_groupname("root")?;
    Ok(header)
}

fn append(
    out: &mut Builder<Vec<u8>>,
    mut header: Header,
    path: &str,
    data: &[u8],
    style: Style,
) -> Result<()> {
    header.set_size(data.len() as u64);
    if style != Style::Dotted {
        return Ok(out.append_data(&mut header, path, data)?);
    }
    // The builder would remove the `./`, which opkg looks for.
    let name = format!("./{path}");
    let field = header.as_old_mut().name.get_mut(..name.len());
    let field =
        field.with_context(|| format!("{name}: a name in this package has at most 100 bytes"))?;
    field.copy_from_slice(name.as_bytes());
    header.set_cksum();
    Ok(out.append(&header, data)?)
}

/// Gzip without a name or time.
pub fn gzip(data: &[u8]) -> Vec<u8> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    let written = gzip.write_all(data).and_then(|()| gzip.finish());
    written.expect("a vector takes all bytes")
}

/// An ar archive, the format of a Debian package.
pub fn ar(members: &[(&str, Vec<u8>)], time: u64) -> Vec<u8> {
    let mut out = b"!<arch>\n".to_vec();
    for (name, data) in members {
        out.extend(
            format!(
                "{name:<16}{time:<12}{:<6}{:<6}{:<8}{:<10}`\n",
                0,
                0,
                "100644",
                data.len()
            )
            .bytes(),
        );
        out.extend(data);
        if data.len() % 2 == 1 {
            out.push(b'\n');
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_is_kept_or_refused_but_never_cut() {
        let path = "n".repeat(120);
        let entries = [Entry {
            path: path.clone(),
            mode: 0o644,
            data: Vec::new(),
        }];
        let bytes = tar(&entries, 0, Style::Plain).unwrap();
        let mut archive = tar::Archive::new(&bytes[..]);
        let first = archive.entries().unwrap().next().unwrap().unwrap();
        assert_eq!(first.path_bytes(), path.as_bytes());
        assert!(tar(&entries, 0, Style::Dotted).is_err());
    }
}
