//! Setuid and setgid in a copied folder, above all in a site that has travelled.
//!
//! Owners do not travel, so these bits cannot either: a user's program would become root's. Instead,
//! the site gets a list of such files with the owners that they had. A copy is refused where a local
//! run would keep the bits, since the program could not work without them.

use alloc::format;
use alloc::string::String;

use super::managed::{Managed, with_parents};
use super::real_path;
use crate::error::{Error, Result};
use crate::host::{Host, Stat};
use crate::text::address::SENT;
use crate::text::folder::is_in;
use crate::text::modes::STICKY;
use crate::text::path;
use crate::value::NameMap;

/// The file with the list. It is in a folder above the listed files, and no listing shows it.
pub const LIST: &str = ".ccm-setuid";
/// The bits of a mode that do not travel.
pub const BITS: u32 = 0o6000;
/// The maximum size of a list, in bytes.
const LARGEST: u64 = 32 << 20;

/// The numbers of an owner and a group.
pub type Ids = (u32, u32);

/// Whether a file is setuid, or is a setgid program.
#[must_use]
pub fn is_meant(mode: u32) -> bool {
    mode & 0o4000 != 0 || mode & 0o2010 == 0o2010
}

/// An entry of the list. `name` is relative to the folder of the list.
#[must_use]
pub fn entry((uid, gid): Ids, name: &str) -> String {
    format!("{uid} {gid} {name}\0")
}

/// The error for a copy that would lose the bits of `file`.
#[must_use]
pub fn refusal(file: &str) -> Error {
    Error::invalid(format!(
        "{file} is setuid or setgid, which a tarball, a bundle or --host does not carry: move it \
         out of the copied folder, and give it a resource of its own with `mode`"
    ))
}

/// The listed files of a copied folder, by their paths relative to that folder.
#[derive(Default)]
pub(crate) struct Dropped(NameMap<Ids>);

impl Dropped {
    /// Reads the list for the folder `source`. A local folder has no list.
    pub(crate) fn in_folder(source: &str, managed: &Managed, host: &dyn Host) -> Result<Self> {
        let has_travelled = |folder: &&str| folder.contains(SENT) || managed.is_in_archive(folder);
        let mut dropped = Self::default();
        let Some(top) = with_parents(source).filter(has_travelled).last() else {
            return Ok(dropped);
        };
        let (top, source) = (real_path::of(top, host)?, real_path::of(source, host)?);
        for folder in with_parents(&source).filter(|folder| is_in(folder, &top)) {
            let list = path::join(&[folder, LIST]);
            if host.stat(&list)?.is_none() {
                continue;
            }
            let list = host.read(&list, LARGEST)?;
            for (ids, name) in String::from_utf8_lossy(&list).split('\0').filter_map(parse) {
                let below = path::relative(&source, &path::join(&[folder, name]));
                dropped.0.insert(below.into(), ids);
            }
        }
        Ok(dropped)
    }

    /// The owner and group that a listed file had on the sender.
    pub(crate) fn ids_of(&self, below: &str) -> Option<Ids> {
        self.0.get(below).copied()
    }
}

/// Whether only root and the caller can replace what is at a path. False if that is not known, which
/// is the safe answer.
pub fn is_protected(path: &str, host: &dyn Host) -> bool {
    let is_safe = |stat: Stat| is_closed(stat.mode, stat.uid, host.current().0);
    let path = if path::is_absolute(path) {
        path.into()
    } else {
        format!("./{path}")
    };
    let mut above = with_parents(&path).skip(1).filter(|it| !it.is_empty());
    above.all(|directory| host.stat(directory).ok().flatten().is_some_and(is_safe))
}

/// Whether only root and `caller` can replace the files of a folder with this mode and owner.
#[must_use]
pub fn is_closed(mode: u32, owner: u32, caller: u32) -> bool {
    let is_shared = mode & 0o022 != 0 && mode & STICKY == 0;
    !is_shared && [0, caller].contains(&owner)
}

fn parse(entry: &str) -> Option<(Ids, &str)> {
    let mut words = entry.splitn(3, ' ');
    let ids = (words.next()?.parse().ok()?, words.next()?.parse().ok()?);
    Some((ids, words.next()?))
}
