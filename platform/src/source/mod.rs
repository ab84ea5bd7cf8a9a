//! Loading manifests and data from files and standard input. A manifest may be in a folder, a
//! tarball or a signed bundle.
//!
//! `address` parses the name of a source, `input` reads its bytes, and this file detects their
//! format.

use std::io::{Cursor, Read};

use ccm_core::host::{NetlinkFilter, NetlinkRequest, Network};
#[cfg(feature = "nats")]
use ccm_core::registration::{Entry, Filter};
use ccm_core::text::secret::Secrets;
use ccm_core::value::Value;
use ccm_core::{Error, Result};
use nix::errno::Errno;

use crate::bundle::{self, Seal, Trust};
use crate::os::errno::{fault, is_missing};
use crate::os::netlink;
use crate::reader::Reader;
use crate::remote::received;
use crate::unpack::{BLOCK, Compression, Limits, Unpacked, begins_tar};
use crate::{Linux, environment, limited, read_up_to, root, trusted};

mod address;
pub(crate) mod copy;
pub mod dotenv;
pub mod encrypted;
mod folder;
mod input;
mod private;
mod refusals;
mod remote;

use address::Address;
pub use address::check_address;
pub use folder::manifest_of;
use input::{Input, Summed};
pub(crate) use private::owned_source;
pub use private::{data_source, is_private};
pub use remote::{Offer, Revision, answers, is_offered, load_changed};

#[cfg(feature = "nats")]
pub use crate::net::nats::{News, watch_objects};

/// The text of a source and the folder that it came from.
#[derive(Debug, Default)]
pub struct Loaded {
    /// The name for errors: a path, `-`, or `site.tgz:web/manifest.yaml`.
    pub name: String,
    /// The text.
    pub text: String,
    /// The folder that relative paths in the text start from. It is relative itself if the source
    /// was.
    pub folder: String,
    /// The unpacked tarball or bundle. Its folder is removed when this value is dropped.
    pub unpacked: Option<Unpacked>,
    /// Name, version and key of a signed bundle.
    pub seal: Option<Seal>,
    /// SHA-256 of the tarball or bundle, in lower-case hex: of the very bytes that were unpacked.
    /// But see [`LoadOptions::skips_revision`].
    pub digest: Option<String>,
}

/// How a source on the command line is loaded.
#[derive(Debug, Default, Clone, Copy)]
pub struct LoadOptions<'a> {
    /// The value of `--manifest`: a path inside a tarball.
    pub chosen: Option<&'a str>,
    /// Whether the archive as a whole is not hashed. A tarball then has no [`Loaded::digest`], and a
    /// bundle gets [`Seal::digest`], which is not the revision that a server knows.
    pub skips_revision: bool,
}

/// The metadata of a server's response.
#[derive(Debug, Default)]
pub(crate) struct Answer {
    /// Identifies this version of the data. The next request can ask for a later one.
    pub(crate) version: Option<String>,
    /// Nothing was sent, because the version that is known is still the latest.
    pub(crate) is_unchanged: bool,
}

/// Maximum size of a manifest or data file in bytes.
pub const LARGEST: u64 = 32 << 20;

/// Loads a manifest: a text, a folder or tarball with a `manifest.yaml`, or a signed bundle.
///
/// # Errors
/// If the source cannot be read, is too large or is not UTF-8; if a tarball holds a member that is
/// not allowed; if a bundle is not signed by a trusted key; if `trust` requires a bundle and the
/// source is something else.
pub fn load(machine: &Linux, source: &str, trust: &Trust) -> Result<Loaded> {
    let mut input = Input::open(machine, &manifest_of(source)?)?;
    load_input(machine, &mut input, trust, LoadOptions::default()).map_err(Error::bad_content)
}

/// As [`load`], for a source that the user has named on the command line. With `--root`, the path
/// is resolved on the running machine, and not below the root.
///
/// # Errors
/// As [`load`].
pub fn load_named(
    machine: &Linux,
    source: &str,
    trust: &Trust,
    options: LoadOptions<'_>,
) -> Result<Loaded> {
    let mut input = root::outside(|| Input::open(machine, &manifest_of(source)?))?;
    let mut loaded = load_input(machine, &mut input, trust, options)?;
    if loaded.unpacked.is_none() && loaded.folder != ccm_core::text::address::NO_DIRECTORY {
        loaded.folder = root::share_directory(&loaded.folder)?;
    }
    Ok(loaded)
}

