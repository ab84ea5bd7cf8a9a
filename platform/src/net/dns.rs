//! DNS queries to one name server, for health checks. All other names go to the system's resolver.

use std::io::{Error as IoError, Read, Result as IoResult, Write};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpStream, ToSocketAddrs, UdpSocket};
use std::time::Duration;

use ccm_core::host::DnsQuestion;
use ccm_core::text::hex;
use ccm_core::{Error, Result};
use simple_dns::rdata::RData;
use simple_dns::{CLASS, Name, Packet, PacketFlag, Question, RCODE, TYPE};

/// Prepares a query. The returned function sends it and waits for the records.
///
/// # Errors
/// If the name or the type is not valid.
pub(crate) fn prepare(
    question: &DnsQuestion<'_>,
) -> Result<impl FnOnce() -> IoResult<Vec<String>> + Send + use<>> {
    let kinds = match question.kind {
        Some(name) => vec![type_named(name)?],
        None => vec![TYPE::A, TYPE::AAAA],
    };
    let name = match question.name.parse() {
        Ok(address) if kinds == [TYPE::PTR] => reverse_name(address),
        _ => question.name.to_owned(),
    };
    let name = Name::new(&name)
        .map_err(|_| Error::invalid(format!("{name} is not a valid domain name")))?
        .into_owned();
    let (server, timeout) = (question.server.to_owned(), question.timeout);
    Ok(move || {
        let server = address_of(&server)?;
        let (mut records, mut failure) = (Vec::new(), None);
        for kind in kinds {
            match ask(server, &name, kind, timeout) {
                Ok(found) => records.extend(found),
                Err(error) => failure = failure.or(Some(error)),
            }
        }
        // Fail only if no query returned records, since some servers refuse or drop AAAA queries.
        if let Some(error) = failure.filter(|_| records.is_empty()) {
            return Err(error);
        }
        records.sort_unstable();
        Ok(records)
    })
}

fn type_named(name: &str) -> Result<TYPE> {
    let found = TYPES.iter().find(|(known, _)| *known == name);
    found.map(|(_, kind)| *kind).ok_or_else(|| {
        let known = TYPES.map(|(name, _)| name).join(", ");
        Error::invalid(format!("unknown record type {name}; the types are {known}"))
    })
}

/// The reverse DNS name (for `PTR` queries) of an address.
fn reverse_name(address: IpAddr) -> String {
    match address {
        IpAddr::V4(address) => {
            let [a, b, c, d] = address.octets();
            format!("{d}.{c}.{b}.{a}.in-addr.arpa")
        }
        IpAddr::V6(address) => {
            let digits = hex(&address.octets());
            let labels = digits.chars().rev().flat_map(|digit| [digit, '.']);
            labels.collect::<String>() + "ip6.arpa"
        }
    }
}

fn address_of(server: &str) -> IoResult<SocketAddr> {
    // A colon indicates a port, unless `server` is a bare IPv6 address.
    let has_port = server.contains(':') && server.parse::<Ipv6Addr>().is_err();
    let mut found = if has_port {
        server.to_socket_addrs()?
    } else {
        (server, 53).to_socket_addrs()?
    };
    found
        .next()
        .ok_or_else(|| IoError::other("the host name has no IP address"))
}

/// Queries the records of one type, omitting the `CNAME` aliases that lead to them.
fn ask(
    server: SocketAddr,
    name: &Name<'_>,
    kind: TYPE,
    timeout: Duration,
) -> IoResult<Vec<String>> {
    let mut query = Packet::new_query(crate::random_number() as u16);
    query.set_flags(PacketFlag::RECURSION_DESIRED);
    query.questions = vec![Question::new(
        name.clone(),
        kind.into(),
        CLASS::IN.into(),
        false,
    )];
    let message = query.build_bytes_vec().map_err(IoError::other)?;
    let mut reply = by_udp(server, &message, timeout)?;
    if !Packet::parse(&reply).is_ok_and(|reply| !reply.has_flags(PacketFlag::TRUNCATION)) {
        reply = by_tcp(server, &message, timeout)?;
    }
    let reply = Packet::parse(&reply).map_err(IoError::other)?;
    if reply.id() != query.id() {
        return Err(IoError::other("the DNS answer does not match the query"));
    }
    if reply.rcode() == RCODE::ServerFailure {
        return Err(IoError::other("the server reports a failure"));
    }
    let records = reply.answers.iter().map(|answer| &answer.rdata);
    let wanted = records.filter(|record| record.type_code() == kind);
    Ok(wanted.flat_map(texts).collect())
}

fn by_udp(server: SocketAddr, message: &[u8], timeout: Duration) -> IoResult<Vec<u8>> {
    let socket = UdpSocket::bind(if server.is_ipv4() {
        "0.0.0.0:0"
    } else {
        "[::]:0"
    })?;
    socket.set_read_timeout(Some(timeout))?;
    socket.connect(server)?;
    socket.send(message)?;
    let mut reply = vec![0; 4096];
    let length = socket.recv(&mut reply)?;
    reply.truncate(length);
    Ok(reply)
}

