//! The home directory of a user.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{State, User};
use crate::error::{Error, Result};
use crate::host::{Attributes, Content, FileKind, Host, Owners};
use crate::resource::review::NewHome;
use crate::resource::system::accounts::{File, Rules, Tables, other_gid_of_dotfiles};
use crate::resource::system::paths::make_parents;
use crate::resource::{Common, Planned, RunCache};
use crate::text::passwd::{GID, HOME, ID};
use crate::text::path;

impl User {
    /// Whether the directory `home` should be created if it is missing.
    pub(super) fn needs_home(&self, home: &str) -> bool {
        // Create only a home that appears to be used: service accounts often name one that is not
        // meant to exist.
        let is_used =
            self.home.is_some() || home.starts_with("/home/") || !self.authorized_keys.is_empty();
        self.create_home && is_used && !NO_HOMES.contains(&home.trim_end_matches('/'))
    }

    /// Whether this run has created `home` only as a parent, and no resource manages it.
    pub(super) fn is_early_home(&self, home: &str, cache: &RunCache) -> bool {
        let (home, manifests) = (home.trim_end_matches('/'), cache.run.manifests.borrow());
        let mut resources = manifests.all().flat_map(|manifest| &manifest.resources);
        cache.run.early_homes.has(home)
            && self.needs_home(home)
            && !resources.any(|resource| &*resource.common.name == home)
    }

    /// Lets the end of the run check that a new user can write in a home that was there before.
    /// A later resource may still set its owner.
    pub(super) fn review_home(&self, common: &Common, tables: &Tables, cache: &RunCache) {
        let (name, allowed) = (&*common.name, common.allowed);
        let path = home_of(name, tables);
        let uid = owner_of(name, tables).uid.filter(|uid| *uid != 0);
        // The home of an SFTP chroot must belong to root.
        let is_home = |name: &str| name.trim_end_matches('/') == path.trim_end_matches('/');
        let sets_owner =
            |other: &Planned| is_home(&other.common.name) && other.common.gives("owner");
        let manifests = cache.run.manifests.borrow();
        let is_meant = manifests
            .all()
            .any(|manifest| manifest.resources.iter().any(sets_owner));
        if let Some(uid) = uid.filter(|_| !self.system && self.needs_home(path) && !is_meant) {
            let (user, path) = (name.into(), path.into());
            cache.run.review.add_home(NewHome {
                user,
                uid,
                path,
                allowed,
            });
        }
    }
}

pub(super) fn home_of<'a>(name: &str, tables: &'a Tables) -> &'a str {
    let entry = tables.entry(File::Passwd, name).unwrap_or_default();
    entry.home().unwrap_or("/")
}

pub(super) fn owner_of(name: &str, tables: &Tables) -> Attributes {
    let entry = tables.entry(File::Passwd, name).unwrap_or_default();
    Attributes {
        uid: entry.number(ID),
        gid: entry.number(GID),
        mode: None,
    }
}

/// A warning if a new user returns to a home that shows two groups. Either may have been the
/// primary group, so two groups may have swapped their numbers.
pub(super) fn group_warning(name: &str, seen: &State, host: &dyn Host) -> Option<String> {
    if seen.found.entry(File::Passwd, name).is_some() {
        return None;
    }
    let (owner, home) = (owner_of(name, &seen.wanted), home_of(name, &seen.wanted));
    let gid =
        other_gid_of_dotfiles(owner.uid?, home, host).filter(|gid| owner.gid != Some(*gid))?;
    Some(format!(
        "the dotfiles in {home} have gid {gid}, unlike the home and the user: check that the \
         groups have their old numbers, and give each a `gid`"
    ))
}

/// The home directory that is removed with a user; `None` if it does not exist.
///
/// # Errors
/// When the directory belongs to somebody else: the home of `daemon` may be `/usr/sbin`.
pub(super) fn own_home(name: &str, tables: &Tables, host: &dyn Host) -> Result<Option<String>> {
    let home = home_of(name, tables);
    let is_inside =
        |other: &str| format!("{other}/").starts_with(&format!("{}/", home.trim_end_matches('/')));
    let users = tables.entries(File::Passwd);
    let is_shared = users.filter(|user| is_inside(user.text(HOME))).count() > 1;
    match host.stat(home)? {
        None => Ok(None),
        Some(found) if Some(found.uid) == owner_of(name, tables).uid && found.uid != 0 => {
            if is_shared {
                let text =
                    format!("another user has a home in {home}, so the directory is not removed");
                return Err(Error::invalid(text));
            }
            Ok(Some(home.into()))
        }
        Some(_) => {
            let text = format!("{home} does not belong to {name}, so it is not removed");
            Err(Error::invalid(text))
        }
    }
}

