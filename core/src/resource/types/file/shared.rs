//! A cached file that is shared by several resources, each managing one part.
//!
//! Each format has one editor, which works on a whole text. With an [`Index`], INI and JSON give that
//! editor only an excerpt: the parts that decide the result. So a resource costs about the same in
//! a file of any size. Where an excerpt could give another result, the whole text is edited.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, RefCell};

use super::block::LIMIT;
use super::index::{Index, Splice, spliced, spliced_within};
use crate::error::Result;
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::diff::LARGEST;
use crate::resource::system::document::{Bytes, Document};
use crate::text::diff::{Excerpt, MARGIN};
use crate::text::{bytes, lines, sha256};

/// The content of a file, and what has been computed from it.
#[derive(Default)]
pub(super) struct SharedFile {
    bytes: Bytes,
    /// The indexes by name. A text that cannot be indexed has `None`.
    indexes: RefCell<Vec<(String, Option<Rc<Index>>)>>,
    /// How often an index was requested.
    requests: Cell<usize>,
    checksum: OnceCell<String>,
}

impl SharedFile {
    /// Reads the regular file at `path`. The content is cached until the file changes.
    pub(super) fn at(path: &str, cache: &RunCache, host: &dyn Host) -> Result<Rc<Self>> {
        cache.document_from(path, &|| host.read_unfollowed(path, LIMIT), host)
    }

    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// The content after the byte-order mark. The offsets of indexes and splices refer to it.
    pub(super) fn text(&self) -> &[u8] {
        lines::split_mark(&self.bytes).1
    }

    pub(super) fn checksum(&self) -> String {
        let compute = || sha256(self.bytes());
        self.checksum.get_or_init(compute).clone()
    }

    /// Returns the named index, building it if needed. `name` must encode every input of `build`
    /// except the text. `None` means that the caller must edit the whole text.
    pub(super) fn index(
        &self,
        name: &str,
        build: &dyn Fn(&[u8]) -> Option<Index>,
    ) -> Option<Rc<Index>> {
        let text = self.text();
        let is_early = self.requests.replace(self.requests.get() + 1) < WITHOUT_INDEX;
        // Do not index empty text or text with a byte-order mark, which the editors handle
        // specially.
        if is_early || matches!(text, [] | [0xef | 0xfe | 0xff, ..]) {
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

    /// Applies splices to the text. Indexes whose names start with `kept` are updated, and the rest
    /// are dropped. Each splice must start and end on a boundary that the kept indexes' taggers
    /// accept.
    pub(super) fn splice(&mut self, splices: &[Splice], kept: &str) {
        let (mark, text) = lines::split_mark(&self.bytes);
        if splices.len() > MAX_SPLICES {
            return self.replace([mark, &spliced(text, splices)].concat());
        }
        let mark = mark.len();
        self.checksum.take();
        let (bytes, indexes) = (Rc::make_mut(&mut self.bytes), self.indexes.get_mut());
        for splice in splices.iter().rev() {
            indexes.retain_mut(|(name, index)| {
                let index = index.as_mut().filter(|_| name.starts_with(kept));
                let index = index.and_then(Rc::get_mut);
                index.is_some_and(|it| it.update(&bytes[mark..], splice).is_some())
            });
            let (start, end, length) = (
                mark + splice.range.start,
                mark + splice.range.end,
                bytes.len(),
            );
            let (new_end, new_length) = (
                start + splice.text.len(),
                length - (end - start) + splice.text.len(),
            );
            bytes.resize(length.max(new_length), 0);
            bytes.copy_within(end..length, new_end);
            bytes[start..new_end].copy_from_slice(&splice.text);
            bytes.truncate(new_length);
        }
        if lines::split_mark(bytes).0.len() != mark {
            indexes.clear();
        }
    }

    /// The lines around the splices, before and after them. `None` unless a diff shows the file's lines.
    pub(super) fn excerpt(&self, splices: &[Splice]) -> Option<Excerpt> {
        let (mark, text) = lines::split_mark(&self.bytes);
        let (first, last) = (splices.first()?.range.start, splices.last()?.range.end);
        let added: usize = splices.iter().map(|it| it.text.len()).sum();
        let is_text = |bytes: &[u8]| !bytes.contains(&0) && str::from_utf8(bytes).is_ok();
        if !mark.is_empty() || (text.len() + added) as u64 > LARGEST || !is_text(text) {
            return None;
        }
        let (above, below) = (
            text[..first].rsplit(|it| *it == b'\n'),
            lines::split(&text[last..]),
        );
        let above: usize = above.take(MARGIN).map(|line| line.len() + 1).sum();
        let (start, end) = (
            first + 1 - above,
            last + below.take(MARGIN).map(<[u8]>::len).sum::<usize>(),
        );
        let new = spliced_within(text, start..end, splices);
        is_text(&new).then(|| Excerpt {
            old: text[start..end].into(),
            new,
            lines_above: bytes::count(&text[..start], b'\n'),
            is_last: end == text.len(),
        })
    }

    /// Changes the whole content.
    pub(super) fn replace(&mut self, bytes: Vec<u8>) {
        *self = Self {
            bytes: Rc::new(bytes),
            requests: self.requests.clone(),
            ..Self::default()
        };
    }
}

impl Document for SharedFile {
    fn parse(bytes: &Bytes) -> Result<Self> {
        Ok(Self {
            bytes: bytes.clone(),
            ..Self::default()
        })
    }

    fn size(&self) -> usize {
        self.bytes.len()
    }

    fn to_bytes(&self) -> Vec<u8> {
        self.bytes.to_vec()
    }
}

/// The maximum number of splices to apply incrementally. Each one shifts the rest of the text, so
/// beyond this it is cheaper to reindex.
const MAX_SPLICES: usize = 64;
/// The number of requests after which a file gets an index. Building it costs about as much as that
/// many requests.
const WITHOUT_INDEX: usize = 3;
/// The maximum number of indexes per file. Each format and dialect needs one.
const MAX_INDEXES: usize = 8;
