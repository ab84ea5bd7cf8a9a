//! The allowed states of a path after a run was interrupted.
//!
//! In general, the path is as before the run, or as after a complete run. Three changes take more
//! than one step. There may be a state in between, which never gives more rights:
//!
//! * a change of both owner and mode;
//! * a file that is a mount point, which can only be overwritten. The next run puts its old content
//!   back first;
//! * the record of a bundle's run, which first says that the run is unfinished.
//!
//! After a failed resource, the record of sites has only the changes of the other resources.

use super::disk::{Content, Inode, Listing};
use super::play::Event;

/// The disk before a run and after it.
pub struct Promise {
    pub before: Listing,
    pub after: Listing,
    pub mount_point: Option<&'static str>,
}

impl Promise {
    /// The paths at which a disk is not as promised. Files that exist only during the run do not
    /// count.
    pub fn broken(&self, event: Event, found: &Listing) -> Vec<String> {
        let is_broken = |path: &&String| {
            let [before, after, found] =
                [&self.before, &self.after, found].map(|disk| disk.get(*path));
            match (before, after, found) {
                (None, None, _) => false,
                (.., Some(found)) if is_unfinished(path, found) => false,
                (.., Some(_)) if event == Event::Error && path.ends_with("/ccm/sites") => false,
                (Some(before), Some(after), Some(found)) if event != Event::Error => {
                    found != after && !self.is_between(path, found, before, after)
                }
                _ => found != after,
            }
        };
        let broken = differing(&self.before, found).filter(is_broken);
        broken
            .map(|path| format!("{path} is {}", shown(found.get(path))))
            .collect()
    }

    /// Whether a file may be found while it changes.
    fn is_between(&self, path: &str, found: &Inode, before: &Inode, after: &Inode) -> bool {
        let owners = [before, after].map(|inode| (inode.uid, inode.gid));
        let is_mount_point = self.mount_point == Some(path);
        // No user may read both versions if the owner changes.
        let common = match is_mount_point && owners[0] != owners[1] {
            true => 0,
            false => before.mode & after.mode,
        };
        let content = match is_mount_point {
            true => [before, after]
                .iter()
                .any(|version| is_part_of(&found.content, &version.content)),
            false => found.content == before.content && found.content == after.content,
        };
        owners.contains(&(found.uid, found.gid)) && found.mode & !common == 0 && content
    }
}

/// Whether a file is the whole record of a bundle's run that has begun.
fn is_unfinished(path: &str, found: &Inode) -> bool {
    let Content::File(data) = &found.content else {
        return false;
    };
    let text = String::from_utf8_lossy(data);
    path.ends_with("@run") && text.contains(r#""result":"unfinished""#) && text.ends_with("}\n")
}

/// Whether a file holds the beginning of a version. What was not written yet is zero.
fn is_part_of(found: &Content, version: &Content) -> bool {
    let (Content::File(found), Content::File(version)) = (found, version) else {
        return false;
    };
    let mut pairs = found.iter().zip(version);
    found.len() <= version.len() && pairs.all(|(found, byte)| *found == 0 || found == byte)
}

/// The paths at which two disks differ.
pub fn differing<'a>(one: &'a Listing, other: &'a Listing) -> impl Iterator<Item = &'a String> {
    let differs = |path: &&String| one.get(*path) != other.get(*path);
    let only_in_other = other.keys().filter(|path| !one.contains_key(*path));
    one.keys().filter(differs).chain(only_in_other)
}

pub fn shown(inode: Option<&Inode>) -> String {
    let Some(inode) = inode else {
        return "missing".to_owned();
    };
    let content = match &inode.content {
        Content::File(data) => format!("a file of {} bytes", data.len()),
        Content::Link(target) => format!("a link to {target}"),
        Content::Directory(_) => "a directory".to_owned(),
    };
    let Inode { uid, gid, mode, .. } = inode;
    format!("{content} with mode {mode:04o}, owner {uid} and group {gid}")
}
