//! Subscriptions, requests and reconnecting, over one connection at a time.
//!
//! Every incoming message is queued for its subscription, so none is dropped while an operation
//! waits for a different one.

use std::ops::ControlFlow;
use std::thread;
use std::time::{Duration, Instant};

use crate::backoff::Backoff;
use crate::connection::Connection;
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::options::Options;
use crate::protocol::{Event, Headers, Invalid, Message, ServerInfo, command};
use crate::queue::{Queue, Queues};
use crate::random;
use crate::servers::{Routes, Servers};

mod switch;

/// A NATS client. It connects on first use, and reconnects whenever the connection is lost.
pub struct Client {
    options: Options,
    servers: Servers,
    connection: Option<Connection>,
    /// The number of connections so far. Consumers compare it to notice a reconnect.
    epoch: u64,
    /// See [`Client::set_grace`].
    grace: Duration,
    /// See [`Client::login_time`].
    login_time: Duration,
    /// See [`Client::since_partial_message`].
    partial_message: Option<Instant>,
    backoff: Backoff,
    /// Why the last operation could not connect. The next one may end before its first attempt.
    unreachable: Option<Error>,
    /// The subject of the last probe that was asked for.
    probe_subject: String,
    queues: Queues,
    last_subscription: u64,
    /// The prefix of this client's reply subjects.
    inbox: String,
    requests: u64,
}

/// A subscription of one client. It lasts until it is given to `Client::unsubscribe`.
#[derive(Debug, PartialEq, Eq)]
pub struct Subscription(u64);

/// The subscription for replies to requests.
const REPLIES: Subscription = Subscription(0);

/// A connection that was not read for this long is checked before something is sent: the server
/// may have closed it, and a lost request cannot always be repeated.
const IDLE: Duration = Duration::from_secs(5);

/// How long to wait for a PONG before switching to another server, if there is one.
const ALIVE: Duration = Duration::from_secs(3);

/// How long a lost packet may interrupt a message on a slow line. A repeated request would only
/// bring the same message again.
const STALL: Duration = Duration::from_secs(6);

impl Client {
    /// A client that is not yet connected.
    pub fn new(options: Options) -> Self {
        let inbox = format!("{}.{}.", options.inbox_prefix, random::name());
        let replies = Queue::new(format!("{inbox}*"));
        Client {
            options,
            servers: Servers::default(),
            connection: None,
            epoch: 0,
            grace: Duration::ZERO,
            login_time: Duration::ZERO,
            partial_message: None,
            backoff: Backoff::default(),
            unreachable: None,
            probe_subject: String::new(),
            queues: Queues::new(REPLIES.0, replies),
            last_subscription: REPLIES.0,
            inbox,
            requests: 0,
        }
    }

    /// Connects if necessary, and returns the server's INFO.
    ///
    /// # Errors
    /// When no server of the list accepts the client before the deadline.
    pub fn connect(&mut self, deadline: Deadline) -> Result<&ServerInfo> {
        Ok(&self.connected(deadline)?.info)
    }

    /// The INFO of the currently connected server.
    pub fn server(&self) -> Option<&ServerInfo> {
        Some(&self.connection.as_ref()?.info)
    }

    /// Whether the client is connected over TLS, which implies that the server's certificate was
    /// valid.
    pub fn is_encrypted(&self) -> bool {
        self.connection
            .as_ref()
            .is_some_and(Connection::is_encrypted)
    }

    /// Whether the connected server is part of a cluster, where a leader election can delay
    /// JetStream replies.
    pub fn is_in_cluster(&self) -> bool {
        let connection = self.connection.as_ref();
        connection.is_some_and(|connection| !connection.cluster().name.is_empty())
    }

    /// Publishes a message without an acknowledgement.
    ///
    /// # Errors
    /// When it could not be sent. A message that was sent can still be lost with the connection.
    pub fn publish(
        &mut self,
        subject: &str,
        headers: &Headers,
        payload: &[u8],
        deadline: Deadline,
    ) -> Result<()> {
        self.send(subject, None, headers, payload, deadline)
    }

