//! Persistent records of the archives that ccm has downloaded and unpacked.
//!
//! The records reveal what the unpacked files cannot: that `url` has changed, or that another
//! release was unpacked over this one. `brought` judges an archive without a record.
//!
//! URLs are compared without their signature parameters. An archive is superseded when another
//! archive overwrites its main file: the file in `creates`, or else its largest executable.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use sha2::{Digest, Sha256};

use super::Archive;
use crate::error::Result;
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::optional::{optional, unless_refused};
use crate::text::secret::hide_user_info;
use crate::text::{address, hex, path};
use crate::value::NameMap;

/// A line of the record file, in which the newest line comes last. A field whose value is not known
/// is empty.
struct Record<'a> {
    /// The hash of the address, which can contain a secret.
    address: &'a str,
    /// With `cleanup`, the hash of `owner` and `group`. It follows the address after a colon.
    owner: &'a str,
    /// The SHA-256 of the archive.
    digest: &'a str,
    /// The hash of `extract_parent`, `creates` and `strip`, which say where the archive was
    /// unpacked.
    place: &'a str,
    /// The hash of the path of the archive's main file.
    main: &'a str,
    name: &'a str,
}

impl<'a> Record<'a> {
    fn parse(line: &'a str) -> Option<Self> {
        let mut fields = line.splitn(5, ' ');
        let first = fields.next()?;
        let (address, owner) = first.split_once(':').unwrap_or((first, ""));
        Some(Self {
            address,
            owner,
            digest: fields.next()?,
            place: fields.next()?,
            main: fields.next()?,
            name: fields.next()?,
        })
    }

    /// Whether this record describes the wanted archive. A local source that no longer exists is
    /// treated as unchanged.
    fn is_of(&self, wanted: &Archive, host: &dyn Host) -> Result<bool> {
        Ok(match optional(wanted_digest(wanted, host))?.flatten() {
            Some(digest) => digest == self.digest,
            None => {
                !address::is_remote(wanted.url.as_str()) || self.address == address_hash(wanted)
            }
        })
    }
}

/// The result of [`wanted_digest`] before an archive is fetched, so that it is computed only once.
pub(super) struct Release(Result<Option<String>>);

impl Release {
    pub(super) fn of(wanted: &Archive, host: &dyn Host) -> Self {
        Self(wanted_digest(wanted, host))
    }

    /// The content of the in-progress marker. It identifies the release, so that a failed download
    /// does not make the previous release look incomplete.
    fn identity(&self, wanted: &Archive) -> String {
        match &self.0 {
            Ok(Some(digest)) => digest.clone(),
            // Ignore an unreadable source here; the download reports the error.
            Ok(None) | Err(_) => address_hash(wanted),
        }
    }
}

/// The line of the latest record for each key.
#[derive(Default)]
struct Latest {
    by_name: NameMap<String>,
    by_place_and_name: NameMap<String>,
    by_main: NameMap<String>,
}

impl Latest {
    fn parse(file: &[u8]) -> Result<Self> {
        let mut latest = Self::default();
        for line in String::from_utf8_lossy(file).lines() {
            let Some(record) = Record::parse(line) else {
                continue;
            };
            let both = [record.place, record.name].concat();
            latest.by_name.insert(record.name.into(), line.into());
            latest.by_place_and_name.insert(both.into(), line.into());
            if !record.main.is_empty() {
                latest.by_main.insert(record.main.into(), line.into());
            }
        }
        Ok(latest)
    }
}

fn find<'a>(lines: &'a NameMap<String>, key: &str) -> Option<Record<'a>> {
    Record::parse(lines.get(key)?)
}

