//! Files that resources copy from servers.
//!
//! The local file is compared with the download as it streams in, so no second copy is kept. The
//! digest and version are cached. The next run makes a conditional request with the version, and
//! uses the digest to detect local changes. `refusals` does the same for a wrong checksum.

use std::cell::{RefCell, RefMut};
use std::io::{ErrorKind, Read};

use ccm_core::host::{Download, Files};
use ccm_core::text::address::is_remote;
use ccm_core::text::hex;
use ccm_core::text::secret::hide_user_info;
use ccm_core::{Error, Result};

use super::address::Address;
use super::input::Input;
use super::refusals::Refusals;
use crate::open::open_regular;
use crate::os::clock::uptime;
use crate::os::errno::{io_fault, is_missing};
use crate::reader::Reader;
use crate::sha256::Sha256;
use crate::{Linux, state};

/// The cache of versions and digests of files on servers.
#[derive(Default)]
pub(crate) struct Servers {
    /// The entries, oldest first. `None` before the state directory was read.
    copies: RefCell<Option<Vec<Copy>>>,
    /// `None` before their file was read.
    refusals: RefCell<Option<Refusals>>,
}

/// A version of a file on a server.
#[derive(Clone)]
struct Copy {
    /// The SHA-256 of its address and headers, which can contain a secret.
    address: String,
    /// The SHA-256 of its content.
    digest: String,
    /// The version by which the server knows it; empty if it has none.
    version: String,
    /// Whether the server was asked in this run.
    is_fresh: bool,
}

/// The file in the state directory with a line for each `Copy`.
const FILE: &str = "downloads";
/// The file in the run directory that takes its place while the state is read-only.
const FILE_IN_RAM: &str = "ccm-downloads";
/// The file in the run directory with the [`Refusals`].
const REFUSALS: &str = "ccm-refused-downloads";
/// The maximum number of entries that are stored.
const KEPT: usize = 200;
/// The maximum size of the `downloads` state file in bytes.
const LARGEST: u64 = 1 << 20;

impl Servers {
    fn refusals(&self) -> RefMut<'_, Refusals> {
        let stored = || Refusals::parse(&state::until_boot::read(REFUSALS).unwrap_or_default());
        RefMut::map(self.refusals.borrow_mut(), |refusals| {
            refusals.get_or_insert_with(stored)
        })
    }

    fn find(&self, key: &str) -> Option<Copy> {
        let mut copies = self.copies.borrow_mut();
        let copies = copies.get_or_insert_with(stored);
        copies.iter().find(|copy| copy.address == key).cloned()
    }

    fn add(&self, address: String, digest: String, version: Option<String>) {
        let mut copies = self.copies.borrow_mut();
        let copies = copies.get_or_insert_with(stored);
        copies.retain(|copy| copy.address != address);
        copies.push(Copy {
            address,
            digest,
            version: version.unwrap_or_default(),
            is_fresh: true,
        });
    }
}

/// The cache key of a download. It includes the headers, since a header such as `Accept` can select
/// another file at the same address.
fn key(address: &str, headers: &[(String, String)]) -> String {
    let mut sum = Sha256::new();
    sum.update(hide_user_info(address).as_bytes());
    for (name, value) in headers {
        sum.update(format!("\n{name}: {value}").as_bytes());
    }
    hex(&sum.finalize())
}

/// Loads the cache entries of earlier runs. Read errors are ignored, since they only cause extra
/// downloads.
fn stored() -> Vec<Copy> {
    let text =
        state::until_boot::read(FILE_IN_RAM).or_else(|| state::read(FILE, LARGEST).ok().flatten());
    let copy = |line: &str| {
        let mut fields = line.splitn(3, ' ').map(str::to_owned);
        Some(Copy {
            address: fields.next()?,
            digest: fields.next()?,
            version: fields.next()?,
            is_fresh: false,
        })
    };
    text.unwrap_or_default().lines().filter_map(copy).collect()
}

impl Linux {
    /// Stores the versions of downloaded files for the next run, and the start date of a new
    /// certificate. Call it at the end of a run that may change the machine, or of the agent's fetch.
    ///
    /// # Errors
    /// If the state directory cannot be written. The next run then downloads more.
    pub fn remember_servers(&mut self) -> Result<()> {
        // The time and the versions of a server would make two builds of an image differ.
        if crate::root::build_time().is_some() {
            return Ok(());
        }
        if cfg!(feature = "tls")
            && let Some(refusals) = self.servers.refusals.take()
        {
            state::until_boot::write(REFUSALS, &refusals.text(), self);
        }
        // Do not remount a read-only file system only to store a cache.
        let is_read_only =
            crate::trusted::state().is_some_and(|it| crate::writable::remount::is_needed_for(&it));
        self.remember_copies(is_read_only)?;
        #[cfg(feature = "tls")]
        if !is_read_only {
            crate::net::time::remember(self)?;
        }
        Ok(())
    }

    fn remember_copies(&mut self, is_read_only: bool) -> Result<()> {
        let Some(copies) = self.servers.copies.take() else {
            return Ok(());
        };
        let kept = copies.iter().filter(|copy| !copy.version.is_empty());
        let lines: Vec<String> = kept
            .map(|copy| format!("{} {} {}\n", copy.address, copy.digest, copy.version))
            .collect();
        if lines.is_empty() {
            return Ok(());
        }
        let latest = lines[lines.len().saturating_sub(KEPT)..].concat();
        let written = (!is_read_only).then(|| state::write(FILE, latest.as_bytes(), self));
        let in_ram = if matches!(written, Some(Ok(()))) {
            ""
        } else {
            &latest
        };
        state::until_boot::write(FILE_IN_RAM, in_ram, self);
        written.unwrap_or(Ok(()))
    }
}

