//! Warnings about others that change the same section: resources, and users of `uci set`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::host::Host;
use crate::resource::Known;
use crate::resource::system::uci::{Change, UciFile, Wanted};
use crate::value::NameMap;

/// Notes what a resource needs, and names what an earlier one has needed with another value.
pub(super) fn contested(file: &str, change: &Change<'_>, known: &Known) -> Vec<String> {
    let section = format!("{file}.{}", change.section);
    let mut claims = known.uci_values.borrow_mut();
    let mut warnings = Vec::new();
    let mut claim = |name: &str, value: String| {
        let earlier = claims.insert(name.into(), value.clone());
        if earlier.is_some_and(|earlier| earlier != value) {
            warnings.push(format!(
                "an earlier resource manages {name} differently, so each run changes it twice"
            ));
        }
    };
    let Wanted::Present { kind, options } = &change.wanted else {
        claim(&section, "absent".into());
        return warnings;
    };
    if kind.is_some() {
        claim(&section, "present".into());
    }
    for (option, setting) in options {
        let statements = setting.statements();
        let words = statements
            .iter()
            .flat_map(|(word, value)| [word, value, "\n"]);
        claim(&format!("{section}.{option}"), words.collect());
    }
    warnings
}

/// A warning about changes that were not committed. Programs see them in place of the file.
///
/// They name an unnamed section by its position, so any change of the file can concern them.
pub(super) fn staged(
    file: &str,
    change: &Change<'_>,
    will_write: bool,
    known: &Known,
    host: &dyn Host,
) -> Option<String> {
    let path = format!("/tmp/.uci/{file}");
    let staged = known.parsed(&path, host, &|text| Ok(sections(text))).ok()?;
    let has_section = || {
        let config = UciFile::read(file, known, host).ok()?.config;
        staged.get(&config.find(change.section)?.name).copied()
    };
    (!staged.is_empty() && (will_write || has_section().is_some())).then(|| {
        format!(
            "{path} has changes that were not committed, and they win over the file: \
             run `uci commit {file}` or `uci revert {file}`"
        )
    })
}

/// The sections in lines such as `network.lan.mtu='1400'` and `-network.guest`.
fn sections(text: &[u8]) -> NameMap<usize> {
    let text = String::from_utf8_lossy(text);
    let names = text
        .lines()
        .filter_map(|line| line.split(['.', '=']).nth(1));
    names.map(|name| (name.into(), 0)).collect()
}
