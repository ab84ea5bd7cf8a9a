//! `source`: a package in a local file.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Manager, Package, call};
use crate::error::{Error, Result};
use crate::host::{FileKind, Host};

/// How a manager installs files. In these commands `<name>` is the path.
#[derive(Debug)]
pub(super) struct Files {
    /// The file extension. The managers treat an argument without it as a package name.
    pub(super) ending: &'static str,
    /// Pipelines that print a package file's name and version, one for each file format.
    pub(super) describe: &'static [&'static str],
    pub(super) install: &'static str,
    /// Options for a first attempt that needs no network.
    pub(super) offline: &'static str,
}

/// Reads the version from the package file in `source`; `None` if there is no `source`.
///
/// # Errors
/// When the file is not the package and version that the resource names.
pub(super) fn version(
    wanted: &Package,
    name: &str,
    manager: &Manager,
    host: &dyn Host,
) -> Result<Option<String>> {
    let Some(path) = wanted.file() else {
        return Ok(None);
    };
    let fault = |text: &str| Error::invalid(format!("source {path} {text}")).about("source");
    let Files {
        ending, describe, ..
    } = manager.files;
    if !path.ends_with(ending) {
        return Err(fault(&format!(
            "must end with {ending} for {}",
            manager.offer.name
        )));
    }
    match host.stat_target(path)? {
        None => return Err(fault("does not exist").with_missing(path)),
        Some(stat) if stat.kind != FileKind::Regular => return Err(fault("is not a file")),
        Some(_) => {}
    }
    let mut failure = fault("cannot be read as a package");
    let read = describe.iter().find_map(|pipeline| {
        read(pipeline, path, host).unwrap_or_else(|error| {
            // With `--root`, report the command's error instead: the file may be fine, but the
            // program may be built for another architecture.
            if host.is_offline() {
                failure = error;
            } else if let Some((program, _)) = pipeline.split_once(' ')
                && host.find(program).is_none()
            {
                failure = fault(&format!(
                    "cannot be read as a package: its format may need `{program}`, which is not \
                     installed"
                ));
            }
            None
        })
    });
    let (inside, version) = read.ok_or(failure)?;
    if name.split(':').next() != Some(&inside) {
        return Err(fault(&format!("contains package {inside}, not {name}")));
    }
    match wanted.ensure.version() {
        Some(other) if (manager.compare)(&version, other).is_ne() => {
            Err(fault(&format!("has version {version}, not {other}")))
        }
        _ => Ok(Some(version)),
    }
}

/// Prefixes a relative path with `./`, so that it cannot be mistaken for an option, URL or package
/// name.
pub(super) fn argument(path: &str) -> String {
    let start = if path.starts_with('/') { "" } else { "./" };
    [start, path].concat()
}

/// Runs `pipeline` on the package file at `path`, and returns the package's name and version;
/// `None` if the file has another format.
fn read(pipeline: &str, path: &str, host: &dyn Host) -> Result<Option<(String, String)>> {
    let mut bytes = Vec::new();
    for line in pipeline.split(" | ") {
        let mut command = call::command(&call::words(line, &[&argument(path)], ""), host);
        command.input = bytes;
        let output = host.ask(&command)?;
        if output.code != 0 {
            return Ok(None);
        }
        bytes = output.stdout;
    }
    let text = String::from_utf8_lossy(&bytes);
    let field = |keys: [&str; 3]| {
        let value = text
            .lines()
            .find_map(|line| keys.iter().find_map(|key| line.strip_prefix(key)));
        Some(value?.trim().trim_matches(['"', '\'']).into())
    };
    let name = field(["Package:", "pkgname =", "  name:"]);
    Ok(name.zip(field(["Version:", "pkgver =", "  version:"])))
}
