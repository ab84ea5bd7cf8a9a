//! Signed bundles: a manifest and its files in one tarball, verified without a network or a clock.
//!
//! The members are `bundle.index`, its signature `bundle.index.minisig`, and the files in the order
//! of the index. Before the signature is verified, nothing is parsed but the sizes of these two
//! members. The verified index then determines every other byte: headers are compared with the
//! expected ones, and contents with their digests. So a bundle can be read as a stream, and any
//! change to it is noticed. `tar` can unpack a bundle, and `minisign` can verify its index.

mod contents;
mod create;
mod ed25519;
mod headers;
mod ignore;
mod index;
mod members;
mod minisign;
mod modes;
mod patterns;
mod single;

use std::io::{Read, Write};

use ccm_core::error::Kind;
use ccm_core::host::{Files, Processes};
use ccm_core::{Error, Result};

use self::headers::{header, headers};
use self::index::{Entry, Index};
use self::minisign::Signature;
use crate::os::errno::io_fault;
use crate::sha256::Sha256;
use crate::unpack::Unpacked;
use crate::unpack::member::Tree;
use crate::{Linux, read_up_to, trusted};

pub use self::create::{NewBundle, generate};
pub(crate) use self::members::{list_ignored, members, named_members, patterns};
pub(crate) use self::minisign::KeyId;
pub use self::minisign::{PublicKey, SecretKey};
pub(crate) use self::patterns::{PATTERNS_FILE, sent_patterns};
pub use self::{
    contents::Contents,
    create::create,
    members::{LeftOut, looks_private},
    single::unverified_outline,
};

const INDEX: &str = "bundle.index";
/// The name of the member that has the signature of the index.
pub const SIGNATURE: &str = "bundle.index.minisig";
const BLOCK: usize = 512;
/// Maximum size of an index in bytes, enough for 20,000 files with usual names.
const LARGEST: u64 = 8 << 20;

/// The identity of a verified bundle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Seal {
    /// The name under which versions are compared.
    pub name: String,
    /// The version, which increases with each new bundle of the same name.
    pub version: u64,
    /// The only machine that may apply the bundle, if it is restricted to one.
    pub machine: Option<String>,
    /// The key that signed it.
    pub key: KeyId,
    /// The number of files in it.
    pub files: usize,
    /// The SHA-256 of the signed index, which identifies all of the bundle's content.
    pub digest: String,
}

/// Which bundles are accepted.
#[derive(Debug, Clone, Default)]
pub struct Trust {
    /// Refuse everything but bundles.
    pub required: bool,
    /// The file with the only trusted key. By default, all keys in the configuration directories
    /// are trusted.
    pub key: Option<String>,
}

impl Trust {
    /// The trusted keys. A file that holds no key is skipped, if another one does.
    ///
    /// # Errors
    /// If a file cannot be read, or if another user could have written it. If there are key files,
    /// but none is valid.
    pub fn keys(&self, machine: &Linux) -> Result<Vec<PublicKey>> {
        let (mut keys, mut invalid) = (Vec::new(), None);
        for (_, key) in self.key_files(machine)? {
            match key {
                Ok(key) => keys.push(key),
                Err(error) => invalid = invalid.or(Some(error)),
            }
        }
        invalid.filter(|_| keys.is_empty()).map_or(Ok(keys), Err)
    }

    /// A warning for each file that [`Trust::keys`] skips.
    #[must_use]
    pub fn skipped(&self, machine: &Linux) -> Vec<Error> {
        let files = self.key_files(machine).unwrap_or_default().into_iter();
        files
            .filter_map(|(_, key)| Some(key.err()?.doing("a key file is skipped")))
            .collect()
    }

    /// The path of each key file, with its key or the reason why it has none.
    ///
    /// # Errors
    /// If a file cannot be read, or if another user could have written it.
    pub fn key_files(&self, machine: &Linux) -> Result<Vec<(String, Result<PublicKey>)>> {
        crate::root::outside(|| self.read_keys(machine))
    }

    fn read_keys(&self, machine: &Linux) -> Result<Vec<(String, Result<PublicKey>)>> {
        let named = |path: &str, text: &str| {
            PublicKey::parse(text).map_err(|error| error.doing(path.to_owned()))
        };
        if let Some(path) = &self.key {
            return Ok(vec![(path.clone(), named(path, &key_text(machine, path)?))]);
        }
        let mut files = Vec::new();
        for directory in trusted::directories() {
            let directory = format!("{directory}/keys");
            if machine.stat_target(&directory)?.is_none() {
                continue;
            }
            for name in machine
                .list(&directory)?
                .iter()
                .filter(|name| name.ends_with(".pub"))
            {
                let path = format!("{directory}/{name}");
                let key = match trusted::text(&directory, name, KEY) {
                    Ok(None) => continue,
                    Ok(Some(text)) => named(&path, &text),
                    Err(error) if matches!(error.kind(), Kind::System(_)) => return Err(error),
                    // The file is too large, or is not text.
                    Err(error) => Err(error),
                };
                files.push((path, key));
            }
        }
        Ok(files)
    }
}

