//! The last good versions of manifests and data from other machines.
//!
//! Each manifest has a folder. A new version is unpacked beside it and replaces it when the
//! manifest is applied next, so that nothing changes during a run. Whatever is interrupted, the
//! folder holds a complete version, and the newest one is found.

use std::fs::{self, DirBuilder, File};
use std::io::Write;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use ccm_core::text::secret::{hide_credentials, hide_user_info};
use ccm_core::text::{hex, path};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use nix::unistd::syncfs;
use rustix::fs::{FlockOperation, flock};

use crate::files::flush_renames;
use crate::os::errno::io_fault;
use crate::sha256::Sha256;
use crate::source::Loaded;
use crate::trusted;
use crate::unpack::{Unpacked, discard};
use crate::writable::remount;

mod notes;
mod trial;

/// The directory that caches remote manifests and data.
#[derive(Debug, Clone)]
pub struct Cache(PathBuf);

/// A version of a manifest on this machine.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Kept {
    /// The path of its folder.
    pub folder: String,
    /// The path of its `manifest.yaml`.
    pub manifest: String,
    /// The server's identifier for this version.
    pub version: Option<String>,
    /// SHA-256 of the archive or the text.
    pub digest: String,
    /// The identity of the signed bundle that contained this version, if any.
    pub seal: Option<KeptSeal>,
    /// The symlinks that came with this version. Its commands may have added others to the folder.
    pub links: Vec<String>,
}

/// What was verified when a bundle was fetched.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeptSeal {
    /// The name of the bundle.
    pub name: String,
    /// Its version.
    pub version: u64,
    /// The id of the key that signed it.
    pub key: String,
    /// The digest of its index. Releases up to 0.9.0 have not stored it.
    pub digest: Option<String>,
    /// The only machine that may apply it. Releases up to 0.5.0 have not stored it.
    pub machine: Option<String>,
}

/// The name of the metadata file in each version's folder.
const ABOUT: &str = ".ccm-source";

impl Cache {
    /// The cache in a directory, which is created if it is missing.
    ///
    /// # Errors
    /// If the directory cannot be created.
    pub fn open(directory: &str) -> Result<Self> {
        if Path::new(directory).is_dir() {
            return Ok(Self::at(directory));
        }
        remount::before_write(directory)?;
        // Create `/var` and `/var/lib` world-readable, since other programs use them too. A failure
        // is reported below.
        if directory.starts_with("/var/lib/") {
            let _ = DirBuilder::new()
                .recursive(true)
                .mode(0o755)
                .create("/var/lib");
        }
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(directory)
            .map_err(|error| io_fault("create", directory, &error))?;
        Ok(Self(PathBuf::from(directory)))
    }

    /// The cache in a directory that may be missing.
    #[must_use]
    pub fn at(directory: &str) -> Self {
        Self(PathBuf::from(directory))
    }

    /// The newest version of a manifest; `None` if none can be used.
    #[must_use]
    pub fn newest(&self, source: &str) -> Option<Kept> {
        let [now, next] = self.places(source);
        about(&next).or_else(|| about(&now))
    }

    /// The version of a manifest that was applied last, or is being applied.
    #[must_use]
    pub fn current(&self, source: &str) -> Option<Kept> {
        let [now, _] = self.places(source);
        about(&now)
    }

    /// Stores a version that was unpacked into a temporary folder of the cache. Returns false if
    /// its content equals the newest version.
    ///
    /// # Errors
    /// If the version cannot be stored. The existing versions are then unchanged.
    pub fn keep(&self, source: &str, loaded: Loaded, version: Option<String>) -> Result<bool> {
        let fail = |error: &std::io::Error| io_fault("store", self.0.to_string_lossy(), error);
        let digest = loaded.digest.unwrap_or_else(|| sum(&loaded.text));
        let known = self.newest(source);
        let is_new = known.as_ref().is_none_or(|known| known.digest != digest);
        // Skip the write if nothing changed, to avoid flash wear: a server that reports no version
        // sends the same content at every poll.
        let is_stored =
            |known: Kept| known.version == version && Path::new(&known.manifest).exists();
        if !is_new && known.is_some_and(is_stored) {
            return Ok(false);
        }
        self.before_write()?;
        let tree = match loaded.unpacked {
            Some(tree) => tree,
            None => with_text(&loaded.text)?,
        };
        let manifest = tree
            .manifest()
            .and_then(|path| path.strip_prefix(tree.folder()).ok());
        let manifest = manifest.unwrap_or(Path::new("manifest.yaml"));
        let kept = Kept {
            folder: String::new(),
            manifest: manifest.to_string_lossy().into_owned(),
            version,
            digest,
            links: tree.link_names(),
            seal: loaded.seal.map(|seal| KeptSeal {
                name: seal.name,
                machine: seal.machine,
                version: seal.version,
                key: seal.key.to_string(),
                digest: Some(seal.digest),
            }),
        };
        let note = tree.folder().join(ABOUT);
        // A member of this name may be a symlink, which must not be followed.
        if note.is_symlink() {
            fs::remove_file(&note).map_err(|error| fail(&error))?;
        }
        write(&note, &kept.to_json()?).map_err(|error| fail(&error))?;
        let directory = File::open(&self.0).map_err(|error| fail(&error))?;
        // Flush the whole version before it becomes visible. Not every system supports this call.
        let _ = syncfs(&directory);
        let [_, next] = self.places(source);
        let _lock = lock(&directory);
        if next.exists() {
            discard(&next).map_err(|error| fail(&error))?;
        }
        tree.move_to(&next)
            .and_then(|()| flush_renames(&directory))
            .map_err(|error| fail(&error))?;
        Ok(is_new)
    }

