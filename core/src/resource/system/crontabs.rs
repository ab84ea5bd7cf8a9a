//! The directory of per-user crontabs. The `cron` type edits them, and the `user` type removes
//! them.

use alloc::format;

use super::text_file::TextFile;
use crate::error::Result;
use crate::host::{Attributes, FileKind, Host};
use crate::resource::RunCache;
use crate::text::lines;

/// Removes a user's crontab.
pub(crate) fn remove_table(user: &str, cache: &RunCache, host: &mut dyn Host) -> Result<()> {
    for folder in cache.layout(host)?.cron_tables {
        let path = format!("{folder}/{user}");
        if host
            .stat(&path)?
            .is_some_and(|it| it.kind != FileKind::Directory)
        {
            host.remove(&path)?;
        }
    }
    Ok(())
}

/// Adds a user to `cron.update`. BusyBox's crond checks this file every minute, reloads the listed
/// users' crontabs, and deletes it.
pub(crate) fn announce(folder: &str, user: &str, host: &mut dyn Host) -> Result<()> {
    let mut file = TextFile::at(&format!("{folder}/{UPDATES}"), host)?;
    file.attributes = Attributes::of_mode(0o600);
    let add = |old: &[u8]| {
        let mut new = old.to_vec();
        if !lines::split(old).any(|line| lines::text(line) == user) {
            lines::push(&mut new, user);
        }
        Ok(new)
    };
    // Write the file if reading fails, since crond may delete it at any moment.
    if file.differs(&add, host).unwrap_or(true) {
        file.write(&add, host)?;
    }
    Ok(())
}

/// The file that tells BusyBox's crond which crontabs to reload. See [`announce`].
pub(crate) const UPDATES: &str = "cron.update";