/// Whether the records show that the wanted archive is incomplete, or that a different one is
/// installed.
pub(super) fn is_outdated(
    wanted: &Archive,
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<bool> {
    let (Some(file), Some(mark)) = (file(host), mark(name, host)) else {
        return Ok(false);
    };
    // Ignore permission errors: an unreadable state directory belongs to another user, so it cannot
    // hold this user's in-progress marker.
    let mark = unless_refused(host.read_unfollowed(&mark, LARGEST))?;
    if mark.is_some_and(|mark| mark == Release::of(wanted, host).identity(wanted).as_bytes()) {
        return Ok(true);
    }
    let records = unless_refused(cache.parsed(&file, host, &Latest::parse))?.unwrap_or_default();
    let is_other = |record: Option<Record<'_>>| {
        record.map_or(Ok(false), |it| it.is_of(wanted, host).map(|is_of| !is_of))
    };
    // Ignore a replacement by a later resource in this run: it is intentional, for example a patch.
    let is_replaced = |main: &str| {
        let last = find(&records.by_main, main);
        is_other(last.filter(|last| {
            last.name != name && !cache.run.manifests.borrow().comes_after(last.name, name)
        }))
    };
    let place = place_hash(wanted);
    if let Some(own) = find(&records.by_place_and_name, &[&place, name].concat()) {
        return Ok(!own.is_of(wanted, host)? || is_replaced(own.main)?);
    }
    let elsewhere = find(&records.by_name, name).filter(|_| !wanted.cleanup);
    let is_unpacked = match (&wanted.extract_parent, &wanted.creates) {
        (None, _) => true,
        (Some(_), Some(creates)) => !is_replaced(&hash(creates))?,
        (Some(_), None) => elsewhere.is_none(),
    };
    Ok(!is_unpacked || is_other(elsewhere)?)
}

