//! Runs the steps of an undo in their order.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::network::Snapshot;
use super::{Change, Changes, Etc, Preserve};
use crate::error::{Error, Result};
use crate::host::{Host, Rollback};
use crate::resource::access;
use crate::resource::programs::Hooks;
use crate::resource::rollback::Passes;
use crate::resource::system::command;
use crate::resource::undo::Step;
use crate::value::NameSet;

/// The result of an undo.
#[derive(Debug, Default)]
pub struct Undone {
    /// The steps that have failed, the remaining network differences, and the changes that cannot
    /// be undone.
    pub errors: Vec<Error>,
    /// Changes that may remain, although no step has failed.
    pub warnings: Vec<String>,
    /// Whether rebooting with the restored files may fix one of the errors.
    pub needs_reboot: bool,
}

/// How a run is undone.
#[derive(Debug, Default, Clone, Copy)]
pub struct Options {
    /// Whether to restore the network: true if the run is unconfirmed and the machine has not
    /// rebooted.
    pub is_on_trial: bool,
    /// Whether the files were already restored during boot, before services started.
    pub has_booted: bool,
    /// A wrapper for repeating a refresh, which reverts whatever the refresh writes below `/etc`.
    pub preserve: Option<Preserve>,
}

/// Runs all steps of an undo.
pub(super) fn take(changes: &Changes, options: Options, machine: &mut dyn Rollback) -> Undone {
    let network = changes.network.as_ref().filter(|_| options.is_on_trial);
    let mut passes = changes.passes();
    passes.is_network_saved = network.is_some_and(|it| it.gap().is_none());
    let tunnel = changes.save_tunnel(machine.host());
    let hooks = Hooks::before_undo(machine.host());
    let mut errors = backwards(changes, &mut passes, machine);
    let host = machine.host();
    let mut warnings = Vec::new();
    if let Some(mut tunnel) = tunnel {
        errors.extend(tunnel.follow(host).err());
        warnings = tunnel.warnings;
    }
    let mut forwards = Forwards {
        changes,
        options,
        passes,
        left: (0..changes.all.len()).collect(),
        checks: Some(Vec::new()),
        warnings,
    };
    let mut failed = forwards.take(host);
    let restored = changes.programs();
    let stale = if options.has_booted { 0 } else { restored };
    let servers = changes.servers.as_deref().filter(|_| !host.is_offline());
    let reloads = servers.is_some() && changes.all.iter().any(Change::needs_reloads);
    if reloads {
        forwards
            .warnings
            .extend(access::reload_network(stale, host));
    }
    let steps: Vec<&Step> = changes
        .all
        .iter()
        .flat_map(|change| &change.steps)
        .collect();
    errors.extend(hooks.after_undo(&steps, &changes.subscribers, reloads, host));
    if !options.has_booted {
        errors.extend(activate_profiles(changes, host));
    }
    match network {
        Some(network) if changes.acts() => {
            let mut restored = network.restore(host);
            // Retry the failed steps: a daemon may have failed only because its address was
            // missing.
            if restored.was_needed && !failed.is_empty() {
                if forwards.passes.needs_bare_links() {
                    network.remove_addresses(host);
                }
                failed = forwards.take(host);
                restored = network.restore(host);
            }
            failed.append(&mut restored.errors);
        }
        Some(network) => forwards.warnings.extend(left_alone(network, host)),
        None => {}
    }
    errors.append(&mut failed);
    forwards.warnings.append(&mut forwards.passes.warnings);
    // Restore the ssh servers only if the trial is unconfirmed, or the undo restores their files.
    // After a trial is confirmed, somebody may have stopped a server on purpose.
    if let Some(ran) = servers
        && (options.is_on_trial || options.has_booted || access::has_server(restored))
    {
        errors.extend(forwards.passes.restore_servers(ran, stale, host));
        if options.is_on_trial {
            errors.extend(forwards.passes.restore_dependents(ran, host));
        }
    }
    forwards.left = forwards.checks.take().unwrap_or_default();
    errors.extend(forwards.take_left(host));
    errors.extend(forwards.passes.finish(host));
    let needs_reboot = !errors.is_empty();
    let gap = network.filter(|_| changes.acts()).and_then(Snapshot::gap);
    errors.extend(gap.map(Error::invalid));
    errors.extend(changes.all.iter().filter_map(Change::unsaved));
    changes.name_exceptions(&mut errors, &mut forwards.warnings);
    errors.extend(irreversible(&changes.all));
    Undone {
        errors,
        warnings: forwards.warnings,
        needs_reboot,
    }
}

fn backwards(changes: &Changes, passes: &mut Passes, machine: &mut dyn Rollback) -> Vec<Error> {
    let mut errors = Vec::new();
    for change in changes.all.iter().rev() {
        let host = machine.host();
        for step in change.steps.iter().rev() {
            let taken = passes.backwards(step, host);
            errors.extend(taken.err().map(|error| change.blame(error)));
        }
        // Restore accounts after the steps, since an `undo` command such as `userdel` needs the
        // account to still exist.
        let restored = change.restore_accounts(host);
        errors.extend(restored.err().map(|error| change.blame(error)));
        change.restore(&mut |at| machine.restore(at), &mut errors);
    }
    errors.extend(passes.turn(paths(changes), machine.host()).err());
    errors
}

