//! Runs the steps of an undo. The engine decides their order; this module implements each step.

use alloc::string::String;
use alloc::vec::Vec;

use super::access::{self, Programs};
use super::service::{self, Before, Services, later};
use super::undo::{Step, set_module};
use super::{Ready, RunCache};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::value::NameSet;

/// The state of an undo, which runs in two passes: over all steps in reverse order, then in the
/// original order.
pub(crate) struct Passes {
    cache: RunCache,
    services: Services,
    /// The kernel modules that the second pass has handled.
    modules: NameSet,
    /// Whether the kernel's network configuration was saved and will be restored afterwards.
    pub(crate) is_network_saved: bool,
    /// The warnings of the steps so far.
    pub(crate) warnings: Vec<String>,
}

impl Passes {
    /// Prepares an undo. `changes` yields the steps of each change. `subscribers` are the steps
    /// from [`restart`] that refresh subscribing services.
    pub(crate) fn new<'a>(subscribers: &[Step], changes: impl Iterator<Item = &'a [Step]>) -> Self {
        let mut services = Services::default();
        for before in subscribers.iter().filter_map(Step::service) {
            services.add(before, None);
        }
        for (at, steps) in changes.enumerate() {
            for before in steps.iter().filter_map(Step::service) {
                services.add(before, Some(at));
            }
        }
        Self {
            cache: RunCache::default(),
            services,
            modules: NameSet::default(),
            is_network_saved: false,
            warnings: Vec::new(),
        }
    }

    /// Runs a step of the first pass, before the files of its change are restored.
    pub(crate) fn backwards(&mut self, step: &Step, host: &mut dyn Host) -> Result<()> {
        match step {
            Step::Revert(command) => command.run(&mut self.warnings, host),
            Step::Service(before) => {
                let before = (before, self.is_network_saved);
                self.services.stop(before, &self.cache, host)
            }
            Step::Mount(before) => before.restore(host),
            Step::Swap(before) => before.restore(host),
            Step::Module(name, false) => set_module(name, false, host),
            Step::Refresh(_) | Step::Module(_, true) | Step::Accounts(_) => Ok(()),
        }
    }

    /// Ends the first pass, and makes the init system reload any units among the restored `paths`.
    pub(crate) fn turn<'a>(
        &mut self,
        paths: impl Iterator<Item = &'a str>,
        host: &mut dyn Host,
    ) -> Result<()> {
        // Clear the cache, which is stale now that the files are restored.
        self.cache = RunCache::default();
        service::load_units(paths, &self.cache, host)
    }

    /// Runs a step of the second pass. `at` is the index of the change that it belongs to.
    pub(crate) fn forwards(&mut self, at: usize, step: &Step, host: &mut dyn Host) -> Result<()> {
        match step {
            Step::Refresh(command) => {
                later::of(&self.cache).note_command();
                command.run(&mut self.warnings, host)
            }
            // Use only the first step for each module, since only it recorded the state from before
            // the run.
            Step::Module(name, was_loaded) => {
                let is_first = self.modules.insert(name.as_str().into());
                if is_first && *was_loaded {
                    set_module(name, true, host)
                } else {
                    Ok(())
                }
            }
            Step::Service(before) => self
                .services
                .start(&before.name, Some(at), &self.cache, host),
            Step::Revert(_) | Step::Mount(_) | Step::Swap(_) | Step::Accounts(_) => Ok(()),
        }
    }

    /// Ends the second pass, and returns its errors. The pass can then be repeated for the failed
    /// steps.
    pub(crate) fn check(&mut self, host: &mut dyn Host) -> Vec<Error> {
        self.services.check(&self.cache, host)
    }

    /// Starts the ssh servers that `ran` before a trial, and reloads the ssh servers among the
    /// `stale` programs. The addresses that they listen on must already be restored. Returns the
    /// errors.
    pub(crate) fn restore_servers(
        &mut self,
        ran: &[String],
        stale: Programs,
        host: &mut dyn Host,
    ) -> Vec<Error> {
        let (mut errors, mut has_socket, mut last) = (Vec::new(), false, "");
        for name in access::SERVERS.split(',') {
            let stale = stale & access::of_service(name);
            let is_due = ran.iter().any(|it| it == name)
                || (stale != 0 && Services::runs(name, host) == Some(true));
            // Skip `sshd` after `ssh`: on Debian they are the same service.
            if !is_due || (last, name) == ("ssh", "sshd") {
                continue;
            }
            last = name;
            has_socket |= name.ends_with(".socket");
            let on_change = match stale {
                0 => None,
                // Reload only without socket activation, since a socket-activated sshd may not
                // survive a reload.
                access::SSHD_CONFIG if !has_socket => Some("reload"),
                _ => Some("restart"),
            };
            errors.extend(
                self.services
                    .bring_up(name, on_change, &self.cache, host)
                    .err(),
            );
        }
        errors
    }

    /// Starts the units that `ran` before a trial, and have stopped with an ssh server. One of them
    /// may be the tunnel that leads to it. Returns the errors.
    pub(crate) fn restore_dependents(&mut self, ran: &[String], host: &mut dyn Host) -> Vec<Error> {
        let mut errors = Vec::new();
        for name in ran {
            if access::SERVERS.split(',').all(|server| server != name)
                && Services::runs(name, host) == Some(false)
            {
                errors.extend(self.services.bring_up(name, None, &self.cache, host).err());
            }
        }
        errors
    }

    /// Whether interface addresses must be flushed before a retry, because ifupdown fails to add an
    /// address that is already assigned.
    pub(crate) fn needs_bare_links(&self) -> bool {
        self.services.has_ifupdown_failed()
    }

    /// Runs the steps that may end this process, and returns their errors.
    pub(crate) fn finish(self, host: &mut dyn Host) -> Vec<Error> {
        self.services.finish(&self.cache, host)
    }

    /// Runs the second pass on a system that has not booted yet. Errors are left to the full undo
    /// that follows.
    pub(crate) fn finish_offline(self, host: &mut dyn Host) {
        self.services.set_links(host);
    }
}

