//! Makes the boot that rolls back a trial use the `/etc/fstab` from before the trial.
//!
//! The boot hook needs the journal, which may be on a file system that the new fstab no longer
//! mounts, and systemd reads fstab before any unit runs. So a copy of the old fstab is installed
//! with the hook. The copy never overwrites `/etc/fstab`, because only the journal records whether
//! the trial was confirmed.

use alloc::format;
use alloc::string::String;

use crate::host::Host;
use crate::resource::system::command;
use crate::resource::system::optional::leads_somewhere;

pub(super) const FSTAB: &str = "/etc/fstab";
pub(super) const COPY: &str = "/etc/ccm-undo/fstab";

/// The unit that makes systemd read the saved fstab before it mounts anything.
///
/// Every start of a service pulls the hook in, even before the reboot. The condition on
/// `/run/ccm-trial` skips this unit then: that path exists only in the boot that began the trial.
pub(super) fn unit() -> String {
    format!(
        "[Unit]\nDescription=Mount the file systems from before a change of ccm\n\
         DefaultDependencies=no\nConditionPathExists=!/run/ccm-trial\n\
         Wants=local-fs-pre.target\nBefore=local-fs-pre.target ccm-undo.service\n\n\
         [Service]\nType=oneshot\nRemainAfterExit=yes\n\
         ExecStart=-/bin/sh -c 'cmp -s {COPY} {FSTAB} && exit; mount --bind {COPY} {FSTAB} || exit; \
         systemctl daemon-reload; umount {FSTAB}; {START}'\n"
    )
}

/// A shell line that mounts the file systems of the old fstab if ccm or its journal is missing.
pub(super) fn line(program: &str, state: &str) -> String {
    format!("[ -x {program} ] && [ -d {state}/journal ] || mount -a -O no_netdev -T {COPY}")
}

/// Makes the rest of the boot use the files that the hook has restored. Errors are ignored, since
/// the boot then goes on as it would without this step.
pub(super) fn load(has_new_fstab: bool, host: &mut dyn Host) {
    let has = |path| matches!(leads_somewhere(path, host), Ok(true));
    let (has_systemd, has_procd) = (has("/run/systemd/system"), has("/sbin/procd"));
    let mut run = |words: &[&str]| drop(command::run(words, host));
    if has_systemd {
        run(&["systemctl", "daemon-reload"]);
    }
    // OpenWrt does not read `/etc/fstab`.
    if has_new_fstab && !has_procd {
        run(&["mount", "-o", "remount", "/"]);
        run(if has_systemd {
            &["/bin/sh", "-c", START]
        } else {
            &MOUNT_ALL
        });
    }
}

/// The command that mounts the file systems that only the old fstab lists. A reload of systemd
/// alone would not mount them. Each target has its own call, since systemd 262 starts none of
/// several units if one is missing.
const START: &str = "systemctl --no-block start local-fs.target; \
                     systemctl --no-block start swap.target; \
                     systemctl --no-block start remote-fs.target";
const MOUNT_ALL: [&str; 4] = ["mount", "-a", "-O", "no_netdev"];
