//! Warns about NATS servers that are older than ccm requires.
//!
//! They are not refused: much works with them, and the greeting of a leaf node says nothing about
//! the server that has the streams. But their failures do not name the cause. For example, they do
//! not answer a read of a stream that does not exist.

use ccm_core::Error;
use ccm_core::error::Kind;
use ccm_nats::Client;

use crate::Linux;

/// The oldest version of nats-server that has all that ccm uses: major and minor number.
const OLDEST: (u32, u32) = (2, 11);

impl Linux {
    /// A warning if the NATS server that this run is connected to is too old.
    #[must_use]
    pub fn old_nats_server(&self) -> Option<String> {
        self.nats.with_client(|client| Ok(of(client))).ok()?
    }
}

/// Adds a hint to an error if the server is too old. "Not found" errors get no hint, since their
/// cause is known.
pub(super) fn add_to(error: Error, client: &Client) -> Error {
    match (error.kind(), of(client)) {
        (Kind::Invalid(_), Some(warning)) => error.with_hint(&warning),
        _ => error,
    }
}

fn of(client: &Client) -> Option<String> {
    warning(&client.server()?.version)
}

/// The warning for a version such as `2.9.10` or `2.10.0-beta.1`; `None` if it is new enough, or is
/// not such a version.
fn warning(version: &str) -> Option<String> {
    let mut numbers = version.split(['.', '-']).map(str::parse::<u32>);
    let mut next = || numbers.next()?.ok();
    let (major, minor, patch) = (next()?, next()?, next()?);
    ((major, minor) < OLDEST).then(|| {
        format!(
            "the server is nats-server {major}.{minor}.{patch}, and ccm needs {}.{} or newer",
            OLDEST.0, OLDEST.1
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_as_numbers() {
        for old in ["1.14.0", "2.2.0", "2.9.10", "2.10.29-RC.1"] {
            assert!(warning(old).is_some(), "{old}");
        }
        for other in ["2.11.0-dev", "2.100.0", "3.0.0", "", "\u{1b}"] {
            assert_eq!(warning(other), None, "{other}");
        }
    }
}
