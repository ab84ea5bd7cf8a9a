//! The trial of a new version. The previous version is kept until the trial is decided.
//!
//! Each step is a rename. Ending a trial can be repeated after an interruption at any step.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use ccm_core::Result;

use super::{Cache, about, lock};
use crate::files::flush_renames;
use crate::os::errno::io_fault;
use crate::unpack::discard;

impl Cache {
    /// Activates the next version and keeps the current one for a rollback. Does nothing and
    /// returns false if the next version does not have this digest any more.
    ///
    /// # Errors
    /// If a folder cannot be renamed. Call [`Cache::go_back`] then.
    pub fn try_next(&self, source: &str, digest: &str) -> Result<bool> {
        self.rearrange(source, &|[now, next, previous]| {
            if about(next).is_none_or(|kept| kept.digest != digest) {
                return Ok(false);
            }
            discard_if_there(previous)?;
            if now.exists() {
                fs::rename(now, previous)?;
            }
            fs::rename(next, now).map(|()| true)
        })
    }

    /// Ends a trial in favour of the new version.
    ///
    /// # Errors
    /// If the version before it cannot be removed.
    pub fn forget_previous(&self, source: &str) -> Result<()> {
        let forget = |[_, _, previous]: &[PathBuf; 3]| discard_if_there(previous).map(|()| true);
        self.rearrange(source, &forget).map(drop)
    }

    /// Ends the trial of the version with this digest in favour of the previous version. The tried
    /// version becomes the next one again, so that it is not downloaded a second time.
    ///
    /// # Errors
    /// If a folder cannot be renamed.
    pub fn go_back(&self, source: &str, digest: &str) -> Result<()> {
        let go_back = |[now, next, previous]: &[PathBuf; 3]| {
            if about(now).is_some_and(|kept| kept.digest == digest) {
                if next.exists() {
                    discard(now)?;
                } else {
                    fs::rename(now, next)?;
                }
            }
            if previous.exists() && !now.exists() {
                fs::rename(previous, now)?;
            }
            Ok(true)
        };
        self.rearrange(source, &go_back).map(drop)
    }

    /// Locks the cache, and calls `change` with the folders of the current, next and previous
    /// version.
    fn rearrange(
        &self,
        source: &str,
        change: &dyn Fn(&[PathBuf; 3]) -> io::Result<bool>,
    ) -> Result<bool> {
        self.before_write()?;
        let [now, next] = self.places(source);
        let folders = [now, next, self.0.join(self.note_name(source, "previous"))];
        let change = || {
            let directory = File::open(&self.0)?;
            let _lock = lock(&directory);
            let is_done = change(&folders)?;
            flush_renames(&directory).map(|()| is_done)
        };
        change().map_err(|error| io_fault("use", self.0.to_string_lossy(), &error))
    }
}

fn discard_if_there(folder: &Path) -> io::Result<()> {
    if folder.exists() {
        discard(folder)
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cache::sum;
    use crate::source::Loaded;
    use crate::support::Folder;

    const SOURCE: &str = "https://host/site";

    /// A cache in which version `old` is in use, and `new` is on trial.
    fn on_trial(folder: &Folder) -> Cache {
        let cache = Cache::open(&folder.path("cache")).unwrap();
        keep(&cache, "old");
        cache.take(SOURCE, |_| true).unwrap();
        keep(&cache, "new");
        assert!(!cache.try_next(SOURCE, &sum("other")).unwrap());
        assert!(cache.try_next(SOURCE, &sum("new")).unwrap());
        assert_eq!(digests(&cache), ["new", "new"].map(sum));
        cache
    }

    fn keep(cache: &Cache, text: &str) {
        let loaded = Loaded {
            text: text.to_owned(),
            ..Loaded::default()
        };
        cache.keep(SOURCE, loaded, None).unwrap();
    }

    /// The digests of the version in use and of the newest version.
    fn digests(cache: &Cache) -> [String; 2] {
        [cache.current(SOURCE), cache.newest(SOURCE)].map(|kept| kept.unwrap().digest)
    }

    #[test]
    fn going_back_can_be_repeated_and_keeps_the_newest_version() {
        for newest in ["new", "newer"] {
            let folder = Folder::new();
            let cache = on_trial(&folder);
            keep(&cache, newest);
            for _ in 0..2 {
                cache.go_back(SOURCE, &sum("new")).unwrap();
                assert_eq!(digests(&cache), ["old", newest].map(sum));
            }
        }
    }

    #[test]
    fn a_confirmed_version_leaves_nothing_of_the_previous_one() {
        let folder = Folder::new();
        on_trial(&folder).forget_previous(SOURCE).unwrap();
        assert_eq!(fs::read_dir(folder.path("cache")).unwrap().count(), 1);
    }
}
