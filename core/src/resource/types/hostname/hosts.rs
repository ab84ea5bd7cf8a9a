//! Makes /etc/hosts resolve a new host name, or notices that it will not.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

use super::{Hostname, KERNEL, at_boot, name_in};
use crate::host::Host;
use crate::resource::system::text_file;
use crate::resource::{Ready, RunCache};
use crate::text::lines;

/// The name that `new` is about to replace, if /etc/hosts has only that one.
pub(super) fn outdated_name(wanted: &Hostname, new: &str, host: &dyn Host) -> Option<String> {
    let running = (!host.is_in_chroot()).then(|| Some(name_in(&host.read(KERNEL, 4096).ok()?)));
    let stored = wanted.persist.then(|| at_boot(host));
    let mut names = running.flatten().into_iter().chain(stored.flatten());
    // The line of `localhost` must stay as it is.
    let is_replaced = |old: &str| old != new && old.split('.').next() != Some("localhost");
    let old = names.find(|old| is_replaced(old) && is_listed(old, host))?;
    (!is_listed(new, host)).then_some(old)
}

/// The [`outdated_name`] that this run replaces in the line `127.0.1.1`, since no other resource
/// writes the file.
pub(super) fn replaced_name(
    wanted: &Hostname,
    new: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<String> {
    let old = outdated_name(wanted, new, host).filter(|_| wanted.persist)?;
    let file = text_file::read(HOSTS, host).ok()?;
    let manifests = cache.run.manifests.borrow();
    let is_written = manifests.writers(HOSTS, cache, host).next().is_some();
    (!is_written && with_new_name(&file, &old, new) != file).then_some(old)
}

/// Replaces the name `old` in the line `127.0.1.1`, also before a domain.
pub(super) fn with_new_name(file: &[u8], old: &str, new: &str) -> Vec<u8> {
    let renamed = |word: &str| match word.split_at_checked(old.len()) {
        Some((name, "")) if name.eq_ignore_ascii_case(old) => String::from(new),
        Some((name, domain)) if name.eq_ignore_ascii_case(old) && domain.starts_with('.') => {
            [new, if new.contains('.') { "" } else { domain }].concat()
        }
        _ => word.into(),
    };
    let mut result = Vec::new();
    for line in lines::split(file) {
        let end = line.iter().position(|byte| *byte == b'#');
        let (entry, comment) = line.split_at(end.unwrap_or(line.len()));
        match str::from_utf8(entry) {
            Ok(entry) if entry.split_ascii_whitespace().next() == Some("127.0.1.1") => {
                for piece in entry.split_inclusive(char::is_whitespace) {
                    let (word, space) = piece.split_at(piece.trim_end().len());
                    result.extend_from_slice((renamed(word) + space).as_bytes());
                }
                result.extend_from_slice(comment);
            }
            _ => result.extend_from_slice(line),
        }
    }
    result
}

/// Returns the first name on a line of /etc/hosts, if the line lists `host_name`. Ignores
/// `localhost`, which does not identify a machine.
#[must_use]
pub fn canonical(line: &str, host_name: &str) -> Option<String> {
    let mut words = line.split('#').next()?.split_ascii_whitespace();
    let address = words.next()?;
    let is_own = |name: &&str| name.split('.').next() != Some("localhost");
    let first = words.clone().next().filter(is_own)?;
    let is_named = words.any(|name| name.eq_ignore_ascii_case(host_name));
    (is_named && address.parse::<IpAddr>().is_ok()).then(|| first.into())
}

/// The warning for an [`outdated_name`], unless a resource of the run may write the `new` name.
pub(super) fn warning(old: &str, new: &str, cache: &RunCache, host: &dyn Host) -> Option<String> {
    let file = text_file::read(HOSTS, host).unwrap_or_default();
    let is_other_line = |line: Ready| {
        let edited = line.edited(HOSTS, &file, Some(host));
        edited.is_some_and(|edited| lists(&edited, old) && !lists(&edited, new))
    };
    let manifests = cache.run.manifests.borrow();
    let is_written = manifests
        .writers(HOSTS, cache, host)
        .any(|(resource, world)| {
            !(resource.is_part() && resource.preview(world, host).is_ok_and(is_other_line))
        });
    (!is_written).then(|| {
        format!(
            "{HOSTS} has only the old name {old}, so sudo and `hostname -f` may not resolve the \
             new name: replace it there with a `line` resource"
        )
    })
}

fn is_listed(name: &str, host: &dyn Host) -> bool {
    lists(&text_file::read(HOSTS, host).unwrap_or_default(), name)
}

fn lists(file: &[u8], name: &str) -> bool {
    String::from_utf8_lossy(file).lines().any(|line| {
        let entry = line.split('#').next().unwrap_or_default();
        let mut names = entry.split_ascii_whitespace().skip(1);
        names.any(|listed| listed.eq_ignore_ascii_case(name))
    })
}

pub(super) const HOSTS: &str = "/etc/hosts";
