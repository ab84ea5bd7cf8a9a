//! Reads and stores whole objects, to publish manifests.

use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_nats::jetstream::object_stream;
use ccm_nats::{Client, Error as NatsError};

use super::{PART, explain, stream};
use crate::Linux;

/// The pause before an object is sent again.
pub(super) const PAUSE: Duration = Duration::from_millis(250);

impl Linux {
    /// The content of an object; `None` if it or its bucket does not exist.
    ///
    /// # Errors
    /// If no server answers, or the object is damaged.
    pub(crate) fn object(&self, bucket: &str, name: &str) -> Result<Option<Vec<u8>>> {
        self.nats.with_client(|client| {
            match self
                .nats
                .ask(client, |client, end| client.object_info(bucket, name, end))
            {
                Ok(None) => return Ok(None),
                Err(error) if is_missing(&error) => return Ok(None),
                Err(error) => return Err(explain(&error, bucket)),
                Ok(Some(_)) => {}
            }
            let mut content = Vec::new();
            self.nats
                .copy_object(client, bucket, name, None, &mut content)?;
            Ok(Some(content))
        })
    }

    /// Stores an object, and creates its bucket if it does not exist.
    ///
    /// # Errors
    /// If no server answers, or it refuses the object.
    pub(crate) fn store_object(&self, bucket: &str, name: &str, content: &[u8]) -> Result<()> {
        // Retry temporary errors, since the server may be restarting. The old revision stays until
        // the new one is complete.
        let put = |client: &mut Client| {
            let start = Instant::now();
            loop {
                match client.put_object(bucket, name, &mut { content }, PART) {
                    Err(error) if error.is_temporary() && start.elapsed() < PART * 2 => {
                        std::thread::sleep(PAUSE);
                    }
                    result => return result,
                }
            }
        };
        let result = self.nats.with_client(|client| {
            let stored = match put(client) {
                Err(error) if is_missing(&error) => self
                    .nats
                    .ask(client, |client, end| {
                        stream::create(client, &object_stream(bucket), end)
                    })
                    .and_then(|()| put(client)),
                result => result,
            };
            stored.map(drop).map_err(|error| explain(&error, bucket))
        });
        result.map_err(|error| error.doing(format!("storing obj://{bucket}/{name}")))
    }
}

pub(super) fn is_missing(error: &NatsError) -> bool {
    matches!(error, NatsError::JetStream(error) if error.is_missing_stream())
}
