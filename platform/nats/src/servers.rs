//! Which server is tried next: those of the options, then those that their cluster has announced.

use std::time::Duration;

use crate::address::ServerAddress;
use crate::connection::Connection;
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::options::Options;

/// What earlier connections have shown about the servers.
#[derive(Default)]
pub(crate) struct Servers {
    /// The configured server whose cluster has announced others. They get its credentials, and
    /// must have a certificate for its name: the first greeting is not encrypted, so anybody on the
    /// way can have written the list.
    origin: Option<ServerAddress>,
    announced: Vec<ServerAddress>,
    /// Host and port of a server that has stopped answering. It is left out once.
    silent: String,
}

/// Longest time to connect to an announced server. Its address may be one of a private network.
const ANNOUNCED: Duration = Duration::from_secs(3);

impl Servers {
    /// Remembers the cluster of a connection that ends.
    pub(crate) fn learn(&mut self, connection: &Connection) {
        let urls = &connection.cluster().connect_urls;
        if urls.is_empty() {
            return;
        }
        let addresses = urls.iter().filter_map(|url| ServerAddress::parse(url).ok());
        self.announced = addresses.collect();
        self.origin = Some(ServerAddress {
            tls: connection.is_encrypted(),
            ..connection.server.clone()
        });
    }

    /// Leaves the server of this connection out of the next attempt.
    pub(crate) fn avoid(&mut self, connection: &Connection) {
        self.silent.clone_from(&connection.place);
    }

    /// Tries each server once. The error is that of a configured one.
    pub(crate) fn open(&mut self, options: &Options, deadline: Deadline) -> Result<Connection> {
        let silent = std::mem::take(&mut self.silent);
        let mut error = Error::Timeout("connecting");
        let shares = options.servers.len() + usize::from(self.origin.is_some());
        for (index, server) in options.servers.iter().enumerate() {
            if server.to_string() == silent {
                continue;
            }
            match Connection::open(options, server, server, deadline.share(shares - index)) {
                result @ (Ok(_) | Err(Error::Cancelled)) => return result,
                Err(reason) => error = reason,
            }
        }
        let Some(origin) = &self.origin else {
            return Err(error);
        };
        for place in &self.announced {
            let name = place.to_string();
            if name == silent || options.servers.iter().any(|it| it.to_string() == name) {
                continue;
            }
            let limit = deadline.min(Deadline::after(ANNOUNCED));
            if let result @ (Ok(_) | Err(Error::Cancelled)) =
                Connection::open(options, origin, place, limit)
            {
                return result;
            }
        }
        // The next attempt begins with another one, in case the time was too short for all.
        if !self.announced.is_empty() {
            let first = self.announced.remove(0);
            self.announced.push(first);
        }
        Err(error)
    }
}
