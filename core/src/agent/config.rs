//! The configuration of the agent, `agent.yaml`.
//!
//! To add a key, add an entry to [`KEYS`] and a field to [`Config`], and run
//! `cargo xtask reference`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::net::{IpAddr, Ipv4Addr};
use core::time::Duration;

use super::POLL;
use crate::error::{Error, Result};
use crate::manifest::Unknown;
use crate::span::Source;
use crate::text::nearest::hint;
use crate::text::time::duration;
use crate::value::{Text, Value};
use crate::yaml::{self, Limits, Node};

/// The agent's configuration. Each field is named after its key in `agent.yaml`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Config {
    /// The time between two scheduled runs.
    pub interval: Duration,
    /// Scheduled runs are shifted by a random time up to this limit.
    pub splay: Duration,
    /// The time between two polls of a web server.
    pub poll_interval: Duration,
    /// The time between two health checks; `None` for none.
    pub health_check_interval: Option<Duration>,
    /// The manifests in the order in which they are applied. They may contain expressions.
    pub manifests: Vec<Text>,
    /// The source of external data, which overrides each manifest's own data.
    pub external_data_url: Option<Text>,
    /// The directory in which remote manifests and data are cached.
    pub cache_dir: Text,
    /// The TCP port on which metrics are served, or 0 to disable them.
    pub monitor_port: u16,
    /// The IP address on which metrics are served.
    pub monitor_listen: IpAddr,
    /// The minimum level to log.
    pub log_level: LogLevel,
    /// How log lines are written.
    pub log_format: LogFormat,
    /// The NATS context, or `None` for the default.
    pub nats_context: Option<Text>,
    /// How services are registered, or `None` to disable registration.
    pub registration: Option<Registration>,
    /// The stream with the registrations.
    pub registration_stream: Text,
    /// Change nothing, and log what would change.
    pub noop: bool,
    /// The key-value bucket for the status of this machine, without `kv://`.
    pub report: Option<Text>,
    /// The time within which the server must answer after the first run of a new revision.
    pub confirm_within: Option<Duration>,
    /// Undo a run in which something fails.
    pub undo_on_failure: bool,
    /// Reboot if the undo of a trial cannot bring the network or a service back.
    pub reboot_if_needed: bool,
    /// Paths whose read-only file systems are made writable for changes.
    pub remount: Vec<Text>,
}

/// Declares an enum whose variants correspond to keywords in the configuration file.
macro_rules! words {
    ($(#[$attribute:meta])* $name:ident { $($(#[$doc:meta])* $variant:ident = $word:literal,)* }) => {
        $(#[$attribute])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum $name { $($(#[$doc])* $variant,)* }

        impl $name {
            const WORDS: &'static [(&'static str, Self)] = &[$(($word, Self::$variant),)*];

        }
    };
}

words! {
    /// The minimum level to log.
    LogLevel {
        /// Log everything.
        Debug = "debug",
        /// Log the agent's activity, as well as changes and failures.
        Info = "info",
        /// Log changes and failures.
        Warn = "warn",
        /// Log only failures.
        Error = "error",
    }
}

words! {
    /// How log lines are written.
    LogFormat {
        /// `level=INFO msg="…" manifest=…`
        Logfmt = "logfmt",
        /// A JSON object on each line.
        Json = "json",
    }
}

words! {
    /// How services are registered.
    Registration {
        /// Published without an acknowledgement.
        Nats = "nats",
        /// Published to a stream, which acknowledges it.
        Jetstream = "jetstream",
    }
}

/// The shortest interval between scheduled runs.
const SHORTEST: Duration = Duration::from_secs(30);

/// The minimum interval between health checks. Shorter configured values are raised to this.
const SHORTEST_CHECKS: Duration = Duration::from_secs(1);

/// The minimum value of `confirm_within`.
const SHORTEST_TRIAL: Duration = Duration::from_secs(1);

/// Parses a key's value into the configuration, or returns an error message that names the key.
type Read = fn(&mut Config, &str, &Node) -> core::result::Result<(), String>;

/// A key of the configuration.
pub struct Key {
    /// The key's name in `agent.yaml`.
    pub name: &'static str,
    /// The value that is used if none is given, for the documentation. May be empty.
    pub default: &'static str,
    /// The key's description, for the documentation.
    pub about: &'static str,
    read: Read,
}

