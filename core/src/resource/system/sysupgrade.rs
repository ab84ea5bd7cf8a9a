//! The files that OpenWrt's `sysupgrade` keeps.
//!
//! A firmware upgrade preserves only the files named in a keep list. When a resource type itself
//! chooses where to store a setting, it adds that file to ccm's keep list. Paths named in a
//! manifest are not added, since an old program or feed can break the new firmware.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::entries::{self, Entries};
use super::optional::leads_somewhere;
use super::text_file::{Edits, TextFile};
use crate::error::Result;
use crate::host::Host;
use crate::resource::{RunCache, Writes};
use crate::text::path;

/// The path prefixes that OpenWrt preserves by default.
const KEPT: [&str; 2] = ["/etc/dropbear/", "/etc/sysctl.conf"];

/// Queues an edit that adds `files` to ccm's keep list, unless they are already preserved or the
/// system has no `sysupgrade`.
pub(crate) fn keep(
    files: &[&str],
    cache: &RunCache,
    host: &dyn Host,
    edits: &mut Edits<'_>,
) -> Result<()> {
    let Some(list) = own_list(cache, host)? else {
        return Ok(());
    };
    let mut paths = Writes::default();
    for file in files
        .iter()
        .filter(|it| !KEPT.iter().any(|kept| it.starts_with(kept)))
    {
        // The list must name itself, or it would be gone after the first upgrade.
        paths.file(list);
        paths.followed(file, host)?;
    }
    let file = TextFile::at(list, host)?;
    let listed = file.parsed(cache, host, &|text| Ok(Entries::parse(text, key_of)))?;
    // Write blanks as `?`: the shell splits the lines at blanks, and then expands patterns.
    let lines = paths.files().map(|it| it.replace(char::is_whitespace, "?"));
    let missing: Vec<String> = lines.filter(|it| listed.get(it).is_empty()).collect();
    if !missing.is_empty() {
        let add = |text: Vec<u8>, line: &String| entries::set(&text, key_of, line, Some(line));
        let edit = move |old: &[u8]| Ok(missing.iter().fold(old.into(), add));
        edits.add(file, Box::new(edit));
    }
    Ok(())
}

/// Adds the path of the keep list, which [`keep`] writes, to `to`.
pub(crate) fn list(cache: &RunCache, host: &dyn Host, to: &mut Writes) -> Result<()> {
    own_list(cache, host)?.map_or(Ok(()), |list| to.followed(list, host))
}

/// The path of ccm's keep list. `None` if this system does not use `sysupgrade`.
pub(crate) fn own_list(cache: &RunCache, host: &dyn Host) -> Result<Option<&'static str>> {
    let Some(list) = cache.layout(host)?.upgrade_list else {
        return Ok(None);
    };
    Ok(leads_somewhere(&path::parent(list), host)?.then_some(list))
}

fn key_of(line: &str) -> Option<String> {
    Some(line.trim().into())
}
