//! Warns about uncommitted `uci set` changes that affect a managed section.

use alloc::format;
use alloc::string::String;

use crate::host::Host;
use crate::resource::Known;
use crate::resource::system::uci::{Selector, UciFile};
use crate::value::{NameSet, Text};

/// Returns a warning about uncommitted changes, which override the file for programs that read it.
///
/// Such changes identify an unnamed section by position, so any edit of the file can affect them.
pub(super) fn staged(
    file: &str,
    section: Option<Selector<'_>>,
    will_write: bool,
    known: &Known,
    host: &dyn Host,
) -> Option<String> {
    let path = format!("/tmp/.uci/{file}");
    let staged = known.parsed(&path, host, &|text| Ok(sections(text))).ok()?;
    let has_section = || {
        let config = UciFile::read(file, known, host).ok()?.config;
        Some(staged.contains(&config.find(section?)?.name()))
    };
    (!staged.is_empty() && (will_write || has_section() == Some(true))).then(|| {
        format!(
            "{path} has changes that were not committed, and they override the file: \
             run `uci commit {file}` or `uci revert {file}`"
        )
    })
}

/// Collects the section names from lines such as `network.lan.mtu='1400'` and `-network.guest`.
fn sections(text: &[u8]) -> NameSet {
    let text = String::from_utf8_lossy(text);
    let names = text
        .lines()
        .filter_map(|line| line.split(['.', '=']).nth(1));
    names.map(Text::from).collect()
}
