//! A file as it was before a change, so that a guard can put it back.

use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::{Attributes, Content, FileKind, Host};
use crate::resource::system::paths::make_parents;
use crate::resource::system::text_file;

/// What a path has had.
#[derive(Debug, PartialEq)]
pub(super) enum Saved {
    Missing,
    Link(String),
    File(Vec<u8>, Attributes),
}

impl Saved {
    /// `None` if the path cannot be read, or is neither a file nor a symlink.
    pub(super) fn read(path: &str, host: &dyn Host) -> Option<Self> {
        let Some(found) = host.stat(path).ok()? else {
            return Some(Self::Missing);
        };
        let attributes = Attributes {
            uid: Some(found.uid),
            gid: Some(found.gid),
            mode: Some(found.mode),
        };
        match found.kind {
            FileKind::Symlink => host.read_link(path).ok().map(Self::Link),
            FileKind::Regular => Some(Self::File(text_file::read(path, host).ok()?, attributes)),
            FileKind::Directory | FileKind::Special(_) => None,
        }
    }

    pub(super) fn restore(&self, path: &str, host: &mut dyn Host) -> Result<()> {
        if *self != Self::Missing {
            make_parents(path, &Attributes::of_mode(0o755), host)?;
        }
        match self {
            Self::Missing => host.remove(path),
            Self::Link(target) => host.make_link(path, target),
            Self::File(content, attributes) => {
                (host.write(path, Content::Bytes(content), attributes)).map(drop)
            }
        }
    }
}
