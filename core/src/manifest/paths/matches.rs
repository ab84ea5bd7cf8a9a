//! Adds the matches of `glob()` to the files that travel with a manifest.
//!
//! A target cannot tell a missing match from a file that never existed. So the sender warns of each
//! ignored match, and lists the patterns that it has served in [`Unsent`](super::Unsent). In a
//! partly sent folder, the target refuses any other pattern.

use alloc::format;

use super::{Mention, Walk, folder_of, is_relative, literal_start};
use crate::error::{Error, Lint, Result};
use crate::host::FileKind;
use crate::text::glob::PathPattern;
use crate::text::path;
use crate::value::NameSet;

impl Walk<'_, '_> {
    /// Adds the matches of a pattern. A computed one is treated like any computed path.
    pub(super) fn pattern(
        &mut self,
        written: &str,
        is_required: bool,
        at: &Mention<'_>,
    ) -> Result<()> {
        crate::need!("glob", Ok(()));
        if !is_relative(written) {
            return Ok(());
        }
        if let Some(start) = literal_start(written) {
            // The sender's check then names the unsent matches that its own facts give.
            self.unsent.computed += 1;
            self.warn_of_ignored(folder_of(start), path::name(written), at)?;
            return self.path(written, is_required, at).map(drop);
        }
        // The run reports a wrong pattern.
        let Ok(pattern) = PathPattern::parse(written) else {
            return Ok(());
        };
        if self.kind(at.directory, pattern.folder) != Some(FileKind::Directory) {
            return self.path(pattern.folder, is_required, at).map(drop);
        }
        self.add_highest(written, at);
        self.add_matches(&pattern, at).or_else(|error| {
            self.refuse(
                error.doing(format!("cannot send {written}")),
                is_required,
                at,
            )
        })
    }

    /// Warns if a computed pattern with the last component `name` may match an ignored file.
    fn warn_of_ignored(&mut self, folder: &str, name: &str, at: &Mention<'_>) -> Result<()> {
        if folder.trim_matches(['.', '/']).is_empty() {
            return Ok(());
        }
        let name = literal_start(name).map_or(name, |_| "*");
        let (pattern, folder) = (
            PathPattern { folder, name },
            path::join(&[at.directory, folder]),
        );
        let ignored = self
            .files
            .list_ignored(&folder, &folder)
            .unwrap_or_default();
        match ignored
            .iter()
            .find(|below| pattern.matches(path::name(below)))
        {
            Some(below) => self.refuse(only_here(&path::join(&[&folder, below])), false, at),
            None => Ok(()),
        }
    }

    fn add_matches(&mut self, pattern: &PathPattern<'_>, at: &Mention<'_>) -> Result<()> {
        let folder = path::join(&[at.directory, pattern.folder]);
        let mut ignored = NameSet::default();
        for name in self.files.list(&folder)? {
            if !pattern.matches(&name) {
                continue;
            }
            let full = path::join(&[&folder, &name]);
            self.unsent.literal.add(&full);
            let Err(error) = (self.add)(&full) else {
                continue;
            };
            if ignored.is_empty() {
                for listed in self.files.list_ignored(&folder, &folder)? {
                    ignored.add(&listed);
                }
            }
            if !ignored.contains(&name) {
                return Err(error);
            }
            self.refuse(only_here(&full), false, at)?;
        }
        if !self.has_all_of(&folder) {
            (self.add)(&[&folder, "/"].concat())?;
            let patterns = self.unsent.patterns.or_default(&folder);
            patterns.extend([pattern.name, "/"]);
        }
        Ok(())
    }
}

fn only_here(path: &str) -> Error {
    let text = format!("{path} is listed in .ccmignore, so glob() finds it only here");
    Error::invalid(text).named(Lint::UnsentFile)
}