fn load_input(
    machine: &Linux,
    input: &mut Input<'_>,
    trust: &Trust,
    options: LoadOptions<'_>,
) -> Result<Loaded> {
    let mut head = Vec::with_capacity(BLOCK);
    read_up_to(BLOCK as u64, input, &mut head).map_err(|error| input.fault(&error))?;
    load_rest(machine, input, head, trust, options)
}

/// Loads a manifest of which at least the first block has been read already.
fn load_rest(
    machine: &Linux,
    input: &mut Input<'_>,
    head: Vec<u8>,
    trust: &Trust,
    options: LoadOptions<'_>,
) -> Result<Loaded> {
    if let Some((_, kind)) = UNSUPPORTED
        .iter()
        .find(|(start, _)| head.starts_with(start))
    {
        return Err(Error::invalid(format!(
            "{} is a {kind} file, which ccm cannot read: pack the folder as .tar.gz",
            input.name
        )));
    }
    let format = Format::of(&head, &input.file_name);
    if trust.required && format != Format::Bundle {
        return Err(Error::invalid(format!(
            "{} is refused: only signed bundles are accepted here",
            input.name
        )));
    }
    // Only the signer chooses the manifest of a bundle.
    if options.chosen.is_some() && matches!(format, Format::Text | Format::Bundle) {
        return Err(Error::invalid(format!(
            "--manifest is only for a tarball, and {} is a manifest or a signed bundle",
            input.name
        )));
    }
    if format == Format::Text {
        return plain(input, head);
    }
    ccm_core::need!("unpack");
    let path = input.name.clone();
    let with_head = |left: u64| left.saturating_add(head.len() as u64);
    let file_size = input.bytes_left().map(with_head);
    // Without its size, a bomb cannot be told from a large site.
    let limits = file_size.map_or_else(Limits::default, Limits::of_archive);
    // The agent downloads into its cache, and then only renames the folder.
    let mut tree = if input.is_download() && environment::TMPDIR.path().is_some() {
        Unpacked::empty()?
    } else {
        Unpacked::expecting(file_size.or(input.size()).unwrap_or(0))?
    };
    let mut whole = Summed::new(Cursor::new(head).chain(&mut *input));
    // The target of `--host` tells a tarball from a folder by its digest.
    if options.skips_revision && (format == Format::Bundle || received::site().is_none()) {
        whole.skip_digest();
    }
    let mut reader = Reader::buffered(&mut whole);
    let mut seal = None;
    let unpacked = match format {
        Format::Bundle => {
            let keys = trust.keys(machine)?;
            bundle::unpack_into(&mut tree, machine, &path, &mut reader, &keys, limits.bytes)
                .map(|verified| seal = Some(verified))
                .map_err(|error| with_skipped_keys(error, trust, machine))
        }
        Format::Compressed(compression) => {
            let mut tar = compression.decoder(&mut reader);
            tree.add_tar(machine, &path, &mut tar, &limits)
        }
        Format::Tar | Format::Text => tree.add_tar(machine, &path, &mut reader, &limits),
    };
    unpacked.map_err(|error| tree.advise(error))?;
    drop(reader);
    let digest = whole.finish(Limits::default().bytes);
    let digest = digest.map_err(|error| input.fault(&error))?;
    tree.finish(machine)
        .map_err(|error| error.doing(format!("unpacking {path}")))?;
    let loaded = manifest(machine, &path, tree, options.chosen)?;
    // A bundle has only files that its author's folder had.
    if let (None, Some(tree)) = (&seal, &loaded.unpacked) {
        tree.drop_apple_metadata(machine, &loaded.text)?;
    }
    Ok(Loaded {
        digest: digest.or_else(|| Some(seal.as_ref()?.digest.clone())),
        seal,
        ..loaded
    })
}

