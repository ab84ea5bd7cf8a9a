//! Reads a stream's messages in order and without gaps.
//!
//! The server keeps the consumer in memory. Messages are pulled in small batches, so the number in
//! flight is bounded however slow the reader is. After a missed message, missed heartbeats or a
//! lost connection, a new consumer resumes after the last message returned.

use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::StreamMessage;
use super::batch::BatchSize;
use crate::backoff::Backoff;
use crate::client::{Client, Subscription};
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::protocol::{Headers, Message, command, subject};
use crate::{json, random};

/// Where a consumer starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    /// With the oldest message.
    First,
    /// With the last message of every subject, then all new ones.
    LastPerSubject,
    /// With the next new message.
    New,
}

/// An ordered consumer. It borrows the client only while it is used, so several of them can share
/// one client.
#[derive(Debug)]
pub struct Consumer {
    stream: String,
    filter: String,
    start: Start,
    batch: u32,
    /// Takes the place of `batch` where messages are large.
    growing: Option<BatchSize>,
    heartbeat: Duration,
    /// The consumer on the server, while it is believed to work.
    remote: Option<Remote>,
    /// The stream sequence after which a new consumer continues.
    last: Option<u64>,
    /// The number of messages remaining after the last one returned.
    pending: u64,
    /// The server's timestamp for the creation of the first consumer.
    created: String,
    backoff: Backoff,
}

/// A consumer on the server.
#[derive(Debug)]
struct Remote {
    /// The stream and consumer names, as `<stream>.<name>`.
    path: String,
    inbox: String,
    subscription: Subscription,
    /// The client's connection counter at the time this consumer was created.
    epoch: u64,
    /// The number of messages that this consumer has delivered.
    delivered: u64,
    /// When the last delivered message was stored, in nanoseconds since 1970.
    time: u64,
    /// The number of messages requested that have not arrived.
    requested: u32,
    /// The time spent waiting since the last message or heartbeat.
    silence: Duration,
}

/// What arrived on the subscription of a consumer.
enum Delivery {
    Message(StreamMessage),
    /// A heartbeat, or the end of a request.
    Status,
    /// Nothing before the deadline.
    Nothing,
    /// The consumer on the server must be replaced.
    Broken,
}

/// The server removes a consumer that was not used for this long.
const INACTIVE: Duration = Duration::from_secs(60);
/// The number of missed heartbeats after which the consumer is replaced.
const PATIENCE: u32 = 3;

impl Consumer {
    /// A consumer of the messages whose subject matches `filter`.
    ///
    /// # Errors
    /// When one of the names is not valid.
    pub fn new(stream: &str, filter: &str, start: Start) -> Result<Self> {
        subject::check_name(stream)?;
        subject::check(filter)?;
        Ok(Consumer {
            stream: stream.to_owned(),
            filter: filter.to_owned(),
            start,
            batch: 64,
            growing: None,
            heartbeat: Duration::from_secs(5),
            remote: None,
            last: None,
            pending: 0,
            created: String::new(),
            backoff: Backoff::default(),
        })
    }

    /// Asks for this many messages at a time. The default is 64.
    pub(crate) fn with_batch(self, messages: u32) -> Self {
        let batch = messages.max(1);
        Consumer { batch, ..self }
    }

    /// Asks for one message at first, and then for as many as the line carries, up to `largest`.
    pub(super) fn with_growing_batch(self, largest: u32) -> Self {
        let growing = Some(BatchSize::up_to(largest));
        Consumer { growing, ..self }
    }

    /// Sets the heartbeat interval. The default is 5 s.
    pub fn with_heartbeat(self, heartbeat: Duration) -> Self {
        Consumer { heartbeat, ..self }
    }

