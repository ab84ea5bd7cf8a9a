//! Reads the machine state that goss rules are checked against.
//!
//! To add a kind, write a function that looks at the machine, and its row in [`KINDS`].

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use md5::Md5;
use sha2::{Digest, Sha512};

use super::network;
use crate::error::{Error, Result};
use crate::host::{Command, FileKind, Host, Special, Stat};
use crate::resource::system::command;
use crate::resource::system::processes;
use crate::resource::{self, Details};
use crate::text::passwd::{self, GID, HOME, ID, NAME, SHELL};
use crate::text::{hex, kernel_parameter, mount_table, path};
use crate::value::{Map, Value};

/// The observed value for one rule.
#[derive(Debug)]
pub(super) enum Seen {
    /// A value.
    Value(Value),
    /// File content, command output or an HTTP response. A list of patterns is matched against its
    /// lines.
    Text(String),
    /// Why the value is missing.
    Failure(String),
}

/// The observed values for all rules of a resource.
pub(super) struct Answers(Vec<(&'static str, Seen)>);

impl Answers {
    pub(super) fn get(&self, rule: &str) -> &Seen {
        const UNKNOWN: &Seen = &Seen::Value(Value::Null);
        let known = self.0.iter().find(|(name, _)| *name == rule);
        known.map_or(UNKNOWN, |(_, seen)| seen)
    }

    pub(super) fn of(answers: Vec<(&'static str, Seen)>) -> Self {
        Self(answers)
    }

    /// Fails all rules with the same reason.
    pub(super) fn failed(rules: &[&'static str], reason: &str) -> Self {
        let rules = rules.iter();
        Self(
            rules
                .map(|rule| (*rule, Seen::Failure(reason.into())))
                .collect(),
        )
    }
}

impl<V: Into<Value>> From<V> for Seen {
    fn from(value: V) -> Self {
        Self::Value(value.into())
    }
}

/// A kind of resource that rules are about.
pub(super) struct Kind {
    pub(super) name: &'static str,
    /// The properties that are compared. An existence rule, if the kind has one, comes first.
    pub(super) rules: &'static [&'static str],
    /// The properties that configure the check, and are not compared.
    pub(super) settings: &'static [&'static str],
    pub(super) look: fn(&str, &Map, &dyn Host) -> Result<Answers>,
}

const fn kind(
    name: &'static str,
    rules: &'static [&'static str],
    settings: &'static [&'static str],
    look: fn(&str, &Map, &dyn Host) -> Result<Answers>,
) -> Kind {
    Kind {
        name,
        rules,
        settings,
        look,
    }
}

#[rustfmt::skip]
pub(super) static KINDS: &[Kind] = &[
    kind("addr", &["reachable"], &["address", "local-address", "timeout"], network::address),
    kind("command", &["exit-status", "stdout", "stderr"], &["exec", "timeout"], command),
    kind("dns", &["resolvable", "resolveable", "addrs"], &["resolve", "server", "timeout"], network::dns),
    kind("file", &["exists", "mode", "size", "owner", "uid", "group", "gid", "linked-to", "filetype", "contents", "contains", "md5", "sha256", "sha512"], &["path"], file),
    kind("group", &["exists", "gid"], &["groupname"], group),
    kind("http", &["status", "headers", "body"], &["url", "method", "request-headers", "request-body", "username", "password", "timeout", "no-follow-redirects", "allow-insecure", "ca-file", "cert-file", "key-file", "proxy"], network::http),
    kind("interface", &["exists", "addrs", "mtu"], &["name"], network::interface),
    kind("kernel-param", &["value"], &["name", "key"], kernel_parameter),
    kind("matching", &["matches"], &["content", "as-reader"], matching),
    kind("mount", &["exists", "opts", "vfs-opts", "source", "filesystem", "usage"], &["mountpoint", "timeout"], mount),
    kind("package", &["installed", "versions"], &["name"], package),
    kind("port", &["listening", "ip"], &["port"], network::port),
    kind("process", &["running"], &["comm"], process),
    kind("service", &["enabled", "running"], &["name"], service),
    kind("user", &["exists", "uid", "gid", "groups", "home", "shell"], &["username"], user),
];

/// The name of the object to inspect: the property `key` if it is set, otherwise `name`.
pub(super) fn subject<'a>(name: &'a str, key: &str, given: &'a Map) -> &'a str {
    setting(key, given).unwrap_or(name)
}

/// Returns a string property, or `None` if it is missing or empty.
pub(super) fn setting<'a>(key: &str, given: &'a Map) -> Option<&'a str> {
    given.get(key)?.as_text().filter(|text| !text.is_empty())
}

