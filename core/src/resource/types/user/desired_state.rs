//! Lists the state that a `user` resource enforces, so that conflicting resources can be detected.

use alloc::format;
use alloc::string::ToString;

use super::key::Key;
use super::login::KEYS;
use super::{Ensure, User};
use crate::resource::DesiredState;
use crate::resource::system::accounts::File;
use crate::resource::system::settings::{account, groups_of};
use crate::text::path;

pub(super) fn list(user: &User, name: &str, to: &mut DesiredState) {
    to.flag(account("user", name), user.ensure == Ensure::Present);
    to.entry(
        File::Passwd.path(),
        "accounts",
        user.ensure == Ensure::Present,
    );
    if user.ensure == Ensure::Absent {
        return to.only(&groups_of(name), [].into_iter());
    }
    let (uid, locked) = (
        user.uid.map(|it| it.to_string()),
        user.locked.map(|it| it.to_string()),
    );
    for (key, value) in [
        ("uid", uid.as_deref()),
        ("comment", user.comment.as_deref()),
        ("home", user.home.as_deref()),
        ("shell", user.shell.as_deref()),
        ("password", user.password.as_deref()),
        ("locked", locked.as_deref()),
    ] {
        if let Some(value) = value {
            to.value(format!("`{key}` of user {name}"), value);
        }
    }
    if let Some(group) = &user.group {
        to.account("", &format!("`group` of user {name}"), group);
    }
    // Only the machine knows which name a number stands for.
    let is_name = |group: &str| group.parse::<u32>().is_err();
    for group in user.groups.iter().filter(|group| is_name(group)) {
        to.flag(account("group", group), true);
        to.member(&groups_of(name), group, true);
    }
    if user.only_groups && user.groups.iter().all(|group| is_name(group)) {
        to.only(&groups_of(name), user.groups.iter().map(|it| &**it));
    }
    list_keys(user, name, to);
    list_files(user, name, to);
}

fn list_keys(user: &User, name: &str, to: &mut DesiredState) {
    let list = format!("the keys of {name}");
    for line in user.key_lines() {
        to.member(&list, line, true);
        // Two different lines for the same key conflict, because each replaces the other.
        if let Some(key) = Key::parse(line) {
            to.value(format!("{list}\nline of {}", key.encoded), line);
        }
    }
    if user.only_keys {
        to.only(&list, user.key_lines());
    }
}

/// Lists the home directory and the key files. Without `home`, the account is assumed to have the
/// default home directory.
fn list_files(user: &User, name: &str, to: &mut DesiredState) {
    let usual = if name == "root" {
        "/root".into()
    } else {
        format!("/home/{name}")
    };
    let home = user.home.as_deref().unwrap_or(&usual);
    if user.needs_home(home) {
        to.exists(home, true);
    }
    let has_keys = !user.authorized_keys.is_empty();
    if has_keys || user.only_keys {
        to.entry(&path::join(&[home, KEYS]), "keys", has_keys);
    }
    if (has_keys || user.only_keys) && name == "root" {
        to.entry("/etc/dropbear/authorized_keys", "keys", false);
    }
}