    /// Waits until the server has processed everything that was sent.
    ///
    /// # Errors
    /// When the connection was lost, or the server did not answer in time.
    pub fn flush(&mut self, deadline: Deadline) -> Result<()> {
        self.command(deadline, |out| {
            command::ping(out);
            Ok(())
        })?;
        let epoch = self.epoch;
        let target = self.connection.as_mut().map_or(0, |connection| {
            if connection.pings == connection.pongs {
                connection.before_ping = connection.silence;
            }
            connection.pings += 1;
            connection.pings
        });
        loop {
            match &self.connection {
                Some(connection) if self.epoch == epoch && connection.pongs >= target => {
                    return Ok(());
                }
                Some(_) if self.epoch == epoch => self.receive("waiting for PONG", deadline)?,
                _ => return Err(Error::ConnectionLost),
            }
        }
    }

    /// Subscribes to a subject. Messages are kept until [`Client::next`] returns them.
    ///
    /// # Errors
    /// When the subject is not valid, or the command could not be sent.
    pub fn subscribe(&mut self, subject: &str, deadline: Deadline) -> Result<Subscription> {
        let number = self.last_subscription + 1;
        self.command(deadline, |out| command::subscribe(out, subject, number))?;
        self.last_subscription = number;
        self.queues.add(number, Queue::new(subject.to_owned()));
        Ok(Subscription(number))
    }

    /// Ends a subscription and drops its unread messages. UNSUB is sent with the next command;
    /// messages that arrive until then are dropped too.
    pub(crate) fn unsubscribe(&mut self, subscription: Subscription) {
        self.queues.remove(subscription.0);
        self.add_command(|out| command::unsubscribe(out, subscription.0));
    }

    /// The next message of a subscription; `None` if none arrives before the deadline.
    ///
    /// After a lost connection it connects and subscribes again. Messages published in between are
    /// lost: only JetStream keeps them.
    ///
    /// # Errors
    /// When messages were dropped because the queue was full, or no server could be reached.
    pub fn next(
        &mut self,
        subscription: &Subscription,
        deadline: Deadline,
    ) -> Result<Option<Message>> {
        loop {
            match self.next_of_epoch(subscription, self.epoch, deadline) {
                Err(Error::ConnectionLost) => self.connected(deadline)?,
                result => return result,
            };
        }
    }

    /// The next message of any of these subscriptions, and the index of that subscription; `None`
    /// if none arrives before the deadline.
    ///
    /// # Errors
    /// Returns [`Error::ConnectionLost`] once when messages may have been missed, also when the
    /// server loses most of its cluster. [`Client::connect`] restores the subscriptions.
    pub fn next_of_any(
        &mut self,
        subscriptions: &[Subscription],
        deadline: Deadline,
    ) -> Result<Option<(usize, Message)>> {
        let mut routes = self.routes();
        loop {
            for (index, subscription) in subscriptions.iter().enumerate() {
                let queue = self.queues.get_mut(subscription.0);
                if let Some(message) = queue.map_or(Ok(None), Queue::pop)? {
                    return Ok(Some((index, message)));
                }
            }
            let before = std::mem::replace(&mut routes, self.routes());
            if self.connection.is_none() || (routes == Routes::Minority && before != routes) {
                return Err(Error::ConnectionLost);
            }
            match self.receive("waiting for a message", deadline) {
                Err(Error::Timeout(_)) => return Ok(None),
                result => result?,
            }
        }
    }

    /// Sends a request and waits for one reply.
    ///
    /// # Errors
    /// As [`Client::request_many`].
    pub fn request(
        &mut self,
        subject: &str,
        headers: &Headers,
        payload: &[u8],
        deadline: Deadline,
    ) -> Result<Message> {
        let mut reply = Message::default();
        self.request_many(subject, headers, payload, deadline, |message| {
            reply = message;
            ControlFlow::Break(())
        })?;
        Ok(reply)
    }

