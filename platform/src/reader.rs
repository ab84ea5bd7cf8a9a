//! One type for many readers.
//!
//! Each type that is used as `dyn Read` gets its own copy of `read_to_end` and the other provided
//! methods, about 1 KB of code. Readers that are wrapped in [`Reader`] share one copy.

use std::io::{BufReader, Read, Result};

/// A reader of any type.
pub(crate) struct Reader<'a>(Box<ReadFn<'a>>);

type ReadFn<'a> = dyn FnMut(&mut [u8]) -> Result<usize> + 'a;

impl<'a> Reader<'a> {
    pub(crate) fn new(mut inner: impl Read + 'a) -> Self {
        Self::from_fn(move |buffer| inner.read(buffer))
    }

    /// A reader that makes few reads of `inner`, each of which may poll for signals.
    pub(crate) fn buffered(inner: impl Read + 'a) -> Self {
        Self::new(BufReader::with_capacity(32 << 10, Self::new(inner)))
    }

    /// A reader whose [`Read::read`] is this function.
    pub(crate) fn from_fn(read: impl FnMut(&mut [u8]) -> Result<usize> + 'a) -> Self {
        Self(Box::new(read))
    }
}

impl Read for Reader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> Result<usize> {
        (self.0)(buffer)
    }
}
