//! Lists the things of a `uci` resource, for `ccm check --since`.

use alloc::format;
use alloc::string::{String, ToString};

use super::path::Path;
use super::purge::Purge;
use super::{Ensure, Uci};
use crate::resource::system::uci::{self, Config, Selector, Setting, Wanted};
use crate::resource::things::{Detail, Mark, Noun, Things, key};

pub(super) fn list(uci: &Uci, name: &str, detail: Detail, to: &mut Things) {
    if let Some(Purge { file, kind }) = Purge::parse(name).filter(|_| uci.purge) {
        return to.mark(&of_kind(file, kind), &[Mark::Covers]);
    }
    let Some(path) = Path::parse(name) else {
        return;
    };
    let section = section_key(&path);
    let (file, is_present) = (uci::path(path.file), uci.ensure == Ensure::Present);
    let Wanted::Present { kind, options } = uci.change(&path, &Config::default()).wanted else {
        return to.removes(&section);
    };
    // A resource for one option also protects its section from `purge`.
    to.names(&section);
    if kind.is_some() {
        to.entry(Noun::The("section"), &section, &file, true);
    }
    let selected = match path.section {
        Selector::Named(_) => kind,
        Selector::Numbered(kind, _)
        | Selector::ByOption(kind, ..)
        | Selector::ByOptions(kind, _) => Some(kind),
    };
    if let Some(kind) = selected {
        to.goes_with(&section, of_kind(path.file, kind));
    }
    // A preview has no `values`.
    let lacks_values = detail != Detail::All && path.option.is_some() && uci.value.is_none();
    for (option, setting) in &options {
        let option = key(&[&section, option]);
        if uci.merges(&path) {
            to.names(&option);
            for value in &uci.values {
                let member = key(&[&option, value]);
                to.entry(Noun::A("list value"), &member, &file, is_present);
            }
            if lacks_values {
                to.has_unknown(&option);
            }
        } else if is_present && (lacks_values || !setting.statements().is_empty()) {
            to.entry(Noun::A("setting"), &option, &file, true);
            to.mark(&option, &[Mark::Covers]);
            // A later revision may only add to this list.
            if let Setting::List(values) = setting {
                for value in values {
                    to.has_in(Noun::A("list value"), &key(&[&option, value]), &file);
                }
            }
        } else {
            to.removes(&option);
        }
    }
}

pub(super) fn section_key(path: &Path<'_>) -> String {
    key(&["uci", path.file, &spelling(path.section)])
}

/// The key of all sections of a type.
pub(super) fn of_kind(file: &str, kind: &str) -> String {
    key(&["sections", file, kind])
}

/// One spelling for all selectors that have the same conditions.
fn spelling(section: Selector<'_>) -> String {
    let (Selector::ByOption(kind, ..) | Selector::ByOptions(kind, _)) = section else {
        return section.to_string();
    };
    let mut conditions = section.conditions();
    conditions.sort_unstable();
    let add = |text: String, (option, value)| format!("{text}\n{option}={value}");
    conditions.into_iter().fold(format!("@{kind}"), add)
}
