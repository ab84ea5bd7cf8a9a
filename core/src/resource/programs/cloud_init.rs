//! cloud-init can undo changes of the host name and of `/etc/hosts` at each boot, if its user data has
//! `hostname` or `manage_etc_hosts`. Raspberry Pi Imager sets both, and no drop-in can override them.
//!
//! Only its effective settings are evidence. Its comment in `/etc/hosts` may be an old one.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Lint;
use crate::host::Host;
use crate::parts;
use crate::resource::review::{Caused, finding};
use crate::resource::system::optional::exists;
use crate::resource::system::text_file;
use crate::resource::{Ready, RunCache};
use crate::value::json;

/// The files that cloud-init may write.
#[derive(Debug)]
pub(crate) struct Files {
    hosts: File,
    hostname: File,
    /// Whether `/etc/hosts` has named `manage_etc_hosts`, as all templates of cloud-init do.
    has_comment: bool,
    /// Whether the run has edited such a template, as that comment advises.
    has_new_template: bool,
}

#[derive(Debug)]
struct File {
    path: &'static str,
    before: Vec<u8>,
    /// The number of the first resource that has changed the file.
    cause: Option<usize>,
}

impl Files {
    /// `None` unless cloud-init runs at the boot.
    pub(crate) fn watch(host: &dyn Host) -> Option<Self> {
        if !CAN_CHANGE || !is_enabled(host) {
            return None;
        }
        let [hosts, hostname] = ["/etc/hosts", "/etc/hostname"].map(|path| File {
            path,
            before: read(path, host),
            cause: None,
        });
        Some(Self {
            has_comment: String::from_utf8_lossy(&hosts.before).contains("manage_etc_hosts"),
            has_new_template: false,
            hosts,
            hostname,
        })
    }

    /// Returns whether the resource is the first to change one of the files.
    pub(crate) fn note_change(
        &mut self,
        resource: &Ready,
        number: usize,
        cache: &RunCache,
        host: &dyn Host,
    ) -> bool {
        if !CAN_CHANGE {
            return false;
        }
        let is_template = |path: &str| path.starts_with("/etc/cloud/templates/hosts.");
        self.has_new_template |= resource.writes(cache, host).files().any(is_template);
        let is_allowed = resource.common.allowed.has(Lint::CloudInit);
        // cloud-init's own `/etc/hosts` follows the host name too.
        let renames = resource.kind.name == "hostname";
        self.hosts
            .note_change((!is_allowed && !renames).then_some(number), host);
        self.hostname
            .note_change((!is_allowed).then_some(number), host);
        [self.hosts.cause, self.hostname.cause].contains(&Some(number))
    }

    /// One finding for both files, since they have the same remedy.
    pub(crate) fn finding(&self, host: &dyn Host) -> Option<Caused> {
        if !CAN_CHANGE || !is_enabled(host) {
            return None;
        }
        let of_hosts = self.hosts.cause(host).filter(|_| !self.has_new_template);
        let of_name = self.hostname.cause(host);
        let of_name = of_name.filter(|_| !keeps_name(host));
        let found = |number, file: &File, reason: &str, has_evidence| {
            let verb = if has_evidence { "will" } else { "may" };
            let text = format!(
                "cloud-init {verb} undo the change of {} at the next boot, since {reason}: to \
                 switch it off, create the empty file {DISABLED}",
                file.path
            );
            Some((number, finding(Lint::CloudInit, text, has_evidence)))
        };
        let comment = "/etc/hosts names manage_etc_hosts";
        match (of_hosts, of_name) {
            (Some(number), _) if writes_hosts(host) => found(
                number,
                &self.hosts,
                "it has the setting manage_etc_hosts",
                true,
            ),
            (_, Some(number)) if sets_other_name(&read(self.hostname.path, host), host) => found(
                number,
                &self.hostname,
                "its user data sets the host name",
                true,
            ),
            (Some(number), _) if self.has_comment => found(number, &self.hosts, comment, false),
            (_, Some(number)) if self.has_comment && !self.has_new_template => {
                found(number, &self.hostname, comment, false)
            }
            _ => None,
        }
    }
}

