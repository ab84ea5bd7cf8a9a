//! Finds the ccm builds that can be sent to a target: this executable, or a file in one of the
//! binaries folders.

use std::fs::File;
use std::io::{Read, Write};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use ccm_core::remote::{PIECE, is_static, target_of};
use ccm_core::text::hex;
use flate2::Compression;
use flate2::write::GzEncoder;

use crate::os::errno::io_fault;
use crate::sha256::Sha256;
use crate::{environment, read_up_to};

const OWN: &str = "/proc/self/exe";
/// The folder of the package `ccm-binaries`.
const PACKAGED: &str = "/usr/share/ccm/binaries";

/// The available builds, shared by all connections of one invocation.
pub struct Binaries {
    /// The folders with files such as `ccm-mini-1.2.3-mips-unknown-linux-musl`.
    pub folders: Vec<String>,
    /// The target triple of this program.
    own: Option<&'static str>,
    is_static: bool,
    found: Mutex<Vec<Arc<Binary>>>,
}

/// A build. Its digest and its compressed form are computed once, and only if they are needed.
pub struct Binary {
    /// The file's path.
    pub path: String,
    /// Its size in bytes.
    pub size: u64,
    digest: OnceLock<Result<String, String>>,
    compressed: OnceLock<Result<Vec<u8>, String>>,
}

impl Binaries {
    /// Creates the set of builds: this executable, and the files in the folder `named` and in the
    /// default folders. The folders need not exist.
    #[must_use]
    pub fn new(named: Option<String>) -> Self {
        let mut start = Vec::new();
        let read = File::open(OWN).and_then(|mut it| read_up_to(4096, &mut it, &mut start));
        let own = target_of(std::env::consts::ARCH, &start);
        let data = environment::base(environment::XDG_DATA_HOME, ".local/share");
        let folders = [
            named,
            data.map(|it| it + "/ccm/binaries"),
            Some(PACKAGED.into()),
        ];
        Self {
            folders: folders.into_iter().flatten().collect(),
            own: own.filter(|_| read.is_ok()),
            is_static: is_static(&start),
            found: Mutex::default(),
        }
    }

    /// This program, if it is static.
    #[must_use]
    pub fn own(&self) -> Option<Arc<Binary>> {
        self.own
            .filter(|_| self.is_static)
            .and_then(|_| self.at(OWN))
    }

    /// Returns this executable if it is dynamically linked and built for the architecture of
    /// `target`.
    #[must_use]
    pub fn dynamic(&self, target: &'static str) -> Option<Arc<Binary>> {
        (self.own == Some(target) && !self.is_static).then(|| self.at(OWN))?
    }

    /// The name of the file of an edition for a target.
    #[must_use]
    pub fn name(edition: &str, target: &str) -> String {
        format!("{edition}-{}-{target}", env!("CARGO_PKG_VERSION"))
    }

    /// The static builds for a target: `ccm`, then `ccm-mini`.
    #[must_use]
    pub fn of(&self, target: &'static str) -> Vec<Arc<Binary>> {
        let file = |edition| {
            let name = Self::name(edition, target);
            (self.folders.iter()).find_map(|folder| self.at(&format!("{folder}/{name}")))
        };
        let own = self.own().filter(|_| self.own == Some(target));
        let editions = [own.or_else(|| file("ccm")), file("ccm-mini")];
        editions.into_iter().flatten().collect()
    }

    fn at(&self, path: &str) -> Option<Arc<Binary>> {
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = found.iter().find(|it| it.path == path) {
            return Some(Arc::clone(known));
        }
        let file = std::fs::metadata(path).ok().filter(|it| it.is_file())?;
        found.push(Arc::new(Binary {
            path: path.to_owned(),
            size: file.len(),
            digest: OnceLock::new(),
            compressed: OnceLock::new(),
        }));
        found.last().cloned()
    }
}

impl Binary {
    /// Its SHA-256 in lower-case hex.
    ///
    /// # Errors
    /// A message, if the file cannot be read.
    pub fn digest(&self) -> Result<&str, String> {
        let digest = self.digest.get_or_init(|| {
            let mut sum = Sha256::new();
            self.read(&mut |bytes| {
                sum.update(bytes);
                Ok(())
            })?;
            Ok(hex(&sum.finalize()))
        });
        digest.as_deref().map_err(String::clone)
    }

    /// The build, compressed with gzip.
    ///
    /// # Errors
    /// As [`Binary::digest`].
    pub fn compressed(&self) -> Result<&[u8], String> {
        let compressed = self.compressed.get_or_init(|| {
            let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
            self.read(&mut |bytes| gzip.write_all(bytes))?;
            gzip.finish().map_err(|error| error.to_string())
        });
        compressed.as_deref().map_err(String::clone)
    }

    fn read(&self, take: &mut dyn FnMut(&[u8]) -> std::io::Result<()>) -> Result<(), String> {
        let mut all = || {
            let (mut file, mut bytes) = (File::open(&self.path)?, vec![0; PIECE]);
            loop {
                match file.read(&mut bytes)? {
                    0 => return Ok(()),
                    count => take(&bytes[..count])?,
                }
            }
        };
        all().map_err(|error| io_fault("read", &*self.path, &error).to_string())
    }
}
