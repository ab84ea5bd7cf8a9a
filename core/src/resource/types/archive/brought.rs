//! An archive that the records do not describe: it came by other means, such as `file` or scp, or
//! its record is lost.
//!
//! Without a record and `creates`, only the archive's own files show whether it was unpacked. It is
//! unpacked if none of them exists, so nothing is overwritten.

use alloc::format;
use alloc::string::String;

use super::{Archive, record};
use crate::error::Result;
use crate::host::{FileKind, Host};
use crate::resource::RunCache;
use crate::text::address;

/// What an archive without a record needs.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Need {
    Nothing,
    /// The archive is unpacked as it is, so its server need not be reachable.
    Unpack,
    /// The archive is fetched from `url`, since it has another content, or belongs to a user who
    /// could have put anything there.
    Replace,
    /// The archive cannot be unpacked.
    Warning(String),
}

/// Examines the regular file `name`. `extract_parent` must not be missing.
pub(super) fn need(
    wanted: &Archive,
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Need> {
    let (Some(into), None) = (wanted.extract_parent.as_deref(), &wanted.creates) else {
        return Ok(Need::Nothing);
    };
    if record::exists(name, cache, host)? {
        return Ok(Need::Nothing);
    }
    let how = wanted.unpacking(name, into);
    let look = |archive: &str, need| match host.is_never_unpacked(archive, &how) {
        Ok(true) => need,
        Ok(false) => Need::Nothing,
        Err(error) => Need::Warning(format!(
            "the archive is left alone, although no file of it was found in {into}: {error}; if it \
             was unpacked in another way, set `creates`"
        )),
    };
    let need = look(name, Need::Unpack);
    if need != Need::Unpack || wanted.checksum.is_some() {
        return Ok(need);
    }
    let source = address::local_path(wanted.url.as_str())?;
    let compared = source.map(|source| (host.same(name, &source), source));
    Ok(match compared {
        Some((Ok(true), _)) => need,
        Some((Ok(false), source)) => look(&source, Need::Replace),
        _ if is_of_other_user(wanted, name, host)? => Need::Replace,
        _ => need,
    })
}

/// Whether the stored archive `name` differs from its local source. That shows a new release even if
/// the record is lost, or describes the other slot of a device with two roots.
pub(super) fn is_other_release(
    wanted: &Archive,
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<bool> {
    let Some(source) = comparable_source(wanted, name, host)? else {
        return Ok(false);
    };
    // A source that is gone counts as unchanged.
    if !matches!(host.same(name, &source), Ok(false)) {
        return Ok(false);
    }
    // Several archives may be stored under one name, and only the last one stays there.
    let manifests = cache.run.manifests.borrow();
    Ok(
        record::is_latest_here(wanted, name, cache, host)? != Some(false)
            && !is_stub(wanted, name, host)
            && manifests.writers(name, cache, host).count() < 2,
    )
}

/// Whether the stored file is not an archive. It may have been replaced to save room.
fn is_stub(wanted: &Archive, name: &str, host: &dyn Host) -> bool {
    // No member exists below a directory that is missing.
    let how = wanted.unpacking(name, "/nonexistent/ccm");
    !matches!(host.is_never_unpacked(name, &how), Ok(true))
}

/// The path of a local source, if only its content identifies the release, and the stored archive is
/// there and not empty.
pub(super) fn comparable_source(
    wanted: &Archive,
    name: &str,
    host: &dyn Host,
) -> Result<Option<String>> {
    if wanted.checksum.is_some() || wanted.cleanup || address::is_remote(wanted.url.as_str()) {
        return Ok(None);
    }
    match host.stat(name)? {
        Some(found) if found.kind == FileKind::Regular && found.size > 0 => {
            address::local_path(wanted.url.as_str())
        }
        _ => Ok(None),
    }
}

/// Whether the file `name` belongs neither to root, nor to the user who runs ccm, nor to `owner`.
fn is_of_other_user(wanted: &Archive, name: &str, host: &dyn Host) -> Result<bool> {
    let owner = wanted.attributes(host).ok().and_then(|wanted| wanted.uid);
    let trusted = [Some(0), Some(host.current().0), owner];
    let found = host.stat(name)?;
    Ok(found.is_none_or(|found| !trusted.contains(&Some(found.uid))))
}