/// All keys, in the order of the documentation.
pub const KEYS: &[Key] = &[
    Key {
        name: "manifests",
        default: "",
        about: "the manifests, at least one",
        read: |config, key, node| {
            let items = node.items().ok_or_else(|| wrong(key, "a list", node))?;
            for item in items {
                let manifest = text(key, item)?;
                if !config.manifests.contains(&manifest) {
                    config.manifests.push(manifest);
                }
            }
            Ok(())
        },
    },
    Key {
        name: "interval",
        default: "5m",
        about: "time between scheduled runs, at least `30s`",
        read: |config, key, node| {
            config.interval = time(key, node)?;
            if config.interval >= SHORTEST {
                Ok(())
            } else {
                Err("interval must be at least 30s".into())
            }
        },
    },
    Key {
        name: "splay",
        default: "a tenth of `interval`",
        about: "scheduled runs are moved by a random time below this",
        read: |config, key, node| {
            config.splay = time(key, node)?;
            Ok(())
        },
    },
    Key {
        name: "poll_interval",
        default: "30s",
        about: "time between polls of a web server, at least `30s`; each scheduled run asks too",
        read: |config, key, node| {
            config.poll_interval = time(key, node)?;
            if config.poll_interval >= POLL {
                Ok(())
            } else {
                Err("poll_interval must be at least 30s".into())
            }
        },
    },
    Key {
        name: "health_check_interval",
        default: "off",
        about: "time between health checks; less than `1s` counts as `1s`",
        read: |config, key, node| {
            let interval = Some(time(key, node)?).filter(|interval| !interval.is_zero());
            config.health_check_interval = interval.map(|interval| interval.max(SHORTEST_CHECKS));
            Ok(())
        },
    },
    Key {
        name: "external_data_url",
        default: "",
        about: "data that overrides that of each manifest: a file, `http:`, `https:`, `kv://BUCKET/KEY`, `obj://BUCKET/NAME`",
        read: |config, key, node| {
            config.external_data_url = optional(key, node)?;
            Ok(())
        },
    },
    Key {
        name: "cache_dir",
        default: "/var/lib/ccm/source",
        about: "where manifests and data from servers are kept",
        read: |config, key, node| {
            config.cache_dir = optional(key, node)?.ok_or("cache_dir must be set")?;
            if config.cache_dir.starts_with('/') {
                Ok(())
            } else {
                Err("cache_dir must be an absolute path".into())
            }
        },
    },
    Key {
        name: "monitor_port",
        default: "off",
        about: "port for metrics",
        read: |config, key, node| {
            let Value::Int(port) = node.to_value() else {
                return Err(wrong(key, "a port", node));
            };
            let port = port.as_u64().and_then(|port| u16::try_from(port).ok());
            config.monitor_port = port.ok_or("monitor_port must be at most 65535")?;
            Ok(())
        },
    },
    Key {
        name: "monitor_listen",
        default: "127.0.0.1",
        about: "address for metrics",
        read: |config, key, node| {
            let address = text(key, node)?;
            config.monitor_listen = address
                .parse()
                .map_err(|_| format!("{key} must be an IP address, such as 127.0.0.1 or ::"))?;
            Ok(())
        },
    },
    Key {
        name: "log_level",
        default: "info",
        about: "`debug`, `info`, `warn` or `error`; `--debug` and `--info` win",
        read: |config, key, node| {
            config.log_level = word(key, LogLevel::WORDS, node)?;
            Ok(())
        },
    },
    Key {
        name: "log_format",
        default: "logfmt",
        about: "`logfmt` or `json`",
        read: |config, key, node| {
            config.log_format = word(key, LogFormat::WORDS, node)?;
            Ok(())
        },
    },
    Key {
        name: "nats_context",
        default: "CCM",
        about: "the NATS context; `--context` and `NATS_CONTEXT` win",
        read: |config, key, node| {
            config.nats_context = optional(key, node)?;
            Ok(())
        },
    },
    Key {
        name: "registration",
        default: "off",
        about: "publish `register_when_stable`: `nats` or `jetstream`",
        read: |config, key, node| {
            config.registration = match optional(key, node)? {
                None => None,
                Some(name) => Some(word(key, Registration::WORDS, node).map_err(|reason| {
                    format!("invalid registration destination {:?}: {reason}", &*name)
                })?),
            };
            Ok(())
        },
    },
    Key {
        name: "registration_stream",
        default: "REGISTRATION",
        about: "the stream of the service registry",
        read: |config, key, node| {
            config.registration_stream = text(key, node)?;
            Ok(())
        },
    },
    Key {
        name: "noop",
        default: "false",
        about: "change nothing, and log what would change",
        read: |config, key, node| {
            config.noop = switch(key, node)?;
            Ok(())
        },
    },
    Key {
        name: "confirm_within",
        default: "off",
        about: "undo a new revision unless, within this time after the run, the agent could start again and get the next one, such as `2m`",
        read: |config, key, node| {
            config.confirm_within = Some(time(key, node)?).filter(|time| !time.is_zero());
            match config.confirm_within {
                Some(time) if time < SHORTEST_TRIAL => Err(format!("{key} must be at least 1s")),
                _ => Ok(()),
            }
        },
    },
    Key {
        name: "undo_on_failure",
        default: "false",
        about: "stop a run at its first failure and undo it; a new revision is then not applied again",
        read: |config, key, node| {
            config.undo_on_failure = switch(key, node)?;
            Ok(())
        },
    },
    Key {
        name: "reboot_if_needed",
        default: "false",
        about: "with `confirm_within`: reboot if an undo cannot bring the network or a service back",
        read: |config, key, node| {
            config.reboot_if_needed = switch(key, node)?;
            Ok(())
        },
    },
    Key {
        name: "remount",
        default: "[]",
        about: "read-only file systems that are made writable for changes and for the cache, such as `[/]`",
        read: |config, key, node| {
            for item in node.items().unwrap_or(core::slice::from_ref(node)) {
                let path = text(key, item)?;
                if !path.starts_with('/') {
                    return Err(format!("{key}: {path} is not an absolute path"));
                }
                config.remount.push(path);
            }
            Ok(())
        },
    },
    Key {
        name: "report",
        default: "off",
        about: "where the status of this machine is put for `ccm mesh status`, such as `kv://FLEET_STATUS`",
        read: |config, key, node| {
            let address = optional(key, node)?;
            let bucket = address.as_deref().map(report_bucket).transpose();
            config.report = bucket
                .map_err(|reason| format!("{key}: {reason}"))?
                .map(Text::from);
            Ok(())
        },
    },
];

