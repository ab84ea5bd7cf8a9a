//! Reads the latest message of each subject, which together form a stream's current state.
//!
//! More than 1,024 subjects are read by a consumer. A direct get with `batch` could read them too,
//! but nats-server 2.12.1 deadlocks the stream if a message arrives while it answers one.

use std::collections::BTreeSet;
use std::time::Duration;

use base64ct::{Base64, Encoding};
use serde::{Deserialize, Serialize};

use super::{Consumer, Start, StreamMessage, code};
use crate::client::Client;
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::json;
use crate::protocol::{Headers, Message, subject};

/// The number of messages that a consumer asks for at a time.
const BATCH: u32 = 2048;
/// The size limit for one read, as a multiple of a subscription's queue size.
const QUEUES: usize = 8;
/// If a multi-message reply stalls for this long, its server is assumed to have failed.
const SILENCE: Duration = Duration::from_secs(3);
/// The timeout of a read restarts after this many bytes, which take four seconds at 35 kbit/s.
const PORTION: usize = 16 << 10;
/// The header with the time at which a message was stored.
const TIME: &str = "Nats-Time-Stamp";

impl Client {
    /// The last message of a subject; `None` if it has none.
    ///
    /// # Errors
    /// When the stream does not exist.
    pub fn last_message(
        &mut self,
        stream: &str,
        subject: &str,
        deadline: Deadline,
    ) -> Result<Option<StreamMessage>> {
        subject::check_name(stream)?;
        let target = self.api_subject(&format!("DIRECT.GET.{stream}.{subject}"));
        let mut reply = None;
        self.read_near_leader(stream, deadline, &mut |client| {
            reply = match client.insist_on(&target, &Headers::new(), b"", deadline) {
                Err(Error::NoResponders(_)) => None,
                result => Some(result?),
            };
            Ok(reply.is_some())
        })?;
        match reply.map(StreamMessage::from_direct) {
            Some(Err(Error::Status(404, _))) => Ok(None),
            Some(result) => result.map(Some),
            // Direct reads are disabled, or the stream does not exist. The API reports which.
            None => self.last_message_by_api(stream, subject, deadline),
        }
    }

    /// The last message of every subject that matches the filter, oldest first. Each subject
    /// appears once, even if it is updated during the read. The `Nats-Time-Stamp` header says when
    /// the message was stored.
    ///
    /// To allow for large streams, the timeout restarts after each 16 KiB received.
    ///
    /// # Errors
    /// When the stream does not exist, or the messages exceed eight times the size limit of a
    /// subscription's queue.
    pub fn last_messages(
        &mut self,
        stream: &str,
        filter: &str,
        deadline: Deadline,
    ) -> Result<Vec<StreamMessage>> {
        subject::check_name(stream)?;
        let mut found = Found::new(self, deadline);
        let is_complete = self.read_near_leader(stream, deadline, &mut |client| {
            client.read_by_request(stream, filter, &mut found)
        })?;
        if !is_complete {
            self.read_by_consumer(stream, filter, &mut found)?;
        }
        Ok(found.last_of_each_subject())
    }

    /// As [`Client::last_messages`], but from the stream itself. A direct get may be answered by a
    /// mirror, which can lack any message.
    pub(super) fn last_messages_of_origin(
        &mut self,
        stream: &str,
        filter: &str,
        deadline: Deadline,
    ) -> Result<Vec<StreamMessage>> {
        let mut found = Found::new(self, deadline);
        self.read_by_consumer(stream, filter, &mut found)?;
        Ok(found.messages)
    }

