//! Owner and group of what a resource creates.

use alloc::format;
use core::cell::RefCell;

use super::managed::with_parents;
use super::text_file;
use crate::error::{Error, LackKind, Result};
use crate::host::{Attributes, Host, Owners};
use crate::text::passwd;
use crate::value::NameMap;

/// What a new path gets from the directory above it, unless the manifest says otherwise.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Inherited {
    /// The user and group, if the path is in `/home/NAME` and the directory belongs to that user.
    /// Other homes do not count: services have `/`, `/bin` or `/var/www`.
    ids: Option<(u32, u32)>,
    /// [`SETGID`] if the directory has it, and else 0.
    pub(crate) setgid: u32,
}

impl Inherited {
    /// Looks at the nearest directory above `path` that exists.
    pub(crate) fn at(path: &str, host: &dyn Host) -> Result<Self> {
        let mut above = with_parents(path).skip(1).filter(|up| !up.is_empty());
        let Some(directory) = above.find_map(|up| host.stat_target(up).ok()?) else {
            return Ok(Self::default());
        };
        let (mut ids, setgid) = (None, directory.mode & SETGID);
        if let Some(name) = home_above(path).and_then(|home| home.strip_prefix(HOMES))
            && directory.uid != 0
            && host.current().0 == 0
        {
            let users = text_file::read("/etc/passwd", host)?;
            let own = passwd::by_name(&users, name).and_then(|user| user.number(passwd::GID));
            let gid = own.filter(|_| setgid == 0).unwrap_or(directory.gid);
            // Ask no directory service about a folder of another user.
            let is_named = |owner| owner == name;
            let may_be_home = own.is_some() || host.user_name(directory.uid).is_none_or(is_named);
            let is_home = may_be_home && host.user(name)? == Some(directory.uid);
            ids = is_home.then_some((directory.uid, gid));
        }
        Ok(Self { ids, setgid })
    }

    /// Adds the user and group of the home, unless `wanted` has an owner.
    pub(crate) fn owning(self, wanted: Attributes) -> Attributes {
        match (wanted.uid, self.ids) {
            (None, Some((uid, gid))) => Attributes {
                uid: Some(uid),
                gid: wanted.gid.or(Some(gid)),
                mode: wanted.mode,
            },
            _ => wanted,
        }
    }

    /// The attributes of a new directory.
    pub(crate) fn directory(self, wanted: Attributes) -> Attributes {
        let mode = wanted.mode.or(Some(0o755 | self.setgid));
        self.owning(Attributes { mode, ..wanted })
    }
}

/// The directories `/home/NAME` that this run has created only as parents, before their users.
///
/// The map has them and the new paths in them, each with whether it is meant for that user.
#[derive(Debug, Default)]
pub(crate) struct EarlyHomes(RefCell<NameMap<bool>>);

impl EarlyHomes {
    /// Notes that `path` and its missing parents are about to be created.
    pub(crate) fn note(&self, path: &str, has_owner: bool, host: &dyn Host) {
        let (mut all, is_missing) = (self.0.borrow_mut(), |path| {
            matches!(host.stat(path), Ok(None))
        });
        let Some(home) = home_above(path).filter(|home| all.contains_key(home) || is_missing(home))
        else {
            return;
        };
        for new in with_parents(path).take_while(|up| up.len() >= home.len() && is_missing(up)) {
            all.insert(new.into(), !has_owner);
        }
        // A resource may fill its own directory.
        all.insert([path, "/"].concat().into(), !has_owner);
    }

    pub(crate) fn has(&self, home: &str) -> bool {
        self.0.borrow().get(home) == Some(&true)
    }

    /// Gives a user the paths below `home` that it would have got if it had come first.
    pub(crate) fn give(&self, home: &str, user: &Attributes, host: &mut dyn Host) -> Result<()> {
        let all = self.0.borrow();
        let keeps = |below: &str| {
            let path = [home, "/", below].concat();
            let mut above = with_parents(&path)
                .skip(1)
                .filter_map(|up| path.get(..=up.len()));
            let is_for_user = all.get(&path).or_else(|| above.find_map(|up| all.get(up)));
            (is_for_user != Some(&true), is_for_user != Some(&true))
        };
        let owners = Owners {
            uid: user.uid,
            gid: user.gid,
            keeps: Some(&keeps),
            only_from: Some(host.current()),
        };
        host.set_owners(home, &owners)
    }
}

/// The `/home/NAME` that `path` is below.
fn home_above(path: &str) -> Option<&str> {
    let length = path.strip_prefix(HOMES)?.find('/')?;
    path.get(..HOMES.len() + length)
}

/// The ids of an owner and a group that are given by name or number.
///
/// # Errors
/// When the machine does not know one of them.
pub(crate) fn attributes(
    owner: Option<&str>,
    group: Option<&str>,
    host: &dyn Host,
) -> Result<Attributes> {
    let known = |property, kind, what: &str, name: &str, id: Option<u32>| {
        id.ok_or_else(|| {
            let hint = if name.contains(':') {
                ": write `owner` and `group` separately"
            } else {
                ""
            };
            let fault = Error::invalid(format!("unknown {what} {name}{hint}"));
            fault.lacking(kind, name).about(property)
        })
    };
    let uid = owner.map(|name| known("owner", LackKind::User, "user", name, host.user(name)?));
    let gid = group.map(|name| known("group", LackKind::Group, "group", name, host.group(name)?));
    Ok(Attributes {
        uid: uid.transpose()?,
        gid: gid.transpose()?,
        mode: None,
    })
}

pub(crate) const SETGID: u32 = 0o2000;
const HOMES: &str = "/home/";
