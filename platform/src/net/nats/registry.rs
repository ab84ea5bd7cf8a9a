//! The service registry: a stream that keeps the last message of each entry.

use std::time::Duration;

use ccm_core::host::Processes;
use ccm_core::registration::{self, Change, Entry, Filter, subject};
use ccm_core::{Error, Result};
use ccm_nats::jetstream::{Consumer, Start, StreamConfig, StreamMessage};
use ccm_nats::{Client, Deadline, Error as NatsError, Headers};

use super::ANSWER;
use crate::Linux;

/// The service registry on the server of this run.
pub struct Registry<'a>(&'a Linux);

/// How entries are published.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// As plain messages. They are not confirmed, and the lifetime of the entry has no effect.
    Unconfirmed,
    /// To the stream, which confirms them.
    Confirmed,
}

/// A lost connection, or a message that cannot be read: a watcher reports it and goes on.
pub type Event = Result<Change>;

/// How long a removal stays visible for those who watch.
const MARKER: &str = "1m0s";

impl Linux {
    /// The service registry.
    #[must_use]
    pub fn registry(&self) -> Registry<'_> {
        Registry(self)
    }
}

impl Registry<'_> {
    /// The name of the stream.
    #[must_use]
    pub fn stream(&self) -> &str {
        let named = self.0.nats.settings.registry.as_deref();
        named.unwrap_or(registration::STREAM)
    }

    /// Reads the NATS context. The server may be down.
    ///
    /// # Errors
    /// If the context does not exist, or is not valid.
    pub fn check_context(&self) -> Result<()> {
        self.0.nats.with_client(|_| Ok(()))
    }

    /// Creates the stream, or changes the settings of an existing one. Returns its subjects.
    ///
    /// # Errors
    /// If no server answers, or it refuses the settings.
    pub fn init(&self, replicas: u8, max_age: Duration) -> Result<Vec<String>> {
        let config = StreamConfig {
            num_replicas: replicas,
            max_msgs_per_subject: 1,
            max_age,
            subject_delete_marker_ttl: max_age,
            allow_msg_ttl: true,
            allow_rollup_hdrs: true,
            deny_delete: true,
            ..StreamConfig::new(self.stream(), &[subject::ALL])
        };
        let info = self.ask(|client, deadline| client.update_stream(&config, deadline))?;
        Ok(info.config.subjects)
    }

    /// Publishes an entry.
    ///
    /// # Errors
    /// If no server answers. With [`Delivery::Confirmed`] also if the stream does not store it.
    pub fn publish(&self, entry: &Entry, delivery: Delivery) -> Result<()> {
        let (subject, body) = (entry.subject(), entry.json()?);
        if delivery == Delivery::Unconfirmed {
            return self.ask(|client, deadline| {
                client.publish(&subject, &Headers::new(), body.as_bytes(), deadline)?;
                client.flush(deadline)
            });
        }
        let ttl = entry.ttl.map(registration::Ttl::header);
        self.ask(|client, deadline| {
            let headers = Headers::new()
                .with("Nats-Expected-Stream", self.stream())?
                .with("Nats-Rollup", "sub")?;
            let headers = match &ttl {
                Some(ttl) => headers.with("Nats-TTL", ttl)?,
                None => headers,
            };
            store(client, &subject, &headers, body.as_bytes(), deadline)
        })
    }

    /// The entries that match a filter, sorted by address and port, and the errors of messages that
    /// cannot be read.
    ///
    /// # Errors
    /// If no server answers, or the stream does not exist.
    pub fn find(&self, filter: &Filter) -> Result<(Vec<Entry>, Vec<Error>)> {
        let messages = self.ask(|client, deadline| {
            client.last_messages(self.stream(), filter.subject(), deadline)
        })?;
        Ok(registration::entries(messages.iter().map(read)))
    }

    /// Removes an entry. It is not an error if the entry does not exist.
    ///
    /// # Errors
    /// If no server answers, or the stream does not exist.
    pub fn remove(&self, entry: &Entry) -> Result<()> {
        self.remove_if_known(entry).map(drop)
    }

    /// As [`Registry::remove`]. Returns whether the stream had a message about the entry.
    ///
    /// # Errors
    /// If no server answers, or the stream does not exist.
    pub fn remove_if_known(&self, entry: &Entry) -> Result<bool> {
        let subject = entry.subject();
        self.ask(|client, deadline| {
            if client.purge_stream(self.stream(), Some(&subject), deadline)? == 0 {
                return Ok(false);
            }
            // Those who watch do not notice a purge. They know this marker, since the server leaves
            // the same one where an entry has expired.
            let headers = Headers::new()
                .with("Nats-Expected-Stream", self.stream())?
                .with("Nats-Marker-Reason", "Remove")?
                .with("Nats-Rollup", "sub")?
                .with("Nats-TTL", MARKER)?;
            store(client, &subject, &headers, b"", deadline).map(|()| true)
        })
    }

    /// Passes on all entries that match a filter, and then every change, until this process is
    /// asked to stop. A lost connection is reported once, and opened again.
    ///
    /// # Errors
    /// If no server answers at first, or the stream does not exist.
    pub fn watch(&self, filter: &Filter, each: &mut dyn FnMut(Event)) -> Result<()> {
        let explain = |error: &NatsError| self.explain(error);
        let result = self.0.nats.with_client(|client| {
            let mut consumer =
                Consumer::new(self.stream(), filter.subject(), Start::LastPerSubject)
                    .map_err(|error| explain(&error))?;
            let (mut answered, mut lost) = (false, false);
            while self.0.stop_requested().is_none() {
                match consumer.next(client, Deadline::after(ANSWER)) {
                    Ok(message) => {
                        (answered, lost) = (true, false);
                        message.iter().map(read).for_each(&mut *each);
                    }
                    Err(NatsError::Cancelled) => {}
                    Err(error) if answered && error.is_temporary() => {
                        if !lost {
                            each(Err(explain(&error).doing("connecting again")));
                        }
                        lost = true;
                    }
                    Err(error) => return Err(explain(&error)),
                }
            }
            Ok(())
        });
        result.map_err(|error| self.doing(error))
    }

    fn ask<T>(
        &self,
        operation: impl FnOnce(&mut Client, Deadline) -> ccm_nats::Result<T>,
    ) -> Result<T> {
        if self.0.stop_requested().is_some() {
            return Err(self.doing(self.explain(&NatsError::Cancelled)));
        }
        let nats = &self.0.nats;
        let result = nats.with_client(|client| {
            let result = nats.ask(client, operation);
            result.map_err(|error| self.explain(&error))
        });
        result.map_err(|error| self.doing(error))
    }

    fn doing(&self, error: Error) -> Error {
        error.doing("service registry")
    }

    fn explain(&self, error: &NatsError) -> Error {
        let stream = self.stream();
        let help = "`ccm registration init` creates it";
        let text = match error {
            NatsError::JetStream(error) if error.is_missing_stream() => {
                format!("stream {stream} does not exist: {help}")
            }
            NatsError::NoResponders(subject) => {
                format!("no stream keeps {subject}, {stream} does not exist: {help}")
            }
            NatsError::JetStream(error) if error.err_code == OTHER_STREAM => {
                format!("the registry is not in the stream {stream}: name it with --registration")
            }
            NatsError::Cancelled => "interrupted".to_owned(),
            error => return super::explain(error, stream),
        };
        Error::invalid(text)
    }
}

/// The code of JetStream for "expected stream does not match".
const OTHER_STREAM: u32 = 10060;

/// Publishes a message until the stream has confirmed it. To store it twice changes nothing, since
/// a subject has one message.
fn store(
    client: &mut Client,
    subject: &str,
    headers: &Headers,
    body: &[u8],
    deadline: Deadline,
) -> ccm_nats::Result<()> {
    loop {
        match client.publish_with_ack(subject, headers, body, deadline) {
            Err(NatsError::ConnectionLost) if !deadline.has_passed() => {}
            result => return result.map(drop),
        }
    }
}

fn read(message: &StreamMessage) -> Event {
    let marker = message.headers.get("Nats-Marker-Reason");
    Change::read(&message.subject, marker, &message.payload)
}
