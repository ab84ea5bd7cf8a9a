//! The buckets of a fleet, as its operator uses them: manifests, and the reports of the machines.

use std::time::Duration;

use ccm_core::Result;
use ccm_core::agent::fleet;
use ccm_core::text::{Timestamp, hex};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, NameMap, Value};
use ccm_nats::jetstream::{
    Entry, ListedObject, StreamConfig, StreamMessage, key_value_stream, object_stream,
};
use ccm_nats::{Client, Deadline, Error as NatsError};

use super::stream::is_missing;
use super::stream::{self, count, member, with_replicas};
pub use super::swap::Replaced;
use super::{PART, answer_deadline, explain};
use crate::Linux;

/// An object bucket with manifests, and the key-value bucket for reports that belongs to it.
pub struct Buckets<'a> {
    pub(super) machine: &'a Linux,
    pub(super) manifests: &'a str,
    reports: String,
}

/// An object of the bucket.
#[derive(Debug)]
pub struct Object {
    /// The object's [`fleet::revision`]. Empty if its metadata has no digest.
    pub revision: String,
    /// Whether the object has no digest, or chunks of it are known to be missing on the server.
    pub is_damaged: bool,
    pub(super) listed: ListedObject,
}

impl Object {
    pub(super) fn from_listed(listed: ListedObject) -> Self {
        Self {
            revision: hex(&listed.digest),
            is_damaged: listed.digest.is_empty(),
            listed,
        }
    }

    /// The position of the object's metadata in the bucket's stream.
    #[must_use]
    pub fn sequence(&self) -> u64 {
        self.listed.sequence
    }
}

/// The status report that a machine has stored under its key.
#[derive(Debug)]
pub struct Report {
    /// The bytes, for [`fleet::Status::decode`].
    pub content: Vec<u8>,
    /// The seconds since the report was stored, by the clock of the server.
    pub age: u64,
}

/// A copy of all reports, which [`Buckets::update`] keeps up to date.
#[derive(Default)]
pub struct Reports {
    /// The content of each report, and when the server has stored it.
    stored: NameMap<(Option<Vec<u8>>, Timestamp)>,
    /// The number of the latest message that was read.
    sequence: u64,
    /// The time of the server at the last update.
    now: Timestamp,
}

/// Up to this many new reports are read one by one. For more, the whole bucket is read.
const FEW_REPORTS: u64 = 32;
/// The wait for an object's first chunk, before checking that the object is still there.
const FIRST_PART: Duration = Duration::from_secs(2);

/// An upload without a new chunk for this many seconds was given up. ccm itself gives up after
/// [`PART`], but other clients may write to the bucket too.
const ABANDONED: u64 = 3600;

impl Reports {
    /// The report with this key, and its age in seconds.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<(&[u8], u64)> {
        let (content, time) = self.stored.get(key)?;
        Some((content.as_deref()?, age(*time, self.now)))
    }

    fn add(&mut self, message: StreamMessage) {
        self.sequence = self.sequence.max(message.sequence);
        let time = stored(&message).unwrap_or_default();
        let Entry { key, value, .. } = Entry::from_message(message);
        self.stored.insert(key.into(), (value, time));
    }
}

impl Linux {
    /// The buckets of the fleet whose manifests are in this bucket.
    #[must_use]
    pub fn buckets<'a>(&'a self, manifests: &'a str) -> Buckets<'a> {
        Buckets {
            machine: self,
            manifests,
            reports: fleet::bucket(manifests),
        }
    }
}