/// Verifies all of a bundle without unpacking it.
///
/// # Errors
/// As [`load`].
pub fn verify(machine: &Linux, source: &str, trust: &Trust) -> Result<Seal> {
    let mut input = Input::open(machine, source)?;
    let name = input.name.clone();
    bundle::verify(machine, &name, &mut input, &trust.keys(machine)?)
        .map_err(|error| with_skipped_keys(error, trust, machine))
}

/// Names the key files that were skipped, since one of them may be meant for the refused bundle.
fn with_skipped_keys(error: Error, trust: &Trust, machine: &Linux) -> Error {
    let skipped = trust.skipped(machine).into_iter();
    skipped.fold(error, |error, file| error.with_hint(&file.to_string()))
}

/// Loads a data file.
///
/// # Errors
/// If it cannot be read, is too large or is not UTF-8.
pub fn load_data(machine: &Linux, source: &str) -> Result<Loaded> {
    if received::request().is_some() && !ccm_core::text::address::is_remote(source) {
        return sent(source).ok_or_else(|| fault("open", source, Errno::ENOENT));
    }
    plain(&mut Input::open(machine, source)?, Vec::new())
}

/// Loads a data file that was sent along by `--host`.
fn sent(name: &str) -> Option<Loaded> {
    Some(Loaded {
        folder: folder(name),
        name: name.to_owned(),
        text: received::file(name)?.text.clone(),
        ..Loaded::default()
    })
}

/// The text of a manifest; `None` for a tarball or bundle, and for what is not valid text.
pub(crate) fn manifest_text(reader: &mut dyn Read, name: &str) -> Option<String> {
    let mut head = Vec::new();
    read_up_to(BLOCK as u64, reader, &mut head).ok()?;
    (Format::of(&head, name) == Format::Text).then_some(())?;
    String::from_utf8(limited::read_all(reader, head, None, LARGEST).ok()??).ok()
}

/// Opens a source for reading.
pub(crate) fn open<'a>(machine: &'a Linux, source: &str) -> Result<impl Read + use<'a>> {
    Input::open(machine, source)
}

/// As [`load_data`]; `None` if it is a file of this machine that does not exist.
///
/// # Errors
/// As [`load_data`].
pub fn load_data_if_exists(machine: &Linux, source: &str) -> Result<Option<Loaded>> {
    unless_missing(source, load_data(machine, source))
}

/// Converts the result of loading `source` to `None` if it is a local file that does not exist.
///
/// # Errors
/// Any other error of loading.
pub fn unless_missing<T>(source: &str, loaded: Result<T>) -> Result<Option<T>> {
    let is_local = matches!(Address::parse(source)?, Address::Path(_));
    match loaded {
        Err(error) if is_local && is_missing(&error) => Ok(None),
        loaded => loaded.map(Some),
    }
}

/// Loads a data file that is picked up implicitly from the working directory. Returns `None` if it
/// does not exist, or, with a warning, if another user could have written it.
///
/// # Errors
/// If a trusted file cannot be read, is too large or is not UTF-8.
pub fn load_data_here(name: &str, warnings: &mut Vec<Error>) -> Result<Option<Loaded>> {
    if received::request().is_some() {
        return Ok(sent(name));
    }
    let Some(bytes) = trusted::read_here(name, LARGEST, warnings)? else {
        return Ok(None);
    };
    Ok(Some(Loaded {
        folder: folder(name),
        name: name.to_owned(),
        text: decode(name, bytes)?,
        ..Loaded::default()
    }))
}

/// Loads a plain text source. `bytes` holds the part that was already read.
fn plain(input: &mut Input<'_>, bytes: Vec<u8>) -> Result<Loaded> {
    let text = text(input, bytes)?;
    Ok(Loaded {
        folder: std::mem::take(&mut input.folder),
        name: std::mem::take(&mut input.name),
        text,
        ..Loaded::default()
    })
}

