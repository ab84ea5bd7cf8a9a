//! Reads the files that the top manifest names in `secrets`.

use std::cell::RefCell;
use std::path::Path;

use ccm_core::engine::Loaded;
use ccm_core::engine::check::Check;
use ccm_core::host::{Accounts, FileKind, Files, Stat};
use ccm_core::manifest::SecretFile;
use ccm_core::resource::real_path;
use ccm_core::resource::setuid::is_closed;
use ccm_core::span::Source;
use ccm_core::text::path;
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};
use ccm_platform::remote::received;
use ccm_platform::source::encrypted::{load_overlay, load_secret};
use ccm_platform::{Linux, root};

use crate::console::logger::{Console, Level};

/// The secret files that were read, so that a file of many machines is decrypted once.
#[derive(Default)]
pub(crate) struct Cache(RefCell<NameMap<Result<Source>>>);

impl Cache {
    /// Loads the secret files of a manifest. With a `check`, files that cannot be decrypted, or that
    /// may be missing because git ignores them or only a device has them, are listed as not checked
    /// instead of failing.
    pub(crate) fn load(
        &self,
        manifest: &Loaded,
        mut check: Option<&mut Check>,
        host: &Linux,
        console: &Console,
    ) -> Result<Vec<Source>> {
        let (mut known, mut sources) = (self.0.borrow_mut(), Vec::new());
        for file in SecretFile::all_of(&manifest.source)? {
            if known.get(&file.name).is_none() {
                known.insert(
                    file.name.as_str().into(),
                    load(&file, manifest, host, console),
                );
            }
            let may_be_ignored = !manifest.unpacked && !file.name.ends_with(".age");
            let may_be_missing = may_be_ignored || path::is_absolute(&file.written);
            match (known.get(&file.name), &mut check) {
                (Some(Ok(source)), _) => sources.push(source.clone()),
                (Some(Err(error)), Some(check))
                    if error.is_locked() || (may_be_missing && error.missing().is_some()) =>
                {
                    check.add_unknown_data(error.copy());
                }
                (Some(Err(error)), _) => return Err(error.copy()),
                (None, _) => {}
            }
        }
        Ok(sources)
    }
}

/// Loads and decrypts all secret files, in the order listed.
pub(crate) fn load_all(manifest: &Loaded, host: &Linux, console: &Console) -> Result<Vec<Source>> {
    let files = SecretFile::all_of(&manifest.source)?;
    files
        .iter()
        .map(|file| load(file, manifest, host, console))
        .collect()
}

/// Loads one secret file, decrypting it if necessary.
fn load(file: &SecretFile, manifest: &Loaded, host: &Linux, console: &Console) -> Result<Source> {
    console.diagnose(Level::Info, "reading", &[("source", file.name.clone())]);
    let read = || {
        let path = if is_of_device(file, manifest) {
            require_protected(&file.written, host)?;
            file.written.clone()
        } else {
            file.path(&manifest.directory, manifest.unpacked)?
        };
        let name = if manifest.unpacked {
            &file.written
        } else {
            &file.name
        };
        load_secret(host, &path, name)
    };
    let loaded = if received::site().is_some() && manifest.digest.is_none() {
        // Use the plain text that the sender of `--host` supplied. The sender decrypts all secret
        // files that are not inside an archive.
        load_overlay(host, &file.name)
    } else if received::request().is_some() {
        read().map_err(|error| error.doing("reading an archive's secrets on the target"))
    } else if path::is_absolute(&file.written) {
        root::outside(read)
    } else {
        read()
    };
    loaded.map_err(|error| error.at(file.site.clone()))
}

/// Whether a tarball or bundle names a file of the machine that applies it. With `--host` and
/// `--root`, such a path could mean either machine, and is refused.
fn is_of_device(file: &SecretFile, manifest: &Loaded) -> bool {
    manifest.unpacked
        && path::is_absolute(&file.written)
        && received::request().is_none()
        && !root::is_entered()
}

/// Fails if another user can write a file, or put another in its place. Its values would pass for
/// those of a signed site.
fn require_protected(file: &str, host: &Linux) -> Result<()> {
    let caller = host.current().0;
    let is_open = |found: Stat| match found.kind {
        FileKind::Directory => !is_closed(found.mode, found.uid, caller),
        FileKind::Symlink => !is_closed(0, found.uid, caller),
        FileKind::Regular | FileKind::Special(_) => {
            !is_closed(found.mode & 0o777, found.uid, caller)
        }
    };
    // A missing file is reported when it is read.
    let real = real_path(file, host).unwrap_or_default();
    for path in Path::new(file)
        .ancestors()
        .chain(Path::new(&real).ancestors())
    {
        let path = path.to_string_lossy();
        if !path.is_empty() && host.stat(&path)?.is_some_and(is_open) {
            return Err(Error::invalid(format!(
                "{file} is not read, since another user can change {path}: change its owner or mode"
            )));
        }
    }
    Ok(())
}
