//! A file of which many resources each manage a part.
//!
//! Each format has one editor, which works on a whole text. With an [`Index`], a format gives that
//! editor only an excerpt: the parts that decide the result. So a resource costs about the same in
//! a file of any size. Where an excerpt could give another result, the whole text is edited.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, RefCell};

use sha2::{Digest, Sha256};

use super::block::LIMIT;
use super::index::Index;
use crate::error::Result;
use crate::host::Host;
use crate::resource::Known;
use crate::text::{hex, lines};

/// The content of a file, and what has been computed from it.
#[derive(Default)]
pub(super) struct SharedFile {
    bytes: Rc<Vec<u8>>,
    /// The indexes by name. A text that cannot be indexed has `None`.
    indexes: RefCell<Vec<(String, Option<Rc<Index>>)>>,
    /// Whether an index was asked for. For a single look at the file, none is built.
    was_asked: Cell<bool>,
    checksum: OnceCell<String>,
}

impl SharedFile {
    /// The content of a regular file. It is read once while it does not change.
    pub(super) fn at(path: &str, known: &Known, host: &dyn Host) -> Result<Rc<Self>> {
        let read = || host.read_unfollowed(path, LIMIT);
        known.files.get(path, host, &read, &|bytes| {
            Ok(Self {
                bytes: Rc::new(bytes.into()),
                ..Self::default()
            })
        })
    }

    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// The content after the byte-order mark. The offsets of indexes and splices refer to it.
    pub(super) fn text(&self) -> &[u8] {
        lines::split_mark(&self.bytes).1
    }

    pub(super) fn checksum(&self) -> String {
        let compute = || hex(&Sha256::digest(self.bytes()));
        self.checksum.get_or_init(compute).clone()
    }

    /// The index with a name, which must have all that `build` depends on except the text. `None`
    /// if the whole text is to be edited.
    pub(super) fn index(
        &self,
        name: &str,
        build: &dyn Fn(&[u8]) -> Option<Index>,
    ) -> Option<Rc<Index>> {
        let text = self.text();
        // The editors treat an empty text and a byte-order mark in ways of their own.
        if !self.was_asked.replace(true) || matches!(text, [] | [0xef | 0xfe | 0xff, ..]) {
            return None;
        }
        let mut indexes = self.indexes.borrow_mut();
        if let Some((_, index)) = indexes.iter().find(|(known, _)| known == name) {
            return index.clone();
        }
        let index = build(text).map(Rc::new);
        indexes.truncate(MAX_INDEXES - 1);
        indexes.push((name.into(), index.clone()));
        index
    }
}

/// The most indexes of one file. Each pattern of `after` and `before` has its own.
const MAX_INDEXES: usize = 8;
