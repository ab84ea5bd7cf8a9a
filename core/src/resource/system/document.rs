//! Parsed files that are changed in place.
//!
//! When a thousand resources each change one entry of a file, the file is parsed once and turned
//! into bytes once. To add a format, implement [`Document`], and describe each change as a
//! [`Revision`].

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::any::Any;
use core::cell::RefCell;

use sha2::{Digest, Sha256};

use super::text_file::Edit;
use crate::error::Result;
use crate::text::sha256;

/// The content of a file. A document shares it with the cache, so a large file is not copied.
pub(crate) type Bytes = Rc<Vec<u8>>;

/// A parsed file. After a change it behaves as if its new bytes had been parsed.
pub(crate) trait Document: Any {
    /// Parses a file. A missing file is empty.
    fn parse(bytes: &Bytes) -> Result<Self>
    where
        Self: Sized;

    /// The size in bytes, computed without serializing the document.
    fn size(&self) -> usize;

    fn to_bytes(&self) -> Vec<u8>;
}

/// An edit to a parsed file, with the file's format type-erased.
pub(crate) struct Revision<'a> {
    /// The name of the document's type.
    pub(super) format: &'static str,
    pub(super) open: Open,
    change: Box<Change<'a>>,
}

/// Reuses a cached value as the document if it has the right format, and otherwise parses the
/// bytes.
type Open = fn(Option<Rc<dyn Any>>, &Bytes) -> Result<Rc<dyn Document>>;

/// A function that edits a document. It returns `None` if the document is not of the expected type.
type Change<'a> = dyn Fn(&mut dyn Any) -> Option<Result<()>> + 'a;

/// An unparsed file, which is edited as raw bytes.
pub(super) struct Plain(pub(super) Bytes);

/// The new content of a file, until it is written.
pub(super) struct Prepared {
    /// The digest of the old content, which saves a copy of a large file.
    base: [u8; 32],
    new: RefCell<Option<Vec<u8>>>,
}

impl Prepared {
    pub(super) fn of(base: Bytes, document: Rc<dyn Document>) -> Self {
        let digest = Sha256::digest(&**base).into();
        drop(base);
        Self {
            base: digest,
            new: RefCell::new(Some(document.to_bytes())),
        }
    }

    /// The SHA-256 digest of the new content, in the same format as the host's file digests.
    pub(super) fn digest(&self) -> String {
        let new = self.new.borrow();
        sha256(new.as_deref().unwrap_or_default())
    }

    /// Takes the new content, provided that `found`, the file's current content, is still what the
    /// edit started from. Returns `None` otherwise, and on a second call.
    pub(super) fn take(&self, found: &[u8]) -> Option<Vec<u8>> {
        let new = self.new.take();
        new.filter(|_| Sha256::digest(found)[..] == self.base)
    }
}

impl<'a> Revision<'a> {
    /// Creates a revision that applies `change` to a document of type `T`. If `change` fails, it
    /// must leave the document unmodified.
    pub(crate) fn of<T: Document>(change: impl Fn(&mut T) -> Result<()> + 'a) -> Self {
        Self {
            format: core::any::type_name::<T>(),
            open: open::<T>,
            change: Box::new(move |document| document.downcast_mut().map(&change)),
        }
    }

    /// Creates a revision from `edit`, which maps the file's old bytes to its new bytes.
    pub(crate) fn of_bytes(edit: Box<Edit<'a>>) -> Self {
        Self::of(move |plain: &mut Plain| edit(&plain.0).map(|new| plain.0 = Rc::new(new)))
    }

    /// Applies the edit to `old` and returns the new bytes.
    pub(crate) fn apply(&self, old: &[u8]) -> Result<Vec<u8>> {
        let mut document = (self.open)(None, &Rc::new(old.into()))?;
        self.change(&mut document)?;
        Ok(document.to_bytes())
    }

    /// Applies the edit in place. The document is first parsed again if it has a different format
    /// or is shared.
    pub(super) fn change(&self, document: &mut Rc<dyn Document>) -> Result<()> {
        loop {
            if let Some(result) = Rc::get_mut(document).and_then(|it| (self.change)(it)) {
                return result;
            }
            *document = (self.open)(None, &Rc::new(document.to_bytes()))?;
        }
    }
}

fn open<T: Document>(value: Option<Rc<dyn Any>>, bytes: &Bytes) -> Result<Rc<dyn Document>> {
    match value.and_then(|value| value.downcast::<T>().ok()) {
        Some(document) => Ok(document),
        None => Ok(Rc::new(T::parse(bytes)?)),
    }
}

impl Document for Plain {
    fn parse(bytes: &Bytes) -> Result<Self> {
        Ok(Self(bytes.clone()))
    }

    fn size(&self) -> usize {
        self.0.len()
    }

    fn to_bytes(&self) -> Vec<u8> {
        self.0.to_vec()
    }
}
