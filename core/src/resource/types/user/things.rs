//! Lists the things of a `user`, for `ccm check --since`.

use alloc::format;

use super::key::Key;
use super::login::KEYS;
use super::{Ensure, User};
use crate::resource::things::{Detail, Mark, Noun, Things, key, path_key};

pub(super) fn list(user: &User, name: &str, detail: Detail, to: &mut Things) {
    let account = key(&["user", name]);
    // A check expands `~name` to the usual home, whatever `home` says.
    let usual = match name {
        "root" => "/root".into(),
        _ => format!("/home/{name}"),
    };
    let (home, home_key) = (user.home.as_deref().map(path_key), key(&["home", name]));
    if user.ensure == Ensure::Absent {
        to.removes(&account);
        // The group of the same name is removed with its user.
        to.names(&key(&["group", name]));
        if user.remove_home {
            to.removes(&home_key);
            to.removes(&usual);
        }
        return;
    }
    to.has(Noun::The("account"), &account);
    let home = home.unwrap_or(usual);
    to.goes_with(&home, home_key);
    if user.needs_home(&home) {
        to.mark(&home, &[Mark::Named, Mark::Closed, Mark::Needed]);
    }
    let groups = key(&[&account, "groups"]);
    (user.groups.iter()).for_each(|group| to.membership(name, group));
    if let Some(group) = &user.group {
        to.names(&key(&[&groups, group]));
    }
    if user.only_groups {
        to.mark(&groups, &[Mark::Covers]);
    }
    let (keys, file) = (key(&[&account, "keys"]), format!("{home}/{KEYS}"));
    for public in user.key_lines().filter_map(Key::parse) {
        to.entry(Noun::A("key"), &key(&[&keys, public.encoded]), &file, true);
    }
    if detail == Detail::WithoutKeys {
        to.has_unknown(&keys);
    }
    if !user.authorized_keys.is_empty() || detail == Detail::WithoutKeys {
        to.names(&file);
        to.names(&format!("{home}/.ssh"));
    }
    if user.only_keys {
        to.mark(&keys, &[Mark::Covers]);
        to.mark(&file, &[Mark::Named, Mark::Covers]);
    }
}
