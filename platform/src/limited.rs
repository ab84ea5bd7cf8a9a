//! Reads a whole file or stream that has a limit, with no more memory than its size.
//!
//! A buffer that doubles needs up to three times its content for a moment, so on a small machine
//! the memory would end before the limit is reached.

use std::fs::File;
use std::io::{self, ErrorKind, Read, Seek};

use crate::read_up_to;

/// Up to this size, the buffer for a stream grows step by step.
const SMALL: u64 = 1 << 20;

/// The number of bytes that are left to read, if this is a regular file.
pub(crate) fn bytes_left(mut file: &File) -> Option<u64> {
    let size = file.metadata().ok().filter(|it| it.is_file())?.len();
    size.checked_sub(file.stream_position().ok()?)
}

/// The bytes that were read already and all that follow; `None` if there are more than `limit`.
/// `expected` is how many will follow, if that is known. A file may still grow.
pub(crate) fn read_all(
    reader: &mut dyn Read,
    mut bytes: Vec<u8>,
    expected: Option<u64>,
    limit: u64,
) -> io::Result<Option<Vec<u8>>> {
    let size = expected.unwrap_or(0).saturating_add(bytes.len() as u64);
    if size > limit {
        return Ok(None);
    }
    reserve(&mut bytes, size);
    let mut has_ended = fill(reader, &mut bytes, size.max(SMALL).min(limit));
    if matches!(has_ended, Ok(false)) && bytes.len() as u64 <= limit {
        // Only the pages that are written take memory.
        reserve(&mut bytes, limit);
        has_ended = fill(reader, &mut bytes, limit);
        bytes.shrink_to_fit();
    }
    match has_ended {
        Ok(has_ended) => Ok(has_ended.then_some(bytes)),
        // More memory would not help if the input is too large, so find that out.
        Err(error) if error.kind() == ErrorKind::OutOfMemory => {
            let room = limit.saturating_sub(bytes.len() as u64);
            drop(bytes);
            let rest = io::copy(&mut reader.take(room.saturating_add(1)), &mut io::sink())?;
            if rest > room { Ok(None) } else { Err(error) }
        }
        Err(error) => Err(error),
    }
}

/// Makes room for a size, and for one more byte, which shows that it was exceeded.
fn reserve(bytes: &mut Vec<u8>, size: u64) {
    let capacity = usize::try_from(size.saturating_add(1)).unwrap_or(usize::MAX);
    // Without this room the buffer grows as far as it can.
    let _ = bytes.try_reserve_exact(capacity.saturating_sub(bytes.len()));
}

/// Reads until the buffer exceeds a size. Returns whether the input has ended before.
fn fill(reader: &mut dyn Read, bytes: &mut Vec<u8>, size: u64) -> io::Result<bool> {
    let left = size.saturating_add(1).saturating_sub(bytes.len() as u64);
    read_up_to(left, reader, bytes)?;
    Ok(bytes.len() as u64 <= size)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_is_exact_whatever_size_was_expected() {
        for limit in [3, SMALL, SMALL + 1, 2 * SMALL] {
            for expected in [None, Some(0), Some(1), Some(limit - 2)] {
                let read = |more| {
                    let mut input = io::repeat(b'c').take(more);
                    read_all(&mut input, b"ab".to_vec(), expected, limit).unwrap()
                };
                let bytes = read(limit - 2).unwrap();
                assert_eq!((bytes.len() as u64, &bytes[..3]), (limit, &b"abc"[..]));
                assert!(read(limit - 1).is_none());
            }
        }
    }

    #[test]
    fn a_file_that_is_too_large_is_not_read() {
        let mut input = &b"abcd"[..];
        assert_eq!(read_all(&mut input, Vec::new(), Some(4), 3).unwrap(), None);
        assert_eq!(input, b"abcd");
    }
}
