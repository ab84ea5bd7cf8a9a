//! An archive that came to the machine by other means, such as `file` or scp.
//!
//! Without a record and `creates`, only the archive's own files show whether it was unpacked. It is
//! unpacked if none of them exists, so nothing is overwritten.

use alloc::format;
use alloc::string::String;

use super::{Archive, record};
use crate::error::Result;
use crate::host::{Host, Unpack};
use crate::resource::Known;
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
pub(super) fn need(wanted: &Archive, name: &str, known: &Known, host: &dyn Host) -> Result<Need> {
    let (Some(into), None) = (wanted.extract_parent.as_deref(), &wanted.creates) else {
        return Ok(Need::Nothing);
    };
    if record::exists(name, known, host)? {
        return Ok(Need::Nothing);
    }
    let how = Unpack {
        into,
        last: None,
        uid: None,
        gid: None,
    };
    let options = wanted.unpack_options(name);
    let look = |archive: &str, need| match host.is_never_unpacked(archive, &how, &options) {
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

/// Whether the file `name` belongs neither to root, nor to the user who runs ccm, nor to `owner`.
fn is_of_other_user(wanted: &Archive, name: &str, host: &dyn Host) -> Result<bool> {
    let owner = wanted.attributes(host).ok().and_then(|wanted| wanted.uid);
    let trusted = [Some(0), Some(host.current().0), owner];
    let found = host.stat(name)?;
    Ok(found.is_none_or(|found| !trusted.contains(&Some(found.uid))))
}
