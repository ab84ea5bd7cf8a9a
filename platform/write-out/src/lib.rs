//! A safe wrapper of `sync_file_range`. It is the only `unsafe` code of ccm.

use std::io::{Error, Result};
use std::os::fd::{AsRawFd, BorrowedFd};

use libc::{SYNC_FILE_RANGE_WAIT_AFTER, SYNC_FILE_RANGE_WAIT_BEFORE, SYNC_FILE_RANGE_WRITE};

/// Sends all data of a file to its device, and waits until the device has accepted it. Unlike
/// `fsync`, it neither commits the file system's journal nor empties the device's cache.
///
/// # Errors
/// When a write fails, or the kernel refuses the call.
#[expect(unsafe_code, reason = "no maintained crate wraps this call")]
pub fn write_out(file: BorrowedFd<'_>) -> Result<()> {
    let flags = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    // SAFETY: the call takes only integers, and the borrow keeps the descriptor open. The length 0
    // means the whole file.
    match unsafe { libc::sync_file_range(file.as_raw_fd(), 0, 0, flags) } {
        0 => Ok(()),
        _ => Err(Error::last_os_error()),
    }
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::os::fd::AsFd;

    use super::*;

    #[test]
    fn a_regular_file_is_written_out() -> Result<()> {
        write_out(File::open(std::env::current_exe()?)?.as_fd())
    }

    #[test]
    fn a_pipe_gives_the_error_of_the_kernel() -> Result<()> {
        let (reader, _writer) = std::io::pipe()?;
        let error = write_out(reader.as_fd()).err();
        assert_eq!(error.and_then(|it| it.raw_os_error()), Some(libc::ESPIPE));
        Ok(())
    }
}
