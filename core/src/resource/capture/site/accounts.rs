//! The resources for users, and for the groups that users and files need.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::list::{List, Properties};
use super::{Draft, SECRET};
use crate::resource::capture::snapshot::{Account, Permissions, Snapshot};
use crate::resource::system::accounts::check_name;
use crate::value::{NameMap, Text};

pub(super) fn groups(snapshot: &Snapshot) -> List {
    let of_paths = permissions(snapshot).map(|(_, permissions)| &permissions.group);
    let mut groups = NameMap::default();
    let mut add = |group: &Account| {
        if can_create(group) {
            groups.insert(group.name.clone(), group.id);
        }
    };
    of_paths
        .filter(|group| group.is_regular())
        .for_each(&mut add);
    for user in snapshot.users.values() {
        user.groups.values().for_each(&mut add);
        add(&user.group);
    }
    let mut list = List::new("group");
    for (name, gid) in groups.iter() {
        list.add(name, numbered("gid", *gid));
    }
    list
}

pub(super) fn users(snapshot: &Snapshot, draft: &mut Draft) -> List {
    let mut list = List::new("user");
    for (name, user) in snapshot.users.iter() {
        let properties = numbered("uid", user.uid)
            .text("group", &user.group.name)
            .texts("groups", user.groups.keys())
            .text("comment", &user.comment)
            .text("home", &user.home)
            .value("create_home", (!user.has_home).then_some(false))
            .text("shell", &user.shell);
        let properties = with_password(properties, name, &user.password, draft);
        list.add(name, properties.texts("authorized_keys", user.keys.iter()));
    }
    list
}

fn with_password(properties: Properties, user: &str, field: &str, draft: &mut Draft) -> Properties {
    let locked = (!field.is_empty()).then(|| field.starts_with('!'));
    let properties = if field.contains('$') {
        draft.note(SECRET, &format!("user#{user}"), "password");
        properties.template("password", &draft.secrets.add(user, "password", "", field))
    } else {
        properties.text("password", field)
    };
    properties.value("locked", locked)
}

/// A warning for each owner that neither the site nor a package would create.
pub(super) fn missing_owners(snapshot: &Snapshot) -> Vec<String> {
    let mut first_paths = NameMap::default();
    for (path, Permissions { owner, .. }) in permissions(snapshot) {
        // Packages seldom use these folders, so a system account there was probably made by hand.
        let is_local = path.starts_with("/opt/") || path.starts_with("/srv/");
        if (owner.is_regular() || (is_local && (100..1000).contains(&owner.id)))
            && can_create(owner)
            && !snapshot.users.contains_key(&owner.name)
            && !first_paths.contains_key(&owner.name)
        {
            first_paths.insert(owner.name.clone(), path);
        }
    }
    let warning = |(name, path)| {
        format!("{path} belongs to {name}, who may not exist on another machine: add user#{name}")
    };
    first_paths.iter().map(warning).collect()
}

fn permissions(snapshot: &Snapshot) -> impl Iterator<Item = (&Text, &Permissions)> {
    let of_files = snapshot
        .files
        .iter()
        .map(|(path, file)| (path, &file.permissions));
    snapshot.directories.iter().chain(of_files)
}

/// False for root, and for a number without a name.
fn can_create(account: &Account) -> bool {
    account.id != 0 && check_name(&account.name).is_ok()
}

/// The numbers of system accounts differ between machines, so they are not kept.
fn numbered(key: &str, id: u32) -> Properties {
    match id {
        1..1000 => Properties::default().value("system", Some(true)),
        _ => Properties::default().value(key, Some(id)),
    }
}
