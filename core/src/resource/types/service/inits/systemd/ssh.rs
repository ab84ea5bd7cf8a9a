//! Refreshes sshd while `ssh.socket` listens for it.
//!
//! Debian's sshd then dies of a reload, and Ubuntu's socket gets the ports of sshd only when it
//! starts. So each refresh restarts both units. Open sessions are not affected. Units that depend
//! on them, such as a tunnel, keep running or are started again.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{INIT, dependents, order, value};
use crate::error::{Error, Lint, Result};
use crate::host::Host;
use crate::resource::system::optional::leads_somewhere;
use crate::resource::types::service::action::Verb;
use crate::resource::types::service::inits::INITS;
use crate::resource::types::service::unit::Unit;
use crate::resource::{Done, provider, review};

/// Whether `unit` is sshd, and its socket is active. A failed socket counts if sshd requires it,
/// since an ordinary restart would then leave no server.
pub(in crate::resource::types::service) fn has_socket(unit: &Unit, host: &dyn Host) -> bool {
    if unit.init.info.name != INIT.info.name || !is_service(&unit.name) {
        return false;
    }
    let shown = unit.printed(SHOW, host);
    let is_required = || {
        value(&shown, "RequiredBy")
            .split(' ')
            .any(|name| name == SERVICE)
    };
    let state = value(&shown, "ActiveState");
    value(&shown, "Triggers") == SERVICE
        && (state == "active" || (state == "failed" && is_required()))
}

/// Whether `unit` is sshd with a socket, and the unit that runs ccm would stop with them.
pub(super) fn ends_run(unit: &Unit, host: &dyn Host) -> Result<bool> {
    let is_dependent =
        |own: String| dependents::running(unit, BOTH, dependents::ALL, host).contains(&own);
    Ok(has_socket(unit, host) && order::own_unit(host)?.is_some_and(is_dependent))
}

/// The running units, such as tunnels, that stop with sshd or its socket.
pub(crate) fn running_dependents(host: &dyn Host) -> Vec<String> {
    let is_systemd =
        provider::choose(INITS, None, host).is_ok_and(|init| init.info.name == INIT.info.name);
    match Unit::find(SERVICE, &INIT, host) {
        Ok(unit) if is_systemd => {
            let names = "ssh.socket ssh.service sshd.socket sshd.service";
            dependents::running(&unit, names, dependents::ALL, host)
        }
        _ => Vec::new(),
    }
}