/// The manifest in an unpacked tarball or bundle.
fn manifest(machine: &Linux, name: &str, tree: Unpacked, chosen: Option<&str>) -> Result<Loaded> {
    let inner = match chosen {
        Some(chosen) => tree.chosen(machine, name, chosen)?,
        None => tree.nearest(machine, name)?,
    };
    tree.restore_modes(&inner)?;
    let path = tree.path_of(&inner);
    let name = format!("{name}:{inner}");
    let text = decode(&name, ccm_core::host::Files::read(machine, &path, LARGEST)?)?;
    Ok(Loaded {
        unpacked: Some(tree),
        folder: folder(&path),
        name,
        text,
        ..Loaded::default()
    })
}

fn text(input: &mut Input<'_>, bytes: Vec<u8>) -> Result<String> {
    let bytes = all(input, bytes)?;
    decode(&input.name, bytes)
}

/// Reads the rest of the input and appends it to `bytes`.
fn all(input: &mut Input<'_>, bytes: Vec<u8>) -> Result<Vec<u8>> {
    let expected = input.bytes_left();
    let bytes = limited::read_all(input, bytes, expected, LARGEST);
    bytes.map_err(|error| input.fault(&error))?.ok_or_else(|| {
        Error::limit(format!(
            "{} is larger than {} MiB",
            input.name,
            LARGEST >> 20
        ))
    })
}

impl Network for Linux {
    fn ask_kernel(
        &self,
        request: &NetlinkRequest,
        keep: &NetlinkFilter<'_>,
    ) -> Result<Option<Vec<Vec<u8>>>> {
        netlink::list(request, keep)
    }

    fn tell_kernel(&mut self, request: &NetlinkRequest) -> Result<()> {
        netlink::change(request)
    }

    #[cfg(feature = "nats")]
    fn key_value(&self, bucket: &str, key: &str) -> Result<Vec<u8>> {
        let item = crate::net::nats::Item::Key(bucket.to_owned(), key.to_owned());
        let value = all(&mut Input::of_item(self, item, None)?, Vec::new())?;
        self.private.borrow_mut().add_stored(&value);
        Ok(value)
    }

    fn private_values(&self) -> Secrets {
        self.private.borrow().clone()
    }

    fn add_private(&self, value: &Value) {
        self.private.borrow_mut().add_value(value);
    }

    fn is_current(&self, path: &str, address: &str, headers: &[(String, String)]) -> Result<bool> {
        if const { !ccm_core::parts::has("archive") } {
            ccm_core::need!("file");
        }
        copy::is_current(self, path, address, headers)
    }

    #[cfg(feature = "nats")]
    fn registrations(&self, filter: [&str; 4]) -> Result<Value> {
        // Skip unreadable entries here. `ccm registration query` reports them.
        let (entries, _) = self.registry().find(&Filter::new(filter)?)?;
        Ok(Value::list(entries.iter().map(Entry::to_value).collect()))
    }
}

fn decode(name: &str, bytes: Vec<u8>) -> Result<String> {
    if let Some(format) = Compression::of(&bytes).map(Compression::name) {
        // Some web servers compress without being asked.
        return Err(Error::invalid(format!(
            "{name} is compressed with {format}, but plain text is expected"
        )));
    }
    String::from_utf8(bytes).map_err(|error| {
        let at = error.utf8_error().valid_up_to();
        let before = &error.as_bytes()[..at];
        let line = 1 + before.iter().filter(|byte| **byte == b'\n').count();
        Error::invalid(format!(
            "{name} is not UTF-8 text: invalid byte at offset {at}, in line {line}"
        ))
    })
}

/// The first bytes of formats that are not supported, and their names.
const UNSUPPORTED: [(&[u8], &str); 2] = [(b"PK\x03\x04", "zip"), (b"7z\xbc\xaf", "7z")];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Format {
    Text,
    Tar,
    Compressed(Compression),
    Bundle,
}