/// Creates the home directory and copies `/etc/skel` into it.
pub(super) fn make_home(home: &str, owner: &Attributes, host: &mut dyn Host) -> Result<()> {
    let attributes = attributes(owner, host)?;
    let roots = Attributes::of_mode(0o755);
    make_parents(home, &roots, host)?;
    host.make_filled_directory(home, &attributes, &|host, new_home| match host
        .stat_target(SKELETON)?
    {
        Some(_) => copy_skeleton(new_home, owner, host),
        None => Ok(()),
    })
}

/// Completes a home that this run has created as a parent, as if its user had come first.
pub(super) fn take_early(
    home: &str,
    owner: &Attributes,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<()> {
    let home = home.trim_end_matches('/');
    if host.stat_target(SKELETON)?.is_some() {
        copy_skeleton(home, owner, host)?;
    }
    cache.run.early_homes.give(home, owner, host)?;
    host.set_attributes(home, &attributes(owner, host)?)
        .map(drop)
}

fn attributes(owner: &Attributes, host: &dyn Host) -> Result<Attributes> {
    Ok(Attributes {
        mode: Some(Rules::read(host)?.unsigned("HOME_MODE", 0o700) & 0o7777),
        ..*owner
    })
}

/// Gives a user's new number to its old and its new home, if they have the `old` number, and to the
/// files in them that have it. No link is followed.
pub(super) fn renumber(name: &str, old: u32, seen: &State, host: &mut dyn Host) -> Result<()> {
    // Another account with that number keeps its files.
    if old == 0 || seen.wanted.by_id(File::Passwd, old).is_some() {
        return Ok(());
    }
    let uid = owner_of(name, &seen.wanted).uid;
    for tables in [&seen.found, &seen.wanted] {
        let home = &*path::clean(home_of(name, tables));
        let found = host.stat(home)?.filter(|_| home != "/");
        if found.is_some_and(|found| found.kind == FileKind::Directory && found.uid == old) {
            let owners = Owners {
                uid,
                only_from: Some((old, 0)),
                ..Owners::default()
            };
            host.set_owners(home, &owners)?;
            host.set_attributes(
                home,
                &Attributes {
                    uid,
                    ..Attributes::default()
                },
            )?;
        }
    }
    Ok(())
}

/// Copies what `home` lacks of the skeleton.
fn copy_skeleton(home: &str, owner: &Attributes, host: &mut dyn Host) -> Result<()> {
    let mut directories = Vec::from([String::new()]);
    while let Some(directory) = directories.pop() {
        for name in host.list(&format!("{SKELETON}{directory}"))? {
            let below = format!("{directory}/{name}");
            let (source, path) = (format!("{SKELETON}{below}"), format!("{home}{below}"));
            let Some(found) = host.stat(&source)? else {
                continue;
            };
            if let Some(existing) = host.stat(&path)? {
                let are_directories =
                    [&found, &existing].map(|stat| stat.kind) == [FileKind::Directory; 2];
                directories.extend(are_directories.then_some(below));
                continue;
            }
            let attributes = Attributes {
                mode: Some(found.mode),
                ..*owner
            };
            match found.kind {
                FileKind::Regular => {
                    host.write(&path, Content::CopyOf(&source), &attributes)?;
                }
                FileKind::Directory => {
                    host.make_directory(&path, &attributes)?;
                    directories.push(below);
                }
                FileKind::Symlink => host.make_link(&path, &host.read_link(&source)?)?,
                FileKind::Special(_) => {}
            }
        }
    }
    Ok(())
}

/// The paths that stand for "no home directory". Many accounts share them.
const NO_HOMES: [&str; 2] = ["/nonexistent", "/dev/null"];

/// The directory whose content is copied into each new home directory.
pub(super) const SKELETON: &str = "/etc/skel";