/// Restarts the socket and the service, for a restart or a reload.
pub(super) fn refresh(unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<Done> {
    // As with a reload, a wrong configuration must not end the running server. The check needs root,
    // and a directory that exists only while the server runs.
    if host.current().0 == 0 && leads_somewhere("/run/sshd", host)? {
        unit.run("/usr/sbin/sshd -t", host)?;
    }
    // Only a restart is passed on to the units that depend on the service.
    let start = if verb == Verb::Restart {
        "restart"
    } else {
        "start"
    };
    let mut command = unit.command("/bin/sh -c", host);
    command.arguments.extend([REFRESH.into(), start.into()]);
    command
        .arguments
        .extend(dependents::running(unit, BOTH, dependents::BOUND, host));
    command.uninterruptible = true;
    let output = host.run(&command)?;
    unit.judge(Verb::Restart, output, host)?;
    Ok(Done::default())
}

/// Whether a name is that of sshd's unit.
pub(in crate::resource::types::service) fn is_service(name: &str) -> bool {
    matches!(name, "ssh" | SERVICE)
}

/// The finding that the socket ignores a setting of sshd.
pub(super) fn finding(host: &dyn Host) -> Option<Error> {
    let unit = Unit::find(SERVICE, &INIT, host).ok()?;
    let settings = has_socket(&unit, host).then(|| unit.printed("/usr/sbin/sshd -T", host))?;
    let text = ignored_setting(&settings, &unit.printed(SHOW, host))?;
    Some(review::finding(Lint::SshSocket, text, true))
}

/// A message if the socket does not listen where sshd is configured to. `settings` is the output of
/// `sshd -T`, and `socket` that of [`SHOW`].
fn ignored_setting(settings: &str, socket: &str) -> Option<String> {
    // OpenSSH 10.6 prints its keywords in mixed case.
    let settings = &settings.to_ascii_lowercase();
    let is_any = |address: &str| matches!(address, "0.0.0.0" | "[::]");
    let (mut wanted, mut open) = (
        endpoints(settings, "listenaddress "),
        endpoints(socket, "Listen="),
    );
    let is_limited =
        wanted.clone().next().is_some() && !wanted.clone().any(|(address, _)| is_any(address));
    let result = wanted.find_map(|(address, port)| {
        // sshd reports 22 if only the socket sets a port.
        let mut on_port = open
            .clone()
            .filter(|(_, open)| port == "22" || *open == port)
            .peekable();
        if on_port.peek().is_none() {
            return (port != "22").then(|| format!("port {port} stays closed"));
        }
        // The two programs write the interface of a link-local address differently.
        let is_met =
            is_any(address) || address.contains('%') || on_port.any(|(open, _)| open == address);
        (!is_met).then(|| format!("address {address} is not used"))
    });
    let result = result.or_else(|| {
        let (_, port) = open.find(|(address, _)| is_limited && is_any(address))?;
        Some(format!("port {port} stays open on all addresses"))
    })?;
    Some(format!(
        "{result}, because ssh.socket ignores sshd_config: set ListenStream in a drop-in of \
         ssh.socket, or stop and disable the socket and restart ssh"
    ))
}

/// The address and port in each line that starts with `key`.
fn endpoints<'a>(text: &'a str, key: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> + Clone {
    text.lines()
        .filter_map(move |line| line.strip_prefix(key)?.split(' ').next()?.rsplit_once(':'))
}

const SERVICE: &str = "ssh.service";
const BOTH: &str = "ssh.socket ssh.service";
const SHOW: &str =
    "systemctl show --system --property=ActiveState,Triggers,Listen,RequiredBy ssh.socket";

/// One command, so that an interrupted run cannot leave the units stopped. `$0` is the verb that
/// starts the service, and the arguments are the units that stop although requirements are ignored.
/// If the socket fails, the service starts without it, even where it requires the socket.
const REFRESH: &str = "alone=--job-mode=ignore-requirements mode=
systemctl stop $alone ssh.socket ssh.service
systemctl reset-failed ssh.socket \"$@\" 2>/dev/null
if systemctl start ssh.socket; then systemctl $0 ssh.service
else mode=$alone; systemctl start $alone ssh.service; false; fi
code=$?
[ $# = 0 ] || systemctl start $mode -- \"$@\" && exit $code";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_socket_must_listen_where_sshd_would() {
        for (sshd, socket, expected) in [
            ("[::]:22 0.0.0.0:22", "[::]:22", ""),
            ("[::]:22 0.0.0.0:22", "127.0.0.1:2200", ""),
            ("127.0.0.1:22", "127.0.0.1:2200", ""),
            ("[::1]:2200 127.0.0.1:22", "127.0.0.1:22 [::1]:2200", ""),
            ("", "[::]:22", ""),
            ("0.0.0.0:2200", "[::]:22", "port 2200 stays closed"),
            ("127.0.0.1:22", "[::]:22", "address 127.0.0.1 is not used"),
            (
                "127.0.0.1:22",
                "127.0.0.10:22",
                "address 127.0.0.1 is not used",
            ),
            (
                "[::1]:2200",
                "[::]:22 [::1]:2200",
                "port 22 stays open on all addresses",
            ),
        ] {
            let lines = |all: &str, start: &str, end: &str| -> String {
                all.split_whitespace()
                    .map(|one| [start, one, end].concat())
                    .collect()
            };
            let warning = ignored_setting(
                &lines(sshd, "listenaddress ", "\n"),
                &lines(socket, "Listen=", " (Stream)\n"),
            );
            let warning = warning.unwrap_or_default();
            assert_eq!(warning.split(',').next(), Some(expected), "{sshd}");
        }
    }
}
