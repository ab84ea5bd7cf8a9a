//! Ends a worker's run that has stopped for a reboot.

use ccm_core::agent::fleet::{State, Status};

use super::private_line;
use super::report::Report;
use super::work::Worker;
use crate::console::logger::Level;
use crate::run::fleet::Recipient;

impl Worker<'_> {
    /// Runs the command if the run was kept, and adds a failure to the report.
    pub(super) fn reboot(&mut self, report: &mut Report) {
        let Some(reason) = &report.awaits_reboot else {
            return;
        };
        let may_reboot = report.grave_failure().is_none() && self.setup.may_reboot();
        let text = if may_reboot {
            "Rebooting"
        } else {
            "The run has stopped"
        };
        self.console
            .diagnose(Level::Warn, text, &[("reason", reason.clone())]);
        if !may_reboot {
            return;
        }
        self.report_early(reason, report);
        if let Err(error) = self.setup.start_reboot() {
            let failure = private_line(&error, self.console);
            self.console.diagnose(Level::Error, &failure, &[]);
            report.counts.failed += 1;
            report.failures.push(failure.into());
        }
    }

    /// Tells the fleet about the reboot, which may end the agent before its own report. A worker
    /// knows the status of a machine only if that has one manifest.
    fn report_early(&self, reason: &str, report: &Report) {
        let (Some(bucket), [_]) = (&self.config.report, &*self.config.manifests) else {
            return;
        };
        let mut status = Status::default();
        (status.state, status.reason) = (State::Waiting, reason.to_owned());
        (status.resources, status.changed) = (report.counts.resources, report.counts.changed);
        status.seen.clone_from(&report.applied);
        status.interval = self.config.interval.as_secs();
        status.version = Some(env!("CARGO_PKG_VERSION").to_owned());
        // Ignore an error: the agent logs the failures of its own reports.
        let _ = Recipient::in_bucket(bucket, None)
            .and_then(|recipient| recipient.send(self.setup.host(), &status.encode()));
    }
}
