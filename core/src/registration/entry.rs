//! Parses a registry entry from a manifest, a command line or a message, and serializes it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

use crate::error::{Error, Result};
use crate::text::time::duration;
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, Member, Shape, Shown, Text, Value, show};

/// A service at an address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The cluster of the service.
    pub cluster: Text,
    /// The name of the service.
    pub service: Text,
    /// The protocol, such as `http`.
    pub protocol: Text,
    /// An IP address or host name.
    pub address: Text,
    /// The port, if the protocol has ports.
    pub port: Option<u16>,
    /// From 1 to 255. Clients prefer low numbers.
    pub priority: u8,
    /// Arbitrary key-value pairs, sorted by key.
    pub annotations: Vec<(Text, Text)>,
    /// How long the entry is valid. If `None`, the stream's retention applies.
    pub ttl: Option<Ttl>,
}

/// How long an entry is valid without being published again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ttl {
    /// Until it is removed.
    Never,
    /// A lifetime of zero was given: the entry lasts as long as the stream keeps its messages.
    Zero,
    /// The entry expires after this many nanoseconds.
    After(i64),
}

/// The fields of an entry in JSON order, each with its template name and its JSON key.
const MEMBERS: [Member; 8] = [
    Member::new("Cluster", "cluster"),
    Member::new("Service", "service"),
    Member::new("Protocol", "protocol"),
    Member::new("Address", "address"),
    Member::new("Port", "port"),
    Member::new("Priority", "priority"),
    filled("Annotations", "annotations"),
    filled("TTL", "ttl"),
];

/// Like `MEMBERS`, but always includes `ttl`, so that [`Ttl::Zero`] is serialized as `"ttl":null`.
const WITH_NULL: [Member; 8] = {
    let mut members = MEMBERS;
    members[7].shown = Shown::Always;
    members
};

const fn filled(field: &'static str, key: &'static str) -> Member {
    Member {
        shown: Shown::Filled,
        ..Member::new(field, key)
    }
}

/// The default priority of an entry.
const PRIORITY: u8 = 100;

const MAX_PRIORITY: u64 = 255;
const MAX_PORT: u64 = 65_535;

/// One second in nanoseconds, the shortest TTL that a NATS server accepts.
const SECOND: i64 = 1_000_000_000;

impl Entry {
    /// Reads an entry. Numbers may also be given as text, and unknown members are ignored.
    ///
    /// # Errors
    /// If a member is missing or not valid.
    pub fn read(value: &Value) -> Result<Self> {
        let read = || {
            let map = value
                .as_map()
                .ok_or_else(|| Error::invalid(format!("it is {}, not a map", value.kind())))?;
            Ok(Self {
                cluster: name(map, "cluster")?,
                service: name(map, "service")?,
                protocol: name(map, "protocol")?,
                address: address(map)?,
                port: number(map, "port", MAX_PORT)?.map(|port| port as u16),
                priority: number(map, "priority", MAX_PRIORITY)?
                    .map_or(PRIORITY, |number| number as u8),
                annotations: annotations(map)?,
                ttl: map.get("ttl").map_or(Ok(None), Ttl::read)?,
            })
        };
        read().map_err(invalid)
    }

    /// Checks one member of an entry whose other members may not be known yet.
    ///
    /// # Errors
    /// If it is missing or not valid.
    pub(crate) fn check(map: &Map, member: &str) -> Result<()> {
        let result = match member {
            "cluster" | "service" | "protocol" => name(map, member).map(drop),
            "address" => address(map).map(drop),
            "port" => number(map, member, MAX_PORT).map(drop),
            "priority" => number(map, member, MAX_PRIORITY).map(drop),
            "annotations" => annotations(map).map(drop),
            "ttl" => map.get(member).map_or(Ok(None), Ttl::read).map(drop),
            _ => Ok(()),
        };
        result.map_err(invalid)
    }

