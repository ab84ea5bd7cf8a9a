//! Chooses the server to connect to: first the configured servers, then those announced by their
//! cluster. A server that has lost its cluster is replaced by another one of that cluster.
//!
//! `jetstream::leader` decides when a server is replaced.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use crate::address::ServerAddress;
use crate::connection::Connection;
use crate::deadline::{Deadline, Steps};
use crate::error::{Error, Result};
use crate::options::Options;
use crate::transport::{resolve, spawn};

/// What earlier connections have shown about the servers.
#[derive(Default)]
pub(crate) struct Servers {
    /// The configured server whose cluster announced the other servers. Those are sent its
    /// credentials and must present a certificate for its name, because the first `INFO` is
    /// unencrypted and an attacker on the network could have forged the list.
    origin: Option<ServerAddress>,
    announced: Vec<ServerAddress>,
    /// The host and port of a server that stopped responding. The next attempt skips it.
    silent: String,
    search: Option<Search>,
    /// No search starts before this time, because the last one has found no leader.
    pause: Option<Deadline>,
}

/// What a server's greeting says about its routes to the other servers of its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Routes {
    /// It has a route to every known server, or it is the only one.
    All,
    /// Some are missing, or the greeting does not tell.
    Unclear,
    /// It is together with at most half of the known servers.
    Minority,
}

/// One pass over the servers of a cluster, in search of one that reaches a leader.
struct Search {
    began: Instant,
    /// The addresses that were tried, and the ids of their servers.
    addresses: Vec<SocketAddr>,
    ids: Vec<String>,
    /// The server to return to if none reaches a leader.
    best: Fallback,
}

/// A server that reaches no leader.
struct Fallback {
    /// Whether it has answered the request, and the number of addresses that it announces.
    rank: (bool, usize),
    server: ServerAddress,
    address: SocketAddr,
}

/// The shortest and longest pause after a search without success.
const PAUSE: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(20));

/// The timeout for each step of a login at an announced server, whose address may be in an
/// unreachable private network.
const ANNOUNCED: Duration = Duration::from_secs(3);