impl File {
    /// Without a `number`, the change needs no finding.
    fn note_change(&mut self, number: Option<usize>, host: &dyn Host) {
        if self.cause.is_none() {
            let now = read(self.path, host);
            match number {
                Some(_) if now != self.before => self.cause = number,
                _ => self.before = now,
            }
        }
    }

    /// `None` if a later resource has taken the change back.
    fn cause(&self, host: &dyn Host) -> Option<usize> {
        self.cause.filter(|_| read(self.path, host) != self.before)
    }
}

/// With the value `localhost`, cloud-init keeps all lines but its own.
fn writes_hosts(host: &dyn Host) -> bool {
    is_among("manage_etc_hosts:", &[YES, " template"].concat(), host)
}

/// Whether cloud-init leaves a new host name alone. It sets its own again only when the full name
/// changes, and takes that from the running machine only if no setting or meta data has one.
fn keeps_name(host: &dyn Host) -> bool {
    is_among("preserve_hostname:", YES, host)
        || effective("fqdn:", host).is_some()
        || effective("hostname:", host).is_some_and(|name| name.contains('.'))
        || name_in_meta_data(host).is_some_and(|name| !name.is_empty())
}

fn name_in_meta_data(host: &dyn Host) -> Option<String> {
    let all = json::parse(&String::from_utf8_lossy(&read(INSTANCE_DATA, host))).ok()?;
    let mut keys = ["ds", "meta_data", "local-hostname"].into_iter();
    let name = keys.try_fold(&all, |value, key| value.as_map()?.get(key))?;
    name.as_text().map(String::from)
}

/// Whether the settings give another name than `wanted`.
fn sets_other_name(wanted: &[u8], host: &dyn Host) -> bool {
    let wanted = String::from_utf8_lossy(wanted);
    effective("hostname:", host).is_some_and(|name| name != wanted.trim())
}

fn is_among(key: &str, words: &str, host: &dyn Host) -> bool {
    let value = effective(key, host).unwrap_or_default();
    words
        .split(' ')
        .any(|word| word.eq_ignore_ascii_case(&value))
}

/// The user data of the last boot overrides the drop-ins, of which the last wins, and they override
/// the main file.
fn effective(key: &str, host: &dyn Host) -> Option<String> {
    let in_drop_ins = || {
        let names = host.list(DROP_INS).ok()?;
        let mut names = names.iter().rev().filter(|name| name.ends_with(".cfg"));
        names.find_map(|name| setting(&format!("{DROP_INS}/{name}"), key, host))
    };
    (setting(USER_DATA, key, host).or_else(in_drop_ins)).or_else(|| setting(SETTINGS, key, host))
}

/// The word after `key`, in the last line of the file that starts with it.
fn setting(path: &str, key: &str, host: &dyn Host) -> Option<String> {
    let bytes = read(path, host);
    let text = String::from_utf8_lossy(&bytes);
    let value = text.lines().rev().find_map(|line| line.strip_prefix(key))?;
    Some(
        value
            .split_whitespace()
            .next()?
            .trim_matches(['"', '\''])
            .into(),
    )
}

fn is_enabled(host: &dyn Host) -> bool {
    let has = |path| matches!(exists(path, host), Ok(true));
    has(SETTINGS) && !has(DISABLED) && !has("/run/cloud-init/disabled")
}

fn read(path: &str, host: &dyn Host) -> Vec<u8> {
    text_file::read(path, host).unwrap_or_default()
}

/// Whether a type of this build can change the files. If not, the linker drops the check.
const CAN_CHANGE: bool = parts::WRITES_FILES
    || parts::has("hostname")
    || parts::has("exec")
    || parts::has("archive")
    || parts::has("package");
const YES: &str = "true yes on 1";
const SETTINGS: &str = "/etc/cloud/cloud.cfg";
const DROP_INS: &str = "/etc/cloud/cloud.cfg.d";
const USER_DATA: &str = "/var/lib/cloud/instance/cloud-config.txt";
const INSTANCE_DATA: &str = "/run/cloud-init/instance-data.json";
const DISABLED: &str = "/etc/cloud/cloud-init.disabled";