    /// The entry as templates see it: `Address` and `address` are the same member.
    #[must_use]
    pub fn to_value(&self) -> Value {
        let text = |text: &Text| Value::Text(text.clone());
        let annotations = self.annotations.iter();
        let annotations = annotations.map(|(key, value)| (key.clone(), text(value)));
        let members = [
            ("cluster", text(&self.cluster)),
            ("service", text(&self.service)),
            ("protocol", text(&self.protocol)),
            ("address", text(&self.address)),
            (
                "port",
                self.port.map_or(Value::Null, |port| i64::from(port).into()),
            ),
            ("priority", i64::from(self.priority).into()),
            ("annotations", Value::Map(annotations.collect())),
            ("ttl", self.ttl.map_or(Value::Null, Ttl::to_value)),
        ];
        let members = members.into_iter().map(|(key, value)| (key.into(), value));
        let members: Vec<_> = members.collect();
        let shape: &'static [Member] = match self.ttl {
            Some(Ttl::Zero) => &WITH_NULL,
            _ => &MEMBERS,
        };
        Value::Map(Map::from_entries(members).shaped(Shape::Record(shape)))
    }

    /// The body of the message that announces the entry.
    ///
    /// # Errors
    /// Never fails in practice: every value of an entry can be represented in JSON.
    pub fn json(&self) -> Result<String> {
        json::to_string(&self.to_value(), JsonStyle::GO)
    }
}

impl Ttl {
    /// Reads `never`, a duration such as `10m`, or a number of nanoseconds.
    ///
    /// # Errors
    /// If it is something else, or less than a second.
    pub(crate) fn read(value: &Value) -> Result<Option<Self>> {
        let nanos = match value {
            Value::Null => return Ok(None),
            Value::Text(text) if **text == *"never" => return Ok(Some(Self::Never)),
            Value::Text(text) if text.trim().is_empty() => 0,
            Value::Text(text) => duration::parse_extended(text).map_err(|fault| {
                Error::invalid(format!("invalid TTL duration {text:?}: {fault}"))
            })?,
            Value::Int(int) => int.as_i64().unwrap_or(i64::MAX),
            other => {
                let kind = other.kind();
                return Err(Error::invalid(format!(
                    "ttl must be a duration such as 10m, or never, and not {kind}"
                )));
            }
        };
        match nanos {
            0 => Ok(Some(Self::Zero)),
            SECOND.. => Ok(Some(Self::After(nanos))),
            _ => Err(Error::invalid(format!(
                "ttl {} is too short: it must be at least 1s",
                duration::format(nanos)
            ))),
        }
    }

    /// The value of the header `Nats-TTL`.
    #[must_use]
    pub fn header(self) -> String {
        match self {
            Self::Never => "never".into(),
            Self::Zero => String::new(),
            Self::After(nanos) => duration::format(nanos),
        }
    }

    fn to_value(self) -> Value {
        match self {
            Self::Zero => Value::Null,
            _ => self.header().into(),
        }
    }
}

fn invalid(error: Error) -> Error {
    error.doing("registration is invalid")
}

/// Reads a required member and checks that it is a valid name.
fn name(map: &Map, key: &str) -> Result<Text> {
    let text = required(map, key)?;
    if is_name(&text) {
        return Ok(text);
    }
    Err(Error::invalid(format!(
        "{key} {text:?} is not a valid name: it must start with a letter and contain only \
         letters, digits, - and _"
    )))
}

fn address(map: &Map) -> Result<Text> {
    let text = required(map, "address")?;
    if is_address(&text) {
        return Ok(text);
    }
    Err(Error::invalid(format!(
        "address {text:?} is neither an IP address nor a host name"
    )))
}

fn required(map: &Map, key: &str) -> Result<Text> {
    match map.get(key) {
        Some(Value::Text(text)) if !text.is_empty() => Ok(text.clone()),
        None | Some(Value::Null | Value::Text(_)) => {
            Err(Error::invalid(format!("{key} is required")))
        }
        Some(other) => Err(Error::invalid(format!(
            "{key} must be text, not {}",
            other.kind()
        ))),
    }
}

/// Reads an optional number from 1 to `most`. A string of digits is accepted too.
fn number(map: &Map, key: &str, most: u64) -> Result<Option<u64>> {
    let value = map.get(key).unwrap_or(&Value::Null);
    let number = match value {
        Value::Null => return Ok(None),
        Value::Int(int) => int.as_u64(),
        Value::Text(text) if text.bytes().all(|byte| byte.is_ascii_digit()) => text.parse().ok(),
        _ => None,
    };
    let kind = match number {
        Some(number) if (1..=most).contains(&number) => return Ok(Some(number)),
        Some(_) => "",
        None => "a whole number ",
    };
    Err(Error::invalid(format!(
        "{key} '{}' must be {kind}between 1 and {most}",
        show::text(value)
    )))
}