    /// The next message; `None` if none arrives before the deadline.
    ///
    /// # Errors
    /// When the stream does not exist, or no server can be reached.
    pub fn next(
        &mut self,
        client: &mut Client,
        deadline: Deadline,
    ) -> Result<Option<StreamMessage>> {
        let start = Instant::now();
        loop {
            match self.receive(client, deadline)? {
                Delivery::Message(message) => {
                    if let Some(batch) = &mut self.growing {
                        batch.add(start.elapsed());
                    }
                    self.backoff.succeeded();
                    self.last = Some(message.sequence);
                    self.pending = message.pending;
                    return Ok(Some(message));
                }
                Delivery::Status => {}
                Delivery::Nothing if deadline.has_passed() => return Ok(None),
                Delivery::Nothing => {}
                Delivery::Broken => {
                    self.growing.iter_mut().for_each(BatchSize::reset);
                    self.backoff.failed();
                    self.release(client);
                }
            }
        }
    }

    /// The number of messages that the stream has for this consumer now.
    ///
    /// # Errors
    /// As [`Consumer::next`].
    pub fn pending(&mut self, client: &mut Client, deadline: Deadline) -> Result<u64> {
        self.remote(client, deadline)?;
        Ok(self.pending)
    }

    /// When the message that was just returned was stored, in nanoseconds since 1970.
    pub(super) fn time(&self) -> u64 {
        self.remote.as_ref().map_or(0, |remote| remote.time)
    }

    /// Removes the consumer from the server. The request is sent with the next command of the
    /// client. Without this call the server removes the consumer after a minute.
    pub(crate) fn release(&mut self, client: &mut Client) {
        let Some(remote) = self.remote.take() else {
            return;
        };
        client.unsubscribe(remote.subscription);
        if remote.epoch == client.epoch() {
            let subject = client.api_subject(&format!("CONSUMER.DELETE.{}", remote.path));
            client.add_command(|out| {
                // This cannot fail: the names were validated when the consumer was created.
                let _ = command::publish(out, &subject, None, &Headers::new(), b"");
            });
        }
    }

    /// Waits for the next delivery. The loss of a connection is not an error here.
    fn receive(&mut self, client: &mut Client, deadline: Deadline) -> Result<Delivery> {
        let batch = self.growing.as_ref().map_or(self.batch, |batch| batch.size);
        let heartbeat = self.heartbeat;
        let remote = self.remote(client, deadline)?;
        match remote.receive(client, batch, heartbeat, deadline) {
            Err(Error::ConnectionLost | Error::Overflow(_)) => Ok(Delivery::Broken),
            Err(Error::Timeout(_)) => Ok(Delivery::Nothing),
            result => result,
        }
    }

    /// Returns the consumer on the server, and creates one first if necessary.
    fn remote(&mut self, client: &mut Client, deadline: Deadline) -> Result<&mut Remote> {
        let mut problem = Error::Timeout("creating a consumer");
        while self.remote.is_none() {
            if !client.pause(&self.backoff, deadline)? {
                return Err(problem);
            }
            match self.create(client, deadline) {
                Ok(remote) => self.remote = Some(remote),
                Err(error) if error.is_temporary() => {
                    self.backoff.failed();
                    problem = error;
                }
                Err(error) => return Err(error),
            }
        }
        self.remote.as_mut().ok_or(problem)
    }

