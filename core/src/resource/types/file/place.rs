//! Finds the path that a resource writes. With `follow: true` that is a symlink's target, for example
//! a file on a persistent partition.

use alloc::borrow::Cow;

use super::{Ensure, File};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::{numbered, real_path};
use crate::resource::{Common, RunCache};

/// As [`followed`], and gives a disabled init script the name that it has now.
pub(super) fn of<'a>(
    wanted: &File,
    common: &'a Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Cow<'a, Common>> {
    let is_file = wanted.ensure == Ensure::Present;
    let Some(script) = numbered::disabled(&common.name, cache, host).filter(|_| is_file) else {
        return followed(wanted, common, host);
    };
    let mut common = common.clone();
    common.name = script.into();
    Ok(Cow::Owned(followed(wanted, &common, host)?.into_owned()))
}

/// Returns `common` with the symlinks in its name resolved, if `follow` is set.
///
/// # Errors
/// Another user could redirect the symlinks, and so make ccm overwrite an arbitrary file.
pub(super) fn followed<'a>(
    wanted: &File,
    common: &'a Common,
    host: &dyn Host,
) -> Result<Cow<'a, Common>> {
    if !wanted.follow {
        return Ok(Cow::Borrowed(common));
    }
    let mut common = common.clone();
    common.name = real_path::trusted(&common.name, host)?.into();
    Ok(Cow::Owned(common))
}