impl Servers {
    /// Remembers the cluster of a connection that ends.
    pub(crate) fn learn(&mut self, connection: &Connection) {
        let urls = &connection.cluster().connect_urls;
        // Keep the longer list if the server only misses some of its peers.
        let is_known = |url: &String| self.announced.iter().any(|place| place.to_string() == *url);
        if urls.iter().all(is_known) {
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

    /// Compares the servers that a connection's greeting lists with all that are known.
    pub(crate) fn routes(&self, connection: &Connection, options: &Options) -> Routes {
        let cluster = connection.cluster();
        let servers = connection.resolved.as_ref().unwrap_or(&options.servers);
        let configured = options.servers.len().max(servers.len());
        let configured = configured.max(connection.endpoint.choices);
        let announced = cluster.connect_urls.len().max(self.announced.len());
        let urls = cluster
            .connect_urls
            .get(..cluster.linked)
            .unwrap_or_default();
        // A server that listens on all its addresses lists each of them. Then only the addresses of
        // the configured servers tell them apart, unless a proxy or NAT comes between.
        let linked = if !cluster.lists_all_addresses() {
            Some(urls.len())
        } else {
            let is_listed = |server: &&ServerAddress| urls.contains(&server.to_string());
            let listed = servers.iter().filter(is_listed).count();
            let is_address = |server: &ServerAddress| server.host.parse::<IpAddr>().is_ok();
            let is_direct = urls.contains(&connection.endpoint.address.to_string());
            (is_direct && servers.iter().all(is_address)).then_some(listed)
        };
        let has_all = configured < 2 || linked >= Some(configured);
        // Three servers may be a whole cluster, if the configuration also lists another one.
        let has_few = linked.is_some_and(|linked| linked < 3 && linked * 2 <= configured);
        if cluster.name.is_empty() || (has_all && urls.len() == announced) {
            Routes::All
        } else if !urls.is_empty() && (has_few || urls.len() * 2 <= announced) {
            Routes::Minority
        } else {
            Routes::Unclear
        }
    }

    /// Whether the last search has found no leader, and it is too early for the next one.
    pub(crate) fn is_paused(&self) -> bool {
        self.pause.is_some_and(|pause| !pause.has_passed())
    }

    /// Ends the pause after a search.
    pub(crate) fn resume(&mut self) {
        self.pause = None;
    }

    /// Forgets which servers were tried, since each operation has its own search.
    pub(crate) fn forget_search(&mut self) {
        self.search = None;
    }

    /// Whether the current search has left a server that had an answer.
    pub(crate) fn has_left_answer(&self) -> bool {
        let search = self.search.as_ref();
        search.is_some_and(|search| search.best.rank.0)
    }

    /// Connects to the next server of the cluster of `old`, which reaches no leader. After the last
    /// one, it returns to the best of them. `None` means that `old` is to be kept.
    pub(crate) fn replace(
        &mut self,
        old: &Connection,
        has_answered: bool,
        options: &Options,
        deadline: Deadline,
    ) -> Option<Connection> {
        if old.cluster().name.is_empty() || self.is_paused() {
            return None;
        }
        self.learn(old);
        let mut search = Search::after(self.search.take(), old, has_answered);
        if let Some(new) = self.next_of_cluster(old, &mut search, options, deadline) {
            self.search = Some(search);
            return Some(new);
        }
        // Unreachable servers make a search slow, so leave twice that time for work.
        let pause = (search.began.elapsed() * 2).clamp(PAUSE.0, PAUSE.1);
        self.pause = Some(Deadline::after(pause));
        let Fallback {
            server, address, ..
        } = search.best;
        if address == old.endpoint.address {
            return None;
        }
        let place = server.at(address);
        let half = deadline.share(2);
        Connection::open(options, &server, &place, &[], Steps::new(half, half)).ok()
    }

    /// Connects to a server of the cluster of `old` that was not tried yet. It leaves half of the
    /// time to the caller.
    fn next_of_cluster(
        &self,
        old: &Connection,
        search: &mut Search,
        options: &Options,
        deadline: Deadline,
    ) -> Option<Connection> {
        let deadline = deadline.share(2);
        let configured = options.servers.iter().map(|server| (server, server));
        // Begin at the end of the list, which has the servers that `old` has lost.
        let announced = self
            .announced
            .iter()
            .rev()
            .filter(|place| !is_configured(place, options));
        let announced = announced.filter_map(|place| Some((self.origin.as_ref()?, place)));
        for (server, place) in configured.chain(announced) {
            let steps = Steps::new(deadline.share(2).min(Deadline::after(ANNOUNCED)), deadline);
            while let Ok(new) = Connection::open(options, server, place, &search.addresses, steps) {
                let cluster = new.cluster();
                // Another cluster has other data.
                if cluster.name == old.cluster().name && !search.ids.contains(&cluster.server_id) {
                    return Some(new);
                }
                search.addresses.push(new.endpoint.address);
            }
        }
        None
    }

    /// Tries each server once. If all fail, returns the error of a configured server, not an
    /// announced one. A refusal is not hidden by a later server that is down.
    pub(crate) fn open(&mut self, options: &Options, deadline: Deadline) -> Result<Connection> {
        let silent = std::mem::take(&mut self.silent);
        self.search = None;
        let (mut error, mut lasting) = (Error::Timeout("connecting"), None);
        let shares = options.servers.len() + usize::from(self.origin.is_some());
        for (index, server) in options.servers.iter().enumerate() {
            if server.to_string() == silent {
                continue;
            }
            let steps = Steps::new(deadline.share(shares - index), deadline);
            match Connection::open(options, server, server, &[], steps) {
                result @ (Ok(_) | Err(Error::Cancelled)) => return result,
                Err(reason) if error.is_temporary() => error = reason,
                Err(reason) => lasting = Some(std::mem::replace(&mut error, reason)),
            }
        }
        if let Some(lasting) = lasting.filter(|_| error.is_temporary()) {
            error = Error::Several {
                lasting: Box::new(lasting),
                last: Box::new(error),
            };
        }
        let Some(origin) = &self.origin else {
            return Err(error);
        };
        for place in &self.announced {
            if place.to_string() == silent || is_configured(place, options) {
                continue;
            }
            let steps = Steps::new(Deadline::after(ANNOUNCED), deadline);
            if let result @ (Ok(_) | Err(Error::Cancelled)) =
                Connection::open(options, origin, place, &[], steps)
            {
                return result;
            }
        }
        // Rotate the list for the next attempt, in case time ran out before all servers were tried.
        if !self.announced.is_empty() {
            let first = self.announced.remove(0);
            self.announced.push(first);
        }
        Err(error)
    }
}

impl Search {
    /// Adds a server without a leader to the current search, or starts a search with it.
    fn after(current: Option<Self>, connection: &Connection, has_answered: bool) -> Self {
        let address = connection.endpoint.address;
        let fallback = Fallback {
            rank: (has_answered, connection.cluster().linked),
            server: connection.server.clone(),
            address,
        };
        let mut search = match current {
            Some(search) if search.best.rank >= fallback.rank => search,
            Some(search) => Search {
                best: fallback,
                ..search
            },
            None => Search {
                began: Instant::now(),
                addresses: Vec::new(),
                ids: Vec::new(),
                best: fallback,
            },
        };
        search.addresses.push(address);
        search.ids.push(connection.cluster().server_id.clone());
        search
    }
}

fn is_configured(place: &ServerAddress, options: &Options) -> bool {
    let is_same = |server: &ServerAddress| server.host == place.host && server.port == place.port;
    options.servers.iter().any(is_same)
}

/// Replaces each server by its addresses in the family of `like`. `None` if that takes too long.
pub(crate) fn resolve_all(
    servers: Vec<ServerAddress>,
    like: SocketAddr,
    deadline: Deadline,
) -> Option<Vec<ServerAddress>> {
    let found = Arc::new(Mutex::new(Vec::new()));
    let shared = Arc::clone(&found);
    let work = move || {
        let mut all = Vec::new();
        for server in servers {
            for address in resolve(&server.host, server.port).unwrap_or_default() {
                if address.is_ipv4() == like.is_ipv4() {
                    all.push(server.at(address));
                }
            }
        }
        if let Ok(mut found) = shared.lock() {
            *found = all;
        }
    };
    let lookup = spawn("resolve", Box::new(work)).ok()?;
    while !lookup.is_finished() {
        thread::sleep(deadline.remaining()?.min(Duration::from_millis(1)));
    }
    lookup.join().ok()?;
    Arc::into_inner(found)?.into_inner().ok()
}