    fn create(&mut self, client: &mut Client, deadline: Deadline) -> Result<Remote> {
        if self.last.is_some() && self.is_new_stream(client, deadline)? {
            // The stream was recreated, so discard the old position.
            self.last = None;
            self.start = Start::LastPerSubject;
        }
        let inbox = client.new_inbox();
        // Subscribe first, because messages may arrive before the reply to the request.
        let subscription = client.subscribe(&inbox, deadline)?;
        let epoch = client.epoch();
        let prefix = client.api_subject("CONSUMER.CREATE");
        // Each attempt has a new name, so that the cluster chooses a server again.
        let answer = client.api_with(deadline, &mut || {
            let name = random::name();
            let subject = format!("{prefix}.{}.{name}.{}", self.stream, self.filter);
            (subject, json::write(&self.config(&name)))
        });
        let created = match answer.and_then(|answer| Created::read(&answer)) {
            Ok(created) => created,
            Err(error) => {
                client.unsubscribe(subscription);
                return Err(error);
            }
        };
        if self.start == Start::New {
            // Record the start position, so that no message is lost if the consumer is replaced
            // before its first delivery.
            self.last.get_or_insert(created.delivered.stream_seq);
        }
        self.pending = created.num_pending;
        if self.created.is_empty() {
            self.created = created.created;
        }
        Ok(Remote {
            path: format!("{}.{}", self.stream, created.name),
            inbox,
            subscription,
            epoch,
            delivered: 0,
            time: 0,
            requested: 0,
            silence: Duration::ZERO,
        })
    }

    /// Whether the stream was deleted and recreated. That restarts its sequence numbers, so
    /// resuming from the old position would miss messages.
    fn is_new_stream(&mut self, client: &mut Client, deadline: Deadline) -> Result<bool> {
        let info = match client.stream_outline(&self.stream, deadline) {
            // Without permission to ask, assume that the stream is the same. Streams are rarely
            // recreated.
            Err(Error::Refused(_)) => return Ok(false),
            result => result?,
        };
        // Compare the timestamps as strings: the server writes both in UTC.
        let is_younger = !self.created.is_empty() && info.created > self.created;
        Ok(is_younger || Some(info.state.last_seq) < self.last)
    }

    fn config<'a>(&'a self, name: &'a str) -> Create<'a> {
        let (deliver_policy, opt_start_seq) = match (self.last, self.start) {
            (Some(last), _) => ("by_start_sequence", Some(last.saturating_add(1))),
            (None, Start::First) => ("all", None),
            (None, Start::LastPerSubject) => ("last_per_subject", None),
            (None, Start::New) => ("new", None),
        };
        Create {
            stream_name: &self.stream,
            config: Config {
                name,
                deliver_policy,
                opt_start_seq,
                filter_subject: &self.filter,
                ack_policy: "none",
                replay_policy: "instant",
                inactive_threshold: INACTIVE,
                mem_storage: true,
                num_replicas: 1,
            },
        }
    }
}

impl Remote {
    /// Requests more messages if few are in flight, and waits for the next delivery.
    fn receive(
        &mut self,
        client: &mut Client,
        batch: u32,
        heartbeat: Duration,
        deadline: Deadline,
    ) -> Result<Delivery> {
        if self.epoch != client.epoch() {
            return Err(Error::ConnectionLost);
        }
        if self.requested <= batch / 2 {
            self.request(client, batch - self.requested, heartbeat, deadline)?;
        }
        let start = Instant::now();
        let patience = (heartbeat * PATIENCE).saturating_sub(self.silence);
        match client.next_unless_silent(&self.subscription, self.epoch, patience, deadline)? {
            Some(message) => {
                self.silence = Duration::ZERO;
                Ok(self.accept(message))
            }
            None => {
                self.silence += start.elapsed();
                let is_dead = self.silence >= heartbeat * PATIENCE;
                Ok(if is_dead {
                    Delivery::Broken
                } else {
                    Delivery::Nothing
                })
            }
        }
    }

    fn request(
        &mut self,
        client: &mut Client,
        batch: u32,
        heartbeat: Duration,
        deadline: Deadline,
    ) -> Result<()> {
        let body = json::write(&Pull {
            batch,
            expires: heartbeat * 6,
            idle_heartbeat: heartbeat,
        });
        let subject = client.api_subject(&format!("CONSUMER.MSG.NEXT.{}", self.path));
        let none = Headers::new();
        client.send(&subject, Some(&self.inbox), &none, &body, deadline)?;
        self.requested += batch;
        Ok(())
    }