impl Step {
    /// What the step does, in a few words.
    pub(crate) fn action(&self) -> &'static str {
        match self {
            Self::Revert(_) => "run its undo command",
            Self::Refresh(_) => "run it again",
            Self::Service(_) | Self::Mount(_) | Self::Swap(_) | Self::Module(..) => {
                "restore its state"
            }
            Self::Accounts(_) => "restore its entries",
        }
    }

    /// Whether the step repeats a refresh command, such as `nft -f`, that originally ran on a live
    /// system. With `--root`, such a command may fail even though the files were restored
    /// correctly.
    pub(crate) fn is_live_refresh(&self) -> bool {
        matches!(self, Self::Refresh(command) if !command.was_offline)
    }

    /// Whether the step repeats a refresh that calls `sshd -t`.
    pub(crate) fn checks_ssh_server(&self) -> bool {
        matches!(self, Self::Refresh(command) if access::checks_sshd(&command.line()))
    }

    /// As [`Passes::backwards`], on a system that does not run yet.
    pub(crate) fn roll_back_offline(&self, host: &mut dyn Host) -> Result<()> {
        let before = self.service();
        before.map_or(Ok(()), |before| before.set_links(false, host))
    }

    /// Whether this is the step of a service. The second pass tracks by itself which services need
    /// a retry.
    pub(crate) fn is_of_a_service(&self) -> bool {
        self.service().is_some()
    }

    fn service(&self) -> Option<&Before> {
        let Self::Service(before) = self else {
            return None;
        };
        Some(before)
    }
}

/// The undo step that refreshes a subscribing service. `None` if the service is not running.
pub(crate) fn restart(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Option<Step> {
    Before::of_running(resource, cache, host).map(Step::Service)
}