    /// Sends a request and gives every reply to `each` until that returns `Break`.
    ///
    /// # Errors
    /// When no answer comes. A request is sent once: if the connection is lost before the last
    /// reply, the error is [`Error::ConnectionLost`] and the caller decides whether it can be
    /// repeated.
    pub fn request_many(
        &mut self,
        subject: &str,
        headers: &Headers,
        payload: &[u8],
        deadline: Deadline,
        mut each: impl FnMut(Message) -> ControlFlow<()>,
    ) -> Result<()> {
        let inbox = self.new_request();
        self.send(subject, Some(&inbox), headers, payload, deadline)?;
        while let Some(reply) = self.reply(subject, &inbox, None, deadline)? {
            if each(reply).is_break() {
                break;
            }
        }
        Ok(())
    }

    /// The subject for the replies to a new request.
    pub(crate) fn new_request(&mut self) -> String {
        self.requests += 1;
        // Discard late replies to abandoned requests.
        if let Some(replies) = self.queues.get_mut(REPLIES.0) {
            replies.clear();
        }
        format!("{}{}", self.inbox, self.requests)
    }

    /// The next reply to the request that was just sent to `subject`; `None` if the server is alive
    /// and has sent none within `silence`.
    pub(crate) fn reply(
        &mut self,
        subject: &str,
        inbox: &str,
        silence: Option<Duration>,
        deadline: Deadline,
    ) -> Result<Option<Message>> {
        let (epoch, mut silence) = (self.epoch, silence.unwrap_or(Duration::MAX));
        loop {
            match self.next_unless_silent(&REPLIES, epoch, silence, deadline)? {
                Some(reply) if reply.subject != inbox => {}
                Some(reply) if reply.headers.code() == Some(503) && reply.payload.is_empty() => {
                    return Err(Error::NoResponders(subject.to_owned()));
                }
                None if deadline.has_passed() => return Err(Error::Timeout("waiting for a reply")),
                None if !silence.is_zero() => {
                    self.check_alive(deadline)?;
                    // Check the queue once more, since the reply may have arrived during the PING.
                    silence = Duration::ZERO;
                }
                reply => return Ok(reply),
            }
        }
    }

    /// Like [`Client::next_of_epoch`], but also returns `None` once `silence` has elapsed. Keeps
    /// waiting while a message is partly received, which can take longer on a slow link.
    pub(crate) fn next_unless_silent(
        &mut self,
        subscription: &Subscription,
        epoch: u64,
        silence: Duration,
        deadline: Deadline,
    ) -> Result<Option<Message>> {
        let mut wait = deadline.min(Deadline::after(silence));
        let last = deadline.later_by(self.grace);
        loop {
            let message = self.next_of_epoch(subscription, epoch, wait)?;
            let connection = self.connection.as_ref();
            if let Some(partial) = connection.filter(|open| open.is_receiving(Duration::MAX)) {
                self.partial_message = Instant::now().checked_sub(partial.silence);
            }
            let is_receiving = connection.is_some_and(|it| it.is_receiving(silence.max(STALL)));
            if message.is_some() || last.has_passed() || !is_receiving {
                return Ok(message);
            }
            wait = last.min(Deadline::after(Duration::from_secs(1)));
        }
    }

    /// Lets a reply or a chunk that is still arriving at its deadline take this much longer.
    pub fn set_grace(&mut self, grace: Duration) {
        self.grace = grace;
    }

    /// Like [`Client::next`], but returns an error if the connection numbered `epoch` was lost.
    /// Used where messages have to be requested again on a new connection.
    pub(crate) fn next_of_epoch(
        &mut self,
        subscription: &Subscription,
        epoch: u64,
        deadline: Deadline,
    ) -> Result<Option<Message>> {
        loop {
            let queue = self.queues.get_mut(subscription.0);
            if let Some(message) = queue.map_or(Ok(None), Queue::pop)? {
                return Ok(Some(message));
            }
            if self.epoch != epoch || self.connection.is_none() {
                return Err(Error::ConnectionLost);
            }
            match self.receive("waiting for a message", deadline) {
                Err(Error::Timeout(_)) => return Ok(None),
                result => result?,
            }
        }
    }

