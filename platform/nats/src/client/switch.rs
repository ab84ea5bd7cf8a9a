//! Opens the connection of a client, and moves it to another server.

use std::time::Duration;

use super::Client;
use crate::connection::{Connection, Probe};
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::protocol::{Headers, Message, command};
use crate::servers::{Routes, resolve_all};

/// How long the result of a probe counts, unless the server gains or loses a peer.
const PROBED: Duration = Duration::from_secs(5);

/// The time for looking up the names of all servers. Without their addresses, the probe decides.
const LOOKUP: Duration = Duration::from_secs(1);

impl Client {
    /// Returns the connection, and opens one first if necessary.
    pub(super) fn connected(&mut self, deadline: Deadline) -> Result<&mut Connection> {
        if self.connection.is_none() {
            let connection = self.reconnect(deadline)?;
            self.adopt(connection)?;
        }
        self.connection.as_mut().ok_or(Error::ConnectionLost)
    }

    /// Tries all servers repeatedly with exponential back-off, until one accepts or the deadline
    /// passes.
    fn reconnect(&mut self, deadline: Deadline) -> Result<Connection> {
        let mut error = self.unreachable.take();
        while self.pause(&self.backoff, deadline)? {
            let reason = match self.servers.open(&self.options, deadline) {
                result @ (Ok(_) | Err(Error::Cancelled)) => return result,
                Err(reason) => reason,
            };
            self.backoff.failed();
            if !reason.is_temporary() {
                return Err(reason);
            }
            // Prefer the earlier error to a timeout, which may only mean that this attempt had
            // little time left.
            if error.is_none() || !reason.is_timeout() {
                error = Some(reason);
            }
        }
        self.unreachable = error.as_ref().and_then(Error::copy_of_network);
        Err(error.unwrap_or(Error::Timeout("waiting to connect again")))
    }

    /// Starts to use a connection. The SUB commands are sent with the next command, or before the
    /// next read.
    fn adopt(&mut self, mut connection: Connection) -> Result<()> {
        for (number, queue) in self.queues.all() {
            command::subscribe(&mut connection.output, &queue.subject, *number)?;
        }
        self.epoch += 1;
        self.login_time = connection.login_time;
        self.connection = Some(connection);
        Ok(())
    }

    /// Leaves a server that reaches no leader for another one of its cluster. Returns whether the
    /// connection has changed. `has_answered` is whether the server has the data all the same.
    pub(crate) fn move_on(&mut self, has_answered: bool, deadline: Deadline) -> bool {
        let old = self.connection.as_ref();
        let new = old.and_then(|old| {
            self.servers
                .replace(old, has_answered, &self.options, deadline)
        });
        new.is_some_and(|new| self.adopt(new).is_ok())
    }

    /// Lets [`Client::move_on`] try all servers again.
    pub(crate) fn forget_search(&mut self) {
        self.servers.forget_search();
    }

    /// Whether the client has just left a server that had an answer.
    pub(crate) fn has_left_answer(&self) -> bool {
        self.servers.has_left_answer()
    }

    /// What the greeting says about the server's routes.
    pub(crate) fn routes(&self) -> Routes {
        let connection = self.connection.as_ref();
        connection.map_or(Routes::All, |connection| {
            self.servers.routes(connection, &self.options)
        })
    }

    /// Buffers a request without a body, if the server may have lost its cluster and was not
    /// probed just now. The request is sent with the next command.
    pub(crate) fn start_probe(&mut self, subject: &str) -> Result<()> {
        // Another stream may have its leader elsewhere.
        if self.probe_subject != subject {
            subject.clone_into(&mut self.probe_subject);
            self.servers.resume();
            if let Some(connection) = &mut self.connection {
                (connection.probe, connection.probed) = (None, None);
            }
        }
        if self.routes() == Routes::Unclear
            && let Some(connection) = &mut self.connection
            && connection.resolved.is_none()
            && connection.cluster().lists_all_addresses()
        {
            // With their addresses, the greeting may show that all servers are linked.
            let (servers, like) = (&self.options.servers, connection.endpoint.address);
            let resolved = resolve_all(servers.clone(), like, Deadline::after(LOOKUP));
            connection.resolved = resolved.or_else(|| Some(servers.clone()));
        }
        let is_due = self.routes() != Routes::All && !self.servers.is_paused();
        let Some(connection) = self.connection.as_mut().filter(|_| is_due) else {
            return Ok(());
        };
        let linked = connection.cluster().linked;
        let is_current = |(end, then): (Deadline, usize)| !end.has_passed() && then == linked;
        if connection.probe.is_some() || connection.probed.is_some_and(is_current) {
            return Ok(());
        }
        self.requests += 1;
        let inbox = format!("{}{}", self.inbox, self.requests);
        // The server logs each refusal, so do not ask again.
        if !connection.forbidden.iter().any(|known| known == subject) {
            command::publish(
                &mut connection.output,
                subject,
                Some(&inbox),
                &Headers::new(),
                b"",
            )?;
        }
        connection.probe = Some(Probe {
            subject: subject.to_owned(),
            inbox,
            reply: None,
        });
        Ok(())
    }

    /// Waits for the reply to the probe. `None` if there is no probe.
    ///
    /// # Errors
    /// [`Error::Refused`] if the user may not send it, and [`Error::Timeout`] if no reply arrives.
    pub(crate) fn end_probe(&mut self, deadline: Deadline) -> Result<Option<Message>> {
        let result = self.probe_reply(deadline);
        if let Some(connection) = &mut self.connection
            && connection.probe.take().is_some()
        {
            connection.probed = Some((Deadline::after(PROBED), connection.cluster().linked));
        }
        result
    }

    fn probe_reply(&mut self, deadline: Deadline) -> Result<Option<Message>> {
        loop {
            let Some(Connection {
                probe: Some(probe),
                forbidden,
                ..
            }) = &mut self.connection
            else {
                return Ok(None);
            };
            if probe.reply.is_some() {
                return Ok(probe.reply.take());
            }
            if forbidden.contains(&probe.subject) {
                return Err(Error::Refused(probe.subject.clone()));
            }
            self.receive("waiting for a leader", deadline)?;
        }
    }
}
