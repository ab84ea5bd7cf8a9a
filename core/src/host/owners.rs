//! Types for recursive ownership changes. See [`Files::survey`](super::Files::survey).

use alloc::string::String;
use alloc::vec::Vec;

/// The user and group that the entries of a tree should have. `None` keeps the present one.
#[derive(Clone, Copy, Default)]
pub struct Owners<'a> {
    /// User id of the owner.
    pub uid: Option<u32>,
    /// Group id.
    pub gid: Option<u32>,
    /// Given an entry's path relative to the root of the tree, returns whether to keep its owner
    /// and whether to keep its group.
    pub(crate) keeps: Option<&'a Keeps<'a>>,
    /// The only user and the only group that are replaced.
    pub(crate) only_from: Option<(u32, u32)>,
}

type Keeps<'a> = dyn Fn(&str) -> (bool, bool) + 'a;

impl Owners<'_> {
    /// Returns the desired user and group of an entry, given its path relative to the root of the
    /// tree and its current ids.
    #[must_use]
    pub fn of(&self, below: &[u8], (uid, gid): (u32, u32)) -> (u32, u32) {
        let (old_uid, old_gid) = self.only_from.unwrap_or((uid, gid));
        let wanted = (
            self.uid.filter(|_| uid == old_uid).unwrap_or(uid),
            self.gid.filter(|_| gid == old_gid).unwrap_or(gid),
        );
        let Some(keeps) = self.keeps.filter(|_| wanted != (uid, gid)) else {
            return wanted;
        };
        let (keeps_uid, keeps_gid) = keeps(&String::from_utf8_lossy(below));
        (
            if keeps_uid { uid } else { wanted.0 },
            if keeps_gid { gid } else { wanted.1 },
        )
    }
}

/// How a tree differs from its [`Owners`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Survey {
    /// The entries whose owner or group must change.
    pub differing: Sample,
    /// The entries that would lose setuid, setgid or capabilities when their ownership changes.
    pub privileged: Sample,
    /// Files with the wrong ownership that are skipped, because they may have a hard link outside
    /// the tree.
    pub linked: Sample,
    /// The mount points, which are neither changed nor entered.
    pub mounts: Sample,
}

/// A count of paths, with the first few as examples.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sample {
    /// The total number of paths.
    pub count: usize,
    /// At most `Sample::KEPT` paths.
    pub first: Vec<String>,
}

impl Sample {
    /// How many paths are kept.
    pub(crate) const KEPT: usize = 20;

    /// Counts the path `top/below`, and stores it if there is still room.
    pub fn add(&mut self, top: &str, below: &[u8]) {
        self.count += 1;
        if self.first.len() < Self::KEPT {
            let below = String::from_utf8_lossy(below);
            self.first.push([top, "/", &below].concat());
        }
    }
}
