//! Notices that /etc/hosts will not resolve a new host name.

use alloc::format;
use alloc::string::String;

use super::{Hostname, KERNEL, at_boot, name_in};
use crate::host::Host;
use crate::resource::system::text_file;
use crate::resource::{Known, Ready};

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

/// The warning for an [`outdated_name`], unless a resource of the run may write the `new` name.
pub(super) fn warning(old: &str, new: &str, known: &Known, host: &dyn Host) -> Option<String> {
    let file = text_file::read(HOSTS, host).unwrap_or_default();
    let is_other_line = |line: Ready| {
        let edited = line.edited(HOSTS, &file, Some(host));
        edited.is_some_and(|edited| lists(&edited, old) && !lists(&edited, new))
    };
    let manifests = known.run.manifests.borrow();
    let is_written = manifests
        .writers(HOSTS, known, host)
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

const HOSTS: &str = "/etc/hosts";