/// Reads the `timeout` property, or uses `default` unless it is a positive integer. Both are in
/// milliseconds.
pub(super) fn timeout(given: &Map, default: u64) -> Duration {
    let given = match given.get("timeout") {
        Some(Value::Int(int)) => int.as_u64().filter(|time| *time > 0),
        _ => None,
    };
    Duration::from_millis(given.unwrap_or(default))
}

/// Largest file whose text is read.
pub(super) const LARGEST: u64 = 16 << 20;

/// Observes the value for an expensive rule. `look` is only called if `given` contains `rule`.
fn if_asked(
    rule: &'static str,
    given: &Map,
    look: &dyn Fn() -> Result<Seen>,
) -> (&'static str, Seen) {
    let seen = match given.get(rule) {
        Some(_) => look().unwrap_or_else(|error| Seen::Failure(error.to_string())),
        None => Seen::Value(Value::Null),
    };
    (rule, seen)
}

fn file(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let name = subject(name, "path", given);
    let Some(found) = host.stat(name)? else {
        return Ok(Answers::of(Vec::from([("exists", false.into())])));
    };
    // For a symlink, all properties but the content describe the link itself.
    let Stat {
        kind,
        mode,
        uid,
        gid,
        size,
        ..
    } = found;
    let filetype = match kind {
        FileKind::Regular => "file",
        FileKind::Directory => "directory",
        FileKind::Symlink => "symlink",
        FileKind::Special(Special::Pipe) => "pipe",
        FileKind::Special(Special::Socket) => "socket",
        FileKind::Special(Special::CharacterDevice) => "character-device",
        FileKind::Special(Special::BlockDevice) => "block-device",
    };
    let read = || host.read(name, LARGEST);
    let text = || Ok(Seen::Text(String::from_utf8_lossy(&read()?).into_owned()));
    let linked_to = host.read_link(name).unwrap_or_default();
    Ok(Answers::of(Vec::from([
        ("exists", true.into()),
        ("mode", format!("{mode:04o}").into()),
        ("size", size.into()),
        (
            "owner",
            host.user_name(uid)
                .unwrap_or_else(|| uid.to_string())
                .into(),
        ),
        ("uid", u64::from(uid).into()),
        (
            "group",
            host.group_name(gid)
                .unwrap_or_else(|| gid.to_string())
                .into(),
        ),
        ("gid", u64::from(gid).into()),
        ("linked-to", linked_to.into()),
        ("filetype", filetype.into()),
        if_asked("contents", given, &text),
        if_asked("contains", given, &text),
        if_asked("md5", given, &|| Ok(hex(&Md5::digest(read()?)).into())),
        if_asked("sha256", given, &|| Ok(host.digest(name)?.into())),
        if_asked(
            "sha512",
            given,
            &|| Ok(hex(&Sha512::digest(read()?)).into()),
        ),
    ])))
}

fn command(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let line = subject(name, "exec", given);
    let output = host.ask(&Command {
        program: "/bin/sh".into(),
        arguments: Vec::from(["-c".into(), line.into()]),
        environment: command::environment(host),
        timeout: Some(timeout(given, 10_000)),
        ..Command::default()
    })?;
    let text = |bytes: &[u8]| Seen::Text(String::from_utf8_lossy(bytes).into_owned());
    Ok(Answers::of(Vec::from([
        ("exit-status", i64::from(output.code).into()),
        ("stdout", text(&output.stdout)),
        ("stderr", text(&output.stderr)),
    ])))
}

fn kernel_parameter(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let name = subject(subject(name, "name", given), "key", given);
    let file = kernel_parameter::path(name);
    if !path::is_local(&file) {
        return Err(Error::invalid(format!(
            "{name} is not the name of a kernel parameter"
        )));
    }
    require("/proc/sys", host)?;
    let path = format!("/proc/sys/{file}");
    let value = match host.read(&path, 64 * 1024) {
        Ok(bytes) => String::from_utf8_lossy(&bytes).trim().to_string().into(),
        Err(error) => Seen::Failure(error.to_string()),
    };
    Ok(Answers::of(Vec::from([("value", value)])))
}

fn matching(_: &str, given: &Map, _: &dyn Host) -> Result<Answers> {
    let content = given.get("content").cloned().unwrap_or_default();
    let content = match given.get("as-reader") {
        Some(Value::Bool(true)) => Seen::Text(content.to_string()),
        _ => Seen::Value(content),
    };
    Ok(Answers::of(Vec::from([("matches", content)])))
}

