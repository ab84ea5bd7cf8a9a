//! The general exit codes of `ccm`. The codes for a run's result are in
//! [`ccm_core::engine::summary`].

/// The command has succeeded.
pub(crate) const SUCCESS: u8 = 0;
/// The command failed before any resource could run, a check failed, or output was lost.
pub(crate) const FAILURE: u8 = 1;
/// The run has stopped for a reboot.
pub(crate) const REBOOT: u8 = 8;
/// ccm panicked, which is a bug, or ran out of memory.
pub(crate) const FAULT: u8 = 101;

/// The exit codes that do not come from a summary, and their meanings, for the documentation.
pub(crate) const CODES: &[(u8, &str)] = &[
    (
        FAILURE,
        "nothing could be run: wrong flags or connection, an error in the manifest, its data or its files, or `--select` matches nothing; or the output could not be written",
    ),
    (
        REBOOT,
        "the run has stopped at a command with `reboots: true`: apply again after the boot",
    ),
    (
        FAULT,
        "a fault in ccm itself, or no memory was left; the message says what becomes of the run",
    ),
];
