//! Changes the objects of a fleet's bucket, unless somebody else has changed them since they were
//! listed.

use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_nats::Error as NatsError;
use ccm_nats::jetstream::Swap;

use super::fleet::{Buckets, Object};
use super::stream::is_missing;
use super::{PART, explain};

/// The outcome of [`Buckets::replace`].
pub enum Replaced {
    /// The object was stored in this many messages.
    Stored(u64),
    /// Nothing was stored, because the bucket has this object instead, or none.
    Found(Option<Object>),
}

impl Buckets<'_> {
    /// The sequence number of the bucket's latest message, which grows with every change. `None` if
    /// the bucket does not exist, or the user may not ask.
    ///
    /// # Errors
    /// If no server answers.
    pub fn sequence(&self) -> Result<Option<u64>> {
        let stream = format!("OBJ_{}", self.manifests);
        self.ask(self.manifests, |client, deadline| {
            match client.stream_outline(&stream, deadline) {
                Ok(info) => Ok(Some(info.state.last_seq)),
                Err(NatsError::Refused(_) | NatsError::Reply(_)) => Ok(None),
                Err(error) if is_missing(&error) => Ok(None),
                Err(error) => Err(error),
            }
        })
    }

    /// Stores an object, if the bucket still has `old` under this name.
    ///
    /// # Errors
    /// If no server answers, or it refuses the object.
    pub fn replace(&self, name: &str, old: Option<&Object>, content: &[u8]) -> Result<Replaced> {
        let (bucket, old) = (self.manifests, old.map(|old| &old.listed));
        let start = Instant::now();
        let swap = self.machine.nats.with_client(|client| {
            loop {
                match client.swap_object(bucket, name, old, content, PART) {
                    // Retry temporary errors, since the server may be restarting.
                    Err(error) if error.is_temporary() && start.elapsed() < PART * 2 => {
                        std::thread::sleep(PAUSE);
                    }
                    swap => return swap.map_err(|error| explain(&error, bucket)),
                }
            }
        });
        match swap.map_err(|error| error.doing(format!("storing obj://{bucket}/{name}")))? {
            Swap::Done { messages, .. } => Ok(Replaced::Stored(messages)),
            Swap::Found(found) => Ok(Replaced::Found(found.map(Object::from_listed))),
        }
    }

    /// Removes an object, if the bucket still has it. Returns the object that it has instead.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn remove_listed(&self, old: &Object) -> Result<Option<Object>> {
        self.ask(self.manifests, |client, deadline| {
            let found = client.remove_listed(self.manifests, &old.listed, deadline)?;
            Ok(found.map(Object::from_listed))
        })
    }
}

/// The pause before an object is sent again.
const PAUSE: Duration = Duration::from_millis(250);
