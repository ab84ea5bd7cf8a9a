//! A cache of parsed files, each valid until its file changes.
//!
//! A thousand resources may each manage one entry of the same file. The file is not read again
//! while the host reports the same version for it, and not parsed again while its bytes are the
//! same.

use alloc::rc::Rc;
use alloc::vec::Vec;
use core::any::Any;
use core::cell::{Cell, RefCell};

use super::document::{Bytes, Document, Revision};
use crate::error::Result;
use crate::host::{FileVersion, Host};
use crate::value::NameMap;

/// The parsed files of a run.
#[derive(Debug, Default)]
pub(crate) struct ParsedFiles {
    by_path: RefCell<NameMap<Option<Parsed>>>,
    /// The total size of the cached files in bytes.
    size: Cell<usize>,
}

#[derive(Debug)]
struct Parsed {
    version: Option<FileVersion>,
    bytes: Bytes,
    value: Rc<dyn Any>,
}

pub(crate) type Read<'a> = &'a dyn Fn() -> Result<Vec<u8>>;
type Parse<'a> = &'a dyn Fn(&Bytes) -> Result<Rc<dyn Any>>;

impl ParsedFiles {
    /// Returns the parsed content of a file. The cache is keyed by path and `T`, so each such pair
    /// must always use the same parser.
    pub(crate) fn get<T: Any>(
        &self,
        path: &str,
        host: &dyn Host,
        read: Read<'_>,
        parse: &dyn Fn(&Bytes) -> Result<T>,
    ) -> Result<Rc<T>> {
        let erased: Parse<'_> = &|bytes| Ok(Rc::new(parse(bytes)?));
        let value = self.get_any(path, core::any::type_name::<T>(), host, read, erased)?;
        // Parse again if the cached value has another type: two Rust types can have the same name.
        value
            .downcast()
            .or_else(|_| parse(&Rc::new(read()?)).map(Rc::new))
    }

    /// Removes a file's bytes and parsed document from the cache and returns them, so that the
    /// document can be modified.
    pub(super) fn take(
        &self,
        path: &str,
        revision: &Revision<'_>,
        host: &dyn Host,
        read: Read<'_>,
    ) -> Result<(Bytes, Rc<dyn Document>)> {
        let kept = self.remove(&key(path, revision.format));
        let (bytes, value) = current(kept, host.version(path), read)?;
        let document = (revision.open)(value, &bytes)?;
        Ok((bytes, document))
    }

    /// Drops a file before a write that reads it anew.
    pub(crate) fn forget<T: Any>(&self, path: &str) {
        self.remove(&key(path, core::any::type_name::<T>()));
    }

    fn get_any(
        &self,
        path: &str,
        kind: &str,
        host: &dyn Host,
        read: Read<'_>,
        parse: Parse<'_>,
    ) -> Result<Rc<dyn Any>> {
        let (key, version) = (key(path, kind), host.version(path));
        if let Some(Some(kept)) = self.by_path.borrow().get(&key)
            && version.is_some()
            && kept.version == version
        {
            return Ok(kept.value.clone());
        }
        let kept = self.remove(&key);
        if self.size.get() > MAX_KEPT {
            self.by_path.take();
            self.size.take();
        }
        let (bytes, value) = current(kept, version, read)?;
        let value = value.map_or_else(|| parse(&bytes), Ok)?;
        self.size.set(self.size.get() + bytes.len());
        *self.by_path.borrow_mut().or_default(&key) = Some(Parsed {
            version,
            bytes,
            value: value.clone(),
        });
        Ok(value)
    }

    fn remove(&self, key: &str) -> Option<Parsed> {
        let kept = self.by_path.borrow_mut().get_mut(key)?.take()?;
        self.size.set(self.size.get() - kept.bytes.len());
        Some(kept)
    }
}

/// The current bytes of a file, and the cached value if it was parsed from these bytes.
fn current(
    kept: Option<Parsed>,
    version: Option<FileVersion>,
    read: Read<'_>,
) -> Result<(Bytes, Option<Rc<dyn Any>>)> {
    let bytes = match &kept {
        Some(kept) if version.is_some() && kept.version == version => kept.bytes.clone(),
        _ => Rc::new(read()?),
    };
    Ok(match kept {
        Some(kept) if kept.bytes == bytes => (kept.bytes, Some(kept.value)),
        _ => (bytes, None),
    })
}

fn key(path: &str, kind: &str) -> alloc::string::String {
    [path, "\0", kind].concat()
}

/// The cache is cleared when its files together exceed this many bytes.
const MAX_KEPT: usize = 4 << 20;
