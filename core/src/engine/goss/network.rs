//! Rules about the network.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::net::{Ipv4Addr, Ipv6Addr};

use super::system::{Answers, Seen, kernel_table, lines, require, setting, subject, timeout};
use crate::error::{Error, Kind, Result};
use crate::host::{DnsQuestion, Host, HttpRequest};
use crate::value::{Map, Value};

/// Separates a probe that could not be started (the outer error: the check is unknown) from one
/// that failed in the network (the inner error: the rule decides).
fn answered<T>(result: Result<T>) -> Result<Result<T>> {
    match result {
        Err(error) if !matches!(error.kind(), Kind::System(_)) => Err(error),
        answer => Ok(answer),
    }
}

pub(super) fn address(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let address = subject(name, "address", given);
    let (protocol, place) = address.split_once("://").unwrap_or(("tcp", address));
    let local = setting("local-address", given).map(str::parse).transpose();
    let local = local.map_err(|_| Error::invalid("local-address must be an IP address"))?;
    let is_reachable = match protocol {
        "tcp" | "tcp4" | "tcp6" => host.connect(place, local, timeout(given, 500)),
        // UDP is connectionless, so only check that the host name resolves.
        "udp" | "udp4" | "udp6" => {
            let host_name = place.rsplit_once(':').map_or(place, |(name, _)| name);
            let host_name = host_name.trim_matches(['[', ']']);
            host.resolve(host_name, timeout(given, 500)).map(drop)
        }
        _ => {
            let text = format!("{protocol} is not supported: use tcp or udp");
            return Err(Error::invalid(text));
        }
    };
    let seen = answered(is_reachable)?.is_ok();
    Ok(Answers::of(Vec::from([("reachable", seen.into())])))
}

pub(super) fn dns(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let name = subject(name, "resolve", given);
    let is_type =
        |kind: &str| !kind.is_empty() && kind.bytes().all(|byte| byte.is_ascii_uppercase());
    let (kind, name) = match name.split_once(':') {
        Some((kind, name)) if is_type(kind) => (Some(kind), name),
        _ => (None, name),
    };
    let timeout = timeout(given, 500);
    let addresses = match setting("server", given) {
        Some(server) => {
            let question = DnsQuestion {
                server,
                kind,
                name,
                timeout,
            };
            match answered(host.records(&question))? {
                Ok(records) => records,
                // Fail all rules: a server error does not prove that the name is unknown.
                Err(error) => {
                    return Ok(Answers::failed(
                        &["resolvable", "resolveable", "addrs"],
                        &error.to_string(),
                    ));
                }
            }
        }
        // As in goss, a record type such as `MX:` is ignored unless `server` is set.
        None => answered(host.resolve(name, timeout))?.unwrap_or_default(),
    };
    let is_resolvable = !addresses.is_empty();
    let addresses = addresses.into_iter().map(Value::from).collect();
    Ok(Answers::of(Vec::from([
        ("resolvable", is_resolvable.into()),
        ("resolveable", is_resolvable.into()),
        ("addrs", Seen::Value(Value::list(addresses))),
    ])))
}

pub(super) fn http(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let text = |key: &str| setting(key, given);
    let headers = given.get("request-headers").and_then(Value::as_list);
    let header = |line: &Value| {
        let (name, value) = line.as_text()?.split_once(':')?;
        Some((name.trim().to_string(), value.trim().to_string()))
    };
    let login = text("username").map(|user| (user, text("password").unwrap_or_default()));
    let request = HttpRequest {
        method: text("method").unwrap_or("GET"),
        address: subject(name, "url", given),
        headers: headers
            .unwrap_or_default()
            .iter()
            .filter_map(header)
            .collect(),
        login,
        body: text("request-body").unwrap_or_default(),
        follow: !matches!(given.get("no-follow-redirects"), Some(Value::Bool(true))),
        timeout: timeout(given, 5_000),
        proxy: text("proxy"),
        insecure: matches!(given.get("allow-insecure"), Some(Value::Bool(true))),
        authorities: text("ca-file"),
        identity: text("cert-file").zip(text("key-file")),
    };
    let answer = match answered(host.request(&request))? {
        Ok(answer) => answer,
        Err(error) => {
            return Ok(Answers::failed(
                &["status", "headers", "body"],
                &error.to_string(),
            ));
        }
    };
    Ok(Answers::of(Vec::from([
        ("status", u64::from(answer.status).into()),
        ("headers", Seen::Text(answer.headers.join("\n"))),
        (
            "body",
            Seen::Text(String::from_utf8_lossy(&answer.body).into_owned()),
        ),
    ])))
}

pub(super) fn interface(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let name = subject(name, "name", given);
    require("/sys/class/net", host)?;
    let directory = format!("/sys/class/net/{name}");
    if name.contains('/') || host.stat_target(&directory)?.is_none() {
        return Ok(Answers::of(Vec::from([("exists", false.into())])));
    }
    let mtu = lines(&format!("{directory}/mtu"), host);
    let mtu = mtu.first().and_then(|mtu| mtu.parse::<u64>().ok());
    let addresses = match given.get("addrs") {
        Some(_) => host.addresses(name)?,
        None => Vec::new(),
    };
    let addresses = addresses.into_iter().map(Value::from).collect();
    Ok(Answers::of(Vec::from([
        ("exists", true.into()),
        ("addrs", Seen::Value(Value::list(addresses))),
        ("mtu", mtu.unwrap_or(0).into()),
    ])))
}

/// Checks a port, such as `tcp:22`, `udp:53` or `tcp6:80`.
pub(super) fn port(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let port = subject(name, "port", given);
    let (protocol, number) = port.split_once(':').unwrap_or(("tcp", port));
    let invalid = || Error::invalid(format!("{port} must have the form tcp:22"));
    let number: u16 = number.parse().map_err(|_| invalid())?;
    // The kernel's state code for a listening socket. A UDP socket listens if it is not connected.
    let state = match protocol {
        "tcp" | "tcp6" => "0A",
        "udp" | "udp6" => "07",
        _ => return Err(invalid()),
    };
    let table = kernel_table(&format!("/proc/net/{protocol}"), host)?;
    let listening = table.iter().skip(1).filter_map(|line| {
        let mut fields = line.split_whitespace().skip(1);
        let (address, socket) = fields.next()?.split_once(':')?;
        let is_it = u16::from_str_radix(socket, 16) == Ok(number) && fields.nth(1) == Some(state);
        is_it.then(|| ip(address))?
    });
    let addresses: Vec<Value> = listening.map(Value::from).collect();
    Ok(Answers::of(Vec::from([
        ("listening", (!addresses.is_empty()).into()),
        ("ip", Seen::Value(Value::list(addresses))),
    ])))
}

/// Parses an IP address from `/proc/net`: 32-bit words in hexadecimal, in native byte order.
fn ip(digits: &str) -> Option<String> {
    let word = |index: usize| {
        let digits = digits.get(index * 8..index * 8 + 8)?;
        u32::from_str_radix(digits, 16).ok().map(u32::to_ne_bytes)
    };
    match digits.len() {
        8 => Some(Ipv4Addr::from(word(0)?).to_string()),
        32 => {
            let mut bytes = [0; 16];
            for (index, four) in bytes.as_chunks_mut().0.iter_mut().enumerate() {
                *four = word(index)?;
            }
            Some(Ipv6Addr::from(bytes).to_string())
        }
        _ => None,
    }
}