/// Reads the lines of a table in `/proc`. The result is empty if the kernel does not provide the
/// table.
///
/// # Errors
/// If /proc is not mounted. An empty table would let a rule such as `listening: false` hold.
pub(super) fn kernel_table(path: &str, host: &dyn Host) -> Result<Vec<String>> {
    require("/proc/self", host)?;
    Ok(lines(path, host))
}

/// Fails if a directory that a rule needs, such as `/proc/sys`, is missing.
pub(super) fn require(directory: &str, host: &dyn Host) -> Result<()> {
    let missing = || Error::invalid(format!("cannot be checked without {directory}"));
    host.stat_target(directory)?.map(drop).ok_or_else(missing)
}

/// The lines of a small file; none if it cannot be read.
pub(super) fn lines(path: &str, host: &dyn Host) -> Vec<String> {
    let bytes = host.read(path, LARGEST).unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    text.lines().map(str::to_string).collect()
}

fn texts<'a>(parts: impl Iterator<Item = &'a str>) -> Seen {
    Seen::Value(Value::list(parts.map(Value::from).collect()))
}

fn mount(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let place = subject(name, "mountpoint", given);
    let table = kernel_table("/proc/self/mountinfo", host)?;
    // Search from the end, since the last mount on a mount point hides the earlier ones.
    let mut mounts = table
        .iter()
        .filter_map(|line| mount_table::Info::parse(line));
    let Some(mount) = mounts.rfind(|mount| mount.entry.point == place) else {
        return Ok(Answers::of(Vec::from([("exists", false.into())])));
    };
    Ok(Answers::of(Vec::from([
        ("exists", true.into()),
        ("opts", texts(mount.entry.options.split(','))),
        ("vfs-opts", texts(mount.super_options.split(','))),
        ("source", mount.entry.device.as_str().into()),
        ("filesystem", mount.entry.fstype.as_str().into()),
        if_asked("usage", given, &|| Ok(u64::from(host.usage(place)?).into())),
    ])))
}

/// The status of a resource, as `ccm status` shows it.
fn status(kind: &str, name: &str, host: &dyn Host) -> Result<Map> {
    match resource::look(kind, name, host)? {
        Details::Metadata(fields) | Details::Beside(fields) => Ok(fields
            .into_iter()
            .map(|(key, value)| (key.into(), value))
            .collect()),
    }
}

fn package(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let status = status("package", subject(name, "name", given), host)?;
    let version = status
        .get("version")
        .and_then(Value::as_text)
        .unwrap_or("absent");
    let is_installed = version != "absent";
    Ok(Answers::of(Vec::from([
        ("installed", is_installed.into()),
        (
            "versions",
            texts(is_installed.then_some(version).into_iter()),
        ),
    ])))
}

fn service(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let status = status("service", subject(name, "name", given), host)?;
    let flag = |key: &str| Seen::Value(status.get(key).cloned().unwrap_or_default());
    Ok(Answers::of(Vec::from([
        ("enabled", flag("enabled")),
        ("running", flag("running")),
    ])))
}

fn process(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let name = subject(name, "comm", given);
    require("/proc/self", host)?;
    let is_running = processes::is_running(name, host)?;
    Ok(Answers::of(Vec::from([("running", is_running.into())])))
}

fn user(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let name = subject(name, "username", given);
    let accounts = host.read("/etc/passwd", LARGEST).unwrap_or_default();
    let Some(user) = passwd::by_name(&accounts, name) else {
        return Ok(Answers::of(Vec::from([("exists", false.into())])));
    };
    let id = |field| u64::from(user.number(field).unwrap_or(0)).into();
    let groups = host.read("/etc/group", LARGEST).unwrap_or_default();
    let groups = passwd::entries(&groups).filter(|group| group.includes(user));
    Ok(Answers::of(Vec::from([
        ("exists", true.into()),
        ("uid", id(ID)),
        ("gid", id(GID)),
        ("groups", texts(groups.map(|group| group.text(NAME)))),
        ("home", user.text(HOME).into()),
        ("shell", user.text(SHELL).into()),
    ])))
}

fn group(name: &str, given: &Map, host: &dyn Host) -> Result<Answers> {
    let groups = host.read("/etc/group", LARGEST).unwrap_or_default();
    let found = passwd::by_name(&groups, subject(name, "groupname", given));
    let gid = found.and_then(|group| group.number(ID));
    Ok(Answers::of(Vec::from([
        ("exists", found.is_some().into()),
        ("gid", u64::from(gid.unwrap_or(0)).into()),
    ])))
}
