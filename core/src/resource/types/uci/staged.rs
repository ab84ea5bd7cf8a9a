//! Finds uncommitted changes of `uci set`, which override the file for the programs that read it.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;

use super::{Path, Uci, file_of};
use crate::error::{Error, Lint};
use crate::host::Host;
use crate::resource::review::finding;
use crate::resource::system::uci::{Selector, UciFile};
use crate::resource::{Common, RunCache};
use crate::value::{NameSet, Text};

/// The finding that staged changes name an option of a resource, or its whole section.
pub(super) fn examine(
    uci: &Uci,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<Error> {
    let file = file_of(common);
    let staged = read(file, cache, host)?;
    let path = Path::parse(&common.name)?;
    let section = match path.section {
        Selector::Named(name) => name.into(),
        selector => UciFile::read(file, cache, host)
            .ok()?
            .config
            .find(selector)?
            .name(),
    };
    let selecting = path
        .section
        .conditions()
        .into_iter()
        .map(|(option, _)| option);
    let mut options = uci.options.names().chain(path.option).chain(selecting);
    let is_staged = staged.contains(&section)
        || options.any(|option| staged.contains(&format!("{section}.{option}")));
    is_staged.then(|| finding(Lint::StagedChanges, text(file), true))
}

/// The warning for a resource that is about to write a file with any staged changes. They identify
/// an unnamed section by position, so each edit of the file can affect them.
pub(super) fn warning(common: &Common, cache: &RunCache, host: &dyn Host) -> Option<String> {
    let file = file_of(common);
    read(file, cache, host)?;
    common.allowed.warning(Lint::StagedChanges, &text(file))
}

/// The sections and options that have staged changes. `None` if there are none.
fn read(file: &str, cache: &RunCache, host: &dyn Host) -> Option<Rc<NameSet>> {
    let staged = cache.parsed(&format!("/tmp/.uci/{file}"), host, &|text| Ok(names(text)));
    staged.ok().filter(|names| !names.is_empty())
}

fn text(file: &str) -> String {
    format!(
        "/tmp/.uci/{file} has changes that were not committed, and they override the file: \
         run `uci commit {file}` or `uci revert {file}`"
    )
}

/// Collects `lan.mtu` from the line `network.lan.mtu='1400'`, and `guest` from `-network.guest`.
fn names(text: &[u8]) -> NameSet {
    let text = String::from_utf8_lossy(text);
    let paths = text.lines().filter_map(|line| line.split('=').next());
    let names = paths.filter_map(|path| Some(path.split_once('.')?.1));
    names.map(Text::from).collect()
}