impl Format {
    /// Detects the format by the first block. The extension counts only if the content is not
    /// recognized, so that a damaged tarball is not mistaken for text. But a `.ccm` file must be a
    /// bundle, since its user expects a signature.
    fn of(head: &[u8], path: &str) -> Self {
        let named = |suffixes: &[&str]| suffixes.iter().any(|suffix| path.ends_with(suffix));
        if bundle::begins(head) || named(&[".ccm"]) {
            Self::Bundle
        } else if begins_tar(head) {
            // A tar file starts with a name, which could match the magic bytes of a compression.
            Self::Tar
        } else if let Some(compression) = Compression::of(head) {
            Self::Compressed(compression)
        } else if head.get(257..262) == Some(b"ustar") && head.contains(&0) {
            Self::Tar
        } else if named(&[".tgz", ".tar.gz"]) {
            Self::Compressed(Compression::Gzip)
        } else if named(&[".tar", ".tar.xz", ".tar.zst", ".tar.bz2"]) {
            Self::Tar
        } else {
            Self::Text
        }
    }
}

fn folder(path: &str) -> String {
    match path.rsplit_once('/') {
        Some(("", _)) => "/".to_owned(),
        Some((folder, _)) => folder.to_owned(),
        None => ".".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;
    use nix::sys::stat::Mode;
    use tar::EntryType;

    #[test]
    fn a_file_is_loaded_with_its_folder() {
        let folder = Folder::new();
        let path = folder.file("manifest.yaml", "ccm: {}\n");
        for reference in [
            path.clone(),
            folder.path(""),
            format!("file://{}", folder.path("")),
            format!("file:{path}"),
            format!("file://{path}").replace("t.y", "%74.y"),
        ] {
            let loaded = load(&Linux::new(), &reference, &Trust::default()).unwrap();
            assert_eq!(
                (loaded.text.as_str(), loaded.name.as_str()),
                ("ccm: {}\n", path.as_str())
            );
            assert_eq!(loaded.folder, folder.path("").trim_end_matches('/'));
        }
        assert_eq!(super::folder("m.yaml"), ".");
    }

    #[test]
    fn the_digest_is_that_of_the_bytes_that_were_unpacked() {
        use ccm_core::host::Files;
        let folder = Folder::new();
        let tar = crate::unpack::tests::tarball(&[("manifest.yaml", EntryType::Regular, "a: b\n")]);
        let copy = folder.file("copy", &tar);
        // A FIFO can be read only once, so the digest cannot come from a second read.
        let fifo = folder.path("fifo");
        nix::unistd::mkfifo(fifo.as_str(), Mode::S_IRWXU).unwrap();
        let writer = {
            let fifo = fifo.clone();
            std::thread::spawn(move || std::fs::write(fifo, tar))
        };
        let loaded = load(&Linux::new(), &fifo, &Trust::default()).unwrap();
        writer.join().unwrap().unwrap();
        assert_eq!(loaded.text, "a: b\n");
        assert_eq!(loaded.digest.unwrap(), Linux::new().digest(&copy).unwrap());
    }

    #[test]
    fn errors_name_the_source() {
        let folder = Folder::new();
        let refusal = |reference: &str| {
            load(&Linux::new(), reference, &Trust::default())
                .unwrap_err()
                .to_string()
        };
        assert!(refusal("ftp://h/x").contains("unsupported source ftp"));
        assert!(refusal("file://host/x").contains("must name a file on this machine"));
        assert!(refusal("").contains("required"));
        assert!(refusal(&folder.path("")).contains("has no manifest.yaml: create one"));
        folder.file("manifest.yml", "ccm: {}\n");
        assert!(refusal(&folder.path("")).contains("has no manifest.yaml: rename"));
        for (start, kind) in UNSUPPORTED {
            let text = refusal(&folder.file("site.tar", start));
            assert!(text.contains(&format!("is a {kind} file")), "{text}");
        }
        assert!(refusal(&folder.path("missing")).contains("missing"));
        assert!(refusal(&folder.file("latin", b"a: \xe9")).contains("not UTF-8"));
        let data = folder.file("data.yaml", b"\x1f\x8b\x08");
        let error = load_data(&Linux::new(), &data).unwrap_err().to_string();
        assert!(
            error.ends_with("is compressed with gzip, but plain text is expected"),
            "{error}"
        );
        assert!(refusal(&folder.file("m.tgz", "some: text\n")).contains("gzip header"));
        assert!(refusal(&folder.file("m.tar", "a: b\n")).contains("m.tar"));
    }
}
