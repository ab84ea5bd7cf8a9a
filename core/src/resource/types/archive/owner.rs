//! Passes a new `owner` or `group` on to the files that an archive has unpacked.
//!
//! The stored archive has the old owner, and lists the files. Unpacking leaves an existing directory
//! as it is, so a directory in that list may be older than the archive.

use alloc::format;
use alloc::string::String;

use super::{Archive, record};
use crate::error::{Error, Result, Severity};
use crate::host::{FileKind, Host, Owners};
use crate::resource::RunCache;
use crate::resource::system::managed::with_parents;
use crate::resource::system::real_path;
use crate::text::path;
use crate::value::NameSet;

/// Changes the unpacked files that have the owner or group of the stored archive `name`. Returns a
/// warning if that archive cannot be read.
pub(super) fn pass_on(wanted: &Archive, name: &str, host: &mut dyn Host) -> Result<Option<String>> {
    let stored = host.stat(name)?.filter(|old| old.kind == FileKind::Regular);
    let (Some(old), Some(into)) = (stored, wanted.extract_parent.as_deref()) else {
        return Ok(None);
    };
    let mut new = wanted.attributes(host)?;
    new.uid.take_if(|uid| *uid == old.uid);
    new.gid.take_if(|gid| *gid == old.gid);
    if (new.uid, new.gid) == (None, None) || host.stat_target(into)?.is_none() {
        return Ok(None);
    }
    let how = wanted.unpacking(name, into);
    let mut members = NameSet::default();
    match host.list_members(name, &how) {
        Ok(names) => {
            (names.iter().flat_map(|name| with_parents(name))).for_each(|name| members.add(name))
        }
        Err(error) => {
            return Ok(Some(format!(
                "the files in {into} keep their owner: {error}"
            )));
        }
    }
    let (top, mut following) = (real_path::trusted(into, host)?, NameSet::default());
    for below in members.iter().map(|name| &**name).chain([""]) {
        if follows(&top, below, &members, host)? {
            following.add(below);
        }
    }
    let keeps = |below: &str| (!following.contains(below), !following.contains(below));
    let owners = Owners {
        uid: new.uid,
        gid: new.gid,
        keeps: Some(&keeps),
        only_from: Some((old.uid, old.gid)),
    };
    host.set_owners(&top, &owners)?;
    if let Some(found) = host.stat(&top)?.filter(|_| following.contains("")) {
        new.uid.take_if(|_| found.uid != old.uid);
        new.gid.take_if(|_| found.gid != old.gid);
        new.mode = None;
        host.set_attributes(&top, &new)?;
    }
    Ok(None)
}

/// The finding that the unpacked files keep their old owner, since no archive is left to list them.
pub(super) fn finding(
    wanted: &Archive,
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<Error> {
    let creates = wanted.creates.as_deref()?;
    record::has_other_owner(wanted, name, cache, host)
        .ok()
        .filter(|has| *has)?;
    let (found, new) = (
        host.stat_target(creates).ok()??,
        wanted.attributes(host).ok()?,
    );
    let differs =
        new.uid.is_some_and(|uid| uid != found.uid) || new.gid.is_some_and(|gid| gid != found.gid);
    let text = format!(
        "the unpacked files keep their old owner, since `cleanup` has left no list of them: give \
         their directory its owner with `file` and `recurse`, or remove {creates}"
    );
    differs.then(|| Error::invalid(text).with_severity(Severity::FailsResource))
}

/// Whether the path `below` is taken to have come with the archive. The empty name is `top` itself.
fn follows(top: &str, below: &str, members: &NameSet, host: &dyn Host) -> Result<bool> {
    let path = path::join(&[top, below]);
    let found = host.stat(&path).ok().flatten();
    let Some(directory) = found.filter(|found| found.kind == FileKind::Directory) else {
        return Ok(true);
    };
    if directory.uid != 0 && !below.is_empty() {
        return Ok(true);
    }
    let parent = path::parent(&path);
    let is_of_system = matches!(&*parent, "/" | "/var" | "/home")
        || with_parents(&path).any(|up| matches!(up, "/usr" | "/etc" | "/lib"));
    let is_member = |name: &String| members.contains(&path::join(&[below, name]));
    Ok(!is_of_system && host.list(&path)?.iter().all(is_member))
}