    fn accept(&mut self, message: Message) -> Delivery {
        // Only a message without a reply subject is a status. A stored message always has one, so
        // its publisher cannot fake a status in the headers.
        match message.headers.code().filter(|_| message.reply.is_none()) {
            Some(100) => return Delivery::Status,
            // The pull request expired. Stop expecting the messages that it did not deliver.
            Some(408) => {
                let rest = message.headers.get("Nats-Pending-Messages");
                let rest = rest.and_then(|number| number.parse().ok());
                let rest = rest.unwrap_or(self.requested);
                self.requested = self.requested.saturating_sub(rest);
                return Delivery::Status;
            }
            Some(_) => return Delivery::Broken,
            None => {}
        }
        let position = message.reply.as_deref().and_then(Position::parse);
        let Some(position) = position.filter(|it| it.consumer_sequence == self.delivered + 1)
        else {
            return Delivery::Broken;
        };
        self.delivered += 1;
        self.time = position.time;
        self.requested = self.requested.saturating_sub(1);
        Delivery::Message(StreamMessage {
            subject: message.subject,
            sequence: position.stream_sequence,
            pending: position.pending,
            headers: message.headers,
            payload: message.payload,
        })
    }
}

/// The position of a delivered message. It is encoded in the subject for its acknowledgement.
#[derive(Debug, PartialEq, Eq)]
struct Position {
    stream_sequence: u64,
    consumer_sequence: u64,
    time: u64,
    pending: u64,
}

impl Position {
    /// Reads `$JS.ACK.<stream>.<consumer>.<deliveries>.<stream sequence>.<consumer sequence>.
    /// <time>.<pending>`. Newer servers may add two tokens after `ACK` and one at the end.
    fn parse(reply: &str) -> Option<Self> {
        let tokens: Vec<&str> = reply.strip_prefix("$JS.ACK.")?.split('.').collect();
        let added = if tokens.len() >= 9 { 2 } else { 0 };
        let number = |index: usize| tokens.get(added + index)?.parse().ok();
        Some(Position {
            stream_sequence: number(3)?,
            consumer_sequence: number(4)?,
            time: number(5)?,
            pending: number(6)?,
        })
    }
}

#[derive(Serialize)]
struct Create<'a> {
    stream_name: &'a str,
    config: Config<'a>,
}

#[derive(Serialize)]
struct Config<'a> {
    name: &'a str,
    deliver_policy: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    opt_start_seq: Option<u64>,
    filter_subject: &'a str,
    ack_policy: &'a str,
    replay_policy: &'a str,
    #[serde(with = "json::nanoseconds")]
    inactive_threshold: Duration,
    mem_storage: bool,
    num_replicas: u8,
}

/// A request for messages.
#[derive(Serialize)]
struct Pull {
    batch: u32,
    #[serde(with = "json::nanoseconds")]
    expires: Duration,
    #[serde(with = "json::nanoseconds")]
    idle_heartbeat: Duration,
}

/// The answer to the creation of a consumer.
#[derive(Deserialize)]
struct Created {
    name: String,
    #[serde(default)]
    created: String,
    num_pending: u64,
    delivered: Delivered,
}

impl Created {
    fn read(answer: &[u8]) -> Result<Self> {
        let created: Self = json::read(answer)?;
        subject::check_name(&created.name)?;
        Ok(created)
    }
}

/// The stream position just before a new consumer's first message.
#[derive(Deserialize)]
struct Delivered {
    stream_seq: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_forms_of_a_position_are_read() {
        let expected = Some(Position {
            stream_sequence: 7,
            consumer_sequence: 3,
            time: 1_700_000_000,
            pending: 2,
        });
        let short = "$JS.ACK.S.C.1.7.3.1700000000.2";
        assert_eq!(Position::parse(short), expected);
        let long = "$JS.ACK._.hash.S.C.1.7.3.1700000000.2.random";
        assert_eq!(Position::parse(long), expected);
        assert_eq!(Position::parse("$JS.ACK.S.C"), None);
    }
}
