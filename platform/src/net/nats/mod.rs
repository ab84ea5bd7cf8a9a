//! Values, objects and the service registry on a NATS server. A context names the server.

use std::fmt;
use std::fs::File;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use ccm_core::error::Cause;
use ccm_core::{Error, Result};
use ccm_nats::jetstream::ObjectReader;
use ccm_nats::{CancelCheck, Client, ConnectError, Deadline, Error as NatsError};

use super::download::{Download, Pipe};
use super::tls;
use crate::os::errno::refusal;
use crate::source::Answer;

mod agent;
mod context;
pub mod fleet;
pub mod registry;
mod stream;
mod swap;
mod version;
mod watch;

pub use watch::{News, watch_objects};

/// The connection to the server of a context. It is opened when it is first needed, and shared by
/// all who need it.
#[derive(Default)]
pub(crate) struct Nats {
    settings: Settings,
    client: Mutex<Option<Client>>,
    /// The last request got no answer.
    is_silent: AtomicBool,
}

/// Which server and stream are used.
#[derive(Clone, Default)]
pub(crate) struct Settings {
    /// The context that the user named.
    pub(crate) context: Option<String>,
    /// The stream of the service registry that the user named.
    pub(crate) registry: Option<String>,
    /// Ends every operation when this process is asked to stop.
    pub(crate) stop: Option<CancelCheck>,
}

/// A value or an object on the server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Item {
    /// `kv://BUCKET/KEY`.
    Key(String, String),
    /// `obj://BUCKET/NAME`.
    Object(String, String),
}

/// Takes the content of an object.
trait Sink: Write {
    /// Learns the size before the first byte.
    fn expect(&self, _size: u64) {}
}

impl Sink for Vec<u8> {}

impl Sink for Pipe {
    fn expect(&self, size: u64) {
        Pipe::expect(self, size);
    }
}

/// The request timeout, and the shortest time to connect.
const ANSWER: Duration = Duration::from_secs(8);

/// The time to connect for each listed server. A login takes up to six round trips.
const LOGIN: Duration = Duration::from_secs(5);

/// The longest time to connect, however many servers are listed.
const CONNECT: Duration = Duration::from_secs(30);

/// The request timeout for a cluster, where a leader election takes up to 9 seconds and may need a
/// second round.
const ELECTION: Duration = Duration::from_secs(25);

/// The shorter timeout used after a request has gone unanswered. Twice the time of the last login
/// is added, so that a distant server can be reached again.
const AGAIN: Duration = Duration::from_secs(2);

/// The timeout for the next chunk of an object, including any reconnects.
const PART: Duration = Duration::from_secs(30);

/// The further time for a key or a chunk that is still arriving. A server's largest message, 1 MiB
/// by default, takes four minutes at 35 kbit/s.
const GRACE: Duration = Duration::from_secs(300);

/// How long the reader of a download waits for data. It exceeds the sum of the limits above, so
/// that the download times out first and reports the cause.
pub(crate) const PATIENCE: Duration = Duration::from_secs(420);

/// The hint for an object that stops arriving.
const SLOW: &str = "the line is dead, or too slow for the server's write_deadline";

/// The codes of JetStream for "insufficient resources" and "stream is offline".
const NO_RESOURCES: u32 = 10023;
const OFFLINE: u32 = 10118;

impl Item {
    /// Parses a `kv://` or `obj://` address. Returns `None` for other schemes.
    ///
    /// # Errors
    /// If the bucket or the name is missing.
    pub(crate) fn parse(source: &str) -> Result<Option<Self>> {
        let (item, rest, missing): (fn(_, _) -> _, _, _) = match source.split_once("://") {
            Some(("kv", rest)) => (Self::Key, rest, "kv://BUCKET/KEY: key is required"),
            Some(("obj", rest)) => (Self::Object, rest, "obj://BUCKET/NAME: name is required"),
            _ => return Ok(None),
        };
        match rest.split_once('/') {
            Some((bucket, name)) if !bucket.is_empty() && !name.is_empty() => {
                Ok(Some(item(bucket.to_owned(), name.to_owned())))
            }
            _ => Err(Error::invalid(missing)),
        }
    }

    /// The key or object name, whose extension may indicate the format.
    pub(crate) fn name(&self) -> &str {
        match self {
            Self::Key(_, name) | Self::Object(_, name) => name,
        }
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Key(bucket, key) => write!(f, "kv://{bucket}/{key}"),
            Self::Object(bucket, name) => write!(f, "obj://{bucket}/{name}"),
        }
    }
}

