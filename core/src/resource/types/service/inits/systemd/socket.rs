//! Starts a systemd socket unit whose service is already running.
//!
//! systemd refuses to start such a socket, so a restart leaves the socket stopped. Debian's
//! `ssh.socket` has no dependency that would stop `ssh.service` with it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Rules, Systemd, dependents, forget_failures, show, value};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::Done;
use crate::resource::types::service::action::Verb;
use crate::resource::types::service::init::Answer;
use crate::resource::types::service::unit::Unit;

/// The running units that a failed restart of a socket leaves stopped. Empty for other changes.
pub(super) fn dependents(socket: &Unit, verb: Verb, host: &dyn Host) -> Vec<String> {
    if verb != Verb::Restart || !socket.name.ends_with(".socket") {
        return Vec::new();
    }
    dependents::running(socket, &socket.name, dependents::ALL, host)
}

/// Retries a socket's failed start or restart: stops its service, starts the socket, and starts the
/// service again, with all that depends on either. `stopped` is the result of [`dependents()`].
/// Returns `error` if the unit is not a socket, or its service is not running or runs ccm.
pub(super) fn retry(
    socket: &Unit,
    verb: Verb,
    error: Error,
    mut stopped: Vec<String>,
    host: &mut dyn Host,
) -> Result<Done> {
    if !socket.name.ends_with(".socket") || !matches!(verb, Verb::Start | Verb::Restart) {
        return Err(error);
    }
    let shown = show(socket, "Triggers", host);
    let name = value(&shown, "Triggers");
    if !name.ends_with(".service") {
        return Err(error);
    }
    let service = Unit::find(name, socket.init, host)?;
    if service.runs(host)?.answer != Answer::Yes || Systemd.is_own(&service, host)? {
        return Err(error);
    }
    stopped.extend(dependents::running(&service, name, dependents::ALL, host));
    service.act(Verb::Stop, host)?;
    forget_failures(socket, Verb::Start, host);
    let started = socket.act(Verb::Start, host);
    // The service was running, so start it again even if the socket has failed.
    let mut is_back = service.act(Verb::Start, host).map(drop);
    if !stopped.is_empty() {
        let names = stopped.join(" ");
        // Reset the start rate limit. The command fails if one of the units is not loaded.
        let _ = socket.run(&format!("systemctl reset-failed --system -- {names}"), host);
        is_back = is_back.and(socket.run(&format!("systemctl start --system -- {names}"), host));
    }
    started.and(is_back)?;
    Ok(Done {
        warnings: Vec::from([format!(
            "{name} was restarted, since its socket cannot start while the service is running"
        )]),
        ..Done::default()
    })
}