    /// The configuration of this client.
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// How long ago bytes arrived for a message that was not complete at the end of a wait.
    pub fn since_partial_message(&self) -> Duration {
        self.partial_message
            .map_or(Duration::MAX, |time| time.elapsed())
    }

    /// The configured servers that come before the one in use.
    pub fn passed_over(&self) -> impl Iterator<Item = String> {
        let used = self.connection.as_ref().map(|open| open.server.to_string());
        let servers = self.options.servers.iter().map(ToString::to_string);
        servers.take_while(move |server| used.as_ref().is_some_and(|used| used != server))
    }

    /// The time that the last successful login took, which shows the delay of the line.
    pub fn login_time(&self) -> Duration {
        self.login_time
    }

    /// A new subject for replies to this client alone.
    pub(crate) fn new_inbox(&self) -> String {
        format!("{}.{}", self.options.inbox_prefix, random::name())
    }

    /// A counter that identifies the current connection. It increases on every reconnect.
    pub(crate) fn epoch(&self) -> u64 {
        self.epoch
    }

    /// Buffers a command to be sent along with the next one. It is discarded if the connection is
    /// lost.
    pub(crate) fn add_command(&mut self, write: impl FnOnce(&mut Vec<u8>)) {
        if let Some(connection) = &mut self.connection {
            write(&mut connection.output);
        }
    }

    /// Sleeps until the next attempt may start; false if the deadline comes first.
    pub(crate) fn pause(&self, backoff: &Backoff, deadline: Deadline) -> Result<bool> {
        loop {
            let wait = backoff.wait();
            if wait.is_zero() || deadline.has_passed() {
                return Ok(!deadline.has_passed());
            }
            let slice = self.options.next_wait(deadline)?;
            thread::sleep(wait.min(slice.remaining().unwrap_or_default()));
        }
    }

    /// Publishes a message with an optional reply subject.
    pub(crate) fn send(
        &mut self,
        subject: &str,
        reply: Option<&str>,
        headers: &Headers,
        payload: &[u8],
        deadline: Deadline,
    ) -> Result<()> {
        let limit = self.connected(deadline)?.info.max_payload;
        let size = headers.size() + payload.len();
        if size > limit {
            // Fail here, because the server closes the connection on an oversized message.
            return Err(Error::TooLarge { size, limit });
        }
        self.command(deadline, |out| {
            command::publish(out, subject, reply, headers, payload)
        })
    }

    /// Writes a command and sends it.
    fn command(
        &mut self,
        deadline: Deadline,
        write: impl FnOnce(&mut Vec<u8>) -> std::result::Result<(), Invalid>,
    ) -> Result<()> {
        self.check_idle(deadline);
        let connection = self.connected(deadline)?;
        if deadline.has_passed() {
            return Err(Error::Timeout("sending"));
        }
        write(&mut connection.output)?;
        match connection.send(deadline) {
            Ok(true) => Ok(()),
            // The write timed out. Disconnect, so that the output buffer cannot keep growing.
            Ok(false) => {
                self.disconnect();
                Err(Error::Timeout("sending"))
            }
            Err(_) => {
                self.disconnect();
                Err(Error::ConnectionLost)
            }
        }
    }

    /// Checks a connection that was idle, and drops it if the server does not answer.
    fn check_idle(&mut self, deadline: Deadline) {
        let Some(connection) = &mut self.connection else {
            return;
        };
        if connection.last_used.elapsed() < IDLE {
            return;
        }
        connection.last_used = Instant::now();
        // A live server answers at once, so wait only a third of the time and keep the rest for
        // reconnecting.
        if self.flush(deadline.share(3)).is_err() {
            self.disconnect();
        }
    }

    /// Pings the server, and disconnects if it does not answer and other servers are known. This
    /// detects a server that lost power without closing its connections.
    pub(crate) fn check_alive(&mut self, deadline: Deadline) -> Result<()> {
        let Some(connection) = &self.connection else {
            return Err(Error::ConnectionLost);
        };
        if self
            .options
            .servers
            .len()
            .max(connection.cluster().connect_urls.len())
            < 2
        {
            return Ok(());
        }
        match self.flush(deadline.min(Deadline::after(ALIVE))) {
            Err(Error::Timeout(_)) => {}
            result => return result,
        }
        match &self.connection {
            Some(connection) if connection.silence < ALIVE || deadline.has_passed() => {
                return Ok(());
            }
            Some(connection) => self.servers.avoid(connection),
            None => {}
        }
        self.disconnect();
        Err(Error::ConnectionLost)
    }

