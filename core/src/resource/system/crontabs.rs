//! The directory in which cron has a table for each user. `cron` edits the tables, `user` removes them.

use alloc::format;

use super::text_file::TextFile;
use crate::error::Result;
use crate::host::{Attributes, FileKind, Host};
use crate::resource::Known;
use crate::text::lines;

/// Removes the table of a user.
pub(crate) fn remove_table(user: &str, known: &Known, host: &mut dyn Host) -> Result<()> {
    for folder in known.layout(host)?.cron_tables {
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

/// Adds a user to the file that BusyBox looks for each minute. It reads the tables of these users
/// again, and removes the file.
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
    // The daemon may remove the file while it is read.
    if file.differs(&add, host).unwrap_or(true) {
        file.write(&add, host)?;
    }
    Ok(())
}

/// The name of the file of [`announce`].
pub(crate) const UPDATES: &str = "cron.update";
