//! Adds the matches of `glob()` to the files that travel with a manifest.
//!
//! A target cannot tell a missing match from a file that never existed. So the sender warns of each
//! ignored match, and lists the patterns that it has served in [`Unsent`](super::Unsent). In a
//! partly sent folder, the target refuses any other pattern.

use alloc::format;

use super::{Mention, Walk, is_relative, literal_start};
use crate::error::{Error, Result};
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
        if literal_start(written).is_some() {
            // Only a check can find the matches that `.ccmignore` leaves out of the folder.
            self.unsent.computed += 1;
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
            let text = format!("{full} is listed in .ccmignore, so glob() finds it only here");
            self.refuse(Error::invalid(text).into_plain(), false, at)?;
        }
        if !self.has_all_of(&folder) {
            (self.add)(&[&folder, "/"].concat())?;
            let patterns = self.unsent.patterns.or_default(&folder);
            patterns.extend([pattern.name, "/"]);
        }
        Ok(())
    }
}