/// Maximum size of a key file in bytes.
const KEY: u64 = 4096;

/// The text of a key file.
///
/// # Errors
/// If it cannot be read or is not text.
pub fn key_text(machine: &Linux, path: &str) -> Result<String> {
    let text = String::from_utf8(machine.read(path, KEY)?);
    text.map_err(|_| Error::invalid(format!("{path} is not UTF-8 text")))
}

/// Whether a stream that starts with this block is a bundle.
pub(crate) fn begins(head: &[u8]) -> bool {
    head.strip_prefix(INDEX.as_bytes())
        .is_some_and(|rest| rest.starts_with(&[0]))
        && head.get(257..262) == Some(b"ustar")
}

/// Verifies a bundle and unpacks it into an empty `tree`. The files may have `most` bytes.
pub(crate) fn unpack_into(
    tree: &mut Unpacked,
    machine: &Linux,
    name: &str,
    stream: &mut dyn Read,
    keys: &[PublicKey],
    most: u64,
) -> Result<Seal> {
    let mut modes = Vec::new();
    let seal = read(machine, name, stream, keys, most, &mut |entry, content| {
        if entry.path == modes::FILE {
            return content.copy(entry, &mut modes);
        }
        tree.reserve(entry.size, 0)?;
        if let Some(target) = &entry.link {
            return tree.symlink(&entry.path, target);
        }
        tree.file(&entry.path, entry.mode(), &mut |file| {
            content.copy(entry, file)
        })
    })?;
    modes::restore(&String::from_utf8_lossy(&modes), tree)?;
    Ok(seal)
}

/// Verifies all of a bundle.
///
/// # Errors
/// If the index is not signed by one of the keys, or if anything in the bundle differs from the
/// index.
pub fn verify(
    machine: &Linux,
    name: &str,
    stream: &mut dyn Read,
    keys: &[PublicKey],
) -> Result<Seal> {
    read(
        machine,
        name,
        stream,
        keys,
        u64::MAX,
        &mut |entry, content| content.copy(entry, &mut std::io::sink()),
    )
}

/// As [`verify`], for a file.
///
/// # Errors
/// As [`verify`], or if the file cannot be read.
pub fn verify_file(machine: &Linux, path: &str, keys: &[PublicKey]) -> Result<Seal> {
    let mut file = std::fs::File::open(path).map_err(|error| io_fault("open", path, &error))?;
    verify(machine, path, &mut file, keys)
}

fn read(
    machine: &Linux,
    name: &str,
    stream: &mut dyn Read,
    keys: &[PublicKey],
    most: u64,
    take: &mut dyn FnMut(&Entry, &mut Stream<'_>) -> Result<()>,
) -> Result<Seal> {
    let mut stream = Stream { inner: stream };
    let mut all = || {
        let (index, key, digest) = stream.index(keys)?;
        index.check_size(most)?;
        for entry in &index.files {
            if machine.stop_requested().is_some() {
                return Err(Error::invalid("interrupted"));
            }
            stream.headers(entry)?;
            take(entry, &mut stream)?;
        }
        stream.end()?;
        Ok(Seal {
            name: index.name,
            version: index.version,
            machine: index.machine,
            key,
            files: index.files.len(),
            digest,
        })
    };
    all().map_err(|error: Error| error.doing(format!("verifying {name}")))
}

/// A reader that verifies a bundle's bytes against its index.
struct Stream<'a> {
    inner: &'a mut dyn Read,
}

