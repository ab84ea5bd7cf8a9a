//! Decides what is to be done to a path, from its state alone.

use alloc::borrow::Cow;
use alloc::format;
use core::fmt;

use super::{Bytes, Ensure, File, State, tree};
use crate::host::{FileKind, Stat};
use crate::value::Text;

/// The action that brings the path to its desired state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// Make a directory, and fill it.
    MakeDirectory(tree::Changes),
    /// Replace a symlink by a directory, and fill it.
    ReplaceLink(tree::Changes),
    /// Remove a file, a symlink, a FIFO, a device.
    RemoveFile,
    /// Remove a directory that must be empty.
    RemoveDirectory,
    /// Remove a directory and everything below it.
    RemoveTree,
    /// Set owner, group and mode in place, and change what is in a directory.
    SetAttributes(tree::Changes),
    /// Change what is in a directory.
    Copy(tree::Changes),
    /// Only report the content that a copy of a directory has written.
    ReportCopy,
    /// Write the content.
    Write {
        /// The kind of change, for the message of a dry run.
        change: Change,
        /// The command that must accept the new file.
        validate: Option<Text>,
    },
}

/// What writing the content does to the path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Change {
    /// The file does not exist yet.
    Create,
    /// The file does not exist yet, and has no content.
    CreateEmpty,
    /// The content of an existing file changes.
    Rewrite,
    /// A symlink is replaced by a file.
    ReplaceLink,
    /// A region or keys are removed. A file that contained only the region is deleted; removing
    /// keys never deletes the file.
    RemoveBlock,
}

impl Action {
    fn write(wanted: &File, change: Change) -> Self {
        let validate = wanted.validate.as_ref();
        Self::Write {
            change,
            validate: validate.map(|validate| validate.line().clone()),
        }
    }

    /// What changes inside a directory.
    pub(super) fn inside(&self) -> Option<&tree::Changes> {
        match self {
            Self::MakeDirectory(changes)
            | Self::ReplaceLink(changes)
            | Self::SetAttributes(changes)
            | Self::Copy(changes) => Some(changes),
            Self::RemoveFile
            | Self::RemoveDirectory
            | Self::RemoveTree
            | Self::ReportCopy
            | Self::Write { .. } => None,
        }
    }

    /// What a dry run says.
    #[must_use]
    pub(crate) fn would(&self) -> Cow<'static, str> {
        let text = match self {
            Self::MakeDirectory(_) => "Would have created directory",
            Self::ReplaceLink(_) => "Would have replaced the symlink by a directory",
            Self::RemoveFile => "Would have removed the file",
            Self::RemoveDirectory => "Would have removed the directory",
            Self::RemoveTree => "Would have recursively removed the directory",
            Self::SetAttributes(changes) if changes.is_empty() => "Would have updated attributes",
            Self::SetAttributes(changes) | Self::Copy(changes) => return changes.would().into(),
            Self::ReportCopy => "A copy of its directory has written the file",
            Self::Write { change, validate } => {
                let text = match change {
                    // The reference has one text for creating and changing, and scripts look for
                    // it.
                    Change::Create | Change::Rewrite => "Would have created the file",
                    Change::CreateEmpty => {
                        "Would have created an empty file with requested attributes"
                    }
                    Change::ReplaceLink => "Would have replaced the symlink by a file",
                    Change::RemoveBlock => "Would have removed the block from the file",
                };
                return if_accepted(text, validate.as_ref());
            }
        };
        text.into()
    }
}

pub(super) fn if_accepted(text: &'static str, validate: Option<&Text>) -> Cow<'static, str> {
    match validate {
        Some(line) => format!("{text}, if {line} accepts it").into(),
        None => text.into(),
    }
}

/// The necessary action, and the first difference as a reason for it. `None` if nothing differs.
pub(super) fn difference(wanted: &File, seen: &State) -> Option<(Action, Difference)> {
    match wanted.ensure {
        Ensure::Absent => to_remove(wanted, seen).map(|action| (action, Difference::Exists)),
        Ensure::Directory => {
            let differs = match seen.met() {
                Some(met) if met.kind == FileKind::Directory => {
                    match attributes_differ(wanted, seen, met) {
                        Some(differs) => differs,
                        None if seen.tree.is_empty() => return None,
                        None => {
                            return Some((Action::Copy(seen.tree.clone()), Difference::Content));
                        }
                    }
                }
                Some(_) => Difference::NotDirectory,
                None => Difference::Missing,
            };
            let action = match &seen.found {
                _ if seen.is_link() => Action::ReplaceLink(seen.tree.clone()),
                Some(_) => Action::SetAttributes(seen.tree.clone()),
                None => Action::MakeDirectory(seen.tree.clone()),
            };
            Some((action, differs))
        }
        Ensure::Present => {
            let write = |change| Action::write(wanted, change);
            let change = if seen.is_link() {
                Change::ReplaceLink
            } else {
                Change::Rewrite
            };
            let Some(met) = seen.met() else {
                let change = match wanted.manages_content() {
                    _ if seen.is_link() => Change::ReplaceLink,
                    true => Change::Create,
                    false => Change::CreateEmpty,
                };
                return Some((write(change), Difference::Missing));
            };
            if seen.content == Bytes::Other {
                return Some((write(change), Difference::Content));
            }
            let differs = attributes_differ(wanted, seen, met)?;
            let action = if seen.is_link() && seen.content == Bytes::Same {
                write(change)
            } else {
                Action::SetAttributes(seen.tree.clone())
            };
            Some((action, differs))
        }
    }
}

fn to_remove(wanted: &File, seen: &State) -> Option<Action> {
    if wanted.into.is_some() {
        return (seen.content == Bytes::Other).then(|| Action::write(wanted, Change::RemoveBlock));
    }
    Some(match seen.found.as_ref()?.kind {
        FileKind::Directory if wanted.force => Action::RemoveTree,
        FileKind::Directory => Action::RemoveDirectory,
        FileKind::Regular | FileKind::Symlink | FileKind::Special(_) => Action::RemoveFile,
    })
}

/// A difference between the state and the wanted state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Difference {
    Missing,
    NotDirectory,
    Exists,
    Content,
    Owner(u32),
    Group(u32),
    Mode(u32, u32),
}

pub(super) fn attributes_differ(wanted: &File, seen: &State, met: &Stat) -> Option<Difference> {
    if seen.modeless.is_some() {
        return None;
    }
    if wanted.owner.is_some() && seen.ids.0 != Some(met.uid) {
        return Some(Difference::Owner(met.uid));
    }
    if wanted.group.is_some() && seen.ids.1 != Some(met.gid) {
        return Some(Difference::Group(met.gid));
    }
    let mode = wanted.wanted_mode()?;
    (mode != met.mode).then_some(Difference::Mode(met.mode, mode))
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing => f.write_str("nothing exists"),
            Self::NotDirectory => f.write_str("a file exists"),
            Self::Exists => f.write_str("it still exists"),
            Self::Content => f.write_str("the content differs"),
            Self::Owner(seen) => write!(f, "the owner is {seen}"),
            Self::Group(seen) => write!(f, "the group is {seen}"),
            Self::Mode(seen, wanted) => write!(f, "the mode is {seen:04o}, not {wanted:04o}"),
        }
    }
}
