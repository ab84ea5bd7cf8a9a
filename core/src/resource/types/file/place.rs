//! `follow: true`: the file that a symlink leads to, as one on a persistent partition.

use alloc::borrow::Cow;

use super::File;
use crate::error::Result;
use crate::host::Host;
use crate::resource::Common;
use crate::resource::system::real_path;

/// The properties with the path to manage as the name.
///
/// # Errors
/// Another user could change where the symlinks lead, and so have any file overwritten.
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