impl Config {
    /// Parses a configuration. Unknown keys are errors or warnings, depending on `unknown`. `cache`
    /// is the default for `cache_dir`.
    ///
    /// # Errors
    /// Returns the first error in the configuration, with its position.
    pub fn read(source: &Source, cache: &str, unknown: Unknown) -> Result<(Self, Vec<Error>)> {
        let document = yaml::read(source, &Limits::default())?;
        let root = document.root();
        let mut config = Self::new(cache);
        let entries = root.entries().unwrap_or_default();
        if root.entries().is_none() && !root.is_null() {
            let text = wrong("the configuration", "a map", root);
            return Err(Error::invalid(text).at(root.site(&document)));
        }
        let (mut splay, mut warnings) = (None, Vec::from_iter(document.ignored()));
        warnings.extend(document.slips()?);
        for entry in entries {
            let known = KEYS.iter().find(|key| *key.name == *entry.key);
            match known {
                Some(_) if entry.value.is_blank() => warnings.push(entry.without_value(source)),
                Some(_) if entry.value.is_null() => {}
                Some(key) => {
                    let site = || entry.value.site(&document);
                    (key.read)(&mut config, key.name, &entry.value)
                        .map_err(|reason| Error::invalid(reason).at(site()))?;
                    splay = splay.or((key.name == "splay").then_some(config.splay));
                }
                None if entry.key.starts_with("x-") => {}
                None => {
                    let hint = hint(&entry.key, KEYS.iter().map(|key| key.name));
                    let error = Error::invalid(format!("unknown key {}{hint}", entry.key));
                    let error = error.at(entry.site(&document));
                    match unknown {
                        Unknown::Refuse => return Err(error),
                        Unknown::Warn => warnings.push(error),
                    }
                }
            }
        }
        config.splay = splay.unwrap_or(config.interval / 10);
        if config.manifests.is_empty() {
            let text = "no manifests configured: list at least one below `manifests:`";
            return Err(Error::invalid(format!("{}: {text}", source.name())));
        }
        Ok((config, warnings))
    }

