//! Shared names for settings that several types can change, so that their [`DesiredState`] can be
//! compared.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::entries::{self, Entries};
use super::uci::Setting;
use crate::resource::DesiredState;

pub(crate) const TIME_ZONE: &str = "the time zone";

/// The setting name of a kernel parameter, given its path below `/proc/sys`.
pub(crate) fn parameter(path: &str) -> String {
    path.replace('/', ".")
}

/// The setting name for whether a user or group exists.
pub(crate) fn account(kind: &str, name: &str) -> String {
    format!("`ensure` of {kind} {name}")
}

/// The setting name for a user's group memberships.
pub(crate) fn groups_of(user: &str) -> String {
    format!("the groups of {user}")
}

/// Records the desired value of the UCI option `name`, such as `network.lan.proto`, in `to`.
pub(crate) fn uci_option(name: &str, setting: &Setting, to: &mut DesiredState) {
    let statements = setting.statements();
    let words = statements
        .iter()
        .flat_map(|(word, value)| [word, value, "\n"]);
    to.value(name, words.collect::<String>());
    // Also record the value as a list, since other resources may add or remove single items. A
    // plain option is split into words.
    match setting {
        Setting::Option(words) => to.only(name, words.split_ascii_whitespace()),
        Setting::List(values) => to.only(name, values.iter().map(|it| &**it)),
    }
}

/// Records the desired value of `option` in OpenWrt's `system` section, and that
/// `/etc/config/system` is edited.
pub(crate) fn system_option(option: &str, value: &str, to: &mut DesiredState) {
    let name = format!("system.@system[0].{option}");
    uci_option(&name, &Setting::Option(value.into()), to);
    to.entry(&super::uci::path("system"), "uci", false);
}

/// Simulates adding or removing the line for `name` in an account file. The line's other fields are
/// ignored.
pub(crate) fn with_account(old: &[u8], name: &str, is_present: bool) -> Vec<u8> {
    let key_of = |line: &str| Some(line.split_once(':')?.0.into());
    if Entries::parse(old, key_of).get(name).is_empty() != is_present {
        return old.into();
    }
    entries::set(old, key_of, name, is_present.then_some(&format!("{name}:")))
}