/// Whether the regular file at a path has the content of the file at an address.
pub(super) fn is_current(
    machine: &Linux,
    path: &str,
    address: &str,
    headers: &[(String, String)],
) -> Result<bool> {
    let key = key(address, headers);
    let mut version = None;
    if let Some(copy) = machine.servers.find(&key) {
        let is_same = machine.digest(path).is_ok_and(|own| own == copy.digest);
        if copy.is_fresh {
            return Ok(is_same);
        }
        version = is_same.then_some(copy.version);
    }
    let new = Input::open_later(
        machine,
        Address::parse(address)?.with_headers(headers),
        version,
    )?;
    let old = match open_regular(path) {
        Err(error) if is_missing(&error) => None,
        opened => Some(opened?.0),
    };
    compare(new, old, path, key)
}

/// Compares a local file with a download, up to the first difference.
fn compare(
    mut new: Input<'_>,
    mut old: Option<std::fs::File>,
    path: &str,
    key: String,
) -> Result<bool> {
    let mut sum = Sha256::new();
    let mut theirs = vec![0; Linux::CHUNK];
    let mut ours = vec![0; Linux::CHUNK];
    loop {
        let count = new.read(&mut theirs).map_err(|error| new.fault(&error))?;
        if new.answer.is_unchanged {
            return Ok(true);
        }
        let Some(old) = &mut old else {
            return Ok(false);
        };
        if count == 0 {
            let rest = old
                .read(&mut ours)
                .map_err(|error| io_fault("read", path, &error))?;
            if rest == 0 {
                new.note(key, sum);
            }
            return Ok(rest == 0);
        }
        match old.read_exact(&mut ours[..count]) {
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(false),
            read => read.map_err(|error| io_fault("read", path, &error))?,
        }
        if ours[..count] != theirs[..count] {
            return Ok(false);
        }
        sum.update(&theirs[..count]);
    }
}

/// Opens the file at an address to copy it. Reading ends with an error if the file is too large or
/// does not have the wanted digest.
pub(crate) fn open<'a>(machine: &'a Linux, wanted: Download<'a>) -> Result<Reader<'a>> {
    let earlier = refusal_key(&wanted)
        .and_then(|key| machine.servers.refusals().find(&key, uptime()).cloned());
    let (version, refused) = earlier
        .map(|refusal| (refusal.version, refusal.digest))
        .unzip();
    Ok(Reader::new(Copying {
        input: Input::fetch(machine, &wanted, version)?,
        refused,
        wanted,
        sum: Sha256::new(),
        received: 0,
    }))
}

/// Identifies a download from a server together with its checksum, if it has a checksum.
fn refusal_key(wanted: &Download<'_>) -> Option<String> {
    let digest = wanted
        .digest
        .filter(|_| cfg!(feature = "tls") && is_remote(wanted.address))?;
    Some(key(wanted.address, wanted.headers) + digest)
}

/// A file that is being copied.
struct Copying<'a> {
    input: Input<'a>,
    wanted: Download<'a>,
    /// The wrong digest that the file has if the server calls it unchanged.
    refused: Option<String>,
    sum: Sha256,
    received: u64,
}

impl Read for Copying<'_> {
    fn read(&mut self, out: &mut [u8]) -> std::io::Result<usize> {
        let count = self.input.read(out)?;
        self.received += count as u64;
        if self.received.max(self.input.size().unwrap_or(0)) > self.wanted.limit {
            let (name, limit) = (&self.input.name, self.wanted.limit);
            let text =
                format!("{name} is larger than {limit} bytes: free some space, or set `max_size`");
            return Err(std::io::Error::other(Error::limit(text)));
        }
        // The digest of a local file without a checksum has no use.
        if self.wanted.digest.is_none() && !self.input.is_download() {
            return Ok(count);
        }
        self.sum.update(&out[..count]);
        if count > 0 || out.is_empty() {
            return Ok(count);
        }
        self.verify().map_err(std::io::Error::other)?;
        let key = key(self.wanted.address, self.wanted.headers);
        self.input.note(key, self.sum.clone());
        Ok(0)
    }
}

impl Copying<'_> {
    /// Compares the complete download with its checksum, and notes the result.
    fn verify(&mut self) -> Result<()> {
        let Some(wanted) = self.wanted.digest else {
            return Ok(());
        };
        let (name, answer) = (&self.input.name, &mut self.input.answer);
        let wrong = |found: &str| {
            Error::invalid(format!("the checksum of {name} is {found}, not {wanted}"))
        };
        if let Some(found) = self.refused.as_ref().filter(|_| answer.is_unchanged) {
            let path = state::until_boot::path(REFUSALS).unwrap_or_default();
            return Err(wrong(found).with_hint(&format!(
                "the server calls the file unchanged, so it is downloaded only every six hours, or \
                 once you remove {path}"
            )));
        }
        let found = hex(&self.sum.clone().finalize());
        let refusals = || self.input.machine.servers.refusals();
        match refusal_key(&self.wanted) {
            Some(key) if found == wanted => _ = refusals().remove(&key),
            Some(key) => refusals().add(&key, &found, answer.version.take(), uptime()),
            None => {}
        }
        if found == wanted {
            Ok(())
        } else {
            Err(wrong(&found))
        }
    }
}

impl Input<'_> {
    /// Adds the digest and version of the download to the cache.
    fn note(&mut self, key: String, sum: Sha256) {
        let version = self.answer.version.take();
        self.machine.servers.add(key, hex(&sum.finalize()), version);
    }
}