    fn new(cache: &str) -> Self {
        Self {
            interval: Duration::from_secs(300),
            splay: Duration::ZERO,
            poll_interval: POLL,
            health_check_interval: None,
            manifests: Vec::new(),
            external_data_url: None,
            cache_dir: cache.into(),
            monitor_port: 0,
            monitor_listen: IpAddr::V4(Ipv4Addr::LOCALHOST),
            log_level: LogLevel::Info,
            log_format: LogFormat::Logfmt,
            nats_context: None,
            registration: None,
            registration_stream: "REGISTRATION".into(),
            noop: false,
            report: None,
            confirm_within: None,
            undo_on_failure: false,
            reboot_if_needed: false,
            remount: Vec::new(),
        }
    }
}

/// Extracts the bucket name from a report address such as `kv://FLEET_STATUS`.
///
/// # Errors
/// Returns a description of the expected form if the address is invalid.
pub fn report_bucket(address: &str) -> core::result::Result<&str, &'static str> {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-_".contains(letter);
    let bucket = address.strip_prefix("kv://");
    let bucket = bucket.map(|bucket| bucket.trim_end_matches('/'));
    bucket
        .filter(|bucket| !bucket.is_empty() && bucket.chars().all(is_allowed))
        .ok_or("expected kv://BUCKET, such as kv://FLEET_STATUS; the key is the host name")
}

fn switch(key: &str, node: &Node) -> core::result::Result<bool, String> {
    match node.to_value() {
        Value::Bool(is_on) => Ok(is_on),
        _ => Err(wrong(key, "true or false", node)),
    }
}

fn wrong(key: &str, expected: &str, node: &Node) -> String {
    format!("{key} must be {expected}, found {}", node.kind())
}

/// Reads the value of `key` as a non-negative duration, such as `5m` or `1d12h`.
fn time(key: &str, node: &Node) -> core::result::Result<Duration, String> {
    let text = node.text().ok_or_else(|| wrong(key, "a duration", node))?;
    let nanos = duration::parse_extended(text)
        .map_err(|fault| format!("{key}: {text:?} is not a duration: {fault}"))?;
    let nanos = u64::try_from(nanos).map_err(|_| format!("{key} must not be negative"))?;
    Ok(Duration::from_nanos(nanos))
}

/// Reads a single-line string. An empty string becomes `None`.
fn optional(key: &str, node: &Node) -> core::result::Result<Option<Text>, String> {
    match node.to_value() {
        Value::Text(text) if text.contains(['\n', '\r', '\0']) => {
            Err(format!("{key} must be on one line"))
        }
        Value::Text(text) => Ok(Some(text).filter(|text| !text.is_empty())),
        _ => Err(wrong(key, "text", node)),
    }
}

fn text(key: &str, node: &Node) -> core::result::Result<Text, String> {
    optional(key, node)?.ok_or_else(|| format!("{key}: the value must not be empty"))
}

