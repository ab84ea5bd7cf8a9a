//! Refreshes sshd while `ssh.socket` listens for it.
//!
//! Debian's sshd then dies of a reload, and Ubuntu's socket gets the ports of sshd only when it
//! starts. So each refresh restarts both units. Open sessions are not affected.

use alloc::format;
use alloc::string::String;

use super::{INIT, value};
use crate::error::Result;
use crate::host::Host;
use crate::resource::Done;
use crate::resource::system::optional::leads_somewhere;
use crate::resource::types::service::action::Verb;
use crate::resource::types::service::unit::Unit;

/// Whether `unit` is sshd, and its socket is active.
pub(in crate::resource::types::service) fn has_socket(unit: &Unit, host: &dyn Host) -> bool {
    if unit.init.offer.name != INIT.offer.name || !matches!(&*unit.name, "ssh" | "ssh.service") {
        return false;
    }
    let shown = unit.printed(SHOW, host);
    value(&shown, "ActiveState") == "active" && value(&shown, "Triggers") == "ssh.service"
}

/// Restarts the socket and the service.
pub(super) fn restart(unit: &Unit, host: &mut dyn Host) -> Result<Done> {
    // As with a reload, a wrong configuration must not end the running server. The check needs root,
    // and a directory that exists only while the server runs.
    if host.current().0 == 0 && leads_somewhere("/run/sshd", host)? {
        unit.run("/usr/sbin/sshd -t", host)?;
    }
    let mut command = unit.command("/bin/sh -c", host);
    command.arguments.push(RESTART.into());
    command.uninterruptible = true;
    let output = host.run(&command)?;
    unit.judge(Verb::Restart, output, host)?;
    let mut done = Done::default();
    done.warnings.extend(closed_port(unit, host));
    Ok(done)
}

/// A warning if sshd is configured for a port on which the socket does not listen.
fn closed_port(unit: &Unit, host: &dyn Host) -> Option<String> {
    let socket = unit.printed(SHOW, host);
    let settings = unit.printed("/usr/sbin/sshd -T", host);
    settings.lines().find_map(|line| {
        let (_, port) = line.strip_prefix("listenaddress ")?.rsplit_once(':')?;
        // sshd reports 22 if only the socket sets a port.
        (port != "22" && !socket.contains(&format!(":{port} "))).then(|| {
            format!(
                "port {port} stays closed, because ssh.socket ignores sshd_config: set \
                 ListenStream in a drop-in of ssh.socket, or stop and disable the socket"
            )
        })
    })
}

const SHOW: &str = "systemctl show --system --property=ActiveState,Triggers,Listen ssh.socket";

/// One command, so that an interrupted run cannot leave both units stopped. The service starts even
/// if the socket fails.
const RESTART: &str = "systemctl stop ssh.socket ssh.service; systemctl reset-failed ssh.socket; \
                       systemctl start ssh.socket; code=$?; systemctl start ssh.service && exit $code";
