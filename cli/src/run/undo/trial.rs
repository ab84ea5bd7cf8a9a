//! Starts a trial's watcher and installs its boot hook, before the first change.

use std::cell::RefCell;
use std::time::Duration;

use ccm_core::remote::Message;
use ccm_core::resource::service::Hook;
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::boot_script;
use ccm_platform::remote::boot_copy;
use ccm_platform::watcher::{self, Progress, Watcher};

use super::{Memo, record, remove_hook};
use crate::console::logger::Console;
use crate::console::problem;

/// The hook for the next boot, or the reason why the machine cannot have one.
pub(super) type PlannedHook = std::result::Result<Hook, String>;

/// The settings of a trial.
pub(super) struct Trial {
    pub(super) time: Duration,
    pub(super) hook: PlannedHook,
    pub(super) is_risky: bool,
    /// A host handle whose changes are not recorded in the journal.
    pub(super) host: RefCell<Linux>,
    pub(super) console: Console,
}

/// Chooses the hook. If ccm is not installed, the hook runs a copy, or a script where the copy would
/// wear the flash or not fit. `needs_ccm` rules the script out.
pub(super) fn plan_hook(needs_ccm: bool, host: &Linux) -> PlannedHook {
    let plan = || {
        let (program, state) = watcher::paths_for_boot()?;
        let mut hook = Hook::choose(&program, &state, host)?;
        if !boot_copy::is_needed_for(&program) {
            return Ok(hook);
        }
        let room = boot_copy::require_room();
        let has_script = !needs_ccm
            && (room.is_err() || boot_copy::is_on_flash())
            && boot_script::can_run()
            && hook.use_script(boot_script::is_on_root(), host);
        if has_script {
            Ok(hook)
        } else {
            room.map(|()| hook)
        }
    };
    plan().map_err(|error| format!("a reboot would not undo the trial: {error}"))
}

impl Trial {
    pub(super) fn start(&self, number: u64) -> Result<Progress> {
        let host = &mut *self.host.borrow_mut();
        let mut progress = Progress::begin(self.time)?;
        Watcher::start(&["undo", "--watch", &number.to_string()], true, host)?;
        if let Err(error) = progress.without_timer(&mut || self.install_hook(number, host)) {
            remove_hook(&self.console);
            accept(error, self.is_risky, &self.console)?;
        } else if let Ok(hook) = self.hook.clone() {
            let (installed, console) = (hook.clone(), self.console.clone());
            progress.after_each_change(Box::new(move || {
                if let Err(error) = installed.repair(&mut Linux::new()) {
                    problem::warn(&console, &error.doing("a reboot would not undo the trial"));
                }
            }));
            let console = self.console.clone();
            progress.before_program_changes(Box::new(move |program| {
                if let Err(error) = hook.use_copy(program, &mut Linux::new()) {
                    let error = error.doing("after a reboot, only the new ccm can undo the trial");
                    problem::warn(&console, &error);
                }
            }));
        }
        Memo::set(None);
        self.console.out.send(Message::Trial(number));
        Ok(progress)
    }

    fn install_hook(&self, number: u64, host: &mut Linux) -> Result<()> {
        let hook = self.hook.as_ref().map_err(Error::invalid)?;
        if hook.has_script() {
            let (is_risky, console) = (self.is_risky, self.console.clone());
            let judge = move |error| accept(error, is_risky, &console);
            boot_script::write(number, &record::boot_id(), Box::new(judge))?;
        } else {
            boot_copy::write_if_it_is(hook.program())?;
        }
        hook.install(host)
    }
}

/// Fails with the reason why a reboot would not undo the trial, unless the user accepts that risk.
fn accept(error: Error, is_risky: bool, console: &Console) -> Result<()> {
    if !is_risky {
        return Err(error);
    }
    problem::warn(console, &error);
    Ok(())
}