impl Buckets<'_> {
    /// Creates the bucket for manifests if it is missing. If `replicas` is given, also sets the
    /// replica count of an existing bucket.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn prepare_manifests(&self, replicas: Option<u8>) -> Result<()> {
        self.prepare(self.manifests, &object_stream(self.manifests), replicas)
    }

    /// Creates the bucket for reports if it is missing. Without `replicas`, it gets as many
    /// replicas as the bucket for manifests, or one if the cluster refuses that.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn prepare_reports(&self, replicas: Option<u8>) -> Result<()> {
        self.prepare(&self.reports, &key_value_stream(&self.reports), replicas)
    }

    fn prepare(&self, bucket: &str, config: &StreamConfig, replicas: Option<u8>) -> Result<()> {
        let known = self.ask(bucket, |client, deadline| {
            match describe(client, &config.name, deadline) {
                Err(error) if is_missing(&error) => self
                    .create(client, config, replicas, deadline)
                    .map(|()| None),
                known => known.map(Some),
            }
        });
        let prepared = known.and_then(|known| match known.zip(replicas) {
            Some((known, replicas)) => self.set_replicas(bucket, &config.name, &known, replicas),
            None => Ok(()),
        });
        prepared.map_err(|error| error.doing(format!("preparing the bucket {bucket}")))
    }

    fn create(
        &self,
        client: &mut Client,
        config: &StreamConfig,
        replicas: Option<u8>,
        deadline: Deadline,
    ) -> ccm_nats::Result<()> {
        let mut config = config.clone();
        if replicas.is_none()
            && let Ok(manifests) =
                client.stream_outline(&format!("OBJ_{}", self.manifests), deadline)
        {
            config.num_replicas = manifests.config.num_replicas;
            match stream::create(client, &config, deadline) {
                // Fall back to one replica: too few servers may be available for the new stream.
                Err(NatsError::JetStream(_)) => {}
                created => return created,
            }
        }
        config.num_replicas = replicas.unwrap_or(1);
        stream::create(client, &config, deadline)
    }

    fn set_replicas(&self, bucket: &str, stream: &str, known: &Map, replicas: u8) -> Result<()> {
        if count(&member(known, "config"), "num_replicas") == u64::from(replicas) {
            return Ok(());
        }
        let settings = Value::Map(with_replicas(known, replicas)?);
        let body = json::to_string(&settings, JsonStyle::COMPACT)?;
        self.ask(bucket, |client, deadline| {
            let update = format!("STREAM.UPDATE.{stream}");
            client
                .api_json(&update, body.as_bytes(), deadline)
                .map(drop)
        })
    }

    /// Lists all objects by name, or returns `None` if the bucket does not exist. With
    /// `find_damage`, also checks each object's chunk count on the server, which needs a leader.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn objects(&self, find_damage: bool) -> Result<Option<NameMap<Object>>> {
        let bucket = self.manifests;
        self.ask(bucket, |client, deadline| {
            // Ask the leader first, so that the list comes from its side of a divided cluster. An
            // object of a replica that is behind then counts as damaged, since its chunks are gone.
            let counts = match find_damage.then(|| count_chunks(client, bucket, deadline)) {
                Some(Err(error)) if is_missing(&error) => return Ok(None),
                counts => counts.transpose()?.flatten(),
            };
            let deadline = answer_deadline(client)?;
            let listed = match client.list_objects(bucket, deadline) {
                Err(error) if is_missing(&error) => return Ok(None),
                listed => listed?,
            };
            let mut objects = NameMap::default();
            for object in listed {
                let is_short = |counts: &Map| count(counts, &object.subject) != object.chunks;
                let is_short = counts.as_ref().is_some_and(is_short);
                let mut known = Object::from_listed(object);
                known.is_damaged |= is_short;
                objects.insert(known.listed.name.as_str().into(), known);
            }
            Ok(Some(objects))
        })
    }

    /// The content of an object; `None` if it is missing or damaged, or is replaced meanwhile.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn read(&self, name: &str) -> Result<Option<Vec<u8>>> {
        let read = |client: &mut Client, deadline| {
            let mut object = client.get_object(self.manifests, name, deadline)?;
            // The chunks never arrive if another publish has just replaced the object.
            let mut content = match object.next(client, Deadline::after(FIRST_PART)) {
                Err(NatsError::Timeout(_)) => {
                    let info = client.object_info(self.manifests, name, Deadline::after(PART))?;
                    if info.is_none_or(|info| info.nuid != object.info().nuid) {
                        return Ok(None);
                    }
                    Vec::new()
                }
                first => first?.unwrap_or_default(),
            };
            while let Some(part) = object.next(client, Deadline::after(PART))? {
                content.extend_from_slice(&part);
                if content.len() as u64 > crate::source::LARGEST {
                    return Ok(None);
                }
            }
            Ok(Some(content))
        };
        self.ask(self.manifests, |client, deadline| {
            match read(client, deadline) {
                Err(NatsError::Damaged(_) | NatsError::NotFound(_)) => Ok(None),
                content => content,
            }
        })
    }

    /// Finds the chunks of uploads that were interrupted, and removes them unless `is_dry`. Returns
    /// the number of these uploads.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn remove_abandoned(&self, is_dry: bool) -> Result<usize> {
        let (bucket, stream) = (self.manifests, format!("OBJ_{}", self.manifests));
        self.ask(bucket, |client, deadline| {
            let info = match describe_chunks(client, bucket, deadline) {
                Ok(Some(info)) => info,
                Err(error) if !is_missing(&error) => return Err(error),
                _ => return Ok(0),
            };
            let described = stream::object(&info);
            let subjects = member(&member(&described, "state"), "subjects");
            let subjects = subjects.iter().map(|(subject, _)| subject.to_string());
            let mut count = 0;
            for subject in client.unused_chunks(bucket, &info, subjects.collect(), deadline)? {
                let deadline = answer_deadline(client)?;
                let last = client.last_message(&stream, &subject, deadline)?;
                if let Some(time) = last.as_ref().and_then(stored)
                    && age(time, time_of(&described)?) >= ABANDONED
                {
                    count += 1;
                    if !is_dry {
                        client.purge_stream(&stream, Some(&subject), deadline)?;
                    }
                }
            }
            Ok(count)
        })
    }

    /// Fetches the reports for `keys`, or all reports if `keys` is empty. Returns `None` if the
    /// report bucket does not exist.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn reports(&self, keys: &[String]) -> Result<Option<NameMap<Report>>> {
        let bucket = &self.reports;
        let stream = format!("KV_{bucket}");
        self.ask(bucket, |client, deadline| {
            let described = match describe(client, &stream, deadline) {
                Err(error) if is_missing(&error) => return Ok(None),
                described => described?,
            };
            let now = time_of(&described)?;
            let mut messages = Vec::new();
            if keys.is_empty() {
                messages = client.last_messages(&stream, &format!("$KV.{bucket}.>"), deadline)?;
            }
            for key in keys {
                let subject = format!("$KV.{bucket}.{key}");
                let deadline = answer_deadline(client)?;
                messages.extend(client.last_message(&stream, &subject, deadline)?);
            }
            let mut reports = NameMap::default();
            for message in messages {
                // A report without a time counts as old.
                let age = age(stored(&message).unwrap_or_default(), now);
                let Entry { key, value, .. } = Entry::from_message(message);
                if let Some(content) = value {
                    reports.insert(key.into(), Report { content, age });
                }
            }
            Ok(Some(reports))
        })
    }

    /// Brings a copy of the reports up to date. The work depends on the number of new reports, and
    /// not on the size of the fleet. A report that [`Buckets::remove_report`] has removed may stay.
    ///
    /// # Errors
    /// If no server answers, it refuses, or the bucket does not exist.
    pub fn update(&self, reports: &mut Reports) -> Result<()> {
        let bucket = &self.reports;
        let (stream, filter) = (format!("KV_{bucket}"), format!("$KV.{bucket}.>"));
        self.ask(bucket, |client, deadline| {
            let described = describe(client, &stream, deadline)?;
            let last = count(&member(&described, "state"), "last_seq");
            let new = last.checked_sub(reports.sequence);
            while new.is_some_and(|new| new <= FEW_REPORTS) && reports.sequence < last {
                let deadline = answer_deadline(client)?;
                match client.message_after(&stream, &filter, reports.sequence, deadline) {
                    Ok(Some(message)) if message.sequence > reports.sequence => {
                        reports.add(message);
                    }
                    _ => break,
                }
            }
            // Reload all reports if the stream's sequence went backwards or the copy is still
            // behind. Having just read a report newer than `last` needs no reload.
            if new.is_none() || reports.sequence < last {
                let deadline = answer_deadline(client)?;
                let messages = client.last_messages(&stream, &filter, deadline)?;
                *reports = Reports::default();
                for message in messages {
                    reports.add(message);
                }
            }
            reports.now = time_of(&described)?;
            Ok(())
        })
    }

    /// Removes the report with this key.
    ///
    /// # Errors
    /// If no server answers, or it refuses.
    pub fn remove_report(&self, key: &str) -> Result<()> {
        let bucket = &self.reports;
        let (stream, subject) = (format!("KV_{bucket}"), format!("$KV.{bucket}.{key}"));
        self.ask(bucket, |client, deadline| {
            client
                .purge_stream(&stream, Some(&subject), deadline)
                .map(drop)
        })
    }

    pub(super) fn ask<T>(
        &self,
        bucket: &str,
        operation: impl FnOnce(&mut Client, Deadline) -> ccm_nats::Result<T>,
    ) -> Result<T> {
        self.machine.nats.with_client(|client| {
            let result = answer_deadline(client).and_then(|end| operation(client, end));
            result.map_err(|error| explain(&error, bucket))
        })
    }
}

