//! The examples at the top of a command's help.
//!
//! `tests/cases/cli/examples-of-the-help.sh` runs those of each command, in their order.

/// The indented lines with the examples of a command such as `ccm apply`.
pub(super) fn of(command: &str) -> Option<&'static str> {
    ccm_core::need!("manual", None);
    let found = EXAMPLES.iter().find(|(name, _)| *name == command);
    found.map(|(_, lines)| *lines)
}

const EXAMPLES: &[(&str, &str)] = &[
    (
        "ccm",
        "
    ccm help manifest                     # a manifest to start from
    ccm apply --noop --diff site.yaml     # show what would change
    ccm apply --host root@gate site.yaml  # change another machine",
    ),
    (
        "ccm apply",
        "
    ccm apply --noop --diff site.yaml  # show what would change
    ccm apply site.yaml                # change this machine
    # Change another machine, and undo that if it locks you out:
    ccm apply --host root@gate --confirm-within 2m site.yaml",
    ),
    (
        "ccm check",
        "
    ccm check site.yaml
    ccm check --since old/site.yaml site.yaml  # what is no longer managed",
    ),
    (
        "ccm ensure",
        "
    ccm ensure package chrony
    ccm ensure service chrony running --enable
    ccm ensure file /etc/motd --content Welcome --host root@gate",
    ),
    (
        "ccm facts",
        "
    ccm facts host.info.hostname
    ccm facts --yaml --host root@gate",
    ),
    (
        "ccm undo",
        "
    ccm apply --undoable site.yaml  # keep a journal
    ccm undo --noop --diff          # show what would be taken back
    ccm undo",
    ),
    (
        "ccm confirm",
        "
    ccm apply --confirm-within 5m site.yaml
    ccm confirm  # from a new login",
    ),
    (
        "ccm status",
        "
    ccm status file /etc/hosts
    ccm status package chrony --json",
    ),
    (
        "ccm capture",
        "
    ccm capture -o site /etc/motd 'package#chrony' 'service#chrony' 'user#ann'
    ccm capture -o gate --host root@gate /etc/hosts",
    ),
    (
        "ccm bundle",
        "
    ccm bundle keygen -s site.key -p site.pub
    ccm bundle create site.yaml --key site.key -o site.ccm
    ccm apply --key site.pub site.ccm",
    ),
];