    /// The first message after a sequence number whose subject matches the filter; `None` if there
    /// is no such message yet.
    ///
    /// # Errors
    /// [`Error::NoResponders`] if direct reads are disabled, or the stream does not exist.
    pub fn message_after(
        &mut self,
        stream: &str,
        filter: &str,
        sequence: u64,
        deadline: Deadline,
    ) -> Result<Option<StreamMessage>> {
        #[derive(Serialize)]
        struct Query<'a> {
            seq: u64,
            next_by_subj: &'a str,
        }
        subject::check_name(stream)?;
        let query = json::write(&Query {
            seq: sequence.saturating_add(1),
            next_by_subj: filter,
        });
        let target = self.api_subject(&format!("DIRECT.GET.{stream}"));
        let reply = self.insist_on(&target, &Headers::new(), &query, deadline)?;
        match StreamMessage::from_direct(reply) {
            Err(Error::Status(404, _)) => Ok(None),
            result => result.map(Some),
        }
    }

    pub(super) fn last_message_by_api(
        &mut self,
        stream: &str,
        subject: &str,
        deadline: Deadline,
    ) -> Result<Option<StreamMessage>> {
        #[derive(Serialize)]
        struct Query<'a> {
            last_by_subj: &'a str,
        }
        #[derive(Deserialize)]
        struct Found {
            message: Stored,
        }
        let query = Query {
            last_by_subj: subject,
        };
        match self.api::<Found>(&format!("STREAM.MSG.GET.{stream}"), &query, deadline) {
            Ok(found) => found.message.decode().map(Some),
            Err(Error::JetStream(error)) if error.err_code == code::NO_MESSAGE => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Reads the messages with a single `multi_last` direct get. Returns false if direct reads are
    /// disabled, the server is too old for this request, there are too many subjects, or a message
    /// has expired meanwhile.
    fn read_by_request(&mut self, stream: &str, filter: &str, found: &mut Found) -> Result<bool> {
        #[derive(Serialize)]
        struct Query<'a> {
            multi_last: [&'a str; 1],
        }
        let query = json::write(&Query {
            multi_last: [filter],
        });
        let target = self.api_subject(&format!("DIRECT.GET.{stream}"));
        let inbox = self.new_request();
        self.send(
            &target,
            Some(&inbox),
            &Headers::new(),
            &query,
            found.deadline,
        )?;
        found.messages.clear();
        loop {
            let reply = match self.reply(&target, &inbox, Some(SILENCE), found.deadline) {
                Err(Error::NoResponders(_)) => return Ok(false),
                reply => reply?.ok_or(Error::Timeout("reading a stream"))?,
            };
            let is_complete = reply.headers.last("Nats-Num-Pending") == Some("0");
            match StreamMessage::from_direct(reply) {
                Ok(message) => found.add(message)?,
                // A status ends the answers: 204 after the last message, 404 if there is none.
                Err(Error::Status(204, _)) => return Ok(is_complete),
                Err(Error::Status(code, text)) => return Ok(code == 404 && text == "No Results"),
                Err(error) => return Err(error),
            }
        }
    }

    /// Reads through a consumer until no message is left. A subject that is updated meanwhile moves
    /// to the end, so it may appear twice but is never missed.
    fn read_by_consumer(&mut self, stream: &str, filter: &str, found: &mut Found) -> Result<()> {
        let mut consumer = Consumer::new(stream, filter, Start::LastPerSubject)?.with_batch(BATCH);
        found.messages.clear();
        while consumer.pending(self, found.deadline)? > 0 {
            match consumer.next(self, found.deadline.min(Deadline::after(SILENCE))) {
                Ok(Some(mut message)) => {
                    message.headers = message.headers.replaced(TIME, &rfc3339(consumer.time()))?;
                    found.add(message)?;
                }
                Err(error) if !error.is_temporary() || found.deadline.has_passed() => {
                    return Err(error);
                }
                _ if found.deadline.has_passed() => return Err(Error::Timeout("reading a stream")),
                // Either the consumer's server is gone or the remaining messages have expired.
                // Recreate the consumer to find out.
                _ => consumer.release(self),
            }
        }
        consumer.release(self);
        Ok(())
    }
}

/// The messages collected by one read, and its size and time limits.
struct Found {
    messages: Vec<StreamMessage>,
    bytes: usize,
    most_bytes: usize,
    deadline: Deadline,
    /// The time allowed for receiving each [`PORTION`].
    patience: Duration,
}

