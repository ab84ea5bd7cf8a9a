//! Detects changes to the content at a path, using inotify.
//!
//! The file may be written or replaced, and so may each directory and symlink that leads to it (its
//! *route*), so all of them are watched. Only the last directory reports changes to its entries, so
//! unrelated activity in a parent such as `/etc` or `/tmp` does not wake this process.

use std::ffi::OsStr;
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use ccm_core::Result;
use ccm_core::text::walk::Walk;
use nix::sys::inotify::{
    AddWatchFlags as Flags, InitFlags, Inotify, InotifyEvent, WatchDescriptor,
};

use crate::os::errno::fault;

pub(super) struct Watch {
    inotify: Inotify,
    files: Vec<String>,
    /// For each file, the directories and symlinks that lead to it.
    routes: Vec<Route>,
    watched: Vec<(PathBuf, WatchDescriptor)>,
}

/// How a path is resolved at present.
#[derive(Default, PartialEq)]
struct Route {
    /// The directories and symlinks traversed while resolving the path.
    steps: Vec<PathBuf>,
    /// The file, or the first name that is missing.
    end: PathBuf,
}

impl Watch {
    /// Watches files. Empty paths are ignored.
    pub(super) fn new(files: Vec<String>) -> Result<Self> {
        let inotify = Inotify::init(InitFlags::IN_CLOEXEC | InitFlags::IN_NONBLOCK)
            .map_err(|errno| fault("watch", "files", errno))?;
        let mut watch = Self {
            inotify,
            files,
            routes: Vec::new(),
            watched: Vec::new(),
        };
        watch.renew();
        Ok(watch)
    }

    /// The indexes of the files that have changed.
    pub(super) fn changed(&mut self) -> Vec<usize> {
        let mut changed = Vec::new();
        while let Ok(events) = self.inotify.read_events() {
            for (number, route) in self.routes.iter().enumerate() {
                if events.iter().any(|event| self.concerns(event, route)) {
                    changed.push(number);
                }
            }
        }
        changed.sort_unstable();
        changed.dedup();
        if !changed.is_empty() {
            self.renew();
        }
        changed
    }

    fn concerns(&self, event: &InotifyEvent, route: &Route) -> bool {
        let is_source = |path: &Path| {
            self.watched
                .iter()
                .any(|(known, watch)| *watch == event.wd && known == path)
        };
        let Some(name) = &event.name else {
            return event.mask.contains(Flags::IN_Q_OVERFLOW)
                || route.steps.iter().any(|step| is_source(step));
        };
        // Report a new file only when it is closed, not when it is created.
        let is_unfinished = || {
            event.mask.contains(Flags::IN_CREATE)
                && route.end.symlink_metadata().is_ok_and(|it| it.is_file())
        };
        route.end.file_name() == Some(name)
            && route.end.parent().is_some_and(is_source)
            && !is_unfinished()
    }

    /// Resolves all paths again and updates the watches. Repeats until the result is stable, since
    /// paths can change meanwhile, as during `mkdir -p`.
    fn renew(&mut self) {
        self.routes.clear();
        for _ in 0..MAX_STEPS {
            let routes: Vec<Route> = self.files.iter().map(|file| Route::to(file)).collect();
            if routes == self.routes {
                return;
            }
            self.routes = routes;
            self.subscribe();
        }
    }

    fn subscribe(&mut self) {
        let steps = self.routes.iter().flat_map(|route| &route.steps);
        let ends = self.routes.iter().filter_map(|route| route.end.parent());
        let mut wanted: Vec<(&Path, Flags)> = Vec::new();
        let ends = ends.map(|directory| (directory, ITSELF | ENTRIES));
        for (path, events) in ends.chain(steps.map(|step| (&**step, ITSELF))) {
            if wanted.iter().all(|(known, _)| *known != path) {
                wanted.push((path, events));
            }
        }
        let add = |(path, events): (&Path, Flags)| {
            Some((path.to_owned(), self.inotify.add_watch(path, events).ok()?))
        };
        let new = wanted.into_iter().filter_map(add).collect();
        for (_, old) in std::mem::replace(&mut self.watched, new) {
            if !self.watched.iter().any(|(_, used)| *used == old) {
                // Ignore errors: the kernel has already removed the watch if its file is gone.
                let _ = self.inotify.rm_watch(old);
            }
        }
    }
}

impl Route {
    /// Resolves a path one component at a time. A directory resolves to its `manifest.yaml`.
    fn to(file: &str) -> Self {
        let Ok(file) = std::path::absolute(file) else {
            return Self::default();
        };
        let here = |walk: &Walk| Path::new(OsStr::from_bytes(walk.here())).to_owned();
        let mut walk = Walk::new(file.join("manifest.yaml").as_os_str().as_bytes());
        let mut steps = vec![here(&walk)];
        while steps.len() < MAX_STEPS && walk.advance() {
            let step = here(&walk);
            match step.read_link() {
                Ok(target) => walk.follow(target.as_os_str().as_bytes()),
                Err(_) if step.is_dir() => {}
                Err(_) => break,
            }
            steps.push(step);
        }
        let end = here(&walk);
        Self { steps, end }
    }
}

impl AsFd for Watch {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.inotify.as_fd()
    }
}

const ITSELF: Flags = Flags::IN_MOVE_SELF
    .union(Flags::IN_DELETE_SELF)
    .union(Flags::IN_DONT_FOLLOW);
const ENTRIES: Flags = Flags::IN_CLOSE_WRITE
    .union(Flags::IN_MOVE)
    .union(Flags::IN_CREATE)
    .union(Flags::IN_DELETE);
/// The maximum number of steps in resolving a path, which guards against symlink loops.
const MAX_STEPS: usize = 100;

#[cfg(test)]
mod tests {
    use ccm_core::host::{Command, Processes};

    use super::*;
    use crate::Linux;
    use crate::support::Folder;

    #[test]
    fn each_usual_way_to_deploy_a_file_is_noticed() {
        let folder = Folder::new();
        let mut watch = Watch::new(vec![String::new(), folder.path("now/m")]).unwrap();
        for (script, is_change) in [
            ("mkdir 1 2; echo >1/m; echo >2/m", false),
            ("ln -s 1 now", true),
            ("echo >1/m", true),
            ("ln -sfn 2 now", true),
            ("echo >1/m; echo >2/other", false),
            ("mv 2 old", true),
            ("mkdir 2", true),
            ("ln -s ../1/m 2/m", true),
            ("echo >new; mv new 1/m", true),
        ] {
            // The timeout of another test ends every child that was not started by a `Linux`.
            let shell = Command {
                program: "/bin/sh".to_owned(),
                arguments: vec![
                    "-ec".to_owned(),
                    format!("cd {}; {script}", folder.path("")),
                ],
                environment: vec!["PATH=/usr/bin:/bin".to_owned()],
                ..Command::default()
            };
            assert_eq!(Linux::new().ask(&shell).unwrap().code, 0, "{script}");
            let expected: Vec<usize> = is_change.then_some(1).into_iter().collect();
            assert_eq!(watch.changed(), expected, "{script}");
        }
    }
}