impl Stream<'_> {
    /// The verified index, the key that signed it, and its digest.
    fn index(&mut self, keys: &[PublicKey]) -> Result<(Index, KeyId, String)> {
        let text = self.small(INDEX, LARGEST)?;
        let signature = Signature::parse(&self.small(SIGNATURE, KEY)?)
            .map_err(|error| error.doing(SIGNATURE))?;
        let Some(key) = keys.iter().find(|key| key.id == signature.id) else {
            let known: Vec<String> = keys.iter().map(|key| key.id.to_string()).collect();
            let known = if known.is_empty() {
                "no key is trusted: pass a public key with --key, or put it into \
                 /etc/choria/ccm/keys/ as NAME.pub"
                    .to_owned()
            } else {
                format!("the trusted keys are {}", known.join(", "))
            };
            return Err(Error::invalid(format!(
                "it is signed with key {}, but {known}",
                signature.id
            )));
        };
        if !signature.is_of(text.as_bytes(), key) {
            return Err(Error::invalid(format!(
                "its signature does not match key {}",
                key.id
            )));
        }
        Ok((Index::parse(&text)?, key.id, digest(&text)))
    }

    /// Reads a text member into memory. Its size comes from its header, and is at most `largest`.
    fn small(&mut self, name: &str, largest: u64) -> Result<String> {
        let block = self.block()?;
        let octal = block
            .get(124..135)
            .and_then(|digits| str::from_utf8(digits).ok());
        let size = octal
            .and_then(|digits| u64::from_str_radix(digits, 8).ok())
            .filter(|size| *size <= largest);
        let size =
            size.filter(|size| header(name, *size, 0o644).is_some_and(|header| header == block));
        let size =
            size.ok_or_else(|| Error::invalid(format!("it is not a bundle: {name} is missing")))?;
        let mut bytes = Vec::new();
        read_up_to(size, self.inner, &mut bytes).map_err(|error| io_fault("read", name, &error))?;
        if bytes.len() as u64 != size {
            return Err(truncated());
        }
        self.padding(size)?;
        String::from_utf8(bytes).map_err(|_| Error::invalid(format!("{name} is not text")))
    }

    /// Reads the headers of a member, and compares them with the expected ones.
    fn headers(&mut self, entry: &Entry) -> Result<()> {
        let wanted = headers(entry);
        let mut found = vec![0; wanted.len()];
        self.exactly(&mut found)?;
        if found == wanted {
            return Ok(());
        }
        Err(Error::invalid(format!(
            "expected {}, but found something that the index does not list",
            entry.path
        )))
    }

    /// Copies the content of `entry` to `to`. The output must not be used until this succeeds,
    /// because the digest is checked at the end.
    fn copy(&mut self, entry: &Entry, to: &mut dyn Write) -> Result<()> {
        let mut sum = Sha256::new();
        let mut buffer = [0; 16 * 1024];
        let mut left = entry.size;
        while left > 0 {
            let piece = buffer
                .len()
                .min(usize::try_from(left).unwrap_or(usize::MAX));
            let piece = &mut buffer[..piece];
            self.exactly(piece)?;
            sum.update(piece);
            to.write_all(piece)
                .map_err(|error| io_fault("write", &*entry.path, &error))?;
            left -= piece.len() as u64;
        }
        if entry.link.is_none() && sum.finalize() != entry.digest {
            return Err(Error::invalid(format!(
                "{} differs from what was signed",
                entry.path
            )));
        }
        self.padding(entry.size)
    }

    /// Checks that two blocks of zeros follow, and then nothing but zeros.
    fn end(&mut self) -> Result<()> {
        let zeros = |block: &[u8]| {
            if block.iter().all(|byte| *byte == 0) {
                Ok(())
            } else {
                Err(Error::invalid(
                    "the bundle ends with data that the index does not list",
                ))
            }
        };
        zeros(&self.block()?)?;
        zeros(&self.block()?)?;
        let mut buffer = [0; BLOCK];
        loop {
            match self.inner.read(&mut buffer) {
                Ok(0) => return Ok(()),
                Ok(count) => zeros(&buffer[..count])?,
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
                Err(error) => return Err(io_fault("read", "the end of the bundle", &error)),
            }
        }
    }

    fn padding(&mut self, size: u64) -> Result<()> {
        let rest = size.next_multiple_of(BLOCK as u64) - size;
        let mut buffer = [0; BLOCK];
        let padding = &mut buffer[..rest as usize];
        self.exactly(padding)?;
        if padding.iter().all(|byte| *byte == 0) {
            Ok(())
        } else {
            Err(Error::invalid(
                "the bundle has unexpected data after a file",
            ))
        }
    }

    fn block(&mut self) -> Result<[u8; BLOCK]> {
        let mut block = [0; BLOCK];
        self.exactly(&mut block)?;
        Ok(block)
    }

    fn exactly(&mut self, bytes: &mut [u8]) -> Result<()> {
        self.inner
            .read_exact(bytes)
            .map_err(|error| match error.kind() {
                std::io::ErrorKind::UnexpectedEof => truncated(),
                _ => io_fault("read", "it", &error),
            })
    }
}

fn digest(index: &str) -> String {
    ccm_core::text::hex(&Sha256::digest(index))
}

fn truncated() -> Error {
    Error::invalid("it is truncated")
}

#[cfg(test)]
mod hostile;
#[cfg(test)]
mod tests;