    /// Drops the connection. The next one is not opened at once, so that a server that ends every
    /// connection cannot keep the client busy.
    fn disconnect(&mut self) {
        if let Some(connection) = self.connection.take() {
            self.servers.learn(&connection);
            self.backoff.failed();
        }
    }

    /// Processes the events that have arrived, or reads once if there are none.
    fn receive(&mut self, action: &'static str, deadline: Deadline) -> Result<()> {
        let wait = self.options.next_wait(deadline)?;
        match self.receive_or_ping(wait) {
            Ok(false) if deadline.has_passed() => Err(Error::Timeout(action)),
            Ok(_) => Ok(()),
            Err(error @ Error::Refused(_)) => Err(error),
            Err(error) => {
                self.disconnect();
                Err(error)
            }
        }
    }

    /// Receives data, and returns false if none arrived. Sends a PING on a silent connection, and
    /// reports it as lost if that goes unanswered.
    fn receive_or_ping(&mut self, deadline: Deadline) -> Result<bool> {
        if self.dispatch()? {
            return Ok(true);
        }
        let connection = self.connection.as_mut().ok_or(Error::ConnectionLost)?;
        let interval = self.options.ping_interval;
        let mut waited = connection.silence.saturating_sub(connection.before_ping);
        if waited >= interval {
            if connection.pings > connection.pongs {
                return Err(Error::ConnectionLost);
            }
            (connection.before_ping, waited) = (connection.silence, Duration::ZERO);
            connection.pings += 1;
            command::ping(&mut connection.output);
        }
        let until_ping = Deadline::after(interval.saturating_sub(waited));
        let lost = |_| Error::ConnectionLost;
        // Flush pending output, such as PINGs and PONGs that the last operation had no time to
        // send.
        connection.send(deadline).map_err(lost)?;
        connection.read(deadline.min(until_ping)).map_err(lost)
    }

    /// Processes every complete event. Returns false if there was none.
    fn dispatch(&mut self) -> Result<bool> {
        let Some(connection) = &mut self.connection else {
            return Ok(false);
        };
        let (mut found, mut refusal) = (false, None);
        while let Some(event) = connection.next_event()? {
            found = true;
            match event {
                Event::Message(subscription, message) => {
                    self.backoff.succeeded();
                    let probe = connection.probe.as_mut();
                    // Late messages for a subscription that has ended are ignored.
                    if let Some(probe) = probe.filter(|probe| probe.inbox == message.subject) {
                        probe.reply = Some(message);
                    } else if let Some(queue) = self.queues.get_mut(subscription) {
                        queue.push(message, self.options.queue);
                    }
                }
                Event::Ping => connection.owes_pong = true,
                Event::Pong => {
                    self.backoff.succeeded();
                    connection.pongs += 1;
                }
                Event::Info(info) => connection.info = *info,
                Event::Error(text) => match &connection.probe {
                    Some(probe) if text.contains(&format!("\"{}\"", probe.subject)) => {
                        connection.forbidden.push(probe.subject.clone());
                    }
                    // Defer the error, so that the remaining events are still processed.
                    _ => refusal = Some(text),
                },
                Event::Ok => {}
            }
        }
        match refusal {
            None => Ok(found),
            Some(text) if keeps_connection(&text) => Err(Error::Refused(text)),
            // Treat other errors as a lost connection. If access was revoked, the next login
            // reports that.
            Some(_) => Err(Error::ConnectionLost),
        }
    }
}

/// Whether the server keeps the connection open after sending the error message `error`.
fn keeps_connection(error: &str) -> bool {
    ["Permissions Violation", "Invalid", "maximum subscriptions"]
        .iter()
        .any(|start| error.starts_with(start))
}