/// Connects with the restored network profiles that the run has activated.
fn activate_profiles(changes: &Changes, host: &mut dyn Host) -> Vec<Error> {
    let restored: Vec<&str> = paths(changes).collect();
    let mut errors = Vec::new();
    for change in &changes.all {
        for activation in &change.activations {
            let repeated = Hooks::repeat_activation(activation, &restored, host);
            errors.extend(repeated.err().map(|error| change.blame(error)));
        }
    }
    errors
}

fn paths(changes: &Changes) -> impl Iterator<Item = &str> {
    let all = changes.all.iter().flat_map(|change| &change.paths);
    all.map(|(path, _)| &**path)
}

/// The second pass. Running it again retries the failed steps.
struct Forwards<'a> {
    changes: &'a Changes,
    options: Options,
    passes: Passes,
    /// The indices of the changes whose steps still have to run.
    left: Vec<usize>,
    /// The changes whose check of the ssh server has failed. They are repeated once it runs again,
    /// because the check needs a directory that goes with the service.
    /// `None` during that last attempt.
    checks: Option<Vec<usize>>,
    warnings: Vec<String>,
}

impl Forwards<'_> {
    fn take(&mut self, host: &mut dyn Host) -> Vec<Error> {
        let mut errors = self.take_left(host);
        errors.extend(self.passes.check(host));
        errors
    }

    fn take_left(&mut self, host: &mut dyn Host) -> Vec<Error> {
        let mut errors = Vec::new();
        for at in core::mem::take(&mut self.left) {
            let (change, known) = (&self.changes.all[at], errors.len());
            for step in &change.steps {
                match self.take_step(at, step, &mut errors, host) {
                    Err(error) if host.is_offline() && step.is_live_refresh() => {
                        let resource = &change.resource;
                        self.warnings.push(format!(
                            "{resource} failed under --root (if it writes files, run it again \
                             once that system has booted): {error}"
                        ));
                    }
                    Err(_) if self.checks.is_some() && step.checks_ssh_server() => {
                        self.checks.get_or_insert_default().push(at);
                    }
                    Err(_) if change.has_new_files => self.warn_of(change),
                    taken => errors.extend(taken.err().map(|error| change.blame(error))),
                }
            }
            // Keep the steps of services for a retry too: a daemon can still die after its start.
            if errors.len() > known || change.steps.iter().any(|it| it.is_of_a_service()) {
                self.left.push(at);
            }
        }
        errors
    }

    /// Runs one step of the second pass, and reverts what a refresh writes below `/etc`: a command
    /// such as `ufw enable` makes its change again, whatever the old files say.
    fn take_step(
        &mut self,
        at: usize,
        step: &Step,
        errors: &mut Vec<Error>,
        host: &mut dyn Host,
    ) -> Result<()> {
        let change = &self.changes.all[at];
        Hooks::before_step(step, paths(self.changes), host);
        let writes = matches!(step, Step::Refresh(_)) && change.etc != Etc::Same;
        let Some(preserve) = self.options.preserve.filter(|_| writes) else {
            return self.passes.forwards(at, step, host);
        };
        let mut taken = Ok(());
        if self.options.has_booted && change.etc >= Etc::Changed {
            // Skip the command: after a reboot there is no network snapshot to revert its firewall
            // rules or addresses.
            let resource = &change.resource;
            self.warnings.push(format!(
                "{resource} was not rerun after the reboot, since it writes below /etc or to the \
                 login's keys, or was cut short. Its other changes are not undone"
            ));
        } else {
            let preserved = preserve(&self.changes.keys, &mut || {
                taken = self.passes.forwards(at, step, host)
            });
            errors.extend(preserved.err().map(|error| change.blame(error)));
        }
        taken
    }

    /// Warns that a refresh has failed because its files are gone. A command with an `undo` needs
    /// no warning, since it was reverted already.
    fn warn_of(&mut self, change: &Change) {
        if matches!(change.steps.first(), Some(Step::Refresh(_))) {
            let but = if self.passes.is_network_saved {
                " (other than network changes)"
            } else {
                ""
            };
            self.warnings.push(format!(
                "{} failed when rerun after the undo removed its new files, so its earlier \
                 effects{but} may remain",
                change.resource
            ));
        }
    }
}

/// Warnings about network changes that other programs made during a trial that only changed files.
fn left_alone(network: &Snapshot, host: &dyn Host) -> impl Iterator<Item = String> {
    let differences = network.compare(host).into_iter();
    differences
        .map(|it| format!("{it}; this difference was not undone, since the run only changed files"))
}

/// An error for each resource whose change cannot be undone.
fn irreversible(changes: &[Change]) -> Vec<Error> {
    let (mut errors, mut named) = (Vec::new(), NameSet::default());
    for change in changes {
        if let Some(reason) = &change.irreversible
            && named.insert(change.resource.as_str().into())
        {
            let text = format!("{} stays: {reason}", change.resource);
            errors.push(Error::invalid(text));
        }
    }
    errors
}

/// Asks the init system for a reboot.
///
/// # Errors
/// When the command is missing or fails, and in a chroot, where the kernel belongs to another
/// system.
pub fn reboot(host: &mut dyn Host) -> Result<()> {
    if host.is_in_chroot() {
        return Err(Error::invalid("ccm is running in a chroot"));
    }
    let program = command::locate("reboot", host);
    command::run(&[program.as_deref().unwrap_or("reboot")], host)
}
