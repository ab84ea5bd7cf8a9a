//! The versions that each path has during a run, and the promise about their order.
//!
//! A disk must be as after some step of the site. Only the next step may be done in part, since a
//! resource such as a user changes several paths.

use std::collections::BTreeMap;

use crate::powercut::disk::{Content, Inode, Listing};
use crate::powercut::promise::shown;
use crate::powercut::undo::is_in_use;

/// The versions of each path, the oldest first.
#[derive(Default)]
pub struct History(BTreeMap<String, Vec<Version>>);

struct Version {
    /// The step that makes this version, or 0 for the disk before the run.
    step: usize,
    inode: Option<Inode>,
}

/// What the console says about the disk at the time of a cut.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Progress {
    /// The steps up to this one must be on the disk.
    Applied(usize),
    /// The steps after this one must be undone on the disk.
    UndoneTo(usize),
}

/// A step, and one of the paths that it changes.
type Change<'a> = (usize, &'a str);

impl History {
    /// Adds the disk after a step.
    pub fn add(&mut self, step: usize, listing: &Listing) {
        for path in listing.keys().filter(|path| is_in_use(path)) {
            let missing = Version {
                step: 0,
                inode: None,
            };
            let earlier = || Vec::from_iter((step > 0).then_some(missing));
            self.0.entry(path.clone()).or_insert_with(earlier);
        }
        for (path, versions) in &mut self.0 {
            let inode = listing.get(path);
            let latest = versions.last().map(|version| version.inode.as_ref());
            if latest != Some(inode) {
                let inode = inode.cloned();
                versions.push(Version { step, inode });
            }
        }
    }

    /// The ways in which a disk is not as promised.
    pub fn broken(&self, found: &Listing, progress: Progress) -> Vec<String> {
        let is_undo = matches!(progress, Progress::UndoneTo(_));
        let is_unknown = |path: &&String| match self.0.get(*path) {
            Some(versions) if is_undo && ACCOUNTS.contains(&path.as_str()) => !found
                .get(*path)
                .is_some_and(|inode| has_known_lines(versions, inode)),
            Some(versions) => position(versions, found.get(*path)).is_none(),
            None => is_in_use(path),
        };
        let missing = self.0.keys().filter(|path| !found.contains_key(*path));
        let unknown = found.keys().chain(missing).filter(is_unknown);
        let describe = |path| {
            format!(
                "{path} is neither old nor new, but {}",
                shown(found.get(path))
            )
        };
        let mut problems = Vec::from_iter(unknown.map(describe));
        problems.extend(self.misordered(found, progress));
        problems
    }

    /// Whether a disk has a change of this step.
    pub fn has_step(&self, found: &Listing, step: usize) -> bool {
        self.0.iter().any(|(path, versions)| {
            let made = position(versions, found.get(path)).map_or(&[][..], |at| &versions[..=at]);
            made.iter().any(|version| version.step == step)
        })
    }

    fn misordered(&self, found: &Listing, progress: Progress) -> Option<String> {
        let (mut made, mut lacking) = (Vec::<Change>::new(), Vec::<Change>::new());
        for (path, versions) in &self.0 {
            let Some(at) = position(versions, found.get(path)) else {
                continue;
            };
            // An undo restores a path once, at the turn of its first change.
            let latest = match progress {
                Progress::Applied(_) => at,
                Progress::UndoneTo(_) => at.min(1),
            };
            made.push((versions[latest].step, path));
            lacking.extend(versions.get(at + 1).map(|next| (next.step, path.as_str())));
        }
        match (progress, made.into_iter().max(), lacking.into_iter().min()) {
            (_, Some((late, kept)), Some((early, lost))) if early < late => Some(format!(
                "{kept} has step {late}, but {lost} lacks step {early}"
            )),
            (Progress::Applied(due), _, Some((step, path))) if step <= due => Some(format!(
                "{path} lacks step {step}, though the run had passed step {due}"
            )),
            (Progress::UndoneTo(due), Some((step, path)), _) if step > due => Some(format!(
                "{path} has step {step}, though the undo was back at step {due}"
            )),
            _ => None,
        }
    }
}

fn position(versions: &[Version], found: Option<&Inode>) -> Option<usize> {
    let mut inodes = versions.iter().map(|version| version.inode.as_ref());
    inodes.position(|inode| inode == found)
}

/// Whether a file has only lines of its versions, and the attributes and at least the length of the
/// first.
fn has_known_lines(versions: &[Version], found: &Inode) -> bool {
    fn lines(inode: &Inode) -> Vec<&[u8]> {
        match &inode.content {
            Content::File(bytes) => bytes.split_inclusive(|byte| *byte == b'\n').collect(),
            Content::Link(_) | Content::Directory(_) => Vec::new(),
        }
    }
    let inodes = Vec::from_iter(versions.iter().filter_map(|version| version.inode.as_ref()));
    let known = Vec::from_iter(inodes.iter().flat_map(|inode| lines(inode)));
    let rights = |inode: &Inode| (inode.mode, inode.uid, inode.gid);
    let is_like =
        |first: &&Inode| rights(first) == rights(found) && lines(first).len() <= lines(found).len();
    inodes.first().is_some_and(is_like) && lines(found).iter().all(|line| known.contains(line))
}

/// The files that an undo takes back entry by entry.
const ACCOUNTS: &[&str] = &["/etc/group", "/etc/passwd", "/etc/shadow"];

#[cfg(test)]
mod tests {
    use super::Progress::{Applied, UndoneTo};
    use super::*;

    /// A disk from words such as `a=old`.
    fn disk(files: &str) -> Listing {
        let files = files.split(' ').filter_map(|word| word.split_once('='));
        let file = |text: &str| Inode::new(Content::File(text.into()), 0o644);
        files
            .map(|(name, text)| (format!("/{name}"), file(text)))
            .collect()
    }

    fn holds(found: &str, progress: Progress) -> bool {
        let mut history = History::default();
        for (step, files) in ["a=old", "a=new", "a=new b=new c=new"].iter().enumerate() {
            history.add(step, &disk(files));
        }
        history.broken(&disk(found), progress).is_empty()
    }

    #[test]
    fn only_the_latest_step_may_be_done_in_part() {
        assert!(holds("a=new c=new", Applied(0)));
        assert!(!holds("a=old c=new", Applied(0)));
    }

    #[test]
    fn a_path_that_is_empty_missing_or_unknown_is_broken() {
        for found in ["a=new b=", "", "a=old d=new"] {
            assert!(!holds(found, Applied(0)), "{found}");
        }
    }

    #[test]
    fn a_step_that_has_been_reported_is_on_the_disk() {
        assert!(holds("a=new", Applied(1)) && !holds("a=old", Applied(1)));
        assert!(holds("a=new", UndoneTo(1)) && !holds("a=new b=new", UndoneTo(1)));
    }
}
