//! The groups in which help shows the flags of a command.

use crate::flag::{Command, Flag};

/// The heading of the flags that no other group lists.
pub(super) const USUAL: &str = "Options";
const SSH: &str = "Options for ssh";

/// The headings in their order, each with its flags.
pub(super) const GROUPS: [(&str, &str); 7] = [
    (USUAL, ""),
    (SSH, "--host --sudo --jobs --ssh --binaries --confirm-at"),
    (
        "Options for undo",
        "--undoable --undo-on-failure --confirm-within --allow-irreversible --reboot-if-needed",
    ),
    (
        "Options for data",
        "--fact --flat-facts --facts --skip-facts --no-read-env --hiera",
    ),
    (
        "Options for tarballs and bundles",
        "--manifest --key --allow-rollback --node",
    ),
    (
        "Options for a fleet",
        "--context --registration --registration-destination --report-to",
    ),
    (
        "Options for special cases",
        "--noop-guards --detailed-exitcodes --remount --lock-timeout --no-sync --monitor-only \
         --no-report --not-booted",
    ),
];

/// The heading of a flag. Only commands that run resources have enough flags for all groups.
pub(super) fn heading(command: &Command, flag: &Flag) -> &'static str {
    let is_run = command.flags.iter().any(|flag| flag.long == "--undoable");
    let group = GROUPS.iter().find(|(heading, flags)| {
        (is_run || *heading == SSH) && flags.split(' ').any(|long| long == flag.long)
    });
    group.map_or(USUAL, |(heading, _)| heading)
}
