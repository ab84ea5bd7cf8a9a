//! `source`: a package in a local file.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Manager, Package, call};
use crate::error::{Error, LackKind, Result};
use crate::host::{FileKind, Host};

/// How a manager installs files. In these commands `<name>` is the path.
#[derive(Debug)]
pub(super) struct Files {
    /// The file extension. The managers treat an argument without it as a package name.
    pub(super) ending: &'static str,
    /// Pipelines that print a package file's name and version, one for each file format.
    pub(super) describe: &'static [&'static str],
    pub(super) install: &'static str,
    /// Replaces another build of the same version.
    pub(super) reinstall: &'static str,
    /// Reads the names of the installed packages from the output of a transaction.
    pub(super) installed: fn(&str) -> Vec<String>,
    pub(super) method: Method,
}

/// How to make a manager install the given files, with and without a network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Method {
    /// Link them in a private cache of apt; see `archives`.
    Archives,
    /// Hide opkg's feeds; see `feeds`.
    Feeds,
    /// Make a first attempt that needs no network.
    Offline {
        options: &'static str,
        /// Lists the packages that files recommend, which that attempt would leave out.
        recommended: Option<&'static str>,
    },
}

/// The version that makes apt keep the installed build. For a number, it prefers a mirror's build.
pub(super) const INSTALLED_BUILD: &str = "installed";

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
    let fault = |text: &str| fault(path, text);
    let ending = manager.files.ending;
    if !path.ends_with(ending) {
        return Err(fault(&format!(
            "must end with {ending} for {}",
            manager.info.name
        )));
    }
    match host.stat_target(path)? {
        None => return Err(fault("does not exist").lacking(LackKind::Path, path)),
        Some(stat) if stat.kind != FileKind::Regular => return Err(fault("is not a file")),
        Some(_) => {}
    }
    let (inside, version) = describe(path, manager, host)?;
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

/// The name and version of the package in the file at `path`.
pub(super) fn describe(path: &str, manager: &Manager, host: &dyn Host) -> Result<(String, String)> {
    let fault = |text: &str| fault(path, text);
    let mut failure = fault("cannot be read as a package");
    let read = manager.files.describe.iter().find_map(|pipeline| {
        read(pipeline, path, host).unwrap_or_else(|error| {
            // With `--root`, report the command's error instead: the file may be fine, but the
            // program may be built for another architecture. An interrupted run starts none.
            if host.is_offline() || host.stop_requested().is_some() {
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
    read.ok_or(failure)
}

fn fault(path: &str, text: &str) -> Error {
    Error::invalid(format!("source {path} {text}")).about("source")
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
