//! Finds uncommitted changes of `uci set`, which override the file for the programs that read it.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;

use super::{Path, file_of};
use crate::error::{Error, Lint};
use crate::host::Host;
use crate::resource::review::finding;
use crate::resource::system::uci::{Selector, UciFile};
use crate::resource::{Common, RunCache};
use crate::value::{NameSet, Text};

/// The finding that staged changes name the section of a resource.
pub(super) fn examine(common: &Common, cache: &RunCache, host: &dyn Host) -> Option<Error> {
    let file = file_of(common);
    let staged = read(file, cache, host)?;
    let name = match Path::parse(&common.name)?.section {
        Selector::Named(name) => name.into(),
        selector => UciFile::read(file, cache, host)
            .ok()?
            .config
            .find(selector)?
            .name(),
    };
    (staged.contains(&name)).then(|| finding(Lint::StagedChanges, text(file), true))
}

/// The warning for a resource that is about to write a file with any staged changes. They identify
/// an unnamed section by position, so each edit of the file can affect them.
pub(super) fn warning(common: &Common, cache: &RunCache, host: &dyn Host) -> Option<String> {
    let file = file_of(common);
    read(file, cache, host)?;
    common.allowed.warning(Lint::StagedChanges, &text(file))
}

/// The sections that have staged changes. `None` if there are none.
fn read(file: &str, cache: &RunCache, host: &dyn Host) -> Option<Rc<NameSet>> {
    let staged = cache.parsed(&format!("/tmp/.uci/{file}"), host, &|text| {
        Ok(sections(text))
    });
    staged.ok().filter(|sections| !sections.is_empty())
}

fn text(file: &str) -> String {
    format!(
        "/tmp/.uci/{file} has changes that were not committed, and they override the file: \
         run `uci commit {file}` or `uci revert {file}`"
    )
}

/// Collects the section names from lines such as `network.lan.mtu='1400'` and `-network.guest`.
fn sections(text: &[u8]) -> NameSet {
    let text = String::from_utf8_lossy(text);
    let names = text
        .lines()
        .filter_map(|line| line.split(['.', '=']).nth(1));
    names.map(Text::from).collect()
}