impl Found {
    fn new(client: &Client, deadline: Deadline) -> Self {
        Found {
            messages: Vec::new(),
            bytes: 0,
            most_bytes: client.options().queue.bytes.saturating_mul(QUEUES),
            deadline,
            patience: deadline.remaining().unwrap_or_default(),
        }
    }

    fn add(&mut self, message: StreamMessage) -> Result<()> {
        let size = message.subject.len() + message.headers.size() + message.payload.len();
        // Count at least 256 bytes, since even an empty message uses memory.
        let bytes = self.bytes.saturating_add(size.max(256));
        if bytes > self.most_bytes {
            return Err(Error::Reply("more messages than the client can hold"));
        }
        if bytes / PORTION > self.bytes / PORTION {
            self.deadline = Deadline::after(self.patience);
        }
        self.bytes = bytes;
        self.messages.push(message);
        Ok(())
    }

    fn last_of_each_subject(mut self) -> Vec<StreamMessage> {
        let mut seen = BTreeSet::new();
        self.messages.reverse();
        self.messages.retain(|it| seen.insert(it.subject.clone()));
        self.messages.reverse();
        self.messages
    }
}

/// A stored message, as the JSON API returns it.
#[derive(Deserialize)]
struct Stored {
    subject: String,
    seq: u64,
    #[serde(default)]
    hdrs: String,
    #[serde(default)]
    data: String,
}

impl Stored {
    fn decode(self) -> Result<StreamMessage> {
        let decode = |text: &str| {
            Base64::decode_vec(text).map_err(|_| Error::Reply("a message that is not base64"))
        };
        Ok(StreamMessage {
            subject: self.subject,
            sequence: self.seq,
            pending: 0,
            headers: Headers::parse(&decode(&self.hdrs)?),
            payload: decode(&self.data)?,
        })
    }
}

impl StreamMessage {
    /// Reads an answer to a direct get. A status is returned as an error.
    fn from_direct(message: Message) -> Result<Self> {
        let headers = &message.headers;
        let number = |name| headers.last(name).and_then(|text| text.parse().ok());
        let subject = headers.last("Nats-Subject");
        let (Some(subject), Some(sequence)) = (subject, number("Nats-Sequence")) else {
            return Err(match headers.status() {
                Some(status) => Error::Status(status.code, status.text.to_owned()),
                None => Error::Reply("a message without subject or sequence"),
            });
        };
        Ok(StreamMessage {
            subject: subject.to_owned(),
            sequence,
            pending: number("Nats-Num-Pending").unwrap_or(0),
            headers: headers.replaced(TIME, headers.last(TIME).unwrap_or_default())?,
            payload: message.payload,
        })
    }
}

/// Formats nanoseconds since 1970 as RFC 3339, the server's timestamp format.
fn rfc3339(nanos: u64) -> String {
    let (seconds, fraction) = (nanos / 1_000_000_000, nanos % 1_000_000_000);
    let (mut year, mut month, mut day) = (1970, 1, seconds / 86_400);
    loop {
        let is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
        let length = match month {
            2 => 28 + u64::from(is_leap),
            4 | 6 | 9 | 11 => 30,
            _ => 31,
        };
        if day < length {
            break;
        }
        (year, month, day) = (year + month / 12, month % 12 + 1, day - length);
    }
    let (hour, minute, second) = (seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
    let day = day + 1;
    format!("{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{fraction:09}Z")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_written_as_dates() {
        assert_eq!(rfc3339(5), "1970-01-01T00:00:00.000000005Z");
        for (seconds, date) in [
            (1_709_251_199, "2024-02-29T23:59:59"),
            (1_735_689_599, "2024-12-31T23:59:59"),
            (4_107_542_400, "2100-03-01T00:00:00"),
        ] {
            assert!(rfc3339(seconds * 1_000_000_000).starts_with(date), "{date}");
        }
    }
}