fn annotations(map: &Map) -> Result<Vec<(Text, Text)>> {
    match map.get("annotations") {
        None | Some(Value::Null) => Ok(Vec::new()),
        Some(Value::Map(map)) => map
            .iter()
            .map(|(key, value)| match value {
                Value::List(_) | Value::Map(_) | Value::Null => Err(Error::invalid(format!(
                    "annotation {key} must be text, not {}",
                    value.kind()
                ))),
                scalar => Ok((key.clone(), show::text(scalar))),
            })
            .collect(),
        Some(other) => Err(Error::invalid(format!(
            "annotations must be a map, not {}",
            other.kind()
        ))),
    }
}

/// Whether `text` is a letter followed by letters, digits, `-` and `_`, and so forms a single NATS
/// subject token.
pub(super) fn is_name(text: &str) -> bool {
    let inner = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    text.starts_with(|first: char| first.is_ascii_alphabetic()) && text.bytes().all(inner)
}

/// Whether `text` is an IP address or a host name. If the last label is numeric, it must be an IP
/// address.
pub(super) fn is_address(text: &str) -> bool {
    let is_label = |label: &str| {
        let inner = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
        (1..=63).contains(&label.len())
            && label.bytes().all(inner)
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    let last = text.rsplit('.').next().unwrap_or_default();
    let is_number = last.bytes().all(|byte| byte.is_ascii_digit());
    text.parse::<IpAddr>().is_ok()
        || (!is_number && text.len() <= 253 && text.split('.').all(is_label))
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    fn read(text: &str) -> Result<Entry> {
        Entry::read(&json::parse(text).unwrap())
    }

    /// An entry with more members.
    fn with(members: &str) -> Result<Entry> {
        read(&format!(
            r#"{{"cluster":"prod","service":"web","protocol":"http","address":"10.0.0.5"{members}}}"#
        ))
    }

    #[test]
    fn an_entry_is_written_as_it_was_read() {
        let text = r#"{"cluster":"prod","service":"web","protocol":"http","address":"10.0.0.5","port":8080,"priority":10,"annotations":{"a":"1","k":"\u003c"},"ttl":"5m0s"}"#;
        assert_eq!(read(text).unwrap().json().unwrap(), text);
        let short = r#"{"cluster":"prod","service":"web","protocol":"http","address":"fd00::1","port":null,"priority":100}"#;
        assert_eq!(read(short).unwrap().json().unwrap(), short);
    }

    #[test]
    fn a_lifetime_is_a_duration_or_never() {
        let ttl = |text: &str| with(&format!(r#","ttl":{text}"#)).map(|entry| entry.ttl);
        assert_eq!(ttl("\"1d12h\"").unwrap().unwrap().header(), "36h0m0s");
        assert_eq!(ttl("1500000000").unwrap().unwrap().header(), "1.5s");
        assert_eq!(ttl("\"never\"").unwrap(), Some(Ttl::Never));
        assert_eq!(ttl("null").unwrap(), None);
        for wrong in ["\"5m!!\"", "\"100ms\"", "\"-5m\"", "\"x\"", "[]"] {
            assert!(ttl(wrong).is_err(), "{wrong}");
        }
        let zero = with(r#","ttl":"0""#).unwrap();
        assert!(zero.json().unwrap().ends_with(r#""ttl":null}"#));
    }

    #[test]
    fn numbers_may_be_given_as_text() {
        let entry = with(r#","port":"8080","priority":"7","annotations":{"n":1}"#).unwrap();
        assert_eq!((entry.port, entry.priority), (Some(8080), 7));
        assert_eq!(entry.annotations, [("n".into(), "1".into())]);
        for wrong in [
            r#","port":0"#,
            r#","port":65536"#,
            r#","port":"web""#,
            r#","port":"""#,
            r#","port":80.5"#,
            r#","priority":256"#,
            r#","annotations":{"n":[]}"#,
        ] {
            let error = with(wrong).unwrap_err().to_string();
            assert!(error.starts_with("registration is invalid"), "{error}");
        }
    }

    #[test]
    fn an_address_is_that_of_a_host() {
        for address in [
            "10.0.0.5",
            "fd00::1",
            "web1.example.net",
            "localhost",
            "3com",
        ] {
            assert!(is_address(address), "{address}");
        }
        for other in [
            "010.0.0.5",
            "10.0.0",
            "7",
            "",
            "a b",
            "a..b",
            "-a",
            "a/b",
            "fe80::1%eth0",
        ] {
            assert!(!is_address(other), "{other}");
        }
    }
}
