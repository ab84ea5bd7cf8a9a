//! The resources for directories, files and links, with all owners and modes, since git loses them.

use alloc::format;
use alloc::string::{String, ToString};

use super::list::{List, Properties};
use super::{Draft, LEFT_OUT, content, escape};
use crate::resource::capture::names::parents;
use crate::resource::capture::snapshot::{Account, Permissions, Snapshot};
use crate::resource::system::managed::with_parents;
use crate::value::NameSet;

/// The directories, files and links: first those that package managers need, then the others.
pub(super) fn lists(snapshot: &Snapshot, draft: &mut Draft) -> [[List; 3]; 2] {
    [true, false].map(|is_early| {
        let is_due = |path: &str| is_for_packages(path) == is_early;
        let [mut directories, mut files, mut links] = empty_lists();
        for (path, file) in snapshot.files.iter().filter(|(path, _)| is_due(path)) {
            let properties = owners(path, &file.permissions).mode(file.permissions.mode);
            if let Some(properties) = content::store(path, file, properties, snapshot, draft) {
                files.add(path, properties);
            }
        }
        for (path, target) in snapshot.links.iter().filter(|(path, _)| is_due(path)) {
            add_link(path, target, &mut links, draft);
        }
        let implied = implied_directories(snapshot, files.names().chain(links.names()));
        for (path, permissions) in snapshot.directories.iter() {
            if is_due(path) && !implied.contains(path) {
                add_directory(path, permissions, &mut directories, draft);
            }
        }
        [directories, files, links]
    })
}

fn empty_lists() -> [List; 3] {
    let of_root = |ensure| {
        let properties = Properties::default().text("ensure", ensure);
        properties.text("owner", "root").text("group", "root")
    };
    [
        ("file", of_root("directory")),
        ("file", of_root("present").mode(0o644)),
        // A fresh machine may have a file there, as with /etc/resolv.conf.
        ("link", Properties::default().value("force", Some(true))),
    ]
    .map(|(kind, defaults)| List::with_defaults(kind, defaults.value("parents", Some(true))))
}

/// Whether `path` is at, below or above a package manager's directory.
fn is_for_packages(path: &str) -> bool {
    let is_within = |inner, outer| with_parents(inner).any(|above| above == outer);
    FOR_PACKAGES
        .split(' ')
        .any(|folder| is_within(path, folder) || is_within(folder, path))
}

fn owners(path: &str, permissions: &Permissions) -> Properties {
    let name = |account: &Account| {
        // These paths come before the accounts, so a fresh machine does not know the name yet.
        if account.is_regular() && is_for_packages(path) {
            account.id.to_string()
        } else {
            String::from(&*account.name)
        }
    };
    Properties::default()
        .text("owner", &name(&permissions.owner))
        .text("group", &name(&permissions.group))
}

/// The directories that need no resource, because `parents` creates them as they are. `leaves` are
/// the paths of the files and links.
fn implied_directories<'a>(
    snapshot: &'a Snapshot,
    leaves: impl Iterator<Item = &'a str>,
) -> NameSet {
    let paths = leaves.chain(snapshot.directories.keys().map(|path| &**path));
    let add_upwards = |path: &str, to: &mut NameSet| {
        let captured = with_parents(path).filter(|above| snapshot.directories.contains_key(above));
        captured.for_each(|above| to.add(above));
    };
    let (mut above, mut kept) = (NameSet::default(), NameSet::default());
    for parent in paths.filter_map(|path| parents(path).next()) {
        add_upwards(parent, &mut above);
    }
    // New parents get the owner of what is below them, and also the mode of a directory.
    let mut keep = |path: &str| add_upwards(path, &mut kept);
    for (path, permissions) in snapshot.directories.iter() {
        let parent = parents(path)
            .next()
            .and_then(|parent| snapshot.directories.get(parent));
        let inherits_group = parent.is_some_and(|parent| parent.mode & SETGID != 0);
        let is_home = snapshot.users.values().any(|user| user.home == **path);
        if !permissions.is_of_root() || permissions.mode != 0o755 || inherits_group || is_home {
            keep(path);
        }
    }
    for (path, file) in snapshot.files.iter() {
        if !file.permissions.is_of_root() {
            keep(path);
        }
    }
    let implied = above.iter().filter(|path| !kept.contains(path));
    implied.cloned().collect()
}

fn add_directory(path: &str, permissions: &Permissions, list: &mut List, draft: &mut Draft) {
    // `file` adds x wherever a directory has r or w. So drop these two where x is missing.
    let (mode, closed) = (permissions.mode, !permissions.mode & 0o111);
    let narrowed = mode & !(closed << 1 | closed << 2);
    let properties = owners(path, permissions).mode(narrowed);
    if narrowed == mode {
        return list.add(path, properties);
    }
    let reason = format!("its mode {mode:04o}: a new directory gets {narrowed:04o}");
    draft.note(LEFT_OUT, path, &reason);
    // Without any mode, a new directory would open its private files to everybody.
    list.add(
        path,
        properties.unless(&format!("fileExists({})", escape::string(path))),
    );
    list.add(path, owners(path, permissions));
}

fn add_link(path: &str, target: &str, list: &mut List, draft: &mut Draft) {
    if target.contains(char::REPLACEMENT_CHARACTER) {
        draft.note(LEFT_OUT, path, "has a target that is not UTF-8");
    } else if target.starts_with('~') {
        draft.note(
            LEFT_OUT,
            path,
            "has a target with a ~, which `link` would expand",
        );
    } else {
        list.add(path, Properties::default().text("target", target));
    }
}

const FOR_PACKAGES: &str = "/etc/apk /etc/apt /etc/opkg /etc/opkg.conf /etc/pki/rpm-gpg /etc/yum.repos.d /usr/share/keyrings";
const SETGID: u32 = 0o2000;
