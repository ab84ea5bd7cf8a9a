//! NATS operations for the agent: checking connectivity and storing its status.

use std::time::Duration;

use ccm_core::Result;
use ccm_nats::{Deadline, Error as NatsError};

use super::{ANSWER, Item, Nats, connect, context, explain};
use crate::Linux;

impl Nats {
    /// Whether the bucket of an item answers on a new connection. A connection alone proves too
    /// little: a leaf node accepts it without its uplink.
    pub(crate) fn answers(&self, item: &Item, timeout: Duration) -> bool {
        let Ok(mut client) = context::client(&self.settings) else {
            return false;
        };
        let deadline = Deadline::after(timeout);
        let answer = match item {
            Item::Key(bucket, key) => client.get_key(bucket, key, deadline).map(drop),
            Item::Object(bucket, name) => client.object_info(bucket, name, deadline).map(drop),
        };
        let has_answered = matches!(answer, Ok(()) | Err(NatsError::NotFound(_)));
        if has_answered {
            context::note_passed_over(&client);
        }
        has_answered
    }
}

impl Linux {
    /// Sets the value of a key in a bucket that exists.
    ///
    /// # Errors
    /// If no server confirms it.
    pub fn store_key(&self, bucket: &str, key: &str, value: &[u8]) -> Result<()> {
        let stored = self.nats.with_client(|client| {
            let stored = connect(client)
                .and_then(|()| client.put_key(bucket, key, value, Deadline::after(ANSWER)));
            stored.map(drop).map_err(|error| explain(&error, bucket))
        });
        stored.map_err(|error| error.doing(format!("storing kv://{bucket}/{key}")))
    }
}