impl Nats {
    /// Creates an unconnected handle. The context defaults to `NATS_CONTEXT`, and then to `CCM`.
    pub(crate) fn new(settings: Settings) -> Self {
        Self {
            settings,
            ..Self::default()
        }
    }

    /// Returns a new, unconnected handle with modified settings.
    pub(crate) fn changed(&self, change: impl FnOnce(&mut Settings)) -> Arc<Self> {
        let mut settings = self.settings.clone();
        change(&mut settings);
        Arc::new(Self::new(settings))
    }

    /// Sends a request. Uses a short timeout if the previous request went unanswered, so that a run
    /// with many requests still finishes when the server is down.
    fn ask<T>(
        &self,
        client: &mut Client,
        request: impl FnOnce(&mut Client, Deadline) -> ccm_nats::Result<T>,
    ) -> ccm_nats::Result<T> {
        let was_silent = self.is_silent.load(Ordering::Relaxed);
        let deadline = if was_silent {
            Ok(Deadline::after(AGAIN + 2 * client.login_time()))
        } else {
            answer_deadline(client)
        };
        let result = deadline.and_then(|deadline| request(client, deadline));
        let is_silent = result.as_ref().is_err_and(NatsError::is_temporary);
        self.is_silent.store(is_silent, Ordering::Relaxed);
        result
    }

    /// Calls `act` with the shared client, which is created on first use.
    fn with_client<T>(&self, act: impl FnOnce(&mut Client) -> Result<T>) -> Result<T> {
        let mut client = self.client.lock().unwrap_or_else(PoisonError::into_inner);
        crate::root::outside(|| {
            let client = match &mut *client {
                Some(client) => client,
                none => none.insert(context::client(&self.settings)?),
            };
            act(client).map_err(|error| version::add_to(error, client))
        })
    }

    /// Starts to download `item`, and returns a pipe from which to read the data. The pipe stays
    /// empty if the item is an object whose latest version is still `known`.
    ///
    /// # Errors
    /// If no thread can be started.
    pub(crate) fn download(
        self: &Arc<Self>,
        item: Item,
        known: Option<String>,
    ) -> Result<(File, Download)> {
        let nats = Arc::clone(self);
        Download::start(move |mut out| {
            let result = nats.transfer(&item, known.as_deref(), &mut out);
            // A missing bucket can look like a silent server, but then the login has succeeded.
            let is_unreached = nats.is_silent.load(Ordering::Relaxed)
                && nats
                    .with_client(|client| Ok(client.server().is_none()))
                    .unwrap_or(false);
            result.map_err(|error| {
                error
                    .doing(format!("reading {item}"))
                    .temporary_if(is_unreached)
            })
        })
    }

    fn transfer(&self, item: &Item, known: Option<&str>, out: &mut Pipe) -> Result<Answer> {
        self.with_client(|client| match item {
            Item::Key(bucket, key) => {
                let entry = self.ask(client, |client, end| client.get_key(bucket, key, end));
                let entry = entry.map_err(|error| explain(&error, bucket))?;
                let value = entry.and_then(|entry| entry.value);
                let value = value.ok_or_else(|| missing(item, "key not found"))?;
                write(out, &value)?;
                Ok(Answer::default())
            }
            Item::Object(bucket, name) => self.copy_object(client, bucket, name, known, out),
        })
    }

    /// Writes the content of an object, unless `known` is still its latest version.
    fn copy_object(
        &self,
        client: &mut Client,
        bucket: &str,
        name: &str,
        known: Option<&str>,
        out: &mut dyn Sink,
    ) -> Result<Answer> {
        let explain = |error| match error {
            NatsError::NotFound(_) => missing(
                &Item::Object(bucket.into(), name.into()),
                "object not found",
            ),
            error => explain(&error, bucket),
        };
        let object = self.ask(client, |client, end| client.get_object(bucket, name, end));
        let mut object = object.map_err(explain)?;
        let version = object.info().digest.clone();
        if known == Some(&version) {
            return Ok(Answer {
                is_unchanged: true,
                ..Answer::default()
            });
        }
        out.expect(object.info().size);
        let broken = |error| match error {
            NatsError::Timeout(_) | NatsError::ConnectionLost => explain(error).with_hint(SLOW),
            error => explain(error),
        };
        while let Some(part) = next_part(&mut object, client).map_err(broken)? {
            write(out, &part)?;
        }
        Ok(Answer {
            version: Some(version),
            ..Answer::default()
        })
    }
}