/// Reads a value that must be one of the keywords in `words`.
fn word<T: Copy>(key: &str, words: &[(&str, T)], node: &Node) -> core::result::Result<T, String> {
    let given = node.text().unwrap_or_default();
    let found = words.iter().find(|(word, _)| *word == given);
    found.map(|(_, value)| *value).ok_or_else(|| {
        let names: Vec<String> = words.iter().map(|(word, _)| (*word).to_string()).collect();
        format!("{key} must be one of: {}", names.join(", "))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Config> {
        let source = Source::new("agent.yaml", text);
        Config::read(&source, "/cache", Unknown::Refuse).map(|(config, _)| config)
    }

    fn refusal(line: &str) -> String {
        let error = read(&format!("manifests: [/m.yaml]\n{line}\n")).unwrap_err();
        assert_eq!(error.sites().len(), 1, "{error}");
        error.to_string()
    }

    #[test]
    fn every_key_is_read() {
        let config = read(
            "interval: 10m\nsplay: 1m\npoll_interval: 1h\nhealth_check_interval: 30s\n\
             manifests: [/a.yaml, 'obj://mesh/x', /a.yaml]\nexternal_data_url: kv://CFG/data\n\
             cache_dir: /var/cache/ccm\nmonitor_port: 9100\nmonitor_listen: '::'\nlog_level: warn\n\
             log_format: json\nnats_context: SITE\nregistration: jetstream\n\
             registration_stream: REG\nnoop: true\nreport: kv://F_STATUS\nx-note: free\n\
             confirm_within: 2m\nundo_on_failure: true\nreboot_if_needed: true\n\
             remount: [/, /boot]\n",
        )
        .unwrap();
        let expected = Config {
            interval: Duration::from_secs(600),
            splay: Duration::from_secs(60),
            poll_interval: Duration::from_secs(3600),
            health_check_interval: Some(Duration::from_secs(30)),
            manifests: ["/a.yaml", "obj://mesh/x"].map(Text::from).to_vec(),
            external_data_url: Some("kv://CFG/data".into()),
            cache_dir: "/var/cache/ccm".into(),
            monitor_port: 9100,
            monitor_listen: "::".parse().unwrap(),
            log_level: LogLevel::Warn,
            log_format: LogFormat::Json,
            nats_context: Some("SITE".into()),
            registration: Some(Registration::Jetstream),
            registration_stream: "REG".into(),
            noop: true,
            confirm_within: Some(Duration::from_secs(120)),
            undo_on_failure: true,
            reboot_if_needed: true,
            remount: ["/".into(), "/boot".into()].into(),
            report: Some("F_STATUS".into()),
        };
        assert_eq!(config, expected);
    }

    #[test]
    fn a_manifest_is_enough() {
        let config = read("manifests: [/m.yaml]").unwrap();
        assert_eq!(config.interval, Duration::from_secs(300));
        assert_eq!(config.splay, Duration::from_secs(30));
        assert!(config.monitor_listen.is_loopback() && !config.noop);
        assert!(read("").unwrap_err().to_string().contains("no manifests"));
        assert!(
            read("manifests:")
                .unwrap_err()
                .to_string()
                .contains("no manifests")
        );
    }

    #[test]
    fn health_checks_run_once_a_second_at_most() {
        let interval = |text: &str| {
            let config = read(&format!("manifests: [/m]\nhealth_check_interval: {text}"));
            config.unwrap().health_check_interval
        };
        assert_eq!(interval("100ms"), Some(Duration::from_secs(1)));
        assert_eq!(interval("5s"), Some(Duration::from_secs(5)));
        assert_eq!(interval("0"), None);
    }

    #[test]
    fn the_described_defaults_are_used() {
        let usual = read("manifests: [/m.yaml]").unwrap();
        let is_value = |key: &&Key| !["", "off"].contains(&key.default) && key.name != "splay";
        for key in KEYS.iter().filter(is_value) {
            let cache = "/var/lib/ccm/source";
            let text = format!("manifests: [/m.yaml]\n{}: {}\n", key.name, key.default);
            let (given, _) = Config::read(&Source::new("a", text), cache, Unknown::Refuse).unwrap();
            let given = Config {
                cache_dir: usual.cache_dir.clone(),
                nats_context: None,
                ..given
            };
            assert_eq!(given, usual, "{}", key.name);
        }
    }

    #[test]
    fn mistakes_say_what_is_expected() {
        assert!(refusal("intervall: 5m").contains("did you mean interval?"));
        assert!(refusal("interval: 10s").contains("interval must be at least 30s"));
        assert!(refusal("interval: 30s!!").contains("30s!!"));
        assert!(refusal("interval: soon").contains("not a duration"));
        assert!(refusal("registration: memory").contains("nats, jetstream"));
        assert!(refusal("log_level: loud").contains("one of: debug, info, warn, error"));
        assert!(refusal("cache_dir: ''").contains("cache_dir must be set"));
        assert!(refusal("monitor_port: 70000").contains("65535"));
        assert!(refusal("report: kv://A/key").contains("expected kv://BUCKET"));
        assert!(refusal("confirm_within: 2ms").contains("at least 1s"));
        assert!(refusal("noop: 'yes'").contains("true or false"));
    }

    #[test]
    fn an_unknown_key_can_be_a_warning() {
        let source = Source::new("agent.yaml", "manifests: [/m.yaml]\nextra: 1\n");
        let (_, warnings) = Config::read(&source, "/cache", Unknown::Warn).unwrap();
        assert_eq!(warnings.len(), 1);
    }
}