/// Sends a query over TCP, where each message is prefixed with its length.
fn by_tcp(server: SocketAddr, message: &[u8], timeout: Duration) -> IoResult<Vec<u8>> {
    let mut stream = TcpStream::connect_timeout(&server, timeout)?;
    stream.set_read_timeout(Some(timeout))?;
    let mut length = (message.len() as u16).to_be_bytes();
    stream.write_all(&[&length, message].concat())?;
    stream.read_exact(&mut length)?;
    let mut reply = vec![0; u16::from_be_bytes(length).into()];
    stream.read_exact(&mut reply)?;
    Ok(reply)
}

/// Formats a DNS record as goss does. Only a `TXT` record can yield several strings.
fn texts(record: &RData<'_>) -> Vec<String> {
    let lossy = String::from_utf8_lossy;
    let text = match record {
        RData::A(a) => Ipv4Addr::from(a.address).to_string(),
        RData::AAAA(a) => Ipv6Addr::from(a.address).to_string(),
        RData::CAA(caa) => format!("{} {} {}", caa.flag, caa.tag, lossy(&caa.value)),
        RData::CNAME(name) => format!("{}.", name.0),
        RData::MX(mx) => format!("{} {}.", mx.preference, mx.exchange),
        RData::NS(name) => format!("{}.", name.0),
        RData::PTR(name) => format!("{}.", name.0),
        RData::SRV(srv) => format!(
            "{} {} {} {}.",
            srv.priority, srv.weight, srv.port, srv.target
        ),
        RData::TXT(txt) => {
            let texts = txt.iter_raw().map(|(key, value)| match value {
                Some(value) => format!("{}={}", lossy(key), lossy(value)),
                None => lossy(key).into_owned(),
            });
            return texts.collect();
        }
        _ => return Vec::new(),
    };
    vec![text]
}

const TYPES: [(&str, TYPE); 9] = [
    ("A", TYPE::A),
    ("AAAA", TYPE::AAAA),
    ("CAA", TYPE::CAA),
    ("CNAME", TYPE::CNAME),
    ("MX", TYPE::MX),
    ("NS", TYPE::NS),
    ("PTR", TYPE::PTR),
    ("SRV", TYPE::SRV),
    ("TXT", TYPE::TXT),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::waiting::PATIENCE;

    /// Asks a server that answers with one record of this type number.
    fn records(kind: &str, number: u8, data: &'static [u8]) -> Vec<String> {
        answer(Some(kind), number, data)
    }

    /// The server refuses all questions after the first.
    fn answer(kind: Option<&str>, number: u8, data: &'static [u8]) -> Vec<String> {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        let server = socket.local_addr().unwrap().to_string();
        std::thread::spawn(move || {
            let mut query = [0; 512];
            let (length, client) = socket.recv_from(&mut query).unwrap();
            // Each question comes from a new port, which this socket no longer accepts.
            socket.connect(client).unwrap();
            // The flag of a reply, and the number of answers.
            (query[2], query[7]) = (0x81, 1);
            // A pointer to the name in the question, then type, class, TTL and length.
            let head = [0xc0, 12, 0, number, 0, 1, 0, 0, 0, 9, 0, data.len() as u8];
            socket.send(&[&query[..length], &head, data].concat())
        });
        let question = DnsQuestion {
            server: &server,
            kind,
            name: "lan",
            timeout: PATIENCE,
        };
        prepare(&question).unwrap()().unwrap()
    }

    #[test]
    fn records_are_written_as_in_a_zone_file() {
        assert_eq!(records("A", 1, &[10, 0, 0, 1]), ["10.0.0.1"]);
        assert_eq!(
            records("MX", 15, b"\0\x05\x04mail\xc0\x0c"),
            ["5 mail.lan."]
        );
        assert_eq!(records("TXT", 16, b"\x03v=1\x01a"), ["a", "v=1"]);
    }

    #[test]
    fn a_name_resolves_without_an_answer_for_ipv6() {
        assert_eq!(answer(None, 1, &[10, 0, 0, 1]), ["10.0.0.1"]);
    }

    #[test]
    fn an_alias_is_not_an_address() {
        assert!(records("A", 5, b"\x01b\0").is_empty());
    }

    #[test]
    fn an_address_is_asked_for_backwards() {
        let name = |address: &str| reverse_name(address.parse().unwrap());
        assert_eq!(name("10.0.0.1"), "1.0.0.10.in-addr.arpa");
        assert_eq!(name("::1f"), format!("f.1.{}ip6.arpa", "0.".repeat(30)));
    }

    #[test]
    fn the_port_of_a_server_is_optional() {
        for (server, port) in [("::1", 53), ("[::1]:54", 54), ("127.0.0.1", 53)] {
            assert_eq!(address_of(server).unwrap().port(), port);
        }
    }
}
