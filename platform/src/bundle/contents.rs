//! Lays out the files of a site as the members of a bundle.
//!
//! A folder that names nothing outside itself is packed as it is. Any other site goes below
//! [`SENT`], as on a target of `--host`, and a generated `manifest.yaml` hands the run over to it.

use std::io::Write;

use ccm_core::manifest::Handover;
use ccm_core::text::address::SENT;
use ccm_core::text::modes::{STICKY, UsualMode};
use ccm_core::text::path;
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};

use super::index::{Entry, Index, MANIFEST};
use super::modes::{self, Modes};
use super::{BLOCK, INDEX, SIGNATURE, Seal, SecretKey, headers};
use crate::open::open_regular;
use crate::os::errno::io_fault;
use crate::sha256::Sha256;
use crate::site::{Content, Site};

/// The members of a bundle. Files are read once for their digests, and again when they are written.
#[derive(Default)]
pub struct Contents {
    pub(super) files: Vec<Entry>,
    /// See [`Index::is_second_format`].
    pub(super) is_second_format: bool,
    /// The content of each file, by its path in the bundle.
    sources: NameMap<Content>,
}

impl Contents {
    /// A bundle with only a manifest.
    ///
    /// # Errors
    /// As [`Contents::of_site`].
    pub fn of_manifest(text: &str) -> Result<Self> {
        let mut contents = Self::default();
        contents.add(MANIFEST, 0, Content::Bytes(text.into()))?;
        Ok(contents)
    }

    /// A bundle that applies the file `top` of a site in the absolute `folder`. `main` is the
    /// manifest that the user has written, whose mode counts as the usual one.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub fn of_site(site: Site, folder: &str, top: &str, main: &str) -> Result<Self> {
        let is_plain = top == MANIFEST && site.levels_above == 0;
        // Keep only the names that the site needs, so that the place of a checkout does not matter.
        let root = site.top(folder);
        let (mut contents, mut start) = (Self::default(), String::new());
        if !is_plain {
            start = path::join(&[".", SENT, &path::relative(&root, folder)]);
            contents = Self::of_manifest(&Handover::manifest(&path::join(&[&start, top])))?;
        }
        let usual = site.usual_beside(folder, main)?;
        let mut modes = Modes::new(usual.unwrap_or(UsualMode::OF_MACHINE));
        if top == MANIFEST && !is_plain {
            modes.add_folder(&start, 0o755);
        } else if !is_plain {
            modes.add_part(&start);
        }
        for entry in site.entries {
            let path = path::join(&[&start, &entry.name]);
            if path == modes::FILE {
                return Err(Error::invalid(format!(
                    "a bundle needs the name {path} itself: list the file in .ccmignore"
                )));
            }
            match entry.content {
                Content::Bytes(_) => contents.add(&path, 0, entry.content)?,
                Content::Folder => {
                    contents.is_second_format |= entry.mode & STICKY != 0;
                    modes.add_folder(&path, entry.mode);
                }
                Content::Part => modes.add_part(&path),
                Content::Link(target) => {
                    contents.is_second_format = true;
                    modes.add_parents(&path);
                    contents.files.push(Entry::of_link(&path, &target));
                }
                content @ Content::File(_) => {
                    modes.add_file(&path, entry.mode);
                    contents.add(&path, entry.mode, content)?;
                }
            }
        }
        let modes = modes.text()?;
        if !modes.is_empty() {
            contents.add(modes::FILE, 0, Content::Bytes(modes.into()))?;
        }
        contents.files.sort_by(|one, other| {
            (one.path != MANIFEST, &one.path).cmp(&(other.path != MANIFEST, &other.path))
        });
        Ok(contents)
    }

    fn add(&mut self, path: &str, mode: u32, content: Content) -> Result<()> {
        let (size, digest) = copy(&content, &mut std::io::sink())?;
        self.files.push(Entry {
            digest,
            size,
            executable: mode & 0o111 != 0,
            path: path.into(),
            link: None,
        });
        self.sources.insert(path.into(), content);
        Ok(())
    }

    pub(super) fn paths(&self) -> Vec<String> {
        self.files.iter().map(|file| file.path.clone()).collect()
    }

    /// Whether a bundle of one machine has these contents.
    #[must_use]
    pub fn are_in(&self, seal: &Seal) -> bool {
        super::digest(&self.index_for(&seal.name, seal.version).text()) == seal.digest
    }

    fn index_for(&self, machine: &str, version: u64) -> Index {
        Index {
            name: machine.to_owned(),
            version,
            machine: Some(machine.to_owned()),
            is_second_format: self.is_second_format,
            files: self.files.clone(),
        }
    }

    /// Builds the bundle for the machine `name` in memory. The output is deterministic.
    ///
    /// # Errors
    /// If `name` is not a valid machine name, the bundle is too large, or a file has changed.
    pub fn for_machine(&self, name: &str, version: u64, key: &SecretKey) -> Result<Vec<u8>> {
        let index = self.index_for(name, version);
        index.check()?;
        // The machine will download this bundle.
        index.check_size(crate::unpack::Limits::default().bytes)?;
        let mut bundle = Vec::new();
        self.write(&mut bundle, &index, key).map(|()| bundle)
    }

    /// Writes the archive. `index` lists these members, and has been checked.
    pub(super) fn write(&self, out: &mut dyn Write, index: &Index, key: &SecretKey) -> Result<()> {
        let text = index.text();
        let comment = format!("{} version {}", index.name, index.version);
        let signature = key.sign(text.as_bytes(), &comment);
        for (name, text) in [(INDEX, text), (SIGNATURE, signature)] {
            let entry = Entry {
                path: name.into(),
                size: text.len() as u64,
                ..Entry::default()
            };
            write_member(out, &entry, &Content::Bytes(text.into()))?;
        }
        for entry in &index.files {
            let content = self.sources.get(&entry.path).unwrap_or(&Content::Folder);
            if write_member(out, entry, content)? != entry.digest && entry.link.is_none() {
                return Err(Error::invalid(format!(
                    "{} changed while it was read",
                    entry.path
                )));
            }
        }
        put(out, &[0; 2 * BLOCK])
    }
}

/// Writes a member with its header and padding, and returns its SHA-256.
fn write_member(out: &mut dyn Write, entry: &Entry, content: &Content) -> Result<[u8; 32]> {
    put(out, &headers(entry))?;
    let (_, digest) = copy(content, out)?;
    let padding = entry.size.next_multiple_of(BLOCK as u64) - entry.size;
    put(out, &[0; BLOCK][..padding as usize]).map(|()| digest)
}

fn put(out: &mut dyn Write, bytes: &[u8]) -> Result<()> {
    out.write_all(bytes)
        .map_err(|error| io_fault("write", "the bundle", &error))
}

/// Copies the content of a member. Returns its size and SHA-256.
fn copy(content: &Content, to: &mut dyn Write) -> Result<(u64, [u8; 32])> {
    let mut summing = Summing {
        to,
        sum: Sha256::new(),
    };
    let size = match content {
        Content::Folder | Content::Part | Content::Link(_) => 0,
        Content::Bytes(bytes) => put(&mut summing, bytes).map(|()| bytes.len() as u64)?,
        Content::File(path) => std::io::copy(&mut open_regular(path)?.0, &mut summing)
            .map_err(|error| io_fault("copy", &**path, &error))?,
    };
    Ok((size, summing.sum.finalize()))
}

struct Summing<'a> {
    to: &'a mut dyn Write,
    sum: Sha256,
}

impl Write for Summing<'_> {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.sum.update(bytes);
        self.to.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        self.to.flush()
    }
}
