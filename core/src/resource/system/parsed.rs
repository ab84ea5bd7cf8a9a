//! Files that are parsed once while they do not change.
//!
//! A thousand resources may each manage one entry of the same file. The host's version of a file
//! says that it need not be read again, and its bytes say that it need not be parsed again.

use alloc::format;
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::any::Any;
use core::cell::{Cell, RefCell};

use crate::error::Result;
use crate::host::{FileVersion, Host};
use crate::value::NameMap;

/// The parsed files of a run.
#[derive(Debug, Default)]
pub(crate) struct ParsedFiles {
    by_path: RefCell<NameMap<Parsed>>,
    /// The size of all these files.
    size: Cell<usize>,
}

#[derive(Debug)]
struct Parsed {
    version: Option<FileVersion>,
    bytes: Vec<u8>,
    value: Rc<dyn Any>,
}

type Read<'a> = &'a dyn Fn() -> Result<Vec<u8>>;
type Parse<'a> = &'a dyn Fn(&[u8]) -> Result<Rc<dyn Any>>;

impl ParsedFiles {
    /// The parsed content of a file. A path has one parser for each type of result.
    pub(crate) fn get<T: Any>(
        &self,
        path: &str,
        host: &dyn Host,
        read: Read<'_>,
        parse: &dyn Fn(&[u8]) -> Result<T>,
    ) -> Result<Rc<T>> {
        let erased: Parse<'_> = &|bytes| Ok(Rc::new(parse(bytes)?));
        let value = self.get_any(path, core::any::type_name::<T>(), host, read, erased)?;
        // Two types can have the same name.
        value.downcast().or_else(|_| parse(&read()?).map(Rc::new))
    }

    fn get_any(
        &self,
        path: &str,
        kind: &str,
        host: &dyn Host,
        read: Read<'_>,
        parse: Parse<'_>,
    ) -> Result<Rc<dyn Any>> {
        let key = format!("{path}\0{kind}");
        let version = host.version(path);
        let bytes = match self.by_path.borrow_mut().get_mut(&key) {
            Some(kept) if version.is_some() && kept.version == version => {
                return Ok(kept.value.clone());
            }
            Some(kept) => {
                let bytes = read()?;
                if bytes == kept.bytes {
                    kept.version = version;
                    return Ok(kept.value.clone());
                }
                bytes
            }
            None => read()?,
        };
        let value = parse(&bytes)?;
        self.keep(
            &key,
            Parsed {
                version,
                bytes,
                value: value.clone(),
            },
        );
        Ok(value)
    }

    fn keep(&self, key: &str, file: Parsed) {
        if self.size.get() > MAX_KEPT {
            self.by_path.take();
            self.size.take();
        }
        let size = self.size.get() + file.bytes.len();
        let replaced = self.by_path.borrow_mut().insert(key.into(), file);
        self.size
            .set(size - replaced.map_or(0, |old| old.bytes.len()));
    }
}

/// When the files have more bytes than this together, they are forgotten.
const MAX_KEPT: usize = 4 << 20;
