//! Retries idempotent requests until the cluster answers them.
//!
//! While a cluster elects a leader, a request gets "no responders", an error, or no answer at all.
//! For some minutes after a crash the cluster may also assign new consumers to the crashed server.
//! A server that has lost its cluster behaves in the same way for ever, so the others are tried too.

use std::time::Duration;

use crate::backoff::Backoff;
use crate::client::Client;
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::protocol::{Headers, Message};
use crate::servers::Routes;

/// How long to wait for a reply before resending. The wait grows by this amount every four
/// attempts, to avoid overloading a busy server.
const SILENCE: Duration = Duration::from_secs(1);

/// After this many attempts without a reply, the next server of the cluster is asked.
const ATTEMPTS: u32 = 3;

impl Client {
    /// Repeats an operation after a lost connection, and while a cluster has no leader.
    pub(super) fn repeat<T>(
        &mut self,
        deadline: Deadline,
        mut operation: impl FnMut(&mut Self) -> Result<T>,
    ) -> Result<T> {
        let mut backoff = Backoff::default();
        let mut earlier = None;
        self.forget_search();
        loop {
            let error = match (operation(self), earlier) {
                // Prefer the earlier error to a timeout, which may only mean that the last attempt
                // had little time left.
                (Err(Error::Timeout(_)), Some(error)) => error,
                (Err(error), _) => error,
                (result, _) => return result,
            };
            earlier = Some(self.recover(error, &mut backoff, deadline)?);
        }
    }

    /// Waits before a retry and returns `Ok(error)`, or returns `Err(error)` if there will be no
    /// retry.
    fn recover(
        &mut self,
        error: Error,
        backoff: &mut Backoff,
        deadline: Deadline,
    ) -> Result<Error> {
        let may_pass = match &error {
            Error::ConnectionLost | Error::Timeout(_) | Error::NoLeader => true,
            Error::NoResponders(_) | Error::NoJetStream => self.is_in_cluster(),
            Error::JetStream(error) => error.is_passing(),
            _ => false,
        };
        let lacks_leader = match &error {
            // A missing stream has no responders either.
            Error::NoResponders(_) | Error::NoJetStream => self.routes() != Routes::All,
            Error::JetStream(error) => error.is_leaderless(),
            _ => false,
        };
        if lacks_leader {
            self.move_on(false, deadline);
        }
        // Keep the delay short, since a leader election takes only seconds.
        backoff.failed_up_to(SILENCE / 2);
        if may_pass && self.pause(backoff, deadline)? {
            Ok(error)
        } else {
            Err(error)
        }
    }

    /// Resends a request until the server replies, and returns the first reply to any attempt.
    /// `request` returns the subject and the body for each attempt.
    pub(super) fn insist(
        &mut self,
        headers: &Headers,
        deadline: Deadline,
        request: &mut dyn FnMut() -> (String, Vec<u8>),
    ) -> Result<Message> {
        let inbox = self.new_request();
        let mut attempts = 0;
        loop {
            let (subject, body) = request();
            self.send(&subject, Some(&inbox), headers, &body, deadline)?;
            let silence = SILENCE * (1 + attempts / 4);
            if let Some(reply) = self.reply(&subject, &inbox, Some(silence), deadline)? {
                return Ok(reply);
            }
            attempts += 1;
            if attempts >= ATTEMPTS && self.move_on(false, deadline) {
                return Err(Error::Timeout("waiting for a reply"));
            }
        }
    }

    /// As [`Client::insist`], with the same request for each attempt.
    pub(super) fn insist_on(
        &mut self,
        subject: &str,
        headers: &Headers,
        body: &[u8],
        deadline: Deadline,
    ) -> Result<Message> {
        let mut request = || (subject.to_owned(), body.to_vec());
        self.insist(headers, deadline, &mut request)
    }
}
