//! Changes of paths as values, so that a host can make many of them together.

use alloc::string::String;

use super::{Attributes, Content, FileKind, Files};
use crate::error::{Error, Result};
use crate::text::path;
use crate::value::Text;

/// A planned change of one path. See [`Files::change_all`].
#[derive(Debug, PartialEq, Eq)]
pub struct PathChange {
    /// The path to change.
    pub path: String,
    /// What was at the path when the change was planned.
    pub found: Option<FileKind>,
    /// What to do.
    pub operation: Operation,
    /// The owner and mode for a file or directory.
    pub attributes: Attributes,
}

/// What a [`PathChange`] does.
#[derive(Debug, PartialEq, Eq)]
pub enum Operation {
    /// Create a directory.
    MakeDirectory,
    /// Copy a regular file from another directory.
    Copy {
        /// The source directory, which its files share.
        directory: Text,
        /// The name of the source, if the copy has another.
        name: Option<Text>,
        /// The size of the file in bytes.
        size: u64,
    },
    /// Create a symlink with this target.
    Link(String),
    /// Set the owner and mode in place.
    SetAttributes,
    /// Remove anything but a directory.
    Remove,
    /// Remove a directory with everything in it.
    RemoveTree,
}

/// A write that a later resource will probably make. See [`Files::expect_writes`].
///
/// Its content is public, since it can stay in free blocks of the disk if the write never comes.
#[derive(Debug)]
pub struct ExpectedWrite {
    /// The path of the file.
    pub path: Text,
    /// Its new content.
    pub content: ExpectedContent,
}

/// The content of an [`ExpectedWrite`].
#[derive(Debug)]
pub enum ExpectedContent {
    /// A text.
    Text(Text),
    /// A copy of the file at this path.
    CopyOf(Text),
}

/// A callback for each change that was made, or has failed with the given error.
pub type OnChange<'a> = dyn Fn(&PathChange, Option<&Error>) + 'a;

impl PathChange {
    /// Whether the path is removed.
    #[must_use]
    pub fn is_removal(&self) -> bool {
        matches!(self.operation, Operation::Remove | Operation::RemoveTree)
    }

    /// The file that is copied, if the change is a copy.
    #[must_use]
    pub fn source(&self) -> Option<String> {
        let Operation::Copy {
            directory, name, ..
        } = &self.operation
        else {
            return None;
        };
        let name = name.as_deref().unwrap_or_else(|| path::name(&self.path));
        Some(path::join(&[directory, name]))
    }

    /// Makes this change alone, and reports it.
    ///
    /// # Errors
    /// When the operation fails.
    pub fn apply(&self, files: &mut (impl Files + ?Sized), report: &OnChange<'_>) -> Result<()> {
        let (path, attributes) = (&*self.path, &self.attributes);
        let result = match &self.operation {
            Operation::MakeDirectory => files.make_directory(path, attributes),
            Operation::Copy { .. } => {
                let source = self.source().unwrap_or_default();
                files
                    .write(path, Content::CopyOf(&source), attributes)
                    .map(drop)
            }
            Operation::Link(target) => files.make_link(path, target),
            Operation::SetAttributes => files.set_attributes(path, attributes).map(drop),
            Operation::Remove => files.remove(path),
            Operation::RemoveTree => files.remove_directory(path, true),
        };
        report(self, result.as_ref().err());
        result
    }
}