/// Whether an archive that `cleanup` has removed was unpacked for another owner or group.
pub(super) fn has_other_owner(
    wanted: &Archive,
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<bool> {
    let Some(file) = file(host).filter(|_| wanted.cleanup) else {
        return Ok(false);
    };
    let records = unless_refused(cache.parsed(&file, host, &Latest::parse))?.unwrap_or_default();
    let own = find(
        &records.by_place_and_name,
        &[&place_hash(wanted), name].concat(),
    );
    Ok(own.is_some_and(|own| !own.owner.is_empty() && own.owner != owner_hash(wanted)))
}

fn owner_hash(wanted: &Archive) -> String {
    let [owner, group] =
        [&wanted.owner, &wanted.group].map(|name| name.as_deref().unwrap_or_default());
    hash(&format!("{owner}:{group}"))
}

/// Whether there is a record of the archive `name`.
pub(super) fn exists(name: &str, cache: &RunCache, host: &dyn Host) -> Result<bool> {
    Ok(latest_place(name, cache, host)?.is_some())
}

/// Whether the latest archive of this name was unpacked where `wanted` is; `None` without a record.
pub(super) fn is_latest_here(
    wanted: &Archive,
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Option<bool>> {
    Ok(latest_place(name, cache, host)?.map(|place| place == place_hash(wanted)))
}

fn latest_place(name: &str, cache: &RunCache, host: &dyn Host) -> Result<Option<String>> {
    let Some(file) = file(host) else {
        return Ok(None);
    };
    let records = unless_refused(cache.parsed(&file, host, &Latest::parse))?.unwrap_or_default();
    Ok(find(&records.by_name, name).map(|record| record.place.into()))
}

/// Writes an in-progress marker, so that the work is retried if ccm is killed before [`finish`].
pub(super) fn begin(wanted: &Archive, name: &str, release: &Release, host: &mut dyn Host) {
    if let Some(mark) = mark(name, host) {
        let identity = release.identity(wanted);
        // Ignore the error, so that a read-only state directory does not prevent the download.
        // `finish` reports it.
        let _ = host.write_state(&mark, identity.as_bytes());
    }
}

/// Records that the archive `name` was fetched or unpacked, and removes its in-progress marker.
///
/// # Errors
/// If the state directory cannot be written.
pub(super) fn finish(
    wanted: &Archive,
    name: &str,
    release: Release,
    main: Option<&str>,
    host: &mut dyn Host,
) -> Result<()> {
    add(wanted, name, release, main, host)?;
    mark(name, host).map_or(Ok(()), |mark| host.remove(&mark))
}

fn add(
    wanted: &Archive,
    name: &str,
    release: Release,
    main: Option<&str>,
    host: &mut dyn Host,
) -> Result<()> {
    let Some(file) = file(host).filter(|_| !name.contains(['\n', '\r'])) else {
        return Ok(());
    };
    // Try again after an error, since the source has been read successfully by now.
    let digest = match release.0.or_else(|_| wanted_digest(wanted, host))? {
        Some(digest) => digest,
        None if wanted.cleanup => String::new(),
        None => host.digest(name)?,
    };
    let main = main.map(hash).unwrap_or_default();
    let (address, place) = (address_hash(wanted), place_hash(wanted));
    let owner = wanted.cleanup.then(|| format!(":{}", owner_hash(wanted)));
    let owner = owner.unwrap_or_default();
    let new = format!("{address}{owner} {digest} {place} {main} {name}\n");
    let old = stored(&file, host)?;
    let is_other = |it: Record<'_>| it.name != name || it.place != place;
    let others = old
        .lines()
        .filter(|line| Record::parse(line).is_some_and(is_other));
    let mut lines: Vec<&str> = others.chain([&*new]).collect();
    let latest = lines.split_off(lines.len().saturating_sub(KEPT)).join("\n");
    if latest == old {
        return Ok(());
    }
    host.write_state(&file, latest.as_bytes())
}

fn file(host: &dyn Host) -> Option<String> {
    Some(path::join(&[&host.state_directory()?, "archives"]))
}

fn mark(name: &str, host: &dyn Host) -> Option<String> {
    Some(format!("{}.{}", file(host)?, hash(name)))
}

/// The text of all records.
fn stored(file: &str, host: &dyn Host) -> Result<String> {
    if host.stat(file)?.is_none() {
        return Ok(String::new());
    }
    Ok(String::from_utf8_lossy(&host.read_unfollowed(file, LARGEST)?).into_owned())
}

/// The digest of the wanted archive, if it is known without asking a server.
fn wanted_digest(wanted: &Archive, host: &dyn Host) -> Result<Option<String>> {
    if let Some(checksum) = &wanted.checksum {
        return Ok(Some(checksum.as_str().into()));
    }
    let source = address::local_path(wanted.url.as_str())?;
    source.map(|source| host.digest(&source)).transpose()
}

fn place_hash(wanted: &Archive) -> String {
    let into = wanted.extract_parent.as_deref().unwrap_or_default();
    let creates = wanted.creates.as_deref().unwrap_or_default();
    hash(&format!("{into}\0{creates}\0{}", wanted.strip.unwrap_or(0)))
}

/// The hash of the address without its password and signature.
fn address_hash(wanted: &Archive) -> String {
    // A local source is compared by its content, and its path depends on where the site is.
    let url = Some(wanted.url.as_str()).filter(|url| address::is_remote(url));
    let address = hide_user_info(url.unwrap_or_default());
    let (place, query) = address.split_once('?').unwrap_or((&address, ""));
    let kept: Vec<&str> = query.split('&').filter(|it| !is_signature(it)).collect();
    hash(&format!("{place}?{}", kept.join("&")))
}

/// Whether a query parameter is part of a signature or access token.
fn is_signature(parameter: &str) -> bool {
    let name = parameter
        .split('=')
        .next()
        .unwrap_or_default()
        .to_ascii_lowercase();
    SIGNATURE_NAMES.split(' ').any(|known| name == known)
        || SIGNATURE_PARTS.split(' ').any(|part| name.contains(part))
}

fn hash(text: &str) -> String {
    hex(&Sha256::digest(text)[..16])
}

/// Query parameters used in the signed URLs of common object stores, CDNs and code hosts.
const SIGNATURE_NAMES: &str = "sig exp jwt hmac nonce policy se st sp spr sr sv ske skt sks skv";
const SIGNATURE_PARTS: &str = "x-amz- x-goog- signature _sig token expir auth accesskey key-pair";

/// How many records are kept.
const KEPT: usize = 500;
/// The maximum size of the record file, in bytes.
const LARGEST: u64 = 4 << 20;
