//! The service registry: a stream that keeps the last message of each entry.

use std::time::Duration;

use ccm_core::host::Processes;
use ccm_core::registration::{self, Change, Entry, Filter, subject};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_nats::jetstream::{Consumer, Start, StreamMessage};
use ccm_nats::{Client, Deadline, Error as NatsError, Headers};

use super::answer_deadline;
use super::stream::{create_with, with_replicas};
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

/// A registry change, or a non-fatal error such as a lost connection or an unreadable message.
pub type Event = Result<Change>;

/// How long a new stream keeps an entry.
const MAX_AGE: Duration = Duration::from_secs(60);

/// The delay before resending a message that no stream has acknowledged.
const PAUSE: Duration = Duration::from_millis(250);

/// How long a removal stays visible for watchers.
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

    /// Checks that the NATS context can be loaded, without connecting to the server.
    ///
    /// # Errors
    /// If the context does not exist, or is not valid.
    pub fn check_context(&self) -> Result<()> {
        self.0.nats.with_client(|_| Ok(()))
    }

    /// Creates the stream, or changes the settings of an existing one. Returns its subjects and its
    /// number of replicas. A setting that is `None` keeps its current value, or gets
    /// the default in a new stream.
    ///
    /// # Errors
    /// If no server answers, or it refuses the settings.
    pub fn init(
        &self,
        replicas: Option<u8>,
        max_age: Option<Duration>,
    ) -> Result<(Vec<String>, u8)> {
        let known =
            self.ask(
                |client, deadline| match client.stream_outline(self.stream(), deadline) {
                    Err(NatsError::JetStream(error)) if error.is_missing_stream() => Ok(None),
                    result => result.map(|info| Some(info.config.num_replicas)),
                },
            )?;
        let replicas = replicas.or(known).unwrap_or(1);
        let (mut config, max_age) = match known {
            Some(_) => (self.settings(replicas)?, max_age),
            None => (Map::new(), max_age.or(Some(MAX_AGE))),
        };
        config.insert("name", self.stream());
        config.insert("subjects", vec![Value::from(subject::ALL)]);
        config.insert("num_replicas", u64::from(replicas));
        config.insert("max_msgs_per_subject", 1_u64);
        for switch in [
            "allow_msg_ttl",
            "allow_rollup_hdrs",
            "allow_direct",
            "deny_delete",
        ] {
            config.insert(switch, true);
        }
        if let Some(max_age) = max_age {
            let nanos = u64::try_from(max_age.as_nanos()).unwrap_or(u64::MAX);
            config.insert("max_age", nanos);
            config.insert("subject_delete_marker_ttl", nanos);
            // The duplicate window must not exceed the maximum age, so let the server choose it.
            config.remove("duplicate_window");
        }
        if known.is_some() {
            self.call("UPDATE", &json::to_string(&config, JsonStyle::COMPACT)?)?;
        } else {
            self.ask(|client, deadline| create_with(client, config, deadline))?;
        }
        Ok((vec![subject::ALL.to_owned()], replicas))
    }

    /// All settings of the stream, with this number of replicas.
    fn settings(&self, replicas: u8) -> Result<Map> {
        let info = json::parse(&String::from_utf8_lossy(&self.call("INFO", "")?))?;
        with_replicas(info.as_map().unwrap_or(&Map::new()), replicas)
            .map_err(|error| self.doing(error))
    }

    /// Sends a request about the stream.
    fn call(&self, operation: &str, body: &str) -> Result<Vec<u8>> {
        let operation = format!("STREAM.{operation}.{}", self.stream());
        self.ask(|client, deadline| client.api_json(&operation, body.as_bytes(), deadline))
    }

    /// Publishes an entry.
    ///
    /// # Errors
    /// If no server answers. With [`Delivery::Confirmed`] also if the stream does not store it.
    pub fn publish(&self, entry: &Entry, delivery: Delivery) -> Result<()> {
        crate::order::barrier()?;
        let (subject, body) = (entry.subject(), entry.json()?);
        if delivery == Delivery::Unconfirmed {
            return self.ask(|client, deadline| {
                client.near_leader(self.stream(), deadline, &mut |client| {
                    client.publish(&subject, &Headers::new(), body.as_bytes(), deadline)?;
                    client.flush(deadline)
                })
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
    /// Returns whether the stream had a message about it.
    ///
    /// # Errors
    /// If no server answers, or the stream does not exist.
    pub fn remove(&self, entry: &Entry) -> Result<bool> {
        let subject = entry.subject();
        self.ask(|client, deadline| {
            // Look the entry up first: a retried purge reports nothing removed even if its first
            // attempt succeeded.
            let is_known = match client.last_message(self.stream(), &subject, deadline) {
                Err(NatsError::Refused(_)) => false,
                last => last?.is_some(),
            };
            if client.purge_stream(self.stream(), Some(&subject), deadline)? == 0 && !is_known {
                return Ok(false);
            }
            // Watchers do not notice a purge, so publish the marker that the server also leaves
            // when an entry expires.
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
                let next = answer_deadline(client).and_then(|end| {
                    // A consumer on a server that has lost its cluster stays alive, and gets nothing.
                    client.near_leader(self.stream(), end, &mut |_| Ok(()))?;
                    consumer.next(client, end)
                });
                match next {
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
                format!(
                    "no stream stores {subject}: {stream} has no leader, or does not exist: {help}"
                )
            }
            NatsError::JetStream(error) if error.err_code == OTHER_STREAM => {
                format!(
                    "the registry is not in the stream {stream}: pass the correct stream with \
                     --registration"
                )
            }
            NatsError::Cancelled => "interrupted".to_owned(),
            error => return super::explain(error, stream),
        };
        Error::invalid(text)
    }
}

/// The code of JetStream for "expected stream does not match".
const OTHER_STREAM: u32 = 10060;

/// Publishes a message, retrying until the stream acknowledges it. Duplicates are harmless, since
/// each subject keeps one message. "No responders" is retried too, because a stream that is
/// starting looks like a missing one.
fn store(
    client: &mut Client,
    subject: &str,
    headers: &Headers,
    body: &[u8],
    deadline: Deadline,
) -> ccm_nats::Result<()> {
    loop {
        match client.publish_until_stored(subject, headers, body, deadline) {
            Err(NatsError::NoResponders(_)) if deadline.remaining() > Some(PAUSE * 4) => {
                std::thread::sleep(PAUSE);
            }
            result => return result.map(drop),
        }
    }
}

fn read(message: &StreamMessage) -> Event {
    let marker = message.headers.get("Nats-Marker-Reason");
    Change::read(&message.subject, marker, &message.payload)
}
