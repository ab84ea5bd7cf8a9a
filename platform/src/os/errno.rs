//! Converts `errno` values to `ccm-core` errors.

use ccm_core::Error;
use ccm_core::error::{Cause, Kind, System};
use nix::errno::Errno;

use crate::root;
use crate::writable::remount;

/// Builds the error for a system call that failed on `object`.
#[cold]
pub(crate) fn fault(operation: &'static str, object: impl Into<String>, errno: Errno) -> Error {
    fault_of(operation, object.into(), errno)
}

/// The non-generic body of [`fault`], separate to keep the binary small.
#[inline(never)]
fn fault_of(operation: &'static str, object: String, errno: Errno) -> Error {
    let with_hint = |hint: Option<String>| match hint {
        Some(hint) => format!("{}; {hint}", sentence(errno)),
        None => sentence(errno),
    };
    let text = match (operation, errno) {
        ("chown", Errno::EINVAL) => {
            "this user namespace does not map that user or group; `unshare -r --map-auto` maps \
             all of them"
                .into()
        }
        // Nothing can be created in /proc, which reports the new name as missing.
        ("create a file beside", Errno::ENOENT) => with_hint(root::hint(&object)),
        (_, Errno::EROFS) if operation != "remount" => {
            with_hint(root::hint(&object).or_else(|| remount::hint(&object)))
        }
        _ => sentence(errno),
    };
    refusal(operation, object, cause(errno), text)
}

/// As [`fault`], for an error of the standard library.
#[cold]
pub(crate) fn io_fault(
    operation: &'static str,
    object: impl Into<String>,
    error: &std::io::Error,
) -> Error {
    match error.raw_os_error() {
        Some(number) => fault(operation, object, Errno::from_raw(number)),
        None => refusal(operation, object, Cause::Other, error.to_string()),
    }
}

/// An error with our own message instead of an errno's.
#[cold]
pub(crate) fn refusal(
    operation: &'static str,
    object: impl Into<String>,
    cause: Cause,
    text: impl Into<String>,
) -> Error {
    Kind::System(System {
        operation,
        object: object.into(),
        cause,
        text: text.into(),
    })
    .into()
}

/// Whether an error says that a file does not exist.
pub(crate) fn is_missing(error: &Error) -> bool {
    matches!(
        error.kind(),
        Kind::System(System {
            cause: Cause::NotFound | Cause::NotDirectory,
            ..
        })
    )
}

fn cause(errno: Errno) -> Cause {
    match errno {
        Errno::ENOENT => Cause::NotFound,
        Errno::EEXIST => Cause::Exists,
        Errno::EACCES | Errno::EPERM => Cause::Denied,
        Errno::EROFS => Cause::ReadOnly,
        Errno::EBUSY | Errno::ETXTBSY => Cause::Busy,
        Errno::EXDEV => Cause::CrossDevice,
        Errno::ENOTDIR => Cause::NotDirectory,
        Errno::EISDIR => Cause::IsDirectory,
        Errno::ENOTEMPTY => Cause::NotEmpty,
        Errno::ELOOP => Cause::Symlink,
        Errno::ENOSPC | Errno::EDQUOT => Cause::Full,
        Errno::EOPNOTSUPP | Errno::ENOSYS => Cause::Unsupported,
        Errno::ETIMEDOUT => Cause::TimedOut,
        _ => Cause::Other,
    }
}

/// The description of an `errno`, in lower case like all ccm errors: `permission denied`.
fn sentence(errno: Errno) -> String {
    let text = errno.desc();
    let starts_with_acronym = text
        .chars()
        .nth(1)
        .is_some_and(|second| second.is_ascii_uppercase() || second == '/');
    if starts_with_acronym {
        text.to_owned()
    } else {
        text[..1].to_ascii_lowercase() + &text[1..]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_says_the_operation_the_object_and_why() {
        assert_eq!(
            fault("open", "/x", Errno::ENOENT).to_string(),
            "open /x: no such file or directory"
        );
        assert_eq!(
            fault("read", "/x", Errno::EIO).to_string(),
            "read /x: I/O error"
        );
    }
}
