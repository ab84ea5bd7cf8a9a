//! The links, addresses, routes and routing rules of a machine at one moment.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64ct::{Base64, Encoding};

use super::objects::{Address, Link, Route};
use crate::error::Result;
use crate::host::{Host, NetlinkRequest};
use crate::resource::system::processes;
use crate::resource::undo::{Stored, texts};
use crate::text::netlink;
use crate::value::{Map, NameMap};

/// A kind of object that the kernel can list over netlink.
#[derive(Debug, Clone, Copy)]
pub(super) enum List {
    Links,
    Addresses,
    Routes,
    Rules,
}

impl List {
    const ALL: [Self; 4] = [Self::Links, Self::Addresses, Self::Routes, Self::Rules];

    /// The list's key in the journal, and the netlink message type that adds an object to it.
    fn names(self) -> (&'static str, u16) {
        match self {
            Self::Links => ("links", 16),
            Self::Addresses => ("addresses", 20),
            Self::Routes => ("routes", 24),
            Self::Rules => ("rules", 32),
        }
    }

    fn dump(self, host: &dyn Host) -> Result<Option<Vec<Vec<u8>>>> {
        let (head, trim): (_, fn(&[u8]) -> _) = match self {
            Self::Links => (Link::HEAD, Link::trim),
            Self::Addresses => (Address::HEAD, Address::trim),
            Self::Routes => (Route::HEAD, Route::trim),
            Self::Rules => (Route::HEAD, Route::trim_rule),
        };
        host.ask_kernel(&request(netlink::dump(self.names().1 + 2, head)), &trim)
    }

    /// The request that adds an object, or changes a link.
    pub(super) fn add(self, body: &[u8]) -> NetlinkRequest {
        let flags = netlink::ACKNOWLEDGE | netlink::CREATE | netlink::APPEND;
        request(netlink::request(self.names().1, flags, body))
    }

    /// The request that removes an object.
    pub(super) fn remove(self, body: &[u8]) -> NetlinkRequest {
        let flags = netlink::ACKNOWLEDGE;
        request(netlink::request(self.names().1 + 1, flags, body))
    }
}

/// The request that gives a link its default queueing discipline.
pub(super) fn reset_queue(link: &Link) -> NetlinkRequest {
    const REMOVE: u16 = 37;
    const ROOT: u32 = u32::MAX;
    let body = [0, link.index, 0, ROOT, 0].map(u32::to_ne_bytes).concat();
    request(netlink::request(REMOVE, netlink::ACKNOWLEDGE, &body))
}

pub(super) fn request(packet: Vec<u8>) -> NetlinkRequest {
    NetlinkRequest {
        is_netfilter: false,
        packet,
    }
}

/// The kernel's netlink replies, in the form that a journal stores.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Dump {
    /// The trimmed bodies of each [`List`].
    lists: [Vec<Vec<u8>>; 4],
    /// One `LINK PID` entry for each DHCP client argument that could be a link name.
    clients: Vec<String>,
}

impl Dump {
    /// Reads all lists from the kernel. `None` if the host has no network of its own.
    pub(super) fn take(host: &dyn Host) -> Result<Option<Self>> {
        let mut dump = Self::default();
        for (list, bodies) in List::ALL.into_iter().zip(&mut dump.lists) {
            match (list.dump(host)?, list) {
                (None, List::Links) => return Ok(None),
                (found, _) => *bodies = found.unwrap_or_default(),
            }
        }
        dump.clients = clients(host);
        Ok(Some(dump))
    }

    pub(super) fn write(&self, to: &mut Map) {
        for (list, bodies) in List::ALL.into_iter().zip(&self.lists) {
            let bodies: Vec<String> = bodies.iter().map(|it| Base64::encode_string(it)).collect();
            to.insert(list.names().0, texts(&bodies));
        }
        to.insert("clients", texts(&self.clients));
    }

    pub(super) fn read(stored: Stored<'_>) -> Self {
        let bodies = |list: List| {
            let texts = stored.texts(list.names().0);
            let bodies = texts.iter().filter_map(|it| Base64::decode_vec(it).ok());
            bodies.collect()
        };
        Self {
            lists: List::ALL.map(bodies),
            clients: stored.texts("clients"),
        }
    }
}

/// Finds the DHCP clients whose addresses may have no lifetime, and so look static.
fn clients(host: &dyn Host) -> Vec<String> {
    let mut found = Vec::new();
    // Without /proc, the addresses of DHCP clients count as static.
    for process in processes::list(host).unwrap_or_default() {
        let read = |file| processes::text(&process, file, host).unwrap_or_default();
        if matches!(&*read("comm"), "udhcpc\n" | "dhclient\n") {
            let line = read("cmdline");
            let words = line.split('\0').filter(|word| !word.contains([' ', '/']));
            let words = words.map(|word| word.trim_start_matches("-i"));
            let links = words.filter(|word| !word.is_empty() && word.len() < 16);
            found.extend(links.map(|link| format!("{link} {process}")));
        }
    }
    found
}

/// A parsed [`Dump`].
#[derive(Default)]
pub(super) struct Routing {
    pub(super) links: Vec<Link>,
    pub(super) addresses: Vec<Address>,
    pub(super) routes: Vec<Route>,
    pub(super) rules: Vec<Route>,
    /// The process id of each link's DHCP client, keyed by link name.
    pub(super) clients: NameMap<String>,
    /// Indices into `links`, keyed by name and by `/INDEX`. The keys cannot collide, since link
    /// names contain no slash.
    positions: NameMap<usize>,
}

impl Routing {
    pub(super) fn of(dump: &Dump) -> Self {
        let [links, addresses, routes, rules] = dump.lists.each_ref().map(|it| it.iter());
        let mut routing = Self {
            links: links.filter_map(|it| Link::read(it)).collect(),
            addresses: addresses.filter_map(|it| Address::read(it)).collect(),
            routes: routes.filter_map(|it| Route::read(it, false)).collect(),
            rules: rules.filter_map(|it| Route::read(it, true)).collect(),
            ..Self::default()
        };
        for (at, link) in routing.links.iter().enumerate() {
            for key in [&link.name, &format!("/{}", link.index)] {
                routing.positions.insert(key.as_str().into(), at);
            }
        }
        for (link, process) in dump.clients.iter().filter_map(|it| it.split_once(' ')) {
            routing.clients.insert(link.into(), process.into());
        }
        routing
    }

    pub(super) fn link(&self, index: u32) -> Option<&Link> {
        self.link_named(&format!("/{index}"))
    }

    pub(super) fn link_named(&self, name: &str) -> Option<&Link> {
        self.links.get(*self.positions.get(name)?)
    }
}