    /// Activates the newest version and returns it. Call this before applying a manifest. If
    /// `works` rejects the new version, the current one stays active and the next call tries again.
    ///
    /// # Errors
    /// If no version can be used.
    pub fn take(&self, source: &str, works: impl FnOnce(&Kept) -> bool) -> Result<Kept> {
        let fail = |error: &std::io::Error| io_fault("use", self.0.to_string_lossy(), error);
        let [now, next] = self.places(source);
        let directory = File::open(&self.0).map_err(|error| fail(&error))?;
        let lock = lock(&directory);
        if about(&next).is_some_and(|new| works(&new)) {
            self.before_write()?;
            // If this is interrupted, the next version is still found.
            if now.exists() {
                discard(&now).map_err(|error| fail(&error))?;
            }
            fs::rename(&next, &now)
                .and_then(|()| flush_renames(&directory))
                .map_err(|error| fail(&error))?;
        }
        drop(lock);
        about(&now).ok_or_else(|| {
            let source = hide_credentials(source);
            Error::invalid(format!(
                "no version of {source} is cached on this machine yet"
            ))
        })
    }

    /// The external data that was fetched last.
    ///
    /// # Errors
    /// If another user could have written the file, or it cannot be read.
    pub fn data(&self, source: &str) -> Result<Option<String>> {
        trusted::text(
            &self.0.to_string_lossy(),
            &data_name(source),
            crate::source::LARGEST,
        )
    }

    /// The path of the external data.
    #[must_use]
    pub fn data_path(&self, source: &str) -> String {
        self.0
            .join(data_name(source))
            .to_string_lossy()
            .into_owned()
    }

    /// Keeps external data. Returns false, and writes nothing, if it is the same as before.
    ///
    /// # Errors
    /// If the data cannot be stored. The existing data is then unchanged.
    pub fn keep_data(&self, source: &str, text: &str) -> Result<bool> {
        if self
            .data(source)
            .is_ok_and(|known| known.as_deref() == Some(text))
        {
            return Ok(false);
        }
        self.set_note(&data_name(source), Some(text))?;
        Ok(true)
    }

    fn before_write(&self) -> Result<()> {
        remount::before_write(&self.0.to_string_lossy())
    }

    /// Returns the folders of the active and the next version. Their names are derived from the
    /// source, and are both readable and unique.
    fn places(&self, source: &str) -> [PathBuf; 2] {
        let shown = hide_credentials(source);
        let (_, rest) = shown.split_once("://").unwrap_or(("", &shown));
        let letter = |letter: char| match letter {
            'a'..='z' | 'A'..='Z' | '0'..='9' | '-' | '.' => letter,
            _ => '_',
        };
        let name: String = rest.chars().take(60).map(letter).collect();
        let name = format!(
            "{}-{}",
            name.trim_start_matches('.'),
            short_name(&hide_user_info(source))
        );
        [self.0.join(&name), self.0.join(format!("{name}.next"))]
    }
}

/// The file with the external data from a source.
fn data_name(source: &str) -> String {
    format!("data-{}.yaml", short_name(&hide_user_info(source)))
}

/// Hashes a string to a short hexadecimal name.
#[must_use]
pub fn short_name(text: &str) -> String {
    let mut name = sum(text);
    name.truncate(8);
    name
}

fn sum(text: &str) -> String {
    hex(&Sha256::digest(text))
}

fn with_text(text: &str) -> Result<Unpacked> {
    let mut tree = Unpacked::empty()?;
    tree.file("manifest.yaml", 0o600, &mut |file| {
        file.write_all(text.as_bytes())
            .map_err(|error| io_fault("write", "manifest.yaml", &error))
    })?;
    Ok(tree)
}

fn write(path: &Path, text: &str) -> std::io::Result<()> {
    fs::OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(path)?
        .write_all(text.as_bytes())
}

/// Locks the cache until the result is dropped, so that a fetch and a run cannot rename folders
/// concurrently.
fn lock(directory: &File) -> Option<File> {
    let lock = directory.try_clone().ok()?;
    // If the file system has no locks, go on without: a fetch and a run rarely coincide.
    flock(&lock, FlockOperation::LockExclusive)
        .ok()
        .map(|()| lock)
}

