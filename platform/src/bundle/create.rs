//! Creating bundles and keys. The same folder, version and key give the same bytes.

use std::fs::{File, OpenOptions};
use std::io::{BufWriter, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;

use ccm_core::host::{Attributes, Content, Files};
use ccm_core::{Error, Result};

use super::index::Index;
use super::{Contents, LeftOut, Seal, SecretKey, verify};
use crate::open::open_regular;
use crate::os::errno::{io_fault, is_missing};
use crate::unpack::{PrivateFolder, remove_abandoned};
use crate::{Linux, environment, now};

/// A bundle to create.
pub struct NewBundle<'a> {
    /// The folder with `manifest.yaml`.
    pub folder: &'a str,
    /// The file to create. An existing one is replaced.
    pub output: &'a str,
    /// The file with the secret key. It is never packed.
    pub key_file: &'a str,
    /// The name under which machines compare versions. By default the file name of `output` up to
    /// the first dot.
    pub name: Option<String>,
    /// The bundle's version. Defaults to the time in seconds, and to more than that of the replaced
    /// bundle.
    pub version: Option<u64>,
    /// The only machine that may apply the bundle. By default, any machine may.
    pub machine: Option<String>,
}

impl NewBundle<'_> {
    /// The bundle and the private keys, which are often in the folder itself.
    #[must_use]
    pub fn left_out(&self) -> LeftOut {
        let identity = crate::source::encrypted::own_identity().unwrap_or_default();
        LeftOut::of(&[self.output, self.key_file, &identity])
    }
}

/// Creates a bundle of `contents`. Returns its name and version, and the paths of the files in it.
///
/// # Errors
/// If a file cannot be read or written. The output is unchanged then.
pub fn create(
    machine: &mut Linux,
    new: &NewBundle<'_>,
    contents: &Contents,
    key: &SecretKey,
) -> Result<(Seal, Vec<String>)> {
    let index = Index {
        name: new.name.clone().unwrap_or_else(|| default_name(new.output)),
        version: match new.version {
            Some(version) => version,
            None => next_version(machine, new.output, key)?.max(time_as_version()?),
        },
        machine: new.machine.clone(),
        is_second_format: contents.is_second_format,
        files: contents.files.clone(),
    };
    index
        .check()
        .map_err(|error| error.doing(format!("bundling {}", new.folder)))?;

    // Write into a private folder, where no other user can change the file. Then replace the output
    // atomically.
    remove_abandoned();
    let private = PrivateFolder::with_room(index.size()).or_else(|_| PrivateFolder::new())?;
    let path = private.path().join("bundle").to_string_lossy().into_owned();
    let mode = write(&path, contents, &index, key)?;
    let attributes = Attributes {
        mode: Some(mode),
        ..Attributes::default()
    };
    machine.write(new.output, Content::CopyOf(&path), &attributes)?;

    let seal = Seal {
        digest: super::digest(&index.text()),
        name: index.name,
        version: index.version,
        machine: index.machine,
        key: key.public().id,
        files: index.files.len(),
    };
    Ok((seal, contents.paths()))
}

fn default_name(output: &str) -> String {
    let file = output.rsplit('/').next().unwrap_or_default();
    file.split('.').next().unwrap_or_default().to_owned()
}

/// The time in seconds, or `SOURCE_DATE_EPOCH`. It orders bundles that do not replace each other's
/// file.
fn time_as_version() -> Result<u64> {
    let seconds = environment::build_time()?.unwrap_or_else(|| now().seconds);
    Ok(u64::try_from(seconds).unwrap_or(0))
}

/// One more than the version of the existing bundle, which must be signed with the same key.
fn next_version(machine: &Linux, output: &str, key: &SecretKey) -> Result<u64> {
    let mut file = match open_regular(output) {
        Ok((file, _)) => file,
        Err(error) if is_missing(&error) => return Ok(1),
        Err(error) => return Err(error),
    };
    let seal = verify(machine, output, &mut file, &[key.public()])
        .map_err(|error| error.doing("finding the next version (set it with --counter)"))?;
    seal.version.checked_add(1).ok_or_else(|| {
        Error::limit(format!(
            "cannot increase the version of {output}: it is at its maximum"
        ))
    })
}

/// Writes the archive to a new file. Returns the file's mode, which reflects the user's umask.
fn write(output: &str, contents: &Contents, index: &Index, key: &SecretKey) -> Result<u32> {
    let fail = |error: std::io::Error| io_fault("write", output, &error);
    let mut out = BufWriter::new(File::create_new(output).map_err(fail)?);
    contents.write(&mut out, index, key)?;
    let file = out.into_inner().map_err(|error| fail(error.into_error()))?;
    let meta = file.metadata().map_err(fail)?;
    Ok(meta.permissions().mode() & 0o777)
}

/// Creates a pair of keys. Neither file may exist.
///
/// # Errors
/// If a file cannot be created, or if the kernel has no secure random numbers yet.
pub fn generate(secret: &str, public: &str) -> Result<super::KeyId> {
    let mut random = [0; 40];
    crate::os::clock::secret(&mut random)
        .map_err(|errno| crate::os::errno::fault("get random bytes from", "the kernel", errno))?;
    let (mut seed, mut id) = ([0; 32], [0; 8]);
    seed.copy_from_slice(&random[..32]);
    id.copy_from_slice(&random[32..]);
    let key = SecretKey::new(seed, id);
    for path in [secret, public] {
        if Path::new(path).exists() {
            return Err(Error::invalid(format!("{path} exists already")));
        }
    }
    for (path, text, mode) in [
        (secret, key.text(), 0o600),
        (public, key.public().text(), 0o644),
    ] {
        let file = OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(mode)
            .open(path);
        let written = file.and_then(|mut file| {
            file.write_all(text.as_bytes())
                .and_then(|()| file.sync_all())
        });
        written.map_err(|error| io_fault("write", path, &error))?;
    }
    Ok(key.public().id)
}
