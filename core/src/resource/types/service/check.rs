//! Runs the configuration check of a service, and turns the output of its script into warnings.
//!
//! The script of OpenWrt's firewall exits 0 when nft refuses the rules, and the next boot then
//! loads no rules. So a service with a row in [`Init::checks`](super::Init) is checked in every
//! run. Scripts report skipped settings only on standard error, so those lines become warnings.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::init::Answer;
use super::unit::{Unit, refused};
use super::{Ensure, Service, State};
use crate::error::{Allowed, Result};
use crate::host::{Host, Output};
use crate::resource::Context;
use crate::resource::system::relay;
use crate::text::printed::condensed;

/// Checks the configuration of a service that should run now or after the next boot. Returns the
/// check's warnings.
///
/// # Errors
/// When the check fails.
pub(super) fn run(
    wanted: &Service,
    cx: &Context<'_, Service>,
    seen: &State,
    host: &dyn Host,
) -> Result<Vec<String>> {
    let name = &*cx.common.name;
    let Some((_, line)) = cx.provider.checks.iter().find(|(of, _)| *of == name) else {
        return Ok(Vec::new());
    };
    let is_in_use = match wanted.ensure {
        Some(ensure) => ensure == Ensure::Running,
        None if cx.options.refresh && seen.runs.answer == Answer::Yes => true,
        None => wanted.enable.unwrap_or(seen.runs.answer == Answer::Yes),
    };
    // The check queries the kernel, so it needs root and a running system.
    if !is_in_use || seen.runs.answer == Answer::Unknown || host.current().0 != 0 {
        return Ok(Vec::new());
    }
    // A check takes as long as a reload, so it gets the time limit of a change.
    let command = Unit::find(name, cx.provider, host)?.command(line, host);
    if host.find(&command.program).is_none() {
        return Ok(Vec::new());
    }
    let mut output = host.ask(&command)?;
    if output.code == 0 {
        return Ok(warnings(&output, cx.common.allowed));
    }
    let said = String::from_utf8_lossy(&output.stderr);
    let said = said.split_inclusive('\n').filter(|line| !is_harmless(line));
    output.stderr = said.collect::<String>().into();
    let error = refused(&command, &output, "");
    // Only warn in a dry run: the check saw the old files, which an earlier resource might have
    // fixed.
    if cx.options.noop && cx.cache.services.may_be_outdated.get() {
        return Ok([format!(
            "with the old files (a dry run writes none), {error}"
        )]
        .into());
    }
    Err(error.doing("the service refuses its configuration"))
}

/// Turns a successful command's standard error into warnings.
pub(super) fn warnings(output: &Output, allowed: Allowed) -> Vec<String> {
    if output.code != 0 {
        return Vec::new();
    }
    let text = condensed(&String::from_utf8_lossy(&output.stderr));
    let lines = text.lines().map(str::trim);
    let mut lines = lines.filter(|line| !line.is_empty() && !is_harmless(line));
    relay::named(&relay::warnings("the service", &mut lines), allowed)
}

fn is_harmless(line: &str) -> bool {
    HARMLESS.iter().any(|part| line.contains(part))
}

/// Substrings of harmless init script messages, which do not become warnings.
const HARMLESS: [&str; 28] = [
    // OpenRC: each restart of `networking`.
    "you are stopping a boot service",
    // fw4: a disabled section, rules included by a package, a start after hotplug has already
    // started it, and a port forward that lacks `dest` or an uplink address.
    "is disabled, ignoring section",
    "Automatically including",
    "appears to be already loaded",
    "does not specify a destination, assuming",
    "cannot be determined, disabling reflection",
    // fw4: the includes of packages that also work with fw3.
    "option 'reload' is not supported by fw4",
    // fw3, up to OpenWrt 21.02, lists all that it does, and each uplink that is down.
    "* Clearing IPv",
    "* Flushing IPv",
    "* Flushing conntrack",
    "* Populating IPv",
    "* Rule '",
    "* Rule #",
    "* Redirect '",
    "* Redirect #",
    "* NAT '",
    "* NAT #",
    "* Forward '",
    "* Zone '",
    "* Set tcp_",
    "* Running script '",
    "* Loading include '",
    "Unable to locate ipset utility",
    "cannot resolve device of network",
    // dnsmasq on OpenWrt looks for another DHCP server.
    "udhcpc: ",
    // The restart of a service that procd does not list, before and since OpenWrt 22.03.
    "Command failed: Not found",
    "Command failed: ubus call service delete",
    // OpenRC: a start of a service that is already running.
    "has already been started",
];

#[cfg(test)]
mod tests {
    use super::*;

    fn of(stderr: &str) -> Vec<String> {
        let output = Output {
            stderr: stderr.into(),
            ..Output::default()
        };
        warnings(&output, Allowed::default())
    }

    #[test]
    fn each_line_that_matters_is_one_warning() {
        let skipped = "[!] Section @rule[1] (Block) skipped due to invalid options\n";
        let disabled = "[!] Section @rule[2] (Old) is disabled, ignoring section\n\n";
        assert_eq!(
            of(&[skipped, disabled, skipped].concat()),
            [format!(
                "the service says: {} [program-output]",
                skipped.trim()
            )]
        );
    }

    #[test]
    fn a_flood_of_lines_is_counted() {
        let warnings = of(&(0..25).map(|at| format!("{at}\n")).collect::<String>());
        assert_eq!(
            warnings[20..],
            ["the service has printed 5 more lines [program-output]"]
        );
    }
}
