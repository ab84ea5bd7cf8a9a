//! The init systems. Each has a module with its row of [`INITS`] and its [`Rules`].
//!
//! With `--root`, the target's `/sbin/init` determines the provider. ccm creates the links itself,
//! so the target may have a different architecture. The target's programs are run only for a SysV
//! script without a unit, a `START` value computed by the shell, or an `[Install]` specifier other
//! than `%i`, `%j`, `%n`, `%N` and `%p`.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Debug;

use super::action::Verb;
use super::init::{Init, Report};
use super::later::Started;
use super::script::Script;
use super::unit::Unit;
use super::{Service, check, own};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::processes::is_running;
use crate::resource::{Context, Done};

mod openrc;
pub(super) mod procd;
pub(super) mod runit;
mod runlevels;
pub(super) mod systemd;
mod sysv;

/// The init systems. If several are installed, ccm uses the running one, or else the first. For a
/// system that is not running, `/sbin/init` decides.
pub(super) static INITS: &[Init] = &[
    systemd::INIT,
    openrc::INIT,
    procd::INIT,
    sysv::INIT,
    runit::INIT,
];

/// The behaviour of an init system beyond its command lines. The defaults only use those lines.
pub(super) trait Rules: Debug + Sync {
    /// Resolves an alias to its service. Any other service is returned unchanged.
    fn resolve(&self, unit: Unit, _host: &dyn Host) -> Result<Unit> {
        Ok(unit)
    }

    /// Whether `unit` is running. `reported` is its state from the batch query, if known.
    fn runs(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report>;

    /// Whether `unit` starts at boot.
    fn boots(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        unit.ask_boots(reported, host)
    }

    /// Whether `unit` is a one-shot job. A job leaves no process, so ccm records in a marker file
    /// that it has run.
    fn is_job(&self, _unit: &Unit, _host: &dyn Host) -> Result<bool> {
        Ok(false)
    }

    /// Whether the running service `unit` has no daemon and only applies settings, as `networking`
    /// does. For such a service, a stop and a start equal a restart.
    fn only_sets_up(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        if !unit.init.has_scripts {
            return Ok(false);
        }
        let script = unit.read_script(host)?;
        // Exclude services of procd: it compares old and new settings itself, and a stop would
        // leave the firewall open until the start.
        let has_daemon = script.has_daemon() || script.value("command").is_some();
        Ok(!has_daemon && !procd::uses_procd(&script) && !is_running(&unit.name, host)?)
    }

    /// The inactive units, such as sockets and timers, that can trigger this service.
    fn idle_triggers(&self, _unit: &Unit, _host: &dyn Host) -> Vec<String> {
        Vec::new()
    }

    /// The PID of the main process of `unit`, if known.
    fn process(&self, unit: &Unit, host: &dyn Host) -> Result<Option<u32>>;

    /// Whether ccm may have to tell from a pid file if `unit` runs.
    fn reads_pid_file(&self, _unit: &Unit, _script: &Script) -> bool {
        false
    }

    /// How often the init system has restarted `unit` since its start, if it counts that.
    fn respawns(&self, _unit: &Unit, _host: &dyn Host) -> Result<Option<u32>> {
        Ok(None)
    }

    /// Whether the process of `unit` has exited since ccm has started it, and was restarted.
    fn has_respawned(&self, _unit: &Unit, _started: Started, _host: &dyn Host) -> Result<bool> {
        Ok(false)
    }

    /// Whether a reload would leave the service with a part of its old configuration.
    fn needs_restart(&self, _cx: &Context<'_, Service>, _host: &dyn Host) -> bool {
        false
    }

    /// Whether a valid reload can end the daemon once, so that it runs only after a respawn.
    fn may_respawn_after_reload(&self) -> bool {
        false
    }

    /// Whether stopping `unit` would end this run.
    fn is_own(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        own::is_own(unit, &unit.script_text(host)?, host)
    }

    /// Whether starting the service would block until this run ends.
    fn waits_for_run(&self, _unit: &Unit, _host: &dyn Host) -> Result<bool> {
        Ok(false)
    }

    /// The sort key of `unit` in a boot that runs its scripts in sequence, even if the service is
    /// not enabled. `None` for other kinds of boot.
    fn turn(&self, _unit: &Unit, _host: &dyn Host) -> Result<Option<String>> {
        Ok(None)
    }

    /// Reloads the service definitions, for init systems that cache them.
    fn load_files(&self, _unit: &Unit, _host: &mut dyn Host) -> Result<()> {
        Ok(())
    }

    /// Starts, stops, restarts or reloads a service.
    fn act(&self, unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<Done> {
        Ok(Done {
            warnings: check::warnings(&unit.act(verb, host)?, unit.allowed),
            ..Done::default()
        })
    }

    /// Like [`Rules::act`], but runs in the background and continues after this process exits.
    fn act_detached(&self, unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<()> {
        own::detach(unit, verb, host)
    }

    /// How `verb` is written in this init system's command lines.
    fn words(&self, verb: Verb) -> &'static str {
        verb.words()
    }

    /// Enables or disables a service at boot.
    fn enable(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        unit.enable(enable, host)
    }

    /// As [`Rules::boots`], but reads only files. Override this if `boots` runs a command.
    fn read_links(&self, unit: &Unit, host: &dyn Host) -> Result<Report> {
        self.boots(unit, None, host)
    }

    /// The paths of the links and files that `enable` and `mask` create or remove, directly or
    /// through a command.
    fn link_paths(&self, wanted: &Service, unit: &Unit, host: &dyn Host) -> Result<Vec<String>>;

    /// As [`Rules::enable`], without a command where that is possible.
    fn set_links(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()>;
}
