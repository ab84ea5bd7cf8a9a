//! Reads and stores whole objects, to publish manifests.

use std::time::Duration;

use ccm_nats::Error as NatsError;

/// The pause before an object is sent again.
pub(super) const PAUSE: Duration = Duration::from_millis(250);

pub(super) fn is_missing(error: &NatsError) -> bool {
    matches!(error, NatsError::JetStream(error) if error.is_missing_stream())
}