/// The description of the version in a folder, if it is complete.
fn about(folder: &Path) -> Option<Kept> {
    let folder = folder.to_string_lossy();
    let value = description(&folder)?;
    let map = value.as_map()?;
    let text = |key| Some(map.get(key)?.as_text()?.to_owned());
    let version = match map.get("bundle_version") {
        Some(Value::Int(version)) => version.as_u64(),
        _ => None,
    };
    // Prefer the topmost `manifest.yaml`. Releases up to 0.3.0 may have recorded a role's nested
    // manifest instead of the site's.
    let stored = format!("/{}", text("manifest")?);
    let topmost = stored
        .match_indices('/')
        .map(|(end, _)| path::join(&[&folder, &stored[..end], "manifest.yaml"]))
        .find(|it| Path::new(it).is_file());
    Some(Kept {
        manifest: topmost.unwrap_or_else(|| path::join(&[&folder, &stored])),
        folder: folder.to_string(),
        version: text("version"),
        digest: text("digest")?,
        links: (map
            .get("links")
            .and_then(Value::as_list)
            .into_iter()
            .flatten())
        .filter_map(|link| Some(link.as_text()?.to_owned()))
        .collect(),
        seal: match text("bundle") {
            Some(name) => Some(KeptSeal {
                name,
                version: version?,
                key: text("key")?,
                digest: text("index"),
                machine: text("machine"),
            }),
            None => None,
        },
    })
}

fn description(folder: &str) -> Option<Value> {
    json::parse(&trusted::text(folder, ABOUT, crate::source::LARGEST).ok()??).ok()
}

impl Kept {
    fn to_json(&self) -> Result<String> {
        let mut map = Map::new();
        map.insert("manifest", &*self.manifest);
        map.insert("digest", &*self.digest);
        if !self.links.is_empty() {
            let links = self.links.iter().map(|link| Value::from(&**link));
            map.insert("links", Value::list(links.collect()));
        }
        if let Some(version) = &self.version {
            map.insert("version", &**version);
        }
        if let Some(KeptSeal {
            name,
            version,
            key,
            digest,
            machine,
        }) = &self.seal
        {
            if let Some(machine) = machine {
                map.insert("machine", &**machine);
            }
            if let Some(digest) = digest {
                map.insert("index", &**digest);
            }
            map.insert("key", &**key);
            map.insert("bundle", &**name);
            map.insert("bundle_version", *version);
        }
        json::to_string(&Value::Map(map), JsonStyle::PRETTY)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;

    const SOURCE: &str = "https://me:secret@host/site.tgz";

    fn loaded(text: &str) -> Loaded {
        Loaded {
            text: text.to_owned(),
            ..Loaded::default()
        }
    }

    /// The text of the version in use.
    fn text(kept: &Kept) -> String {
        fs::read_to_string(&kept.manifest).unwrap()
    }

    #[test]
    fn a_new_version_gets_its_place_with_the_next_run() {
        let folder = Folder::new();
        let cache = Cache::open(&folder.path("cache")).unwrap();
        let keep = |text: &str, version: &str| {
            let version = Some(version.to_owned());
            cache.keep(SOURCE, loaded(text), version).unwrap()
        };
        assert!(keep("a: 1\n", "1"));
        let first = cache.take(SOURCE, |_| true).unwrap();
        assert_eq!(
            (text(&first).as_str(), first.version.as_deref()),
            ("a: 1\n", Some("1"))
        );
        assert!(keep("a: 2\n", "2"), "the content is new");
        assert!(!keep("a: 2\n", "3"), "only the version is new");
        assert_eq!(text(&cache.current(SOURCE).unwrap()), "a: 1\n");
        assert_eq!(cache.newest(SOURCE).unwrap().version.as_deref(), Some("3"));
        assert_eq!(text(&cache.take(SOURCE, |_| true).unwrap()), "a: 2\n");
        let names: Vec<_> = fs::read_dir(folder.path("cache"))
            .unwrap()
            .flatten()
            .collect();
        let name = names[0].file_name().into_string().unwrap();
        assert!(names.len() == 1 && !name.contains("secret"), "{name}");
    }

    #[test]
    fn data_is_written_only_when_it_changes() {
        let folder = Folder::new();
        let cache = Cache::open(&folder.path("cache")).unwrap();
        assert_eq!(cache.data(SOURCE).unwrap(), None);
        assert!(cache.keep_data(SOURCE, "a: 1\n").unwrap());
        assert!(!cache.keep_data(SOURCE, "a: 1\n").unwrap());
        assert_eq!(cache.data(SOURCE).unwrap().as_deref(), Some("a: 1\n"));
        assert_eq!(cache.data("https://other/").unwrap(), None);
    }

    #[test]
    fn a_source_without_a_version_is_an_error() {
        let folder = Folder::new();
        let cache = Cache::open(&folder.path("cache")).unwrap();
        let error = cache.take(SOURCE, |_| true).unwrap_err().to_string();
        assert!(
            error.contains("yet") && !error.contains("secret"),
            "{error}"
        );
    }
}
