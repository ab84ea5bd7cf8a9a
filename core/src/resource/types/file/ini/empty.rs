//! `{name: {}}` at the top level of `values`: a key without a value, or a section without keys.
//!
//! `name` is a key in `config.txt` and in a file without sections. Elsewhere it is a section, which
//! `absent` removes only while it is empty. `{"": {key: {}}}` is always a key.

use super::dialect::{Dialect, Program, is_one_of};
use super::read::{Item, Kind, Parts, header, separator};
use super::wanted::named;
use crate::resource::types::file::settings::Edit;
use crate::resource::types::file::values::Setting;
use crate::value::{NameMap, Text};

/// Decides whether `{name: {}}` is a flag (a key without a value) or a section. A name that is
/// already in the file keeps its current role.
pub(super) struct Flags {
    dialect: Dialect,
    /// Maps names in the file to `true` for a key without a value and `false` for a section.
    known: NameMap<bool>,
    has_sections: bool,
}

impl Flags {
    pub(super) fn of(items: &[Item<'_>], edit: Edit<'_>, dialect: Dialect) -> Self {
        let has = |kind| items.iter().any(|it| it.kind == kind);
        let is_section = |(name, setting): &(Text, Setting)| {
            matches!(setting, Setting::Map(keys) if !keys.is_empty()) && !name.is_empty()
        };
        let will_have_sections =
            edit.members.iter().any(is_section) || SECTIONED.contains(&dialect.program);
        let mut known = NameMap::default();
        let is_needed = edit.members.iter().any(|(_, it)| is_empty_map(it));
        for Item { line, kind, .. } in items.iter().filter(|_| is_needed) {
            if let (Kind::Header, Some(name)) = (kind, header(line)) {
                known.insert(dialect.name(name).into(), false);
            } else if *kind == Kind::Entry && separator(line).is_none() {
                let name = dialect.key(&line[Parts::of(line, None, false).key]);
                if known.get(&name).is_none() {
                    known.insert(name.into(), true);
                }
            }
        }
        Self {
            dialect,
            known,
            has_sections: has(Kind::Header) || (!has(Kind::Entry) && will_have_sections),
        }
    }

    pub(super) fn is_flag(&self, name: &str) -> bool {
        let find = |name: &str| self.known.get(name).copied();
        if name.is_empty() || find(&self.dialect.name(name.as_bytes())) == Some(false) {
            false
        } else if self.dialect.program == Program::RaspberryPi {
            !is_one_of(name, FILTERS)
        } else {
            !self.has_sections
                || named(name.as_bytes()).is_some()
                || find(&self.dialect.key(name.as_bytes())).is_some()
        }
    }
}

pub(super) fn is_empty_map(setting: &Setting) -> bool {
    matches!(setting, Setting::Map(keys) if keys.is_empty())
}

/// The programs that read no keys outside of sections.
const SECTIONED: [Program; 6] = [
    Program::Git,
    Program::MySql,
    Program::Php,
    Program::PhpFpm,
    Program::Samba,
    Program::Systemd,
];

/// The section names of a Raspberry Pi's config.txt that filter by model or boot mode.
const FILTERS: &str = "all none tryboot pi0 pi0w pi02 pi1 pi2 pi3 pi3+ pi4 pi400 pi5 pi500 \
                       cm0 cm1 cm3 cm3+ cm4 cm4s cm5";