/// Fetches a stream's info.
fn describe(client: &mut Client, stream: &str, deadline: Deadline) -> ccm_nats::Result<Map> {
    let answer = client.api_json(&format!("STREAM.INFO.{stream}"), b"{}", deadline)?;
    match json::parse(&String::from_utf8_lossy(&answer)) {
        Ok(Value::Map(described)) => Ok(described),
        _ => Err(UNREADABLE),
    }
}

/// Fetches the info of an object bucket from its leader, with the number of chunks per subject.
/// Returns `None` if it is unavailable.
fn describe_chunks(
    client: &mut Client,
    bucket: &str,
    deadline: Deadline,
) -> ccm_nats::Result<Option<Vec<u8>>> {
    let mut body = String::from("{\"subjects_filter\":");
    json::quote(&mut body, &format!("$O.{bucket}.C.>"), false);
    body.push('}');
    match client.info_of_leader(&format!("OBJ_{bucket}"), body.as_bytes(), deadline) {
        Err(NatsError::Reply(_)) => Ok(None),
        info => info,
    }
}

/// Counts the chunks per subject. Returns `None` if the server's list is unavailable or incomplete.
fn count_chunks(
    client: &mut Client,
    bucket: &str,
    deadline: Deadline,
) -> ccm_nats::Result<Option<Map>> {
    let info = describe_chunks(client, bucket, deadline)?;
    let described = stream::object(&info.unwrap_or_default());
    if described.is_empty() {
        return Ok(None);
    }
    let counts = member(&member(&described, "state"), "subjects");
    Ok((counts.len() as u64 >= count(&described, "total")).then_some(counts))
}

/// Extracts the server's current time from a stream's info.
fn time_of(described: &Map) -> ccm_nats::Result<Timestamp> {
    let now = described.get("ts").and_then(Value::as_text);
    let now = now.and_then(Timestamp::parse_rfc3339);
    now.ok_or(NatsError::Reply(
        "the server did not send its time, so the age of reports is unknown",
    ))
}

/// The seconds from `time` to `now`, or 0 if `time` is later.
fn age(time: Timestamp, now: Timestamp) -> u64 {
    u64::try_from(now.since(time) / 1_000_000_000).unwrap_or(0)
}

/// The time at which the server has stored a message.
fn stored(message: &StreamMessage) -> Option<Timestamp> {
    Timestamp::parse_rfc3339(message.headers.get("Nats-Time-Stamp")?)
}

const UNREADABLE: NatsError = NatsError::Reply("not a valid stream description");
