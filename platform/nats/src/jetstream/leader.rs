//! Keeps a client on a server that reaches the leader of its cluster.
//!
//! A server that has lost its peers still accepts clients, and answers direct gets from its own
//! replica, however old that is. So if its greeting does not list all known servers, a read is sent
//! together with a *probe*: a request that only a leader answers. Without such an answer, the read
//! is repeated on the next server of the cluster. If none reaches a leader, the best one is read.
//!
//! Writes need no probe, since they fail without a leader. `retry` moves those on.

use std::time::Duration;

use serde::Deserialize;

use super::check_answer;
use crate::client::Client;
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::servers::Routes;

/// How much longer than the read the probe may take.
const PATIENCE: Duration = Duration::from_secs(2);

/// A follower that has not heard from its leader for this many nanoseconds may elect another one.
const ELECTION: u64 = 4_000_000_000;

/// The type of the answer to `STREAM.INFO`.
const INFO: &str = "io.nats.jetstream.api.v1.stream_info_response";

impl Client {
    /// Carries out an operation on a server that reaches a leader, if there is one. The operation
    /// may be carried out several times.
    ///
    /// # Errors
    /// When the operation fails.
    pub fn near_leader(
        &mut self,
        stream: &str,
        deadline: Deadline,
        operation: &mut dyn FnMut(&mut Self) -> Result<()>,
    ) -> Result<()> {
        self.read_near_leader(stream, deadline, &mut |client| {
            operation(client).map(|()| true)
        })
        .map(drop)
    }

    /// As [`Client::near_leader`]. `read` returns whether a replica has answered, and so does this
    /// function.
    pub(super) fn read_near_leader(
        &mut self,
        stream: &str,
        deadline: Deadline,
        read: &mut dyn FnMut(&mut Self) -> Result<bool>,
    ) -> Result<bool> {
        let probe = self.api_subject(&probe_of(stream));
        self.repeat(deadline, |client| {
            client.connect(deadline)?;
            client.start_probe(&probe)?;
            let has_answered = read(client)?;
            // The connection or the server's peers may have changed during the read.
            client.start_probe(&probe)?;
            if client.is_misplaced(has_answered, deadline)?
                && client.move_on(has_answered, deadline)
            {
                return Err(Error::NoLeader);
            }
            Ok(has_answered)
        })
    }

    /// Waits for the probe, and returns whether another server should be read.
    fn is_misplaced(&mut self, has_answered: bool, deadline: Deadline) -> Result<bool> {
        let reply = match self.end_probe(deadline.share(3).min(Deadline::after(PATIENCE))) {
            Ok(None) => return Ok(false),
            Ok(Some(reply)) if !reply.payload.is_empty() => reply.payload,
            // The probe has no responder or is not allowed, so only the greeting is left.
            Ok(Some(_)) | Err(Error::Refused(_)) => Vec::new(),
            Err(Error::Timeout(_)) => return Ok(true),
            Err(error) => return Err(error),
        };
        let has_leader = match check_answer(&reply) {
            Ok(()) => has_leader(&reply),
            Err(Error::JetStream(error)) if error.is_missing_stream() => return Ok(false),
            Err(Error::JetStream(error)) if error.is_leaderless() => false,
            // The cluster's leader keeps answering for some seconds after it was cut off.
            Err(_) => self.routes() != Routes::Minority,
        };
        // The only replica may be on the server that was left.
        Ok(!has_leader || (!has_answered && self.has_left_answer()))
    }

    /// The JSON of `STREAM.INFO`, from the stream's leader. `None` if the user may not ask for it.
    ///
    /// # Errors
    /// When the stream does not exist, or no server reaches a leader before the deadline.
    pub fn info_of_leader(
        &mut self,
        stream: &str,
        body: &[u8],
        deadline: Deadline,
    ) -> Result<Option<Vec<u8>>> {
        let info = self.repeat(deadline, |client| {
            let info = client.api_json(&format!("STREAM.INFO.{stream}"), body, deadline)?;
            has_leader(&info).then_some(info).ok_or(Error::NoLeader)
        });
        match info {
            Err(Error::Refused(_)) if self.is_in_cluster() => {}
            Err(Error::Refused(_)) => return Ok(None),
            info => return info.map(Some),
        }
        match self.api_json(&probe_of(stream), b"", deadline) {
            Err(Error::Refused(_)) if self.routes() == Routes::Minority => {
                self.near_leader(stream, deadline, &mut |_| Ok(()))?;
                (self.routes() != Routes::Minority)
                    .then_some(None)
                    .ok_or(Error::NoLeader)
            }
            Err(error) if error.is_temporary() => Err(error),
            _ => Ok(None),
        }
    }
}

/// The API operation that serves as the probe for a stream.
///
/// Users who only read often may not ask for a stream's info. But objects and long lists are read by
/// consumers, which their users may delete. Only the cluster's leader answers that a consumer does
/// not exist.
fn probe_of(stream: &str) -> String {
    if stream.starts_with("KV_") {
        format!("STREAM.INFO.{stream}")
    } else {
        format!("CONSUMER.DELETE.{stream}.ccm-probe-for-a-leader")
    }
}

/// Whether the JSON of `STREAM.INFO` comes from a leader that most replicas still follow. A leader
/// that is cut off keeps its title for some seconds after the others have elected a new one.
pub(super) fn has_leader(info: &[u8]) -> bool {
    let Some(group) = Group::of(info) else {
        return true;
    };
    let follows =
        |replica: &&Replica| replica.active < ELECTION && !(replica.offline && replica.active == 0);
    !group.leader.is_empty()
        && group.replicas.iter().filter(follows).count() * 2 >= group.replicas.len()
}

/// The servers that keep a stream.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Group {
    leader: String,
    /// All but the leader.
    pub(super) replicas: Vec<Replica>,
}

/// A server that follows the leader of a stream.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Replica {
    /// Whether it has all messages.
    pub(super) current: bool,
    offline: bool,
    /// The nanoseconds since its last answer to the leader; 0 if it has never answered.
    active: u64,
}

impl Group {
    /// Reads the JSON of `STREAM.INFO`. `None` for other answers, or if the server is in no cluster.
    pub(super) fn of(info: &[u8]) -> Option<Self> {
        #[derive(Deserialize)]
        struct Info {
            #[serde(rename = "type")]
            kind: String,
            cluster: Option<Group>,
        }
        let info: Info = crate::json::read(info).ok()?;
        info.cluster.filter(|_| info.kind == INFO)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_counts_while_most_replicas_follow_it() {
        let (near, far) = (r#"{"active":5}"#, r#"{"active":5000000000}"#);
        let unseen = r#"{"active":0,"offline":true}"#;
        let of = |leader: &str, replicas: &[&str]| {
            let replicas = replicas.join(",");
            let info = format!(
                r#"{{"type":"{INFO}","cluster":{{"leader":"{leader}","replicas":[{replicas}]}}}}"#
            );
            has_leader(info.as_bytes())
        };
        assert!(has_leader(b"{}") && of("n1", &[]) && of("n1", &[near, far]));
        assert!(!of("", &[near, near]) && !of("n1", &[far, unseen]));
        assert!(!of("n1", &[near, far, far, far]) && !of("n1", &[far]));
    }
}