/// The next chunk of an object. A slow chunk must survive an outage near its end, so it gets
/// [`PART`] once more, from its last data. More attempts would fill a line that is too slow for it.
fn next_part(object: &mut ObjectReader, client: &mut Client) -> ccm_nats::Result<Option<Vec<u8>>> {
    let (deadline, last) = (Deadline::after(PART), Deadline::after(GRACE));
    let result = object.next(client, deadline);
    let left = PART.saturating_sub(client.since_partial_message());
    let is_late = result.as_ref().is_err_and(NatsError::is_temporary) && deadline.has_passed();
    if is_late && !left.is_zero() && !last.has_passed() {
        return object.next(client, Deadline::after(left));
    }
    result
}

/// Connects if necessary.
fn connect(client: &mut Client) -> ccm_nats::Result<()> {
    let limit = time_to_connect(client.options().servers.len());
    client.connect(Deadline::after(limit)).map(drop)
}

fn time_to_connect(servers: usize) -> Duration {
    let servers = u32::try_from(servers).unwrap_or(u32::MAX);
    LOGIN.saturating_mul(servers).max(ANSWER).min(CONNECT)
}

/// Connects, and returns the deadline for an answer.
fn answer_deadline(client: &mut Client) -> ccm_nats::Result<Deadline> {
    connect(client)?;
    let is_in_cluster = client.is_in_cluster();
    Ok(Deadline::after(if is_in_cluster {
        ELECTION
    } else {
        ANSWER
    }))
}

fn write(out: &mut dyn Write, bytes: &[u8]) -> Result<()> {
    // The write fails if the reader has closed the pipe, after its own error or an interrupt.
    out.write_all(bytes)
        .map_err(|error| Error::invalid(format!("the download was aborted: {error}")))
}

fn explain(error: &NatsError, bucket: &str) -> Error {
    match error {
        NatsError::JetStream(error) if error.is_missing_stream() => {
            Error::invalid(format!("bucket not found: {bucket}"))
        }
        NatsError::JetStream(api) if matches!(api.err_code, NO_RESOURCES | OFFLINE) => {
            let or_full = if api.err_code == OFFLINE {
                ""
            } else {
                ", or the servers are full"
            };
            Error::invalid(format!(
                "{error}: no server that keeps {bucket} is running{or_full}; with one replica, \
                 only one server keeps it"
            ))
        }
        NatsError::NoLeader => Error::invalid(format!(
            "the bucket {bucket} has no leader, so its content may be old: most servers of the \
             cluster are down, or cut off from those that answer"
        )),
        NatsError::Several { lasting, last } => {
            Error::invalid(format!("{}; {last}", explain(lasting, bucket)))
        }
        // Without API permissions, a missing bucket looks the same as an unresponsive one.
        NatsError::Refused(subject) | NatsError::NoResponders(subject)
            if subject.contains(".STREAM.MSG.GET.") || subject.starts_with("$KV.") =>
        {
            Error::invalid(format!(
                "the bucket {bucket} does not exist or does not answer ({error})"
            ))
        }
        NatsError::Connect {
            server,
            reason: ConnectError::Handshake(error),
        } => Error::invalid(format!(
            "cannot connect to {server}: {}",
            tls::explain(error)
        )),
        error => Error::invalid(error.to_string()),
    }
}

/// Builds the error for an item that a reachable server does not have.
fn missing(item: &Item, text: &str) -> Error {
    refusal("read", item.to_string(), Cause::NotFound, text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_to_connect_grows_with_the_list_of_servers() {
        let seconds = [1, 2, 3, 5, usize::MAX].map(|servers| time_to_connect(servers).as_secs());
        assert_eq!(seconds, [8, 10, 15, 25, 30]);
        assert!(CONNECT + ELECTION + PART + GRACE < PATIENCE);
    }

    #[test]
    fn an_address_names_a_bucket_and_what_is_in_it() {
        let key = Item::Key("CFG".into(), "site/web.1".into());
        assert_eq!(Item::parse("kv://CFG/site/web.1").unwrap(), Some(key));
        assert_eq!(Item::parse("/etc/x").unwrap(), None);
        assert_eq!(Item::parse("http://a/b").unwrap(), None);
        for incomplete in ["kv://CFG", "kv://CFG/", "obj:///a", "obj://"] {
            assert!(Item::parse(incomplete).is_err(), "{incomplete}");
        }
    }
}
