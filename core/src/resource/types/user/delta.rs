//! Lists the differences between the current and desired state of an existing account.

use alloc::string::String;
use alloc::vec::Vec;

use super::State;
use super::password::{password_of, unlocked};
use crate::resource::Deltas;
use crate::resource::system::accounts::{File, Tables};
use crate::text::passwd::{COMMENT, GID, HOME, ID, NAME, SHELL};

/// Lists the differences, without showing the password hash or the keys.
pub(super) fn list(name: &str, seen: &State, deltas: &mut Deltas) {
    let both = [&seen.found, &seen.wanted];
    let [old, new] = both.map(|tables| tables.entry(File::Passwd, name).unwrap_or_default());
    for (what, field) in FIELDS {
        deltas.value(what, old.text(field), new.text(field));
    }
    let [old, new] = both.map(|tables| groups(name, tables));
    deltas.value("groups", &old, &new);
    let [old, new] = both.map(|tables| password_of(name, tables));
    if unlocked(&old) != unlocked(&new) {
        deltas.name("password");
    }
    match (old.starts_with('!'), new.starts_with('!')) {
        (false, true) => deltas.act("lock", ""),
        (true, false) => deltas.act("unlock", ""),
        _ => {}
    }
    if seen.is_homeless {
        deltas.act("create", "home");
    }
    if seen.has_lost_home {
        deltas.name("owner of the home");
    }
    if seen.loses_keys {
        deltas.act("add", "keys to sysupgrade");
    }
    if !seen.key_files.is_empty() {
        deltas.name("authorized_keys");
    }
    deltas.or_name("account files");
}

fn groups(name: &str, tables: &Tables) -> String {
    let groups = tables.groups_of(name);
    let names: Vec<&str> = groups.iter().map(|group| group.text(NAME)).collect();
    names.join(",")
}

const FIELDS: [(&str, usize); 5] = [
    ("uid", ID),
    ("gid", GID),
    ("comment", COMMENT),
    ("home", HOME),
    ("shell", SHELL),
];
