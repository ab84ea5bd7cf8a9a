//! Saves and restores the kernel parameters that can break a link's connectivity. Network managers
//! and firewalls set them and do not reset them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::routing::Routing;
use crate::error::Result;
use crate::host::{Attributes, Content, Host};
use crate::resource::undo::{Stored, texts};
use crate::value::{Map, NameSet};

/// The saved parameters, each as `PATH VALUE` with a path relative to [`DIRECTORY`]. `all` comes
/// first, since it sets the value of every link.
#[derive(Debug, Default)]
pub(super) struct Parameters(Vec<String>);

impl Parameters {
    /// Reads the parameters for `all`, and for each link that has a global address.
    pub(super) fn take(routing: &Routing, host: &dyn Host) -> Self {
        // Save nothing if the parameters are mounted read-only, as in a container, since an undo
        // could not set them.
        let is_mounted = |path| matches!(host.is_mount_point(path), Ok(true));
        if is_mounted("/proc/sys") && !is_mounted(DIRECTORY) {
            return Self::default();
        }
        let mut used = NameSet::default();
        for address in routing.addresses.iter().filter(|it| it.is_global) {
            if let Some(link) = routing.link(address.link) {
                used.insert(link.name.as_str().into());
            }
        }
        let mut found = Vec::new();
        for link in ["all"].into_iter().chain(used.iter().map(|link| &**link)) {
            for (family, name) in NAMES {
                let path = format!("{family}/conf/{link}/{name}");
                found.extend(value(&path, host).map(|value| format!("{path} {value}")));
            }
        }
        Self(found)
    }

    pub(super) fn write(&self, to: &mut Map) {
        to.insert("parameters", texts(&self.0));
    }

    pub(super) fn read(stored: Stored<'_>) -> Self {
        Self(stored.texts("parameters"))
    }

    pub(super) fn differences(&self, host: &dyn Host) -> Vec<String> {
        let changed = self.all().filter(|(path, old)| differs(path, old, host));
        let text = |(path, old)| format!("{DIRECTORY}/{path} no longer has the value {old}");
        changed.map(text).collect()
    }

    /// Restores the parameters that differ. A failure does not stop the others.
    pub(super) fn restore(&self, host: &mut dyn Host) -> Result<()> {
        let mut result = Ok(());
        for (path, old) in self.all() {
            if differs(path, old, host) {
                let (path, content) = (format!("{DIRECTORY}/{path}"), old.as_bytes());
                let written = host.write(&path, Content::Bytes(content), &Attributes::default());
                result = result.and(written.map(drop));
            }
        }
        result
    }

    fn all(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().filter_map(|it| it.split_once(' '))
    }
}

fn differs(path: &str, old: &str, host: &dyn Host) -> bool {
    value(path, host).is_some_and(|now| now != old)
}

/// Reads a parameter. Returns `None` if the link is gone or the kernel lacks IPv6.
fn value(path: &str, host: &dyn Host) -> Option<String> {
    let bytes = host.read(&format!("{DIRECTORY}/{path}"), 64).ok()?;
    Some(String::from_utf8_lossy(&bytes).trim().into())
}

const DIRECTORY: &str = "/proc/sys/net";
const NAMES: [(&str, &str); 6] = [
    ("ipv4", "forwarding"),
    ("ipv4", "rp_filter"),
    ("ipv4", "arp_ignore"),
    ("ipv6", "disable_ipv6"),
    ("ipv6", "forwarding"),
    ("ipv6", "accept_ra"),
];
