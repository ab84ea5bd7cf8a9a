//! Reports the slips of the author during a run: as warnings, or with `strict` as errors.

use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Note, Plan, Stage, control};
use crate::error::{Error, Result};
use crate::manifest::slips;
use crate::render::{Env, Slip};
use crate::resource::{Common, Planned};

impl Stage<'_> {
    /// Reports the slips of an evaluation for a resource.
    ///
    /// # Errors
    /// If the resource must not act.
    pub(super) fn report_slips(
        &mut self,
        slips: Vec<Slip>,
        resource: &Common,
        plan: &Plan,
    ) -> Result<()> {
        if slips.is_empty() {
            return Ok(());
        }
        let mut warnings = Vec::new();
        slips::warn(
            slips,
            &plan.world,
            &resource.site,
            &*self.host,
            &mut warnings,
        )?;
        warnings.retain(|warning| !resource.allowed.hides(warning));
        self.report_warnings(&warnings, plan.is_strict())
    }

    /// Shows the warnings about a manifest that this run has not shown yet.
    ///
    /// # Errors
    /// With `is_strict`, the first warning that is not plain.
    pub(super) fn report_warnings(&mut self, warnings: &[Error], is_strict: bool) -> Result<()> {
        for warning in warnings {
            warning.tolerate(is_strict)?;
            if self.session.warned.insert(warning.to_string().into()) {
                self.observer.note(&Note::Fault(warning));
            }
        }
        Ok(())
    }
}

/// Adds the slips from reading a resource to the current evaluation, unless `control` skips the
/// resource. If that depends on the state of the machine, they are kept for the resource's turn.
pub(super) fn add_unless_skipped(slips: Vec<Slip>, resource: &mut Planned, env: &Env<'_>) {
    if slips.is_empty() {
        return;
    }
    let calls = env.world().commands.calls();
    let control = control::is_managed_now(&resource.common, env);
    // No command runs while the top manifest is loaded.
    let awaits_command =
        control.result.is_err() && !env.is_for_target() && env.world().commands.calls() != calls;
    if !control.is_false() && !awaits_command {
        for slip in slips {
            env.world().slips.add(slip);
        }
    } else if control.has_looked || awaits_command {
        Arc::make_mut(&mut resource.common).postponed = Some(Arc::new(slips));
    }
}
